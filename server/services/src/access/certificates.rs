//! Logins with a client certificate, and the end of their sessions.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_base::refresh::{RefreshKind, RefreshTracker};
use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_config::{CertificateField, NameSource};
use meerkat_net::tls::{ClientCertificate, ClientTrust, ClientTrustError};
use meerkat_router::access::{Credentials, Denial, SaltDigest};
use meerkat_storage::StoreError;
use tokio::sync::Notify;
use xmpp_core::BareJid;

use super::Access;
use super::check::{NO_PASSWORD, count_recoveries};
use super::sign_in::last_recovery;
use crate::accounts::{AccountError, names};

/// The CAs of clients, which follow their files.
#[derive(Default)]
pub struct WatchedTrust {
    /// The CAs and revocation lists in use.
    pub trust: ClientTrust,
    /// Notified when the sessions must be checked against new files.
    changed: Arc<Notify>,
}

impl Access {
    /// Returns the credentials of a login with a valid certificate that names this account.
    pub fn certificate_credentials<'a>(
        &'a self,
        jid: &'a BareJid,
        certificate: Arc<ClientCertificate>,
    ) -> Fut<'a, Result<Credentials, AccountError>> {
        Box::pin(async move {
            self.check_common_name(jid, &certificate).await?;
            let missing = || AccountError::Missing(jid.clone());
            if self.directory.is_deleted_or_disabled(jid).await? {
                return Err(missing());
            }
            let router = self.router()?;
            let mut account = router.accounts().find(jid).get().await?;
            if account.is_none() {
                self.directory.look_up(jid).await?;
                account = router.accounts().find(jid).get().await?;
            }
            let account = account.filter(|it| !it.is_guest()).ok_or_else(missing)?;
            if account.banned {
                return Err(AccountError::Banned(jid.clone()));
            }
            // A node that misses a password change finds it by the salt.
            let mut salt = None;
            if self.directory.is_internal(jid)
                && let Some(secrets) = self.secrets_for_login(jid, true).await?
            {
                let secret = secrets.by_hash.first();
                salt = Some(SaltDigest::of(secret.map_or(NO_PASSWORD, |it| &it.salt)));
            }
            // The count is read first, so that a recovery during this check ends the session.
            let recoveries = count_recoveries(&router, account.number).await?;
            let recovered = last_recovery(&router, account.number).await?;
            let deleted = names::last_deletion(&router, jid).await?;
            if Some(certificate.begins.saturating_mul(1000)) < recovered.max(deleted) {
                return Err(AccountError::Expired);
            }
            Ok(Credentials {
                salt,
                account: Some(account.number),
                recoveries: Some(recoveries),
                certificate: Some(certificate),
                ..Credentials::default()
            })
        })
    }

    /// Fails if only a common name without a domain names the account, outside its home domain. A
    /// CA that is constrained to this domain supplies the domain.
    async fn check_common_name(
        &self,
        jid: &BareJid,
        certificate: &ClientCertificate,
    ) -> Result<(), AccountError> {
        let (config, source) = (self.config.load_full(), NameSource::Certificates);
        let names_it = |field: &CertificateField| {
            *field != CertificateField::CommonName
                && certificate.accounts(*field, jid.domain()).contains(jid)
        };
        // The reserved domain stands for a home domain that is no longer served.
        let domains = || {
            config
                .domains_with(source)
                .chain([cluster::RESERVED_DOMAIN])
        };
        if config.auth.certificates.identity.iter().any(names_it)
            || !(self.certificates.trust).fits_other_domain(certificate, jid, domains())
        {
            return Ok(());
        }
        self.directory.check_bare_name(source, jid.domain()).await
    }

    /// Reads the CAs and revocation lists again, and logs an error. Performs blocking I/O.
    pub fn reload_certificates(&self) -> Result<(), ClientTrustError> {
        let loaded = (self.certificates.trust).load(&self.config.load().auth.certificates);
        if loaded.inspect_err(|error| tracing::error!("{error}; keeping the previous file"))? {
            tracing::info!("new CAs or revocation lists for client certificates are in use");
            self.certificates.changed.notify_one();
        }
        Ok(())
    }

    /// Spawns the job that polls the files, and closes this node's sessions whose certificates are
    /// revoked or expired.
    pub fn watch_certificates(self: &Arc<Self>, job: JobBuilder) {
        let watch = CertificateWatch {
            changed: self.certificates.changed.clone(),
            has_changed: false,
            tracker: RefreshTracker::new(RefreshKind::File, "auth.certificates"),
        };
        job.first_after(self.watch_interval())
            .spawn_worker(self, watch);
    }

    fn watch_interval(&self) -> Duration {
        Duration::from_secs(self.config.load().tls.watch_seconds.into())
    }
}

struct CertificateWatch {
    changed: Arc<Notify>,
    has_changed: bool,
    tracker: RefreshTracker,
}

impl Worker<Access> for CertificateWatch {
    async fn step(&mut self, owner: &Arc<Access>) -> StepResult {
        let has_changed = std::mem::take(&mut self.has_changed);
        let (access, mut sessions) = (owner.clone(), owner.router()?.local_sessions().all());
        // Each check verifies signatures, which takes seconds for a fleet.
        let checked = tokio::task::spawn_blocking(move || {
            let failure = access.reload_certificates().err();
            sessions.retain(|session| {
                session.credentials().certificate.is_some_and(|it| {
                    let is_due = has_changed || it.needs_check();
                    it.has_expired() || (is_due && access.certificates.trust.has_ended(&it))
                })
            });
            (sessions, failure)
        });
        let (ended, failure) = checked.await.map_err(|_| StoreError::server_stopped())?;
        self.tracker.record(failure.is_some());
        for session in ended {
            session.deny(Denial::CertificateEnded);
        }
        NextStep::After(owner.watch_interval()).despite(failure)
    }

    async fn until_triggered(&mut self) {
        self.changed.notified().await;
        self.has_changed = true;
    }
}
