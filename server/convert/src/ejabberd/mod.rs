//! ejabberd's `ejabberd.yml`.

mod auth;
mod certificates;
mod listeners;
mod modules;
mod preprocess;
mod rules;
mod services;
mod spam;
mod yaml;

use std::path::Path;

use crate::access::Audience;
use crate::draft::Draft;
use crate::files::directory_of;
use crate::tree::{ABSENT, Node};
use crate::unread::UnreadKeys;
use crate::{ConvertError, Environment};

const UNREAD: UnreadKeys = UnreadKeys {
    irrelevant: "*db_type default_db default_ram_db *use_cache *cache_size *cache_missed *cache_life_time *queue_type \
        queue_dir max_fsm_queue oom_* net_ticktime rpc_timeout log_rotate_* log_burst_* sql_* *_sql_schema redis_* *dhfile \
        *ciphers *protocol_options iqdisc language versioning store_current_id assume_mam_usage resend_on_timeout \
        custom_headers file_mode dir_mode oauth_access",
    restrictive: "ldap_dn_filter jwt_auth_only_rule mod_filter mod_spam_filter regexp_room_id",
};

/// The copies of the public CAs in ejabberd's two container images.
const IMAGE_CA_FILES: [&str; 2] = [
    "/opt/ejabberd/conf/cacert.pem",
    "/home/ejabberd/conf/cacert.pem",
];

pub fn convert(text: &str, file: &Path, environment: &Environment) -> Result<Draft, ConvertError> {
    let root = preprocess::load(text, file, environment)?;
    let domains = root.get("hosts").texts();
    let mut draft = Draft::new(&domains, file)?;
    draft.log_level(root.get("loglevel").text().unwrap_or("info"));
    let global = Host {
        name: domains[0],
        domains: &domains,
        root: &root,
        own: &ABSENT,
        appended: &ABSENT,
    };
    listeners::convert(&global, &mut draft);
    certificates::convert(&root, &directory_of(file), &mut draft);
    global.convert_admins(&mut draft);
    let drafts = domains.iter().map(|name| {
        let host = global.for_domain(name);
        (Some(*name), host.convert(draft.for_host()))
    });
    draft.merge_hosts(drafts.collect());
    draft.note(
        root.get("api_permissions"),
        "changed: the admin API accepts `general.admins` and tokens with roles",
    );
    UNREAD.report(&root, &mut draft);
    Ok(draft)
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
    /// The domain's `host_config`, whose options replace the global ones.
    own: &'a Node,
    /// The domain's `append_host_config`, whose options extend them.
    appended: &'a Node,
}

impl<'a> Host<'a> {
    fn for_domain(&self, name: &'a str) -> Host<'a> {
        let section = |key| self.root.get(key).child(name);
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
            .or(self.own.child(name))
            .or(self.root.child(name))
    }

    /// Returns the entries of a list or mapping, with the appended ones last.
    fn entries(&self, option: &str) -> Vec<&'a Node> {
        let base = self.own.child(option).or(self.root.child(option));
        [pairs(base), pairs(self.appended.child(option))].concat()
    }

    fn entry(&self, option: &str, name: &str) -> &'a Node {
        self.entries(option)
            .into_iter()
            .rfind(|entry| entry.name == name)
            .unwrap_or(&ABSENT)
    }

    fn module(&self, name: &str) -> &'a Node {
        self.entry("modules", name)
    }

    fn convert(&self, mut draft: Draft) -> Draft {
        self.own.visit();
        self.appended.visit();
        for listener in self.root.get("listen").items() {
            if listener.get("module").text() == Some("ejabberd_c2s") {
                self.access_rule(listener.get("access"), "all")
                    .require_local("log in", &mut draft);
            }
        }
        draft.old_database(self.option("sql_type"));
        auth::convert(self, &mut draft);
        self.convert_federation(&mut draft);
        modules::convert(self, &mut draft);
        services::convert(self, &mut draft);
        spam::convert(self, &mut draft);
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
                "stricter: dialback is disabled; allow it for single domains in [[s2s.remote]]",
            );
        }
        // With this deprecated value, ejabberd unloads the dialback module.
        let needs_certificate = self.option("s2s_use_starttls").text() == Some("required_trusted");
        let allowed = if dialback.visit() && is_unrestricted && !needs_certificate {
            "dialback"
        } else {
            "verified"
        };
        let rule = self.access_rule(self.option("s2s_access"), "all");
        let mut default = "refuse";
        let mut exceptions = Vec::new();
        for (audience, value) in &rule.clauses {
            let policy = if *value == "allow" { allowed } else { "refuse" };
            match audience {
                Audience::Everyone => {
                    default = policy;
                    break;
                }
                Audience::Domain(domain) => exceptions.push((domain.as_str(), policy)),
                Audience::Nobody | Audience::Local => {}
                _ => draft.refuse(
                    rule.key,
                    "Meerkat matches remote servers only by domain or as *.DOMAIN: rewrite the ACL",
                ),
            }
        }
        draft.federation(default, &exceptions);
        self.convert_ca(draft);
        draft.set_some("s2s.idle_seconds", self.option("s2s_timeout").seconds());
        draft.set_some(
            "s2s.retry_seconds",
            self.option("s2s_max_retry_delay").seconds(),
        );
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
