//! Status reports on routes and streams, for operators.

use std::collections::HashSet;
use std::sync::Arc;

use meerkat_router::federation::{Destination, Route, Signal};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use xmpp_core::Jid;
use xmpp_core::s2s::Pair;

use super::S2s;
use super::failure::ConnectError;
use super::handle::StreamHandle;

#[derive(Clone)]
pub enum RouteState {
    Down {
        since: Instant,
        is_unreachable: bool,
        attempts: u32,
        next_try: Option<Instant>,
    },
    Open(Arc<StreamHandle>),
}

/// One direction between two domains, or one connection of a component.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StreamReport {
    /// The remote domain, or the component's name.
    pub domain: String,
    /// The local domain. `None` for a component, and in the state `closed`.
    pub host: Option<String>,
    /// `out`, `in` or `component`.
    pub direction: String,
    /// `connecting`, `away` (unreachable), `open`, or `closed` if only an error remains.
    pub state: String,
    /// The cluster node that has the route or stream. The caller of [`S2s::report`] fills it in.
    pub node: String,
    /// Time spent in this state.
    pub seconds: u64,
    /// Number of saved stanzas that are not confirmed yet.
    pub waiting: Option<u64>,
    /// Number of unsaved stanzas that are not written yet.
    pub unsaved: Option<usize>,
    /// Number of consecutive failed connection attempts. `None` unless the route is down.
    pub attempts: Option<u32>,
    /// Time until the next connection attempt, if one is scheduled.
    pub next_try_seconds: Option<u64>,
    /// The last connection error, or the reason why the last incoming stream was refused.
    pub error: Option<String>,
    /// The peer's IP address and port.
    pub address: Option<String>,
    /// The TLS version, such as `TLS 1.3`.
    pub tls: Option<String>,
    /// The TLS cipher suite.
    pub cipher: Option<String>,
    /// A description of the peer's certificate, if it presented one.
    pub certificate: Option<String>,
    /// How the side that opened the stream authenticated.
    pub authentication: Option<String>,
    /// The domain that opened the stream.
    pub opened_by: Option<String>,
    /// How the peer was verified as the domain's server.
    pub verified_by: Option<String>,
    /// How sent stanzas are confirmed: `stream management`, `pings` or `TCP`. Only for `out`.
    pub confirmed_by: Option<String>,
    /// Whether the stream carries stanzas in both directions (XEP-0288).
    pub bidirectional: bool,
}

impl S2s {
    pub(super) fn set_state(&self, pair: &Pair, state: Option<RouteState>) {
        let is_unreachable = |state: &Option<RouteState>| {
            i64::from(matches!(
                state,
                Some(RouteState::Down {
                    is_unreachable: true,
                    ..
                })
            ))
        };
        let now = is_unreachable(&state);
        let mut states = self.states.lock();
        let before = match state {
            Some(state) => states.insert(pair.clone(), state),
            None => states.remove(pair),
        };
        self.router
            .metrics()
            .remote
            .routes_unreachable
            .add(now - is_unreachable(&before));
    }

    /// Records a failed attempt. A reason is logged only once, however often it repeats.
    pub(super) fn record_failure(&self, pair: &Pair, failure: &ConnectError) {
        let message = failure.message(&pair.theirs);
        if self
            .domains
            .history(&pair.theirs, |history| {
                history.failed = Some(Instant::now());
                history.last_error.replace(message.clone())
            })
            .as_ref()
            != Some(&message)
        {
            tracing::warn!(ours = %pair.ours, "{message}");
        }
    }

    pub(super) fn refused_stream(&self, theirs: &Jid, reason: &str) {
        let message = format!("a stream from {theirs} was refused: {reason}");
        if self
            .domains
            .history(theirs, |history| {
                history.last_refusal.replace(message.clone())
            })
            .as_ref()
            != Some(&message)
        {
            tracing::info!("{message}");
        }
    }

    /// Reports this node's routes and streams, for all domains or only for one.
    pub async fn report(&self, only: Option<&Jid>) -> Vec<StreamReport> {
        let is_wanted = |domain: &Jid| only.is_none_or(|only| only == domain);
        let mut reports = Vec::new();
        for route in self.router.federation().routes() {
            let report = match &route.destination {
                Destination::Server(pair) if is_wanted(&pair.theirs) => self.report_route(pair),
                Destination::Component(name) if is_wanted(name) => Some(StreamReport {
                    seconds: route.since.elapsed().as_secs(),
                    ..StreamReport::new(name, "component", "open")
                }),
                _ => None,
            };
            if let Some(report) = report {
                let unsaved = Some(route.queue(|queue| queue.unsaved_stanzas()));
                reports.push(StreamReport {
                    waiting: self.count_waiting(&route).await,
                    unsaved,
                    ..report
                });
            }
        }
        for (theirs, stream) in self.domains.streams() {
            let pairs = stream.state.lock().pairs.clone();
            let receives = (stream.is_incoming || stream.is_bidi) && is_wanted(&theirs);
            let pairs = pairs
                .iter()
                .filter(|known| receives && known.pair.theirs == theirs);
            reports.extend(pairs.map(|known| StreamReport::of_stream(&known.pair, "in", &stream)));
        }
        reports.extend(self.report_failures(only, &reports));
        reports
    }

