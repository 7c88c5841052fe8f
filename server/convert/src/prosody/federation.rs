//! The options that decide which servers can federate.

use super::Host;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, hosts: &[Host<'_>], draft: &mut Draft) {
    let weak = if host.has("dialback") {
        "dialback"
    } else {
        "verified"
    };
    // Prosody reads only the global options for certificates. Those of a host were meant to
    // apply, so they count where they restrict more.
    let is_secure = |section: &Node| section.child("s2s_secure_auth").flag();
    let verifies = is_secure(host.root) | hosts.iter().all(|host| is_secure(host.own));
    let mut default = if verifies { "verified" } else { weak };
    draft.ignore(host.own.child("s2s_insecure_domains"));
    draft.ignore(host.own.child("s2s_timeout"));
    if !verifies || is_secure(host.root) {
        draft.ignore(host.own.child("s2s_secure_auth"));
    }
    let denied = domain_names(host.joined_list("s2s_blacklist"), draft);
    let secure = domain_names(host.joined_list("s2s_secure_domains"), draft);
    let insecure = domain_names(host.root.child("s2s_insecure_domains").items(), draft);
    let allowed = domain_names(host.joined_list("s2s_whitelist"), draft);
    let has_denials = host.has("s2s_blacklist");
    let mut exceptions: Vec<_> = with_policy(&denied, "refuse")
        .filter(|_| has_denials)
        .chain(with_policy(&secure, "verified"))
        .chain(with_policy(&insecure, weak))
        .collect();
    if host.has("s2s_whitelist") {
        exceptions.retain(|(domain, _)| allowed.contains(domain));
        exceptions.extend(with_policy(&allowed, default));
        default = "refuse";
    }
    if host.federation_ban().is_some() {
        exceptions.clear();
        default = "refuse";
    }
    if host.decides_federation(hosts) {
        draft.federation(default, &exceptions);
    }
    // Prosody adds `cafile` to the CAs in `capath`, while `s2s.ca` replaces the system's.
    for option in ["ssl", "s2s_ssl"] {
        for key in ["cafile", "capath"] {
            draft.note(
                host.option(option).get(key),
                Label::ActionNeeded,
                "put all CAs that federation needs in one file, and set `s2s.ca`",
            );
        }
    }
    draft.set_some("s2s.dane", host.option("use_dane").boolean());
    draft.set_some(
        "s2s.connect_seconds",
        host.root.child("s2s_timeout").period(),
    );
}

/// Prosody compares whole names, so a wildcard matches nothing there.
fn domain_names<'a>(
    entries: impl IntoIterator<Item = &'a Node>,
    draft: &mut Draft,
) -> Vec<&'a str> {
    let mut names = Vec::new();
    for entry in entries {
        match entry.text() {
            Some(name) if name.contains('*') => draft.note(
                entry,
                Label::Changed,
                "left out, because Prosody has no wildcards here; `s2s.remote` has them",
            ),
            name => names.extend(name),
        }
    }
    names
}

fn with_policy<'a>(
    domains: &[&'a str],
    policy: &'a str,
) -> impl Iterator<Item = (&'a str, &'a str)> {
    domains.iter().map(move |domain| (*domain, policy))
}
