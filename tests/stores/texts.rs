//! Full-text search in MAM (XEP-0431). Every store finds the messages that contain all the words.

use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd, RemoteJidHash};
use meerkat_storage::{AccountNumber, MessageId, NewMessage, Owner, Role, Write};

use super::fixture::Fixture;

crate::on_every_store![
    search_finds_messages_with_all_words,
    enabling_search_indexes_existing_messages,
    deleted_messages_are_not_found,
    a_retraction_replaces_a_message_for_all_its_owners,
];

const NOON: Millis = 1_795_261_800_000;
const MESSAGES: u64 = 400;

const BODIES: [&str; 5] = [
    "<body>Wherefore art thou</body>",
    "<body>Thou art \"bold\" &amp; FAIR</body>",
    "<body>good night</body><body xml:lang='it'>buona notte</body>",
    "<body>J\u{fc}rgen 3:1, caf\u{e9} cre\u{300}me</body>",
    "<subject>secret</subject>",
];

/// Search texts, each with the indices of the matching `BODIES`.
const QUESTIONS: [(&str, &[u64]); 14] = [
    ("thou", &[0, 1]),
    ("ART thou", &[0, 1]),
    ("thou wherefore", &[0]),
    ("good notte", &[2]),
    ("secret", &[]),
    ("j\u{fc}rgen", &[3]),
    ("JURGEN 3", &[3]),
    ("CAFE\u{301} creme", &[3]),
    ("bold' | 'good", &[]),
    ("body:good", &[]),
    ("@2", &[]),
    ("wher*", &[]),
    ("...", &[]),
    ("", &[]),
];

fn draft(n: u64, romeo: AccountNumber, juliet: AccountNumber) -> NewMessage {
    let body = BODIES[(n % 5) as usize];
    let own = |account, sent: bool| {
        let role = Role {
            waits: !sent,
            archived: !n.is_multiple_of(13),
            sent,
        };
        Owner {
            account,
            role,
            peer: RemoteJidHash(n % 3),
        }
    };
    let owners = match n % 7 {
        0 => [own(romeo, true)].into_iter().collect(),
        _ => [own(romeo, true), own(juliet, false)].into_iter().collect(),
    };
    let stanza = format!("<message>{body}</message>");
    NewMessage {
        time: NOON + n * 1_000,
        owners,
        stanza: stanza.into(),
    }
}

struct Filled {
    fixture: Fixture,
    romeo: AccountNumber,
    juliet: AccountNumber,
    ids: Vec<MessageId>,
}

impl Filled {
    async fn new(fixture: Fixture) -> Filled {
        let romeo = fixture.create("romeo@example.com").await;
        let juliet = fixture.create("juliet@example.com").await;
        let mut ids = Vec::new();
        for first in (0..MESSAGES).step_by(50) {
            ids.extend(
                fixture
                    .save(
                        (first..first + 50)
                            .map(|n| draft(n, romeo, juliet))
                            .collect(),
                    )
                    .await,
            );
        }
        Filled {
            fixture,
            romeo,
            juliet,
            ids,
        }
    }

    /// Returns the IDs of the owner's archived messages that have one of these bodies, starting at
    /// message `from`.
    fn expected(&self, owner: AccountNumber, bodies: &[u64], from: u64) -> Vec<MessageId> {
        let own = |n: &u64| !n.is_multiple_of(13) && (owner == self.romeo || !n.is_multiple_of(7));
        let texts = (from..MESSAGES)
            .filter(own)
            .filter(|n| bodies.contains(&(n % 5)));
        texts.map(|n| self.ids[n as usize]).collect()
    }

