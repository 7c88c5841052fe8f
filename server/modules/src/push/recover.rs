//! Recovers notifications that were lost with a node or dropped on overflow, by scanning the
//! offline queues once.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::push::{COLLECTION, PushRecord};
use meerkat_storage::{AccountNumber, StoreError};
use tokio::sync::Notify;
use tokio::time::sleep;
use xmpp_core::{BareJid, Stanza};

use super::Push;
use super::summary::{Notification, Priority};

/// Older messages do not trigger a notification.
const RECENT: Millis = 3_600_000;
/// Number of accounts, and of messages per account, read at a time.
const PAGE: usize = 100;
/// Time for devices to reconnect on their own, and for nodes to agree on owner nodes.
const SETTLE_DELAY: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_secs(60);

/// Triggers a scan of the offline queues for lost notifications.
#[derive(Default)]
pub struct Recovery {
    requested: Notify,
    /// If set, this node scans all accounts, not only those for which it is the owner node.
    has_overflowed: AtomicBool,
}

impl Recovery {
    /// Schedules a scan of the accounts that this node owns, after another node has failed.
    pub fn after_node_down(&self) {
        self.requested.notify_one();
    }

    pub(super) fn after_overflow(&self) {
        self.has_overflowed.store(true, Ordering::Relaxed);
        self.requested.notify_one();
    }
}

impl Push {
    /// Runs a scan at startup and whenever one is requested. Never returns.
    pub async fn recover(self: Arc<Self>, router: Arc<Router>) {
        loop {
            let is_for_all = self.recovery.has_overflowed.swap(false, Ordering::Relaxed);
            // Newer messages are handled by a live node.
            let until = router.now();
            sleep(if is_for_all {
                RETRY_DELAY
            } else {
                SETTLE_DELAY
            })
            .await;
            while !router.cluster().hears_leader() {
                sleep(SETTLE_DELAY).await;
            }
            while let Err(error) = self.recover_all(is_for_all, until, &router).await {
                tracing::debug!(%error, "failed to recover missed push notifications; retrying");
                sleep(RETRY_DELAY).await;
            }
            self.recovery.requested.notified().await;
        }
    }

    async fn recover_all(
        self: &Arc<Self>,
        is_for_all: bool,
        until: Millis,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let mut after = AccountNumber(0);
        loop {
            let page = router.store().owners(COLLECTION, after, PAGE).await?;
            let Some((last, _)) = page.last() else {
                return Ok(());
            };
            after = *last;
            for (owner, jid) in page {
                if (is_for_all || router.cluster().owner_node(&jid) == router.node())
                    && router.store().count_queued(owner).await? > 0
                {
                    self.recover_account(&jid, until, router).await?;
                }
            }
        }
    }

    async fn recover_account(
        self: &Arc<Self>,
        jid: &BareJid,
        until: Millis,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let Some(account) = router.accounts().find(jid).get().await? else {
            return Ok(());
        };
        for registration in PushRecord::read(router.store(), account.number)
            .await?
            .registrations
        {
            let mut after = registration.woken;
            while !self.pending.has(jid, registration.device.registration) {
                let page = router.store().waiting(account.number, after, PAGE).await?;
                let Some(last) = page.last() else { break };
                after = last.id;
                let recent = page
                    .iter()
                    .filter(|saved| saved.time <= until && saved.time + RECENT > router.now());
                let all = recent.filter_map(|saved| {
                    Notification::of(
                        &Stanza::read(&saved.stanza).ok()?,
                        Some(saved.id),
                        saved.time,
                    )
                });
                all.filter(|notification| notification.priority() > Priority::Silent)
                    .for_each(|notification| {
                        self.add(&account, &registration.device, &notification, None, router)
                    });
            }
        }
        Ok(())
    }
}
