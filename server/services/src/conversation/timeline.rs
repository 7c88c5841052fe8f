//! Derives messages and read positions from entries. This is the only place that decides which
//! message a correction, a retraction, a reaction or a marker refers to.
//!
//! * A reference names a stanza ID, or an ID that the sender chose for any version of the message.
//!   Some clients restart their IDs in every session, so the latest message with that ID is meant.
//! * Only the author corrects or retracts a message. A moderator leaves a tombstone instead.
//! * A removed message stays removed, even if a correction follows.
//! * A correction whose original has expired is an *orphan*. Clients show it as a message.
//! * A reaction replaces its author's previous reaction to that message (XEP-0444 section 3).
//! * A read position only moves forward.

use ahash::HashMap;
use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use smallvec::SmallVec;

use super::entry::{Author, Entry, EntryKind};
use super::reference::Reference;

/// A conversation, or a part of one, as people see it.
#[derive(Default)]
pub struct Timeline<'a> {
    /// The messages, oldest first.
    pub messages: Vec<Message<'a>>,
    /// The corrections whose originals may precede the entries.
    pub unresolved: Vec<&'a Entry>,
    /// The latest use of each ID by each author, oldest first.
    names: HashMap<&'a str, SmallVec<Name<'a>, 1>>,
    former_ids: HashMap<&'a str, MessageId>,
    /// The index in `messages` for each version.
    versions: HashMap<MessageId, usize>,
    /// The index in `Message::reactions`, by message and author.
    reactions: HashMap<(usize, &'a str), usize>,
    readings: HashMap<&'a str, Reading>,
}

/// A message with everything that has changed it.
pub struct Message<'a> {
    /// The first version. It is a correction if the message is an orphan.
    pub original: &'a Entry,
    /// The later versions, oldest first.
    pub corrections: Vec<&'a Entry>,
    /// The latest reaction of each author.
    pub reactions: Vec<&'a Entry>,
    /// Whether the message was retracted or moderated.
    pub is_removed: bool,
}

/// How far one participant has read.
#[derive(Debug, Clone, Copy, Default)]
pub struct Reading {
    /// The participant has read up to this position.
    pub read_to: MessageId,
    /// The time at which the participant last sent a message, a marker or a reaction.
    pub seen: Millis,
}

/// One use of an ID by a sender.
struct Name<'a> {
    author: &'a Author,
    /// `None` for the fallback body of a reference, which an older client shows and marks.
    message: Option<usize>,
    position: MessageId,
}

