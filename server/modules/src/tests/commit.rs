//! Tests of the commit task on a runtime with several threads.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use meerkat_router::Router;
use meerkat_router::hooks::{Delivered, OnDelivered};
use meerkat_storage::MessageId;
use parking_lot::Mutex;
use tokio::task;

use crate::testing::TestServer;

const ACCOUNTS: usize = 200;
const ROUNDS: usize = 10;

/// Records the order in which each account sees its messages, and the tasks that deliver them.
#[derive(Default)]
struct Recorder {
    by_account: Mutex<HashMap<String, Vec<MessageId>>>,
    tasks: Mutex<HashSet<task::Id>>,
}

impl OnDelivered for Recorder {
    fn on_delivered(&self, delivered: &Delivered<'_>, _: &Arc<Router>) {
        self.tasks.lock().insert(task::id());
        for jid in [&delivered.stanza.from, &delivered.stanza.to] {
            let account = jid.as_ref().unwrap().bare_str().to_owned();
            let mut by_account = self.by_account.lock();
            let ids = by_account.entry(account).or_default();
            ids.push(delivered.saved.unwrap());
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_deliveries_keep_the_commit_order_of_each_account() {
    let recorder = Arc::new(Recorder::default());
    let server =
        TestServer::hooked(|modules| modules.delivered.push(("recorder", recorder.clone()))).await;
    let mut clients = Vec::new();
    for number in 0..ACCOUNTS {
        clients.push(server.bind(&format!("user{number}@example.com/r")).await);
    }
    // Slow commits make large batches.
    server.store.delay(Duration::from_millis(30));
    for round in 0..ROUNDS {
        for (number, client) in clients.iter().enumerate() {
            // The conversations stay within groups of four accounts.
            let to = number ^ (1 + round % 3);
            let message = format!("<message to='user{to}@example.com/r'><body>a</body></message>");
            client.send(&message).await;
        }
    }
    for client in &clients {
        client.session.inbound.until_empty().await;
        assert_eq!(client.session.inbound.handled() as usize, ROUNDS);
    }

    let by_account = recorder.by_account.lock();
    assert_eq!(by_account.len(), ACCOUNTS);
    for (account, ids) in by_account.iter() {
        assert_eq!(ids.len(), 2 * ROUNDS, "{account}");
        assert!(ids.is_sorted(), "{account}: {ids:?}");
    }
    assert!(recorder.tasks.lock().len() >= 4);
}
