//! The topics of the event stream, shared by the configuration and the stores.

use strum::{IntoStaticStr, VariantArray};

/// The kind of an event. Each kind has its own topic.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum Topic {
    /// A message was saved.
    #[strum(serialize = "message.accepted")]
    MessageAccepted,
    /// A message was added to an account's archive.
    #[strum(serialize = "message.archived")]
    MessageArchived,
    /// A message was delivered to sessions.
    #[strum(serialize = "message.delivered")]
    MessageDelivered,
    /// A message arrived for an offline account.
    Push,
    /// A session changed its presence.
    Presence,
    /// A session started or ended.
    Session,
    /// A room was created, configured or destroyed, or an affiliation changed.
    Room,
    /// An account was created, deleted or banned, or its password changed.
    Account,
    /// An account reported spam or abuse.
    Report,
    /// A room accepted a message while one of its members was offline.
    #[strum(serialize = "push.room")]
    RoomPush,
}

impl Topic {
    /// All topics, in declaration order.
    pub const ALL: [Topic; 10] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the name of this kind as it appears in events.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether events of this kind are durable: they pass through the outbox, unlike best-effort
    /// events.
    pub fn is_durable(self) -> bool {
        matches!(
            self,
            Topic::MessageAccepted
                | Topic::MessageArchived
                | Topic::Room
                | Topic::Account
                | Topic::Report
        )
    }
}
