//! Proposes this node's commands to the leader. One batch is in flight at a time; further commands
//! accumulate for the next.
//!
//! A batch is retried until it has been applied locally. `Presence` and `Close` are never
//! abandoned, because a table that missed the end of a session would route messages to nowhere.
//!
//! An `Open` or `Move` is abandoned when its caller gives up, so that it cannot replace another
//! session minutes later. Since it may have been applied anyway, it is replaced by a `Close` in a
//! batch with a higher number. The old batch cannot be applied after that one.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout};
use xmpp_core::Jid;

use super::Inner;
use super::log_observer::Replies;
use crate::envelope::{LeaderReply, LeaderRequest};
use crate::raft::ProposeError;
use crate::{
    BATCH_MAX_COMMANDS, Batch, BatchReply, Boot, ClusterError, Command, Entry, NodeId, Opened,
    Presence, Reply, SessionId, WillingChange,
};

/// Delay between two attempts. A leader change ends it early.
const RETRY_DELAY: Duration = Duration::from_millis(100);
/// Timeout of one attempt, after which the proposal is retried.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);
/// If the clock went back, the new start number is set this far beyond the node's previous one.
/// This exceeds the number of session ids that a process issues.
const CLOCK_ROLLBACK_OFFSET: u64 = 1 << 32;
/// How long a deferrable command waits to share an entry (delivery: deferred-writes).
const MAX_DEFERRAL: Duration = Duration::from_millis(45);
/// It waits only if another command is likely: after this many batches within this period.
const BUSY: (usize, Duration) = (8, Duration::from_secs(2));

/// A command in a batch. A batch gets a new number whenever it changes, so it may be in the log
/// under two numbers:
///
/// ```text
/// number 7: Open juliet, Close romeo        proposed; no reply
///                                           juliet's client disconnects
/// number 8: Close juliet, Close romeo       proposed
///           number 7 is applied             romeo's caller gets a reply; juliet's is discarded
///           number 8 is applied             juliet's session is closed; romeo's reply is ignored
/// ```
pub struct PendingCommand {
    command: Command,
    caller: Caller,
    is_deferrable: bool,
}

enum Caller {
    /// The caller awaits the reply. It gets `None` if this node was declared down first.
    Waiting(oneshot::Sender<Option<Reply>>),
    Detached,
    /// The caller got its reply under an earlier batch number. The command stays, so that the batch
    /// matches what was proposed.
    Answered,
    /// The caller gave up on an `Open` or `Move`, and the command was replaced by a `Close`.
    Abandoned,
}

impl PendingCommand {
    fn new(command: Command, caller: Caller) -> PendingCommand {
        PendingCommand {
            command,
            caller,
            is_deferrable: false,
        }
    }

    fn detached(command: Command) -> PendingCommand {
        PendingCommand::new(command, Caller::Detached)
    }
}

/// Commands that did not fit in the queue: for each session, its latest presence, or `None` for a
/// close.
pub type Overflow = Mutex<BTreeMap<SessionId, (Jid, Option<Presence>)>>;

impl Inner {
    /// Queues a command for the proposer. If the queue is full, returns `NoQuorum`, but keeps a
    /// `Presence` or `Close` in the overflow map.
    pub(super) fn enqueue(
        &self,
        command: Command,
        is_deferrable: bool,
    ) -> Result<oneshot::Receiver<Option<Reply>>, ClusterError> {
        let due = match &command {
            Command::Presence {
                jid,
                session,
                presence,
            } => Some((*session, jid.clone(), Some(*presence))),
            Command::Close { jid, session } => Some((*session, jid.clone(), None)),
            _ => None,
        };
        if self.log_observer.is_removed() {
            return Err(ClusterError::Stopped);
        }
        let mut overflow = self.overflow.lock();
        let is_lagging = due
            .as_ref()
            .is_some_and(|(session, ..)| overflow.contains_key(session));
        let (reply, receiver) = oneshot::channel();
        if !is_lagging {
            match self.queue.try_send(PendingCommand {
                command,
                caller: Caller::Waiting(reply),
                is_deferrable,
            }) {
                Ok(()) => return Ok(receiver),
                Err(mpsc::error::TrySendError::Closed(_)) => return Err(ClusterError::Stopped),
                Err(mpsc::error::TrySendError::Full(_)) => {}
            }
        }
        if let Some((session, jid, presence)) = due {
            let is_closed = overflow
                .get(&session)
                .is_some_and(|(_, presence)| presence.is_none());
            if !is_closed {
                overflow.insert(session, (jid, presence));
            }
        }
        Err(ClusterError::NoQuorum)
    }
}

