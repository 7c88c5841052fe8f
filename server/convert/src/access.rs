//! The access rules of MongooseIM and ejabberd, reduced to the cases that Meerkat can express.

use std::net::IpAddr;

use crate::draft::Draft;
use crate::tree::{Node, parse_integer};

/// The entities that a clause matches, or that a rule allows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Audience {
    Everyone,
    /// The accounts of this server.
    Local,
    Loopback,
    /// A domain, or its subdomains as `*.DOMAIN`.
    Domain(String),
    /// Any other subset.
    Selected,
    Nobody,
}

impl Audience {
    pub fn of_network(network: &str) -> Audience {
        let (address, prefix) = network.split_once('/').unwrap_or((network, "128"));
        match (address.parse::<IpAddr>(), prefix.parse::<u8>()) {
            (Ok(_), Ok(0)) => Audience::Everyone,
            (Ok(address @ IpAddr::V4(_)), Ok(8..)) | (Ok(address), Ok(104..))
                if address.to_canonical().is_loopback() =>
            {
                Audience::Loopback
            }
            _ => Audience::Selected,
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
    /// Returns the entities that the rule allows.
    pub fn allowed(&self) -> Audience {
        let mut allowed = Audience::Nobody;
        let mut has_denial = false;
        for (audience, value) in &self.clauses {
            match (audience, matches!(*value, "allow" | "default")) {
                (Audience::Nobody, _) => {}
                (Audience::Everyone, false) => break,
                (_, false) => has_denial = true,
                (Audience::Everyone, true) if !has_denial => return Audience::Everyone,
                (_, true) if allowed == Audience::Local => {}
                (Audience::Local, true) if !has_denial => allowed = Audience::Local,
                (Audience::Loopback, true) if allowed != Audience::Selected => {
                    allowed = Audience::Loopback
                }
                (_, true) => allowed = Audience::Selected,
            }
        }
        allowed
    }

    /// Returns the value for an ordinary account, and notes the exceptions as lost.
    pub fn common_value(&self, draft: &mut Draft) -> Option<&'a str> {
        for (audience, value) in &self.clauses {
            if audience.includes_local() {
                return Some(value);
            } else if *audience != Audience::Nobody {
                draft.note(
                    self.key,
                    "lost: the exceptions of this rule; all accounts have the same limit",
                );
            }
        }
        None
    }

    pub fn convert_limit(&self, key: &str, draft: &mut Draft) {
        let limit = self.common_value(draft).and_then(parse_integer);
        draft.set_some(key, limit);
    }

    /// Fails the conversion unless all local accounts may perform `action`.
    pub fn require_local(&self, action: &str, draft: &mut Draft) {
        if !self.allowed().includes_local() {
            draft.refuse_rule(self.key, &format!("let all accounts {action}"));
        }
    }

    /// Like `require_local`, for a service that users of other servers can also reach.
    pub fn require_everyone(&self, action: &str, draft: &mut Draft) {
        match self.allowed() {
            Audience::Everyone => {}
            Audience::Local if !draft.is_federated() => {}
            _ => draft.refuse_rule(
                self.key,
                &format!("let all users, also of other servers, {action}"),
            ),
        }
    }

    /// Converts `access_createnode`, which also applies to PEP if that is among the `plugins`.
    pub fn convert_node_creation(&self, plugins: &Node, draft: &mut Draft) {
        if plugins.texts().contains(&"pep") {
            self.require_local(
                "create PEP nodes; `modules.pubsub.creators` can still restrict the PubSub service",
                draft,
            );
        }
        self.convert_creation("pubsub", draft);
    }

    /// Converts a rule for creating the rooms or nodes of a module.
    pub fn convert_creation(&self, module: &str, draft: &mut Draft) {
        if !self.allowed().includes_local() {
            draft.restrict_creation(module);
            draft.note(
                self.key,
                &format!(
                    "changed: only `general.admins` have this right; \
                     see `modules.{module}.creators`"
                ),
            );
        }
    }
}

/// Enables in-band registration if none of the rules restricts it. Returns whether it is enabled.
pub fn convert_registration(rules: &[Rule<'_>], draft: &mut Draft) -> bool {
    let is_closed =
        |rule: &&Rule<'_>| matches!(rule.allowed(), Audience::Nobody | Audience::Loopback);
    let closing = rules.iter().find(is_closed);
    draft.enable("register", closing.is_none());
    match closing {
        Some(rule) if rule.allowed() == Audience::Loopback => draft.note(
            rule.key,
            "stricter: registration cannot be limited to this machine, so it is disabled; \
             use `meerkatctl account registerUser` or the admin API",
        ),
        Some(_) => {}
        None => {
            for rule in rules.iter().filter(|rule| !rule.allowed().includes_local()) {
                draft.refuse_rule(
                    rule.key,
                    "let anyone register, or disable registration and use invitations",
                );
            }
        }
    }
    closing.is_none()
}
