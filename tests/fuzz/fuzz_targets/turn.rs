#![no_main]
//! The STUN and TURN state machine: it never panics, relays only where the policy allows, and leaks
//! no port.
//!
//! The input is a sequence of messages, each after one byte with its length and one with flags.

#[path = "../../../server/transport/src/turn/protocol/mod.rs"]
#[allow(dead_code, reason = "only the input side is fuzzed")]
mod protocol;

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use libfuzzer_sys::fuzz_target;
use protocol::{
    AccountState, Client, Grant, Io, Limits, Opening, Outgoing, Refusal, Route, Server, Via,
};
use stun_types::AddressFamily;
use stun_types::attribute::{Nonce, Username};
use stun_types::message::{IntegrityAlgorithm, LongTermKeyCredentials, Message, MessageWriteVec};
use stun_types::prelude::*;

const RELAY: [u8; 4] = [198, 51, 100, 1];

fuzz_target!(|data: &[u8]| {
    let limits = Limits {
        relay_ports: 50_000..=50_003,
        allocations_per_holder: 3,
        bytes_per_second: 1_000,
    };
    let ports = BTreeSet::new();
    let mut server = Server::new(Network { limits, ports });
    let (mut rest, mut now) = (data, 0);
    while let [length, flags, tail @ ..] = rest {
        let (bytes, tail) = tail.split_at(tail.len().min(usize::from(*length)));
        rest = tail;
        now += u32::from(flags >> 6) * 100;
        let address = SocketAddr::from(([203, 0, 113, 9], u16::from(flags & 3)));
        let via = Via::Stream(u64::from(flags & 1));
        if flags & 4 != 0 {
            server.handle_peer(50_000 + address.port(), address, bytes, now);
        }
        let signed = (flags & 8 != 0).then(|| sign(bytes)).flatten();
        let bytes = signed.as_deref().unwrap_or(bytes);
        server.handle_client(Client { address, via }, bytes, AccountState::Active, now);
    }
    server.handle_timeout(now + 600);
    assert!(server.io.ports.is_empty());
});

/// Adds valid credentials, which the fuzzer cannot guess.
fn sign(bytes: &[u8]) -> Option<Vec<u8>> {
    let message = Message::from_bytes(bytes).ok()?;
    let output = MessageWriteVec::new();
    let mut signed = Message::builder(message.get_type(), message.transaction_id(), output);
    let all = message.iter_attributes().map(|(_, attribute)| attribute);
    for attribute in all.filter(|it| ![0x0008, 0x001C, 0x8028].contains(&it.get_type().value())) {
        signed.add_attribute(&attribute).ok()?;
    }
    signed.add_attribute(&Username::new("u").ok()?).ok()?;
    let nonce = Nonce::new("ffffffff0000000000000000").ok()?;
    signed.add_attribute(&nonce).ok()?;
    let key = LongTermKeyCredentials::new("u".into(), "p".into(), "meerkat".into());
    let key = key.make_key(IntegrityAlgorithm::Sha1);
    (signed.add_message_integrity_with_key(&key, IntegrityAlgorithm::Sha1)).ok()?;
    Some(signed.finish())
}

struct Network {
    limits: Limits,
    ports: BTreeSet<u16>,
}

impl Io for Network {
    fn limits(&self) -> &Limits {
        &self.limits
    }

    fn send_to_client(&mut self, _: Client, message: &[u8], _: Outgoing) -> bool {
        let start = *message.first_chunk().expect("a header");
        assert_eq!(protocol::frame_length(start), Some(message.len()));
        true
    }

    fn send_to_peer(&mut self, port: u16, peer: SocketAddr, _: &[u8]) -> bool {
        assert!(self.ports.contains(&port) && self.allows_peer(peer.ip()));
        assert_eq!(self.route(peer), Route::Network);
        true
    }

    fn relay_address(&self, family: AddressFamily) -> Option<IpAddr> {
        (family == AddressFamily::IPV4).then(|| RELAY.into())
    }

    fn open_port(&mut self, relayed: SocketAddr) -> Opening {
        assert!(self.limits.relay_ports.contains(&relayed.port()));
        if self.ports.insert(relayed.port()) {
            Opening::Opened
        } else {
            Opening::Taken
        }
    }

    fn close_port(&mut self, port: u16) {
        assert!(self.ports.remove(&port));
    }

    fn allows_peer(&self, peer: IpAddr) -> bool {
        peer >= IpAddr::from([128, 0, 0, 0])
    }

    fn route(&self, peer: SocketAddr) -> Route {
        [Route::Network, Route::Local, Route::Forbidden][usize::from(peer.port()) % 3]
    }

    fn grant(&self, _: &str) -> Option<Grant> {
        Some(Grant {
            holder: 1,
            is_anonymous: false,
            password: "p".to_owned(),
            is_expired: false,
        })
    }

    fn admits_anonymous(&mut self, _: IpAddr) -> bool {
        true
    }

    fn sign(&self, _: &str) -> u64 {
        0
    }

    /// Reservation tokens must not repeat while their ports are open.
    fn random(&mut self) -> u64 {
        self.ports.iter().map(|port| 1 << (port - 50_000)).sum()
    }

    fn record_refusal(&mut self, _: Refusal) {}

    fn record_relayed(&mut self, _: usize) {}
}
