//! A stanza's way: *sent* hooks, its recipient, *received* hooks, the save, delivery with *delivered* hooks, or
//! *offline* hooks.
//!
//! Read on in `message.rs`, `iq.rs` and `presence.rs` for what each kind does after the *received* hooks, in
//! `commit.rs` for the save, in `deliver.rs` for what comes after it. The router calls hooks and knows no module.

pub mod account_cache;
pub mod federation;
pub mod hooks;
pub mod session;

pub mod account_changes;
mod account_locks;
pub mod backlog;
mod before_login;
mod block_visibility;
mod commit;
mod deliver;
pub mod forwarded;
mod in_doubt;
mod iq;
mod message;
pub mod peers;
mod presence;
pub mod presence_broadcast;
pub mod quota;
mod rollback;
mod server_iqs;
mod service;
mod session_end;
mod stanza_id;
pub mod storable;

use std::sync::{Arc, OnceLock};

use ahash::{HashMap, HashSet};
use arc_swap::ArcSwap;
use cluster::{Cluster, NodeId};
use meerkat_base::time::{Clock, Millis};
use meerkat_storage::{Store, StoreError};
use meerkat_telemetry::metrics::Metrics;
use meerkat_telemetry::traces::Tracer;
use smallvec::SmallVec;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use xmpp_core::{BareJid, Condition, ErrorType, Jid, Kind, Stanza, StanzaError, Type};

use account_cache::Accounts;
use account_changes::AccountChanges;
use commit::Pending;
use commit::pacing::Pace;
use federation::Routes;
use hooks::registry::ModuleRegistry;
use hooks::{RoutedStanza, Sender, Verdict};
pub use in_doubt::{RETRY_MAX_AGE, in_doubt, is_in_doubt, retry_fingerprint};
use peers::{PeerInvalidation, PeerState};
pub use server_iqs::ExpectedAnswer;
use server_iqs::ServerIqs;
pub use service::Undecided;
use session::{Delivery, End, Session, Sessions};
pub use stanza_id::StanzaIds;

/// Everything a stanza's way needs. Built once, in `node.rs`.
pub struct Router {
    pub store: Arc<dyn Store>,
    pub cluster: Arc<dyn Cluster>,
    /// The sessions of this node.
    pub sessions: Sessions,
    pub accounts: Accounts,
    pub clock: Clock,
    pub metrics: Arc<Metrics>,
    pub tracer: Tracer,
    /// The served domains and how each of them is served. Replaced by a reload.
    pub domains: ArcSwap<Domains>,
    /// Opaque ids for saved messages.
    pub stanza_ids: StanzaIds,
    /// IQs of the server's own that wait for an answer.
    server_iqs: Arc<ServerIqs>,
    /// The ways to other servers and to components.
    pub routes: Routes,
    /// What this node knows of the others, and what is under way between them.
    pub peers: PeerState,
    /// This node.
    node: NodeId,
    account_changes: AccountChanges,
    modules: OnceLock<ModuleRegistry>,
    /// To the committing task.
    commits: mpsc::Sender<Pending>,
    /// Held by that task during a save.
    committing: tokio::sync::Mutex<()>,
    /// The node has compared its database with the cluster's, or has no need to.
    is_database_agreed: watch::Sender<bool>,
}

/// The served domains, by name.
#[derive(Debug, Default)]
pub struct Domains {
    pub default: String,
    pub by_name: HashMap<String, Domain>,
    /// Domains of this server that are out of service.
    pub disabled: HashSet<String>,
}

impl Domains {
    pub fn is_disabled(&self, domain: &str) -> bool {
        self.disabled.contains(domain)
    }
}

#[derive(Debug, Clone)]
pub struct Domain {
    pub save: Save,
    /// IQs to a full address only from those who may see its presence (RFC 6121 section 8.5.3.1
    /// allows it; off by default, since it breaks file transfer and commands between strangers).
    pub strict_iq: bool,
}

/// When a message that may wait is on disk (delivery: save-mode).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Save {
    /// Before it is delivered.
    Always,
    /// When nobody took it.
    UnlessDelivered,
}

