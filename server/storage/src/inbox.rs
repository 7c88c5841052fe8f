//! An account's own settings for a conversation: the inbox writes them, and push heeds them.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::MessageId;

/// Its keys are the other parties' addresses.
pub const CONVERSATION_SETTINGS: &str = "inbox settings";

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Settings {
    /// With the last message at that time: a later one brings the conversation back to the inbox.
    pub moved_to: Option<(String, MessageId)>,
    pub read: Option<ReadMark>,
    pub muted_until: Millis,
}

/// The user has called a conversation read, or unread.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct ReadMark {
    /// Reading that came later goes before it.
    pub time: Millis,
    pub last: MessageId,
    pub received: u64,
    pub unread: u64,
}
