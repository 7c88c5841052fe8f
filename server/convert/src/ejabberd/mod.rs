//! ejabberd's `ejabberd.yml`.

mod auth;
mod calls;
mod certificates;
mod listeners;
mod modules;
mod preprocess;
mod register;
mod rules;
mod services;
mod spam;
mod unread;
mod yaml;

use std::path::Path;

use self::unread::UNREAD;
use crate::access::{Audience, convert_logins};
use crate::draft::{Draft, Scope};
use crate::files::directory_of;
use crate::note::Label;
use crate::tree::{ABSENT, Node};
use crate::{ConvertError, Environment};

/// The copies of the public CAs in ejabberd's two container images.
const IMAGE_CA_FILES: [&str; 2] = [
    "/opt/ejabberd/conf/cacert.pem",
    "/home/ejabberd/conf/cacert.pem",
];

/// ejabberd expands `@HOST@` in all options of modules, but Meerkat does not in these keys.
const KEYS_WITHOUT_KEYWORD: &str = "modules.contact.* modules.*.*name modules.*.welcome_message \
    modules.external_services.services modules.spam.list";

pub fn convert(text: &str, file: &Path, environment: &Environment) -> Result<Draft, ConvertError> {
    let (root, problems) = preprocess::load(text, file, environment)?;
    let domains = root.get("hosts").texts();
    if domains.is_empty() && !problems.is_empty() {
        return Err(ConvertError::Refused(problems));
    }
    let mut draft = Draft::new(&domains, file)?;
    draft.record_domains(root.get("hosts").items());
    draft.add_errors(problems);
    draft.log_level(root.get("loglevel"), "info");
    let global = Host {
        name: domains[0],
        domains: &domains,
        root: &root,
        directory: &directory_of(file),
        own: &ABSENT,
        appended: &ABSENT,
    };
    let hides_addresses = |host: &Host<'_>| host.option("hide_sensitive_log_data").flag();
    let hiding_domains = global.all_domains().filter(hides_addresses).count();
    draft.set("general.log_addresses", hiding_domains == 0);
    listeners::convert(&global, &mut draft);
    certificates::convert(&root, global.directory, &mut draft);
    global.convert_admins(&mut draft);
    calls::convert_relay(&global, &mut draft);
    let drafts = domains.iter().map(|name| {
        let host = global.for_domain(name);
        (Scope::Domain(name), host.convert(draft.for_host()))
    });
    draft.merge_hosts(drafts.collect());
    check_api_permissions(root.get("api_permissions"), &mut draft);
    UNREAD.report(&root, &mut draft);
    Ok(draft)
}

fn check_api_permissions(permissions: &Node, draft: &mut Draft) {
    fn mentions(node: &Node, word: &str) -> bool {
        node.scalar() == Some(word) || node.children().iter().any(|child| mentions(child, word))
    }
    let grants_all = |permission: &Node| mentions(permission, "admin") && mentions(permission, "*");
    let is_same =
        draft.list("general.admins").is_empty() || permissions.children().iter().any(grants_all);
    let label = if is_same {
        Label::Changed
    } else {
        Label::MoreOpen
    };
    draft.note(
        permissions,
        label,
        "`general.admins` can run all commands; tokens have roles",
    );
}

/// Returns the entries of a mapping, which ejabberd also accepts as a list of mappings.
fn pairs(node: &Node) -> Vec<&Node> {
    let entries = node.items().iter().flat_map(|entry| {
        if entry.name.is_empty() && entry.scalar().is_none() {
            pairs(entry)
        } else {
            vec![entry]
        }
    });
    entries.collect()
}

/// The configuration as one domain sees it.
#[derive(Clone, Copy)]
struct Host<'a> {
    name: &'a str,
    domains: &'a [&'a str],
    root: &'a Node,
    directory: &'a Path,
    /// The domain's `host_config`, whose options replace the global ones.
    own: &'a Node,
    /// The domain's `append_host_config`, whose options extend them.
    appended: &'a Node,
}

impl<'a> Host<'a> {
    fn for_domain(&self, name: &'a str) -> Host<'a> {
        let section = |key| {
            let mut sections = self.root.get(key).children().iter();
            sections
                .rfind(|own| own.name.to_lowercase() == name.to_lowercase())
                .unwrap_or(&ABSENT)
        };
        Host {
            name,
            own: section("host_config"),
            appended: section("append_host_config"),
            ..*self
        }
    }

    fn option(&self, name: &str) -> &'a Node {
        self.appended
            .child(name)
            .or_inherited(self.own.child(name))
            .or_inherited(self.root.child(name))
    }