/// What became of a submitted stanza.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Handled {
    /// Decided: `h` may count it.
    Now,
    /// On its way through a commit, which will count it.
    AfterCommit,
}

impl Router {
    #[allow(clippy::too_many_arguments)]
    pub fn new(
        store: Arc<dyn Store>,
        cluster: Arc<dyn Cluster>,
        clock: Clock,
        metrics: Arc<Metrics>,
        tracer: Tracer,
        domains: Domains,
        stanza_ids: StanzaIds,
        accounts: Accounts,
    ) -> Arc<Router> {
        let (commits, pending) = mpsc::channel(commit::QUEUE);
        let node = cluster.this_node().0;
        let router = Arc::new(Router {
            accounts,
            store,
            cluster,
            sessions: Sessions::default(),
            clock,
            metrics,
            tracer,
            domains: ArcSwap::from_pointee(domains),
            stanza_ids,
            server_iqs: Arc::default(),
            routes: Routes::default(),
            peers: PeerState::default(),
            node,
            account_changes: AccountChanges::default(),
            modules: OnceLock::new(),
            commits,
            committing: Default::default(),
            is_database_agreed: watch::Sender::new(true),
        });
        router.accounts.tell(PeerInvalidation::of(&router));
        let pace = Pace::new(router.store.commit_interval());
        tokio::spawn(commit::run(Arc::downgrade(&router), pending, pace));
        tokio::spawn(peers::retry_queue::run(Arc::downgrade(&router)));
        tokio::spawn(peers::presence_checks::run(Arc::downgrade(&router)));
        tokio::spawn(peers::missed_pushes::run(Arc::downgrade(&router)));
        router
    }

    /// Installs the modules' hooks. Called once, before the first connection.
    pub fn set_modules(&self, modules: ModuleRegistry) {
        if self.modules.set(modules).is_err() {
            unreachable!("the modules are installed once, by node.rs");
        }
    }

    /// The services and components of a served domain: address and name.
    pub fn services(&self, domain: &str) -> Vec<(String, Option<&'static str>)> {
        let services = self.modules().services.iter();
        let mut services: Vec<_> = services
            .map(|(label, service)| (format!("{label}.{domain}"), Some(service.name)))
            .collect();
        // Of one that is a domain of its own that domain tells.
        services.retain(|(address, _)| self.service(address).is_some());
        let config = self.routes.config.load();
        services.extend(
            config
                .components_of(domain)
                .map(|component| (component.name.to_string(), None)),
        );
        services.sort_unstable();
        services
    }

    pub fn modules(&self) -> &ModuleRegistry {
        self.modules
            .get()
            .expect("node.rs installs the modules before it listens")
    }

    pub fn now(&self) -> Millis {
        self.clock.now()
    }

    pub fn is_served(&self, domain: &str) -> bool {
        self.domains.load().by_name.contains_key(domain)
    }

    /// A stanza of a client, its `from` already stamped with the session's full address.
    pub async fn submit(self: &Arc<Self>, session: &Arc<Session>, stanza: Stanza) -> Handled {
        let came = Instant::now();
        let handled = self
            .sent(
                Sender::Session(session.clone()),
                &session.jid.bare(),
                stanza,
                came,
            )
            .await;
        if handled == Handled::Now {
            self.metrics.routed(came.elapsed());
        }
        handled
    }

    /// A stanza of the operator's: in the name of an account, as if one of its clients had sent it, or in that of a
    /// domain. Returns when it is saved, passed on or refused (delivery: saved-first).
    pub async fn submit_as_operator(self: &Arc<Self>, stanza: Stanza) -> Result<(), StanzaError> {
        match stanza
            .from
            .as_ref()
            .filter(|from| from.local().is_some())
            .map(Jid::bare)
        {
            Some(account) => {
                until_handled(|sender| self.sent(sender, &account, stanza, Instant::now())).await
            }
            None => until_handled(|sender| self.receive(self.begin(stanza, sender))).await,
        }
    }

