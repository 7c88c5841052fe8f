//! Conversions that are the same for several servers.

use std::path::Path;

use super::{Draft, Entry};
use crate::note::Label;
use crate::tree::Node;

const CONTACT_ROLES: [&str; 7] = [
    "abuse", "admin", "feedback", "sales", "security", "status", "support",
];

/// Splits a URL into its origin and its path, without a final slash.
pub fn split_url(url: &str) -> (&str, &str) {
    let url = url.trim_end_matches('/');
    url.split_at(
        url.match_indices('/')
            .nth(2)
            .map_or(url.len(), |(offset, _)| offset),
    )
}

impl Draft {
    pub fn log_level(&mut self, level: &str) {
        self.set(
            "general.log_level",
            match level {
                "none" | "0" => "none",
                "emergency" | "alert" | "critical" | "error" | "1" | "2" => "error",
                "warning" | "warn" | "3" => "warn",
                "debug" | "all" | "5" => "debug",
                _ => "info",
            },
        );
    }

    pub fn certificate(&mut self, certificate: &Path, key: &Path) {
        let entry = Entry::default()
            .with("certificate", certificate.display().to_string())
            .with("key", key.display().to_string());
        self.push("tls.certificates", entry);
    }

    pub fn missing_certificate(&mut self, path: &str) {
        self.missing_certificates.insert(path.to_owned());
    }

    pub(super) fn note_missing_certificates(&mut self) {
        let paths = Vec::from_iter(std::mem::take(&mut self.missing_certificates)).join(", ");
        if !paths.is_empty() {
            let message = format!(
                "{paths}: the file or its key does not exist; the default is a self-signed certificate"
            );
            self.note_setting("tls.certificates", Label::ActionNeeded, &message);
        }
    }

    /// An HTTP listener that served no logins, but only uploads for example, gets no password form.
    pub(super) fn close_account_page(&mut self) {
        let had_logins = self.is_enabled("bosh") || self.is_enabled("websocket");
        if !had_logins && !self.list("listen.http").is_empty() {
            self.set("modules.devices.account_page", false);
        }
    }

    /// The old servers accept any text in place of a JID. It then matches no account.
    pub(super) fn is_bare_jid(text: &str) -> bool {
        text.parse::<xmpp_core::BareJid>().is_ok()
    }

    pub fn admin(&mut self, jid: &str, source: &Node) {
        if Draft::is_bare_jid(jid) {
            self.push("general.admins", jid);
        } else {
            self.note(source, Label::NotUsed, "this is not a bare JID");
        }
    }

    pub fn old_database(&mut self, node: &Node) {
        self.note(
            node,
            Label::NotUsed,
            "Meerkat has its own database; move the data with `meerkatctl import`",
        );
    }

    /// MongooseIM and ejabberd offer PLAIN on any listener that does not require TLS.
    pub fn unencrypted_logins(&mut self, tls_mode: &str) {
        match tls_mode {
            "none" => self.set("auth.plain_without_tls", true),
            "starttls-optional" => self.note_setting(
                "listen.c2s",
                Label::Stricter,
                "PLAIN is offered only after STARTTLS",
            ),
            _ => {}
        }
    }

    /// They also offer it over unencrypted WebSocket and BOSH, where a proxy often terminates TLS.
    pub fn unencrypted_web_logins(&mut self) {
        self.note_setting(
            "listen.http",
            Label::Stricter,
            "PLAIN needs TLS; a proxy that terminates it must be in `trusted_proxies`, \
             and send X-Forwarded-Proto",
        );
    }

    pub fn encrypted_components(&mut self, listener: &Node) {
        self.note(
            listener,
            Label::ActionNeeded,
            "component listeners have no TLS; use one on loopback behind a TLS proxy",
        );
    }

    pub fn proxy_protocol(&mut self, node: &Node) {
        if node.flag() {
            self.note(
                node,
                Label::ActionNeeded,
                "list the proxies in this listener's `proxy_protocol_from`",
            );
        }
    }

    /// Sets the policy for remote servers. The first exception for a domain applies.
    pub fn federation(&mut self, policy: &str, exceptions: &[(&str, &str)]) {
        self.set("s2s.policy", policy);
        let mut remotes = Vec::new();
        for (index, (domain, policy)) in exceptions.iter().enumerate() {
            if !exceptions[..index]
                .iter()
                .any(|(earlier, _)| crate::files::is_match(earlier, domain))
            {
                remotes.push(
                    Entry::default()
                        .with("domain", *domain)
                        .with("policy", *policy),
                );
            }
        }
        self.set("s2s.remote", remotes);
    }

