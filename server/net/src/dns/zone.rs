//! Queries for records that the operator may have created a moment ago.
//!
//! Recursive resolvers cache negative answers for up to hours (RFC 2308), so these queries go to
//! the zone's authoritative name servers. The recursive resolver is used only if they cannot be
//! found or reached.

use std::net::{IpAddr, SocketAddr};

use futures_util::future::join_all;
use hickory_resolver::config::ResolveHosts;
use hickory_resolver::net::DnsError as Response;
use hickory_resolver::proto::rr::{RData, RecordType};
use meerkat_base::future::Fut;
use meerkat_config::Config;

use super::{Dns, DnsError, Srv, as_srv, resolver};

/// The maximum number of name servers queried per zone.
const MAX_SERVERS: usize = 4;
const MAX_ALIASES: usize = 8;

/// A resolver that queries authoritative name servers, without a cache.
pub struct Zone {
    /// `general.name_servers`. They may have their own view of the zone, so no other server is
    /// queried.
    configured: Vec<SocketAddr>,
}

impl Zone {
    /// Uses `general.name_servers`, or else each zone's authoritative name servers.
    pub fn new(config: &Config) -> Zone {
        Zone {
            configured: config.general.name_servers.clone(),
        }
    }

    /// Looks up a host's IPv4 and IPv6 addresses, following CNAME records.
    pub async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, DnsError> {
        let host = &self.canonical_name(host).await;
        let (four, six) = tokio::join!(
            self.records(host, RecordType::A),
            self.records(host, RecordType::AAAA)
        );
        let found: Vec<_> = [&four, &six]
            .into_iter()
            .flatten()
            .flatten()
            .filter_map(RData::ip_addr)
            .collect();
        if found.is_empty() {
            four.and(six)?;
        }
        Ok(found)
    }

    /// Looks up the SRV records of a full name, such as `_xmpp-client._tcp.example.org`.
    pub async fn srv(&self, name: &str) -> Result<Vec<Srv>, DnsError> {
        Ok(self
            .records(name, RecordType::SRV)
            .await?
            .iter()
            .filter_map(as_srv)
            .collect())
    }

    /// Follows CNAME records. The zone's own servers would refuse to follow one into another zone.
    pub async fn canonical_name(&self, name: &str) -> String {
        let mut name = name.to_owned();
        for _ in 0..MAX_ALIASES {
            match self.records(&name, RecordType::CNAME).await.as_deref() {
                Ok([RData::CNAME(target), ..]) => {
                    name = target.to_ascii().trim_end_matches('.').to_ascii_lowercase()
                }
                _ => break,
            }
        }
        name
    }

    /// Whether every name server has this TXT record.
    pub async fn has_text(&self, name: &str, text: &str) -> Result<bool, DnsError> {
        let matches = |record: &RData| matches!(record, RData::TXT(txt) if txt.txt_data.concat() == text.as_bytes());
        Ok(self
            .answers(name, RecordType::TXT)
            .await?
            .iter()
            .all(|answer| answer.iter().any(matches)))
    }

    /// Returns the records, or none until every name server has them.
    async fn records(&self, name: &str, kind: RecordType) -> Result<Vec<RData>, DnsError> {
        let mut answers = self.answers(name, kind).await?;
        Ok(if answers.iter().any(Vec::is_empty) {
            Vec::new()
        } else {
            answers.swap_remove(0)
        })
    }

    /// Returns one answer per name server, and at least one.
    fn answers<'a>(
        &'a self,
        name: &'a str,
        kind: RecordType,
    ) -> Fut<'a, Result<Vec<Vec<RData>>, DnsError>> {
        Box::pin(async move {
            // A new resolver has an empty cache. /etc/hosts often maps the machine's own name to a
            // loopback address.
            let dns = Dns {
                resolver: resolver(&self.configured, ResolveHosts::Never)?,
                validator: None,
            };
            if self.configured.is_empty() {
                // Search from the top down, so that the resolver is not queried for a name that does
                // not exist yet.
                for zone in ancestors(name) {
                    let servers = name_servers(&dns, zone).await;
                    let lookups = join_all(
                        servers
                            .into_iter()
                            .map(|server| query_server(server, name, kind)),
                    )
                    .await;
                    let answers: Vec<_> = lookups.into_iter().flatten().collect();
                    if !answers.is_empty() {
                        return Ok(answers);
                    }
                }
            }
            Ok(vec![dns.records(name, kind).await?])
        })
    }
}

/// Yields `example.org`, `chat.example.org` and so on, down to the name itself.
fn ancestors(name: &str) -> impl Iterator<Item = &str> {
    name.rmatch_indices('.')
        .skip(1)
        .map(move |(at, _)| &name[at + 1..])
        .chain([name])
}

/// Returns one address per name server. IPv4 is preferred, since many hosts have no IPv6 route.
async fn name_servers(dns: &Dns, zone: &str) -> Vec<IpAddr> {
    let records = dns.records(zone, RecordType::NS).await.unwrap_or_default();
    let hosts = records.iter().filter_map(|record| match record {
        RData::NS(host) => Some(host.to_ascii().trim_end_matches('.').to_owned()),
        _ => None,
    });
    let hosts: Vec<_> = hosts.take(MAX_SERVERS).collect();
    let addresses = join_all(hosts.iter().map(|host| dns.addresses(host))).await;
    addresses
        .into_iter()
        .flatten()
        .filter_map(|all| all.into_iter().min_by_key(IpAddr::is_ipv6))
        .collect()
}

/// Returns `None` if the server is unreachable, or refers to another zone.
async fn query_server(server: IpAddr, name: &str, kind: RecordType) -> Option<Vec<RData>> {
    let resolver = resolver(&[SocketAddr::new(server, 53)], ResolveHosts::Never).ok()?;
    match resolver.lookup(format!("{name}."), kind).await {
        Ok(found) => Some(
            found
                .answers()
                .iter()
                .map(|record| record.data.clone())
                .collect(),
        ),
        // RFC 2308 section 3: an authoritative negative answer has the SOA record, and a referral
        // does not.
        Err(DnsError::Dns(Response::NoRecordsFound(negative))) if negative.soa.is_some() => {
            Some(Vec::new())
        }
        Err(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zones_are_tried_from_below_the_top_level_domain() {
        let zones: Vec<_> = ancestors("_acme-challenge.chat.example.org").collect();
        assert_eq!(
            zones,
            [
                "example.org",
                "chat.example.org",
                "_acme-challenge.chat.example.org"
            ]
        );
        assert_eq!(
            ancestors("example.org").collect::<Vec<_>>(),
            ["example.org"]
        );
    }
}
