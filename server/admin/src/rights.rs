//! Checks a caller's rights against the rule of a parsed command. No front end does this itself.

use meerkat_storage::invites::Invite;
use xmpp_core::{BareJid, Jid};

use super::commands::report;
use super::commands::shared::args;
use super::invocation::Invocation;
use super::rule::{Effect, Rule, SiteRule, Target, UserRule};
use super::{Admin, Caller, Code, Interface, Refusal, RefusalReason, Subject};

impl Admin {
    /// Fails with `Code::Forbidden` if the caller may not run the command.
    pub(super) async fn authorize(
        &self,
        caller: &Caller,
        call: &Invocation,
    ) -> Result<(), Refusal> {
        self.check_login(caller).await?;
        let name = &call.name;
        let rule = match call.rule {
            Some(rule) => rule,
            None if caller.interface == Interface::Socket => return Ok(()),
            None => return forbidden(format!("{name} can be run only with meerkatctl")),
        };
        if let Some(user) = &caller.account {
            return self.authorize_user(user, rule, call);
        }
        if !rule.accepts_role_of(caller) {
            return forbidden(format!("{name} requires the role {}", rule.role));
        }
        if caller.interface == Interface::Site {
            Box::pin(self.authorize_on_site(rule, call)).await?;
        }
        if caller.is_unrestricted() {
            return Ok(());
        }
        let mut has_scope = false;
        for target in rule.targets {
            for jid in self.addresses(call, target)? {
                has_scope = true;
                self.check_domain(caller.domains.as_deref(), jid.domain())?;
                self.check_protected(rule, target, &jid)?;
                if let Target::Invitee { username, .. } = target
                    && call.texts(username).next().is_none()
                {
                    self.check_admins_exist(jid.domain()).await?;
                }
            }
        }
        match &caller.domains {
            Some(domains) if !has_scope => forbidden(format!(
                "{name} applies to all domains{}, but the caller is limited to {}",
                if rule.has_scope() {
                    " unless an argument names one"
                } else {
                    ""
                },
                domains.join(", ")
            )),
            _ => Ok(()),
        }
    }

    async fn authorize_on_site(&self, rule: &Rule, call: &Invocation) -> Result<(), Refusal> {
        let name = &call.name;
        if !rule.is_on_site() {
            return forbidden(format!("{name} is not available on the site"));
        }
        if rule.site_rule != Some(SiteRule::ReportedMessage) {
            return Ok(());
        }
        let text = |key| call.texts(key).next();
        // `with` and `sender` could select another message that has the same `id` attribute.
        if let (Some(archive), Some(id), None) =
            (text("archive"), text("id"), text("with").or(text("sender")))
            && report::cites(self, &args::owner(archive)?, id).await?
        {
            return Ok(());
        }
        forbidden(format!(
            "on the site, {name} accepts only a message that a report cites"
        ))
    }

    /// Fails with `Code::NotAllowed` if a user tries to act for another account.
    fn authorize_user(
        &self,
        user: &BareJid,
        rule: &Rule,
        call: &Invocation,
    ) -> Result<(), Refusal> {
        let Some(user_rule) = rule.user_rule else {
            return forbidden(format!("{} can be run only by an operator", call.name));
        };
        if user_rule == UserRule::AsClient {
            return Ok(());
        }
        let mut accounts = Vec::new();
        for target in rule.targets {
            if !matches!(target, Target::Scope(_)) {
                accounts.extend(self.addresses(call, target)?);
            }
        }
        if accounts.is_empty() || accounts.iter().any(|jid| jid.bare() != *user) {
            let why = format!("{user} can act only for its own account");
            return Err(Refusal::new(Code::NotAllowed, why).about(Subject::Account));
        }
        Ok(())
    }

