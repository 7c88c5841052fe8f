//! Message routing after the *received* hooks: which sessions receive a message
//! (RFC 6121 section 8.5), and whether it is saved first
//! (delivery: saved-first, handled-once, sender-order, save-mode).

use std::sync::Arc;

use cluster::{Entry, Presence};
use smallvec::SmallVec;
use xmpp_core::{Condition, ErrorType, Jid, Stanza, StanzaError, Type};

use crate::boundary::Boundary;
use crate::commit::PendingStanza;
use crate::hooks::{RoutedStanza, Verdict};
use crate::observer::is_observer;
use crate::storable::CORRECTION;
use crate::storable::is_queued;
use crate::{Handled, Router, Save, is_normal};

/// The recipients of a message, according to the current session table.
pub(crate) enum Targets<'a> {
    Sessions(SmallVec<&'a Entry, 4>),
    /// No session can take the message. It goes to the offline queue if it is eligible.
    NoSession,
    Refuse,
    Drop,
}

/// The remaining work for a message.
enum Next {
    Done,
    Commit(Box<RoutedStanza>),
    ArchiveForSender(Box<RoutedStanza>, Verdict),
}

impl Router {
    pub(crate) async fn message(self: &Arc<Self>, routed: Box<RoutedStanza>, to: Jid) -> Handled {
        if to.local().is_none() {
            let verdict = server_message_verdict(routed.stanza.type_);
            return self.archive_for_sender(routed, verdict).await;
        }
        let Some(_) = routed.recipient else {
            // RFC 6121 section 8.5.1: no such account. A headline or an error gets no error reply.
            let quiet = matches!(routed.stanza.type_, Type::Error | Type::Headline);
            let verdict = if quiet {
                Verdict::Drop
            } else {
                Verdict::Refuse(unavailable())
            };
            return self.archive_for_sender(routed, verdict).await;
        };
        match self.deliver_or_decide(routed, &to) {
            Next::Done => Handled::Now,
            Next::Commit(routed) => self.commit(PendingStanza::new(routed, to)).await,
            Next::ArchiveForSender(routed, verdict) => {
                self.archive_for_sender(routed, verdict).await
            }
        }
    }

    /// Delivers a message that need not be saved first. Otherwise returns what to do with it.
    fn deliver_or_decide(self: &Arc<Self>, routed: Box<RoutedStanza>, to: &Jid) -> Next {
        let _fence = self.peers().hold_fence();
        let entries = self.cluster.find(&to.bare());
        let targets = targets(&routed.stanza, to, &entries);
        match targets {
            Targets::Refuse => {
                return Next::ArchiveForSender(routed, Verdict::Refuse(unavailable()));
            }
            Targets::Drop => {
                self.keep_late_error(&routed);
                self.copy_undelivered(&routed);
                return Next::ArchiveForSender(routed, Verdict::Drop);
            }
            _ if routed.key.is_some() => return Next::Commit(routed),
            Targets::NoSession if routed.owners.is_empty() => {
                self.bounce_undelivered(&routed);
                return Next::Done;
            }
            Targets::NoSession | Targets::Sessions(_) => {}
        }
        let save_first = self.saves_first(&routed, to, &entries);
        if !routed.is_in_order() || (!routed.owners.is_empty() && save_first) {
            return Next::Commit(routed);
        }
        self.deliver_unsaved(routed, &targets, &entries)
            .map_or(Next::Done, Next::Commit)
    }

    /// Returns whether the message is saved before delivery (delivery: save-mode). An archived
    /// message always is. So is a message for an account with sessions on several nodes, because
    /// only its ID identifies it in another node's acknowledgements.
    fn saves_first(&self, routed: &RoutedStanza, to: &Jid, entries: &[Entry]) -> bool {
        if routed.owners.iter().any(|owner| owner.role.archived) {
            return true;
        }
        let domains = self.domains.load();
        domains
            .by_name
            .get(to.domain())
            .is_none_or(|d| d.save == Save::Always)
            || entries
                .array_windows()
                .any(|[one, next]| one.session.node != next.session.node)
    }

