//! The server's side of TLS handshakes with clients.

use std::sync::Arc;
use std::time::Duration;

use rustls::server::{Acceptor, ClientHello};
use rustls::{ProtocolVersion, ServerConfig, ServerConnection};
use tokio::io::AsyncBufReadExt;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::server::TlsStream;
use tokio_rustls::{LazyConfigAcceptor, StartHandshake};
use xmpp_core::sasl::TlsInfo;

use super::certificate::Certificate;
use super::selection::{ALPN_CLIENT, ALPN_HTTP, Identity};
use super::{AcceptError, ClientCertificate, ClientRejection, ClientTrust, Tls};

/// RFC 9266 section 2.
const EXPORTER_LABEL: &[u8] = b"EXPORTER-Channel-Binding";

/// A connection whose handshake is complete. `connection` may already contain all the data that the
/// client sent after the handshake, so read from it before waiting for the socket.
pub struct Accepted {
    /// The TCP stream.
    pub socket: TcpStream,
    /// The TLS state.
    pub connection: ServerConnection,
    /// The channel binding data for SASL.
    pub info: TlsInfo,
    /// The server name that the client sent (SNI).
    pub sni: Option<String>,
    /// The client's certificate, if one was requested.
    pub certificate: Option<Result<ClientCertificate, ClientRejection>>,
}

/// A protocol of a port that XMPP clients share with HTTPS.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ApplicationProtocol {
    /// A client stream (XEP-0368).
    XmppClient,
    /// HTTP.
    Http,
}

/// A connection whose handshake has not begun, or has advanced as far as [`Tls::identify`] needed.
pub struct PendingHandshake(Stage);

enum Stage {
    New(TcpStream),
    /// The ClientHello has been read, but not answered.
    Hello(Box<StartHandshake<TcpStream>>),
    Complete(Box<Secured>),
}

/// The result of a handshake.
struct Secured {
    stream: TlsStream<TcpStream>,
    info: TlsInfo,
    sni: Option<String>,
}

impl From<TcpStream> for PendingHandshake {
    fn from(socket: TcpStream) -> PendingHandshake {
        PendingHandshake(Stage::New(socket))
    }
}

impl Tls {
    /// Determines the protocol of a connection, within the timeout `within`. Continue with
    /// [`Tls::accept`] or [`Tls::accept_https`].
    ///
    /// ALPN is optional (XEP-0368 section 3). Without it, the handshake is completed as for an XMPP
    /// client, and the first byte decides. Browsers always use ALPN, so `clients` does not make them
    /// ask for a certificate.
    pub async fn identify(
        &self,
        socket: TcpStream,
        clients: Option<&ClientTrust>,
        within: Duration,
    ) -> Result<(ApplicationProtocol, PendingHandshake), AcceptError> {
        let identify = async {
            let start = Box::new(LazyConfigAcceptor::new(Acceptor::default(), socket).await?);
            let offered = offered_protocol(&start.client_hello());
            let hello = PendingHandshake(Stage::Hello(start));
            if let Some(protocol) = offered {
                return Ok((protocol, hello));
            }
            let config = |identity: &Identity| self.client_config(identity, true, clients);
            let mut secured = Box::new(self.complete(hello, None, config).await?);
            // A request begins with its method, and XML with `<`, white space or a byte order mark.
            let protocol = match secured.stream.fill_buf().await?.first() {
                None => return Err(AcceptError::Closed),
                Some(byte) if byte.is_ascii_alphabetic() => ApplicationProtocol::Http,
                Some(_) => ApplicationProtocol::XmppClient,
            };
            Ok((protocol, PendingHandshake(Stage::Complete(secured))))
        };
        timeout(within, Box::pin(identify))
            .await
            .unwrap_or(Err(AcceptError::TimedOut))
    }

    /// Performs the handshake with an XMPP client, with the timeout `within`. `to` is the domain of
    /// the stream before STARTTLS. `direct` selects direct TLS. With `clients`, it requests a
    /// certificate from these CAs.
    pub async fn accept(
        &self,
        socket: impl Into<PendingHandshake>,
        to: Option<&str>,
        direct: bool,
        clients: Option<&ClientTrust>,
        within: Duration,
    ) -> Result<Accepted, AcceptError> {
        // Boxed, so that the connection's task does not carry the handshake state for its whole
        // lifetime.
        match timeout(
            within,
            Box::pin(self.handshake(socket.into(), to, direct, clients)),
        )
        .await
        {
            Ok(accepted) => accepted,
            Err(_) => Err(AcceptError::TimedOut),
        }
    }

