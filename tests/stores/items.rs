//! Key-value items, per account and shared.

use std::assert_matches;

use bytes::Bytes;
use meerkat_storage::refusal::KEY_BYTES;
use meerkat_storage::{AccountNumber, SmallTableWrite, StoreError, Write, WriteResult};
use xmpp_core::Jid;

use super::fixture::{Fixture, bare};

crate::on_every_store![
    a_collection_keeps_its_values,
    a_collection_is_read_for_many_accounts,
    a_collection_is_bounded_in_bytes,
    oldest_shared_value_is_evicted_first,
    shared_value_supports_compare_and_swap,
    value_supports_compare_and_swap,
    items_are_found_by_jid_and_owners_are_listed,
    values_are_deleted_with_their_account,
    oversized_keys_are_rejected,
];

pub fn jids(texts: &[&str]) -> Vec<Jid> {
    texts
        .iter()
        .map(|text| Jid::parse(text).expect("an address"))
        .collect()
}

fn set(owner: AccountNumber, key: &str, value: &'static [u8], limit_bytes: u64) -> Write {
    let collection = "private".to_owned();
    Write::SetItem {
        owner,
        collection,
        key: key.to_owned(),
        value: Bytes::from_static(value),
        limit_bytes,
    }
}

async fn a_collection_keeps_its_values(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    fixture
        .done(set(romeo, "storage:bookmarks", b"<storage/>", 1000))
        .await;
    fixture.done(set(romeo, "prefs", b"old", 1000)).await;
    fixture.done(set(romeo, "prefs", b"new", 1000)).await;
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.item(romeo, "private", "prefs").await,
        Ok(Some(Bytes::from_static(b"new")))
    );
    assert_eq!(fixture.store.item(romeo, "vcard", "prefs").await, Ok(None));
    assert_eq!(
        fixture.store.item(juliet, "private", "prefs").await,
        Ok(None)
    );
    let all = fixture.store.items(romeo, "private").await.expect("reads");
    let expected = [("prefs", &b"new"[..]), ("storage:bookmarks", b"<storage/>")];
    assert_eq!(
        all,
        expected.map(|(key, value)| (key.to_owned(), Bytes::from_static(value)))
    );
    let remove = Write::RemoveItem {
        owner: romeo,
        collection: "private".into(),
        key: "prefs".into(),
    };
    for _ in 0..2 {
        assert_eq!(fixture.done(remove.clone()).await, WriteResult::Done);
        assert_eq!(
            fixture.store.item(romeo, "private", "prefs").await,
            Ok(None)
        );
    }
}

