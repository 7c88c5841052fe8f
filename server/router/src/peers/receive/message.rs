//! Local delivery of a message that entered the cluster on another node.

use std::sync::Arc;

use smallvec::SmallVec;
use xmpp_core::BareJid;

use super::PeerReceiver;
use crate::Router;
use crate::boundary::{Authority, Boundary};
use crate::hooks::{Delivered, DeliveredSession, RecipientSide, SenderSide};
use crate::peers::RemoteDelivery;
use crate::session::{Delivery, PutResult, Session};

impl PeerReceiver {
    /// Puts the message into local mailboxes, calls the hooks, and reroutes it if a session did not
    /// take it.
    pub(super) fn deliver(&self, router: &Arc<Router>, message: RemoteDelivery) {
        let span = router
            .tracer
            .context(&message.sent, message.time)
            .span("receive");
        let stanza = match (message.saved, message.shows_id_of, &message.recipient) {
            (Some(id), Some(account), Some(by)) => {
                router.with_stanza_id(&message.sent, by, account, id)
            }
            _ => message.sent.clone(),
        };
        let delivery =
            Arc::new(Delivery::saved(stanza, message.time, message.saved).traced(span.context()));
        router.acknowledge_if_remote(&delivery, message.delivered_to.iter().copied());
        let mut given: SmallVec<DeliveredSession, 4> = SmallVec::new();
        let mut outcomes: SmallVec<Outcome, 4> = SmallVec::new();
        for id in message
            .delivered_to
            .iter()
            .filter(|id| id.node == router.node)
        {
            let session = router.sessions.find(*id);
            given.extend(session.iter().map(|session| DeliveredSession {
                session: *id,
                jid: session.jid.clone(),
            }));
            outcomes.push(put(router, session, &message, &delivery));
        }
        let is_missed = outcomes.contains(&Outcome::Gone);
        let is_given = outcomes.contains(&Outcome::Delivered);
        // No session has the message, and it is not saved. Its carbons are created when it is
        // saved.
        let is_left =
            is_missed && !is_given && delivery.saved.is_none() && !delivery.is_acknowledged();
        let is_hidden = is_left || outcomes.contains(&Outcome::Blocked);
        self.call_hooks(router, &message, &delivery, given, is_hidden);
        let waits_again = is_missed && delivery.saved.is_some();
        if let Some(recipient) = message
            .recipient
            .as_ref()
            .filter(|_| waits_again || is_left)
        {
            self.save_missed(router, recipient, delivery);
        }
    }

    /// Calls the *delivered* hooks for the local sessions. With `is_hidden`, the recipient's other
    /// sessions get no carbons.
    fn call_hooks(
        &self,
        router: &Arc<Router>,
        message: &RemoteDelivery,
        delivery: &Arc<Delivery>,
        mut given: SmallVec<DeliveredSession, 4>,
        is_hidden: bool,
    ) {
        let recipients = message
            .recipient
            .as_ref()
            .map(|recipient| router.cluster.find(recipient));
        let recipients = recipients.as_deref().unwrap_or_default();
        // Only the session table has the JIDs of sessions on other nodes, and of local ones that
        // have ended.
        if message.recipient.is_some() && given.len() < message.delivered_to.len() {
            given = recipients
                .iter()
                .filter(|e| message.delivered_to.contains(&e.session))
                .map(DeliveredSession::of)
                .collect();
        }
        let sender = message
            .sender
            .as_ref()
            .map(|(session, jid)| (*session, jid));
        let account = recipients
            .iter()
            .find_map(|entry| router.sessions.find(entry.session)?.info.load_full());
        let delivered = Delivered {
            sent: &message.sent,
            saved: delivery.saved,
            recipient: RecipientSide {
                account: message.recipient.as_ref().filter(|_| !is_hidden),
                sessions: recipients,
                with_push: account
                    .as_deref()
                    .filter(|account| !account.push.is_empty() && !is_hidden),
                owner: message.shows_id_of,
                shows_id: message.shows_id_of.is_some(),
            },
            sender: SenderSide {
                session: sender,
                sessions: &router.sessions_of_sender(sender),
                in_archive: message.in_senders_archive,
            },
            original: message.recipient.is_some().then_some(delivery),
            delivered_to: &given,
            entered_here: false,
            ..Delivered::new(&delivery.stanza, delivery.time)
        };
        // The sender's node may have relied on a local session of the recipient that has since
        // ended.
        let is_for_recipient = || {
            message
                .delivered_to
                .iter()
                .any(|session| session.node == router.node)
                || delivered
                    .sender
                    .sessions
                    .iter()
                    .all(|entry| router.sessions.find(entry.session).is_none())
        };
        let unattended = delivered
            .recipient
            .account
            .filter(|_| account.is_none() && is_for_recipient());
        router.copy_to_observers(&delivered);
        for (_, hook) in &router.modules().delivered {
            hook.on_delivered(&delivered, router);
            if let Some(recipient) = unattended {
                hook.on_unattended(
                    &delivery.stanza,
                    delivery.saved,
                    std::slice::from_ref(recipient),
                    router,
                );
            }
        }
    }

    /// Handles a message whose target session ended after the sender's node looked it up, and may
    /// still be in the session table. A saved message is delivered from the backlog; an unsaved one
    /// is saved now, or bounced.
    pub(super) fn save_missed(
        &self,
        router: &Arc<Router>,
        recipient: &BareJid,
        delivery: Arc<Delivery>,
    ) {
        if delivery.saved.is_some() {
            router.send_backlog_of(recipient);
            return;
        }
        if delivery.is_acknowledged() {
            return;
        }
        let router = router.clone();
        let recipient = recipient.clone();
        self.spawn_bounded(async move { router.save_or_bounce(&recipient, &delivery).await });
    }
}

/// The result of delivering a message to one session.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Delivered,
    /// The session reads its backlog instead, because only the store can tell whether the message
    /// is still pending.
    InBacklog,
    Blocked,
    /// The session has ended, or its mailbox is full.
    Gone,
}

fn put(
    router: &Arc<Router>,
    session: Option<Arc<Session>>,
    message: &RemoteDelivery,
    delivery: &Arc<Delivery>,
) -> Outcome {
    let Some(session) = session else {
        return Outcome::Gone;
    };
    let is_exempt = || {
        message.saved.is_some()
            && !Authority::of_blocked_message(&message.sent).is_subject_to(Boundary::BlockList)
            && !session.privacy_list_denies(&message.sent)
    };
    if session.denies(&message.sent) && !is_exempt() {
        return Outcome::Blocked;
    }
    // The message was delayed by a partition, and may have been delivered from the store since
    // (delivery: never-twice).
    if message
        .saved
        .is_some_and(|id| session.may_have_forgotten(id))
    {
        router.deliver_backlog(&session);
        return Outcome::InBacklog;
    }
    match session.put(delivery.clone()) {
        PutResult::Accepted => Outcome::Delivered,
        _ => Outcome::Gone,
    }
}