    /// Performs the handshake with an HTTPS client, using the same certificates.
    pub async fn accept_https(
        &self,
        socket: impl Into<PendingHandshake>,
        within: Duration,
    ) -> Result<(TlsStream<TcpStream>, TlsInfo), AcceptError> {
        let pending = socket.into();
        let run_handshake = async {
            let secured = self
                .complete(pending, None, |identity| identity.https.clone())
                .await?;
            Ok((secured.stream, secured.info))
        };
        timeout(within, Box::pin(run_handshake))
            .await
            .unwrap_or(Err(AcceptError::TimedOut))
    }

    /// Performs the handshake with a TURN client. No application protocol is negotiated.
    pub async fn accept_turn(
        &self,
        socket: TcpStream,
        within: Duration,
    ) -> Result<TlsStream<TcpStream>, AcceptError> {
        let run_handshake = async {
            let start = LazyConfigAcceptor::new(Acceptor::default(), socket).await?;
            let (_, identity) = self.identity(&start.client_hello(), None);
            Ok(start.into_stream(identity.starttls.clone()).await?)
        };
        timeout(within, Box::pin(run_handshake))
            .await
            .unwrap_or(Err(AcceptError::TimedOut))
    }

    /// Returns the client's SNI name and the identity to present.
    fn identity(
        &self,
        hello: &ClientHello<'_>,
        to: Option<&str>,
    ) -> (Option<String>, Arc<Identity>) {
        let can_use = |certificate: &Certificate| self.builder.can_use(hello, certificate);
        let choice = self.selector.load();
        let identity = choice.choose(hello.server_name(), to, can_use).clone();
        (hello.server_name().map(str::to_owned), identity)
    }

    async fn handshake(
        &self,
        pending: PendingHandshake,
        to: Option<&str>,
        direct: bool,
        clients: Option<&ClientTrust>,
    ) -> Result<Accepted, AcceptError> {
        let config = |identity: &Identity| self.client_config(identity, direct, clients);
        let Secured { stream, info, sni } = self.complete(pending, to, config).await?;
        let (socket, connection) = stream.into_inner();
        Ok(Accepted {
            certificate: clients.map(|_| ClientCertificate::new(connection.peer_certificates())),
            socket,
            connection,
            info,
            sni,
        })
    }

    /// Performs what remains of a handshake. `config` selects among the identity's configurations.
    async fn complete(
        &self,
        pending: PendingHandshake,
        to: Option<&str>,
        config: impl FnOnce(&Identity) -> Arc<ServerConfig>,
    ) -> Result<Secured, AcceptError> {
        let start = match pending.0 {
            Stage::New(socket) => LazyConfigAcceptor::new(Acceptor::default(), socket).await?,
            Stage::Hello(start) => *start,
            Stage::Complete(secured) => return Ok(*secured),
        };
        let (sni, identity) = self.identity(&start.client_hello(), to);
        let stream = start.into_stream(config(&identity)).await?;
        let info = info(stream.get_ref().1, &identity)?;
        Ok(Secured { stream, info, sni })
    }

    fn client_config(
        &self,
        identity: &Identity,
        direct: bool,
        clients: Option<&ClientTrust>,
    ) -> Arc<ServerConfig> {
        let config = if direct {
            &identity.direct
        } else {
            &identity.starttls
        };
        match clients {
            Some(trust) => Arc::new(self.builder.requesting_certificate(config, trust)),
            None => config.clone(),
        }
    }
}

/// Returns the first protocol of the client's list that is served, or `None` without ALPN. A list
/// of only other protocols is left to the HTTPS handshake, which rejects it with the proper alert.
fn offered_protocol(hello: &ClientHello<'_>) -> Option<ApplicationProtocol> {
    let first = (hello.alpn()?).find(|name| [ALPN_CLIENT, ALPN_HTTP].contains(name));
    Some(if first == Some(ALPN_CLIENT) {
        ApplicationProtocol::XmppClient
    } else {
        ApplicationProtocol::Http
    })
}

fn info(connection: &ServerConnection, identity: &Identity) -> Result<TlsInfo, AcceptError> {
    let version_1_3 = connection.protocol_version() == Some(ProtocolVersion::TLSv1_3);
    // On TLS 1.2, the exporter is defined only with the extended master secret, and no mechanism
    // uses it.
    let exporter = if version_1_3 {
        exporter(connection)?
    } else {
        None
    };
    let server_end_point = identity.certificate.end_point.clone();
    Ok(TlsInfo {
        ends_at_proxy: false,
        version_1_3,
        exporter,
        server_end_point,
    })
}

fn exporter(connection: &ServerConnection) -> Result<Option<[u8; 32]>, AcceptError> {
    connection
        .export_keying_material([0; 32], EXPORTER_LABEL, None)
        .map(Some)
        .map_err(AcceptError::Refused)
}
