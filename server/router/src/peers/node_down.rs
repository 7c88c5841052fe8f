//! Handling of a node failure. Every surviving node sends its own sessions unavailable presence for
//! the lost sessions. Unless the node stopped in an orderly way, they also look for messages that it
//! did not forward (delivery: session-end, nobody-left-waiting).
//!
//! Each node notifies its own sessions, so that none depends on a node that might fail before it
//! has finished. This also keeps the unavailable presence ahead of new presence from a reconnected
//! session, because the same node puts both into the mailbox.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::{LostSession, NodeId};
use futures_util::future::join_all;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Jid};

use super::remote_presence::PendingUnavailable;
use super::{Departure, Peers, SessionNumber};
use crate::account_cache::AccountInfo;
use crate::presence_broadcast::{PresenceBroadcast, unavailable_from};
use crate::session::{Delivery, Session};

/// Batch size for loading accounts and reading backlogs.
const BATCH_SIZE: usize = 64;
/// Attempts, one second apart, to load an account while the store is unavailable.
const READ_ATTEMPTS: usize = 60;

/// The lowest valid boot of each node. Presence with an earlier boot was sent before the node was
/// declared down.
#[derive(Default)]
pub struct ValidBoots {
    least: Mutex<HashMap<NodeId, u64>>,
}

impl ValidBoots {
    /// Returns whether a message with this boot was sent before its node was declared down.
    pub fn is_of_earlier_boot(&self, node: NodeId, boot: u64) -> bool {
        self.least
            .lock()
            .get(&node)
            .is_some_and(|least| boot < *least)
    }
}