    /// Reports the errors that none of the `live` routes shows. A refused stream is reported only
    /// for a named domain, because any peer can claim any name.
    fn report_failures(&self, only: Option<&Jid>, live: &[StreamReport]) -> Vec<StreamReport> {
        let histories = match only {
            Some(theirs) => vec![(
                theirs.clone(),
                self.domains.history(theirs, |it| it.clone()),
            )],
            None => self.domains.recent_failures(),
        };
        let routes = live.iter().filter(|report| report.direction == "out");
        let routed: HashSet<&str> = routes.map(|report| report.domain.as_str()).collect();
        let mut reports = Vec::new();
        for (theirs, history) in histories {
            if history.last_error.is_some() && !routed.contains(theirs.as_str()) {
                reports.push(StreamReport {
                    error: history.last_error,
                    seconds: history.failed.map_or(0, |at| at.elapsed().as_secs()),
                    ..StreamReport::new(&theirs, "out", "closed")
                });
            }
            if history.last_refusal.is_some() && only.is_some() {
                reports.push(StreamReport {
                    error: history.last_refusal,
                    ..StreamReport::new(&theirs, "in", "closed")
                });
            }
        }
        reports
    }

    fn report_route(&self, pair: &Pair) -> Option<StreamReport> {
        let state = self.states.lock().get(pair)?.clone();
        Some(match state {
            RouteState::Open(stream) => StreamReport::of_stream(pair, "out", &stream),
            RouteState::Down {
                since,
                is_unreachable: is_away,
                attempts,
                next_try,
            } => StreamReport {
                host: Some(pair.ours.to_string()),
                seconds: since.elapsed().as_secs(),
                attempts: Some(attempts),
                next_try_seconds: next_try.map(|at| (at - Instant::now()).as_secs()),
                error: self
                    .domains
                    .history(&pair.theirs, |history| history.last_error.clone()),
                ..StreamReport::new(
                    &pair.theirs,
                    "out",
                    if is_away { "away" } else { "connecting" },
                )
            },
        })
    }

    async fn count_waiting(&self, route: &Route) -> Option<u64> {
        match self.router.federation().account_of(route).await.ok()? {
            Some(account) => self.router.store().count_queued(account).await.ok(),
            None => Some(0),
        }
    }

    /// Closes this node's streams with a domain, and makes its routes retry immediately. Returns
    /// the number of closed streams.
    pub async fn close(&self, domain: &Jid) -> usize {
        let streams = self.domains.streams_of(domain);
        streams.iter().for_each(|stream| stream.control.close(None));
        self.domains
            .history(domain, |history| history.dialback_until = None);
        self.forget_dns();
        let mut closed = streams.len();
        for route in self.router.federation().routes() {
            match &route.destination {
                Destination::Server(pair) if pair.theirs == *domain => route.signal(Signal::Retry),
                Destination::Component(name) if name == domain => {
                    route.signal(Signal::End);
                    closed += 1;
                }
                _ => {}
            }
        }
        for stream in &streams {
            stream.ended.wait().await;
        }
        closed
    }
}

impl StreamReport {
    /// Creates a report with only its domain, direction and state set.
    pub fn new(domain: &Jid, direction: &str, state: &str) -> StreamReport {
        StreamReport {
            domain: domain.to_string(),
            direction: direction.into(),
            state: state.into(),
            ..StreamReport::default()
        }
    }

    fn of_stream(pair: &Pair, direction: &str, stream: &StreamHandle) -> StreamReport {
        let known = stream.find(pair);
        let security = &stream.security;
        StreamReport {
            host: Some(pair.ours.to_string()),
            seconds: stream.since.elapsed().as_secs(),
            address: Some(security.address.to_string()),
            tls: Some(security.version.into()),
            cipher: Some(security.cipher.into()),
            certificate: security.certificate.clone(),
            authentication: known.as_ref().map(|known| known.proof.as_str().into()),
            opened_by: Some(
                if stream.is_incoming {
                    &pair.theirs
                } else {
                    &pair.ours
                }
                .to_string(),
            ),
            verified_by: known
                .as_ref()
                .map(|known| known.verification.as_str().into()),
            confirmed_by: (direction == "out").then(|| stream.state.lock().confirm.into()),
            bidirectional: stream.is_bidi,
            ..StreamReport::new(
                &pair.theirs,
                direction,
                if known.is_some() {
                    "open"
                } else {
                    "connecting"
                },
            )
        }
    }
}
