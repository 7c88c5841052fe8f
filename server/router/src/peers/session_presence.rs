//! Operator access to the presence of sessions. Only a session's own node has it, so other nodes
//! reach these methods through a `NodeCommand`.

use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Stanza, Type, ns};

use super::{DESCRIBE_BATCH_SIZE, Peers, SessionNumber};

/// Longer status texts are truncated, so that the reply for a batch of sessions stays small.
const STATUS_TEXT_CHARS: usize = 1024;

/// A session that has the requested status.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SessionStatus {
    /// The session's number on its node.
    pub number: SessionNumber,
    /// The presence priority. `None` while the session is unavailable.
    pub priority: Option<i8>,
    /// The text of `<status/>`, or empty.
    pub text: String,
}

/// The presence that an operator sets for a session (RFC 6121 section 4.7).
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PresenceChange {
    /// False for unavailable presence.
    pub is_available: bool,
    /// The value of `<show/>`.
    pub show: Option<String>,
    /// The text of `<status/>`.
    pub status: Option<String>,
    /// The value of `<priority/>`.
    pub priority: Option<i8>,
}

/// The result of setting a session's presence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum PresenceOutcome {
    /// The presence was broadcast.
    Set,
    /// The session has ended, or has moved to another node.
    Gone,
    /// The store or the session table is unavailable.
    Failed,
}

impl PresenceChange {
    /// Returns the presence stanza, without addresses.
    pub fn stanza(&self) -> Stanza {
        let type_ = if self.is_available {
            Type::None
        } else {
            Type::Unavailable
        };
        let priority = self.priority.map(|priority| priority.to_string());
        let mut stanza = Stanza::presence(type_);
        for (name, text) in [
            ("show", &self.show),
            ("status", &self.status),
            ("priority", &priority),
        ] {
            if let Some(text) = text {
                let child = Element::new(name, ns::CLIENT).text(text);
                stanza.payload.push(&child);
            }
        }
        stanza
    }
}

impl Peers<'_> {
    /// Returns those of at most `DESCRIBE_BATCH_SIZE` local sessions that have this status: a value
    /// of `<show/>`, `available` for presence without one, or `unavailable`.
    pub fn sessions_with_status(
        self,
        sessions: &[SessionNumber],
        status: &str,
    ) -> Vec<SessionStatus> {
        let describe = |number: &SessionNumber| {
            let presence = self.router.session_numbered(*number)?.presence();
            let text_of = |name| {
                let text = presence.as_ref()?.stanza.payload.text_of(name, ns::CLIENT);
                text.filter(|text| !text.is_empty())
            };
            let is_match = match (&presence, text_of("show")) {
                (None, _) => status == "unavailable",
                (Some(_), None) => status == "available",
                (Some(_), Some(show)) => status == show.trim(),
            };
            is_match.then(|| SessionStatus {
                number: *number,
                priority: presence.as_ref().map(|presence| presence.priority),
                text: (text_of("status").unwrap_or_default().chars())
                    .take(STATUS_TEXT_CHARS)
                    .collect(),
            })
        };
        let batch = sessions.iter().take(DESCRIBE_BATCH_SIZE);
        batch.filter_map(describe).collect()
    }

    /// Broadcasts presence for a local session, as if its client had sent it.
    pub async fn set_presence(
        self,
        session: SessionNumber,
        change: &PresenceChange,
    ) -> PresenceOutcome {
        let session = self.router.session_numbered(session);
        let Some(session) = session.filter(|session| session.transfers_to().is_none()) else {
            return PresenceOutcome::Gone;
        };
        let mut stanza = change.stanza().with_from(session.jid.clone());
        // Without the client's capabilities (XEP-0115), it would lose its PEP notifications.
        if let Some(current) = session.presence().filter(|_| change.is_available) {
            let children = current.stanza.payload.children();
            for extension in children.filter(|child| ![ns::CLIENT, ns::DELAY].contains(&child.ns)) {
                stanza.payload.push(&extension.element());
            }
        }
        Box::pin(self.router.submit(&session, stanza)).await;
        // The client may have changed its presence at the same time.
        self.repair_table_presence(session.id).await;
        let wanted = change.is_available.then(|| change.priority.unwrap_or(0));
        if session.ended().is_some() {
            PresenceOutcome::Gone
        } else if session.presence().map(|presence| presence.priority) == wanted {
            PresenceOutcome::Set
        } else {
            PresenceOutcome::Failed
        }
    }
}