impl<'a> Timeline<'a> {
    /// Applies `entries`, which are in archive order. `is_orphan` returns whether a correction is known
    /// to have no original before them. `decode` decodes the archive's stanza IDs.
    pub fn of(
        entries: impl IntoIterator<Item = &'a Entry>,
        is_orphan: impl Fn(&Entry) -> bool,
        decode: impl Fn(&str) -> Option<MessageId>,
    ) -> Timeline<'a> {
        let mut timeline = Timeline::default();
        for entry in entries {
            let message = match &entry.kind {
                EntryKind::Message | EntryKind::Tombstone => Some(timeline.add(entry)),
                EntryKind::Reference(reference) => {
                    let id = reference.target();
                    let position = decode(id).or_else(|| timeline.former_ids.get(id).copied());
                    timeline.apply(entry, reference, position, &is_orphan)
                }
            };
            if let Some(message) = message {
                timeline.versions.insert(entry.id, message);
            }
            if let Some(former) = &entry.former_id {
                timeline.former_ids.insert(former, entry.id);
            }
            if message.is_some() || entry.has_content {
                for id in &entry.sender_ids {
                    timeline.name(id, entry, message);
                }
            }
        }
        timeline
    }

    /// Returns the message that has a version at this position.
    pub fn message_at(&self, version: MessageId) -> Option<&Message<'a>> {
        self.messages.get(*self.versions.get(&version)?)
    }

    /// Returns the latest message that an author gave this ID.
    pub fn message_named(&self, author: &Author, id: &str) -> Option<&Message<'a>> {
        self.messages.get(self.own_message(author, id, None)?)
    }

    /// Returns how far the participant with this bare JID has read.
    pub fn reading(&self, reader: &str) -> Reading {
        self.readings.get(reader).copied().unwrap_or_default()
    }

    /// Applies a reference. `position` is its target, if it names a stanza ID. Returns the message of
    /// which the entry is a version.
    fn apply(
        &mut self,
        entry: &'a Entry,
        reference: &'a Reference,
        position: Option<MessageId>,
        is_orphan: impl Fn(&Entry) -> bool,
    ) -> Option<usize> {
        match reference {
            Reference::Correction(id) => {
                if let Some(index) = self.own_message(&entry.author, id, position) {
                    self.messages[index].corrections.push(entry);
                    return Some(index);
                }
                if self.any_message(id, position).is_some() {
                    return None;
                }
                if !is_orphan(entry) {
                    self.unresolved.push(entry);
                    return None;
                }
                // Later references still name the original.
                let index = self.add(entry);
                self.name(id, entry, Some(index));
                return Some(index);
            }
            Reference::Retraction(id) => {
                if let Some(index) = self.own_message(&entry.author, id, position) {
                    self.messages[index].is_removed = true;
                }
            }
            Reference::Reaction(id) => {
                if let Some(index) = self.any_message(id, position) {
                    self.react(index, entry);
                }
                // Its author has seen the message.
                self.mark(entry, id, position);
            }
            Reference::Displayed(id) => self.mark(entry, id, position),
        }
        None
    }

    /// Appends a message, and returns its index.
    fn add(&mut self, entry: &'a Entry) -> usize {
        // XEP-0430 section 4: sending a message marks all earlier ones as read.
        if !entry.keeps_unread {
            self.read(entry, entry.id);
        }
        self.messages.push(Message {
            original: entry,
            corrections: Vec::new(),
            reactions: Vec::new(),
            is_removed: !entry.has_content,
        });
        self.messages.len() - 1
    }

    fn react(&mut self, index: usize, reaction: &'a Entry) {
        let reactions = &mut self.messages[index].reactions;
        let key = (index, reaction.author.bare_str());
        let slot = *self.reactions.entry(key).or_insert(reactions.len());
        match reactions.get_mut(slot) {
            Some(previous) => *previous = reaction,
            None => reactions.push(reaction),
        }
    }

    /// Clients send markers only for received stanzas.
    fn mark(&mut self, marker: &'a Entry, id: &str, position: Option<MessageId>) {
        let received = || {
            let mut names = self.names.get(id)?.iter();
            Some(
                names
                    .rfind(|it| !it.author.is_same(&marker.author))?
                    .position,
            )
        };
        let position = position.or_else(received).unwrap_or_default();
        self.read(marker, position.min(marker.id));
    }

    fn read(&mut self, entry: &'a Entry, position: MessageId) {
        let reading = self.readings.entry(entry.author.bare_str()).or_default();
        reading.read_to = reading.read_to.max(position);
        reading.seen = entry.time;
    }

    fn name(&mut self, id: &'a str, entry: &'a Entry, message: Option<usize>) {
        let position = message.map_or(entry.id, |index| self.messages[index].original.id);
        let names = self.names.entry(id).or_default();
        names.retain(|old| {
            !old.author.is_same(&entry.author) || (message.is_none() && old.message.is_some())
        });
        names.push(Name {
            author: &entry.author,
            message,
            position,
        });
    }

    fn own_message(&self, author: &Author, id: &str, position: Option<MessageId>) -> Option<usize> {
        if let Some(position) = position {
            let index = *self.versions.get(&position)?;
            return (self.messages[index].original.author.is_same(author)).then_some(index);
        }
        let names = self.names.get(id)?.iter().rev();
        let mut own = names.filter(|name| name.author.is_same(author));
        own.find_map(|name| name.message)
    }

    fn any_message(&self, id: &str, position: Option<MessageId>) -> Option<usize> {
        match position {
            Some(position) => self.versions.get(&position).copied(),
            None => self.names.get(id)?.iter().rev().find_map(|it| it.message),
        }
    }
}

impl<'a> Message<'a> {
    /// Returns the original and its corrections.
    pub fn versions(&self) -> impl Iterator<Item = &'a Entry> {
        std::iter::once(self.original).chain(self.corrections.iter().copied())
    }

    /// Returns the correction that people see instead of the original.
    pub fn shown_correction(&self) -> Option<&'a Entry> {
        self.corrections
            .last()
            .copied()
            .filter(|_| !self.is_removed)
    }
}

