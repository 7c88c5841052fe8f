//! The binary encoding of outbox rows.
//!
//! ```text
//! content  version (1), then item after item
//! item     1   message   id - first, time, owners, each (account << 3 | role), 0; length, stanza
//!          2   account   change, time, length, address, 1 + length of the reason or 0, reason
//!          3   room      time, then address, kind and details, each with its length
//!          4   report    time, then address and details, each with its length
//! ```
//!
//! Numbers are LEB128. The role bits are 1 (queued), 2 (archived) and 4 (sent). An account number
//! is never 0.
//!
//! Room events and reports never share a row with other kinds.

use cluster::wire::{put_number, take_number};
use smallvec::SmallVec;
use xmpp_core::BareJid;

use super::{
    AccountChange, AccountEvent, OutboxEvent, OutboxRow, ReportEvent, RoomEvent, SavedMessage,
    WriteEvents,
};
use crate::{AccountNumber, MessageId, NewMessage, Owner, RemoteJidHash, Role};

const VERSION: u8 = 1;
const MESSAGE: u8 = 1;
const ACCOUNT: u8 = 2;
const ROOM: u8 = 3;
const REPORT: u8 = 4;

/// The size limit of a row, so that the reader can hold several in memory. One event may exceed it.
const ROW_BYTES: usize = 1 << 20;

const CHANGES: [AccountChange; 5] = [
    AccountChange::Created,
    AccountChange::PasswordChanged,
    AccountChange::Banned,
    AccountChange::Unbanned,
    AccountChange::Removed,
];

/// An encoder for the events of one commit.
#[derive(Debug, Default)]
pub struct Packer {
    done: Vec<PackedRow>,
    row: PackedRow,
}

/// An encoded row that is ready to be written.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct PackedRow {
    /// The number of events in the row.
    pub events: u32,
    /// The encoded events.
    pub content: Vec<u8>,
}

impl Packer {
    /// Adds a message whose id is `offset` greater than the commit's first id. A message without
    /// owners produces no event.
    pub fn message(&mut self, offset: u64, draft: &NewMessage) {
        if draft.owners.is_empty() {
            return;
        }
        let row = self.row_with_capacity(draft.stanza.len() + 40);
        row.push(MESSAGE);
        put_number(row, offset);
        put_number(row, draft.time);
        for owner in &draft.owners {
            let role = owner.role;
            let bits =
                u64::from(role.waits) | u64::from(role.archived) << 1 | u64::from(role.sent) << 2;
            put_number(row, owner.account.0 << 3 | bits);
        }
        row.push(0);
        write_bytes(&draft.stanza, row);
    }

    /// Adds an account event.
    pub fn account(&mut self, event: &AccountEvent) {
        let row = self.row_with_capacity(event.account.as_str().len() + 40);
        row.extend_from_slice(&[ACCOUNT, event.change as u8]);
        put_number(row, event.time);
        write_bytes(event.account.as_str().as_bytes(), row);
        match &event.reason {
            None => row.push(0),
            Some(reason) => {
                put_number(row, reason.len() as u64 + 1);
                row.extend_from_slice(reason.as_bytes());
            }
        }
    }

    /// Adds the events of a write.
    pub fn write(&mut self, events: &WriteEvents) {
        match events {
            WriteEvents::Account(event) => self.account(event),
            WriteEvents::Reports(events) => {
                self.end_row();
                events.iter().for_each(|event| self.report(event));
                self.end_row();
            }
            WriteEvents::Room(events) => {
                self.end_row();
                events.iter().for_each(|event| self.room(event));
                self.end_row();
            }
        }
    }

    /// Returns the encoded rows, or none if no event was added.
    pub fn finish(mut self) -> Vec<PackedRow> {
        self.end_row();
        self.done
    }

    fn room(&mut self, event: &RoomEvent) {
        let texts = [event.room.as_str(), &event.kind, &event.details];
        let row = self.row_with_capacity(texts.iter().map(|text| text.len()).sum::<usize>() + 20);
        row.push(ROOM);
        put_number(row, event.time);
        for text in texts {
            write_bytes(text.as_bytes(), row);
        }
    }

    fn report(&mut self, event: &ReportEvent) {
        let account = event.account.as_str();
        let row = self.row_with_capacity(account.len() + event.details.len() + 20);
        row.push(REPORT);
        put_number(row, event.time);
        write_bytes(account.as_bytes(), row);
        write_bytes(event.details.as_bytes(), row);
    }

    fn end_row(&mut self) {
        if self.row.events > 0 {
            self.done.push(std::mem::take(&mut self.row));
        }
    }

