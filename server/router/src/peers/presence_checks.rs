//! What the sessions here see of other nodes is compared with the session table a while after the log said that somebody
//! is gone: the peer message that tells it may come later than the log, or never.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::time::Instant;
use xmpp_core::Jid;

use super::remote_presence::RemotePresence;
use crate::Router;

/// So long the peer message that tells of an end may come after the log that says it.
const GRACE: Duration = Duration::from_secs(2);
/// Addresses that wait for their check. More of them mean all.
const DUE: usize = 65_536;

#[derive(Default)]
pub struct DueChecks {
    of_address: VecDeque<(Instant, Jid)>,
    of_all: Option<Instant>,
}

impl DueChecks {
    pub fn add(&mut self, jid: &Jid) {
        match self.of_address.len() < DUE {
            true => self
                .of_address
                .push_back((Instant::now() + GRACE, jid.clone())),
            false => self.add_all(),
        }
    }

    pub fn add_all(&mut self) {
        self.of_all = Some(Instant::now() + GRACE);
    }

    pub fn next(&self) -> Option<Instant> {
        self.of_address
            .front()
            .map(|(at, _)| *at)
            .into_iter()
            .chain(self.of_all)
            .min()
    }

    /// The addresses that are due now. Nothing where everybody is: those who are due, or `all` are asked for.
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
        Some(self.of_address.drain(..due).map(|(_, jid)| jid).collect())
    }
}

impl Router {
    /// The sessions here are told of those whom they see, and whom the table does not have.
    pub(super) async fn check_all(&self) {
        self.peers.presence.set_away(false);
        self.check_due(true).await;
    }

    async fn check_due(&self, all: bool) {
        let presence = &self.peers.presence;
        let due = presence.take_due(all);
        if due.is_empty() {
            return;
        }
        // Without a leader the table is behind, and does not have those who came meanwhile.
        if !all && !self.cluster.hears_leader() {
            return due.iter().for_each(|jid| presence.check_later(jid));
        }
        let is_bound = |jid: &Jid| {
            self.cluster
                .find(&jid.bare())
                .iter()
                .any(|entry| entry.jid == *jid)
        };
        self.send_ends(presence.check(due, is_bound, |jid| self.shown_at(jid)))
            .await;
    }
}

/// Makes the checks when they are due. Ends when the router is gone.
pub async fn run(router: Weak<Router>) {
    loop {
        let Some(strong) = router.upgrade() else {
            return;
        };
        strong.check_due(false).await;
        let presence: Arc<RemotePresence> = strong.peers.presence.clone();
        drop(strong);
        match presence.next_check() {
            // Others of the same moment come along.
            Some(at) => tokio::time::sleep_until(at + Duration::from_millis(100)).await,
            None => {
                _ = tokio::time::timeout(Duration::from_secs(60), presence.check_added.notified())
                    .await
            }
        }
    }
}