pub struct Proposer {
    inner: Arc<Inner>,
    queue: mpsc::Receiver<PendingCommand>,
    start: u64,
    boot: Boot,
    number: u64,
    /// Commands that were proposed but are not known to be applied.
    batch: Vec<PendingCommand>,
    /// Commands for the next batch.
    next_batch: Vec<PendingCommand>,
    /// When the latest batches were first proposed, oldest first.
    proposed: VecDeque<Instant>,
}

impl Proposer {
    pub fn new(inner: Arc<Inner>, pending: mpsc::Receiver<PendingCommand>, start: u64) -> Proposer {
        Proposer {
            inner,
            queue: pending,
            start,
            boot: Boot(0),
            number: 0,
            batch: Vec::new(),
            next_batch: Vec::new(),
            proposed: VecDeque::new(),
        }
    }

    pub async fn run(mut self) {
        self.inner.until_version(self.inner.table.oldest()).await;
        self.inner.until_records_are_read().await;
        loop {
            match self.inner.log_observer.up() {
                // A removed node never comes up again. Pending callers get no reply, and new
                // commands are rejected.
                None if self.inner.log_observer.is_removed() => {
                    return std::future::pending().await;
                }
                None => self.announce_up().await,
                Some(boot) if boot != self.boot => {
                    let is_first = self.boot == Boot(0);
                    self.boot = boot;
                    self.number = 0;
                    self.inner
                        .next_session_number
                        .fetch_max(self.start, Ordering::Relaxed);
                    if !is_first {
                        self.reopen().await;
                    }
                }
                Some(_) => {
                    self.fill_batch().await;
                    self.commit_batch().await;
                }
            }
        }
    }

    /// Proposes `NodeUp` until it is committed, but not while this node is excluded.
    async fn announce_up(&mut self) {
        self.inner.own_condition.until_included().await;
        let node = self.inner.id;
        let start = self.start;
        self.inner.log_observer.expect_start(start);
        let commands = vec![Command::NodeUp { node, start }];
        let batch = Batch {
            node,
            boot: Boot(0),
            number: 0,
            commands,
        }
        .encode(self.inner.table.version());
        loop {
            if self.inner.propose(batch.clone()).await {
                self.until_node_up_is_applied().await;
                break;
            }
            if self.inner.log_observer.up().is_some() {
                break;
            }
            if self.inner.log_observer.is_removed() {
                return;
            }
            self.inner.raft.wait_for_leader_change(RETRY_DELAY).await;
        }
        let known = self.inner.table.node(node).map_or(0, |seen| seen.start);
        let is_lagging =
            self.boot == Boot(0) && self.inner.log_observer.up().is_none() && known >= self.start;
        // Also skip past the session numbers that an earlier process may have issued.
        self.start = self.start.max(known) + if is_lagging { CLOCK_ROLLBACK_OFFSET } else { 1 };
    }

    /// Waits for the outcome of a committed `NodeUp`, however long this node takes to catch up.
    /// Another `NodeUp` would make every peer handle a second restart.
    ///
    /// The node is still down afterwards if it was removed or declared down, or if the table has a
    /// later start number because the clock went back.
    async fn until_node_up_is_applied(&self) {
        let observer = &self.inner.log_observer;
        while !observer.is_removed() {
            // Read before the wait, because the table changes before the observer is notified.
            let record = self.inner.table.node(self.inner.id);
            let is_decided = record.is_some_and(|record| record.start >= self.start);
            if timeout(ATTEMPT_TIMEOUT, observer.until_up()).await.is_ok() || is_decided {
                return;
            }
        }
    }

