//! The server under test with its clients, and the course of one step.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use cluster::NodeId;
use meerkat_admin::{Caller, HttpLogin, Interface};
use meerkat_config::Config;
use meerkat_router::federation::RemoteInbound;
use meerkat_services::admin_tokens;
use meerkat_tests::client::PASSWORD;
use meerkat_tests::in_process::server::InProcessServer;
use serde_json::Value;
use tokio::time::sleep;
use xmpp_core::Stanza;

use crate::access::Failure;
use crate::access::cast::{Device, GROUP, HOME, Name, Room};
use crate::access::events::{Event, Step};
use crate::access::model::{Model, Note, Verdict};
use crate::access::stream::{Outcome, Resumption, Stream};

/// The session of an account to which no event happens. It is every device's push service.
pub const STEWARD: &str = "steward@localhost/desk";
/// The name of the API token that issues reset links.
const BACKEND: &str = "backend";

/// Only TURN and federation open a port, no other server is contacted, and no limit or timeout ends a right.
const CONFIGURATION: &str = r#"
general.admins = ["admin@localhost"]
listen = { c2s = [], s2s = [{ ip = "127.0.0.65", port = 0 }], component = [], http = [], admin = [], metrics = [] }
s2s = { policy = "refuse", remote = [{ domain = "padua.example", policy = "verified" }] }
auth.failed_logins_per_address = "none"
auth.failed_logins_per_account = "none"
limits.unauthenticated_seconds = 3600
c2s.resume_seconds = 86400
c2s.ping_after_seconds = "none"
[modules]
register = { enabled = true, registrations_per_address = "none" }
invites.who = "everybody"
muc.invitations_per_minute = 1000
push = { content = "body", grace_seconds = 0, unacknowledged_seconds = 3600 }
turn = { enabled = true, ip = "127.0.0.65", host = "127.0.0.65", port = 0 }
"#;

/// The time within which a cluster declares a node down, or takes it back.
pub const MEMBERSHIP_CHANGE: Duration = Duration::from_secs(6);
/// The time after which the devices of lost sessions get a push notification.
const WAKE_UP_DELAY: Duration = Duration::from_secs(2);

/// Returns what the server is given instead of an event, which the model does not see. With `None`,
/// the event is confirmed, and has no effect.
pub type Fault = fn(Event) -> Option<Event>;

pub struct World {
    pub model: Model,
    server: InProcessServer,
    is_traced: bool,
    fault: Fault,
    pub steps: Vec<Step>,
    pub steward: Stream,
    /// The holder of the API token [`BACKEND`].
    backend: Option<Caller>,
    /// The streams of sessions, until the server or the device closes them.
    pub sessions: BTreeMap<Device, Stream>,
    /// The streams that have authenticated, and have no session yet.
    pub waiting: BTreeMap<Device, Stream>,
    pub resumptions: BTreeMap<Device, Resumption>,
    /// The passwords that each name has had, the latest last.
    pub passwords: BTreeMap<Name, Vec<String>>,
    pub room_passwords: BTreeMap<Room, String>,
    /// Each phone's token and device ID.
    pub tokens: BTreeMap<Name, (String, String)>,
    /// Each inviter's latest token, and the stream that has presented it.
    pub invitations: BTreeMap<Name, (String, Stream)>,
    /// The token of each name's latest password reset link.
    pub reset_links: BTreeMap<Name, String>,
    /// The username of each name's latest TURN credentials.
    pub turn_usernames: BTreeMap<Name, String>,
    /// Everything that was written. A note's text contains its index.
    pub notes: Vec<Note>,
}

impl World {
    pub async fn start(nodes: usize, is_traced: bool, fault: Fault) -> World {
        let started = Box::pin(World::try_start(nodes, is_traced, fault)).await;
        started.expect("failed to start the server")
    }

