//! A seeded random simulation: clients on all nodes send messages, log in and log out, while nodes
//! are partitioned, killed and restarted. After the cluster has healed, every invariant must hold.
//! Each has its own file.
//!
//! `MEERKAT_SEED=17` replays one seed, and `MEERKAT_SEEDS=1000` runs more seeds than the default.

mod backlog_delivery;
mod message_order;
mod no_duplicates;
mod no_message_loss;
mod presence_consistency;
mod table_consistency;
mod unavailable_once;

use std::collections::BTreeMap;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_router::Handled;
use xmpp_core::{Kind, Type};

use crate::testing::{Client, TestCluster};

const ACCOUNTS: usize = 5;
const STEPS: usize = 50;

/// A client, and what it has received.
struct SimulatedClient {
    name: String,
    node: usize,
    client: Client,
    is_available: bool,
    /// The numbers of the messages received, in order, each with whether it was delivered live.
    received: Vec<(u64, bool)>,
    senders: BTreeMap<u64, String>,
    /// The last presence received from each full JID: its number, or `None` for unavailable.
    seen: BTreeMap<String, Option<String>>,
    /// The JIDs from which unavailable presence was received twice in a row.
    unavailable_twice: Vec<String>,
}

struct Simulation {
    cluster: TestCluster,
    rng_state: u64,
    is_up: Vec<bool>,
    players: Vec<SimulatedClient>,
    /// The clients whose sessions have ended.
    past: Vec<SimulatedClient>,
    /// The saved messages, and their recipients.
    saved: BTreeMap<u64, String>,
    next: u64,
    script: Vec<String>,
}

impl Simulation {
    async fn new(nodes: u32, seed: u64) -> Simulation {
        let cluster = TestCluster::seeded(nodes, seed).await;
        for one in 0..ACCOUNTS {
            for other in 0..one {
                cluster.nodes[0]
                    .befriend(&account(one), &account(other))
                    .await;
            }
        }
        let is_up = vec![true; nodes as usize];
        let players = Vec::new();
        let past = Vec::new();
        let saved = BTreeMap::new();
        Simulation {
            cluster,
            rng_state: seed,
            is_up,
            players,
            past,
            saved,
            next: 0,
            script: Vec::new(),
        }
    }

