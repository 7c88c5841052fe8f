//! Messages are saved in order, queued until acknowledged, and deleted with their last owner
//! (delivery: waits-until-acknowledged).

use std::assert_matches;

use meerkat_storage::{AccountNumber, MessageId, Role, StoreError};

use super::fixture::{Fixture, bare, draft};

crate::on_every_store![
    ids_increase_and_are_never_reused,
    offline_messages_are_paged_in_order,
    acknowledged_message_leaves_the_queue,
    unknown_acknowledgement_is_ignored,
    each_owner_has_its_own_queue,
    sent_and_ownerless_messages_are_not_queued,
    a_new_account_inherits_nothing,
    draft_is_not_queued_for_a_deleted_account,
    long_queue_stays_consistent,
    concurrent_saves_each_keep_their_order,
    oversized_message_is_rejected,
    store_is_healthy_until_closed,
];

const ARCHIVED: Role = Role {
    waits: true,
    archived: true,
    sent: false,
};
const SENT: Role = Role {
    waits: false,
    archived: true,
    sent: true,
};

async fn ids_increase_and_are_never_reused(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let mut newest = MessageId(0);
    let mut fixture = fixture;
    for round in 0..3 {
        for _ in 0..3 {
            let id = fixture.queue(romeo, "x").await;
            assert!(
                id > newest,
                "{id:?} is not greater than {newest:?} in round {round}"
            );
            newest = id;
            fixture.store.acknowledged(romeo, id);
        }
        fixture = fixture.restarted().await;
    }
    assert_eq!(fixture.bodies(romeo).await, [""; 0]);
}

async fn offline_messages_are_paged_in_order(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let drafts = (0..10)
        .map(|n| draft([(romeo, Role::QUEUED)], &n.to_string()))
        .collect();
    let ids = fixture.save(drafts).await;
    assert!(ids.is_sorted());
    let fixture = fixture.restarted().await;
    let page = fixture
        .store
        .waiting(romeo, ids[3], 4)
        .await
        .expect("reads");
    let bodies: Vec<&[u8]> = page.iter().map(|message| &*message.stanza).collect();
    assert_eq!(bodies, [b"4", b"5", b"6", b"7"]);
    assert_eq!(
        page.iter().map(|message| message.id).collect::<Vec<_>>(),
        ids[4..8]
    );
    assert!(page.iter().all(|message| message.time == 1_795_261_800_123));
    assert_eq!(
        fixture
            .store
            .waiting(romeo, ids[9], 4)
            .await
            .expect("reads")
            .len(),
        0
    );
    assert_eq!(
        fixture
            .store
            .waiting(romeo, MessageId(u64::MAX >> 1), 4)
            .await
            .expect("reads")
            .len(),
        0
    );
    assert_eq!(
        fixture
            .store
            .waiting(romeo, MessageId(0), 0)
            .await
            .expect("reads")
            .len(),
        0
    );
}

async fn acknowledged_message_leaves_the_queue(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let drafts = ["a", "b", "c"].map(|body| draft([(romeo, Role::QUEUED)], body));
    let ids = fixture.save(drafts.into()).await;
    assert_eq!(fixture.store.count_queued(romeo).await, Ok(3));
    fixture.store.acknowledged(romeo, ids[1]);
    assert_eq!(fixture.bodies(romeo).await, ["a", "c"]);
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(romeo).await, ["a", "c"]);
    fixture.store.acknowledged(romeo, ids[0]);
    fixture.store.acknowledged(romeo, ids[2]);
    assert_eq!(fixture.bodies(romeo).await, [""; 0]);
}

async fn unknown_acknowledgement_is_ignored(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let id = fixture.queue(romeo, "his").await;
    let other = fixture.queue(romeo, "his too").await;
    for (owner, id) in [
        (juliet, id),
        (AccountNumber(999), id),
        (romeo, MessageId(0)),
        (romeo, MessageId(id.0 + 999)),
    ] {
        fixture.store.acknowledged(owner, id);
    }
    fixture.store.acknowledged(romeo, other);
    fixture.store.acknowledged(romeo, other);
    assert_eq!(fixture.bodies(romeo).await, ["his"]);
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(romeo).await, ["his"]);
}

async fn each_owner_has_its_own_queue(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let both = [(romeo, Role::QUEUED), (juliet, Role::QUEUED)];
    let ids = fixture
        .save(vec![
            draft(both, "both"),
            draft([(juliet, Role::QUEUED)], "hers"),
        ])
        .await;
    fixture.store.acknowledged(juliet, ids[0]);
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(romeo).await, ["both"]);
    assert_eq!(fixture.bodies(juliet).await, ["hers"]);
    fixture.remove("juliet@example.com").await;
    assert_eq!(fixture.bodies(romeo).await, ["both"]);
    assert_eq!(fixture.bodies(juliet).await, [""; 0]);
}

async fn sent_and_ownerless_messages_are_not_queued(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let ids = fixture
        .save(vec![
            draft([(romeo, SENT), (juliet, ARCHIVED)], "x"),
            draft([], "nobody's"),
        ])
        .await;
    assert_eq!(ids.len(), 2);
    assert_eq!(fixture.bodies(romeo).await, [""; 0]);
    assert_eq!(fixture.bodies(juliet).await, ["x"]);
    fixture.store.acknowledged(romeo, ids[0]);
    fixture.store.acknowledged(juliet, ids[0]);
    assert_eq!(fixture.bodies(juliet).await, [""; 0]);
}

