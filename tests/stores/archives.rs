//! MAM archives. Each query runs against the store and against a reference list, and the results
//! must match.

use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd, RemoteJidHash};
use meerkat_storage::{
    AccountNumber, ArchiveCheckReport, MessageId, NewMessage, Owner, Role, Write, WriteResult,
};

use super::fixture::{Fixture, bare};

crate::on_every_store![
    queries_match_a_reference_list,
    newest_page_counts_the_earlier_messages,
    acknowledged_message_stays_in_the_archive,
    archive_is_deleted_with_its_account,
    offline_message_reports_whether_it_is_archived,
    purge_deletes_the_oldest_first_without_gaps,
    purged_message_stays_queued_until_acknowledged,
    verifying_a_consistent_store_finds_no_errors,
];

const RECEIVED: Role = Role {
    waits: false,
    archived: true,
    sent: false,
};
const SENT: Role = Role {
    waits: false,
    archived: true,
    sent: true,
};
const NOON: Millis = 1_795_261_800_000;
/// More than the store indexes in one batch, so that a page can span indexed and unindexed
/// messages.
const MESSAGES: u64 = 5_000;

/// A message in the reference list.
struct Known {
    id: MessageId,
    time: Millis,
    peer: RemoteJidHash,
    sent: bool,
}

/// Builds message `n`. Out of ten, six are exchanged with the nurse, three with Romeo, and one is
/// not in the owner's archive.
fn message(n: u64, owner: AccountNumber) -> (NewMessage, Option<(RemoteJidHash, bool)>) {
    let peer = match n % 10 {
        0..6 => Some("nurse@example.com"),
        6..9 => Some("romeo@example.com"),
        _ => None,
    };
    let peer = peer.map(|jid| RemoteJidHash::of(&bare(jid)));
    let sent = n.is_multiple_of(3);
    let role = if sent { SENT } else { RECEIVED };
    let other = Owner {
        account: AccountNumber(9_999),
        role: SENT,
        peer: RemoteJidHash::of(&bare("x@example.com")),
    };
    let own = peer.map(|peer| Owner {
        account: owner,
        role,
        peer,
    });
    // Messages are one second apart, and every seventh has a slightly earlier timestamp.
    let time = NOON + n * 1_000 - if n % 7 == 3 { 2_500 } else { 0 };
    let owners = own.into_iter().chain([other]).collect();
    (
        NewMessage {
            time,
            owners,
            stanza: format!("message {n}").into(),
        },
        peer.map(|peer| (peer, sent)),
    )
}

async fn filled(fixture: &Fixture, owner: AccountNumber) -> Vec<Known> {
    let mut known = Vec::new();
    for first in (0..MESSAGES).step_by(100) {
        let (drafts, own): (Vec<_>, Vec<_>) =
            (first..first + 100).map(|n| message(n, owner)).unzip();
        let times: Vec<Millis> = drafts.iter().map(|draft| draft.time).collect();
        let ids = fixture.save(drafts).await;
        for ((id, time), own) in ids.into_iter().zip(times).zip(own) {
            known.extend(own.map(|(peer, sent)| Known {
                id,
                time,
                peer,
                sent,
            }));
        }
    }
    known
}

fn matches(known: &Known, filter: &ArchiveFilter) -> bool {
    filter.with.is_none_or(|with| known.peer == with)
        && (filter.with_any.as_ref()).is_none_or(|any| any.contains(&known.peer))
        && filter.start.is_none_or(|start| known.time >= start)
        && filter.end.is_none_or(|end| known.time <= end)
        && filter.after.is_none_or(|after| known.id > after)
        && filter.before.is_none_or(|before| known.id < before)
        && filter
            .ids
            .as_ref()
            .is_none_or(|ids| ids.contains(&known.id))
        && (known.sent || !filter.sent)
}

