//! News that another node could not send when it was new, and sends in short later: accounts have changed, somebody may
//! be left waiting. Nobody waits for an answer, and nobody says it again; so none of it is refused, however much is
//! under way: it is gathered, and one task at a time sees to it.

use std::collections::BTreeSet;
use std::sync::Arc;

use parking_lot::Mutex;
use xmpp_core::BareJid;

use crate::Router;

/// Accounts that have changed and are to be looked at. More of them mean all.
const ACCOUNTS: usize = 65_536;

/// `None`: there is nothing, and no task.
#[derive(Default)]
pub struct ResyncQueue(Mutex<Option<Gathered>>);

#[derive(Default)]
struct Gathered {
    recheck_backlogs: bool,
    accounts: BTreeSet<BareJid>,
    all_accounts: bool,
}

enum Next {
    RecheckBacklogs,
    /// None: all.
    Resync(Vec<BareJid>),
}

impl ResyncQueue {
    /// Is a task to begin with it?
    fn gather(&self, gather: impl FnOnce(&mut Gathered)) -> bool {
        let mut gathered = self.0.lock();
        let begins = gathered.is_none();
        gather(gathered.get_or_insert_default());
        begins
    }

    /// `None`: that was all, and the task ends.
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

impl Router {
    /// News of these accounts did not come; where none is named, of anybody.
    pub(super) fn resync_accounts_later(self: &Arc<Self>, accounts: Vec<BareJid>) {
        // At once, so that what comes behind it meets nothing old.
        accounts
            .iter()
            .for_each(|account| self.accounts.forget(account));
        let begins = self.peers.resync_queue.gather(|due| {
            due.all_accounts |=
                accounts.is_empty() || due.accounts.len() + accounts.len() > ACCOUNTS;
            match due.all_accounts {
                true => due.accounts.clear(),
                false => due.accounts.extend(accounts),
            }
        });
        self.run_resyncs(begins);
    }

    /// All backlogs are to be looked for once more.
    pub(super) fn recheck_backlogs_later(self: &Arc<Self>) {
        let begins = self
            .peers
            .resync_queue
            .gather(|due| due.recheck_backlogs = true);
        self.run_resyncs(begins);
    }

    fn run_resyncs(self: &Arc<Self>, begins: bool) {
        if !begins {
            return;
        }
        let router = self.clone();
        tokio::spawn(async move {
            while let Some(next) = router.peers.resync_queue.next() {
                match next {
                    Next::RecheckBacklogs => router.recheck_backlogs().await,
                    Next::Resync(accounts) => router.resync_accounts(&accounts).await,
                }
            }
        });
    }
}