    /// A stanza that comes to the server now.
    fn begin(&self, stanza: Stanza, sender: Sender) -> RoutedStanza {
        let mut routed = RoutedStanza::new(stanza, sender, self.now());
        routed.span = self.tracer.root(&routed.stanza, routed.time);
        routed
    }

    async fn sent(
        self: &Arc<Self>,
        sender: Sender,
        account: &BareJid,
        stanza: Stanza,
        came: Instant,
    ) -> Handled {
        let mut routed = self.begin(stanza, sender);
        routed.came = came;
        match self.accounts.find(account).get().await {
            Ok(account) => routed.sender_account = account,
            Err(_) => return self.refuse(&routed, &routed.refusal_if_unchecked()),
        }
        // The database lost the session's account, and the address was registered again (delivery: unique-identifiers).
        if let (Some(session), Some(account)) = (routed.session(), &routed.sender_account)
            && session.account != account.number
        {
            session.end(End::Removed);
            return self.refuse(&routed, &StanzaError::new(Condition::NotAuthorized));
        }
        for (_, hook) in &self.modules().sent {
            match hook.on_sent(&mut routed, self).get().await {
                Verdict::Pass => {}
                Verdict::Done | Verdict::Drop => return Handled::Now,
                // It never left its sender: nobody gets a copy.
                Verdict::Refuse(error) => return self.refuse(&routed, &error),
            }
        }
        if matches!(
            (routed.stanza.type_, routed.stanza.kind),
            (Type::None | Type::Normal, Kind::Message)
        ) {
            for hook in &self.modules().sent_normal {
                let _ = hook.on_sent(&mut routed, self).get().await;
            }
        }
        self.receive(routed).await
    }

    /// Stanzas that wait for the committing task.
    pub fn waiting_commits(&self) -> usize {
        commit::QUEUE - self.commits.capacity()
    }

    /// A stanza of the server's own, in the name of its `from`: as if it had been sent, without the *sent* hooks.
    pub async fn send(self: &Arc<Self>, stanza: Stanza) -> Handled {
        self.receive(self.begin(stanza, Sender::Server)).await
    }

    /// Finds the recipient. For a served domain: *received* hooks, and then what its kind does.
    async fn receive(self: &Arc<Self>, mut routed: RoutedStanza) -> Handled {
        // RFC 6120 section 10.3: without `to` it is for the sender's own account.
        let to = match (&routed.stanza.to, &routed.stanza.from) {
            (Some(to), _) => to.clone(),
            (None, Some(from)) => from.to_bare(),
            (None, None) => return Handled::Now,
        };
        if !self.is_served(to.domain()) {
            return match self.service(to.domain()) {
                Some((service, _)) => Box::pin(self.to_service(service, routed, to)).await,
                None => self.to_remote(routed, to).await,
            };
        }
        if to.local().is_some() {
            match self.accounts.find(&to.bare()).get().await {
                Ok(recipient) => routed.recipient = recipient,
                Err(_) => return self.apply_verdict(&routed, Verdict::Refuse(wait())),
            }
        }
        for (_, hook) in &self.modules().received {
            match hook.on_received(&mut routed, self).get().await {
                Verdict::Pass => {}
                verdict => return self.archive_for_sender(routed, verdict).await,
            }
        }
        match routed.stanza.kind {
            Kind::Message => self.message(routed, to).await,
            Kind::Presence => self.presence(routed, to),
            Kind::Iq => self.iq(routed, to).await,
        }
    }

    fn apply_verdict(self: &Arc<Self>, routed: &RoutedStanza, verdict: Verdict) -> Handled {
        match verdict {
            Verdict::Refuse(error) => {
                // What may be tried again was not sent yet.
                if error.type_ != ErrorType::Wait {
                    self.copy_undelivered(routed);
                }
                self.refuse(routed, &error)
            }
            Verdict::Pass | Verdict::Done | Verdict::Drop => Handled::Now,
        }
    }