async fn compare(fixture: &Fixture, owner: AccountNumber, known: &[Known], filter: &ArchiveFilter) {
    let expected: Vec<MessageId> = known
        .iter()
        .filter(|one| matches(one, filter))
        .map(|one| one.id)
        .collect();
    for limit in [1, 50, 10_000] {
        let first = fixture
            .store
            .archived(owner, filter, PageEnd::Oldest, limit)
            .await
            .expect("reads");
        let ids: Vec<MessageId> = first.iter().map(|message| message.id).collect();
        assert_eq!(
            ids,
            expected[..limit.min(expected.len())],
            "the oldest {limit} of {filter:?}"
        );
        let last = fixture
            .store
            .archived(owner, filter, PageEnd::Newest, limit)
            .await
            .expect("reads");
        let ids: Vec<MessageId> = last.iter().map(|message| message.id).collect();
        assert_eq!(
            ids,
            expected[expected.len().saturating_sub(limit)..],
            "the newest {limit} of {filter:?}"
        );
        assert!(first.iter().chain(&last).all(|message| message.archived));
        let count = fixture
            .store
            .count_archived(owner, filter, limit as u64)
            .await
            .expect("counts");
        assert_eq!(
            count,
            expected.len().min(limit) as u64,
            "at most {limit} of {filter:?}"
        );
    }
}

async fn queries_match_a_reference_list(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let known = filled(&fixture, owner).await;
    let mut fixture = fixture;
    for _ in 0..2 {
        for filter in questions(&known) {
            compare(&fixture, owner, &known, &filter).await;
        }
        fixture = fixture.restarted().await;
    }
    let message = fixture
        .store
        .archived(owner, &ArchiveFilter::default(), PageEnd::Oldest, 1)
        .await
        .expect("reads");
    assert_eq!(&*message[0].stanza, b"message 0");
    assert_eq!(message[0].time, NOON);
}

fn questions(known: &[Known]) -> Vec<ArchiveFilter> {
    let all = ArchiveFilter::default();
    let nurse = Some(RemoteJidHash::of(&bare("nurse@example.com")));
    let unknown = Some(RemoteJidHash::of(&bare("paris@example.com")));
    let at = |n: usize| Some(known[n].id);
    let time = |n: u64| Some(NOON + n * 1_000);
    let some = vec![
        known[5].id,
        known[1_000].id,
        known[4_000].id,
        MessageId(1 << 40),
    ];
    let mut questions = vec![
        all.clone(),
        ArchiveFilter {
            with: nurse,
            ..all.clone()
        },
        ArchiveFilter {
            with_any: Some(nurse.into_iter().chain(unknown).collect()),
            ..all.clone()
        },
        ArchiveFilter {
            with_any: Some(known[..10].iter().map(|one| one.peer).collect()),
            before: at(1_000),
            ..all.clone()
        },
        ArchiveFilter {
            with: unknown,
            ..all.clone()
        },
        ArchiveFilter {
            sent: true,
            ..all.clone()
        },
        ArchiveFilter {
            ids: Some(some.clone()),
            ..all.clone()
        },
        ArchiveFilter {
            ids: Some(some),
            with: nurse,
            sent: true,
            ..all.clone()
        },
        ArchiveFilter {
            ids: Some(Vec::new()),
            ..all.clone()
        },
        ArchiveFilter {
            start: time(100),
            end: time(100),
            ..all.clone()
        },
        ArchiveFilter {
            start: time(MESSAGES * 2),
            ..all.clone()
        },
        ArchiveFilter {
            end: Some(NOON - 3_600_000),
            ..all.clone()
        },
        ArchiveFilter {
            start: time(0),
            end: time(MESSAGES * 2),
            with: nurse,
            ..all.clone()
        },
    ];
    for (first, last) in [(10, 20), (1_000, 3_000), (0, 4_499), (4_400, 4_499)] {
        questions.push(ArchiveFilter {
            after: at(first),
            ..all.clone()
        });
        questions.push(ArchiveFilter {
            before: at(last),
            with: nurse,
            ..all.clone()
        });
        questions.push(ArchiveFilter {
            after: at(first),
            before: at(last),
            ..all.clone()
        });
        let start = time(first as u64);
        let end = time(last as u64);
        questions.push(ArchiveFilter {
            start,
            ..all.clone()
        });
        questions.push(ArchiveFilter {
            end,
            with: nurse,
            ..all.clone()
        });
        questions.push(ArchiveFilter {
            start,
            end,
            after: at(first + 5),
            ..all.clone()
        });
    }
    questions
}

