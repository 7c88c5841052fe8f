//! The reads and writes of a key by one of its requests.

use std::convert::Infallible;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use meerkat_base::random::random_id;
use meerkat_base::time::{DAY, Millis};
use meerkat_router::Router;
use meerkat_storage::idempotency::{KeyHash, NewKey};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{SmallTableWrite, StoreError, Write};
use serde::Serialize;
use tokio::sync::SetOnce;
use tokio::time::{Instant, sleep};

use super::pause_for_other_attempt;
use super::record::{Claim, KeyRecord, Progress};
use crate::commands::stored_message::Conversation;
use crate::invocation::Invocation;
use crate::rule::KeyUse;
use crate::{Code, Refusal, RefusalReason, Subject};

/// How long a key is kept at least. A daily job deletes it.
const RETENTION: Millis = DAY;
const CLAIM_MILLIS: Millis = 10_000;
const RENEWAL_INTERVAL: Duration = Duration::from_secs(3);

/// One request with a key.
pub struct Attempt {
    router: Arc<Router>,
    hash: KeyHash,
    request: u64,
    id: u64,
    is_repeatable: bool,
    claim: SetOnce<Claim>,
    /// The start of the attempt whose claim this one has taken over.
    interrupted_since: OnceLock<Millis>,
    /// See `Admin::expect_message`.
    pub(super) conversation: OnceLock<Conversation>,
}

/// The stored state of an idempotency key.
enum Earlier {
    Nothing,
    /// A claim that has lapsed, and its stored form.
    Interrupted(Claim, Bytes),
    Finished(Progress),
}

impl Attempt {
    pub(super) fn new(
        router: Arc<Router>,
        hash: KeyHash,
        request: u64,
        call: &Invocation,
    ) -> Attempt {
        Attempt {
            router,
            hash,
            request,
            id: rand::random(),
            is_repeatable: call.key_use() == KeyUse::Repeatable,
            claim: SetOnce::new(),
            interrupted_since: OnceLock::new(),
            conversation: OnceLock::new(),
        }
    }

    pub(super) fn has_claim(&self) -> bool {
        self.claim.initialized()
    }

    pub(super) fn name(&self) -> Option<String> {
        Some(self.claim.get()?.name.clone())
    }

    pub(super) fn interrupted_since(&self) -> Option<Millis> {
        self.interrupted_since.get().copied()
    }

    pub(super) fn new_key(&self, progress: Progress<impl Serialize>) -> NewKey {
        let record = KeyRecord {
            request: self.request,
            attempt: self.id,
            progress,
        };
        NewKey {
            hash: self.hash,
            expires: self.router.now() + RETENTION,
            value: encode(&record),
        }
    }

    pub(super) async fn check_unused(&self) -> Result<(), StoreError> {
        match self.read().await? {
            None => Ok(()),
            Some(_) => Err(StoreError::KeysUsed(vec![self.hash])),
        }
    }

    /// Returns the outcome of an earlier request, or `None` once this one has the claim.
    pub(super) async fn claim_or_find_result(&self) -> Result<Option<Progress>, Refusal> {
        let started = Instant::now();
        let mut lapsed = None;
        loop {
            match self.claim(lapsed).await {
                Err(StoreError::KeysUsed(_)) => {}
                claimed => return Ok(claimed.map(|()| None)?),
            }
            lapsed = match self.wait_for_earlier(started).await? {
                Earlier::Nothing => None,
                Earlier::Interrupted(claim, stored) => Some((claim, stored)),
                Earlier::Finished(progress) => return Ok(Some(progress)),
            };
            pause_for_other_attempt(started).await?;
        }
    }

    /// Claims an unused key, or takes over a lapsed claim.
    pub(super) async fn claim(&self, lapsed: Option<(Claim, Bytes)>) -> Result<(), StoreError> {
        let now = self.router.now();
        let (earlier, stored) = lapsed.unzip();
        let interrupted_since = earlier.as_ref().map(|claim| claim.since);
        let claim = Claim {
            since: interrupted_since.unwrap_or(now),
            until: now + CLAIM_MILLIS,
            name: earlier.map_or_else(random_id, |claim| claim.name),
        };
        let progress: Progress = Progress::Claimed(claim.clone());
        let value = self.new_key(progress).value;
        self.swap(stored, Some(value)).await?;
        let _ = interrupted_since.map(|since| self.interrupted_since.set(since));
        let _ = self.claim.set(claim);
        Ok(())
    }

