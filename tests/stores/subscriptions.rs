//! Storage of presence subscriptions. The state tables are tested in the module that defines them.

use std::assert_matches;

use bytes::Bytes;
use meerkat_storage::subscription::{Effect, SubscriptionType};
use meerkat_storage::{
    AccountNumber, RosterItem, RosterLimits, RosterVersion, StoreError, Subscription, Write,
    WriteResult,
};

use super::fixture::{Fixture, bare};

crate::on_every_store![
    two_accounts_subscribe_mutually_and_unsubscribe,
    pending_request_survives_a_restart_and_is_not_listed,
    requests_are_bounded_apart_from_the_roster,
    remote_subscription_updates_only_the_local_side,
    a_removed_account_leaves_the_rosters_of_others,
    subscription_stanzas_of_missing_accounts_are_ignored,
    approvers_are_found_by_contact,
];

const REQUEST: Bytes = Bytes::from_static(b"<presence type='subscribe'><nick>R</nick></presence>");

fn send(from: &str, verb: SubscriptionType, to: &str) -> Write {
    let local = |jid: &str| jid.ends_with("@example.com");
    Write::Subscribe {
        from: bare(from),
        to: bare(to),
        verb,
        from_is_local: local(from),
        to_is_local: local(to),
        stanza: REQUEST,
        limits: RosterLimits {
            items: 3,
            requests: 3,
        },
    }
}

async fn effects(fixture: &Fixture, write: Write) -> Vec<Effect> {
    match fixture.done(write).await {
        WriteResult::Effects(effects, _) => effects,
        other => panic!("expected effects, got {other:?}"),
    }
}

async fn only_item(fixture: &Fixture, owner: AccountNumber) -> RosterItem {
    let roster = fixture.store.roster(owner).await.expect("reads");
    assert_eq!(roster.items.len(), 1);
    roster.items.into_iter().next().expect("one")
}

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";

async fn two_accounts_subscribe_mutually_and_unsubscribe(fixture: Fixture) {
    let romeo = fixture.create(ROMEO).await;
    let juliet = fixture.create(JULIET).await;
    let subscribed = effects(&fixture, send(ROMEO, SubscriptionType::Subscribe, JULIET)).await;
    let from = bare(ROMEO);
    let to = bare(JULIET);
    let version = RosterVersion {
        epoch: 7,
        counter: 1,
    };
    let item = RosterItem {
        ask: true,
        ..RosterItem::new(to.clone())
    };
    let deliver = Effect::Deliver {
        from: from.clone(),
        to,
        verb: SubscriptionType::Subscribe,
        stanza: Some(REQUEST),
    };
    assert_eq!(
        subscribed,
        [
            Effect::Push {
                owner: from,
                item,
                version
            },
            deliver
        ]
    );

    effects(&fixture, send(JULIET, SubscriptionType::Subscribed, ROMEO)).await;
    effects(&fixture, send(JULIET, SubscriptionType::Subscribe, ROMEO)).await;
    effects(&fixture, send(ROMEO, SubscriptionType::Subscribed, JULIET)).await;
    let fixture = fixture.restarted().await;
    for (owner, counter) in [(romeo, 3), (juliet, 3)] {
        let item = only_item(&fixture, owner).await;
        assert_eq!(
            (item.subscription, item.ask, item.request),
            (Subscription::Both, false, None)
        );
        assert_eq!(
            fixture
                .store
                .roster(owner)
                .await
                .expect("reads")
                .version
                .counter,
            counter
        );
    }

    let remove = Write::RemoveRosterItem {
        owner: bare(ROMEO),
        contact: bare(JULIET),
        contact_is_local: true,
    };
    assert_eq!(effects(&fixture, remove).await.len(), 7);
    assert!(
        fixture
            .store
            .roster(romeo)
            .await
            .expect("reads")
            .items
            .is_empty()
    );
    assert_eq!(
        only_item(&fixture, juliet).await.subscription,
        Subscription::None
    );
    let version = RosterVersion {
        epoch: 7,
        counter: 3,
    };
    let changes = fixture
        .store
        .roster_since(juliet, version)
        .await
        .expect("reads")
        .expect("known");
    assert_eq!(changes.len(), 1);
}

