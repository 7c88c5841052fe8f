//! The temporary errors that an outage causes, as opposed to a limit.

use xmpp_core::StanzaError;

use super::temporary_error;

#[derive(Clone, Copy)]
pub enum Outage {
    Store,
    Quorum,
    /// The room's owner node does not respond.
    Room,
    /// The node of a joining session does not respond.
    Replica,
}

impl Outage {
    pub fn error(self) -> StanzaError {
        temporary_error(match self {
            Outage::Store => "the server's database is temporarily unavailable",
            Outage::Quorum => "this node has lost contact with the cluster",
            Outage::Room => "the room is temporarily unreachable",
            Outage::Replica => "the session's node did not respond",
        })
    }

    /// Returns whether an outage has caused the error, which may come from another node.
    pub fn has_caused(error: &StanzaError) -> bool {
        let all = [Outage::Store, Outage::Quorum, Outage::Room, Outage::Replica];
        all.iter().any(|outage| outage.error().text == error.text)
    }
}
