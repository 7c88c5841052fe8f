//! The parts of authentication that are the same for several servers.

use super::Draft;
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
            if chosen.is_none() {
                self.refuse(
                    node,
                    "this authentication method cannot be converted: select the internal one, \
                                   and set up `auth.directory` in the result",
                );
            } else if backend(name) != chosen {
                self.note(node, "lost: a domain has only one authentication backend, so logins with this method fail");
            }
        }
        self.set_some("auth.directory", chosen);
        chosen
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
