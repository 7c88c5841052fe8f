//! Differential test: the same writes produce the same results in each durable store and in the
//! memory store, on which the scenarios rely.

use bytes::Bytes;
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{
    AccountNumber, MessageId, RosterItem, RosterLimits, RosterVersion, SmallTableWrite, StoreError,
    Subscription, Write, WriteResult,
};
use xmpp_core::Jid;

use crate::stores::fixture::{Fixture, bare};

const NAMES: [&str; 5] = [
    "romeo@example.com",
    "juliet@example.com",
    "nurse@example.com",
    "paris@example.net",
    "escalus@verona.example",
];
const STEPS: u64 = 400;

async fn agree(seed: u64, mut durable: Fixture) {
    let memory = Fixture::memory();
    let mut rng = Random::new(seed);
    for step in 0..STEPS {
        let write = rng.write();
        let expected = memory.write(write.clone()).await.map_err(kind);
        let done = durable.write(write.clone()).await.map_err(kind);
        assert_eq!(done, expected, "seed {seed}, step {step}: {write:?}");
        if let WriteResult::Account(number) = expected.unwrap_or(WriteResult::Done) {
            rng.owners.push(number);
        }
        let owner = rng.owner();
        if rng.owners.contains(&owner) {
            let body = step.to_string();
            memory.queue(owner, &body).await;
            durable.queue(owner, &body).await;
        }
        // Acknowledge one of the first messages. Each store has its own ID for it.
        let index = rng.below(3) as usize;
        let owner = rng.owner();
        for fixture in [&memory, &durable] {
            if let Some(message) = fixture.waiting(owner).await.get(index) {
                fixture.store.acknowledged(owner, message.id);
            }
        }
        if rng.below(100) == 0 {
            durable = durable.restarted().await;
            // The server never creates a draft for an account that was deleted before it started.
            rng.owners = existing_accounts(&memory).await;
        }
        if step % 50 == 0 {
            compare(&memory, &durable, &rng).await;
        }
    }
    compare(&memory, &durable, &rng).await;
}

async fn existing_accounts(fixture: &Fixture) -> Vec<AccountNumber> {
    let accounts = fixture
        .store
        .accounts("example.com", None, 100)
        .await
        .expect("reads");
    accounts.iter().map(|account| account.number).collect()
}

/// Compares all readable state of the two stores.
async fn compare(memory: &Fixture, durable: &Fixture, rng: &Random) {
    let one = &memory.store;
    let other = &durable.store;
    for name in NAMES {
        assert_eq!(
            one.account(&bare(name)).await,
            other.account(&bare(name)).await
        );
    }
    for owner in rng.owners.iter().copied().chain([AccountNumber(999)]) {
        assert_eq!(
            memory.bodies(owner).await,
            durable.bodies(owner).await,
            "{owner:?}"
        );
        let ours = one.roster(owner).await.expect("reads");
        let theirs = other.roster(owner).await.expect("reads");
        assert_eq!(
            (ours.version, ours.items),
            (theirs.version, theirs.items),
            "{owner:?}"
        );
        for back in [0, 1, 5, 1000] {
            let counter = ours.version.counter.saturating_sub(back);
            let version = RosterVersion {
                counter,
                ..ours.version
            };
            let changes = one
                .roster_since(owner, version)
                .await
                .map(|changes| format!("{changes:?}"));
            assert_eq!(
                changes,
                other
                    .roster_since(owner, version)
                    .await
                    .map(|changes| format!("{changes:?}"))
            );
        }
        assert_eq!(
            one.subscription_requests(owner).await,
            other.subscription_requests(owner).await
        );
        assert_eq!(
            one.small_tables().blocked(owner).await,
            other.small_tables().blocked(owner).await
        );
        assert_eq!(
            one.items(owner, "private").await,
            other.items(owner, "private").await
        );
        assert_eq!(one.last_logout(owner).await, other.last_logout(owner).await);
        let nothing = one
            .waiting(owner, MessageId(u64::MAX >> 1), 1)
            .await
            .map(|waiting| waiting.len());
        assert_eq!(nothing, Ok(0));
    }
    for key in ["0", "1", "2", "3"] {
        assert_eq!(
            one.shared_item("caps", key).await,
            other.shared_item("caps", key).await
        );
    }
}

/// Returns the error's kind, which must be the same in all stores. The messages may differ.
fn kind(error: StoreError) -> &'static str {
    match error {
        StoreError::Unavailable(_) => "unavailable",
        StoreError::Conflict(_) => "conflict",
        StoreError::Full(_) => "full",
        StoreError::OutOfSpace(_) => "out of space",
        StoreError::Corrupt(_) => "damaged",
        StoreError::KeysUsed(_) => "keys used",
        StoreError::InDoubt(_) => "in doubt",
    }
}

/// A deterministic random generator (xorshift64*).
pub struct Random {
    state: u64,
    pub owners: Vec<AccountNumber>,
}

