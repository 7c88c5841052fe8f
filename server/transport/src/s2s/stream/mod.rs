//! The task of an s2s stream after negotiation, in either direction. It tracks the domain pairs
//! that may use the stream, and adds further ones by dialback.

mod dialback;

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::random::random_id;
use meerkat_base::task::Task;
use meerkat_config::Policy;
use meerkat_net::xml_stream::{NEGOTIATION_TIMEOUT, StreamEnd, XmlStream};
use meerkat_router::federation::destination::route_address;
use meerkat_router::federation::{RecentMessages, Signal};
use meerkat_telemetry::federation::StreamKind;
use meerkat_telemetry::limit::LimitKind;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;
use xmpp_core::s2s::dialback::Dialback;
use xmpp_core::s2s::incoming::{Incoming, Step};
use xmpp_core::s2s::{Pair, Proof, find_pair};
use xmpp_core::sm::{self, Enabled};
use xmpp_core::xml::Fault;
use xmpp_core::{
    Condition, Element, Frame, Jid, Malformed, Stanza, StreamCondition, StreamError, ns,
};

use super::S2s;
use super::connect::{Connected, PeerVerification, Security};
use super::handle::{Authenticated, Command, StreamHandle};
use super::remote_domains::RESUMABLE;
use crate::admission::Permit;
use crate::exchange::Exchange;
use crate::exchange::sender::Attachment;

/// Incoming streams get a longer idle timeout: the peer can best decide when it is done, and can
/// close its own stream without losing stanzas.
const INCOMING_IDLE_FACTOR: u32 = 6;

pub struct Stream {
    s2s: Arc<S2s>,
    exchange: Exchange,
    handle: Arc<StreamHandle>,
    id: String,
    pairs: Vec<(Authenticated, Arc<RecentMessages>)>,
    /// Incoming streams: the dialback requests being verified, and the total number so far.
    verifying: Vec<Pair>,
    claims: usize,
    /// Outgoing streams: routes whose dialback request is unanswered, with their deadlines.
    claiming: Vec<(Attachment, Instant)>,
    idle: Duration,
    authenticate_by: Instant,
    _permit: Option<Permit>,
    /// Held by a stream that was admitted while logins were refused, until it has authenticated a
    /// domain that has a route.
    overload_slot: Option<OwnedSemaphorePermit>,
}

/// The negotiated properties of a stream. [`StreamHandle`] has fields of the same names.
struct Mode {
    is_incoming: bool,
    is_bidi: bool,
    can_be_shared: bool,
}

impl Stream {
    /// Starts the task of an incoming stream. `step` is the last step of its negotiation.
    pub fn accept(
        s2s: &Arc<S2s>,
        xml: XmlStream,
        incoming: Incoming,
        security: Security,
        step: Step,
        until: Instant,
        (permit, overload_slot): (Permit, Option<OwnedSemaphorePermit>),
    ) {
        let mut stream = Stream::new(
            s2s,
            xml,
            incoming.id,
            security,
            Mode {
                is_incoming: true,
                is_bidi: incoming.is_bidi,
                can_be_shared: false,
            },
        );
        stream.authenticate_by = until;
        stream._permit = Some(permit);
        stream.overload_slot = overload_slot;
        stream.idle *= INCOMING_IDLE_FACTOR;
        stream.exchange.sender.uses_a_labels = incoming.uses_a_labels;
        let added = match step {
            Step::Authenticated(pair) => stream.add(Authenticated {
                pair,
                proof: Proof::External,
                verification: PeerVerification::Certificate,
            }),
            Step::Dialback(dialback) => stream.handle_dialback(dialback),
            _ => Err(StreamEnd::unauthenticated()),
        };
        Task::isolated("s2s stream").spawn(stream.run(added));
    }

    /// Starts the task of an outgoing stream.
    pub fn initiate(s2s: &Arc<S2s>, pair: Pair, connected: Connected) -> Arc<StreamHandle> {
        let Connected {
            xml,
            established,
            security,
            verification,
            uses_a_labels,
        } = connected;
        let features = established.features;
        let mut stream = Stream::new(
            s2s,
            xml,
            established.id,
            security,
            Mode {
                is_incoming: false,
                is_bidi: features.bidi,
                can_be_shared: features.dialback_errors,
            },
        );
        stream.exchange.sender.max_bytes = features.max_bytes.unwrap_or(usize::MAX);
        stream.exchange.sender.uses_a_labels = uses_a_labels;
        if features.stream_management {
            stream.exchange.enable();
        }
        let handle = stream.handle.clone();
        let added = stream.add(Authenticated {
            pair,
            proof: established.proof,
            verification,
        });
        Task::isolated("s2s stream").spawn(stream.run(added));
        handle
    }

