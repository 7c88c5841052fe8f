//! The single read of the account data that routing needs.

use bytes::Bytes;
use meerkat_storage::routing::{
    ARCHIVE_PREFERENCES, Contact, PRIVACY_LISTS, PUSH_REGISTRATIONS, RosterSummary, RoutingRecord,
    SettingItem, WithRoster,
};
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{
    AccountNumber, RosterItem, RosterLimits, SmallTableWrite, Subscription, Write,
};

use super::fixture::{Fixture, bare};
use super::items::jids;

crate::on_every_store![
    routing_record_has_the_whole_account,
    recipient_has_its_roster_only_if_its_settings_can_refer_to_it
];

const ROMEO: &str = "romeo@example.com";

async fn read(fixture: &Fixture, with_roster: WithRoster) -> Option<RoutingRecord> {
    let record = fixture
        .store
        .routing_record(&bare(ROMEO), with_roster)
        .await;
    let mut record = record.expect("reads")?;
    if let Some(roster) = &mut record.roster {
        roster
            .contacts
            .sort_by(|one, other| one.jid.cmp(&other.jid));
    }
    Some(record)
}

/// Stores the setting with the name of its collection as its value.
async fn set(fixture: &Fixture, owner: AccountNumber, item: SettingItem) -> Option<Bytes> {
    let value = Bytes::from(item.collection);
    let write = Write::SetItem {
        owner,
        collection: item.collection.to_owned(),
        key: item.key.to_owned(),
        value: value.clone(),
        limit_bytes: 1 << 20,
    };
    fixture.done(write).await;
    Some(value)
}

async fn put(
    fixture: &Fixture,
    owner: AccountNumber,
    jid: &str,
    subscription: Subscription,
) -> Contact {
    let item = RosterItem {
        subscription,
        ask: !subscription.to(),
        ..RosterItem::new(bare(jid))
    };
    let write = Write::PutRosterItem {
        owner,
        item: item.clone(),
        limit: 10,
    };
    fixture.done(write).await;
    item.into()
}

async fn routing_record_has_the_whole_account(fixture: Fixture) {
    let other = fixture.create("juliet@example.com").await;
    put(&fixture, other, "nurse@example.com", Subscription::Both).await;
    assert_eq!(read(&fixture, WithRoster::Always).await, None);

    let owner = fixture.create(ROMEO).await;
    let contacts = vec![
        put(&fixture, owner, "a@example.net", Subscription::None).await,
        put(&fixture, owner, "b@example.net", Subscription::To).await,
        put(&fixture, owner, "c@example.net", Subscription::From).await,
        put(&fixture, owner, "d@example.net", Subscription::Both).await,
    ];
    let request = Write::Subscribe {
        from: bare("stranger@example.net"),
        to: bare(ROMEO),
        verb: SubscriptionType::Subscribe,
        from_is_local: false,
        to_is_local: true,
        stanza: Bytes::from("<presence type='subscribe'/>"),
        limits: RosterLimits::NONE,
    };
    fixture.done(request).await;
    let blocked = jids(&["example.org", "tybalt@example.com"]);
    let block = SmallTableWrite::Block {
        owner,
        jids: blocked.clone(),
        limit: 10,
    };
    fixture.done(Write::SmallTable(block)).await;
    let ban = Write::SetBan {
        jid: bare(ROMEO),
        reason: Some(String::new()),
    };
    fixture.done(ban).await;

    let expected = RoutingRecord {
        number: owner,
        banned: true,
        blocked,
        archive: set(&fixture, owner, ARCHIVE_PREFERENCES).await,
        privacy: set(&fixture, owner, PRIVACY_LISTS).await,
        push: set(&fixture, owner, PUSH_REGISTRATIONS).await,
        roster_version: fixture.store.roster(owner).await.expect("reads").version,
        roster: Some(RosterSummary {
            contacts,
            requests: 1,
        }),
    };
    assert_eq!(
        read(&fixture, WithRoster::Always).await.as_ref(),
        Some(&expected)
    );
    let without_roster = RoutingRecord {
        roster: None,
        ..expected
    };
    assert_eq!(
        read(&fixture, WithRoster::Never).await,
        Some(without_roster)
    );
}

async fn recipient_has_its_roster_only_if_its_settings_can_refer_to_it(fixture: Fixture) {
    for (item, has_roster) in [
        (PUSH_REGISTRATIONS, false),
        (
            SettingItem {
                key: "other",
                ..PRIVACY_LISTS
            },
            false,
        ),
        (PRIVACY_LISTS, true),
        (ARCHIVE_PREFERENCES, true),
    ] {
        let owner = fixture.create(ROMEO).await;
        let contact = put(&fixture, owner, "a@example.net", Subscription::Both).await;
        set(&fixture, owner, item).await;
        let record = read(&fixture, WithRoster::ForMessage).await;
        let contacts = record
            .expect("an account")
            .roster
            .map(|roster| roster.contacts);
        assert_eq!(contacts, has_roster.then(|| vec![contact]), "{item:?}");
        fixture.remove(ROMEO).await;
    }
}
