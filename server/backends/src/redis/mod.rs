//! The cache that nodes share: a single Redis server, a primary discovered through Sentinel, or a
//! Redis Cluster (version 7 or later).
//!
//! Every request is limited by `timeout_ms`. After a few consecutive timeouts, or when the
//! connection breaks, Redis is bypassed. A ping every 100 ms detects when it has recovered.

pub mod diagnose;
mod error;
mod link;
mod options;
mod scripts;
mod sentinel;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use arc_swap::ArcSwapOption;
use bytes::Bytes;
use meerkat_base::task::{JobRunner, NextStep, StepResult, Worker};
use meerkat_storage::cache::{
    Attempt, Cache, CacheAction, CacheError, CacheFut, CacheIdentity, CacheOutcome, FailureCounter,
    FailureCounts, Lookup, Token,
};
use meerkat_storage::{Operation, StoreObserver, observe};
use redis::aio::MultiplexedConnection;
use redis::{FromRedisValue, RedisError, Script, ScriptInvocation, Value, cmd, pipe};
use tokio::sync::Notify;
use tokio::time::Instant;

use link::Link;
pub use options::Options;
use sentinel::Sentinels;

const PING_EVERY: Duration = Duration::from_millis(100);
/// The interval at which the Sentinels are queried for a new primary.
const FOLLOW_EVERY: Duration = Duration::from_secs(1);
/// The longest delay between connection attempts. The first is half of `PING_EVERY`.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(1);
/// The number of consecutive timeouts after which Redis is bypassed.
const MAX_TIMEOUTS: u32 = 3;
/// The time after which an unresponsive connection is replaced.
const MAX_SILENCE: Duration = Duration::from_secs(5);
/// The lifetime of a version for which no value has been stored yet.
const ABSENT_LIFETIME: Duration = Duration::from_secs(10);
/// The number of keys per batch when clearing the cache.
const CLEAR_BATCH_SIZE: usize = 500;

/// The shared cache backed by Redis. Requests fail immediately while it is unavailable.
pub struct Redis {
    options: Options,
    scripts: Scripts,
    link: ArcSwapOption<Link>,
    /// Redis was slow, and is bypassed until a ping succeeds.
    is_bypassed: AtomicBool,
    timeouts: AtomicU32,
    /// Notified when the connection is dropped.
    lost: Arc<Notify>,
    jobs: JobRunner,
}

struct Scripts {
    look: Script,
    put: Script,
    begin: Script,
    end: Script,
    failures: Script,
}

impl Redis {
    /// Connects in the background, and again whenever the connection breaks.
    pub fn open(options: Options) -> Arc<Redis> {
        let scripts = Scripts {
            look: Script::new(scripts::LOOK),
            put: Script::new(scripts::PUT),
            begin: Script::new(scripts::BEGIN),
            end: Script::new(scripts::END),
            failures: Script::new(scripts::FAILURES),
        };
        let redis = Arc::new(Redis {
            options,
            scripts,
            link: ArcSwapOption::empty(),
            is_bypassed: AtomicBool::new(false),
            timeouts: AtomicU32::new(0),
            lost: Arc::default(),
            jobs: JobRunner::default(),
        });
        let connection = redis
            .jobs
            .job("Redis connection")
            .at_start()
            .every(PING_EVERY)
            .on(&redis.lost);
        connection
            .backoff(PING_EVERY / 2, MAX_RETRY_DELAY)
            .spawn_worker(&redis, Connector::default());
        if let Some(sentinels) = Sentinels::of(&redis.options) {
            let follower = PrimaryFollower {
                sentinels,
                is_failing: false,
            };
            let job = redis.jobs.job("Redis Sentinel").every(FOLLOW_EVERY);
            job.spawn_worker(&redis, follower);
        }
        redis
    }

    /// Describes the server for log messages.
    fn place(&self) -> String {
        format!("Redis at {} (storage.redis.url)", self.options.place())
    }

    fn account_key(&self, key: &str) -> String {
        format!("{}a:{key}", self.options.prefix)
    }

    /// Returns the connections, if Redis is usable. If `of` is given, the cache must have that
    /// identity.
    fn link(&self, of: Option<CacheIdentity>) -> Result<Arc<Link>, CacheError> {
        if self.is_bypassed.load(Ordering::Relaxed) {
            return Err(CacheError::Unavailable);
        }
        let link = self.link.load_full().ok_or(CacheError::Unavailable)?;
        if of.is_some_and(|of| of != link.identity) {
            Err(CacheError::Unavailable)
        } else {
            Ok(link)
        }
    }

