//! The retention of archives and of offline queues.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::time::{DAY, Millis};
use meerkat_config::Config;
use meerkat_services::archive::retention::expire_archives;
use meerkat_services::offline_retention::expire_queues;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{AccountNumber, EntryKind, Job, NewMessage, Role};

use super::fixture::{Fixture, draft};

crate::on_every_store![
    only_owners_with_old_entries_are_found,
    bounds_span_the_archived_messages,
    rooms_have_their_own_retention,
    old_messages_leave_the_queue_and_stay_in_the_archive,
];

const NOW: Millis = 1_795_261_800_000;
const ARCHIVED: Role = Role {
    waits: false,
    archived: true,
    sent: false,
};
const BOTH: Role = Role {
    waits: true,
    ..ARCHIVED
};

fn aged(days: u64, owner: AccountNumber, role: Role) -> NewMessage {
    NewMessage {
        time: NOW - days * DAY,
        ..draft([(owner, role)], "<message/>")
    }
}

fn config(text: &str) -> Config {
    let text = format!("general.hosts = ['example.com']\n{text}");
    meerkat_config::parse(&text, Path::new("test"), &[]).expect("a configuration")
}

async fn only_owners_with_old_entries_are_found(fixture: Fixture) {
    let mut owners = Vec::new();
    for name in ["archived", "queued", "recent", "empty", "unasked"] {
        owners.push(fixture.create(&format!("{name}@example.com")).await);
    }
    let drafts = vec![
        aged(9, owners[0], ARCHIVED),
        aged(9, owners[1], Role::QUEUED),
        aged(9, owners[4], BOTH),
        aged(5, owners[0], BOTH),
        aged(5, owners[1], BOTH),
        aged(5, owners[2], BOTH),
    ];
    fixture.save(drafts).await;
    let store = &fixture.store;
    for (kind, owner) in [EntryKind::Archived, EntryKind::Queued].iter().zip(&owners) {
        let expired = store.expired_owners(*kind, &owners[..4], NOW - 5 * DAY);
        assert_eq!(expired.await, Ok(vec![*owner]), "{kind:?}");
        let expired = store.expired_owners(*kind, &owners, NOW - 9 * DAY);
        assert_eq!(expired.await, Ok(vec![]), "{kind:?}");
    }
}

async fn bounds_span_the_archived_messages(fixture: Fixture) {
    let juliet = fixture.create("juliet@example.com").await;
    let romeo = fixture.create("romeo@example.com").await;
    let (store, owners) = (&fixture.store, [juliet, romeo]);
    let drafts = vec![aged(9, juliet, BOTH), aged(9, romeo, Role::QUEUED)];
    let oldest = fixture.save(drafts).await[0];
    // SQLite indexes the old messages for this query, and keeps the next ones in its tail.
    let expired = store.expired_owners(EntryKind::Archived, &owners, NOW);
    assert_eq!(expired.await, Ok(vec![juliet]));
    let drafts = [ARCHIVED, BOTH, Role::QUEUED].map(|role| aged(0, juliet, role));
    let newest = fixture.save(Vec::from(drafts)).await[1];
    for (end, id) in [(PageEnd::Oldest, oldest), (PageEnd::Newest, newest)] {
        let ends = store.archive_ends(&owners, end).await;
        assert_eq!(ends, Ok([(juliet, id)].into()), "{end:?}");
    }
}

async fn rooms_have_their_own_retention(fixture: Fixture) {
    let mut owners = Vec::new();
    for domain in ["", "conference.", "muclight."] {
        owners.push(fixture.create(&format!("juliet@{domain}example.com")).await);
    }
    for days in [40, 20, 5] {
        let drafts = owners.iter().map(|owner| aged(days, *owner, ARCHIVED));
        fixture.save(drafts.collect()).await;
    }
    let mut job_lease = JobLease::new(fixture.store.clone(), Job::Retention, "test".into());
    for (rooms, expected) in [("'none'", [2, 3, 3]), ("10", [2, 1, 1])] {
        let text = format!("modules.mam.retention_days = 30\nmodules.muc.retention_days = {rooms}");
        let expired = expire_archives(&mut job_lease, &config(&text), NOW).await;
        expired.expect("expires");
        for (owner, left) in owners.iter().zip(expected) {
            let all = ArchiveFilter::default();
            assert_eq!(
                fixture.store.count_archived(*owner, &all, 9).await,
                Ok(left)
            );
        }
    }
}

async fn old_messages_leave_the_queue_and_stay_in_the_archive(fixture: Fixture) {
    let juliet = fixture.create("juliet@example.com").await;
    let elsewhere = fixture.create("romeo@example.org").await;
    let mut drafts = vec![aged(40, elsewhere, Role::QUEUED), aged(40, juliet, BOTH)];
    drafts.extend((0..1_100).map(|_| aged(31, juliet, Role::QUEUED)));
    drafts.push(aged(30, juliet, Role::QUEUED));
    let ids = fixture.save(drafts).await;
    assert_eq!(fixture.bodies(juliet).await.len(), 1_102);

    let mut job_lease = JobLease::new(fixture.store.clone(), Job::Retention, "test".into());
    assert_eq!(expire_queues(&mut job_lease, &config(""), NOW).await, Ok(0));
    let limited = config("modules.offline.retention_days = 30");
    assert_eq!(
        expire_queues(&mut job_lease, &limited, NOW).await,
        Ok(1_101)
    );
    assert_eq!(fixture.store.unwritten_acks(juliet), []);
    assert_eq!(fixture.bodies(juliet).await.len(), 1);

    let fixture = fixture.restarted().await;
    let left = fixture.waiting(juliet).await;
    assert_eq!((left.len(), left[0].id), (1, ids[1_102]));
    assert_eq!(fixture.waiting(elsewhere).await.len(), 1);
    let all = ArchiveFilter::default();
    assert_eq!(fixture.store.count_archived(juliet, &all, 9).await, Ok(1));
    let verified = fixture.store.verify_archives().await.expect("reads");
    assert_eq!((verified.messages, verified.faults()), (3, 0));
}

/// Two nodes compete for the job, and every read outlasts the lease.
#[tokio::test(start_paused = true)]
async fn retention_runs_once_under_a_lease_of_one_second() {
    let store = Arc::new(MemoryStore::new());
    let mut fixture = Fixture::memory();
    fixture.store = store.clone();
    for number in 0..20 {
        let owner = fixture.create(&format!("user{number}@example.com")).await;
        fixture.save(vec![aged(9, owner, BOTH)]).await;
    }
    store.delay(Duration::from_millis(300));
    store.delay_reads(Duration::from_secs(3));
    let config = config("modules.offline.retention_days = 1\nmodules.mam.retention_days = 1");
    let job_lease = |holder: &str| {
        JobLease::new(store.clone(), Job::Retention, holder.into())
            .with_duration(Duration::from_secs(1))
    };
    let (mut holder, mut rival) = (job_lease("holder"), job_lease("rival"));
    assert!(holder.acquire().await.expect("asks").is_some());
    let _renewal = holder.renew_in_background();
    let run = async {
        let queued = expire_queues(&mut holder, &config, NOW).await;
        (queued, expire_archives(&mut holder, &config, NOW).await)
    };
    let compete = async { while rival.acquire().await == Ok(None) {} };
    tokio::select! {
        expired = run => assert_eq!(expired, (Ok(20), Ok(20))),
        () = compete => panic!("the lease changed hands"),
    }
    assert_eq!(store.count_messages(), 0);
}
