//! Decides which boundaries a stanza must respect.
//!
//! Every routed stanza has an [`Authority`], and [`Authority::is_subject_to`] is the only list of
//! exemptions. Each boundary is enforced where all stanzas pass:
//!
//! | Boundary | Enforced in |
//! |---|---|
//! | `Reach` | `reach/screening.rs`, before the *sent* hooks and before the recipient's lookup |
//! | `BlockList` | The first of the *sent* and *received* hooks |
//! | `Spam`, `Filter` | The *sent* and *incoming* hooks |
//!
//! Content that a room, a PubSub node or a presence broadcast fans out passes no hooks. Its sender
//! asks [`Router::reaches`](crate::Router::reaches) and [`Session::denies`](crate::session::Session::denies)
//! for each recipient. `tests/integration/boundaries` tries every path against every boundary.

mod operator_changes;

use crate::hooks::{RoutedStanza, Sender};

/// The party on whose authority a stanza is routed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Authority {
    /// The user of a local account, through a client or the user API.
    User,
    /// Another server, or a component in its own name.
    Remote,
    /// A privileged component, in the name of an account or a domain (XEP-0356).
    Delegate,
    /// The server: a reply, a notice, or content that a service passes on.
    Server,
    /// An admin command. If its caller is limited to domains, the command has applied the reach
    /// levels of the other domains.
    Operator,
    /// An operator's correction of a stored message.
    Correction,
    /// The notice that an operator has removed a stored message.
    Removal,
}

/// A protection that can stop a stanza.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Boundary {
    /// The reach levels of domains and groups.
    Reach,
    /// The block lists and privacy lists of the sender and the recipient.
    BlockList,
    /// The operator's block lists, and the rules for strangers and new accounts.
    Spam,
    /// The checks of the message filter.
    Filter,
    /// The limits on what a user may do, which an operator may exceed in the user's name.
    UserRights,
}

impl Authority {
    /// Returns whether a boundary applies to the stanzas of this authority.
    #[inline]
    pub const fn is_subject_to(self, boundary: Boundary) -> bool {
        match self {
            Self::User | Self::Remote => true,
            // The operator has chosen to trust it, but the account's limits are not its to lift.
            Self::Delegate => matches!(boundary, Boundary::Reach | Boundary::BlockList),
            // The content was checked when its author sent it.
            Self::Server => matches!(
                boundary,
                Boundary::Reach | Boundary::BlockList | Boundary::UserRights
            ),
            // A backend must not be asked to approve its own message.
            Self::Operator => matches!(boundary, Boundary::BlockList),
            // A user who reports a message also blocks its author, and must still see it change.
            Self::Correction | Self::Removal => false,
        }
    }

    /// Returns the authority of a sender that claims no other.
    pub(crate) fn of(sender: &Sender) -> Authority {
        match sender {
            Sender::Session(_) => Authority::User,
            Sender::Server => Authority::Server,
            Sender::Operator(_) => Authority::Operator,
            Sender::Remote(_) => Authority::Remote,
        }
    }
}

impl RoutedStanza {
    /// Returns whether a boundary applies to this stanza.
    #[inline]
    pub fn is_subject_to(&self, boundary: Boundary) -> bool {
        self.authority.is_subject_to(boundary)
    }
}
