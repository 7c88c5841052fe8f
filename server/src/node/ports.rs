//! Opens a node's listeners.

use std::net::SocketAddr;
use std::sync::Arc;

use meerkat_config::{Config, Listen};
use meerkat_net::open_files::Budget;
use meerkat_transport::admission::reserve::Reserve;
use meerkat_transport::listener::Listener;

use super::{Node, StartError};

/// The addresses that a node's listeners are bound to.
#[derive(Clone, Default)]
pub struct Listening {
    /// The client listeners, each with its TLS mode.
    pub c2s: Vec<(SocketAddr, meerkat_config::TlsMode)>,
    /// The federation listeners, each with its TLS mode.
    pub s2s: Vec<(SocketAddr, meerkat_config::S2sTls)>,
    /// The listeners for external components (XEP-0114).
    pub component: Vec<SocketAddr>,
    /// The HTTP listeners, each with its TLS mode.
    pub http: Vec<(SocketAddr, meerkat_config::HttpTls)>,
    /// The listeners for `/metrics`, `/healthz` and `/readyz`.
    pub metrics: Vec<SocketAddr>,
}

impl Node {
    pub(super) fn open_ports(self: &Arc<Self>, config: &Config) -> Result<Listening, StartError> {
        let listen = &config.listen;
        let default = Listen::default();
        let mut listening = Listening::default();
        let reserve = Arc::new(Reserve::new(Budget::of(config), self.metrics.clone()));
        let bind =
            |(kind, index): (&str, usize), (ip, port), backlog, connections, proxies: &[_]| {
                let address = SocketAddr::new(ip, port);
                let key = format!("listen.{kind}[{index}].port");
                Listener::bind(address, backlog, connections, proxies, reserve.clone()).map_err(
                    |error| StartError::Listen {
                        address,
                        key,
                        error,
                    },
                )
            };
        for (index, at) in listen.c2s.iter().enumerate() {
            let listener = bind(
                ("c2s", index),
                (at.ip, at.port),
                at.backlog,
                at.max_connections,
                &at.proxy_protocol_from,
            )?;
            let c2s = self.c2s.clone();
            let tls = at.tls;
            let listener = if tls == meerkat_config::TlsMode::Direct {
                listener
            } else {
                listener.with_health_checks()
            };
            listening.c2s.push((listener.address, tls));
            tokio::spawn(listener.run(self.closing.subscribe(), move |arrival| {
                c2s.clone().serve(arrival, tls)
            }));
        }
        for (index, at) in listen.http.iter().enumerate() {
            let listener = bind(
                ("http", index),
                (at.ip, at.port),
                at.backlog,
                at.max_connections,
                &at.proxy_protocol_from,
            )?;
            let http = self.http.clone();
            let at = Arc::new(at.clone());
            let closing = self.closing.subscribe();
            listening.http.push((listener.address, at.tls));
            tokio::spawn(listener.run(closing.clone(), move |arrival| {
                http.clone().serve(arrival, at.clone(), closing.clone())
            }));
        }
        self.monitoring.attach(self);
        listening.metrics = self.monitoring.listen(config, &self.metrics)?;
        for (index, at) in listen.s2s.iter().enumerate() {
            let bound = bind(
                ("s2s", index),
                (at.ip, at.port),
                at.backlog,
                at.max_connections,
                &at.proxy_protocol_from,
            );
            let Some(listener) = skip_if_default(bound, listen.s2s == default.s2s)? else {
                continue;
            };
            let s2s = self.s2s.clone();
            let tls = at.tls;
            listening.s2s.push((listener.address, tls));
            tokio::spawn(listener.run(self.closing.subscribe(), move |arrival| {
                s2s.clone().serve(arrival, tls)
            }));
        }
        for (index, at) in listen.component.iter().enumerate() {
            let bound = bind(
                ("component", index),
                (at.ip, at.port),
                128,
                at.max_connections,
                &[],
            );
            let Some(listener) = skip_if_default(bound, listen.component == default.component)?
            else {
                continue;
            };
            let components = self.components.clone();
            listening.component.push(listener.address);
            tokio::spawn(listener.run(self.closing.subscribe(), move |arrival| {
                components.clone().serve(arrival)
            }));
        }
        if config.modules.proxy.enabled {
            let address = SocketAddr::new(config.modules.proxy.ip, config.modules.proxy.port);
            let socks5 = self.socks5.clone();
            let listener = Listener::bind(
                address,
                128,
                meerkat_transport::socks5::CONNECTIONS,
                &[],
                reserve,
            )
            .map_err(|error| StartError::Listen {
                address,
                key: "modules.proxy.port".to_owned(),
                error,
            })?;
            let _ = socks5.proxy.address.set(listener.address);
            tokio::spawn(listener.run(self.closing.subscribe(), move |arrival| {
                socks5.clone().serve(arrival)
            }));
        }
        Ok(listening)
    }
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
