//! Stanzas whose outcome is unknown, and clients that send them again on another session
//! (delivery: unanswered-commit, client-retry).

use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::{Arc, LazyLock};

use ahash::RandomState;
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::{BareJid, Kind, Stanza, StanzaError, ns};

use crate::hooks::{RoutedStanza, Sender};
use crate::session::{End, Session};
use crate::{Router, retry_later_error};

const IN_DOUBT: &str = "the outcome is unknown: the request may have been carried out";
/// For this long after its bind, a session's stanzas may be retries, or part of its login.
pub(crate) const AFTER_BIND: Millis = 60 * 1000;
/// A retry is recognised if its original is no older.
pub const RETRY_MAX_AGE: Millis = 24 * 60 * 60 * 1000;
/// A session counts as stalled after this long. No client gives up on a stream sooner.
const STALLED: Millis = 2_000;

static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);

/// Returns the marker for an unknown outcome. It is never sent: the router ends the sender's stream
/// instead, without counting the stanza. It is a stanza error with a fixed text, because hooks and
/// peer messages can carry nothing else.
pub fn in_doubt() -> StanzaError {
    retry_later_error().with_text(IN_DOUBT)
}

/// Returns whether the error is the marker from [`in_doubt()`].
pub fn is_in_doubt(error: &StanzaError) -> bool {
    error.text.as_deref() == Some(IN_DOUBT)
}

/// Returns a hash that is equal for a message and its retry, or `None` if the message has no ID
/// that is meant to be unique (clients reuse other IDs for new messages). It ignores the `<delay/>`
/// that clients add to a retry, and the IDs that rooms add to the original.
pub fn retry_fingerprint(stanza: &Stanza) -> Option<u64> {
    let mut hasher = HASHER.build_hasher();
    let payload = &stanza.payload;
    let origin = payload.attribute_of("origin-id", ns::STANZA_ID, "id");
    let id = match origin.as_deref() {
        Some(origin) => origin,
        None if payload.has("origin-id", ns::STANZA_ID) => return None,
        None => stanza.id.as_deref().filter(|id| is_uuid(id))?,
    };
    (id, stanza.to.as_ref().map(|to| to.as_str()), stanza.type_).hash(&mut hasher);
    for child in payload.children() {
        match (child.ns, child.name) {
            (ns::DELAY | ns::OCCUPANT_ID, _) | (ns::STANZA_ID, "stanza-id") => {}
            // Conversations encrypts an OMEMO message again for its retry.
            (_, "encrypted") if is_uuid(id) => {}
            _ => child.raw().hash(&mut hasher),
        }
    }
    Some(hasher.finish())
}

/// Returns whether the ID is a UUID, with or without hyphens.
fn is_uuid(id: &str) -> bool {
    matches!(id.len(), 32 | 36) && id.bytes().filter(u8::is_ascii_hexdigit).count() == 32
}

impl RoutedStanza {
    /// Returns whether this may be a message that its sender already sent on an earlier stream.
    pub fn may_be_retry(&self) -> bool {
        let has_origin_id = || self.stanza.payload.has("origin-id", ns::STANZA_ID);
        let has_uuid = || self.stanza.id.as_deref().is_some_and(is_uuid);
        match &self.sender {
            _ if self.stanza.kind != Kind::Message => false,
            // A script may reuse one UUID for every message, but it does not use stream management.
            Sender::Session(session) => {
                self.time.saturating_sub(session.opened) < AFTER_BIND
                    && (has_origin_id() || (session.inbound.is_managed() && has_uuid()))
            }
            Sender::Remote(_) => {
                self.stanza.payload.has("delay", ns::DELAY) && (has_origin_id() || has_uuid())
            }
            Sender::Server | Sender::Operator(_) => false,
        }
    }

    /// Returns the error for a stanza whose database lookup failed. If the stanza may be a retry,
    /// the outcome is unknown, because its original may be saved.
    pub fn refusal_if_unchecked(&self) -> StanzaError {
        let is_managed = self
            .session()
            .is_some_and(|session| session.inbound.is_managed());
        if is_managed && self.may_be_retry() {
            in_doubt()
        } else {
            retry_later_error()
        }
    }
}

