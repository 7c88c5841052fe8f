//! The services of a host: MUC, PubSub, uploads and the proxy.

use super::Host;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::{ABSENT, Node};

/// Takes the `VirtualHost` and its component.
type Converter = fn(&Host<'_>, &Host<'_>, &mut Draft);

const SERVICES: [(&[&str], &str, Converter); 4] = [
    (&["muc"], "muc", super::rooms::convert),
    (&["pubsub"], "pubsub", convert_pubsub),
    (
        &["http_file_share", "http_upload", "http_upload_external"],
        "upload",
        convert_upload,
    ),
    (&["proxy65"], "proxy", convert_proxy),
];

pub(super) fn is_service(component: &Host<'_>) -> bool {
    !component.has("component")
        && SERVICES
            .iter()
            .any(|(modules, ..)| component.has_any(modules))
}

/// Returns the host to which a component belongs. One without a parent domain belongs to the first.
pub(super) fn parent<'a>(component: &Host<'a>, domains: &[&'a str]) -> &'a str {
    let named = component
        .option("parent_host")
        .text()
        .filter(|name| domains.contains(name));
    let above = domains
        .iter()
        .copied()
        .filter(|domain| component.name().ends_with(&format!(".{domain}")));
    named
        .or(above.max_by_key(|domain| domain.len()))
        .unwrap_or(domains[0])
}

/// Converts the services of one host. `components` has each with its parent.
pub(super) fn convert_services(
    host: &Host<'_>,
    components: &[(&str, Host<'_>)],
    draft: &mut Draft,
) {
    for (modules, ours, convert) in SERVICES {
        let mut services = components
            .iter()
            .filter(|(parent, component)| *parent == host.name() && component.has_any(modules))
            .map(|(_, component)| component);
        let service = services.next();
        draft.enable(ours, service.is_some() | host.has_any(modules));
        if let Some(service) = service {
            draft.service_domain(ours, service.name(), host.name(), service.own);
            draft.set_some(
                &format!("modules.{ours}.name"),
                service.own.get("name").scalar(),
            );
            draft.unevaluated(service.own.get("name"), &format!("modules.{ours}.name"));
            service.own.get("name").consume();
            note_listing(host, service, ours, draft);
            convert(host, service, draft);
        } else if host.has_any(modules) {
            convert_on_host(host, modules[0], ours, draft);
            convert(host, host, draft);
        }
        for other in services {
            draft.note(
                other.own,
                Label::ActionNeeded, "this service is left out, because a domain has one of each kind; give it a VirtualHost of its own",
            );
        }
    }
}

/// Prosody lists only the components directly below a host, unless an option adds others.
fn note_listing(host: &Host<'_>, service: &Host<'_>, ours: &str, draft: &mut Draft) {
    fn mentions(node: &Node, name: &str) -> bool {
        node.scalar() == Some(name) || node.children().iter().any(|item| mentions(item, name))
    }
    let above = service.name().split_once('.').map(|(_, domain)| domain);
    let mut options = [host.root, host.own].into_iter().flat_map(Node::children);
    let was_listed = above == Some(host.name())
        || options.any(|option| option.name == "disco_items" && mentions(option, service.name()));
    if !was_listed {
        let message = format!(
            "service discovery on {} now lists {}",
            host.name(),
            service.name()
        );
        draft.note_setting(
            &format!("modules.{ours}.domain"),
            Label::LessPrivate,
            &message,
        );
    }
}

/// A module on a `VirtualHost` has the host's own address, which Meerkat's services cannot share.
/// Clients discover uploads and the proxy, but they store the addresses of nodes and rooms.
fn convert_on_host(host: &Host<'_>, theirs: &str, ours: &str, draft: &mut Draft) {
    let prefix = if ours == "muc" { "conference" } else { ours };
    draft.set(
        &format!("modules.{ours}.domain"),
        format!("{prefix}.@HOST@"),
    );
    if matches!(ours, "muc" | "pubsub") {
        let message = format!(
            "the service moves from {0} to {prefix}.{0}; change the address in its clients",
            host.name()
        );
        draft.note(host.module_entry(theirs), Label::ActionNeeded, &message);
    }
}

/// Meerkat replaces the external service, whose expiry is not known.
fn convert_external_upload(host: &Host<'_>, upload: &Host<'_>, draft: &mut Draft) {
    let size = upload
        .option("http_upload_external_file_size_limit")
        .integer();
    draft.set("modules.upload.max_file_bytes", size.unwrap_or(100 << 20));
    if !upload
        .option("http_upload_external_access")
        .texts_or(&[host.name()])
        .contains(&host.name())
    {
        draft.enable("upload", false);
    }
    draft.note_setting(
        "modules.upload",
        Label::ActionNeeded,
        "Meerkat stores new files itself, in place of `http_upload_external`, so clients must reach \
         `listen.http`: check `base_url` and `expire_after_days`, and keep the old service for existing links",
    );
}

/// Prosody lets only administrators create nodes.
fn convert_pubsub(_: &Host<'_>, pubsub: &Host<'_>, draft: &mut Draft) {
    let option = pubsub.option("expose_publisher");
    draft.publishers(option, option.scalar() == Some("true"));
    draft.restrict_creation("pubsub");
}

fn convert_upload(host: &Host<'_>, upload: &Host<'_>, draft: &mut Draft) {
    if !upload.has_any(&["http_file_share", "http_upload"]) {
        return convert_external_upload(host, upload, draft);
    }
    let (name, size, days) = if upload.has("http_file_share") {
        if let Some(total) = upload.option("http_file_share_global_quota").integer() {
            draft.optional_limit("modules.upload.total_bytes", total);
        }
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
    let types = upload
        .option("http_file_share_allowed_file_types")
        .or(upload.option("http_upload_allowed_file_types"));
    if !types.texts().is_empty() {
        draft.refuse_rule(
            types,
            "list of allowed file types",
            "allow files of all types",
        );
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
    let Some(&(ip, port)) = super::network::addresses(proxy, "proxy65", Some(5000)).first() else {
        return draft.set("modules.proxy.enabled", false);
    };
    // Prosody reads only the global interfaces, so those of a component must not widen them.
    let global = Host {
        own: &ABSENT,
        ..*proxy
    };
    let mut bound = super::network::addresses(&global, "proxy65", Some(port)).into_iter();
    let narrow = bound
        .next()
        .filter(|(ip, _)| !matches!(*ip, "::" | "0.0.0.0"));
    draft.set("modules.proxy.ip", narrow.map_or(ip, |(ip, _)| ip));
    draft.set("modules.proxy.port", port);
    draft.set(
        "modules.proxy.host",
        proxy
            .option("proxy65_address")
            .text()
            .unwrap_or(proxy.name()),
    );
    draft.note(
        proxy.option("proxy65_open_access"),
        Label::Stricter,
        "only local accounts can use the proxy",
    );
}

pub(super) fn require_whole_domain(
    host: &Host<'_>,
    service: &Host<'_>,
    option: &str,
    draft: &mut Draft,
) {
    let node = service.option(option);
    let allowed = node.texts();
    let mut others = draft.texts("general.hosts");
    others.retain(|domain| !allowed.contains(&domain.as_str()));
    if allowed.is_empty() {
        return;
    }
    if !allowed.contains(&host.name()) {
        draft.refuse_rule(
            node,
            "list of the accounts that may use a service",
            if option == "http_file_share_access" {
                "allow all accounts, as Prosody 13 does with this option"
            } else {
                "allow all accounts"
            },
        );
    } else if !others.is_empty() {
        draft.note(
            node,
            Label::MoreOpen,
            &format!(
                "the accounts of {} also get this service",
                others.join(", ")
            ),
        );
    } else if allowed.iter().any(|jid| !jid.ends_with(host.name())) {
        draft.note(
            node,
            Label::Stricter,
            "users of other servers cannot use this service",
        );
    }
}
