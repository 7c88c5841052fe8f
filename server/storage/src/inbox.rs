//! An account's per-conversation settings. The inbox module writes them, and push notifications
//! respect them.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::MessageId;

/// The collection that stores the settings, keyed by the other party's JID.
pub const CONVERSATION_SETTINGS: &str = "inbox settings";
/// The key of the settings for conversations that have none of their own. Only an import sets it.
pub const OTHER_PEERS: &str = "";

/// The settings of one conversation.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ConversationSettings {
    /// The box that the conversation was moved to, and its last message at that time. A later
    /// message returns the conversation to the inbox.
    pub moved_to: Option<(String, MessageId)>,
    /// The latest explicit read or unread mark.
    pub read: Option<ReadMark>,
    /// The time until which push notifications are muted, or 0.
    pub muted_until: Millis,
}

/// The state of a conversation when the user marked it as read or unread.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadMark {
    /// The time of the mark. Reading the conversation later overrides an unread mark.
    pub time: Millis,
    /// The last message of the conversation at that time.
    pub last: MessageId,
    /// The total number of messages received from the other party by that time.
    pub received: u64,
    /// The unread count that was set. 0 means marked as read.
    pub unread: u64,
}
