//! The "ldap" authentication backend. Each request opens its own connection, so no connection is
//! stale or still bound as another user.

mod disabled;

use std::io;
use std::sync::Arc;
use std::time::SystemTime;

use ldap3::{
    LdapConnAsync, LdapConnSettings, LdapError, Scope, SearchEntry, StdStream, ldap_escape,
};
use meerkat_base::task::Task;
use meerkat_config::{AuthBackend, LdapSettings, Uri};
use meerkat_net::http_client::happy_eyeballs::{connect, race};
use meerkat_net::http_client::{AddressPolicy, tls_config};
use meerkat_storage::authenticator::{Authenticator, VerifiedIdentity};
use meerkat_storage::{StoreError, StoreFut};
use rustls::ClientConfig;
use tokio::task::JoinSet;
use xmpp_core::BareJid;

use super::AuthenticatorError;

/// The bind result codes that reject the user rather than indicate a server error (RFC 4511
/// appendix A): constraintViolation (returned for a lockout), noSuchObject,
/// inappropriateAuthentication, invalidCredentials, unwillingToPerform.
const REFUSALS: [u32; 5] = [19, 32, 48, 49, 53];

pub struct Ldap {
    settings: LdapSettings,
    tls: Arc<ClientConfig>,
}

/// The result of a search for a user, and of the bind if a password was given.
#[derive(PartialEq)]
enum Outcome {
    Accepted,
    Unknown,
    Disabled,
    WrongPassword,
}

impl Ldap {
    pub fn new(settings: &LdapSettings) -> Result<Ldap, AuthenticatorError> {
        let tls = tls_config(settings.ca.as_deref()).map_err(|source| AuthenticatorError::Ca {
            kind: AuthBackend::Ldap,
            source,
        })?;
        let ldap = Ldap {
            settings: settings.clone(),
            tls: Arc::new(tls),
        };
        let example = ldap.filter("user", "domain");
        match ldap3::parse_filter(&example) {
            Ok(_) => Ok(ldap),
            Err(()) => Err(AuthenticatorError::LdapFilter { example }),
        }
    }

    fn filter(&self, user: &str, domain: &str) -> String {
        let more = self
            .settings
            .filter
            .replace("{domain}", &ldap_escape(domain));
        let (prefix, suffix) = self.affixes(domain);
        format!(
            "(&({}={}){more})",
            self.settings.attribute,
            ldap_escape(format!("{prefix}{user}{suffix}"))
        )
    }

    /// Returns the text before and after the localpart in the attribute's value.
    fn affixes(&self, domain: &str) -> (String, String) {
        let (prefix, suffix) = self
            .settings
            .attribute_value
            .split_once("{user}")
            .unwrap_or_default();
        (
            prefix.replace("{domain}", domain),
            suffix.replace("{domain}", domain),
        )
    }

    /// Checks that the entry names exactly this user. LDAP treats more spellings as equal than JID
    /// comparison does, and each of them would otherwise become a separate account.
    fn is_entry_of(&self, entry: &SearchEntry, user: &str, domain: &str) -> bool {
        let (prefix, suffix) = self.affixes(domain);
        // The server has compared the whole value. It may return the attribute under another of its
        // names.
        let mut values = entry
            .attrs
            .iter()
            .filter(|(name, _)| !disabled::is_status(name))
            .flat_map(|(_, all)| all);
        values.any(|value| {
            let end = value.len().saturating_sub(suffix.len());
            let is_framed = value
                .get(..prefix.len())
                .is_some_and(|text| text.eq_ignore_ascii_case(&prefix))
                && value
                    .get(end..)
                    .is_some_and(|text| text.eq_ignore_ascii_case(&suffix));
            let name = value.get(prefix.len()..end).filter(|_| is_framed);
            name.is_some_and(|name| {
                BareJid::new(Some(name), domain).is_ok_and(|jid| jid.local() == Some(user))
            })
        })
    }

