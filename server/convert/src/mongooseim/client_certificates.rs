//! Client certificates on `[[listen.c2s]]`, and SASL EXTERNAL.

use super::Host;
use super::listeners::{requires_certificate, verifies_peers};
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

/// Returns the listener's `client_certificates`.
pub(super) fn convert(
    global: &Host<'_>,
    hosts: &[Host<'_>],
    tls: &Node,
    draft: &mut Draft,
) -> Option<&'static str> {
    let is_required = requires_certificate(tls);
    if !verifies_peers(tls) {
        return None;
    }
    // Without SASL EXTERNAL, a certificate must not become a login.
    let logs_in = hosts.iter().all(offers_external);
    let ca = tls.get("cacertfile");
    let lists = tls.get("crl_files").items();
    let fits = |name, node| {
        global
            .path(node)
            .is_some_and(|file| file.exists() && draft.can_share_certificate_file(name, &file))
    };
    let is_usable = is_required
        || (fits("ca", ca) && lists.len() < 2 && lists.iter().all(|list| fits("crl", list)));
    let Some(file) = global.path(ca).filter(|_| logs_in && is_usable) else {
        let key = tls.get("verify_mode").or(tls);
        if is_required && logs_in {
            draft.refuse(key, "Meerkat does not trust the system's CAs for client certificates: give the absolute path of `cacertfile`");
        } else if is_required {
            draft.refuse(
                key,
                "Meerkat cannot require client certificates in addition to passwords: add \"external\" to all \
                 `auth.sasl_mechanisms`, and `auth.pki`, to accept certificates alone, or set `verify_mode` to \"none\"",
            );
        } else if hosts.iter().any(offers_external) {
            draft.note(key, Label::ActionNeeded, "set `client_certificates` here, and one `ca` and `crl` for all in [auth.certificates]");
        }
        return None;
    };
    draft.client_certificate_file("ca", &file, ca);
    for list in lists {
        match global.path(list) {
            Some(file) => draft.client_certificate_file("crl", &file, list),
            None => draft.refuse(list, "the file does not exist: give its absolute path"),
        }
    }
    if tls.get("verify_mode").text() == Some("selfsigned_peer") {
        draft.note(
            tls.get("verify_mode"),
            Label::ActionNeeded,
            "self-signed certificates are refused; issue them with the CA",
        );
    }
    if is_required && hosts.iter().any(|host| mechanisms(host).len() > 1) {
        draft.note(ca, Label::Stricter, "this listener accepts no passwords");
    }
    convert_identity(hosts, draft);
    Some(if is_required { "required" } else { "optional" })
}

fn mechanisms<'a>(host: &Host<'a>) -> Vec<&'a str> {
    host.section("auth").get("sasl_mechanisms").texts()
}

/// With the other backends, MongooseIM does not offer the mechanism, or asks a service.
fn offers_external(host: &Host<'_>) -> bool {
    let methods = super::auth::method_names(host.section("auth"));
    mechanisms(host).contains(&"external")
        && (methods.contains(&"pki") || methods.contains(&"ldap"))
}

/// A field names the account only if it did so on all domains.
fn convert_identity(hosts: &[Host<'_>], draft: &mut Draft) {
    let is_common = |name: &str| {
        hosts.iter().map(|host| host.section("auth")).all(|auth| {
            let is_rewritten =
                name == "common_name" && auth.get("sasl_external_common_name").is_set();
            auth.get("sasl_external")
                .texts_or(&["standard"])
                .contains(&name)
                && !is_rewritten
        })
    };
    let fields = [("standard", "xmpp_addr"), ("common_name", "common_name")];
    let (kept, ours): (Vec<_>, Vec<_>) = fields
        .into_iter()
        .filter(|(theirs, _)| is_common(theirs))
        .unzip();
    ours.into_iter()
        .for_each(|field| draft.push("auth.certificates.identity", field));
    for option in hosts
        .iter()
        .map(|host| host.section("auth").get("sasl_external"))
    {
        if option.texts().iter().any(|name| !kept.contains(name)) {
            draft.note(
                option,
                Label::ActionNeeded,
                "choose the fields that name the account in `auth.certificates.identity`",
            );
        }
    }
}
