//! The password of a local account, for a user who is signed in with a browser.

use std::sync::Arc;

use meerkat_config::AuthBackend;
use meerkat_router::access::Denial;
use meerkat_storage::StoreError;
use xmpp_core::BareJid;
use xmpp_core::sasl::{Mechanism, ScramHash};

use super::{BrowserSession, SignInError};
use crate::access::{Access, uninterrupted};
use crate::accounts::AccountError;

/// The values that the server announces at the start of a SCRAM login (RFC 5802 section 5.1).
pub struct ScramParameters {
    /// The hash function.
    pub hash: ScramHash,
    /// The salt of the account's password.
    pub salt: Vec<u8>,
    /// The number of PBKDF2 iterations.
    pub iterations: u32,
}

impl Access {
    /// Returns the parameters of the strongest SCRAM mechanism with which an account can log in.
    pub async fn scram_parameters(
        &self,
        jid: &BareJid,
    ) -> Result<Option<ScramParameters>, StoreError> {
        let config = self.config.load_full();
        if config.auth_backend(jid.domain()) != AuthBackend::Internal {
            return Ok(None);
        }
        let names = config.mechanisms(jid.domain());
        let is_offered = |hash| {
            let mut offered = names.iter().map(|name| Mechanism::from_name(name.as_str()));
            offered.any(|it| it == Some(Mechanism::Scram { hash, plus: false }))
        };
        let secrets = self.router()?.store().secrets(jid).await?;
        let usable = (secrets.into_iter().flat_map(|all| all.by_hash))
            .filter(|secret| is_offered(secret.hash));
        let strongest = usable.max_by_key(|secret| secret.hash);
        Ok(strongest.map(|secret| ScramParameters {
            hash: secret.hash,
            salt: secret.salt,
            iterations: secret.iterations,
        }))
    }

    /// Like [`Access::change_password`], for a user who proves the current password.
    pub(crate) async fn change_own_password(
        self: &Arc<Self>,
        browser: &BrowserSession,
        current: &str,
        new: &str,
    ) -> Result<(), SignInError> {
        let proved = self.check_local_password(&browser.jid, current).await?;
        let secrets = self.directory.derive_secrets(&browser.jid, new).await?;
        let (access, jid) = (self.clone(), browser.jid.clone());
        let (owner, id) = (browser.owner, browser.id.clone());
        let change = uninterrupted(async move {
            let (router, account) = (access.router()?, access.existing(&jid).await?);
            let turn = router.lock_accounts(std::slice::from_ref(&jid)).await;
            // A reset or a ban while the passwords were hashed must not be undone.
            let stored = router.store().secrets(&jid).await?;
            let is_unchanged = stored
                .is_some_and(|all| !all.banned && all.by_hash.iter().any(|it| it.salt == proved));
            if !is_unchanged || !access.is_issued(&jid, owner, &id).await? {
                return Err(AccountError::Missing(jid));
            }
            access.directory.set_secrets(&jid, secrets).await?;
            drop(turn);
            // A failure is retried in the background, and the password has changed in any case.
            let ended = access.end_holdings(&account, Denial::PasswordChanged, None);
            let _ = ended.await;
            Ok(())
        });
        change.await.map_err(|error| match error {
            AccountError::Missing(_) => SignInError::SignedOut,
            error => error.into(),
        })
    }
}