impl Peers<'_> {
    /// Records a node failure, and returns the unavailable presence to send. Call it while the Raft
    /// log is applied, so that later presence is ordered after it.
    pub fn begin_node_down(self, node: NodeId, gone: &[LostSession]) -> PendingUnavailable {
        if let Some(seen) = self.router.cluster.node(node) {
            self.state()
                .valid_boots
                .least
                .lock()
                .insert(node, seen.boot.0 + u64::from(!seen.is_up));
        }
        // The link drops the invalidations that the node has not received.
        self.revoke_lease(node);
        self.ends_of(node, gone)
    }

    /// Returns whether no other node has been up for longer than this one. That node recovers from
    /// a crash on behalf of all: it has seen every crash that the others have seen, and stays the
    /// longest up until it leaves.
    pub fn is_longest_up(self) -> bool {
        let cluster = &self.router.cluster;
        let boot = |node: &&NodeId| cluster.node(**node).map(|record| record.boot);
        cluster.nodes().iter().min_by_key(boot) == Some(&self.router.node)
    }

    /// Applies the consequences of a node failure to the local sessions.
    pub async fn handle_node_down(
        self,
        node: NodeId,
        departure: Departure,
        gone: Vec<LostSession>,
        ends: PendingUnavailable,
    ) {
        let begun = tokio::time::Instant::now();
        for (_, hook) in &self.router.modules().session {
            hook.before_node_down();
        }
        self.send_unavailable(ends).await;
        for slice in gone.chunks(BATCH_SIZE) {
            for account in slice.iter().map(|gone| gone.entry.jid.bare()) {
                self.state().recent_ends.add(account.clone());
                self.send_backlog_if_local(&account);
            }
            tokio::task::yield_now().await;
        }
        // The last changes made by clients on that node may not have reached their accounts' other
        // clients.
        let accounts: BTreeSet<BareJid> = gone.iter().map(|gone| gone.entry.jid.bare()).collect();
        for account in accounts
            .iter()
            .filter(|account| !self.router.local_sessions_of(account).is_empty())
        {
            self.resync_accounts(std::slice::from_ref(account)).await;
        }
        if !gone.is_empty() {
            let milliseconds = begun.elapsed().as_millis() as u64;
            tracing::info!(
                node = node.0,
                sessions = gone.len(),
                milliseconds,
                "sent unavailable presence for the sessions of a failed node"
            );
        }
        let hooks = async {
            for (_, hook) in &self.router.modules().session {
                hook.on_node_down(&gone, self.router).get().await;
            }
        };
        if departure == Departure::Orderly {
            return hooks.await;
        }
        for (_, hook) in &self.router.modules().session {
            hook.on_node_crash(&gone, self.router);
        }
        self.recheck_after_its_streams(node);
        tokio::join!(
            hooks,
            self.recheck_messages(begun.elapsed()),
            self.resync_recent_transfers()
        );
    }

    /// Sends local sessions unavailable presence for these JIDs, except those that are available
    /// again.
    pub(super) async fn send_unavailable(self, ends: PendingUnavailable) {
        let PendingUnavailable {
            available: mut shown,
            directed,
        } = ends;
        let told = self.send_directed_unavailable(directed);
        shown.sort_unstable_by(|one, other| one.as_str().cmp(other.as_str()));
        let accounts: Vec<&[Jid]> = shown
            .chunk_by(|one, other| one.bare_str() == other.bare_str())
            .collect();
        for slice in accounts.chunks(BATCH_SIZE) {
            let infos = join_all(
                slice
                    .iter()
                    .map(|jids| self.load_account_with_retries(jids)),
            )
            .await;
            for (jids, info) in slice.iter().zip(infos) {
                for jid in *jids {
                    self.state().presence.send_end(
                        jid,
                        self.router.node,
                        self.router.available_on(jid),
                        |know| self.send_unavailable_locally(jid, info.as_deref(), &told, know),
                    );
                }
            }
            tokio::task::yield_now().await;
        }
    }

    async fn load_account_with_retries(self, jids: &[Jid]) -> Option<Arc<AccountInfo>> {
        let account = jids.first()?.bare();
        for _ in 0..READ_ATTEMPTS {
            match self.router.accounts.find(&account).get().await {
                Ok(info) => return info,
                Err(_) => tokio::time::sleep(Duration::from_secs(1)).await,
            }
        }
        tracing::warn!(%account, "failed to load roster for unavailable presence");
        None
    }

    fn send_unavailable_locally(
        self,
        jid: &Jid,
        info: Option<&AccountInfo>,
        told: &HashSet<(Jid, u64)>,
        know: &[SessionNumber],
    ) {
        let stanza = unavailable_from(jid);
        let showing = PresenceBroadcast {
            stanza: &stanza,
            from: jid,
            own: info,
            time: self.router.now(),
        };
        let is_for = |session: &Session| {
            let number = session.id.number;
            !know.contains(&number) && (told.is_empty() || !told.contains(&(jid.clone(), number)))
        };
        let contacts = info.into_iter().flat_map(|info| info.contacts().iter());
        for contact in contacts.filter(|contact| contact.subscription.from()) {
            if jid.bare_str() != contact.jid.as_str() {
                showing.to_local_sessions(&contact.jid, self.router, is_for);
            }
        }
        showing.to_local_sessions(&jid.bare(), self.router, is_for);
    }

    /// Sends unavailable presence to the local sessions that had directed presence from these JIDs
    /// (RFC 6121 section 4.6). Returns the pairs of sender and notified session.
    fn send_directed_unavailable(self, gone: HashSet<Jid>) -> HashSet<(Jid, u64)> {
        let mut told = HashSet::default();
        if gone.is_empty() {
            return told;
        }
        for session in self.router.sessions.all() {
            for from in session.forget_directed_from(|from| gone.contains(from)) {
                let stanza = unavailable_from(&from).with_to(session.jid.clone());
                session.put(Arc::new(Delivery::new(stanza, self.router.now())));
                told.insert((from, session.id.number));
            }
        }
        told
    }

    /// Delivers the backlog to the account's first eligible session, if that is on this node.
    fn send_backlog_if_local(self, account: &BareJid) {
        if let Some(session) = self
            .router
            .first_willing(account)
            .and_then(|first| self.router.sessions.find(first))
        {
            self.expect_missed_messages(&session);
            self.router.deliver_backlog(&session);
        }
    }
}
