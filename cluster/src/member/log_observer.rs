//! Turns locally applied log entries into events and replies.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use super::Events;
use crate::raft::ApplyObserver;
use crate::transport::Transport;
use crate::{
    Batch, BatchReply, Boot, Command, Entry, Frozen, LostSession, MessageSender, NodeAddress,
    NodeId, Presence, Reply, SessionTable,
};

pub struct LogObserver {
    id: NodeId,
    table: Arc<SessionTable>,
    events: Arc<dyn Events>,
    message_sender: Arc<dyn MessageSender>,
    transport: Arc<dyn Transport>,
    state: Mutex<State>,
    /// This node's current boot, or `None` while it is not up.
    up: watch::Sender<Option<Boot>>,
    /// The latest boot of this process, or 0 before the first.
    boot: AtomicU64,
    /// Total size of the log entries that this process has applied.
    bytes: AtomicU64,
    /// Index of the last applied entry.
    applied_index: watch::Sender<u64>,
    /// The members that have been announced to the transport.
    members: Mutex<BTreeMap<NodeId, NodeAddress>>,
    /// Whether this node was permanently removed from the cluster.
    is_removed: AtomicBool,
}

#[derive(Default)]
struct State {
    /// The start number that this process proposed in its `NodeUp`.
    start: Option<u64>,
    /// The in-flight batch, which may have been proposed under several numbers.
    pending: Option<PendingBatch>,
    /// Sessions of this process that were removed from the table because this node was declared
    /// down.
    lost_sessions: Vec<Entry>,
    /// The table that a snapshot is about to replace.
    table_before_restore: Option<Frozen>,
    /// The leader makes no automatic voter changes until this time.
    voter_changes_paused_until: Option<Instant>,
}

struct PendingBatch {
    boot: Boot,
    from: u64,
    replies: mpsc::Sender<(u64, BatchReply)>,
}

/// Receives the outcome of each batch, with its number. `Repeated` means that this batch and all
/// earlier ones were applied through a snapshot.
pub type Replies = mpsc::Receiver<(u64, BatchReply)>;

impl LogObserver {
    pub fn new(
        id: NodeId,
        table: Arc<SessionTable>,
        events: Arc<dyn Events>,
        message_sender: Arc<dyn MessageSender>,
        transport: Arc<dyn Transport>,
    ) -> LogObserver {
        let state = Mutex::default();
        let up = watch::channel(None).0;
        let members = Mutex::default();
        let is_removed = AtomicBool::new(false);
        let boot = AtomicU64::new(0);
        let bytes = AtomicU64::new(0);
        LogObserver {
            id,
            table,
            events,
            message_sender,
            transport,
            state,
            up,
            boot,
            bytes,
            applied_index: watch::Sender::new(0),
            members,
            is_removed,
        }
    }

    pub fn boot(&self) -> Boot {
        Boot(self.boot.load(Ordering::Acquire))
    }

    pub fn up(&self) -> Option<Boot> {
        *self.up.borrow()
    }

    pub fn is_removed(&self) -> bool {
        self.is_removed.load(Ordering::Acquire)
    }

    pub fn has_announced_stop(&self, node: NodeId) -> bool {
        self.events.has_announced_stop(node)
    }

    /// Records that this node was removed, as reported by another node or by the local table.
    pub fn mark_removed(&self) {
        if !self.is_removed.swap(true, Ordering::AcqRel) {
            // A `NodeUp` that is still to be applied must not mark this node as up.
            self.state.lock().start = None;
            self.mark_down();
            self.events.removed();
        }
    }

    pub async fn until_up(&self) {
        // Cannot fail: `self` owns the sender.
        let _ = self.up.subscribe().wait_for(Option::is_some).await;
    }

    pub async fn until_down(&self) {
        let _ = self.up.subscribe().wait_for(Option::is_none).await;
    }

    /// Registers the start number that identifies this process's `NodeUp`.
    pub fn expect_start(&self, start: u64) {
        self.state.lock().start = Some(start);
    }