async fn acknowledged_message_stays_in_the_archive(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let role = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    let owners = [Owner {
        account: owner,
        role,
        peer: RemoteJidHash(1),
    }]
    .into_iter()
    .collect();
    let ids = fixture
        .save(vec![NewMessage {
            time: NOON,
            owners,
            stanza: "x".into(),
        }])
        .await;
    fixture.store.acknowledged(owner, ids[0]);
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.waiting(owner).await.len(), 0);
    let archived = fixture
        .store
        .archived(owner, &ArchiveFilter::default(), PageEnd::Newest, 9)
        .await
        .expect("reads");
    assert_eq!(
        archived
            .iter()
            .map(|message| message.id)
            .collect::<Vec<_>>(),
        ids
    );
}

async fn archive_is_deleted_with_its_account(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    filled(&fixture, owner).await;
    fixture.remove("juliet@example.com").await;
    for _ in 0..2 {
        for number in [owner, fixture.create("juliet@example.com").await] {
            let left = fixture
                .store
                .archived(number, &ArchiveFilter::default(), PageEnd::Oldest, 9)
                .await
                .expect("reads");
            assert_eq!(left.len(), 0);
            assert_eq!(
                fixture
                    .store
                    .count_archived(number, &ArchiveFilter::default(), 9)
                    .await
                    .expect("counts"),
                0
            );
        }
        fixture.remove("juliet@example.com").await;
    }
}

async fn purge(fixture: &Fixture, owner: AccountNumber, before: Millis, limit: u32) -> u64 {
    match fixture
        .done(Write::PurgeArchive {
            owner,
            before,
            limit,
        })
        .await
    {
        WriteResult::Dropped(count) => count,
        other => panic!("{other:?}"),
    }
}

async fn purge_deletes_the_oldest_first_without_gaps(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let friend = fixture.create("romeo@example.com").await;
    let mut known = filled(&fixture, owner).await;
    let others = filled(&fixture, friend).await;
    let mut fixture = fixture;
    let nothing = purge(&fixture, owner, NOON - 10_000, 10).await;
    assert_eq!(nothing, 0);
    for (before, limit) in [
        (NOON + 1_000_000, 100),
        (NOON + 1_000_000, 10_000),
        (NOON + 4_990_000, 10_000),
    ] {
        let old = known
            .iter()
            .take_while(|one| one.time < before)
            .count()
            .min(limit);
        assert!(old > 0);
        assert_eq!(
            purge(&fixture, owner, before, limit as u32).await,
            old as u64
        );
        known.drain(..old);
        for filter in [
            ArchiveFilter::default(),
            ArchiveFilter {
                with: Some(known[0].peer),
                ..ArchiveFilter::default()
            },
        ] {
            compare(&fixture, owner, &known, &filter).await;
        }
        fixture = fixture.restarted().await;
        compare(&fixture, owner, &known, &ArchiveFilter::default()).await;
        compare(&fixture, friend, &others, &ArchiveFilter::default()).await;
    }
    // IDs are not reused, even after the newest message is deleted.
    let newest = others[others.len() - 1].id;
    for owner in [owner, friend] {
        purge(&fixture, owner, NOON * 2, 10_000).await;
    }
    let fixture = fixture.restarted().await;
    assert!(fixture.queue(owner, "x").await > newest);
}

