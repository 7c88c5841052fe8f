//! The stanza router. A stanza passes through the *sent* hooks, the recipient lookup, the
//! *received* hooks and the save, and is then delivered with the *delivered* or the *offline*
//! hooks.
//!
//! `message.rs`, `iq.rs` and `presence.rs` handle each kind of stanza after the *received* hooks,
//! `commit/mod.rs` saves it, and `deliver.rs` delivers it. The router calls hooks, and depends on
//! no module.
//!
//! The methods of [`Router`] are this pipeline. [`Router::peers`] leads to the other nodes of the
//! cluster, and [`Router::federation`] to remote servers and components.
//!
//! | Module | Contents |
//! |---|---|
//! | `access` | A session's credentials; closing or verifying an account's sessions on all nodes |
//! | `account_cache` | The account data that routing needs, in memory and in Redis |
//! | `boundary`, `reach` | The authority of a stanza, and the boundaries that apply to it |
//! | `deferred_writes` | Letting receipts, markers, read positions and logouts share a commit |
//! | `hooks` | The traits that modules implement, and their registry |
//! | `missed_errors` | Storing the errors of messages whose sessions did not acknowledge them |
//! | `observer` | Sessions without a client, through which an operator watches an account |
//! | `removal` | Replacing removed messages with tombstones when they leave a queue |
//! | `session` | A session's mailbox, its acknowledgements, and its transfer to another node |
//! | `shared` | Data that belongs to no user, and each node's copy of it |

#![warn(missing_docs)]

pub mod access;
pub mod account_cache;
pub mod boundary;
pub mod federation;
pub mod hooks;
pub mod session;
pub mod shared;

pub mod account_changes;
mod account_locks;
pub mod backlog;
mod before_login;
mod block_visibility;
mod commit;
pub mod deferred_writes;
mod deliver;
mod domains;
pub mod forwarded;
mod in_doubt;
mod iq;
mod login_requests;
mod lookup;
mod message;
mod missed_errors;
pub mod observer;
pub mod peers;
mod presence;
pub mod presence_broadcast;
mod presence_probes;
pub mod quota;
pub mod reach;
mod read_position;
mod rejection;
pub mod removal;
mod rollback;
mod server_iqs;
mod service;
mod session_end;
mod stanza_id;
pub mod storable;

use std::ops::ControlFlow;
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwap;
use cluster::{Cluster, NodeId};
use meerkat_base::future::MaybeReady;
use meerkat_base::memory_pressure::MemoryPressure;
use meerkat_base::task::{JobRunner, Task, panic_on_request};
use meerkat_base::time::{Clock, Millis};
use meerkat_config::ServiceDomains;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::{Capabilities, Store, StoreError};
use meerkat_telemetry::metrics::Metrics;
use meerkat_telemetry::traces::Tracer;
use tokio::sync::{Semaphore, mpsc, watch};
use xmpp_core::{BareJid, Condition, ErrorType, Jid, Kind, Stanza, StanzaError, Type};

use access::AccessState;
use account_cache::Accounts;
use account_changes::AccountChanges;
use boundary::Authority;
use commit::PendingStanza;
use deferred_writes::DeferredWrites;
pub use domains::{Domain, Domains, Save};
use federation::{Federation, Routes};
use hooks::registry::ModuleRegistry;
use hooks::{RoutedStanza, Sender, Verdict};
pub use in_doubt::{RETRY_MAX_AGE, in_doubt, is_in_doubt, retry_fingerprint};
use login_requests::IncompleteLogins;
pub use login_requests::LoginRequest;
pub use lookup::SessionLocation;
use missed_errors::MissedErrors;
use peers::{PeerInvalidation, PeerState, Peers};
use reach::ReachState;
pub use read_position::may_overtake_read_position;
pub use rejection::{
    Rejection, RejectionSender, StanzaIdSlot, offline_queue_full_error, too_large_error,
};
use server_iqs::ServerIqs;
pub use server_iqs::{ExpectedAnswer, is_answer_for_server};
pub use service::Undecided;
use session::{Delivery, End, Session, Sessions};
pub use stanza_id::StanzaIds;