    /// Tells the sender. No error answers an error, an IQ result, groupchat or presence that is not
    /// a subscription's (RFC 6120 section 8.3.1).
    fn refuse(self: &Arc<Self>, routed: &RoutedStanza, error: &StanzaError) -> Handled {
        let RoutedStanza {
            sender,
            stanza,
            span,
            ..
        } = routed;
        span.fail(&error.condition.as_str());
        match sender {
            // The operator may have stopped waiting.
            Sender::Operator(refuses) => _ = refuses.try_send(error.clone()),
            Sender::Session(session) if is_in_doubt(error) => self.abandon_session(session),
            Sender::Remote(receipt) if is_in_doubt(error) => receipt.abandon(),
            Sender::Remote(receipt) => self.refuse_remote(receipt, stanza, error),
            Sender::Server => {
                _ = stanza
                    .error_reply(error)
                    .map(|reply| self.take_answer(&reply))
            }
            Sender::Session(session) => {
                if let Some(reply) = stanza.error_reply(error) {
                    self.metrics.stanza_error(error.condition);
                    let delivery = Arc::new(Delivery::new(reply, self.now()));
                    session.put(delivery.clone());
                    self.copy_error(session, &delivery);
                }
            }
        }
        Handled::Now
    }

    /// Of which node of a cluster this is the router.
    pub fn node(&self) -> NodeId {
        self.node
    }

    /// The account's sessions on this node.
    pub fn sessions_of(&self, account: &BareJid) -> SmallVec<[Arc<Session>; 4]> {
        let entries = self.cluster.find(account);
        entries
            .iter()
            .filter_map(|e| self.sessions.find(e.session))
            .collect()
    }

    /// On which node the table has an available session of a full address.
    pub fn shown_at(&self, jid: &Jid) -> Option<NodeId> {
        let entries = self.cluster.find(&jid.bare());
        let shown = entries
            .iter()
            .find(|e| e.jid == *jid && e.presence != cluster::Presence::None);
        shown.map(|entry| entry.session.node)
    }

    /// Does another session, on another node, show itself under this one's address by now?
    pub fn record_if_shown_elsewhere(&self, session: &Session) -> bool {
        match self
            .shown_at(&session.jid)
            .filter(|node| *node != self.node)
        {
            // Nobody is told here that this one goes, so the end of that one is to be told.
            Some(node) => {
                self.peers.presence.set_node(&session.jid, node);
                true
            }
            None => self.peers.presence.is_available(&session.jid),
        }
    }

    /// The session of a full address, if it is here.
    pub fn session_at(&self, jid: &Jid) -> Option<Arc<Session>> {
        let entries = self.cluster.find(&jid.bare());
        let entry = entries.iter().find(|e| e.jid == *jid)?;
        self.sessions.find(entry.session)
    }
}

/// Routes a stanza for a sender who waits until it is saved, passed on or refused.
async fn until_handled<F: Future<Output = Handled>>(
    route: impl FnOnce(Sender) -> F,
) -> Result<(), StanzaError> {
    let (refuses, mut refusal) = mpsc::channel(1);
    route(Sender::Operator(refuses)).await;
    refusal.recv().await.map_or(Ok(()), Err)
}

/// What a store's failure means to the sender: try again later (delivery: saved-first).
pub fn wait() -> StanzaError {
    StanzaError::new(Condition::ResourceConstraint).with_type(ErrorType::Wait)
}

/// What a store's failure means to a client that asked for a read or a write of its own. What else
/// `Conflict` and `Full` mean only the module knows.
pub fn stanza_error(error: &StoreError) -> StanzaError {
    match error {
        StoreError::Unavailable(_) | StoreError::Damaged(_) | StoreError::Full(_) => wait(),
        StoreError::Conflict(_) => StanzaError::new(Condition::Conflict),
        StoreError::InDoubt(_) => in_doubt(),
    }
}

/// Is it a message's `type` that RFC 6121 section 5.2.2 treats as normal?
pub fn is_normal(type_: Type) -> bool {
    matches!(type_, Type::None | Type::Normal)
}