    /// Runs a script on the server that holds the key.
    async fn run_script<T: FromRedisValue>(
        &self,
        of: Option<CacheIdentity>,
        key: &str,
        script: &ScriptInvocation<'_>,
    ) -> Result<T, CacheError> {
        let link = self.link(of)?;
        let mut server = link.server(key).ok_or(CacheError::Unavailable)?;
        match tokio::time::timeout(self.options.timeout, script.invoke_async(&mut server)).await {
            Ok(Ok(answer)) => {
                self.timeouts.store(0, Ordering::Relaxed);
                Ok(answer)
            }
            Ok(Err(error)) => Err(self.failed(&link, &error)),
            Err(_) => {
                if self.timeouts.fetch_add(1, Ordering::Relaxed) + 1 >= MAX_TIMEOUTS {
                    self.bypass();
                }
                Err(CacheError::Timeout)
            }
        }
    }

    fn bypass(&self) {
        if !self.is_bypassed.swap(true, Ordering::Relaxed) {
            tracing::warn!("{} is slow: falling back to the database", self.place());
        }
    }

    /// Converts an error, and drops the connection if it is broken or leads to the wrong server.
    fn failed(&self, link: &Arc<Link>, error: &RedisError) -> CacheError {
        use redis::{ErrorKind, ServerErrorKind};
        let moved = matches!(
            error.kind(),
            ErrorKind::Server(
                ServerErrorKind::Moved
                    | ServerErrorKind::Ask
                    | ServerErrorKind::ReadOnly
                    | ServerErrorKind::ClusterDown
                    | ServerErrorKind::MasterDown
            )
        );
        if moved
            || error.is_io_error()
            || error.is_connection_dropped()
            || error.is_unrecoverable_error()
        {
            self.disconnect(link, &error.to_string());
        }
        CacheError::Failed(error.to_string())
    }

    fn disconnect(&self, link: &Arc<Link>, why: &str) {
        let current = self.link.load_full();
        if current.is_some_and(|current| Arc::ptr_eq(&current, link)) {
            self.link.store(None);
            tracing::warn!(
                "{} is unavailable: {why}; falling back to the database",
                self.place()
            );
            self.lost.notify_one();
        }
    }

    fn watched<'a, T: Send + 'a>(
        &'a self,
        action: CacheAction,
        outcome: fn(&T) -> CacheOutcome,
        asked: impl Future<Output = Result<T, CacheError>> + Send + 'a,
    ) -> CacheFut<'a, T> {
        Box::pin(async move {
            let began = Instant::now();
            let result = asked.await;
            let outcome = result
                .as_ref()
                .map_or_else(|_| CacheOutcome::of(&result), outcome);
            self.options.watch.record(action, outcome);
            // No request is sent while Redis is unavailable.
            if outcome != CacheOutcome::Away {
                self.options.watch.operation_finished(
                    operation(action),
                    began.elapsed(),
                    result.is_ok(),
                );
            }
            result
        })
    }
}

impl Cache for Redis {
    fn identity(&self) -> Option<CacheIdentity> {
        self.link(None).ok().map(|link| link.identity)
    }

