//! TLS handshakes with remote servers. Both sides present a certificate. Session tickets are
//! disabled, since streams are long-lived.

use std::io;
use std::sync::Arc;

use rustls::client::Resumption;
use rustls::pki_types::ServerName;
use rustls::server::{Acceptor, NoServerSessionStorage};
use rustls::sign::SingleCertAndKey;
use rustls::{ClientConfig, Connection, ServerConfig};
use tokio::net::TcpStream;
use tokio_rustls::{LazyConfigAcceptor, TlsConnector};

use super::certificate::Certificate;
use super::{AnyCertificate, Tls, ascii};

/// XEP-0368 section 3.
const ALPN_SERVER: &[u8] = b"xmpp-server";

impl Tls {
    /// Accepts a handshake from a remote server. `to` is the domain of the stream before STARTTLS,
    /// or `None` with direct TLS.
    pub async fn accept_server(
        &self,
        socket: TcpStream,
        to: Option<&str>,
    ) -> io::Result<(TcpStream, Connection)> {
        let start = LazyConfigAcceptor::new(Acceptor::default(), socket).await?;
        let hello = start.client_hello();
        let own = self.own_certificate(to.or(hello.server_name()), |own| {
            self.builder.can_use(&hello, own)
        });
        let mut config = ServerConfig::builder_with_provider(self.builder.provider.clone())
            .with_protocol_versions(self.builder.versions)
            .map_err(io::Error::other)?
            .with_client_cert_verifier(Arc::new(AnyCertificate(self.builder.provider.clone())))
            .with_cert_resolver(own);
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        config
            .alpn_protocols
            .extend(to.is_none().then(|| ALPN_SERVER.to_vec()));
        let (socket, connection) = start.into_stream(Arc::new(config)).await?.into_inner();
        Ok((socket, connection.into()))
    }

    /// Starts a handshake with the server of `theirs`. Presents the certificate of `ours`, or none
    /// if that is `None`.
    pub async fn connect_server(
        &self,
        socket: TcpStream,
        ours: Option<&str>,
        theirs: &str,
        is_direct: bool,
    ) -> io::Result<(TcpStream, Connection)> {
        let config = ClientConfig::builder_with_provider(self.builder.provider.clone())
            .with_protocol_versions(self.builder.versions)
            .map_err(io::Error::other)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(AnyCertificate(
                self.builder.provider.clone(),
            )));
        let mut config = match ours {
            Some(_) => config.with_client_cert_resolver(self.own_certificate(ours, |_| true)),
            None => config.with_no_client_auth(),
        };
        config.resumption = Resumption::disabled();
        config
            .alpn_protocols
            .extend(is_direct.then(|| ALPN_SERVER.to_vec()));
        let name = ServerName::try_from(ascii(theirs).into_owned()).map_err(io::Error::other)?;
        let (socket, connection) = TlsConnector::from(Arc::new(config))
            .connect(name, socket)
            .await?
            .into_inner();
        Ok((socket, connection.into()))
    }

    /// Selects a domain's certificate. A service or component without its own uses that of its
    /// parent domain.
    fn own_certificate(
        &self,
        domain: Option<&str>,
        can_use: impl Fn(&Certificate) -> bool,
    ) -> Arc<SingleCertAndKey> {
        let parent = domain.and_then(|domain| Some(domain.split_once('.')?.1));
        Arc::new(
            self.selector
                .load()
                .choose(domain, parent, can_use)
                .certificate
                .certified
                .clone()
                .into(),
        )
    }
}
