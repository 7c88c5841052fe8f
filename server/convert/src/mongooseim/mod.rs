//! MongooseIM's `mongooseim.toml`, versions 4 to 6.

mod auth;
mod client_certificates;
mod federation;
mod http;
mod integrations;
mod listeners;
mod modules;
mod register;
mod syntax;
mod unread;

use std::path::{Path, PathBuf};

use self::unread::UNREAD;
use crate::access::{Audience, Pattern, Rule, Unit, convert_logins};
use crate::draft::{Draft, Scope};
use crate::files::directory_of;
use crate::note::Label;
use crate::tree::{ABSENT, Node};
use crate::{ConvertError, Environment};

/// The directory of the release in MongooseIM's image, against which it resolves relative paths.
const IMAGE_ROOT: &str = "/usr/lib/mongooseim";

pub fn convert(text: &str, file: &Path, environment: &Environment) -> Result<Draft, ConvertError> {
    let root = syntax::parse(text, file)?;
    let mut domains = root.get("general.hosts").texts();
    let default_domain = root.get("general.default_server_domain").text();
    domains.sort_by_key(|domain| Some(*domain) != default_domain);
    let fallback = if domains.is_empty() {
        default_domain.as_slice()
    } else {
        &domains
    };
    let mut draft = Draft::new(fallback, file)?;
    draft.record_domains(root.get("general.hosts").items());
    draft.log_level(root.get("general.loglevel"), "warning");

    let directory = directory_of(file);
    let global = Host {
        name: "",
        root: &root,
        own: &ABSENT,
        directory: &directory,
        environment,
    };
    let types = root.get("general.host_types").texts();
    let mut hosts: Vec<Host<'_>> = types
        .iter()
        .chain(&domains)
        .map(|name| global.named(name))
        .collect();
    if hosts.is_empty() {
        hosts.push(global);
    }
    listeners::convert(&global, &hosts, &mut draft);
    http::convert(&global, &mut draft);
    let drafts = hosts.iter().map(|host| {
        let scope = if host.is_domain() {
            Scope::Domain
        } else {
            Scope::HostType
        };
        (scope(host.name), host.convert(draft.for_host()))
    });
    draft.merge_hosts(drafts.collect());

    root.get("services").visit();
    root.get("services.service_bosh").visit();
    draft.old_database(root.get("outgoing_pools.rdbms"));
    draft.note(
        root.get("instrumentation"),
        Label::Changed,
        "Meerkat has its own Prometheus metrics",
    );
    UNREAD.report(&root, &mut draft);
    Ok(draft)
}

/// The configuration as one domain or host type sees it.
#[derive(Clone, Copy)]
struct Host<'a> {
    name: &'a str,
    root: &'a Node,
    /// The entry of `host_config`.
    own: &'a Node,
    directory: &'a Path,
    environment: &'a Environment,
}

impl<'a> Host<'a> {
    fn named(&self, name: &'a str) -> Host<'a> {
        let mut entries = self.root.get("host_config").items().iter();
        let own = entries.find(|entry| {
            entry
                .get("host")
                .or(entry.get("host_type"))
                .text()
                .is_some_and(|own| own.to_lowercase() == name.to_lowercase())
        });
        Host {
            name,
            own: own.unwrap_or(&ABSENT),
            ..*self
        }
    }

    fn is_domain(&self) -> bool {
        self.root.get("general.hosts").texts().contains(&self.name)
    }

    fn convert(&self, mut draft: Draft) -> Draft {
        let clients = self.root.get("listen.c2s").items().iter();
        convert_logins(
            &Vec::from_iter(clients.map(|listener| self.rule(listener.get("access"), "all"))),
            &mut draft,
        );
        self.implicit_rule("max_user_sessions")
            .convert_limit("limits.sessions_per_account", &mut draft);
        auth::convert(self, &mut draft);
        federation::convert(self, &mut draft);
        register::convert(self, &mut draft);
        modules::convert(self, &mut draft);
        integrations::convert(self, &mut draft);
        // A definition has an effect only through the keys that refer to it.
        for scope in [self.root, self.own] {
            scope.get("acl").consume();
            scope.get("access").consume();
            scope.get("shaper").consume();
        }
        draft
    }

    /// Returns a section. One in `host_config` replaces the global one as a whole.
    fn section(&self, name: &str) -> &'a Node {
        let section = self.own.get(name).or_inherited(self.root.get(name));
        section.visit();
        section
    }

