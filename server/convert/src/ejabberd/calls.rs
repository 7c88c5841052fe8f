//! The `ejabberd_stun` listeners, and `mod_stun_disco`, which announces them and other servers.

use std::net::IpAddr;

use super::Host;
use crate::draft::{Draft, Entry};
use crate::note::Label;
use crate::tree::{ABSENT, Node};

const ADDRESSES: [&str; 3] = ["turn_ipv4_address", "turn_ip", "turn_ipv6_address"];

/// The options of a listener that Meerkat has once.
const SHARED: [&str; 5] = [
    "ip",
    "shaper",
    "turn_max_allocations",
    "turn_min_port",
    "turn_max_port",
];

/// Returns the listeners that become the built-in server, which every account can use.
fn relays<'a>(host: &Host<'a>) -> Vec<&'a Node> {
    let is_for_all = host.all_domains().all(|host| {
        let module = host.module("mod_stun_disco");
        let rule = host.access_rule(module.get("access"), "local");
        let is_announced = module.get("offer_local_services").boolean() != Some(false)
            || module.get("services").is_set();
        module.is_set() && is_announced && rule.allowed().includes_local()
    });
    let mut relays = host.listeners("ejabberd_stun");
    relays.retain(|listener| is_for_all && listener.get("use_turn").flag());
    // Meerkat always has a port without TLS.
    if relays.iter().all(|listener| listener.get("tls").flag()) {
        relays.clear();
    }
    relays
}

pub(super) fn convert_relay(host: &Host<'_>, draft: &mut Draft) {
    let relays = relays(host);
    let [plain, secure] = [false, true].map(|has_tls| {
        let listener = relays
            .iter()
            .find(|listener| listener.get("tls").flag() == has_tls);
        listener.copied().unwrap_or(&ABSENT)
    });
    let port = |listener: &Node| listener.get("port").integer();
    for listener in host.listeners("ejabberd_stun") {
        if relays.is_empty() {
            draft.note(
                listener,
                Label::ActionNeeded,
                "enable `modules.turn` for calls; it gives all accounts a relay",
            );
        } else if ![plain, secure].map(port).contains(&port(listener)) {
            draft.note(
                listener,
                Label::Changed,
                "`modules.turn` has one `port` and one `tls_port`",
            );
        } else if SHARED.iter().chain(&ADDRESSES).any(|key| {
            listener.get(key).is_set() && listener.get(key).scalar() != plain.get(key).scalar()
        }) {
            draft.note(
                listener,
                Label::ActionNeeded,
                "check [modules.turn], which has the addresses and limits of the first listener",
            );
        }
        if !relays.is_empty() {
            let message = "the number of peers of an allocation has a fixed limit";
            draft.note(
                listener.get("turn_max_permissions"),
                Label::MoreOpen,
                message,
            );
        }
        listener.consume();
    }
    if relays.is_empty() {
        return;
    }
    let mut on_port = relays
        .iter()
        .filter(|listener| port(listener) == port(plain));
    if on_port.all(|listener| listener.get("transport").text() == plain.get("transport").text()) {
        let message = "the relay listens on both UDP and TCP";
        draft.note_setting("modules.turn.port", Label::Changed, message);
    }
    draft.enable("turn", true);
    draft.set(
        "modules.turn.ip",
        plain.get("ip").text().unwrap_or("0.0.0.0"),
    );
    draft.set_some("modules.turn.port", port(plain));
    if port(secure) == port(plain) {
        draft.note(
            secure,
            Label::ActionNeeded,
            "`modules.turn.tls_port` needs a port of its own",
        );
    } else {
        draft.set_some("modules.turn.tls_port", port(secure));
    }
    let number = |name, default| plain.get(name).integer().unwrap_or(default);
    draft.set(
        "modules.turn.relay_ports",
        format!(
            "{}-{}",
            number("turn_min_port", 49_152),
            number("turn_max_port", 65_535)
        ),
    );
    draft.set(
        "modules.turn.allocations_per_account",
        number("turn_max_allocations", 10),
    );
    let (rate, _) = super::listeners::shaper(host, plain, draft);
    draft.set_some("modules.turn.bytes_per_second", rate);
    for network in relays
        .iter()
        .flat_map(|listener| listener.get("turn_blacklist").texts())
    {
        draft.push("modules.turn.denied_peers", network);
    }
    convert_addresses(host, plain, draft);
}

