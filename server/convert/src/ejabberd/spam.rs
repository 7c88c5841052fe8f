//! The modules against spam.

use super::{Host, pairs};
use crate::draft::{Draft, Entry};
use crate::tree::ABSENT;

const PUBLIC_SERVICE: &str = "xmppbl.org";
const HASH_NODE: &str = "muc_bans_sha256";
const DOMAIN_NODE: &str = "spam_source_domains";

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let rooms = host.module("mod_muc_rtbl");
    if rooms.visit() {
        draft.block_list(
            rooms.get("rtbl_server").text().unwrap_or(PUBLIC_SERVICE),
            rooms.get("rtbl_node").text().unwrap_or(HASH_NODE),
        );
    }
    convert_strangers(host, draft);
    convert_antispam(host, draft);
}

fn convert_strangers(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_block_strangers");
    let is_off = |option| module.get(option).boolean() == Some(false);
    if is_off("drop") {
        draft.note(module, "lost: messages from strangers are not logged");
    } else if is_off("allow_local_users") {
        draft.limit_to_contacts(module);
    } else {
        draft.refuse_strangers(module);
    }
}

fn convert_antispam(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_antispam");
    if !module.visit() {
        return;
    }
    for entry in pairs(module.get("rtbl_services")) {
        let (service, nodes) = match entry.name.as_str() {
            "" => (entry.text().unwrap_or_default(), &ABSENT),
            name => (name, entry),
        };
        nodes.visit();
        let node = |key| nodes.get(key).text();
        let domains = node("spam_source_domains_node").or(Some(DOMAIN_NODE));
        for node in [domains, node("muc_bans_node")].into_iter().flatten() {
            if node != "none" {
                draft.block_list(service, node);
            }
        }
    }
    for key in ["spam_domains_file", "spam_jids_file"] {
        if let Some(file) = module.get(key).text().filter(|file| *file != "none") {
            draft.push("modules.spam.list", Entry::default().with("file", file));
        }
    }
    let urls = module.get("spam_urls_file");
    if urls.text().is_some_and(|file| file != "none") {
        draft.refuse_rule(urls, "accept messages with these URLs");
    }
    draft.note(
        module.get("whitelist_domains_file"),
        "changed: exempt each of its domains with `meerkatctl spam allow`",
    );
    draft.note(
        module.get("access_spam"),
        "changed: the lists protect all accounts",
    );
}