    /// SplitMix64.
    fn random_below(&mut self, below: usize) -> usize {
        self.rng_state = self.rng_state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.rng_state;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % below.max(1) as u64) as usize
    }

    async fn act(&mut self) {
        match self.random_below(20) {
            0..=4 => self.log_in().await,
            5 => self.log_out(),
            6..=12 => self.send().await,
            13..=14 => self.change_presence().await,
            15 => self.partition(),
            16 => {
                self.script.push("heal".into());
                self.cluster.network.heal();
            }
            17 => self.kill().await,
            18 => self.restart().await,
            _ => {
                let pause = [10, 500, 6_000][self.random_below(3)];
                tokio::time::sleep(Duration::from_millis(pause)).await;
            }
        }
        let reader = self.random_below(self.players.len());
        if let Some(player) = self.players.get_mut(reader) {
            player.read().await;
        }
        self.clear();
    }

    async fn log_in(&mut self) {
        let node = self.random_below(self.is_up.len());
        let name = account(self.random_below(ACCOUNTS));
        if !self.is_up[node] {
            return;
        }
        let jid = format!("{name}/r{}", self.random_below(2));
        self.script.push(format!("{jid} logs in on {node}"));
        let Some(client) = self.cluster.nodes[node].try_bind(&jid).await else {
            return;
        };
        let mut player = SimulatedClient::new(jid, node, client);
        player.send_presence(&mut self.next).await;
        self.players.push(player);
    }

    fn log_out(&mut self) {
        let at = self.random_below(self.players.len());
        if let Some(player) = self.players.get(at) {
            self.script.push(format!("{} leaves", player.name));
            player
                .client
                .session
                .end(meerkat_router::session::End::Closed);
        }
    }

    async fn send(&mut self) {
        let at = self.random_below(self.players.len());
        let to = account(self.random_below(ACCOUNTS));
        let address = if self.random_below(4) == 0 {
            format!("{to}/r{}", self.random_below(2))
        } else {
            to.clone()
        };
        let Some(player) = self.players.get_mut(at) else {
            return;
        };
        self.next += 1;
        let number = self.next;
        self.script
            .push(format!("{} sends {number} to {address}", player.name));
        let message =
            format!("<message to='{address}' type='chat' id='{number}'><body>x</body></message>");
        if player.client.send(&message).await == Handled::AfterCommit {
            tokio::time::sleep(Duration::from_millis(5)).await;
            assert!(player.client.session.inbound.is_empty());
        }
        self.saved.insert(number, to);
    }

    async fn change_presence(&mut self) {
        let at = self.random_below(self.players.len());
        let leaves = self.random_below(4) == 0;
        let Some(player) = self.players.get_mut(at) else {
            return;
        };
        self.script.push(format!(
            "{} is {}",
            player.name,
            if leaves { "unavailable" } else { "available" }
        ));
        if leaves {
            player.client.send("<presence type='unavailable'/>").await;
            player.is_available = false;
            player.read().await;
            player.seen.clear();
        } else {
            player.send_presence(&mut self.next).await
        }
    }

    fn partition(&mut self) {
        let one = self.random_below(self.is_up.len());
        let other = self.random_below(self.is_up.len());
        self.script.push(format!("cut off {one} {other}"));
        self.cluster.partition(&[one, other]);
    }

    async fn kill(&mut self) {
        let node = self.random_below(self.is_up.len());
        // Keep a quorum alive, or the cluster cannot make progress.
        let up = self.is_up.iter().filter(|is_up| **is_up).count();
        if self.is_up[node] && (up - 1) * 2 > self.is_up.len() {
            self.script.push(format!("kill {node}"));
            self.is_up[node] = false;
            self.cluster.kill(node).await;
            self.past
                .extend(self.players.extract_if(.., |player| player.node == node));
        }
    }

    async fn restart(&mut self) {
        if let Some(node) = self.is_up.iter().position(|is_up| !is_up) {
            self.script.push(format!("restart {node}"));
            self.cluster.restart(node).await;
            self.is_up[node] = true;
        }
    }

    /// Cleans up ended sessions, as their own tasks would.
    fn clear(&mut self) {
        let ended = self
            .players
            .extract_if(.., |player| player.client.session.ended().is_some());
        for player in ended.collect::<Vec<_>>() {
            let ending = player.client.handle();
            Task::isolated("test").spawn(async move { ending.end().await });
            self.past.push(player);
        }
    }

    async fn close(&mut self) {
        self.cluster.network.heal();
        while self.is_up.contains(&false) {
            self.restart().await;
        }
        for _ in 0..20 {
            tokio::time::sleep(Duration::from_secs(1)).await;
            self.clear();
        }
        for player in &mut self.players {
            player.read().await;
        }
    }

    /// Checks all invariants.
    async fn check(&self) {
        table_consistency::check(self);
        no_duplicates::check(self);
        message_order::check(self);
        no_message_loss::check(self).await;
        backlog_delivery::check(self);
        presence_consistency::check(self);
        unavailable_once::check(self);
    }

    /// Iterates over the current and the past clients.
    fn all_clients(&self) -> impl Iterator<Item = &SimulatedClient> {
        self.players.iter().chain(&self.past)
    }

    fn has_arrived(&self, number: u64, account: &str) -> bool {
        let mut of_account = self.all_clients().filter(|player| player.is_of(account));
        of_account.any(|player| {
            player
                .received
                .iter()
                .any(|(received, _)| *received == number)
        })
    }
}

impl Drop for Simulation {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.script.join("\n"));
        }
    }
}

