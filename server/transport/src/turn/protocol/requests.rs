//! Answers Binding, Allocate, Refresh, CreatePermission and ChannelBind requests.

use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;

use stun_types::AddressFamily;
use stun_types::attribute::{
    AttributeType, ErrorCode, Fingerprint, MessageIntegrity, Nonce, Realm, UnknownAttributes,
    Username, XorMappedAddress,
};
use stun_types::message::{
    BINDING, IntegrityAlgorithm, IntegrityKey, Message, MessageWriteVec, StunParseError,
    StunWriteError,
};
use stun_types::prelude::*;
use turn_types::attribute::{
    ChannelNumber, EvenPort, Lifetime, RequestedAddressFamily, RequestedTransport,
    ReservationToken, XorPeerAddress, XorRelayedAddress,
};
use turn_types::message::{ALLOCATE, CHANNEL_BIND, CREATE_PERMISSION, REFRESH};

use super::allocation::{Allocation, BindError, LIFETIME, Meter, Reservation};
use super::authentication::{REALM, Sender};
use super::{
    AccountQuery, AccountState, Client, Io, Opening, Outgoing, Refusal, Route, Seconds, Server, Via,
};

const RESERVATION_LIFETIME: Seconds = 30;
/// The range of RFC 5766, which coturn's clients still use. RFC 8656 ends it at 0x4FFF.
const CHANNELS: RangeInclusive<u16> = 0x4000..=0x7FFF;
/// The comprehension-required attributes of requests that are supported.
const SUPPORTED: [AttributeType; 11] = [
    Username::TYPE,
    Realm::TYPE,
    Nonce::TYPE,
    MessageIntegrity::TYPE,
    ChannelNumber::TYPE,
    EvenPort::TYPE,
    Lifetime::TYPE,
    RequestedAddressFamily::TYPE,
    RequestedTransport::TYPE,
    ReservationToken::TYPE,
    XorPeerAddress::TYPE,
];

type Attributes = Vec<Box<dyn AttributeWrite>>;
/// The attributes of a success response, or an error code.
type Answer = Result<Attributes, u16>;

/// A request with valid credentials.
struct Request<'a> {
    client: Client,
    message: &'a Message<'a>,
    sender: &'a Sender,
    now: Seconds,
}

impl<I: Io> Server<I> {
    pub(super) fn handle_request(
        &mut self,
        client: Client,
        message: &Message<'_>,
        account: AccountState,
        now: Seconds,
    ) -> Option<AccountQuery> {
        let method = message.method();
        let sender = match method {
            BINDING => Err(Ok(vec![mapped_address(client, message)])),
            ALLOCATE | REFRESH | CREATE_PERMISSION | CHANNEL_BIND => {
                self.authenticate(client, message, now).map_err(Err)
            }
            _ => Err(Err(ErrorCode::BAD_REQUEST)),
        };
        let sender = match sender {
            Ok(sender) => sender,
            Err(answer) => {
                self.respond_to_anonymous(client, message, answer, now);
                return None;
            }
        };
        let request = Request {
            client,
            message,
            sender: &sender,
            now,
        };
        let answer = match (method, account) {
            _ if !unknown_attributes(message).is_empty() => Err(ErrorCode::UNKNOWN_ATTRIBUTE),
            (CREATE_PERMISSION, _) => self.create_permission(&request),
            (CHANNEL_BIND, _) => self.bind_channel(&request),
            (_, AccountState::Unchecked) => return Some(AccountQuery(sender.username)),
            (_, AccountState::Ended) => {
                self.end_username(&sender.username);
                self.refuse(Refusal::Credentials, ErrorCode::FORBIDDEN)
            }
            // A call in progress outlasts an outage of the database.
            (REFRESH, _) => self.refresh(&request),
            (_, AccountState::Unknown) => Err(ErrorCode::SERVER_ERROR),
            (_, AccountState::Active) => self.allocate(&request),
        };
        self.respond(client, message, answer, Some(&sender.key), now);
        None
    }

