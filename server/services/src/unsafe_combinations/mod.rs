//! The one list of settings and stored state that are safe alone, but not together
//! (docs/operate/hardening.md, "Unsafe combinations").
//!
//! `meerkat --check`, the start, a reload, `doctor` and the commands that can create a combination
//! all report the result of [`find`]. None of them refuses anything because of it.

mod rules;

use std::fmt;
use std::path::PathBuf;

use meerkat_config::AuthBackend;

pub use rules::{depends_on_store, find};

/// The most domains that a description names.
const NAMED_DOMAINS: usize = 3;

/// An unsafe combination. `Display` gives the description and the advice.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UnsafeCombination {
    /// Domains accept the same JWTs, and a token need not name its domain.
    SharedJwtKey {
        /// The domains that share a key with another.
        domains: Vec<String>,
        /// Whether a reach level keeps any of them apart from the others.
        is_isolated: bool,
    },
    /// Domains are isolated, but have the same users at an LDAP server or an OpenID provider.
    SharedUsers {
        /// The domains that use the backend.
        domains: Vec<String>,
        /// The backend.
        backend: AuthBackend,
    },
    /// Domains are isolated, but anyone can register in each.
    OpenTenants {
        /// The isolated domains.
        domains: Vec<String>,
    },
    /// A user who registers joins a group of everyone that has contacts or a room.
    OpenGroup {
        /// The group's domain.
        domain: String,
        /// The group's name.
        group: String,
        /// Whether a stranger from any network gets all members as contacts, or their room.
        exposes_members: bool,
    },
    /// The members of a limited group can register accounts with a wider reach.
    EscapableLimit {
        /// The group's domain.
        domain: String,
        /// The group's name.
        group: String,
    },
    /// Anyone can register, and then approach any number of users of other servers.
    UnlimitedNewAccounts {
        /// The domains that federate.
        domains: Vec<String>,
    },
    /// The file of a block list has no entries.
    EmptySpamList {
        /// The file.
        file: PathBuf,
    },
}

impl UnsafeCombination {
    /// Returns whether it defeats a boundary that the operator has set up. `doctor` then fails.
    pub fn is_severe(&self) -> bool {
        match self {
            Self::SharedJwtKey { is_isolated, .. } => *is_isolated,
            Self::OpenGroup {
                exposes_members, ..
            } => *exposes_members,
            _ => false,
        }
    }

    /// Returns the part that concerns one domain. It names no other, so a tenant may see it.
    pub fn of_domain(mut self, name: &str) -> Option<UnsafeCombination> {
        let is_concerned = match &mut self {
            Self::SharedJwtKey { domains, .. }
            | Self::SharedUsers { domains, .. }
            | Self::OpenTenants { domains }
            | Self::UnlimitedNewAccounts { domains } => {
                domains.retain(|domain| domain == name);
                !domains.is_empty()
            }
            Self::OpenGroup { domain, .. } | Self::EscapableLimit { domain, .. } => domain == name,
            Self::EmptySpamList { .. } => false,
        };
        is_concerned.then_some(self)
    }

    /// Returns what the combination permits, in one sentence.
    pub fn description(&self) -> String {
        match self {
            Self::SharedJwtKey {
                domains,
                is_isolated,
            } => format!(
                "a JWT with a bare name logs in to every domain that has the same key ({}){}",
                named(domains),
                if *is_isolated {
                    ", although a reach level isolates those domains"
                } else {
                    ""
                }
            ),
            Self::SharedUsers { domains, backend } => format!(
                "each user of the {backend} backend can log in to all of its domains ({}), although \
                 a reach level isolates them",
                named(domains)
            ),
            Self::OpenTenants { domains } => format!(
                "anyone can register in a domain that a reach level isolates ({}), and then reach \
                 its users",
                named(domains)
            ),
            Self::OpenGroup { domain, group, .. } => format!(
                "anyone can register at {domain}, and then joins the group {group}, which shares \
                 contacts or a room"
            ),
            Self::EscapableLimit { domain, group } => format!(
                "a member of the group {group} can register another account at {domain}, which \
                 lacks the group's reach level"
            ),
            Self::UnlimitedNewAccounts { domains } => format!(
                "anyone can register ({}), and then send spam to any number of users of other servers",
                named(domains)
            ),
            Self::EmptySpamList { file } => {
                format!(
                    "the spam list {} is empty, and blocks no sender",
                    file.display()
                )
            }
        }
    }

    /// Returns the changes that end the combination.
    pub fn advice(&self) -> &'static str {
        match self {
            Self::SharedJwtKey { .. } => {
                "sign full JIDs and set auth.jwt.require_domain = true, or give each configured \
                 domain its own auth.jwt.secret in [[domain]]"
            }
            Self::SharedUsers {
                backend: AuthBackend::Ldap,
                ..
            } => "use {domain} in auth.ldap.filter or auth.ldap.attribute_value",
            Self::SharedUsers { .. } => {
                "set auth.oidc.claim to a claim that contains the full JID, and remove \
                 auth.oidc.claim_domain"
            }
            Self::OpenTenants { .. } | Self::EscapableLimit { .. } => {
                "set modules.register.open = false, and invite new users"
            }
            Self::OpenGroup { .. } => {
                "move the group's accounts to a new one with `meerkatctl group create --invited` and \
                 `group addMember`, or set modules.register.open = false"
            }
            Self::UnlimitedNewAccounts { .. } => {
                "set modules.spam.new_account_contacts_per_day, for example to 20"
            }
            Self::EmptySpamList { .. } => "fill the file, or remove it from [[modules.spam.list]]",
        }
    }

    /// Writes the combination to the log.
    pub fn log(&self) {
        tracing::warn!("unsafe combination: {self}");
    }
}

impl fmt::Display for UnsafeCombination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.description(), self.advice())
    }
}

fn named(domains: &[String]) -> String {
    let (first, rest) = domains.split_at(domains.len().min(NAMED_DOMAINS));
    match rest.len() {
        0 => first.join(", "),
        count => format!("{} and {count} more", first.join(", ")),
    }
}
