//! The parts of authentication that are the same for several servers.

use std::path::Path;

use super::Draft;
use crate::note::Label;
use crate::tree::Node;

/// The hash functions of Meerkat's SCRAM mechanisms, strongest first.
const SCRAM_HASHES: [&str; 3] = ["512", "256", "1"];

/// Returns the SASL mechanisms for those of `SCRAM_HASHES` that the old server had credentials for.
pub fn mechanisms(has_hash: impl Fn(&str) -> bool) -> Vec<String> {
    let mut names = Vec::new();
    for suffix in ["-PLUS", ""] {
        let hashes = SCRAM_HASHES.into_iter().filter(|hash| has_hash(hash));
        names.extend(hashes.map(|hash| format!("SCRAM-SHA-{hash}{suffix}")));
    }
    names.push("PLAIN".to_owned());
    names
}

impl Draft {
    /// Selects the first supported authentication method, but "anonymous" only if it is alone.
    /// `internal` has the methods that store accounts in the old database.
    pub fn auth_backend<'a>(
        &mut self,
        methods: &[(&'a str, &Node)],
        internal: &[&str],
        external: &[&str],
    ) -> Option<&'a str> {
        let backend = |name: &'a str| match name {
            "anonymous" => (methods.len() == 1).then_some(name),
            _ if internal.contains(&name) => Some("internal"),
            _ => external.contains(&name).then_some(name),
        };
        let chosen = methods.iter().find_map(|(name, _)| backend(name));
        for (name, node) in methods {
            if chosen.is_none() && *name == "jwt" {
                self.refuse(
                    node,
                    "these settings are not converted: select the internal method, and then set \
                     `auth.directory = \"jwt\"` and [auth.jwt] in the result",
                );
            } else if chosen.is_none() {
                self.refuse(
                    node,
                    &format!("Meerkat has no authentication backend like {name:?}: select the internal one, and then set \
                    `auth.directory` in the result; with \"http\", a service of yours checks the passwords"),
                );
            } else if backend(name) != chosen {
                self.note(
                    node,
                    Label::ActionNeeded,
                    "a domain has only one authentication backend, so logins with this method fail",
                );
            }
        }
        self.set_some("auth.directory", chosen);
        chosen
    }

    /// Whether no listener has another file as `ca` or `crl` for client certificates.
    pub fn can_share_certificate_file(&self, name: &str, file: &Path) -> bool {
        self.get(&format!("auth.certificates.{name}"))
            .is_none_or(|other| other.as_str() == file.to_str())
    }

    pub fn client_certificate_file(&mut self, name: &str, file: &Path, node: &Node) {
        let key = format!("auth.certificates.{name}");
        if !self.can_share_certificate_file(name, file) {
            self.refuse(node, &format!("Meerkat has one file for all listeners (`{key}`): join the files, and name only that one"));
        }
        if !file.exists() {
            let message =
                format!("the file does not exist, and the server needs it to start (`{key}`)");
            self.note(node, Label::ActionNeeded, &message);
        }
        self.set(&key, file.display().to_string());
    }

    /// Reports what differs from a server that has no passwords, and needs no accounts.
    pub fn certificates_replace_passwords(&mut self, node: &Node) {
        self.note(
            node,
            Label::ActionNeeded,
            "a certificate logs in only to an existing account, so create the accounts with random \
             passwords: WebSocket, BOSH and the listeners that require no certificate accept passwords",
        );
    }

    /// Converts `mod_shared_roster_ldap`, whose options have a `prefix`, if it applies to all domains.
    pub fn ldap_groups(&mut self, module: &Node, prefix: &str, is_global: bool) {
        let option = |name| module.child(&format!("{prefix}{name}")).text();
        let base = option("base")
            .map(Into::into)
            .or(self.get("auth.ldap.base").cloned());
        let is_possible =
            is_global && self.get("auth.ldap.url").is_some() && option("servers").is_none();
        let filter =
            option("rfilter")
                .filter(|_| is_possible)
                .map(|groups| match option("filter") {
                    None | Some("") => groups.to_owned(),
                    Some(all) => format!("(&{groups}{all})"),
                });
        let Some(filter) = filter.filter(|filter| !filter.contains('%')) else {
            return self.note(
                module,
                Label::ActionNeeded,
                "set `sync_minutes` and `group_base` in [auth.ldap]",
            );
        };
        self.set("auth.ldap.sync_minutes", 15);
        self.set("auth.ldap.group_filter", filter);
        self.set_some("auth.ldap.group_base", base);
        self.set(
            "auth.ldap.name_attribute",
            option("userdesc").unwrap_or("cn"),
        );
        self.note(
            module,
            Label::ActionNeeded,
            "the members now come from `member`, `uniqueMember` and `memberUid`; check them with \
             `meerkatctl group sync --dry-run`",
        );
    }

    /// Sets the attribute that identifies an LDAP user, from a pattern with `%u` and `%d`.
    pub fn ldap_user(&mut self, attribute: &str, pattern: &str, filter: &Node) {
        self.set("auth.ldap.attribute", attribute);
        self.set(
            "auth.ldap.attribute_value",
            pattern.replace("%u", "{user}").replace("%d", "{domain}"),
        );
        let text = filter
            .text()
            .filter(|text| !text.is_empty())
            .unwrap_or("(objectClass=*)");
        if text.contains("%u") {
            self.refuse(
                filter,
                "Meerkat's LDAP filter cannot contain the user name: remove that condition",
            );
        }
        self.set("auth.ldap.filter", text.replace("%d", "{domain}"));
    }

    pub fn ldap_servers(&mut self, servers: &[&str], port: &Node, has_tls: bool) {
        let (scheme, default_port) = if has_tls {
            ("ldaps", 636)
        } else {
            ("ldap", 389)
        };
        let port = port.integer().unwrap_or(default_port);
        for server in servers {
            self.push("auth.ldap.url", format!("{scheme}://{server}:{port}"));
        }
    }

    pub fn ldap_search(
        &mut self,
        base: &Node,
        bind_dn: &Node,
        password: &Node,
        uses_starttls: bool,
    ) {
        self.set("auth.ldap.starttls", uses_starttls);
        self.set_some("auth.ldap.base", base.text());
        self.set_some("auth.ldap.bind_dn", bind_dn.text());
        self.set_some(
            "auth.ldap.password",
            password.text().filter(|text| !text.is_empty()),
        );
    }
}
