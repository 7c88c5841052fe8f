//! The server's side of TLS handshakes with clients.

use std::sync::Arc;
use std::time::Duration;

use rustls::server::{Acceptor, ClientHello};
use rustls::{ProtocolVersion, ServerConnection};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;
use xmpp_core::sasl::TlsInfo;

use super::certificate::Certificate;
use super::selection::Identity;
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

impl Tls {
    /// Performs the handshake with an XMPP client, with the timeout `within`. `to` is the domain of
    /// the stream before STARTTLS. `direct` selects direct TLS. With `clients`, it requests a
    /// certificate from these CAs.
    pub async fn accept(
        &self,
        socket: TcpStream,
        to: Option<&str>,
        direct: bool,
        clients: Option<&ClientTrust>,
        within: Duration,
    ) -> Result<Accepted, AcceptError> {
        // Boxed, so that the connection's task does not carry the handshake state for its whole
        // lifetime.
        match timeout(
            within,
            Box::pin(self.handshake(socket, to, direct, clients)),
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
        socket: TcpStream,
        within: Duration,
    ) -> Result<(TlsStream<TcpStream>, TlsInfo), AcceptError> {
        let run_handshake = async {
            let start = LazyConfigAcceptor::new(Acceptor::default(), socket).await?;
            let (_, identity) = self.identity(&start.client_hello(), None);
            let stream = start.into_stream(identity.https.clone()).await?;
            let info = info(stream.get_ref().1, &identity)?;
            Ok((stream, info))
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
        socket: TcpStream,
        to: Option<&str>,
        direct: bool,
        clients: Option<&ClientTrust>,
    ) -> Result<Accepted, AcceptError> {
        let start = LazyConfigAcceptor::new(Acceptor::default(), socket).await?;
        let (sni, identity) = self.identity(&start.client_hello(), to);
        let config = if direct {
            &identity.direct
        } else {
            &identity.starttls
        };
        let config = match clients {
            Some(trust) => Arc::new(self.builder.requesting_certificate(config, trust)),
            None => config.clone(),
        };
        let (socket, connection) = start.into_stream(config).await?.into_inner();

        let info = info(&connection, &identity)?;
        Ok(Accepted {
            certificate: clients.map(|_| ClientCertificate::new(connection.peer_certificates())),
            socket,
            connection,
            info,
            sni,
        })
    }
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