async fn a_collection_is_read_for_many_accounts(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let nurse = fixture.create("nurse@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let tybalt = fixture.create("tybalt@example.com").await;
    for (owner, key) in [(romeo, "a"), (romeo, "b"), (nurse, "c"), (juliet, "d")] {
        fixture.done(set(owner, key, key.as_bytes(), 1000)).await;
    }
    let store = &fixture.store;
    let owners = [tybalt, juliet, AccountNumber(1 << 40), romeo];
    let mut values = store.values_of(&owners, "private").await.expect("reads");
    values.sort();
    let expected = [(romeo, "a"), (romeo, "b"), (juliet, "d")];
    assert_eq!(
        values,
        expected.map(|(owner, value)| (owner, Bytes::from(value)))
    );
    let mut lengths = store
        .collection_lengths(&owners, "private")
        .await
        .expect("reads");
    lengths.sort();
    assert_eq!(lengths, [(romeo, 2), (juliet, 1)]);
    assert_eq!(
        store.item_of_each(&owners, "private", "b").await,
        Ok(vec![(romeo, Bytes::from("b"))])
    );
    let keys = ["d", "b", ""].map(String::from);
    assert_eq!(
        store.items_with_keys(romeo, "private", &keys).await,
        Ok(vec![("b".into(), Bytes::from("b"))])
    );
    for (owners, collection) in [(&owners[..], "vcard"), (&owners[..0], "private")] {
        assert_eq!(
            store.item_of_each(owners, collection, "b").await,
            Ok(vec![])
        );
        assert_eq!(store.values_of(owners, collection).await, Ok(vec![]));
        assert_eq!(
            store.collection_lengths(owners, collection).await,
            Ok(vec![])
        );
    }
}

async fn a_collection_is_bounded_in_bytes(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    fixture.done(set(romeo, "k1", b"12345678", 20)).await;
    fixture.done(set(romeo, "k2", b"12345678", 20)).await;
    assert_matches!(
        fixture.write(set(romeo, "k3", b"", 20)).await,
        Err(StoreError::Full(_))
    );
    assert_matches!(
        fixture.write(set(romeo, "k2", b"123456789", 20)).await,
        Err(StoreError::Full(_))
    );
    // Replacing a value with one of the same size stays within the limit.
    fixture.done(set(romeo, "k2", b"abcdefgh", 20)).await;
    assert_eq!(
        fixture.store.item(romeo, "private", "k2").await,
        Ok(Some(Bytes::from_static(b"abcdefgh")))
    );
}

/// Returns pseudo-random letters, which compress poorly.
fn random(length: usize) -> String {
    let mut state = 7_u64;
    let letter = |_| {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        char::from(b'a' + (state >> 40) as u8 % 26)
    };
    (0..length).map(letter).collect()
}

/// An oversized key is a permanent error, not an outage that a client should retry.
async fn oversized_keys_are_rejected(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let refused = |written| assert_matches!(written, Err(StoreError::Conflict(_)));
    for (length, is_taken) in [
        (KEY_BYTES, true),
        (KEY_BYTES + 1, false),
        (4_000, false),
        (60_000, false),
    ] {
        let key = random(length);
        let collection = "private".to_owned();
        let shared = |value| Write::SetSharedItem {
            collection: "caps".into(),
            key: key.clone(),
            value,
            limit: 9,
        };
        let writes = [set(romeo, &key, b"value", 100_000), shared(Bytes::new())];
        for write in writes {
            if is_taken {
                assert_eq!(fixture.write(write).await, Ok(WriteResult::Done))
            } else {
                refused(fixture.write(write).await)
            }
        }
        let swap = Write::SwapSharedItem {
            collection,
            key,
            expected: None,
            value: Bytes::new(),
        };
        assert_eq!(fixture.write(swap).await.is_ok(), is_taken);
    }
    // Each character of this domain takes four bytes in UTF-8, and one in DNS.
    let domain = vec!["\u{20000}".repeat(54); 4].join(".");
    let bare = Jid::new(Some(&random(1_023)), &domain, None).expect("an address");
    let full = bare.with_resource(&random(1_023)).expect("an address");
    let block = |jids| {
        Write::SmallTable(SmallTableWrite::Block {
            owner: romeo,
            jids,
            limit: 10,
        })
    };
    refused(fixture.write(block(vec![bare.clone(), full])).await);
    assert_eq!(
        fixture.write(block(vec![bare.clone()])).await,
        Ok(WriteResult::Jids(vec![bare.clone()]))
    );
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(vec![bare])
    );
}

async fn oldest_shared_value_is_evicted_first(fixture: Fixture) {
    let set = |key: &str| {
        let value = Bytes::from(key.to_owned());
        Write::SetSharedItem {
            collection: "caps".into(),
            key: key.to_owned(),
            value,
            limit: 2,
        }
    };
    for key in ["a", "b", "a", "c"] {
        fixture.done(set(key)).await;
    }
    fixture
        .done(Write::SetSharedItem {
            collection: "other".into(),
            key: "b".into(),
            value: Bytes::new(),
            limit: 2,
        })
        .await;
    let fixture = fixture.restarted().await;
    let mut kept = Vec::new();
    for key in ["a", "b", "c"] {
        kept.push(
            fixture
                .store
                .shared_item("caps", key)
                .await
                .expect("reads")
                .is_some(),
        );
    }
    // "a" was set again, which made "b" the oldest.
    assert_eq!(kept, [true, false, true]);
}

