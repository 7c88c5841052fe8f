//! Clients that come through the HTTP ports.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_config::TlsMode;
use meerkat_net::local_origin::LocalOrigin;
use meerkat_net::socket::Socket;
use meerkat_net::socket::websocket::WebSocket;
use xmpp_core::sasl::TlsInfo;

use super::C2s;
use super::negotiation::Negotiator;
use crate::admission::Permit;

/// A client as its connection shows it, or a trusted proxy names it.
#[derive(Clone)]
pub struct WebPeer {
    pub address: SocketAddr,
    pub tls: Option<TlsInfo>,
}

/// A peer that speaks XMPP over WebSocket or BOSH.
pub struct WebClient {
    pub peer: WebPeer,
    /// Set if it reached this server at localhost without TLS.
    pub local_origin: Option<LocalOrigin>,
}

impl C2s {
    /// A place among the connections of clients.
    pub fn admit(&self, peer: &WebPeer) -> Option<Permit> {
        self.admission
            .admit(peer.address.ip())
            .map_err(|bound| self.refuse(peer.address, bound))
            .ok()
    }

    /// Takes a connection whose handshake is done.
    pub fn serve_websocket(self: &Arc<Self>, below: Socket, client: WebClient, permit: Permit) {
        let seconds = self.settings.load().config.modules.websocket.ping_seconds;
        self.serve_page(
            WebSocket::over(below, Duration::from_secs(seconds.into())),
            client,
            Some(permit),
        );
    }

    /// RFC 7395 section 3.9: there is no STARTTLS.
    pub(super) fn serve_page(
        self: &Arc<Self>,
        socket: Socket,
        client: WebClient,
        permit: Option<Permit>,
    ) {
        let WebClient { peer, local_origin } = client;
        self.router.metrics.connections_accepted.add(1);
        let settings = self.settings.load_full();
        let until = settings.unauthenticated_until();
        tokio::spawn(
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
            .run(until),
        );
    }
}
