//! Bans of accounts. Logins check only the account's row. Two shared tables, keyed by JID,
//! hold what the row cannot:
//!
//! * [`TIMED`] has the end of a ban, at which a job clears the row.
//! * [`KEPT`] has the ban of a deleted external account, whose credentials are still valid in its
//!   backend. The name gets no new row while that ban lasts.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{NextStep, StepResult};
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::access::Denial;
use meerkat_router::shared::{Mirror, MirrorSource, Table};
use meerkat_storage::{StoreError, Write};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::sync::Notify;
use xmpp_core::BareJid;

use super::{AccountError, AccountManager, AccountResult};

static TIMED: Table<AccountBan> = Table::new("bans", "timed ban");
static KEPT: Table<AccountBan> = Table::new("bans", "kept ban");
/// The length to which a reason is cut in these tables, which all domains share.
const REASON_CHARS: usize = 256;
/// The delay after a failure, or while another node has yet to lift an expired ban.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The longest wait for the end of a ban, because the system clock may be set meanwhile.
const CLOCK_CHECK_INTERVAL: Duration = Duration::from_secs(30);
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(2);

/// The ban of an account.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountBan {
    /// The operator's reason.
    pub reason: String,
    /// The time at which the ban ends, or `None` if it is permanent.
    pub until: Option<Millis>,
}

impl AccountBan {
    fn abridged(reason: &str, until: Option<Millis>) -> AccountBan {
        let reason = reason.chars().take(REASON_CHARS).collect();
        AccountBan { reason, until }
    }

    fn is_active(&self, now: Millis) -> bool {
        self.until.is_none_or(|until| now < until)
    }
}

/// This node's knowledge of when the next timed ban ends.
pub(super) struct BanEnds {
    earliest: Mirror<Option<Millis>>,
    changed: Arc<Notify>,
}

impl BanEnds {
    pub(super) fn start(router: &Arc<Router>) -> Arc<BanEnds> {
        let earliest = Mirror::new("expectBanEnd", ANNOUNCE_TIMEOUT);
        let changed = Arc::default();
        let ends = Arc::new(BanEnds { earliest, changed });
        ends.earliest.start(router, &ends);
        ends
    }
}

impl MirrorSource<Option<Millis>> for BanEnds {
    const IS_REQUIRED: bool = false;

    async fn read_copy(
        self: Arc<Self>,
        router: &Arc<Router>,
        change: &Value,
    ) -> Result<Option<Millis>, StoreError> {
        if let Some(announced) = change.as_u64() {
            let known = self.earliest.get().unwrap_or(announced);
            return Ok(Some(known.min(announced)));
        }
        let all = read_all(router, &TIMED).await?.into_iter();
        Ok(all.filter_map(|(_, ban)| ban.until).min())
    }

    fn after_read(&self, old: &Option<Millis>) {
        if **self.earliest.get() != *old {
            self.changed.notify_one();
        }
    }
}

impl AccountManager {
    /// Stores a ban, which replaces an earlier one and rejects further logins. `Access` closes the
    /// sessions.
    pub(crate) async fn set_ban(
        &self,
        jid: &BareJid,
        reason: &str,
        until: Option<Millis>,
    ) -> AccountResult {
        let router = self.router()?;
        let exists = self.find(jid).await?.is_some();
        if !exists && self.kept_ban(jid).await?.is_none() {
            return Err(AccountError::Missing(jid.clone()));
        }
        let ban = AccountBan::abridged(reason, until);
        // A permanent ban replaces the item of a timed one, so that `expire` notices it.
        for (table, is_needed) in [(&TIMED, until.is_some()), (&KEPT, !exists)] {
            let replace = |stored: &mut Option<AccountBan>| {
                if is_needed || stored.is_some() {
                    *stored = Some(ban.clone());
                }
            };
            table.update(&router, jid.as_str(), replace).await?;
        }
        if exists {
            self.write_row(jid, Some(reason.to_owned())).await?;
        }
        tracing::info!(%jid, "an account was banned");
        Ok(())
    }