fn convert_addresses(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
    const KEY: &str = "modules.turn.public_addresses";
    for option in ADDRESSES.map(|name| listener.get(name)) {
        match option
            .text()
            .filter(|address| draft.accepts(KEY, vec![*address]))
        {
            Some(address) => draft.push(KEY, address),
            None => draft.note(
                option,
                Label::ActionNeeded,
                "this is not a usable address; set `modules.turn.public_addresses`",
            ),
        }
    }
    // TLS needs a name. Without one, ejabberd announces the address.
    let services = host.module("mod_stun_disco").get("services").items().iter();
    let own = services
        .filter(|service| is_built_in(host, service))
        .filter_map(|service| service.get("host").text());
    let mut names: Vec<_> = own.map(|name| name.replace("@HOST@", host.name)).collect();
    names.sort_by_key(|name| name.parse::<IpAddr>().is_ok());
    names.extend(draft.texts(KEY));
    let needs_name = draft.get("modules.turn.tls_port").is_some();
    names.retain(|name| match name.parse::<IpAddr>() {
        Ok(address) => !needs_name && !address.is_unspecified(),
        Err(_) => draft.accepts("modules.turn.host", name.as_str()),
    });
    draft.set_some("modules.turn.host", names.into_iter().next());
}

fn is_restricted(service: &Node) -> bool {
    let is_relay = service
        .get("type")
        .text()
        .is_some_and(|kind| kind.starts_with("turn"));
    service.get("restricted").boolean().unwrap_or(is_relay)
}

/// Whether an announced service is one of the converted listeners. Without a `secret`, ejabberd
/// invents one that no other server knows.
fn is_built_in(host: &Host<'_>, service: &Node) -> bool {
    let name = service.get("host").text().unwrap_or_default();
    let is_private =
        is_restricted(service) && !host.module("mod_stun_disco").get("secret").is_set();
    relays(host).iter().any(|listener| {
        let has_address = ADDRESSES
            .iter()
            .any(|key| listener.get(key).text() == Some(name));
        has_port(listener, service)
            && (is_private || has_address || name == "@HOST@" || host.domains.contains(&name))
    })
}

fn has_port(listener: &Node, service: &Node) -> bool {
    listener.get("port").integer() == service.get("port").integer().or(Some(3478))
}

/// Converts the announced services of one domain.
pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_stun_disco");
    let secret = module.get("secret").text();
    if !module.is_set() {
        return;
    }
    if module.get("services").is_set() || module.get("access").is_set() {
        host.require_local_access(module, "get TURN credentials", draft);
    }
    draft.ignore(module.get("offer_local_services"));
    draft.credential_lifetime(
        module
            .get("credentials_lifetime")
            .seconds()
            .unwrap_or(12 * 3600),
    );
    for service in module.get("services").items() {
        if is_built_in(host, service) {
            service.consume();
            continue;
        }
        draft.external_service(
            service,
            Entry::default().with_some("secret", secret.filter(|_| is_restricted(service))),
        );
        if is_restricted(service) && secret.is_none() {
            draft.missing_turn_secret(service);
        } else if is_restricted(service)
            && relays(host)
                .iter()
                .any(|listener| has_port(listener, service))
        {
            draft.note(
                service,
                Label::ActionNeeded,
                "if this was ejabberd's own relay, remove it and set `modules.turn.host`",
            );
        }
    }
}
