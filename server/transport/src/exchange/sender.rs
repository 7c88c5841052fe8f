//! The sending half of a server's or a component's stream: it takes from routes, and keeps each stanza until the other end
//! has confirmed it (delivery: confirmed-or-bounced).

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use meerkat_base::time::Millis;
use meerkat_net::xml_stream::StreamEnd;
use meerkat_router::backlog::add_delay;
use meerkat_router::federation::{Route, Size};
use meerkat_router::session::Delivery;
use meerkat_router::{ExpectedAnswer, Router};
use tokio::sync::oneshot;
use tokio::time::Instant;
use xmpp_core::s2s::Pair;
use xmpp_core::sm::{self, HandledTooHigh};
use xmpp_core::{Element, Kind, Stanza, StanzaError, StreamCondition, Type, ns};

/// One write carries about this much at most.
pub const WRITE_BYTES: usize = 64 * 1024;
/// Unconfirmed stanzas: so many may come twice after a break. There are more where only time confirms them.
const WINDOW: Size = Size {
    stanzas: 1_024,
    bytes: 4 << 20,
};
const KERNEL_WINDOW: Size = Size {
    stanzas: 16_384,
    bytes: 8 << 20,
};
/// An `<r/>` or a ping may be unanswered for so long.
const PATIENCE: Duration = Duration::from_secs(30);
/// A stream whose other end used to confirm, and confirms nothing for so long, is ended.
const STALLED: Duration = Duration::from_secs(300);
/// A message that waited longer says when it came.
const DELAYED: Millis = 5_000;

/// A route's place on a stream.
pub struct Attachment {
    pub route: Arc<Route>,
    /// The addresses of its pings.
    pub pair: Pair,
    /// So many stanzas go one at a time, to find the one for which the last stream was ended.
    pub one_by_one: usize,
    pub detached: oneshot::Sender<Detached>,
}

