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

use super::hello::{
    ConnectionKind, Hello, HelloResponse, MESSAGE_MAX_BYTES, NodeInfo, encode_message, read_message,
};
use super::proof::{KeyingMaterial, Side, keying_material};
use super::reason::{ConnectError, Reason};
use super::socket::{Channel, Socket};
use super::{Inner, tls};

/// An established link, on which both peers are authenticated.
pub struct EstablishedLink {
    pub channel: Channel,
    pub node_info: NodeInfo,
    pub wire_version: u8,
    /// The number of the last peer message that the server received from the client's incarnation.
    pub last_received: Option<u64>,
}

/// An incoming connection with a valid proof, awaiting a welcome or a refusal.
pub struct IncomingHandshake {
    pub hello: Hello,
    pub certificate: Option<CertificateDer<'static>>,
    stream: server::TlsStream<Socket>,
    material: KeyingMaterial,
    body: Bytes,
}

/// A failed incoming handshake: the error, and the peer's name if known.
pub struct HandshakeFailure {
    /// The name that the peer claimed. Not authenticated.
    pub name: Option<String>,
    /// Whether the peer said that it belongs to no cluster.
    pub is_new: bool,
    pub error: ConnectError,
}

fn malformed_error() -> ConnectError {
    ConnectError::Refused(Reason::Malformed)
}

/// Runs the client side of the handshake.
pub async fn initiate(
    inner: &Inner,
    stream: TcpStream,
    hello: &Hello,
) -> Result<EstablishedLink, ConnectError> {
    let connect = inner
        .tls
        .connector
        .connect(tls::placeholder_server_name(), Socket::new(stream)?);
    let mut stream = connect.await?;
    let session = &mut stream.get_mut().1;
    tls::set_buffer(session);
    let (material, certificate) = keying_material_and_certificate(session)?;
    let body = hello.encode();
    let proof = inner.prover.prove(Side::Client, &material, &[&body]);
    // Read before checking the write: a peer that rejects our certificate sends an alert, even if
    // our write fails.
    let sent = write(&mut stream, &encode_message(&body, &proof)).await;
    let answer = read(&mut stream).await?;
    sent?;
    let (answer_body, proof) = read_message(answer).map_err(|_| malformed_error())?;
    let is_verified = inner
        .prover
        .verify(Side::Server, &material, &[&body, &answer_body], &proof);
    match HelloResponse::decode(answer_body).map_err(|_| malformed_error())? {
        HelloResponse::Refused(reason) if is_verified || reason.needs_no_proof() => {
            Err(ConnectError::Refused(reason))
        }
        _ if !is_verified => Err(ConnectError::Refused(Reason::OtherCookie)),
        HelloResponse::Refused(reason) => Err(ConnectError::Refused(reason)),
        HelloResponse::Welcome {
            node_info,
            last_received,
        } => {
            let wire_version = inner
                .check_outgoing(&node_info, hello, certificate.as_ref())
                .map_err(ConnectError::Refused)?;
            Ok(EstablishedLink {
                channel: stream.into(),
                node_info,
                wire_version,
                last_received,
            })
        }
    }
}

/// Runs the server side of the handshake, until the client has authenticated.
pub async fn accept(
    inner: &Inner,
    stream: TcpStream,
    is_allowed: bool,
) -> Result<IncomingHandshake, HandshakeFailure> {
    let anonymous = |error: ConnectError| HandshakeFailure {
        name: None,
        is_new: false,
        error,
    };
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
    if !is_allowed {
        return Err(anonymous(
            refuse_unauthenticated(stream, Reason::NeedsSecret).await,
        ));
    }
    let read = read(&mut stream).await.map_err(anonymous)?;
    let Ok((body, proof)) = read_message(read) else {
        return Err(anonymous(
            refuse_unauthenticated(stream, Reason::Malformed).await,
        ));
    };
    let is_verified = inner
        .prover
        .verify(Side::Client, &material, &[&body], &proof);
    let Ok(hello) = Hello::decode(body.clone()) else {
        return Err(anonymous(
            refuse_unauthenticated(stream, Reason::Malformed).await,
        ));
    };
    if !is_verified {
        let error = refuse_unauthenticated(stream, Reason::OtherCookie).await;
        return Err(HandshakeFailure {
            name: Some(hello.node_info.name),
            is_new: hello.node_info.cluster.is_none(),
            error,
        });
    }
    Ok(IncomingHandshake {
        hello,
        certificate,
        stream,
        material,
        body,
    })
}

impl IncomingHandshake {
    pub async fn welcome(
        self,
        inner: &Inner,
        wire_version: u8,
        last_received: Option<u64>,
    ) -> io::Result<EstablishedLink> {
        let answer = HelloResponse::Welcome {
            node_info: inner.node_info(),
            last_received,
        };
        let (stream, hello) = self.answer(inner, &answer).await?;
        Ok(EstablishedLink {
            channel: stream.into(),
            node_info: hello.node_info,
            wire_version,
            last_received,
        })
    }

    /// Sends an authenticated refusal, which the client can trust.
    pub async fn refuse(self, inner: &Inner, reason: Reason) {
        if let Ok((stream, _)) = self.answer(inner, &HelloResponse::Refused(reason)).await {
            linger(stream).await;
        }
    }

    async fn answer(
        mut self,
        inner: &Inner,
        answer: &HelloResponse,
    ) -> io::Result<(server::TlsStream<Socket>, Hello)> {
        let body = answer.encode();
        let proof = inner
            .prover
            .prove(Side::Server, &self.material, &[&self.body, &body]);
        write(&mut self.stream, &encode_message(&body, &proof)).await?;
        Ok((self.stream, self.hello))
    }

    pub fn kind(&self) -> ConnectionKind {
        self.hello.kind
    }
}

async fn refuse_unauthenticated(
    mut stream: server::TlsStream<Socket>,
    reason: Reason,
) -> ConnectError {
    if write(
        &mut stream,
        &encode_message(&HelloResponse::Refused(reason).encode(), &[]),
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
) -> Result<(KeyingMaterial, Option<CertificateDer<'static>>), ConnectError> {
    let material = keying_material(session).ok_or_else(malformed_error)?;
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
