//! The "ldap" authentication backend. Each request opens its own connection, so no connection is
//! stale or still bound as another user.

mod disabled;
mod dn;
mod entry;
mod listing;
mod password;
mod primary_group;
mod probe;
mod search;

use std::io;
use std::sync::Arc;
use std::time::SystemTime;

use ldap3::{
    LdapConnAsync, LdapConnSettings, LdapError, Scope, SearchEntry, StdStream, ldap_escape,
};
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_config::{AuthBackend, LdapSettings, Uri};
use meerkat_net::http_client::happy_eyeballs::{connect, race};
use meerkat_net::http_client::{AddressPolicy, tls_config};
use meerkat_storage::authenticator::{
    Authenticator, BackendLogin, BadSecret, Listing, PasswordStamp, UserStatus, VerifiedIdentity,
};
use meerkat_storage::openid::Subject;
use meerkat_storage::{StoreError, StoreFut};
use rustls::ClientConfig;
use tokio::task::JoinSet;
use xmpp_core::BareJid;
use xmpp_core::jid::{escape_localpart, unescape_localpart};

use super::AuthenticatorError;

/// The bind result codes that reject the user rather than indicate a server error (RFC 4511
/// appendix A): constraintViolation (returned for a lockout), noSuchObject,
/// inappropriateAuthentication, invalidCredentials, unwillingToPerform.
const REFUSALS: [u32; 5] = [19, 32, 48, 49, 53];
/// The parts of a refused bind's message with which Active Directory (password expired, password
/// must be changed, account expired) and 389 Directory Server confirm the password.
const EXPIRY_MESSAGES: [&str; 4] = ["data 532,", "data 773,", "data 701,", "password expired"];

pub struct Ldap {
    settings: LdapSettings,
    tls: Arc<ClientConfig>,
}

/// The result of a search for a user, and of the bind if a password was given.
enum Outcome {
    Accepted(Option<Subject>, Option<PasswordStamp>),
    Unknown,
    Disabled(Option<Subject>),
    Refused(BadSecret),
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
        let groups = settings.group_filter.as_deref();
        if groups.is_some_and(|filter| ldap3::parse_filter(for_domain(filter, "domain")).is_err()) {
            return Err(AuthenticatorError::LdapGroupFilter);
        }
        let example = ldap.filter(Some("user"), "domain");
        match ldap3::parse_filter(&example) {
            Ok(_) => Ok(ldap),
            Err(()) => Err(AuthenticatorError::LdapFilter { example }),
        }
    }

    /// Returns the filter for one user of a domain, or for all.
    fn filter(&self, user: Option<&str>, domain: &str) -> String {
        let (prefix, suffix) = self.affixes(domain);
        let (prefix, suffix) = (ldap_escape(prefix), ldap_escape(suffix));
        let equals = |name: &str| format!("({}={prefix}{name}{suffix})", self.settings.attribute);
        let names = match user.map(|user| (user, unescape_localpart(user))) {
            None => equals("*"),
            Some((user, name)) if name == user => equals(&ldap_escape(user)),
            // The directory may also have the escaped form as a name.
            Some((user, name)) => {
                let [user, name] = [user, &name].map(|it| equals(&ldap_escape(it)));
                format!("(|{user}{name})")
            }
        };
        format!("(&{names}{})", for_domain(&self.settings.filter, domain))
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
        // The server has compared the whole value. It may return the attribute under another of its
        // names.
        let is_username = |name: &str| {
            name.eq_ignore_ascii_case(&self.settings.attribute)
                || !login_attributes().any(|other| other.eq_ignore_ascii_case(name))
        };
        let named = entry.attrs.iter().filter(|(name, _)| is_username(name));
        let mut values = named.flat_map(|(_, all)| all);
        values.any(|value| {
            let account = self.account_named(value, domain);
            account.is_some_and(|account| account.local() == Some(user))
        })
    }

    /// Returns the account for a value of `auth.ldap.attribute`, with JID Escaping (XEP-0106).
    fn account_named(&self, value: &str, domain: &str) -> Option<BareJid> {
        let (prefix, suffix) = self.affixes(domain);
        let end = value.len().saturating_sub(suffix.len());
        let is_framed = value.get(..prefix.len())?.eq_ignore_ascii_case(&prefix)
            && value.get(end..)?.eq_ignore_ascii_case(&suffix);
        let name = value.get(prefix.len()..end).filter(|_| is_framed)?;
        BareJid::new(Some(&escape_localpart(name)), domain).ok()
    }

    /// Connects, and binds as `bind_dn`. The connection is closed when its task is dropped.
    async fn connect(&self) -> Result<(ldap3::Ldap, JoinSet<Result<(), LdapError>>), LdapError> {
        let settings = &self.settings;
        let mut attempts = Vec::new();
        for url in settings.url.iter().flat_map(|urls| &urls.0) {
            attempts.push(open(url.clone(), self.tls.clone(), settings.starttls));
        }
        let (connection, mut ldap) = race(attempts).await?;
        let mut driver = JoinSet::new();
        Task::isolated("LDAP connection").spawn_in(&mut driver, connection.drive());
        if let Some(own) = &settings.password {
            let bound = ldap.simple_bind(&settings.bind_dn, own.reveal()).await?;
            bound.success()?;
        }
        Ok((ldap, driver))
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
            base, attribute, ..
        } = &self.settings;
        let base = base.as_deref().unwrap_or_default();
        let (mut ldap, _driver) = self.connect().await?;
        let mut attributes = vec![attribute.as_str()];
        attributes.extend(login_attributes());
        let (found, _) = ldap
            .search(
                base,
                Scope::Subtree,
                &self.filter(Some(user), domain),
                attributes,
            )
            .await?
            .success()?;
        let mut found = found
            .into_iter()
            .map(search::parse)
            .filter(|entry| entry::why_no_user(entry, base).is_none())
            .filter(|entry| self.is_entry_of(entry, user, domain));
        let entry = found.next().filter(|_| found.next().is_none());
        let subject = entry.as_ref().and_then(entry::id_of).map(Subject::of_entry);
        let outcome = match &entry {
            None => Outcome::Unknown,
            Some(entry) if disabled::is_disabled(entry, SystemTime::now()) => {
                Outcome::Disabled(subject)
            }
            Some(entry) => {
                let key = self.settings.password.as_ref().map_or("", |it| it.reveal());
                Outcome::Accepted(subject, password::stamp(entry, key))
            }
        };
        let Some(password) = password else {
            return Ok(outcome);
        };
        // Bind for an unknown user too, so that timing reveals little about which users exist.
        let dn = entry.map_or_else(|| format!("{attribute}=-,{base}"), |entry| entry.dn);
        let bound = ldap.simple_bind(&dn, password).await?;
        let _ = ldap.unbind().await;
        let has_expired = EXPIRY_MESSAGES.iter().any(|it| bound.text.contains(it));
        match outcome {
            _ if has_expired => Ok(Outcome::Refused(BadSecret::Expired)),
            Outcome::Accepted(..) if REFUSALS.contains(&bound.rc) => {
                Ok(Outcome::Refused(BadSecret::Wrong))
            }
            Outcome::Accepted(..) => bound.success().map(|_| outcome),
            refused => Ok(refused),
        }
    }
}