    fn lookup<'a>(
        &'a self,
        of: CacheIdentity,
        epoch: Token,
        key: &'a str,
        known: Option<Token>,
    ) -> CacheFut<'a, Lookup> {
        let outcome = |look: &Lookup| match look {
            Lookup::Unchanged | Lookup::Value(..) => CacheOutcome::Hit,
            Lookup::Absent(_) | Lookup::Changing => CacheOutcome::Miss,
        };
        self.watched(CacheAction::Look, outcome, async move {
            let key = self.account_key(key);
            let mut script = self.scripts.look.key(&key);
            script
                .arg(hex_token(epoch))
                .arg(known.map_or_default(hex_token))
                .arg(hex_token(Token(rand::random())));
            script.arg(millis(ABSENT_LIFETIME));
            let answer: Value = self.run_script(Some(of), &key, &script).await?;
            parse_look(answer).ok_or_else(|| CacheError::Failed("invalid reply".to_owned()))
        })
    }

    fn put<'a>(
        &'a self,
        of: CacheIdentity,
        epoch: Token,
        key: &'a str,
        token: Token,
        value: Option<Bytes>,
        lifetime: Duration,
    ) -> CacheFut<'a, ()> {
        self.watched(CacheAction::Put, done, async move {
            let key = self.account_key(key);
            let mut script = self.scripts.put.key(&key);
            script
                .arg(hex_token(epoch))
                .arg(hex_token(token))
                .arg(millis(lifetime));
            if let Some(value) = &value {
                script.arg(value.as_ref());
            }
            self.run_script::<Value>(Some(of), &key, &script)
                .await
                .map(drop)
        })
    }

    fn begin_change<'a>(
        &'a self,
        of: CacheIdentity,
        key: &'a str,
        change: Token,
        lifetime: Duration,
    ) -> CacheFut<'a, ()> {
        self.watched(CacheAction::Begin, done, async move {
            let key = self.account_key(key);
            let mut script = self.scripts.begin.key(&key);
            script.arg(hex_token(change)).arg(millis(lifetime));
            self.run_script::<Value>(Some(of), &key, &script)
                .await
                .map(drop)
        })
    }

    fn end_change<'a>(
        &'a self,
        of: CacheIdentity,
        key: &'a str,
        change: Token,
    ) -> CacheFut<'a, ()> {
        self.watched(CacheAction::End, done, async move {
            let key = self.account_key(key);
            let mut script = self.scripts.end.key(&key);
            script.arg(hex_token(change));
            self.run_script::<Value>(Some(of), &key, &script)
                .await
                .map(drop)
        })
    }

    fn clear<'a>(&'a self, of: CacheIdentity) -> CacheFut<'a, ()> {
        self.watched(CacheAction::Clear, done, async move {
            let link = self.link(Some(of))?;
            for server in &link.servers {
                let cleared = clear(server.clone(), &self.options.prefix).await;
                cleared.map_err(|error| self.failed(&link, &error))?;
            }
            Ok(())
        })
    }

    fn failures<'a>(
        &'a self,
        of: &'a FailureCounter,
        attempt: Attempt,
    ) -> CacheFut<'a, FailureCounts> {
        self.watched(CacheAction::Failures, |_| CacheOutcome::Done, async move {
            // The hash tag keeps all three keys on one server of a cluster.
            let group = format!("{}f:{{{}}}", self.options.prefix, of.group);
            let mut script = self
                .scripts
                .failures
                .key(format!("{group}:o:{}", of.member));
            script
                .key(format!("{group}:s:{}", of.member))
                .key(format!("{group}:g"));
            let attempt = match attempt {
                Attempt::Check => "check",
                Attempt::Failed => "failed",
                Attempt::Succeeded => "succeeded",
            };
            script
                .arg(attempt)
                .arg(millis(of.window))
                .arg(of.share.min(u64::from(u32::MAX)));
            let (one, share, group) = self.run_script(None, &group, &script).await?;
            Ok(FailureCounts {
                member: one,
                share,
                group,
            })
        })
    }
}

/// Connects, pings and reconnects.
#[derive(Default)]
struct Connector {
    has_warned: bool,
    silent_since: Option<Instant>,
}

impl Worker<Redis> for Connector {
    async fn step(&mut self, redis: &Arc<Redis>) -> StepResult {
        match redis.link.load_full() {
            Some(link) => self.check(redis, &link).await,
            None => return self.connect(redis).await,
        }
        Ok(NextStep::Regular)
    }
}

impl Connector {
    async fn connect(&mut self, redis: &Redis) -> StepResult {
        let watch: Arc<dyn StoreObserver> = redis.options.watch.clone();
        let scripts = redis.scripts.all();
        let connecting = Link::connect(&redis.options, &scripts);
        let link = observe(&watch, Operation::RedisConnect, connecting)
            .await
            .inspect_err(|why| {
                if !std::mem::replace(&mut self.has_warned, true) {
                    tracing::warn!(
                        "{} is unavailable: {why}; falling back to the database",
                        redis.place()
                    );
                }
            })?;
        let (host, port) = &link.address;
        tracing::info!(%host, port, "connected to {}", redis.place());
        redis.timeouts.store(0, Ordering::Relaxed);
        redis.is_bypassed.store(false, Ordering::Relaxed);
        redis.link.store(Some(Arc::new(link)));
        *self = Connector::default();
        Ok(NextStep::After(Duration::ZERO))
    }

    async fn check(&mut self, redis: &Redis, link: &Arc<Link>) {
        match ping(redis, link).await {
            Ok(()) => {
                self.silent_since = None;
                redis.timeouts.store(0, Ordering::Relaxed);
                if redis.is_bypassed.swap(false, Ordering::Relaxed) {
                    tracing::info!("{} responds in time again", redis.place());
                }
            }
            Err(CacheError::Timeout) => {
                let since = *self.silent_since.get_or_insert_with(Instant::now);
                redis.bypass();
                if since.elapsed() > MAX_SILENCE {
                    redis.disconnect(link, "it does not respond");
                    self.silent_since = None;
                }
            }
            Err(_) => {}
        }
    }
}