    /// Finishes a message that its recipient will not receive. It is still saved in the sender's
    /// archive (delivery: saved-first), unless the error is temporary and the sender will retry.
    pub(crate) async fn archive_for_sender(
        self: &Arc<Self>,
        mut routed: Box<RoutedStanza>,
        verdict: Verdict,
    ) -> Handled {
        routed.owners.retain(|owner| owner.role.sent);
        routed
            .owners
            .iter_mut()
            .for_each(|owner| owner.role.waits = false);
        if routed.key.is_some() {
            return match verdict {
                // This may be the retry of a message that the archive already has.
                Verdict::Refuse(error) => self.refuse(&routed, &error),
                _ => {
                    self.commit(PendingStanza::for_sender_only(routed, verdict))
                        .await
                }
            };
        }
        // An operator's edit that fails must not change the author's copy either.
        if let Verdict::Refuse(error) = &verdict
            && !routed.is_subject_to(Boundary::UserRights)
            && routed.stanza.payload.has("replace", CORRECTION)
        {
            return self.refuse(&routed, error);
        }
        let again = matches!(&verdict, Verdict::Refuse(error) if error.type_ == ErrorType::Wait);
        if routed.owners.is_empty() || again {
            return self.apply_verdict(&routed, verdict);
        }
        self.commit(PendingStanza::for_sender_only(routed, verdict))
            .await
    }

    /// Handles a message that no session took and that is not queued. The sender gets an error if
    /// the message has a body (delivery: session-end), but none for a chat state. The recipient's
    /// sessions get no carbon of it.
    pub(crate) fn bounce_undelivered(self: &Arc<Self>, routed: &RoutedStanza) -> Handled {
        self.keep_late_error(routed);
        self.copy_undelivered(routed);
        let says_something = routed.stanza.payload.has("body", xmpp_core::ns::CLIENT);
        let silent = matches!(routed.stanza.type_, Type::Headline | Type::Error) || !says_something;
        if !silent {
            self.refuse(routed, &unavailable());
        }
        Handled::Now
    }
}

/// Selects the recipient sessions by RFC 6121 sections 8.5.2.1.1 (bare JID) and 8.5.3 (full JID).
pub(crate) fn targets<'a>(stanza: &Stanza, to: &Jid, entries: &'a [Entry]) -> Targets<'a> {
    let type_ = stanza.type_;
    if to.is_full() {
        // Section 8.5.3.1: deliver regardless of priority, even before initial presence.
        if let Some(entry) = entries.iter().find(|e| e.jid == *to && !is_observer(e)) {
            return Targets::Sessions([entry].into());
        }
        // Section 8.5.3.2.1: only `chat` falls back to the bare JID.
        match type_ {
            Type::Chat => {}
            Type::Error => return Targets::Drop,
            _ => return Targets::Refuse,
        }
    }
    match type_ {
        Type::Groupchat => return Targets::Refuse,
        Type::Error => return Targets::Drop,
        _ => {}
    }
    let willing: SmallVec<&Entry, 4> = entries
        .iter()
        .filter(|e| e.presence == Presence::Willing)
        .collect();
    if !willing.is_empty() {
        return Targets::Sessions(willing);
    }
    // Observers get only a copy of a message for the offline queue, but may take any other.
    let observers: SmallVec<&Entry, 4> = entries.iter().filter(|e| is_observer(e)).collect();
    if !observers.is_empty() && !is_queued(stanza) {
        Targets::Sessions(observers)
    } else if type_ == Type::Headline {
        Targets::Drop
    } else {
        Targets::NoSession
    }
}

/// Returns the verdict for a message to the server itself, which handles none (RFC 6120
/// section 10.5.1).
fn server_message_verdict(type_: Type) -> Verdict {
    if is_normal(type_) || type_ == Type::Chat || type_ == Type::Groupchat {
        Verdict::Refuse(unavailable())
    } else {
        Verdict::Drop
    }
}

pub(crate) fn unavailable() -> StanzaError {
    StanzaError::new(Condition::ServiceUnavailable)
}
