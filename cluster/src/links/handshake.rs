//! The handshake that turns a TCP connection into a link: TLS, identification and authentication.
//!
//! ```text
//! client                           server
//!   ---- TLS 1.3 handshake ----
//!   hello, proof  -------------->  sends no application data before this point
//!                 <--------------  welcome, proof; or a refusal with its reason
//! ```

use std::io;
use std::time::Duration;

use bytes::Bytes;
use rustls::ConnectionCommon;
use rustls::pki_types::CertificateDer;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::server;

use super::hello::{Answer, Hello, Kind, MESSAGE_MAX_BYTES, NodeInfo, message, read_message};
use super::proof::{Material, Side, material};
use super::reason::{ConnectError, Reason};
use super::socket::{Channel, Socket};
use super::{Inner, tls};

/// An established link, on which both peers are authenticated.
pub struct Made {
    pub channel: Channel,
    pub speaker: NodeInfo,
    pub wire_version: u8,
    /// The number of the last peer message that the server received from the client's incarnation.
    pub last: Option<u64>,
}

/// An incoming connection with a valid proof, awaiting a welcome or a refusal.
pub struct Called {
    pub hello: Hello,
    pub certificate: Option<CertificateDer<'static>>,
    stream: server::TlsStream<Socket>,
    material: Material,
    body: Bytes,
}

/// A failed incoming handshake: the error, and the peer's name if known.
pub struct Failed {
    /// The name that the peer claimed. Not authenticated.
    pub name: Option<String>,
    pub error: ConnectError,
}

fn malformed_error() -> ConnectError {
    ConnectError::Refused(Reason::Malformed)
}

/// Runs the client side of the handshake.
pub async fn call(inner: &Inner, stream: TcpStream, hello: &Hello) -> Result<Made, ConnectError> {
    let connect = inner
        .tls
        .connector
        .connect(tls::nobody(), Socket::new(stream)?);
    let mut stream = connect.await?;
    let session = &mut stream.get_mut().1;
    tls::set_buffer(session);
    let (material, certificate) = keying_material_and_certificate(session)?;
    let body = hello.encode();
    let proof = inner.prover.prove(Side::Caller, &material, &[&body]);
    // Read before checking the write: a peer that rejects our certificate sends an alert, even if
    // our write fails.
    let sent = write(&mut stream, &message(&body, &proof)).await;
    let answer = read(&mut stream).await?;
    sent?;
    let (answer_body, proof) = read_message(answer).map_err(|_| malformed_error())?;
    let is_proved = inner
        .prover
        .is_proved(Side::Called, &material, &[&body, &answer_body], &proof);
    match Answer::decode(answer_body).map_err(|_| malformed_error())? {
        Answer::Refused(reason) if is_proved || reason.needs_no_proof() => {
            Err(ConnectError::Refused(reason))
        }
        _ if !is_proved => Err(ConnectError::Refused(Reason::OtherCookie)),
        Answer::Refused(reason) => Err(ConnectError::Refused(reason)),
        Answer::Welcome { speaker, last } => {
            let wire_version = inner
                .check_outgoing(&speaker, hello, certificate.as_ref())
                .map_err(ConnectError::Refused)?;
            Ok(Made {
                channel: stream.into(),
                speaker,
                wire_version,
                last,
            })
        }
    }
}

