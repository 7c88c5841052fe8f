//! Opens a node's listeners.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::rate_limit::token_bucket::Rate;
use meerkat_base::task::{RuntimeThread, Task};
use meerkat_config::{
    AdminListener, Config, HttpListener, HttpTls, Limit, Listen, Network, S2sTls, SharedListeners,
    TlsMode,
};
use meerkat_net::open_files::Budget;
use meerkat_services::turn::{Listening as TurnListening, Turn};
use meerkat_transport::admission::pacing::AcceptPacing;
use meerkat_transport::admission::reserve::Reserve;
use meerkat_transport::c2s::ListenerRate;
use meerkat_transport::listener::{AcceptedConnection, Listener};
use meerkat_transport::shared_port::SharedPort;
use meerkat_transport::socks5;
use meerkat_transport::turn::{self, Relay};
use parking_lot::Mutex;
use tokio::sync::watch;

use super::{Node, StartError};

/// The TCP backlog of the listeners that have no key for it.
pub(super) const BACKLOG: u32 = 128;
/// The interval of attempts to bind the port of a redirecting listener.
const BIND_EVERY: Duration = Duration::from_secs(2);

/// The addresses that a node's listeners are bound to.
#[derive(Clone, Default)]
pub struct Listening {
    /// The client listeners, each with its TLS mode.
    pub c2s: Vec<(SocketAddr, TlsMode)>,
    /// The federation listeners, each with its TLS mode.
    pub s2s: Vec<(SocketAddr, S2sTls)>,
    /// The listeners for external components (XEP-0114).
    pub component: Vec<SocketAddr>,
    /// The HTTP listeners, each with its TLS mode.
    pub http: Vec<(SocketAddr, HttpTls)>,
    /// The admin listeners, each with its configuration. The node's owner opens them.
    pub admin: Vec<(SocketAddr, AdminListener)>,
    /// The listeners for `/metrics`, `/healthz` and `/readyz`.
    pub metrics: Vec<SocketAddr>,
    /// The entries of `http` whose port another program holds.
    unbound: Arc<Mutex<Vec<SocketAddr>>>,
}

impl Listening {
    /// Returns whether an HTTP listener is still waiting for its port.
    pub fn is_unbound(&self, address: SocketAddr) -> bool {
        self.unbound.lock().contains(&address)
    }

    /// Returns the HTTP listeners that have their port.
    pub fn bound_http(&self) -> Vec<(SocketAddr, HttpTls)> {
        let all = self.http.iter().copied();
        all.filter(|(address, _)| !self.is_unbound(*address))
            .collect()
    }
}

impl Node {
    /// Binds every configured port, and spawns its listener.
    pub(super) fn open_ports(self: &Arc<Self>, config: &Config) -> Result<Listening, StartError> {
        let ports = Ports {
            node: self,
            config,
            reserve: Arc::new(Reserve::new(Budget::of(config), self.metrics.clone())),
        };
        let c2s = ports.open_c2s()?;
        let unbound = Arc::default();
        let http = ports.open_http(&unbound)?;
        self.monitoring.attach(self);
        let metrics = self.monitoring.listen(config, &self.metrics)?;
        let s2s = ports.open_s2s()?;
        let component = ports.open_components()?;
        if config.modules.proxy.enabled {
            ports.open_socks5()?;
        }
        if let Some(turn) = &self.turn {
            ports.open_turn(turn)?;
        }
        Ok(Listening {
            c2s,
            s2s,
            component,
            http,
            admin: Vec::new(),
            metrics,
            unbound,
        })
    }
}

/// Opens the listeners that share the reserve of file descriptors.
struct Ports<'a> {
    node: &'a Arc<Node>,
    config: &'a Config,
    reserve: Arc<Reserve>,
}

