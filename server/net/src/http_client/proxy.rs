//! The choice of a proxy for HTTPS requests, from `HTTPS_PROXY` and `NO_PROXY`.

use std::io;

use hyper::Uri;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};

const LOOPBACK: &str = "localhost,127.0.0.0/8,::1";

/// The proxy of this process, and the hosts that bypass it.
#[derive(Default)]
pub struct ProxySettings {
    /// Empty without a proxy.
    url: String,
    /// Each entry is followed by a comma.
    exceptions: String,
}

impl ProxySettings {
    /// Reads the variables, in lower or upper case. Unlike `Matcher::from_env`, it ignores
    /// `ALL_PROXY` and empty values.
    pub fn from_environment() -> ProxySettings {
        let variable = |name: &str| {
            let spellings = [name.to_lowercase(), name.to_owned()];
            let values = spellings.iter().filter_map(std::env::var_os);
            values
                .map(|value| value.to_string_lossy().trim().to_owned())
                .find(|value| !value.is_empty())
                .unwrap_or_default()
        };
        // A proxy outside the cluster cannot reach the Kubernetes API, and few NO_PROXY lists name
        // its address.
        let (listed, kubernetes) = (variable("NO_PROXY"), variable("KUBERNETES_SERVICE_HOST"));
        // Lists for Go or curl may have wildcards and spaces, which `Matcher` lacks.
        let listed = listed.replace("*.", ".").replace(' ', ",");
        ProxySettings {
            url: variable("HTTPS_PROXY"),
            exceptions: format!("{listed},{kubernetes},{LOOPBACK},"),
        }
    }

    /// Returns whether a proxy is configured.
    pub fn has_proxy(&self) -> bool {
        !self.url.is_empty()
    }

    /// Returns the proxy for a URL, or `None` to connect directly. The error does not quote the
    /// variable, which may contain a password.
    pub(super) fn proxy_for(&self, url: &Uri, port: u16) -> io::Result<Option<Intercept>> {
        let invalid = || {
            io::Error::other(
                "HTTPS_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT, with a percent-encoded password",
            )
        };
        if !self.has_proxy() || url.scheme_str() != Some("https") {
            return Ok(None);
        }
        // `Matcher` knows no entries with a port.
        let exceptions = self.exceptions.replace(&format!(":{port},"), ",");
        let matcher = Matcher::builder().https(&self.url).no(exceptions);
        let Some(proxy) = matcher
            .build_strict()
            .map_err(|_| invalid())?
            .intercept(url)
        else {
            return Ok(None);
        };
        // With `@` or `/` in the password, a part of it would count as the host, and be logged.
        let is_whole = self.url.matches('@').count() == usize::from(proxy.basic_auth().is_some());
        let is_valid = is_whole && proxy.uri().scheme_str() == Some("http");
        is_valid.then_some(Some(proxy)).ok_or_else(invalid)
    }
}
