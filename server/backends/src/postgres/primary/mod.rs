//! Tracks the primary that this node uses, across failovers and broken connections
//! (docs/development/design/failover.md).
//!
//! One task per host in the URL (`monitor`) keeps a connection to that host and decides which host
//! is the *target*. All other connections go to the target and belong to an *epoch*. When the epoch
//! ends they are dropped, even during a statement. While there is no target, callers get an error
//! immediately. `moved_name` handles a host whose new connections lead to another server.

pub mod history;
mod monitor;
mod moved_name;
mod selection;
mod stalls;
mod state_file;

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_base::task::{JobRunner, Task};
use meerkat_storage::{Failover, Lineage, StoreError};
use parking_lot::Mutex;
use sqlx::postgres::PgConnection;
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::Options;
use super::connect::{self, OpenError, Server, Session};
use history::{Commit, LastCommits};
use stalls::{STALL, Stalls};
pub use state_file::State;

/// The interval at which a running statement checks that its connection is still valid.
const CHECK_EVERY: Duration = Duration::from_millis(250);
/// The number of consecutive connection failures after which the target counts as unreachable. A
/// few terminated backends are not an outage.
const ATTEMPTS: u32 = 8;
/// The pause before the one retry when the database has no free connection. A name check of any
/// node may hold the last one for a moment.
const BUSY_PAUSE: Duration = Duration::from_millis(100);
/// When a connection outside the pool takes this long to open, the pool closes one of its own, and
/// another at this interval. A pooler may have no other place.
const MAKE_ROOM_AFTER: Duration = Duration::from_millis(400);

pub struct Primary {
    pub options: Arc<Options>,
    status: watch::Sender<Status>,
    /// Only changed while `commits` is locked, so that no commit is recorded for an epoch that has
    /// ended.
    epoch: AtomicU64,
    commits: Mutex<LastCommits>,
    lineage: watch::Sender<Lineage>,
    /// The lineage of the newest primary that any connection has found. It is ahead of `lineage`
    /// until that primary is the target, and keeps a failed switch from leading back to the old one.
    successor: Mutex<Option<Lineage>>,
    generation: watch::Sender<u64>,
    /// The target's clock in milliseconds since the Unix epoch, and when it was queried.
    clock: Mutex<(i64, Instant)>,
    /// The host of the latest target.
    last_host: Mutex<Option<usize>>,
    /// Held by the monitor that changes the target. Contains the reason why each host was last
    /// rejected.
    selecting: tokio::sync::Mutex<Vec<Option<selection::Rejection>>>,
    stalls: Stalls,
    /// Makes the monitors poll immediately.
    poll_now: Notify,
    /// Makes the pool close a connection.
    connection_wanted: Notify,
    /// Passes a session with an acceptable primary to the monitor of each host.
    offers: Vec<mpsc::Sender<Box<Session>>>,
}

#[derive(Clone, PartialEq)]
struct Status {
    target: TargetState,
    /// The target has not responded to its monitor for some time.
    is_silent: bool,
    /// The writer has been waiting for one commit for some time.
    is_commit_overdue: bool,
    /// The writer's last commit failed.
    has_commit_failed: bool,
    /// See [`Failover::set_contested`].
    is_contested: bool,
}

#[derive(Clone, PartialEq)]
enum TargetState {
    Up(Target),
    /// A new target is being checked, which takes a few statements.
    Switching,
    Down(StoreError),
}

#[derive(Clone, Copy, PartialEq)]
struct Target {
    host: usize,
    server: Server,
    is_read_only: bool,
    epoch: u64,
}

/// The server's end of a connection to the target.
#[derive(Debug, Clone, Copy)]
pub struct Backend {
    pid: i32,
    epoch: u64,
}

/// The monitor tasks, which stop when this is dropped.
#[derive(Default)]
pub struct Monitors {
    tasks: JoinSet<()>,
    jobs: JobRunner,
}

impl Monitors {
    pub async fn shutdown(&mut self) {
        self.jobs.shut_down().await;
        self.tasks.shutdown().await;
    }
}

impl Primary {
    /// Selects the first target and starts the monitors. `session` is connected to a primary with
    /// the current schema, and `state` is this node's saved state.
    pub async fn start(
        options: Arc<Options>,
        state: State,
        mut session: Session,
    ) -> Result<(Arc<Primary>, Monitors), OpenError> {
        let status = Status {
            target: TargetState::Switching,
            is_silent: false,
            is_commit_overdue: false,
            has_commit_failed: false,
            is_contested: false,
        };
        let (offers, receivers): (Vec<_>, Vec<_>) = options
            .hosts
            .iter()
            .map(|_| mpsc::channel::<Box<Session>>(1))
            .unzip();
        let primary = Arc::new(Primary {
            status: watch::Sender::new(status),
            epoch: AtomicU64::new(0),
            commits: Mutex::new(state.commits),
            lineage: watch::Sender::new(state.lineage),
            successor: Mutex::default(),
            generation: watch::Sender::new(state.lineage.generation),
            clock: Mutex::new((0, Instant::now())),
            last_host: Mutex::default(),
            selecting: tokio::sync::Mutex::new(vec![None; options.hosts.len()]),
            stalls: Stalls::default(),
            poll_now: Notify::new(),
            connection_wanted: Notify::new(),
            offers,
            options,
        });
        primary.select_first(&mut session).await?;
        let first = session.host;
        let mut session = Some(session);
        let mut monitors = Monitors::default();
        for (host, offers) in receivers.into_iter().enumerate() {
            let session = session.take_if(|_| host == first);
            Task::job("database monitor").spawn_in(
                &mut monitors.tasks,
                monitor::run(primary.clone(), host, session, offers),
            );
            primary.check_name(monitors.jobs.job("database name check"), host);
        }
        primary.save_state_regularly(monitors.jobs.job("database state file"));
        Ok((primary, monitors))
    }