impl Ports<'_> {
    fn open_c2s(&self) -> Result<Vec<(SocketAddr, TlsMode)>, StartError> {
        let mut addresses = Vec::new();
        for (index, at) in self.config.listen.c2s.iter().enumerate() {
            if let Some(shared) = self.config.listen.shared_ports().find(|it| it.c2s == index) {
                addresses.push((self.open_shared(shared)?, at.tls));
                continue;
            }
            let mut listener = self.bind(
                format!("listen.c2s[{index}].port"),
                SocketAddr::new(at.ip, at.port),
                at.backlog,
                at.max_connections,
                &at.proxy_protocol_from,
            )?;
            let tls = at.tls;
            if tls != TlsMode::Direct {
                listener = listener.with_health_checks();
            }
            addresses.push((listener.address, tls));
            let c2s = self.node.c2s.clone();
            let certificates = at.client_certificates;
            let rate = ListenerRate::of(at);
            self.spawn(
                "c2s listener",
                listener,
                at.connections_per_second,
                move |connection| c2s.clone().serve(connection, tls, certificates, rate),
            );
        }
        Ok(addresses)
    }

    /// Opens the one socket of a client listener and an HTTP listener. It stays open for as long as
    /// the HTTP listeners do, and refuses clients from the start of a drain.
    fn open_shared(&self, shared: SharedListeners) -> Result<SocketAddr, StartError> {
        let (listen, node) = (&self.config.listen, self.node);
        let (c2s, http) = (&listen.c2s[shared.c2s], &listen.http[shared.http]);
        let closing = &node.http_closing;
        let port = SharedPort::new(
            (node.c2s.clone(), c2s),
            (node.http.clone(), http),
            closing.subscribe(),
        );
        let listener = self.bind(
            format!("listen.c2s[{}].port", shared.c2s),
            SocketAddr::new(c2s.ip, c2s.port),
            c2s.backlog.max(http.backlog),
            port.max_unidentified(),
            &c2s.proxy_protocol_from,
        )?;
        let (address, rate) = (listener.address, c2s.connections_per_second);
        let serve = move |connection| port.clone().serve(connection);
        self.spawn_until(closing, "c2s listener", listener, rate, serve);
        Ok(address)
    }

    fn open_http(
        &self,
        unbound: &Arc<Mutex<Vec<SocketAddr>>>,
    ) -> Result<Vec<(SocketAddr, HttpTls)>, StartError> {
        let mut addresses = Vec::new();
        for (index, at) in self.config.listen.http.iter().enumerate() {
            let address = SocketAddr::new(at.ip, at.port);
            if self.config.listen.shared_ports().any(|it| it.http == index) {
                addresses.push((address, at.tls));
                continue;
            }
            let key = format!("listen.http[{index}].port");
            let bound = self.bind(
                key,
                address,
                at.backlog,
                at.max_connections,
                &at.proxy_protocol_from,
            );
            let http = self.node.http.clone();
            let at = Arc::new(at.clone());
            let closing = self.node.http_closing.subscribe();
            let settings = at.clone();
            let serve = move |connection| {
                http.clone()
                    .serve(connection, settings.clone(), closing.clone())
            };
            match bound {
                Ok(listener) => {
                    addresses.push((listener.address, at.tls));
                    let (rate, closing) = (at.connections_per_second, &self.node.http_closing);
                    self.spawn_until(closing, "HTTP listener", listener, rate, serve);
                }
                // The certificate stays valid for weeks without this port, so XMPP must not stop.
                Err(error) if at.redirect && is_port_taken(&error) => {
                    tracing::warn!(
                        "{error}; ACME challenges are not served until that port is free"
                    );
                    addresses.push((address, at.tls));
                    self.spawn_when_free(at, unbound.clone(), serve);
                }
                Err(error) => return Err(error),
            }
        }
        Ok(addresses)
    }

    fn spawn_when_free<F: Future<Output = ()> + Send + 'static>(
        &self,
        at: Arc<HttpListener>,
        unbound: Arc<Mutex<Vec<SocketAddr>>>,
        serve: impl Fn(AcceptedConnection) -> F + Send + Sync + 'static,
    ) {
        let address = SocketAddr::new(at.ip, at.port);
        let (reserve, metrics) = (self.reserve.clone(), self.node.metrics.clone());
        let mut closing = self.node.http_closing.subscribe();
        let pressure = self.node.router.memory_pressure().clone();
        let pacing = AcceptPacing::new(at.connections_per_second, pressure, metrics.clone());
        unbound.lock().push(address);
        metrics.unbound_listeners.add(1);
        Task::job("HTTP listener").spawn(async move {
            let listener = loop {
                tokio::select! {
                    () = tokio::time::sleep(BIND_EVERY) => {}
                    _ = closing.wait_for(|is_closing| *is_closing) => return,
                }
                let proxies = &at.proxy_protocol_from;
                if let Ok(listener) = Listener::bind(
                    address,
                    at.backlog,
                    at.max_connections,
                    proxies,
                    reserve.clone(),
                ) {
                    break listener;
                }
            };
            unbound.lock().retain(|other| *other != address);
            metrics.unbound_listeners.add(-1);
            tracing::info!(%address, "the port has become free; listening");
            listener.run(pacing, closing, serve).await;
        });
    }

    fn open_s2s(&self) -> Result<Vec<(SocketAddr, S2sTls)>, StartError> {
        let configured = &self.config.listen.s2s;
        let mut addresses = Vec::new();
        for (index, at) in configured.iter().enumerate() {
            let bound = self.bind(
                format!("listen.s2s[{index}].port"),
                SocketAddr::new(at.ip, at.port),
                at.backlog,
                at.max_connections,
                &at.proxy_protocol_from,
            );
            let Some(listener) = skip_if_default(bound, *configured == Listen::default().s2s)?
            else {
                continue;
            };
            let tls = at.tls;
            addresses.push((listener.address, tls));
            let s2s = self.node.s2s.clone();
            self.spawn(
                "s2s listener",
                listener,
                at.connections_per_second,
                move |connection| s2s.clone().serve(connection, tls),
            );
        }
        Ok(addresses)
    }

    fn open_components(&self) -> Result<Vec<SocketAddr>, StartError> {
        let configured = &self.config.listen.component;
        let is_default = *configured == Listen::default().component;
        let mut addresses = Vec::new();
        for (index, at) in configured.iter().enumerate() {
            let key = format!("listen.component[{index}].port");
            let address = SocketAddr::new(at.ip, at.port);
            let bound = self.bind(key, address, BACKLOG, at.max_connections, &[]);
            let Some(listener) = skip_if_default(bound, is_default)? else {
                continue;
            };
            addresses.push(listener.address);
            let components = self.node.components.clone();
            let rate = at.bytes_per_second.at_most().map(|per_second| Rate {
                per_second,
                burst: at.burst_bytes,
            });
            self.spawn(
                "component listener",
                listener,
                at.connections_per_second,
                move |connection| components.clone().serve(connection, rate),
            );
        }
        Ok(addresses)
    }

    fn open_socks5(&self) -> Result<(), StartError> {
        let at = &self.config.modules.proxy;
        let key = "modules.proxy.port".to_owned();
        let address = SocketAddr::new(at.ip, at.port);
        let listener = self.bind(key, address, BACKLOG, socks5::CONNECTIONS, &[])?;
        let socks5 = self.node.socks5.clone();
        let _ = socks5.proxy.address.set(listener.address);
        self.spawn(
            "SOCKS5 listener",
            listener,
            Limit::None,
            move |connection| socks5.clone().serve(connection),
        );
        Ok(())
    }

    fn open_turn(&self, turn: &Arc<Turn>) -> Result<(), StartError> {
        let (at, node) = (&self.config.modules.turn, self.node);
        let bind = |key: &str, port| {
            let address = SocketAddr::new(at.ip, port);
            self.bind(key.to_owned(), address, BACKLOG, turn::CONNECTIONS, &[])
        };
        let key = "modules.turn.port";
        let tcp = bind(key, at.port)?;
        let address = tcp.address;
        let udp = turn::bind_udp(address).map_err(|source| StartError::Listen {
            address,
            key: key.to_owned(),
            source,
        })?;
        let tls = at
            .tls_port()
            .map(|port| bind("modules.turn.tls_port", port));
        let tls = tls.transpose()?;
        let _ = turn.listening.set(TurnListening {
            address,
            tls: tls.as_ref().map(|listener| listener.address),
        });

        let thread = RuntimeThread::start("turn").map_err(StartError::TurnThread)?;
        let (router, reserve) = (node.router.clone(), self.reserve.clone());
        let relay = Relay::start((udp, address), &thread, turn.clone(), router, reserve);
        let tls = tls.map(|listener| (listener, Some(node.tls.clone())));
        for (listener, tls) in [(tcp, None)].into_iter().chain(tls) {
            let relay = relay.clone();
            let serve = move |connection| relay.clone().serve(connection, tls.clone());
            self.spawn("TURN listener", listener, Limit::None, serve);
        }
        let _ = node.relay.set(relay.clone());
        Task::job("TURN").spawn(node.clone().run_turn(turn.clone(), relay, thread));
        Ok(())
    }

    /// Binds a port. `key` is the configuration key that sets it, for the error message.
    fn bind(
        &self,
        key: String,
        address: SocketAddr,
        backlog: u32,
        connections: Limit,
        proxies: &[Network],
    ) -> Result<Listener, StartError> {
        Listener::bind(address, backlog, connections, proxies, self.reserve.clone()).map_err(
            |source| StartError::Listen {
                address,
                key,
                source,
            },
        )
    }

    /// Accepts connections until the node drains or stops.
    fn spawn<F: Future<Output = ()> + Send + 'static>(
        &self,
        name: &'static str,
        listener: Listener,
        connections_per_second: Limit,
        serve: impl Fn(AcceptedConnection) -> F + Send + Sync + 'static,
    ) {
        let closing = &self.node.closing;
        self.spawn_until(closing, name, listener, connections_per_second, serve);
    }

    fn spawn_until<F: Future<Output = ()> + Send + 'static>(
        &self,
        closing: &watch::Sender<bool>,
        name: &'static str,
        listener: Listener,
        connections_per_second: Limit,
        serve: impl Fn(AcceptedConnection) -> F + Send + Sync + 'static,
    ) {
        let closing = closing.subscribe();
        let pressure = self.node.router.memory_pressure().clone();
        let pacing = AcceptPacing::new(connections_per_second, pressure, self.node.metrics.clone());
        Task::job(name).spawn(listener.run(pacing, closing, serve));
    }
}

pub(super) fn is_port_taken(error: &StartError) -> bool {
    matches!(error, StartError::Listen { source, .. } if source.kind() == ErrorKind::AddrInUse)
}

/// Ignores a failure to bind a default port, so that the server can start next to another program
/// that uses it.
pub(super) fn skip_if_default<T>(
    bound: Result<T, StartError>,
    is_default: bool,
) -> Result<Option<T>, StartError> {
    match bound {
        Err(error) if is_default => {
            tracing::warn!("{error}; continuing without that port");
            Ok(None)
        }
        bound => bound.map(Some),
    }
}
