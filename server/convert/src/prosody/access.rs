//! Restrictions that Meerkat cannot enforce, and that only the value of an option reveals.

use super::Host;
use crate::draft::Draft;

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
                Some(_) => draft.refuse_rule(option, "give these accounts ordinary rights"),
            }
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
        draft.refuse_rule(host.option("modules_disabled"), &consequence);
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
            && component.has_any(&["muc", "pubsub", "component"])
        {
            let consequence = format!("let other servers reach {}", component.name());
            draft.refuse_rule(option, &consequence);
        }
    }
}
