//! Tests that a restored backup reuses no number assigned after the backup
//! (delivery: unique-identifiers).

use meerkat_storage::pubsub::{NodeChange, NodeRef, PubsubUsage, PubsubWrite, StoredConfig};

use super::*;

/// Creates an account and a PubSub node, and returns their numbers.
async fn take_numbers(folder: &TestDir, name: &str) -> (u64, u64) {
    let store = folder.open().await;
    let jid = BareJid::new(Some(name), "example.com").expect("a JID");
    let create = Write::CreateAccount {
        jid: jid.clone(),
        secrets: vec![],
        time: 1,
        roster_epoch: 7,
    };
    let Ok(WriteResult::Account(account)) = store.write(create).await else {
        panic!("no account")
    };
    let config = Some(StoredConfig {
        json: "{}".into(),
        ..StoredConfig::default()
    });
    let changes = vec![NodeChange {
        config,
        ..NodeChange::of(NodeRef::new(&jid, name, Some(account)), 1)
    }];
    let create = Write::Pubsub(PubsubWrite {
        changes,
        quota: PubsubUsage {
            nodes: 1,
            bytes: 1_000,
        },
    });
    let Ok(WriteResult::Nodes(nodes)) = store.write(create).await else {
        panic!("no PubSub node")
    };
    store.close().await;
    (account.0, nodes[0].at.number)
}

#[tokio::test]
async fn numbers_continue_above_the_lost_ones() {
    let original = TestDir::new();
    let restored = TestDir::new();
    original.open().await.close().await;
    backup::copy(&Options::new(original.path()), &restored.path())
        .await
        .expect("copies");
    backup::prepare_restored(&restored.path())
        .await
        .expect("restores");
    let lost = take_numbers(&original, "lost").await;
    let new = take_numbers(&restored, "new").await;
    assert!(new.0 > lost.0 && new.1 > lost.1, "{new:?} after {lost:?}");
}