/// The router of one node, with the state and services that routing needs. Built once, in
/// `server/node/src/assembly.rs`.
pub struct Router {
    /// The database.
    store: Arc<dyn Store>,
    /// The session table, and the links to other nodes.
    cluster: Arc<dyn Cluster>,
    /// The features that the state of the upgrade permits.
    capabilities: Capabilities,
    /// The sessions of this node.
    sessions: Sessions,
    /// The account cache.
    accounts: Accounts,
    /// The source of wall-clock time.
    clock: Clock,
    /// The node's metrics.
    metrics: Arc<Metrics>,
    /// How close the process is to its memory budget.
    memory_pressure: Arc<MemoryPressure>,
    /// One permit for each byte of `session_end::REQUEUE_BYTES`.
    requeue_memory: Arc<Semaphore>,
    /// Creates the tracing spans of stanzas.
    tracer: Tracer,
    /// The served domains and their routing settings. Replaced on reload.
    domains: ArcSwap<Domains>,
    /// The domain names of the services.
    service_domains: ServiceDomains,
    /// Encodes and decodes the opaque stanza IDs of saved messages.
    stanza_ids: StanzaIds,
    /// IQs sent by the server itself that await a reply.
    server_iqs: Arc<ServerIqs>,
    /// The routes to remote servers and components.
    routes: Routes,
    /// State about other nodes, and operations in flight between them and this node.
    peers: PeerState,
    /// This node's ID.
    node: NodeId,
    account_changes: AccountChanges,
    access: AccessState,
    incomplete_logins: IncompleteLogins,
    reach: ReachState,
    missed_errors: MissedErrors,
    removals: removal::RecentRemovals,
    refreshers: shared::Refreshers,
    modules: OnceLock<ModuleRegistry>,
    /// The queue of the commit task.
    commits: mpsc::Sender<PendingStanza>,
    /// Held by the commit task during a save.
    committing: tokio::sync::Mutex<()>,
    /// Whether the node has verified that it uses the cluster's database, or does not need to.
    is_database_agreed: watch::Sender<bool>,
    deferred_writes: DeferredWrites,
    jobs: JobRunner,
}

/// The components that a router is built from.
pub struct RouterParts {
    /// The database.
    pub store: Arc<dyn Store>,
    /// The session table, and the links to other nodes.
    pub cluster: Arc<dyn Cluster>,
    /// The source of wall-clock time.
    pub clock: Clock,
    /// The node's metrics.
    pub metrics: Arc<Metrics>,
    /// Creates the tracing spans of stanzas.
    pub tracer: Tracer,
    /// The domains that are served at first.
    pub domains: Domains,
    /// The domain names of the services.
    pub service_domains: ServiceDomains,
    /// Encodes and decodes the opaque stanza IDs of saved messages.
    pub stanza_ids: StanzaIds,
    /// The account cache.
    pub accounts: Accounts,
}

/// The state of a submitted stanza.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Handled {
    /// The stanza is decided, and `h` may count it.
    Now,
    /// The stanza is in the commit queue, which counts it later.
    AfterCommit,
}

