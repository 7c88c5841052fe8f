//! A minimal TURN client, with which `doctor` creates an allocation.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use meerkat_services::turn::Credentials;
use stun_types::attribute::{ErrorCode, Nonce, Realm, Username};
use stun_types::message::{
    IntegrityAlgorithm, LongTermKeyCredentials, Message, MessageClass, MessageType,
    MessageWriteVec, Method, StunWriteError,
};
use stun_types::prelude::*;
use tokio::net::UdpSocket;
use turn_types::attribute::{Lifetime, RequestedTransport, XorRelayedAddress};
use turn_types::message::{ALLOCATE, REFRESH};

/// The reason why no allocation was created.
#[derive(Debug, thiserror::Error)]
pub enum ProbeError {
    /// The socket has failed, or the port is closed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The server has sent an error response.
    #[error("error {0} ({reason})", reason = ErrorCode::default_reason_for_code(*.0))]
    Refused(u16),
    /// A message could not be encoded or decoded.
    #[error("a message is malformed")]
    Malformed,
}

/// The credentials of a request, with the server's challenge.
pub(super) struct Signature<'a> {
    pub username: &'a str,
    pub password: &'a str,
    pub realm: Realm,
    pub nonce: Nonce,
}

/// Creates an allocation over UDP, deletes it, and returns its address. The caller sets the timeout.
pub async fn allocate(
    server: SocketAddr,
    credentials: &Credentials,
) -> Result<SocketAddr, ProbeError> {
    let any: IpAddr = match server {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = UdpSocket::bind((any, 0)).await?;
    socket.connect(server).await?;
    let udp = RequestedTransport::new(RequestedTransport::UDP);

    let challenge = exchange(&socket, request(ALLOCATE, &[&udp], None)).await?;
    let challenge = Message::from_bytes(&challenge).map_err(|_| ProbeError::Malformed)?;
    let (Ok(realm), Ok(nonce)) = (challenge.attribute(), challenge.attribute()) else {
        return Err(error_of(&challenge));
    };
    let signature = Signature {
        username: &credentials.username,
        password: &credentials.password,
        realm,
        nonce,
    };
    let response = exchange(&socket, request(ALLOCATE, &[&udp], Some(&signature))).await?;
    let response = Message::from_bytes(&response).map_err(|_| ProbeError::Malformed)?;
    let relayed = response.attribute::<XorRelayedAddress>();
    let relayed = relayed.map_err(|_| error_of(&response))?;
    let deletion = request(REFRESH, &[&Lifetime::new(0)], Some(&signature));
    exchange(&socket, deletion).await?;
    Ok(relayed.addr(response.transaction_id()))
}

async fn exchange(
    socket: &UdpSocket,
    request: Result<Vec<u8>, StunWriteError>,
) -> Result<Vec<u8>, ProbeError> {
    socket
        .send(&request.map_err(|_| ProbeError::Malformed)?)
        .await?;
    let mut response = Vec::with_capacity(1_500);
    socket.recv_buf(&mut response).await?;
    Ok(response)
}

fn error_of(response: &Message<'_>) -> ProbeError {
    let error = response.attribute::<ErrorCode>();
    error.map_or(ProbeError::Malformed, |it| ProbeError::Refused(it.code()))
}

/// The transaction ID of every request, which only this process answers.
pub(super) const TRANSACTION: u128 = 0x6d65_6572_6b61_7400;

pub(super) fn request(
    method: Method,
    attributes: &[&dyn AttributeWrite],
    signature: Option<&Signature<'_>>,
) -> Result<Vec<u8>, StunWriteError> {
    let kind = MessageType::from_class_method(MessageClass::Request, method);
    let mut request = Message::builder(kind, TRANSACTION.into(), MessageWriteVec::new());
    for attribute in attributes {
        request.add_attribute(*attribute)?;
    }
    if let Some(signature) = signature {
        request.add_attribute(&Username::new(signature.username)?)?;
        request.add_attribute(&signature.realm)?;
        request.add_attribute(&signature.nonce)?;
        let key = LongTermKeyCredentials::new(
            signature.username.to_owned(),
            signature.password.to_owned(),
            signature.realm.realm().to_owned(),
        );
        let key = key.make_key(IntegrityAlgorithm::Sha1);
        request.add_message_integrity_with_key(&key, IntegrityAlgorithm::Sha1)?;
    }
    Ok(request.finish())
}