    /// Lifts the ban of an account, which may have been deleted since.
    pub async fn unban(&self, jid: &BareJid) -> AccountResult {
        let router = self.router()?;
        let was_kept = KEPT.replace(&router, jid.as_str(), None).await?.is_some();
        match self.write_row(jid, None).await {
            Err(AccountError::Missing(_)) if was_kept => {}
            written => written?,
        }
        TIMED.replace(&router, jid.as_str(), None).await?;
        tracing::info!(%jid, "a ban was lifted");
        Ok(())
    }

    /// Returns the time at which the ban of an existing account ends.
    pub async fn ban_end(&self, jid: &BareJid) -> Result<Option<Millis>, AccountError> {
        let ban = TIMED.read(self.router()?.store(), jid.as_str()).await?;
        Ok(ban.and_then(|ban| ban.until))
    }

    /// Like [`Self::ban_end`], for all accounts.
    pub async fn ban_ends(&self) -> Result<BTreeMap<BareJid, Millis>, AccountError> {
        let all = read_all(&*self.router()?, &TIMED).await?.into_iter();
        Ok(all
            .filter_map(|(jid, ban)| Some((jid, ban.until?)))
            .collect())
    }

    /// Returns the ban that a deleted account has left.
    pub async fn kept_ban(&self, jid: &BareJid) -> Result<Option<AccountBan>, AccountError> {
        let router = self.router()?;
        let ban = KEPT.read(router.store(), jid.as_str()).await?;
        Ok(ban.filter(|ban| ban.is_active(router.now())))
    }

    /// Returns the bans that the deleted accounts of a domain have left, by JID.
    pub async fn kept_bans(
        &self,
        domain: &str,
    ) -> Result<BTreeMap<String, AccountBan>, AccountError> {
        let router = self.router()?;
        let all = read_all(&router, &KEPT).await?.into_iter();
        let own = all.filter(|(jid, ban)| jid.domain() == domain && ban.is_active(router.now()));
        Ok(own.map(|(jid, ban)| (jid.to_string(), ban)).collect())
    }

    /// Deletes the bans of a removed domain, which its next tenant would inherit.
    pub async fn remove_bans_of(&self, domain: &str) -> AccountResult {
        let router = self.router()?;
        for table in [&KEPT, &TIMED] {
            for (jid, _) in read_all(&router, table).await? {
                if jid.domain() == domain {
                    table.remove(router.store(), jid.as_str()).await?;
                }
            }
        }
        Ok(())
    }

    /// Keeps the ban of an external account that is about to be deleted. If a full table prevents
    /// that, it returns the reason for [`Self::keep_ban_in_row`].
    pub(super) async fn keep_ban(&self, jid: &BareJid) -> Result<Option<String>, AccountError> {
        if !self.is_external(jid) {
            return Ok(None);
        }
        let Some(reason) = self.find(jid).await?.and_then(|account| account.banned) else {
            return Ok(None);
        };
        let router = self.router()?;
        let ban = AccountBan::abridged(&reason, self.ban_end(jid).await?);
        match KEPT.replace(&router, jid.as_str(), Some(&ban)).await {
            Ok(_) => Ok(None),
            // The removal of a domain continues until it has no rows.
            Err(StoreError::Full(_)) => Ok(router.is_served(jid.domain()).then_some(reason)),
            Err(error) => Err(error.into()),
        }
    }

    /// Deletes the timed ban of a deleted internal account. A leftover item has no effect on logins.
    pub(super) async fn forget_ban_end(&self, router: &Router, jid: &BareJid) {
        if !self.is_external(jid)
            && let Err(error) = TIMED.replace(router, jid.as_str(), None).await
        {
            tracing::debug!(%jid, %error, "failed to delete the timed ban of a deleted account");
        }
    }

    /// Replaces a deleted account with an empty one that is banned.
    pub(super) async fn keep_ban_in_row(&self, jid: &BareJid, reason: String) -> AccountResult {
        self.insert_row(jid).await?;
        self.restore_ban(jid, reason).await
    }

