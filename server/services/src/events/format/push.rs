//! The fields that `push` and `push.room` events have in addition to the message's attributes.

use std::sync::Arc;

use super::super::json::Object;
use super::content::write_kind;
use crate::conversation::MessageKind;

/// The part of a push event that is the same for all recipients of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushDetails {
    /// The purpose of the message.
    pub kind: MessageKind,
    /// The stanza ID (XEP-0359) that the recipient's account or the room has assigned.
    pub stanza_id: Option<String>,
    /// The beginning of the text, if the message has any that a notification can show.
    pub body: Option<Arc<str>>,
}

impl PushDetails {
    pub(super) fn write_fields(&self, event: &mut Object, with_body: bool) {
        write_kind(&self.kind, event);
        event.add("stanza_id", self.stanza_id.as_deref());
        if with_body {
            event.add("body", self.body.as_deref());
        }
    }
}