    /// Subscribes to the outcomes of the batches numbered `from` and higher, replacing any earlier
    /// subscription.
    pub fn subscribe_replies(&self, boot: Boot, from: u64) -> Replies {
        // Each number gets one reply, and the proposer has only a few in flight.
        let (replies, receiver) = mpsc::channel(64);
        self.state.lock().pending = Some(PendingBatch {
            boot,
            from,
            replies,
        });
        receiver
    }

    pub fn take_lost_sessions(&self) -> Vec<Entry> {
        std::mem::take(&mut self.state.lock().lost_sessions)
    }

    pub fn requeue_lost_sessions(&self, entries: Vec<Entry>) {
        self.state.lock().lost_sessions.extend(entries);
    }

    pub fn pause_voter_changes(&self, time: Duration) {
        self.state.lock().voter_changes_paused_until = Some(Instant::now() + time);
    }

    pub fn are_voter_changes_paused(&self, now: Instant) -> bool {
        self.state
            .lock()
            .voter_changes_paused_until
            .is_some_and(|until| now < until)
    }

    pub fn applied_bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    pub fn applied_index(&self) -> u64 {
        *self.applied_index.borrow()
    }

    /// Waits until an entry after `index` is applied, and returns the index of the last.
    pub async fn until_applied_after(&self, index: u64) -> u64 {
        let mut applied = self.applied_index.subscribe();
        // Cannot fail: `self` owns the sender.
        let last = applied.wait_for(|last| *last > index).await;
        last.map_or(index, |last| *last)
    }

    fn applied(&self, command: &Command, reply: &Reply) {
        match (command, reply) {
            (Command::Open { jid, .. }, Reply::Opened(opened)) => {
                if let Some(old) = opened.replaced {
                    self.events.unavailable(jid);
                    if old.node == self.id {
                        self.events.replaced(old);
                    }
                }
            }
            (
                Command::Presence {
                    jid,
                    presence: Presence::None,
                    ..
                },
                Reply::Presence(_),
            )
            | (Command::Close { jid, .. }, Reply::Closed { .. }) => self.events.unavailable(jid),
            (Command::Move { jid, session, from }, Reply::Moved) => {
                self.events.moved(jid, *session);
                if from.node == self.id {
                    self.events.replaced(*from);
                }
            }
            (Command::NodeUp { node, start }, Reply::NodeUp { boot, gone: lost }) => {
                self.handle_node_down(*node, lost);
                if *node == self.id && self.state.lock().start == Some(*start) {
                    self.boot.store(boot.0, Ordering::Release);
                    self.up.send_replace(Some(*boot));
                }
            }
            (
                Command::NodeDown { node, .. } | Command::Remove { node },
                Reply::NodeDown { gone: lost },
            ) => {
                self.handle_node_down(*node, lost);
                if *node == self.id {
                    self.mark_down();
                    self.check_removed();
                }
            }
            _ => {}
        }
    }

    fn handle_node_down(&self, node: NodeId, lost: &[LostSession]) {
        if node == self.id {
            // A node's sessions all belong to its latest boot. Those of an earlier process must not
            // be restored.
            let is_ours = self.boot() != Boot(0);
            let ours = lost.iter().filter(|_| is_ours).map(|g| g.entry.clone());
            self.requeue_lost_sessions(ours.collect());
        } else {
            self.message_sender.node_down(node);
        }
        self.events.node_down(node, lost);
    }

    /// Keeps the expected start number, because a node that restarts applies the `NodeDown` of its
    /// previous process after it has proposed its own `NodeUp`.
    fn mark_down(&self) {
        self.up.send_replace(None);
    }
}

impl ApplyObserver for LogObserver {
    fn members(&self, members: BTreeMap<NodeId, NodeAddress>) {
        let mut known = self.members.lock();
        let others = |node: &NodeId| *node != self.id;
        for (node, peer) in members.iter().filter(|(node, _)| others(node)) {
            if known.get(node) != Some(peer) {
                self.transport.know(*node, peer);
            }
        }
        for node in known
            .keys()
            .filter(|node| others(node) && !members.contains_key(node))
        {
            self.transport.forget(*node);
        }
        *known = members;
    }