    /// Restores the sessions that were removed when this node was declared down.
    async fn reopen(&mut self) {
        let mut lost = self.inner.log_observer.take_lost_sessions();
        let again = |e: &Entry| Command::Reopen {
            jid: e.jid.clone(),
            session: e.session,
            presence: e.presence,
        };
        let mut kept = Vec::with_capacity(lost.len());
        while !lost.is_empty() {
            let rest = lost.split_off(lost.len().min(BATCH_MAX_COMMANDS));
            let commands: Vec<Command> = lost.iter().map(again).collect();
            self.number += 1;
            let replies = match self.commit_detached(commands).await {
                BatchReply::Applied(replies) => replies,
                BatchReply::Repeated => lost
                    .iter()
                    .map(|e| self.reconstruct_reply(&again(e)))
                    .collect(),
                // Declared down again. The next rejoin restores the remaining sessions.
                BatchReply::Stale => {
                    lost.extend(rest);
                    self.inner.log_observer.requeue_lost_sessions(lost);
                    return;
                }
            };
            for (entry, reply) in lost.iter().zip(replies) {
                match reply {
                    Reply::Reopened(_) => kept.push(entry.session),
                    _ => self.inner.events.replaced(entry.session),
                }
            }
            lost = rest;
        }
        // If the node was declared down again after the last batch, the next rejoin restores all
        // sessions.
        if self.inner.log_observer.up() == Some(self.boot) {
            self.inner.events.rejoined(self.boot, &kept);
        }
    }

    /// Fills the batch: waits for one command, then takes all that are ready.
    async fn fill_batch(&mut self) {
        if self.batch.is_empty() && self.inner.overflow.lock().is_empty() {
            tokio::select! {
                biased;
                () = self.inner.log_observer.until_down() => return,
                first = self.queue.recv() => match first {
                    Some(first) => self.batch.push(first),
                    // The member was dropped, and its tasks are being aborted.
                    None => return std::future::pending().await,
                },
            }
            if self.is_busy() {
                let _ = timeout(MAX_DEFERRAL, self.gather_deferrable()).await;
            }
        }
        while self.batch.len() < BATCH_MAX_COMMANDS
            && let Ok(next) = self.queue.try_recv()
        {
            self.batch.push(next);
        }
        let mut overflow = self.inner.overflow.lock();
        // Overflow commands must follow all commands queued before them.
        while self.batch.len() < BATCH_MAX_COMMANDS
            && let Some((session, (jid, presence))) = overflow.pop_first()
        {
            let command = match presence {
                Some(presence) => Command::Presence {
                    jid,
                    session,
                    presence,
                },
                None => Command::Close { jid, session },
            };
            self.batch.push(PendingCommand::detached(command));
        }
    }

    fn is_busy(&self) -> bool {
        self.proposed.len() == BUSY.0 && self.proposed[0].elapsed() < BUSY.1
    }

    /// Adds commands to the batch until one of them must not wait.
    async fn gather_deferrable(&mut self) {
        while self.batch.len() < BATCH_MAX_COMMANDS
            && self.batch.last().is_some_and(|last| last.is_deferrable)
            && let Some(next) = self.queue.recv().await
        {
            self.batch.push(next);
        }
    }

    /// Proposes the batch until it has been applied locally, or this node is declared down.
    async fn commit_batch(&mut self) {
        let begun = Instant::now();
        if self.proposed.len() == BUSY.0 {
            self.proposed.pop_front();
        }
        self.proposed.push_back(begun);
        self.number += 1;
        let mut replies = self
            .inner
            .log_observer
            .subscribe_replies(self.boot, self.number);
        loop {
            self.cancel_abandoned_binds();
            if self.batch.is_empty() {
                return;
            }
            let commands = self
                .batch
                .iter()
                .map(|pending| pending.command.clone())
                .collect();
            match self.attempt(commands, &mut replies).await {
                Some((number, BatchReply::Applied(replies))) => {
                    *self.inner.current_as_of.lock() = Some(begun);
                    self.reply_to_batch(number, replies.into_iter().map(Some).collect());
                }
                Some((number, BatchReply::Repeated)) => {
                    let outcomes = self
                        .batch
                        .iter()
                        .map(|pending| Some(self.reconstruct_reply(&pending.command)))
                        .collect();
                    self.reply_to_batch(number, outcomes);
                }
                Some((_, BatchReply::Stale)) => {
                    self.retain_presence_and_close();
                    // The table has this node as down. Wait for the observer to report that, if it
                    // has not yet.
                    let _ = timeout(ATTEMPT_TIMEOUT, self.inner.log_observer.until_down()).await;
                    return;
                }
                None => {}
            }
        }
    }

