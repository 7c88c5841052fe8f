//! Handles a database failover on a node: agrees with the other nodes on one database, drops caches
//! when commits may have been lost, and reports not ready while saving is impossible
//! (docs/development/design/failover.md).
//!
//! A physical copy that was started without a promotion has the lineage of its original, and looks
//! like a restart. A node therefore does not move to another host of the same timeline that lacks
//! one of its commits; readiness probes give an idle node a recent one.

use std::future::pending;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use cluster::{Entry, Presence, RESERVED_DOMAIN, SessionId};
use meerkat_base::future::Fut;
use meerkat_base::task::{NextStep, StepResult, Worker};
use meerkat_router::Router;
use meerkat_storage::{Failover, Lineage};
use tokio::sync::watch;
use tokio::time::{Instant, timeout};
use xmpp_core::{BareJid, Jid};

use super::Node;

/// Each node claims a resource of this JID, which puts its lineage into the Raft log
/// ([`Statement::resource`]).
static DATABASE: LazyLock<BareJid> =
    LazyLock::new(|| BareJid::new(Some("database"), RESERVED_DOMAIN).expect("a constant address"));
/// Interval at which the claims, which are in memory, are compared.
const COMPARE_EVERY: Duration = Duration::from_millis(200);
const CLAIM_LIMIT: Duration = Duration::from_secs(2);
/// Interval between probes of a healthy store. `RETRY_EVERY` applies while it cannot save.
const PROBE_EVERY: Duration = Duration::from_secs(5);
const RETRY_EVERY: Duration = Duration::from_millis(500);
/// Time without a database connection after which a node stops vouching for its lineage.
const DISCONNECTED: Duration = Duration::from_secs(10);
/// Time within which the other nodes notice a restart of their database.
const RESTART_NOTICE_DELAY: Duration = Duration::from_secs(3);

/// The content of a claim.
#[derive(Clone, Copy, PartialEq)]
enum Statement {
    /// The node has not compared its lineage with the others yet.
    Starting,
    Connected(Lineage),
    Disconnected(Lineage),
}

/// This node's claim.
struct Announcement {
    statement: Statement,
    address: Jid,
    session: SessionId,
}

impl Node {
    /// Starts the failover tasks. Does nothing if the store does not support failover.
    pub(super) fn follow_failovers(self: &Arc<Self>, generation: Option<watch::Receiver<u64>>) {
        if let Some(generation) = generation {
            let agreement = Agreement {
                own: None,
                is_starting: true,
                started: Instant::now(),
                last_connected: Instant::now(),
                changes: None,
            };
            let job = self.job("database agreement").every(COMPARE_EVERY);
            job.at_start().spawn_worker(&self.router, agreement);
            // It continues while the node drains, because the remaining sessions use the caches.
            let job = self.router.jobs().job("failover reload");
            let job = job.backoff(RETRY_EVERY, RETRY_EVERY);
            let is_new = false;
            job.spawn_worker(self, Reload { generation, is_new });
        }
    }

    /// Keeps the `store` condition of `/readyz` up to date.
    pub fn watch_store(self: &Arc<Self>) {
        let mut job = self.job("store health");
        if self.router.store().failover().is_some() {
            job = job.backoff(RETRY_EVERY, RETRY_EVERY);
        }
        job.every(PROBE_EVERY)
            .at_start()
            .spawn_worker(self, StoreProbe::default());
    }
}

/// Drops everything that the node has cached from an earlier generation of the database.
struct Reload {
    generation: watch::Receiver<u64>,
    /// False while a failed step is repeated.
    is_new: bool,
}

impl Worker<Node> for Reload {
    async fn until_triggered(&mut self) {
        if self.generation.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
        self.is_new = true;
    }

    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let is_new = std::mem::take(&mut self.is_new);
        if is_new {
            tracing::info!(
                "the database was restarted, promoted or restored: dropping cached data"
            );
            node.rooms.reload();
            node.rooms.pages.clear();
            node.pubsub.clear_caches();
        }
        // The mirrors must not wait for all sessions, and they retry by themselves.
        let mirrors = async { is_new && node.router.reload_mirrors().await.is_ok() };
        let (sessions, _) = tokio::join!(node.router.reload_after_rollback(), mirrors);
        sessions.inspect_err(
            |error| tracing::debug!(%error, "failed to reload after a database failover"),
        )?;
        Ok(NextStep::Regular)
    }
}

#[derive(Default)]
struct StoreProbe {
    has_failed: bool,
    /// Resolves when the result of the last probe may be outdated.
    changed: Option<Fut<'static, ()>>,
}

impl Worker<Node> for StoreProbe {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let store = node.router.store();
        self.changed = store.failover().map(Failover::health_changed);
        let health = store.health().await;
        let had_failed = std::mem::replace(&mut self.has_failed, health.is_err());
        health.inspect_err(|error| node.store_condition.bad(error.to_string()))?;
        node.store_condition.good();
        if had_failed {
            node.router.jobs().retry_failed();
        }
        Ok(NextStep::Regular)
    }

    async fn until_triggered(&mut self) {
        match self.changed.take() {
            Some(changed) => changed.await,
            None => pending().await,
        }
    }
}

