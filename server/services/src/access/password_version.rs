//! Identifies an account's present password, for the limits on failed logins.

use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::BareJid;

use super::Access;
use super::check::count_recoveries;

impl Access {
    /// Returns a text that changes with each new local password, and with each recovery of an
    /// account whose password is external. Returns `None` for a domain that is not served. A missing
    /// account takes the same reads.
    pub async fn password_version(&self, jid: &BareJid) -> Result<Option<String>, StoreError> {
        let router = self.router()?;
        if jid.is_domain() || !router.is_served(jid.domain()) {
            return Ok(None);
        }
        if self.directory.is_external(jid) {
            let account = router.store().account(jid).await?;
            let owner = account.map_or(AccountNumber(0), |account| account.number);
            return Ok(Some(count_recoveries(&router, owner).await?.to_string()));
        }
        let secrets = router.store().secrets(jid).await?;
        let secret = secrets.as_ref().and_then(|all| all.by_hash.first());
        let salt = secret.map(|secret| hex::encode(&secret.salt));
        Ok(Some(salt.unwrap_or_default()))
    }
}