    fn new(
        s2s: &Arc<S2s>,
        xml: XmlStream,
        id: String,
        security: Security,
        mode: Mode,
    ) -> Box<Stream> {
        let Mode {
            is_incoming,
            is_bidi,
            can_be_shared,
        } = mode;
        let kind = if is_incoming {
            StreamKind::Incoming
        } else {
            StreamKind::Outgoing
        };
        let exchange = Exchange::new(s2s.router.clone(), xml, kind, None);
        let control = exchange.control.clone();
        let since = Instant::now();
        Box::new(Stream {
            s2s: s2s.clone(),
            exchange,
            handle: Arc::new(StreamHandle {
                control,
                is_incoming,
                is_bidi,
                can_be_shared,
                security,
                since,
                ended: Default::default(),
                state: Default::default(),
            }),
            id,
            pairs: Vec::with_capacity(1),
            verifying: Vec::new(),
            claims: 0,
            claiming: Vec::new(),
            idle: Duration::from_secs(s2s.config().s2s.idle_seconds.into()),
            authenticate_by: since,
            _permit: None,
            overload_slot: None,
        })
    }

    async fn run(mut self: Box<Self>, added: Result<(), StreamEnd>) {
        let serving = Task::isolated("s2s exchange").catch(self.serve(added));
        let end = serving.await.map_or_else(StreamEnd::from, |Err(end)| end);
        Box::pin(self.finish(end)).await;
    }

    async fn serve(
        &mut self,
        added: Result<(), StreamEnd>,
    ) -> Result<std::convert::Infallible, StreamEnd> {
        added?;
        let mut until = self.run_maintenance()?;
        loop {
            let element = match self.exchange.next(until).await? {
                Some(Frame::Stanza(stanza)) if self.is_send_only() && stanza.is_error() => {
                    self.handle_bounce(stanza);
                    continue;
                }
                Some(Frame::Stanza(stanza)) => {
                    let pair = self.pair_of(&stanza)?;
                    self.exchange.submit(stanza, Some(&self.pairs[pair].1));
                    continue;
                }
                Some(Frame::Malformed(malformed)) => {
                    self.handle_malformed(malformed)?;
                    continue;
                }
                Some(Frame::Element(element)) => Some(element),
                _ => None,
            };
            if let Some(element) = element {
                Box::pin(self.handle_element(element)).await?;
            }
            until = self.run_maintenance()?;
        }
    }

    fn is_send_only(&self) -> bool {
        !self.handle.is_incoming && !self.handle.is_bidi
    }

    /// Handles an error stanza on a send-only stream. ejabberd rejects a stanza that it cannot
    /// decode on the stream that carried it, even if that stream is one-way. The peer was
    /// authenticated for these pairs when the stream was opened.
    fn handle_bounce(&mut self, stanza: Stanza) {
        match find_pair(self.pairs.iter().map(|(known, _)| &known.pair), &stanza) {
            Ok(_) => self.exchange.submit(stanza, None),
            Err(_) => self.discard("error stanza for other domains"),
        }
    }

    fn discard(&mut self, reason: &'static str) {
        tracing::debug!(address = %self.handle.security.address, reason, "dropped a stanza from a remote server");
        self.exchange.discard();
    }

    fn pair_of(&self, stanza: &Stanza) -> Result<usize, StreamEnd> {
        if self.is_send_only() {
            return Err(StreamEnd::fault(
                StreamCondition::NotAuthorized,
                "this stream is not bidirectional",
            ));
        }
        Ok(find_pair(
            self.pairs.iter().map(|(known, _)| &known.pair),
            stanza,
        )?)
    }

    /// Handles a malformed stanza. Servers disagree on which JIDs are valid, and one bad nick in a
    /// room must not close the stream for all users.
    fn handle_malformed(
        &mut self,
        Malformed {
            mut stanza,
            condition,
            fault,
        }: Malformed,
    ) -> Result<(), StreamEnd> {
        match fault {
            Fault::From if !self.pairs.is_empty() => {
                self.discard("malformed sender address");
                return Ok(());
            }
            _ if self.is_send_only() && stanza.is_error() => {
                self.discard("malformed error stanza");
                return Ok(());
            }
            Fault::To => {
                let theirs = stanza.from.as_ref().map(|from| from.domain());
                let pairs = self.pairs.iter().map(|(known, _)| &known.pair);
                let mut ours = pairs
                    .filter(|pair| Some(pair.theirs.as_str()) == theirs)
                    .map(|pair| &pair.ours);
                // If only the resource is invalid, the error comes from the addressed bare JID.
                let is_ours = |to: &Jid| ours.clone().any(|domain| domain.as_str() == to.domain());
                let addressed = stanza.to.clone().filter(is_ours);
                stanza.to = addressed.or_else(|| ours.next().cloned());
            }
            _ => {}
        }
        self.pair_of(&stanza)?;
        self.exchange.refuse_malformed(&Malformed {
            stanza,
            condition,
            fault,
        });
        Ok(())
    }

