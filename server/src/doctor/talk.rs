//! A client that only wants to know whether a port speaks what it should.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// What connecting, or one answer, may take.
const PATIENCE: Duration = Duration::from_secs(5);
const ANSWER_MAX_BYTES: usize = 64 << 10;

pub async fn connect(address: SocketAddr) -> io::Result<TcpStream> {
    within(TcpStream::connect(address)).await
}

/// Whether the certificate is a good one is examined elsewhere, from its file.
pub async fn tls(stream: TcpStream, host: &str) -> io::Result<TlsStream<TcpStream>> {
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = ClientConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(crate::tls::AnyCertificate(provider)))
        .with_no_client_auth();
    let ascii = idna::domain_to_ascii(host).unwrap_or_else(|_| host.to_owned());
    let name = ServerName::try_from(ascii).map_err(io::Error::other)?;
    within(TlsConnector::from(Arc::new(config)).connect(name, stream)).await
}

/// Says something, and reads until the answer has what is wanted of it.
pub async fn ask(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    words: &str,
    wanted: &str,
) -> io::Result<String> {
    within(stream.write_all(words.as_bytes())).await?;
    let mut answer = Vec::new();
    loop {
        let mut buffer = [0; 4096];
        let read = within(stream.read(&mut buffer)).await?;
        answer.extend_from_slice(buffer.get(..read).unwrap_or_default());
        let text = String::from_utf8_lossy(&answer);
        if text.contains(wanted) {
            return Ok(text.into_owned());
        }
        if read == 0 || answer.len() > ANSWER_MAX_BYTES {
            let said: String = text.chars().take(120).collect();
            return Err(io::Error::other(format!("it answers {said:?}, without {wanted:?}")));
        }
    }
}

async fn within<T>(doing: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    let nothing =
        || io::Error::new(io::ErrorKind::TimedOut, format!("nothing comes for {} s", PATIENCE.as_secs()));
    tokio::time::timeout(PATIENCE, doing).await.unwrap_or_else(|_| Err(nothing()))
}