async fn shared_value_supports_compare_and_swap(fixture: Fixture) {
    let swap = |expected: Option<&'static str>, value: &'static str| {
        let collection = "cache".to_owned();
        let key = "agreement".to_owned();
        let expected = expected.map(Bytes::from);
        fixture.write(Write::SwapSharedItem {
            collection,
            key,
            expected,
            value: Bytes::from(value),
        })
    };
    let refused = |written| assert_matches!(written, Err(StoreError::Conflict(_)));
    refused(swap(Some("one"), "two").await);
    assert_eq!(swap(None, "one").await, Ok(WriteResult::Done));
    refused(swap(None, "two").await);
    refused(swap(Some("other"), "two").await);
    assert_eq!(swap(Some("one"), "two").await, Ok(WriteResult::Done));
    assert_eq!(
        fixture.store.shared_item("cache", "agreement").await,
        Ok(Some(Bytes::from("two")))
    );
    // Exactly one of several concurrent swaps with the same expected value succeeds.
    let swaps = tokio::join!(
        swap(Some("two"), "three"),
        swap(Some("two"), "four"),
        swap(Some("two"), "five")
    );
    let done = [swaps.0, swaps.1, swaps.2]
        .iter()
        .filter(|written| written.is_ok())
        .count();
    assert_eq!(done, 1);
}

async fn values_are_deleted_with_their_account(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    fixture.done(set(romeo, "prefs", b"his", 1000)).await;
    fixture
        .done(Write::SmallTable(SmallTableWrite::Block {
            owner: romeo,
            jids: jids(&["example.net"]),
            limit: 10,
        }))
        .await;
    fixture
        .done(Write::SetLastLogout {
            owner: romeo,
            time: 1,
            status: String::new(),
        })
        .await;
    fixture.remove("romeo@example.com").await;
    let second = fixture.create("romeo@example.com").await;
    for owner in [romeo, second] {
        assert_eq!(fixture.store.items(owner, "private").await, Ok(vec![]));
        assert_eq!(
            fixture.store.small_tables().blocked(owner).await,
            Ok(vec![])
        );
        assert_eq!(fixture.store.last_logout(owner).await, Ok(None));
    }
    assert_matches!(
        fixture.write(set(romeo, "prefs", b"", 1000)).await,
        Err(StoreError::Conflict(_))
    );
}

async fn value_supports_compare_and_swap(fixture: Fixture) {
    let owner = fixture.create("romeo@example.com").await;
    let swap = |expected: Option<&'static str>, value: Option<&'static str>| Write::SwapItem {
        owner,
        collection: "device".into(),
        key: "phone".into(),
        expected: expected.map(Bytes::from),
        value: value.map(Bytes::from),
        limit_bytes: 100,
    };
    for (before, after) in [(None, Some("1")), (Some("1"), Some("2")), (Some("2"), None)] {
        let both = tokio::join!(
            fixture.write(swap(before, after)),
            fixture.write(swap(before, after))
        );
        assert_matches!(
            both,
            (Ok(_), Err(StoreError::Conflict(_))) | (Err(StoreError::Conflict(_)), Ok(_))
        );
        assert_eq!(
            fixture.store.item(owner, "device", "phone").await,
            Ok(after.map(Bytes::from))
        );
    }
}

async fn items_are_found_by_jid_and_owners_are_listed(fixture: Fixture) {
    let romeo = bare("romeo@example.com");
    let owner = fixture.create("romeo@example.com").await;
    fixture.create("juliet@example.com").await;
    assert_eq!(
        fixture.store.login_item(&romeo, "private", "a").await,
        Ok(None)
    );
    fixture.done(set(owner, "a", b"1", 100)).await;
    fixture.done(set(owner, "b", b"2", 100)).await;
    let item = fixture
        .store
        .login_item(&romeo, "private", "a")
        .await
        .expect("reads")
        .expect("it exists");
    assert_eq!(
        (item.owner, item.banned, &item.value[..]),
        (owner, false, &b"1"[..])
    );
    assert_eq!(
        fixture.store.owners("private", AccountNumber(0), 10).await,
        Ok(vec![(owner, romeo)])
    );
    assert_eq!(fixture.store.owners("private", owner, 10).await, Ok(vec![]));
}
