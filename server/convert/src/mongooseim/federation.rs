//! `[s2s]`, and the other keys that decide which servers can federate.

use super::{Host, listeners};
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let s2s = host.section("s2s");
    let verifiers = verifying_sections(host, s2s);
    // Versions up to 6.3 have this key.
    let needs_certificate = s2s.get("use_starttls").text() == Some("required_trusted");
    convert_policy(s2s, needs_certificate || !verifiers.is_empty(), draft);
    convert_ca(host, &verifiers, draft);
    if !needs_certificate && verifiers.is_empty() && draft.is_federated() {
        check_default_verification(host, draft);
    }
    check_routing(host.root.get("general.routing_modules"), draft);

    listeners::convert_certificate(host, s2s, draft);
    let outgoing = s2s.get("outgoing");
    outgoing.visit();
    listeners::convert_certificate(host, outgoing.get("tls"), draft);
    draft.ignore(outgoing.get("tls.mode"));
    draft.set_some(
        "s2s.retry_seconds",
        outgoing.get("max_retry_delay").integer(),
    );
    if outgoing.get("port").scalar() == Some("5269") {
        outgoing.get("port").consume();
    }
    draft.note(
        outgoing.get("address").or(s2s.get("address")),
        Label::ActionNeeded,
        "add these as `addresses` in [[s2s.remote]]",
    );
}

/// Returns the `tls` sections, of either direction, that verify the certificates of other servers.
fn verifying_sections<'a>(host: &Host<'a>, s2s: &'a Node) -> Vec<&'a Node> {
    // MongooseIM verifies certificates unless that is turned off, but only if TLS is used.
    let outgoing = Some(s2s.get("outgoing.tls"))
        .filter(|tls| tls.visit() && tls.get("verify_mode").text() != Some("none"));
    let incoming = host.root.get("listen.s2s").items().iter();
    incoming
        .map(|listener| listener.get("tls"))
        .filter(|tls| listeners::verifies_peers(tls))
        .chain(outgoing)
        .collect()
}

fn check_default_verification(host: &Host<'_>, draft: &mut Draft) {
    let mut listeners = host.root.get("listen.s2s").items().iter();
    if listeners
        .any(|listener| listener.get("tls").is_set() && !listener.get("tls.verify_mode").is_set())
    {
        draft.note_setting(
            "s2s.policy",
            Label::MoreOpen,
            "dialback is accepted, although `verify_mode` defaults to \"peer\"; \"verified\" requires certificates",
        );
    }
}

fn convert_policy(s2s: &Node, verifies: bool, draft: &mut Draft) {
    let policy = |node: &Node| match node.text() {
        None | Some("allow") if verifies => "verified",
        None | Some("allow") => "dialback",
        Some(_) => "refuse",
    };
    let exceptions: Vec<_> = s2s
        .get("host_policy")
        .items()
        .iter()
        .filter_map(|entry| Some((entry.get("host").text()?, policy(entry.get("policy")))))
        .collect();
    draft.federation(policy(s2s.get("default_policy")), &exceptions);
}

/// A private CA limits federation to the holders of its certificates, so no other can replace it.
fn convert_ca(host: &Host<'_>, verifiers: &[&Node], draft: &mut Draft) {
    let mut chosen = None;
    let files = verifiers.iter().map(|tls| tls.get("cacertfile"));
    for file in files.filter(|file| file.is_set()) {
        match host.path(file) {
            Some(path) if chosen.as_ref().is_none_or(|first| *first == path) => chosen = Some(path),
            _ if !draft.is_federated() => draft.note(
                file,
                Label::NotUsed,
                "set `s2s.ca` if you enable federation",
            ),
            Some(_) => draft.refuse(
                file,
                "Meerkat has one CA file for federation: \
                 name the same in all `tls` sections for s2s",
            ),
            None => draft.refuse(
                file,
                "the file does not exist: give its absolute path, \
                 or that of the system's CA bundle",
            ),
        }
    }
    draft.set_some("s2s.ca", chosen.map(|path| path.display().to_string()));
}

fn check_routing(modules: &Node, draft: &mut Draft) {
    if modules.is_set() && !modules.texts().contains(&"ejabberd_s2s") && draft.is_federated() {
        draft.refuse(
            modules,
            "Meerkat has no routing modules: to keep federation disabled, \
             set `s2s.default_policy` to \"deny\" and remove `s2s.host_policy`",
        );
    } else {
        draft.note(modules, Label::Unknown, "Meerkat has no routing modules");
    }
}
