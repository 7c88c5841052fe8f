//! The destination of a route, and the JID that identifies the route in the store and the session
//! table.
//!
//! ```text
//! route,OURS,THEIRS@meerkat.invalid/0            one sending stream for a pair of domains
//! component,NAME@meerkat.invalid/SINCE-NUMBER    one for each connection of a component
//! ```

use cluster::{Entry, RESERVED_DOMAIN, SessionId, rendezvous};
use meerkat_base::time::Millis;
use meerkat_config::ConnectionPolicy;
use xmpp_core::s2s::Pair;
use xmpp_core::{BareJid, Jid, Stanza};

/// The remote end of a route.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Destination {
    /// A remote server, as a pair of our domain and its domain.
    Server(Pair),
    /// An external component (XEP-0114), by its domain.
    Component(Jid),
}

impl Destination {
    /// Parses a route's address. Returns `None` for any other JID.
    pub fn of(address: &Jid) -> Option<Destination> {
        let local = address
            .local()
            .filter(|_| cluster::is_claim(address))?
            .replace('=', ":");
        match local.split(',').collect::<Vec<_>>()[..] {
            ["route", ours, theirs] => Pair::new(ours, theirs).map(Destination::Server),
            ["component", name] => Jid::parse(name).ok().map(Destination::Component),
            _ => None,
        }
    }
}

/// Returns the address of the route from our domain to theirs, or `None` if they do not form a
/// valid JID.
pub fn route_address(ours: &str, theirs: &str) -> Option<Jid> {
    Jid::new(
        Some(&local_part("route", &[ours, theirs])?),
        RESERVED_DOMAIN,
        Some("0"),
    )
    .ok()
}

/// Returns the internal account that stores the stanzas queued for a component.
pub fn component_account(name: &str) -> Option<BareJid> {
    BareJid::new(Some(&local_part("component", &[name])?), RESERVED_DOMAIN).ok()
}

/// Returns the route address of one connection of a component, which was established at `since`.
pub fn instance_address(name: &str, since: Millis, session: SessionId) -> Option<Jid> {
    component_account(name)?
        .with_resource(&format!("{since}-{}", session.number))
        .ok()
}

/// Chooses the connection of a component that handles a stanza. The choice depends only on the
/// session table and the stanza, so each connection can pick its own stanzas from the shared queue,
/// and a new connection takes none that is in flight to another.
pub fn choose_instance<'a>(
    instances: &'a [Entry],
    several: ConnectionPolicy,
    stanza: &Stanza,
    time: Millis,
) -> Option<&'a Entry> {
    let since = |entry: &Entry| {
        entry
            .jid
            .resource()?
            .split_once('-')?
            .0
            .parse::<Millis>()
            .ok()
    };
    let mut were_there = instances.iter().filter(|entry| since(entry) <= Some(time));
    let party = stanza.from.as_ref().map_or("", Jid::bare_str);
    let chosen = match several {
        ConnectionPolicy::Share => {
            were_there.max_by_key(|entry| rendezvous(party, entry.session.number))
        }
        ConnectionPolicy::Replace => were_there.next_back(),
        ConnectionPolicy::Standby => None,
    };
    chosen.or(instances.first())
}

/// Builds the local part of an address. Domains are converted to ASCII, because a local part cannot
/// mix text directions. It cannot contain colons either, so those of an IPv6 literal become `=`.
fn local_part(kind: &str, domains: &[&str]) -> Option<String> {
    let mut local = String::with_capacity(64) + kind;
    for domain in domains {
        local.push(',');
        if !domain.is_ascii() {
            local += &idna::domain_to_ascii(domain).ok()?;
        } else if domain.starts_with('[') {
            local += &domain.replace(':', "=");
        } else {
            local += domain;
        }
    }
    Some(local)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_domain_round_trips_through_a_route_address() {
        for theirs in [
            "example.net",
            "b\u{fc}cher.example",
            "\u{5d0}\u{5d1}.example",
            "[2001:db8::1]",
            "192.0.2.1",
        ] {
            let address = route_address("example.com", theirs).unwrap();
            assert_eq!(
                Destination::of(&address),
                Some(Destination::Server(
                    Pair::new("example.com", theirs).unwrap()
                ))
            );
        }
    }
}
