//! The rule of a command: who may run it, what the audit log records, and how it is retried.
//!
//! Each category declares the rules of its commands in `RULES`. A command without a rule can be run
//! only through the control socket. A new property of commands belongs here, not in a list of names.

use meerkat_config::AdminRole;

use super::{Caller, Interface};

/// The properties of one command.
#[derive(Debug, Clone, Copy)]
pub struct Rule {
    /// The command's words in `meerkatctl`, joined with slashes: `account/registerUser`.
    pub command: &'static str,
    /// The lowest role that may run the command.
    pub role: AdminRole,
    /// The command's effect.
    pub effect: Effect,
    /// The arguments that are checked or recorded.
    pub targets: &'static [Target],
    /// Whether `general.admins` can run the command as an ad-hoc command.
    pub is_ad_hoc: bool,
    /// Whether the command is a list that is slow or never ends, and sends each item when it occurs.
    pub is_stream: bool,
    /// Whether a domain admin may run the command although it lacks `role`.
    pub is_for_domain_admin: bool,
    /// The condition for the users of the user API, or `None` if the command is only for operators.
    pub user_rule: Option<UserRule>,
    /// The condition for administrators at `/admin/`, or `None` if the command is not offered there.
    pub site_rule: Option<SiteRule>,
    /// The command's use of an idempotency key.
    pub key_use: KeyUse,
    /// Whether a username can replace the JID of a [`Target::Account`].
    pub accepts_usernames: bool,
    /// Whether the common limits on the length of texts apply to the arguments.
    pub limits_texts: bool,
}

/// The condition under which an administrator may run a command at `/admin/`.
///
/// The command must be an ad-hoc command, and its result must reveal nothing of an archive but
/// reported messages. A handler that has to omit something checks `Admin::is_on_site`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SiteRule {
    /// The command accepts any arguments.
    Always,
    /// A report cites the message that the arguments `archive` and `id` name.
    ReportedMessage,
}

/// The condition under which a user may run a command.
///
/// A user must be able to do nothing that its XMPP client could not do. A handler finds the user in
/// `Admin::user`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UserRule {
    /// Each account among the targets is the user's, and there is one.
    OwnAccount,
    /// The handler sends the user's stanza, or checks the same as that stanza's recipient would.
    AsClient,
}

/// A command's use of an idempotency key (delivery: api-retry).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyUse {
    /// The key has no effect. This is the default for reads.
    Ignored,
    /// The key is claimed first. After an unknown outcome, a retry runs the command again. This is
    /// the default for `Effect::Change`.
    Repeatable,
    /// The key is claimed first. After an unknown outcome, a retry fails. This is the default for
    /// `Effect::Send`.
    AtMostOnce,
    /// The handler calls `Admin::key_for`, and the key is saved together with its message.
    SavedWithMessage,
}

/// The effect of a command, which determines how it is audited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// It reads lists, counts or states. It is not audited.
    Read,
    /// It reads messages or other private data, or checks a password.
    ReadPrivate,
    /// It changes data or the server's state.
    Change,
    /// It sends stanzas. It is logged but not stored, because backends send thousands per second.
    /// An IQ request or a subscription change is stored too.
    Send,
}

