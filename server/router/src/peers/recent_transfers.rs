//! Keeps presence right for sessions that have just been transferred to or from this node
//! (delivery: resume-whole, served-or-closed). Three things can go wrong around a transfer:
//!
//! * A probe reaches a node whose session table has the session elsewhere.
//! * Presence that the previous node forwards late overtakes newer presence.
//! * The session has fled a broken link, whose queued presence is discarded with its node.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type};

use super::Peers;
use super::presence_exchange::Among;
use crate::session::Session;

/// Longer than a link can be broken before one of its nodes is declared down.
const RECENT: Duration = Duration::from_secs(15);
const MAX_ACCOUNTS: usize = 256 * 1024;
const BATCH_SIZE: usize = 64;

#[derive(Default)]
pub struct RecentTransfers(Mutex<Accounts>);

#[derive(Default)]
struct Accounts {
    last_transfer: HashMap<BareJid, Instant>,
    pruned_at: Option<Instant>,
}

impl RecentTransfers {
    /// Call it before the session table can record the transfer.
    pub(super) fn add(&self, session: &Session) {
        self.add_account(session.jid.bare());
    }

    pub(super) fn add_account(&self, account: BareJid) {
        let mut accounts = self.0.lock();
        accounts.prune();
        if accounts.last_transfer.len() < MAX_ACCOUNTS {
            accounts.last_transfer.insert(account, Instant::now());
        }
    }

    /// Returns whether the account has had a recent transfer, and forgets it.
    pub(super) fn take(&self, account: &BareJid) -> bool {
        let at = self.0.lock().last_transfer.remove(account);
        at.is_some_and(|at| at.elapsed() <= RECENT)
    }

    pub(super) fn has_any_of(&self, wanted: &[BareJid]) -> bool {
        let mut accounts = self.0.lock();
        if accounts.last_transfer.is_empty() {
            return false;
        }
        accounts.prune();
        let mut times = wanted
            .iter()
            .filter_map(|it| accounts.last_transfer.get(it));
        times.any(|at| at.elapsed() <= RECENT)
    }

    fn list(&self) -> Vec<BareJid> {
        let accounts = self.0.lock();
        let all = accounts.last_transfer.iter();
        let recent = all.filter(|(_, at)| at.elapsed() <= RECENT);
        recent.map(|(account, _)| account.clone()).collect()
    }
}

impl Accounts {
    fn prune(&mut self) {
        if self.pruned_at.is_none_or(|at| at.elapsed() > RECENT) {
            self.pruned_at = Some(Instant::now());
            self.last_transfer.retain(|_, at| at.elapsed() <= RECENT);
            self.last_transfer.shrink_to_fit();
        }
    }
}

impl Peers<'_> {
    /// Exchanges the presence of the sessions that have just arrived again, after a node has failed.
    pub(super) async fn resync_recent_transfers(self) {
        for batch in self.state().recent_transfers.list().chunks(BATCH_SIZE) {
            let sessions = batch
                .iter()
                .flat_map(|it| self.router.local_sessions_of(it));
            let sessions = Vec::from_iter(sessions.filter(|it| it.was_transferred_in()));
            self.send_missed_pushes(&sessions);
            let exchange = |session| self.exchange_presence(session, Among::OtherNodes);
            join_all(sessions.iter().map(exchange)).await;
        }
    }

    /// Returns the sender of a user's presence that was forwarded after the transfer had finished.
    pub(super) fn late_sender<'s>(self, session: &Session, stanza: &'s Stanza) -> Option<&'s Jid> {
        let is_late = stanza.kind == Kind::Presence
            && matches!(stanza.type_, Type::None | Type::Unavailable)
            && !session.is_transferring_in();
        let is_user = |from: &&Jid| from.is_full() && self.router.is_served(from.domain());
        stanza.from.as_ref().filter(|_| is_late).filter(is_user)
    }

    /// Sends the session the current presence of an account, if it may see that.
    pub(super) async fn refresh_presence_of(self, contact: BareJid, session: Arc<Session>) {
        if let Some(info) = session.info.load_full() {
            let contacts = [contact];
            self.router.probe_contacts(&contacts, &session, &info).await;
        }
    }
}