impl Router {
    /// Ends the session without counting any further stanza, so that its client sends those again.
    pub fn abandon_session(&self, session: &Session) {
        session.inbound.abandon_connection();
        if session.end(End::InDoubt) {
            tracing::warn!(jid = %session.jid, "closing a session: the outcome of its last stanza is unknown");
        }
    }

    /// Makes the client send its uncounted stanzas again: after resuming if it can, or else on a
    /// new session.
    pub(crate) fn disconnect(&self, session: &Session) {
        match session.sm_id.get() {
            Some(_) => session
                .control
                .signal(session, |signals| signals.disconnect = true),
            None => self.abandon_session(session),
        }
    }

    /// Records that the session is making progress, and which other sessions its account has.
    pub fn checkpoint(&self, session: &Session) {
        if session.inbound.is_managed() {
            session
                .inbound
                .set_checkpoint(self.now(), self.siblings(session));
        }
    }

    /// Returns whether the session's last checkpoint is at least two seconds old.
    pub fn has_stalled(&self, session: &Session) -> bool {
        session
            .inbound
            .checkpoint_age(|| self.now())
            .is_some_and(|age| age >= STALLED)
    }

    /// Returns whether the session has stalled and its account has bound another one since. Its
    /// client has probably given up and resent its unacknowledged messages there, so handling them
    /// here would duplicate them.
    pub fn is_superseded(&self, session: &Session) -> bool {
        self.has_stalled(session) && !session.inbound.had_siblings(&self.siblings(session))
    }

    /// Returns hashes of the JIDs of the account's other sessions. A session that is resumed on
    /// another node keeps its JID.
    fn siblings(&self, session: &Session) -> Vec<u64> {
        let entries = self.cluster.find(&session.jid.bare());
        let others = entries.iter().filter(|entry| entry.session != session.id);
        others
            .map(|entry| HASHER.hash_one(entry.jid.as_str()))
            .collect()
    }

    /// Waits until the owner's saves in flight on all nodes are visible or have failed, so that a
    /// read finds the original of a retry.
    pub async fn until_saves_settle(&self, owner: AccountNumber) -> Result<(), StoreError> {
        drop(self.committing.lock().await);
        self.store.barrier(owner).await
    }

    /// Triggers delivery of the recipient's backlog. The original of a retry was saved, but the
    /// node that saved it may have failed to deliver it.
    pub fn deliver_original(self: &Arc<Self>, recipient: &BareJid) {
        if self.is_served(recipient.domain()) {
            self.send_backlog_of(recipient);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fingerprint(id: &str, children: &str) -> Option<u64> {
        let xml =
            format!("<message to='juliet@localhost' type='chat' id='{id}'>{children}</message>");
        retry_fingerprint(&Stanza::read_trusted(xml.as_bytes()).expect("a stanza"))
    }

    #[test]
    fn a_retry_has_the_fingerprint_of_its_original() {
        const UUID: &str = "0f8fad5b-d9cb-469f-a165-70867728950e";
        const DELAY: &str = "<delay xmlns='urn:xmpp:delay' stamp='2026-01-01T00:00:00Z'/>";
        let with_origin = "<body>a</body><origin-id xmlns='urn:xmpp:sid:0' id='x'/>";
        assert!(fingerprint("1", with_origin).is_some());
        assert_eq!(
            fingerprint("1", with_origin),
            fingerprint("2", &format!("{with_origin}{DELAY}"))
        );
        assert_ne!(
            fingerprint("1", with_origin),
            fingerprint("1", &with_origin.replace(">a<", ">b<"))
        );

        assert!(fingerprint(UUID, "<body>a</body>").is_some());
        assert_eq!(
            fingerprint(UUID, "<body>a</body>"),
            fingerprint(UUID, &format!("<body>a</body>{DELAY}"))
        );
        assert_ne!(
            fingerprint(UUID, "<body>a</body>"),
            fingerprint(&UUID.replace('f', "e"), "<body>a</body>")
        );
        assert_eq!(fingerprint("1", "<body>a</body>"), None);

        let encrypted =
            |text| format!("<encrypted xmlns='eu.siacs.conversations.axolotl'>{text}</encrypted>");
        assert_eq!(
            fingerprint(UUID, &encrypted("a")),
            fingerprint(UUID, &encrypted("b"))
        );
    }
}
