//! The state machine of STUN (RFC 8489) and TURN (RFC 8656). It has no sockets, clock or policy:
//! those are behind [`Io`]. It uses no other module of this crate, so that it can be fuzzed alone.
//!
//! This file relays data. `requests.rs` answers the requests that set up the relaying.

mod allocation;
mod authentication;
mod requests;

use std::collections::{HashMap, HashSet};
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;

use allocation::{Allocation, Reservation};
use stun_types::AddressFamily;
use stun_types::message::{
    Message, MessageClass, MessageHeader, MessageType, MessageWriteMutSlice,
};
use stun_types::prelude::*;
use turn_types::attribute::{Data, XorPeerAddress};
use turn_types::channel::ChannelData;
use turn_types::message::{DATA, SEND};

/// The size limit of a relayed payload. Media packets stay below 1,500 bytes.
pub const MAX_PAYLOAD_BYTES: usize = 16 << 10;
/// The size limit of a message, which leaves room for the headers of an indication.
pub const MAX_MESSAGE_BYTES: usize = MAX_PAYLOAD_BYTES + 1_024;
const MAX_REQUEST_BYTES: usize = 2_048;
const CHANNEL_HEADER_BYTES: usize = 4;

/// Seconds on a monotonic clock.
pub type Seconds = u32;

/// A client's side of a 5-tuple.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Client {
    /// The source address of its messages.
    pub address: SocketAddr,
    /// The socket on which they arrive.
    pub via: Via,
}

/// A socket of the server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Via {
    /// The UDP listener with this address.
    Datagrams(IpAddr),
    /// The TCP or TLS connection with this number.
    Stream(u64),
}

/// The kind of a message to a client. Under congestion, data is dropped first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outgoing {
    Response,
    Data,
}

/// The way to a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Route {
    /// Nothing may be sent there.
    Forbidden,
    /// The peer is a relay port of this server.
    Local,
    Network,
}

/// The result of an attempt to open a relay port.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Opening {
    Opened,
    /// Another port may be free.
    Taken,
    /// No port can be opened now.
    Failed,
}

/// The reason why a request was refused or a packet was dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    Credentials,
    Quota,
    Capacity,
    Peer,
    Permission,
    Bandwidth,
    RequestRate,
    Undeliverable,
}

/// The meaning of a username.
pub struct Grant {
    /// Identifies the holder for its quota.
    pub holder: u64,
    /// Anonymous holders together get at most half of the ports, since anyone can become one.
    pub is_anonymous: bool,
    pub password: String,
    pub is_expired: bool,
}

/// The state of the account behind a username.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountState {
    /// It has not been looked up for this message.
    Unchecked,
    Active,
    /// It is banned or deleted.
    Ended,
    /// The lookup has failed.
    Unknown,
}

/// Asks the caller to look up the account of this username, and to pass the message again.
#[derive(Debug, PartialEq, Eq)]
pub struct AccountQuery(pub String);

/// The configured limits.
pub struct Limits {
    pub relay_ports: RangeInclusive<u16>,
    pub allocations_per_holder: usize,
    pub bytes_per_second: u64,
}

/// The sockets and the policy that the state machine works with.
pub trait Io {
    fn limits(&self) -> &Limits;
    /// Returns false if the message was dropped.
    fn send_to_client(&mut self, client: Client, message: &[u8], kind: Outgoing) -> bool;
    /// Sends from a relay port. Returns false if the packet was dropped.
    fn send_to_peer(&mut self, port: u16, peer: SocketAddr, payload: &[u8]) -> bool;
    fn relay_address(&self, family: AddressFamily) -> Option<IpAddr>;
    fn open_port(&mut self, relayed: SocketAddr) -> Opening;
    fn close_port(&mut self, port: u16);
    /// Returns whether a permission for this peer may be installed.
    fn allows_peer(&self, peer: IpAddr) -> bool;
    /// Decides on each packet, because permissions have no port and the policy can change.
    fn route(&self, peer: SocketAddr) -> Route;
    fn grant(&self, username: &str) -> Option<Grant>;
    /// Counts a request without valid credentials. Returns whether it may be answered.
    fn admits_anonymous(&mut self, source: IpAddr) -> bool;
    /// Returns a MAC, with a key that only this server has.
    fn sign(&self, text: &str) -> u64;
    fn random(&mut self) -> u64;
    fn record_refusal(&mut self, reason: Refusal);
    fn record_relayed(&mut self, bytes: usize);
}

