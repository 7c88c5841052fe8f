//! Deleted data is removed from the cold archive files: the messages of deleted accounts, and
//! messages past their retention period.

use meerkat_base::time::DAY;
use meerkat_services::archive::retention;
use meerkat_storage::archive::{ArchiveFilter, PageEnd, RetentionPolicy};
use meerkat_storage::{
    Archive, EntryKind, Job, Leases, MessageId, OfflineQueue, RoomWrite, Store, Write,
};
use xmpp_core::BareJid;

use crate::cold::fixture::*;

#[tokio::test]
async fn a_removed_account_leaves_no_entry_in_any_file() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let juliets = all(
            &*fixture.store,
            fixture.juliet,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50,
        )
        .await;
        fixture.move_older(60).await;
        let old = fixture.objects().await.0;
        assert!(
            fixture
                .entries()
                .await
                .iter()
                .any(|entry| entry.owner == fixture.romeo)
        );
        fixture.remove_account(ROMEO).await;
        assert_eq!(
            all(
                &*fixture.cold,
                fixture.romeo,
                &ArchiveFilter::default(),
                PageEnd::Oldest,
                50
            )
            .await,
            []
        );
        let cleaned = fixture.clean_up().await;
        assert_eq!(cleaned.rewritten, old.len() as u64, "{kind:?}");
        let entries = fixture.entries().await;
        assert!(entries.iter().all(|entry| entry.owner == fixture.juliet));
        // Romeo's messages to Juliet stay in her archive. His messages to others are deleted.
        let contains = |entry: &meerkat_storage::cold_archive::format::Entry, text: &str| {
            String::from_utf8_lossy(&entry.stanza).contains(text)
        };
        assert!(
            entries
                .iter()
                .all(|entry| !contains(entry, "only of Romeo"))
        );
        let (objects, known) = fixture.objects().await;
        assert_eq!(objects, known);
        assert!(objects.is_disjoint(&old), "the old files still exist");
        assert_eq!(
            all(
                &*fixture.cold,
                fixture.juliet,
                &ArchiveFilter::default(),
                PageEnd::Oldest,
                50
            )
            .await,
            juliets
        );
        assert_eq!(
            fixture.cold.verify().await.expect("looks").findings,
            Vec::<String>::new()
        );

        // Deleting Juliet removes the rest.
        fixture.remove_account(JULIET).await;
        fixture.clean_up().await;
        let (objects, known) = fixture.objects().await;
        assert!(
            objects.is_empty() && known.is_empty(),
            "{objects:?} {known:?}"
        );
    }
}

#[tokio::test]
async fn purged_messages_are_removed_from_files() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let before = fixture.now - 120 * DAY;
        let expected = async |owner, start| {
            let filter = ArchiveFilter {
                start,
                ..ArchiveFilter::default()
            };
            all(&*fixture.cold, owner, &filter, PageEnd::Oldest, 50).await
        };
        let romeos = expected(fixture.romeo, Some(before)).await;
        let juliets = expected(fixture.juliet, None).await;
        let waiting = fixture
            .cold
            .count_queued(fixture.juliet)
            .await
            .expect("counts");
        fixture.move_older(60).await;
        let all_his = fixture
            .cold
            .count_archived(fixture.romeo, &ArchiveFilter::default(), 9_999)
            .await
            .expect("counts");
        let dropped = retention::purge(&*fixture.cold, fixture.romeo, before)
            .await
            .expect("purges");
        assert_eq!(dropped, all_his - romeos.len() as u64, "{kind:?}");
        for _ in 0..2 {
            assert_eq!(expected(fixture.romeo, None).await, romeos, "{kind:?}");
            assert_eq!(expected(fixture.juliet, None).await, juliets, "{kind:?}");
            let count = fixture
                .cold
                .count_archived(fixture.romeo, &ArchiveFilter::default(), 9_999)
                .await;
            assert_eq!(count, Ok(romeos.len() as u64));
            assert_eq!(
                fixture.cold.verify().await.expect("looks").findings,
                Vec::<String>::new()
            );
            fixture.clean_up().await;
        }
        let min = romeos.first().map(|seen| seen.0).expect("there are some");
        assert!(
            fixture
                .entries()
                .await
                .iter()
                .all(|entry| entry.owner != fixture.romeo || entry.id >= min)
        );
        // Purge past the boundary between the files and the database.
        let dropped = retention::purge(&*fixture.cold, fixture.romeo, fixture.now - 30 * DAY)
            .await
            .expect("purges");
        let left = expected(fixture.romeo, None).await;
        assert_eq!(dropped as usize + left.len(), romeos.len());
        assert!(left.iter().all(|seen| seen.1 >= fixture.now - 30 * DAY));
        assert_eq!(fixture.cold.count_queued(fixture.juliet).await, Ok(waiting));
    }
}

/// Retention finds an account even if the database has none of its expired messages.
#[tokio::test]
async fn expired_owners_include_those_of_files() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        fixture.move_older(60).await;
        let owners = [fixture.juliet];
        let expired = async |store: &dyn Store, days: u64| {
            let before = fixture.now - days * DAY;
            store
                .expired_owners(EntryKind::Archived, &owners, before)
                .await
        };
        assert_eq!(expired(&*fixture.store, 150).await, Ok(vec![]));
        assert_eq!(expired(&*fixture.cold, 150).await, Ok(owners.to_vec()));
        assert_eq!(expired(&*fixture.cold, 250).await, Ok(vec![]));
    }
}

