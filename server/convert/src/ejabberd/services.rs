//! The modules that have domains of their own: MUC, PubSub, uploads and the proxy.

use super::{Host, pairs};
use crate::access::Audience;
use crate::draft::{DEFAULT_OCCUPANTS, Draft, has_smaller_rooms, split_url};
use crate::note::Label;
use crate::tree::Node;

type Converter = fn(&Host<'_>, &Node, &mut Draft);

/// ejabberd's module, ours, and the default domain.
const SERVICES: [(&str, &str, &str, Converter); 4] = [
    ("mod_muc", "muc", "conference.@HOST@", convert_muc),
    ("mod_pubsub", "pubsub", "pubsub.@HOST@", convert_pubsub),
    ("mod_http_upload", "upload", "upload.@HOST@", convert_upload),
    ("mod_proxy65", "proxy", "proxy.@HOST@", convert_proxy),
];

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    draft.enable(
        "pep",
        host.module("mod_pubsub")
            .get("plugins")
            .texts()
            .contains(&"pep"),
    );
    for (theirs, ours, default, convert) in SERVICES {
        let module = host.module(theirs);
        if draft.enable(ours, module.visit()) {
            let name = own_name(host, theirs);
            draft.service_domain(ours, name.text().unwrap_or(default), host.name, name);
            note_further_names(host, theirs, draft);
            draft.set_some(&format!("modules.{ours}.name"), module.get("name").text());
            convert(host, module, draft);
        }
    }
}

/// Returns the key with the domain's own name for a service: the first below it, or else the first.
fn own_name<'a>(host: &Host<'a>, module: &str) -> &'a Node {
    let module = host.module(module);
    let names = module.get("hosts").items();
    let is_below = |name: &&Node| {
        let parent = name.scalar().and_then(|name| name.split_once('.'));
        parent.is_some_and(|(_, parent)| parent == "@HOST@" || parent == host.name)
    };
    let name = names.iter().find(is_below).or(names.first());
    name.map_or(module.get("host"), |name| {
        name.or_inherited(module.get("host"))
    })
}

/// A service of ejabberd can have several names, each with its own rooms or nodes.
fn note_further_names(host: &Host<'_>, module: &str, draft: &mut Draft) {
    let (label, message) = match module {
        "mod_muc" | "mod_pubsub" => (
            Label::ActionNeeded,
            "this service is left out, with its rooms or nodes, because a domain has one of each \
             kind; add a domain for it, and set its name in [[domain]]",
        ),
        _ => (Label::Changed, "left out; clients discover the other name"),
    };
    let own = own_name(host, module);
    for name in host.module(module).get("hosts").items() {
        let is_fixed = name.scalar().is_some_and(|name| !name.contains("@HOST@"));
        let is_used = std::ptr::eq(name, own)
            || (is_fixed
                && (host.all_domains()).any(|other| std::ptr::eq(own_name(&other, module), name)));
        if !is_used {
            draft.note(name, label, message);
        }
    }
}

fn convert_muc(host: &Host<'_>, module: &Node, draft: &mut Draft) {
    let [access, create, persistent, archive, nicks] = [
        "access",
        "access_create",
        "access_persistent",
        "access_mam",
        "access_register",
    ]
    .map(|name| host.access_rule(module.get(name), "all"));
    access.require_everyone("join rooms", draft);
    create.convert_creation("muc", draft);
    if create.allowed().includes_local() {
        persistent.require_local("create persistent rooms", draft);
        archive.require_local("enable the archives of their rooms", draft);
    } else {
        persistent.compare_with_creation(&create, draft);
        archive.compare_with_creation(&create, draft);
    }
    nicks.require_local("register nicks", draft);
    if nicks.allowed() == Audience::Local && draft.is_federated() {
        draft.note(
            nicks.key,
            Label::MoreOpen,
            "the users of other servers can also register nicks",
        );
    }
    host.access_rule(module.get("access_admin"), "none")
        .convert_room_admins(draft);
    let defaults = module.get("default_room_options");
    draft.set("modules.muc.rooms_per_session", 100);
    draft.room_options(module, defaults);
    if has_smaller_rooms(module, defaults) {
        draft.set("modules.muc.default_occupants", DEFAULT_OCCUPANTS);
    }
    draft.room_name_pattern(module.get("regexp_room_id"));
    draft.room_name_length(module.get("max_room_id"));
    draft.set(
        "modules.muc.archive",
        defaults.get("mam").flag() && draft.is_enabled("mam"),
    );
    draft.set("modules.muc.lock_new_rooms", false);
    draft.set_some(
        "modules.muc.visible_occupants",
        module.get("max_users_presence").integer(),
    );
}

