//! Compares the credentials of a login with the account's present state.

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::access::{CheckAccess, Credentials, Denial, SaltDigest, Stage};
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::session::Session;
use meerkat_storage::push::Registration;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, StoreError, StoreFut};
use xmpp_core::BareJid;

use super::{Access, web_logins};
use crate::devices::Devices;

const COLLECTION: &str = "access";
/// The key of the item that counts an account's recoveries.
pub(super) const RECOVERIES: &str = "recoveries";
/// The salt that a login with a certificate records for an account without a password.
pub(super) const NO_PASSWORD: &[u8] = &[];

impl CheckAccess for Access {
    fn check<'a>(&'a self, session: &'a Session, stage: Stage) -> StoreFut<'a, Option<Denial>> {
        Box::pin(async move {
            let mut credentials = session.credentials();
            credentials.account.get_or_insert(session.account);
            let (router, jid) = (self.router()?, session.jid.bare());
            // Another node can miss a new session, so a bind in a cluster reads the credentials again.
            if *router.cluster().nodes() != [router.node()] {
                self.login_reads.forget(&jid);
            }
            let resource = session.jid.resource().unwrap_or_default();
            if web_logins::is_revoked(&router, session.account, resource).await? {
                return Ok(Some(Denial::DeviceRevoked));
            }
            self.denial(&jid, &credentials, stage).await
        })
    }

    fn has_ended<'a>(
        &'a self,
        account: &'a AccountInfo,
        registration: &'a Registration,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move {
            if let Some(id) = &registration.credential {
                return Ok(!self.is_issued(&account.jid, account.number, id).await?);
            }
            let certificate = registration.certificate.as_ref();
            Ok(certificate.is_some_and(|it| self.certificates.trust.has_stored_ended(it)))
        })
    }
}

impl Access {
    /// Returns the credentials of a login that has just succeeded. `salt` is that of the local
    /// password on which it is based.
    pub async fn credentials(&self, jid: &BareJid, salt: Option<&[u8]>) -> Credentials {
        let mut credentials = Credentials {
            salt: salt.map(SaltDigest::of),
            ..Credentials::default()
        };
        // A local account's recovery sets a new password, which ends its sessions.
        if self.directory.is_external(jid) {
            // If the count is unknown, the login is valid only for an account without recoveries.
            let (account, count) = self.recoveries(jid).await.unwrap_or_default();
            credentials.account = account;
            credentials.recoveries = Some(count);
        }
        credentials
    }

    /// Invalidates the credentials of a login if a recovery has ended its JWT since that was
    /// verified. They would otherwise count that recovery as an earlier one.
    pub async fn recheck_token(
        &self,
        jid: &BareJid,
        issued: Option<Millis>,
        credentials: &mut Credentials,
    ) {
        if credentials.recoveries.is_some_and(|count| count > 0)
            && !matches!(
                self.directory.outlives_recovery(jid, issued).await,
                Ok(true)
            )
        {
            credentials.recoveries = Some(0);
        }
    }

    /// Returns the account's number, and how often it has been recovered.
    pub async fn recoveries(
        &self,
        jid: &BareJid,
    ) -> Result<(Option<AccountNumber>, u32), StoreError> {
        let router = self.router()?;
        let Some(account) = router.accounts().find(jid).get().await? else {
            return Ok((None, 0));
        };
        let count = count_recoveries(&router, account.number).await?;
        Ok((Some(account.number), count))
    }

    /// Returns the reason why these credentials are no longer valid, if there is one.
    pub async fn denial(
        &self,
        jid: &BareJid,
        credentials: &Credentials,
        stage: Stage,
    ) -> Result<Option<Denial>, StoreError> {
        let router = self.router()?;
        if !router.is_served(jid.domain()) {
            return Ok(Some(Denial::DomainGone));
        }
        let certificate = credentials.certificate.as_deref();
        if certificate.is_some_and(|it| self.certificates.trust.has_ended(it)) {
            return Ok(Some(Denial::CertificateEnded));
        }
        let config = self.config.load_full();
        // A node that was out of contact has also missed the invalidations of its cache.
        let account = if stage == Stage::Login || config.allows_anonymous(jid.domain()) {
            let cached = router.accounts().find(jid).get().await?;
            cached.map(|account| (account.number, account.banned))
        } else {
            let stored = router.store().account(jid).await?;
            stored.map(|account| (account.number, account.banned.is_some()))
        };
        let is_same = |number| credentials.account.is_none_or(|own| own == number);
        let owner = match account {
            Some((number, false)) if is_same(number) => number,
            Some((number, true)) if is_same(number) => return Ok(Some(Denial::Banned)),
            _ => return Ok(Some(Denial::AccountDeleted)),
        };
        let mut salts = None;
        if let Some(login) = &credentials.device {
            let record = Devices::read_for_login(&router, jid, &login.mark).await?;
            let is_valid = match &record {
                Some((device, _)) => device.is_valid_for(login, stage),
                // The record may have been evicted.
                None => login.has_password && (stage == Stage::Established || !login.needs_token),
            };
            if !is_valid {
                return Ok(Some(Denial::DeviceRevoked));
            }
            salts = record.map(|(_, salts)| salts);
        }
        if let Some(own) = credentials.salt
            && !(stage == Stage::Login && self.login_reads.confirms(jid, own, &router))
        {
            let salts = match salts {
                Some(salts) => salts,
                None => match router.store().cached_secrets(jid).await? {
                    Some(secrets) if secrets.banned => return Ok(Some(Denial::Banned)),
                    Some(secrets) => secrets.by_hash.into_iter().map(|it| it.salt).collect(),
                    None => return Ok(Some(Denial::AccountDeleted)),
                },
            };
            let is_unchanged = if salts.is_empty() {
                certificate.is_some() && own == SaltDigest::of(NO_PASSWORD)
            } else {
                salts.iter().any(|salt| SaltDigest::of(salt) == own)
            };
            if !is_unchanged {
                return Ok(Some(Denial::PasswordChanged));
            }
        }
        if let Some(own) = credentials.recoveries
            && count_recoveries(&router, owner).await? > own
        {
            return Ok(Some(Denial::Recovered));
        }
        if let Some(id) = credentials.issued.as_deref()
            && !Box::pin(self.is_issued(jid, owner, id)).await?
        {
            return Ok(Some(Denial::CredentialEnded));
        }
        Ok(None)
    }
}

pub(super) async fn count_recoveries(
    router: &Router,
    owner: AccountNumber,
) -> Result<u32, StoreError> {
    let stored = collection(router, owner).read(RECOVERIES).await?;
    Ok(stored.unwrap_or(0))
}

pub(crate) fn collection(router: &Router, owner: AccountNumber) -> Collection<'_> {
    Collection::new(router.store(), owner, COLLECTION)
}