async fn purged_message_stays_queued_until_acknowledged(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let friend = fixture.create("romeo@example.com").await;
    let waits = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    let both = |account, role| Owner {
        account,
        role,
        peer: RemoteJidHash(1),
    };
    let owners = [both(owner, waits), both(friend, SENT)]
        .into_iter()
        .collect();
    let ids = fixture
        .save(vec![NewMessage {
            time: NOON,
            owners,
            stanza: "<message/>".into(),
        }])
        .await;
    assert_eq!(purge(&fixture, owner, NOON + 1, 10).await, 1);
    let mut fixture = fixture;
    for _ in 0..2 {
        let waiting = fixture.waiting(owner).await;
        let archived: Vec<bool> = waiting.iter().map(|message| message.archived).collect();
        assert_eq!(
            archived,
            [false],
            "the message is still queued, but not in its owner's archive"
        );
        assert_eq!(
            fixture
                .store
                .count_archived(owner, &ArchiveFilter::default(), 9)
                .await,
            Ok(0)
        );
        assert_eq!(
            fixture
                .store
                .count_archived(friend, &ArchiveFilter::default(), 9)
                .await,
            Ok(1)
        );
        fixture = fixture.restarted().await;
    }
    assert_eq!(purge(&fixture, friend, NOON + 1, 10).await, 1);
    assert_eq!(fixture.waiting(owner).await.len(), 1);
    let seen = fixture.store.verify_archives().await.expect("reads");
    assert_eq!(
        seen,
        ArchiveCheckReport {
            messages: 1,
            waiting: 1,
            ..ArchiveCheckReport::default()
        }
    );
    fixture.store.acknowledged(owner, ids[0]);
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.verify_archives().await,
        Ok(ArchiveCheckReport::default())
    );
}

async fn verifying_a_consistent_store_finds_no_errors(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let friend = fixture.create("romeo@example.com").await;
    let waits = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    let both = |account, role| Owner {
        account,
        role,
        peer: RemoteJidHash(1),
    };
    for first in (0..5_000).step_by(100) {
        let draft = |n: u64| {
            let owners = match n % 4 {
                0 => [Owner::queued(owner)].into_iter().collect(),
                _ => [both(friend, SENT), both(owner, waits)]
                    .into_iter()
                    .collect(),
            };
            NewMessage {
                time: NOON + n,
                owners,
                stanza: "<message/>".into(),
            }
        };
        fixture
            .save((first..first + 100).map(draft).collect())
            .await;
    }
    let all = ArchiveCheckReport {
        messages: 5_000,
        archived: 7_500,
        waiting: 5_000,
        ..ArchiveCheckReport::default()
    };
    let mut fixture = fixture;
    for _ in 0..2 {
        assert_eq!(fixture.store.verify_archives().await, Ok(all));
        fixture = fixture.restarted().await;
    }
    assert_eq!(all.faults(), 0);
}

async fn offline_message_reports_whether_it_is_archived(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let role = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    for own in [
        Owner {
            account: owner,
            role,
            peer: RemoteJidHash(1),
        },
        Owner::queued(owner),
    ] {
        let owners = [own].into_iter().collect();
        fixture
            .save(vec![NewMessage {
                time: NOON,
                owners,
                stanza: "x".into(),
            }])
            .await;
    }
    let fixture = fixture.restarted().await;
    let archived: Vec<bool> = fixture
        .waiting(owner)
        .await
        .iter()
        .map(|message| message.archived)
        .collect();
    assert_eq!(archived, [true, false]);
}

async fn newest_page_counts_the_earlier_messages(fixture: Fixture) {
    let owner = fixture.create("juliet@example.com").await;
    let empty = fixture.store.newest_page(owner, 2, 9).await.expect("reads");
    assert_eq!((empty.messages.len(), empty.earlier), (0, 0));
    let drafts: Vec<NewMessage> = (0..6).map(|n| message(n, owner).0).collect();
    let ids = fixture.save(drafts).await;
    for (limit, count_limit, earlier) in [(2, 9, 4), (2, 3, 3), (6, 9, 0), (7, 9, 0)] {
        let page = fixture.store.newest_page(owner, limit, count_limit).await;
        let page = page.expect("reads");
        let found: Vec<MessageId> = page.messages.iter().map(|it| it.id).collect();
        assert_eq!(found, ids[ids.len().saturating_sub(limit)..]);
        assert_eq!(page.earlier, earlier);
        assert_ne!(page.has_queued, Some(true));
    }
}
