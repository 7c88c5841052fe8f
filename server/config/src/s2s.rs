//! `[s2s]`.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::str::FromStr;

use crate::{Config, Domain, HostPort, Limit, ReachLevel, Tables, words};

settings! {
    /// Federation with other XMPP servers (s2s). See docs/configure/federation.md.
    pub struct S2s {
        /// The authentication required of remote servers: "verified" requires a valid certificate
        /// for the domain, "dialback" accepts any certificate and trusts DNS, and "refuse" blocks
        /// streams in both directions.
        now policy: Policy = Policy::Verified;
        /// The PEM file with the CA certificates to trust for remote servers. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/tls/partners-ca.pem\"";
        /// Accept a DNSSEC-validated `TLSA 3 1 1` record in place of a CA (DANE). See
        /// `dane_resolver`.
        now dane: bool = false;
        /// The validating resolver that DANE trusts. The network path to it must be secure.
        /// Default: the first loopback address of `general.name_servers`, or of /etc/resolv.conf if
        /// that has `options trust-ad`; never Docker's 127.0.0.11. Without a resolver, DANE accepts
        /// no certificate.
        now dane_resolver: Option<SocketAddr> = None, like "\"127.0.0.1:53\"";
        /// Allow connections to private, loopback and link-local addresses found in DNS, and to
        /// ports below 1024 other than 443.
        now private_addresses: bool = false;
        /// The public IP addresses of this server. If set, host-meta advertises the direct TLS
        /// ports (XEP-0487).
        restart public_addresses: Vec<IpAddr> = vec![];
        /// The time for which a message to an unreachable server is queued before it is bounced.
        now wait_hours: u32 = 24, in 0..=720;
        /// If a domain has not been reached for this many days, messages to it are queued only for
        /// `connect_seconds`.
        now reached_days: u32 = 7, in 1..=30;
        /// The time for which a stanza that is not saved to the database waits for a stream.
        now connect_seconds: u32 = 60, in 1..=3_600;
        /// The time without a stanza after which an outgoing stream is closed. The timeout of
        /// incoming streams is six times as long.
        new idle_seconds: u32 = 600, in 1..=86_400;
        /// The maximum delay between connection attempts. The delay starts at one second and
        /// doubles after each attempt.
        now retry_seconds: u32 = 300, in 1..=86_400;
        /// The maximum number of concurrent connection attempts. Dialback verification has a
        /// separate limit of the same size.
        restart connecting: u32 = 256, in 1..=65_536;
        /// The maximum number of queued messages per pair of domains or per component.
        now waiting_messages: u32 = 10_000, in 1..=100_000_000;
        /// The maximum number of queued stanzas that are not saved to the database (IQs, presence
        /// and groupchat), per pair of domains or per component.
        new unsaved_stanzas: u32 = 4_096, in 1..=1_000_000;
        /// The maximum total size of the stanzas counted by `unsaved_stanzas`.
        new unsaved_bytes: u32 = 4_194_304, in 10_000..=1_073_741_824;
        /// The maximum number of domains without an open stream to which one account may send per
        /// hour, or "none".
        now new_domains_per_hour: Limit = Limit::AtMost(1_000), in 1..=100_000;
        /// The maximum size of a stanza from a remote server or a component.
        new stanza_bytes: u32 = 524_288, in 10_000..=8_388_608;
        /// The maximum number of domain pairs on one incoming stream.
        now pairs: u32 = 256, in 1..=65_536;
        /// The maximum number of incoming streams per remote domain on each node.
        now streams: u32 = 16, in 1..=65_536;
        /// The rate limit for data from one remote domain to one node, or "none". A domain that
        /// exceeds it is throttled.
        new bytes_per_second: Limit = Limit::AtMost(1_048_576), in 1_000..=10_000_000_000;
        /// The burst size for `bytes_per_second`.
        new burst_bytes: u64 = 8_388_608, in 10_000..=10_000_000_000;
        /// Overrides for individual remote domains. If several entries match, the most specific one
        /// applies.
        now remote: Tables<Remote> = Tables::default();
    }
}

settings! {
    /// Overrides for a remote domain or for all of its subdomains.
    pub struct Remote {
        /// The remote domain, or "*.DOMAIN" for all of its subdomains.
        required domain: DomainPattern = DomainPattern::Exact(Domain::localhost()), like "\"example.net\"";
        /// Overrides `s2s.policy`.
        now policy: Option<Policy> = None, like "\"dialback\"";
        /// The hosts to connect to, with optional ports, tried in order instead of the domain's SRV
        /// records. Private addresses are allowed.
        now addresses: Vec<HostPort> = vec![];
        /// The TLS mode for `addresses`: "starttls" or "direct".
        now tls: S2sTls = S2sTls::Starttls;
    }
}

