//! The sending half of an s2s or component stream. It takes stanzas from routes, and keeps each
//! until the peer has confirmed it (delivery: confirmed-or-bounced).

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_net::xml_stream::StreamEnd;
use meerkat_router::backlog::add_delay;
use meerkat_router::federation::{QueueSize, Route};
use meerkat_router::session::Delivery;
use meerkat_router::{ExpectedAnswer, Router};
use tokio::sync::oneshot;
use tokio::time::Instant;
use xmpp_core::s2s::Pair;
use xmpp_core::sm::{self, HandledTooHigh};
use xmpp_core::{Element, Kind, Stanza, StanzaError, StreamCondition, Type, ns};

/// Approximate size limit of one write.
pub const WRITE_BYTES: usize = 64 * 1024;
/// Limit on unconfirmed stanzas, and therefore on duplicates after a broken stream. `KERNEL_WINDOW`
/// is the larger limit for peers whose stanzas are confirmed only by time.
const WINDOW: QueueSize = QueueSize {
    stanzas: 1_024,
    bytes: 4 << 20,
};
const KERNEL_WINDOW: QueueSize = QueueSize {
    stanzas: 16_384,
    bytes: 8 << 20,
};
/// Timeout for the answer to an `<r/>` or a ping.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// The stream is closed if a peer that used to confirm leaves a stanza unconfirmed for this long.
const STALL_TIMEOUT: Duration = Duration::from_mins(5);
/// A saved message that was queued for longer gets a `<delay/>`.
const DELAY_THRESHOLD: Millis = 5_000;

/// A route that is attached to a stream.
pub struct Attachment {
    pub route: Arc<Route>,
    /// The domains from and to which pings are sent.
    pub pair: Pair,
    /// Number of stanzas to send one at a time, to find the one that made the peer close the last
    /// stream.
    pub one_by_one: usize,
    pub detached: oneshot::Sender<Detached>,
}

pub struct Detached {
    pub end: StreamEnd,
    pub unconfirmed: Vec<Arc<Delivery>>,
    /// The peer has explicitly confirmed at least one stanza.
    pub has_answered: bool,
    /// The stream has carried presence or groupchat.
    pub had_presence: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfirmationMode {
    /// Any reply to a ping confirms all earlier stanzas.
    Ping,
    /// The peer does not answer pings. Data counts as delivered if the TCP connection is still
    /// alive 30 seconds after the write.
    Kernel,
    /// `<enable/>` was sent after `after` stanzas, and has not been answered yet.
    Enabling { after: u64 },
    /// Stream management (XEP-0198), which counts from after the first `after` stanzas.
    Managed { after: u64 },
}

pub struct Sender {
    attached: Vec<Attachment>,
    /// The round-robin position, which keeps routes from starving each other.
    turn: usize,
    /// Each stanza with the index of its route and the time at which it was written.
    unconfirmed: VecDeque<(usize, Arc<Delivery>, Instant)>,
    size: QueueSize,
    /// Number of stanzas written, and the number of the last one that justifies a ping.
    written: u64,
    last_needing_confirmation: u64,
    request: Option<Request>,
    pub confirm: ConfirmationMode,
    /// The largest stanza that the peer accepts (XEP-0478).
    pub max_bytes: usize,
    /// The peer recognizes its internationalized domain only as A-labels.
    pub uses_a_labels: bool,
    pub had_presence: bool,
    has_answered: bool,
}

/// The outstanding `<r/>` or ping. There is at most one.
struct Request {
    up_to: u64,
    at: Instant,
    ping: Option<ExpectedAnswer>,
    /// An `<a/>` arrived that confirmed nothing. The next `<r/>` waits for the next tick.
    is_answered: bool,
}

impl Default for Sender {
    fn default() -> Sender {
        Sender {
            attached: Vec::new(),
            turn: 0,
            unconfirmed: VecDeque::new(),
            size: QueueSize::default(),
            written: 0,
            last_needing_confirmation: 0,
            request: None,
            confirm: ConfirmationMode::Ping,
            max_bytes: usize::MAX,
            uses_a_labels: false,
            had_presence: false,
            has_answered: false,
        }
    }
}

impl Sender {
    pub(crate) fn attach(&mut self, attachment: Attachment) {
        self.attached.reserve_exact(1);
        self.attached.push(attachment);
    }

    /// Writes a batch, and returns its number of stanzas.
    pub(crate) fn write_stanzas(&mut self, router: &Arc<Router>, out: &mut Vec<u8>) -> u64 {
        let before = self.written;
        let mut empty_routes = 0;
        let mut now = None;
        while empty_routes < self.attached.len() && out.len() < WRITE_BYTES && self.has_room() {
            self.turn = (self.turn + 1) % self.attached.len();
            let attachment = &self.attached[self.turn];
            let may_send = attachment.one_by_one == 0 || self.unconfirmed.is_empty();
            empty_routes += 1;
            if let Some(mut delivery) = may_send.then(|| attachment.route.take()).flatten() {
                router.replace_if_removed(&mut delivery);
                empty_routes = 0;
                let (now, time) = *now.get_or_insert_with(|| (Instant::now(), router.now()));
                self.write(delivery, now, time, router, out);
            }
        }
        self.written - before
    }

