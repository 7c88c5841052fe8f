//! The access rules of MongooseIM and ejabberd, reduced to the cases that Meerkat can express.

mod network;
mod patterns;
mod registration;

use self::network::Network;
pub use self::network::{intersect_networks, is_loopback};
pub use self::patterns::{Pattern, Unit};
use crate::draft::Draft;
use crate::files::is_match;
use crate::note::Label;
use crate::tree::{Node, parse_integer};

/// The entities that a clause matches, or that a rule allows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Audience {
    Everyone,
    /// The accounts of this server.
    Local,
    Network(Network),
    /// A JID, or a username on the domains that are added at run time.
    User(String),
    /// A domain, or its subdomains as `*.DOMAIN`.
    Domain(String),
    /// The local accounts whose names match, on one domain or on all.
    Names(Pattern, Option<String>),
    /// A denied audience that has no account of this server.
    Remote(Box<Audience>),
    /// Any other subset.
    Selected,
    Nobody,
}

impl Audience {
    pub fn of_network(network: &str) -> Audience {
        Network::parse(network).map_or(Audience::Selected, Audience::Network)
    }

    fn is_refused_server(&self, draft: &Draft) -> bool {
        let Audience::Remote(denied) = self else {
            return false;
        };
        match &**denied {
            Audience::Domain(name) | Audience::User(name) => {
                draft.refuses_server(name.rsplit('@').next().unwrap_or(name))
            }
            _ => false,
        }
    }

    pub fn includes_local(&self) -> bool {
        matches!(self, Audience::Everyone | Audience::Local)
    }
}

/// A rule, whose result is the value of the first matching clause.
pub struct Rule<'a> {
    /// The key that refers to the rule.
    pub key: &'a Node,
    pub clauses: Vec<(Audience, &'a str)>,
}

