//! Appending, resuming and repeating.

use std::assert_matches;

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::import::{ImportBatch, ImportCounts};
use meerkat_storage::*;

use super::database::*;
use crate::stores::fixture::bare;

on_both_databases!(
    equal_times_keep_their_order_across_an_interruption,
    wrong_times_disturb_neither_the_order_nor_other_archives,
    rejected_batch_stores_nothing,
    cleared_archives_and_removed_accounts_leave_no_messages,
    final_pass_can_be_repeated,
);

async fn equal_times_keep_their_order_across_an_interruption(database: Database) {
    let time = days_ago(1);
    let target = database.import().await.expect("begins");
    let romeo = create(&*target.store, ROMEO).await;
    let juliet = create(&*target.store, JULIET).await;
    let early = archived(romeo, time, "early");
    let mut ids = append(&target, vec![early.clone(); 300]).await.ids;
    target.importer.close().await;

    let target = database.import().await.expect("resumes");
    let owners = target
        .importer
        .owners(AccountNumber(0), 9)
        .await
        .expect("reads");
    let checkpoints = Vec::from_iter(owners.into_iter().map(|owner| owner.checkpoint));
    assert_eq!(checkpoints, [Some(early.stanza), None]);
    let hers = append(&target, [archived(juliet, time, "late")]).await.ids;
    ids.extend(append(&target, [archived(romeo, time, "late")]).await.ids);
    target
        .importer
        .flush(&mut |_, _| {})
        .await
        .expect("flushes");
    assert_eq!(archive_of(&*target.store, romeo).await, ids);

    let store = database.finish(target).await;
    let with_peer = ArchiveFilter {
        with: Some(early.owner.peer),
        ..ArchiveFilter::default()
    };
    assert_eq!(matching(&*store, romeo, with_peer).await, ids);
    assert_eq!(former(&*store, juliet, "late").await, hers);
    assert_eq!(former(&*store, juliet, "early").await, []);
    let events = store.outbox(OutboxPosition(0), 1 << 20, 9).await;
    assert!(events.expect("reads").is_empty());
}

async fn wrong_times_disturb_neither_the_order_nor_other_archives(database: Database) {
    let target = database.import().await.expect("begins");
    let romeo = create(&*target.store, ROMEO).await;
    let juliet = create(&*target.store, JULIET).await;
    let right = [9, 8, 7, 2].map(days_ago);
    let hers = append(&target, right.map(|time| archived(juliet, time, "a"))).await;
    let wrong = [u64::MAX, 0, days_ago(6), 5, u64::MAX, days_ago(1), 5];
    let his = append(&target, wrong.map(|time| archived(romeo, time, "a"))).await;
    assert_eq!((hers.redated, his.redated), (0, 2));

    let store = database.finish(target).await;
    assert_eq!(archive_of(&*store, romeo).await, his.ids);
    let all = ArchiveFilter::default();
    let page = store.archived(romeo, &all, PageEnd::Oldest, 9).await;
    for (message, time) in page.expect("reads").iter().zip(wrong) {
        assert!(message.time == time || time == u64::MAX && message.time < days_ago(5));
    }
    for (time, id) in right.into_iter().zip(hers.ids) {
        let at_time = ArchiveFilter {
            start: Some(time),
            end: Some(time),
            ..all.clone()
        };
        assert_eq!(matching(&*store, juliet, at_time).await, [id]);
    }
}

async fn rejected_batch_stores_nothing(database: Database) {
    let target = database.import().await.expect("begins");
    let romeo = create(&*target.store, ROMEO).await;
    let unknown = AccountNumber(romeo.0 + 1);
    let batch = ImportBatch {
        messages: [romeo, unknown]
            .map(|owner| archived(owner, days_ago(1), "a"))
            .into(),
        checkpoints: vec![(romeo, "a".into())],
    };
    assert_eq!(
        target.importer.append(batch).await,
        Err(StoreError::no_owner(unknown))
    );
    let owners = target.importer.owners(AccountNumber(0), 9).await;
    assert_eq!(owners.expect("reads")[0].checkpoint, None);
    assert_eq!(archive_of(&*database.finish(target).await, romeo).await, []);
}

async fn cleared_archives_and_removed_accounts_leave_no_messages(database: Database) {
    let target = database.import().await.expect("begins");
    let romeo = create(&*target.store, ROMEO).await;
    let juliet = create(&*target.store, JULIET).await;
    let messages = [romeo, juliet].map(|owner| archived(owner, days_ago(1), "old"));
    append(&target, messages.clone()).await;
    target
        .importer
        .flush(&mut |_, _| {})
        .await
        .expect("flushes");
    append(&target, messages).await;
    target.importer.clear_archive(romeo).await.expect("clears");
    let remove = Write::RemoveAccount { jid: bare(JULIET) };
    target.store.write(remove).await.expect("removes");
    let owners = target
        .importer
        .owners(AccountNumber(0), 9)
        .await
        .expect("reads");
    assert_matches!(&owners[..], [owner] if owner.checkpoint.is_none());
    let new = append(&target, [archived(romeo, days_ago(2), "new")]).await;
    assert_eq!(target.importer.counts().await.expect("counts").archived, 1);

    let store = database.finish(target).await;
    assert_eq!(archive_of(&*store, romeo).await, new.ids);
    assert_eq!(former(&*store, romeo, "old").await, []);
    assert_eq!(former(&*store, juliet, "old").await, []);
}

async fn final_pass_can_be_repeated(database: Database) {
    let target = database.import().await.expect("begins");
    let importer = &target.importer;
    let romeo = create(&*target.store, ROMEO).await;
    append(&target, [archived(romeo, days_ago(1), "a")]).await;
    let contacts = [
        RosterItem {
            name: "Джульетта \"J\"".into(),
            groups: vec!["Verona".into(), "a,b\\".into()],
            subscription: Subscription::From,
            ask: true,
            ..RosterItem::new(bare(JULIET))
        },
        RosterItem {
            request: Some("<presence type='subscribe'/>".into()),
            ..RosterItem::unlisted(bare("tybalt@example.com"))
        },
    ];
    for _ in 0..2 {
        importer.clear_state().await.expect("clears");
        let kept = ImportCounts {
            owners: 1,
            archived: 1,
            ..ImportCounts::default()
        };
        assert_eq!(importer.counts().await, Ok(kept));
        append(&target, [queued(romeo, days_ago(3))]).await;
        let rows = contacts.clone().map(|contact| (romeo, contact));
        importer.put_contacts(rows.into()).await.expect("inserts");
        let create_item = Write::SwapItem {
            owner: romeo,
            collection: "vcard".into(),
            key: String::new(),
            expected: None,
            value: Some("<vCard/>".into()),
            limit_bytes: 100,
        };
        target.store.write(create_item).await.expect("is new");
    }
    let store = database.finish(target).await;
    assert_eq!(store.roster(romeo).await.expect("reads").items, contacts);
    let waiting = store.waiting(romeo, MessageId(0), 9).await.expect("reads");
    assert_eq!(waiting.len(), 1);
    store.acknowledged(romeo, waiting[0].id);
    store.flush().await.expect("flushes");
    assert_eq!(store.verify_archives().await.expect("reads").messages, 1);
}
