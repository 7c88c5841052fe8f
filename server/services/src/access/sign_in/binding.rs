//! Binds an account to one user of the provider. A provider can give a name to another user, and
//! may let users choose theirs, so the name alone must not grant an account's data or rights.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_config::AuthBackend;
use meerkat_storage::Account;
use meerkat_storage::openid::ProviderUser;
use xmpp_core::BareJid;

use super::rebinding::has_ids;
use super::record::{Binding, SignIns};
use super::{SignInError, update};
use crate::access::Access;
use crate::accounts::AccountError;
use crate::accounts::bindings::Rebinding;

impl Access {
    /// Verifies the token of an OAUTHBEARER login.
    pub fn verify_access_token<'a>(
        &'a self,
        token: &'a str,
        domain: &'a str,
    ) -> Fut<'a, Result<ProviderUser, SignInError>> {
        Box::pin(async move {
            let verified = (self.directory).query_provider(domain, |provider| {
                provider.verify_access_token(token, domain)
            });
            let user = verified.await??;
            let admitted = self.admit(&user).await;
            admitted.inspect_err(|reason| log_rejection(&user, reason))?;
            Ok(user)
        })
    }

    /// Lets the next user with this name have the account, which is created if it is missing.
    /// Returns false if it is bound already.
    pub async fn approve_sign_in(&self, jid: &BareJid) -> Result<bool, SignInError> {
        self.check_bindable(jid)?;
        if !self.directory.ensure_row(jid).await? {
            return Err(SignInError::Banned);
        }
        let approve = |all: &mut SignIns| {
            let is_free = !matches!(all.binding, Binding::Bound(_));
            is_free.then(|| all.binding = Binding::Approved).is_some()
        };
        let owner = self.existing(jid).await?.number;
        Ok(update(&*self.router()?, owner, approve).await?)
    }

    /// Ends all access of the account's present user, and approves the next one.
    pub async fn release_sign_in(self: &Arc<Self>, jid: &BareJid) -> Result<(), SignInError> {
        self.directory.check_address(jid)?;
        let backend = self.config.load().account_backend(jid);
        if !has_ids(backend) {
            return Err(SignInError::NoBindings);
        }
        let (router, owner) = (self.router()?, self.existing(jid).await?.number);
        if backend != AuthBackend::Oidc {
            // The recovery comes first, because any valid token would bind the account again.
            self.recover(jid, None).await?;
            return Ok(self.directory.unbind(owner).await?);
        }
        // No user can sign in during the recovery, or after it has failed.
        let unbind = |all: &mut SignIns| {
            (all.binding, all.rebinding) = (Binding::Unbound, Rebinding::default());
            all.recovered = router.now();
        };
        update(&router, owner, unbind).await?;
        self.recover(jid, None).await?;
        self.approve_sign_in(jid).await.map(drop)
    }

    /// Returns the user's account, which the first sign-in creates and binds.
    pub(super) async fn admit(&self, user: &ProviderUser) -> Result<Account, SignInError> {
        let (router, jid) = (self.router()?, &user.account);
        self.check_bindable(jid)?;
        self.directory
            .check_domain(jid.domain(), user.has_domain)
            .await?;
        let is_new = self.directory.find(jid).await?.is_none();
        if is_new {
            match self.directory.register_external(jid).await {
                Err(AccountError::Exists(_)) => return Err(SignInError::NeedsApproval),
                Err(AccountError::Banned(_)) => return Err(SignInError::Banned),
                created => created?,
            }
        }
        let account = self.existing(jid).await?;
        if account.banned.is_some() {
            return Err(SignInError::Banned);
        }
        // Returns whether the binding has changed.
        let bind = |all: &mut SignIns| {
            let mut changed = all.clone();
            if all.binding == Binding::Approved || (is_new && all.binding == Binding::Unbound) {
                changed.binding = Binding::Bound(user.subject.clone());
            }
            changed.admit(user, router.now())?;
            Ok::<_, SignInError>(std::mem::replace(all, changed).binding != all.binding)
        };
        if update(&router, account.number, bind).await?? {
            tracing::info!(%jid, sub = user.subject.sub, "an account was bound to a user of the provider");
        }
        Ok(account)
    }

    fn check_bindable(&self, jid: &BareJid) -> Result<(), SignInError> {
        self.directory.check_address(jid)?;
        if self.config.load().account_backend(jid) != AuthBackend::Oidc {
            return Err(SignInError::OtherBackend);
        }
        Ok(())
    }
}

impl SignIns {
    /// Checks that the account belongs to this user, and records what is new about the user's ID.
    pub(super) fn admit(&mut self, user: &ProviderUser, now: Millis) -> Result<(), SignInError> {
        let Binding::Bound(own) = &mut self.binding else {
            return Err(SignInError::NeedsApproval);
        };
        let other = user.other_subject.as_ref();
        let seen = other.filter(|it| own.is_same_person(it));
        if !self
            .rebinding
            .admit(own, seen.unwrap_or(&user.subject), now)
        {
            return Err(SignInError::OtherSubject);
        }
        if user.issued.is_some_and(|time| time < self.recovered) {
            return Err(SignInError::Recovered);
        }
        Ok(())
    }
}

pub(super) fn log_rejection(user: &ProviderUser, reason: &SignInError) {
    tracing::info!(jid = %user.account, sub = user.subject.sub, %reason, "sign-in rejected");
}
