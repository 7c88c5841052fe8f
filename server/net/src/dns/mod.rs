//! DNS queries: SRV records, addresses, and answers that a trusted resolver has validated.

mod special_purpose;
mod zone;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolveHosts, ResolverConfig};
pub use hickory_resolver::net::NetError as DnsError;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::op::{Message, Query};
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use meerkat_base::future::Fut;
use meerkat_config::Config;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

pub use special_purpose::{is_global, is_public, special_purpose_ranges};
pub use zone::Zone;

const QUERY_TIMEOUT: Duration = Duration::from_secs(3);
/// The maximum time for which a negative answer is cached, since a missing record is often added
/// soon.
const NEGATIVE_TTL: Duration = Duration::from_secs(10);
/// The cache is small: streams are long-lived and resolve only once, and the name server has its
/// own cache.
const CACHED_ANSWERS: u64 = 128;
/// Docker's embedded resolver validates nothing and passes on the AD bit of its upstream.
const DOCKER_RESOLVER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 11);

/// A caching DNS resolver.
pub struct Dns {
    resolver: TokioResolver,
    /// The resolver whose AD bit is trusted.
    validator: Option<SocketAddr>,
}

/// An SRV record (RFC 2782).
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Srv {
    /// Targets with lower values are tried first.
    pub priority: u16,
    /// The relative weight among targets of equal priority.
    pub weight: u16,
    /// The target host. Empty for the target `.`, which means that the service is not offered
    /// (RFC 2782).
    pub host: String,
    /// The target port.
    pub port: u16,
}

impl Dns {
    /// Uses `general.name_servers`, or else the system's name servers.
    pub fn new(config: &Config) -> Result<Dns, DnsError> {
        Dns::with_hosts_file(config, ResolveHosts::Auto)
    }

    /// Like [`Dns::new`], but ignores /etc/hosts, to see a name as other machines do.
    pub fn without_hosts_file(config: &Config) -> Result<Dns, DnsError> {
        Dns::with_hosts_file(config, ResolveHosts::Never)
    }

    fn with_hosts_file(config: &Config, hosts_file: ResolveHosts) -> Result<Dns, DnsError> {
        Ok(Dns {
            resolver: resolver(&config.general.name_servers, hosts_file)?,
            validator: dane_resolver(config),
        })
    }

    /// Looks up the SRV records of a TCP service, such as `_xmpp-server`.
    pub async fn srv(&self, service: &str, domain: &str) -> Result<Vec<Srv>, DnsError> {
        Ok(self
            .records(&format!("{service}._tcp.{domain}"), RecordType::SRV)
            .await?
            .iter()
            .filter_map(as_srv)
            .collect())
    }

    /// Looks up a host's addresses, alternating between IPv6 and IPv4 (RFC 8305 section 4). A
    /// failed query is ignored if the other family has addresses.
    pub async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, DnsError> {
        let (six, four) = tokio::join!(
            self.records(host, RecordType::AAAA),
            self.records(host, RecordType::A)
        );
        let families = [&six, &four].into_iter().flatten();
        let mut found: Vec<_> = families
            .flat_map(|records| records.iter().filter_map(RData::ip_addr).enumerate())
            .collect();
        if found.is_empty() {
            six.and(four)?;
        }
        found.sort_by_key(|(rank, _)| *rank);
        Ok(found.into_iter().map(|(_, address)| address).collect())
    }

    /// Whether a DNSSEC-validated `TLSA 3 1 1` record matches this key. The host must be the domain
    /// itself or a target of its validated SRV records (RFC 7673).
    pub async fn has_tlsa(
        &self,
        service: &str,
        domain: &str,
        host: &str,
        port: u16,
        key_hash: &[u8],
    ) -> bool {
        let targets = self
            .validated(&format!("{service}._tcp.{domain}"), RecordType::SRV)
            .await;
        if host != domain
            && !targets
                .iter()
                .filter_map(as_srv)
                .any(|srv| srv.host == host && srv.port == port)
        {
            return false;
        }
        self.validated(&format!("_{port}._tcp.{host}"), RecordType::TLSA)
            .await
            .iter()
            .any(|record| {
                let RData::TLSA(tlsa) = record else {
                    return false;
                };
                [
                    u8::from(tlsa.cert_usage),
                    tlsa.selector.into(),
                    tlsa.matching.into(),
                ] == [3, 1, 1]
                    && tlsa.cert_data == key_hash
            })
    }

