//! Selects the nodes that a room attaches. A MUC Light room has a replica only on the nodes on
//! which the session table lists a member.
//!
//! The local table can lack a session that is already online. The room therefore remembers where
//! its newest messages begin until the table is known to be current, and looks its members up
//! again. A node that is attached in the meantime delivers those messages from its snapshot.
//!
//! A member never catches up from before the announcement that added it. That position is only in
//! memory, so the limit does not apply after the room has been loaded again.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use cluster::NodeId;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use tokio::sync::oneshot;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::Room;
use crate::muc::IDLE_TIMEOUT;
use crate::muc::log::Mark;
use crate::muc::wire::Entry;

/// A message is not delivered late after this time. It is shorter than [`IDLE_TIMEOUT`], so the
/// replica that delivered a message cannot be replaced by one that delivers it again.
const UNCONFIRMED_LIFETIME: Duration = Duration::from_secs(30);
/// Maximum number of remembered positions. Further messages share the last one.
const UNCONFIRMED_POSITIONS: usize = 256;

/// The messages that may have been selected for too few nodes.
#[derive(Default)]
pub struct UnconfirmedMessages {
    /// When messages were published, each with the position before them. Oldest first.
    positions: VecDeque<(Instant, Mark)>,
    /// The time of the barrier in progress, and its completion.
    barrier: Option<(Instant, oneshot::Receiver<()>)>,
}

impl Room {
    /// Returns the nodes that must report before the room is claimed, because they may have
    /// occupants.
    pub(super) fn nodes_to_report(&self) -> Vec<NodeId> {
        if self.is_light || self.rooms.are_replicas_attached(&self.router) {
            vec![self.router.node()]
        } else {
            self.router.cluster().nodes().to_vec()
        }
    }

    /// Attaches the nodes that serve the members of a MUC Light room, or the accounts in `added`.
    /// Returns those nodes.
    pub(super) async fn attach_member_nodes(&mut self, added: &[BareJid]) -> Vec<NodeId> {
        let cluster = self.router.cluster();
        let nodes = if self.router.peers().is_alone() {
            cluster.nodes().to_vec()
        } else {
            // The owner node serves the members on other servers.
            let mut nodes = BTreeSet::from([self.router.node()]);
            for account in self.members.keys().chain(added) {
                nodes.extend(cluster.find(account).iter().map(|entry| entry.session.node));
            }
            nodes.into_iter().collect()
        };
        if nodes.iter().any(|node| self.replica_on(*node).is_none()) {
            Box::pin(self.request_attach(&nodes, true)).await;
        }
        nodes
    }

    /// Detaches the replicas of a MUC Light room that are not on `needed` nodes.
    pub(super) fn detach_other_nodes(&mut self, needed: &[NodeId]) {
        let mut unused = Vec::new();
        for replica in &mut self.replicas {
            let node = replica.link.node;
            if needed.contains(&node) {
                replica.kept_until = None;
            } else if replica.kept_until < Some(Instant::now())
                && self.requests.iter().all(|((from, _), _)| *from != node)
            {
                unused.push(node);
            }
        }
        if !unused.is_empty() {
            self.remove_replicas(|replica| unused.contains(&replica.link.node));
        }
    }

    /// Returns the time until which a new replica stays attached on a node without members. Such a
    /// node relays requests, and would otherwise need a snapshot for each.
    pub(super) fn keep_new_replica_until() -> Instant {
        Instant::now() + IDLE_TIMEOUT
    }

    /// Remembers the position before a message that is about to be published.
    pub(super) fn note_unconfirmed_message(&mut self) {
        if !self.is_light || self.router.peers().is_alone() {
            return;
        }
        let now = Instant::now();
        let positions = &mut self.unconfirmed.get_or_insert_default().positions;
        let is_full = positions.len() >= UNCONFIRMED_POSITIONS;
        match positions.back_mut() {
            Some((time, _)) if is_full => *time = now,
            _ => positions.push_back((now, self.log.newest())),
        }
    }

    /// Attaches the nodes that the table lacked when the unconfirmed messages were published, once
    /// a barrier has completed. Starts the next barrier if messages remain.
    pub(super) async fn confirm_messages(&mut self) {
        let barrier = self
            .unconfirmed
            .as_mut()
            .and_then(|all| all.barrier.as_mut());
        let mut confirmed = None;
        if let Some((time, completion)) = barrier {
            if completion.try_recv().is_err() {
                return;
            }
            confirmed = Some(*time);
            self.attach_member_nodes(&[]).await;
        }
        let Some(unconfirmed) = &mut self.unconfirmed else {
            return;
        };
        unconfirmed
            .positions
            .retain(|(time, _)| Some(*time) > confirmed);
        let Some(&(newest, _)) = unconfirmed.positions.back() else {
            self.unconfirmed = None;
            return;
        };
        let (complete, completion) = oneshot::channel();
        unconfirmed.barrier = Some((newest, completion));
        let (router, inbox) = (self.router.clone(), self.inbox.clone());
        Task::isolated("room barrier").spawn(async move {
            router.peers().until_table_includes(newest).await;
            let _ = complete.send(());
            inbox.wake.notify_one();
        });
    }

    /// Returns the entry of a snapshot that lists the unconfirmed messages, if there are any.
    pub(super) fn unconfirmed_entry(&self) -> Option<Entry> {
        let positions = self.unconfirmed.as_ref()?.positions.iter();
        let recent = positions.filter(|(time, _)| time.elapsed() < UNCONFIRMED_LIFETIME);
        let aged = recent.map(|(time, mark)| (time.elapsed().as_millis() as Millis, *mark));
        Some(Entry::Unconfirmed(aged.collect()))
    }
}