    /// Searches for the user, and binds if a password is given. A user exists only if exactly one
    /// entry matches.
    async fn check(
        &self,
        user: &str,
        domain: &str,
        password: Option<&str>,
    ) -> Result<Outcome, LdapError> {
        let LdapSettings {
            url,
            base,
            attribute,
            bind_dn,
            starttls,
            refuse_disabled,
            ..
        } = &self.settings;
        let base = base.as_deref().unwrap_or_default();
        let mut attempts = Vec::new();
        for url in url.iter().flat_map(|urls| &urls.0) {
            attempts.push(open(url.clone(), self.tls.clone(), *starttls));
        }
        let (connection, mut ldap) = race(attempts).await?;
        let mut driver = JoinSet::new();
        Task::isolated("LDAP connection").spawn_in(&mut driver, connection.drive());
        if let Some(own) = &self.settings.password {
            ldap.simple_bind(bind_dn, own.reveal()).await?.success()?;
        }
        let mut attributes = vec![attribute.as_str()];
        attributes.extend(disabled::ATTRIBUTES);
        let (found, _) = ldap
            .search(base, Scope::Subtree, &self.filter(user, domain), attributes)
            .await?
            .success()?;
        let mut found = found
            .into_iter()
            .map(SearchEntry::construct)
            .filter(|entry| self.is_entry_of(entry, user, domain));
        let entry = found.next().filter(|_| found.next().is_none());
        let outcome = match &entry {
            None => Outcome::Unknown,
            Some(entry) if *refuse_disabled && disabled::is_disabled(entry, SystemTime::now()) => {
                Outcome::Disabled
            }
            Some(_) => Outcome::Accepted,
        };
        let Some(password) = password else {
            return Ok(outcome);
        };
        // Bind for an unknown user too, so that timing reveals little about which users exist.
        let dn = entry.map_or_else(|| format!("{attribute}=-,{base}"), |entry| entry.dn);
        let bound = ldap.simple_bind(&dn, password).await?;
        let _ = ldap.unbind().await;
        match outcome {
            Outcome::Accepted if REFUSALS.contains(&bound.rc) => Ok(Outcome::WrongPassword),
            Outcome::Accepted => bound.success().map(|_| Outcome::Accepted),
            refused => Ok(refused),
        }
    }
}

/// Connects and negotiates TLS. `ldap3` itself would wait without limit for a host's first address.
async fn open(
    url: Uri,
    tls: Arc<ClientConfig>,
    starttls: bool,
) -> Result<(LdapConnAsync, ldap3::Ldap), LdapError> {
    let invalid = || io::Error::new(io::ErrorKind::InvalidInput, "the URL has no valid host");
    let (scheme, rest) = url.as_str().split_once("://").ok_or_else(invalid)?;
    let authority = rest.split(['/', '?']).next().unwrap_or_default();
    let authority: hyper::http::uri::Authority = authority.parse().map_err(|_| invalid())?;
    let port = authority
        .port_u16()
        .unwrap_or(if scheme == "ldaps" { 636 } else { 389 });
    let stream = connect(AddressPolicy::Any.addresses(authority.host()).await?, port).await?;
    let settings = LdapConnSettings::new()
        .set_config(tls)
        .set_starttls(starttls)
        .set_std_stream(StdStream::Tcp(stream.into_std()?));
    LdapConnAsync::with_settings(settings, url.as_str()).await
}

impl Authenticator for Ldap {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<VerifiedIdentity>> {
        Box::pin(async move {
            // A bind without a password succeeds (RFC 4513 section 5.1.2).
            let Some(user) = user.filter(|_| !secret.is_empty()) else {
                return Ok(None);
            };
            let outcome = self
                .check(user, domain, Some(secret))
                .await
                .map_err(unavailable)?;
            if outcome == Outcome::Disabled {
                tracing::info!(user, domain, "login rejected: the LDAP entry is disabled");
            }
            Ok(
                VerifiedIdentity::by_password(user, domain)
                    .filter(|_| outcome == Outcome::Accepted),
            )
        })
    }

    fn exists<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, Option<bool>> {
        Box::pin(async move {
            Ok(Some(
                self.check(user, domain, None).await.map_err(unavailable)? != Outcome::Unknown,
            ))
        })
    }

    fn is_deleted_or_disabled<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, bool> {
        Box::pin(async move {
            Ok(self.check(user, domain, None).await.map_err(unavailable)? != Outcome::Accepted)
        })
    }
}

fn unavailable(error: LdapError) -> StoreError {
    StoreError::Unavailable(format!("auth.ldap.url: {error}"))
}