/// A STUN and TURN server.
pub struct Server<I> {
    pub io: I,
    /// By relay port.
    allocations: HashMap<u16, Allocation>,
    ports: HashMap<Client, u16>,
    /// By token (RFC 8656 section 18.10).
    reservations: HashMap<u64, Reservation>,
    /// The buffer in which data for clients is framed.
    output: Box<[u8]>,
    /// The transaction ID of the last Data indication. No response refers to it.
    indications: u128,
}

/// Returns the length of the message that starts with these bytes on a stream, or `None` if they
/// start none (RFC 8656 section 12.5).
pub fn frame_length(start: [u8; 4]) -> Option<usize> {
    let length = usize::from(u16::from_be_bytes([start[2], start[3]]));
    match start[0] >> 6 {
        0 => Some(MessageHeader::LENGTH + length),
        1 => Some(CHANNEL_HEADER_BYTES + length.next_multiple_of(4)),
        _ => None,
    }
}

impl<I: Io> Server<I> {
    pub fn new(mut io: I) -> Server<I> {
        Server {
            indications: u128::from(io.random()) << 32,
            io,
            allocations: HashMap::new(),
            ports: HashMap::new(),
            reservations: HashMap::new(),
            output: vec![0; MAX_MESSAGE_BYTES].into(),
        }
    }

    /// Handles a client's message. Malformed ones are dropped (RFC 8489 section 6.3).
    pub fn handle_client(
        &mut self,
        client: Client,
        bytes: &[u8],
        account: AccountState,
        now: Seconds,
    ) -> Option<AccountQuery> {
        if bytes.first()? >> 6 == 1 {
            let data = ChannelData::parse(bytes).ok()?;
            let peer = |allocation: &Allocation| allocation.peer_of(data.id(), now);
            self.relay_to_peer(client, peer, data.data(), now);
            return None;
        }
        // The codec would read attributes beyond the length in the header.
        let bytes = bytes.get(..frame_length(*bytes.first_chunk()?)?)?;
        let message = Message::from_bytes(bytes).ok()?;
        match message.class() {
            MessageClass::Request if bytes.len() <= MAX_REQUEST_BYTES => {
                self.handle_request(client, &message, account, now)
            }
            MessageClass::Indication if message.has_method(SEND) => {
                let peer = message.attribute::<XorPeerAddress>().ok()?;
                let peer = peer.addr(message.transaction_id());
                let data = message.attribute::<Data>().ok()?;
                self.relay_to_peer(client, |_| Some(peer), data.data(), now);
                None
            }
            _ => None,
        }
    }

    /// Handles a packet that has arrived at a relay port (RFC 8656 sections 11.3 and 12.7).
    pub fn handle_peer(&mut self, port: u16, peer: SocketAddr, payload: &[u8], now: Seconds) {
        let relayed = self.relay_to_client(port, peer, payload, now);
        self.record(relayed, payload);
    }

    pub fn has_allocation(&self, client: Client) -> bool {
        self.ports.contains_key(&client)
    }

    /// Returns the usernames of all allocations.
    pub fn usernames(&self) -> HashSet<String> {
        let all = self.allocations.values();
        all.map(|it| it.username.clone()).collect()
    }

    /// Deletes a client's allocation, if it has one.
    pub fn end_client(&mut self, client: Client) {
        if let Some(port) = self.ports.remove(&client) {
            self.allocations.remove(&port);
            self.io.close_port(port);
        }
    }

    /// Deletes the allocations that were created with a username. Its holder may have others that
    /// are still valid.
    pub fn end_username(&mut self, username: &str) {
        self.end_allocations(|allocation| allocation.username == username);
    }

    /// Frees the ports of expired allocations and reservations.
    pub fn handle_timeout(&mut self, now: Seconds) {
        self.end_allocations(|allocation| allocation.expires <= now);
        for (_, expired) in self.reservations.extract_if(|_, it| it.expires <= now) {
            self.io.close_port(expired.relayed.port());
        }
    }

