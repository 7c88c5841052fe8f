//! The inheritance of options and modules from the global section.

use crate::tree::Node;

/// Modules, with one that they depend on. Prosody fails to load them if that one is disabled.
const DEPENDENCIES: [(&str, &str); 12] = [
    ("admin_adhoc", "adhoc"),
    ("bookmarks", "pep"),
    ("bosh", "http"),
    ("conversejs", "http"),
    ("csi_simple", "csi"),
    ("http_file_share", "http"),
    ("invites_adhoc", "adhoc"),
    ("invites_adhoc", "invites"),
    ("invites_register", "invites"),
    ("turn_external", "external_services"),
    ("vcard_legacy", "pep"),
    ("websocket", "http"),
];

/// The configuration as one `VirtualHost` or `Component` sees it.
#[derive(Clone, Copy)]
pub struct Host<'a> {
    pub root: &'a Node,
    pub own: &'a Node,
}

impl<'a> Host<'a> {
    pub fn name(&self) -> &'a str {
        &self.own.name
    }

    pub fn is_component(&self) -> bool {
        self.own.get("component_module").is_set()
    }

    pub fn option(&self, name: &str) -> &'a Node {
        self.own.child(name).or_inherited(self.root.child(name))
    }

    /// Returns the global entries of a list, and this host's, for a module that joins the two.
    pub fn joined_list(&self, name: &str) -> Vec<&'a Node> {
        let lists = [self.root, self.own].map(|section| section.child(name).items());
        lists.into_iter().flatten().collect()
    }

    /// Whether a module is loaded. A host adds to the global list, and a component has only its own.
    pub fn has(&self, module: &str) -> bool {
        let is_inherited = !self.is_component() && enables(self.root, module);
        let is_listed = enables(self.own, module) || is_inherited;
        let lacks = |(dependent, needed)| dependent == module && self.disables(needed);
        let is_disabled = self.disables(module);
        let is_own = self.own.get("component_module").text() == Some(module);
        (is_own || (is_listed && !is_disabled)) && !DEPENDENCIES.into_iter().any(lacks)
    }

    pub fn has_any(&self, modules: &[&str]) -> bool {
        // All are looked up, so that all are marked as read.
        modules.iter().filter(|module| self.has(module)).count() > 0
    }

    /// Returns the entry of `modules_enabled` for a module, as the subject of a note.
    pub fn module_entry(&self, module: &str) -> &'a Node {
        let [own, global] =
            [self.own, self.root].map(|section| section.get("modules_enabled").child(module));
        own.or(global)
    }

    /// Whether a module is disabled. Both lists apply, but a host can enable a module again that the
    /// global section disables.
    pub fn disables(&self, module: &str) -> bool {
        let [globally, locally] = [self.root, self.own]
            .map(|section| section.get("modules_disabled").texts().contains(&module));
        locally || (globally && !enables(self.own, module))
    }

    /// Returns the option that disables federation for this host, if any.
    pub fn federation_ban(&self) -> Option<&'a Node> {
        let option = self.option("disallow_s2s");
        if option.flag() {
            return Some(option);
        }
        self.disables("s2s")
            .then(|| self.option("modules_disabled"))
    }

    pub fn authentication(&self) -> &'a str {
        let method = self.option("authentication").text();
        if self.option("anonymous_login").flag() {
            "anonymous"
        } else {
            method.unwrap_or("internal_hashed")
        }
    }

    pub fn uses_certificates(&self) -> bool {
        self.option("authentication").scalar() == Some("ccert")
    }

    /// Anonymous users cannot reach other servers, so their host's policy counts only if all
    /// `hosts` are anonymous.
    pub fn decides_federation(&self, hosts: &[Host<'_>]) -> bool {
        let is_anonymous = |host: &Host<'_>| host.authentication() == "anonymous";
        !is_anonymous(self) || hosts.iter().all(is_anonymous)
    }

    /// Reads a retention period in whole days, rounded up. The default is one week.
    pub fn retention_days(&self, option: &str) -> i64 {
        let node = self.option(option);
        match node.period().or_else(|| node.boolean().map(|_| i64::MAX)) {
            Some(..0 | i64::MAX) => i64::MAX,
            Some(seconds) => (seconds - 1) / 86_400 + 1,
            None => 7,
        }
    }
}

/// Whether a section's `modules_enabled` lists a module. Its entries are marked as read.
fn enables(section: &Node, module: &str) -> bool {
    let entries = section.get("modules_enabled").items().iter();
    // Reading an entry that is not a string fails the conversion.
    let candidates = entries.filter(|entry| entry.scalar().is_none_or(|name| name == module));
    candidates.filter_map(Node::text).count() > 0
}