    async fn handle_element(&mut self, element: Element) -> Result<(), StreamEnd> {
        let may_enable =
            self.handle.is_incoming && !self.pairs.is_empty() && self.exchange.h().is_none();
        match (element.ns(), element.name()) {
            (ns::DIALBACK, _) => self.handle_dialback(Dialback::read(&element)?)?,
            (ns::SM, "enable") if may_enable => {
                // A bidirectional stream is not resumable: the other direction would stall until
                // the resumption.
                let id =
                    (sm::Enable::parse(&element).resume && !self.handle.is_bidi).then(random_id);
                let max = id.as_ref().map(|_| RESUMABLE.as_secs() as u32);
                sm::write_enabled(
                    Enabled {
                        id: id.as_deref(),
                        max,
                        location: None,
                    },
                    &mut self.exchange.xml.out,
                );
                self.handle.state.lock().resume_id = id;
                self.exchange.set_managed(0);
            }
            (ns::SM, "resume") if may_enable => {
                if self.resume(&element).await.is_none() {
                    self.exchange
                        .xml
                        .out
                        .extend(sm::failed(Condition::ItemNotFound, None));
                }
            }
            (ns::SM, "enable" | "resume") => self
                .exchange
                .xml
                .out
                .extend(sm::failed(Condition::UnexpectedRequest, None)),
            // Ignore a late request: this server can always open its own stream instead.
            (ns::BIDI, "bidi") => {}
            _ => return Err(StreamError::new(StreamCondition::UnsupportedStanzaType).into()),
        }
        Ok(())
    }

    /// Resumes a stream (XEP-0198 section 5). A receive-only stream has no state to restore except
    /// its count.
    async fn resume(&mut self, request: &Element) -> Option<()> {
        let id = sm::Resume::parse(request)
            .filter(|_| !self.handle.is_bidi)?
            .previd;
        let former = self
            .s2s
            .domains
            .take_resumable(&self.pairs.first()?.0.pair.theirs, &id)?;
        former.control.end(StreamEnd::fault(
            StreamCondition::Conflict,
            "the stream was resumed",
        ));
        let h = (*former.ended.wait().await)?;
        sm::write_resumed(&id, h, &mut self.exchange.xml.out);
        self.handle.state.lock().resume_id = Some(id);
        self.exchange.set_managed(h);
        Some(())
    }

    fn add(&mut self, known: Authenticated) -> Result<(), StreamEnd> {
        let router = &self.s2s.router;
        let config = self.s2s.config();
        let pair = &known.pair;
        let Some(shared) = self
            .s2s
            .domains
            .add(&pair.theirs, &self.handle, &config.s2s)
        else {
            router.metrics().limit_reached(LimitKind::Streams);
            return Err(StreamEnd::fault(
                StreamCondition::ResourceConstraint,
                format!("{} has too many streams", pair.theirs),
            ));
        };
        tracing::info!(
            ours = %pair.ours, theirs = %pair.theirs, address = %self.handle.security.address,
            incoming = self.handle.is_incoming, proof = known.proof.as_str(), "s2s stream opened"
        );
        if self.overload_slot.is_some()
            && self.s2s.has_route(pair.ours.as_str(), pair.theirs.as_str())
        {
            self.overload_slot = None;
        }
        self.exchange.xml.allow_stanzas(&config);
        self.exchange.bucket.get_or_insert(shared.bucket);
        self.handle.state.lock().pairs.push(known.clone());
        self.s2s
            .domains
            .history(&pair.theirs, |history| history.reached = Some(router.now()));
        if self.handle.is_incoming {
            self.s2s
                .domains
                .history(&pair.theirs, |history| history.last_refusal = None);
            let address = route_address(pair.ours.as_str(), pair.theirs.as_str());
            match address.filter(|address| {
                self.handle.is_bidi && router.cluster().find(&address.bare()).is_empty()
            }) {
                Some(unclaimed) => _ = router.federation().open_route(&unclaimed),
                None => router.federation().signal_pair(pair, Signal::Retry),
            }
        }
        self.pairs.push((known, shared.recent));
        Ok(())
    }

