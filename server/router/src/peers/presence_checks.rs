//! Reconciles the presence that local sessions see with the session table, shortly after the Raft
//! log reports that a session is unavailable. The peer message with the unavailable presence may
//! arrive after the log entry, or never.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use meerkat_base::task::StepResult;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

use super::{Peers, pause_until};
use crate::Router;
use crate::session::Session;

/// How long the unavailable presence may lag behind its log entry.
const GRACE: Duration = Duration::from_secs(2);
/// Maximum JIDs with a pending check. Beyond this, all JIDs are checked.
const MAX_PENDING: usize = 65_536;

#[derive(Default)]
pub struct DueChecks {
    of_address: VecDeque<(Instant, Jid)>,
    /// The JIDs of `of_address`, by account and in the same order.
    of_account: HashMap<BareJid, VecDeque<Jid>>,
    of_all: Option<Instant>,
}

impl DueChecks {
    pub fn add(&mut self, jid: &Jid) {
        if self.of_address.len() < MAX_PENDING {
            let of_account = self.of_account.entry(jid.bare()).or_default();
            of_account.push_back(jid.clone());
            self.of_address
                .push_back((Instant::now() + GRACE, jid.clone()))
        } else {
            self.add_all()
        }
    }

    pub fn add_all(&mut self) {
        self.of_all = Some(Instant::now() + GRACE);
    }

    /// Returns the account's JIDs that await their check.
    pub fn of_account(&self, account: &BareJid) -> impl Iterator<Item = &Jid> {
        self.of_account.get(account).into_iter().flatten()
    }

    pub fn next(&self) -> Option<Instant> {
        self.of_address
            .front()
            .map(|(at, _)| *at)
            .into_iter()
            .chain(self.of_all)
            .min()
    }

    /// Takes the JIDs whose check is due. Returns `None` if all JIDs must be checked, because a
    /// full check is due or `all` is set.
    pub fn take(&mut self, all: bool) -> Option<Vec<Jid>> {
        let now = Instant::now();
        if all || self.of_all.is_some_and(|at| at <= now) {
            *self = DueChecks::default();
            return None;
        }
        let due = self
            .of_address
            .iter()
            .take_while(|(at, _)| *at <= now)
            .count();
        let due: Vec<Jid> = self.of_address.drain(..due).map(|(_, jid)| jid).collect();
        for account in due.iter().map(Jid::bare) {
            let left = self.of_account.get_mut(&account);
            if left.is_some_and(|left| left.pop_front().is_none() || left.is_empty()) {
                self.of_account.remove(&account);
            }
        }
        Some(due)
    }
}

impl Peers<'_> {
    /// Exempts a session that has just become a viewer on this node from the pending checks of these
    /// accounts. Their resources left before it came (delivery: one-server).
    pub fn skip_earlier_ends<'b>(
        self,
        viewer: &Session,
        accounts: impl IntoIterator<Item = &'b BareJid>,
    ) {
        let presence = &self.state().presence;
        for jid in presence.awaiting_check(accounts) {
            if self.router.available_on(&jid).is_none() {
                presence.record_end_known(&jid, viewer.id.number);
            }
        }
    }

    /// Sends unavailable presence for every JID that local sessions see as available but the
    /// session table does not list.
    pub(super) async fn check_all(self) {
        self.state().presence.set_declared_down(false);
        self.check_due(true).await;
    }

    async fn check_due(self, all: bool) {
        let presence = &self.state().presence;
        let due = presence.take_due(all);
        if due.is_empty() {
            return;
        }
        // Without a leader the table is stale, and lacks sessions that have connected since.
        if !all && !self.router.cluster.hears_leader() {
            return due.iter().for_each(|jid| presence.check_later(jid));
        }
        let is_bound = |jid: &Jid| self.router.is_bound(jid);
        // A new session's presence can precede its log entry. Its confirmation checks it again.
        let unconfirmed = &self.state().unconfirmed_presence;
        let shown_at = |jid: &Jid| {
            let announced = unconfirmed.node_of(jid);
            self.router.available_on(jid).or(announced)
        };
        self.send_unavailable(presence.check(due, is_bound, shown_at))
            .await;
    }
}

pub async fn run_due(router: Arc<Router>) -> StepResult {
    router.peers().check_due(false).await;
    Ok(pause_until(router.peers.presence.next_check()))
}
