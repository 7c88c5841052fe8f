//! Roster items, versions and removals (RFC 6121 section 2).

use std::assert_matches;

use bytes::Bytes;
use meerkat_storage::roster::REMEMBERED_REMOVALS;
use meerkat_storage::roster_batch::{RosterBatch, RosterEdits};
use meerkat_storage::subscription::{Effect, SubscriptionType};
use meerkat_storage::{
    AccountNumber, RosterChange, RosterItem, RosterLimits, RosterVersion, StoreError, Subscription,
    Write, WriteResult,
};

use super::fixture::{Fixture, bare};

crate::on_every_store![
    an_item_is_set_and_set_again,
    a_roster_is_bounded,
    changes_since_a_version_are_returned_in_order,
    version_from_another_epoch_is_unknown,
    oldest_removals_are_forgotten,
    re_added_item_is_not_reported_as_removed,
    an_unknown_item_cannot_be_removed,
    put_item_is_normalized_to_a_valid_state,
    a_batch_has_the_result_of_single_writes,
    a_batch_of_removals_skips_unlisted_contacts,
    a_batch_for_a_removed_account_fails,
];

fn set(owner: AccountNumber, contact: &str, name: &str, groups: &[&str]) -> Write {
    let groups = groups.iter().map(|group| group.to_string()).collect();
    Write::SetRosterItem {
        owner,
        contact: bare(contact),
        name: name.to_owned(),
        groups,
        limit: 1000,
    }
}

fn remove(owner: &str, contact: &str) -> Write {
    Write::RemoveRosterItem {
        owner: bare(owner),
        contact: bare(contact),
        contact_is_local: false,
    }
}

/// Returns the changes after version `counter`, one short line each.
async fn since(fixture: &Fixture, owner: AccountNumber, counter: u64) -> Option<Vec<String>> {
    let version = RosterVersion { epoch: 7, counter };
    let changes = fixture
        .store
        .roster_since(owner, version)
        .await
        .expect("the store reads")?;
    let line = |change: &RosterChange| match change {
        RosterChange::Put(item, at) => format!("{} {:?} #{}", item.contact, item.name, at.counter),
        RosterChange::Removed(contact, at) => format!("{contact} removed #{}", at.counter),
    };
    Some(changes.iter().map(line).collect())
}

async fn an_item_is_set_and_set_again(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let version = |counter| RosterVersion { epoch: 7, counter };
    let mut item = RosterItem {
        name: "Juliet".into(),
        ..RosterItem::new(bare("juliet@example.com"))
    };
    item.groups = vec!["Friends".into(), "A \"group\", with <all> of 'it'".into()];
    let groups: Vec<&str> = item.groups.iter().map(String::as_str).collect();
    let first = fixture
        .done(set(romeo, "juliet@example.com", "Juliet", &groups))
        .await;
    assert_eq!(first, WriteResult::Item(item.clone(), version(1)));

    // A set that changes nothing is pushed too, and each push has its own version (section 2.6.3).
    fixture
        .done(set(romeo, "juliet@example.com", "Juliet", &groups))
        .await;
    item.name = String::new();
    item.groups = vec![];
    let third = fixture
        .done(set(romeo, "juliet@example.com", "", &[]))
        .await;
    assert_eq!(third, WriteResult::Item(item.clone(), version(3)));
    let fixture = fixture.restarted().await;
    let roster = fixture.store.roster(romeo).await.expect("reads");
    assert_eq!((roster.version, roster.items), (version(3), vec![item]));
}

async fn a_roster_is_bounded(fixture: Fixture) {
    let owner = fixture.create("romeo@example.com").await;
    let set = |contact: &str| {
        let name = String::new();
        let groups = vec![];
        Write::SetRosterItem {
            owner,
            contact: bare(contact),
            name,
            groups,
            limit: 2,
        }
    };
    fixture.done(set("a@example.com")).await;
    fixture.done(set("b@example.com")).await;
    assert_matches!(
        fixture.write(set("c@example.com")).await,
        Err(StoreError::Full(_))
    );
    let put = Write::PutRosterItem {
        owner,
        item: RosterItem::new(bare("c@example.com")),
        limit: 2,
    };
    assert_matches!(fixture.write(put).await, Err(StoreError::Full(_)));
    fixture.done(set("b@example.com")).await;
    assert_eq!(
        fixture
            .store
            .roster(owner)
            .await
            .expect("reads")
            .version
            .counter,
        3
    );
}

