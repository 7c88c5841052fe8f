//! Many nodes that save messages to one PostgreSQL server with a given commit latency.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use meerkat_backends::postgres::{Options, Postgres};
use meerkat_storage::{
    AccountNumber, NewMessage, Owner, RemoteJidHash, Role, Store, Write, WriteResult,
};
use tokio::task::JoinSet;
use xmpp_core::BareJid;

use crate::services::postgres::PostgresServer;

const STANZA: &[u8] = &[b'x'; 400];

pub struct Writers {
    pub server: PostgresServer,
    /// One store for each node, with a chat message between two accounts of its own.
    nodes: Vec<(Arc<Postgres>, NewMessage)>,
}

impl Writers {
    /// Starts a server whose every flush of the write-ahead log is delayed by `latency`, as by a
    /// synchronous standby, and opens `count` stores on its database `postgres`.
    pub async fn start(count: usize, latency: Duration) -> Writers {
        let delay = latency.as_micros();
        let server = PostgresServer::start(&format!("commit_delay = {delay}\ncommit_siblings = 0"));
        let mut options = Options::new(&server.url("postgres")).expect("invalid URL");
        options.connections = 1;
        // All stores connect at once.
        options.connect_timeout = Duration::from_mins(1);
        let opening: JoinSet<_> = (0..count).map(|node| open(options.clone(), node)).collect();
        let nodes = opening.join_all().await;
        Writers { server, nodes }
    }

    /// Returns the commits per second of `count` nodes, each of which saves one message at a time.
    pub async fn commit_rate(&self, count: usize, time: Duration) -> f64 {
        let started = Instant::now();
        let save = |(store, message): (Arc<Postgres>, NewMessage)| async move {
            let mut commits = 0_u32;
            while started.elapsed() < time {
                let saved = store.save(vec![message.clone()]).await;
                saved.expect("failed to save a message");
                commits += 1;
            }
            commits
        };
        let saving: JoinSet<_> = self.nodes[..count].iter().cloned().map(save).collect();
        let commits: u32 = saving.join_all().await.into_iter().sum();
        f64::from(commits) / started.elapsed().as_secs_f64()
    }
}

async fn open(options: Options, node: usize) -> (Arc<Postgres>, NewMessage) {
    let store = Postgres::open(options).await.expect("failed to open");
    let owner = |account, sent: bool| Owner {
        account,
        role: Role {
            waits: !sent,
            archived: true,
            sent,
        },
        peer: RemoteJidHash(1),
    };
    let sender = create(&store, &format!("sender{node}@example.com")).await;
    let recipient = create(&store, &format!("recipient{node}@example.com")).await;
    let message = NewMessage {
        time: 1,
        owners: [owner(sender, true), owner(recipient, false)].into(),
        stanza: Bytes::from_static(STANZA),
    };
    (Arc::new(store), message)
}

async fn create(store: &Postgres, jid: &str) -> AccountNumber {
    let write = Write::CreateAccount {
        jid: BareJid::parse(jid).expect("invalid JID"),
        secrets: Vec::new(),
        time: 1,
        roster_epoch: 1,
    };
    match store.write(write).await {
        Ok(WriteResult::Account(number)) => number,
        other => panic!("failed to create an account: {other:?}"),
    }
}