/// An argument of a command, by its key in the serialized command. A dot selects a key of the
/// objects in a list, as in `users.jid`.
///
/// For a caller that is limited to domains, each target other than `Recorded` and `Peer` must be in
/// one of them, and at least one must be present: a command without one applies to all domains.
#[derive(Debug, Clone, Copy)]
pub enum Target {
    /// A domain, a service, or a JID in one, such as a room.
    Scope(&'static str),
    /// The account that the command reads, changes or impersonates. If it is in `general.admins`,
    /// only `Effect::Read` is allowed to restricted callers.
    Account(&'static str),
    /// Like `Account`, for an account that is named by its local part and its domain.
    AccountParts {
        /// The optional argument with the local part.
        username: &'static str,
        /// The argument with the domain.
        domain: &'static str,
    },
    /// Like `AccountParts`, but someone else chooses the local part later if it is absent.
    Invitee {
        /// The optional argument with the local part.
        username: &'static str,
        /// The argument with the domain.
        domain: &'static str,
    },
    /// Like `Account`, for the `from` attribute of a stanza in XML. The attribute may be absent if
    /// the command has an argument `from`, which must then be a target too.
    StanzaSender(&'static str),
    /// An address or a name that the audit log records, and that may be in any domain. It must
    /// never be a password or a message body.
    Recorded(&'static str),
    /// Like `Recorded`, for a person or a domain. A local username is refused, because it would be
    /// taken for a domain.
    Peer(&'static str),
}

impl Rule {
    /// Returns the rule of a command that reads counts or states.
    pub const fn monitor(command: &'static str, targets: &'static [Target]) -> Rule {
        Rule::new(command, AdminRole::Monitor, Effect::Read, targets)
    }

    /// Returns the rule of a command that needs the role `manage`.
    pub const fn manage(command: &'static str, effect: Effect, targets: &'static [Target]) -> Rule {
        Rule::new(command, AdminRole::Manage, effect, targets)
    }

    /// Returns the rule of a command that needs the role `admin`. It is not an ad-hoc command.
    pub const fn admin(command: &'static str, effect: Effect, targets: &'static [Target]) -> Rule {
        Rule::new(command, AdminRole::Admin, effect, targets).ad_hoc(false)
    }

    /// Sets whether the command is an ad-hoc command. One that stops a server, changes the cluster,
    /// returns a secret or never ends must not be.
    pub const fn ad_hoc(self, is_ad_hoc: bool) -> Rule {
        Rule { is_ad_hoc, ..self }
    }

    /// Marks a list that is slow or never ends. By default, it is no ad-hoc command. It is also
    /// audited when it starts.
    pub const fn stream(self) -> Rule {
        Rule {
            is_stream: true,
            ..self.ad_hoc(false)
        }
    }

    /// Lets a domain admin run the command for its domain, whatever the role.
    pub const fn also_for_domain_admin(self) -> Rule {
        Rule {
            is_for_domain_admin: true,
            ..self
        }
    }

    /// Lets users run a command that touches only the data of the accounts among its targets.
    pub const fn for_own_account(mut self) -> Rule {
        self.user_rule = Some(UserRule::OwnAccount);
        self
    }

    /// Lets users run a command whose handler applies a client's rights (`commands::shared::as_user`).
    pub const fn for_user_as_client(mut self) -> Rule {
        self.user_rule = Some(UserRule::AsClient);
        self
    }

    /// Offers an ad-hoc command at `/admin/` too.
    pub const fn on_site(self) -> Rule {
        self.on_site_if(SiteRule::Always)
    }

    /// Like [`Rule::on_site`], under a condition.
    pub const fn on_site_if(mut self, condition: SiteRule) -> Rule {
        self.site_rule = Some(condition);
        self
    }

    /// Marks a change that must work without the store, or that only sets a private value and
    /// returns it. A stored result would outlive that value's account.
    pub const fn ignores_key(mut self) -> Rule {
        self.key_use = KeyUse::Ignored;
        self
    }

    /// Marks a command whose [`Target::Account`] can also be a domain or a remote JID, so that a
    /// word without `@` is not taken for a username.
    pub const fn needs_whole_jids(mut self) -> Rule {
        self.accepts_usernames = false;
        self
    }

    /// Marks a command that stores no text of its arguments without a check of its own.
    pub const fn with_long_texts(mut self) -> Rule {
        self.limits_texts = false;
        self
    }

    /// Marks a change that has a second effect if it runs twice.
    pub const fn not_repeatable(mut self) -> Rule {
        self.key_use = KeyUse::AtMostOnce;
        self
    }

    /// Marks a command whose handler calls `Admin::key_for` before it sends its one message.
    pub const fn saves_key_with_message(mut self) -> Rule {
        self.key_use = KeyUse::SavedWithMessage;
        self
    }

    const fn new(
        command: &'static str,
        role: AdminRole,
        effect: Effect,
        targets: &'static [Target],
    ) -> Rule {
        Rule {
            command,
            role,
            effect,
            targets,
            is_ad_hoc: true,
            is_stream: false,
            is_for_domain_admin: false,
            user_rule: None,
            accepts_usernames: true,
            limits_texts: true,
            site_rule: None,
            key_use: match effect {
                Effect::Read | Effect::ReadPrivate => KeyUse::Ignored,
                Effect::Change => KeyUse::Repeatable,
                Effect::Send => KeyUse::AtMostOnce,
            },
        }
    }

    /// Returns whether the caller's role is sufficient.
    pub fn accepts_role_of(&self, caller: &Caller) -> bool {
        caller.role.includes(self.role) || (self.is_for_domain_admin && caller.is_domain_admin)
    }

    /// Returns whether the caller can run the command with some arguments.
    pub fn is_available_to(&self, caller: &Caller) -> bool {
        self.accepts_role_of(caller)
            && (caller.domains.is_none() || self.has_scope())
            && (caller.interface != Interface::Site || self.is_on_site())
    }

    /// Returns whether the command is offered at `/admin/`.
    pub fn is_on_site(&self) -> bool {
        self.site_rule.is_some() && self.is_ad_hoc
    }

    /// Returns whether a caller that is limited to domains can run the command.
    pub fn has_scope(&self) -> bool {
        let is_scope = |target: &Target| !matches!(target, Target::Recorded(_) | Target::Peer(_));
        self.targets.iter().any(is_scope)
    }
}
