//! Tests of session resumption on another node (delivery: never-twice, resume-whole,
//! resume-after-death), with real streams and paused time. No message is lost, none is delivered
//! twice to one session, and each sender's messages stay in order.

mod deferred_writes;
mod delayed_presence;
mod delayed_rooms;
mod disconnects;
mod equivalence;
mod fan_out;
mod inbox;
mod liveness;
mod long;
mod node_failure;
mod presence;
mod refused;
mod rejections;
mod removal;
mod restarts;
mod retry_order;
mod servers;
mod several_sessions;
mod transfer;
mod unclustered;

use std::time::Duration;

use meerkat_tests::client::Client;
use meerkat_tests::seeds::seeds;
use tracing_subscriber::util::SubscriberInitExt;
use xmpp_core::BareJid;

use servers::Servers;

type Stanzas = Vec<String>;

/// Milliseconds after which all nodes have caught up.
const SETTLED: u64 = 8_000;

/// Sets up Romeo on the first node, which is the leader, and Juliet on the second, hibernating with
/// three pending messages.
async fn scene() -> (Servers, Client, String, u32) {
    scene_on(Servers::new(3).await).await
}

async fn scene_on(servers: Servers) -> (Servers, Client, String, u32) {
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    juliet.all().await;
    let h = juliet.h;
    juliet.disconnect();
    pause(10).await;
    send(&romeo, 0..3).await;
    pause(20).await;
    (servers, romeo, id, h)
}

/// Resumes like a real client, and binds a new session if that fails. Also returns whether the
/// session was resumed.
async fn resume_or_bind(servers: &Servers, node: usize, id: &str, h: u32) -> (Client, bool) {
    match servers.resume(node, "juliet", id, h).await {
        Ok(juliet) => (juliet, true),
        Err(_) => (servers.log_in(node, "juliet", "balcony").await.0, false),
    }
}

async fn send(romeo: &Client, range: std::ops::Range<usize>) {
    for number in range {
        romeo
            .message("juliet@localhost", &format!("body {number}"))
            .await;
    }
    pause(1).await;
}

fn bodies(got: Stanzas) -> Stanzas {
    got.into_iter()
        .filter(|got| got.starts_with("body"))
        .collect()
}

/// Asserts that all messages arrived exactly once and in order.
fn assert_all(got: &Stanzas, count: usize, when: &str) {
    let expected: Vec<String> = (0..count).map(|number| format!("body {number}")).collect();
    assert_eq!(*got, expected, "{when}");
}

/// Counts Juliet's sessions on these nodes.
fn sessions(servers: &Servers, nodes: &[usize]) -> usize {
    nodes
        .iter()
        .map(|node| {
            servers.nodes[*node]
                .router
                .local_sessions_of(&bare("juliet"))
                .len()
        })
        .sum()
}

fn bare(name: &str) -> BareJid {
    BareJid::parse(&format!("{name}@localhost")).expect("an address")
}

/// Runs the seeds. Each has its own runtime, and its nodes stop with that runtime.
fn for_each_seed<T>(simulation: impl AsyncFn(u64) -> T) -> Vec<T> {
    let run = |seed| {
        println!("seed {seed}");
        let _installed = std::env::var("SCENARIO_LOG").ok().map(|filter| {
            let log = tracing_subscriber::fmt().with_env_filter(filter);
            log.without_time().with_test_writer().set_default()
        });
        paused_runtime().block_on(simulation(seed))
    };
    seeds(0..3).map(run).collect()
}

fn paused_runtime() -> tokio::runtime::Runtime {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build();
    runtime.expect("a runtime")
}

async fn pause(milliseconds: u64) {
    tokio::time::sleep(Duration::from_millis(milliseconds)).await;
}