impl Random {
    pub fn new(seed: u64) -> Random {
        Random {
            state: seed,
            owners: Vec::new(),
        }
    }

    pub fn below(&mut self, bound: u64) -> u64 {
        self.state ^= self.state >> 12;
        self.state ^= self.state << 25;
        self.state ^= self.state >> 27;
        (self.state.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 33) % bound
    }

    pub fn one_of<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len() as u64) as usize]
    }

    /// Picks an account that exists, was deleted, or never existed.
    pub fn owner(&mut self) -> AccountNumber {
        let number = self.below(self.owners.len() as u64 + 1) as usize;
        self.owners
            .get(number)
            .copied()
            .unwrap_or(AccountNumber(999))
    }

    pub fn write(&mut self) -> Write {
        let owner = self.owner();
        let from = self.one_of(&NAMES);
        let to = self.one_of(&NAMES);
        let is_local = |jid: &str| jid.ends_with("@example.com");
        let number = self.below(4).to_string();
        match self.below(24) {
            0..3 => {
                let jid = bare(self.one_of(&NAMES[..3]));
                Write::CreateAccount {
                    jid,
                    secrets: vec![],
                    time: 5,
                    roster_epoch: self.below(9),
                }
            }
            3 if self.below(4) == 0 => Write::RemoveAccount { jid: bare(from) },
            4 => Write::SetBan {
                jid: bare(from),
                reason: Some(number).filter(|number| number != "0"),
            },
            5 => Write::SetLastLogout {
                owner,
                time: self.below(1 << 40),
                status: number,
            },
            6 | 7 => Write::SmallTable(SmallTableWrite::Block {
                owner,
                jids: self.jids(),
                limit: 4,
            }),
            8 => Write::SmallTable(SmallTableWrite::Unblock {
                owner,
                jids: self.jids(),
            }),
            9 | 10 => {
                let collection = "private".to_owned();
                let value = Bytes::from("x".repeat(self.below(20) as usize));
                Write::SetItem {
                    owner,
                    collection,
                    key: number,
                    value,
                    limit_bytes: 40,
                }
            }
            11 => Write::RemoveItem {
                owner,
                collection: "private".to_owned(),
                key: number,
            },
            12 => {
                let value = Bytes::from(self.below(9).to_string());
                Write::SetSharedItem {
                    collection: "caps".to_owned(),
                    key: number,
                    value,
                    limit: 3,
                }
            }
            13 | 14 => {
                let groups = vec![self.below(2).to_string()];
                Write::SetRosterItem {
                    owner,
                    contact: bare(to),
                    name: number,
                    groups,
                    limit: 3,
                }
            }
            15 => Write::PutRosterItem {
                owner,
                item: self.item(to),
                limit: 3,
            },
            16 => {
                let owner = bare(from);
                let contact = bare(to);
                let contact_is_local = is_local(to);
                Write::RemoveRosterItem {
                    owner,
                    contact,
                    contact_is_local,
                }
            }
            _ => Write::Subscribe {
                from: bare(from),
                to: bare(to),
                verb: self.one_of(&[
                    SubscriptionType::Subscribe,
                    SubscriptionType::Subscribed,
                    SubscriptionType::Unsubscribe,
                    SubscriptionType::Unsubscribed,
                ]),
                from_is_local: is_local(from),
                to_is_local: is_local(to),
                stanza: Bytes::from(number),
                limits: RosterLimits {
                    items: 3,
                    requests: 2,
                },
            },
        }
    }

    fn item(&mut self, contact: &str) -> RosterItem {
        let all = [
            Subscription::None,
            Subscription::To,
            Subscription::From,
            Subscription::Both,
        ];
        RosterItem {
            subscription: self.one_of(&all),
            ask: self.below(2) == 0,
            approved: self.below(4) == 0,
            ..RosterItem::new(bare(contact))
        }
    }

    fn jids(&mut self) -> Vec<Jid> {
        let all = [
            "a.example",
            "b.example",
            "c.example/x",
            "d@example.com",
            "e@example.com/y",
        ];
        (0..self.below(3))
            .map(|_| Jid::parse(self.one_of(&all)).expect("an address"))
            .collect()
    }
}

mod long {
    use super::*;

    #[tokio::test]
    async fn replicated_store_matches_the_memory_store_on_three_replicas() {
        for seed in 1..=3 {
            agree(seed, Fixture::replicated(3).await).await;
        }
    }

    #[tokio::test]
    async fn replicated_store_matches_the_memory_store_on_one_replica() {
        agree(1, Fixture::replicated(1).await).await;
    }

    #[tokio::test]
    async fn postgres_matches_the_memory_store() {
        for seed in 1..=3 {
            agree(seed, Fixture::postgres().await).await;
        }
    }

    #[tokio::test]
    async fn sqlite_matches_the_memory_store() {
        for seed in 1..=3 {
            agree(seed, Fixture::sqlite().await).await;
        }
    }
}
