//! The passwords of domain admins, for MongooseIM's GraphQL API. A domain admin is not an XMPP
//! account, but its password is hashed in the same way and on the same pool.

use xmpp_core::sasl::{BadPassword, ScramHash, ScramSecret};

use super::{AccountError, AccountManager, AccountResult, served};
use crate::domains::ADMIN_SECRETS;

impl AccountManager {
    /// Sets the admin password of a served domain.
    pub async fn set_domain_password(&self, domain: &str, password: &str) -> AccountResult {
        let router = self.router()?;
        served(&router, domain)?;
        let iterations = self.config.load().auth.scram_iterations;
        let (password, salt) = (password.to_owned(), rand::random::<[u8; 16]>());
        let derive = move || ScramSecret::derive(ScramHash::Sha256, &password, &salt, iterations);
        let secret = self.hash(derive).await?;
        let secret = secret.map_err(|BadPassword| AccountError::BadPassword)?;
        let written = ADMIN_SECRETS.replace(&router, domain, Some(&secret)).await;
        written.map(drop).map_err(AccountError::Store)
    }

    /// Checks a password against an item of [`ADMIN_SECRETS`].
    pub async fn check_domain_password(
        &self,
        secret: ScramSecret,
        password: &str,
    ) -> Result<bool, AccountError> {
        let password = password.to_owned();
        self.hash(move || secret.verify_password(&password)).await
    }
}
