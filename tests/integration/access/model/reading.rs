//! The rules for who sees a message: in a session, in an archive, in the inbox and by push.

use std::collections::BTreeSet;
use std::fmt;

use super::Verdict::{self, Either, No, Yes};
use super::{Model, Serial};
use crate::access::cast::{Affiliation, Device, Name, Room};

/// The destination of a note.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    Chat(Name),
    Room(Room),
    /// The author's presence.
    Status,
}

/// A message or status with a unique text, and the rights at the time when it was written.
pub struct Note {
    /// `None` is the steward or the peddler.
    author: Option<Name>,
    /// For a note of the peddler, whether it had to be refused as spam.
    is_spam: Option<bool>,
    pub place: Place,
    /// The person who wrote it.
    writer: Option<Serial>,
    /// The room that accepted it.
    room: Option<Serial>,
    /// The people for whom the server could deliver or queue it.
    audience: BTreeSet<Serial>,
}

impl Note {
    /// Returns the conversation under which the reader's inbox lists the note.
    pub fn conversation(&self, reader: Name) -> Place {
        match self.author {
            Some(author) if self.place == Place::Chat(reader) => Place::Chat(author),
            _ => self.place,
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.author {
            Some(author) => write!(f, "from {author:?} to {:?}", self.place),
            None if self.is_spam.is_some() => write!(f, "from the peddler to {:?}", self.place),
            None => write!(f, "from the steward to {:?}", self.place),
        }
    }
}

impl Model {
    /// Returns the note that results if the author writes now, from `device` or a new session.
    pub fn write(&self, author: Option<Name>, device: Option<Device>, place: Place) -> Note {
        let may_write = |room| match (room, author) {
            (Room::Coven, Some(author)) => self.may_read(author, None, room) == Yes,
            (Room::Coven, None) => true,
            _ => device.is_some_and(|device| self.is_occupant(device, room)),
        };
        let mut note = Note {
            author,
            is_spam: None,
            place,
            writer: author.and_then(|author| self.person(author)),
            room: match place {
                Place::Room(room) if may_write(room) => self.room_serial(room),
                _ => None,
            },
            audience: BTreeSet::new(),
        };
        let readers = Device::all().filter(|device| self.delivery(&note, *device) != No);
        let audience = readers
            .filter_map(|device| self.person(device.name()))
            .collect();
        note.audience = audience;
        note
    }

    /// Returns the note that results if the peddler writes now. A listed sender reaches only those
    /// who know him.
    pub fn peddle(&self, to: Name) -> Note {
        let is_spam = self.is_peddler_listed && !self.accounts[&to].knows_peddler;
        let mut note = self.write(None, None, Place::Chat(to));
        note.is_spam = Some(is_spam);
        note.audience.retain(|_| !is_spam);
        note
    }

    /// Returns whether a device that is connected receives a note that was just written. A MUC room
    /// may ignore a block of an occupant's real JID, which would reveal who has a nick.
    pub fn delivery(&self, note: &Note, device: Device) -> Verdict {
        let name = device.name();
        let is_apart = note.author.is_some_and(|by| self.are_apart(by, name));
        match note.place {
            _ if note.is_spam == Some(true) => No,
            Place::Chat(to) => (to == name && self.exists(name) && !is_apart).into(),
            Place::Status if note.author == Some(name) => Yes,
            Place::Status if note.author.is_some_and(|by| self.share_group(name, by)) => {
                (!is_apart).into()
            }
            Place::Status => {
                let subscription = note
                    .author
                    .and_then(|by| self.subscriptions.get(&(name, by)));
                let valid = subscription.filter(|it| it.is_requested && !is_apart);
                valid.map_or(No, |subscription| subscription.approved)
            }
            Place::Room(_) if note.room.is_none() => No,
            Place::Room(Room::Coven) => self
                .may_read(name, None, Room::Coven)
                .min(self.unless_blocked(note, name, No)),
            Place::Room(room) => Verdict::from(self.is_occupant(device, room))
                .min(self.unless_blocked(note, name, Either)),
        }
    }

    /// Returns whether a note may arrive later: from a queue, or as a room's history.
    pub fn may_arrive_late(&self, note: &Note, name: Name, device: Option<Device>) -> bool {
        let is_history = match (note.place, device) {
            (Place::Room(room), Some(device)) => {
                self.is_occupant(device, room) && self.is_in_room(note, room)
            }
            _ => false,
        };
        is_history || self.was_for(note, name)
    }

