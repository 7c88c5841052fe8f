//! The modules against spam.

use super::{Host, pairs};
use crate::draft::{Draft, Entry};
use crate::note::Label;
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
    let counter = host.module("mod_pres_counter");
    if counter.is_set() {
        let count = counter.get("count").integer().unwrap_or(5);
        let seconds = counter.get("interval").seconds().unwrap_or(60).max(1);
        draft.set(
            "modules.spam.first_contacts_per_hour",
            count.saturating_mul(3600) / seconds,
        );
        draft.note(
            counter,
            Label::MoreOpen,
            "`modules.spam.first_contacts_per_hour` limits only the users of other servers",
        );
    }
}

fn convert_strangers(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_block_strangers");
    let is_off = |option| module.get(option).boolean() == Some(false);
    if is_off("drop") {
        draft.note(
            module,
            Label::Lost,
            "messages from strangers are not logged",
        );
    } else if is_off("allow_local_users") {
        draft.limit_to_contacts(module);
    } else if module.is_set() {
        draft.set("modules.spam.strangers", "refuse");
        let label = if module.get("captcha").flag() {
            Label::MoreOpen
        } else {
            Label::Changed
        };
        draft.note(
            module,
            label,
            "only strangers on other servers are refused, and their subscription requests pass",
        );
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
        draft.refuse_rule(
            urls,
            "list of blocked URLs",
            "accept these messages, or to check them with `modules.filter`",
        );
    }
    draft.note(
        module.get("whitelist_domains_file"),
        Label::ActionNeeded,
        "exempt each of its domains with `meerkatctl spam allow`",
    );
    draft.note(
        module.get("access_spam"),
        Label::Changed,
        "the lists protect all accounts",
    );
}
