//! Accounts whose passwords another service keeps. Each gets a row without secrets at its first login or message, so that
//! bans, archives and waiting messages work for all alike.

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

/// For one question, with its wait for a turn.
pub const PATIENCE: Duration = Duration::from_secs(5);
/// Questions to one directory at a time.
const QUESTIONS: usize = 64;
/// So many names that a directory does not know are not asked for again, for so long.
const UNKNOWN: (NonZeroUsize, Duration) =
    (NonZeroUsize::new(4_096).unwrap(), Duration::from_secs(60));

pub(super) struct External {
    kind: DirectoryKind,
    authenticator: Box<dyn Authenticator>,
    turns: Semaphore,
    unknown: Mutex<LruCache<BareJid, Instant>>,
    /// The last failure, which is logged once.
    trouble: Mutex<Option<StoreError>>,
}

impl Directory {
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

    pub fn has_external(&self) -> bool {
        !self.external.is_empty()
    }

    pub fn is_internal(&self, domain: &str) -> bool {
        self.config.load().directory(domain) == DirectoryKind::Internal
    }

    /// `None`: the secret is wrong. Else the account has a row by now.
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

    /// Whether the authentication backend has deleted or disabled the account.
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

    /// Gives an address a row if its directory knows it.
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
                Some(error) => tracing::warn!(%error, "a directory cannot be asked"),
                None => tracing::info!(directory = %self.kind, "a directory answers again"),
            }
        }
        answer.map_err(DirectoryError::Store)
    }
}