    fn row_with_capacity(&mut self, bytes: usize) -> &mut Vec<u8> {
        if self.row.content.len() + bytes > ROW_BYTES {
            self.end_row();
        }
        if self.row.events == 0 {
            self.row.content.push(VERSION);
        }
        self.row.events += 1;
        &mut self.row.content
    }
}

fn write_bytes(bytes: &[u8], out: &mut Vec<u8>) {
    put_number(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

impl OutboxRow {
    /// Decodes the events. Returns `None` if the content is corrupt or has an unknown version.
    pub fn items(&self) -> Option<Vec<OutboxEvent>> {
        let mut rest: &[u8] = &self.content;
        let mut items = Vec::new();
        let (VERSION, bytes) = take_byte(rest)? else {
            return None;
        };
        rest = bytes;
        while !rest.is_empty() {
            let (kind, bytes) = take_byte(rest)?;
            rest = bytes;
            items.push(match kind {
                MESSAGE => OutboxEvent::Message(self.message(&mut rest)?),
                ACCOUNT => OutboxEvent::Account(account(&mut rest)?),
                ROOM => OutboxEvent::Room(room(&mut rest)?),
                REPORT => OutboxEvent::Report(report(&mut rest)?),
                _ => return None,
            });
        }
        Some(items)
    }

    fn message(&self, rest: &mut &[u8]) -> Option<SavedMessage> {
        let id = MessageId(self.first.0.checked_add(take_number(rest)?)?);
        let time = take_number(rest)?;
        let mut owners = SmallVec::new();
        loop {
            let number = take_number(rest)?;
            if number == 0 {
                break;
            }
            let role = Role {
                waits: number & 1 != 0,
                archived: number & 2 != 0,
                sent: number & 4 != 0,
            };
            owners.push(Owner {
                account: AccountNumber(number >> 3),
                role,
                peer: RemoteJidHash::default(),
            });
        }
        let stanza = read_bytes(rest)?;
        let stanza = self.content.slice_ref(stanza);
        Some(SavedMessage {
            id,
            time,
            owners,
            stanza,
        })
    }
}

fn account(rest: &mut &[u8]) -> Option<AccountEvent> {
    let (change, bytes) = take_byte(rest)?;
    *rest = bytes;
    let change = *CHANGES.get(change as usize)?;
    let time = take_number(rest)?;
    let account = BareJid::parse(std::str::from_utf8(read_bytes(rest)?).ok()?).ok()?;
    let reason = match take_number(rest)? {
        0 => None,
        length => {
            let reason = take(rest, usize::try_from(length - 1).ok()?)?;
            Some(std::str::from_utf8(reason).ok()?.to_owned())
        }
    };
    Some(AccountEvent {
        change,
        account,
        time,
        reason,
    })
}

fn room(rest: &mut &[u8]) -> Option<RoomEvent> {
    let time = take_number(rest)?;
    let mut text = || std::str::from_utf8(read_bytes(rest)?).ok();
    Some(RoomEvent {
        time,
        room: BareJid::parse(text()?).ok()?,
        kind: text()?.to_owned(),
        details: text()?.to_owned(),
    })
}

fn report(rest: &mut &[u8]) -> Option<ReportEvent> {
    let time = take_number(rest)?;
    let mut text = || std::str::from_utf8(read_bytes(rest)?).ok();
    Some(ReportEvent {
        time,
        account: BareJid::parse(text()?).ok()?,
        details: text()?.to_owned(),
    })
}

fn take_byte(bytes: &[u8]) -> Option<(u8, &[u8])> {
    bytes.split_first().map(|(byte, rest)| (*byte, rest))
}

fn read_bytes<'b>(rest: &mut &'b [u8]) -> Option<&'b [u8]> {
    let length = usize::try_from(take_number(rest)?).ok()?;
    take(rest, length)
}