#[tokio::test]
async fn archive_ends_include_those_of_files() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let owners = [fixture.juliet];
        let ends = async |store: &dyn Store| {
            let oldest = store.archive_ends(&owners, PageEnd::Oldest).await;
            let newest = store.archive_ends(&owners, PageEnd::Newest).await;
            [oldest, newest].map(|ends| ends.expect("the ends"))
        };
        let before = ends(&*fixture.store).await;
        fixture.move_older(60).await;
        assert_ne!(ends(&*fixture.store).await, before);
        assert_eq!(ends(&*fixture.cold).await, before);
    }
}

/// The partition maintenance job drops them.
#[tokio::test]
async fn files_that_no_domain_retains_are_dropped_whole() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        fixture.move_older(60).await;
        let files = fixture.catalogue().await;
        let time = std::time::Duration::from_mins(1);
        let lease = fixture
            .cold
            .lease(Job::Partitions, "test", time)
            .await
            .expect("asks")
            .expect("is free");
        let before = Some(files[1].newest + 1);
        let others = RetentionPolicy {
            domains: vec!["elsewhere.example".to_owned()],
            before,
        };
        let kept = fixture
            .cold
            .maintain_archives(&lease, &others)
            .await
            .expect("tends");
        assert_eq!(
            kept.dropped,
            Vec::<String>::new(),
            "{kind:?}: accounts of another domain still retain the files"
        );
        let keep = RetentionPolicy {
            domains: vec!["example.com".to_owned()],
            before,
        };
        let dropped = fixture
            .cold
            .maintain_archives(&lease, &keep)
            .await
            .expect("tends")
            .dropped;
        assert_eq!(dropped, ["cold file 1", "cold file 2"], "{kind:?}");
        assert_eq!(fixture.catalogue().await, files[2..]);
        let first = fixture
            .cold
            .archived(fixture.romeo, &ArchiveFilter::default(), PageEnd::Oldest, 1)
            .await
            .expect("reads");
        assert!(first[0].id > files[1].last && first[0].id != MessageId(0));
        assert_eq!(fixture.clean_up().await.removed, 2);
        let (objects, known) = fixture.objects().await;
        assert_eq!(objects, known);
    }
}

#[tokio::test]
async fn a_message_that_is_retracted_in_its_file_is_read_as_its_tombstone() {
    let fixture = Fixture::new(Kind::Sqlite).await;
    let cold = &fixture.cold;
    let jid = BareJid::parse("hall@conference.example.com").expect("an address");
    cold.write(Write::Room(RoomWrite::Create {
        jid: jid.clone(),
        time: 1,
        items: vec![],
    }))
    .await
    .expect("writes");
    let claim = async || {
        cold.claim_rooms(std::slice::from_ref(&jid))
            .await
            .expect("claims")
            .remove(0)
    };
    let fence = claim().await.fence;
    let mut stanza = draft(fence.room, fence.room, 0, fixture.now - 1);
    stanza.stanza = "<message type='groupchat'><body>Villain</body></message>".into();
    let id = cold
        .save_for_room(fence, vec![stanza; 600])
        .await
        .expect("saves")[0];
    let newest = claim().await.newest;
    fixture.move_older(0).await;
    assert!(fixture.entries().await.iter().any(|entry| entry.id == id));
    assert_eq!(claim().await.newest, newest);
    cold.write(Write::Room(RoomWrite::Retract {
        fence,
        id,
        tombstone: "<message/>".into(),
    }))
    .await
    .expect("writes");
    let read = all(
        &**cold,
        fence.room,
        &ArchiveFilter::default(),
        PageEnd::Oldest,
        500,
    )
    .await;
    assert!(
        read[0].2 == "<message/>" && read[1].2.contains("Villain"),
        "{:?}",
        &read[..2]
    );
}

#[tokio::test]
async fn a_chat_message_that_is_retracted_in_its_file_is_a_tombstone_in_both_archives() {
    let fixture = Fixture::new(Kind::Sqlite).await;
    let owners = vec![fixture.romeo, fixture.juliet];
    fixture.move_older(0).await;
    let id = fixture
        .entries()
        .await
        .iter()
        .find(|entry| entry.owner == fixture.juliet)
        .expect("an entry")
        .id;
    let retract = Write::Retract {
        id,
        tombstone: "<message/>".into(),
        owners: owners.clone(),
    };
    fixture.cold.write(retract).await.expect("writes");
    for owner in owners {
        let filter = ArchiveFilter {
            after: Some(MessageId(id.0 - 1)),
            ..ArchiveFilter::default()
        };
        let read = fixture
            .cold
            .archived(owner, &filter, PageEnd::Oldest, 2)
            .await
            .expect("reads");
        assert_eq!(
            read.iter()
                .map(|saved| saved.stanza == "<message/>")
                .collect::<Vec<_>>(),
            [true, false]
        );
    }
}