async fn pending_request_survives_a_restart_and_is_not_listed(fixture: Fixture) {
    let juliet = fixture.create(JULIET).await;
    for requester in [ROMEO, "paris@example.com"] {
        fixture.create(requester).await;
        effects(
            &fixture,
            send(requester, SubscriptionType::Subscribe, JULIET),
        )
        .await;
    }
    // Adding the requester to the roster does not answer the request.
    let name = "Paris".to_owned();
    let groups = vec![];
    let contact = bare("paris@example.com");
    fixture
        .done(Write::SetRosterItem {
            owner: juliet,
            contact,
            name,
            groups,
            limit: 3,
        })
        .await;

    let fixture = fixture.restarted().await;
    let requests = fixture
        .store
        .subscription_requests(juliet)
        .await
        .expect("reads");
    let expected = ["paris@example.com", ROMEO].map(|jid| (bare(jid), REQUEST));
    assert_eq!(requests, expected);
    let roster = fixture.store.roster(juliet).await.expect("reads");
    let listed = roster
        .items
        .iter()
        .map(|item| (item.contact.to_string(), item.listed));
    assert_eq!(
        listed.collect::<Vec<_>>(),
        [
            ("paris@example.com".to_owned(), true),
            (ROMEO.to_owned(), false)
        ]
    );
    // A request alone causes no roster push.
    assert_eq!(roster.version.counter, 1);
    let version = RosterVersion {
        epoch: 7,
        counter: 0,
    };
    let changes = fixture
        .store
        .roster_since(juliet, version)
        .await
        .expect("reads")
        .expect("known");
    assert_eq!(changes.len(), 1);

    effects(
        &fixture,
        send(JULIET, SubscriptionType::Unsubscribed, ROMEO),
    )
    .await;
    let requests = fixture
        .store
        .subscription_requests(juliet)
        .await
        .expect("reads");
    assert_eq!(requests, expected[..1]);
    assert_eq!(
        fixture
            .store
            .roster(juliet)
            .await
            .expect("reads")
            .items
            .len(),
        1
    );
}

async fn requests_are_bounded_apart_from_the_roster(fixture: Fixture) {
    let juliet = fixture.create(JULIET).await;
    for number in 0..5 {
        effects(
            &fixture,
            send(
                &format!("suitor{number}@example.net"),
                SubscriptionType::Subscribe,
                JULIET,
            ),
        )
        .await;
    }
    assert_eq!(
        fixture
            .store
            .subscription_requests(juliet)
            .await
            .expect("reads")
            .len(),
        3
    );
    // A flood of requests does not fill Juliet's roster.
    effects(&fixture, send(JULIET, SubscriptionType::Subscribe, ROMEO)).await;
    for number in 0..2 {
        effects(
            &fixture,
            send(
                JULIET,
                SubscriptionType::Subscribed,
                &format!("suitor{number}@example.net"),
            ),
        )
        .await;
    }
    let refused = fixture
        .write(send(
            JULIET,
            SubscriptionType::Subscribe,
            "nurse@example.com",
        ))
        .await;
    assert_matches!(refused, Err(StoreError::Full(_)));
    let roster = fixture.store.roster(juliet).await.expect("reads");
    assert_eq!(roster.items.iter().filter(|item| item.listed).count(), 3);
}