impl Router {
    /// Creates the router and spawns its background tasks, so it needs a Tokio runtime. Call
    /// `set_modules` before routing any stanza.
    pub fn new(parts: RouterParts) -> Arc<Router> {
        let RouterParts {
            store,
            cluster,
            clock,
            metrics,
            tracer,
            domains,
            service_domains,
            stanza_ids,
            accounts,
        } = parts;
        let (commits, pending) = mpsc::channel(commit::QUEUE);
        let node = cluster.this_node().0;
        let router = Arc::new(Router {
            accounts,
            capabilities: Capabilities::new(store.clone(), cluster.clone()),
            store,
            cluster,
            sessions: Sessions::default(),
            memory_pressure: Arc::default(),
            requeue_memory: Arc::new(Semaphore::new(session_end::REQUEUE_BYTES as usize)),
            clock,
            metrics,
            tracer,
            domains: ArcSwap::from_pointee(domains),
            service_domains,
            stanza_ids,
            server_iqs: Arc::default(),
            routes: Routes::default(),
            peers: PeerState::default(),
            node,
            account_changes: AccountChanges::default(),
            access: AccessState::default(),
            incomplete_logins: IncompleteLogins::default(),
            reach: ReachState::default(),
            missed_errors: MissedErrors::default(),
            removals: Default::default(),
            refreshers: Default::default(),
            modules: OnceLock::new(),
            commits,
            committing: Default::default(),
            is_database_agreed: watch::Sender::new(true),
            deferred_writes: DeferredWrites::default(),
            jobs: JobRunner::default(),
        });
        router.accounts.set_peers(PeerInvalidation::of(&router));
        Task::job("commit queue").spawn(commit::run(Arc::downgrade(&router), pending));
        router.peers().spawn_jobs();
        router.spawn_error_storage();
        access::handle_verification(&router);
        removal::handle_announcements(&router);
        let contact = router.jobs.job("cluster contact").at_start();
        let contact = contact.every(access::CONTACT_INTERVAL);
        contact.spawn(&router, access::check_contact);
        let logins = router.jobs.job("incomplete logins");
        let logins = logins.on(&router.incomplete_logins.added);
        logins.spawn(&router, login_requests::close_due);
        router
    }

    /// Installs the modules' hooks. Called once, before the first connection.
    pub fn set_modules(&self, mut modules: ModuleRegistry) {
        modules.select_message_hooks();
        if self.modules.set(modules).is_err() {
            unreachable!("modules are installed only once, at startup");
        }
    }

    /// Returns the module registry. Panics if `set_modules` has not been called.
    pub fn modules(&self) -> &ModuleRegistry {
        self.modules
            .get()
            .expect("modules are installed before the node accepts connections")
    }

    /// Returns this node's ID.
    pub fn node(&self) -> NodeId {
        self.node
    }

    /// Returns the runner of this node's background jobs.
    pub fn jobs(&self) -> &JobRunner {
        &self.jobs
    }