    /// Returns whether a resumed session may get the note from its MUC Light room's archive. That
    /// includes a note which a block has hidden, once the block is lifted.
    pub fn may_catch_up(&self, note: &Note, name: Name) -> bool {
        self.may_read(name, None, Room::Coven) == Yes
            && self.in_room_archive(note, name, Room::Coven) == Yes
            && note.place == Place::Room(Room::Coven)
    }

    /// Returns whether a later block keeps the note from leaving the offline queue.
    pub fn is_withheld(&self, note: &Note, name: Name) -> bool {
        note.place == Place::Chat(name) && self.unless_blocked(note, name, No) == No
    }

    /// Returns whether the account's archive has the note, if its page reaches that far back.
    pub fn in_own_archive(&self, note: &Note, name: Name) -> Verdict {
        let is_own = note.writer == self.person(name);
        match note.place {
            Place::Chat(_) if is_own => Either.max((!note.audience.is_empty()).into()),
            _ if !self.was_for(note, name) => No,
            Place::Chat(_) => self.unless_blocked(note, name, Either),
            _ => Either,
        }
    }

    /// Returns whether a room's archive shows the note to a user who may read it.
    pub fn in_room_archive(&self, note: &Note, name: Name, room: Room) -> Verdict {
        let if_blocked = Either.min((room != Room::Coven).into());
        Verdict::from(self.is_in_room(note, room)).min(self.unless_blocked(note, name, if_blocked))
    }

    /// Returns whether the inbox shows the note, if it is the last of its conversation.
    pub fn in_inbox(&self, note: &Note, name: Name) -> Verdict {
        let verdict = match note.place {
            Place::Room(room) if !self.is_in_room(note, room) => No,
            // The inbox lists the rooms in which the account has an affiliation.
            Place::Room(room) => self
                .may_read(name, None, room)
                .min(Either.max((!self.manages(name, room)).into()))
                .min(Either.max((self.affiliation(name, room) > Affiliation::None).into())),
            _ => self.in_own_archive(note, name),
        };
        let if_blocked = Either.min(self.is_outsider(note, name).into());
        verdict.min(self.unless_blocked(note, name, if_blocked))
    }

    /// Returns whether a device with a valid push registration is notified of a new note.
    pub fn notification(&self, note: &Note, device: Device) -> Verdict {
        let name = device.name();
        let verdict = match note.place {
            _ if note.author == Some(name) => No,
            Place::Chat(_) => self.delivery(note, device),
            Place::Room(room) if self.is_in_room(note, room) => {
                self.may_read(name, Some(device), room)
            }
            _ => No,
        };
        // A reply cancels a notification, and only the steward and the peddler get none.
        let is_certain = note.author.is_none() && !self.is_connected(device);
        let is_occupant = matches!(note.place, Place::Room(room) if self.is_occupant(device, room));
        let if_blocked = Either.min((is_occupant || self.is_outsider(note, name)).into());
        verdict
            .min(self.unless_blocked(note, name, if_blocked))
            .min(Either.max(is_certain.into()))
    }

    fn unless_blocked(&self, note: &Note, reader: Name, otherwise: Verdict) -> Verdict {
        let is_blocked = note.author.is_some_and(|by| self.blocks(reader, by));
        if is_blocked { otherwise } else { Yes }
    }

    /// Returns whether the note is from a room in which the reader has no affiliation. A block must
    /// not tell that reader who wrote it.
    fn is_outsider(&self, note: &Note, reader: Name) -> bool {
        matches!(note.place, Place::Room(room) if self.affiliation(reader, room) == Affiliation::None)
    }

    fn was_for(&self, note: &Note, name: Name) -> bool {
        let person = self.person(name);
        person.is_some_and(|person| note.audience.contains(&person))
    }

    fn is_in_room(&self, note: &Note, room: Room) -> bool {
        note.room.is_some() && note.room == self.room_serial(room)
    }

    fn person(&self, name: Name) -> Option<Serial> {
        Some(self.accounts.get(&name)?.person)
    }

    fn room_serial(&self, room: Room) -> Option<Serial> {
        Some(self.rooms.get(&room)?.serial)
    }
}
