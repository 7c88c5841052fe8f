//! Value types for settings.

use std::fmt;
use std::net::{IpAddr, Ipv6Addr};
use std::ops::Deref;
use std::str::FromStr;

use ipnet::IpNet;

use crate::LogLevel;

/// A limit that can be disabled: a number, or the string `"none"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Limit {
    /// Unlimited.
    None,
    /// The maximum, inclusive.
    AtMost(u64),
}

impl Limit {
    /// Whether `count` is within the limit.
    pub fn allows(self, count: u64) -> bool {
        self.at_most().is_none_or(|max| count <= max)
    }

    /// Returns the maximum, or `None` if unlimited.
    pub fn at_most(self) -> Option<u64> {
        match self {
            Limit::None => None,
            Limit::AtMost(max) => Some(max),
        }
    }
}

/// A list of tables, such as `[[listen.c2s]]`.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Tables<T>(pub Vec<T>);

impl<T> Deref for Tables<T> {
    type Target = Vec<T>;

    fn deref(&self) -> &Vec<T> {
        &self.0
    }
}

impl<'a, T> IntoIterator for &'a Tables<T> {
    type Item = &'a T;
    type IntoIter = std::slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

/// Returns whether a name in lower case is `localhost` or one below it (RFC 6761 section 6.3).
pub fn is_localhost_name(name: &str) -> bool {
    name.rsplit('.').next() == Some("localhost")
}

/// A domain name, normalised according to RFC 7622 section 3.2, so that it can be compared byte by
/// byte.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Domain(String);

impl Domain {
    /// Returns `localhost`, the default served domain.
    pub fn localhost() -> Self {
        Domain("localhost".into())
    }

    /// Whether `other` is a subdomain of this domain, at any depth.
    pub fn is_ancestor_of(&self, other: &str) -> bool {
        other
            .strip_suffix(self.as_str())
            .is_some_and(|labels| labels.ends_with('.'))
    }

    /// Returns the JID that consists of this domain.
    pub fn jid(&self) -> xmpp_core::Jid {
        xmpp_core::Jid::new(None, &self.0, None).expect("a prepared domain is a valid JID")
    }

    /// Returns the normalised name.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Deref for Domain {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Domain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl FromStr for Domain {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        /// The domain of the cluster's own entries in the session table.
        const RESERVED: &str = "meerkat.invalid";
        let prepared = xmpp_core::jid::prepare_domain(text).ok();
        prepared
            .filter(|name| name != RESERVED)
            .map(Domain)
            .ok_or(())
    }
}

/// An IP address, or a network such as `10.0.0.0/8`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Network(IpNet);

impl Network {
    /// Whether the network contains this address. IPv4-mapped IPv6 addresses count as IPv4.
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.contains(&address.to_canonical())
    }
}

impl FromStr for Network {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let Some((address, prefix)) = text.split_once('/') else {
            return Ok(Network(text.parse::<IpAddr>().map_err(drop)?.into()));
        };
        // The library's own parser reads `010`, which others take for octal, as 10.
        let network = IpNet::new(
            address.parse().map_err(drop)?,
            prefix.parse().map_err(drop)?,
        );
        network.map(Network).map_err(drop)
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.prefix_len() == self.0.max_prefix_len() {
            write!(f, "{}", self.0.addr())
        } else {
            write!(f, "{}", self.0)
        }
    }
}

/// The log level of one target, such as `meerkat_transport::c2s=debug`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogFilter {
    /// A prefix of the module paths to which the level applies.
    pub target: String,
    /// The most verbose level that is logged.
    pub level: LogLevel,
}

impl FromStr for LogFilter {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (target, level) = text.split_once('=').ok_or(())?;
        let path_char = |char: char| char.is_ascii_alphanumeric() || char == '_' || char == ':';
        if target.is_empty() || !target.chars().all(path_char) {
            return Err(());
        }
        Ok(LogFilter {
            target: target.to_owned(),
            level: level.parse()?,
        })
    }
}

impl fmt::Display for LogFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.target, self.level)
    }
}

/// An absolute URI. Only its scheme and the absence of whitespace and control characters are
/// validated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Uri(String);

impl Uri {
    /// Returns the URI without trailing slashes, so that a path can be appended.
    pub fn base(&self) -> &str {
        self.0.trim_end_matches('/')
    }

    /// Returns the URI as written.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for Uri {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (scheme, rest) = text.split_once(':').ok_or(())?;
        let scheme_char =
            |char: char| char.is_ascii_alphanumeric() || matches!(char, '+' | '-' | '.');
        let has_scheme = scheme.starts_with(|char: char| char.is_ascii_alphabetic())
            && scheme.chars().all(scheme_char);
        let no_gap = |char: char| !char.is_whitespace() && !char.is_control();
        if has_scheme && !rest.is_empty() && rest.chars().all(no_gap) {
            Ok(Uri(text.to_owned()))
        } else {
            Err(())
        }
    }
}

