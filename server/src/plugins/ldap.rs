//! The directory "ldap". Each question has a connection of its own: none is stale, or still bound as somebody else.

use std::sync::Arc;

use ldap3::{LdapConnAsync, LdapConnSettings, LdapError, Scope, SearchEntry, ldap_escape};
use rustls::ClientConfig;
use tokio::task::JoinSet;
use xmpp_core::BareJid;

use crate::config::LdapDirectory;
use crate::http_client::tls_config;
use crate::storage::authenticator::{Authenticator, Identified};
use crate::storage::{StoreError, StoreFut};

/// The results of a bind that speak of the user and not of the server (RFC 4511 appendix A): constraintViolation, which a
/// lockout gives, noSuchObject, inappropriateAuthentication, invalidCredentials, unwillingToPerform.
const REFUSALS: [u32; 5] = [19, 32, 48, 49, 53];

pub struct Ldap {
    settings: LdapDirectory,
    tls: Arc<ClientConfig>,
}

impl Ldap {
    pub fn new(settings: &LdapDirectory) -> Result<Ldap, String> {
        let tls = tls_config(settings.ca.as_deref()).map_err(|error| format!("auth.ldap.ca: {error}"))?;
        let ldap = Ldap { settings: settings.clone(), tls: Arc::new(tls) };
        match ldap3::parse_filter(ldap.filter("user", "domain")) {
            Ok(_) => Ok(ldap),
            Err(()) => Err(format!(
                "auth.ldap.attribute and auth.ldap.filter make no filter: {}",
                ldap.filter("user", "domain")
            )),
        }
    }

    fn filter(&self, user: &str, domain: &str) -> String {
        let more = self.settings.filter.replace("{domain}", &ldap_escape(domain));
        format!("(&({}={}){more})", self.settings.attribute, ldap_escape(user))
    }

    /// Is there exactly one such user, and has it this password?
    async fn check(&self, user: &str, domain: &str, password: Option<&str>) -> Result<bool, LdapError> {
        let LdapDirectory { url, base, attribute, bind_dn, .. } = &self.settings;
        let url = url.as_ref().map_or("", |url| url.as_str());
        let base = base.as_deref().unwrap_or_default();
        let settings =
            LdapConnSettings::new().set_config(self.tls.clone()).set_starttls(self.settings.starttls);
        let (connection, mut ldap) = LdapConnAsync::with_settings(settings, url).await?;
        let mut driver = JoinSet::new();
        driver.spawn(connection.drive());
        if let Some(own) = &self.settings.password {
            ldap.simple_bind(bind_dn, own.reveal()).await?.success()?;
        }
        let (found, _) =
            ldap.search(base, Scope::Subtree, &self.filter(user, domain), [attribute]).await?.success()?;
        // LDAP takes more spellings for the same than an address does: each of them would be an account.
        let is_named =
            |name: &String| BareJid::new(Some(name), domain).is_ok_and(|jid| jid.local() == Some(user));
        let mut found = found
            .into_iter()
            .map(SearchEntry::construct)
            .filter(|entry| entry.attrs.values().flatten().any(is_named));
        let dn = found.next().filter(|_| found.next().is_none()).map(|entry| entry.dn);
        let Some(password) = password else { return Ok(dn.is_some()) };
        // For nobody too, so that the time tells little of who there is.
        let bound =
            ldap.simple_bind(dn.as_ref().unwrap_or(&format!("{attribute}=-,{base}")), password).await?;
        let _ = ldap.unbind().await;
        if dn.is_none() || REFUSALS.contains(&bound.rc) { Ok(false) } else { bound.success().map(|_| true) }
    }
}

impl Authenticator for Ldap {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<Identified>> {
        Box::pin(async move {
            // A bind without a password succeeds (RFC 4513 section 5.1.2).
            let Some(user) = user.filter(|_| !secret.is_empty()) else { return Ok(None) };
            let is_right = self.check(user, domain, Some(secret)).await.map_err(away)?;
            Ok(Identified::by_password(user, domain).filter(|_| is_right))
        })
    }

    fn exists<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, Option<bool>> {
        Box::pin(async move { self.check(user, domain, None).await.map(Some).map_err(away) })
    }
}

fn away(error: LdapError) -> StoreError {
    StoreError::Unavailable(format!("auth.ldap.url: {error}"))
}