async fn changes_since_a_version_are_returned_in_order(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    for (contact, name) in [("a", "1"), ("b", "2"), ("c", "3"), ("a", "4")] {
        fixture
            .done(set(romeo, &format!("{contact}@example.com"), name, &[]))
            .await;
    }
    fixture
        .done(remove("romeo@example.com", "b@example.com"))
        .await;
    fixture.done(set(romeo, "d@example.com", "6", &[])).await;
    let fixture = fixture.restarted().await;
    let all = [
        "c@example.com \"3\" #3",
        "a@example.com \"4\" #4",
        "b@example.com removed #5",
        "d@example.com \"6\" #6",
    ];
    assert_eq!(since(&fixture, romeo, 0).await.expect("known"), all);
    assert_eq!(since(&fixture, romeo, 3).await.expect("known"), all[1..]);
    assert_eq!(since(&fixture, romeo, 5).await.expect("known"), all[3..]);
    assert_eq!(since(&fixture, romeo, 6).await, Some(vec![]));
    assert_eq!(since(&fixture, romeo, 7).await, None);
}

async fn version_from_another_epoch_is_unknown(fixture: Fixture) {
    let first = fixture.create("romeo@example.com").await;
    fixture.done(set(first, "a@example.com", "", &[])).await;
    fixture.remove("romeo@example.com").await;
    assert_eq!(since(&fixture, first, 0).await, None);
    assert!(
        fixture
            .store
            .roster(first)
            .await
            .expect("reads")
            .items
            .is_empty()
    );
    let jid = bare("romeo@example.com");
    let secrets = vec![];
    let again = Write::CreateAccount {
        jid,
        secrets,
        time: 1,
        roster_epoch: 8,
    };
    let WriteResult::Account(second) = fixture.done(again).await else {
        panic!("no account")
    };
    assert_eq!(since(&fixture, second, 0).await, None);
    assert!(
        fixture
            .store
            .roster(second)
            .await
            .expect("reads")
            .items
            .is_empty()
    );
}

async fn oldest_removals_are_forgotten(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    // Each round advances the version by two: one set and one removal.
    for round in 0..REMEMBERED_REMOVALS + 1 {
        let contact = format!("c{round}@example.com");
        fixture.done(set(romeo, &contact, "", &[])).await;
        fixture.done(remove("romeo@example.com", &contact)).await;
    }
    let fixture = fixture.restarted().await;
    assert_eq!(since(&fixture, romeo, 1).await, None);
    assert_eq!(
        since(&fixture, romeo, 2).await.map(|changes| changes.len()),
        Some(REMEMBERED_REMOVALS)
    );
}

async fn re_added_item_is_not_reported_as_removed(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    fixture.done(set(romeo, "a@example.com", "1", &[])).await;
    fixture
        .done(remove("romeo@example.com", "a@example.com"))
        .await;
    fixture.done(set(romeo, "a@example.com", "3", &[])).await;
    assert_eq!(
        since(&fixture, romeo, 1).await.expect("known"),
        ["a@example.com \"3\" #3"]
    );
}

async fn an_unknown_item_cannot_be_removed(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let refused = fixture
        .write(remove("romeo@example.com", "a@example.com"))
        .await;
    assert_matches!(refused, Err(StoreError::Conflict(_)));
    assert_eq!(
        fixture
            .store
            .roster(romeo)
            .await
            .expect("reads")
            .version
            .counter,
        0
    );
}

async fn put_item_is_normalized_to_a_valid_state(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let item = RosterItem {
        subscription: Subscription::Both,
        ask: true,
        request: Some(Bytes::from_static(b"<presence/>")),
        listed: false,
        ..RosterItem::new(bare("juliet@example.com"))
    };
    // A mutual subscription has no pending request, and a put item is always listed.
    let put = RosterItem {
        ask: false,
        request: None,
        listed: true,
        ..item.clone()
    };
    let written = fixture
        .done(Write::PutRosterItem {
            owner: romeo,
            item,
            limit: 10,
        })
        .await;
    assert_eq!(
        written,
        WriteResult::Item(
            put.clone(),
            RosterVersion {
                epoch: 7,
                counter: 1
            }
        )
    );
    assert_eq!(
        fixture.store.roster(romeo).await.expect("reads").items,
        [put]
    );
}