    /// Notifies all nodes, because any of them may have to lift the ban.
    pub(crate) async fn announce_ban_end(&self, until: Millis) {
        self.ban_ends.earliest.announce_change(&until).await;
    }

    /// Returns the time at which this node will next lift a ban, or check that another node has.
    pub fn next_ban_end(&self) -> Option<Millis> {
        **self.ban_ends.earliest.get()
    }

    /// Starts the job that lifts each timed ban at its end.
    pub fn start_ban_expiry(self: &Arc<Self>, router: &Router) {
        let job = router.jobs().job("ban expiry").on(&self.ban_ends.changed);
        let job = job.at_start().backoff(RETRY_DELAY, RETRY_DELAY);
        job.spawn(self, AccountManager::ban_expiry_step);
    }

    async fn ban_expiry_step(self: Arc<Self>) -> StepResult {
        let router = self.router()?;
        if self.next_ban_end().is_some_and(|end| end <= router.now()) {
            let lifted = self.lift_expired_bans(&router).await;
            lifted.inspect_err(|error| tracing::debug!(%error, "failed to lift expired bans"))?;
        }
        Ok(
            match self
                .next_ban_end()
                .map(|end| end.saturating_sub(router.now()))
            {
                None => NextStep::Regular,
                Some(0) => NextStep::After(RETRY_DELAY),
                Some(left) => {
                    NextStep::After(Duration::from_millis(left).min(CLOCK_CHECK_INTERVAL))
                }
            },
        )
    }

    /// Only one node writes, so that each ban causes one event.
    async fn lift_expired_bans(&self, router: &Router) -> AccountResult {
        for (jid, ban) in read_all(router, &TIMED).await? {
            if !ban.is_active(router.now()) && router.cluster().owner_node(&jid) == router.node() {
                self.expire(router, &jid, &ban).await?;
            }
        }
        self.ban_ends.earliest.load().await?;
        Ok(())
    }

    /// The item is deleted last, so that the next run completes an interrupted one.
    async fn expire(&self, router: &Router, jid: &BareJid, expired: &AccountBan) -> AccountResult {
        let is_banned = self.find(jid).await?.is_some_and(|it| it.banned.is_some());
        if TIMED.read(router.store(), jid.as_str()).await?.as_ref() != Some(expired) {
            return Ok(());
        }
        if is_banned {
            self.write_row(jid, None).await?;
        }
        let remove_expired = |stored: &mut Option<AccountBan>| {
            stored.take_if(|ban| ban.until == expired.until);
            stored.clone()
        };
        KEPT.update(router, jid.as_str(), remove_expired).await?;
        match TIMED.update(router, jid.as_str(), remove_expired).await? {
            // An operator has banned the account again, perhaps before the row was cleared.
            Some(newer) if is_banned => self.restore_ban(jid, newer.reason).await?,
            Some(_) => {}
            None => tracing::info!(%jid, "a ban has expired"),
        }
        Ok(())
    }

    /// Bans a row that was not banned for a moment, in which a client may have logged in.
    async fn restore_ban(&self, jid: &BareJid, reason: String) -> AccountResult {
        self.write_row(jid, Some(reason)).await?;
        self.router()?.end_access_in_background(jid, Denial::Banned);
        Ok(())
    }

    async fn write_row(&self, jid: &BareJid, reason: Option<String>) -> AccountResult {
        let write = Write::SetBan {
            jid: jid.clone(),
            reason,
        };
        self.change(&self.router()?, jid, write).await
    }
}

async fn read_all(
    router: &Router,
    table: &Table<AccountBan>,
) -> Result<Vec<(BareJid, AccountBan)>, StoreError> {
    let parse = |(key, ban): (String, _)| Some((BareJid::parse(&key).ok()?, ban));
    let all = table.read_all(router.store()).await?;
    Ok(all.into_iter().filter_map(parse).collect())
}
