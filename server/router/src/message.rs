//! Messages after the *received* hooks: who gets them, by the rules of RFC 6121 section 8.5, and whether they are saved
//! first (delivery: saved-first, handled-once, sender-order, save-mode).

use std::sync::Arc;

use cluster::{Entry, Presence};
use smallvec::SmallVec;
use xmpp_core::{Condition, ErrorType, Jid, Stanza, StanzaError, Type};

use crate::commit::Pending;
use crate::hooks::{RoutedStanza, Verdict};
use crate::{Handled, Router, Save, is_normal};

/// Who gets a message, as things stand.
pub(crate) enum Targets<'a> {
    Sessions(SmallVec<[&'a Entry; 4]>),
    /// Nobody who could take it: it waits, if it is of the kind that waits.
    Nobody,
    Refuse,
    Drop,
}

/// What is left to be done with a message.
enum Next {
    Done,
    Commit(RoutedStanza),
    ArchiveForSender(RoutedStanza, Verdict),
}

impl Router {
    pub(crate) async fn message(self: &Arc<Self>, routed: RoutedStanza, to: Jid) -> Handled {
        if to.local().is_none() {
            let verdict = to_the_server(routed.stanza.type_);
            return self.archive_for_sender(routed, verdict).await;
        }
        let Some(_) = routed.recipient else {
            // RFC 6121 section 8.5.1: no such account. No error answers a headline or an error.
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
            Next::Commit(routed) => self.commit(Pending::new(routed, to)).await,
            Next::ArchiveForSender(routed, verdict) => {
                self.archive_for_sender(routed, verdict).await
            }
        }
    }

    /// Delivers a message that is not saved first, and says what is to be done with the others.
    fn deliver_or_decide(self: &Arc<Self>, routed: RoutedStanza, to: &Jid) -> Next {
        let _fence = self.peers.fence.hold();
        let entries = self.cluster.find(&to.bare());
        match targets(&routed.stanza, to, &entries) {
            Targets::Refuse => {
                return Next::ArchiveForSender(routed, Verdict::Refuse(unavailable()));
            }
            Targets::Drop => {
                self.copy_undelivered(&routed);
                return Next::ArchiveForSender(routed, Verdict::Drop);
            }
            Targets::Nobody if routed.owners.is_empty() => {
                self.bounce_untaken(&routed);
                return Next::Done;
            }
            Targets::Nobody | Targets::Sessions(_) => {}
        }
        let save_first = self.saves_first(&routed, to, &entries);
        if !routed.is_in_order() || (!routed.owners.is_empty() && save_first) {
            return Next::Commit(routed);
        }
        self.deliver_unsaved(routed, to, &entries)
            .map_or(Next::Done, Next::Commit)
    }

    /// An archive's message is always saved first (delivery: save-mode). So is one for an account with sessions on
    /// several nodes: what was taken on another one is known by its id alone.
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
                .windows(2)
                .any(|two| two[0].session.node != two[1].session.node)
    }

    /// A message ends here, and its recipient never has it. What its sender's archive keeps is saved all
    /// the same (delivery: saved-first), unless it is to be sent once more.
    pub(crate) async fn archive_for_sender(
        self: &Arc<Self>,
        mut routed: RoutedStanza,
        verdict: Verdict,
    ) -> Handled {
        routed.owners.retain(|owner| owner.role.sent);
        routed
            .owners
            .iter_mut()
            .for_each(|owner| owner.role.waits = false);
        let again = matches!(&verdict, Verdict::Refuse(error) if error.type_ == ErrorType::Wait);
        if routed.owners.is_empty() || again {
            return self.apply_verdict(&routed, verdict);
        }
        self.commit(Pending::for_sender_only(routed, verdict)).await
    }

    /// Nobody is there for a message that is not queued. Its sender learns of it if it said something
    /// (delivery: session-end), and hears nothing about a chat state. No session of its recipient gets a copy
    /// of what is refused.
    pub(crate) fn bounce_untaken(self: &Arc<Self>, routed: &RoutedStanza) -> Handled {
        self.copy_undelivered(routed);
        let says_something = routed.stanza.payload.has("body", xmpp_core::ns::CLIENT);
        let silent = matches!(routed.stanza.type_, Type::Headline | Type::Error) || !says_something;
        if !silent {
            self.refuse(routed, &unavailable());
        }
        Handled::Now
    }
}

/// RFC 6121 section 8.5.2.1.1 (bare address) and 8.5.3 (full address).
pub(crate) fn targets<'a>(stanza: &Stanza, to: &Jid, entries: &'a [Entry]) -> Targets<'a> {
    let type_ = stanza.type_;
    if to.is_full() {
        // Section 8.5.3.1: whatever its priority, also before its first presence.
        if let Some(entry) = entries.iter().find(|e| e.jid == *to) {
            return Targets::Sessions(SmallVec::from_slice(&[entry]));
        }
        // Section 8.5.3.2.1: only chat goes on to the bare address.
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
    let willing: SmallVec<[&Entry; 4]> = entries
        .iter()
        .filter(|e| e.presence == Presence::Willing)
        .collect();
    match willing.is_empty() {
        false => Targets::Sessions(willing),
        true if type_ == Type::Headline => Targets::Drop,
        true => Targets::Nobody,
    }
}

/// The server itself has nothing to read messages with (RFC 6120 section 10.5.1).
fn to_the_server(type_: Type) -> Verdict {
    match is_normal(type_) || type_ == Type::Chat || type_ == Type::Groupchat {
        true => Verdict::Refuse(unavailable()),
        false => Verdict::Drop,
    }
}

pub(crate) fn unavailable() -> StanzaError {
    StanzaError::new(Condition::ServiceUnavailable)
}
