//! The sockets and the policy behind the state machine.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ahash::HashMap;
use aws_lc_rs::hmac;
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::task::Task;
use meerkat_config::Network;
use meerkat_router::Router;
use meerkat_services::turn::Turn;
use meerkat_telemetry::turn::TurnRefusal;
use socket2::{Domain, SockRef, Socket, Type};
use stun_types::AddressFamily;
use tokio::runtime::Handle;
use tokio::task::AbortHandle;

use super::Relay;
use super::peers::{PeerPolicy, is_local};
use super::protocol::{Client, Grant, Io, Limits, Opening, Outgoing, Refusal, Route, Via};
use super::stream::Outbox;
use crate::admission::Source;
use crate::admission::reserve::Reserve;

/// The limits of responses per second to datagrams without valid credentials.
const ANONYMOUS_PER_SOURCE: u32 = 200;
const ANONYMOUS_IN_TOTAL: u32 = 10_000;
/// All clients share a listener's buffer. The kernel caps this at `net.core.rmem_max`.
const LISTENER_BUFFER_BYTES: usize = 2 << 20;

pub struct Sockets {
    pub limits: Limits,
    pub policy: PeerPolicy,
    pub relay_addresses: Vec<IpAddr>,
    pub local_networks: Vec<Network>,
    pub streams: HashMap<u64, Outbox>,
    /// The configured listener first, then those of [`Sockets::listen_at`].
    listeners: Vec<OpenSocket>,
    relay_ports: HashMap<u16, OpenSocket>,
    requests_per_source: RateLimit,
    requests_in_total: RateLimit,
    nonce_key: hmac::Key,
    context: Context,
}

/// The parts of the node that the sockets need.
pub struct Context {
    pub relay: Weak<Relay>,
    pub turn: Arc<Turn>,
    pub router: Arc<Router>,
    pub reserve: Arc<Reserve>,
    /// The runtime of the relay's thread.
    pub runtime: Handle,
}

/// The purpose of a UDP socket.
#[derive(Clone, Copy)]
pub enum Role {
    Listener(IpAddr),
    RelayPort(u16),
}

/// A UDP socket, and the task that reads it. Dropping this closes it.
struct OpenSocket {
    address: SocketAddr,
    socket: Arc<UdpSocket>,
    reader: Option<AbortHandle>,
}

impl Drop for OpenSocket {
    fn drop(&mut self) {
        self.reader.iter().for_each(AbortHandle::abort);
    }
}

/// Binds a non-blocking UDP socket. With `is_dual_stack`, "::" receives IPv4 too.
pub fn bind(address: SocketAddr, is_dual_stack: bool) -> io::Result<UdpSocket> {
    bind_with(address, |socket| match address {
        SocketAddr::V4(_) => Ok(()),
        SocketAddr::V6(_) => socket.set_only_v6(!is_dual_stack),
    })
}

fn bind_with(
    address: SocketAddr,
    prepare: impl FnOnce(&Socket) -> io::Result<()>,
) -> io::Result<UdpSocket> {
    let socket = Socket::new(Domain::for_address(address), Type::DGRAM, None)?;
    socket.set_nonblocking(true)?;
    prepare(&socket)?;
    socket.bind(&address.into())?;
    Ok(socket.into())
}

impl Sockets {
    pub fn new(limits: Limits, context: Context) -> Sockets {
        Sockets {
            limits,
            policy: PeerPolicy::default(),
            relay_addresses: Vec::new(),
            local_networks: Vec::new(),
            streams: HashMap::default(),
            listeners: Vec::new(),
            relay_ports: HashMap::default(),
            requests_per_source: RateLimit::per(Duration::from_secs(1)),
            requests_in_total: RateLimit::per(Duration::from_secs(1)),
            nonce_key: hmac::Key::new(hmac::HMAC_SHA256, &rand::random::<[u8; 32]>()),
            context,
        }
    }

    pub fn listen(&mut self, socket: UdpSocket, address: SocketAddr) {
        let _ = SockRef::from(&socket).set_recv_buffer_size(LISTENER_BUFFER_BYTES);
        let listener = self.start_reader(socket, address, Role::Listener(address.ip()));
        self.listeners.push(listener);
    }

    /// Gives each local one of these addresses a listener of its own. A socket on all addresses responds from
    /// the machine's primary address, which a client of a floating address would discard.
    pub fn listen_at(&mut self, mut wanted: Vec<IpAddr>) {
        let Some(main) = self.listeners.first() else {
            return;
        };
        let (all, shared) = (main.address, main.socket.clone());
        let is_covered = |ip: &IpAddr| all.ip().is_unspecified() && (all.is_ipv6() || ip.is_ipv4());
        wanted.retain(|ip| is_covered(ip) && is_local(*ip).unwrap_or(false));
        self.listeners
            .retain(|it| it.address == all || wanted.contains(&it.address.ip()));
        wanted.retain(|ip| self.listener(*ip).is_none());
        for ip in wanted {
            let address = SocketAddr::new(ip, all.port());
            // Both sockets allow sharing only for this moment, so no other program can join them.
            let bound = SockRef::from(&*shared)
                .set_reuse_address(true)
                .and_then(|()| bind_with(address, |socket| socket.set_reuse_address(true)));
            let _ = SockRef::from(&*shared).set_reuse_address(false);
            match bound {
                Ok(socket) => {
                    let _ = SockRef::from(&socket).set_reuse_address(false);
                    self.listen(socket, address);
                }
                Err(error) => tracing::debug!(%address, %error, "failed to add a TURN listener"),
            }
        }
    }

