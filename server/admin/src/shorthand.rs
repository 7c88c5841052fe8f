//! Completes the arguments that a caller with one domain can abbreviate: an omitted domain, and a
//! username in place of an account's JID.
//!
//! This precedes the rights check, the audit record and the idempotency key, so all of them see the
//! same command as for the long form.

use serde_json::Value;
use xmpp_core::BareJid;

use super::commands::shared::args::{self, ONLY_DOMAIN};
use super::invocation::Invocation;
use super::rule::Target;
use super::{Admin, AdminCommand, Caller, Code, Interface, Refusal, RefusalReason, catalog};

/// The key of the argument that can be omitted.
const DOMAIN: &str = "domain";
/// The number of domains that an error names.
const MAX_NAMED_DOMAINS: usize = 10;

impl Admin {
    /// Replaces the abbreviations in a command and in its invocation.
    pub(super) fn expand_shorthand(
        &self,
        caller: &Caller,
        command: &mut AdminCommand,
        call: &mut Invocation,
    ) -> Result<(), Refusal> {
        let expanded = self
            .expand_domain(caller, call)
            .and_then(|has_changed| Ok(self.expand_usernames(caller, call)? || has_changed));
        match expanded {
            Ok(true) => *command = call.to_command()?,
            Ok(false) => {}
            // The rights check refuses this caller, who must not learn the names of the domains.
            Err(_) if call.rule.is_some_and(|rule| !rule.accepts_role_of(caller)) => {}
            Err(refusal) => return Err(refusal),
        }
        Ok(())
    }

    /// Returns the JID that `text` abbreviates, or `None` if it is not a username. A resource may
    /// follow the username. `domain` is the command's own domain, if it has one.
    pub(super) fn expand_username(
        &self,
        caller: &Caller,
        text: &str,
        domain: Option<&str>,
    ) -> Result<Option<String>, Refusal> {
        let (name, resource) = text.split_at(text.find('/').unwrap_or(text.len()));
        if name.is_empty() || name.contains('@') || self.is_own_domain(caller, name) {
            return Ok(None);
        }
        let domain = match domain {
            Some(domain) => domain.to_owned(),
            None => self.only_domain(caller).map_err(|choices| {
                let why = format!("{text} is not an account JID: it has no domain{choices}");
                Refusal::new(Code::BadAddress, why)
            })?,
        };
        Ok(Some(format!("{name}@{domain}{resource}")))
    }

    /// Refuses a [`Target::Peer`] that is the username of an account. It reveals the account, so it
    /// follows the rights check.
    pub(super) async fn check_peers(
        &self,
        caller: &Caller,
        call: &Invocation,
    ) -> Result<(), Refusal> {
        let targets = call.rule.filter(|_| accepts_shorthand(caller));
        let targets = targets.into_iter().flat_map(|rule| rule.targets);
        let peers = targets.filter(|target| matches!(target, Target::Peer(_)));
        let words = peers.flat_map(|target| call.values(target));
        for word in Vec::from_iter(words.filter(|word| !word.contains(['@', '.', '/']))) {
            let Ok(Some(jid)) = self.expand_username(caller, &word, None) else {
                continue;
            };
            if let Ok(jid) = BareJid::parse(&jid)
                && self.node.router.store().account(&jid).await?.is_some()
            {
                let why = format!(
                    "{word} is ambiguous: write {jid} for the account, or \"{word}.\" for a domain"
                );
                return Err(Refusal::new(Code::BadAddress, why));
            }
        }
        Ok(())
    }

    /// Returns whether the domain was omitted.
    fn expand_domain(&self, caller: &Caller, call: &mut Invocation) -> Result<bool, Refusal> {
        if call.arguments[DOMAIN] != ONLY_DOMAIN || !has_optional_domain(call) {
            return Ok(false);
        }
        // The audit record of a failure must not have the placeholder as a target.
        call.arguments[DOMAIN] = Value::Null;
        let domain = if accepts_shorthand(caller) {
            self.only_domain(caller)
        } else {
            Err(String::new())
        };
        let domain = domain.map_err(|choices| {
            let why = format!("missing argument: {DOMAIN}{choices}");
            Refusal::new(Code::BadRequest, why).because(RefusalReason::DomainRequired)
        })?;
        call.arguments[DOMAIN] = domain.into();
        Ok(true)
    }

    /// Returns whether the command had a username in place of a JID.
    fn expand_usernames(&self, caller: &Caller, call: &mut Invocation) -> Result<bool, Refusal> {
        let Some(rule) = call.rule else {
            return Ok(false);
        };
        if !rule.accepts_usernames || !accepts_shorthand(caller) {
            return Ok(false);
        }
        let domain = call.arguments[DOMAIN].as_str().map(str::to_owned);
        let mut has_changed = false;
        for target in rule.targets {
            let Target::Account(key) = target else {
                continue;
            };
            for text in call.texts_mut(key) {
                if let Some(jid) = self.expand_username(caller, text, domain.as_deref())? {
                    (*text, has_changed) = (jid, true);
                }
            }
        }
        Ok(has_changed)
    }

    /// Returns the caller's only domain, or else the end of an error message that names its domains.
    ///
    /// A disabled domain counts, so that disabling one never redirects a command to the other. An
    /// anonymous domain has no accounts to manage, and counts only if there is no other.
    fn only_domain(&self, caller: &Caller) -> Result<String, String> {
        let (served, config) = (self.node.router.domains(), self.node.config());
        let mut domains: Vec<&str> = match &caller.domains {
            Some(own) => own.iter().map(String::as_str).collect(),
            None => (served.by_name.keys().chain(&served.disabled))
                .map(String::as_str)
                .collect(),
        };
        if domains.iter().any(|name| !config.allows_anonymous(name)) {
            domains.retain(|name| !config.allows_anonymous(name));
        }
        domains.sort_unstable();
        domains.dedup();
        match domains[..] {
            [] => Err(String::new()),
            [only] => Ok(only.to_owned()),
            _ => {
                let (named, others) = domains.split_at(domains.len().min(MAX_NAMED_DOMAINS));
                let others = match others.len() {
                    0 => String::new(),
                    count => format!(" and {count} more"),
                };
                Err(format!("; choose one of {}{others}", named.join(", ")))
            }
        }
    }

    /// Returns whether `name` is a domain of this server that the caller may know of. Any other
    /// answer would let a tenant probe for the domains of other tenants.
    fn is_own_domain(&self, caller: &Caller, name: &str) -> bool {
        let Ok(name) = args::domain(name) else {
            return false;
        };
        let router = &self.node.router;
        match &caller.domains {
            Some(domains) => domains.iter().any(|own| self.belongs_to(&name, own)),
            None => router.is_ours(&name) || router.domains().is_disabled(&name),
        }
    }
}

/// The APIs of other servers keep their own rules for arguments, and so does the user API.
fn accepts_shorthand(caller: &Caller) -> bool {
    use Interface::{Ejabberd, Graphql, MongooseimRest};
    caller.account.is_none() && !matches!(caller.interface, Graphql | MongooseimRest | Ejabberd)
}

/// A command that requires its domain, such as one that deletes it, does not accept the placeholder
/// either. A command without a catalog entry comes from `meerkatctl` itself.
fn has_optional_domain(call: &Invocation) -> bool {
    catalog::find(&call.name).is_none_or(|entry| {
        let mut arguments = entry.arguments.iter();
        arguments.any(catalog::Argument::defaults_to_only_domain)
    })
}
