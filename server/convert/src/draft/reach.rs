//! Converts the modules that limit whom the accounts of a domain can reach.

use toml::Value;

use super::Draft;
use super::hosts::HostValues;
use crate::tree::Node;

pub(super) const REACH_LEVEL: &str = "modules.reach.level";

impl Draft {
    /// Converts MongooseIM's `mod_domain_isolation`, if it is enabled.
    pub fn isolate_domain(&mut self, module: &Node) {
        if module.is_set() {
            self.set(REACH_LEVEL, "domain");
            self.note(
                module,
                "changed: outgoing stanzas are refused too, and the domain's own components are \
                 reachable; list shared services in modules.reach.except",
            );
        }
    }

    /// Converts a module that also blocks local strangers.
    pub fn limit_to_contacts(&mut self, module: &Node) {
        self.set(REACH_LEVEL, "contacts");
        self.note(
            module,
            "changed: accounts reach only their domain's services and mutual contacts, which only \
             a group or an admin command can add; list exempt JIDs and transports in \
             modules.reach.except",
        );
    }

    /// Merges the levels of some of `count` domains, and returns those that belong in `[[domain]]`.
    pub(super) fn merge_reach<'a>(
        &mut self,
        mut levels: HostValues<'a>,
        count: usize,
    ) -> Vec<(&'a str, Value)> {
        if levels.len() < count {
            let named = levels
                .iter()
                .map(|(domain, level)| Some(((*domain)?, level.clone())));
            if let Some(overrides) = named.collect() {
                return overrides;
            }
            self.note_setting(
                REACH_LEVEL,
                "changed: the level of a host type now applies to all domains",
            );
        }
        self.set_some(REACH_LEVEL, levels.pop().map(|(_, level)| level));
        Vec::new()
    }
}
