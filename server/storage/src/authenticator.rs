//! The interface to an external authentication backend. An error means an outage, not a failed
//! login.

use meerkat_base::time::Millis;
use xmpp_core::BareJid;

use crate::StoreFut;

/// A backend that checks credentials outside this server, such as LDAP, HTTP or JWT.
pub trait Authenticator: Send + Sync {
    /// Verifies a secret, and returns `None` if it is wrong. If `user` is `None`, the secret itself
    /// must identify the user.
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<VerifiedIdentity>>;

    /// Returns whether the user exists, or `None` if this backend cannot determine that.
    fn exists<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, Option<bool>>;

    /// Returns true if the account is known to be deleted or disabled. Its devices then lose their
    /// tokens, so an uncertain result must be an error.
    fn is_deleted_or_disabled<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, bool> {
        Box::pin(async move { Ok(self.exists(user, domain).await? == Some(false)) })
    }
}

/// A successfully authenticated identity.
pub struct VerifiedIdentity {
    /// The account that the secret belongs to.
    pub account: BareJid,
    /// The expiry time of the secret, if it has one.
    pub expires: Option<Millis>,
}

impl VerifiedIdentity {
    /// Creates the identity for a password login, which does not expire. Returns `None` if `user`
    /// and `domain` do not form a valid JID.
    pub fn by_password(user: &str, domain: &str) -> Option<VerifiedIdentity> {
        Some(VerifiedIdentity {
            account: BareJid::new(Some(user), domain).ok()?,
            expires: None,
        })
    }
}
