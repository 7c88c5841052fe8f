//! Ports, certificates and rate limits.

use std::path::Path;

use super::Host;
use crate::draft::{Draft, Entry, MIN_BURST_BYTES};
use crate::files::expand;
use crate::note::Label;

const HTTP_MODULES: [&str; 6] = [
    "http",
    "bosh",
    "websocket",
    "conversejs",
    "http_file_share",
    "http_upload",
];

/// Prosody's service, its default port, and our listener with its TLS mode.
const SERVICES: [(&str, Option<i64>, &str, Option<&str>); 8] = [
    ("c2s", Some(5222), "c2s", Some("starttls")),
    ("c2s_direct_tls", None, "c2s", Some("direct")),
    ("legacy_ssl", None, "c2s", Some("direct")),
    ("s2s", Some(5269), "s2s", Some("starttls")),
    ("s2s_direct_tls", None, "s2s", Some("direct")),
    ("component", Some(5347), "component", None),
    ("http", Some(5280), "http", Some("none")),
    ("https", Some(5281), "http", Some("direct")),
];

/// The entries of `limits`, with our section and the default of `mod_limits` in bytes per second.
const RATES: [(&str, &str, i64); 2] = [("c2s", "limits", 10 << 10), ("s2sin", "s2s", 30 << 10)];
const BURST_SECONDS: i64 = 2;

/// `all` has the hosts and the components.
pub(super) fn convert(global: &Host<'_>, all: &[Host<'_>], directory: &Path, draft: &mut Draft) {
    let client_certificates = super::auth::convert_client_certificates(all, directory, draft);
    convert_listeners(global, all, client_certificates, draft);
    if global.option("tls_profile").text() == Some("modern") {
        draft.set("tls.min_version", "1.3");
    }
    convert_limits(global, all, draft);
    for host in all.iter().chain([global]) {
        convert_certificates(
            host,
            directory,
            client_certificates == Some("required"),
            draft,
        );
    }
    if all.iter().any(|host| host.has("http_openmetrics")) {
        draft.push("listen.metrics", Entry::default().with("ip", "127.0.0.1"));
        draft.note_setting(
            "listen.metrics",
            Label::Changed,
            "Meerkat has its own metrics, on port 9100",
        );
    }
}

fn convert_listeners(
    global: &Host<'_>,
    all: &[Host<'_>],
    client_certificates: Option<&str>,
    draft: &mut Draft,
) {
    let hosts = || all.iter().filter(|host| !host.is_component());
    let is_tls_optional = client_certificates.is_none()
        && hosts().all(|host| {
            host.option("c2s_require_encryption")
                .or(host.option("require_encryption"))
                .boolean()
                == Some(false)
        });
    for host in hosts().filter(|_| !is_tls_optional) {
        let option = host.option("c2s_require_encryption");
        if option.boolean() == Some(false) {
            draft.note(
                option,
                Label::Stricter,
                &format!("{} requires TLS, like the other domains", host.name()),
            );
        }
    }
    let is_behind_proxy = hosts().any(|host| {
        host.option("consider_bosh_secure").flag()
            || host.option("consider_websocket_secure").flag()
    });
    draft.set(
        "modules.websocket.require_tls",
        !is_tls_optional && !is_behind_proxy,
    );
    for module in ["bosh", "websocket"] {
        let option = format!("consider_{module}_secure");
        let required_tls = |host: &Host<'_>| host.has(module) && !host.option(&option).flag();
        if is_behind_proxy && !is_tls_optional && hosts().any(required_tls) {
            let message = format!(
                "`{module}` also accepts SCRAM logins without TLS, because this key applies to BOSH and WebSocket on all domains"
            );
            draft.note_setting("modules.websocket.require_tls", Label::MoreOpen, &message);
        }
    }
    for (service, default_port, kind, mut tls) in SERVICES {
        let is_used = match kind {
            "component" => all.iter().any(|host| host.has("component")),
            "http" => all.iter().any(|host| host.has_any(&HTTP_MODULES)),
            _ => hosts().any(|host| !host.disables(kind)),
        };
        if service == "c2s" && is_tls_optional {
            tls = Some("starttls-optional");
        }
        let proxies = (kind == "http").then(|| {
            global
                .option("trusted_proxies")
                .texts_or(&["127.0.0.1", "::1"])
        });
        let entry = Entry::default()
            .with_some("tls", tls)
            .with_some(
                "client_certificates",
                client_certificates.filter(|_| kind == "c2s"),
            )
            .with_some("trusted_proxies", proxies);
        for (ip, port) in addresses(global, service, default_port)
            .into_iter()
            .filter(|_| is_used)
        {
            draft.push(
                &format!("listen.{kind}"),
                entry.clone().with("ip", ip).with("port", port),
            );
        }
    }
}

pub(super) fn addresses<'a>(
    global: &Host<'a>,
    service: &str,
    default_port: Option<i64>,
) -> Vec<(&'a str, i64)> {
    let option = |name: &str| global.option(&format!("{name}s")).or(global.option(name));
    let has_ipv6 = global.option("use_ipv6").boolean().unwrap_or(true);
    let (shared, default) = match service {
        "component" | "http" => ("local_interface", "127.0.0.1"),
        _ => ("interface", if has_ipv6 { "::" } else { "*" }),
    };
    let mut interfaces = option(&format!("{service}_interface"))
        .or(option(shared))
        .texts_or(&[default]);
    // In Meerkat, "::" includes IPv4.
    if interfaces.contains(&"::") {
        interfaces = vec!["::"];
    }
    let listed = option(&format!("{service}_port"));
    let ports = listed.items().iter().filter_map(|port| port.integer());
    let mut addresses = Vec::new();
    for port in ports.chain(default_port.filter(|_| !listed.is_set())) {
        addresses.extend(interfaces.iter().map(|interface| match *interface {
            "*" => ("0.0.0.0", port),
            "localhost" => ("127.0.0.1", port),
            ip => (ip, port),
        }));
    }
    addresses
}

