//! The versions of a corrected message (XEP-0308), which a retraction removes together. They are among
//! the stanzas that `muc/related.rs` has found, those archived since, and those in memory.

use std::collections::BTreeMap;

use meerkat_router::StanzaIds;
use meerkat_router::removal::tombstone;
use meerkat_services::conversation::reference::{KEEP_UNREAD, MAX_KEPT_ID_BYTES};
use meerkat_services::conversation::{
    Author, Entry, EntryKind, ScanBudget, Timeline, removed_error,
};
use meerkat_storage::StoreError;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use xmpp_core::{BareJid, Element, StanzaError, ns};

use super::{Actor, Room};
use crate::muc::authorship::account_number;
use crate::muc::log::{Mark, Message};
use crate::muc::related::{RelatedStanzas, archive_of, may_correct_removed};
use crate::muc::store_unavailable;
use crate::muc::wire::{Action, Request};

/// Maximum number of accounts whose corrections are known to need no check.
const MAX_SOLE_AUTHORS: usize = 1_024;

pub struct Version {
    /// The message without its content. It keeps the links to the other versions, so that a
    /// retraction that was interrupted can be repeated.
    pub emptied: Message,
    /// Whether the message is a tombstone, or a retraction without a fallback body.
    pub is_retraction: bool,
    entry: Entry,
}

/// Messages of one sender, in the room's order.
type Candidates = BTreeMap<Mark, Version>;

impl Room {
    /// Rejects a correction of a removed message, or of another account's.
    pub(super) async fn check_correction(
        &mut self,
        actor: &Actor,
        replace: &Element,
        request: &Request,
    ) -> Result<(), StanzaError> {
        if let (Action::Stanza(stanza), Some(id)) = (&request.action, replace.attribute("id"))
            && may_correct_removed(stanza, &self.jid, &self.router)
        {
            let related = RelatedStanzas::of(stanza).unwrap_or_else(RelatedStanzas::none);
            let original = self.find_own(&actor.jid.bare(), id, &related).await?;
            if original.is_some_and(|original| original.is_retraction) {
                return Err(removed_error());
            }
        }
        self.check_former_author(actor, replace).await
    }

    /// Rejects a correction of a message that a deleted account with the sender's name has written.
    /// Clients that see real JIDs could not tell the two accounts apart.
    async fn check_former_author(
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
        let related = self.search_recent(id, Some(&sender)).await?;
        match self.find_own(&sender, id, &related).await? {
            Some(original) => self.check_author(actor, &original.emptied, "correct").await,
            None => Ok(()),
        }
    }

    /// Searches in the room's own task, for a request that has no result of a search.
    pub(super) async fn search_recent(
        &self,
        id: &str,
        author: Option<&BareJid>,
    ) -> Result<RelatedStanzas, StanzaError> {
        let archive = archive_of(&self.jid, self.number(), &self.router);
        let found = RelatedStanzas::find(archive, id, author, ScanBudget::recent()).await;
        found.map_err(store_unavailable)
    }

    /// Returns the message, its original and all corrections by the same account, oldest first.
    pub(super) async fn versions_of(
        &self,
        message: Message,
        related: &RelatedStanzas,
    ) -> Result<Vec<Version>, StanzaError> {
        let (mark, sender) = (message.mark, message.sender.bare());
        let authorship = self.authorship(&sender).await?;
        let is_current = authorship.covers(&message);
        let candidates = self.candidates(&sender, related).await;
        let mut candidates = candidates.map_err(store_unavailable)?;
        candidates.retain(|_, version| authorship.covers(&version.emptied) == is_current);
        candidates.insert(mark, self.version_of(message));
        let timeline = self.timeline(&candidates);
        let found = timeline.message_at(mark.id());
        let versions = found.iter().flat_map(|message| message.versions());
        let mut ids: Vec<_> = versions.map(|entry| entry.id).chain([mark.id()]).collect();
        ids.sort_unstable();
        drop(timeline);
        candidates.retain(|mark, _| ids.binary_search(&mark.id()).is_ok());
        Ok(candidates.into_values().collect())
    }

