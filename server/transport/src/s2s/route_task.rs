//! The task that manages one route to a remote server.
//!
//! ```text
//!           stanza to send               connected        closed cleanly, queue empty
//! (absent) ----------------> Connecting -----------> Open ---------------------------> (absent)
//!                             |      ^----------------' stream breaks
//!     connect_seconds passed, |
//!     or a permanent failure  v
//!                            Away: keeps retrying and rejects unsaved stanzas;
//!                                  becomes absent when the queue is empty
//! ```

use std::sync::Arc;
use std::time::Duration;

use cluster::Presence;
use meerkat_base::task::Task;
use meerkat_base::time::{DAY, Millis};
use meerkat_config::Policy;
use meerkat_net::xml_stream::{RECEIVING_TIMEOUT, StreamEnd};
use meerkat_router::Router;
use meerkat_router::federation::{Route, RouteEvent, Signal};
use meerkat_storage::{MessageId, Write};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, sleep_until};
use xmpp_core::backoff::Backoff;
use xmpp_core::s2s::Pair;
use xmpp_core::{StreamCondition, StreamError};

use super::S2s;
use super::failure::ConnectError;
use super::handle::{Command, StreamHandle};
use super::poison::PoisonSearch;
use super::status::RouteState;
use super::stream::Stream;
use crate::exchange::sender::{Attachment, Detached};

const SECOND: Duration = Duration::from_secs(1);
/// After this long without a stream, the domain's users are considered unavailable.
const LOST: Duration = Duration::from_mins(5);
/// The retry delay when a new stanza is queued, and the minimum interval between presence resyncs.
const SHORT_PAUSE: Duration = Duration::from_secs(5);
/// Once this node has this many outgoing streams to one domain, further pairs share them.
const OWN_STREAMS: usize = 8;
/// Minimum interval between writes of the time at which a domain was last reached.
const REACHED_EVERY: Millis = 3_600_000;

pub struct RouteTask {
    s2s: Arc<S2s>,
    router: Arc<Router>,
    route: Arc<Route>,
    pair: Pair,
    /// Consecutive attempts that produced no usable stream.
    attempts: u32,
    failure: ConnectError,
    may_share: bool,
    /// The time at which the last stream ended, unless it was closed cleanly.
    broke_at: Option<Instant>,
    poison: PoisonSearch,
    stored_reached: Millis,
}

/// A period without a stream.
struct Outage {
    since: Instant,
    is_unreachable: bool,
    is_lost: bool,
    /// The time at which the oldest saved stanza must be bounced, or `None` if there is none.
    next_expiry: Option<Millis>,
    is_claimed: bool,
    next_try: Option<Instant>,
}

impl RouteTask {
    pub fn spawn(s2s: Arc<S2s>, route: Arc<Route>, pair: Pair) {
        let router = s2s.router.clone();
        let poison = PoisonSearch::default();
        let task = RouteTask {
            s2s,
            router,
            route,
            pair,
            attempts: 0,
            failure: ConnectError::NoQuorum,
            may_share: true,
            broke_at: None,
            poison,
            stored_reached: 0,
        };
        Task::isolated("route").spawn(Box::new(task).run());
    }

    /// Runs the route. Every idle route holds this future, so all steps except `send_on` are boxed.
    async fn run(mut self: Box<Self>) {
        let _ = Task::isolated("route output").catch(self.serve()).await;
        Box::pin(self.end()).await;
    }

    async fn serve(&mut self) {
        let mut continues = Box::pin(self.claim()).await;
        while continues && let Some(stream) = Box::pin(self.find_stream()).await {
            let detached = self.send_on(&stream).await;
            continues = Box::pin(self.after_stream(detached, stream.since)).await;
        }
    }

    /// Claims the route for this node. Returns false if another node has it.
    async fn claim(&mut self) -> bool {
        let router = self.router.clone();
        let cluster = router.cluster();
        let route = self.route.clone();
        let claim = async {
            loop {
                if cluster.hears_leader()
                    && let Ok(is_held) = cluster
                        .claim(&route.address, route.session, Presence::Present)
                        .await
                {
                    return is_held;
                }
                sleep(SECOND / 4).await;
            }
        };
        let is_held = self
            .await_with_expiry(&mut Outage::begin(false), claim)
            .await
            == Some(true);
        self.failure = ConnectError::Timeout;
        if !is_held {
            self.route.signal(Signal::End);
        }
        is_held
    }

