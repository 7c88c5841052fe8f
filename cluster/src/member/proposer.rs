//! The commands that this node puts into the log: one batch at a time, the rest gathers meanwhile.
//!
//! A batch is asked for until it was applied here. `Presence` and `Close` are never given up: a
//! table that does not know that a session went would send messages nowhere. An `Open` or a `Move` is given up with
//! its caller, so that it cannot replace another session minutes later; since it may have been applied
//! all the same, a `Close` takes its place, in a batch with a higher number, behind which the old one
//! cannot come any more.

use std::collections::BTreeMap;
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
    BATCH_MAX_COMMANDS, Batch, BatchReply, Boot, ClusterError, Command, Entry, Opened, Presence,
    Reply, SessionId, WillingChange,
};

/// Between two attempts, unless another leader is heard of before.
const PAUSE: Duration = Duration::from_millis(100);
/// A leader that was asked answers in this time, or is asked again.
const ATTEMPT: Duration = Duration::from_secs(1);
/// A start that is behind its node's last one is set so far before it, in numbers of sessions: more
/// than a process gives.
const CLOCK_WENT_BACK: u64 = 1 << 32;

/// A command of a batch. The batch may be in the log under two numbers, since it gets another one with each change:
///
/// ```text
/// number 7: Open juliet, Close romeo        asked for; no answer
///                                           juliet's client leaves
/// number 8: Close juliet, Close romeo       asked for
///           number 7 is applied             romeo's caller is answered, juliet's `Open` was for nobody
///           number 8 is applied             juliet's session is closed; romeo's second reply is passed over
/// ```
pub struct PendingCommand {
    command: Command,
    caller: Caller,
}

enum Caller {
    /// `None` in the place of a reply is for a session that the table no longer knows.
    Waiting(oneshot::Sender<Option<Reply>>),
    Nobody,
    /// It was answered under an earlier number. The command stays, so that the batch is what was asked for.
    Answered,
    /// It asked for an `Open` or a `Move` and left; the command is a `Close` now.
    Abandoned,
}

impl PendingCommand {
    fn for_nobody(command: Command) -> PendingCommand {
        PendingCommand {
            command,
            caller: Caller::Nobody,
        }
    }
}

/// Presences (the last of each session) and closes (without presence) that found the queue full.
pub type Overflow = Mutex<BTreeMap<SessionId, (Jid, Option<Presence>)>>;

