//! Recovery of roster and block list pushes that local clients missed, because a link or node
//! failed or the sender did not know the session. Each session tracks the roster version and block
//! list that its client has (`Session::has_missed_push`), and is sent the difference from the
//! store.
//!
//! If a node fails between the commit of a change and its announcement, the change still reaches
//! the account's own sessions. The sessions of its contacts learn of it with the next change.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::task::{StepResult, Task};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::{Peers, pause_until};
use crate::Router;
use crate::session::Session;

/// How long a push may lag behind its invalidation. The changing node waits up to one second for
/// other nodes.
const GRACE: Duration = Duration::from_secs(2);
/// Maximum accounts with a pending check. Beyond this, all accounts are checked.
const MAX_PENDING: usize = 65_536;
/// Sessions whose accounts are loaded concurrently.
const BATCH_SIZE: usize = 64;

#[derive(Default)]
pub struct MissedPushes {
    state: Mutex<State>,
    pub(super) begun: Arc<Notify>,
}

#[derive(Default)]
struct State {
    due: VecDeque<(Instant, BareJid)>,
    all_due: Option<Instant>,
}

impl MissedPushes {
    /// Schedules a check of the account's sessions, after pushes in flight have had time to arrive.
    pub fn check_later(&self, account: &BareJid) {
        let at = Instant::now() + GRACE;
        let mut state = self.state.lock();
        if state.due.len() < MAX_PENDING {
            state.due.push_back((at, account.clone()))
        } else {
            state.all_due = Some(at)
        }
        drop(state);
        self.begun.notify_one();
    }

    /// Takes the accounts whose check is due. `None` means all accounts.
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

impl Peers<'_> {
    /// Schedules a retry of a push that could not be sent.
    pub fn push_later(self, account: &BareJid) {
        self.state().missed_pushes.check_later(account);
    }

    /// Handles an account change made by another node. Its push arrives later, or is lost.
    pub(super) async fn apply_peer_change(self, account: &BareJid) {
        self.router.refresh_account(account).await;
        if self
            .router
            .local_sessions_of(account)
            .iter()
            .any(|session| session.has_missed_push())
        {
            self.state().missed_pushes.check_later(account);
        }
    }

    /// Reloads accounts whose invalidations were lost, and sends the missed pushes. An empty list
    /// means all accounts.
    pub(super) async fn resync_accounts(self, accounts: &[BareJid]) {
        for account in accounts {
            self.router.refresh_account(account).await;
            self.send_missed_pushes(&self.router.local_sessions_of(account));
        }
        if accounts.is_empty() {
            self.router.accounts.invalidate_all();
            for slice in self.router.sessions.all().chunks(BATCH_SIZE) {
                join_all(
                    slice
                        .iter()
                        .map(|session| self.router.refresh_session(session)),
                )
                .await;
                self.send_missed_pushes(slice);
            }
        }
    }

    /// Sends these sessions the pushes that they have missed.
    pub(crate) fn send_missed_pushes(self, sessions: &[Arc<Session>]) {
        for session in sessions.iter().filter(|session| session.has_missed_push()) {
            if session.is_transferring_in() {
                // Wait for the previous node to forward its pushes, which are older.
                self.push_later(&session.jid.bare());
            } else if session.transfers_to().is_none() {
                // Spawned, because the hooks may wait for mailbox space.
                let router = self.router.clone();
                let session = session.clone();
                Task::isolated("missed push").spawn(async move {
                    for (_, hook) in &router.modules().session {
                        hook.on_missed_push(&session, &router).get().await;
                    }
                });
            }
        }
    }

    async fn check_missed_pushes(self) {
        let sessions = match self.state().missed_pushes.take_due() {
            Some(accounts) => accounts
                .iter()
                .flat_map(|account| self.router.local_sessions_of(account))
                .collect(),
            None => self.router.sessions.all(),
        };
        for slice in sessions.chunks(BATCH_SIZE) {
            // Retry the sessions whose account failed to load.
            let unread = slice.iter().filter(|session| session.info.load().is_none());
            join_all(unread.map(|session| self.router.refresh_session(session))).await;
            self.send_missed_pushes(slice);
        }
    }
}

pub async fn run_due(router: Arc<Router>) -> StepResult {
    router.peers().check_missed_pushes().await;
    Ok(pause_until(router.peers.missed_pushes.next_due()))
}
