//! `[s2s]`.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::str::FromStr;

use crate::{Domain, HostPort, Limit, Tables, words};

settings! {
    /// Streams to and from other servers (docs/configure/federation.md).
    pub struct S2s {
        /// "verified": the other server needs a valid certificate for its domain. "dialback": any certificate will do,
        /// and DNS is believed. "refuse": no stream either way.
        now policy: Policy = Policy::Verified;
        /// The authorities whose certificates other servers may have, PEM. Absent: the system's.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/tls/partners-ca.pem\"";
        /// Accept a DNSSEC-validated `TLSA 3 1 1` record in place of a CA (DANE). See `dane_resolver`.
        now dane: bool = false;
        /// The validating resolver that DANE trusts. The network path to it must be secure. Default: the first loopback
        /// address of `general.name_servers`, or of /etc/resolv.conf if that has `options trust-ad`; never Docker's
        /// 127.0.0.11. Without a resolver, DANE accepts no certificate.
        now dane_resolver: Option<SocketAddr> = None, like "\"127.0.0.1:53\"";
        /// Whether DNS may lead to private, loopback and link-local addresses, and to ports below 1024 other than 443.
        now private_addresses: bool = false;
        /// This server's addresses as others reach them. With them host-meta names its ports of direct TLS (XEP-0487).
        restart public_addresses: Vec<IpAddr> = vec![];
        /// How long a message waits for a server that is away, before its sender is told.
        now wait_hours: u32 = 24, in 0..=720;
        /// For a domain that was not reached in so many days, a message waits for `connect_seconds` only.
        now reached_days: u32 = 7, in 1..=30;
        /// How long a stanza that is not saved waits for a stream.
        now connect_seconds: u32 = 60, in 1..=3_600;
        /// A stream without a stanza for so long is closed; one that the other server opened, after six times as long.
        new idle_seconds: u32 = 600, in 1..=86_400;
        /// The longest pause between two attempts to connect. The first is a second, and each is twice the last.
        now retry_seconds: u32 = 300, in 1..=86_400;
        /// Attempts to connect at the same time; and as many again to verify dialback keys.
        restart connecting: u32 = 256, in 1..=65_536;
        /// Messages that may wait for one pair of domains, or for one component.
        now waiting_messages: u32 = 10_000, in 1..=100_000_000;
        /// Stanzas that are not saved (IQs, presence, groupchat) and may wait there.
        new unsaved_stanzas: u32 = 4_096, in 1..=1_000_000;
        /// Their bytes.
        new unsaved_bytes: u32 = 4_194_304, in 10_000..=1_073_741_824;
        /// Domains without a stream to which one account may write in an hour; or "none".
        now new_domains_per_hour: Limit = Limit::AtMost(1_000), in 1..=100_000;
        /// The largest stanza of a server or a component.
        new stanza_bytes: u32 = 524_288, in 10_000..=8_388_608;
        /// Pairs of domains on one incoming stream.
        now pairs: u32 = 256, in 1..=65_536;
        /// Incoming streams of one domain on one node.
        now streams: u32 = 16, in 1..=65_536;
        /// A domain that sends more than this to one node is read more slowly; or "none".
        new bytes_per_second: Limit = Limit::AtMost(1_048_576), in 1_000..=10_000_000_000;
        /// Bytes that it may send at once, above that rate.
        new burst_bytes: u64 = 8_388_608, in 10_000..=10_000_000_000;
        /// Settings of other domains that differ from the general ones. Of several that match, the narrowest counts.
        now remote: Tables<Remote> = Tables::default();
    }
}

settings! {
    /// Another domain, or all below one.
    pub struct Remote {
        /// The domain, or "*.DOMAIN".
        required domain: DomainPattern = DomainPattern::Exact(Domain::localhost()), like "\"example.net\"";
        /// As `s2s.policy`.
        now policy: Option<Policy> = None, like "\"dialback\"";
        /// Hosts with or without a port, tried in this order in place of the domain's SRV records. They may be private.
        now addresses: Vec<HostPort> = vec![];
        /// How TLS begins at `addresses`: "starttls" or "direct".
        now tls: S2sTls = S2sTls::Starttls;
    }
}

words! {
    /// The proof that another server must give of its domain.
    pub enum Policy {
        Verified = "verified",
        Dialback = "dialback",
        Refuse = "refuse",
    }
}

words! {
    /// How TLS begins between servers. No stream is without it.
    pub enum S2sTls {
        Starttls = "starttls",
        /// With the first byte (XEP-0368).
        Direct = "direct",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DomainPattern {
    Exact(Domain),
    Below(Domain),
}

impl S2s {
    pub fn policy(&self, domain: &str) -> Policy {
        self.narrowest(domain, |remote| remote.policy)
            .unwrap_or(self.policy)
    }

    /// The entry that has addresses for a domain.
    pub fn addresses(&self, domain: &str) -> Option<&Remote> {
        self.narrowest(domain, |remote| {
            (!remote.addresses.is_empty()).then_some(remote)
        })
    }

    fn narrowest<'a, T>(
        &'a self,
        domain: &str,
        setting: impl Fn(&'a Remote) -> Option<T>,
    ) -> Option<T> {
        let matching = self
            .remote
            .iter()
            .filter_map(|remote| match &remote.domain {
                DomainPattern::Exact(name) | DomainPattern::Below(name)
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
    /// The first label of its SRV records.
    pub fn service(self) -> &'static str {
        match self {
            S2sTls::Starttls => "_xmpp-server",
            S2sTls::Direct => "_xmpps-server",
        }
    }

    pub fn usual_port(self) -> u16 {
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
            Some(parent) => parent.parse().map(DomainPattern::Below),
            None => text.parse().map(DomainPattern::Exact),
        }
    }
}

impl std::fmt::Display for DomainPattern {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            DomainPattern::Exact(name) => name.fmt(f),
            DomainPattern::Below(name) => write!(f, "*.{name}"),
        }
    }
}

impl DomainPattern {
    pub fn matches(&self, domain: &str) -> bool {
        match self {
            DomainPattern::Exact(name) => name.as_str() == domain,
            DomainPattern::Below(name) => name.is_above(domain),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Policy::*;

    #[test]
    fn the_narrowest_entry_that_has_a_policy_decides() {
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