/// Drops the connection after a failover. The old primary may still be reachable and accept writes,
/// so a failover need not cause a connection error. The connection is kept while no Sentinel
/// responds.
struct PrimaryFollower {
    sentinels: Sentinels,
    is_failing: bool,
}

impl Worker<Redis> for PrimaryFollower {
    async fn step(&mut self, redis: &Arc<Redis>) -> StepResult {
        let Some(link) = redis.link.load_full() else {
            return Ok(NextStep::Regular);
        };
        let candidates = self.sentinels.candidates().await;
        let failure = candidates.as_ref().err().map(ToString::to_string);
        let was_failing = std::mem::replace(&mut self.is_failing, failure.is_some());
        match candidates {
            Ok(candidates) => {
                if let Some((host, port)) = link.successor(&redis.options, candidates).await {
                    redis.disconnect(&link, &format!("the primary is now {host}:{port}"));
                    return Ok(NextStep::Regular);
                }
            }
            Err(error) if !was_failing => {
                tracing::warn!(
                    error = error.to_string(),
                    "failed to query Redis Sentinel; keeping the current primary"
                );
            }
            _ => {}
        }
        if link.has_new_history().await {
            redis.disconnect(&link, "its replication ID has changed");
        }
        NextStep::Regular.despite(failure)
    }
}

/// Pings every server, with a longer timeout than other requests have, so that one late reply does
/// not disable the cache.
async fn ping(redis: &Redis, link: &Arc<Link>) -> Result<(), CacheError> {
    let patience = if redis.is_bypassed.load(Ordering::Relaxed) {
        4
    } else {
        10
    };
    for server in &link.servers {
        let mut server = server.clone();
        let ping = cmd("PING");
        let answered = ping.query_async::<Value>(&mut server);
        match tokio::time::timeout(redis.options.timeout * patience, answered).await {
            Ok(Ok(_)) => {}
            Ok(Err(error)) => return Err(redis.failed(link, &error)),
            Err(_) => return Err(CacheError::Timeout),
        }
    }
    Ok(())
}

/// Deletes all cached values on one server. The markers of changes in progress are kept.
async fn clear(mut server: MultiplexedConnection, prefix: &str) -> Result<(), RedisError> {
    let pattern = format!("{prefix}a:*");
    let mut cursor = 0u64;
    loop {
        let scan = cmd("SCAN")
            .arg(cursor)
            .arg("MATCH")
            .arg(&pattern)
            .arg("COUNT")
            .arg(CLEAR_BATCH_SIZE)
            .to_owned();
        let (next, keys): (u64, Vec<String>) = scan.query_async(&mut server).await?;
        if !keys.is_empty() {
            let mut forget = pipe();
            keys.iter()
                .for_each(|key| _ = forget.hdel(key, &["e", "g", "v"]).ignore());
            forget.query_async::<()>(&mut server).await?;
        }
        cursor = next;
        if cursor == 0 {
            return Ok(());
        }
    }
}

fn parse_look(answer: Value) -> Option<Lookup> {
    if matches!(answer, Value::Int(1)) {
        return Some(Lookup::Unchanged);
    }
    let Value::Array(fields) = answer else {
        return None;
    };
    let mut fields = fields.into_iter().map(|field| match field {
        Value::BulkString(bytes) => Some(bytes),
        _ => None,
    });
    let Some(token) = fields.next() else {
        return Some(Lookup::Changing);
    };
    let token = u64::from_str_radix(std::str::from_utf8(&token?).ok()?, 16)
        .ok()
        .map(Token)?;
    match fields.next() {
        None => Some(Lookup::Absent(token)),
        Some(value) => Some(Lookup::Value(token, Bytes::from(value?))),
    }
}

impl Scripts {
    fn all(&self) -> [&Script; 5] {
        [
            &self.look,
            &self.put,
            &self.begin,
            &self.end,
            &self.failures,
        ]
    }
}

fn operation(action: CacheAction) -> Operation {
    match action {
        CacheAction::Look => Operation::RedisLook,
        CacheAction::Put => Operation::RedisPut,
        CacheAction::Begin => Operation::RedisBegin,
        CacheAction::End => Operation::RedisEnd,
        CacheAction::Clear => Operation::RedisClear,
        CacheAction::Failures => Operation::RedisFailures,
    }
}

fn done(_: &()) -> CacheOutcome {
    CacheOutcome::Done
}

fn hex_token(token: Token) -> String {
    format!("{:x}", token.0)
}

fn millis(time: Duration) -> u64 {
    time.as_millis().try_into().unwrap_or(u64::MAX).max(1)
}