    pub(super) fn refuses_all_servers(&self) -> bool {
        self.get("s2s.policy") == Some(&"refuse".into()) && self.list("s2s.remote").is_empty()
    }

    pub fn is_federated(&self) -> bool {
        !self.refuses_all_servers() && !self.list("listen.s2s").is_empty()
    }

    /// Names a service. A subdomain of `host` becomes a pattern, which domains can share.
    pub fn service_domain(&mut self, module: &str, name: &str, host: &str) {
        let name = match name.strip_suffix(&format!(".{host}")) {
            Some(prefix) => format!("{prefix}.@HOST@"),
            None => name.to_owned(),
        };
        self.set(&format!("modules.{module}.domain"), name);
    }

    pub fn http_path(&mut self, module: &str, path: &str, node: &Node) {
        self.enable(module, true);
        match path.trim_matches('/') {
            "" => self.note(
                node,
                Label::Lost,
                "the path / is reserved; clients must use /ws-xmpp or /http-bind",
            ),
            "ws-xmpp" | "http-bind" => {}
            path => self.push(&format!("modules.{module}.extra_paths"), format!("/{path}")),
        }
    }

    /// Sets a limit for which "none" means unlimited.
    pub fn optional_limit(&mut self, key: &str, limit: i64) {
        if limit == i64::MAX || limit <= 0 {
            self.set(key, "none");
        } else {
            self.set(key, limit);
        }
    }

    /// Allows `count` registrations from one address in a period.
    pub fn registration_rate(&mut self, count: i64, seconds: i64) {
        if seconds == i64::MAX {
            return self.set("modules.register.registrations_per_address", "none");
        }
        self.set("modules.register.registrations_per_address", count);
        self.set(
            "modules.register.registrations_per_address_seconds",
            seconds,
        );
    }

    /// Converts the options of `mod_register` that MongooseIM inherited from ejabberd.
    pub fn registration_options(&mut self, module: &Node, interval: i64, domain: &str) {
        self.registration_rate(1, interval);
        self.set_some(
            "modules.register.welcome_message",
            module.get("welcome_message.body").text(),
        );
        self.ignore(module.get("welcome_message.subject"));
        let watchers = module.get("registration_watchers");
        let jids = Vec::from_iter(
            watchers
                .texts()
                .iter()
                .map(|jid| jid.replace("@HOST@", domain)),
        );
        self.registration_watchers(watchers, &Vec::from_iter(jids.iter().map(String::as_str)));
        let strength = module.get("password_strength");
        if let Some(bits @ 1..) = strength.integer() {
            // A letter of either case, or a digit, has about six bits.
            self.set("modules.register.min_password_length", (bits - 1) / 6 + 1);
            self.note(
                strength,
                Label::MoreOpen,
                "`modules.register.min_password_length` checks only the length",
            );
        }
    }

    /// Reserves usernames or JIDs. An invalid one cannot be registered anyway.
    pub fn reserve_names(&mut self, names: &[&str]) {
        const KEY: &str = "modules.register.reserved_names";
        let mut names = names.to_vec();
        if !self.accepts(KEY, names.clone()) {
            names.retain(|name| self.accepts(KEY, vec![*name]));
        }
        self.set_some(KEY, (!names.is_empty()).then_some(names));
    }

    /// Lets only administrators create the rooms or nodes of a module.
    pub fn restrict_creation(&mut self, module: &str) {
        self.set(&format!("modules.{module}.creators"), "admins");
    }

    /// Checks that new PubSub nodes were no more restricted than with the access model `ours`.
    pub fn node_defaults(&mut self, options: &Node, ours: &str) {
        let model = options.get("access_model");
        match model.text() {
            Some(theirs) if theirs == ours => {}
            Some("open") => self.note(
                model,
                Label::Stricter,
                "clients choose the access model of their nodes",
            ),
            Some(_) => self.refuse_rule(
                model,
                "configurable access model for new nodes",
                "let clients choose the access model of their nodes",
            ),
            None => {}
        }
    }

    /// By default, none of the old servers tells subscribers who published an item.
    pub fn publishers(&mut self, were_named: bool) {
        if !were_named {
            self.note_setting("modules.pubsub", Label::LessPrivate, "a new node names the publisher of each item, unless its owner sets `pubsub#itemreply`");
        }
    }

