//! The topics of the event stream. The configuration names them, and stores write their events.

/// What an event tells of. Each has a topic of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Topic {
    /// A message was saved.
    MessageAccepted,
    /// It is in an account's archive.
    MessageArchived,
    /// It was given to sessions.
    MessageDelivered,
    /// Nobody was there for it.
    Push,
    Presence,
    Session,
    Room,
    Account,
}

impl Topic {
    pub const ALL: [Topic; 8] = [
        Topic::MessageAccepted,
        Topic::MessageArchived,
        Topic::MessageDelivered,
        Topic::Push,
        Topic::Presence,
        Topic::Session,
        Topic::Room,
        Topic::Account,
    ];

    /// As events call it.
    pub fn word(self) -> &'static str {
        match self {
            Topic::MessageAccepted => "message.accepted",
            Topic::MessageArchived => "message.archived",
            Topic::MessageDelivered => "message.delivered",
            Topic::Push => "push",
            Topic::Presence => "presence",
            Topic::Session => "session",
            Topic::Room => "room",
            Topic::Account => "account",
        }
    }

    /// It comes out of the outbox, and is not lost.
    pub fn is_kept(self) -> bool {
        matches!(
            self,
            Topic::MessageAccepted | Topic::MessageArchived | Topic::Room | Topic::Account
        )
    }
}
