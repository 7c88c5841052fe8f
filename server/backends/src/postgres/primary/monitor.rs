//! The task that monitors one host of the URL over a dedicated connection.

use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::selection::{Observation, Rejection};
use super::{ATTEMPTS, Primary};
use crate::postgres::connect::{self, OpenError, Session};
use crate::postgres::failure::{ErrorClass, classify, is_interruption};

/// The poll interval while there is a target.
const POLL_EVERY: Duration = Duration::from_secs(1);
/// The poll interval while there is no target, and the minimum pause before a requested poll.
const SEARCH_EVERY: Duration = Duration::from_millis(200);
/// When a poll or a connection attempt takes this long, another connection is tried in parallel.
const SILENCE: Duration = Duration::from_millis(750);
/// When a poll of the target takes this long, the node is not ready.
const UNRESPONSIVE: Duration = Duration::from_secs(2);
/// The number of new connections that look for the new primary behind the name of a refused one,
/// before callers get an error.
const RECONNECTS: u32 = 3;

type Offers = mpsc::Receiver<Box<Session>>;

/// The outcome of one poll.
enum Polled {
    Answered(Box<Session>, Result<Observation, sqlx::Error>),
    /// The connection did not respond, but a new one succeeded.
    Overtaken(Box<Session>),
    /// Another connection to this host has found an acceptable primary.
    Offered(Box<Session>),
    Unreachable(OpenError),
}

pub async fn run(primary: Arc<Primary>, host: usize, session: Option<Session>, mut offers: Offers) {
    let mut session = session.map(Box::new);
    loop {
        let mut requested = std::pin::pin!(primary.poll_now.notified());
        requested.as_mut().enable();
        session = check(&primary, host, session, &mut offers).await;
        let pause = async {
            sleep(SEARCH_EVERY).await;
            if primary.current_target().is_some() {
                let _ = timeout(POLL_EVERY - SEARCH_EVERY, requested).await;
            }
        };
        tokio::select! {
            () = pause => {}
            offered = next_offer(&primary, host, &mut offers) => session = Some(offered),
        }
    }
}

/// Polls the host and acts on the result. Returns the connection if it can be reused.
async fn check(
    primary: &Primary,
    host: usize,
    mut session: Option<Box<Session>>,
    offers: &mut Offers,
) -> Option<Box<Session>> {
    let mut failure = None;
    for attempt in 0..ATTEMPTS {
        let polled = tokio::select! {
            polled = poll(primary, host, session.take()) => polled,
            offered = next_offer(primary, host, offers) => Polled::Offered(offered),
            never = flag_silence(primary, host) => never,
        };
        match polled {
            Polled::Answered(mut session, Ok(observation)) => {
                primary.set_silent(host, false);
                let is_refused = matches!(
                    primary.rejection_of(host, &observation),
                    Some(Rejection::Refused(_))
                );
                if is_refused && primary.is_switching() && attempt < RECONNECTS {
                    continue;
                }
                // `ALTER DATABASE ... RESET default_transaction_read_only` affects only new
                // connections.
                let is_reusable = match &observation {
                    Observation::Primary(_, found, _) if found.is_read_only => false,
                    // A session learns the server's identity once, and a `GRANT` may have completed it.
                    Observation::Primary(server, found, _) if server.is_incomplete() => {
                        found.is_adopted && !is_refused
                    }
                    _ => true,
                };
                match primary.select(&mut session, observation).await {
                    Err(error) if is_interruption(&error) => {
                        failure = Some(primary.options.context.error(&error));
                    }
                    selected => return (selected.is_ok() && is_reusable).then_some(session),
                }
            }
            Polled::Answered(_, Err(error)) => {
                primary.options.pooler_checks[host].invalidate();
                let is_final = classify(&error) != ErrorClass::ConnectionLost
                    || matches!(error, sqlx::Error::Configuration(_));
                failure = Some(primary.options.context.error(&error));
                if is_final {
                    break;
                }
            }
            Polled::Overtaken(new) => {
                primary.drop_connections_to(host);
                session = Some(new);
            }
            Polled::Offered(new) => session = Some(new),
            // The host is up, and existing connections may still work.
            Polled::Unreachable(OpenError::Busy(_) | OpenError::Permanent(_))
                if primary.is_target(host) =>
            {
                return None;
            }
            Polled::Unreachable(other) => {
                failure = Some(other.error());
                break;
            }
        }
    }
    if let Some(error) = failure {
        primary.reject(host, Rejection::Unreachable(error)).await;
    }
    session
}

async fn poll(primary: &Primary, host: usize, session: Option<Box<Session>>) -> Polled {
    let mut session = match session {
        Some(session) => session,
        None => match connect_eagerly(primary, host).await {
            Ok(session) => session,
            Err(failure) => return Polled::Unreachable(failure),
        },
    };
    // A slow server replies to the poll before it completes a handshake. If the old connection's
    // network path is dead, only the handshake succeeds.
    let replacement = async {
        sleep(SILENCE).await;
        match connect_eagerly(primary, host).await {
            Ok(new) => Polled::Overtaken(new),
            Err(failure) if failure.is_unavailable() => Polled::Unreachable(failure),
            Err(_) => std::future::pending().await,
        }
    };
    let observed = tokio::select! {
        biased;
        observed = connect::with_timeout(primary.options.statement_timeout, primary.observe(&mut session)) => observed,
        replaced = replacement => return replaced,
    };
    Polled::Answered(session, observed)
}

/// Starts connection attempts at intervals and returns the first result. An attempt to an
/// unresponsive host hangs, while its name or address may point to a new primary at any moment.
async fn connect_eagerly(primary: &Primary, host: usize) -> Result<Box<Session>, OpenError> {
    let mut attempts = FuturesUnordered::new();
    let mut retries = if primary.is_target(host) || primary.is_switching() {
        ATTEMPTS - 1
    } else {
        1
    };
    loop {
        attempts.push(connect::open(&primary.options, host));
        match timeout(SILENCE, attempts.next()).await {
            // On a busy host, a handshake may be terminated while a slow one is still running.
            Ok(Some(Err(OpenError::Interrupted(_)))) if retries > 0 => retries -= 1,
            Ok(Some(Err(failure)))
                if failure.is_unavailable() && attempts.is_empty() && retries > 0 =>
            {
                retries -= 1
            }
            Ok(Some(opened)) => return opened.map(Box::new),
            Err(_) if primary.is_target(host) => primary.connection_wanted.notify_waiters(),
            Ok(None) | Err(_) => {}
        }
    }
}

/// Waits for an offered session. An offer is outdated once the host is the target again.
async fn next_offer(primary: &Primary, host: usize, offers: &mut Offers) -> Box<Session> {
    while let Some(session) = offers.recv().await {
        if !primary.is_target(host) {
            return session;
        }
    }
    std::future::pending().await
}

async fn flag_silence(primary: &Primary, host: usize) -> Polled {
    sleep(UNRESPONSIVE).await;
    primary.set_silent(host, true);
    std::future::pending().await
}
