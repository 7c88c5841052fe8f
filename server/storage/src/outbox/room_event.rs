//! Changes to MUC rooms, as recorded in the outbox.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

/// A change to a room. The store does not interpret `kind` and `details`, so new kinds and fields
/// need no new format, and an older relay publishes them unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomEvent {
    /// The affected room.
    pub room: BareJid,
    /// The time of the change.
    pub time: Millis,
    /// The `event` field of the published event, such as `room.created`.
    pub kind: String,
    /// The event's other fields, as a JSON object.
    pub details: String,
}