/// Runs the server side of the handshake, until the client has authenticated.
pub async fn hear(inner: &Inner, stream: TcpStream, is_welcome: bool) -> Result<Called, Failed> {
    let anonymous = |error: ConnectError| Failed { name: None, error };
    let socket = Socket::new(stream).map_err(|error| anonymous(error.into()))?;
    let mut stream = match inner.tls.acceptor.accept(socket).into_fallible().await {
        Ok(stream) => stream,
        Err((error, socket)) => {
            linger(socket).await;
            return Err(anonymous(error.into()));
        }
    };
    let session = &mut stream.get_mut().1;
    tls::set_buffer(session);
    let (material, certificate) = keying_material_and_certificate(session).map_err(anonymous)?;
    if !is_welcome {
        return Err(anonymous(
            refuse_unauthenticated(stream, Reason::NotPrivate).await,
        ));
    }
    let read = read(&mut stream).await.map_err(anonymous)?;
    let Ok((body, proof)) = read_message(read) else {
        return Err(anonymous(
            refuse_unauthenticated(stream, Reason::Malformed).await,
        ));
    };
    let is_proved = inner
        .prover
        .is_proved(Side::Caller, &material, &[&body], &proof);
    let Ok(hello) = Hello::decode(body.clone()) else {
        return Err(anonymous(
            refuse_unauthenticated(stream, Reason::Malformed).await,
        ));
    };
    if !is_proved {
        let error = refuse_unauthenticated(stream, Reason::OtherCookie).await;
        return Err(Failed {
            name: Some(hello.speaker.name),
            error,
        });
    }
    Ok(Called {
        hello,
        certificate,
        stream,
        material,
        body,
    })
}

impl Called {
    pub async fn welcome(
        self,
        inner: &Inner,
        wire_version: u8,
        last: Option<u64>,
    ) -> io::Result<Made> {
        let answer = Answer::Welcome {
            speaker: inner.node_info(),
            last,
        };
        let (stream, hello) = self.answer(inner, &answer).await?;
        Ok(Made {
            channel: stream.into(),
            speaker: hello.speaker,
            wire_version,
            last,
        })
    }

    /// Sends an authenticated refusal, which the client can trust.
    pub async fn refuse(self, inner: &Inner, reason: Reason) {
        if let Ok((stream, _)) = self.answer(inner, &Answer::Refused(reason)).await {
            linger(stream).await;
        }
    }

    async fn answer(
        mut self,
        inner: &Inner,
        answer: &Answer,
    ) -> io::Result<(server::TlsStream<Socket>, Hello)> {
        let body = answer.encode();
        let proof = inner
            .prover
            .prove(Side::Called, &self.material, &[&self.body, &body]);
        write(&mut self.stream, &message(&body, &proof)).await?;
        Ok((self.stream, self.hello))
    }

    pub fn kind(&self) -> Kind {
        self.hello.kind
    }
}

async fn refuse_unauthenticated(
    mut stream: server::TlsStream<Socket>,
    reason: Reason,
) -> ConnectError {
    if write(
        &mut stream,
        &message(&Answer::Refused(reason).encode(), &[]),
    )
    .await
    .is_ok()
    {
        linger(stream).await;
    }
    ConnectError::Refused(reason)
}

/// Closes the stream gracefully. Drains the peer's data for a limited time before dropping the
/// socket, so that our last bytes reach the peer.
async fn linger(mut stream: impl AsyncRead + AsyncWrite + Unpin) {
    const MAX_READS: usize = 64;
    const LINGER_TIMEOUT: Duration = Duration::from_secs(1);
    let rest = async {
        let _ = stream.shutdown().await;
        let mut rest = [0; 1024];
        for _ in 0..MAX_READS {
            if !matches!(stream.read(&mut rest).await, Ok(1..)) {
                return;
            }
        }
    };
    let _ = tokio::time::timeout(LINGER_TIMEOUT, rest).await;
}

fn keying_material_and_certificate<Data>(
    session: &ConnectionCommon<Data>,
) -> Result<(Material, Option<CertificateDer<'static>>), ConnectError> {
    let material = material(session).ok_or_else(malformed_error)?;
    let certificate = session.peer_certificates().and_then(|chain| chain.first());
    Ok((
        material,
        certificate.map(|certificate| certificate.clone().into_owned()),
    ))
}

async fn write(stream: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    stream.write_all(bytes).await?;
    stream.flush().await
}

async fn read(stream: &mut (impl AsyncRead + Unpin)) -> Result<Bytes, ConnectError> {
    let length = stream.read_u32().await? as usize;
    if length > MESSAGE_MAX_BYTES {
        return Err(malformed_error());
    }
    let mut message = vec![0; length];
    stream.read_exact(&mut message).await?;
    Ok(message.into())
}
