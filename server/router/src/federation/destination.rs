//! The far end of a route, and the address under which the store and the session table know it.
//!
//! ```text
//! route,OURS,THEIRS@meerkat.invalid/0            one sending stream for a pair of domains
//! component,NAME@meerkat.invalid/SINCE-NUMBER    one for each connection of a component
//! ```

use cluster::{Entry, RESERVED_DOMAIN, SessionId, rendezvous};
use meerkat_base::time::Millis;
use meerkat_config::Several;
use xmpp_core::s2s::Pair;
use xmpp_core::{BareJid, Jid, Stanza};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Destination {
    Server(Pair),
    Component(Jid),
}

impl Destination {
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

pub fn route_address(ours: &str, theirs: &str) -> Option<Jid> {
    Jid::new(
        Some(&local_part("route", &[ours, theirs])?),
        RESERVED_DOMAIN,
        Some("0"),
    )
    .ok()
}

pub fn component_account(name: &str) -> Option<BareJid> {
    BareJid::new(Some(&local_part("component", &[name])?), RESERVED_DOMAIN).ok()
}

pub fn instance_address(name: &str, since: Millis, session: SessionId) -> Option<Jid> {
    component_account(name)?
        .with_resource(&format!("{since}-{}", session.number))
        .ok()
}

/// The connection of a component that has a stanza. It follows from the table and the stanza alone, so that each
/// connection finds its own among the messages that wait, and a new one takes none that is under way to another.
pub fn choose_instance<'a>(
    instances: &'a [Entry],
    several: Several,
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
        Several::Share => were_there.max_by_key(|entry| rendezvous(party, entry.session.number)),
        Several::Replace => were_there.next_back(),
        Several::Standby => None,
    };
    chosen.or(instances.first())
}

/// Domains in ASCII, since a local part may not mix writing directions; nor may it have the colons of IPv6.
fn local_part(kind: &str, domains: &[&str]) -> Option<String> {
    let mut local = String::with_capacity(64) + kind;
    for domain in domains {
        local.push(',');
        match domain.is_ascii() {
            true if domain.starts_with('[') => local += &domain.replace(':', "="),
            true => local += domain,
            false => local += &idna::domain_to_ascii(domain).ok()?,
        }
    }
    Some(local)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_domain_is_read_back_from_an_address() {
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