#[cfg(test)]
mod tests {
    use xmpp_core::{BareJid, Stanza};

    use super::*;
    use crate::conversation::is_only_confirmation;

    const BODY: &str = "<body>text</body>";

    fn replace(id: &str) -> String {
        format!("{BODY}<replace xmlns='urn:xmpp:message-correct:0' id='{id}'/>")
    }

    fn displayed(id: &str) -> String {
        format!("<displayed xmlns='urn:xmpp:chat-markers:0' id='{id}'/>")
    }

    /// Each stanza is an author, an `id` and the children. Positions start at 1.
    fn entries(stanzas: &[(&str, &str, &str)]) -> Vec<Entry> {
        let entry = |(position, (author, id, children)): (u64, &(&str, &str, &str))| {
            let xml = format!("<message id='{id}'>{children}</message>");
            let stanza = Stanza::read_trusted(xml.as_bytes()).unwrap();
            let author = Author::account(&BareJid::parse(author).unwrap());
            Entry::of(MessageId(position), position, &stanza, author).unwrap()
        };
        (1..).zip(stanzas).map(entry).collect()
    }

    fn versions(timeline: &Timeline) -> Vec<Vec<u64>> {
        let positions = |message: &Message| message.versions().map(|it| it.id.0).collect();
        timeline.messages.iter().map(positions).collect()
    }

    #[test]
    fn correction_belongs_to_its_authors_latest_message_with_that_id() {
        let entries = entries(&[
            ("a@x", "1", BODY),
            ("a@x", "2", &replace("1")),
            ("a@x", "1", BODY),
            ("b@x", "1", BODY),
            ("a@x", "3", &replace("1")),
            ("a@x", "4", &replace("2")),
            ("b@x", "5", &replace("2")),
        ]);
        let timeline = Timeline::of(&entries, |_| true, |_| None);
        assert_eq!(versions(&timeline), [vec![1, 2, 6], vec![3, 5], vec![4]]);
    }

    #[test]
    fn correction_does_not_restore_a_removed_message() {
        let retract = "<retract xmlns='urn:xmpp:message-retract:1' id='1'/>";
        let entries = entries(&[
            ("a@x", "1", BODY),
            ("a@x", "2", retract),
            ("a@x", "3", &replace("1")),
        ]);
        let timeline = Timeline::of(&entries, |_| true, |_| None);
        assert!(timeline.messages[0].is_removed);
        assert!(timeline.messages[0].shown_correction().is_none());
    }

    #[test]
    fn read_position_only_moves_forward() {
        let entries = entries(&[
            ("a@x", "1", BODY),
            ("a@x", "2", BODY),
            ("b@x", "m", &displayed("2")),
            ("b@x", "n", &displayed("1")),
            ("b@x", "o", &displayed("unknown")),
        ]);
        let timeline = Timeline::of(&entries, |_| true, |_| None);
        assert_eq!(timeline.reading("b@x").read_to, MessageId(2));
    }

    #[test]
    fn key_transport_is_not_a_message() {
        let xml = "<message><encrypted xmlns='urn:xmpp:omemo:2'><header/></encrypted>\
            <encryption xmlns='urn:xmpp:eme:0' namespace='urn:xmpp:omemo:2'/></message>";
        assert_eq!(
            EntryKind::of(&Stanza::read_trusted(xml.as_bytes()).unwrap()),
            None
        );
    }

    #[test]
    fn marker_with_content_is_more_than_a_confirmation() {
        let marker = displayed("1");
        assert!(is_only_confirmation(marker.as_bytes()));
        for content in [
            BODY,
            "<encryption xmlns='urn:xmpp:eme:0'/>",
            "<encrypted xmlns='urn:xmpp:omemo:2'><payload/></encrypted>",
            "<openpgp xmlns='urn:xmpp:openpgp:0'/>",
            "<x xmlns='jabber:x:oob'/>",
            "<file-sharing xmlns='urn:xmpp:sfs:0'/>",
            "<json xmlns='urn:xmpp:json:0'/>",
            "<payload xmlns='urn:xmpp:json-msg:0'/>",
        ] {
            let children = [&marker, content].concat();
            assert_eq!(
                entries(&[("a@x", "1", &children)])[0].kind,
                EntryKind::Message
            );
            assert!(!is_only_confirmation(children.as_bytes()), "{content}");
        }
    }
}
