//! The rules for reading a [`Mirror`](super::Mirror), which are the same for all shared data.
//!
//! | A node can miss a change because | It catches up by |
//! |---|---|
//! | An announcement does not reach it | The sender's repetition of the announcement |
//! | It was declared down | [`Router::reload_mirrors`], at its return |
//! | A failover has replaced the database | [`Router::reload_mirrors`], at the new generation |
//! | Its read fails | Its own retries |
//! | The sender crashes before the announcement | Its poll |

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use meerkat_base::task::{NextStep, StepResult};
use meerkat_storage::{StoreError, StoreFut};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::Router;
use crate::peers::{NodeCommand, PeerReply, encode_command};

const POLL_INTERVAL: Duration = Duration::from_mins(1);
const RETRY_DELAY: Duration = Duration::from_millis(250);
/// The limit of the delay between failed reads, and of the wait for a repeated announcement. It
/// keeps a copy current within 5 s after the store or a link returns.
const RETRY_LIMIT: Duration = Duration::from_secs(2);

/// Reads a copy and replaces it.
pub(super) type Read = Box<dyn Fn(Arc<Router>, Value) -> StoreFut<'static, ()> + Send + Sync>;

/// The refreshers of a node's mirrors, and whether each is required.
#[derive(Default)]
pub(crate) struct Refreshers(Mutex<Vec<(Weak<Refresher>, bool)>>);

/// The part of a mirror that does not depend on the type of its copy.
pub(super) struct Refresher {
    pub(super) command: &'static str,
    timeout: Duration,
    started: OnceLock<(Weak<Router>, Read)>,
    /// See [`MirrorSource::HAS_RIGHTS`](super::MirrorSource::HAS_RIGHTS).
    has_rights: AtomicBool,
    /// Orders the requests for reads and the reads. A simulated clock gives them the same time.
    sequence: AtomicU64,
    /// Held during a read, so that the copy never goes back.
    reads: tokio::sync::Mutex<Reads>,
    /// The start of the last complete read, or `None` if the copy is known to be outdated.
    read_at: Mutex<Option<Instant>>,
    /// The nodes that have not replied to an announcement, with its time.
    unreached: Mutex<BTreeMap<NodeId, Instant>>,
    has_work: Arc<Notify>,
}

/// The last reads, by their sequence numbers.
#[derive(Default)]
struct Reads {
    /// The start of the last complete read.
    began: u64,
    /// The end of the last failed read.
    failure: Option<(u64, StoreError)>,
}

impl Router {
    /// Reads all mirrors of this node, because they may be outdated. A mirror whose read fails
    /// retries by itself. Returns only the errors of required mirrors.
    pub async fn reload_mirrors(&self) -> Result<(), StoreError> {
        let all = self.refreshers.0.lock().clone();
        let reload = |(refresher, is_required): (Weak<Refresher>, bool)| async move {
            let error = refresher.upgrade()?.reload(Value::Null).await.err();
            error.filter(|_| is_required)
        };
        let errors = join_all(all.into_iter().map(reload)).await;
        errors.into_iter().flatten().next().map_or(Ok(()), Err)
    }

    /// Reads the mirrors with rights whose last read began before `time`.
    pub(crate) async fn reload_rights_read_before(&self, time: Instant) -> Result<(), StoreError> {
        let is_outdated = |it: &Arc<Refresher>| {
            it.has_rights.load(Ordering::Relaxed) && *it.read_at.lock() < Some(time)
        };
        let all = self.refreshers.0.lock().clone();
        for (refresher, _) in all {
            if let Some(refresher) = refresher.upgrade().filter(is_outdated) {
                refresher.load().await?;
            }
        }
        Ok(())
    }
}

impl Refresher {
    pub(super) fn new(command: &'static str, timeout: Duration) -> Refresher {
        Refresher {
            command,
            timeout,
            started: OnceLock::new(),
            has_rights: AtomicBool::new(false),
            sequence: AtomicU64::new(1),
            reads: Default::default(),
            read_at: Default::default(),
            unreached: Default::default(),
            has_work: Arc::default(),
        }
    }

    pub(super) fn start(
        self: &Arc<Self>,
        router: &Arc<Router>,
        is_required: bool,
        has_rights: bool,
        read: Read,
    ) {
        self.has_rights.store(has_rights, Ordering::Relaxed);
        let _ = self.started.set((Arc::downgrade(router), read));
        router
            .refreshers
            .0
            .lock()
            .push((Arc::downgrade(self), is_required));
        NodeCommand::<Value, bool>::new(self.command).handle(
            router,
            self,
            |this, _, change| async move { this.reload(change).await.is_ok() },
        );
        (router.jobs().job("shared data").every(POLL_INTERVAL))
            .on(&self.has_work)
            .backoff(RETRY_DELAY, RETRY_LIMIT)
            .spawn(self, Refresher::catch_up);
    }

