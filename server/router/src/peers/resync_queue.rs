//! Summaries that another node sends in place of messages that it could not deliver: accounts have
//! changed or got messages, or backlogs may be pending. They get no reply and are never repeated, so
//! they are not rejected under load. They are merged, and processed by one task at a time.

use std::collections::BTreeSet;
use std::time::Duration;

use meerkat_base::task::Task;
use parking_lot::Mutex;
use xmpp_core::BareJid;

use super::Peers;

/// Maximum accounts pending a resync. Beyond this, all accounts are resynced.
const ACCOUNTS: usize = 65_536;

/// The pending work. `None` if there is none and no task is running.
#[derive(Default)]
pub struct ResyncQueue(Mutex<Option<PendingResyncs>>);

#[derive(Default)]
struct PendingResyncs {
    recheck_backlogs: bool,
    accounts: BTreeSet<BareJid>,
    all_accounts: bool,
}

enum Next {
    RecheckBacklogs,
    /// Resync these accounts. Empty means all.
    Resync(Vec<BareJid>),
}

impl ResyncQueue {
    /// Adds work. Returns whether the caller must start the task.
    fn gather(&self, gather: impl FnOnce(&mut PendingResyncs)) -> bool {
        let mut gathered = self.0.lock();
        let begins = gathered.is_none();
        gather(gathered.get_or_insert_default());
        begins
    }

    /// Takes the next work item. After `None` the task must exit.
    fn next(&self) -> Option<Next> {
        let mut gathered = self.0.lock();
        let due = gathered.as_mut()?;
        if std::mem::take(&mut due.all_accounts) || !due.accounts.is_empty() {
            return Some(Next::Resync(
                std::mem::take(&mut due.accounts).into_iter().collect(),
            ));
        }
        if std::mem::take(&mut due.recheck_backlogs) {
            return Some(Next::RecheckBacklogs);
        }
        *gathered = None;
        None
    }
}

impl Peers<'_> {
    /// Schedules a resync of accounts whose invalidations were lost. An empty list means all
    /// accounts.
    pub(super) fn resync_accounts_later(self, accounts: Vec<BareJid>) {
        // Invalidate immediately, so that later peer messages see no stale data.
        accounts
            .iter()
            .for_each(|account| self.router.accounts.invalidate(account));
        let begins = self.state().resync_queue.gather(|due| {
            due.all_accounts |=
                accounts.is_empty() || due.accounts.len() + accounts.len() > ACCOUNTS;
            if due.all_accounts {
                due.accounts.clear()
            } else {
                due.accounts.extend(accounts)
            }
        });
        self.run_resyncs(begins);
    }

    /// Schedules a check of all local sessions for messages that they have missed.
    pub fn recheck_messages_later(self) {
        let begins = self
            .state()
            .resync_queue
            .gather(|due| due.recheck_backlogs = true);
        self.run_resyncs(begins);
    }

    fn run_resyncs(self, begins: bool) {
        if !begins {
            return;
        }
        let router = self.router.clone();
        Task::essential("resync queue").spawn(async move {
            while let Some(next) = router.peers.resync_queue.next() {
                match next {
                    Next::RecheckBacklogs => router.peers().recheck_messages(Duration::ZERO).await,
                    Next::Resync(accounts) => router.peers().resync_with_messages(&accounts).await,
                }
            }
        });
    }

    async fn resync_with_messages(self, accounts: &[BareJid]) {
        let sessions_of = |account| self.router.local_sessions_of(account);
        let mut sessions = match accounts {
            [] => self.router.sessions.all(),
            _ => accounts.iter().flat_map(sessions_of).collect(),
        };
        sessions.retain(|session| self.shares_its_messages(session));
        tokio::join!(
            self.resync_accounts(accounts),
            self.recheck_archives(sessions, self.longest_break())
        );
    }
}
