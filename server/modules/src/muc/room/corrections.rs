//! The versions of a corrected message (XEP-0308), which a retraction removes together.
//!
//! A correction names the ID that the sender gave to the original or, with some clients, to the
//! previous correction. The archive has no index of these IDs, so the sender's messages before and
//! after the retracted one are read.

use std::collections::BTreeMap;

use ahash::HashSet;
use meerkat_services::conversation::reference::{CORRECTION, KEEP_UNREAD};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, RemoteJidHash};
use xmpp_core::{BareJid, Element, StanzaError, ns};

use super::{Actor, Room};
use crate::muc::authorship::account_number;
use crate::muc::log::{Mark, Message};
use crate::muc::store_unavailable;

/// Number of the sender's messages read per page.
const PAGE: usize = 200;
/// Maximum number of pages read in each direction. The room processes no other request meanwhile.
const PAGES: usize = 25;
/// A longer ID does not link messages, so that the search needs little memory and a tombstone
/// cannot carry text in an ID.
const ID_BYTES: usize = 256;
/// Maximum number of accounts whose corrections are known to need no check.
const MAX_SOLE_AUTHORS: usize = 1_024;

pub struct Version {
    /// The message without its content. It keeps the links to the other versions, so that a
    /// retraction that was interrupted can be repeated.
    pub emptied: Message,
    /// Whether the message is a tombstone, or a retraction without a fallback body.
    pub is_retraction: bool,
    /// The IDs by which a correction may refer to this message.
    ids: Vec<String>,
    replaces: Option<String>,
}

/// Messages of one sender, in the room's order.
type Candidates = BTreeMap<Mark, Version>;

impl Room {
    /// Rejects a correction of a message that a deleted account with the sender's name has written.
    /// Clients that see real JIDs could not tell the two accounts apart.
    pub(super) async fn check_correction(
        &mut self,
        actor: &Actor,
        replace: &Element,
    ) -> Result<(), StanzaError> {
        let sender = actor.jid.bare();
        let number = account_number(&sender, &self.router).await;
        let number = number.map_err(store_unavailable)?;
        // An account that is older than the room has had its name for the room's whole life.
        let Some((number, id)) = number
            .filter(|number| *number > self.number() && !self.sole_authors.contains(number))
            .zip(replace.attribute("id"))
        else {
            return Ok(());
        };
        let authorship = self.authorship(&sender).await?;
        let has_predecessor = self
            .messages_in_memory(&sender)
            .any(|message| !authorship.covers(message));
        let archived = authorship.has_predecessor_in(self.number(), &sender, &self.router);
        if !has_predecessor && !archived.await.map_err(store_unavailable)? {
            if self.sole_authors.len() >= MAX_SOLE_AUTHORS {
                self.sole_authors.clear();
            }
            self.sole_authors.insert(number);
            return Ok(());
        }
        match self.find_own(&sender, id).await? {
            Some(original) => self.check_author(actor, &original, "correct").await,
            None => Ok(()),
        }
    }

    /// Returns the message, its original and all corrections by the same account, oldest first.
    pub(super) async fn versions_of(&self, message: Message) -> Result<Vec<Version>, StanzaError> {
        let mark = message.mark;
        let sender = message.sender.bare();
        let occupant = (!message.has_real_sender()).then(|| message.sender.clone());
        let authorship = self.authorship(&sender).await?;
        let is_current = authorship.covers(&message);
        let mut candidates = self.candidates_in_memory(&sender);
        candidates.insert(mark, Version::of(message));
        let sender_filter = ArchiveFilter {
            with: Some(RemoteJidHash::of(&sender)),
            ..ArchiveFilter::default()
        };
        let mut earlier = ArchiveFilter {
            before: Some(MessageId(mark.saved.0 + 1)),
            ..sender_filter.clone()
        };
        for _ in 0..PAGES {
            if oldest_version(&candidates, mark).1
                || !self
                    .read_candidates(&mut earlier, PageEnd::Newest, &mut candidates)
                    .await?
            {
                break;
            }
        }
        let mut later = ArchiveFilter {
            after: Some(mark.saved),
            ..sender_filter
        };
        for _ in 0..PAGES {
            if self.log.newest().saved <= mark.saved
                || !self
                    .read_candidates(&mut later, PageEnd::Oldest, &mut candidates)
                    .await?
            {
                break;
            }
        }
        candidates.retain(|position, version| {
            *position == mark || authorship.covers(&version.emptied) == is_current
        });
        // All unknown senders have the room's bare JID, so only the nick distinguishes them.
        if let Some(occupant) = occupant {
            candidates.retain(|_, version| version.emptied.sender == occupant);
        }
        Ok(linked_versions(candidates, mark))
    }

