//! The small tables: block lists and idempotency keys.

use std::assert_matches;

use meerkat_storage::idempotency::{KeyHash, NewKey, remove_expired};
use meerkat_storage::{Role, SaveCondition, SmallTableWrite, StoreError, Write, WriteResult};

use super::fixture::{Fixture, draft};
use super::items::jids;

crate::on_every_store![
    block_list_writes_return_the_changed_jids,
    a_block_list_is_bounded,
    a_save_stores_its_messages_and_keys_or_nothing,
    keys_are_swapped_and_expire
];

async fn block_list_writes_return_the_changed_jids(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let other = fixture.create("juliet@example.com").await;
    let list = jids(&["example.net", "example.org/x", "tybalt@example.com"]);
    let block = |jids| {
        Write::SmallTable(SmallTableWrite::Block {
            owner: romeo,
            jids,
            limit: 10,
        })
    };
    assert_eq!(
        fixture.done(block(list[..2].to_vec())).await,
        WriteResult::Jids(list[..2].to_vec())
    );
    // JIDs that were already blocked are not reported.
    assert_eq!(
        fixture.done(block(list.clone())).await,
        WriteResult::Jids(list[2..].to_vec())
    );
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(list.clone())
    );
    assert_eq!(
        fixture.store.small_tables().blocked(other).await,
        Ok(vec![])
    );

    let unblock = |jids| Write::SmallTable(SmallTableWrite::Unblock { owner: romeo, jids });
    let some = jids(&["example.net", "nobody@example.com"]);
    assert_eq!(
        fixture.done(unblock(some)).await,
        WriteResult::Jids(list[..1].to_vec())
    );
    assert_eq!(
        fixture.done(unblock(vec![])).await,
        WriteResult::Jids(list[1..].to_vec())
    );
    assert_eq!(
        fixture.done(unblock(vec![])).await,
        WriteResult::Jids(vec![])
    );
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(vec![])
    );
}

async fn a_block_list_is_bounded(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let block = |texts: &[&str]| {
        Write::SmallTable(SmallTableWrite::Block {
            owner: romeo,
            jids: jids(texts),
            limit: 2,
        })
    };
    fixture.done(block(&["a.example", "b.example"])).await;
    fixture.done(block(&["a.example"])).await;
    assert_matches!(
        fixture.write(block(&["a.example", "c.example"])).await,
        Err(StoreError::Full(_))
    );
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(jids(&["a.example", "b.example"]))
    );
}

fn key(number: u64) -> NewKey {
    NewKey {
        hash: KeyHash(number),
        expires: number * 1_000,
        value: number.to_string().into(),
    }
}

async fn stored_keys(fixture: &Fixture) -> Vec<bytes::Bytes> {
    let mut values = Vec::new();
    for number in 1..5 {
        let value = fixture
            .store
            .small_tables()
            .idempotency_key(KeyHash(number));
        values.extend(value.await.unwrap());
    }
    values
}

async fn a_save_stores_its_messages_and_keys_or_nothing(fixture: Fixture) {
    let owner = fixture.create("romeo@example.com").await;
    let save = |body: &str, keys: &[u64]| {
        let drafts = vec![draft([(owner, Role::QUEUED)], body)];
        let keys = keys.iter().copied().map(key).collect();
        fixture.store.save_if(drafts, keys, SaveCondition::Always)
    };
    save("first", &[1]).await.unwrap();
    // These can share a commit, and must not affect each other.
    let (retry, repeated, other) = tokio::join!(
        save("retry", &[2, 1]),
        save("repeated", &[3, 3]),
        save("other", &[4])
    );
    assert_matches!(retry, Err(StoreError::KeysUsed(used)) if used.contains(&KeyHash(1)));
    assert_matches!(repeated, Err(StoreError::KeysUsed(used)) if used.contains(&KeyHash(3)));
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(owner).await, ["first", "other"]);
    assert_eq!(other, Ok(Some(vec![fixture.waiting(owner).await[1].id])));
    assert_eq!(stored_keys(&fixture).await, ["1", "4"]);
}

async fn keys_are_swapped_and_expire(fixture: Fixture) {
    for number in 1..5 {
        fixture.done(key(number).into_write()).await;
    }
    let swap = |number, expected: &'static str, value: Option<&'static str>| {
        Write::SmallTable(SmallTableWrite::SwapKey {
            hash: KeyHash(number),
            expected: Some(expected.into()),
            value: value.map(Into::into),
            expires: 0,
        })
    };
    for write in [
        key(2).into_write(),
        swap(2, "other", Some("new")),
        swap(2, "other", None),
    ] {
        assert_eq!(
            fixture.write(write).await,
            Err(StoreError::KeysUsed(vec![KeyHash(2)]))
        );
    }
    fixture.done(swap(2, "2", Some("new"))).await;
    fixture.done(swap(3, "3", None)).await;
    remove_expired(&*fixture.store, 2_000).await.unwrap();
    assert_eq!(stored_keys(&fixture).await, ["new", "4"]);
}