impl Inner {
    /// Puts it into the queue. A command that must not be lost and finds it full waits in the overflow.
    pub(super) fn ask(
        &self,
        command: Command,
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
        let is_behind = due
            .as_ref()
            .is_some_and(|(session, ..)| overflow.contains_key(session));
        let (reply, receiver) = oneshot::channel();
        if !is_behind {
            match self.queue.try_send(PendingCommand {
                command,
                caller: Caller::Waiting(reply),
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
    asked: mpsc::Receiver<PendingCommand>,
    start: u64,
    boot: Boot,
    number: u64,
    /// Asked for, and not known to be applied.
    batch: Vec<PendingCommand>,
    /// The commands of the next one.
    later: Vec<PendingCommand>,
}

impl Proposer {
    pub fn new(inner: Arc<Inner>, asked: mpsc::Receiver<PendingCommand>, start: u64) -> Proposer {
        Proposer {
            inner,
            asked,
            start,
            boot: Boot(0),
            number: 0,
            batch: Vec::new(),
            later: Vec::new(),
        }
    }

    pub async fn run(mut self) {
        loop {
            match self.inner.log_observer.up() {
                // It never comes up again: who asked is not answered, and nobody asks any more.
                None if self.inner.log_observer.is_removed() => {
                    return std::future::pending().await;
                }
                None => self.come_up().await,
                Some(boot) if boot != self.boot => {
                    let is_first = self.boot == Boot(0);
                    (self.boot, self.number) = (boot, 0);
                    self.inner.numbers.fetch_max(self.start, Ordering::Relaxed);
                    if !is_first {
                        self.reopen().await;
                    }
                }
                Some(_) => {
                    self.gather().await;
                    self.commit_batch().await;
                }
            }
        }
    }

    /// Says that this node is there, until it is heard.
    async fn come_up(&mut self) {
        let (node, start) = (self.inner.id, self.start);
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
            let said = self.inner.propose(batch.clone()).await;
            // Applied here a moment after the leader's word.
            let wait = if said { ATTEMPT } else { Duration::ZERO };
            if timeout(wait, self.inner.log_observer.until_up())
                .await
                .is_ok()
                || self.inner.log_observer.up().is_some()
            {
                break;
            }
            if said {
                // Refused, because a later start is known: a clock that went back.
                break;
            }
            if self.inner.log_observer.is_removed() {
                return;
            }
            self.inner.raft.leader_change(PAUSE).await;
        }
        let known = self.inner.table.node(node).map_or(0, |seen| seen.start);
        let is_behind =
            self.boot == Boot(0) && self.inner.log_observer.up().is_none() && known >= self.start;
        // Behind the numbers of the sessions of an earlier process, too.
        self.start = self.start.max(known) + if is_behind { CLOCK_WENT_BACK } else { 1 };
    }

    /// Brings the sessions back that went when this node was declared down.
    async fn reopen(&mut self) {
        let mut away = self.inner.log_observer.take_away();
        let again = |e: &Entry| Command::Reopen {
            jid: e.jid.clone(),
            session: e.session,
            presence: e.presence,
        };
        let mut kept = Vec::with_capacity(away.len());
        while !away.is_empty() {
            let rest = away.split_off(away.len().min(BATCH_MAX_COMMANDS));
            let commands: Vec<Command> = away.iter().map(again).collect();
            self.number += 1;
            let replies = match self.apply_whole(commands).await {
                BatchReply::Applied(replies) => replies,
                BatchReply::Repeated => away.iter().map(|e| self.outcome(&again(e))).collect(),
                // Down once more: the next return brings all that is left.
                BatchReply::Stale => {
                    away.extend(rest);
                    self.inner.log_observer.give_back_away(away);
                    return;
                }
            };
            for (entry, reply) in away.iter().zip(replies) {
                match reply {
                    Reply::Reopened(_) => kept.push(entry.session),
                    _ => self.inner.events.replaced(entry.session),
                }
            }
            away = rest;
        }
        // Down once more, behind the last of them: the next return brings them all again.
        if self.inner.log_observer.up() == Some(self.boot) {
            self.inner.events.rejoined(self.boot, &kept);
        }
    }

    /// Fills the batch: awaits one, drains the rest.
    async fn gather(&mut self) {
        if self.batch.is_empty() && self.inner.overflow.lock().is_empty() {
            tokio::select! {
                biased;
                () = self.inner.log_observer.until_down() => return,
                first = self.asked.recv() => match first {
                    Some(first) => self.batch.push(first),
                    // The member was dropped: its tasks are ended.
                    None => return std::future::pending().await,
                },
            }
        }
        while self.batch.len() < BATCH_MAX_COMMANDS
            && let Ok(next) = self.asked.try_recv()
        {
            self.batch.push(next);
        }
        let mut overflow = self.inner.overflow.lock();
        // Only behind everything that was asked before.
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
            self.batch.push(PendingCommand::for_nobody(command));
        }
    }

    /// Asks for the batch until it was applied here, or this node is no longer up.
    async fn commit_batch(&mut self) {
        self.number += 1;
        let mut replies = self.inner.log_observer.expect(self.boot, self.number);
        loop {
            self.cancel_abandoned_binds();
            if self.batch.is_empty() {
                return;
            }
            let commands = self
                .batch
                .iter()
                .map(|asked| asked.command.clone())
                .collect();
            match self.attempt(commands, &mut replies).await {
                Some((number, BatchReply::Applied(replies))) => {
                    self.answer_applied(number, replies.into_iter().map(Some).collect());
                }
                Some((number, BatchReply::Repeated)) => {
                    let outcomes = self
                        .batch
                        .iter()
                        .map(|asked| Some(self.outcome(&asked.command)))
                        .collect();
                    self.answer_applied(number, outcomes);
                }
                Some((_, BatchReply::Stale)) => {
                    self.keep_what_must_stay();
                    // The table says that this node is not up; the news is here, or on its way.
                    let _ = timeout(ATTEMPT, self.inner.log_observer.until_down()).await;
                    return;
                }
                None => {}
            }
        }
    }

    /// Answers what was applied under this number. What was changed since then is asked for under another one
    /// already, and so the batch stays what it is until that one was applied.
    fn answer_applied(&mut self, number: u64, replies: Vec<Option<Reply>>) {
        if number == self.number {
            for (asked, reply) in std::mem::take(&mut self.batch).into_iter().zip(replies) {
                if !matches!(asked.caller, Caller::Answered) {
                    self.answer(asked, reply);
                }
            }
            self.batch.append(&mut self.later);
            self.number += 1;
            return;
        }
        let mut settled = Vec::new();
        for (asked, reply) in self.batch.iter_mut().zip(replies) {
            if matches!(asked.caller, Caller::Waiting(_) | Caller::Nobody) {
                let caller = std::mem::replace(&mut asked.caller, Caller::Answered);
                settled.push((
                    PendingCommand {
                        command: asked.command.clone(),
                        caller,
                    },
                    reply,
                ));
            }
        }
        settled
            .into_iter()
            .for_each(|(asked, reply)| self.answer(asked, reply));
    }

    fn answer(&mut self, asked: PendingCommand, reply: Option<Reply>) {
        let unheard = match asked.caller {
            Caller::Waiting(caller) => caller.send(reply).err().flatten(),
            Caller::Nobody | Caller::Answered | Caller::Abandoned => reply,
        };
        match (unheard, asked.command) {
            (Some(Reply::Opened(_)), Command::Open { jid, session })
            | (Some(Reply::Moved), Command::Move { jid, session, .. }) => {
                // Nobody will ever close it but us.
                self.later
                    .push(PendingCommand::for_nobody(Command::Close { jid, session }));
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

    /// A client that asked to bind and has left was told that it failed.
    fn cancel_abandoned_binds(&mut self) {
        let mut gave_up = false;
        for asked in &mut self.batch {
            let has_left = matches!(&asked.caller, Caller::Waiting(caller) if caller.is_closed());
            if let (true, Command::Open { jid, session } | Command::Move { jid, session, .. }) =
                (has_left, &asked.command)
            {
                let command = Command::Close {
                    jid: jid.clone(),
                    session: *session,
                };
                *asked = PendingCommand {
                    command,
                    caller: Caller::Abandoned,
                };
                gave_up = true;
            }
        }
        if gave_up {
            // Another content needs another number; under the old one it may still come, or be too late.
            self.number += 1;
        }
    }

    /// Commands that nobody waits for, until they were applied here.
    async fn apply_whole(&mut self, commands: Vec<Command>) -> BatchReply {
        let mut replies = self.inner.log_observer.expect(self.boot, self.number);
        loop {
            if let Some((_, reply)) = self.attempt(commands.clone(), &mut replies).await {
                return reply;
            }
        }
    }

    /// Asks the leader once, and looks whether it was applied here. `None`: try again.
    async fn attempt(
        &mut self,
        commands: Vec<Command>,
        replies: &mut Replies,
    ) -> Option<(u64, BatchReply)> {
        // Before all else: what was applied before this node was declared down is so, and comes back with it.
        if let Ok(reply) = replies.try_recv() {
            return Some(reply);
        }
        let (node, boot, number) = (self.inner.id, self.boot, self.number);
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
        let begun = Instant::now();
        let said = tokio::select! {
            biased;
            reply = replies.recv() => return reply,
            () = self.inner.log_observer.until_down() => return stale,
            said = self.inner.propose(batch) => said,
        };
        let wait = if said {
            ATTEMPT
        } else {
            Duration::from_millis(1)
        };
        if let Ok(reply) = timeout(wait, replies.recv()).await {
            return reply;
        }
        if !said && begun.elapsed() < PAUSE {
            self.inner.raft.leader_change(PAUSE).await;
            sleep(Duration::from_millis(5)).await;
        }
        None
    }

    /// The outcome of a command whose reply went by in a snapshot. Whoever is the first willing one by now may not have
    /// been told: who looks twice for what waits finds nothing new.
    fn outcome(&self, command: &Command) -> Reply {
        let is_there = |jid: &Jid, session: &SessionId| {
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
            Command::Open { jid, session } if is_there(jid, session) => {
                Reply::Opened(Opened { replaced: None })
            }
            Command::Move { jid, session, .. } if is_there(jid, session) => Reply::Moved,
            Command::Presence { jid, session, .. } if is_there(jid, session) => {
                Reply::Presence(first(jid, session))
            }
            Command::Reopen { jid, session, .. } if is_there(jid, session) => {
                Reply::Reopened(first(jid, session))
            }
            Command::Close { jid, session } if !is_there(jid, session) => Reply::Closed {
                next_willing: first(jid, session).next_willing,
            },
            _ => Reply::Unknown,
        }
    }

    /// The node was declared down under the batch: binds come again, the rest goes on after the return.
    fn keep_what_must_stay(&mut self) {
        let whole = std::mem::take(&mut self.batch)
            .into_iter()
            .chain(std::mem::take(&mut self.later));
        for asked in whole.filter(|asked| !matches!(asked.caller, Caller::Answered)) {
            match (&asked.command, asked.caller) {
                (Command::Presence { .. } | Command::Close { .. }, caller) => {
                    self.batch.push(PendingCommand {
                        command: asked.command,
                        caller,
                    });
                }
                (_, Caller::Waiting(caller)) => _ = caller.send(None),
                _ => {}
            }
        }
    }
}

impl Inner {
    /// Puts a batch before the leader. `false`: it may be in the log or not.
    pub(super) async fn propose(&self, batch: bytes::Bytes) -> bool {
        match self.raft.leader() {
            Some(leader) if leader == self.id => {
                matches!(self.propose_here(batch).await, LeaderReply::Done)
            }
            Some(leader) => {
                let ask = LeaderRequest::Propose(batch).encode(self.table.version());
                let answer = self.transport.request(leader, ask, ATTEMPT).await;
                match answer.map(LeaderReply::decode) {
                    Ok(Ok(LeaderReply::Done)) => true,
                    Ok(Ok(LeaderReply::Removed)) => {
                        self.log_observer.removed();
                        false
                    }
                    _ => false,
                }
            }
            None => false,
        }
    }

    pub(super) async fn propose_here(&self, batch: bytes::Bytes) -> LeaderReply {
        match timeout(ATTEMPT, self.raft.propose(batch)).await {
            Ok(Ok(())) => LeaderReply::Done,
            Ok(Err(ProposeError::NotLeader(leader))) => LeaderReply::NotLeader(leader),
            Ok(Err(ProposeError::Unknown | ProposeError::Stopped)) | Err(_) => LeaderReply::NotNow,
        }
    }
}