    /// RFC 8656 section 7.2.
    fn allocate(&mut self, request: &Request<'_>) -> Answer {
        let &Request { client, now, .. } = request;
        let (message, grant) = (request.message, &request.sender.grant);
        let transaction = message.transaction_id();
        match self.allocation(client, now) {
            Some(existing) if existing.transaction == transaction => {
                return Ok(describe(existing, message));
            }
            Some(_) => return Err(ErrorCode::ALLOCATION_MISMATCH),
            None => self.end_client(client),
        }
        // Only here, so that no call ends because its credentials expire.
        if grant.is_expired {
            return self.refuse(Refusal::Credentials, ErrorCode::UNAUTHORIZED);
        }
        let transport = optional::<RequestedTransport>(message)?.ok_or(ErrorCode::BAD_REQUEST)?;
        if transport.protocol() != RequestedTransport::UDP {
            return Err(ErrorCode::UNSUPPORTED_TRANSPORT_PROTOCOL);
        }
        let (relayed, token) = match optional::<ReservationToken>(message)? {
            Some(token) => match self.reservations.remove(&token.token()) {
                Some(reserved) if reserved.holder == grant.holder => (reserved.relayed, None),
                other => {
                    self.reservations
                        .extend(other.map(|it| (token.token(), it)));
                    return Err(ErrorCode::INSUFFICIENT_CAPACITY);
                }
            },
            None => self.open_ports(request)?,
        };
        let allocation = Allocation {
            client,
            relayed,
            holder: grant.holder,
            is_anonymous: grant.is_anonymous,
            username: request.sender.username.clone(),
            transaction,
            token,
            expires: now + LIFETIME,
            permissions: Vec::new(),
            channels: Vec::new(),
            sent: Meter::default(),
            received: Meter::default(),
        };
        let attributes = describe(&allocation, message);
        self.ports.insert(client, relayed.port());
        self.allocations.insert(relayed.port(), allocation);
        Ok(attributes)
    }

    /// Opens a relay port. Also returns the token of the next port, if the request reserves it.
    fn open_ports(&mut self, request: &Request<'_>) -> Result<(SocketAddr, Option<u64>), u16> {
        let address = match optional::<RequestedAddressFamily>(request.message)? {
            Some(requested) => self.io.relay_address(requested.family()),
            // Browsers request no family, and can use either.
            None => (self.io.relay_address(AddressFamily::IPV4))
                .or_else(|| self.io.relay_address(AddressFamily::IPV6)),
        };
        let Some(address) = address else {
            return self.refuse(Refusal::Capacity, ErrorCode::ADDRESS_FAMILY_NOT_SUPPORTED);
        };
        let even = optional::<EvenPort>(request.message)?;
        let reserves = even.as_ref().is_some_and(EvenPort::requested);
        let holder = request.sender.grant.holder;
        let allocated = self.allocations.values().map(|it| it.holder);
        let held = allocated.chain(self.reservations.values().map(|it| it.holder));
        let held = held.filter(|other| *other == holder).count() + usize::from(reserves);
        let limits = self.io.limits();
        let anonymous = self.allocations.values().filter(|it| it.is_anonymous);
        let exceeds_share = request.sender.grant.is_anonymous
            && anonymous.count() + self.reservations.len() >= limits.relay_ports.len() / 2;
        if held >= limits.allocations_per_holder || exceeds_share {
            return self.refuse(Refusal::Quota, ErrorCode::ALLOCATION_QUOTA_REACHED);
        }
        let Some(port) = self.open_free_port(address, even.is_some(), reserves) else {
            return self.refuse(Refusal::Capacity, ErrorCode::INSUFFICIENT_CAPACITY);
        };
        let token = reserves.then(|| self.io.random());
        self.reservations.extend(token.map(|token| {
            let reservation = Reservation {
                relayed: SocketAddr::new(address, port + 1),
                holder,
                expires: request.now + RESERVATION_LIFETIME,
            };
            (token, reservation)
        }));
        Ok((SocketAddr::new(address, port), token))
    }

