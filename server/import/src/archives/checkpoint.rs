//! The progress of one archive, which is stored atomically with its messages.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_sources::{ArchivePosition, Loss};
use meerkat_storage::import::ImportedMessage;
use serde::{Deserialize, Serialize};

/// The number of losses that are remembered with their reason and location.
const DETAILED_LOSSES: usize = 20;

#[derive(Default, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The last message that was taken from the source.
    pub position: Option<ArchivePosition>,
    /// True if the next pass must import the archive again.
    pub is_stale: bool,
    /// The number of stored messages.
    pub messages: u64,
    /// The earliest time of a stored message.
    pub oldest: Option<Millis>,
    /// The time of the last message that the inbox can show, by the hash of the peer's JID.
    pub conversations: BTreeMap<u64, Millis>,
    /// The losses before `position`. Later passes do not read those rows, but must report them.
    pub losses: RememberedLosses,
}

impl Checkpoint {
    /// Returns the number of the source's rows up to the position.
    pub fn rows(&self) -> u64 {
        self.position.as_ref().map_or(0, |position| position.rows)
    }

    pub fn count(&mut self, message: &ImportedMessage) {
        self.messages += 1;
        self.oldest = Some(self.oldest.unwrap_or(Millis::MAX).min(message.time));
    }

    pub fn note_conversation(&mut self, message: &ImportedMessage) {
        let latest = self.conversations.entry(message.owner.peer.0).or_default();
        *latest = message.time.max(*latest);
    }
}

/// A list of losses of bounded size, whose total count is exact.
#[derive(Default, Serialize, Deserialize)]
pub struct RememberedLosses(pub Vec<Loss>);

impl RememberedLosses {
    pub fn add(&mut self, loss: Loss) {
        match self.0.get_mut(DETAILED_LOSSES) {
            Some(rest) => {
                rest.count += loss.count;
                "further unusable rows of an archive; --dry-run lists them"
                    .clone_into(&mut rest.reason);
            }
            None => self.0.push(loss),
        }
    }
}