async fn remote_subscription_updates_only_the_local_side(fixture: Fixture) {
    let romeo = fixture.create(ROMEO).await;
    let remote = "juliet@example.net";
    let subscribed = effects(&fixture, send(ROMEO, SubscriptionType::Subscribe, remote)).await;
    assert_matches!(
        subscribed[..],
        [Effect::Push { .. }, Effect::Deliver { .. }],
        "{subscribed:?}"
    );
    let granted = effects(&fixture, send(remote, SubscriptionType::Subscribed, ROMEO)).await;
    assert_matches!(
        granted[..],
        [Effect::Deliver { .. }, Effect::Push { .. }],
        "{granted:?}"
    );
    assert_eq!(
        only_item(&fixture, romeo).await.subscription,
        Subscription::To
    );
    assert_eq!(
        effects(&fixture, send(remote, SubscriptionType::Subscribed, ROMEO)).await,
        []
    );
}

async fn a_removed_account_leaves_the_rosters_of_others(fixture: Fixture) {
    let romeo = fixture.create(ROMEO).await;
    let juliet = fixture.create(JULIET).await;
    for (from, to) in [(ROMEO, JULIET), (JULIET, ROMEO)] {
        effects(&fixture, send(from, SubscriptionType::Subscribe, to)).await;
        effects(&fixture, send(to, SubscriptionType::Subscribed, from)).await;
    }
    effects(
        &fixture,
        send(ROMEO, SubscriptionType::Subscribe, "paris@example.net"),
    )
    .await;
    let removal = effects(&fixture, Write::RemoveAccount { jid: bare(ROMEO) }).await;
    let delivered = removal.iter().filter_map(|effect| match effect {
        Effect::Deliver { to, verb, .. } => Some((to.to_string(), *verb)),
        _ => None,
    });
    assert_eq!(
        delivered.collect::<Vec<_>>(),
        [
            (JULIET.to_owned(), SubscriptionType::Unsubscribe),
            (JULIET.to_owned(), SubscriptionType::Unsubscribed),
            (
                "paris@example.net".to_owned(),
                SubscriptionType::Unsubscribe
            ),
        ]
    );
    let item = only_item(&fixture, juliet).await;
    assert_eq!((item.subscription, item.listed), (Subscription::None, true));
    assert!(
        fixture
            .store
            .roster(romeo)
            .await
            .expect("reads")
            .items
            .is_empty()
    );
}

async fn subscription_stanzas_of_missing_accounts_are_ignored(fixture: Fixture) {
    fixture.create(ROMEO).await;
    assert_eq!(
        effects(
            &fixture,
            send("nobody@example.com", SubscriptionType::Subscribe, ROMEO)
        )
        .await,
        []
    );
    let subscribed = effects(
        &fixture,
        send(ROMEO, SubscriptionType::Subscribe, "nobody@example.com"),
    )
    .await;
    assert_matches!(subscribed[..], [Effect::Push { .. }], "{subscribed:?}");
    assert_eq!(
        effects(
            &fixture,
            send(
                "x@example.net",
                SubscriptionType::Unsubscribed,
                "nobody@example.com"
            )
        )
        .await,
        []
    );
}

async fn approvers_are_found_by_contact(fixture: Fixture) {
    const NURSE: &str = "nurse@example.com";
    const PARIS: &str = "paris@example.com";
    for account in [ROMEO, JULIET, NURSE, PARIS] {
        fixture.create(account).await;
    }
    for write in [
        send(ROMEO, SubscriptionType::Subscribe, JULIET),
        send(JULIET, SubscriptionType::Subscribed, ROMEO),
        send(NURSE, SubscriptionType::Subscribed, ROMEO),
        send(ROMEO, SubscriptionType::Subscribe, PARIS),
    ] {
        fixture.done(write).await;
    }
    let (store, romeo) = (&fixture.store, bare(ROMEO));
    let mut approvers = store.approvers(&romeo, 10).await.expect("reads");
    approvers.sort();
    assert_eq!(approvers, [bare(JULIET), bare(NURSE)]);
    assert_eq!(store.approvers(&romeo, 1).await.expect("reads").len(), 1);
    assert_eq!(store.approvers(&bare(JULIET), 10).await, Ok(vec![]));
}