    /// Starts at a random port, which outsiders then cannot predict (RFC 8656 section 21.1.7).
    fn open_free_port(&mut self, address: IpAddr, is_even: bool, with_next: bool) -> Option<u16> {
        let range = self.io.limits().relay_ports.clone();
        let start = self.io.random() as usize % range.len();
        for port in range.clone().cycle().skip(start).take(range.len()) {
            if is_even && port % 2 == 1 || with_next && port == *range.end() {
                continue;
            }
            let mut opening = self.io.open_port(SocketAddr::new(address, port));
            if opening == Opening::Opened && with_next {
                opening = self.io.open_port(SocketAddr::new(address, port + 1));
                if opening != Opening::Opened {
                    self.io.close_port(port);
                }
            }
            match opening {
                Opening::Opened => return Some(port),
                Opening::Taken => {}
                Opening::Failed => return None,
            }
        }
        None
    }

    /// RFC 8656 section 7.3.
    fn refresh(&mut self, request: &Request<'_>) -> Answer {
        let deletes = optional::<Lifetime>(request.message)?.is_some_and(|it| it.seconds() == 0);
        self.own_allocation(request)?.expires = request.now + LIFETIME;
        if deletes {
            self.end_client(request.client);
        }
        let lifetime = Lifetime::new(if deletes { 0 } else { LIFETIME });
        Ok(vec![Box::new(lifetime)])
    }

    /// RFC 8656 section 10.2.
    fn create_permission(&mut self, request: &Request<'_>) -> Answer {
        let peers: Vec<IpAddr> = self.peers(request)?.iter().map(SocketAddr::ip).collect();
        if !self.own_allocation(request)?.permit(&peers, request.now) {
            return self.refuse(Refusal::Capacity, ErrorCode::INSUFFICIENT_CAPACITY);
        }
        Ok(Vec::new())
    }

    /// RFC 8656 section 12.2.
    fn bind_channel(&mut self, request: &Request<'_>) -> Answer {
        let peer = self.peers(request)?[0];
        let number = optional::<ChannelNumber>(request.message)?.map(|it| it.channel());
        let number = number.filter(|number| CHANNELS.contains(number));
        let number = number.ok_or(ErrorCode::BAD_REQUEST)?;
        if self.io.route(peer) == Route::Forbidden {
            return self.refuse(Refusal::Peer, ErrorCode::FORBIDDEN);
        }
        match self
            .own_allocation(request)?
            .bind(number, peer, request.now)
        {
            Ok(()) => Ok(Vec::new()),
            Err(BindError::Conflict) => Err(ErrorCode::BAD_REQUEST),
            Err(BindError::Full) => {
                self.refuse(Refusal::Capacity, ErrorCode::INSUFFICIENT_CAPACITY)
            }
        }
    }

    /// Returns the peers of a request, of which there is at least one, if all are allowed.
    fn peers(&mut self, request: &Request<'_>) -> Result<Vec<SocketAddr>, u16> {
        let relayed = self.own_allocation(request)?.relayed;
        let mut peers = Vec::new();
        for (_, attribute) in request.message.iter_attributes() {
            if attribute.get_type() != XorPeerAddress::TYPE {
                continue;
            }
            let peer = XorPeerAddress::from_raw(attribute).map_err(|_| ErrorCode::BAD_REQUEST)?;
            let peer = peer.addr(request.message.transaction_id());
            if peer.is_ipv4() != relayed.is_ipv4() {
                return Err(ErrorCode::PEER_ADDRESS_FAMILY_MISMATCH);
            }
            if !self.io.allows_peer(peer.ip()) {
                return self.refuse(Refusal::Peer, ErrorCode::FORBIDDEN);
            }
            peers.push(peer);
        }
        if peers.is_empty() {
            return Err(ErrorCode::BAD_REQUEST);
        }
        Ok(peers)
    }

    /// RFC 8656 section 5.
    fn own_allocation(&mut self, request: &Request<'_>) -> Result<&mut Allocation, u16> {
        match self.allocation(request.client, request.now) {
            Some(allocation) if allocation.holder == request.sender.grant.holder => Ok(allocation),
            Some(_) => Err(ErrorCode::WRONG_CREDENTIALS),
            None => Err(ErrorCode::ALLOCATION_MISMATCH),
        }
    }

    fn refuse<T>(&mut self, reason: Refusal, code: u16) -> Result<T, u16> {
        self.io.record_refusal(reason);
        Err(code)
    }

