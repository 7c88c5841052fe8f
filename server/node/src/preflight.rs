//! Parses the files and binds the ports of a configuration before a restart, while the server can still refuse it.
//!
//! The checks call the constructors that startup calls, so that both accept the same files. If you
//! add a component that parses a file at startup, add it here too.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::time::Clock;
use meerkat_config::{Config, ConfiguredPort, PortNeed, configured_ports};
use meerkat_modules::filter::MessageFilter;
use meerkat_modules::push::gateway::{Gateway, webpush};
use meerkat_net::http_client;
use meerkat_net::tls::{ClientTrust, Tls, TrustStore};
use meerkat_services::accounts::external;
use meerkat_telemetry::metrics::Metrics;
use meerkat_telemetry::otlp::Collector;
use meerkat_transport::listener::listen;

use super::ports::is_port_taken;
use super::{Listening, Node, StartError, wiring};

/// Returns the error with which a configured file would fail the next start. Performs blocking I/O.
pub fn check_file_contents(mut config: Config, data_dir: &Path) -> Result<(), StartError> {
    meerkat_backends::resolve_paths(&mut config, data_dir.to_owned());
    check_certificates(&config, data_dir)?;
    check_backends(&config, data_dir)?;
    check_http_clients(config)
}

/// Returns the error with which the files of the push gateway would fail the next start.
pub fn check_push_keys(config: &Config) -> Result<(), StartError> {
    let gateway = Gateway::new(&config.modules.push, &webpush::new_key(), Clock::System);
    gateway.map(drop).map_err(StartError::PushGateway)
}

/// Returns the error with which a port would fail the next start. A port that this process holds
/// will be free by then.
pub fn check_ports(
    config: &Config,
    data_dir: &Path,
    node: &Node,
    listening: &Listening,
) -> Result<(), StartError> {
    let mut held = held_ports(node, data_dir, listening);
    let overlaps = |one: &SocketAddr, other: SocketAddr| {
        one.port() == other.port()
            && (one.ip() == other.ip() || one.ip().is_unspecified() || other.ip().is_unspecified())
    };
    // All stay bound until the end, which reveals two listeners on one new port.
    let mut bound = Vec::new();
    for ConfiguredPort {
        key, address, need, ..
    } in configured_ports(config, is_in_cluster(config, data_dir))
    {
        if need == PortNeed::Optional {
            continue;
        }
        let listener = if !held.iter().any(|own| overlaps(own, address)) {
            listen(address.ip(), address.port(), 1)
        } else if let Some(index) = held.iter().position(|own| *own == address) {
            // A second listener on this port must find it taken.
            held.swap_remove(index);
            continue;
        } else if listening_addresses()
            .any(|other| overlaps(&other, address) && !held.contains(&other))
        {
            Err(io::Error::from(ErrorKind::AddrInUse))
        } else {
            // This process has the port under another address, so only the address can be tried.
            listen(address.ip(), 0, 1)
        };
        match listener.map_err(|source| StartError::Listen {
            address,
            key,
            source,
        }) {
            Ok(listener) => bound.push(listener),
            Err(error) if need == PortNeed::Awaited && is_port_taken(&error) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Returns whether the configuration or the environment makes this server a node of a cluster.
pub fn is_in_cluster(config: &Config, data_dir: &Path) -> bool {
    wiring::plan(config, data_dir).is_ok_and(|plan| plan.cluster.is_some())
}

/// Returns the TCP listeners of all processes in this network namespace (proc_net(5)).
fn listening_addresses() -> impl Iterator<Item = SocketAddr> {
    const LISTEN: &str = "0A";
    let parse = |line: &str| {
        let mut fields = line.split_whitespace().skip(1);
        let (ip, port) = fields.next()?.split_once(':')?;
        fields.nth(1).filter(|state| *state == LISTEN)?;
        // The address is printed as 32-bit words in the machine's byte order.
        let word = |index: usize| u32::from_str_radix(ip.get(index * 8..index * 8 + 8)?, 16).ok();
        let bytes: Vec<u8> = (0..4).map_while(word).flat_map(u32::to_ne_bytes).collect();
        let ip = match <[u8; 4]>::try_from(&bytes[..]) {
            Ok(bytes) => IpAddr::from(bytes),
            Err(_) => IpAddr::from(<[u8; 16]>::try_from(bytes).ok()?),
        };
        Some(SocketAddr::new(ip, u16::from_str_radix(port, 16).ok()?))
    };
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"]
        .map(|file| std::fs::read_to_string(file).unwrap_or_default());
    Vec::from_iter(tables.concat().lines().filter_map(parse)).into_iter()
}

fn held_ports(node: &Node, data_dir: &Path, listening: &Listening) -> Vec<SocketAddr> {
    let mut held = [&listening.component[..], &listening.metrics].concat();
    held.extend(listening.c2s.iter().map(|(address, _)| *address));
    held.extend(listening.s2s.iter().map(|(address, _)| *address));
    held.extend(listening.bound_http().iter().map(|(address, _)| *address));
    held.extend(listening.admin.iter().map(|(address, _)| *address));
    held.extend(node.socks5.proxy.address.get());
    if let Some(turn) = node.turn.as_ref().and_then(|turn| turn.listening.get()) {
        held.extend([turn.address].into_iter().chain(turn.tls));
    }
    let config = node.configured();
    held.extend(is_in_cluster(&config, data_dir).then_some(config.cluster.listen));
    held
}

fn check_certificates(config: &Config, data_dir: &Path) -> Result<(), StartError> {
    // Without configured certificates, `Tls::start` would write a self-signed one.
    if !config.tls.certificates.is_empty() {
        Tls::start(&config.tls, &config.general.hosts, data_dir, [0; 32])
            .map_err(StartError::Certificates)?;
    }
    TrustStore::new(config.s2s.ca.as_deref()).map_err(StartError::Authorities)?;
    ClientTrust::default().load(&config.auth.certificates)?;
    if let Some(cluster) = wiring::plan(config, data_dir)?.cluster {
        meerkat_membership::check_credentials(&cluster, config.cluster.listen)
            .map_err(StartError::Cluster)?;
    }
    Ok(())
}

fn check_backends(config: &Config, data_dir: &Path) -> Result<(), StartError> {
    // These clients are dropped at once, and must not report to the node's metrics.
    let metrics = Arc::new(Metrics::default());
    meerkat_backends::backend(config, data_dir).check_settings()?;
    meerkat_backends::check_cache_settings(config, metrics.clone())?;
    meerkat_backends::open_blobs(config, data_dir, metrics.clone())?;
    meerkat_backends::open_events(config, metrics).map_err(StartError::Events)?;
    meerkat_backends::open_authenticators(config, external::REQUEST_TIMEOUT)
        .map_err(StartError::Authenticator)?;
    Ok(())
}

fn check_http_clients(config: Config) -> Result<(), StartError> {
    Collector::of(&config.tracing).map_err(StartError::Tracing)?;
    for webhook in &config.webhook {
        let name = webhook.name.clone();
        http_client::tls_config(webhook.ca.as_deref())
            .map_err(|source| StartError::Webhook { name, source })?;
    }
    check_push_keys(&config)?;
    MessageFilter::new(&Arc::new(ArcSwap::from_pointee(config))).map_err(StartError::Filter)?;
    Ok(())
}
