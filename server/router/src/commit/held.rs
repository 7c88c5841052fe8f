//! Stanzas whose commit is in doubt (delivery: unanswered-commit). They stay uncounted until the
//! outcome is known, and are delivered late if they were committed. Later stanzas of their senders
//! are held too, since `h` counts in order.

use std::sync::Arc;

use ahash::{HashMap, HashSet};
use cluster::SessionId;
use futures_util::future::join_all;
use meerkat_storage::in_doubt::Outcome;
use meerkat_storage::{InDoubtCommit, MessageId};

use super::{AfterSave, PendingStanza};
use crate::hooks::Sender;
use crate::session::Session;
use crate::{Router, in_doubt};

/// At most one batch, and as many later stanzas as its senders may have pending.
pub struct InDoubtBatch {
    pub doubt: InDoubtCommit,
    /// From the batch of the commit, and from later ones.
    stanzas: Vec<PendingStanza>,
    followers: Vec<PendingStanza>,
    /// The senders' sessions. Each counts one extra pending stanza, which blocks its reader until
    /// the commit is resolved.
    sessions: HashMap<SessionId, Arc<Session>>,
    remote_streams: HashSet<u64>,
}

impl InDoubtBatch {
    /// Removes from `batch` the stanzas that were in the commit, and their senders' later stanzas.
    pub fn new(
        doubt: InDoubtCommit,
        batch: &mut Vec<PendingStanza>,
        router: &Arc<Router>,
    ) -> InDoubtBatch {
        let (stanzas, followers, sessions, remote_streams) = Default::default();
        let mut held = InDoubtBatch {
            doubt,
            stanzas,
            followers,
            sessions,
            remote_streams,
        };
        for pending in std::mem::take(batch) {
            if pending.needs_save() {
                held.hold_sender(&pending, router);
            } else if !held.holds_sender_of(&pending) {
                batch.push(pending);
                continue;
            }
            held.stanzas.push(pending);
        }
        held
    }

    /// Holds a sender back. A client is disconnected; if it can resume, it keeps its session and
    /// learns the outcome from `h`. The stream of another server or a component waits for the
    /// outcome.
    fn hold_sender(&mut self, pending: &PendingStanza, router: &Arc<Router>) {
        match &pending.routed.sender {
            Sender::Session(session)
                if self.sessions.insert(session.id, session.clone()).is_none() =>
            {
                session.inbound.begin(0);
                router.disconnect(session);
            }
            Sender::Remote(receipt) => _ = self.remote_streams.insert(receipt.inbound.id),
            Sender::Operator(_) => _ = router.refuse(&pending.routed, &in_doubt()),
            Sender::Session(_) | Sender::Server => {}
        }
    }

    /// Removes from a later batch the stanzas that must not overtake a held one.
    pub fn take_followers(&mut self, batch: &mut Vec<PendingStanza>) {
        let followers: Vec<PendingStanza> = batch
            .extract_if(.., |pending| self.holds_sender_of(pending))
            .collect();
        self.followers.extend(followers);
    }

    fn holds_sender_of(&self, pending: &PendingStanza) -> bool {
        match &pending.routed.sender {
            Sender::Session(session) => self.sessions.contains_key(&session.id),
            Sender::Remote(receipt) => self.remote_streams.contains(&receipt.inbound.id),
            Sender::Server | Sender::Operator(_) => false,
        }
    }

    /// Removes the stanzas that a service has already delivered, as far as their sessions can count
    /// them in order. Otherwise their clients would resend them.
    fn take_delivered(&mut self) -> Vec<PendingStanza> {
        let mut blocked = HashSet::default();
        let is_countable = |pending: &mut PendingStanza| {
            let Some(session) = pending.routed.session() else {
                return false;
            };
            if !matches!(pending.after, AfterSave::Copy) {
                blocked.insert(session.id);
            }
            !blocked.contains(&session.id)
        };
        self.stanzas.extract_if(.., is_countable).collect()
    }

    /// Acts on the outcome. Returns the stanzas that still have to pass through a commit, in their
    /// order.
    ///
    /// Unsaved stanzas of clients and operators are not among them: their senders may have sent
    /// them again elsewhere.
    pub async fn resolve(mut self, outcome: Outcome, router: &Arc<Router>) -> Vec<PendingStanza> {
        match outcome {
            Outcome::Aborted => router.decide_batch(&mut self.take_delivered()),
            Outcome::Committed(ids) => {
                let committed = self
                    .stanzas
                    .iter_mut()
                    .filter(|pending| pending.needs_save())
                    .zip(ids);
                let checks = committed.map(|(pending, id)| {
                    pending.routed.saved = Some(id);
                    skip_delivery_if_acknowledged(pending, router)
                });
                join_all(checks).await;
                router.decide_batch(&mut self.stanzas);
            }
            Outcome::Unknown => {
                let all = self.stanzas.drain(..).chain(self.followers.drain(..));
                all.for_each(|pending| router.refuse_pending(pending, in_doubt()));
            }
        }
        for session in self.sessions.values() {
            session.inbound.abandon_connection();
            session.finish_stanza(0);
        }
        let mut unsaved: Vec<PendingStanza> =
            self.stanzas.into_iter().chain(self.followers).collect();
        unsaved.retain(|pending| !matches!(pending.routed.sender, Sender::Operator(_)));
        router.drop_abandoned(&mut unsaved);
        unsaved
    }
}

/// Skips delivery if the recipient has already acknowledged the message, which other nodes could
/// read while the commit was in doubt.
async fn skip_delivery_if_acknowledged(pending: &mut PendingStanza, router: &Router) {
    let owner = pending.routed.owners.iter().find(|owner| owner.role.waits);
    let Some((owner, id)) = owner.zip(pending.routed.saved) else {
        return;
    };
    let next = router
        .store
        .waiting(owner.account, MessageId(id.0.saturating_sub(1)), 1)
        .await;
    if next.is_ok_and(|next| next.first().is_none_or(|saved| saved.id != id)) {
        pending.after = AfterSave::Copy;
    }
}
