//! The outbox, in memory.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;

use super::MemoryStore;
use super::state::State;
use crate::outbox::{PackedRow, Packer, WriteEvents};
use crate::*;

#[derive(Default)]
pub struct Rows {
    rows: BTreeMap<OutboxPosition, Row>,
    last: u64,
}

struct Row {
    first: MessageId,
    written: Millis,
    packed: PackedRow,
}

impl Rows {
    /// Appends the packed events. Returns the numbers of rows and bytes added.
    pub fn put(&mut self, first: MessageId, packer: Packer, written: Millis) -> (u64, u64) {
        let mut rows = 0;
        let mut bytes = 0;
        for packed in packer.finish() {
            self.last += 1;
            rows += 1;
            bytes += packed.content.len() as u64;
            self.rows.insert(
                OutboxPosition(self.last),
                Row {
                    first,
                    written,
                    packed,
                },
            );
        }
        (rows, bytes)
    }

    pub fn confirm(&mut self, places: &[OutboxPosition]) -> OutboxDeletion {
        let mut deleted = OutboxDeletion::default();
        for row in places.iter().filter_map(|place| self.rows.remove(place)) {
            deleted.rows += 1;
            deleted.events += u64::from(row.packed.events);
            deleted.bytes += row.packed.content.len() as u64;
        }
        deleted
    }

    pub fn discard(&mut self, bytes: u64, before: Millis, limit: u32) -> OutboxDeletion {
        let mut gone = 0;
        let mut old = Vec::new();
        for (place, row) in self.rows.iter().take(limit as usize) {
            if gone < bytes || row.written < before {
                old.push(*place);
            }
            gone += row.packed.content.len() as u64;
        }
        self.confirm(&old)
    }
}

impl State {
    /// Saves messages and writes their events to the outbox.
    pub fn save_with_events(
        &mut self,
        drafts: Vec<NewMessage>,
        now: Millis,
    ) -> (Vec<MessageId>, (u64, u64)) {
        let mut packer = Packer::default();
        drafts
            .iter()
            .zip(0..)
            .for_each(|(draft, offset)| packer.message(offset, draft));
        let ids: Vec<MessageId> = drafts.into_iter().map(|draft| self.save(draft)).collect();
        let first = ids.first().copied().unwrap_or_default();
        let put = self.outbox.put(first, packer, now);
        (ids, put)
    }

    pub fn put_events(&mut self, events: &WriteEvents, now: Millis) -> (u64, u64) {
        let mut packer = Packer::default();
        packer.write(events);
        self.outbox.put(MessageId(0), packer, now)
    }
}

impl Outbox for MemoryStore {
    fn outbox<'a>(
        &'a self,
        after: OutboxPosition,
        bytes: u64,
        rows: u32,
    ) -> StoreFut<'a, Vec<OutboxRow>> {
        self.read(move |state| {
            let mut together = 0;
            let behind = state.outbox.rows.range(OutboxPosition(after.0 + 1)..);
            let oldest = behind.take(rows as usize).take_while(|(_, row)| {
                let fits = together < bytes;
                together += row.packed.content.len() as u64;
                fits
            });
            let row = |(place, row): (&OutboxPosition, &Row)| OutboxRow {
                position: *place,
                first: row.first,
                content: row.packed.content.clone().into(),
            };
            Ok(oldest.map(row).collect())
        })
    }

    fn outbox_size<'a>(&'a self) -> StoreFut<'a, OutboxSize> {
        self.outbox_size_after(OutboxPosition(0))
    }

    fn outbox_size_after<'a>(&'a self, after: OutboxPosition) -> StoreFut<'a, OutboxSize> {
        self.read(move |state| {
            let later = state.outbox.rows.range(OutboxPosition(after.0 + 1)..);
            let rows = later.map(|(_, row)| row);
            let sizes = rows.clone().map(|row| row.packed.content.len() as u64);
            Ok(OutboxSize {
                rows: rows.clone().count() as u64,
                bytes: sizes.sum(),
                oldest: rows.map(|row| row.written).min(),
            })
        })
    }

    fn outbox_positions<'a>(
        &'a self,
        up_to: OutboxPosition,
        limit: u32,
    ) -> StoreFut<'a, Vec<OutboxPosition>> {
        self.read(move |state| {
            let rows = state.outbox.rows.range(..=up_to).take(limit as usize);
            Ok(rows.map(|(position, _)| *position).collect())
        })
    }

    fn outbox_end<'a>(&'a self) -> StoreFut<'a, OutboxPosition> {
        self.read(|state| {
            let last = state.outbox.rows.last_key_value();
            Ok(last.map_or(OutboxPosition(0), |(position, _)| *position))
        })
    }
}
