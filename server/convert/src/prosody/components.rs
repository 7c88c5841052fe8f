//! The `Component` sections.

use super::Host;
use crate::draft::{Draft, Entry};
use crate::tree::Node;

/// Takes the `VirtualHost` and its component.
type Converter = fn(&Host<'_>, &Host<'_>, &mut Draft);

const SERVICES: [(&[&str], &str, Converter); 4] = [
    (&["muc"], "muc", convert_muc),
    (&["pubsub"], "pubsub", convert_pubsub),
    (
        &["http_file_share", "http_upload"],
        "upload",
        convert_upload,
    ),
    (&["proxy65"], "proxy", convert_proxy),
];

/// Converts the components that are not one of `SERVICES`.
pub(super) fn convert_external(components: &[Host<'_>], draft: &mut Draft) {
    for component in components {
        if component.has("component") {
            let replaces =
                component.option("component_conflict_resolve").text() == Some("kick_old");
            let entry = Entry::default()
                .with("name", component.name())
                .with_some("secret", component.option("component_secret").text())
                .with("several", if replaces { "replace" } else { "standby" });
            draft.push("component", entry);
        } else if !SERVICES
            .iter()
            .any(|(modules, ..)| component.has_any(modules))
        {
            draft.note(
                component.own,
                "lost: this kind of component is not supported",
            );
        }
    }
}

/// Converts the services of one host. A component without a parent domain belongs to the first.
pub(super) fn convert_services(
    host: &Host<'_>,
    components: &[Host<'_>],
    domains: &[&str],
    draft: &mut Draft,
) {
    let is_own = |component: &&Host<'_>| {
        let parents = domains
            .iter()
            .filter(|domain| component.name().ends_with(&format!(".{domain}")));
        parents
            .max_by_key(|domain| domain.len())
            .or(domains.first())
            == Some(&host.name())
    };
    for (modules, ours, convert) in SERVICES {
        let mut services = components
            .iter()
            .filter(is_own)
            .filter(|component| component.has_any(modules));
        let service = services.next();
        draft.enable(ours, service.is_some() | host.has_any(modules));
        if let Some(service) = service {
            draft.service_domain(ours, service.name(), host.name());
            convert(host, service, draft);
        } else if host.has_any(modules) {
            convert(host, host, draft);
        }
        for other in services {
            draft.note(
                other.own,
                "lost: a domain has only one service of this kind",
            );
        }
    }
}

fn convert_muc(host: &Host<'_>, muc: &Host<'_>, draft: &mut Draft) {
    let creation = muc.option("restrict_room_creation");
    let is_restricted = !matches!(creation.text(), None | Some("false" | "local"));
    if is_restricted {
        draft.restrict_creation("muc");
    }
    for name in ["muc_room_allow_public", "muc_room_allow_persistent"] {
        let option = muc.option(name);
        match option.boolean() {
            Some(false) if is_restricted => draft.note(
                option,
                "changed: the owners whom an admin appoints can also choose this",
            ),
            Some(false) => draft.refuse_rule(option, "let room owners choose"),
            _ => {}
        }
    }
    if muc.has("muc_rtbl") {
        let node = muc
            .option("muc_rtbl_node")
            .text()
            .unwrap_or("muc_bans_sha256");
        match muc.option("muc_rtbl_jid").text() {
            Some(service) => draft.block_list(service, node),
            None => draft.refuse(
                muc.module_entry("muc_rtbl"),
                "this module needs muc_rtbl_jid",
            ),
        }
    }
    muc.has_any(&["vcard", "vcard_muc", "muc_moderation"]);
    draft.closed_room_default(muc.option("muc_room_default_members_only"));
    draft.closed_room_default(muc.option("muc_room_default_moderated"));
    draft.set(
        "modules.muc.public",
        muc.option("muc_room_default_public").flag(),
    );
    draft.set(
        "modules.muc.persistent",
        muc.option("muc_room_default_persistent").flag(),
    );
    draft.set(
        "modules.muc.lock_new_rooms",
        muc.option("muc_room_locking").boolean().unwrap_or(true),
    );
    draft.set_some(
        "modules.muc.history",
        muc.option("muc_room_default_history_length").integer(),
    );
    let by_default = muc.option("muc_log_by_default").boolean().unwrap_or(true);
    let all_rooms = muc.option("muc_log_all_rooms");
    if all_rooms.flag() {
        draft.note(
            all_rooms,
            "changed: the archiving setting of each room applies",
        );
    }
    draft.set(
        "modules.muc.archive",
        muc.has("muc_mam") && (by_default || all_rooms.flag()),
    );
    if muc.has("muc_mam") {
        convert_room_archive(host, muc.retention_days("muc_log_expires_after"), draft);
    }
}

fn convert_room_archive(host: &Host<'_>, mut days: i64, draft: &mut Draft) {
    const KEY: &str = "modules.mam.retention_days";
    if host.has("mam") {
        let account_days = host.retention_days("archive_expires_after");
        if account_days != days {
            draft.note_setting(
                KEY,
                "changed: accounts and rooms share the longer of their retention periods",
            );
        }
        days = days.max(account_days);
    } else {
        draft.enable("mam", true);
        draft.set("modules.mam.default", "never");
    }
    draft.optional_limit(KEY, days);
}

/// Prosody lets only administrators create nodes.
fn convert_pubsub(_: &Host<'_>, _: &Host<'_>, draft: &mut Draft) {
    draft.restrict_creation("pubsub");
}

fn convert_upload(host: &Host<'_>, upload: &Host<'_>, draft: &mut Draft) {
    let (name, size, days) = if upload.has("http_file_share") {
        let size = upload
            .option("http_file_share_size_limit")
            .integer()
            .unwrap_or(10 << 20);
        let quota = upload.option("http_file_share_daily_quota").integer();
        draft.set(
            "modules.upload.bytes_per_day",
            quota.unwrap_or(size.saturating_mul(10)),
        );
        (
            "file_share",
            size,
            upload.retention_days("http_file_share_expires_after"),
        )
    } else {
        let expiry = "http_upload_expire_after";
        let days = if upload.option(expiry).is_set() {
            upload.retention_days(expiry)
        } else {
            i64::MAX
        };
        (
            "upload",
            upload
                .option("http_upload_file_size_limit")
                .integer()
                .unwrap_or(1 << 20),
            days,
        )
    };
    draft.set("modules.upload.max_file_bytes", size);
    draft.optional_limit("modules.upload.expire_after_days", days);
    require_whole_domain(host, upload, "http_file_share_access", draft);
    let types = upload.option("http_file_share_allowed_file_types");
    if !types.texts().is_empty() {
        draft.refuse_rule(types, "allow files of all types");
    }
    let path = upload
        .option("http_paths")
        .child(name)
        .text()
        .unwrap_or(name);
    draft.push(
        "modules.upload.former_paths",
        format!(
            "/{}",
            path.trim_matches('/').replace("$host", upload.name())
        ),
    );
    let port = upload
        .option("https_ports")
        .texts_or(&["5281"])
        .first()
        .copied();
    let http_host = upload.option("http_host").text().unwrap_or(upload.name());
    let external = upload
        .option("http_external_url")
        .text()
        .map(|url| url.trim_end_matches('/').to_owned());
    draft.set_some(
        "modules.upload.base_url",
        external.or(port.map(|port| format!("https://{http_host}:{port}"))),
    );
}

fn convert_proxy(host: &Host<'_>, proxy: &Host<'_>, draft: &mut Draft) {
    require_whole_domain(host, proxy, "proxy65_acl", draft);
    let first = |name| proxy.option(name).items().first();
    draft.set(
        "modules.proxy.port",
        first("proxy65_ports")
            .and_then(Node::integer)
            .unwrap_or(5000),
    );
    let interface = first("proxy65_interfaces")
        .or(first("interfaces"))
        .and_then(Node::text);
    draft.set_some(
        "modules.proxy.ip",
        interface.filter(|interface| *interface != "*"),
    );
    draft.set(
        "modules.proxy.host",
        proxy
            .option("proxy65_address")
            .text()
            .unwrap_or(proxy.name()),
    );
    draft.note(
        proxy.option("proxy65_open_access"),
        "stricter: only local accounts can use the proxy",
    );
}

fn require_whole_domain(host: &Host<'_>, service: &Host<'_>, option: &str, draft: &mut Draft) {
    let node = service.option(option);
    if node.texts().contains(&host.name()) {
        draft.note(
            node,
            "changed: the accounts of all served domains can use this service, and no others",
        );
    } else if !node.texts().is_empty() {
        draft.refuse_rule(node, "let all accounts use this service");
    }
}
