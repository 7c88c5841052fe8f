//! Keys that switched a protection, which is now always on. Files that were copied from an earlier
//! `config/meerkat.toml` or from the tutorial still contain them.

use crate::error::ConfigErrorKind;

/// A boolean key that no longer exists.
pub(crate) struct RemovedKey {
    pub path: &'static str,
    /// The value that switched the protection off, and the rule that applies instead.
    unsafe_value: Option<(bool, &'static str)>,
}

pub(crate) const REQUIRE_DOMAIN: &str = "auth.jwt.require_domain";

static REMOVED_KEYS: &[RemovedKey] = &[
    RemovedKey::refusing(
        "auth.password_change_ends_access",
        false,
        "a new password always ends the account's other sessions",
    ),
    RemovedKey::refusing(
        "auth.ldap.refuse_disabled",
        false,
        "a disabled LDAP entry cannot log in",
    ),
    RemovedKey::refusing(
        "modules.register.protect_admins",
        false,
        "only an operator assigns a name in general.admins",
    ),
    RemovedKey::refusing(
        "modules.register.inherit_rights",
        true,
        "a user who registers a name inherits none of its rights",
    ),
    RemovedKey::refusing(
        "modules.invites.recheck_creator",
        false,
        "an invitation ends when its creator may no longer invite",
    ),
    RemovedKey::refusing(
        "modules.muc.registration_grants_membership",
        true,
        "registering in a room grants no membership",
    ),
    RemovedKey::refusing(
        "modules.muc.members_need_password",
        false,
        "members need a room's password to read it",
    ),
    RemovedKey {
        path: REQUIRE_DOMAIN,
        unsafe_value: None,
    },
];

impl RemovedKey {
    const fn refusing(path: &'static str, value: bool, rule: &'static str) -> RemovedKey {
        RemovedKey {
            path,
            unsafe_value: Some((value, rule)),
        }
    }

    pub fn find(path: &str) -> Option<&'static RemovedKey> {
        REMOVED_KEYS.iter().find(|key| key.path == path)
    }

    /// Fails for a value on which the operator relies, and which no longer has its effect.
    pub fn check(&self, value: bool) -> Result<(), ConfigErrorKind> {
        match self.unsafe_value {
            Some((refused, rule)) if refused == value => Err(ConfigErrorKind::RemovedKey { rule }),
            _ => Ok(()),
        }
    }
}