fn convert_pubsub(host: &Host<'_>, module: &Node, draft: &mut Draft) {
    host.access_rule(module.get("access_createnode"), "all")
        .convert_node_creation(module.get("plugins"), draft);
    draft.set_some(
        "modules.pubsub.subscribers",
        module.get("max_subscriptions_node").integer(),
    );
    let item_reply = module.get("default_node_config.itemreply");
    draft.publishers(item_reply, item_reply.text() == Some("publisher"));
    draft.node_types(module.get("plugins"));
    draft.node_defaults(module.get("default_node_config"), "open");
    for node in pairs(module.get("force_node_config")) {
        let is_private_here = matches!(
            node.name.as_str(),
            "storage:bookmarks" | "urn:xmpp:bookmarks:1"
        );
        draft.node_defaults(
            node,
            if is_private_here {
                "whitelist"
            } else {
                "presence"
            },
        );
    }
}

fn convert_upload(host: &Host<'_>, module: &Node, draft: &mut Draft) {
    host.require_local_access(module, "upload files", draft);
    draft.set(
        "modules.upload.max_file_bytes",
        module.get("max_size").integer().unwrap_or(100 << 20),
    );
    draft.note(
        module.get("docroot"),
        Label::NotUsed,
        "give this directory to `meerkatctl import`",
    );
    let quota = host.module("mod_http_upload_quota");
    draft.optional_limit(
        "modules.upload.expire_after_days",
        quota.get("max_days").integer().unwrap_or(i64::MAX),
    );
    for (name, default) in [
        ("access_soft_quota", "soft_upload_quota"),
        ("access_hard_quota", "hard_upload_quota"),
    ] {
        draft.note(
            if quota.is_set() {
                host.shaper_rule(quota.get(name), default).key
            } else {
                quota
            },
            Label::MoreOpen,
            "uploads are limited by `bytes_per_day` and `total_bytes` in [modules.upload]",
        );
    }
    if module.get("external_secret").is_set() {
        ["put_url", "get_url"]
            .into_iter()
            .for_each(|url| draft.ignore(module.get(url)));
        return draft.note(
            module.get("external_secret"),
            Label::ActionNeeded,
            "Meerkat stores and serves new files itself, so clients must reach `listen.http`",
        );
    }
    let listeners = host.listeners("ejabberd_http").into_iter();
    let mut handlers = listeners.flat_map(|listener| pairs(listener.get("request_handlers")));
    if !handlers.any(|handler| handler.scalar() == Some("mod_http_upload")) {
        let message = "every HTTP listener accepts uploads, although none had this module in `request_handlers`";
        draft.note_setting("modules.upload", Label::MoreOpen, message);
    }
    let put_url = module
        .get("put_url")
        .text()
        .unwrap_or("https://@HOST@:5443/upload");
    let get_url = module.get("get_url").text().unwrap_or(put_url);
    let expand = |text: &str| {
        text.replace("@HOST@", host.name)
            .replace("@HOST_URL_ENCODE@", host.name)
    };
    let path = expand(split_url(get_url).1);
    draft.push(
        "modules.upload.former_paths",
        if path.is_empty() { "/" } else { path.as_str() },
    );
    draft.set(
        "modules.upload.base_url",
        split_url(put_url).0.replace("@HOST_URL_ENCODE@", "@HOST@"),
    );
}

fn convert_proxy(host: &Host<'_>, module: &Node, draft: &mut Draft) {
    host.access_rule(module.get("access"), "all")
        .require_local("use the proxy", draft);
    let (rate, _) = super::listeners::shaper(host, module, draft);
    draft.set_some("modules.proxy.bytes_per_second", rate);
    let ip = module.get("ip").text();
    draft.set("modules.proxy.ip", ip.unwrap_or("0.0.0.0"));
    if ip.is_none() {
        let message =
            "the proxy listens on all IPv4 addresses, not only on that of the machine's name";
        draft.note_setting("modules.proxy.ip", Label::Changed, message);
    }
    draft.set_some("modules.proxy.port", module.get("port").integer());
    draft.set_some(
        "modules.proxy.host",
        module
            .get("hostname")
            .text()
            .map(|name| name.replace("@HOST@", host.name)),
    );
    draft.set_some(
        "modules.proxy.streams_per_account",
        module.get("max_connections").integer(),
    );
}
