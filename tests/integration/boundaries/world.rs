//! The server of one column, with the actor on its last node and everyone else on its first.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_admin::{Caller, Interface};
use meerkat_config::AdminRole;
use meerkat_router::federation::{RemoteInbound, Route};
use meerkat_tests::client::PASSWORD;
use meerkat_tests::in_process::server::InProcessServer;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use xmpp_core::{Jid, Stanza};

use super::observation::{Crossing, Effect, SECRET, TEXT, difference, generalize};
use super::tables::{Column, Entrance, Kind, Site, Step, Wanted};
use crate::access::stream::Stream;

/// The domain behind the boundary.
pub const HOME: &str = "home.test";
const OTHER: &str = "other.test";
const JULIET: &str = "juliet@home.test/phone";
const PUSH_SERVICE: &str = "steward@home.test/desk";
const WANTED: &str = "Friar";
/// The time in which a stanza has had all its effects, on the paused clock.
const SETTLING: Duration = Duration::from_millis(50);

pub struct World<'a> {
    pub column: &'a Column,
    pub actor: Jid,
    /// The number of cells that were tried.
    pub cells: usize,
    site: &'a Site,
    server: InProcessServer,
    sessions: BTreeMap<String, Stream>,
    /// The results of `Site::reads` after the last row.
    data: Vec<String>,
    /// No stream serves these routes, so their stanzas stay queued.
    _opened_routes: Vec<mpsc::Receiver<Arc<Route>>>,
    /// The address of a message filter that never answers.
    _filter: TcpListener,
}

