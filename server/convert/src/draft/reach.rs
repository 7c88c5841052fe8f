//! Converts the modules that limit whom the accounts of a domain can reach.

use super::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) const REACH_LEVEL: &str = "modules.reach.level";
pub(super) const REACH_EXCEPTIONS: &str = "modules.reach.except";

impl Draft {
    /// Converts `mod_domain_isolation` or `mod_isolation`, if it is enabled.
    pub fn isolate_domain(&mut self, module: &Node) {
        if module.is_set() {
            self.set(REACH_LEVEL, "domain");
            self.note(
                module,
                Label::Changed,
                "outgoing stanzas are refused too, and the domain's own components are \
                 reachable; list shared services in modules.reach.except",
            );
        }
    }

    /// Converts a module that also blocks local strangers.
    pub fn limit_to_contacts(&mut self, module: &Node) {
        if self.get(REACH_LEVEL).is_some() {
            self.note_setting(
                REACH_LEVEL,
                Label::MoreOpen,
                "mutual contacts on other domains are reachable",
            );
        }
        self.set(REACH_LEVEL, "contacts");
        self.note(
            module,
            Label::ActionNeeded,
            "accounts reach only their domain's services and mutual contacts, which only \
             a group or an admin command can add; list exempt JIDs and transports in \
             modules.reach.except",
        );
    }

    /// Converts Prosody's `isolate_host`.
    pub fn isolate_host(&mut self, module: &Node, exceptions: &[&str]) {
        self.set(REACH_LEVEL, "domain");
        exceptions
            .iter()
            .for_each(|domain| self.push(REACH_EXCEPTIONS, *domain));
        self.note(
            module,
            Label::Stricter,
            "incoming stanzas are refused too, and no account is exempt; see `modules.reach`",
        );
    }

    /// Replaces the policy of a domain without federation, on a server whose other domains have it.
    pub(super) fn leave_federation(&mut self, domain: &str) {
        self.settings.retain(|key, _| !key.starts_with("s2s."));
        self.settings
            .entry(REACH_LEVEL.to_owned())
            .or_insert("server".into());
        // An exception would let the domain reach another server.
        self.settings.remove(REACH_EXCEPTIONS);
        if self.get(REACH_LEVEL) == Some(&"contacts".into()) {
            let message = format!(
                "the accounts of {domain} can reach their mutual contacts on other servers"
            );
            self.note_setting(REACH_LEVEL, Label::MoreOpen, &message);
        } else {
            let message = format!(
                "this level keeps other servers away from the accounts and services of {domain}"
            );
            self.note_setting(REACH_LEVEL, Label::Changed, &message);
        }
    }
}
