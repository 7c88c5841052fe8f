//! The save: drafts of all sessions are gathered, saved in one commit, and delivered in the order of
//! their ids (delivery: saved-first, sender-order, commit-order).
//!
//! Batches come of being busy: await one, drain the rest; and of a store's pace, where it has one. What needs no save but comes behind
//! something that does passes through here too, so that a session's stanzas keep their order.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use tokio::sync::mpsc;
use tokio::time::sleep_until;
use xmpp_core::Jid;

use super::hooks::{RoutedStanza, Verdict};
use super::pace::Pace;
use super::{Handled, Router, wait};
use crate::session::Session;
use crate::storage::Draft;
use crate::telemetry::traces::Span;

/// Stanzas that may wait for the committing task. A sender of one more waits.
pub(super) const QUEUE: usize = 8_192;
/// Stanzas in one commit.
const BATCH: usize = 512;

/// A stanza on its way through a commit.
pub(super) struct Pending {
    routed: RoutedStanza,
    behind: AfterSave,
    bytes: usize,
}

/// What comes behind the save.
enum AfterSave {
    Deliver(Jid),
    /// It goes to the route of this address.
    Route(Jid),
    /// Only its sender's archive has it.
    SenderOnly(Verdict),
    /// A service has taken it; its sender's other sessions get copies.
    Copy,
}

impl Pending {
    pub(super) fn new(routed: RoutedStanza, to: Jid) -> Pending {
        Pending::before(routed, AfterSave::Deliver(to))
    }

    pub(super) fn for_route(routed: RoutedStanza, address: Jid) -> Pending {
        Pending::before(routed, AfterSave::Route(address))
    }

    pub(super) fn for_sender_only(routed: RoutedStanza, verdict: Verdict) -> Pending {
        Pending::before(routed, AfterSave::SenderOnly(verdict))
    }

    pub(super) fn for_copies(routed: RoutedStanza) -> Pending {
        Pending::before(routed, AfterSave::Copy)
    }

    fn before(routed: RoutedStanza, behind: AfterSave) -> Pending {
        let bytes = routed.stanza.payload.len_bytes() + 200;
        Pending { routed, behind, bytes }
    }

    pub(super) fn draft(&self) -> Option<Draft> {
        if self.routed.owners.is_empty() {
            return None;
        }
        let mut stanza = Vec::with_capacity(self.bytes + 100);
        self.routed.stanza.write(&mut stanza);
        Some(Draft {
            time: self.routed.time,
            owners: self.routed.owners.clone(),
            stanza: Bytes::from(stanza),
        })
    }
}

impl Router {
    /// Hands a stanza to the committing task.
    pub(super) async fn commit(self: &Arc<Self>, pending: Pending) -> Handled {
        let inbound: Option<Arc<Session>> = pending.routed.session().cloned();
        let bytes = pending.bytes;
        if let Some(session) = &inbound {
            if !session.inbound.is_in_lane(0) {
                Box::pin(session.inbound.change_lane(0)).await;
            }
            session.inbound.begin(bytes);
        }
        if let Err(mpsc::error::SendError(pending)) = self.commits.send(pending).await {
            // The server stops: not saved, hence not acknowledged either.
            self.apply_verdict(&pending.routed, Verdict::Refuse(wait()));
            if let Some(session) = inbound {
                session.inbound.finish(bytes);
            }
        }
        Handled::AfterCommit
    }

    async fn commit_batch(self: &Arc<Self>, batch: &mut Vec<Pending>) {
        let drafts: Vec<Draft> = batch.iter().filter_map(Pending::draft).collect();
        let messages = drafts.len();
        let saving = batch.iter().map(|pending| &pending.routed).filter(|routed| !routed.owners.is_empty());
        let spans: Vec<Span> =
            saving.map(|routed| routed.span.context().span("save")).filter(Span::is_recording).collect();
        let saved = match drafts.is_empty() {
            true => Ok(Vec::new()),
            false => self.store.save(drafts).await,
        };
        for span in spans {
            span.set("meerkat.batch.messages", &messages);
            if let Err(error) = &saved {
                span.fail(error);
            }
        }
        if let Err(error) = &saved {
            // The store says when it begins to fail, and when that is over.
            tracing::debug!(%error, messages, "messages were not saved; their senders are told to wait");
        }
        let mut ids = saved.as_ref().map(|ids| ids.iter().copied()).ok();
        for Pending { mut routed, behind, bytes } in batch.drain(..) {
            let (session, came) = (routed.session().cloned(), routed.came);
            match (routed.owners.is_empty(), &mut ids) {
                (true, _) => self.after_save(routed, behind),
                (false, Some(ids)) => {
                    routed.saved = ids.next();
                    debug_assert!(routed.saved.is_some(), "a store gives an id for each draft");
                    self.after_save(routed, behind);
                }
                (false, None) => drop(self.apply_verdict(&routed, Verdict::Refuse(wait()))),
            }
            if let Some(session) = session {
                self.metrics.routed(came.elapsed());
                session.inbound.finish(bytes);
            }
        }
    }

    /// Behind the save, or in the turn of what needed none.
    fn after_save(self: &Arc<Self>, routed: RoutedStanza, behind: AfterSave) {
        match behind {
            AfterSave::Deliver(to) => self.deliver(&routed, &to),
            AfterSave::Route(address) => self.deliver_to_route(&routed, &address),
            AfterSave::Copy => self.copy_undelivered(&routed),
            AfterSave::SenderOnly(verdict) => drop(self.apply_verdict(&routed, verdict)),
        }
    }
}

/// The committing task. Ends when the router is gone.
pub(super) async fn run(router: Weak<Router>, mut pending: mpsc::Receiver<Pending>, mut pace: Pace) {
    let mut batch = Vec::new();
    while pending.recv_many(&mut batch, BATCH).await > 0 {
        if batch.iter().any(|pending| !pending.routed.owners.is_empty()) {
            if let Some(until) = pace.waits_until() {
                sleep_until(until).await;
                let came = batch.len();
                while batch.len() < BATCH
                    && let Ok(more) = pending.try_recv()
                {
                    batch.push(more);
                }
                pace.waited(batch.len() > came);
            }
            pace.begins();
        }
        let Some(router) = router.upgrade() else { return };
        router.commit_batch(&mut batch).await;
    }
}
