//! Helpers for PostgreSQL stores. Tests give each message a unique body, so that each can be
//! accounted for.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use meerkat_backends::postgres::{Options, Postgres};
use meerkat_storage::pubsub::{ChangedNode, NodeChange, NodeRef, PubsubItem, PubsubWrite};
use meerkat_storage::{
    AccountNumber, MessageId, NewMessage, OfflineQueue, Owner, Store, StoreError, Write,
    WriteResult,
};
use meerkat_tests::pubsub::QUOTA;
use meerkat_tests::wait_until;
use xmpp_core::BareJid;

pub async fn open(url: &str) -> Arc<Postgres> {
    Arc::new(Postgres::open(options(url)).await.expect("the store opens"))
}

/// Returns options with timeouts that only a hang reaches.
pub fn options(url: &str) -> Options {
    let mut options = Options::new(url).expect("a URL");
    options.statement_timeout = Duration::from_secs(30);
    options.connect_timeout = Duration::from_secs(30);
    options.acquire_timeout = Duration::from_secs(30);
    options
}

pub async fn open_with_short_timeouts(url: &str) -> Arc<Postgres> {
    let store = Postgres::open(short_timeouts(url)).await;
    Arc::new(store.expect("the store opens"))
}

/// Returns options for a test that waits for a timeout, or outlasts one.
pub fn short_timeouts(url: &str) -> Options {
    let mut options = Options::new(url).expect("a URL");
    options.statement_timeout = Duration::from_secs(2);
    options.connect_timeout = Duration::from_secs(2);
    options
}

pub async fn create(store: &Postgres, jid: &str) -> Result<AccountNumber, StoreError> {
    let write = Write::CreateAccount {
        jid: bare(jid),
        secrets: vec![],
        time: 1,
        roster_epoch: 7,
    };
    match store.write(write).await? {
        WriteResult::Account(number) => Ok(number),
        other => panic!("expected an account, got {other:?}"),
    }
}

pub async fn save(
    store: &Postgres,
    owners: &[AccountNumber],
    body: &str,
) -> Result<MessageId, StoreError> {
    let owners = owners.iter().copied().map(Owner::queued).collect();
    let draft = NewMessage {
        time: 1,
        owners,
        stanza: Bytes::from(body.to_owned()),
    };
    store.save(vec![draft]).await.map(|ids| ids[0])
}

/// Creates an empty PubSub node.
pub async fn create_node(store: &Postgres, owner: AccountNumber, name: &str) -> NodeRef {
    let at = NodeRef::new(&bare("pubsub.example.com"), name, Some(owner));
    change_node(store, NodeChange::of(at, 3))
        .await
        .expect("creates")
        .at
}

/// Publishes a payload of `bytes` bytes. The PubSub node keeps three items.
pub async fn publish(
    store: &Postgres,
    at: &NodeRef,
    id: &str,
    bytes: usize,
) -> Result<ChangedNode, StoreError> {
    let mut change = NodeChange::of(at.clone(), 3);
    let item = PubsubItem::new(id.to_owned(), "", vec![b'x'; bytes].into(), 1);
    change.publish.push(item);
    change_node(store, change).await
}

async fn change_node(store: &Postgres, change: NodeChange) -> Result<ChangedNode, StoreError> {
    let write = PubsubWrite {
        changes: vec![change],
        quota: QUOTA,
    };
    match store.write(Write::Pubsub(write)).await? {
        WriteResult::Nodes(mut nodes) => Ok(nodes.remove(0)),
        other => panic!("expected a PubSub node, got {other:?}"),
    }
}

/// Returns the owner's offline messages by body. Panics on a duplicate body.
pub async fn waiting(store: &Postgres, owner: AccountNumber) -> BTreeMap<String, MessageId> {
    let waiting = store
        .waiting(owner, MessageId(0), 1_000_000)
        .await
        .expect("reads");
    let mut bodies = BTreeMap::new();
    for message in waiting {
        let body = String::from_utf8_lossy(&message.stanza).into_owned();
        let twice = bodies.insert(body.clone(), message.id);
        assert_eq!(twice, None, "{body} is stored twice");
    }
    bodies
}

/// Reads the queue page by page, each after the last ID of the previous page, and returns the
/// number of messages.
pub async fn read_on(
    store: Arc<Postgres>,
    owner: AccountNumber,
    written: Arc<AtomicBool>,
) -> usize {
    let mut after = MessageId(0);
    let mut count = 0;
    loop {
        let was_written = written.load(Ordering::SeqCst);
        let page = store.waiting(owner, after, 50).await.expect("reads");
        count += page.len();
        match page.last() {
            Some(last) => after = last.id,
            None if was_written => return count,
            None => {}
        }
    }
}

/// Repeats the attempt until it succeeds.
pub async fn eventually<T, E: std::fmt::Debug>(
    mut attempt: impl AsyncFnMut() -> Result<T, E>,
) -> T {
    wait_until!(
        Duration::from_secs(20),
        attempt().await,
        "the last attempt failed"
    )
}

pub fn bare(text: &str) -> BareJid {
    BareJid::parse(text).expect("an address")
}
