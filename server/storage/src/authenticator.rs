//! The questions to a directory that keeps passwords outside this server. An error is an outage, and no failed login.

use meerkat_base::time::Millis;
use xmpp_core::BareJid;

use crate::StoreFut;

pub trait Authenticator: Send + Sync {
    /// `None`: the secret is wrong. Without a `user` the secret itself is to name one.
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<Identified>>;

    /// `None`: this directory cannot say.
    fn exists<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, Option<bool>>;

    /// Whether the account is known to be deleted or disabled. Its devices lose their tokens, so doubt is an error.
    fn is_withdrawn<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, bool> {
        Box::pin(async move { Ok(self.exists(user, domain).await? == Some(false)) })
    }
}

pub struct Identified {
    pub account: BareJid,
    /// The end of a secret that has one.
    pub until: Option<Millis>,
}

impl Identified {
    pub fn by_password(user: &str, domain: &str) -> Option<Identified> {
        Some(Identified {
            account: BareJid::new(Some(user), domain).ok()?,
            until: None,
        })
    }
}
