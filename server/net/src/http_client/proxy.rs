//! The choice of a proxy for HTTPS requests, from `HTTPS_PROXY` and `NO_PROXY`. The rules follow
//! curl and Go.

use std::io;
use std::net::IpAddr;

use hyper::Uri;
use hyper::header::HeaderValue;
use meerkat_base::percent;
use meerkat_config::Network;

use super::basic_authorization;

/// The proxy of this process, and the hosts that bypass it.
#[derive(Default)]
pub struct ProxySettings {
    /// `[http://][USER:PASSWORD@]HOST[:PORT]`; empty without a proxy.
    url: String,
    /// The entries of `NO_PROXY`, in lower case.
    exceptions: Vec<String>,
}

/// An HTTP proxy.
pub struct Proxy {
    /// Without the credentials.
    pub url: Uri,
    /// The value of `Proxy-Authorization`.
    pub authorization: Option<HeaderValue>,
    /// The same as `USER:PASSWORD`, for a client that builds the header itself.
    pub credentials: Option<String>,
}

impl ProxySettings {
    /// Reads the variables, in lower or upper case.
    pub fn from_environment() -> ProxySettings {
        let variable = |name: &str| {
            let spellings = [name.to_lowercase(), name.to_owned()];
            let values = spellings.iter().filter_map(std::env::var_os);
            values
                .map(|value| value.to_string_lossy().into_owned())
                .find(|value| !value.trim().is_empty())
                .unwrap_or_default()
        };
        // A proxy outside the cluster cannot reach the Kubernetes API, and few NO_PROXY lists name
        // its address.
        let exceptions = format!(
            "{},{}",
            variable("NO_PROXY"),
            variable("KUBERNETES_SERVICE_HOST")
        );
        let exceptions = exceptions
            .split([',', ' '])
            .filter(|entry| !entry.is_empty());
        ProxySettings {
            url: variable("HTTPS_PROXY").trim().to_owned(),
            exceptions: exceptions.map(str::to_lowercase).collect(),
        }
    }

    /// Returns the proxy for a host, or `None` to connect directly. The error does not quote the
    /// variable, which may contain a password.
    pub fn proxy_for(&self, host: &str, port: u16) -> io::Result<Option<Proxy>> {
        if self.is_exempt(&host.to_lowercase(), port) {
            return Ok(None);
        }
        self.proxy()
    }

    /// Returns the proxy for the hosts that are not exempt, if there is one.
    pub fn proxy(&self) -> io::Result<Option<Proxy>> {
        if self.url.is_empty() {
            return Ok(None);
        }
        let invalid =
            || io::Error::other("HTTPS_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT");
        Proxy::parse(&self.url).map(Some).ok_or_else(invalid)
    }

    fn is_exempt(&self, host: &str, port: u16) -> bool {
        let host = host.trim_matches(['[', ']']).trim_end_matches('.');
        let address = host.parse::<IpAddr>().ok();
        let port = format!(":{port}");
        let matches = |entry: &str| match (entry, address) {
            ("*", _) => true,
            (_, Some(address)) => entry
                .trim_matches(['[', ']'])
                .parse::<Network>()
                .is_ok_and(|network| network.contains(address)),
            (_, None) => host
                .strip_suffix(entry.trim_start_matches('*').trim_matches('.'))
                .is_some_and(|labels| labels.is_empty() || labels.ends_with('.')),
        };
        host == "localhost"
            || address.is_some_and(|address| address.is_loopback())
            || self
                .exceptions
                .iter()
                .any(|entry| matches(entry) || entry.strip_suffix(&port).is_some_and(matches))
    }
}

impl Proxy {
    fn parse(text: &str) -> Option<Proxy> {
        let rest = match text.split_once("://") {
            Some((scheme, rest)) => scheme.eq_ignore_ascii_case("http").then_some(rest)?,
            None => text,
        };
        let (credentials, authority) = match rest.rsplit_once('@') {
            Some((credentials, authority)) => (Some(percent::decode(credentials)?), authority),
            None => (None, rest),
        };
        let basic = credentials.as_deref().map(basic_authorization);
        let authorization = basic.map(HeaderValue::try_from).transpose().ok()?;
        Some(Proxy {
            url: format!("http://{authority}").parse().ok()?,
            authorization,
            credentials,
        })
    }
}
