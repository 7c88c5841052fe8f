//! An allocation, with its permissions and channels (RFC 8656 sections 6, 9 and 12).

use std::net::{IpAddr, SocketAddr};

use stun_types::message::TransactionId;

use super::{Client, MAX_PAYLOAD_BYTES, Refusal, Seconds};

/// The default of RFC 8656 section 7.2, which is also the maximum here, so that the ports of
/// vanished clients return soon.
pub const LIFETIME: Seconds = 600;
const PERMISSION_LIFETIME: Seconds = 300;
const CHANNEL_LIFETIME: Seconds = 600;
/// The limit of permissions, and that of channels.
const MAX_PEERS: usize = 32;
/// Smaller packets count as this size, so that the rate limit also bounds their number.
const MIN_PACKET_BYTES: usize = 64;

pub struct Allocation {
    pub client: Client,
    pub relayed: SocketAddr,
    pub holder: u64,
    pub is_anonymous: bool,
    pub username: String,
    /// The Allocate request, which the client may retransmit.
    pub transaction: TransactionId,
    /// The token of the next port, if that request has reserved it.
    pub token: Option<u64>,
    pub expires: Seconds,
    pub permissions: Vec<(IpAddr, Seconds)>,
    pub channels: Vec<Channel>,
    pub sent: Meter,
    pub received: Meter,
}

pub struct Channel {
    number: u16,
    peer: SocketAddr,
    expires: Seconds,
}

/// A port that is kept for a later Allocate request (RFC 8656 section 7.2).
pub struct Reservation {
    pub relayed: SocketAddr,
    pub holder: u64,
    pub expires: Seconds,
}

/// The reason why a channel cannot be bound.
pub enum BindError {
    /// The number or the peer belongs to another channel.
    Conflict,
    Full,
}

/// Counts the bytes of one direction in the current second.
#[derive(Default)]
pub struct Meter {
    second: Seconds,
    bytes: u64,
}

impl Allocation {
    pub fn permits(&self, peer: IpAddr, now: Seconds) -> bool {
        let mut all = self.permissions.iter();
        all.any(|(permitted, expires)| *permitted == peer && *expires > now)
    }

    pub fn peer_of(&self, channel: u16, now: Seconds) -> Option<SocketAddr> {
        let mut all = self.channels.iter();
        let found = all.find(|it| it.number == channel && it.expires > now);
        found.map(|channel| channel.peer)
    }

    pub fn channel_of(&self, peer: SocketAddr, now: Seconds) -> Option<u16> {
        let mut all = self.channels.iter();
        let found = all.find(|it| it.peer == peer && it.expires > now);
        found.map(|channel| channel.number)
    }

    /// Installs or refreshes all permissions, or none if they do not fit.
    pub fn permit(&mut self, peers: &[IpAddr], now: Seconds) -> bool {
        let mut permissions = self.permissions.clone();
        for peer in peers {
            permissions.retain(|(other, expires)| other != peer && *expires > now);
            permissions.push((*peer, now + PERMISSION_LIFETIME));
        }
        let fits = permissions.len() <= MAX_PEERS;
        if fits {
            self.permissions = permissions;
        }
        fits
    }

    /// Binds or refreshes a channel, and the permission of its peer.
    pub fn bind(&mut self, number: u16, peer: SocketAddr, now: Seconds) -> Result<(), BindError> {
        self.channels.retain(|channel| channel.expires > now);
        let conflicts = |other: &Channel| (other.number == number) != (other.peer == peer);
        if self.channels.iter().any(conflicts) {
            return Err(BindError::Conflict);
        }
        let is_new = self.peer_of(number, now).is_none();
        if is_new && self.channels.len() >= MAX_PEERS || !self.permit(&[peer.ip()], now) {
            return Err(BindError::Full);
        }
        self.channels.retain(|channel| channel.number != number);
        self.channels.push(Channel {
            number,
            peer,
            expires: now + CHANNEL_LIFETIME,
        });
        Ok(())
    }
}

impl Meter {
    /// Counts a packet, unless it is too large or exceeds the limit.
    pub fn take(&mut self, bytes: usize, per_second: u64, now: Seconds) -> Result<(), Refusal> {
        if bytes > MAX_PAYLOAD_BYTES {
            return Err(Refusal::Undeliverable);
        }
        let earlier = if self.second == now { self.bytes } else { 0 };
        let total = earlier + bytes.max(MIN_PACKET_BYTES) as u64;
        if total > per_second {
            return Err(Refusal::Bandwidth);
        }
        (self.second, self.bytes) = (now, total);
        Ok(())
    }
}