    /// Connects, with retries. Returns `None` if the route no longer needs a stream.
    async fn find_stream(&mut self) -> Option<Arc<StreamHandle>> {
        let mut outage = Outage::begin(true);
        loop {
            if self.attempts > 0 {
                self.pause(&mut outage).await?;
            }
            if !self.router.is_ours(self.pair.ours.as_str()) {
                return None;
            }
            self.route.take_signal(Signal::Wanted);
            self.route.take_signal(Signal::Retry);
            let attempt = attempt(
                self.s2s.clone(),
                self.pair.clone(),
                self.may_share,
                self.broke_at,
            );
            match self
                .await_with_expiry(&mut outage, Box::pin(attempt))
                .await?
            {
                Ok(stream) => return Some(stream),
                Err(failure) => self.fail(failure),
            }
            self.attempts += 1;
            outage.next_expiry = Some(0);
            if outage.is_unreachable || self.failure.is_permanent() {
                self.mark_unreachable(&mut outage).await;
            }
            self.expire(&mut outage).await;
        }
    }

    /// Waits for the next attempt, with exponential backoff. Returns `None` if there is nothing
    /// left to send.
    async fn pause(&mut self, outage: &mut Outage) -> Option<()> {
        let settings = &self.s2s.config().s2s;
        let longest =
            Backoff::new(SECOND, SECOND * settings.retry_seconds).delay_after(self.attempts);
        let started = Instant::now();
        let route = self.route.clone();
        let until = started + longest.mul_f64(rand::random_range(0.75..=1.0));
        outage.next_try = Some(until);
        let pause = async {
            let is_wanted = || route.has_signal(Signal::Wanted) && started.elapsed() >= SHORT_PAUSE;
            while Instant::now() < until && !route.has_signal(Signal::Retry) && !is_wanted() {
                sleep_until(until.min(Instant::now() + SECOND / 4)).await;
            }
        };
        self.await_with_expiry(outage, pause).await?;
        outage.next_try = None;
        // A presence resync alone keeps the route only if the domain was reachable recently.
        let resyncs = self.route.has_signal(Signal::Resync)
            && outage.since.elapsed() < LOST.max(SECOND * 3_600 * settings.wait_hours) + SECOND
            && self.failure != ConnectError::Policy
            && self.was_reached().await;
        (resyncs || self.has_pending().await).then_some(())
    }

    /// Awaits `work`, and meanwhile bounces stanzas that have expired. Returns `None` if the route
    /// must end.
    async fn await_with_expiry<T>(
        &self,
        outage: &mut Outage,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        let mut work = std::pin::pin!(work);
        let mut ticks = tokio::time::interval_at(Instant::now() + SECOND, SECOND);
        let mut grace = None;
        loop {
            let state = RouteState::Down {
                since: outage.since,
                is_unreachable: outage.is_unreachable,
                attempts: self.attempts,
                next_try: outage.next_try,
            };
            self.s2s.set_state(&self.pair, Some(state));
            // At shutdown, allow one second for a first attempt, to deliver the sessions' final
            // presence.
            if self.route.has_signal(Signal::End)
                && (self.attempts > 0 || grace.get_or_insert(Instant::now()).elapsed() >= SECOND)
            {
                return None;
            }
            tokio::select! {
                done = &mut work => return Some(done),
                () = self.route.changed.notified() => {
                    outage.next_expiry.get_or_insert(0);
                    continue;
                }
                _ = ticks.tick() => {}
            }
            if !outage.is_unreachable
                && outage.since.elapsed() >= SECOND * self.s2s.config().s2s.connect_seconds
            {
                self.mark_unreachable(outage).await;
            }
            if outage.is_unreachable {
                self.expire(outage).await;
            }
        }
    }

    fn fail(&mut self, failure: ConnectError) {
        self.router.metrics().remote.connect_failures.add(1);
        self.failure = failure;
        self.s2s.record_failure(&self.pair, &self.failure);
    }

    async fn mark_unreachable(&self, outage: &mut Outage) {
        outage.is_unreachable = true;
        self.s2s.record_failure(&self.pair, &self.failure);
        self.router
            .federation()
            .refuse_unsaved(&self.route, &self.failure.to_error(&self.pair.theirs))
            .await;
    }