    /// Keeps the claim from lapsing, from the time at which this attempt gets one.
    pub(super) async fn renew_claim(&self) -> Infallible {
        let mut claim = self.claim.wait().await.clone();
        loop {
            sleep(RENEWAL_INTERVAL).await;
            claim.until = self.router.now() + CLAIM_MILLIS;
            Box::pin(self.replace_own(Some(Progress::Claimed(claim.clone())))).await;
        }
    }

    /// Replaces the claim with the command's result.
    pub(super) async fn succeed(&self, result: Progress) {
        self.replace_own(Some(result)).await;
    }

    /// Ends the claim of a command that has failed, and returns the error for its caller.
    pub(super) async fn fail(&self, mut refusal: Refusal) -> Refusal {
        let may_have_effect = refusal.subject == Some(Subject::UnknownOutcome)
            || (self.is_repeatable && refusal.is_temporary());
        let kept = self.claim.get().filter(|_| may_have_effect).cloned();
        let lapsed = kept.map(|claim| Progress::Claimed(Claim { until: 0, ..claim }));
        self.replace_own(lapsed).await;
        if self.interrupted_since().is_some()
            && matches!(refusal.code, Code::Exists | Code::NotFound)
        {
            refusal.message +=
                "; an interrupted request with this idempotency key may be the cause";
        }
        refusal
    }

    /// Returns the outcome of an earlier request after a send has failed, or else the send's error.
    pub(super) async fn find_result_after(&self, refusal: Refusal) -> Result<Progress, Refusal> {
        let Some((record, _)) = self.read().await? else {
            return Err(refusal);
        };
        // The key was stored for a message that was not saved, and that was then not delivered.
        if record.attempt == self.id
            && (!refusal.is_temporary() || matches!(record.progress, Progress::Claimed(_)))
        {
            self.replace_own(None).await;
            return Err(refusal);
        }
        match self.wait_for_earlier(Instant::now()).await? {
            Earlier::Finished(progress) => Ok(progress),
            Earlier::Nothing | Earlier::Interrupted(..) => Err(refusal),
        }
    }

    async fn wait_for_earlier(&self, started: Instant) -> Result<Earlier, Refusal> {
        while let Some((record, stored)) = self.read().await? {
            if record.request != self.request {
                let why =
                    "the idempotency key was already used for another command or other arguments";
                return Err(Refusal::new(Code::BadRequest, why).because(RefusalReason::KeyReused));
            }
            match record.progress {
                Progress::Claimed(claim) if claim.until > self.router.now() => {
                    pause_for_other_attempt(started).await?;
                }
                Progress::Claimed(claim) if self.is_repeatable => {
                    return Ok(Earlier::Interrupted(claim, stored));
                }
                progress => {
                    // A commit that got no reply can be visible although no standby has it. A
                    // later commit makes it durable (delivery: unanswered-commit).
                    if self.router.store().failover().is_some() {
                        self.swap(Some(stored.clone()), Some(stored)).await?;
                    }
                    return Ok(Earlier::Finished(progress));
                }
            }
        }
        Ok(Earlier::Nothing)
    }

    /// Replaces or deletes the record, unless another attempt has taken it over. After an error, the
    /// claim lapses as it does after a crash.
    async fn replace_own(&self, progress: Option<Progress>) {
        let value = progress.map(|progress| self.new_key(progress).value);
        // A cancelled renewal may still be committed, between the read and the write.
        let replaced = match self.swap_own(value.clone()).await {
            Err(StoreError::KeysUsed(_)) => self.swap_own(value).await,
            replaced => replaced,
        };
        if let Err(error) = replaced {
            tracing::warn!(%error, "failed to update an idempotency key");
        }
    }

    async fn swap_own(&self, value: Option<Bytes>) -> Result<(), StoreError> {
        match self.read().await? {
            Some((record, stored)) if record.attempt == self.id => {
                self.swap(Some(stored), value).await
            }
            _ => Ok(()),
        }
    }

    async fn read(&self) -> Result<Option<(KeyRecord, Bytes)>, StoreError> {
        let tables = self.router.store().small_tables();
        let stored = tables.idempotency_key(self.hash).await?;
        stored.map(|bytes| Ok((decode(&bytes)?, bytes))).transpose()
    }

    async fn swap(&self, expected: Option<Bytes>, value: Option<Bytes>) -> Result<(), StoreError> {
        let write = Write::SmallTable(SmallTableWrite::SwapKey {
            hash: self.hash,
            expected,
            value,
            expires: self.router.now() + RETENTION,
        });
        self.router.store().write(write).await.map(drop)
    }
}
