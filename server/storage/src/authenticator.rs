//! The interface to an external authentication backend. An error means an outage, not a failed
//! login.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::StoreFut;
use crate::openid::{OpenIdProvider, Subject};

/// The largest number of listed members of a group.
pub const MAX_GROUP_MEMBERS: usize = 20_000;

/// The name of the backends' check in `meerkatctl doctor`.
pub const CHECK: &str = "authentication";

/// A backend that checks credentials outside this server, such as LDAP, HTTP or JWT.
pub trait Authenticator: Send + Sync {
    /// Verifies a secret. If `user` is `None`, the secret itself must identify the user.
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Result<VerifiedIdentity, BadSecret>>;

    /// Looks up a user without a secret.
    fn look_up<'a>(&'a self, _user: &'a str, _domain: &'a str) -> StoreFut<'a, UserStatus> {
        Box::pin(std::future::ready(Ok(UserStatus::Unverifiable)))
    }

    /// Like [`Authenticator::look_up`], for an account that exists. The devices of an unknown user
    /// lose their tokens, so an uncertain result must be an error.
    fn recheck<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, UserStatus> {
        self.look_up(user, domain)
    }

    /// Reads all users and groups of a domain. An incomplete result is an error. Returns `None` if
    /// this backend has no list.
    fn list<'a>(&'a self, _domain: &'a str) -> Option<StoreFut<'a, Listing>> {
        None
    }

    /// Checks the service and the settings, without caches. `domain` uses this backend.
    fn probe<'a>(&'a self, _domain: &'a str) -> Fut<'a, Vec<Finding>> {
        Box::pin(std::future::ready(Vec::new()))
    }

    /// Returns the provider at which users sign in, if this backend has one.
    fn provider(&self) -> Option<&dyn OpenIdProvider> {
        None
    }
}

/// The reason why a backend refuses a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BadSecret {
    /// It may be a guess.
    Wrong,
    /// It is authentic, and so does not count as a failed login (RFC 6120 section 6.5.3).
    Expired,
}

/// A backend's knowledge of a name. A user has a subject if the backend has stable IDs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UserStatus {
    /// The user can log in.
    Active(Option<Subject>, Option<PasswordStamp>),
    /// The user exists, but cannot log in.
    Disabled(Option<Subject>),
    /// No user has the name.
    Unknown,
    /// The backend has no list of users.
    Unverifiable,
}

/// A value that changes with a user's password, and reveals nothing about it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PasswordStamp {
    /// The value, which a login records.
    pub digest: u32,
    /// False if it can also change while the password stays.
    pub is_exact: bool,
}

/// A successfully authenticated identity.
pub struct VerifiedIdentity {
    /// The account that the secret belongs to.
    pub account: BareJid,
    /// The person, if the backend has an ID other than the name.
    pub subject: Option<Subject>,
    /// The expiry time of the secret, if it has one.
    pub expires: Option<Millis>,
    /// The time at which a token was issued, if it states a credible one.
    pub issued: Option<Millis>,
    /// The facts that must still hold when something derived from this login is used.
    pub login: BackendLogin,
}

/// The facts about a login at a backend that its tokens and browser sessions store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct BackendLogin {
    /// The digest of the password's [`PasswordStamp`], if the backend has one.
    pub password_stamp: Option<u32>,
    /// Whether a token has named the account's domain.
    pub has_domain: bool,
}

impl BackendLogin {
    /// Returns true if there is nothing to store.
    pub fn is_empty(&self) -> bool {
        *self == BackendLogin::default()
    }
}

impl VerifiedIdentity {
    /// Creates the identity for a password login, which does not expire. Returns `None` if `user`
    /// and `domain` do not form a valid JID.
    pub fn by_password(user: &str, domain: &str) -> Option<VerifiedIdentity> {
        Some(VerifiedIdentity {
            account: BareJid::new(Some(user), domain).ok()?,
            subject: None,
            expires: None,
            issued: None,
            login: BackendLogin::default(),
        })
    }
}

/// The users and groups of a domain's directory.
#[derive(Default)]
pub struct Listing {
    /// The users who can log in, each with a display name, which may be empty.
    pub users: BTreeMap<BareJid, String>,
    /// The stable IDs of those users that have one, and of `aliases` and disabled users.
    pub subjects: HashMap<BareJid, Subject>,
    /// The further accounts that can log in: other names of those users, and computers. They are no
    /// members of `groups`.
    pub aliases: BTreeSet<BareJid>,
    /// The groups.
    pub groups: Vec<ListedGroup>,
    /// The entries that are ignored, each with the reason.
    pub skipped: Vec<(String, SkipReason)>,
}

impl Listing {
    /// Records that an entry is ignored.
    pub fn skip(&mut self, entry: String, reason: SkipReason) {
        self.skipped.push((entry, reason));
    }
}

/// A group in a directory.
#[derive(Clone)]
pub struct ListedGroup {
    /// The group's entry, as the operator knows it.
    pub entry: String,
    /// An ID that stays if the group is renamed or moved.
    pub id: String,
    /// The name.
    pub name: String,
    /// The members, including those of nested groups.
    pub members: BTreeSet<BareJid>,
}

/// The reason why an entry of a directory is ignored.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SkipReason {
    /// The user cannot log in.
    #[error("the entry is disabled")]
    Disabled,
    /// The user filter also matches other kinds of entries.
    #[error("the entry is a group, a computer or a contact, not a user")]
    NotPerson,
    /// FreeIPA keeps future and former users in the directory.
    #[error("the entry is a staged or preserved user in cn=provisioning")]
    StagedOrPreserved,
    /// FreeIPA shows each user and group a second time, for legacy clients.
    #[error("the entry is a copy in cn=compat")]
    CompatCopy,
    /// No JID follows from the entry.
    #[error("auth.ldap.attribute has no value that is a valid username in this domain")]
    BadUsername,
    /// Several entries would have one JID.
    #[error("another entry has the same username")]
    Ambiguous,
    /// The account does not belong to the directory.
    #[error("the account is in auth.local_accounts")]
    LocalAccount,
    /// The directory has given the name to another person.
    #[error("the account belongs to another entry; see `meerkatctl account releaseSignIn`")]
    OtherPerson,
    /// The account must not be created again.
    #[error("the account was deleted and is banned")]
    Banned,
    /// A group refers to something that was not read.
    #[error(
        "this member of {group} is neither a user who can log in nor a group below auth.ldap.group_base"
    )]
    UnknownMember {
        /// The group's name.
        group: String,
    },
    /// The name is not usable as a roster group.
    #[error("the group's cn is missing, too long or has control characters")]
    BadGroupName,
    /// Names are unique in a domain.
    #[error("another group has the same name")]
    GroupNameTaken,
    /// Many directories create a group for each user.
    #[error("the entry is the private group of a user")]
    PrivateGroup,
    /// Empty groups yield to the others.
    #[error("the group has no members, and the directory has more than {limit} groups")]
    EmptyGroup {
        /// The largest number of groups.
        limit: usize,
    },
    /// All users of Active Directory must not become each other's contacts by default.
    #[error("the users with this primary group are members only if auth.ldap.group_filter is set")]
    DomainUsers,
    /// The group has only the members that it lists.
    #[error(
        "the members by primary group are omitted, because the group would have more than {MAX_GROUP_MEMBERS}"
    )]
    TooManyPrimaryMembers,
    /// The group is too large.
    #[error("the group has more than {limit} members")]
    TooManyMembers {
        /// The largest size.
        limit: usize,
    },
}