    fn records<'a>(
        &'a self,
        name: &'a str,
        kind: RecordType,
    ) -> Fut<'a, Result<Vec<RData>, DnsError>> {
        Box::pin(async move {
            match self.resolver.lookup(format!("{name}."), kind).await {
                Ok(found) => Ok(found
                    .answers()
                    .iter()
                    .map(|record| record.data.clone())
                    .collect()),
                Err(error) if error.is_no_records_found() => Ok(Vec::new()),
                Err(error) => Err(error),
            }
        })
    }

    /// Returns DNSSEC-validated records. Bypasses the resolver and its cache, which neither request
    /// nor keep the AD bit.
    async fn validated(&self, name: &str, kind: RecordType) -> Vec<RData> {
        let exchange = async {
            let mut query = Message::query();
            query.metadata.recursion_desired = true;
            query.metadata.authentic_data = true;
            query.queries.push(Query::query(
                Name::from_ascii(format!("{name}.")).ok()?,
                kind,
            ));
            let query = query.to_vec().ok()?;
            let mut stream = TcpStream::connect(self.validator?).await.ok()?;
            stream
                .write_all(&[&(query.len() as u16).to_be_bytes()[..], &query].concat())
                .await
                .ok()?;
            let mut answer = vec![0; stream.read_u16().await.ok()?.into()];
            stream.read_exact(&mut answer).await.ok()?;
            Message::from_vec(&answer)
                .ok()
                .filter(|answer| answer.metadata.authentic_data)
        };
        let answer = tokio::time::timeout(QUERY_TIMEOUT, exchange)
            .await
            .ok()
            .flatten();
        answer
            .into_iter()
            .flat_map(|answer| answer.answers)
            .map(|record| record.data)
            .collect()
    }
}

/// Returns the resolver whose AD bit DANE trusts. It must validate, and the path to it must be
/// secure against tampering (RFC 4035 section 4.9.3). A loopback address alone proves neither,
/// since it is often a forwarder.
pub fn dane_resolver(config: &Config) -> Option<SocketAddr> {
    config.s2s.dane_resolver.or_else(|| {
        let mut servers = config.general.name_servers.clone();
        if servers.is_empty() {
            servers = trusted_servers(&std::fs::read_to_string("/etc/resolv.conf").ok()?);
        }
        servers
            .into_iter()
            .find(|server| server.ip().is_loopback() && server.ip() != DOCKER_RESOLVER)
    })
}

/// Returns the name servers of a resolv.conf(5) that has `options trust-ad`.
fn trusted_servers(resolv_conf: &str) -> Vec<SocketAddr> {
    let values = |keyword: &str| -> Vec<&str> {
        let lines = resolv_conf
            .lines()
            .map(|line| line.split(['#', ';']).next().unwrap_or_default());
        let lines = lines.map(str::split_whitespace);
        lines
            .filter_map(|mut words| (words.next() == Some(keyword)).then_some(words))
            .flatten()
            .collect()
    };
    if !values("options").contains(&"trust-ad") {
        return Vec::new();
    }
    values("nameserver")
        .into_iter()
        .filter_map(|ip| Some(SocketAddr::new(ip.parse().ok()?, 53)))
        .collect()
}

fn as_srv(record: &RData) -> Option<Srv> {
    let RData::SRV(srv) = record else { return None };
    let host = srv
        .target
        .to_ascii()
        .trim_end_matches('.')
        .to_ascii_lowercase();
    Some(Srv {
        priority: srv.priority,
        weight: srv.weight,
        host,
        port: srv.port,
    })
}

fn resolver(
    name_servers: &[SocketAddr],
    hosts_file: ResolveHosts,
) -> Result<TokioResolver, DnsError> {
    let mut builder = if name_servers.is_empty() {
        TokioResolver::builder_tokio()?
    } else {
        let server = |address: &SocketAddr| {
            let connections =
                [ConnectionConfig::udp(), ConnectionConfig::tcp()].map(|mut connection| {
                    connection.port = address.port();
                    connection
                });
            NameServerConfig::new(address.ip(), true, connections.to_vec())
        };
        let servers = name_servers.iter().map(server).collect();
        TokioResolver::builder_with_config(
            ResolverConfig::from_name_servers(servers),
            TokioRuntimeProvider::default(),
        )
    };
    builder.options_mut().use_hosts_file = hosts_file;
    builder.options_mut().timeout = QUERY_TIMEOUT;
    builder.options_mut().attempts = 1;
    builder.options_mut().negative_max_ttl = Some(NEGATIVE_TTL);
    builder.options_mut().cache_size = CACHED_ANSWERS;
    builder.build()
}