    async fn try_start(nodes: usize, is_traced: bool, fault: Fault) -> Outcome<World> {
        let config = meerkat_config::parse(CONFIGURATION, Path::new("access.toml"), &[])
            .map_err(|problems| problems.to_string())?;
        let server = InProcessServer::new(config, nodes).await?;
        for node in &server.nodes {
            // This starts the background jobs, one of which removes domains.
            node.listen().map_err(|error| error.to_string())?;
        }
        let account = "steward@localhost".parse().expect("a JID");
        server.create_account(&account).await?;
        let group = serde_json::json!({"domain": HOME, "name": GROUP});
        let created = server.command(0, "group/create", group).await;
        created.map_err(|refusal| refusal.to_string())?;
        let mut steward = open(&server, 0, HOME, is_traced.then(|| "steward".into())).await?;
        let is_in =
            steward.authenticate("steward", PASSWORD).await? && steward.bind("desk").await?;
        agree(Verdict::Yes, is_in, || "the steward logs in".into())?;
        Ok(World {
            model: Model::default(),
            server,
            is_traced,
            fault,
            steps: Vec::new(),
            steward,
            backend: None,
            sessions: BTreeMap::new(),
            waiting: BTreeMap::new(),
            resumptions: BTreeMap::new(),
            passwords: BTreeMap::new(),
            room_passwords: BTreeMap::new(),
            tokens: BTreeMap::new(),
            invitations: BTreeMap::new(),
            reset_links: BTreeMap::new(),
            turn_usernames: BTreeMap::new(),
            notes: Vec::new(),
        })
    }

    /// Takes the step, unless its event is impossible in this state.
    pub async fn take(&mut self, step: Step) -> Result<(), Failure> {
        let Some(verdict) = self.model.verdict(step.event) else {
            return Ok(());
        };
        if self.is_traced {
            println!("== {step}");
        }
        self.steps.push(step);
        let outcome = Box::pin(self.compare(step, verdict)).await;
        outcome.map_err(|disagreement| Failure {
            steps: self.steps.clone(),
            disagreement,
        })
    }

    async fn compare(&mut self, step: Step, verdict: Verdict) -> Outcome {
        if let Some((cut, network)) = step.cut.zip(self.server.network()) {
            let ids = (0..self.nodes()).map(|index| NodeId(index as u32 + 1));
            let (side, others): (Vec<_>, Vec<_>) = ids.partition(|id| id.0 as usize == cut + 1);
            network.partition(&side, &others);
            // The other nodes wake that node's phones, whose registrations the event may then end.
            sleep(MEMBERSHIP_CHANGE + WAKE_UP_DELAY).await;
            self.notifications().await?;
        }
        let is_accepted = match (self.fault)(step.event) {
            Some(event) => Box::pin(self.perform(event, step.node)).await?,
            None => verdict != Verdict::No,
        };
        agree(verdict, is_accepted, || "the event is accepted".into())?;
        self.model.record(step.event, is_accepted);
        self.settle().await;
        self.observe_succession(step.node).await?;
        let first_note = self.notes.len();
        if step.cut.is_some() {
            // The returning node must not deliver these to sessions that have ended.
            self.write_to_accounts(0).await;
            sleep(Duration::from_secs(1)).await;
            self.server.network().expect("a cluster").heal();
            sleep(MEMBERSHIP_CHANGE).await;
        }
        Box::pin(self.observe_aftermath(first_note)).await?;
        if step.is_observed {
            Box::pin(self.observe()).await?;
        }
        Ok(())
    }

    pub fn nodes(&self) -> usize {
        self.server.nodes.len()
    }

    /// Waits until the server is idle, and a device may get its next push notification.
    pub async fn settle(&self) {
        sleep(Duration::from_millis(150)).await;
    }

    pub async fn command(&self, node: usize, name: &str, arguments: Value) -> Option<Value> {
        let reply = self.server.command(node, name, arguments).await;
        if self.is_traced {
            println!("operator > {name}: {reply:?}");
        }
        reply.ok()
    }

