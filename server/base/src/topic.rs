//! The topics of the event stream, shared by the configuration and the stores.

/// The kind of an event. Each kind has its own topic.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Topic {
    /// A message was saved.
    MessageAccepted,
    /// A message was added to an account's archive.
    MessageArchived,
    /// A message was delivered to sessions.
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
    RoomPush,
}

impl Topic {
    /// All topics, in declaration order.
    pub const ALL: [Topic; 10] = [
        Topic::MessageAccepted,
        Topic::MessageArchived,
        Topic::MessageDelivered,
        Topic::Push,
        Topic::Presence,
        Topic::Session,
        Topic::Room,
        Topic::Account,
        Topic::Report,
        Topic::RoomPush,
    ];

    /// Returns the name of this kind as it appears in events.
    pub fn as_str(self) -> &'static str {
        match self {
            Topic::MessageAccepted => "message.accepted",
            Topic::MessageArchived => "message.archived",
            Topic::MessageDelivered => "message.delivered",
            Topic::Push => "push",
            Topic::Presence => "presence",
            Topic::Session => "session",
            Topic::Room => "room",
            Topic::Account => "account",
            Topic::Report => "report",
            Topic::RoomPush => "push.room",
        }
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