    async fn found(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> Vec<MessageId> {
        let found = self
            .fixture
            .store
            .archived(owner, filter, end, limit)
            .await
            .expect("reads");
        found.iter().map(|message| message.id).collect()
    }

    async fn compare(&self, from: u64) {
        for owner in [self.romeo, self.juliet] {
            for (text, bodies) in QUESTIONS {
                let filter = ArchiveFilter {
                    text: Some(text.to_owned()),
                    ..ArchiveFilter::default()
                };
                let all = self.expected(owner, bodies, if owner == self.romeo { from } else { 0 });
                assert_eq!(
                    self.found(owner, &filter, PageEnd::Oldest, 9_999).await,
                    all,
                    "{text:?}"
                );
                let few = all.len().min(7);
                assert_eq!(
                    self.found(owner, &filter, PageEnd::Oldest, 7).await,
                    all[..few],
                    "{text:?}"
                );
                assert_eq!(
                    self.found(owner, &filter, PageEnd::Newest, 7).await,
                    all[all.len() - few..],
                    "{text:?}"
                );
                let count = self
                    .fixture
                    .store
                    .count_archived(owner, &filter, 9_999)
                    .await;
                assert_eq!(count, Ok(all.len() as u64), "{text:?}");
            }
        }
    }
}

async fn search_finds_messages_with_all_words(fixture: Fixture) {
    let filled = Filled::new(fixture.searchable(true).await).await;
    filled.compare(0).await;
    // A search can be combined with filters on peer, time and ID.
    let text = Some("thou art".to_owned());
    let ids = &filled.ids;
    let all = filled.expected(filled.romeo, &[0, 1], 0);
    let number =
        |id: &MessageId| ids.iter().position(|one| one == id).expect("it was saved") as u64;
    let some: Vec<MessageId> = ids[50..90].to_vec();
    let start = Some(NOON + 100_000);
    let end = Some(NOON + 300_000);
    let plain = ArchiveFilter {
        text,
        ..ArchiveFilter::default()
    };
    for (filter, matches) in [
        (
            ArchiveFilter {
                with: Some(RemoteJidHash(2)),
                sent: true,
                ..plain.clone()
            },
            Box::new(|id: &MessageId| number(id) % 3 == 2) as Box<dyn Fn(&MessageId) -> bool>,
        ),
        (
            ArchiveFilter {
                start,
                end,
                ..plain.clone()
            },
            Box::new(|id| (100..=300).contains(&number(id))),
        ),
        (
            ArchiveFilter {
                after: Some(ids[10]),
                before: Some(ids[390]),
                ..plain.clone()
            },
            Box::new(|id| (11..390).contains(&number(id))),
        ),
        (
            ArchiveFilter {
                ids: Some(some.clone()),
                ..plain.clone()
            },
            Box::new(|id| some.contains(id)),
        ),
    ] {
        let expected: Vec<MessageId> = all.iter().filter(|id| matches(id)).copied().collect();
        assert!(!expected.is_empty());
        assert_eq!(
            filled
                .found(filled.romeo, &filter, PageEnd::Oldest, 999)
                .await,
            expected,
            "{filter:?}"
        );
        assert_eq!(
            filled
                .found(filled.romeo, &filter, PageEnd::Newest, 999)
                .await,
            expected,
            "{filter:?}"
        );
    }
}

async fn enabling_search_indexes_existing_messages(fixture: Fixture) {
    let filled = Filled::new(fixture).await;
    let mut filled = Filled {
        fixture: filled.fixture.searchable(true).await,
        ..filled
    };
    filled.compare(0).await;
    // Disable search, then enable it again.
    for on in [false, true] {
        filled.fixture = filled.fixture.searchable(on).await;
    }
    filled.compare(0).await;
}

async fn deleted_messages_are_not_found(fixture: Fixture) {
    let filled = Filled::new(fixture.searchable(true).await).await;
    filled.compare(0).await;
    let write = Write::PurgeArchive {
        owner: filled.romeo,
        before: NOON + 200_000,
        limit: 9_999,
    };
    filled.fixture.done(write).await;
    filled.compare(200).await;
    filled.fixture.remove("romeo@example.com").await;
    let filter = ArchiveFilter {
        text: Some("thou".to_owned()),
        ..ArchiveFilter::default()
    };
    for owner in [
        filled.romeo,
        filled.fixture.create("romeo@example.com").await,
    ] {
        assert_eq!(filled.found(owner, &filter, PageEnd::Oldest, 9).await, []);
    }
    assert!(
        !filled
            .found(filled.juliet, &filter, PageEnd::Oldest, 9)
            .await
            .is_empty()
    );
}

async fn a_retraction_replaces_a_message_for_all_its_owners(fixture: Fixture) {
    let fixture = fixture.searchable(true).await;
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let ids = fixture.save(vec![draft(1, romeo, juliet); 2]).await;
    let bold = ArchiveFilter {
        text: Some("bold".into()),
        ..ArchiveFilter::default()
    };
    assert_eq!(fixture.store.count_archived(juliet, &bold, 9).await, Ok(2));
    for id in [ids[0], MessageId(ids[1].0 + 1_000)] {
        fixture
            .done(Write::Retract {
                id,
                tombstone: "<message/>".into(),
                owners: vec![romeo, juliet],
            })
            .await;
    }
    let mut copies = vec![fixture.waiting(juliet).await];
    for owner in [romeo, juliet] {
        copies.push(
            fixture
                .store
                .archived(owner, &ArchiveFilter::default(), PageEnd::Oldest, 9)
                .await
                .expect("reads"),
        );
        assert_eq!(fixture.store.count_archived(owner, &bold, 9).await, Ok(1));
    }
    for saved in copies {
        assert_eq!(
            saved
                .iter()
                .map(|saved| saved.stanza == "<message/>")
                .collect::<Vec<_>>(),
            [true, false]
        );
    }
}