impl<'a> Rule<'a> {
    /// Leaves out other domains and their accounts, for a rule that only a domain's own accounts meet.
    pub fn within(mut self, domain: &str) -> Rule<'a> {
        let domain = domain.to_lowercase();
        let suffix = format!("@{domain}");
        self.clauses.retain_mut(|(audience, _)| match audience {
            Audience::User(jid) => jid.to_lowercase().ends_with(&suffix),
            Audience::Domain(pattern) => {
                let is_own = is_match(&pattern.to_lowercase(), &domain);
                *audience = Audience::Local;
                is_own
            }
            Audience::Names(_, Some(own)) => own.to_lowercase() == domain,
            Audience::Remote(_) => false,
            _ => true,
        });
        self
    }

    /// Returns the entities that the rule allows.
    pub fn allowed(&self) -> Audience {
        let mut allowed = Audience::Nobody;
        let (mut has_denial, mut denies_remote) = (false, false);
        for (audience, value) in &self.clauses {
            let is_any_address = matches!(audience, Audience::Network(network) if network.is_all());
            match (
                if is_any_address {
                    &Audience::Everyone
                } else {
                    audience
                },
                allows(value),
            ) {
                (Audience::Nobody, _) => {}
                (Audience::Everyone, false) => break,
                (Audience::Remote(_), _) => denies_remote = true,
                (_, false) => has_denial = true,
                (Audience::Everyone, true) if !has_denial && denies_remote => {
                    return Audience::Local;
                }
                (Audience::Everyone, true) if !has_denial => return Audience::Everyone,
                (_, true) if allowed == Audience::Local => {}
                (Audience::Local, true) if !has_denial => allowed = Audience::Local,
                (_, true) => allowed = Audience::Selected,
            }
        }
        allowed
    }

    /// Returns the value for an ordinary account, and notes the exceptions, which `size` compares.
    pub fn common_value(&self, size: impl Fn(&str) -> i64, draft: &mut Draft) -> Option<&'a str> {
        for (audience, value) in &self.clauses {
            if audience.includes_local() {
                return Some(value);
            } else if *audience != Audience::Nobody {
                let mut common = self
                    .clauses
                    .iter()
                    .filter(|(audience, _)| audience.includes_local());
                let common = common.next().map_or(i64::MAX, |(_, value)| size(value));
                let label = if size(value) < common {
                    Label::MoreOpen
                } else {
                    Label::Stricter
                };
                draft.note(
                    self.key,
                    label,
                    "the exceptions of this rule do not apply; all accounts have the same limit",
                );
            }
        }
        None
    }

    pub fn convert_limit(&self, key: &str, draft: &mut Draft) {
        let limit = self
            .common_value(|value| parse_integer(value).unwrap_or(i64::MAX), draft)
            .and_then(parse_integer);
        draft.set_some(key, limit);
    }

    /// Returns the accounts and domains that the rule allows, if it only lists some.
    fn listed(&self) -> Option<Vec<&str>> {
        let mut names = Vec::new();
        for (audience, value) in &self.clauses {
            match (audience, allows(value)) {
                (Audience::Nobody | Audience::Remote(_), _) => {}
                (Audience::Everyone, false) => break,
                (Audience::User(jid), true) if jid.contains('@') => names.push(jid.as_str()),
                (Audience::Domain(domain), true) if !domain.contains('*') => names.push(domain),
                _ => return None,
            }
        }
        Some(names)
    }

    /// Returns the accounts that the rule denies, if it allows all other local ones.
    pub fn denied_users(&self) -> Option<Vec<&str>> {
        let (mut denied, mut exempt) = (Vec::new(), Vec::new());
        for (audience, value) in &self.clauses {
            match (audience, allows(value)) {
                (Audience::User(jid), true) => exempt.push(jid.to_lowercase()),
                (Audience::User(jid), false) => {
                    denied.extend((!exempt.contains(&jid.to_lowercase())).then_some(jid.as_str()))
                }
                (_, true) if audience.includes_local() => return Some(denied),
                (Audience::Nobody | Audience::Remote(_), _) | (_, true) => {}
                (_, false) => return None,
            }
        }
        None
    }

    /// Fails the conversion unless all local accounts may perform `action`.
    pub fn require_local(&self, action: &str, draft: &mut Draft) {
        if !self.allowed().includes_local() {
            self.refuse(
                &format!("rule for who may {action}"),
                "allow all accounts",
                draft,
            );
        }
    }

    /// Like `require_local`, for a service that users of other servers can also reach.
    pub fn require_everyone(&self, action: &str, draft: &mut Draft) {
        // A denial adds nothing if federation already refuses that server.
        let mut clauses = self.clauses.clone();
        clauses.retain(|(audience, _)| !audience.is_refused_server(draft));
        match (Rule { clauses, ..*self }).allowed() {
            Audience::Everyone => {}
            Audience::Local if !draft.is_federated() => {}
            _ => self.refuse(
                &format!("rule for who may {action}"),
                "allow all users, also those of other servers",
                draft,
            ),
        }
    }

    fn refuse(&self, feature: &str, consequence: &str, draft: &mut Draft) {
        let hint = if self.clauses.is_empty() {
            ". It allows no user, so check that the rule and its ACL are defined"
        } else {
            ""
        };
        draft.refuse_rule(self.key, feature, &format!("{consequence}{hint}"));
    }

    /// Converts `access_createnode`, which also applies to PEP if that is among the `plugins`.
    pub fn convert_node_creation(&self, plugins: &Node, draft: &mut Draft) {
        if plugins.texts().contains(&"pep") {
            self.require_local(
                "create PEP nodes (`modules.pubsub.creators` is for the service)",
                draft,
            );
        }
        self.convert_creation("pubsub", draft);
    }

    /// Checks a rule for a room setting, which all who may `create` rooms get.
    pub fn compare_with_creation(&self, create: &Rule<'_>, draft: &mut Draft) {
        if !self.allowed().includes_local() && self.clauses != create.clauses {
            draft.note(
                self.key,
                Label::MoreOpen,
                "the owner of any room can choose this",
            );
        }
    }

    /// Converts the rule for who administers all rooms, unless an admin would gain that right.
    pub fn convert_room_admins(&self, draft: &mut Draft) {
        let admins = draft.texts("general.admins");
        let listed = self.listed().unwrap_or_default();
        let is_granted =
            !admins.is_empty() && admins.iter().all(|admin| listed.contains(&admin.as_str()));
        let are_all_admins = (listed.iter()).all(|jid| admins.iter().any(|admin| admin == jid));
        draft.set("modules.muc.admins_manage_rooms", is_granted);
        if self.allowed() != Audience::Nobody && !(is_granted && are_all_admins) {
            draft.note(
                self.key,
                Label::Stricter,
                "only `general.admins` can have this right, with `modules.muc.admins_manage_rooms`",
            );
        }
    }

    /// Converts a rule for creating the rooms or nodes of a module.
    pub fn convert_creation(&self, module: &str, draft: &mut Draft) {
        if let Some(creators) = self.listed().filter(|_| module == "muc") {
            draft.room_creators(creators);
        } else if !self.allowed().includes_local() {
            draft.restrict_creation(module);
            draft.note(
                self.key,
                Label::Changed,
                &format!(
                    "only `general.admins` have this right; \
                     see `modules.{module}.creators`"
                ),
            );
        }
    }
}

/// Converts the rules of the client listeners, as they apply to one domain.
pub fn convert_logins(rules: &[Rule<'_>], draft: &mut Draft) {
    const KEY: &str = "c2s.denied_accounts";
    for rule in rules.iter().filter(|rule| !rule.allowed().includes_local()) {
        let denied = rule.denied_users();
        match denied
            .as_ref()
            .filter(|jids| draft.accepts(KEY, jids.to_vec()))
        {
            Some(jids) => jids.iter().for_each(|jid| draft.push(KEY, *jid)),
            None => rule.refuse(
                "login rules except a list of denied JIDs",
                "let all accounts log in, or deny each by its name and domain",
                draft,
            ),
        }
        if rules.iter().any(|other| other.denied_users() != denied) {
            draft.note(
                rule.key,
                Label::Stricter,
                "`c2s.denied_accounts` applies to all listeners",
            );
        }
    }
}

fn allows(value: &str) -> bool {
    matches!(value, "allow" | "default")
}