pub struct Detached {
    pub end: StreamEnd,
    pub unconfirmed: Vec<Arc<Delivery>>,
    /// The other end has confirmed something by an answer.
    pub has_answered: bool,
    /// The stream has carried presence or groupchat.
    pub had_presence: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Confirm {
    /// Any answer to a ping confirms all before it.
    Ping,
    /// Pings are not answered. A connection that lives 30 seconds after a write has brought it to the other machine.
    Kernel,
    /// `<enable/>` went behind so many stanzas, and has no answer yet.
    Enabling { after: u64 },
    /// XEP-0198, counted from behind so many stanzas.
    Managed { after: u64 },
}

pub struct Sender {
    attached: Vec<Attachment>,
    /// The route that is asked next, so that none starves another.
    turn: usize,
    /// Each with the place of its route, and when it was written.
    unconfirmed: VecDeque<(usize, Arc<Delivery>, Instant)>,
    size: Size,
    /// Stanzas so far, and the number of the last one that is worth a ping.
    written: u64,
    worth_asking: u64,
    request: Option<Request>,
    pub confirm: Confirm,
    /// The largest stanza that the other end takes (XEP-0478).
    pub max_bytes: usize,
    /// The other end knows its internationalized domain only in A-labels.
    pub uses_a_labels: bool,
    pub had_presence: bool,
    has_answered: bool,
}

/// The one `<r/>` or ping that is under way.
struct Request {
    up_to: u64,
    at: Instant,
    ping: Option<ExpectedAnswer>,
    /// An `<a/>` came that confirmed nothing. The next `<r/>` waits for the tick.
    is_answered: bool,
}

impl Default for Sender {
    fn default() -> Sender {
        Sender {
            attached: Vec::new(),
            turn: 0,
            unconfirmed: VecDeque::new(),
            size: Size::default(),
            written: 0,
            worth_asking: 0,
            request: None,
            confirm: Confirm::Ping,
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

    /// Writes a batch. Gives the number of its stanzas.
    pub(crate) fn write_stanzas(&mut self, router: &Arc<Router>, out: &mut Vec<u8>) -> u64 {
        let (before, mut empty_routes, mut now) = (self.written, 0, None);
        while empty_routes < self.attached.len() && out.len() < WRITE_BYTES && self.has_room() {
            self.turn = (self.turn + 1) % self.attached.len();
            let attachment = &self.attached[self.turn];
            let may_go = attachment.one_by_one == 0 || self.unconfirmed.is_empty();
            empty_routes += 1;
            if let Some(delivery) = may_go.then(|| attachment.route.take()).flatten() {
                empty_routes = 0;
                self.write(
                    delivery,
                    *now.get_or_insert_with(|| (Instant::now(), router.now())),
                    router,
                    out,
                );
            }
        }
        self.written - before
    }

    fn has_room(&self) -> bool {
        let most = match self.confirm {
            Confirm::Ping | Confirm::Kernel if !self.has_answered => KERNEL_WINDOW,
            _ => WINDOW,
        };
        self.size.stanzas < most.stanzas && self.size.bytes < most.bytes
    }

    fn write(
        &mut self,
        delivery: Arc<Delivery>,
        (now, time): (Instant, Millis),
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
            Some(from) if delivery.saved.is_some() && delivery.time + DELAYED < time => {
                let mut delayed = delivery.stanza.clone();
                add_delay(&mut delayed, from.domain(), delivery.time);
                self.write_stanza(&delayed, out);
            }
            _ => self.write_stanza(&delivery.stanza, out),
        }
        if out.len() - start > self.max_bytes {
            out.truncate(start);
            let text = format!(
                "{} takes stanzas of at most {} bytes",
                pair.theirs, self.max_bytes
            );
            let router = router.clone();
            let route = route.clone();
            let error = StanzaError::policy_violation().with_text(text);
            tokio::spawn(async move { router.give_up(&route, &delivery, &error).await });
            return;
        }
        delivery
            .trace
            .span("deliver")
            .set("xmpp.session", &pair.theirs);
        self.written += 1;
        self.size.add(&delivery);
        let is_crowded =
            self.size.stanzas > WINDOW.stanzas / 2 || self.size.bytes > WINDOW.bytes / 2;
        if !delivery.copy || is_crowded || *one_by_one > 0 {
            self.worth_asking = self.written;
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
            (Confirm::Managed { .. }, _) => sm::write_r(out),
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

    /// Is there nothing left that is worth asking about?
    pub(crate) fn is_confirmed(&self) -> bool {
        match self.confirm {
            Confirm::Managed { .. } => self.unconfirmed.is_empty(),
            _ => self.worth_asking <= self.confirmed(),
        }
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.unconfirmed.is_empty() && self.request.is_none()
    }

    /// Do the routes have more to send?
    pub(crate) fn has_queued(&self) -> bool {
        self.attached
            .iter()
            .any(|attachment| attachment.route.queue(|queue| queue.stanzas() > 0))
    }

    /// This end has written `<enable/>`. Nothing else is asked until that is answered.
    pub(crate) fn begin_enabling(&mut self) {
        self.confirm = Confirm::Enabling {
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
            _ if !is_managed => Confirm::Ping,
            Confirm::Enabling { after } => Confirm::Managed { after },
            _ => Confirm::Managed {
                after: self.written,
            },
        };
    }

    pub(crate) fn handle_ack(&mut self, h: u32, router: &Router) -> Result<(), StreamEnd> {
        let Confirm::Managed { after } = self.confirm else {
            return Ok(());
        };
        let sent = (self.written - after) as u32;
        let missing = u64::from(sent.wrapping_sub(h));
        if missing > (self.written - after).min(1 << 31) {
            return Err(HandledTooHigh { h, sent }.stream_error().into());
        }
        if self.written - missing > self.confirmed() {
            (self.request, self.has_answered) = (None, true);
            self.confirm_up_to(self.written - missing, router);
        }
        self.request
            .iter_mut()
            .for_each(|request| request.is_answered = true);
        Ok(())
    }

    /// Resolves when a ping has been answered; never, while none is under way.
    pub(crate) async fn ping_answered(&mut self, router: &Router) {
        let Some(Request {
            ping: Some(ping),
            up_to,
            ..
        }) = &mut self.request
        else {
            return std::future::pending().await;
        };
        let (_, up_to) = (ping.await, *up_to);
        (self.request, self.confirm, self.has_answered) = (None, Confirm::Ping, true);
        self.confirm_up_to(up_to, router);
    }

    /// Once a second while anything is under way. Without `is_reading` an answer may be there and not read.
    pub(crate) fn tick(
        &mut self,
        router: &Router,
        is_blocked: bool,
        is_reading: bool,
    ) -> Result<(), StreamEnd> {
        let timeout =
            |text: &'static str| Err(StreamEnd::fault(StreamCondition::ConnectionTimeout, text));
        if self
            .unconfirmed
            .front()
            .is_some_and(|(.., written)| written.elapsed() > STALLED)
        {
            return timeout("nothing is confirmed");
        }
        self.request
            .iter_mut()
            .filter(|_| !is_reading)
            .for_each(|request| request.at = Instant::now());
        self.request.take_if(|request| request.is_answered);
        let is_overdue = self
            .request
            .take_if(|request| request.at.elapsed() > PATIENCE)
            .is_some();
        match self.confirm {
            Confirm::Managed { .. } | Confirm::Enabling { .. } if is_overdue => {
                return timeout("no acknowledgement");
            }
            Confirm::Ping if is_overdue && !self.has_answered => self.confirm = Confirm::Kernel,
            _ => {}
        }
        if !is_blocked && (self.confirm == Confirm::Kernel || self.is_confirmed()) {
            let old = self
                .unconfirmed
                .iter()
                .take_while(|(.., written)| written.elapsed() > PATIENCE)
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

    fn confirm_up_to(&mut self, number: u64, router: &Router) {
        let count = number.saturating_sub(self.confirmed()) as usize;
        for (place, delivery, _) in self.unconfirmed.drain(..count) {
            let attachment = &mut self.attached[place];
            attachment.one_by_one = attachment.one_by_one.saturating_sub(1);
            self.size.subtract(&delivery);
            delivery
                .trace
                .span("acknowledge")
                .set("xmpp.session", &attachment.pair.theirs);
            router.confirm(&attachment.route, &delivery);
        }
    }

    /// Gives each route back what was not confirmed.
    pub(crate) async fn finish(&mut self, end: &StreamEnd, router: &Router) {
        // A ping's answer comes on another stream, and may be just behind this one's end.
        if self
            .request
            .as_ref()
            .is_some_and(|request| request.ping.is_some())
        {
            let _ =
                tokio::time::timeout(Duration::from_millis(200), self.ping_answered(router)).await;
        }
        for (place, attachment) in self.attached.drain(..).enumerate() {
            let own = self.unconfirmed.iter().filter(|(of, ..)| *of == place);
            let _ = attachment.detached.send(Detached {
                end: end.clone(),
                unconfirmed: own.map(|(_, delivery, _)| delivery.clone()).collect(),
                has_answered: self.has_answered,
                had_presence: self.had_presence,
            });
        }
    }

    pub(crate) fn poll_ping(&mut self, router: &Router) {
        self.ping_answered(router).now_or_never();
    }
}

impl Confirm {
    pub fn as_str(self) -> &'static str {
        match self {
            Confirm::Ping => "pings",
            Confirm::Kernel => "TCP",
            Confirm::Enabling { .. } | Confirm::Managed { .. } => "stream management",
        }
    }
}

/// Does it show that somebody at one end takes somebody at the other for present?
pub(crate) fn is_presence(stanza: &Stanza) -> bool {
    matches!(
        (stanza.kind, stanza.type_),
        (Kind::Presence, Type::None | Type::Probe) | (_, Type::Groupchat)
    )
}