impl SimulatedClient {
    fn new(name: String, node: usize, client: Client) -> SimulatedClient {
        let received = Vec::new();
        let senders = BTreeMap::new();
        let seen = BTreeMap::new();
        SimulatedClient {
            name,
            node,
            client,
            is_available: false,
            received,
            senders,
            seen,
            unavailable_twice: Vec::new(),
        }
    }

    fn is_of(&self, account: &str) -> bool {
        self.name
            .strip_prefix(account)
            .is_some_and(|rest| rest.starts_with('/'))
    }

    async fn send_presence(&mut self, next: &mut u64) {
        *next += 1;
        let presence = format!("<presence><status>{next}</status></presence>");
        self.client.send(&presence).await;
        self.is_available = self.client.session.is_available();
    }

    async fn read(&mut self) {
        for stanza in self.client.stanzas().await {
            let from = stanza
                .from
                .as_ref()
                .map_or_default(|from| from.as_str().to_owned());
            match (stanza.kind, stanza.type_) {
                (Kind::Message, Type::Chat) => {
                    let number = stanza
                        .id
                        .as_deref()
                        .and_then(|id| id.parse().ok())
                        .expect("a number");
                    let is_live = !stanza.payload.has("delay", xmpp_core::ns::DELAY);
                    self.received.push((number, is_live));
                    self.senders.insert(number, from);
                }
                (Kind::Presence, Type::None) => _ = self.seen.insert(from, Some(status(&stanza))),
                (Kind::Presence, Type::Unavailable) => {
                    let before = self.seen.insert(from.clone(), None);
                    self.unavailable_twice
                        .extend((before == Some(None)).then_some(from));
                }
                _ => {}
            }
        }
    }
}

fn status(stanza: &xmpp_core::Stanza) -> String {
    stanza
        .payload
        .text_of("status", xmpp_core::ns::CLIENT)
        .unwrap_or_default()
}

fn account(number: usize) -> String {
    format!("user{number}@example.com")
}

async fn play(nodes: u32, seed: u64) {
    let mut play = Simulation::new(nodes, seed).await;
    for _ in 0..STEPS {
        play.act().await;
    }
    play.close().await;
    play.check().await;
}

/// Runs the seeds. On failure, prints the seed and its actions.
fn run(nodes: u32, usual: u64) {
    let number = |name| {
        std::env::var(name)
            .ok()
            .and_then(|value| value.parse::<u64>().ok())
    };
    let seeds = match (number("MEERKAT_SEED"), number("MEERKAT_SEEDS")) {
        (Some(seed), _) => seed..seed + 1,
        (None, seeds) => 0..seeds.unwrap_or(usual),
    };
    seeds.for_each(|seed| run_one(nodes, seed));
}

fn run_one(nodes: u32, seed: u64) {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build();
    let ended = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
        runtime.expect("a runtime").block_on(play(nodes, seed));
    }));
    if let Err(panic) = ended {
        eprintln!("{nodes} nodes, MEERKAT_SEED={seed} fails");
        std::panic::resume_unwind(panic);
    }
}

/// Seed 33 with five nodes: a node is declared down and returns while it applies another node's
/// failure from the log. Its table lacks its own sessions at that moment.
#[test]
fn node_learns_of_its_own_failure_and_another_nodes_together() {
    run_one(5, 33);
}

/// Seed 10 with three nodes: a session is replaced on another node, and its own node fails before
/// sending unavailable presence.
#[test]
fn node_fails_just_after_its_session_was_replaced() {
    run_one(3, 10);
}

/// Seed 73 with three nodes: two nodes return together, and one applies the other's failure after
/// that one has sent presence again.
#[test]
fn node_applies_a_peers_failure_after_the_peer_returned() {
    run_one(3, 73);
}

/// Seed 139 with five nodes: a client's presence reaches the table late.
#[test]
fn presence_is_applied_late() {
    run_one(5, 139);
}

#[test]
fn three_nodes() {
    run(3, 6);
}

#[test]
fn five_nodes() {
    run(5, 2);
}

#[test]
fn nine_nodes() {
    run(9, 1);
}
