//! Checks the listeners: connects to each port of a running server, or otherwise checks that the
//! ports can be bound.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener};
use std::path::Path;

use meerkat_base::finding::{Finding, Level};
use meerkat_config::{
    Config, ConfiguredPort, HttpTls, Network, PortKind, PortNeed, TlsMode, configured_ports,
};
use meerkat_installation::container;
use meerkat_net::dns::is_public;
use meerkat_node::Listening;
use meerkat_node::preflight::is_in_cluster;
use tokio::time::Instant;

use super::{ServerState, Subject, probe_client};

pub(super) async fn diagnose(subject: &Subject<'_>) -> Vec<Finding> {
    let (config, node) = (subject.config, subject.node);
    match (subject.listening, subject.state) {
        // Its ports refuse streams on purpose, and the check of the cluster gives the reason.
        (Some(_), _) if node.is_some_and(|node| node.router.is_out_of_service()) => Vec::new(),
        (Some(listening), _) => of_server(config, listening).await,
        (None, ServerState::Stopped | ServerState::AwaitingCluster) => {
            of_configuration(config, subject.data_dir, subject.state)
        }
        // The server may still hold any port, or may be about to bind it.
        (None, _) => Vec::new(),
    }
}

async fn of_server(config: &Config, listening: &Listening) -> Vec<Finding> {
    let host = config
        .general
        .hosts
        .first()
        .map(|host| host.as_str())
        .unwrap_or("localhost");
    let mut findings = Vec::new();
    for (index, (address, tls)) in listening.c2s.iter().enumerate() {
        let description = format!("c2s {address}");
        let settings = config.listen.c2s.get(index);
        let proxies = settings.map_or(&[][..], |settings| &settings.proxy_protocol_from);
        findings.push(
            timed_finding(
                description,
                &format!("listen.c2s[{index}]"),
                clients(local_address(*address), proxies, *tls, host),
            )
            .await,
        );
    }
    findings.extend(super::s2s::diagnose(config, listening).await);
    for (index, (address, tls)) in listening.http.iter().enumerate() {
        let key = format!("listen.http[{index}]");
        if listening.is_unbound(*address) {
            findings.push(Finding::failed(
                format!("http {address}"),
                "another program is using the port, so ACME challenges and redirects are not served",
                format!(
                    "stop that program (`ss -ltnp` shows which), and the server takes the port; or change {key}.port, \
                     and forward /.well-known/acme-challenge/ to it"
                ),
            ));
            continue;
        }
        let settings = config.listen.http.get(index);
        let proxies = settings.map_or(&[][..], |settings| &settings.proxy_protocol_from);
        if settings.is_some_and(|listener| listener.redirect) {
            findings.push(
                timed_finding(
                    format!("http {address}"),
                    &key,
                    redirect(local_address(*address), proxies, host),
                )
                .await,
            );
            continue;
        }
        findings.push(
            timed_finding(
                format!("http {address}"),
                &key,
                http(local_address(*address), proxies, *tls, host),
            )
            .await,
        );
    }
    findings.extend(super::admin_api::diagnose(config, listening));
    for (index, address) in listening.metrics.iter().enumerate() {
        let key = format!("listen.metrics[{index}]");
        findings.extend(public_metrics(config, *address, &key));
        let (check, address) = (format!("metrics {address}"), local_address(*address));
        findings.push(match is_ready(address).await {
            // The listener has answered, so the advice for a failed connection would mislead.
            Ok(false) => Finding::failed(
                check,
                "the server is not ready",
                "run `meerkatctl status` for the reason",
            ),
            Ok(true) => timed_finding(check, &key, metrics(address)).await,
            Err(error) => timed_finding(check, &key, async { Err(error) }).await,
        });
    }
    if listening.metrics.len() < config.listen.metrics.len() {
        findings.push(Finding::warning(
            "metrics",
            "the default port was in use at start-up, so /metrics, /healthz and /readyz are not served on it",
            "set another port in [[listen.metrics]] and restart; Prometheus' node exporter also uses 9100",
        ));
    }
    findings
}

/// Warns about a metrics port that the internet may reach. A server that uses ACME has a public
/// address, which behind NAT it cannot see.
fn public_metrics(config: &Config, address: SocketAddr, key: &str) -> Option<Finding> {
    let is_open = if address.ip().is_unspecified() {
        let is_explicit =
            |it: &meerkat_config::MetricsListener| it.ip.is_some_and(|ip| ip.is_unspecified());
        config.tls.acme.enabled && config.listen.metrics.iter().any(is_explicit)
    } else {
        is_public(address.ip())
    };
    (is_open && !container::is_inside()).then(|| Finding::warning(
        format!("metrics {address}"),
        "the port has no authentication, and is open to the network",
        format!(
            "set {key}.ip to \"127.0.0.1\" or a private address, unless a firewall closes the port"
        ),
    ))
}

async fn timed_finding(
    check: String,
    key: &str,
    talking: impl Future<Output = io::Result<String>>,
) -> Finding {
    let started = Instant::now();
    match talking.await {
        Ok(seen) => Finding::ok(
            check,
            format!("{seen}, in {} ms", started.elapsed().as_millis()),
        ),
        Err(error) => Finding::failed(
            check,
            error.to_string(),
            format!(
                "check the server's log and {key}, and that no firewall blocks local connections"
            ),
        ),
    }
}

