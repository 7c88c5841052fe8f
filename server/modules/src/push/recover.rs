//! Wake-ups that went with a node, or found no room, are looked up once among the messages that wait.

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
use super::summary::{News, Priority};

/// Older messages wake nobody any more.
const RECENT: Millis = 3_600_000;
/// Accounts, and messages of one, that are read at a time.
const PAGE: usize = 100;
/// Devices have so long to come back by themselves, and nodes to agree on owners.
const SETTLING: Duration = Duration::from_secs(2);
const AFTER_TROUBLE: Duration = Duration::from_secs(60);

#[derive(Default)]
pub struct Recovery {
    wanted: Notify,
    /// Then this node looks at all accounts, and not only at those whose owner node it is.
    has_overflowed: AtomicBool,
}

impl Recovery {
    pub fn after_node_down(&self) {
        self.wanted.notify_one();
    }

    pub(super) fn after_overflow(&self) {
        self.has_overflowed.store(true, Ordering::Relaxed);
        self.wanted.notify_one();
    }
}

impl Push {
    /// At the start, and whenever it is wanted.
    pub async fn recover(self: Arc<Self>, router: Arc<Router>) {
        loop {
            let is_for_all = self.recovery.has_overflowed.swap(false, Ordering::Relaxed);
            // Newer messages are in the hands of a node that lives.
            let until = router.now();
            sleep(if is_for_all { AFTER_TROUBLE } else { SETTLING }).await;
            while !router.cluster.hears_leader() {
                sleep(SETTLING).await;
            }
            while let Err(error) = self.recover_all(is_for_all, until, &router).await {
                tracing::debug!(%error, "missed wake-ups are looked for later");
                sleep(AFTER_TROUBLE).await;
            }
            self.recovery.wanted.notified().await;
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
            let page = router.store.owners(COLLECTION, after, PAGE).await?;
            let Some((last, _)) = page.last() else {
                return Ok(());
            };
            after = *last;
            for (owner, jid) in page {
                if (is_for_all || router.cluster.owner_node(&jid) == router.node())
                    && router.store.count_waiting(owner).await? > 0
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
        let Some(account) = router.accounts.find(jid).get().await? else {
            return Ok(());
        };
        for registration in PushRecord::read(&*router.store, account.number)
            .await?
            .registrations
        {
            let mut after = registration.woken;
            while !self.due.has(jid, registration.device.registration) {
                let page = router.store.waiting(account.number, after, PAGE).await?;
                let Some(last) = page.last() else { break };
                after = last.id;
                let recent = page
                    .iter()
                    .filter(|saved| saved.time <= until && saved.time + RECENT > router.now());
                let all = recent.filter_map(|saved| {
                    News::of(
                        &Stanza::read(&saved.stanza).ok()?,
                        Some(saved.id),
                        saved.time,
                    )
                });
                all.filter(|news| news.priority() > Priority::Silent)
                    .for_each(|news| self.add(&account, &registration.device, &news, None, router));
            }
        }
        Ok(())
    }
}
