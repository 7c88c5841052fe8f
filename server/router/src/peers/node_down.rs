//! A node is gone. Every other node tells its own sessions of whom they do not see any more, and looks what
//! waits for them once more (delivery: session-end, nobody-left-waiting).
//!
//! Each node tells its own, so that nobody depends on one that may die before it has done it, and so that what
//! comes behind, from a session that is there again, comes behind: both are put into mailboxes here.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::{LostSession, NodeId};
use futures_util::future::join_all;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Jid};

use super::Number;
use super::remote_presence::Ends;
use crate::Router;
use crate::account_cache::AccountInfo;
use crate::presence_broadcast::{PresenceBroadcast, unavailable_from};
use crate::session::{Delivery, Session};

/// Accounts of which is read at one time, and sessions that look for what waits.
const AT_ONCE: usize = 64;
/// Between two slices of sessions that look: the store has others to serve.
const PAUSE: Duration = Duration::from_millis(10);
/// A store that is away is asked again so often, a second apart.
const READ_AGAIN: usize = 60;

/// Presence under an earlier boot is of the time before the node was declared down.
#[derive(Default)]
pub struct ValidBoots {
    least: Mutex<HashMap<NodeId, u64>>,
}

impl ValidBoots {
    /// Was it sent before its node was declared down?
    pub fn is_of_earlier_boot(&self, node: NodeId, boot: u64) -> bool {
        self.least
            .lock()
            .get(&node)
            .is_some_and(|least| boot < *least)
    }
}

impl Router {
    /// To be called where the log is applied, so that what shows itself from now on comes behind it.
    pub fn begin_node_down(&self, node: NodeId, gone: &[LostSession]) -> Ends {
        if let Some(seen) = self.cluster.node(node) {
            self.peers
                .valid_boots
                .least
                .lock()
                .insert(node, seen.boot.0 + u64::from(!seen.is_up));
        }
        self.ends_of(node, gone)
    }

    /// The consequences of a node's end for the sessions of this one.
    pub async fn handle_node_down(
        self: Arc<Self>,
        node: NodeId,
        gone: Vec<LostSession>,
        ends: Ends,
    ) {
        let begun = tokio::time::Instant::now();
        self.send_ends(ends).await;
        for slice in gone.chunks(AT_ONCE) {
            slice
                .iter()
                .for_each(|gone| self.send_backlog_if_local(&gone.entry.jid.bare()));
            tokio::task::yield_now().await;
        }
        // The last changes of clients there may not have reached the other clients of the same account.
        let accounts: BTreeSet<BareJid> = gone.iter().map(|gone| gone.entry.jid.bare()).collect();
        for account in accounts
            .iter()
            .filter(|account| !self.sessions_of(account).is_empty())
        {
            self.resync_accounts(std::slice::from_ref(account)).await;
        }
        if !gone.is_empty() {
            let milliseconds = begun.elapsed().as_millis() as u64;
            tracing::info!(
                node = node.0,
                sessions = gone.len(),
                milliseconds,
                "the end of a node's sessions was told"
            );
        }
        let hooks = async {
            for (_, hook) in &self.modules().session {
                hook.on_node_down(&gone, &self).get().await;
            }
        };
        tokio::join!(hooks, self.recheck_backlogs());
    }

    /// Sessions here see these go, unless they are there again.
    pub(super) async fn send_ends(&self, ends: Ends) {
        let Ends {
            available: mut shown,
            directed,
        } = ends;
        let told = self.send_directed_ends(directed);
        shown.sort_unstable_by(|one, other| one.as_str().cmp(other.as_str()));
        let accounts: Vec<&[Jid]> = shown
            .chunk_by(|one, other| one.bare_str() == other.bare_str())
            .collect();
        for slice in accounts.chunks(AT_ONCE) {
            let infos = join_all(slice.iter().map(|jids| self.known(jids))).await;
            for (jids, info) in slice.iter().zip(infos) {
                for jid in *jids {
                    self.peers
                        .presence
                        .send_end(jid, self.node, self.shown_at(jid), |know| {
                            self.show_end_here(jid, info.as_deref(), &told, know)
                        });
                }
            }
            tokio::task::yield_now().await;
        }
    }

    async fn known(&self, jids: &[Jid]) -> Option<Arc<AccountInfo>> {
        let account = jids.first()?.bare();
        for _ in 0..READ_AGAIN {
            match self.accounts.find(&account).get().await {
                Ok(info) => return info,
                Err(_) => tokio::time::sleep(Duration::from_secs(1)).await,
            }
        }
        tracing::warn!(%account, "whose contacts see that it is gone could not be read");
        None
    }

    fn show_end_here(
        &self,
        jid: &Jid,
        info: Option<&AccountInfo>,
        told: &HashSet<(Jid, u64)>,
        know: &[Number],
    ) {
        let stanza = unavailable_from(jid);
        let showing = PresenceBroadcast {
            stanza: &stanza,
            from: jid,
            own: info,
            time: self.now(),
        };
        let is_for = |session: &Session| {
            let number = session.id.number;
            !know.contains(&number) && (told.is_empty() || !told.contains(&(jid.clone(), number)))
        };
        let contacts = info.into_iter().flat_map(|info| info.contacts().iter());
        for contact in contacts.filter(|contact| contact.subscription.from()) {
            if jid.bare_str() != contact.jid.as_str() {
                showing.to_local_sessions(&contact.jid, self, is_for);
            }
        }
        showing.to_local_sessions(&jid.bare(), self, is_for);
    }

    /// Sessions here to which one of these directed presence (RFC 6121 section 4.6). Gives whom it told.
    fn send_directed_ends(&self, gone: HashSet<Jid>) -> HashSet<(Jid, u64)> {
        let mut told = HashSet::default();
        if gone.is_empty() {
            return told;
        }
        for session in self.sessions.all() {
            for from in session.forget_directed_from(|from| gone.contains(from)) {
                let stanza = unavailable_from(&from).with_to(session.jid.clone());
                session.put(Arc::new(Delivery::new(stanza, self.now())));
                told.insert((from, session.id.number));
            }
        }
        told
    }

    /// The account's first willing session is given what waits, if it is here.
    fn send_backlog_if_local(self: &Arc<Self>, account: &BareJid) {
        if let Some(session) = self
            .first_willing(account)
            .and_then(|first| self.sessions.find(first))
        {
            self.give_backlog(&session);
        }
    }

    /// Every account whose first willing session is here is given what waits: who saved it may not have lived
    /// to tell (delivery: nobody-left-waiting). In slices, for it is a question to the store for each.
    pub(super) async fn recheck_backlogs(self: &Arc<Self>) {
        let mut asked = 0;
        for session in self.sessions.all() {
            if session.is_available() && self.first_willing(&session.jid.bare()) == Some(session.id)
            {
                self.give_backlog(&session);
                asked += 1;
                if asked % AT_ONCE == 0 {
                    tokio::time::sleep(PAUSE).await;
                }
            }
        }
    }
}