/// Opens a client stream and reads its features, over TLS if the port offers it (RFC 6120 sections
/// 4 and 5).
async fn clients(
    address: SocketAddr,
    proxies: &[Network],
    mode: TlsMode,
    host: &str,
) -> io::Result<String> {
    let mut stream = probe_client::connect_own(address, proxies).await?;
    let header = format!(
        "<?xml version='1.0'?><stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='{host}' version='1.0'>"
    );
    const FEATURES: &str = "</stream:features>";
    match mode {
        TlsMode::None => {
            probe_client::send_and_expect(&mut stream, &header, FEATURES).await?;
            Ok("stream without TLS".to_owned())
        }
        TlsMode::Direct => {
            let mut stream = probe_client::tls(stream, host).await?;
            probe_client::send_and_expect(&mut stream, &header, FEATURES).await?;
            Ok(format!("{}, stream", version(&stream)))
        }
        TlsMode::Starttls | TlsMode::StarttlsOptional => {
            let offered = probe_client::send_and_expect(&mut stream, &header, FEATURES).await?;
            if !offered.contains("<starttls") {
                return Err(io::Error::other("the port does not offer STARTTLS"));
            }
            probe_client::send_and_expect(
                &mut stream,
                "<starttls xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>",
                "<proceed",
            )
            .await?;
            let mut stream = probe_client::tls(stream, host).await?;
            probe_client::send_and_expect(&mut stream, &header, FEATURES).await?;
            Ok(format!("stream, STARTTLS, {}, stream", version(&stream)))
        }
    }
}

fn version(stream: &tokio_rustls::client::TlsStream<tokio::net::TcpStream>) -> String {
    stream
        .get_ref()
        .1
        .protocol_version()
        .and_then(|version| version.as_str())
        .unwrap_or("TLS")
        .replace('v', " ")
        .replace('_', ".")
}

async fn redirect(address: SocketAddr, proxies: &[Network], host: &str) -> io::Result<String> {
    let request = format!(
        "GET / HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n\r\n",
        meerkat_net::tls::ascii(host)
    );
    probe_client::send_and_expect(
        &mut probe_client::connect_own(address, proxies).await?,
        &request,
        "HTTP/1.1 307",
    )
    .await?;
    Ok("HTTP, redirects to HTTPS".to_owned())
}

/// Fetches host-meta (XEP-0156).
async fn http(
    address: SocketAddr,
    proxies: &[Network],
    tls: HttpTls,
    host: &str,
) -> io::Result<String> {
    const META: &str = "http://docs.oasis-open.org/ns/xri/xrd-1.0";
    let stream = probe_client::connect_own(address, proxies).await?;
    let request =
        format!("GET /.well-known/host-meta HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
    match tls {
        HttpTls::None => {
            let mut stream = stream;
            probe_client::send_and_expect(&mut stream, &request, META).await?;
            Ok("HTTP, host-meta".to_owned())
        }
        HttpTls::Direct => {
            let mut stream = probe_client::tls(stream, host).await?;
            let version = version(&stream);
            probe_client::send_and_expect(&mut stream, &request, META).await?;
            Ok(format!("{version}, HTTP, host-meta"))
        }
    }
}

async fn metrics(address: SocketAddr) -> io::Result<String> {
    get(address, "/metrics", "meerkat_connections").await?;
    Ok("metrics, ready".to_owned())
}

async fn is_ready(address: SocketAddr) -> io::Result<bool> {
    let response = get(address, "/readyz", "\r\n\r\n").await?;
    Ok(response.starts_with("HTTP/1.1 200"))
}

/// Sends a GET request, and reads the response up to `expected`.
async fn get(address: SocketAddr, path: &str, expected: &str) -> io::Result<String> {
    let request = format!("GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    let mut stream = probe_client::connect(address).await?;
    probe_client::send_and_expect(&mut stream, &request, expected).await
}

/// Returns the address at which this machine can connect to its own listener.
pub(super) fn local_address(address: SocketAddr) -> SocketAddr {
    let ip = match address.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        // The listener also accepts IPv4, which works on machines without IPv6.
        IpAddr::V6(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, address.port())
}

/// Checks that the configured ports can be bound. A waiting server already holds its metrics ports
/// and that of the cluster.
fn of_configuration(config: &Config, data_dir: &Path, state: ServerState) -> Vec<Finding> {
    let is_held = |port: &ConfiguredPort| {
        state != ServerState::Stopped && matches!(port.kind, PortKind::Metrics | PortKind::Cluster)
    };
    let check = |port: ConfiguredPort| {
        let mut finding = check_bind(&port);
        if port.need == PortNeed::Optional {
            finding.level = finding.level.min(Level::Warning);
        }
        finding
    };
    let ports = configured_ports(config, is_in_cluster(config, data_dir)).into_iter();
    ports.filter(|port| !is_held(port)).map(check).collect()
}

fn check_bind(configured: &ConfiguredPort) -> Finding {
    let ConfiguredPort {
        kind, key, address, ..
    } = configured;
    let (ip, port) = (address.ip(), address.port());
    let check = format!("{kind} {address}");
    let bound = match TcpListener::bind(address) {
        // Without IPv6, the server listens on IPv4 only.
        Err(_) if ip == Ipv6Addr::UNSPECIFIED && !has_ipv6() => {
            TcpListener::bind((Ipv4Addr::UNSPECIFIED, port))
        }
        bound => bound,
    };
    let advice = match &bound {
        Ok(_) => return Finding::ok(check, "the port is free; the server is not listening"),
        Err(error) if error.kind() == io::ErrorKind::AddrInUse => {
            "another program is using the port (`ss -ltnp` shows which): stop it, or use another port"
        }
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            "ports below 1024 are privileged: set AmbientCapabilities=CAP_NET_BIND_SERVICE, or use another port"
        }
        Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => {
            "no interface of this machine has that address: correct the address"
        }
        Err(_) => "use another address or port",
    };
    let error = bound.err().map_or_default(|error| error.to_string());
    Finding::failed(check, error, format!("{key}: {advice}"))
}

fn has_ipv6() -> bool {
    TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).is_ok()
}