    /// Bounces expired saved stanzas, and marks the domain's users as unavailable after [`LOST`].
    async fn expire(&self, outage: &mut Outage) {
        if !outage.is_claimed {
            return;
        }
        if !outage.is_lost
            && (outage.since.elapsed() >= LOST || self.failure == ConnectError::Policy)
        {
            outage.is_lost = true;
            self.router
                .federation()
                .announce_route(&self.route, RouteEvent::Lost);
        }
        let now = self.router.now();
        let settings = &self.s2s.config().s2s;
        if outage.next_expiry.is_none_or(|due| due > now) {
            return;
        }
        let connect_millis = u64::from(settings.connect_seconds) * 1000;
        let wait = match &self.failure {
            ConnectError::Policy => 0,
            _ if self.was_reached().await => {
                connect_millis.max(u64::from(settings.wait_hours) * 3_600_000)
            }
            failure if failure.is_not_found() => 0,
            _ => connect_millis,
        };
        let expired = match self.router.federation().account_of(&self.route).await {
            Ok(Some(account)) => {
                self.router
                    .federation()
                    .expire(
                        account,
                        now.saturating_sub(wait),
                        &self.failure.to_error(&self.pair.theirs),
                    )
                    .await
            }
            other => other.map(|_| (MessageId(0), None)),
        };
        if let Ok((last, oldest)) = expired {
            self.route.queue(|queue| queue.forget_up_to(last));
            outage.next_expiry = oldest.map(|time| time + wait);
        }
    }

    /// Returns whether the domain was reached recently. Returns true if the store fails, so that
    /// nothing is bounced early.
    async fn was_reached(&self) -> bool {
        let known = self
            .s2s
            .domains
            .history(&self.pair.theirs, |history| history.reached);
        let stored = match self.router.federation().account_of(&self.route).await {
            Ok(Some(account)) => self
                .router
                .store()
                .last_logout(account)
                .await
                .map(|last| last.map(|(time, _)| time)),
            other => other.map(|_| None),
        };
        let Ok(stored) = stored else { return true };
        if let Some(known) = known.filter(|known| Some(*known) > stored) {
            self.store_reached(known).await;
        }
        known.max(stored).is_some_and(|time| {
            time + u64::from(self.s2s.config().s2s.reached_days) * DAY > self.router.now()
        })
    }

    async fn store_reached(&self, time: Millis) {
        if let Some(&owner) = self.route.account.get() {
            // If this write fails, messages only expire sooner, and their senders get errors.
            let _ = self
                .router
                .store()
                .write(Write::SetLastLogout {
                    owner,
                    time,
                    status: String::new(),
                })
                .await;
        }
    }

    async fn has_pending(&self) -> bool {
        self.route.take_signal(Signal::Recheck);
        self.route.queue(|queue| queue.stanzas() > 0)
            || match self.router.federation().account_of(&self.route).await {
                Ok(Some(account)) => !self
                    .router
                    .store()
                    .waiting(account, MessageId(0), 1)
                    .await
                    .is_ok_and(|page| page.is_empty()),
                other => other.is_err(),
            }
    }

    /// Feeds a stream until it ends. Returns `None` if the stream did not accept the route.
    async fn send_on(&mut self, stream: &Arc<StreamHandle>) -> Option<Box<Detached>> {
        let (detached, mut ended) = oneshot::channel();
        let route = self.route.clone();
        let pair = self.pair.clone();
        let one_by_one = self.poison.one_by_one;
        self.route.signal(Signal::Retry);
        stream.send(Command::Attach(Attachment {
            route,
            pair,
            one_by_one,
            detached,
        }));
        self.s2s
            .set_state(&self.pair, Some(RouteState::Open(stream.clone())));
        self.s2s
            .domains
            .history(&self.pair.theirs, |history| history.last_error = None);
        let event = if self.route.take_signal(Signal::Resync) {
            RouteEvent::Reopened
        } else {
            RouteEvent::Opened
        };
        self.router.federation().announce_route(&self.route, event);
        let mut is_flowing = false;
        let mut next_resync = Instant::now() + SHORT_PAUSE;
        loop {
            Box::pin(self.maintain_route(stream, &mut is_flowing)).await;
            tokio::select! {
                biased;
                detached = &mut ended => return detached.ok().map(Box::new),
                () = sleep_until(next_resync), if self.route.has_signal(Signal::Resync) => {
                    self.route.take_signal(Signal::Resync);
                    self.router.federation().announce_route(&self.route, RouteEvent::Reopened);
                    next_resync = Instant::now() + SHORT_PAUSE;
                }
                () = std::future::ready(()), if self.route.queue(|queue| queue.wants_page()) => {}
                () = self.route.changed.notified() => {}
            }
        }
    }

