//! The daily jobs, including those that take longer than their lease on nodes that share a store.

use std::path::Path;

use bytes::Bytes;
use meerkat_base::time::{Clock, DAY};
use meerkat_services::accounts::AccountError;
use meerkat_services::archive::{ArchiveQueries, ArchiveSource, RoomView};
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{Leases, NewMessage, Owner, Role, Store};
use tempfile::TempDir;
use tokio::time::timeout;
use xmpp_core::{BareJid, Element, ns};

use super::*;
use crate::ClusterParts;

const ACCOUNTS: usize = 300;

/// Creates a store in which every account has one expired message. With one second per write,
/// retention takes ten minutes.
async fn slow_store() -> Arc<MemoryStore> {
    let store = Arc::new(MemoryStore::new());
    for number in 0..ACCOUNTS {
        let jid = BareJid::parse(&format!("user{number:03}@localhost")).expect("an address");
        let create = Write::CreateAccount {
            jid,
            secrets: Vec::new(),
            time: 1,
            roster_epoch: 7,
        };
        let Ok(WriteResult::Account(account)) = store.write(create).await else {
            panic!("no account")
        };
        let owner = Owner {
            role: Role {
                archived: true,
                ..Role::default()
            },
            ..Owner::queued(account)
        };
        let draft = NewMessage {
            time: 1,
            owners: [owner].into_iter().collect(),
            stanza: Bytes::from("<message/>"),
        };
        store.save(vec![draft]).await.expect("saves");
    }
    store
}

async fn node(store: &Arc<MemoryStore>, directory: &TempDir) -> Arc<Node> {
    let settings = "modules.mam.retention_days = 1\nmodules.register.keep_deleted_days = 2";
    let config = meerkat_config::parse(settings, Path::new("test"), &[]).expect("valid");
    let store = store.clone();
    let among = ClusterParts::single_node();
    Node::build(
        config,
        directory.path(),
        store,
        Clock::runtime(),
        Arc::default(),
        among,
    )
    .await
    .expect("a node")
}

fn start_retention(node: &Arc<Node>) -> JoinHandle<()> {
    node.daily(node.job("test"), Job::Retention)
}

async fn until_messages_left(store: &MemoryStore, count: usize) {
    let left = async {
        while store.count_messages() > count {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    };
    timeout(Duration::from_hours(1), left)
        .await
        .expect("retention makes progress");
}

#[tokio::test(start_paused = true)]
async fn a_step_that_outlasts_the_lease_keeps_it() {
    let store = slow_store().await;
    let directory = TempDir::new().expect("a directory");
    let nodes = [
        node(&store, &directory).await,
        node(&store, &directory).await,
    ];
    // The steps before the archives only read, and last several lease periods.
    store.delay_reads(Duration::from_secs(100));
    nodes.iter().for_each(|node| _ = start_retention(node));
    until_messages_left(&store, 0).await;
    let holder = &nodes[0].holder;
    let lease = store
        .lease(Job::Retention, holder, Duration::from_secs(1))
        .await
        .expect("a store");
    assert_eq!(
        lease.map(|lease| lease.epoch),
        Some(1),
        "the lease never changed hands"
    );
}

#[tokio::test(start_paused = true)]
async fn the_next_holder_continues_at_the_cursor() {
    let store = slow_store().await;
    let directory = TempDir::new().expect("a directory");
    let first = node(&store, &directory).await;
    let second = node(&store, &directory).await;
    store.delay(Duration::from_secs(1));
    let job = start_retention(&first);
    until_messages_left(&store, 20).await;
    job.abort();

    let began = Instant::now();
    start_retention(&second);
    until_messages_left(&store, 0).await;
    // The lease expires after 90 s. Starting over would cost one write for each of 280 accounts on
    // top of that.
    assert!(
        began.elapsed() < Duration::from_mins(4),
        "{:?}",
        began.elapsed()
    );
}

#[tokio::test(start_paused = true)]
async fn expiry_drops_the_cached_page_of_a_room() {
    let (store, directory) = (slow_store().await, TempDir::new().expect("a directory"));
    let node = node(&store, &directory).await;
    let (config, router) = (node.config(), &node.router);
    let jid = BareJid::parse("user000@localhost").expect("an address");
    let account = router.store().account(&jid).await.expect("reads");
    let source = ArchiveSource {
        number: account.expect("an account").number,
        jid: jid.clone(),
        room: Some(RoomView {
            pages: node.rooms.pages.clone(),
            version: meerkat_services::archive::ArchiveVersion::new(router),
            reader: jid.clone(),
            sees_real_jids: true,
            strip: |_, _| {},
            is_hidden: Box::new(|_| false),
        }),
    };
    let last = Element::new("set", ns::RSM).child(Element::new("before", ns::RSM));
    let (query, reader) = (Element::new("query", ns::MAM).child(last), jid.jid());
    let newest_messages = async || {
        let queries = ArchiveQueries::default();
        let answer = queries.answer(&source, &query, true, &reader, &config.modules.mam, router);
        answer.await.expect("a page").0.len()
    };
    assert_eq!(newest_messages().await, 1);
    store.delay_reads(Duration::from_secs(1));
    let began = Instant::now();
    assert_eq!(newest_messages().await, 1);
    assert!(began.elapsed().is_zero(), "the page is not cached");
    store.delay_reads(Duration::ZERO);

    start_retention(&node);
    until_messages_left(&store, 0).await;
    assert_eq!(newest_messages().await, 0);
}

#[tokio::test(start_paused = true)]
async fn tombstone_reserves_a_name_until_it_expires() {
    let directory = TempDir::new().expect("a directory");
    let node = node(&Arc::new(MemoryStore::new()), &directory).await;
    let (accounts, config) = (&node.directory, node.config());
    let romeo = BareJid::parse("romeo@localhost").expect("an address");
    accounts.insert(&romeo, Vec::new()).await.expect("creates");
    accounts.remove(&romeo).await.expect("removes");
    let mut turn = node.job_lease(Job::Retention);
    let taken = Err(AccountError::Exists(romeo.clone()));
    // The server's clock stands still, so only the deletion of the tombstone frees the name.
    for (days, registered) in [(1, taken), (2, Ok(()))] {
        let now = node.router.now() + days * DAY;
        let expired = node.expire(Step::DeletedNames, &mut turn, &config, now);
        expired.await.expect("expires");
        assert_eq!(accounts.register(&romeo, "secret").await, registered);
    }
}
