//! The workloads, one per file. README.md describes what each measures and how.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;

use crate::error::{LoadError, Result};
use crate::measure::process::{Measured, Process, open_files_limit};
use crate::options::{Output, Target};
use crate::xmpp::dialer::Dialer;
use crate::xmpp::login::LoginOptions;
use crate::xmpp::session::Session;

pub mod archive;
pub mod chat;
pub mod conversation;
pub mod idle;
pub mod login;
pub mod many_to_one;
pub mod offline;
pub mod phones;
pub mod presence;
pub mod register;
pub mod room;
pub mod roster;

/// File descriptors reserved for the runtime, the output and libraries.
const OTHER_FILES: usize = 50;
const ROUND_TRIP_TIMEOUT: Duration = Duration::from_secs(30);

/// Returns the server and database processes to measure, or `None` without `--pid`. Fails if one
/// does not exist.
pub fn process(output: &Output) -> Result<Option<Measured>> {
    let Some(server) = output.pid.map(Process) else {
        return Ok(None);
    };
    let database = output.database_pid.map(Process);
    for process in [Some(server), database].into_iter().flatten() {
        process.cpu_time()?;
    }
    Ok(Some(Measured { server, database }))
}

/// Creates a dialer. Fails early if `connections` would exceed the limit on open files.
pub async fn dialer(target: &Target, connections: usize) -> Result<Arc<Dialer>> {
    if let Some(limit) = open_files_limit()
        && connections + OTHER_FILES > limit
    {
        let reason = format!(
            "{connections} sessions, but only {limit} open files allowed: raise `ulimit -n`"
        );
        return Err(LoadError::Options(reason));
    }
    Dialer::new(target, connections).await.map(Arc::new)
}

/// Runs `count` futures, `concurrency` at a time, and returns their results in order. Stops at the
/// first error.
pub async fn in_parallel<T, F, Fut>(count: usize, concurrency: usize, mut make: F) -> Result<Vec<T>>
where
    T: Send + 'static,
    F: FnMut(usize) -> Fut,
    Fut: Future<Output = Result<T>> + Send + 'static,
{
    let mut results: Vec<Option<T>> = (0..count).map(|_| None).collect();
    let mut running = JoinSet::new();
    let mut started = 0;
    loop {
        while started < count && running.len() < concurrency.max(1) {
            let number = started;
            let future = make(number);
            running.spawn(async move { (number, future.await) });
            started += 1;
        }
        match running.join_next().await {
            None => return Ok(results.into_iter().flatten().collect()),
            Some(Ok((number, Ok(value)))) => {
                if let Some(slot) = results.get_mut(number) {
                    *slot = Some(value);
                }
            }
            Some(Ok((_, Err(error)))) => return Err(error),
            Some(Err(_)) => {
                return Err(LoadError::Options(
                    "a worker task ended unexpectedly".into(),
                ));
            }
        }
    }
}

/// Applies `make` to all items concurrently, and returns the results in order.
pub async fn each<S, T, F>(of: Vec<S>, make: impl FnMut(S) -> F) -> Result<Vec<T>>
where
    T: Send + 'static,
    F: Future<Output = Result<T>> + Send + 'static,
{
    let count = of.len();
    let mut pending = of.into_iter().map(make).collect::<Vec<_>>().into_iter();
    in_parallel(count, count, |_| {
        let next = pending.next();
        async move {
            next.ok_or_else(|| LoadError::Options("a session is missing".into()))?
                .await
        }
    })
    .await
}

/// Logs in the accounts `first..first + count`, sends initial presence for each, and waits until
/// the server has processed it.
pub async fn log_in_accounts(
    dialer: &Arc<Dialer>,
    target: &Target,
    first: usize,
    count: usize,
    acknowledge_every: Option<u64>,
) -> Result<Vec<Session>> {
    log_in_at(
        std::slice::from_ref(dialer),
        target,
        first,
        count,
        acknowledge_every,
    )
    .await
}

/// Like `log_in_accounts`, but distributes the accounts round-robin over several servers.
pub async fn log_in_at(
    dialers: &[Arc<Dialer>],
    target: &Target,
    first: usize,
    count: usize,
    acknowledge_every: Option<u64>,
) -> Result<Vec<Session>> {
    in_parallel(count, target.setup_concurrency, |number| {
        let dialer = dialers
            .iter()
            .cycle()
            .nth(number % dialers.len().max(1))
            .cloned();
        async move {
            let account = first + number;
            let login_options = LoginOptions {
                account,
                resource: "load",
                presence: true,
                acknowledge_every,
            };
            let dialer = dialer.ok_or_else(|| LoadError::Options("no server".into()))?;
            let mut session = dialer.log_in(login_options).await?;
            session.round_trip(ROUND_TRIP_TIMEOUT, |_| {}).await?;
            Ok(session)
        }
    })
    .await
}