    /// Converts the PubSub `plugins` of MongooseIM and ejabberd.
    pub fn node_types(&mut self, plugins: &Node) {
        for plugin in plugins.items() {
            if !matches!(plugin.text(), Some("flat" | "pep" | "push")) {
                self.note(plugin, Label::Lost, "this type of node is not supported");
            }
        }
        // The other types allow nodes only at an account, or below its home path.
        let names = plugins.texts_or(&["flat"]);
        if !names
            .iter()
            .any(|name| matches!(*name, "flat" | "dag" | "push"))
        {
            self.restrict_creation("pubsub");
            self.note(
                plugins,
                Label::Changed,
                "only `general.admins` create nodes on the service; \
                 see `modules.pubsub.creators`",
            );
        }
    }

    /// Subscribes to a real-time block list.
    pub fn block_list(&mut self, service: &str, node: &str) {
        let entry = Entry::default().with("service", service).with("node", node);
        self.push("modules.spam.list", entry);
    }

    /// Converts the JIDs that are notified of registrations, if that tells no other admin.
    pub fn registration_watchers(&mut self, key: &Node, watchers: &[&str]) {
        let admins = self.texts("general.admins");
        let is_enabled = !admins.is_empty()
            && admins
                .iter()
                .all(|admin| watchers.contains(&admin.as_str()));
        self.set("modules.register.notify_admins", is_enabled);
        if watchers.len() > if is_enabled { admins.len() } else { 0 } {
            self.note(
                key,
                Label::Changed,
                "only `general.admins` can be notified, with `modules.register.notify_admins`",
            );
        }
    }

    /// Checks an option that starts archiving only when a client first uses the archive.
    pub fn archive_on_request(&mut self, option: &Node) {
        if option.flag() {
            self.note(
                option,
                Label::LessPrivate,
                "`modules.mam.default` also applies to accounts that never use their archives",
            );
        }
    }

    pub fn missing_turn_secret(&mut self, node: &Node) {
        self.note(
            node,
            Label::ActionNeeded,
            "clients get no credentials for this relay; set its `secret` in [[modules.external_services.services]], \
             or use `modules.turn` instead",
        );
    }

    /// Sets the lifetime of TURN credentials, rounded up to hours.
    pub fn credential_lifetime(&mut self, seconds: i64) {
        if seconds < 3600 {
            self.note_setting(
                "modules.external_services.hours",
                Label::MoreOpen,
                "credentials are valid for at least an hour",
            );
        }
        self.set(
            "modules.external_services.hours",
            (seconds.max(1) - 1) / 3600 + 1,
        );
    }

    /// Converts the contact addresses (XEP-0157) for a role such as "abuse" or "abuse-addresses".
    pub fn contact_addresses(&mut self, name: &str, addresses: &Node) {
        let Some(role) = CONTACT_ROLES.iter().find(|role| name.starts_with(**role)) else {
            return;
        };
        for address in addresses.items() {
            match address.text() {
                Some(uri) if uri.contains(':') => {
                    self.push(&format!("modules.contact.{role}"), uri)
                }
                _ => self.note(address, Label::Lost, "the address is not a URI"),
            }
        }
    }

    /// Converts a STUN or TURN server (XEP-0215). Its own host and port override `defaults`.
    pub fn external_service(&mut self, service: &Node, defaults: Entry) {
        let kind = service.get("type").text().unwrap_or("stun");
        if !matches!(kind, "stun" | "stuns" | "turn" | "turns") {
            return self.note(
                service,
                Label::Lost,
                "only STUN and TURN services are supported",
            );
        }
        self.note(
            service.get("password"),
            Label::ActionNeeded,
            "static TURN credentials are not supported; set the service's `secret`",
        );
        let entry = defaults
            .with("kind", kind)
            .with_some("host", service.get("host").text())
            .with_some("port", service.get("port").integer())
            .with_some("transport", service.get("transport").text());
        self.push("modules.external_services.services", entry);
    }

    pub fn push_content(&mut self, has_sender: bool, has_body: bool) {
        self.set(
            "modules.push.content",
            match (has_sender, has_body) {
                (true, true) => "body",
                (true, false) => "sender",
                (false, _) => "count",
            },
        );
        if has_body && !has_sender {
            self.note_setting(
                "modules.push.content",
                Label::Stricter,
                "\"body\" would also disclose the sender",
            );
        }
    }
}