    /// The source of a datagram may be forged, so these responses have a rate limit.
    fn respond_to_anonymous(
        &mut self,
        client: Client,
        request: &Message<'_>,
        answer: Answer,
        now: Seconds,
    ) {
        let is_datagram = matches!(client.via, Via::Datagrams(_));
        if is_datagram && !self.io.admits_anonymous(client.address.ip()) {
            return self.io.record_refusal(Refusal::RequestRate);
        }
        let is_understood = unknown_attributes(request).is_empty();
        let answer = answer.and_then(|attributes| {
            (is_understood.then_some(attributes)).ok_or(ErrorCode::UNKNOWN_ATTRIBUTE)
        });
        self.respond(client, request, answer, None, now);
    }

    fn respond(
        &mut self,
        client: Client,
        request: &Message<'_>,
        answer: Answer,
        key: Option<&IntegrityKey>,
        now: Seconds,
    ) {
        let encode = || {
            let output = MessageWriteVec::new();
            let (mut response, attributes) = match answer {
                Ok(attributes) => (Message::builder_success(request, output), attributes),
                Err(code) => (
                    Message::builder_error(request, output),
                    self.error_attributes(code, client, request, now)?,
                ),
            };
            for attribute in attributes {
                response.add_attribute(&*attribute)?;
            }
            if let Some(key) = key {
                response.add_message_integrity_with_key(key, IntegrityAlgorithm::Sha1)?;
            }
            if request.has_attribute(Fingerprint::TYPE) {
                response.add_fingerprint()?;
            }
            Ok::<_, StunWriteError>(response.finish())
        };
        let is_sent = encode().is_ok_and(|response| {
            self.io
                .send_to_client(client, &response, Outgoing::Response)
        });
        if !is_sent {
            self.io.record_refusal(Refusal::Undeliverable);
        }
    }

    fn error_attributes(
        &self,
        code: u16,
        client: Client,
        request: &Message<'_>,
        now: Seconds,
    ) -> Result<Attributes, StunWriteError> {
        let mut attributes: Attributes = vec![Box::new(ErrorCode::builder(code).build()?)];
        match code {
            ErrorCode::UNAUTHORIZED | ErrorCode::STALE_NONCE => {
                attributes.push(Box::new(Realm::new(REALM)?));
                attributes.push(Box::new(Nonce::new(&self.new_nonce(client, now))?));
            }
            ErrorCode::UNKNOWN_ATTRIBUTE => {
                let unknown = UnknownAttributes::new(&unknown_attributes(request));
                attributes.push(Box::new(unknown));
            }
            _ => {}
        }
        Ok(attributes)
    }
}

fn describe(allocation: &Allocation, request: &Message<'_>) -> Attributes {
    let relayed = XorRelayedAddress::new(allocation.relayed, request.transaction_id());
    let mut attributes: Attributes = vec![
        Box::new(relayed),
        mapped_address(allocation.client, request),
        Box::new(Lifetime::new(LIFETIME)),
    ];
    if let Some(token) = allocation.token {
        attributes.push(Box::new(ReservationToken::new(token)));
    }
    attributes
}

fn mapped_address(client: Client, request: &Message<'_>) -> Box<dyn AttributeWrite> {
    Box::new(XorMappedAddress::new(
        client.address,
        request.transaction_id(),
    ))
}

fn unknown_attributes(request: &Message<'_>) -> Vec<AttributeType> {
    let all = request.iter_attributes().map(|(_, it)| it.get_type());
    all.filter(|kind| kind.comprehension_required() && !SUPPORTED.contains(kind))
        .collect()
}

/// Returns an attribute if the request has it, and an error code if it is malformed.
fn optional<'a, A>(request: &'a Message<'a>) -> Result<Option<A>, u16>
where
    A: AttributeFromRaw<'a> + AttributeStaticType,
{
    match request.attribute() {
        Ok(attribute) => Ok(Some(attribute)),
        Err(StunParseError::MissingAttribute(_)) => Ok(None),
        Err(_) => Err(ErrorCode::BAD_REQUEST),
    }
}