    /// Returns the part of the router that deals with the other nodes of the cluster.
    #[inline]
    pub fn peers(self: &Arc<Self>) -> Peers<'_> {
        Peers::of(self)
    }

    /// Returns the part of the router that deals with remote servers and components.
    #[inline]
    pub fn federation(self: &Arc<Self>) -> Federation<'_> {
        Federation::of(self)
    }

    /// Returns the database.
    #[inline]
    pub fn store(&self) -> &dyn Store {
        &*self.store
    }

    /// Returns a handle to the database that may outlive the router.
    #[inline]
    pub fn shared_store(&self) -> Arc<dyn Store> {
        self.store.clone()
    }

    /// Returns the session table, and the links to other nodes.
    #[inline]
    pub fn cluster(&self) -> &dyn Cluster {
        &*self.cluster
    }

    /// Returns the features that the state of the upgrade permits.
    #[inline]
    pub fn capabilities(&self) -> &Capabilities {
        &self.capabilities
    }

    /// Returns the sessions of this node.
    #[inline]
    pub fn local_sessions(&self) -> &Sessions {
        &self.sessions
    }

    /// Returns the account cache.
    #[inline]
    pub fn accounts(&self) -> &Accounts {
        &self.accounts
    }

    /// Returns the node's metrics.
    #[inline]
    pub fn metrics(&self) -> &Arc<Metrics> {
        &self.metrics
    }

    /// Returns how close the process is to its memory budget.
    #[inline]
    pub fn memory_pressure(&self) -> &Arc<MemoryPressure> {
        &self.memory_pressure
    }

    /// Returns the tracer, which creates the spans of stanzas.
    #[inline]
    pub fn tracer(&self) -> &Tracer {
        &self.tracer
    }

    /// Returns the codec for the stanza IDs of saved messages.
    #[inline]
    pub fn stanza_ids(&self) -> &StanzaIds {
        &self.stanza_ids
    }

    /// Returns the source of wall-clock time.
    #[inline]
    pub fn clock(&self) -> Clock {
        self.clock
    }

    /// Returns the current time, in milliseconds since the Unix epoch.
    pub fn now(&self) -> Millis {
        self.clock.now()
    }

    /// Routes a stanza from a client. Its `from` must already be the session's full JID.
    pub async fn submit(self: &Arc<Self>, session: &Arc<Session>, stanza: Stanza) -> Handled {
        let routed = self.begin(stanza, Sender::Session(session.clone()));
        if self.is_unverified(session, routed.time)
            && let Some(handled) = Box::pin(self.refuse_unverified(session, &routed)).await
        {
            return handled;
        }
        let came = routed.received_at;
        let handled = self.sent(routed, &session.jid.bare()).await;
        if handled == Handled::Now {
            self.metrics.routed(came.elapsed());
        }
        handled
    }

    /// Routes a stanza from the operator, on behalf of a domain or of an account (as if one of its
    /// clients had sent it). Returns when the stanza is saved, forwarded or rejected
    /// (delivery: saved-first).
    pub async fn submit_as_operator(self: &Arc<Self>, stanza: Stanza) -> Result<(), StanzaError> {
        let outcome = self.submit_from_api(Authority::Operator, stanza, None);
        outcome.await.map(drop).map_err(StanzaError::from)
    }

    /// Like [`Router::submit_as_operator`], but with any authority, and returns the cause of a
    /// rejection. For [`Authority::User`], the caller must have checked that `from` is the user's.
    /// Only a message may have a `key`, and for a service only a room's ordinary groupchat message.
    ///
    /// Returns the stanza ID that a message has in its room, or else in its sender's archive.
    pub async fn submit_from_api(
        self: &Arc<Self>,
        authority: Authority,
        stanza: Stanza,
        key: Option<Box<NewKey>>,
    ) -> Result<Option<String>, Rejection> {
        let stanza_id = StanzaIdSlot::default();
        let from = stanza.from.as_ref().filter(|from| from.local().is_some());
        let account = from.map(Jid::bare);
        self.route_for_api(authority, stanza, account.as_ref(), |routed| {
            routed.key = key;
            if let Sender::Operator(caller) = &mut routed.sender {
                caller.1 = Some(stanza_id.clone());
            }
        })
        .await?;
        Ok(stanza_id.get().cloned())
    }

    /// Routes the retraction of a message that an operator has already replaced with a tombstone.
    /// `author` is the message's sender, if that is a local account that still exists.
    pub async fn send_removal_notice(
        self: &Arc<Self>,
        author: Option<&BareJid>,
        retraction: Stanza,
    ) -> Result<(), Rejection> {
        self.route_for_api(Authority::Removal, retraction, author, |_| {})
            .await
    }

    /// Routes a stanza, through the *sent* hooks if it is from an `account`, and waits for the outcome.
    async fn route_for_api(
        self: &Arc<Self>,
        authority: Authority,
        stanza: Stanza,
        account: Option<&BareJid>,
        prepare: impl FnOnce(&mut RoutedStanza),
    ) -> Result<(), Rejection> {
        let begin = |sender| {
            let mut routed = self.begin(stanza, sender);
            routed.authority = authority;
            prepare(&mut routed);
            routed
        };
        match account {
            Some(account) => until_handled(|sender| self.sent(begin(sender), account)).await,
            None => until_handled(|sender| self.receive(begin(sender))).await,
        }
    }

    /// Like [`Router::submit_as_operator`], but skips the *sent* hooks, so the sender's archive
    /// gets no copy.
    pub async fn send_as_operator(self: &Arc<Self>, stanza: Stanza) -> Result<(), StanzaError> {
        until_handled(|sender| self.receive(self.begin(stanza, sender)))
            .await
            .map_err(StanzaError::from)
    }

    /// Wraps a newly arrived stanza and starts its trace. It is boxed because each stage of the
    /// pipeline would otherwise copy it.
    fn begin(&self, stanza: Stanza, sender: Sender) -> Box<RoutedStanza> {
        let mut routed = Box::new(RoutedStanza::new(stanza, sender, self.now()));
        routed.span = self.tracer.root(&routed.stanza, routed.time);
        routed
    }

    async fn sent(self: &Arc<Self>, mut routed: Box<RoutedStanza>, account: &BareJid) -> Handled {
        if routed.stanza.kind != Kind::Message {
            self.forget_repeated_request(&routed);
            if self.peers().may_miss_recipient(&routed) {
                Box::pin(self.peers().catch_up_with_table()).await;
            }
        }
        if self.may_be_outdated(&routed)
            && let Some(handled) = Box::pin(self.refuse_if_outdated(&routed)).await
        {
            return handled;
        }
        match self.accounts.find(account).get().await {
            Ok(account) => routed.sender_account = account,
            Err(_) => return self.refuse(&routed, &routed.refusal_if_unchecked()),
        }
        // The database lost the session's account, and the JID was registered again
        // (delivery: unique-identifiers).
        if let (Some(session), Some(account)) = (routed.session(), &routed.sender_account)
            && session.account != account.number
        {
            session.end(End::Removed);
            return self.refuse(&routed, &StanzaError::new(Condition::NotAuthorized));
        }
        if self.is_reach_limited()
            && let Some(handled) = Box::pin(self.screen_sent(&mut routed)).await
        {
            return handled;
        }
        for (_, hook) in self.modules().sent_hooks(routed.stanza.kind) {
            let verdict = match hook.on_sent(&mut routed, self) {
                // The usual answer skips the future, which would copy it twice.
                MaybeReady::Now(Verdict::Pass) => continue,
                verdict => verdict.get(),
            };
            match verdict.await {
                Verdict::Pass => {}
                Verdict::Done | Verdict::Drop => return Handled::Now,
                // Rejected before it left its sender, so no carbons are sent.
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

    /// Returns the number of stanzas in the commit queue.
    pub fn commit_queue_len(&self) -> usize {
        commit::QUEUE - self.commits.capacity()
    }

    /// Routes a stanza generated by the server on behalf of its `from`. Skips the *sent* hooks.
    pub async fn send(self: &Arc<Self>, stanza: Stanza) -> Handled {
        self.receive(self.begin(stanza, Sender::Server)).await
    }

    /// Looks up the recipient. For a served domain, calls the *received* hooks and then dispatches
    /// by stanza kind.
    async fn receive(self: &Arc<Self>, mut routed: Box<RoutedStanza>) -> Handled {
        // RFC 6120 section 10.3: a stanza without `to` is for the sender's own account.
        let to = match (&routed.stanza.to, &routed.stanza.from) {
            (Some(to), _) => to.clone(),
            (None, Some(from)) => from.to_bare(),
            (None, None) => return Handled::Now,
        };
        // The other paths are boxed, to keep the future of a local message small.
        if self.is_reach_limited() {
            routed = match Box::pin(self.screen_received(routed, &to)).await {
                ControlFlow::Continue(routed) => routed,
                ControlFlow::Break(handled) => return handled,
            };
        }
        if !self.is_served(to.domain()) {
            return match self.service(to.domain()) {
                Some(service) => Box::pin(self.to_service(service, routed, to)).await,
                None => Box::pin(self.federation().route_stanza(routed, to)).await,
            };
        }
        if to.local().is_some() {
            match self
                .accounts
                .find_recipient(&to.bare(), routed.stanza.kind)
                .get()
                .await
            {
                Ok(recipient) => routed.recipient = recipient,
                Err(_) => return self.apply_verdict(&routed, Verdict::Refuse(retry_later_error())),
            }
            panic_on_request("recipient lookup");
        }
        for (_, hook) in self.modules().received_hooks(routed.stanza.kind) {
            let verdict = match hook.on_received(&mut routed, self) {
                MaybeReady::Now(Verdict::Pass) => continue,
                verdict => verdict.get(),
            };
            match verdict.await {
                Verdict::Pass => {}
                verdict => return self.archive_for_sender(routed, verdict).await,
            }
        }
        match routed.stanza.kind {
            Kind::Message => self.message(routed, to).await,
            Kind::Presence => self.presence(*routed, to),
            Kind::Iq => Box::pin(self.iq(*routed, to)).await,
        }
    }

    fn apply_verdict(self: &Arc<Self>, routed: &RoutedStanza, verdict: Verdict) -> Handled {
        match verdict {
            Verdict::Refuse(error) => {
                // After a temporary error the stanza counts as not sent, so it gets no carbons.
                if error.type_ != ErrorType::Wait {
                    self.copy_undelivered(routed);
                }
                self.refuse(routed, &error)
            }
            Verdict::Pass | Verdict::Done | Verdict::Drop => Handled::Now,
        }
    }

    /// Sends an error to the sender. No error is sent in reply to an error, an IQ result,
    /// groupchat, or presence other than a subscription (RFC 6120 section 8.3.1).
    fn refuse(self: &Arc<Self>, routed: &RoutedStanza, error: &StanzaError) -> Handled {
        let RoutedStanza {
            sender,
            stanza,
            span,
            ..
        } = routed;
        span.fail(&error.condition.as_str());
        // The error for a limit has a text.
        if *error == retry_later_error() {
            self.report_outage_for(routed);
        }
        match sender {
            // The operator may have stopped waiting.
            Sender::Operator(refuses) => _ = refuses.0.try_send(Rejection::of(routed, error)),
            Sender::Session(session) if is_in_doubt(error) => self.abandon_session(session),
            Sender::Remote(receipt) if is_in_doubt(error) => receipt.abandon(),
            Sender::Remote(receipt) => self.federation().refuse(receipt, stanza, error),
            Sender::Server if routed.is_requeued && !is_in_doubt(error) => {
                self.bounce_later(stanza, error)
            }
            Sender::Server => {
                _ = stanza
                    .error_reply(error)
                    .map(|reply| self.take_answer(&reply))
            }
            Sender::Session(session) => {
                if let Some(reply) = stanza.error_reply(error) {
                    self.metrics.stanza_error(error.condition);
                    let delivery = Arc::new(Delivery::new(reply, self.now()));
                    if !session.put_rejection(delivery.clone(), error) {
                        self.keep_error(&session.jid.bare(), &delivery.stanza, delivery.time);
                    }
                    self.copy_error(session, &delivery);
                }
            }
        }
        Handled::Now
    }
}

/// Routes a stanza, and waits until it is saved, forwarded or rejected.
async fn until_handled<F: Future<Output = Handled>>(
    route: impl FnOnce(Sender) -> F,
) -> Result<(), Rejection> {
    let (refuses, mut refusal) = mpsc::channel(1);
    route(Sender::Operator(RejectionSender(refuses, None))).await;
    refusal.recv().await.map_or(Ok(()), Err)
}

/// Returns the temporary error (type `wait`) that a sender gets when the store fails
/// (delivery: saved-first).
pub fn retry_later_error() -> StanzaError {
    StanzaError::new(Condition::ResourceConstraint).with_type(ErrorType::Wait)
}

/// Maps a store error to the stanza error for a client's own read or write. A module that knows a
/// more specific meaning of `Conflict` or `Full` must handle those itself.
pub fn stanza_error(error: &StoreError) -> StanzaError {
    match error {
        StoreError::Unavailable(_)
        | StoreError::Corrupt(_)
        | StoreError::KeysUsed(_)
        | StoreError::Full(_)
        | StoreError::OutOfSpace(_) => retry_later_error(),
        StoreError::Conflict(_) => StanzaError::new(Condition::Conflict),
        StoreError::InDoubt(_) => in_doubt(),
    }
}

/// Returns whether RFC 6121 section 5.2.2 treats this message type as `normal`.
pub fn is_normal(type_: Type) -> bool {
    matches!(type_, Type::None | Type::Normal)
}
