//! A port that serves both XMPP clients with direct TLS and HTTPS (XEP-0368 section 3).
//!
//! ```text
//! listener -> admission -> PROXY header -> ALPN, or else the first byte -> admission of c2s  -> c2s
//!                                                                       `> admission of HTTP -> http
//! ```
//!
//! A connection whose protocol is unknown counts against neither side, so that a full HTTP listener
//! cannot lock out clients, or the reverse.

use std::net::SocketAddr;
use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_config::{C2sListener, HttpListener, Limit};
use meerkat_net::tls::{AcceptError, ApplicationProtocol, PendingHandshake};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::admission::{Admission, ListenerLimit, Permit};
use crate::c2s::{C2s, ListenerRate};
use crate::http::{HANDSHAKE_TIMEOUT, Http};
use crate::listener::AcceptedConnection;
use crate::overload::refuse_login;

/// The two listeners of a shared port.
pub struct SharedPort {
    c2s: Arc<C2s>,
    c2s_settings: C2sListener,
    c2s_limit: ListenerLimit,
    http: Arc<Http>,
    http_settings: Arc<HttpListener>,
    http_limit: ListenerLimit,
    /// Becomes true when the HTTP listeners close. In a drain, that is later than for clients.
    http_closing: watch::Receiver<bool>,
}

impl SharedPort {
    /// Combines a client listener and an HTTP listener that have the same address.
    pub fn new(
        (c2s, c2s_settings): (Arc<C2s>, &C2sListener),
        (http, http_settings): (Arc<Http>, &HttpListener),
        http_closing: watch::Receiver<bool>,
    ) -> Arc<SharedPort> {
        Arc::new(SharedPort {
            c2s,
            c2s_settings: c2s_settings.clone(),
            c2s_limit: ListenerLimit::new(c2s_settings.max_connections),
            http,
            http_settings: Arc::new(http_settings.clone()),
            http_limit: ListenerLimit::new(http_settings.max_connections),
            http_closing,
        })
    }

    /// Returns the limit on connections whose protocol is unknown: as many as both sides can have.
    pub fn max_unidentified(&self) -> Limit {
        let clients = self.c2s_settings.max_connections.at_most();
        let both = clients.zip(self.http_settings.max_connections.at_most());
        both.map_or(Limit::None, |(one, other)| {
            Limit::AtMost(one.saturating_add(other))
        })
    }

    /// Serves an accepted connection as the listener of its protocol would.
    pub fn serve(self: Arc<Self>, arrival: AcceptedConnection) -> Fut<'static, ()> {
        Box::pin(async move {
            let until = self.c2s.unauthenticated_until();
            let Some((protocol, handshake, peer)) = self.identify(arrival, until).await else {
                return;
            };
            match protocol {
                ApplicationProtocol::XmppClient => self.serve_client(handshake, peer, until).await,
                ApplicationProtocol::Http => self.serve_https(handshake, peer).await,
            }
        })
    }

    async fn identify(
        &self,
        arrival: AcceptedConnection,
        until: Instant,
    ) -> Option<(ApplicationProtocol, PendingHandshake, SocketAddr)> {
        let (c2s, proxies) = (&self.c2s, &self.http_settings.trusted_proxies);
        let (stream, peer, _permit) = arrival
            .admit_with_proxies(proxies, self.http.unidentified_admission(), c2s.metrics())
            .await?;
        let trust = c2s.client_trust(self.c2s_settings.client_certificates);
        let within = HANDSHAKE_TIMEOUT.min(until.saturating_duration_since(Instant::now()));
        let identified = tokio::select! {
            biased;
            identified = c2s.tls.identify(stream, trust, within) => identified,
            () = c2s.memory_pressure().until_login_is_cut_off() => {
                drop(refuse_login(c2s.metrics()));
                return None;
            }
        };
        let log = |error: AcceptError| tracing::debug!(%peer, %error, "the TLS handshake failed");
        let (protocol, handshake) = identified.map_err(log).ok()?;
        Some((protocol, handshake, peer))
    }

    async fn serve_client(&self, handshake: PendingHandshake, peer: SocketAddr, until: Instant) {
        // The client gets no stream header, so it tries the domain's next address.
        if self.c2s.is_closing() {
            return;
        }
        self.c2s.metrics().connections_accepted.add(1);
        let Some(permit) = self.admit(&self.c2s.admission, &self.c2s_limit, peer, false) else {
            return;
        };
        let at = &self.c2s_settings;
        let (certificates, rate) = (at.client_certificates, ListenerRate::of(at));
        let c2s = self.c2s.clone();
        Box::pin(c2s.serve_direct_tls(handshake, peer, permit, until, certificates, rate)).await;
    }

    async fn serve_https(&self, handshake: PendingHandshake, peer: SocketAddr) {
        let settings = self.http_settings.clone();
        let is_proxy = (settings.trusted_proxies.iter()).any(|network| network.contains(peer.ip()));
        if let Some(permit) = self.admit(self.http.admission(), &self.http_limit, peer, is_proxy) {
            let closing = self.http_closing.clone();
            Box::pin(
                self.http
                    .serve_shared(handshake, peer, permit, settings, closing),
            )
            .await;
        }
    }

    /// Applies the limits of one side. A reverse proxy is exempt from the limit per address.
    fn admit(
        &self,
        admission: &Admission,
        listener: &ListenerLimit,
        peer: SocketAddr,
        is_proxy: bool,
    ) -> Option<Permit> {
        let permit = if is_proxy {
            admission.admit_without_address()
        } else {
            admission.admit(peer.ip())
        };
        let permit = permit.and_then(|permit| permit.with_listener(listener));
        permit.map_err(|limit| self.c2s.refuse(peer, limit)).ok()
    }
}
