//! Conversions that are the same for several servers.

use std::path::Path;

use super::{Draft, Entry};
use crate::note::Label;
use crate::tree::{Content, Node};

const CONTACT_ROLES: [&str; 7] = [
    "abuse", "admin", "feedback", "sales", "security", "status", "support",
];

/// The smallest burst that Meerkat accepts.
pub const MIN_BURST_BYTES: i64 = 10_000;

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
    /// Converts the `loglevel` of MongooseIM or ejabberd, which log logins at "info".
    pub fn log_level(&mut self, option: &Node, default: &str) {
        let level = match option.text().unwrap_or(default) {
            "none" | "0" => "none",
            "emergency" | "alert" | "critical" | "error" | "1" | "2" => "error",
            "warning" | "warn" | "notice" | "3" => "warn",
            "info" | "4" => "info",
            "debug" | "all" | "5" => "debug",
            _ => return self.unknown_log_level(option),
        };
        self.set("general.log_level", level);
    }

    /// The intended level may have been one at which no logins are logged.
    pub fn unknown_log_level(&mut self, option: &Node) {
        self.set("general.log_level", "warn");
        let message = "this names no known log level, so `general.log_level` is \"warn\"";
        self.note(option, Label::Changed, message);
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

    /// Notes the rights that `general.admins` gain. `had_commands` means that they could set any
    /// password from a client, and so reach all data.
    pub fn admin_commands(&mut self, had_commands: bool) {
        if !self.list("general.admins").is_empty() {
            self.note_setting(
                "general.admins",
                if had_commands {
                    Label::Changed
                } else {
                    Label::MoreOpen
                },
                "these accounts can run all admin commands from a client, including those that \
                 set passwords and read archives",
            );
        }
    }

    /// Returns the domain of an external component, which cannot depend on the served domain.
    pub fn component_name(&mut self, source: &Node) -> String {
        let first = self.texts("general.hosts").swap_remove(0);
        let name = source.name.replace("@HOST@", &first);
        if name != source.name {
            let message = format!("a component has one name, so it must connect as {name}");
            self.notes
                .insert(source.note(Label::ActionNeeded, &message));
        }
        self.record_origin(&name, source);
        name
    }

    /// Notes the listeners whose `max_stanza_size` was below the shared limit in `key`.
    pub fn shared_stanza_limit<'a>(
        &mut self,
        key: &str,
        listeners: impl IntoIterator<Item = &'a Node>,
    ) {
        let shared = self.get(key).and_then(toml::Value::as_integer);
        for limit in listeners.into_iter().map(|it| it.get("max_stanza_size")) {
            if limit
                .integer()
                .zip(shared)
                .is_some_and(|(own, shared)| 0 < own && own < shared)
            {
                let message = format!("`{key}` is the highest limit of all listeners");
                self.note(limit, Label::MoreOpen, &message);
            }
        }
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

    /// Whether no stanza can arrive from a remote domain, or from the subdomains `*.DOMAIN`.
    pub fn refuses_server(&self, pattern: &str) -> bool {
        let is_refused = |policy: Option<&toml::Value>| policy == Some(&"refuse".into());
        let mut refuses = is_refused(self.get("s2s.policy"));
        // An entry for some of the subdomains can only let those in.
        let mut has_exception = false;
        for entry in self.list("s2s.remote").iter().rev() {
            let domain = entry
                .get("domain")
                .and_then(toml::Value::as_str)
                .unwrap_or_default();
            if crate::files::is_match(domain, pattern) {
                refuses = is_refused(entry.get("policy"));
            } else if crate::files::is_match(pattern, domain) {
                has_exception |= !is_refused(entry.get("policy"));
            }
        }
        !self.is_federated() || (refuses && !has_exception)
    }

    pub fn is_federated(&self) -> bool {
        !self.refuses_all_servers() && !self.list("listen.s2s").is_empty()
    }

    /// Names a service. A subdomain of `host` becomes a pattern, which domains can share.
    pub fn service_domain(&mut self, module: &str, name: &str, host: &str, source: &Node) {
        self.record_origin(&name.replace("@HOST@", host), source);
        let name = match name.strip_suffix(&format!(".{host}")) {
            Some(prefix) => format!("{prefix}.@HOST@"),
            None => name.to_owned(),
        };
        self.set(&format!("modules.{module}.domain"), name);
    }

    pub fn http_path(&mut self, module: &str, path: &str, node: &Node) {
        self.enable(module, true);
        self.record_origin(&format!("/{}", path.trim_matches('/')), node);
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

    /// By default, none of the old servers tells subscribers who published an item. No key changes
    /// that in Meerkat, so it needs attention only if `option` asked to hide the publisher.
    pub fn publishers(&mut self, option: &Node, were_named: bool) {
        const MESSAGE: &str =
            "a new node names the publisher of each item, unless its owner sets `pubsub#itemreply`";
        if !option.is_set() {
            self.note_setting("modules.pubsub", Label::Changed, MESSAGE);
        } else if !were_named {
            self.note(option, Label::LessPrivate, MESSAGE);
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
        if option.flag() && self.get("modules.mam.default") != Some(&"never".into()) {
            self.note(
                option,
                Label::LessPrivate,
                "`modules.mam.default` also applies to accounts that never use their archives",
            );
        }
    }

    /// Notes the features that the old servers have only with a module. `is_loaded` takes its name
    /// without "mod_".
    pub fn require_core_modules(&mut self, is_loaded: impl Fn(&str) -> bool) {
        for (module, feature) in [("roster", "rosters"), ("disco", "service discovery")] {
            if !is_loaded(module) {
                let message =
                    format!("Meerkat always has {feature}, although mod_{module} was not loaded");
                self.note_setting("modules", Label::MoreOpen, &message);
            }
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
                _ if matches!(address.content, Content::Code(_)) => {
                    self.unevaluated(address, &format!("modules.contact.{role}"))
                }
                _ => self.note(address, Label::Lost, "the address is not a URI"),
            }
        }
    }

    /// Reports Lua code in an option that restricts nothing, and so need not fail the conversion.
    pub fn unevaluated(&mut self, option: &Node, key: &str) {
        if matches!(option.content, Content::Code(_)) {
            let message = format!("Lua code is not executed; write its result into `{key}`");
            self.note(option, Label::ActionNeeded, &message);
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
