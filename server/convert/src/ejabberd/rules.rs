//! `acl`, `access_rules` and `shaper_rules`.

use super::{Host, pairs};
use crate::access::{Audience, Pattern, Rule, Unit};
use crate::draft::Draft;
use crate::files::is_match;
use crate::note::Label;
use crate::tree::Node;

impl<'a> Host<'a> {
    /// Resolves the access rule that a key names or contains.
    pub(super) fn access_rule(&self, key: &'a Node, default: &'a str) -> Rule<'a> {
        self.rule("access_rules", key, default)
    }

    /// Like `access_rule`, for a rule whose values are shapers or numbers.
    pub(super) fn shaper_rule(&self, key: &'a Node, default: &'a str) -> Rule<'a> {
        self.rule("shaper_rules", key, default)
    }

    /// Checks the `access` of a module for which the default is the rule named `local`.
    pub(super) fn require_local_access(&self, module: &'a Node, action: &str, draft: &mut Draft) {
        let rule = self.access_rule(module.get("access"), "local");
        if rule.key.is_set() {
            return rule.require_local(action, draft);
        }
        // An undefined rule makes the loaded module useless, which is no intended restriction.
        draft.note_setting(
            "access_rules.local",
            Label::MoreOpen,
            &format!("all accounts can {action}; without this rule, none could"),
        );
    }

    /// Names a likely cause of errors, which otherwise point only at an ordinary global rule.
    pub(super) fn explain_replaced_rules(&self, draft: &mut Draft) {
        for option in ["acl", "access_rules"] {
            let own = self.own.child(option);
            if draft.has_errors() && own.is_set() && self.root.child(option).is_set() {
                let hint = "this may cause the other errors, because it replaces the global \
                            option: to add entries, use `append_host_config`";
                draft.refuse(own, hint);
            }
        }
    }

    fn rule(&self, option: &str, key: &'a Node, default: &'a str) -> Rule<'a> {
        key.consume();
        let name = key.scalar().unwrap_or(default);
        let definition = self.definition(option, key, default);
        let clauses = match definition.scalar() {
            Some(value) => vec![(Audience::Everyone, value)],
            None if name == "all" && !definition.is_set() => vec![(Audience::Everyone, "allow")],
            None if option == "shaper_rules" && !definition.is_set() => {
                vec![(Audience::Everyone, name)]
            }
            None => pairs(definition)
                .into_iter()
                .flat_map(|clause| self.clause(clause))
                .collect(),
        };
        Rule {
            key: key.or(definition),
            clauses,
        }
    }

    /// Returns the clauses that a key names or contains.
    fn definition(&self, option: &str, key: &'a Node, default: &str) -> &'a Node {
        match key.children() {
            [] => self.entry(option, key.scalar().unwrap_or(default)),
            _ => key,
        }
    }

    fn clause(&self, clause: &'a Node) -> Vec<(Audience, &'a str)> {
        let audiences = match (clause.scalar(), pairs(clause).as_slice()) {
            (Some(value), _) if clause.name.is_empty() => return vec![(Audience::Everyone, value)],
            (Some(acl), _) => self.acl(acl),
            (None, [condition]) if matches!(condition.name.as_str(), "" | "acl") => {
                match condition.scalar() {
                    Some(acl) => self.acl(acl),
                    None => vec![Audience::Selected],
                }
            }
            (None, [condition]) if condition.items().len() == 1 => self.audiences(condition),
            // All of several conditions must match.
            _ => vec![Audience::Selected],
        };
        let is_undefined = |audience: &Audience| matches!(audience, Audience::User(jid) if jid.split('@').next().is_some_and(is_macro));
        audiences
            .into_iter()
            .filter(|audience| clause.name == "deny" || !is_undefined(audience))
            .map(|audience| match audience {
                // Only a denial is marked, because other servers' users can be admins or creators.
                Audience::Remote(remote) if clause.name != "deny" => *remote,
                other if clause.name == "deny" && self.is_remote(&other) => {
                    Audience::Remote(other.into())
                }
                other => other,
            })
            .map(|audience| (audience, clause.name.as_str()))
            .collect()
    }

    /// Whether an audience names only entities of other servers.
    fn is_remote(&self, audience: &Audience) -> bool {
        let pattern = match audience {
            Audience::Domain(domain) | Audience::Names(_, Some(domain)) => domain,
            Audience::User(jid) => jid.split_once('@').map_or("*", |(_, domain)| domain),
            _ => "*",
        };
        // An undefined macro is no remote domain.
        !is_macro(pattern)
            && !pattern.contains('@')
            && !(self.domains.iter())
                .any(|domain| is_match(&pattern.to_lowercase(), &domain.to_lowercase()))
    }

    /// `host_config` replaces all ACLs, and `append_host_config` replaces those that it names.
    fn acl_patterns(&self, name: &str) -> Vec<&'a Node> {
        let appended = self.appended.child("acl");
        let acls = if appended.child(name).is_set() {
            pairs(appended)
        } else {
            self.entries("acl")
        };
        acls.into_iter()
            .filter(|acl| acl.name == name)
            .flat_map(pairs)
            .collect()
    }

    fn acl(&self, name: &str) -> Vec<Audience> {
        if name == "all" {
            return vec![Audience::Everyone];
        }
        let patterns = self.acl_patterns(name).into_iter();
        let mut audiences: Vec<_> = patterns
            .flat_map(|pattern| self.audiences(pattern))
            .collect();
        let is_named = |domain: &&str| audiences.contains(&Audience::Domain((*domain).to_owned()));
        if self.domains.iter().all(is_named) {
            audiences.push(Audience::Local);
        }
        audiences
    }

    fn audiences(&self, pattern: &Node) -> Vec<Audience> {
        if pattern.name == "user" {
            let users = pairs(pattern)
                .into_iter()
                .flat_map(|user| self.jids(pattern, user));
            return users.map(Audience::User).collect();
        }
        let audience = |value: &Node| match (pattern.name.as_str(), value.scalar()) {
            ("ip", Some(network)) => Audience::of_network(network),
            ("server", Some(domain)) if self.domains == [domain] => Audience::Local,
            // Only `server_glob` has wildcards.
            ("server", Some(domain)) if domain.contains('*') => Audience::Nobody,
            ("server" | "server_glob", Some(domain))
                if !domain.trim_start_matches("*.").contains(['*', '?', '[']) =>
            {
                Audience::Domain(domain.replace("@HOST@", self.name))
            }
            ("server_regexp" | "server_glob", Some(source))
                if translate(pattern, source).is_some_and(|servers| {
                    !self
                        .domains
                        .iter()
                        .any(|domain| servers.may_match(&domain.to_lowercase()))
                }) =>
            {
                Audience::Remote(Audience::Selected.into())
            }
            _ => Audience::Selected,
        };
        if pattern.name.starts_with("user_") {
            let users = pairs(pattern).into_iter();
            return users.map(|user| self.names(pattern, user)).collect();
        }
        pattern.items().iter().map(audience).collect()
    }

    /// Converts one entry of `user_regexp` or `user_glob`, which may name a domain as `user` does.
    fn names(&self, pattern: &Node, user: &Node) -> Audience {
        let Some(text) = user.scalar().map(|text| text.replace("@HOST@", self.name)) else {
            return Audience::Selected;
        };
        let (source, domain) = match text.split_once('@') {
            _ if pattern.scalar().is_none() && !user.name.is_empty() => (&*user.name, Some(&*text)),
            Some((source, domain)) => (source, Some(domain)),
            None => (&*text, None),
        };
        match (pattern.name.as_str(), source, domain) {
            ("user_regexp", "" | ".*", None) | ("user_glob", "*", None) => Audience::Local,
            _ => translate(pattern, source).map_or(Audience::Selected, |names| {
                Audience::Names(names, domain.map(str::to_owned))
            }),
        }
    }

    /// Returns the JIDs of one entry of a `user` pattern.
    fn jids(&self, pattern: &Node, user: &Node) -> Vec<String> {
        match user
            .text()
            .unwrap_or_default()
            .replace("@HOST@", self.name)
            .as_str()
        {
            // Debian's package writes an empty name if no administrator was chosen.
            "" => Vec::new(),
            domain if pattern.scalar().is_none() && !user.name.is_empty() => {
                vec![format!("{}@{domain}", user.name)]
            }
            jid if jid.contains('@') => vec![jid.to_owned()],
            name => self
                .domains
                .iter()
                .map(|domain| format!("{name}@{domain}"))
                .collect(),
        }
    }

    /// Converts the users of the global ACL `admin`. Those of one domain would gain the others.
    pub(super) fn convert_admins(&self, draft: &mut Draft) {
        let are_allowed = self
            .all_domains()
            .all(|host| host.admins_may_configure(draft));
        for pattern in self
            .acl_patterns("admin")
            .into_iter()
            .filter(|_| are_allowed)
        {
            if pattern.name != "user" {
                draft.note(pattern, Label::Stricter, "`general.admins` takes only JIDs");
                continue;
            }
            for user in pairs(pattern) {
                match user.text().unwrap_or_default() {
                    name if is_macro(name) => draft.note(
                        user,
                        Label::ActionNeeded,
                        &format!(
                            "the macro {name} is not defined; list the \
                             administrators in `general.admins`"
                        ),
                    ),
                    _ => self
                        .jids(pattern, user)
                        .into_iter()
                        .for_each(|jid| draft.admin(&jid, user)),
                }
            }
        }
        let is_implied = |host: Host<'_>| !host.configure_rule().0.is_set();
        if !draft.list("general.admins").is_empty() && self.all_domains().any(is_implied) {
            draft.note_setting(
                "general.admins",
                Label::MoreOpen,
                "the ACL `admin` administers the server from a client, although no rule `configure` allowed that",
            );
        }
        let has_commands = |host: Host<'_>| host.module("mod_configure").is_set();
        draft.admin_commands(self.all_domains().all(has_commands));
        for section in ["host_config", "append_host_config"].map(|key| self.root.get(key)) {
            for host in section.items() {
                draft.note(
                    host.get("acl.admin"),
                    Label::ActionNeeded,
                    "not converted, because `general.admins` administer all domains",
                );
            }
        }
    }

    /// Returns the key that decides who administers the server from a client, and its rule.
    fn configure_rule(&self) -> (&'a Node, &'a Node) {
        let key = self.module("mod_configure").get("access");
        key.consume();
        let rule = self.definition("access_rules", key, "configure");
        // A rule that `host_config` hides allows no user.
        let origin = key.or(rule).or(self.root.get("access_rules.configure"));
        (origin, rule)
    }

    /// Whether the ACL `admin` administers the server, and not only its rooms or announcements.
    /// Without a rule it does, as in the default of `api_permissions`.
    fn admins_may_configure(&self, draft: &mut Draft) -> bool {
        let (origin, rule) = self.configure_rule();
        let mut grants = pairs(rule)
            .into_iter()
            .take_while(|clause| clause.name == "allow");
        let is_granted = grants
            .any(|clause| matches!(pairs(clause)[..], [only] if only.scalar() == Some("admin")));
        let are_allowed = is_granted || !origin.is_set();
        if !are_allowed {
            draft.note(
                origin,
                Label::ActionNeeded,
                "list the users whom this rule allows in `general.admins`",
            );
        }
        are_allowed
    }
}

/// Translates the value of a condition such as `user_regexp` or `server_glob`.
fn translate(condition: &Node, source: &str) -> Option<Pattern> {
    match condition.name.split_once('_')?.1 {
        "regexp" => Pattern::of_pcre(source, Unit::Character),
        "glob" => Pattern::of_glob(source, Unit::Character),
        _ => None,
    }
}

/// ejabberd's image defines macros such as `ADMIN` in the environment. Taken as a user name, it would
/// make the account `admin` an administrator.
fn is_macro(text: &str) -> bool {
    let name = text.trim_matches('@');
    name.starts_with(|c: char| c.is_ascii_uppercase())
        && name
            .chars()
            .all(|c| matches!(c, 'A'..='Z' | '0'..='9' | '_'))
}