impl fmt::Display for Uri {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A password, a key, or a URL that may contain a password.
///
/// Only [`Secret::reveal`] exposes the value. `Display` and `Debug` replace the password of a URL,
/// or any other value entirely, with `***`.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(String);

impl Secret {
    /// Wraps a secret value.
    pub fn new(text: impl Into<String>) -> Secret {
        Secret(text.into())
    }

    /// Returns the unmasked value, which must not be logged.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_scheme = |text: &str| {
            text.chars()
                .all(|character| character.is_ascii_alphanumeric() || character == '+')
        };
        let Some((scheme, rest)) = self
            .0
            .split_once("://")
            .filter(|(scheme, _)| is_scheme(scheme))
        else {
            return f.write_str(MASK);
        };
        // The query may also contain a password, so it is masked entirely.
        let (rest, query) = match rest.split_once('?') {
            // The question mark may be a part of the password.
            Some((_, query)) if query.contains('@') => return write!(f, "{scheme}://{MASK}"),
            Some((rest, _)) => (rest, "?***"),
            None => (rest, ""),
        };
        if rest.contains("password=") {
            return write!(f, "{scheme}://{MASK}");
        }
        // A password may contain an unescaped `@`, so split at the last one.
        let (userinfo, host_part) = rest
            .rsplit_once('@')
            .map_or((None, rest), |(userinfo, host_part)| {
                (Some(userinfo), host_part)
            });
        write!(f, "{scheme}://")?;
        match userinfo.map(|userinfo| {
            userinfo
                .split_once(':')
                .map_or((userinfo, false), |(user, _)| (user, true))
        }) {
            Some((user, true)) => write!(f, "{user}:{MASK}@")?,
            Some((user, false)) => write!(f, "{user}@")?,
            None => {}
        }
        write!(f, "{host_part}{query}")
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Secret({self})")
    }
}

const MASK: &str = "***";

/// The wildcard address: IPv4 and, if the machine supports it, IPv6.
pub(crate) const ALL_ADDRESSES: IpAddr = IpAddr::V6(Ipv6Addr::UNSPECIFIED);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn network_contains_only_its_addresses() {
        let has = |network: &str, address: &str| {
            network
                .parse::<Network>()
                .unwrap()
                .contains(address.parse().unwrap())
        };
        assert!(has("10.0.0.0/8", "10.255.0.1"));
        assert!(has("10.0.0.0/8", "::ffff:10.1.2.3"));
        assert!(!has("10.0.0.0/8", "11.0.0.1"));
        assert!(has("192.0.2.7", "192.0.2.7"));
        assert!(!has("192.0.2.7", "192.0.2.6"));
        assert!(has("0.0.0.0/0", "192.0.2.7"));
        assert!(!has("0.0.0.0/0", "2001:db8::1"));
        assert!(has("2001:db8::/32", "2001:db8:7::1"));
        assert!(!has("2001:db8::/32", "2001:db9::1"));
        assert!(has("::/0", "2001:db9::1"));
    }

    #[test]
    fn malformed_networks_are_rejected() {
        for text in [
            "",
            "10.0.0.0/",
            "10.0.0.0/33",
            "::/129",
            "10.0.0/8",
            "example.com",
            "10.0.0.0/-1",
        ] {
            assert!(text.parse::<Network>().is_err(), "{text}");
        }
    }

    #[test]
    fn network_round_trips() {
        for text in [
            "10.0.0.0/8",
            "192.0.2.7",
            "2001:db8::/32",
            "::1",
            "0.0.0.0/0",
        ] {
            assert_eq!(text.parse::<Network>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn disabled_limit_allows_everything() {
        assert!(Limit::None.allows(u64::MAX));
        assert!(Limit::AtMost(2).allows(2));
        assert!(!Limit::AtMost(2).allows(3));
    }

    #[test]
    fn secret_is_masked_when_formatted() {
        for (secret, printed) in [
            ("hunter2", "***"),
            ("", "***"),
            (
                "postgres://meerkat:hunter2@db.example:5432/chat",
                "postgres://meerkat:***@db.example:5432/chat",
            ),
            ("postgres://meerkat:hunt?er2@db/chat", "postgres://***"),
            ("postgres://db/chat&password=hunter2", "postgres://***"),
            ("host=db password=hunter2 options=a://b", "***"),
            (
                "postgres://meerkat:hunt@er2@db/chat",
                "postgres://meerkat:***@db/chat",
            ),
            (
                "postgres://meerkat@db/chat?password=hunter2",
                "postgres://meerkat@db/chat?***",
            ),
            ("redis://127.0.0.1:16379", "redis://127.0.0.1:16379"),
        ] {
            let secret = Secret::new(secret);
            assert_eq!(secret.to_string(), printed);
            assert_eq!(format!("{secret:?}"), format!("Secret({printed})"));
        }
        assert_eq!(Secret::new("hunter2").reveal(), "hunter2");
    }

    #[test]
    fn uri_requires_a_scheme_and_no_whitespace() {
        assert!("mailto:a@example.com".parse::<Uri>().is_ok());
        for text in ["a@example.com", ":x", "mailto:", "1x:y", "mailto:a b"] {
            assert!(text.parse::<Uri>().is_err(), "{text}");
        }
    }
}
