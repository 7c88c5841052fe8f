//! External components, with their privileges (XEP-0356) and delegations (XEP-0355).

use super::Host;
use super::components::is_service;
use crate::draft::{Draft, Entry};
use crate::note::Label;

pub(super) fn convert(hosts: &[Host<'_>], components: &[Host<'_>], draft: &mut Draft) {
    for component in components.iter().filter(|component| !is_service(component)) {
        if !component.has("component") {
            draft.note(
                component.own,
                Label::Lost,
                "this kind of component is not supported",
            );
            continue;
        }
        let name = &*draft.component_name(component.own);
        if !component.option("component_secret").is_set() {
            draft.refuse(
                component.own,
                "an external component needs a `component_secret`",
            );
        }
        let replaces = component.option("component_conflict_resolve").text() == Some("kick_old");
        let may_upload = hosts.iter().chain(components).any(|upload| {
            upload.has("http_file_share")
                && upload
                    .option("http_file_share_access")
                    .texts()
                    .contains(&name)
        });
        let entry = Entry::default()
            .with("name", name)
            .with_some("secret", component.option("component_secret").text())
            .with("several", if replaces { "replace" } else { "standby" })
            .with_some("privileges.upload", may_upload.then_some(true));
        let entry = with_rights(entry, name, hosts, draft);
        draft.push("component", entry);
    }
    for host in hosts {
        let privileged = host.option("privileged_entities").children();
        let unread = privileged
            .iter()
            .chain(host.option("delegations").children())
            .filter(|node| !node.was_read());
        for node in unread.filter(|_| host.has_any(&["privilege", "delegation"])) {
            draft.note(
                node,
                Label::Stricter,
                "only a [[component]] can have `privileges` and `delegate`",
            );
        }
    }
}

/// A component has the same rights on all domains that grant it any.
fn with_rights(plain: Entry, name: &str, hosts: &[Host<'_>], draft: &mut Draft) -> Entry {
    let grants = hosts.iter().map(|host| {
        (
            host.name(),
            with_delegations(with_privileges(plain.clone(), name, host), name, host),
        )
    });
    let (domains, mut entries): (Vec<_>, Vec<_>) =
        grants.filter(|(_, entry)| *entry != plain).unzip();
    entries.dedup();
    let Some(entry) = entries
        .pop()
        .map(|entry| entry.with("hosts", domains.clone()))
    else {
        return plain;
    };
    if entries.is_empty() && draft.accepts("component", vec![entry.clone()]) {
        return entry;
    }
    let message = format!(
        "set `privileges` and `delegate` for {name}; its rights on {} differ, or are not valid here",
        domains.join(", ")
    );
    draft.note_setting("component", Label::ActionNeeded, &message);
    plain
}

fn with_privileges(mut entry: Entry, name: &str, host: &Host<'_>) -> Entry {
    let rights = host.option("privileged_entities").child(name);
    if !host.has("privilege") || !rights.visit() {
        return entry;
    }
    for kind in ["roster", "message", "presence"] {
        entry = entry.with_some(&format!("privileges.{kind}"), rights.get(kind).text());
    }
    let requests = rights
        .get("iq")
        .items()
        .iter()
        .filter(|request| request.text() != Some("none"));
    let requests: Vec<_> = requests
        .map(|request| {
            Entry::default()
                .with("namespace", request.name.as_str())
                .with_some("access", request.text())
        })
        .collect();
    entry.with_some("privileges.iq", (!requests.is_empty()).then_some(requests))
}

fn with_delegations(entry: Entry, name: &str, host: &Host<'_>) -> Entry {
    let mut namespaces = Vec::new();
    for delegation in host.option("delegations").children() {
        if host.has("delegation")
            && delegation.get("jid").text() == Some(name)
            && delegation.visit()
        {
            let words = [
                vec![delegation.name.as_str()],
                delegation.get("filtering").texts(),
            ];
            namespaces.push(words.concat().join(" "));
        }
    }
    entry.with_some("delegate", (!namespaces.is_empty()).then_some(namespaces))
}