    /// Returns the account's latest message with this ID, origin ID or stanza ID, without its
    /// content.
    pub(super) async fn find_own(
        &self,
        sender: &BareJid,
        id: &str,
    ) -> Result<Option<Message>, StanzaError> {
        let mut candidates = self.candidates_in_memory(sender);
        let is_named = |version: &Version| version.ids.iter().any(|own| own == id);
        let mut filter = ArchiveFilter {
            with: Some(RemoteJidHash::of(sender)),
            ..ArchiveFilter::default()
        };
        for _ in 0..PAGES {
            if candidates.values().any(is_named)
                || !self
                    .read_candidates(&mut filter, PageEnd::Newest, &mut candidates)
                    .await?
            {
                break;
            }
        }
        let found = candidates.into_values().rfind(is_named);
        Ok(found
            .filter(|found| !found.is_retraction)
            .map(|found| found.emptied))
    }

    fn candidates_in_memory(&self, sender: &BareJid) -> Candidates {
        self.messages_in_memory(sender)
            .map(|message| (message.mark, Version::of(message.clone())))
            .collect()
    }

    fn messages_in_memory(&self, sender: &BareJid) -> impl Iterator<Item = &Message> {
        let logs = self.history.iter().chain([&self.log]);
        logs.flat_map(|log| &log.messages)
            .map(|message| &**message)
            .filter(|message| message.sender.bare_str() == sender.as_str())
    }

    /// Reads one page and moves the filter past it. Returns whether there may be more.
    async fn read_candidates(
        &self,
        filter: &mut ArchiveFilter,
        end: PageEnd,
        candidates: &mut Candidates,
    ) -> Result<bool, StanzaError> {
        let page = self
            .router
            .store()
            .archived(self.number(), filter, end, PAGE)
            .await
            .map_err(store_unavailable)?;
        match end {
            PageEnd::Newest => filter.before = page.first().map(|saved| saved.id),
            PageEnd::Oldest => filter.after = page.last().map(|saved| saved.id),
        }
        let messages = page
            .iter()
            .filter_map(|saved| Message::read(saved, self.number(), &self.router));
        candidates.extend(messages.map(|message| (message.mark, Version::of(message))));
        Ok(page.len() == PAGE)
    }
}

impl Version {
    fn of(mut message: Message) -> Version {
        let payload = &mut message.stanza.payload;
        let is_retraction = payload.has_ns(ns::RETRACTION) && !payload.has("body", ns::CLIENT);
        let usable = |id: Option<&str>| id.filter(|id| id.len() <= ID_BYTES).map(str::to_owned);
        let id_in =
            |name, namespace| usable(payload.attribute_of(name, namespace, "id").as_deref());
        let origin = id_in("origin-id", ns::STANZA_ID);
        let replaces = id_in("replace", CORRECTION);
        let ids = [
            usable(message.stanza.id.as_deref()),
            origin.clone(),
            id_in("stanza-id", ns::STANZA_ID),
        ];
        let keeps_unread = payload.has("keep-unread", KEEP_UNREAD);
        payload.retain(|child| child.ns == ns::OCCUPANT_ID);
        if keeps_unread {
            payload.push(&Element::new("keep-unread", KEEP_UNREAD));
        }
        for (name, namespace, id) in [
            ("origin-id", ns::STANZA_ID, &origin),
            ("replace", CORRECTION, &replaces),
        ] {
            if let Some(id) = id {
                payload.push(&Element::new(name, namespace).attr("id", id));
            }
        }
        Version {
            emptied: message,
            is_retraction,
            ids: ids.into_iter().flatten().collect(),
            replaces,
        }
    }
}

/// Follows the corrections back from a message. Returns the oldest version found, and whether that
/// is the original.
fn oldest_version(candidates: &Candidates, mark: Mark) -> (Mark, bool) {
    let mut oldest = mark;
    let mut wanted = candidates.get(&mark).and_then(|own| own.replaces.as_ref());
    for (earlier, version) in candidates.range(..mark).rev() {
        let Some(id) = wanted else { break };
        if version.ids.contains(id) {
            oldest = *earlier;
            wanted = version.replaces.as_ref();
        } else if version.replaces.as_ref() == Some(id) {
            oldest = *earlier;
        }
    }
    (oldest, wanted.is_none())
}

/// Returns the versions linked to the message at `mark`. Some clients restart their IDs at 1 in
/// every session, so a correction belongs to the latest message with the ID that it names.
fn linked_versions(mut candidates: Candidates, mark: Mark) -> Vec<Version> {
    let (oldest, _) = oldest_version(&candidates, mark);
    let mut versions = Vec::new();
    let mut ids = HashSet::<String>::default();
    for (position, version) in candidates.split_off(&oldest) {
        if position == oldest
            || position == mark
            || version.replaces.as_ref().is_some_and(|id| ids.contains(id))
        {
            ids.extend(version.ids.iter().chain(&version.replaces).cloned());
            versions.push(version);
        } else {
            version.ids.iter().for_each(|id| _ = ids.remove(id));
        }
    }
    versions
}