fn request(from: &str, to: &str) -> Write {
    Write::Subscribe {
        from: bare(from),
        to: bare(to),
        verb: SubscriptionType::Subscribe,
        from_is_local: false,
        to_is_local: true,
        stanza: Bytes::from_static(b"<presence/>"),
        limits: RosterLimits::NONE,
    }
}

/// Changes Romeo's roster, and returns the pushes in the form of [`since`].
async fn write_batch(fixture: &Fixture, owner: AccountNumber, edits: RosterEdits) -> Vec<String> {
    let jid = bare("romeo@example.com");
    let pushes = fixture
        .store
        .write_roster_batch(RosterBatch { owner, jid, edits });
    let line = |push: &Effect| match push {
        Effect::Push { item, version, .. } => {
            format!("{} {:?} #{}", item.contact, item.name, version.counter)
        }
        Effect::PushRemoved {
            contact, version, ..
        } => format!("{contact} removed #{}", version.counter),
        other => panic!("not a push: {other:?}"),
    };
    pushes.await.expect("writes").iter().map(line).collect()
}

async fn a_batch_has_the_result_of_single_writes(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let twin = fixture.create("twin@example.com").await;
    for (owner, jid) in [(romeo, "romeo@example.com"), (twin, "twin@example.com")] {
        // The batch keeps the first request, and grants the second.
        fixture.done(request("c0@example.net", jid)).await;
        fixture.done(request("c1@example.net", jid)).await;
        fixture
            .done(set(owner, "c2@example.net", "Old", &["Old"]))
            .await;
        fixture.done(set(owner, "c3@example.net", "", &[])).await;
        fixture.done(remove(jid, "c3@example.net")).await;
    }
    let groups = ["Zoë 👪", "a \"b\", {c} \\ 'd'", "NULL"].map(String::from);
    let items = Vec::from_iter((0..70).map(|number| RosterItem {
        name: format!("Name {number}"),
        groups: groups[..number % 4].to_vec(),
        subscription: Subscription::new(number % 3 == 1, number % 2 == 1),
        ask: number % 5 == 0,
        approved: number % 7 == 2,
        ..RosterItem::new(bare(&format!("c{number}@example.net")))
    }));
    for item in items.clone() {
        let (owner, limit) = (twin, u32::MAX);
        fixture
            .done(Write::PutRosterItem { owner, item, limit })
            .await;
    }
    let pushes = write_batch(&fixture, romeo, RosterEdits::Put(items)).await;

    let fixture = fixture.restarted().await;
    assert_eq!(pushes.len(), 70);
    assert_eq!(since(&fixture, romeo, 0).await, Some(pushes));
    let batched = fixture.store.roster(romeo).await.expect("reads");
    let single = fixture.store.roster(twin).await.expect("reads");
    assert_eq!(
        (batched.version, batched.items),
        (single.version, single.items)
    );
}

async fn a_batch_of_removals_skips_unlisted_contacts(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let count = REMEMBERED_REMOVALS as u64 + 1;
    let mut contacts = Vec::from_iter((0..count).map(|it| bare(&format!("c{it}@example.net"))));
    let items = contacts.iter().cloned().map(RosterItem::new).collect();
    write_batch(&fixture, romeo, RosterEdits::Put(items)).await;
    fixture
        .done(request("asks@example.net", "romeo@example.com"))
        .await;
    contacts.splice(1..1, ["asks@example.net", "unknown@example.net"].map(bare));
    let pushes = write_batch(&fixture, romeo, RosterEdits::Remove(contacts)).await;

    assert_eq!(since(&fixture, romeo, count).await, None);
    assert_eq!(
        since(&fixture, romeo, count + 1).await.expect("known"),
        pushes[1..]
    );
    let roster = fixture.store.roster(romeo).await.expect("reads");
    let left = Vec::from_iter(roster.items.iter().map(|item| item.contact.as_str()));
    assert_eq!(
        (roster.version.counter, left),
        (2 * count, vec!["asks@example.net"])
    );
}

async fn a_batch_for_a_removed_account_fails(fixture: Fixture) {
    let owner = fixture.create("romeo@example.com").await;
    fixture.remove("romeo@example.com").await;
    let contact = bare("juliet@example.net");
    let put = RosterEdits::Put(vec![RosterItem::new(contact.clone())]);
    for edits in [put, RosterEdits::Remove(vec![contact])] {
        let jid = bare("romeo@example.com");
        let batch = RosterBatch { owner, jid, edits };
        let written = fixture.store.write_roster_batch(batch).await;
        assert_matches!(written, Err(StoreError::Conflict(_)));
    }
}
