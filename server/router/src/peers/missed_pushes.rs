//! Changes of accounts of which clients here have not been told: the push was lost with a link or a node, or its
//! sender did not know the session. Each session knows of which roster and block list its client was told
//! (`Session::is_behind`), and is given what is missing out of the store.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::BareJid;

use crate::Router;
use crate::session::Session;

/// So long the push of a change may come behind the news of it: who makes it waits for a second for other nodes.
const GRACE: Duration = Duration::from_secs(2);
/// Accounts that are to be looked at in this time. More of them mean all.
const DUE: usize = 65_536;
/// Sessions whose account is read at one time.
const AT_ONCE: usize = 64;

#[derive(Default)]
pub struct MissedPushes {
    state: Mutex<State>,
    begun: Notify,
}

#[derive(Default)]
struct State {
    due: VecDeque<(Instant, BareJid)>,
    all_due: Option<Instant>,
}

impl MissedPushes {
    /// The account's sessions may lack a change. They are looked at when what is under way has come.
    pub fn check_later(&self, account: &BareJid) {
        let at = Instant::now() + GRACE;
        let mut state = self.state.lock();
        match state.due.len() < DUE {
            true => state.due.push_back((at, account.clone())),
            false => state.all_due = Some(at),
        }
        drop(state);
        self.begun.notify_one();
    }

    /// Those who are to be looked at now, or all.
    fn take_due(&self) -> Option<Vec<BareJid>> {
        let now = Instant::now();
        let mut state = self.state.lock();
        if state.all_due.is_some_and(|at| at <= now) {
            *state = State::default();
            return None;
        }
        let due = state.due.iter().take_while(|(at, _)| *at <= now).count();
        Some(state.due.drain(..due).map(|(_, account)| account).collect())
    }

    fn next_due(&self) -> Option<Instant> {
        let state = self.state.lock();
        state
            .due
            .front()
            .map(|(at, _)| *at)
            .into_iter()
            .chain(state.all_due)
            .min()
    }
}

impl Router {
    /// A client could not be told of a change now: it is tried again.
    pub fn push_later(&self, account: &BareJid) {
        self.account_changes.missed_pushes.check_later(account);
    }

    /// Another node has changed the account. The push of it comes behind this, or never.
    pub(super) async fn apply_peer_change(&self, account: &BareJid) {
        self.refresh_account(account).await;
        if self
            .sessions_of(account)
            .iter()
            .any(|session| session.has_missed_push())
        {
            self.account_changes.missed_pushes.check_later(account);
        }
    }

    /// News of these accounts was lost; where none is named, of anybody.
    pub(super) async fn resync_accounts(self: &Arc<Self>, accounts: &[BareJid]) {
        for account in accounts {
            self.refresh_account(account).await;
            self.send_missed_pushes(&self.sessions_of(account));
        }
        if accounts.is_empty() {
            self.accounts.forget_all();
            for slice in self.sessions.all().chunks(AT_ONCE) {
                join_all(slice.iter().map(|session| self.refresh_session(session))).await;
                self.send_missed_pushes(slice);
            }
        }
    }

    /// The clients of these sessions are told what they have not been told of.
    pub(crate) fn send_missed_pushes(self: &Arc<Self>, sessions: &[Arc<Session>]) {
        for session in sessions.iter().filter(|session| session.has_missed_push()) {
            if session.is_transferring_in() {
                // Pushes that its former node forwards are older.
                self.push_later(&session.jid.bare());
            } else if session.transfers_to().is_none() {
                // It may wait for room in the mailbox.
                let (router, session) = (self.clone(), session.clone());
                tokio::spawn(async move {
                    for (_, hook) in &router.modules().session {
                        hook.on_missed_push(&session, &router).get().await;
                    }
                });
            }
        }
    }

    async fn check_missed_pushes(self: &Arc<Self>) {
        let sessions = match self.account_changes.missed_pushes.take_due() {
            Some(accounts) => accounts
                .iter()
                .flat_map(|account| self.sessions_of(account))
                .collect(),
            None => self.sessions.all(),
        };
        for slice in sessions.chunks(AT_ONCE) {
            // Those whose account could not be read.
            let unread = slice.iter().filter(|session| session.info.load().is_none());
            join_all(unread.map(|session| self.refresh_session(session))).await;
            self.send_missed_pushes(slice);
        }
    }
}

/// Looks at those who may not have been told. Ends when the router is gone.
pub async fn run(router: Weak<Router>) {
    loop {
        let Some(strong) = router.upgrade() else {
            return;
        };
        strong.check_missed_pushes().await;
        let missed = strong.account_changes.missed_pushes.clone();
        drop(strong);
        match missed.next_due() {
            // Others of the same moment come along.
            Some(at) => tokio::time::sleep_until(at + Duration::from_millis(100)).await,
            None => {
                _ = tokio::time::timeout(Duration::from_secs(60), missed.begun.notified()).await
            }
        }
    }
}
