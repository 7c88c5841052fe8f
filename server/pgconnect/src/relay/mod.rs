//! Connections with features that sqlx lacks. sqlx takes neither an open socket nor a TLS
//! configuration, so this module connects and logs in itself. sqlx then talks to the server through
//! a Unix socket within this process.

mod login;

use std::io;
use std::sync::Arc;

use meerkat_base::task::Task;
use meerkat_config::permissions::user_name;
use meerkat_net::relay::{abstract_name, accept_own, forward};
use meerkat_net::tls::server_end_point;
use rustls::pki_types::ServerName;
use sqlx::ConnectOptions;
use sqlx::postgres::{PgConnection, PgSslMode};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpStream, UnixListener, UnixStream};
use tokio_rustls::TlsConnector;

use crate::Host;
use crate::host::socket_path;
use crate::tls::{TlsError, TlsFiles};
pub use login::AllowedMethods;
use login::{Channel, LoginError};

trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

/// Connects with TLS if `tls` has the files for it.
pub async fn connect(host: &Host, tls: Option<TlsFiles>) -> Result<PgConnection, sqlx::Error> {
    let (mut server, channel) = open(host, tls).await?;
    let directory = abstract_name();
    let port = host.address.port;
    let listener = UnixListener::bind(socket_path(&directory, port))?;
    let serve = async {
        let mut driver = accept_own(listener).await?;
        login::log_in(host, &channel, &mut driver, &mut server).await?;
        Task::isolated("PostgreSQL relay").spawn(forward(driver, server));
        Ok(())
    };
    let options = host.driver.clone().socket(directory).port(port);
    let options = options.ssl_mode(PgSslMode::Disable);
    let ((), connection) = tokio::try_join!(serve, options.connect())?;
    Ok(connection)
}

async fn open(
    host: &Host,
    tls: Option<TlsFiles>,
) -> Result<(Box<dyn Socket>, Channel), sqlx::Error> {
    let address = &host.address;
    if let Some(directory) = address.socket_directory() {
        let socket = UnixStream::connect(socket_path(&directory, address.port)).await?;
        if let Some(wanted) = &host.requirements.peer
            && user_name(socket.peer_cred()?.uid()).as_ref() != Some(wanted)
        {
            return Err(LoginError::WrongPeer.into());
        }
        return Ok((Box::new(socket), Channel::default()));
    }
    let mut socket = match address.ip {
        Some(ip) => TcpStream::connect((ip, address.port)).await?,
        None => TcpStream::connect((address.name.as_str(), address.port)).await?,
    };
    socket.set_nodelay(true)?;
    let Some(files) = tls else {
        return Ok((Box::new(socket), Channel::default()));
    };
    let settings = &host.requirements.tls;
    if !settings.is_direct {
        request_tls(&mut socket).await?;
    }
    let (config, identity) = settings.for_relay(files)?;
    let name = ServerName::try_from(address.name.clone())
        .map_err(|error| sqlx::Error::Tls(error.into()))?;
    let socket = match TlsConnector::from(Arc::new(config))
        .connect(name, socket)
        .await
    {
        // An older server takes the handshake for a malformed startup message.
        Err(error) if settings.is_direct && error.kind() != io::ErrorKind::InvalidData => {
            return Err(TlsError::DirectNotAccepted.into());
        }
        socket => socket?,
    };
    let (_, session) = socket.get_ref();
    if settings.is_direct && session.alpn_protocol().is_none() {
        return Err(TlsError::DirectNotAccepted.into());
    }
    let certificate = session.peer_certificates().and_then(<[_]>::first);
    let channel = Channel {
        is_encrypted: true,
        end_point: certificate.and_then(|der| server_end_point(der)),
        has_client_certificate: identity.was_sent(),
    };
    Ok((Box::new(socket), channel))
}

/// Reads exactly one byte, so that no plaintext can pass as a part of the encrypted stream.
async fn request_tls(socket: &mut TcpStream) -> Result<(), sqlx::Error> {
    let mut request = bytes::BytesMut::new();
    postgres_protocol::message::frontend::ssl_request(&mut request);
    socket.write_all(&request).await?;
    match socket.read_u8().await? {
        b'S' => Ok(()),
        b'N' => Err(TlsError::NotOffered.into()),
        _ => Err(sqlx::Error::Protocol(
            "unexpected response to the TLS request".into(),
        )),
    }
}