    /// Opens a new connection to the target, at the expense of the pool if necessary.
    pub async fn connect(&self) -> Result<(PgConnection, Backend), OpenError> {
        let mut connecting = std::pin::pin!(self.connect_for_pool());
        loop {
            match timeout(MAKE_ROOM_AFTER, &mut connecting).await {
                Ok(outcome) => return outcome,
                Err(_) => self.connection_wanted.notify_waiters(),
            }
        }
    }

    pub async fn until_connection_is_wanted(&self) {
        self.connection_wanted.notified().await;
    }

    pub async fn connect_for_pool(&self) -> Result<(PgConnection, Backend), OpenError> {
        let mut attempts = ATTEMPTS;
        let mut was_busy = false;
        loop {
            let target = self.target().await.map_err(OpenError::Unavailable)?;
            let began = Instant::now();
            let failure = tokio::select! {
                opened = connect::open(&self.options, target.host) => match opened {
                    Ok(session) if session.server.is_some_and(|server| server.is_same_run(&target.server)) => {
                        return Ok((session.connection, Backend { pid: session.pid, epoch: target.epoch }));
                    }
                    Ok(session) => {
                        let refusal = Box::pin(self.consider(session)).await.err();
                        OpenError::Unavailable(refusal.unwrap_or_else(|| self.changed_primary()))
                    }
                    Err(failure) => failure,
                },
                () = self.until_epoch_ends(target.epoch) => OpenError::Unavailable(self.changed_primary()),
            };
            if matches!(failure, OpenError::Busy(_)) && !was_busy {
                was_busy = true;
                sleep(BUSY_PAUSE).await;
                continue;
            }
            self.poll_now.notify_waiters();
            attempts -= 1;
            // Retry if the connection was terminated immediately, or if a failover has completed.
            let may_succeed =
                began.elapsed() < Duration::from_secs(1) || self.epoch() != target.epoch;
            if attempts == 0 || !may_succeed || !failure.is_unavailable() {
                return Err(failure);
            }
        }
    }

    /// Runs statements on a connection to the target. Fails as a lost connection does if they take
    /// longer than `limit`, if the connection turns out to be half-open, or if its epoch ends.
    pub async fn supervise<T>(
        &self,
        backend: Backend,
        limit: Duration,
        statements: impl Future<Output = Result<T, sqlx::Error>>,
    ) -> Result<T, sqlx::Error> {
        let watchdog = async {
            let began = Instant::now();
            let mut report = None;
            loop {
                sleep(CHECK_EVERY).await;
                if !self.is_current(backend) {
                    return epoch_ended();
                }
                if began.elapsed() > limit + connect::GRACE {
                    return io::Error::from(io::ErrorKind::TimedOut).into();
                }
                if began.elapsed() > STALL {
                    if report
                        .get_or_insert_with(|| self.stalls.report(backend.pid))
                        .is_broken()
                    {
                        return io::Error::new(
                            io::ErrorKind::TimedOut,
                            "the connection is half-open",
                        )
                        .into();
                    }
                    self.poll_now.notify_waiters();
                }
            }
        };
        tokio::select! {
            biased;
            outcome = statements => match outcome {
                // A replaced primary still answers, but its rows, leases and locks no longer count.
                Ok(_) if !self.is_current(backend) => Err(epoch_ended()),
                outcome => outcome,
            },
            error = watchdog => Err(error),
        }
    }

    pub fn is_current(&self, backend: Backend) -> bool {
        backend.epoch == self.epoch()
    }

    /// Records a commit. Call this before acknowledging it. Fails like a lost connection if the
    /// node has left that primary meanwhile, because the commit counts only if the new primary has
    /// it.
    pub fn record_commit(&self, backend: Backend, commit: Commit) -> Result<(), sqlx::Error> {
        let mut commits = self.commits.lock();
        if !self.is_current(backend) {
            return Err(epoch_ended());
        }
        commits.record(commit);
        Ok(())
    }

    pub fn record_probe(&self, commit: Commit) {
        self.commits.lock().record_probe(commit);
    }

    /// Triggers a poll, because a lost connection may mean that the target is down.
    pub fn report_lost_connection(&self) {
        self.poll_now.notify_waiters();
    }