fn convert_limits(global: &Host<'_>, all: &[Host<'_>], draft: &mut Draft) {
    draft.set_some(
        "limits.stanza_bytes",
        global.option("c2s_stanza_size_limit").integer(),
    );
    draft.set_some(
        "s2s.stanza_bytes",
        global.option("s2s_stanza_size_limit").integer(),
    );
    draft.set_some(
        "limits.unauthenticated_seconds",
        global.option("c2s_timeout").period(),
    );
    // The module is global, wherever it is loaded.
    if all.iter().filter(|host| host.has("limits")).count() == 0 {
        return draft.ignore(global.option("limits"));
    }
    for (theirs, ours, default) in RATES {
        let limit = global.option("limits").child(theirs);
        let own_rate = limit.get("rate").parse(parse_rate);
        if let Some(rate) = own_rate.or((!limit.is_set()).then_some(default)) {
            // Prosody ignores a burst that is not a time.
            limit.get("burst").consume();
            let burst = match limit.get("burst").period() {
                Some(seconds) => seconds.saturating_mul(rate),
                None => rate.saturating_mul(BURST_SECONDS).max(MIN_BURST_BYTES),
            };
            draft.set(&format!("{ours}.bytes_per_second"), rate);
            draft.set(&format!("{ours}.burst_bytes"), burst);
        }
    }
}

/// Parses a rate such as "10kb/s" into bytes per second.
fn parse_rate(text: &str) -> Option<i64> {
    let (count, unit) = text.split_at(text.find(|char: char| !char.is_ascii_digit())?);
    let exponent = "bkmgt".find(unit.trim().chars().next()?.to_ascii_lowercase())?;
    count
        .parse::<i64>()
        .ok()?
        .checked_mul(1000_i64.pow(exponent as u32))
}

fn convert_certificates(
    host: &Host<'_>,
    directory: &Path,
    requires_certificates: bool,
    draft: &mut Draft,
) {
    for ssl in [
        "ssl",
        "c2s_ssl",
        "c2s_direct_tls_ssl",
        "legacy_ssl_ssl",
        "s2s_ssl",
        "s2s_direct_tls_ssl",
        "https_ssl",
    ]
    .map(|name| host.option(name))
    .into_iter()
    // A table can have settings for each port.
    .flat_map(|ssl| {
        ssl.children()
            .iter()
            .filter(|port| port.name.parse::<u16>().is_ok())
            .chain([ssl])
    }) {
        if let (Some(certificate), Some(key)) =
            (ssl.get("certificate").text(), ssl.get("key").text())
        {
            draft.certificate(&directory.join(certificate), &directory.join(key));
        }
        if ssl
            .get("protocol")
            .text()
            .is_some_and(|name| name.starts_with("tlsv1_3"))
        {
            draft.set("tls.min_version", "1.3");
        }
        if ssl.get("verify").texts().contains(&"fail_if_no_peer_cert") && !requires_certificates {
            draft.refuse_rule(
                ssl.get("verify"),
                "login with both a certificate and a password",
                "accept passwords alone, or set `authentication = \"ccert\"` on all hosts",
            );
        }
    }
    let folder = directory.join(host.option("certificates").text().unwrap_or("certs"));
    if let [Some(certificate), Some(key)] = ["https_certificate", "https_key"]
        .map(|name| Some(directory.join(host.option(name).text()?)))
        && certificate.exists()
        && key.exists()
    {
        draft.certificate(&certificate, &key);
    }
    let mut files: Vec<_> = ["certificate", "https_certificate"]
        .into_iter()
        .filter_map(|name| Some(directory.join(host.option(name).text()?)))
        .collect();
    // The global section finds the certificates whose files are not named after a host.
    let name = if host.own.is_set() { host.name() } else { "*" };
    for pattern in [format!("{name}.crt"), format!("{name}/fullchain.pem")] {
        match expand(&folder.join(pattern)) {
            Ok(found) => files.extend(found),
            Err(error) => {
                draft.note_setting("tls.certificates", Label::ActionNeeded, &error.to_string())
            }
        }
    }
    for file in files {
        let key = if file.ends_with("fullchain.pem") {
            file.with_file_name("privkey.pem")
        } else {
            file.with_extension("key")
        };
        if file.exists() && key.exists() {
            draft.certificate(&file, &key);
        }
    }
}
