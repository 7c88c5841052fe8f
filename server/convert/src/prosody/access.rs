//! Restrictions that Meerkat cannot enforce, and that only the value of an option reveals.

use super::Host;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) fn refuse_restricted_roles(hosts: &[Host<'_>], draft: &mut Draft) {
    for host in hosts {
        for name in [
            "default_provisioned_role",
            "default_user_role",
            "host_user_role",
            "register_ibr_default_role",
        ] {
            let option = host.option(name);
            match option.text() {
                None | Some("prosody:registered" | "prosody:member") => draft.ignore(option),
                Some(_) => draft.refuse_rule(
                    option,
                    "roles for accounts",
                    "give these accounts ordinary rights",
                ),
            }
        }
    }
}

/// `e2e_policy` rejects messages only in the mode "required". Otherwise it warns their senders.
pub(super) fn refuse_required_encryption(all: &[Host<'_>], draft: &mut Draft) {
    for host in all {
        let modes = ["e2e_policy_chat", "e2e_policy_muc"].map(|name| host.option(name));
        if host.has("e2e_policy") {
            for mode in modes {
                match mode.text().unwrap_or("optional") {
                    "required" => draft.refuse_rule(
                        mode,
                        "rule for the encryption of messages",
                        "allow all messages, or check them with `modules.filter`",
                    ),
                    "optional" => draft.note(
                        host.module_entry("e2e_policy"),
                        Label::Lost,
                        "the sender of an unencrypted message gets no warning",
                    ),
                    _ => {}
                }
            }
        }
    }
    // The other options are texts and exceptions.
    let options = all
        .iter()
        .flat_map(|host| [host.root, host.own])
        .flat_map(Node::children);
    for option in options.filter(|option| option.name.starts_with("e2e_policy_")) {
        if !option.was_read() && !option.is_invalid() {
            draft.ignore(option);
        }
    }
}

/// Meerkat's client listeners serve all domains.
pub(super) fn refuse_closed_hosts(hosts: &[Host<'_>], draft: &mut Draft) {
    let (closed, open): (Vec<&Host<'_>>, Vec<_>) =
        hosts.iter().partition(|host| host.disables("c2s"));
    if open.is_empty() {
        return;
    }
    for host in closed {
        let consequence = format!("let the accounts of {} log in", host.name());
        draft.refuse_rule(
            host.option("modules_disabled"),
            "domains without client connections",
            &consequence,
        );
    }
}

pub(super) fn note_hosts_without_logins(hosts: &[Host<'_>], draft: &mut Draft) {
    for host in hosts
        .iter()
        .filter(|host| !host.has("saslauth") && !host.disables("c2s"))
    {
        let message = format!(
            "the accounts of {} can log in, although it did not load `saslauth`",
            host.name()
        );
        draft.note_setting("general.hosts", Label::MoreOpen, &message);
    }
}

/// Prosody requires encryption by default, so without STARTTLS no client could use these ports.
pub(super) fn note_hosts_without_tls(hosts: &[Host<'_>], draft: &mut Draft) {
    for host in hosts.iter().filter(|host| !host.has("tls")) {
        let is_required = |option: &Node| option.scalar() != Some("false");
        let clients = host
            .option("c2s_require_encryption")
            .or(host.option("require_encryption"));
        let had_servers =
            host.has("dialback") && !is_required(host.option("s2s_require_encryption"));
        let has_servers = draft.is_federated()
            && host.decides_federation(hosts)
            && host.federation_ban().is_none();
        for (key, is_new) in [
            (
                "listen.c2s",
                is_required(clients) && !draft.list("listen.c2s").is_empty(),
            ),
            ("listen.s2s", has_servers && !had_servers),
        ] {
            if is_new {
                let message = format!(
                    "{} accepts connections with STARTTLS, which it refused without the module `tls`",
                    host.name()
                );
                draft.note_setting(key, Label::MoreOpen, &message);
            }
        }
    }
}

/// Meerkat's federation policy applies to all domains. Uploads and the proxy are not affected,
/// because they serve only local accounts.
pub(super) fn refuse_isolated_components(
    hosts: &[Host<'_>],
    components: &[Host<'_>],
    draft: &mut Draft,
) {
    let is_federated = hosts
        .iter()
        .any(|host| host.decides_federation(hosts) && host.federation_ban().is_none());
    for component in components {
        if let Some(option) = component.federation_ban()
            && is_federated
            && !hosts
                .iter()
                .any(|host| has_reach_level(host, component, hosts))
            && component.has_any(&["muc", "pubsub", "component"])
        {
            let consequence = format!("let other servers reach {}", component.name());
            draft.refuse_rule(option, "federation policy for one service", &consequence);
        }
    }
}

/// A host without federation gets a reach level, which also covers its MUC and PubSub services.
fn has_reach_level(host: &Host<'_>, component: &Host<'_>, hosts: &[Host<'_>]) -> bool {
    let is_parent = component
        .name()
        .split_once('.')
        .is_some_and(|(_, parent)| parent == host.name());
    is_parent
        && !component.has("component")
        && host.decides_federation(hosts)
        && host.federation_ban().is_some()
}

/// Options that narrow federation restrict nothing on a server without it.
pub(super) fn refuse_limited_federation(all: &[Host<'_>], draft: &mut Draft) {
    const WITHOUT_TOR: &str =
        "federate directly, which reveals the server's address, or disable `s2s`";
    for host in all {
        for (name, feature, consequence) in [
            (
                "muc_local_only",
                "rooms for local users only",
                "let other servers' users join, and make these rooms members-only",
            ),
            ("onions_only", "federation through Tor", WITHOUT_TOR),
            ("onions_tor_all", "federation through Tor", WITHOUT_TOR),
            ("darknet_only", "federation through I2P or Tor", WITHOUT_TOR),
            (
                "darknet_force_all",
                "federation through I2P or Tor",
                WITHOUT_TOR,
            ),
        ] {
            let option = host.option(name);
            host.has(name);
            if draft.is_federated()
                && !option.items().is_empty()
                && option.scalar() != Some("false")
            {
                draft.refuse_rule(option, feature, consequence);
            } else {
                draft.ignore(option);
            }
        }
    }
}

/// Runs after the conversion, which marks the periods that have an effect as read.
pub(super) fn note_lost_limits(host: &Host<'_>, draft: &mut Draft) {
    for name in [
        "archive_expires_after",
        "muc_log_expires_after",
        "http_file_share_expires_after",
        "http_upload_expire_after",
        "invite_expiry",
    ] {
        let period = host.option(name);
        let is_rounded = |seconds| seconds != i64::MAX && (seconds == 0 || seconds % 86_400 > 0);
        if period.was_read() && period.period().is_some_and(is_rounded) {
            draft.note(
                period,
                Label::LessPrivate,
                "the period is rounded up to whole days",
            );
        }
    }
    for module in ["message", "presence", "iq", "roster", "saslauth", "disco"] {
        if !host.is_component() && host.disables(module) {
            draft.note(
                host.option("modules_disabled"),
                Label::MoreOpen,
                &format!("`{module}` cannot be disabled"),
            );
        }
    }
    if host.option("authorization").scalar() == Some("internal") {
        draft.ignore(host.option("authorization"));
    }
}
