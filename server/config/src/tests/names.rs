//! The domains of services and the paths of HTTP endpoints are unambiguous.

use super::{error_lines, read};
use crate::HostedService::{Muc, MucLight, Pubsub};
use crate::{ServiceDomain, ServiceDomains, UrlPath, reloaded};

const RENAMED: &str = r#"
general.hosts = ["a.example", "chat.b.example"]
modules.muc.domain = "MUC.@HOST@"
modules.muc_light.domain = "muc.light.@HOST@"
modules.pubsub.domain = "feeds.example"
[[domain]]
name = "chat.b.example"
modules.muc.domain = "muc.b.example"
"#;

#[test]
fn names_and_services_map_to_each_other() {
    let config = read(RENAMED).unwrap();
    let index = ServiceDomains::new(&config);
    for (service, host, name) in [
        (Muc, "a.example", "muc.a.example"),
        (Muc, "chat.b.example", "muc.b.example"),
        (MucLight, "added.example", "muc.light.added.example"),
        (Pubsub, "a.example", "feeds.example"),
        (Pubsub, "chat.b.example", "pubsub.chat.b.example"),
    ] {
        assert_eq!(config.service_domain(service, host), name);
        assert_eq!(index.find(name), Some((service, host)));
    }
    for name in [
        "conference.a.example",
        "muc.chat.b.example",
        "pubsub.a.example",
    ] {
        assert_eq!(index.find(name), None, "{name}");
    }
}

#[test]
fn an_added_domain_does_not_get_the_rooms_of_another() {
    let config = read(RENAMED).unwrap();
    assert_eq!(config.room_domains("b.example"), ["muc.light.b.example"]);
}

#[test]
fn a_reload_keeps_the_names() {
    let config = reloaded(&read(RENAMED).unwrap(), &read("").unwrap());
    assert_eq!(config.service_domain(Muc, "a.example"), "muc.a.example");
    assert_eq!(
        config.service_domain(Muc, "chat.b.example"),
        "muc.b.example"
    );
}

#[test]
fn clashes_are_errors() {
    for (toml, ending) in [
        ("modules.muc.domain = 'localhost'", "general.hosts"),
        (
            "modules.muc.domain = 'pubsub.@HOST@'",
            "modules.pubsub of localhost",
        ),
        ("modules.bosh.extra_paths = ['/ws/']", "modules.websocket"),
        (
            "modules.bosh.extra_paths = ['/']",
            "the server's pages and files",
        ),
    ] {
        let lines = error_lines(toml, &[]);
        assert!(
            lines[0].ends_with(&format!("is already used by {ending}")),
            "{lines:?}"
        );
    }
    read("modules.push.domain = 'pubsub.@HOST@'\nmodules.pubsub.enabled = false").unwrap();
}

#[test]
fn malformed_values_are_rejected() {
    for text in ["", "@HOST@", ".@HOST@", "muc@HOST@", "@HOST@.example"] {
        assert!(text.parse::<ServiceDomain>().is_err(), "{text}");
    }
    for text in ["", "ws", "//", "/a//b", "/..", "/{name}", "/a?b"] {
        assert!(text.parse::<UrlPath>().is_err(), "{text}");
    }
}