    /// Runs a command with the backend's API token, which is created if there is none.
    pub async fn command_by_token(
        &mut self,
        node: usize,
        name: &str,
        arguments: Value,
    ) -> Option<Value> {
        if self.backend.is_none() {
            let token = serde_json::json!({"name": BACKEND, "role": "admin"});
            let created = self.command(node, "token/create", token).await?;
            self.backend = Some(Caller {
                login: Some(HttpLogin::Token(admin_tokens::hash(
                    created["token"].as_str()?,
                ))),
                ..Caller::unrestricted(format!("token:{BACKEND}"), Interface::Http)
            });
        }
        let caller = self.backend.as_ref()?;
        Box::pin(self.server.operator(node).run_as(caller, name, arguments))
            .await
            .ok()
    }

    pub async fn revoke_api_token(&mut self, node: usize) -> bool {
        self.backend = None;
        let token = serde_json::json!({"name": BACKEND});
        self.command(node, "token/revoke", token).await.is_some()
    }

    pub fn reconfigure(&self, change: impl Fn(&mut Config)) {
        for node in &self.server.nodes {
            let mut config = Config::clone(&node.configured());
            change(&mut config);
            node.reload(config);
        }
    }

    /// Routes a stanza as if it had arrived on another server's stream.
    pub fn receive_from_remote(&self, node: usize, xml: &str) {
        let stanza = Stanza::read_trusted(xml.as_bytes()).expect("a stanza");
        let router = &self.server.nodes[node].router;
        RemoteInbound::new(Default::default(), None).submit(router, stanza, None);
    }

    /// Makes the check with which a node's relay admits and keeps an allocation. The relay itself
    /// has a thread of its own, which does not follow the paused clock.
    pub async fn relays_for(&self, node: usize, username: &str) -> Outcome<bool> {
        let node = &self.server.nodes[node];
        let opened = node.turn.as_ref().and_then(|turn| turn.key.open(username));
        let (holder, _) = opened.ok_or("the node does not recognize TURN credentials")?;
        let is_active = holder.is_active(&node.router).await;
        is_active.map_err(|error| error.to_string())
    }

    pub async fn connect(&self, node: usize, name: Name, role: &str) -> Outcome<Stream> {
        let traced_as = self.is_traced.then(|| format!("{name:?} {role}"));
        open(&self.server, node, name.domain(), traced_as).await
    }

    pub fn password(&self, name: Name) -> &str {
        let latest = self.passwords.get(&name).and_then(|all| all.last());
        latest.map_or("none", String::as_str)
    }

    /// Opens a short session that belongs to no device, for an account that may log in.
    pub async fn visit(&self, node: usize, name: Name) -> Outcome<Stream> {
        let mut stream = self.connect(node, name, "visit").await?;
        let is_in = stream
            .authenticate(&name.local(), self.password(name))
            .await?
            && stream.bind("visit").await?;
        agree(Verdict::Yes, is_in, || format!("{name:?} logs in"))?;
        Ok(stream)
    }
}

async fn open(
    server: &InProcessServer,
    node: usize,
    domain: &'static str,
    traced_as: Option<String>,
) -> Outcome<Stream> {
    let peer = SocketAddr::from((Ipv4Addr::new(192, 0, 2, 1), 50000));
    let connection = server.connect_encrypted(node, peer);
    Stream::open(connection, domain, traced_as).await
}

/// Compares the model's verdict on a claim with the server's behavior.
pub fn agree(verdict: Verdict, is_true: bool, claim: impl FnOnce() -> String) -> Outcome {
    match (verdict, is_true) {
        (Verdict::No, true) => Err(format!("the model forbids this: {}", claim())),
        (Verdict::Yes, false) => Err(format!("the model requires this: {}", claim())),
        _ => Ok(()),
    }
}