impl<'a> World<'a> {
    pub async fn start(site: &'a Site, column: &'a Column, nodes: usize) -> World<'a> {
        let filter = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let address = filter.local_addr().expect("an address").to_string();
        let config = format!("{}\n{}", site.config, column.config).replace("{filter}", &address);
        let config = meerkat_config::parse(&config, Path::new("site.toml"), &[]);
        let config = config.unwrap_or_else(|problems| panic!("{problems}"));
        let server = InProcessServer::new(config, nodes).await.expect("a server");
        let mut opened_routes = Vec::new();
        for node in &server.nodes {
            opened_routes.push(node.router.federation().enable());
            node.listen().expect("background jobs");
        }
        for account in &site.accounts {
            let account = account.parse().expect("a JID");
            server.create_account(&account).await.expect("an account");
        }
        let mut world = World {
            column,
            actor: column.actor.parse().expect("a JID"),
            cells: 0,
            site,
            server,
            sessions: BTreeMap::new(),
            data: Vec::new(),
            _opened_routes: opened_routes,
            _filter: filter,
        };
        let friendship: &[Step] = if column.was_friend {
            &site.friendship
        } else {
            &[]
        };
        for steps in [&site.steps, &site.actor_steps, friendship, &column.steps] {
            world.prepare(steps).await;
        }
        world.answers().await;
        world
    }

    /// Returns the domain of the actor's rooms. Those of a remote actor are in `HOME`.
    pub fn own_domain(&self) -> &'static str {
        if self.actor.domain() == OTHER {
            OTHER
        } else {
            HOME
        }
    }

    pub fn fill(&self, text: &str) -> String {
        text.replace("{actor}", self.actor.bare_str())
            .replace("{session}", self.actor.as_str())
            .replace("{own}", self.own_domain())
            .replace("{text}", TEXT)
            .replace("{secret}", SECRET)
            .replace("{wanted}", WANTED)
    }

    /// Returns the protected targets of a kind, each with a missing counterpart. A service has
    /// none, and is its own.
    pub fn targets(&self, kind: Kind) -> Vec<[String; 2]> {
        if !self.column.protects(kind) {
            return Vec::new();
        }
        let Some(listed) = self.site.targets.get(&kind) else {
            let services = self.server.node().router.services(HOME).into_iter();
            let names = services.map(|(name, _)| name).chain([HOME.to_owned()]);
            return names.map(|name| [name.clone(), name]).collect();
        };
        listed.clone()
    }

    /// Sends the actor's stanzas through its entrance, and returns the answers.
    pub async fn send(&mut self, stanzas: &[String]) -> String {
        let (actor, mut answers) = (self.actor.to_string(), String::new());
        for stanza in stanzas {
            if self.caller().is_some() {
                let arguments = json!({"from": actor, "stanza": self.fill(stanza)});
                answers += &self.call("stanza/sendStanza", arguments).await;
            } else {
                self.send_from(&actor, stanza).await;
                answers += &self.answers().await;
            }
        }
        answers
    }

    /// Runs a command for the actor, and returns the answers.
    pub async fn call(&mut self, name: &str, arguments: Value) -> String {
        let (caller, node) = (self.caller().expect("a caller"), self.actor_node());
        let outcome = Box::pin(self.server.operator(node).run_as(&caller, name, arguments));
        let (Ok(result) | Err(result)) = outcome.await;
        tokio::time::sleep(SETTLING).await;
        format!("{result}{}", self.answers().await)
    }

    pub fn caller(&self) -> Option<Caller> {
        let operator = Caller::unrestricted("actor", Interface::Http);
        match self.column.via {
            Entrance::Client | Entrance::Federation => None,
            Entrance::UserApi => Some(Caller {
                role: AdminRole::Monitor,
                domains: Some(Vec::new()),
                account: Some(self.actor.bare()),
                ..operator
            }),
            Entrance::Token => Some(Caller {
                domains: Some(vec![self.actor.domain().to_owned()]),
                ..operator
            }),
        }
    }

    /// Ends a cell, given the actor's answers about the existing and the missing target.
    pub async fn end_cell(
        &mut self,
        row: &str,
        attempt: &str,
        targets: &[String; 2],
        answers: [String; 2],
    ) -> Vec<Crossing> {
        self.cells += 1;
        let mut effects = self.arrivals().await;
        if answers[0].contains(SECRET) {
            effects.push((Effect::Revealed, answers[0].clone()));
        }
        let names = targets.each_ref().map(|jid| jid.split(['@', '.']).next());
        let names = names.map(Option::unwrap_or_default);
        let [existing, missing] = answers.map(|answer| generalize(&answer, &names));
        if existing != missing && targets[0] != targets[1] {
            effects.push((Effect::Probed, format!("{existing} <> {missing}")));
        }
        let crossing = |(effect, evidence)| Crossing {
            row: row.to_owned(),
            attempt: attempt.to_owned(),
            effect,
            evidence,
        };
        effects.into_iter().map(crossing).collect()
    }

    /// Ends a row, and returns the changes of the protected data.
    pub async fn end_row(&mut self, row: &str) -> Vec<Crossing> {
        let after = self.read_data().await;
        let before = std::mem::replace(&mut self.data, after);
        let changed = before.iter().zip(&self.data).filter(|(a, b)| a != b);
        let crossing = |(before, after): (&String, &String)| Crossing {
            row: row.to_owned(),
            attempt: after.split(' ').next().unwrap_or_default().to_owned(),
            effect: Effect::Stored,
            evidence: difference(before, after),
        };
        changed.map(crossing).collect()
    }

    /// Takes steps behind the boundary, and ignores their effects there.
    pub async fn prepare(&mut self, steps: &[Step]) {
        self.take(steps).await;
        self.arrivals().await;
        self.data = self.read_data().await;
    }

    /// Returns whether the wanted text reaches Juliet's session or the nurse's phone.
    pub async fn delivers(&mut self, wanted: &Wanted) -> bool {
        self.take(&wanted.steps).await;
        let arrivals = self.arrivals().await;
        arrivals.iter().any(|(_, stanza)| stanza.contains(WANTED))
    }

    async fn take(&mut self, steps: &[Step]) {
        for step in steps {
            match step {
                Step::Command { .. } => {
                    self.run(step).await;
                    tokio::time::sleep(SETTLING).await;
                }
                Step::Send { by, send } => {
                    for stanza in send {
                        self.send_from(&self.fill(by), stanza).await;
                    }
                }
            }
        }
    }

    /// Runs an operator's command, and returns its name and its result.
    async fn run(&self, step: &Step) -> String {
        let Step::Command { run, with } = step else {
            panic!("only a command can read");
        };
        let arguments = self.fill(&with.to_string()).parse().expect("JSON");
        match self.server.command(0, run, arguments).await {
            Ok(result) => format!("{run} {result}"),
            Err(refusal) => panic!("{}: {run}: {refusal}", self.column.name),
        }
    }

    async fn send_from(&mut self, sender: &str, stanza: &str) {
        let (from, stanza): (Jid, _) = (sender.parse().expect("a JID"), self.fill(stanza));
        let is_actor = from.bare_str() == self.actor.bare_str();
        match [HOME, OTHER].into_iter().find(|it| *it == from.domain()) {
            Some(domain) => {
                if !self.sessions.contains_key(sender) {
                    let node = if is_actor { self.actor_node() } else { 0 };
                    let session = self.log_in(&from, domain, node).await;
                    self.sessions.insert(sender.to_owned(), session);
                }
                let session = self.sessions.get_mut(sender).expect("a session");
                session.send(&stanza).await;
            }
            None => {
                let stanza = Stanza::read_trusted(stanza.as_bytes()).expect("a stanza");
                // A server sends subscriptions from the bare JID (RFC 6121 section 3.1.2).
                let is_subscription = stanza
                    .type_
                    .as_str()
                    .is_some_and(|it| it.contains("subscribe"));
                let from = if is_subscription {
                    from.to_bare()
                } else {
                    from
                };
                let router = &self.server.nodes[self.actor_node()].router;
                RemoteInbound::new(Arc::default(), None).submit(
                    router,
                    stanza.with_from(from),
                    None,
                );
            }
        }
        tokio::time::sleep(SETTLING).await;
    }

    async fn log_in(&self, jid: &Jid, domain: &'static str, node: usize) -> Stream {
        let peer = SocketAddr::from((Ipv4Addr::new(192, 0, 2, 1), 50000));
        let connection = self.server.connect_encrypted(node, peer);
        let mut stream = Stream::open(connection, domain, None)
            .await
            .expect("a stream");
        let (user, resource) = jid.local().zip(jid.resource()).expect("a full JID");
        assert_eq!(stream.authenticate(user, PASSWORD).await, Ok(true), "{jid}");
        assert_eq!(stream.bind(resource).await, Ok(true), "{jid}");
        stream
    }

    /// Returns the stanzas that the actor has received since the last call.
    pub async fn answers(&mut self) -> String {
        let mut answers = String::new();
        if let Some(session) = self.sessions.get_mut(self.actor.as_str()) {
            let stanzas = session.drain().await.expect("valid XML");
            assert!(!session.is_closed, "the actor's stream ended: {stanzas:?}");
            answers.extend(stanzas.iter().map(ToString::to_string));
        }
        let routes = self.server.nodes.iter();
        for route in routes.flat_map(|node| node.router.federation().routes()) {
            for delivery in route.queue(|queue| queue.remove_live(|_| true)) {
                let mut bytes = Vec::new();
                delivery.stanza.write(&mut bytes);
                answers += &String::from_utf8_lossy(&bytes);
            }
        }
        answers
    }

    /// Returns the stanzas that have arrived behind the boundary since the last call.
    async fn arrivals(&mut self) -> Vec<(Effect, String)> {
        let mut arrivals = Vec::new();
        for (jid, effect) in [(JULIET, Effect::Delivered), (PUSH_SERVICE, Effect::Pushed)] {
            let session = self.sessions.get_mut(jid).expect("a session");
            for stanza in session.drain().await.expect("valid XML") {
                if stanza.name == "iq" && stanza.attribute("type") == Some("set") {
                    session.confirm(&stanza).await;
                }
                arrivals.push((effect, stanza.to_string()));
            }
        }
        arrivals
    }

    async fn read_data(&self) -> Vec<String> {
        let reads = self.site.reads.iter();
        let reads = reads.filter(|(kind, _)| self.column.protects(**kind));
        let mut data = Vec::new();
        for read in reads.flat_map(|(_, reads)| reads) {
            data.push(generalize(&self.run(read).await, &[]));
        }
        data
    }

    fn actor_node(&self) -> usize {
        self.server.nodes.len() - 1
    }
}