async fn a_new_account_inherits_nothing(fixture: Fixture) {
    let first = fixture.create("romeo@example.com").await;
    fixture.queue(first, "for the first").await;
    fixture.remove("romeo@example.com").await;
    let second = fixture.create("romeo@example.com").await;
    fixture.queue(second, "for the second").await;
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(first).await, [""; 0]);
    assert_eq!(fixture.bodies(second).await, ["for the second"]);
    let account = fixture
        .store
        .account(&bare("romeo@example.com"))
        .await
        .expect("reads");
    assert_eq!(account.map(|account| account.number), Some(second));
}

async fn draft_is_not_queued_for_a_deleted_account(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    fixture.remove("romeo@example.com").await;
    fixture
        .save(vec![draft(
            [(romeo, Role::QUEUED), (juliet, Role::QUEUED)],
            "late",
        )])
        .await;
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(romeo).await, [""; 0]);
    assert_eq!(fixture.bodies(juliet).await, ["late"]);
}

/// The queue is long enough that a store that indexes in batches has indexed only part of it.
async fn long_queue_stays_consistent(fixture: Fixture) {
    const MESSAGES: usize = 5000;
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let mut ids = Vec::new();
    for first in (0..MESSAGES).step_by(50) {
        let owner = |n: usize| if n.is_multiple_of(5) { juliet } else { romeo };
        let drafts = (first..first + 50).map(|n| draft([(owner(n), Role::QUEUED)], &n.to_string()));
        ids.extend(fixture.save(drafts.collect()).await);
        // Romeo acknowledges some messages immediately and others much later.
        for n in (first..first + 50).filter(|n| n % 5 == 1) {
            fixture.store.acknowledged(romeo, ids[n]);
            if n > 2000 {
                fixture.store.acknowledged(romeo, ids[n - 2000 + 1]);
            }
        }
    }
    let expected = |n: &usize| n % 5 == 3 || n % 5 == 4 || (n % 5 == 2 && *n + 2000 > MESSAGES);
    let romeos: Vec<String> = (0..MESSAGES)
        .filter(expected)
        .map(|n| n.to_string())
        .collect();
    let juliets: Vec<String> = (0..MESSAGES).step_by(5).map(|n| n.to_string()).collect();
    assert_eq!(fixture.bodies(romeo).await, romeos);
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(romeo).await, romeos);
    assert_eq!(fixture.bodies(juliet).await, juliets);
    // A page that spans indexed and unindexed entries.
    let page = fixture
        .store
        .waiting(juliet, ids[1000], 700)
        .await
        .expect("reads");
    let bodies: Vec<_> = page
        .iter()
        .map(|message| String::from_utf8_lossy(&message.stanza))
        .collect();
    assert_eq!(bodies, juliets[201..901]);

    fixture.remove("juliet@example.com").await;
    assert_eq!(fixture.bodies(juliet).await, [""; 0]);
    assert_eq!(fixture.bodies(romeo).await, romeos);
}

async fn concurrent_saves_each_keep_their_order(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let mut savings = tokio::task::JoinSet::new();
    for task in 0..20 {
        let store = fixture.store.clone();
        savings.spawn(async move {
            let drafts = (0..10)
                .map(|n| draft([(romeo, Role::QUEUED)], &format!("{task}.{n}")))
                .collect();
            (task, store.save(drafts).await.expect("saves"))
        });
    }
    let saved = savings.join_all().await;
    let waiting = fixture.waiting(romeo).await;
    assert_eq!(waiting.len(), 200);
    for (task, ids) in saved {
        assert!(ids.is_sorted());
        for (n, id) in ids.iter().enumerate() {
            let message = waiting
                .iter()
                .find(|message| message.id == *id)
                .expect("the message is queued");
            assert_eq!(message.stanza, format!("{task}.{n}"));
        }
    }
}

async fn oversized_message_is_rejected(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let huge = draft([(romeo, Role::QUEUED)], &"x".repeat(5 << 20));
    let refused = fixture
        .store
        .save(vec![draft([(romeo, Role::QUEUED)], "x"), huge])
        .await;
    assert_matches!(refused.map(|ids| ids.len()), Err(StoreError::Full(_)));
    assert_eq!(fixture.bodies(romeo).await, [""; 0]);
    let large = "x".repeat(1 << 20);
    fixture.queue(romeo, &large).await;
    assert_eq!(fixture.restarted().await.bodies(romeo).await, [large]);
}

async fn store_is_healthy_until_closed(fixture: Fixture) {
    assert_eq!(fixture.store.health().await, Ok(()));
    fixture.store.close().await;
    fixture.store.close().await;
    let romeo = bare("romeo@example.com");
    let saved = fixture.store.save(vec![]).await;
    assert_matches!(saved, Err(StoreError::Unavailable(_)));
    assert_matches!(
        fixture.store.account(&romeo).await,
        Err(StoreError::Unavailable(_))
    );
    assert_matches!(
        fixture.store.health().await,
        Err(StoreError::Unavailable(_))
    );
}
