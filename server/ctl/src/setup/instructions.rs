//! The texts that tell the operator what setup has chosen, and what remains to be done.

use meerkat_base::size;
use meerkat_installation::container;
use meerkat_installation::setup::{
    self, Addresses, Audience, Forwarding, HttpsFallback, Options, Plan, Record, WebServer,
};

/// Describes the settings of a new file.
pub(super) fn choices(plan: &Plan) -> String {
    let upload = &plan.config.modules.upload;
    let mut lines = Vec::new();
    if let Some((total, days)) = upload
        .total_bytes
        .at_most()
        .zip(upload.expire_after_days.at_most())
    {
        lines.push(format!(
            "Uploads may use {} in all, and {} per user and day. They are deleted after {days} days",
            size::format(total),
            size::format(upload.bytes_per_day)
        ));
    }
    if plan.audience == Some(Audience::Public) && !plan.config.modules.register.enabled {
        lines.push(
            "Registration needs an invitation. To let anyone register, with a CAPTCHA, uncomment `enabled = true` in \
             [modules.register], and restart the server"
                .to_owned(),
        );
    }
    let site = plan.site_url();
    lines.extend(plan.https_fallback.map(|reason| match reason {
        HttpsFallback::Taken => format!("Another program has port 443, so links begin with {site}"),
        HttpsFallback::NotPermitted => format!(
            "The server is not permitted to listen on port 443 (it lacks CAP_NET_BIND_SERVICE), so links begin with {site}"
        ),
        HttpsFallback::Established => {
            format!("The domain already has accounts, so links still begin with {site}")
        }
    }));
    lines.join("\n")
}

/// Names the web site, its administration and the backups.
pub(super) fn summary(plan: &Plan) -> String {
    let storage = &plan.config.storage;
    let backups = match &storage.backup.path {
        Some(path) => format!(
            "{} (daily; the last {} are kept. Copy them to another machine)",
            path.display(),
            storage.backup.keep
        ),
        None => "not scheduled (docs/operate/backup.md)".to_owned(),
    };
    let mut text = format!("\nWeb site        {}/\n", plan.site_url());
    if let Some(url) = plan.admin_url() {
        text += &format!("Administration  {url} (sign in with the administrator's account)\n");
    }
    text + &format!(
        "Backups         {backups}\n\n`meerkatctl doctor` checks the whole installation, and \
         `meerkatctl invite create` invites more users."
    )
}

/// Describes how a web server forwards port 443, and how the links come to use it.
fn web_server(plan: &Plan, forwarding: &Forwarding) -> Vec<String> {
    let host = &plan.host;
    let mut lines = vec![format!(
        "\nConfigure your web server to forward https://{host}/ to this server."
    )];
    for server in WebServer::detect() {
        lines.push(format!("\n{}\n", server.steps(forwarding)));
        let configuration = server.configuration(forwarding);
        lines.extend(configuration.lines().map(|line| format!("    {line}")));
    }
    if container::is_inside() {
        lines.push(format!(
            "\nPublish that port only to the host: -p 127.0.0.1:{port}:{port}",
            port = forwarding.upstream.port()
        ));
    }
    if !plan.links_use_port_443() {
        lines.push(format!(
            "\nThen run this command again with --behind-proxy, so that links begin with https://{host}/."
        ));
    }
    if !plan.has_other_host() {
        lines.push(format!(
            "\nIf the web server already has a site at {host}, delete {}, and run this command again with \
             --host and another name.",
            plan.file.display()
        ));
    }
    lines
}

/// Lists the DNS records, the ports, and what other web servers must forward.
pub(super) fn tasks(
    options: &Options,
    plan: &Plan,
    records: &[Record],
    addresses: &Addresses,
) -> String {
    let width = records
        .iter()
        .map(|record| record.name.len() + 1)
        .max()
        .unwrap_or(0);
    let mut lines = vec![
        String::new(),
        "Create these DNS records:".to_owned(),
        String::new(),
    ];
    lines.extend(
        records
            .iter()
            .map(|record| format!("  {}", record.line(width))),
    );
    if addresses.needs_ipv4 {
        lines.push(
            "\nThe public IPv4 address of this machine could not be determined. Use the address that is forwarded to it."
                .to_owned(),
        );
    }
    lines.push("\nOpen these TCP ports:\n".to_owned());
    lines.extend(
        setup::ports(plan)
            .iter()
            .map(|(port, purpose)| format!("  {port:<5} {purpose}")),
    );
    let udp = setup::udp_ports(plan);
    if !udp.is_empty() {
        lines.push("\nOpen these UDP ports:\n".to_owned());
        lines.extend((udp.iter()).map(|(ports, purpose)| format!("  {ports:<11} {purpose}")));
    }
    if container::is_inside() && plan.config.listen.shared_ports().next().is_some() {
        lines.push(format!(
            "\nThe container must publish port 443 (-p 443:443). If the host has a web server on it, delete {}, \
             and run this command again with --behind-proxy.",
            plan.file.display()
        ));
    }
    // After an amendment, the web server is already configured.
    if let Some(forwarding) =
        Forwarding::of(plan, records).filter(|_| plan.is_new || !plan.writes_file())
    {
        lines.extend(web_server(plan, &forwarding));
    }
    let challenges = plan
        .config
        .listen
        .http
        .iter()
        .find(|listener| listener.redirect);
    if let Some(listener) = challenges.filter(|listener| listener.port != 80) {
        lines.push(format!(
            "\nForward /.well-known/acme-challenge/ from port 80 to port {} of this machine.",
            listener.port
        ));
    }
    if plan.has_other_host() && plan.config.tls.acme.dns_hook.is_none() {
        lines.push(format!(
            "\nThe CA validates {domain} at its own address. Configure that web site to redirect\n  \
             http://{domain}/.well-known/acme-challenge/* to http://{host}/.well-known/acme-challenge/*",
            domain = plan.domain,
            host = plan.host
        ));
    }
    lines.push(format!(
        "\nWaiting up to {} seconds. You can press Ctrl-C, and run this command again later.",
        options.timeout
    ));
    lines.join("\n")
}
