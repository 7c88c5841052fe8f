//! The built-in STUN and TURN server (docs/features/calls.md). The relayed side is UDP only.
//!
//! All packets are handled on one thread of its own, so calls take at most one core and do not
//! delay chat. Accounts and DNS are queried on the main runtime.

mod addresses;
mod local_networks;
mod peers;
pub mod probe;
mod protocol;
mod sockets;
mod stream;
#[cfg(test)]
mod tests;

use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{RuntimeThread, Task};
use meerkat_config::{Config, Limit};
use meerkat_router::Router;
use meerkat_services::turn::{Addresses, Turn};
use parking_lot::Mutex;
use peers::PeerPolicy;
pub use peers::is_local;
use protocol::{
    AccountQuery, AccountState, Client, Io, Limits, MAX_MESSAGE_BYTES, Refusal, Seconds, Server,
    Via,
};
use sockets::{Context, Role, Sockets};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::runtime::Handle;
use tokio::sync::{Notify, Semaphore};
use tokio::time::{Instant, sleep, timeout};

use crate::admission::Admission;
use crate::admission::reserve::Reserve;

/// The connection limit of a TCP or TLS listener.
pub const CONNECTIONS: Limit = Limit::AtMost(4_096);
/// The interval at which expired allocations and those of ended accounts are deleted.
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);
/// The interval of address lookups, and that after a failed one.
const LOOKUP_INTERVAL: Duration = Duration::from_mins(1);
const LOOKUP_RETRY_DELAY: Duration = Duration::from_secs(5);
const ACCOUNT_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of requests that wait for their account.
const ACCOUNT_QUERIES: usize = 256;

/// A running STUN and TURN server.
pub struct Relay {
    /// The connection limits, counted separately from those of XMPP clients.
    pub admission: Admission,
    turn: Arc<Turn>,
    router: Arc<Router>,
    /// Held for one packet at a time. Other threads take it only for requests and sweeps.
    state: Mutex<State>,
    started: Instant,
    main_runtime: Handle,
    relay_runtime: Handle,
    account_queries: Arc<Semaphore>,
    /// Starts an address lookup.
    lookup_wanted: Notify,
    lookup_ended: Notify,
}

struct State {
    server: Server<Sockets>,
    /// The buffer into which all UDP sockets receive.
    input: Box<[u8]>,
    /// The number of the last TCP or TLS connection.
    connections: u64,
}

/// Binds the UDP port of a TCP listener's address.
pub fn bind_udp(address: SocketAddr) -> io::Result<UdpSocket> {
    sockets::bind(address, true)
}

impl Relay {
    /// Starts to serve `socket`, which is bound to `address`, until `thread` is dropped.
    pub fn start(
        (socket, address): (UdpSocket, SocketAddr),
        thread: &RuntimeThread,
        turn: Arc<Turn>,
        router: Arc<Router>,
        reserve: Arc<Reserve>,
    ) -> Arc<Relay> {
        let config = turn.live.load_full();
        let relay = Arc::new_cyclic(|relay| {
            let context = Context {
                relay: relay.clone(),
                turn: turn.clone(),
                router: router.clone(),
                reserve,
                runtime: thread.handle.clone(),
            };
            let state = State {
                server: Server::new(Sockets::new(limits(&config), context)),
                input: vec![0; MAX_MESSAGE_BYTES].into(),
                connections: 0,
            };
            Relay {
                admission: Admission::new(&config),
                turn,
                router,
                state: Mutex::new(state),
                started: Instant::now(),
                main_runtime: Handle::current(),
                relay_runtime: thread.handle.clone(),
                account_queries: Arc::new(Semaphore::new(ACCOUNT_QUERIES)),
                lookup_wanted: Notify::new(),
                lookup_ended: Notify::new(),
            }
        });
        relay.state.lock().server.io.listen(socket, address);
        relay
    }

    /// Follows this node's addresses and deletes ended allocations. It never returns.
    pub async fn maintain(&self) {
        tokio::join!(self.follow_addresses(), self.sweep());
    }

    /// Applies a changed configuration.
    pub fn reload(&self, config: &Config) {
        self.admission.reload(config);
        self.apply_settings();
        self.lookup_wanted.notify_one();
    }

    /// Applies the current limits, and the known addresses of all nodes.
    pub fn apply_settings(&self) {
        let sockets = &mut self.state.lock().server.io;
        let (config, own) = (self.turn.live.load(), self.turn.report());
        let others = self.turn.other_nodes.load();
        let (settings, local) = (&config.modules.turn, &sockets.local_networks);
        sockets.policy = PeerPolicy::new(&own, others.values(), settings, local);
        sockets.limits = limits(&config);
        sockets.relay_addresses = own.addresses.relay;
    }

    /// Starts an address lookup, and waits until it or a running one has ended.
    pub async fn refresh_addresses(&self) {
        let ended = self.lookup_ended.notified();
        self.lookup_wanted.notify_one();
        ended.await;
    }

    async fn follow_addresses(&self) {
        loop {
            self.find_addresses().await;
            self.lookup_ended.notify_waiters();
            let has_failed = self.turn.addresses.load().error.is_some();
            let delay = if has_failed {
                LOOKUP_RETRY_DELAY
            } else {
                LOOKUP_INTERVAL
            };
            let _ = timeout(delay, self.lookup_wanted.notified()).await;
        }
    }

