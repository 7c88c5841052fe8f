//! The base URL at which clients reach this server over HTTP.

use std::net::SocketAddr;

use meerkat_config::{Config, HttpTls, Uri};

/// The public HTTP port, and whether it uses TLS.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublicUrl {
    port: u16,
    tls: bool,
}

impl PublicUrl {
    /// Selects the port from the configuration. A port of 0 is resolved only when its listener is
    /// bound.
    pub fn configured(config: &Config) -> PublicUrl {
        PublicUrl::of(
            config
                .listen
                .http
                .iter()
                .map(|listener| (listener.port, listener.tls)),
        )
    }

    /// Selects the port from the bound listeners.
    pub fn listening(ports: &[(SocketAddr, HttpTls)]) -> PublicUrl {
        PublicUrl::of(ports.iter().map(|(address, tls)| (address.port(), *tls)))
    }

    /// Selects the first port with TLS. A plaintext port is used only if there is none.
    fn of(ports: impl Iterator<Item = (u16, HttpTls)> + Clone) -> PublicUrl {
        let mut ports = ports.map(|(port, tls)| PublicUrl {
            port,
            tls: tls == HttpTls::Direct,
        });
        let first = ports.clone().next().unwrap_or(PublicUrl {
            port: 5443,
            tls: true,
        });
        ports.find(|listener| listener.tls).unwrap_or(first)
    }

    /// Returns the base URL, without a trailing slash.
    pub fn base(&self, configured: Option<&Uri>, domain: &str) -> String {
        // XEP-0363 section 4 requires an ASCII host (RFC 3986 section 3.2.2).
        let host = idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_owned());
        if let Some(base) = configured {
            return base.base().replace("@HOST@", &host);
        }
        let (scheme, usual) = if self.tls {
            ("https", 443)
        } else {
            ("http", 80)
        };
        if self.port == usual {
            format!("{scheme}://{host}")
        } else {
            format!("{scheme}://{host}:{}", self.port)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tls_port_is_preferred() {
        let listener = |ports: &[(u16, HttpTls)]| {
            PublicUrl::of(ports.iter().copied()).base(None, "example.com")
        };
        let none = HttpTls::None;
        let direct = HttpTls::Direct;
        assert_eq!(
            listener(&[(5280, none), (5443, direct)]),
            "https://example.com:5443"
        );
        assert_eq!(
            listener(&[(80, none), (443, direct)]),
            "https://example.com"
        );
        assert_eq!(listener(&[(5280, none)]), "http://example.com:5280");
        assert_eq!(listener(&[(80, none)]), "http://example.com");
    }

    #[test]
    fn a_url_is_ascii() {
        let listener = PublicUrl {
            port: 443,
            tls: true,
        };
        assert_eq!(
            listener.base(None, "bücher.example"),
            "https://xn--bcher-kva.example"
        );
        let base: Uri = "https://files.example.com/x/".parse().expect("a URI");
        assert_eq!(
            listener.base(Some(&base), "example.com"),
            "https://files.example.com/x"
        );
    }
}
