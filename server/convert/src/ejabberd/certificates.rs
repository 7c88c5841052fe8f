//! `certfiles` and `acme`.

use std::path::{Path, PathBuf};

use crate::draft::Draft;
use crate::files::{expand, read_text};
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(root: &Node, directory: &Path, draft: &mut Draft) {
    let mut certificates = Vec::new();
    let mut keys = Vec::new();
    // Versions before 17.11 name a file for each listener.
    let listeners = root
        .get("listen")
        .items()
        .iter()
        .map(|listener| listener.get("certfile"));
    let options = [
        "certfiles",
        "c2s_certfile",
        "s2s_certfile",
        "domain_certfile",
    ]
    .map(|name| root.get(name));
    for node in options.into_iter().chain(listeners).flat_map(Node::items) {
        for (file, text) in read_files(node, directory, draft) {
            let has_certificate = text.contains("CERTIFICATE-----");
            match (has_certificate, text.contains("PRIVATE KEY-----")) {
                (true, true) => draft.certificate(&file, &file),
                (true, false) => certificates.push(file),
                (false, true) => keys.push((file, node)),
                (false, false) => {}
            }
        }
    }
    pair_keys(&keys, &certificates, draft);
    convert_acme(
        root.get("acme"),
        options.iter().any(|files| !files.items().is_empty()),
        draft,
    );
}

/// Returns the path and text of each readable file that matches a pattern.
fn read_files(pattern: &Node, directory: &Path, draft: &mut Draft) -> Vec<(PathBuf, String)> {
    let files = expand(&directory.join(pattern.text().unwrap_or_default())).unwrap_or_default();
    let readable: Vec<_> = files
        .iter()
        .filter_map(|file| Some((file.clone(), read_text(file).ok()?)))
        .collect();
    if readable.len() < files.len().max(1) {
        draft.note(
            pattern,
            Label::ActionNeeded,
            "a file cannot be read; add its certificate to [[tls.certificates]], or enable `tls.acme`",
        );
    }
    readable
}

/// Pairs keys and certificates by conventional file names, where ejabberd compares their content.
fn pair_keys(keys: &[(PathBuf, &Node)], certificates: &[PathBuf], draft: &mut Draft) {
    if let ([(key, _)], [certificate]) = (keys, certificates) {
        return draft.certificate(certificate, key);
    }
    for (key, node) in keys {
        let candidates = [
            key.with_extension("crt"),
            key.with_extension("pem"),
            key.with_file_name("fullchain.pem"),
        ];
        match candidates.iter().find(|file| certificates.contains(file)) {
            Some(certificate) => draft.certificate(certificate, key),
            None => draft.note(
                node,
                Label::ActionNeeded,
                "pair this key with its certificate in [[tls.certificates]]",
            ),
        }
    }
}

/// Leaves ACME disabled, because enabling it accepts the CA's terms.
fn convert_acme(acme: &Node, names_files: bool, draft: &mut Draft) {
    draft.set_some("tls.acme.directory", acme.get("ca_url").text());
    if let Some(contact) = acme.get("contact").items().first() {
        match contact
            .text()
            .filter(|text| draft.accepts("tls.acme.contact", *text))
        {
            Some(address) => draft.set("tls.acme.contact", address),
            None => draft.note(
                contact,
                Label::NotUsed,
                "this is not a public email address; see `tls.acme.contact`",
            ),
        }
    }
    // ejabberd orders certificates for the names that no file covers, including those of services.
    // Without this section, the check of the result reports a domain that has none.
    let is_intended = acme.is_set() || (!names_files && draft.list("tls.certificates").is_empty());
    if acme.get("auto").boolean().unwrap_or(true) && is_intended {
        draft.note_setting(
            "tls.acme.enabled",
            Label::ActionNeeded,
            "enable it if ejabberd ordered certificates, as it did for each name that `certfiles` \
             does not cover",
        );
    }
}