words! {
    /// The authentication required of a remote server.
    pub enum Policy {
        Verified = "verified",
        Dialback = "dialback",
        Refuse = "refuse",
    }
}

words! {
    /// The TLS mode of an s2s connection. TLS is always required.
    pub enum S2sTls {
        Starttls = "starttls",
        /// Direct TLS (XEP-0368).
        Direct = "direct",
    }
}

/// A domain name or a wildcard.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DomainPattern {
    /// Matches only this domain.
    Exact(Domain),
    /// `*.DOMAIN`: matches subdomains at any depth, but not the domain itself.
    Subdomains(Domain),
}

impl S2s {
    /// Returns the policy for a remote domain.
    pub fn policy(&self, domain: &str) -> Policy {
        self.most_specific(domain, |remote| remote.policy)
            .unwrap_or(self.policy)
    }

    /// Returns the most specific matching entry that has `addresses`.
    pub fn addresses(&self, domain: &str) -> Option<&Remote> {
        self.most_specific(domain, |remote| {
            (!remote.addresses.is_empty()).then_some(remote)
        })
    }

    fn most_specific<'a, T>(
        &'a self,
        domain: &str,
        setting: impl Fn(&'a Remote) -> Option<T>,
    ) -> Option<T> {
        let matching = self
            .remote
            .iter()
            .filter_map(|remote| match &remote.domain {
                DomainPattern::Exact(name) | DomainPattern::Subdomains(name)
                    if remote.domain.matches(domain) =>
                {
                    Some((name.len(), setting(remote)?))
                }
                _ => None,
            });
        matching
            .max_by_key(|(length, _)| *length)
            .map(|(_, setting)| setting)
    }
}

impl S2sTls {
    /// Returns the service label of this mode's SRV records.
    pub fn service(self) -> &'static str {
        match self {
            S2sTls::Starttls => "_xmpp-server",
            S2sTls::Direct => "_xmpps-server",
        }
    }

    /// Returns the default port of this mode.
    pub fn default_port(self) -> u16 {
        match self {
            S2sTls::Starttls => 5269,
            S2sTls::Direct => 5270,
        }
    }
}

impl FromStr for DomainPattern {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        match text.strip_prefix("*.") {
            Some(parent) => parent.parse().map(DomainPattern::Subdomains),
            None => text.parse().map(DomainPattern::Exact),
        }
    }
}

impl std::fmt::Display for DomainPattern {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            DomainPattern::Exact(name) => name.fmt(f),
            DomainPattern::Subdomains(name) => write!(f, "*.{name}"),
        }
    }
}

impl DomainPattern {
    /// Whether the pattern matches a normalised domain.
    pub fn matches(&self, domain: &str) -> bool {
        match self {
            DomainPattern::Exact(name) => name.as_str() == domain,
            DomainPattern::Subdomains(name) => name.is_ancestor_of(domain),
        }
    }
}

impl Config {
    /// Returns whether the server can have streams with any other.
    pub fn has_federation(&self) -> bool {
        let admits = |policy| policy != Policy::Refuse;
        let mut exceptions = self.s2s.remote.iter().filter_map(|it| it.policy);
        !self.listen.s2s.is_empty() && (admits(self.s2s.policy) || exceptions.any(admits))
    }

    /// Returns whether other servers can know the accounts of a served domain.
    pub fn federates(&self, domain: &str) -> bool {
        let has_exceptions = || {
            let own = self.domain.iter().find(|own| own.name.as_str() == domain);
            !self.modules.reach.except.is_empty()
                || own.is_some_and(|own| own.modules.reach.except.is_some())
        };
        !crate::is_localhost_name(domain)
            && self.has_federation()
            && (self.reach_level(domain) == ReachLevel::All || has_exceptions())
    }
}

#[cfg(test)]
mod tests {
    use super::Policy::*;

    #[test]
    fn most_specific_entry_with_a_policy_applies() {
        let text = "s2s.remote = [{ domain = 'Good.spam.example', policy = 'dialback' },
            { domain = '*.spam.example', policy = 'refuse' }, { domain = 'b.spam.example', addresses = ['b'] }]";
        let s2s = crate::parse(text, "".as_ref(), &[]).unwrap().s2s;
        let domains = [
            "good.spam.example",
            "b.spam.example",
            "a.b.spam.example",
            "spam.example",
            "nospam.example",
        ];
        assert_eq!(
            domains.map(|domain| s2s.policy(domain)),
            [Dialback, Refuse, Refuse, Verified, Verified]
        );
    }
}