    fn has_room(&self) -> bool {
        let max = match self.confirm {
            ConfirmationMode::Ping | ConfirmationMode::Kernel if !self.has_answered => {
                KERNEL_WINDOW
            }
            _ => WINDOW,
        };
        self.size.stanzas < max.stanzas && self.size.bytes < max.bytes
    }

    fn write(
        &mut self,
        delivery: Arc<Delivery>,
        now: Instant,
        time: Millis,
        router: &Arc<Router>,
        out: &mut Vec<u8>,
    ) {
        let Attachment {
            route,
            pair,
            one_by_one,
            ..
        } = &self.attached[self.turn];
        let start = out.len();
        match &delivery.stanza.from {
            Some(from) if delivery.saved.is_some() && delivery.time + DELAY_THRESHOLD < time => {
                let mut delayed = delivery.stanza.clone();
                add_delay(&mut delayed, from.domain(), delivery.time);
                self.write_stanza(&delayed, out);
            }
            _ => self.write_stanza(&delivery.stanza, out),
        }
        if out.len() - start > self.max_bytes {
            out.truncate(start);
            let text = format!(
                "{} accepts stanzas of at most {} bytes",
                pair.theirs, self.max_bytes
            );
            let router = router.clone();
            let route = route.clone();
            let error = StanzaError::policy_violation().with_text(text);
            Task::isolated("bounce")
                .spawn(async move { router.federation().give_up(&route, &delivery, &error).await });
            return;
        }
        delivery
            .trace
            .span("deliver")
            .set("xmpp.session", &pair.theirs);
        self.written += 1;
        self.size.add(&delivery);
        let is_half_full =
            self.size.stanzas > WINDOW.stanzas / 2 || self.size.bytes > WINDOW.bytes / 2;
        if !delivery.copy || is_half_full || *one_by_one > 0 {
            self.last_needing_confirmation = self.written;
        }
        self.had_presence |= is_presence(&delivery.stanza);
        self.unconfirmed.push_back((self.turn, delivery, now));
    }

    fn write_stanza(&self, stanza: &Stanza, out: &mut Vec<u8>) {
        match &stanza.to {
            Some(to) if self.uses_a_labels => stanza.write_to(&to.with_a_labels(), out),
            _ => stanza.write(out),
        }
    }

    pub(crate) fn write_request(&mut self, router: &Router, out: &mut Vec<u8>) {
        if self.request.is_some() || self.is_confirmed() {
            return;
        }
        let mut ping = None;
        match (self.confirm, self.attached.first()) {
            (ConfirmationMode::Managed { .. }, _) => sm::write_r(out),
            (_, Some(Attachment { pair, .. })) => {
                let Some(expected) = router.expect_answer(&pair.theirs) else {
                    return;
                };
                let iq = Stanza::iq(Type::Get, expected.id())
                    .with_from(pair.ours.clone())
                    .with_to(pair.theirs.clone());
                self.write_stanza(&iq.with_child(&Element::new("ping", ns::PING)), out);
                ping = Some(expected);
            }
            (_, None) => return,
        }
        self.request = Some(Request {
            up_to: self.written,
            at: Instant::now(),
            ping,
            is_answered: false,
        });
    }

    /// Returns whether no stanza is left for which a confirmation must be requested.
    pub(crate) fn is_confirmed(&self) -> bool {
        match self.confirm {
            ConfirmationMode::Managed { .. } => self.unconfirmed.is_empty(),
            _ => self.last_needing_confirmation <= self.confirmed(),
        }
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.unconfirmed.is_empty() && self.request.is_none()
    }

    /// Returns whether any attached route has queued stanzas.
    pub(crate) fn has_queued(&self) -> bool {
        self.attached
            .iter()
            .any(|attachment| attachment.route.queue(|queue| queue.stanzas() > 0))
    }

    /// Records that `<enable/>` was written. No other request is sent until it is answered.
    pub(crate) fn begin_enabling(&mut self) {
        self.confirm = ConfirmationMode::Enabling {
            after: self.written,
        };
        self.request = Some(Request {
            up_to: self.written,
            at: Instant::now(),
            ping: None,
            is_answered: false,
        });
    }

    pub(crate) fn set_managed(&mut self, is_managed: bool) {
        self.request = None;
        self.confirm = match self.confirm {
            _ if !is_managed => ConfirmationMode::Ping,
            ConfirmationMode::Enabling { after } => ConfirmationMode::Managed { after },
            _ => ConfirmationMode::Managed {
                after: self.written,
            },
        };
    }

    pub(crate) fn handle_ack(&mut self, h: u32, router: &Arc<Router>) -> Result<(), StreamEnd> {
        let ConfirmationMode::Managed { after } = self.confirm else {
            return Ok(());
        };
        let sent = (self.written - after) as u32;
        let missing = u64::from(sent.wrapping_sub(h));
        if missing > (self.written - after).min(1 << 31) {
            return Err(HandledTooHigh { h, sent }.stream_error().into());
        }
        if self.written - missing > self.confirmed() {
            self.request = None;
            self.has_answered = true;
            self.confirm_up_to(self.written - missing, router);
        }
        self.request
            .iter_mut()
            .for_each(|request| request.is_answered = true);
        Ok(())
    }