/// Returns the attributes that show whether an entry is a user, which one, and whether it is disabled.
fn account_attributes<'a>() -> impl Iterator<Item = &'a str> {
    let all = ["objectclass"].into_iter().chain(entry::IDS);
    all.chain(disabled::ATTRIBUTES)
}

/// Returns the attributes that a search for one user requests, besides the username.
fn login_attributes<'a>() -> impl Iterator<Item = &'a str> {
    account_attributes().chain(password::ATTRIBUTES)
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
    ) -> StoreFut<'a, Result<VerifiedIdentity, BadSecret>> {
        Box::pin(async move {
            // A bind without a password succeeds (RFC 4513 section 5.1.2).
            let Some(user) = user.filter(|_| !secret.is_empty()) else {
                return Ok(Err(BadSecret::Wrong));
            };
            let outcome = self
                .check(user, domain, Some(secret))
                .await
                .map_err(unavailable)?;
            if let Outcome::Disabled(_) = outcome {
                tracing::info!(user, domain, "login rejected: the LDAP entry is disabled");
            }
            let (subject, password_stamp) = match outcome {
                Outcome::Accepted(subject, stamp) => (subject, stamp.map(|it| it.digest)),
                Outcome::Refused(reason) => return Ok(Err(reason)),
                Outcome::Unknown | Outcome::Disabled(_) => return Ok(Err(BadSecret::Wrong)),
            };
            let identity = VerifiedIdentity::by_password(user, domain).ok_or(BadSecret::Wrong);
            let login = BackendLogin {
                password_stamp,
                has_domain: false,
            };
            Ok(identity.map(|it| VerifiedIdentity {
                subject,
                login,
                ..it
            }))
        })
    }

    fn look_up<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, UserStatus> {
        Box::pin(async move {
            let outcome = self.check(user, domain, None).await.map_err(unavailable)?;
            Ok(match outcome {
                Outcome::Accepted(subject, stamp) => UserStatus::Active(subject, stamp),
                Outcome::Disabled(subject) => UserStatus::Disabled(subject),
                Outcome::Unknown | Outcome::Refused(_) => UserStatus::Unknown,
            })
        })
    }

    fn probe<'a>(&'a self, domain: &'a str) -> Fut<'a, Vec<Finding>> {
        Box::pin(self.findings(domain))
    }

    fn list<'a>(&'a self, domain: &'a str) -> Option<StoreFut<'a, Listing>> {
        Some(Box::pin(async move {
            let listing = self.read_listing(domain).await;
            listing.map_err(|error| StoreError::Unavailable(error.to_string()))
        }))
    }
}

/// Replaces `{domain}` in a filter, and adds the outer parentheses if they are missing.
fn for_domain(filter: &str, domain: &str) -> String {
    let filter = filter.trim().replace("{domain}", &ldap_escape(domain));
    if filter.is_empty() || filter.starts_with('(') {
        filter
    } else {
        format!("({filter})")
    }
}

fn unavailable(error: LdapError) -> StoreError {
    StoreError::Unavailable(format!("auth.ldap.url: {error}"))
}
