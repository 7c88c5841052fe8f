//! The ids of imported messages.
//!
//! ```text
//! slot (31 bits): milliseconds since 1970, divided by 4,096 | serial number (32 bits)
//! ```
//!
//! The serial number counts all imported messages, so ids cannot collide. The slot puts an id within
//! 4,096 ms of PostgreSQL's `milliseconds << 20`, and never decreases within an archive or a queue.

use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use meerkat_storage::archive::MAX_TIME_SKEW;

const SERIAL_BITS: u32 = 32;
const SLOT_MILLIS: Millis = 1 << (SERIAL_BITS - 20);
const LAST_SLOT: u64 = i64::MAX as u64 >> SERIAL_BITS;

/// The import border: the last id of the slot before the one in which the latest pass began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ImportBorder(pub MessageId);

impl ImportBorder {
    /// Returns the border of a pass that begins at `now`.
    pub fn at(now: Millis) -> ImportBorder {
        ImportBorder(MessageId((slot_at(now).max(1) << SERIAL_BITS) - 1))
    }

    /// Returns the first id of the slot of `time`, unless that is after the border.
    ///
    /// A query by time uses this instead of a binary search, which one message with a wrong time
    /// could mislead for all accounts.
    pub fn first_id_at(self, time: Millis) -> Option<MessageId> {
        Some(MessageId(slot_at(time) << SERIAL_BITS)).filter(|id| *id <= self.0)
    }

    /// Returns whether a time is so far after the border that it must be wrong.
    pub fn is_in_future(self, time: Millis) -> bool {
        time > end_of_slot(self.0) + MAX_TIME_SKEW / 2
    }

    /// Returns the id of a message that follows `previous`, which has a smaller serial number.
    pub fn next_id(self, previous: Option<MessageId>, time: Millis, serial: u32) -> MessageId {
        let slot = slot_at(time).min(slot_of(self.0));
        let slot = slot.max(previous.map_or(0, slot_of));
        MessageId(slot << SERIAL_BITS | u64::from(serial))
    }
}

/// Returns the last millisecond of an id's slot.
pub fn end_of_slot(id: MessageId) -> Millis {
    (slot_of(id) + 1) * SLOT_MILLIS - 1
}

fn slot_at(time: Millis) -> u64 {
    (time / SLOT_MILLIS).min(LAST_SLOT)
}

fn slot_of(id: MessageId) -> u64 {
    id.0 >> SERIAL_BITS
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Millis = 1_795_261_800_123;

    #[test]
    fn ids_increase_up_to_the_border_whatever_the_times() {
        let border = ImportBorder::at(NOW);
        let times = [0, 0, NOW / 2, 7, NOW / 2, NOW, Millis::MAX, 1];
        let mut previous = MessageId(0);
        for (time, serial) in times.into_iter().zip(u32::MAX - 7..=u32::MAX) {
            let id = border.next_id(Some(previous), time, serial);
            assert!(previous < id && id <= border.0, "{time}");
            previous = id;
        }
        assert!(border.0 < MessageId(NOW << 20));
    }

    #[test]
    fn id_is_within_one_slot_of_its_time() {
        for serial in [1, u32::MAX] {
            let id = ImportBorder::at(NOW).next_id(None, NOW / 2, serial);
            assert!((id.0 >> 20).abs_diff(NOW / 2) < SLOT_MILLIS);
        }
    }
}