    /// Looks up this node's addresses, and applies them.
    async fn find_addresses(&self) {
        let former = self.turn.addresses.load_full();
        let config = self.turn.live.load_full();
        match local_networks::read().await {
            Ok(networks) => self.state.lock().server.io.local_networks = networks,
            // The known networks stay protected, for example while no descriptor is free.
            Err(error) => tracing::warn!(%error, "failed to read the IPv6 routing table"),
        }
        // Configured addresses need not wait for a slow name server.
        if former.relay.is_empty() && !config.modules.turn.public_addresses.is_empty() {
            self.set_addresses(addresses::select(&config, Vec::new()));
        }
        let found = Box::pin(addresses::find(&config, &former)).await;
        match &found.error {
            Some(error) if former.error.is_none() => {
                tracing::warn!(%error, "failed to find the address of the TURN relay");
            }
            _ if found.relay != former.relay => {
                tracing::info!(addresses = ?found.relay, "found the address of the TURN relay");
            }
            _ => {}
        }
        self.set_addresses(found);
    }

    fn set_addresses(&self, addresses: Addresses) {
        self.state.lock().server.io.listen_at(addresses.own.clone());
        self.turn.addresses.store(Arc::new(addresses));
        self.apply_settings();
    }

    async fn sweep(&self) {
        loop {
            sleep(SWEEP_INTERVAL).await;
            self.state.lock().server.handle_timeout(self.now());
            let usernames = self.state.lock().server.usernames();
            for username in usernames {
                match self.account_state(&username).await {
                    AccountState::Ended => self.state.lock().server.end_username(&username),
                    AccountState::Unknown => break,
                    AccountState::Active | AccountState::Unchecked => {}
                }
            }
        }
    }

    async fn account_state(&self, username: &str) -> AccountState {
        let Some((holder, _)) = self.turn.key.open(username) else {
            return AccountState::Ended;
        };
        match timeout(ACCOUNT_TIMEOUT, holder.is_active(&self.router)).await {
            Ok(Ok(true)) => AccountState::Active,
            Ok(Ok(false)) => AccountState::Ended,
            Ok(Err(_)) | Err(_) => AccountState::Unknown,
        }
    }

    /// Reads a UDP socket. A panic in the codec costs only its packet.
    async fn read_datagrams(self: Arc<Self>, socket: Arc<UdpSocket>, role: Role) {
        // Interest in writing would wake the thread again after every packet that it sends.
        #[expect(
            unsafe_code,
            reason = "Tokio's own UDP socket always registers both interests"
        )]
        // SAFETY: The `Arc` keeps the descriptor open, and nothing can replace it.
        let registered = unsafe { AsyncFd::register_with_interest(socket, Interest::READABLE) };
        let socket = match registered {
            Ok(socket) => socket,
            Err(error) => return tracing::warn!(%error, "failed to register a TURN socket"),
        };
        let read = || async {
            while let Ok(mut ready) = poll_fn(|context| socket.poll_read_ready(context)).await {
                let received = self.receive(socket.get_ref(), role);
                if received.is_err_and(|error| error.kind() == ErrorKind::WouldBlock) {
                    ready.clear_ready();
                }
            }
        };
        while Task::isolated("TURN packet").catch(read()).await.is_err() {}
    }

    fn receive(self: &Arc<Self>, socket: &UdpSocket, role: Role) -> io::Result<()> {
        let State { server, input, .. } = &mut *self.state.lock();
        let (length, source) = socket.recv_from(input)?;
        let address = SocketAddr::new(source.ip().to_canonical(), source.port());
        match role {
            Role::Listener(ip) => {
                let via = Via::Datagrams(ip);
                self.handle_client(server, Client { address, via }, &input[..length]);
            }
            Role::RelayPort(port) => {
                server.handle_peer(port, address, &input[..length], self.now())
            }
        }
        Ok(())
    }

    fn handle_client(self: &Arc<Self>, server: &mut Server<Sockets>, client: Client, bytes: &[u8]) {
        let query = server.handle_client(client, bytes, AccountState::Unchecked, self.now());
        let Some(AccountQuery(username)) = query else {
            return;
        };
        let Ok(permit) = self.account_queries.clone().try_acquire_owned() else {
            return server.io.record_refusal(Refusal::RequestRate);
        };
        let (relay, request) = (self.clone(), bytes.to_vec());
        Task::isolated("TURN request").spawn_on(&self.main_runtime, async move {
            let _permit = permit;
            let account = relay.account_state(&username).await;
            let server = &mut relay.state.lock().server;
            // A connection that has closed meanwhile must not leave an allocation behind.
            if !matches!(client.via, Via::Stream(it) if !server.io.streams.contains_key(&it)) {
                server.handle_client(client, &request, account, relay.now());
            }
        });
    }

    fn now(&self) -> Seconds {
        self.started.elapsed().as_secs() as Seconds
    }
}

fn limits(config: &Config) -> Limits {
    let settings = &config.modules.turn;
    Limits {
        relay_ports: settings.relay_ports.ports(),
        allocations_per_holder: settings.allocations_per_account as usize,
        bytes_per_second: settings.bytes_per_second.at_most().unwrap_or(u64::MAX),
    }
}
