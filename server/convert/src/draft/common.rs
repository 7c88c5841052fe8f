//! Conversions that are the same for several servers.

use std::path::Path;

use super::{Draft, Entry};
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

    pub fn old_database(&mut self, node: &Node) {
        self.note(
            node,
            "not used: Meerkat has its own database; move the data with `meerkatctl import`",
        );
    }

    /// MongooseIM and ejabberd offer PLAIN on any listener that does not require TLS.
    pub fn unencrypted_logins(&mut self, tls_mode: &str) {
        match tls_mode {
            "none" => self.set("auth.plain_without_tls", true),
            "starttls-optional" => self.note_setting(
                "listen.c2s",
                "stricter: PLAIN is offered only after STARTTLS",
            ),
            _ => {}
        }
    }

    /// They also offer it over unencrypted WebSocket and BOSH, where a proxy often terminates TLS.
    pub fn unencrypted_web_logins(&mut self) {
        self.note_setting(
            "listen.http",
            "stricter: PLAIN needs TLS; a proxy that terminates it must be in `trusted_proxies`, \
             and send X-Forwarded-Proto",
        );
    }

    pub fn proxy_protocol(&mut self, node: &Node) {
        if node.flag() {
            self.note(
                node,
                "action needed: list the proxies in this listener's `proxy_protocol_from`",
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

    pub fn is_federated(&self) -> bool {
        let is_refused = self.settings.get("s2s.policy") == Some(&"refuse".into())
            && self.list("s2s.remote").is_empty();
        !is_refused && !self.list("listen.s2s").is_empty()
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
                "lost: the path / is reserved; clients must use /ws-xmpp or /http-bind",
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

    /// Lets only administrators create the rooms or nodes of a module.
    pub fn restrict_creation(&mut self, module: &str) {
        self.restrict(&format!("modules.{module}.creators"), "admins");
    }

    /// Checks that new PubSub nodes were no more restricted than with the access model `ours`.
    pub fn node_defaults(&mut self, options: &Node, ours: &str) {
        let model = options.get("access_model");
        match model.text() {
            Some(theirs) if theirs == ours => {}
            Some("open") => self.note(
                model,
                "stricter: clients choose the access model of their nodes",
            ),
            Some(_) => {
                self.refuse_rule(model, "let clients choose the access model of their nodes")
            }
            None => {}
        }
    }

    /// Converts the PubSub `plugins` of MongooseIM and ejabberd.
    pub fn node_types(&mut self, plugins: &Node) {
        for plugin in plugins.items() {
            if !matches!(plugin.text(), Some("flat" | "pep" | "push")) {
                self.note(plugin, "lost: this type of node is not supported");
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
                "changed: only `general.admins` create nodes on the service; \
                 see `modules.pubsub.creators`",
            );
        }
    }

    /// Subscribes to a real-time block list.
    pub fn block_list(&mut self, service: &str, node: &str) {
        let entry = Entry::default().with("service", service).with("node", node);
        self.push("modules.spam.list", entry);
    }

    /// Converts a module that blocks strangers, if it is enabled.
    pub fn refuse_strangers(&mut self, module: &Node) {
        if module.is_set() {
            self.restrict("modules.spam.strangers", "refuse");
            self.note(
                module,
                "changed: only strangers on other servers are refused, on all domains; \
                 local accounts can write to each other, and subscription requests pass",
            );
        }
    }

    /// Checks a default of new rooms that keeps strangers out.
    pub fn closed_room_default(&mut self, node: &Node) {
        if node.flag() {
            self.refuse_rule(
                node,
                "leave new rooms open until their owners configure them",
            );
        }
    }

    /// Converts the MUC options that MongooseIM inherited from ejabberd.
    pub fn room_options(&mut self, module: &Node, defaults: &Node) {
        self.set(
            "modules.muc.occupants",
            module.get("max_users").integer().unwrap_or(200),
        );
        self.set_some("modules.muc.history", module.get("history_size").integer());
        self.set_some(
            "modules.muc.rooms_per_session",
            module.get("max_user_conferences").integer(),
        );
        self.set("modules.muc.persistent", defaults.get("persistent").flag());
        self.set(
            "modules.muc.public",
            defaults.get("public").boolean().unwrap_or(true),
        );
        self.closed_room_default(defaults.get("members_only"));
        self.closed_room_default(defaults.get("password_protected"));
        self.closed_room_default(defaults.get("captcha_protected"));
        // Rooms are moderated by default, but that silences newcomers only if this is false.
        let has_voice = defaults.get("members_by_default");
        if has_voice.boolean() == Some(false) && defaults.get("moderated").boolean() != Some(false)
        {
            self.refuse_rule(has_voice, "let all occupants speak in new rooms");
        }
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
                _ => self.note(address, "lost: the address is not a URI"),
            }
        }
    }

    /// Converts a STUN or TURN server (XEP-0215). Its own host and port override `defaults`.
    pub fn external_service(&mut self, service: &Node, defaults: Entry) {
        let kind = service.get("type").text().unwrap_or("stun");
        if !matches!(kind, "stun" | "stuns" | "turn" | "turns") {
            return self.note(service, "lost: only STUN and TURN services are supported");
        }
        self.note(
            service.get("password"),
            "action needed: static TURN credentials are not supported; set the service's `secret`",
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
                "stricter: \"body\" would also disclose the sender",
            );
        }
    }
}
