//! The messages that are worth a wake-up, and the little that it says of them.

use xmpp_core::{ChildRef, Jid, Stanza, Type, ns};

use crate::config::PushContent;
use crate::router::storable::forbids_storing;
use crate::storage::{MessageId, Millis};

/// With a sender and as JSON they stay within one record of WebPush (RFC 8291 section 4).
const BODY_CHARACTERS: usize = 300;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// The app may catch up, and shows nothing.
    Silent,
    High,
    Call,
}

/// The newest message of a conversation, which stands for those before it.
#[derive(Clone)]
pub struct News {
    pub from: Jid,
    pub body: Option<String>,
    pub priority: Priority,
    pub messages: u64,
    pub id: MessageId,
    /// Of the first of them.
    pub time: Millis,
    /// Another client of the account has so long to show it.
    pub grace: Millis,
}

impl News {
    pub fn of(message: &Stanza, id: Option<MessageId>, time: Millis, content: PushContent) -> Option<News> {
        if matches!(message.type_, Type::Error | Type::Headline) || forbids_storing(message) {
            return None;
        }
        let priority = message.payload.children().filter_map(|child| priority(&child)).max()?;
        let shows_body =
            content == PushContent::Body && !message.payload.children().any(|child| is_encryption(&child));
        let body = shows_body
            .then(|| message.payload.text_of("body", ns::CLIENT))
            .flatten()
            .map(|body| body.chars().take(BODY_CHARACTERS).collect());
        let messages = u64::from(priority > Priority::Silent);
        Some(News {
            from: message.from.clone()?,
            body,
            priority,
            messages,
            id: id.unwrap_or_default(),
            time,
            grace: 0,
        })
    }

    pub fn join(self, newer: News) -> News {
        let messages = self.messages + newer.messages;
        let id = self.id.max(newer.id);
        let time = self.time.min(newer.time);
        let grace = self.grace.min(newer.grace);
        News { messages, id, time, grace, ..if newer.priority >= self.priority { newer } else { self } }
    }
}

fn priority(child: &ChildRef) -> Option<Priority> {
    match (child.ns, child.name) {
        ("urn:xmpp:jingle-message:0", "propose") => Some(Priority::Call),
        (ns::CLIENT, "body") | (ns::CONFERENCE, _) => Some(Priority::High),
        (ns::CHAT_MARKERS, "displayed") | (ns::REACTIONS | ns::RETRACTION, _) => Some(Priority::Silent),
        _ => is_encryption(child).then_some(Priority::High),
    }
}

fn is_encryption(child: &ChildRef) -> bool {
    matches!(child.ns, ns::ENCRYPTION | ns::OMEMO | ns::OMEMO_LEGACY | ns::OPENPGP)
}
