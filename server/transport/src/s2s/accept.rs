//! Negotiates an incoming s2s stream, from its first byte until the peer has authenticated or
//! started dialback.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};

use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_config::{Policy, S2sTls};
use meerkat_net::socket::Socket;
use meerkat_net::tls::PeerCertificate;
use meerkat_net::xml_stream::{
    NEGOTIATION_TIMEOUT, RECEIVING_TIMEOUT, StreamEnd, XmlStream, set_tcp_timeout,
};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, timeout_at};
use xmpp_core::s2s::incoming::{Host, Incoming, Step};
use xmpp_core::{StreamCondition, StreamError, ns};

use super::S2s;
use super::connect::Security;
use super::stream::Stream;
use crate::listener::AcceptedConnection;
use crate::overload::{out_of_service, refuse_login};

/// The peer of a connection that is being negotiated.
struct IncomingPeer<'a> {
    s2s: &'a S2s,
    address: SocketAddr,
    certificate: Option<PeerCertificate>,
    security: Option<Security>,
    /// Set if the stream was admitted although logins are refused.
    overload_slot: &'a OnceLock<OwnedSemaphorePermit>,
}

impl S2s {
    /// Negotiates an accepted connection, and then starts the task of its stream.
    pub fn serve(self: Arc<Self>, arrival: AcceptedConnection, tls: S2sTls) -> Fut<'static, ()> {
        Box::pin(async move {
            let config = self.config();
            let until = Instant::now()
                + NEGOTIATION_TIMEOUT.min(std::time::Duration::from_secs(
                    config.limits.unauthenticated_seconds.into(),
                ));
            let Some((stream, address, permit)) =
                arrival.admit(&self.admission, self.router.metrics()).await
            else {
                return;
            };
            set_tcp_timeout(&stream, RECEIVING_TIMEOUT);
            let mut xml = XmlStream::new(Socket::Plain(stream), ns::SERVER);
            let mut incoming =
                Incoming::new(tls == S2sTls::Direct, config.s2s.stanza_bytes as usize);
            let overload_slot = OnceLock::new();
            let mut caller = IncomingPeer {
                s2s: &self,
                address,
                certificate: None,
                security: None,
                overload_slot: &overload_slot,
            };
            let cut_off = async {
                self.router.memory_pressure().until_login_is_cut_off().await;
                if overload_slot.get().is_some() {
                    std::future::pending::<()>().await;
                }
            };
            let negotiated = tokio::select! {
                biased;
                negotiated = timeout_at(until, caller.negotiate(&mut xml, &mut incoming, tls)) => negotiated,
                () = cut_off => Ok(Err(refuse_login(self.router.metrics()).into())),
            };
            let end = match (negotiated, caller.security.take()) {
                (Ok(Ok(step)), Some(security)) => {
                    let permits = (permit, overload_slot.into_inner());
                    return Stream::accept(&self, xml, incoming, security, step, until, permits);
                }
                (Ok(Err(end)), _) => end,
                _ => StreamEnd::unauthenticated(),
            };
            tracing::debug!(%address, "failed to negotiate an incoming s2s stream: {end}");
            end.sent()
                .into_iter()
                .for_each(|error| self.router.metrics().stream_error(error));
            incoming.prepare_error(&caller, &mut xml.out);
            xml.write_end(end.sent());
            xml.disconnect().await;
        })
    }

    /// Checks whether a stream between the two domains is allowed.
    pub(super) fn admit(&self, ours: &str, theirs: Option<&str>) -> Result<(), StreamError> {
        use StreamCondition::*;
        let router = &self.router;
        let error = |condition, text: String| Err(StreamError::new(condition).with_text(text));
        let is_disabled = |domain| router.domains().is_disabled(domain);
        match theirs {
            _ if is_disabled(ours) => error(HostGone, format!("{ours} is no longer served here")),
            _ if !router.is_ours(ours) => error(HostUnknown, format!("{ours} is not served here")),
            Some(theirs)
                if router.is_ours(theirs)
                    || is_disabled(theirs)
                    || theirs == cluster::RESERVED_DOMAIN =>
            {
                error(InvalidFrom, format!("{theirs} is a domain of this server"))
            }
            Some(theirs) if self.config().s2s.policy(theirs) == Policy::Refuse => error(
                PolicyViolation,
                format!("{theirs} is refused by the policy of {ours}"),
            ),
            _ => Ok(()),
        }
    }
}

impl IncomingPeer<'_> {
    async fn negotiate(
        &mut self,
        xml: &mut XmlStream,
        incoming: &mut Incoming,
        tls: S2sTls,
    ) -> Result<Step, StreamEnd> {
        if tls == S2sTls::Direct {
            Box::pin(self.tls_handshake(xml, None)).await?;
        }
        loop {
            let frame = xml.negotiate().await?;
            match incoming.handle_frame(frame, self, &mut xml.out)? {
                Step::Read => {}
                Step::Restart => xml.scanner.reset(),
                Step::StartTls { ours } => {
                    Box::pin(self.tls_handshake(xml, Some(ours.as_str()))).await?
                }
                Step::Ended(error) => return Err(StreamEnd::Received(error)),
                step @ (Step::Authenticated(_) | Step::Dialback(_)) => return Ok(step),
            }
        }
    }

    /// Admits the stream although logins are refused, if it may be needed to verify the dialback
    /// key of an outgoing stream (XEP-0220 section 2.1.2). It may also authenticate, because a
    /// server can send `<db:verify/>` on an ordinary stream of its own.
    fn take_overload_slot(&self, ours: &str, theirs: Option<&str>) -> bool {
        let slots = self.s2s.overload_slots.clone();
        theirs.is_some_and(|theirs| self.s2s.has_route(ours, theirs))
            && slots
                .try_acquire_owned()
                .is_ok_and(|slot| self.overload_slot.set(slot).is_ok())
    }

    async fn tls_handshake(
        &mut self,
        xml: &mut XmlStream,
        to: Option<&str>,
    ) -> Result<(), StreamEnd> {
        let handshake = self
            .s2s
            .tls
            .accept_server(xml.take_plain().await?, to)
            .await;
        let (stream, connection) = handshake.inspect_err(
            |error| tracing::debug!(address = %self.address, %error, "the TLS handshake failed"),
        )?;
        self.certificate = self.s2s.trust.inspect(connection.peer_certificates()).ok();
        self.security = Some(Security::of(
            self.address,
            &connection,
            self.certificate.as_ref(),
        ));
        *xml = XmlStream::new(Socket::tls(stream, connection), ns::SERVER);
        Ok(())
    }
}

impl Host for IncomingPeer<'_> {
    fn admit(&self, ours: &str, theirs: Option<&str>) -> Result<(), StreamError> {
        let router = &self.s2s.router;
        if router.is_out_of_service() {
            return Err(out_of_service());
        }
        if router.memory_pressure().refuses_logins()
            && self.overload_slot.get().is_none()
            && !self.take_overload_slot(ours, theirs)
        {
            return Err(refuse_login(router.metrics()));
        }
        self.s2s.admit(ours, theirs)
    }

    fn is_certified(&self, theirs: &str) -> bool {
        self.certificate
            .as_ref()
            .is_some_and(|certificate| certificate.check(theirs).is_ok())
    }

    fn stream_id(&self) -> String {
        random_id()
    }
}
