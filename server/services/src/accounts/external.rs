//! Accounts whose passwords are checked by an external authentication backend.
//!
//! Each gets a local row without credentials at its first login or message, so that bans, archives
//! and offline messages work as for any other account.

use std::num::NonZeroUsize;
use std::time::Duration;

use lru::LruCache;
use meerkat_config::DirectoryKind;
use meerkat_storage::authenticator::{Authenticator, Identified};
use meerkat_storage::{StoreError, StoreFut};
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};
use xmpp_core::BareJid;

use super::{Directory, DirectoryError, Done};

/// The timeout of one request, including the time spent waiting for a permit.
pub const PATIENCE: Duration = Duration::from_secs(5);
/// The maximum number of concurrent requests to one backend.
const QUESTIONS: usize = 64;
/// The capacity and the entry lifetime of the negative cache, which holds JIDs that the backend did
/// not find.
const UNKNOWN: (NonZeroUsize, Duration) =
    (NonZeroUsize::new(4_096).unwrap(), Duration::from_secs(60));

pub(super) struct External {
    kind: DirectoryKind,
    authenticator: Box<dyn Authenticator>,
    turns: Semaphore,
    unknown: Mutex<LruCache<BareJid, Instant>>,
    /// The current error, so that it is logged only once.
    trouble: Mutex<Option<StoreError>>,
}

impl Directory {
    /// Sets the external authentication backends.
    pub fn with_authenticators(
        self,
        all: Vec<(DirectoryKind, Box<dyn Authenticator>)>,
    ) -> Directory {
        let external = |(kind, authenticator)| External {
            kind,
            authenticator,
            turns: Semaphore::new(QUESTIONS),
            unknown: Mutex::new(LruCache::new(UNKNOWN.0)),
            trouble: Mutex::default(),
        };
        Directory {
            external: all.into_iter().map(external).collect(),
            ..self
        }
    }

    /// Returns true if any external authentication backend is configured.
    pub fn has_external(&self) -> bool {
        !self.external.is_empty()
    }

    /// Returns true if this server stores the credentials of the domain's accounts.
    pub fn is_internal(&self, domain: &str) -> bool {
        self.config.load().directory(domain) == DirectoryKind::Internal
    }

    /// Verifies a secret with the domain's backend, and creates the account's row if it is missing.
    /// Returns `None` if the secret is wrong.
    pub async fn verify(
        &self,
        user: Option<&str>,
        domain: &str,
        secret: &str,
    ) -> Result<Option<Identified>, DirectoryError> {
        let Some(external) = self.external(domain) else {
            return Ok(None);
        };
        let identified = external
            .ask(external.authenticator.verify(user, domain, secret))
            .await?;
        if let Some(identified) = &identified {
            self.adopt(&identified.account).await?;
        }
        Ok(identified)
    }

    /// Returns true if the authentication backend has deleted or disabled the account.
    pub async fn is_withdrawn(&self, jid: &BareJid) -> Result<bool, DirectoryError> {
        let Some(external) = self.external(jid.domain()) else {
            return Ok(false);
        };
        external
            .ask(
                external
                    .authenticator
                    .is_withdrawn(jid.local().unwrap_or_default(), jid.domain()),
            )
            .await
    }

    /// Creates the row for a JID if the account exists in its authentication backend.
    pub async fn look_up(&self, jid: &BareJid) -> Done {
        let Some(external) = self.external(jid.domain()).filter(|_| jid.is_strict()) else {
            return Ok(());
        };
        if external
            .unknown
            .lock()
            .get(jid)
            .is_some_and(|asked| asked.elapsed() < UNKNOWN.1)
        {
            return Ok(());
        }
        if external.exists(jid).await? == Some(true) {
            return self.adopt(jid).await;
        }
        external.unknown.lock().put(jid.clone(), Instant::now());
        Ok(())
    }

    async fn adopt(&self, jid: &BareJid) -> Done {
        if self
            .router()?
            .accounts
            .find(jid)
            .get()
            .await
            .map_err(DirectoryError::Store)?
            .is_some()
        {
            return Ok(());
        }
        match self.insert(jid, Vec::new()).await {
            Err(DirectoryError::Exists(_)) => Ok(()),
            made => made,
        }
    }

    fn external(&self, domain: &str) -> Option<&External> {
        self.external
            .iter()
            .find(|external| external.kind == self.config.load().directory(domain))
    }
}

impl External {
    async fn exists(&self, jid: &BareJid) -> Result<Option<bool>, DirectoryError> {
        self.ask(
            self.authenticator
                .exists(jid.local().unwrap_or_default(), jid.domain()),
        )
        .await
    }

    async fn ask<T>(&self, question: StoreFut<'_, T>) -> Result<T, DirectoryError> {
        let in_turn = async {
            let _turn = self.turns.acquire().await;
            question.await
        };
        let silent = |_| {
            Err(StoreError::Unavailable(format!(
                "auth.{}: no answer within {} s",
                self.kind,
                PATIENCE.as_secs()
            )))
        };
        let answer = timeout(PATIENCE, in_turn).await.unwrap_or_else(silent);
        let trouble = answer.as_ref().err();
        if std::mem::replace(&mut *self.trouble.lock(), trouble.cloned()).as_ref() != trouble {
            match trouble {
                Some(error) => tracing::warn!(%error, "authentication backend unavailable"),
                None => {
                    tracing::info!(directory = %self.kind, "authentication backend available again")
                }
            }
        }
        answer.map_err(DirectoryError::Store)
    }
}