    /// Fails if there is no target, or if it is read-only or contested.
    pub async fn check_writable(&self) -> Result<(), StoreError> {
        if self.status.borrow().is_contested {
            return Err(self.contested());
        }
        if self.target().await?.is_read_only {
            Err(connect::read_only(&self.options.context))
        } else {
            Ok(())
        }
    }

    /// Returns whether there is a target, and it answers its monitor.
    pub fn is_responsive(&self) -> bool {
        self.current_target().is_some() && !self.status.borrow().is_silent
    }

    pub fn is_read_only(&self) -> bool {
        matches!(
            self.status.borrow().target,
            TargetState::Up(Target {
                is_read_only: true,
                ..
            })
        )
    }

    /// Estimates the target's time in milliseconds since the Unix epoch. The estimate is never too
    /// early.
    pub fn database_time(&self) -> i64 {
        let (time, queried) = *self.clock.lock();
        time + queried.elapsed().as_millis() as i64
    }

    pub fn set_commit_overdue(&self, is_overdue: bool) {
        self.update(|status| status.is_commit_overdue = is_overdue);
    }

    pub fn set_commit_failed(&self, has_failed: bool) {
        self.update(|status| status.has_commit_failed = has_failed);
    }

    /// Resolves as soon as the target is silent or a commit is overdue.
    pub async fn until_unresponsive(&self) -> StoreError {
        let mut status = self.status.subscribe();
        let status = status
            .wait_for(|status| status.is_silent || status.is_commit_overdue)
            .await;
        let place = &self.options.context.place;
        StoreError::Unavailable(if status.is_ok_and(|status| status.is_silent) {
            format!("{place} does not respond")
        } else {
            format!(
                "{place} does not complete a commit: check its locks and its synchronous standbys"
            )
        })
    }

    async fn target(&self) -> Result<Target, StoreError> {
        if let TargetState::Up(target) = self.status.borrow().target {
            return Ok(target);
        }
        let mut status = self.status.subscribe();
        let limit = self.options.connect_timeout;
        let _ = timeout(
            limit,
            status.wait_for(|status| status.target != TargetState::Switching),
        )
        .await;
        match &self.status.borrow().target {
            TargetState::Up(target) => Ok(*target),
            TargetState::Down(error) => Err(error.clone()),
            TargetState::Switching => Err(connect::no_answer(&self.options.context, limit)),
        }
    }

    fn current_target(&self) -> Option<Target> {
        if let TargetState::Up(target) = self.status.borrow().target {
            Some(target)
        } else {
            None
        }
    }

    fn epoch(&self) -> u64 {
        self.epoch.load(Ordering::SeqCst)
    }

    /// Invalidates all connections to the target.
    fn end_epoch(&self, next: TargetState) {
        let _commits = self.commits.lock();
        self.epoch.fetch_add(1, Ordering::SeqCst);
        self.update(|status| (status.target, status.is_silent) = (next, false));
    }

    async fn until_epoch_ends(&self, epoch: u64) {
        let _ = self
            .status
            .subscribe()
            .wait_for(|_| self.epoch() != epoch)
            .await;
    }

    fn update(&self, change: impl FnOnce(&mut Status)) {
        self.status.send_if_modified(|status| {
            let before = status.clone();
            change(status);
            *status != before
        });
    }

    fn contested(&self) -> StoreError {
        StoreError::Unavailable(format!(
            "{} may be a copy: other nodes are still connected to its original. If this lasts, correct the URL and \
             delete database.json in this node's data directory",
            self.options.context.place
        ))
    }

    fn changed_primary(&self) -> StoreError {
        StoreError::Unavailable(format!(
            "{} is failing over or restarting",
            self.options.context.place
        ))
    }
}

impl Failover for Primary {
    fn lineage(&self) -> watch::Receiver<Lineage> {
        self.lineage.subscribe()
    }

    fn require(&self, lineage: Lineage) {
        self.lineage.send_if_modified(|known| {
            if known.continues(&lineage).is_ok() {
                return false;
            }
            *known = lineage;
            // The monitors find the host that has this lineage, if this node can reach it.
            if self.current_target().is_some() {
                self.end_epoch(TargetState::Switching);
            }
            self.poll_now.notify_waiters();
            true
        });
    }

    fn is_connected(&self) -> bool {
        self.current_target().is_some()
    }

    fn set_contested(&self, is_contested: bool) {
        if is_contested && !self.status.borrow().is_contested {
            tracing::warn!(error = %self.contested(), "refused a database host");
        }
        self.update(|status| status.is_contested = is_contested);
    }

    fn generation(&self) -> watch::Receiver<u64> {
        self.generation.subscribe()
    }

    fn health_changed(&self) -> Fut<'static, ()> {
        let mut status = self.status.subscribe();
        Box::pin(async move {
            if status.changed().await.is_err() {
                std::future::pending().await
            }
        })
    }
}

fn epoch_ended() -> sqlx::Error {
    io::Error::new(
        io::ErrorKind::ConnectionAborted,
        "the primary is unreachable or was replaced",
    )
    .into()
}