    fn listener(&self, ip: IpAddr) -> Option<&OpenSocket> {
        self.listeners.iter().find(|it| it.address.ip() == ip)
    }

    fn start_reader(&self, socket: UdpSocket, address: SocketAddr, role: Role) -> OpenSocket {
        let socket = Arc::new(socket);
        let reader = self.context.relay.upgrade().map(|relay| {
            let reading = relay.read_datagrams(socket.clone(), role);
            let task = Task::isolated("TURN socket").spawn_on(&self.context.runtime, reading);
            task.abort_handle()
        });
        OpenSocket {
            address,
            socket,
            reader,
        }
    }

    /// Binds the relay address itself if it is local. Behind NAT, binds `modules.turn.ip`.
    fn bind_relay_port(&self, relayed: SocketAddr) -> io::Result<UdpSocket> {
        let listening = self.listeners.first().map(|main| main.address.ip());
        let ip = match (relayed, listening) {
            _ if is_local(relayed.ip()).unwrap_or(false) => relayed.ip(),
            (_, Some(ip)) if ip.is_ipv4() == relayed.is_ipv4() => ip,
            (SocketAddr::V4(_), _) => Ipv4Addr::UNSPECIFIED.into(),
            (SocketAddr::V6(_), _) => Ipv6Addr::UNSPECIFIED.into(),
        };
        bind(SocketAddr::new(ip, relayed.port()), false)
    }

    fn update_gauge(&self) {
        let gauge = &self.context.router.metrics().turn.allocations;
        gauge.set(self.relay_ports.len() as i64);
    }
}

impl Io for Sockets {
    fn limits(&self) -> &Limits {
        &self.limits
    }

    fn send_to_client(&mut self, client: Client, message: &[u8], kind: Outgoing) -> bool {
        match client.via {
            // Linux accepts an IPv4 destination on a dual-stack socket.
            Via::Datagrams(ip) => self
                .listener(ip)
                .is_some_and(|it| it.socket.send_to(message, client.address).is_ok()),
            Via::Stream(number) => {
                let outbox = self.streams.get_mut(&number);
                outbox.is_some_and(|outbox| outbox.push(message, kind))
            }
        }
    }

    fn send_to_peer(&mut self, port: u16, peer: SocketAddr, payload: &[u8]) -> bool {
        let source = self.relay_ports.get(&port);
        source.is_some_and(|source| source.socket.send_to(payload, peer).is_ok())
    }

    fn relay_address(&self, family: AddressFamily) -> Option<IpAddr> {
        let mut all = self.relay_addresses.iter().copied();
        all.find(|address| address.is_ipv4() == (family == AddressFamily::IPV4))
    }

    fn open_port(&mut self, relayed: SocketAddr) -> Opening {
        let port = relayed.port();
        if self.context.router.memory_pressure().refuses_logins() {
            return Opening::Failed;
        }
        if self.relay_ports.contains_key(&port) {
            return Opening::Taken;
        }
        match self.bind_relay_port(relayed) {
            Ok(socket) if self.context.reserve.admits(&socket, port) => {
                let opened = self.start_reader(socket, relayed, Role::RelayPort(port));
                self.relay_ports.insert(port, opened);
                self.update_gauge();
                Opening::Opened
            }
            Ok(_) => Opening::Failed,
            Err(error) if error.kind() == ErrorKind::AddrInUse => Opening::Taken,
            Err(error) => {
                tracing::debug!(%relayed, %error, "failed to open a relay port");
                Opening::Failed
            }
        }
    }

    fn close_port(&mut self, port: u16) {
        self.relay_ports.remove(&port);
        self.update_gauge();
    }

    fn allows_peer(&self, peer: IpAddr) -> bool {
        self.policy.allows(peer)
    }

    fn route(&self, peer: SocketAddr) -> Route {
        self.policy.route(peer)
    }

    fn grant(&self, username: &str) -> Option<Grant> {
        let (holder, credentials) = self.context.turn.key.open(username)?;
        Some(Grant {
            holder: holder.number,
            is_anonymous: holder.is_anonymous(),
            password: credentials.password,
            is_expired: credentials.expires_seconds <= self.context.router.now() / 1000,
        })
    }

    fn admits_anonymous(&mut self, source: IpAddr) -> bool {
        (self.requests_per_source).take(Source::of(source), ANONYMOUS_PER_SOURCE)
            && self.requests_in_total.take((), ANONYMOUS_IN_TOTAL)
    }

    fn sign(&self, text: &str) -> u64 {
        let mac = hmac::sign(&self.nonce_key, text.as_bytes());
        (mac.as_ref().first_chunk()).map_or(0, |start| u64::from_be_bytes(*start))
    }

    fn random(&mut self) -> u64 {
        rand::random()
    }

    fn record_refusal(&mut self, reason: Refusal) {
        let reason = match reason {
            Refusal::Credentials => TurnRefusal::Credentials,
            Refusal::Quota => TurnRefusal::Quota,
            Refusal::Capacity => TurnRefusal::Capacity,
            Refusal::Peer => TurnRefusal::Peer,
            Refusal::Permission => TurnRefusal::Permission,
            Refusal::Bandwidth => TurnRefusal::Bandwidth,
            Refusal::RequestRate => TurnRefusal::RequestRate,
            Refusal::Undeliverable => TurnRefusal::Undeliverable,
        };
        self.context.router.metrics().turn.refused.of(reason).add(1);
    }

    fn record_relayed(&mut self, bytes: usize) {
        let metrics = &self.context.router.metrics().turn;
        metrics.packets.add(1);
        metrics.bytes.add(bytes as u64);
    }
}