    async fn maintain_route(&mut self, stream: &StreamHandle, is_flowing: &mut bool) {
        if self.route.has_signal(Signal::End) && !stream.control.is_closing() {
            // In a cluster another node takes over, so the peer must not assume that users went
            // offline.
            stream.control.close(
                self.router
                    .peers()
                    .is_alone()
                    .then(|| StreamError::new(StreamCondition::SystemShutdown)),
            );
        }
        self.router.federation().fill_route(&self.route).await;
        if *is_flowing == self.route.queue(|queue| queue.is_backlogged()) {
            *is_flowing = !*is_flowing;
            self.router
                .federation()
                .set_flowing(&self.route, *is_flowing);
        }
        if self.route.account.get().is_some()
            && self.stored_reached + REACHED_EVERY < self.router.now()
        {
            self.stored_reached = self.router.now();
            self.store_reached(self.stored_reached).await;
        }
    }

    /// Handles the end of a stream. Returns true if the route needs another.
    async fn after_stream(&mut self, detached: Option<Box<Detached>>, opened: Instant) -> bool {
        self.router.federation().set_flowing(&self.route, false);
        self.route.take_signal(Signal::Retry);
        let Some(mut detached) = detached else {
            self.attempts += u32::from(!std::mem::take(&mut self.may_share));
            return !self.route.has_signal(Signal::End);
        };
        let was_useful = detached.has_answered || opened.elapsed() > 2 * SHORT_PAUSE;
        self.attempts = if was_useful { 0 } else { self.attempts + 1 };
        self.poison
            .handle_stream_end(&mut detached, &self.route, &self.pair.theirs, &self.router)
            .await;
        let Detached {
            end,
            unconfirmed,
            had_presence,
            ..
        } = *detached;
        let is_cut_short = matches!(end, StreamEnd::Received(_))
            && unconfirmed.iter().any(|delivery| delivery.copy);
        if had_presence && (!end.is_orderly() || is_cut_short) {
            self.route.signal(Signal::Resync);
            // The resync itself opens the next stream, so back off to avoid a reconnect loop
            // between two servers.
            self.attempts = self.attempts.max(u32::from(opened.elapsed() < SHORT_PAUSE));
        }
        self.broke_at = (!end.is_orderly()).then(Instant::now);
        self.failure = end.into();
        self.router
            .federation()
            .detach_route(
                &self.route,
                unconfirmed,
                &self.failure.to_error(&self.pair.theirs),
            )
            .await;
        if self.route.has_signal(Signal::End) {
            return false;
        }
        self.store_reached(self.router.now()).await;
        self.expire(&mut Outage::begin(true)).await;
        self.route.has_signal(Signal::Resync) || self.has_pending().await
    }

    async fn end(&self) {
        self.route.take_signal(Signal::Recheck);
        if !self.route.has_signal(Signal::End) {
            self.route.take_signal(Signal::Resync);
        } else if !self.router.peers().is_alone() && self.has_pending().await {
            self.route.signal(Signal::Recheck);
        }
        self.s2s.set_state(&self.pair, None);
        self.router.federation().end_route(&self.route).await;
    }
}

impl Outage {
    fn begin(is_claimed: bool) -> Outage {
        Outage {
            since: Instant::now(),
            is_unreachable: false,
            is_lost: false,
            next_expiry: Some(0),
            is_claimed,
            next_try: None,
        }
    }
}

/// Finds a stream: an incoming bidirectional one, or else an outgoing one to share, or else a new
/// one.
async fn attempt(
    s2s: Arc<S2s>,
    pair: Pair,
    may_share: bool,
    broke: Option<Instant>,
) -> Result<Arc<StreamHandle>, ConnectError> {
    if s2s.config().s2s.policy(pair.theirs.as_str()) == Policy::Refuse {
        return Err(ConnectError::Policy);
    }
    let mut streams = s2s.domains.streams_of(&pair.theirs);
    streams.retain(|stream| !stream.control.is_closing());
    // An older incoming stream may be cut off by the same network partition. It survives that only
    // while nothing is sent on it.
    let cut = broke.filter(|broke| broke.elapsed() < RECEIVING_TIMEOUT);
    streams.retain(|stream| !stream.is_incoming || Some(stream.since) > cut);
    let theirs = streams
        .iter()
        .rfind(|stream| stream.is_incoming && stream.is_bidi && stream.find(&pair).is_some());
    let has_many_streams =
        may_share && streams.iter().filter(|stream| !stream.is_incoming).count() >= OWN_STREAMS;
    let shared = streams
        .iter()
        .filter(|stream| has_many_streams && stream.can_be_shared)
        .min_by_key(|stream| stream.state.lock().pairs.len());
    match theirs.or(shared) {
        Some(stream) => Ok(stream.clone()),
        None => Ok(Stream::initiate(
            &s2s,
            pair.clone(),
            s2s.connect(&pair).await?,
        )),
    }
}