    /// Parses the values of a target as the handlers do. An invalid value is an error, so that it
    /// cannot bypass the checks.
    fn addresses(&self, call: &Invocation, target: &Target) -> Result<Vec<Jid>, Refusal> {
        match *target {
            Target::Recorded(_) | Target::Peer(_) => return Ok(Vec::new()),
            Target::AccountParts { username, domain } | Target::Invitee { username, domain } => {
                if let Some(parts) = call.texts(username).zip(call.texts(domain)).next() {
                    // The domain comes first, so that a caller learns nothing about other domains.
                    let domain = args::address(parts.1)?;
                    let account = self.node.directory.account_jid(parts.0, parts.1).ok();
                    let account = account.map(|account| account.jid());
                    return Ok([domain].into_iter().chain(account).collect());
                }
            }
            Target::StanzaSender(_)
                if call.texts("from").next().is_none() && call.values(target).is_empty() =>
            {
                let why = "the stanza is invalid, or has no `from` attribute";
                return Err(Refusal::new(Code::BadStanza, why));
            }
            _ => {}
        }
        call.values(target)
            .iter()
            .map(|text| args::address(text))
            .collect()
    }

    /// Checks the current caller's rights for an account that the command's arguments do not name.
    pub(super) fn check_may_act_for(&self, account: &BareJid) -> Result<(), Refusal> {
        self.check_domain(self.caller_domains.as_deref(), account.domain())?;
        if self.is_protected(account) {
            return protected(account);
        }
        Ok(())
    }

    fn check_domain(&self, allowed: Option<&[String]>, domain: &str) -> Result<(), Refusal> {
        match allowed {
            Some(domains) if !domains.iter().any(|own| self.belongs_to(domain, own)) => {
                let why = format!("the caller has no rights for the domain {domain}");
                Err(Refusal::new(Code::Forbidden, why).because(RefusalReason::OtherDomain))
            }
            _ => Ok(()),
        }
    }

    /// Returns whether `domain` is `own` or one of its services. A suffix is not enough, because
    /// `a.example.com` may belong to another customer than `example.com`.
    pub(super) fn belongs_to(&self, domain: &str, own: &str) -> bool {
        let router = &self.node.router;
        if domain == own {
            return true;
        }
        !router.is_served(domain)
            && !router.domains().is_disabled(domain)
            && router.services(own).iter().any(|(name, _)| name == domain)
    }

    /// An account in `general.admins` can run ad-hoc commands for all domains, so control of it
    /// would raise a restricted caller's rights.
    fn check_protected(&self, rule: &Rule, target: &Target, jid: &Jid) -> Result<(), Refusal> {
        if rule.effect == Effect::Read || matches!(target, Target::Scope(_)) {
            return Ok(());
        }
        let account = jid.bare();
        if self.node.config().general.admins.contains(&account) {
            return protected(&account);
        }
        Ok(())
    }

    /// Returns whether the current command must leave an account's data alone. A command that
    /// deletes from all accounts of a domain calls this, because its arguments name none of them.
    pub(super) fn is_protected(&self, account: &BareJid) -> bool {
        self.is_restricted && self.node.config().general.admins.contains(account)
    }

    /// Fails if the current command may not return a link for a stored invitation, whose accounts
    /// its arguments do not name.
    pub(super) async fn authorize_link(&self, invite: &Invite) -> Result<(), Refusal> {
        if !self.is_restricted {
            return Ok(());
        }
        let invitee = invite
            .username
            .as_ref()
            .map(|name| args::address(&format!("{name}@{}", invite.domain)));
        let invitee = invitee.transpose()?.map(|jid| jid.bare());
        let contact = invite.inviter.as_ref().filter(|_| invite.subscribes);
        let protected_account = invitee
            .iter()
            .chain(contact)
            .find(|jid| self.is_protected(jid));
        match protected_account {
            Some(account) => protected(account),
            None if invitee.is_none() => self.check_admins_exist(&invite.domain).await,
            None => Ok(()),
        }
    }

    /// An invitee who may choose any name could register a missing account of `general.admins`.
    async fn check_admins_exist(&self, domain: &str) -> Result<(), Refusal> {
        let config = self.node.config();
        for admin in config
            .general
            .admins
            .iter()
            .filter(|admin| admin.domain() == domain)
        {
            if self.node.directory.find(admin).await?.is_none() {
                return forbidden(format!(
                    "{admin} is in general.admins but does not exist, so an invitation without a username requires the role admin for all domains"
                ));
            }
        }
        Ok(())
    }
}

fn protected(account: &BareJid) -> Result<(), Refusal> {
    forbidden(format!(
        "{account} is in general.admins, so this requires the role admin for all domains"
    ))
}

fn forbidden(why: String) -> Result<(), Refusal> {
    Err(Refusal::new(Code::Forbidden, why))
}