    fn end_allocations(&mut self, has_ended: impl Fn(&Allocation) -> bool) {
        for (port, ended) in self.allocations.extract_if(|_, it| has_ended(it)) {
            self.ports.remove(&ended.client);
            self.io.close_port(port);
        }
    }

    fn allocation(&mut self, client: Client, now: Seconds) -> Option<&mut Allocation> {
        let allocation = self.allocations.get_mut(self.ports.get(&client)?)?;
        (allocation.expires > now).then_some(allocation)
    }

    /// RFC 8656 sections 11.2 and 12.6.
    fn relay_to_peer(
        &mut self,
        client: Client,
        peer: impl FnOnce(&Allocation) -> Option<SocketAddr>,
        payload: &[u8],
        now: Seconds,
    ) {
        let limit = self.io.limits().bytes_per_second;
        let admitted = self
            .allocation(client, now)
            .ok_or(Refusal::Permission)
            .and_then(|allocation| {
                let peer = peer(allocation).filter(|peer| allocation.permits(peer.ip(), now));
                let peer = peer.ok_or(Refusal::Permission)?;
                allocation.sent.take(payload.len(), limit, now)?;
                Ok((allocation.relayed, peer))
            });
        let relayed = admitted.and_then(|(source, peer)| match self.io.route(peer) {
            Route::Forbidden => Err(Refusal::Peer),
            // Many routers do not return a packet for their own address (hairpin NAT).
            Route::Local => self.relay_to_client(peer.port(), source, payload, now),
            Route::Network if self.io.send_to_peer(source.port(), peer, payload) => Ok(()),
            Route::Network => Err(Refusal::Undeliverable),
        });
        self.record(relayed, payload);
    }

    fn relay_to_client(
        &mut self,
        port: u16,
        peer: SocketAddr,
        payload: &[u8],
        now: Seconds,
    ) -> Result<(), Refusal> {
        let allocation = self.allocations.get_mut(&port);
        let allocation = allocation
            .filter(|allocation| allocation.expires > now && allocation.permits(peer.ip(), now))
            .ok_or(Refusal::Permission)?;
        let limit = self.io.limits().bytes_per_second;
        allocation.received.take(payload.len(), limit, now)?;
        let client = allocation.client;
        let length = match allocation.channel_of(peer, now) {
            Some(channel) => self.frame_channel_data(channel, payload, client.via),
            None => self.frame_indication(peer, payload)?,
        };
        let message = &self.output[..length];
        let is_sent = self.io.send_to_client(client, message, Outgoing::Data);
        is_sent.then_some(()).ok_or(Refusal::Undeliverable)
    }

    /// Streams need padding (RFC 8656 section 12.5).
    fn frame_channel_data(&mut self, channel: u16, payload: &[u8], via: Via) -> usize {
        let length = CHANNEL_HEADER_BYTES + payload.len();
        ChannelData::new(channel, payload).write_into_unchecked(&mut self.output[..length]);
        let padded = match via {
            Via::Datagrams(_) => length,
            Via::Stream(_) => length.next_multiple_of(4),
        };
        self.output[length..padded].fill(0);
        padded
    }

    fn frame_indication(&mut self, peer: SocketAddr, payload: &[u8]) -> Result<usize, Refusal> {
        self.indications += 1;
        let transaction = self.indications.into();
        let kind = MessageType::from_class_method(MessageClass::Indication, DATA);
        let output = MessageWriteMutSlice::new(&mut self.output);
        let mut indication = Message::builder(kind, transaction, output);
        indication
            .add_attribute(&XorPeerAddress::new(peer, transaction))
            .and_then(|()| indication.add_attribute(&Data::new(payload)))
            .map_err(|_| Refusal::Undeliverable)?;
        let length = indication.finish();
        // The buffer still has another user's data, which the padding must not reveal.
        let padding = payload.len().next_multiple_of(4) - payload.len();
        self.output[length - padding..length].fill(0);
        Ok(length)
    }

    fn record(&mut self, relayed: Result<(), Refusal>, payload: &[u8]) {
        match relayed {
            Ok(()) => self.io.record_relayed(payload.len()),
            Err(reason) => self.io.record_refusal(reason),
        }
    }
}