    /// Executes queued commands, and closes the stream if it is idle or no longer allowed. Returns
    /// the time of the next check.
    fn run_maintenance(&mut self) -> Result<Instant, StreamEnd> {
        let commands = std::mem::take(&mut self.handle.state.lock().commands);
        for command in commands {
            match command {
                Command::Verified(pair, verified) => self.handle_verified(pair, verified)?,
                Command::Attach(attachment) if self.handle.find(&attachment.pair).is_some() => {
                    self.exchange.attach(attachment)
                }
                Command::Attach(attachment) => {
                    let pair = attachment.pair.clone();
                    self.write(Dialback::Claim {
                        key: self.s2s.secret.key(&pair, &self.id),
                        pair,
                    });
                    self.claiming
                        .push((attachment, Instant::now() + NEGOTIATION_TIMEOUT));
                }
            }
        }
        let now = Instant::now();
        if self.pairs.is_empty() {
            self.exchange.xml.check_unauthenticated()?;
            return if now < self.authenticate_by {
                Ok(self.authenticate_by)
            } else {
                Err(StreamEnd::unauthenticated())
            };
        }
        self.handle.state.lock().confirm = self.exchange.sender.confirm.as_str();
        self.claiming.retain(|(_, until)| *until > now);
        let idle_at = self.exchange.last_stanza + self.idle;
        let expires_at = self.certificate_validity().map(|left| now + left);
        if !self.handle.control.is_closing() {
            self.check_pairs()?;
            if expires_at == Some(now) {
                // RFC 6120 section 13.7.2.3.
                self.handle.control.close(Some(
                    StreamError::new(StreamCondition::Reset)
                        .with_text("the certificate has expired"),
                ));
            } else if idle_at <= now && self.exchange.is_idle() {
                self.handle.control.close(None);
            }
        }
        Ok(self
            .claiming
            .iter()
            .map(|(_, until)| *until)
            .chain(expires_at)
            .fold(idle_at, Instant::min))
    }

    /// Returns the remaining validity of the peer's certificate, if the stream's authentication
    /// depends on it.
    fn certificate_validity(&self) -> Option<Duration> {
        let (first, _) = self.pairs.first()?;
        let depends_on_stream = matches!(
            first.verification,
            PeerVerification::Certificate | PeerVerification::ParentCertificate
        ) && (!self.handle.is_incoming || first.proof == Proof::External);
        let expires = self.handle.security.expires.filter(|_| depends_on_stream)?;
        Some(Duration::from_millis(
            ((expires as u64 + 1) * 1000).saturating_sub(self.s2s.router.now()),
        ))
    }

    /// Rechecks the pairs, because a reload or an operator may have removed a domain or changed a
    /// policy.
    fn check_pairs(&self) -> Result<(), StreamEnd> {
        for (
            Authenticated {
                pair, verification, ..
            },
            _,
        ) in &self.pairs
        {
            if !self.s2s.router.is_ours(pair.ours.as_str()) {
                self.handle
                    .control
                    .close(Some(StreamCondition::HostGone.into()));
                continue;
            }
            self.s2s
                .admit(pair.ours.as_str(), Some(pair.theirs.as_str()))?;
            if *verification == PeerVerification::Dns
                && self.s2s.config().s2s.policy(pair.theirs.as_str()) != Policy::Dialback
            {
                return Err(StreamEnd::fault(
                    StreamCondition::PolicyViolation,
                    "a valid certificate is required now",
                ));
            }
        }
        Ok(())
    }

    fn write(&mut self, mut dialback: Dialback) {
        if self.exchange.sender.uses_a_labels {
            dialback.use_a_labels();
        }
        dialback.write(&mut self.exchange.xml.out);
    }

    async fn finish(mut self: Box<Self>, end: StreamEnd) {
        let end = self.exchange.finish(end).await;
        self.claiming.clear();
        self.handle.state.lock().commands.clear();
        let is_resumable =
            matches!(end, StreamEnd::Broken(_)) && self.handle.state.lock().resume_id.is_some();
        for (Authenticated { pair, .. }, recent) in &self.pairs {
            let is_incoming = self.handle.is_incoming;
            tracing::info!(ours = %pair.ours, theirs = %pair.theirs, incoming = is_incoming, "s2s stream closed: {end}");
            self.s2s
                .domains
                .remove(&pair.theirs, &self.handle, is_resumable);
            self.s2s.domains.history(&pair.theirs, |history| {
                history.reached = Some(self.s2s.router.now())
            });
            match &end {
                StreamEnd::Received(None) => recent.forget_stream(self.exchange.inbound.id),
                StreamEnd::Fault(error) if is_incoming => {
                    self.s2s.refused_stream(&pair.theirs, &error.to_string())
                }
                _ => {}
            }
            if is_incoming && !end.is_orderly() && self.exchange.sender.had_presence {
                self.s2s
                    .router
                    .federation()
                    .signal_pair(pair, Signal::Resync);
            }
        }
        let _ = self.handle.ended.set(self.exchange.h());
        self.exchange.xml.disconnect().await;
    }
}