    /// Replies to the callers of the batch applied as `number`. If the batch has since been changed
    /// and proposed under a later number, it is kept unchanged until that number is applied.
    fn reply_to_batch(&mut self, number: u64, replies: Vec<Option<Reply>>) {
        if number == self.number {
            for (pending, reply) in std::mem::take(&mut self.batch).into_iter().zip(replies) {
                if !matches!(pending.caller, Caller::Answered) {
                    self.send_reply(pending, reply);
                }
            }
            self.batch.append(&mut self.next_batch);
            self.number += 1;
            return;
        }
        let mut settled = Vec::new();
        for (pending, reply) in self.batch.iter_mut().zip(replies) {
            if matches!(pending.caller, Caller::Waiting(_) | Caller::Detached) {
                let caller = std::mem::replace(&mut pending.caller, Caller::Answered);
                settled.push((PendingCommand::new(pending.command.clone(), caller), reply));
            }
        }
        settled
            .into_iter()
            .for_each(|(pending, reply)| self.send_reply(pending, reply));
    }

    fn send_reply(&mut self, pending: PendingCommand, reply: Option<Reply>) {
        let is_abandoned = match pending.caller {
            Caller::Waiting(caller) => caller.send(reply).err().flatten(),
            Caller::Detached | Caller::Answered | Caller::Abandoned => reply,
        };
        match (is_abandoned, pending.command) {
            (Some(Reply::Opened(_)), Command::Open { jid, session })
            | (Some(Reply::Moved), Command::Move { jid, session, .. }) => {
                // The caller is gone, so nothing else will close this session.
                self.next_batch
                    .push(PendingCommand::detached(Command::Close { jid, session }));
            }
            (Some(Reply::Presence(first)), Command::Presence { session, .. }) => {
                self.inner.events.applied_late(session, first);
            }
            (Some(Reply::Closed { next_willing }), Command::Close { session, .. })
                if next_willing.is_some() =>
            {
                self.inner.events.applied_late(
                    session,
                    WillingChange {
                        first_willing: false,
                        next_willing,
                    },
                );
            }
            _ => {}
        }
    }

    /// Replaces each `Open` or `Move` whose caller has given up by a `Close`, because the client
    /// was sent an error.
    fn cancel_abandoned_binds(&mut self) {
        let mut was_abandoned = false;
        for pending in &mut self.batch {
            let has_left = matches!(&pending.caller, Caller::Waiting(caller) if caller.is_closed());
            if let (true, Command::Open { jid, session } | Command::Move { jid, session, .. }) =
                (has_left, &pending.command)
            {
                let command = Command::Close {
                    jid: jid.clone(),
                    session: *session,
                };
                *pending = PendingCommand::new(command, Caller::Abandoned);
                was_abandoned = true;
            }
        }
        if was_abandoned {
            // Different content needs a new number. The old batch may still be applied first, and
            // is rejected if it arrives later.
            self.number += 1;
        }
    }

    /// Proposes commands that have no caller until they have been applied locally.
    async fn commit_detached(&mut self, commands: Vec<Command>) -> BatchReply {
        let mut replies = self
            .inner
            .log_observer
            .subscribe_replies(self.boot, self.number);
        loop {
            if let Some((_, reply)) = self.attempt(commands.clone(), &mut replies).await {
                return reply;
            }
        }
    }

    /// Proposes the batch once, and waits for it to be applied locally. Returns `None` if the
    /// caller should retry.
    async fn attempt(
        &mut self,
        commands: Vec<Command>,
        replies: &mut Replies,
    ) -> Option<(u64, BatchReply)> {
        // Check for a reply first: a batch applied before this node was declared down took effect,
        // and its sessions are restored on rejoin.
        if let Ok(reply) = replies.try_recv() {
            return Some(reply);
        }
        let node = self.inner.id;
        let boot = self.boot;
        let number = self.number;
        let stale = Some((number, BatchReply::Stale));
        if self.inner.log_observer.up() != Some(boot) {
            return stale;
        }
        let batch = Batch {
            node,
            boot,
            number,
            commands,
        }
        .encode(self.inner.table.version());
        let started = Instant::now();
        let outcome = tokio::select! {
            biased;
            reply = replies.recv() => return reply,
            () = self.inner.log_observer.until_down() => return stale,
            outcome = self.inner.propose(batch) => outcome,
        };
        let wait = if outcome {
            ATTEMPT_TIMEOUT
        } else {
            Duration::from_millis(1)
        };
        if let Ok(reply) = timeout(wait, replies.recv()).await {
            return reply;
        }
        if !outcome && started.elapsed() < RETRY_DELAY {
            self.inner.raft.wait_for_leader_change(RETRY_DELAY).await;
            sleep(Duration::from_millis(5)).await;
        }
        None
    }

