//! Finds the addresses of this node's relay.

use std::collections::BTreeSet;
use std::net::IpAddr;

use meerkat_config::Config;
use meerkat_net::dns::{Dns, DnsError, Zone, is_public};
use meerkat_services::turn::{Addresses, host};

use super::peers::is_local;

/// Returns the addresses for the current configuration. A failed lookup keeps the `former` ones.
pub async fn find(config: &Config, former: &Addresses) -> Addresses {
    let host = host(config);
    let error = match resolve(config, &host).await {
        Ok(found) if found.is_empty() => format!("{host} has no address in DNS"),
        Ok(found) => return select(config, found),
        Err(cause) => format!("failed to look up {host}: {cause}"),
    };
    let keeps_former = config.modules.turn.public_addresses.is_empty() && !former.relay.is_empty();
    let known = if keeps_former {
        former.clone()
    } else {
        select(config, Vec::new())
    };
    Addresses {
        error: Some(error),
        ..known
    }
}

/// Combines the configured addresses with those of `host`.
pub fn select(config: &Config, mut resolved: Vec<IpAddr>) -> Addresses {
    let settings = &config.modules.turn;
    let listening = Some(settings.ip).filter(|ip| !ip.is_unspecified());
    resolved.sort_unstable();
    let best = |is_ipv4: bool| {
        let candidates = resolved
            .iter()
            .copied()
            .filter(|it| it.is_ipv4() == is_ipv4);
        // A name for a whole cluster has the addresses of the other nodes too.
        candidates.min_by_key(|it| (!is_public(*it), !is_local(*it).unwrap_or(false)))
    };
    let mut relay = settings.public_addresses.clone();
    if relay.is_empty() {
        relay.extend([true, false].into_iter().filter_map(best));
    }
    if relay.is_empty() {
        relay.extend(listening);
    }
    let own = relay.iter().copied().chain(resolved).chain(listening);
    Addresses {
        own: BTreeSet::from_iter(own).into_iter().collect(),
        relay,
        error: None,
    }
}

/// DNS comes first, because /etc/hosts often maps the machine's own name to 127.0.1.1.
async fn resolve(config: &Config, host: &str) -> Result<Vec<IpAddr>, DnsError> {
    if let Ok(address) = host.parse() {
        return Ok(vec![address]);
    }
    // `setup` starts the server before its records exist. A recursive resolver would cache their
    // absence, often for an hour. With ACME, the name is in a public zone.
    if config.tls.acme.enabled {
        return Zone::new(config).addresses(host).await;
    }
    let found = Dns::without_hosts_file(config)?.addresses(host).await;
    if found.as_ref().is_ok_and(|found| !found.is_empty()) {
        return found;
    }
    let mut listed = Dns::new(config)?.addresses(host).await.unwrap_or_default();
    listed.retain(|address| !address.is_loopback());
    if listed.is_empty() { found } else { Ok(listed) }
}
