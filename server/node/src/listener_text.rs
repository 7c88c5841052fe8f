//! Describes listeners for operators, in the banner and in the status.

use std::net::{IpAddr, SocketAddr};

use meerkat_config::{HttpTls, TlsMode};

/// Describes a listening address.
pub fn describe_address(address: &SocketAddr) -> String {
    match address.ip() {
        IpAddr::V6(ip) if ip.is_unspecified() => format!("port {}", address.port()),
        IpAddr::V4(ip) if ip.is_unspecified() => format!("port {}, IPv4 only", address.port()),
        _ => address.to_string(),
    }
}

/// Returns the address at which a listener is reachable from this machine.
pub fn local_address(address: &SocketAddr) -> String {
    if address.ip().is_unspecified() {
        format!("localhost:{}", address.port())
    } else {
        address.to_string()
    }
}

/// Returns the base URL of an HTTP listener on this machine.
pub fn url(address: &SocketAddr, tls: HttpTls) -> String {
    let scheme = if tls == HttpTls::Direct {
        "https"
    } else {
        "http"
    };
    format!("{scheme}://{}/", local_address(address))
}

/// Describes a TLS mode.
pub fn describe_tls(mode: TlsMode) -> &'static str {
    match mode {
        TlsMode::Starttls => "STARTTLS",
        TlsMode::StarttlsOptional => "STARTTLS optional",
        TlsMode::Direct => "direct TLS",
        TlsMode::None => "no TLS",
    }
}
