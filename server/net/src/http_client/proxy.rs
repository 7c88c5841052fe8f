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
        // `Matcher` knows no entries with a port or with brackets.
        let exceptions = self.exceptions.replace(&format!(":{port},"), ",");
        let exceptions = exceptions.split(',');
        let exceptions = exceptions.map(|it| it.strip_circumfix('[', ']').unwrap_or(it));
        let exceptions = Vec::from_iter(exceptions).join(",");
        // An exempt host does not depend on a valid variable.
        let any_proxy = Matcher::builder().https("http://proxy").no(exceptions);
        if any_proxy.build_lossy().intercept(url).is_none() {
            return Ok(None);
        }
        let matcher = Matcher::builder().https(self.url.trim_end_matches('/'));
        let matcher = matcher.build_strict().map_err(|_| invalid())?;
        let proxy = matcher.intercept(url).ok_or_else(invalid)?;
        // With `@` or `/` in the password, a part of it would count as the host, and be logged.
        let is_whole = self.url.matches('@').count() == usize::from(proxy.basic_auth().is_some());
        let is_valid = is_whole && proxy.uri().scheme_str() == Some("http");
        is_valid.then_some(Some(proxy)).ok_or_else(invalid)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn uses_proxy(url: &str, exceptions: &str, target: &'static str) -> Option<bool> {
        let (url, exceptions) = (url.to_owned(), format!("{exceptions},{LOOPBACK},"));
        let proxy = ProxySettings { url, exceptions }.proxy_for(&Uri::from_static(target), 443);
        proxy.ok().map(|proxy| proxy.is_some())
    }

    #[test]
    fn exempt_hosts_need_no_valid_proxy() {
        let invalid = "http://us:a^b@proxy:3128";
        assert_eq!(uses_proxy(invalid, "", "https://example.com"), None);
        assert_eq!(uses_proxy(invalid, "", "https://localhost"), Some(false));
    }

    #[test]
    fn usual_spellings_are_understood() {
        for (listed, expected) in [
            ("[fd00::1]", false),
            ("[fd00::1]:443", false),
            ("[fd00::1]:8443", true),
        ] {
            assert_eq!(
                uses_proxy("proxy:3128/", listed, "https://[fd00::1]"),
                Some(expected),
                "{listed}"
            );
        }
    }
}