    fn batch(&self, batch: &Batch, reply: &BatchReply, bytes: usize) {
        self.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        if let BatchReply::Applied(replies) = reply {
            batch
                .commands
                .iter()
                .zip(replies)
                .for_each(|(command, reply)| self.applied(command, reply));
            self.emit_became_willing();
        }
        if batch.node != self.id || batch.number == 0 {
            return;
        }
        let state = self.state.lock();
        let is_awaited = |w: &&PendingBatch| w.boot == batch.boot && w.from <= batch.number;
        // A duplicate batch already got its reply when it was first applied.
        if let (Some(pending), true) = (
            state.pending.as_ref().filter(is_awaited),
            *reply != BatchReply::Repeated,
        ) {
            let _ = pending.replies.try_send((batch.number, reply.clone()));
        }
    }

    fn record(&self, bytes: usize) {
        self.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    fn applied_up_to(&self, index: u64) {
        self.applied_index.send_replace(index);
    }

    fn before_restore(&self) {
        let frozen = self.table.freeze();
        self.state.lock().table_before_restore = Some(frozen);
    }

    fn restored(&self) {
        let before = self.state.lock().table_before_restore.take();
        if let Some(before) = before {
            self.emit_skipped_events(&before);
            before.drop_gradually();
        }
        self.events.snapshot_installed();
        self.emit_became_willing();
        let state = self.state.lock();
        let record = self.table.node(self.id);
        if let (Some(pending), Some(record)) = (&state.pending, record)
            && (pending.boot == record.boot && pending.from <= record.batch)
        {
            let _ = pending
                .replies
                .try_send((record.batch, BatchReply::Repeated));
        }
    }
}

impl LogObserver {
    fn emit_became_willing(&self) {
        self.table
            .take_appeared()
            .iter()
            .for_each(|entry| self.events.became_willing(entry));
    }

    /// Emits the events of the log entries that a snapshot skipped: nodes that went down, and local
    /// sessions that were replaced.
    fn emit_skipped_events(&self, before: &Frozen) {
        let is_present = |e: &Entry| {
            self.table
                .find(&e.jid.bare())
                .iter()
                .any(|s| s.session == e.session)
        };
        let record = self.table.node(self.id);
        let is_up = |node: NodeId, boot| {
            self.table
                .node(node)
                .is_some_and(|n| n.is_up && n.boot == boot)
        };
        for (node, was) in before.nodes().iter().filter(|(_, was)| was.is_up) {
            if is_up(*node, was.boot) {
                continue;
            }
            let lost = |(entry, was_first): (Entry, bool)| {
                let next_willing = self
                    .table
                    .first_willing(&entry.jid.bare())
                    .filter(|_| was_first);
                LostSession {
                    entry,
                    next_willing,
                }
            };
            let lost: Vec<LostSession> = before.sessions_of(*node).into_iter().map(lost).collect();
            self.handle_node_down(*node, &lost);
        }
        match self.up() {
            Some(boot) if is_up(self.id, boot) => {
                let ours = before
                    .sessions_of(self.id)
                    .into_iter()
                    .map(|(entry, _)| entry);
                ours.filter(|e| !is_present(e))
                    .for_each(|e| self.events.replaced(e.session));
            }
            Some(_) => self.mark_down(),
            None => self.handle_restore_while_down(record),
        }
        self.check_removed();
    }

    fn check_removed(&self) {
        if self
            .table
            .node(self.id)
            .is_some_and(|record| record.is_removed)
        {
            self.mark_removed();
        }
    }

    /// Marks this node as up if the restored snapshot includes its `NodeUp`.
    fn handle_restore_while_down(&self, record: Option<crate::NodeRecord>) {
        let start = self.state.lock().start;
        if let Some(record) = record.filter(|record| record.is_up && Some(record.start) == start) {
            self.boot.store(record.boot.0, Ordering::Release);
            self.up.send_replace(Some(record.boot));
        }
    }
}
