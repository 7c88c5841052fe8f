//! Clients that connect through the HTTP listeners.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_config::TlsMode;
use meerkat_net::local_origin::LocalOrigin;
use meerkat_net::socket::Socket;
use meerkat_net::socket::websocket::WebSocket;
use xmpp_core::sasl::TlsInfo;

use super::negotiation::Negotiator;
use super::{C2s, ListenerRate};
use crate::admission::Permit;
use crate::http::Protection;

/// The origin of a request, as seen on the connection or as reported by a trusted proxy.
#[derive(Clone)]
pub struct WebPeer {
    /// The client's IP address and port. The port is 0 if a proxy header supplied the address.
    pub address: SocketAddr,
    /// The client's TLS, here or at a trusted proxy. `None` for plain HTTP.
    pub tls: Option<TlsInfo>,
}

/// A client that uses XMPP over WebSocket or BOSH.
pub struct WebClient {
    /// The client's address and TLS state.
    pub peer: WebPeer,
    /// Set if the client reached this server at localhost without TLS.
    pub local_origin: Option<LocalOrigin>,
    /// Decides on which domains the client may log in.
    pub protection: Protection,
    /// The rate limit of the listener on which the client arrived.
    pub rate: ListenerRate,
}

impl C2s {
    /// Admits a client under the c2s connection limits. Returns `None` if a limit is reached.
    pub fn admit(&self, peer: &WebPeer) -> Option<Permit> {
        self.admission
            .admit(peer.address.ip())
            .map_err(|limit| self.refuse(peer.address, limit))
            .ok()
    }

    /// Serves a connection that has completed the WebSocket handshake.
    pub fn serve_websocket(self: &Arc<Self>, below: Socket, client: WebClient, permit: Permit) {
        let seconds = self.settings.load().config.modules.websocket.ping_seconds;
        self.serve_web_stream(
            WebSocket::over(below, Duration::from_secs(seconds.into())),
            client,
            Some(permit),
        );
    }

    /// Serves a WebSocket or BOSH stream. STARTTLS is not offered (RFC 7395 section 3.9).
    pub(super) fn serve_web_stream(
        self: &Arc<Self>,
        socket: Socket,
        client: WebClient,
        permit: Option<Permit>,
    ) {
        let WebClient {
            peer,
            local_origin,
            protection,
            rate,
        } = client;
        self.router.metrics().connections_accepted.add(1);
        let settings = self.settings.load_full();
        let until = settings.unauthenticated_until();
        Task::isolated("connection").spawn(
            Negotiator::new(
                self.clone(),
                settings,
                socket,
                peer.tls,
                peer.address,
                TlsMode::None,
                permit,
            )
            .with_local_origin(local_origin)
            .with_protection(protection)
            .with_rate(rate)
            .run(until),
        );
    }
}