    fn module(&self, name: &str) -> &'a Node {
        self.section("modules").child(name)
    }

    /// Returns the connection options of an outgoing pool.
    fn pool(&self, kind: &str, tag: &str) -> &'a Node {
        let find = |scope: &'a Node| {
            scope
                .get("outgoing_pools")
                .child(kind)
                .child(tag)
                .get("connection")
        };
        find(self.own).or(find(self.root))
    }

    /// Resolves a path. Returns `None` for a relative one that exists only in MongooseIM's release.
    fn path(&self, node: &Node) -> Option<PathBuf> {
        let path = Path::new(node.text()?);
        let roots = self
            .directory
            .ancestors()
            .take(2)
            .chain([Path::new(IMAGE_ROOT)]);
        roots
            .map(|root| root.join(path))
            .find(|found| path.is_absolute() || found.exists())
    }

    fn convert_ca(&self, tls: &Node, key: &str, draft: &mut Draft) {
        let node = tls.get("cacertfile");
        match self.path(node) {
            Some(path) => draft.set(key, path.display().to_string()),
            None => draft.note(
                node,
                Label::MoreOpen,
                "the file does not exist, so the system's CAs are trusted",
            ),
        }
    }

    /// Resolves the rule that a key names.
    fn rule(&self, key: &'a Node, default: &str) -> Rule<'a> {
        let rule = self.implicit_rule(key.text().unwrap_or(default));
        Rule {
            key: key.or(rule.key),
            ..rule
        }
    }

    fn implicit_rule(&self, name: &str) -> Rule<'a> {
        let [global, own] = [self.root, self.own].map(|scope| scope.get("access").child(name));
        let mut clauses = self.clauses(global);
        // A host's clauses follow the global ones, but precede a final "allow all".
        let allow_all = (Audience::Everyone, "allow");
        let ends_open = clauses.pop_if(|last| *last == allow_all).is_some() || name == "all";
        clauses.extend(self.clauses(own));
        clauses.extend(ends_open.then_some(allow_all));
        Rule {
            key: own.or(global),
            clauses,
        }
    }

    fn clauses(&self, rule: &'a Node) -> Vec<(Audience, &'a str)> {
        let mut clauses = Vec::new();
        for clause in rule.items() {
            let value = clause.get("value").text().unwrap_or("deny");
            let acl = clause.get("acl").text().unwrap_or("none");
            if acl == "all" {
                clauses.push((Audience::Everyone, value));
            }
            for scope in [self.root, self.own] {
                let patterns = scope.get("acl").child(acl).items();
                clauses.extend(patterns.iter().map(|pattern| {
                    let remote = self.remote(pattern).filter(|_| value == "deny");
                    (remote.unwrap_or_else(|| self.audience(pattern)), value)
                }));
            }
        }
        clauses
    }

    /// Returns the account that a pattern names, if it has no other condition.
    fn user(&self, pattern: &Node) -> Option<Audience> {
        let mut conditions = pattern.items().iter();
        let is_plain = conditions
            .all(|condition| matches!(condition.name.as_str(), "user" | "server" | "match"));
        let user = pattern.get("user").text().filter(|_| is_plain)?;
        let is_current = matches!(pattern.get("match").text(), None | Some("current_domain"));
        Some(
            match pattern
                .get("server")
                .text()
                .or(self.is_domain().then_some(self.name))
            {
                Some(domain)
                    if is_current
                        && self.is_domain()
                        && domain.to_lowercase() != self.name.to_lowercase() =>
                {
                    Audience::Nobody
                }
                Some(domain) => Audience::User(format!("{user}@{domain}")),
                None => Audience::User(user.to_owned()),
            },
        )
    }

    /// Returns the audience of a pattern whose `server` excludes all accounts of this server.
    fn remote(&self, pattern: &Node) -> Option<Audience> {
        let server = pattern.get("server").text()?.to_lowercase();
        let general = self.root.get("general");
        // Any domain may be added to a host type at run time.
        let may_be_served = !general.get("host_types").items().is_empty()
            || (general.get("hosts").texts().iter()).any(|host| host.to_lowercase() == server);
        match pattern.get("match").text() {
            _ if may_be_served => None,
            Some("all") => Some(Audience::Remote(Audience::Domain(server).into())),
            // The other values match only served domains.
            _ => Some(Audience::Nobody),
        }
    }

    fn audience(&self, pattern: &Node) -> Audience {
        let is_trivial = |condition: &Node| match (condition.name.as_str(), condition.text()) {
            ("match", _) | ("user_regexp", Some("" | ".*")) | ("user_glob", Some("*")) => true,
            ("server", server) => server == Some(self.name),
            _ => false,
        };
        match pattern.get("match").text() {
            Some("none") => Audience::Nobody,
            _ if !pattern.items().iter().all(is_trivial) => {
                let conditions = pattern.items().iter();
                let others = Vec::from_iter(conditions.filter(|it| !is_trivial(it)));
                (self.user(pattern).or_else(|| names(&others))).unwrap_or(Audience::Selected)
            }
            Some("all") if !pattern.get("server").is_set() => Audience::Everyone,
            _ => Audience::Local,
        }
    }
}

/// Returns the accounts that these conditions select, if they are one pattern for the name.
fn names(conditions: &[&Node]) -> Option<Audience> {
    let [condition] = conditions else {
        return None;
    };
    let pattern = match condition.name.as_str() {
        "user_regexp" => Pattern::of_pcre(condition.text()?, Unit::Byte),
        "user_glob" => Pattern::of_glob(condition.text()?, Unit::Byte),
        _ => None,
    };
    Some(Audience::Names(pattern?, None))
}