    /// Resolves when the outstanding ping is answered. Stays pending if there is none.
    pub(crate) async fn ping_answered(&mut self, router: &Arc<Router>) {
        let Some(Request {
            ping: Some(ping),
            up_to,
            ..
        }) = &mut self.request
        else {
            return std::future::pending().await;
        };
        let _ = ping.await;
        let up_to = *up_to;
        self.request = None;
        self.confirm = ConfirmationMode::Ping;
        self.has_answered = true;
        self.confirm_up_to(up_to, router);
    }

    /// Checks the timeouts, once a second while the stream is active. If `is_reading` is false, an
    /// answer may be waiting unread, so requests do not time out.
    pub(crate) fn tick(
        &mut self,
        router: &Arc<Router>,
        is_blocked: bool,
        is_reading: bool,
    ) -> Result<(), StreamEnd> {
        let timeout =
            |text: &'static str| Err(StreamEnd::fault(StreamCondition::ConnectionTimeout, text));
        if self
            .unconfirmed
            .front()
            .is_some_and(|(.., written)| written.elapsed() > STALL_TIMEOUT)
        {
            return timeout("sent stanzas were not confirmed in time");
        }
        self.request
            .iter_mut()
            .filter(|_| !is_reading)
            .for_each(|request| request.at = Instant::now());
        self.request.take_if(|request| request.is_answered);
        let is_overdue = self
            .request
            .take_if(|request| request.at.elapsed() > ANSWER_TIMEOUT)
            .is_some();
        match self.confirm {
            ConfirmationMode::Managed { .. } | ConfirmationMode::Enabling { .. } if is_overdue => {
                return timeout("no acknowledgement");
            }
            ConfirmationMode::Ping if is_overdue && !self.has_answered => {
                self.confirm = ConfirmationMode::Kernel
            }
            _ => {}
        }
        if !is_blocked && (self.confirm == ConfirmationMode::Kernel || self.is_confirmed()) {
            let old = self
                .unconfirmed
                .iter()
                .take_while(|(.., written)| written.elapsed() > ANSWER_TIMEOUT)
                .count();
            self.confirm_up_to(self.confirmed() + old as u64, router);
        }
        if self.unconfirmed.is_empty() {
            self.unconfirmed = VecDeque::new();
            self.attached
                .iter()
                .for_each(|attachment| attachment.route.queue(|queue| queue.shrink()));
        }
        Ok(())
    }

    fn confirmed(&self) -> u64 {
        self.written - self.unconfirmed.len() as u64
    }

    fn confirm_up_to(&mut self, number: u64, router: &Arc<Router>) {
        let count = number.saturating_sub(self.confirmed()) as usize;
        for (index, delivery, _) in self.unconfirmed.drain(..count) {
            let attachment = &mut self.attached[index];
            attachment.one_by_one = attachment.one_by_one.saturating_sub(1);
            self.size.subtract(&delivery);
            delivery
                .trace
                .span("acknowledge")
                .set("xmpp.session", &attachment.pair.theirs);
            router.federation().confirm(&attachment.route, &delivery);
        }
    }

    /// Returns the unconfirmed stanzas to their routes.
    pub(crate) async fn finish(&mut self, end: &StreamEnd, router: &Arc<Router>) {
        // The reply to a ping arrives on another stream, possibly just after this one has ended.
        if self
            .request
            .as_ref()
            .is_some_and(|request| request.ping.is_some())
        {
            let _ =
                tokio::time::timeout(Duration::from_millis(200), self.ping_answered(router)).await;
        }
        for (index, attachment) in self.attached.drain(..).enumerate() {
            let own = self.unconfirmed.iter().filter(|(of, ..)| *of == index);
            let _ = attachment.detached.send(Detached {
                end: end.clone(),
                unconfirmed: own.map(|(_, delivery, _)| delivery.clone()).collect(),
                has_answered: self.has_answered,
                had_presence: self.had_presence,
            });
        }
    }

    pub(crate) fn poll_ping(&mut self, router: &Arc<Router>) {
        self.ping_answered(router).now_or_never();
    }
}

impl ConfirmationMode {
    pub fn as_str(self) -> &'static str {
        match self {
            ConfirmationMode::Ping => "pings",
            ConfirmationMode::Kernel => "TCP",
            ConfirmationMode::Enabling { .. } | ConfirmationMode::Managed { .. } => {
                "stream management"
            }
        }
    }
}

/// Returns whether the stanza implies that a user on one side considers a user on the other side
/// available.
pub(crate) fn is_presence(stanza: &Stanza) -> bool {
    matches!(
        (stanza.kind, stanza.type_),
        (Kind::Presence, Type::None | Type::Probe) | (_, Type::Groupchat)
    )
}