    /// Reconstructs the reply to a command that was applied through a snapshot.
    ///
    /// Always reports the current first `Willing` session, which may not have been notified. A
    /// duplicate notification is harmless: a second check of the offline queue finds nothing new.
    fn reconstruct_reply(&self, command: &Command) -> Reply {
        let is_present = |jid: &Jid, session: &SessionId| {
            self.inner
                .table
                .find(&jid.bare())
                .iter()
                .any(|entry| entry.session == *session)
        };
        let first = |jid: &Jid, session: &SessionId| {
            let first = self.inner.table.first_willing(&jid.bare());
            WillingChange {
                first_willing: first == Some(*session),
                next_willing: first.filter(|next| next != session),
            }
        };
        match command {
            Command::Open { jid, session } if is_present(jid, session) => {
                Reply::Opened(Opened { replaced: None })
            }
            Command::Move { jid, session, .. } if is_present(jid, session) => Reply::Moved,
            Command::Presence { jid, session, .. } if is_present(jid, session) => {
                Reply::Presence(first(jid, session))
            }
            Command::Reopen { jid, session, .. } if is_present(jid, session) => {
                Reply::Reopened(first(jid, session))
            }
            Command::Close { jid, session } if !is_present(jid, session) => Reply::Closed {
                next_willing: first(jid, session).next_willing,
            },
            _ => Reply::Unknown,
        }
    }

    /// Handles a batch in flight when this node was declared down. Binds fail and must be retried;
    /// `Presence` and `Close` are kept for after the rejoin.
    fn retain_presence_and_close(&mut self) {
        let whole = std::mem::take(&mut self.batch)
            .into_iter()
            .chain(std::mem::take(&mut self.next_batch));
        for pending in whole.filter(|pending| !matches!(pending.caller, Caller::Answered)) {
            match (&pending.command, pending.caller) {
                (Command::Presence { .. } | Command::Close { .. }, caller) => {
                    self.batch
                        .push(PendingCommand::new(pending.command, caller));
                }
                (_, Caller::Waiting(caller)) => _ = caller.send(None),
                _ => {}
            }
        }
    }
}

impl Inner {
    /// Submits a batch to the leader. If this returns `false`, the batch may or may not be in the
    /// log.
    pub(super) async fn propose(&self, batch: bytes::Bytes) -> bool {
        match self.raft.leader() {
            Some(leader) if leader == self.id => {
                self.propose_locally(self.id, batch).await == LeaderReply::Done
            }
            Some(leader) => {
                let request = LeaderRequest::Propose(batch).encode(self.table.version());
                let answer = self
                    .raft
                    .guard
                    .ask_leader(leader, request, ATTEMPT_TIMEOUT)
                    .await;
                match answer.map(LeaderReply::decode) {
                    Ok(Ok(LeaderReply::Done)) => true,
                    Ok(Ok(LeaderReply::Removed)) => {
                        self.log_observer.mark_removed();
                        false
                    }
                    _ => false,
                }
            }
            None => false,
        }
    }

    pub(super) async fn propose_locally(&self, from: NodeId, batch: bytes::Bytes) -> LeaderReply {
        match timeout(ATTEMPT_TIMEOUT, self.raft.propose(batch)).await {
            Ok(Ok(index)) => {
                self.raft.awaited.add(from, index);
                LeaderReply::Done
            }
            Ok(Err(ProposeError::NotLeader(leader))) => LeaderReply::NotLeader(leader),
            Ok(Err(ProposeError::Unknown | ProposeError::Stopped)) | Err(_) => {
                LeaderReply::RetryLater
            }
        }
    }
}
