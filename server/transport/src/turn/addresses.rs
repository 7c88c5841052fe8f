//! Finds the addresses of this node's relay.

use std::net::IpAddr;

use meerkat_config::Config;
use meerkat_net::dns::{Dns, DnsError, is_public};
use meerkat_services::turn::{Addresses, host};

use super::peers::is_local;

/// Returns the addresses for the current configuration. A failed lookup keeps the `former` ones.
pub async fn find(config: &Config, former: &Addresses) -> Addresses {
    let settings = &config.modules.turn;
    let (mut own, mut error) = (settings.public_addresses.clone(), None);
    if own.is_empty() {
        let host = host(config);
        match resolve(config, &host).await {
            Ok(found) if found.is_empty() => error = Some(format!("{host} has no address in DNS")),
            Ok(found) => own = found,
            Err(cause) => error = Some(format!("failed to look up {host}: {cause}")),
        }
    }
    if error.is_some() && !former.relay.is_empty() {
        return Addresses {
            error,
            ..former.clone()
        };
    }
    own.sort_unstable();
    let listening = Some(settings.ip).filter(|ip| !ip.is_unspecified());
    let best = |is_ipv4: bool| {
        let candidates = own.iter().copied().filter(|it| it.is_ipv4() == is_ipv4);
        // A name for a whole cluster has the addresses of the other nodes too.
        candidates.min_by_key(|it| (!is_public(*it), !is_local(*it).unwrap_or(false)))
    };
    let mut relay: Vec<_> = [true, false].into_iter().filter_map(best).collect();
    if relay.is_empty() {
        relay.extend(listening);
    }
    own.extend(listening);
    Addresses { relay, own, error }
}

/// DNS comes first, because /etc/hosts often maps the machine's own name to 127.0.1.1.
async fn resolve(config: &Config, host: &str) -> Result<Vec<IpAddr>, DnsError> {
    if let Ok(address) = host.parse() {
        return Ok(vec![address]);
    }
    let found = Dns::without_hosts_file(config)?.addresses(host).await;
    if found.as_ref().is_ok_and(|found| !found.is_empty()) {
        return found;
    }
    let mut listed = Dns::new(config)?.addresses(host).await.unwrap_or_default();
    listed.retain(|address| !address.is_loopback());
    if listed.is_empty() { found } else { Ok(listed) }
}
