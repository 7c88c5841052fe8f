//! The clients' writes, and the invariants about them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use meerkat_base::time::Clock;
use meerkat_storage::comparison::{Comparison, ScanSpeed};
use meerkat_storage::{MessageId, NewMessage, Owner, RemoteJidHash, Role, StoreError, Write};
use parking_lot::Mutex;
use xmpp_core::BareJid;

use crate::machine::Node;
use crate::world::World;

const NUMBER_PREFIX: &str = "<message id='";

#[derive(Default)]
pub struct Ledger {
    /// Numbers accounts and messages. No number is used twice, even in different histories.
    next: AtomicU32,
    /// The account of each acknowledged message.
    pub acknowledged: Mutex<BTreeMap<u32, u32>>,
    /// Whether the operator has confirmed that nodes may set their databases aside.
    pub is_loss_confirmed: Mutex<bool>,
}

impl Ledger {
    /// Creates an account, and sends messages to it and to the last recipient on any node.
    pub async fn write(self: Arc<Self>, node: Node) -> Result<(), StoreError> {
        let new = self.next.fetch_add(1, Ordering::Relaxed);
        let last = self.acknowledged.lock().values().max().copied();
        let time = Clock::System.now();
        let create = Write::CreateAccount {
            jid: jid(new),
            secrets: Vec::new(),
            time,
            roster_epoch: 1,
        };
        node.store.write(create).await?;
        for user in [new].into_iter().chain(last) {
            let Some(account) = node.store.account(&jid(user)).await? else {
                assert_ne!(user, new, "a node cannot read its own write");
                continue;
            };
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            let role = Role {
                waits: true,
                archived: true,
                sent: false,
            };
            let owner = Owner {
                account: account.number,
                role,
                peer: RemoteJidHash(0),
            };
            let stanza = format!("{NUMBER_PREFIX}{number:06}' to='{}'/>", account.jid).into();
            let owners = [owner].into_iter().collect();
            node.store
                .save(vec![NewMessage {
                    time,
                    owners,
                    stanza,
                }])
                .await?;
            self.acknowledged.lock().insert(number, user);
            read_queue(&node, user).await?;
        }
        Ok(())
    }

    /// Returns the numbers of the messages that the node serves.
    pub async fn read_all(self: Arc<Self>, node: Node) -> Result<BTreeSet<u32>, StoreError> {
        let users = BTreeSet::from_iter(self.acknowledged.lock().values().copied());
        let reads = users.into_iter().map(|user| read_queue(&node, user));
        let queues = futures_util::future::try_join_all(reads).await?;
        Ok(queues.into_iter().flatten().collect())
    }
}

/// Invariant: no account sees another's data.
async fn read_queue(node: &Node, user: u32) -> Result<Vec<u32>, StoreError> {
    let Some(account) = node.store.account(&jid(user)).await? else {
        return Ok(Vec::new());
    };
    let messages = node
        .store
        .waiting(account.number, MessageId(0), 1000)
        .await?;
    let recipient = format!(" to='{}'/>", account.jid);
    for message in &messages {
        assert!(
            message.stanza.ends_with(recipient.as_bytes()),
            "{} sees {:?}",
            account.jid,
            message.stanza
        );
    }
    Ok(messages
        .iter()
        .flat_map(|message| numbers_in(&message.stanza))
        .collect())
}

/// Invariant: nodes that follow one leader have equal data at equal log positions.
pub async fn compare_copies(node: Node) -> Option<Comparison> {
    let comparison = node
        .store
        .replica()?
        .compare_copies(ScanSpeed::Full)
        .await
        .ok()?;
    assert!(comparison.differing.is_empty(), "{comparison:?}");
    Some(comparison)
}

impl World {
    /// Invariant: a database keeps every acknowledged message that it has stored. It is set aside
    /// only after a confirmation, and is never deleted.
    pub fn check_disks(&mut self) {
        let acknowledged = self.ledger.acknowledged.lock();
        for (at, machine) in self.machines.iter_mut().enumerate() {
            let mut current = stored_in(machine.disk.database_files(false));
            current.retain(|number| acknowledged.contains_key(number));
            let mut lost = &machine.stored - &current;
            if !lost.is_empty() && *self.ledger.is_loss_confirmed.lock() {
                lost = &lost - &stored_in(machine.disk.database_files(true));
            }
            assert!(lost.is_empty(), "m{at} has lost the messages {lost:?}");
            machine.stored = current;
        }
    }
}

/// Searches the bytes of the files, which works whatever state their node is in.
fn stored_in(files: Vec<PathBuf>) -> BTreeSet<u32> {
    let contents = files.into_iter().flat_map(std::fs::read);
    contents.flat_map(|bytes| numbers_in(&bytes)).collect()
}

fn numbers_in(bytes: &[u8]) -> Vec<u32> {
    let number = |at: usize| {
        let digits = bytes[at + NUMBER_PREFIX.len()..].get(..6)?;
        str::from_utf8(digits).ok()?.parse().ok()
    };
    memchr::memmem::find_iter(bytes, NUMBER_PREFIX)
        .filter_map(number)
        .collect()
}

fn jid(user: u32) -> BareJid {
    BareJid::parse(&format!("user{user}@localhost")).expect("a JID")
}