/// Announces this node's lineage, and makes the store follow the newest one of the cluster
/// (delivery: one-database).
struct Agreement {
    own: Option<Announcement>,
    is_starting: bool,
    started: Instant,
    last_connected: Instant,
    /// The changes of the lineage since the last comparison.
    changes: Option<watch::Receiver<Lineage>>,
}

impl Worker<Router> for Agreement {
    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        Ok(self.compare(router).await)
    }

    async fn until_triggered(&mut self) {
        match &mut self.changes {
            Some(changes) => _ = changes.changed().await,
            None => pending().await,
        }
    }
}

impl Agreement {
    async fn compare(&mut self, router: &Router) -> NextStep {
        let (cluster, Some(failover)) = (router.cluster(), router.store().failover()) else {
            return NextStep::Never;
        };
        let claims = cluster.find(&DATABASE);
        let statements = || claims.iter().filter_map(Statement::of);
        if let Some(newest) = Lineage::newest(statements().filter_map(Statement::lineage)) {
            failover.require(newest);
        }
        let changes = self.changes.insert(failover.lineage());
        let lineage = *changes.borrow_and_update();
        // A table that contains this node's claim also contains all earlier claims.
        let claimed = self
            .own
            .as_ref()
            .filter(|own| claims.iter().any(|claim| claim.session == own.session));
        let claimed = claimed.map(|own| own.statement);
        if self.is_starting && claimed.is_some() {
            self.is_starting = is_contested(lineage, statements().collect());
            failover
                .set_contested(self.is_starting && self.started.elapsed() > RESTART_NOTICE_DELAY);
        }
        let is_up = cluster.hears_leader() && cluster.nodes().contains(&router.node());
        if claimed.and_then(Statement::lineage).is_some() {
            router.set_database_agreed(true);
            self.is_starting = false;
        }
        if failover.is_connected() {
            self.last_connected = Instant::now();
        }
        let statement = match () {
            _ if self.is_starting => Statement::Starting,
            _ if self.last_connected.elapsed() > DISCONNECTED => Statement::Disconnected(lineage),
            _ => Statement::Connected(lineage),
        };
        if claimed != Some(statement) && is_up {
            let announced = timeout(CLAIM_LIMIT, announce(router, &mut self.own, statement)).await;
            if announced == Ok(true) {
                tokio::task::yield_now().await;
                return NextStep::After(Duration::ZERO);
            }
        }
        NextStep::Regular
    }
}

/// Returns whether other nodes are still connected to the previous generation. A starting node
/// cannot distinguish a restarted database from a physical copy, but running nodes can: after a
/// restart they announce the new generation too, whereas with a copy they stay connected to the old
/// one.
fn is_contested(own: Lineage, statements: Vec<Statement>) -> bool {
    let is_older = |statement: &Statement| matches!(statement, Statement::Connected(other) if own.is_restart_of(other));
    statements.iter().any(is_older)
        && !statements
            .iter()
            .any(|statement| statement.lineage() == Some(own))
}

/// Claims the statement, and then withdraws this node's other claims. Returns whether the table has
/// the claim.
async fn announce(router: &Router, own: &mut Option<Announcement>, statement: Statement) -> bool {
    let cluster = router.cluster();
    own.take_if(|own| own.statement != statement);
    let own = own.get_or_insert_with(|| {
        let session = cluster.next_session();
        let address = DATABASE
            .with_resource(&statement.resource(session))
            .expect("numbers form a valid resource");
        Announcement {
            statement,
            address,
            session,
        }
    });
    if cluster
        .claim(&own.address, own.session, Presence::None)
        .await
        != Ok(true)
    {
        return false;
    }
    let claims = cluster.find(&DATABASE);
    for old in claims
        .iter()
        .filter(|claim| claim.session.node == router.node() && claim.session != own.session)
    {
        // A leftover claim is harmless, because a newer lineage outranks it.
        let _ = cluster.close(&old.jid, old.session).await;
    }
    claims.iter().any(|claim| claim.session == own.session)
}

impl Statement {
    fn of(claim: &Entry) -> Option<Statement> {
        let resource = claim.jid.resource()?;
        let lineage = resource.split(' ').next()?.parse().ok()?;
        let is_connected = !resource.ends_with(" disconnected");
        Some(if is_connected {
            Statement::Connected(lineage)
        } else {
            Statement::Disconnected(lineage)
        })
    }

    fn resource(self, session: SessionId) -> String {
        let unique = format!("{} {}", session.node.0, session.number);
        match self {
            Statement::Starting => format!("starting {unique}"),
            Statement::Connected(lineage) => format!("{lineage} {unique}"),
            Statement::Disconnected(lineage) => format!("{lineage} {unique} disconnected"),
        }
    }

    fn lineage(self) -> Option<Lineage> {
        match self {
            Statement::Starting => None,
            Statement::Connected(lineage) | Statement::Disconnected(lineage) => Some(lineage),
        }
    }
}
