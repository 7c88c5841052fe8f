//! Verifies MySQL's certificate by the rules of docs/configure/trusted-cas.md.
//!
//! sqlx takes each certificate in `ssl-ca` for a CA, and with `verify_ca` also accepts any public
//! certificate. It therefore connects through a [`Bridge`].

use std::io;

use meerkat_net::relay::{abstract_name, accept_own};
use meerkat_net::tls::{Bridge, CertificateErrorKind, ServerVerifier, TrustedCas, pem};
use sqlx::ConnectOptions;
use sqlx::mysql::{MySqlConnectOptions, MySqlConnection, MySqlSslMode};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpStream, UnixListener, UnixStream};

use super::error::SqlError;
use super::mysql_url::TlsParameters;

/// Returns `None` unless the URL asks for verification.
pub fn bridge(
    options: &MySqlConnectOptions,
    parameters: &TlsParameters,
) -> Result<Option<Bridge>, SqlError> {
    let checks_name = match options.get_ssl_mode() {
        MySqlSslMode::VerifyIdentity => true,
        MySqlSslMode::VerifyCa => false,
        MySqlSslMode::Disabled => return Ok(None),
        // A CA file implies `verify_ca`. The `mysql` client ignores it beside a weaker mode.
        _ if parameters.ca.is_some() => false,
        _ => return Ok(None),
    };
    let cas = parameters.ca.as_deref().map(TrustedCas::read).transpose()?;
    let verifier = ServerVerifier::new(cas).with_system();
    let verifier = verifier.with_name_check(checks_name);
    let invalid =
        |parameter| move |cause: CertificateErrorKind| SqlError::TlsContent { parameter, cause };
    let identity = match (&parameters.certificate, &parameters.key) {
        (Some(certificate), Some(key)) => {
            let chain = pem::read_certificates(certificate).map_err(invalid("ssl-cert"))?;
            let key = pem::read_bundle(key).and_then(|it| pem::private_key(&it));
            Some((chain, key.map_err(invalid("ssl-key"))?))
        }
        (None, None) => None,
        _ => return Err(SqlError::TlsIdentity),
    };
    match Bridge::new(verifier, identity) {
        Ok(bridge) => Ok(Some(bridge)),
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => Err(SqlError::TlsIdentity),
        Err(error) => Err(SqlError::Connect(error.into())),
    }
}

/// `options` must name no TLS files, which sqlx would read for its own session.
pub async fn connect(
    options: &MySqlConnectOptions,
    bridge: &Bridge,
) -> sqlx::Result<MySqlConnection> {
    if let Some(socket) = options.get_socket() {
        return log_in(options, bridge, UnixStream::connect(socket).await?).await;
    }
    let server = TcpStream::connect((host(options), options.get_port())).await?;
    server.set_nodelay(true)?;
    log_in(options, bridge, server).await
}

async fn log_in(
    options: &MySqlConnectOptions,
    bridge: &Bridge,
    mut server: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
) -> sqlx::Result<MySqlConnection> {
    let name = abstract_name();
    let listener = UnixListener::bind(&name)?;
    let serve = async {
        let mut driver = accept_own(listener).await?;
        // The server's greeting, and the driver's request for TLS.
        copy_packet(&mut server, &mut driver).await?;
        copy_packet(&mut driver, &mut server).await?;
        bridge.join(driver, server, host(options)).await
    };
    let local = options.clone().socket(&name);
    let local = local.ssl_mode(MySqlSslMode::Required);
    match tokio::join!(local.connect(), serve) {
        (Err(sqlx::Error::Io(_)), Err(cause)) => Err(cause.into()),
        (Err(sqlx::Error::Io(closed)), Ok(task)) => {
            let alert = task.await.ok().flatten();
            Err(alert.unwrap_or(closed).into())
        }
        (outcome, _) => outcome,
    }
}

fn host(options: &MySqlConnectOptions) -> &str {
    options.get_host().trim_matches(['[', ']'])
}

/// A packet has three bytes for the length of its payload, and one for its sequence number. Nothing
/// after it is read, so that no plaintext can pass as a part of the encrypted stream.
async fn copy_packet(
    from: &mut (impl AsyncRead + Unpin),
    to: &mut (impl AsyncWrite + Unpin),
) -> io::Result<()> {
    let header = from.read_u32_le().await?;
    let mut packet = header.to_le_bytes().to_vec();
    packet.resize(packet.len() + (header & 0xff_ffff) as usize, 0);
    from.read_exact(&mut packet[4..]).await?;
    to.write_all(&packet).await
}