    /// Returns the original of the account's latest message with this ID or origin ID, without its
    /// content.
    pub(super) async fn find_own(
        &self,
        sender: &BareJid,
        id: &str,
        related: &RelatedStanzas,
    ) -> Result<Option<Version>, StanzaError> {
        let candidates = self.candidates(sender, related).await;
        let candidates = candidates.map_err(store_unavailable)?;
        let author = Author::account(sender);
        let original = {
            let timeline = self.timeline(&candidates);
            let by_stanza_id = || {
                let mut all = candidates.values().map(|version| &version.entry);
                timeline.message_at(all.find(|it| it.former_id.as_deref() == Some(id))?.id)
            };
            let found = timeline.message_named(&author, id).or_else(by_stanza_id);
            found.map(|message| message.original.id)
        };
        let mut versions = candidates.into_values();
        Ok(versions.find(|it| Some(it.entry.id) == original))
    }

    async fn candidates(
        &self,
        sender: &BareJid,
        related: &RelatedStanzas,
    ) -> Result<Candidates, StoreError> {
        let mut candidates = Candidates::new();
        let mut add = |message: Option<Message>| {
            let own = message.filter(|it| it.sender.bare_str() == sender.as_str());
            candidates.extend(own.map(|message| (message.mark, self.version_of(message))));
        };
        let (number, router) = (self.number(), &self.router);
        let archive = archive_of(&self.jid, number, router).with(sender);
        for positions in related.positions.chunks(ArchiveFilter::MAX_IDS) {
            for saved in archive.read(positions).await? {
                add(Message::read(&saved, number, router));
            }
        }
        // The log has every message after its floor.
        if related.through < self.log.floor.saved {
            let filter = ArchiveFilter {
                after: Some(related.through),
                ..ArchiveFilter::default()
            };
            let mut scan = archive.scan(filter, PageEnd::Newest);
            let mut budget = ScanBudget::recent();
            while let Some(saved) = scan.next_within(&mut budget).await? {
                add(Message::read(&saved, number, router));
            }
        }
        for message in self.messages_in_memory(sender) {
            add(Some(message.clone()));
        }
        Ok(candidates)
    }

    fn timeline<'a>(&self, candidates: &'a Candidates) -> Timeline<'a> {
        let entries = candidates.values().map(|version| &version.entry);
        let decode = |id: &str| self.router.stanza_ids().decode(self.number(), id);
        Timeline::of(entries.filter(|it| it.is_version()), |_| true, decode)
    }

    fn messages_in_memory(&self, sender: &BareJid) -> impl Iterator<Item = &Message> {
        let logs = self.history.iter().chain([&self.log]);
        logs.flat_map(|log| &log.messages)
            .map(|message| &**message)
            .filter(|message| message.sender.bare_str() == sender.as_str())
    }

    fn version_of(&self, mut message: Message) -> Version {
        let from = message.stanza.from.as_ref().unwrap_or(&message.sender);
        let author = Author::in_room(from, &message.sender);
        let mut entry = Entry::of_any(message.mark.id(), message.time, &message.stanza, author);
        entry.former_id = StanzaIds::find(&message.stanza, &self.jid);
        let is_short = |id: &str| id.len() <= MAX_KEPT_ID_BYTES;
        let links: Vec<_> = tombstone::links(&message.stanza)
            .filter(|link| link.attribute("id").is_some_and(is_short))
            .collect();
        let payload = &mut message.stanza.payload;
        let is_retraction = payload.has_ns(ns::RETRACTION) && !payload.has("body", ns::CLIENT);
        payload.retain(|child| child.ns == ns::OCCUPANT_ID);
        if entry.keeps_unread {
            payload.push(&Element::new("keep-unread", KEEP_UNREAD));
        }
        if let EntryKind::Reference(reference) = &entry.kind
            && let Some(remainder) = reference.remainder()
        {
            payload.push(&remainder);
        }
        links.iter().for_each(|link| payload.push(link));
        Version {
            emptied: message,
            is_retraction,
            entry,
        }
    }
}