    pub(super) fn age(&self) -> Option<Duration> {
        self.read_at.lock().map(|time| time.elapsed())
    }

    pub(super) fn load(&self) -> StoreFut<'_, ()> {
        Box::pin(async move {
            let requested = self.next_number();
            let mut reads = self.reads.lock().await;
            self.read(&mut reads, requested, Value::Null).await
        })
    }

    pub(super) fn announce(&self, command: String) -> Fut<'_, Vec<NodeId>> {
        Box::pin(async move {
            let Some(router) = self.router() else {
                return Vec::new();
            };
            let peers = router.peers();
            let nodes = peers.command_recipients();
            let send = |node: &NodeId| peers.send_command(*node, command.clone(), self.timeout);
            let replies = join_all(nodes.iter().map(send)).await;
            let mut late = Vec::new();
            for (node, reply) in nodes.into_iter().zip(replies) {
                if reply.is_none() {
                    self.unreached.lock().insert(node, Instant::now());
                    self.has_work.notify_one();
                }
                if !matches!(reply, Some(PeerReply::Command(result)) if result == "true") {
                    late.push(node);
                }
            }
            if self.has_rights.load(Ordering::Relaxed) {
                peers.end_leases_of(&late).await;
            }
            late
        })
    }

    /// Reads a change that the copy lacks, and leaves it to the job after a failure.
    async fn reload(&self, change: Value) -> Result<(), StoreError> {
        let requested = self.next_number();
        let mut reads = self.reads.lock().await;
        let result = self.read(&mut reads, requested, change).await;
        if result.is_err() {
            *self.read_at.lock() = None;
            self.has_work.notify_one();
        }
        result
    }

    /// Requests that have waited for the same read share its result. Otherwise their delays would
    /// add up while the store times out.
    async fn read(
        &self,
        reads: &mut Reads,
        requested: u64,
        change: Value,
    ) -> Result<(), StoreError> {
        if reads.began > requested {
            return Ok(());
        }
        if let Some((_, error)) = reads.failure.as_ref().filter(|it| it.0 > requested) {
            return Err(error.clone());
        }
        let (Some(router), Some((_, read))) = (self.router(), self.started.get()) else {
            return Err(StoreError::server_stopped());
        };
        let (began, time, is_complete) = (self.next_number(), Instant::now(), change.is_null());
        if let Err(error) = read(router, change).await {
            reads.failure = Some((self.next_number(), error.clone()));
            return Err(error);
        }
        if is_complete {
            reads.began = began;
            *self.read_at.lock() = Some(time);
        }
        Ok(())
    }

    async fn catch_up(self: Arc<Self>) -> StepResult {
        let (polled, ()) = tokio::join!(self.poll(), self.repeat_announcement());
        let mirror = self.command;
        polled
            .inspect_err(|error| tracing::debug!(mirror, %error, "failed to read shared data"))?;
        let is_announced = self.unreached.lock().is_empty();
        let age = self.age().filter(|_| is_announced);
        let next_poll = age.map_or(Duration::ZERO, |age| POLL_INTERVAL.saturating_sub(age));
        Ok(NextStep::After(next_poll.max(RETRY_DELAY)))
    }

    async fn poll(&self) -> Result<(), StoreError> {
        match self.age() {
            Some(age) if age < POLL_INTERVAL => Ok(()),
            _ => self.load().await,
        }
    }

    /// Stops for a node that is down, which reloads at its return, or that has polled since.
    async fn repeat_announcement(&self) {
        let Some(router) = self.router() else { return };
        let up = router.cluster().nodes();
        let mut unreached = std::mem::take(&mut *self.unreached.lock());
        unreached.retain(|node, time| up.contains(node) && time.elapsed() < POLL_INTERVAL);
        let (peers, command) = (router.peers(), encode_command(self.command, &()));
        let send = |node: &NodeId| peers.send_command(*node, command.clone(), RETRY_LIMIT);
        let replies = join_all(unreached.keys().map(send)).await;
        for ((node, time), reply) in unreached.into_iter().zip(replies) {
            if reply.is_none() {
                self.unreached.lock().entry(node).or_insert(time);
            }
        }
    }

    fn next_number(&self) -> u64 {
        self.sequence.fetch_add(1, Ordering::SeqCst)
    }

    fn router(&self) -> Option<Arc<Router>> {
        self.started.get()?.0.upgrade()
    }
}