    /// Returns the entries of a list or mapping, with the appended ones last.
    fn entries(&self, option: &str) -> Vec<&'a Node> {
        let base = self.own.child(option).or_inherited(self.root.child(option));
        [pairs(base), pairs(self.appended.child(option))].concat()
    }

    fn disables_mechanism(&self, mechanism: &str) -> bool {
        let disabled = self.entries("disable_sasl_mechanisms").into_iter();
        // All are read, so that all are marked as read.
        Vec::from_iter(disabled.filter_map(Node::text))
            .iter()
            .any(|name| name.eq_ignore_ascii_case(mechanism))
    }

    fn entry(&self, option: &str, name: &str) -> &'a Node {
        self.entries(option)
            .into_iter()
            .filter(|entry| entry.name == name)
            .fold(&ABSENT, |earlier, entry| entry.or_inherited(earlier))
    }

    fn module(&self, name: &str) -> &'a Node {
        self.entry("modules", name)
    }

    fn listeners(&self, module: &str) -> Vec<&'a Node> {
        let all = self.root.get("listen").items().iter();
        all.filter(|listener| listener.get("module").text() == Some(module))
            .collect()
    }

    fn all_domains(&self) -> impl Iterator<Item = Host<'a>> {
        self.domains.iter().map(|name| self.for_domain(name))
    }

    fn convert(&self, mut draft: Draft) -> Draft {
        self.own.visit();
        self.appended.visit();
        let clients = self.listeners("ejabberd_c2s");
        let rules = Vec::from_iter(clients.iter().map(|listener| {
            self.access_rule(listener.get("access"), "all")
                .within(self.name)
        }));
        convert_logins(&rules, &mut draft);
        draft.old_database(self.option("sql_type"));
        auth::convert(self, &mut draft);
        self.convert_federation(&mut draft);
        modules::convert(self, &mut draft);
        register::convert(self, &mut draft);
        calls::convert(self, &mut draft);
        services::convert(self, &mut draft);
        spam::convert(self, &mut draft);
        draft.replace_in(KEYS_WITHOUT_KEYWORD, "@HOST@", self.name);
        self.explain_replaced_rules(&mut draft);
        // A definition has an effect only through the keys that refer to it.
        for scope in [self.root, self.own, self.appended] {
            for name in ["acl", "access_rules", "shaper", "shaper_rules"] {
                scope.child(name).consume();
            }
        }
        draft
    }

    fn convert_federation(&self, draft: &mut Draft) {
        let dialback = self.module("mod_s2s_dialback");
        let is_unrestricted =
            self.access_rule(dialback.get("access"), "all").allowed() == Audience::Everyone;
        if !is_unrestricted {
            draft.note(
                dialback.get("access"),
                Label::Stricter,
                "dialback is disabled; allow it for single domains in [[s2s.remote]]",
            );
        }
        // With this deprecated value, ejabberd unloads the dialback module.
        let needs_certificate = self.option("s2s_use_starttls").text() == Some("required_trusted");
        let allowed = if dialback.visit() && is_unrestricted && !needs_certificate {
            "dialback"
        } else {
            "verified"
        };
        let key = self.option("s2s_access").or(self.option("s2s_policy"));
        let rule = self.access_rule(key, "all");
        let mut default = "refuse";
        let mut exceptions = Vec::new();
        for (audience, value) in &rule.clauses {
            let policy = if *value == "allow" { allowed } else { "refuse" };
            let audience = match audience {
                Audience::Remote(denied) => denied,
                other => other,
            };
            match audience {
                Audience::Everyone => {
                    default = policy;
                    break;
                }
                Audience::Domain(domain) => exceptions.push((domain.as_str(), policy)),
                // A server's JID has no local part.
                Audience::Nobody | Audience::Local | Audience::User(_) => {}
                _ => draft.refuse(
                    rule.key,
                    "Meerkat matches remote servers only by domain or as *.DOMAIN: rewrite the ACL",
                ),
            }
        }
        draft.federation(default, &exceptions);
        if !dialback.is_set() && !self.encrypts_federation() && draft.is_federated() {
            draft.note_setting(
                "s2s.policy",
                Label::MoreOpen,
                "Meerkat federates, while ejabberd could authenticate no server without \
                 `s2s_use_starttls` or mod_s2s_dialback; \"refuse\" disables federation",
            );
        }
        self.convert_ca(draft);
        draft.set_some("s2s.idle_seconds", self.option("s2s_timeout").seconds());
        draft.set_some(
            "s2s.retry_seconds",
            self.option("s2s_max_retry_delay").seconds(),
        );
    }

    /// Whether other servers could present certificates. STARTTLS is off by default.
    fn encrypts_federation(&self) -> bool {
        let listeners = self.listeners("ejabberd_s2s_in");
        !matches!(self.option("s2s_use_starttls").text(), None | Some("false"))
            || listeners.iter().any(|listener| listener.get("tls").flag())
    }

    fn convert_ca(&self, draft: &mut Draft) {
        let default = self.option("ca_file");
        match (self.option("s2s_cafile").text(), default.text()) {
            (None, None) => {}
            (None, Some(file)) if IMAGE_CA_FILES.contains(&file) => draft.ignore(default),
            (Some(file), _) | (None, Some(file)) => draft.set("s2s.ca", file),
        }
    }
}