fn take<'b>(rest: &mut &'b [u8], length: usize) -> Option<&'b [u8]> {
    let (bytes, behind) = rest.split_at_checked(length)?;
    *rest = behind;
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::outbox::OutboxPosition;

    fn row(content: Vec<u8>) -> OutboxRow {
        OutboxRow {
            position: OutboxPosition(1),
            first: MessageId(100),
            content: Bytes::from(content),
        }
    }

    fn draft(owners: &[(u64, Role)], stanza: &str) -> NewMessage {
        let owners = owners.iter().map(|(number, role)| Owner {
            account: AccountNumber(*number),
            role: *role,
            peer: RemoteJidHash(0),
        });
        NewMessage {
            time: 1_700_000_000_123,
            owners: owners.collect(),
            stanza: Bytes::from(stanza.to_owned()),
        }
    }

    const SENT: Role = Role {
        waits: false,
        archived: true,
        sent: true,
    };

    fn event(change: AccountChange, reason: Option<&str>) -> AccountEvent {
        let account = BareJid::parse("romeo@example.com").expect("an address");
        AccountEvent {
            change,
            account,
            time: 7,
            reason: reason.map(str::to_owned),
        }
    }

    #[test]
    fn packed_events_round_trip() {
        let drafts = [
            draft(
                &[(1, SENT), (1 << 40, Role::QUEUED)],
                "<message><body>\u{1f600}</body></message>",
            ),
            draft(&[], "<message/>"),
            draft(&[(3, Role::default())], ""),
        ];
        let events =
            CHANGES.map(|change| event(change, (change == AccountChange::Banned).then_some("")));
        let mut packer = Packer::default();
        drafts
            .iter()
            .zip(0..)
            .for_each(|(draft, offset)| packer.message(offset, draft));
        events.iter().for_each(|event| packer.account(event));
        let [PackedRow { events: 7, content }] = &packer.finish()[..] else {
            panic!("one row")
        };
        let row = row(content.clone());
        let items = row.items().expect("whole");
        let OutboxEvent::Message(first) = &items[0] else {
            panic!("a message")
        };
        assert_eq!((first.id, first.time), (MessageId(100), drafts[0].time));
        assert_eq!(
            (&first.owners, &first.stanza),
            (&drafts[0].owners, &drafts[0].stanza)
        );
        let OutboxEvent::Message(third) = &items[1] else {
            panic!("a message")
        };
        assert_eq!((third.id, third.stanza.len()), (MessageId(102), 0));
        let accounts: Vec<OutboxEvent> = events.into_iter().map(OutboxEvent::Account).collect();
        assert_eq!(items[2..], accounts);
        for cut in 0..content.len() {
            // Truncation between two items yields complete items. It never panics or invents an
            // item.
            let found = self::row(content[..cut].to_vec()).items();
            assert!(
                found.is_none_or(|found| items.starts_with(&found)),
                "cut at {cut}"
            );
        }
    }

    #[test]
    fn room_events_have_rows_of_their_own() {
        let event = RoomEvent {
            room: BareJid::parse("a@b").expect("a JID"),
            time: 7,
            kind: "k".to_owned(),
            details: "{}".to_owned(),
        };
        let mut packer = Packer::default();
        packer.message(0, &draft(&[(1, SENT)], "<message/>"));
        packer.write(&WriteEvents::Room(vec![event.clone()]));
        packer.message(1, &draft(&[(1, SENT)], "<message/>"));
        let [_, PackedRow { events: 1, content }, _] = &packer.finish()[..] else {
            panic!("three rows")
        };
        assert_eq!(content, b"\x01\x03\x07\x03a@b\x01k\x02{}");
        let items = row(content.clone()).items();
        assert_eq!(items, Some(vec![OutboxEvent::Room(event)]));
    }

    #[test]
    fn reports_have_rows_of_their_own() {
        let event = ReportEvent {
            account: BareJid::parse("a@b").expect("a JID"),
            time: 7,
            details: "{}".to_owned(),
        };
        let mut packer = Packer::default();
        packer.message(0, &draft(&[(1, SENT)], "<message/>"));
        packer.write(&WriteEvents::Reports(vec![event.clone()]));
        packer.message(1, &draft(&[(1, SENT)], "<message/>"));
        let [_, PackedRow { events: 1, content }, _] = &packer.finish()[..] else {
            panic!("three rows")
        };
        assert_eq!(content, b"\x01\x04\x07\x03a@b\x02{}");
        let items = row(content.clone()).items();
        assert_eq!(items, Some(vec![OutboxEvent::Report(event)]));
    }

    #[test]
    fn a_large_commit_has_several_rows() {
        let body = "x".repeat(300_000);
        let mut packer = Packer::default();
        (0..10).for_each(|offset| packer.message(offset, &draft(&[(1, SENT)], &body)));
        let rows = packer.finish();
        assert_eq!(rows.len(), 4);
        let ids = rows
            .into_iter()
            .flat_map(|packed| row(packed.content).items().expect("whole"));
        let ids: Vec<u64> = ids
            .map(|item| match item {
                OutboxEvent::Message(message) => message.id.0,
                OutboxEvent::Account(_) | OutboxEvent::Room(_) | OutboxEvent::Report(_) => 0,
            })
            .collect();
        assert_eq!(ids, (100..110).collect::<Vec<_>>());
    }

    #[test]
    fn commit_without_events_has_no_row() {
        let mut packer = Packer::default();
        packer.message(0, &draft(&[], "<message/>"));
        assert!(packer.finish().is_empty());
        assert_eq!(row(vec![]).items(), None);
        assert_eq!(row(vec![2]).items(), None);
        assert_eq!(row(vec![1]).items(), Some(vec![]));
    }
}
