//! Finds the archived stanzas that a retraction or a moderation concerns.
//!
//! The search can read much of an archive, and a room serves no one while it reads. So the node that
//! receives the request searches, and appends the result to the request:
//!
//! ```text
//! <related xmlns='urn:meerkat:room' through='POSITION'>POSITION POSITION …</related>
//! ```
//!
//! The room reads only those stanzas, and the author's stanzas after `through`. It checks all rights
//! itself.

use meerkat_router::Router;
use meerkat_services::conversation::reference::{
    CORRECTION, FASTENING, Reference, may_be_retraction,
};
use meerkat_services::conversation::{
    Author, MessageSource, ScanBudget, SourceKind, VersionSearch,
};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use xmpp_core::{BareJid, Element, Kind, Payload, Stanza, StanzaError, Type, ns};

use super::log::STORED;
use super::{Rooms, store_unavailable};

/// The result of a search in a room's archive.
#[derive(Default)]
pub struct RelatedStanzas {
    /// The versions of the message, and the later messages that have taken over their IDs.
    pub(super) positions: Vec<MessageId>,
    /// The newest stanza of the archive when the search began.
    pub(super) through: MessageId,
}

impl Rooms {
    /// Appends the related stanzas to a retraction, a correction or a moderation request.
    pub(super) async fn add_related(
        &self,
        stanza: &mut Stanza,
        room: &BareJid,
        sender: &BareJid,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let Some(id) = named_id(stanza) else {
            return Ok(());
        };
        let author = (stanza.kind == Kind::Message).then_some(sender);
        let related = match router
            .store()
            .account(room)
            .await
            .map_err(store_unavailable)?
        {
            Some(stored) => {
                let source = archive_of(room, stored.number, router);
                let budget = ScanBudget::deep(&self.deep_scans);
                let found = RelatedStanzas::find(source, &id, author, budget).await;
                found.map_err(store_unavailable)?
            }
            None => RelatedStanzas::default(),
        };
        match stanza.payload.first().filter(|_| stanza.kind == Kind::Iq) {
            Some(query) => {
                stanza.payload =
                    Payload::from_element(&query.element().child(related.to_element()));
            }
            None => stanza.payload.push(&related.to_element()),
        }
        Ok(())
    }
}

impl RelatedStanzas {
    /// Selects one stanza, for a caller that removes each version itself.
    pub fn only(position: MessageId) -> RelatedStanzas {
        RelatedStanzas {
            positions: vec![position],
            ..RelatedStanzas::none()
        }
    }

    /// Selects nothing in the archive.
    pub(super) fn none() -> RelatedStanzas {
        RelatedStanzas {
            positions: Vec::new(),
            through: MessageId(i64::MAX.unsigned_abs()),
        }
    }

    /// Returns the element for a request.
    pub fn to_element(&self) -> Element {
        let positions: Vec<String> = self.positions.iter().map(|it| it.0.to_string()).collect();
        Element::new("related", STORED)
            .attr("through", self.through.0.to_string())
            .text(&positions.join(" "))
    }

    /// Reads the last element of a request, because an earlier one may be the sender's.
    pub(super) fn of(request: &Stanza) -> Option<RelatedStanzas> {
        let element = if request.kind == Kind::Iq {
            let query = request.payload.first()?.element();
            let related = query.elements().filter(|it| it.is("related", STORED));
            related.last()?.clone()
        } else {
            let related = request
                .payload
                .children()
                .filter(|it| it.is("related", STORED));
            related.last()?.element()
        };
        // The databases have signed integers.
        let position = |text: &str| Some(MessageId(text.parse::<i64>().ok()?.try_into().ok()?));
        Some(RelatedStanzas {
            positions: element.content().split(' ').filter_map(position).collect(),
            through: position(element.attribute("through")?)?,
        })
    }

    /// Searches for the message with this stanza ID. With an `author`, it must be that account's, and
    /// `id` may also be the ID that the author chose.
    pub(super) async fn find<'a>(
        archive: MessageSource<'a>,
        id: &str,
        author: Option<&BareJid>,
        mut budget: ScanBudget<'a>,
    ) -> Result<RelatedStanzas, StoreError> {
        let (store, all) = (archive.router.store(), ArchiveFilter::default());
        let newest = store
            .archived(archive.number, &all, PageEnd::Newest, 1)
            .await?;
        let mut related = RelatedStanzas {
            positions: Vec::new(),
            through: newest.first().map(|it| it.id).unwrap_or_default(),
        };
        let archive = author.map_or(archive, |author| archive.with(author));
        let version = match (archive.position_of(id).await?, author) {
            (Some(position), _) => archive.at(position).await?,
            (None, Some(author)) => {
                let mut search = VersionSearch {
                    sources: &[archive],
                    budget: &mut budget,
                };
                search.find(&Author::account(author), id, None).await?
            }
            (None, None) => None,
        };
        if let Some(version) = version {
            let mut search = VersionSearch {
                sources: &[archive.with(&version.sender.bare())],
                budget: &mut budget,
            };
            related.positions = search.history(version).await?.related;
        }
        Ok(related)
    }
}

pub(super) fn archive_of<'a>(
    room: &'a BareJid,
    number: AccountNumber,
    router: &'a Router,
) -> MessageSource<'a> {
    MessageSource {
        router,
        owner: room,
        number,
        kind: SourceKind::Room,
        with: None,
    }
}

/// Returns true if the stanza may be a retraction or a moderation request. It parses nothing.
#[inline]
pub(super) fn may_be_removal(stanza: &Stanza) -> bool {
    may_be_retraction(stanza) || (stanza.kind == Kind::Iq && stanza.payload.has_ns(ns::MODERATION))
}

/// Returns true for a correction in a room of which this node remembers a removal. Other corrections
/// need no search.
#[inline]
pub(super) fn may_correct_removed(stanza: &Stanza, room: &BareJid, router: &Router) -> bool {
    stanza.payload.has_ns(CORRECTION) && router.removals().has_any_from(room.as_str(), 0)
}

fn named_id(stanza: &Stanza) -> Option<String> {
    match (stanza.kind, stanza.type_) {
        (Kind::Message, Type::Groupchat) => match Reference::of(stanza)? {
            Reference::Retraction(id) | Reference::Correction(id) => Some(id),
            _ => None,
        },
        (Kind::Iq, Type::Set) => {
            let query = stanza.payload.first();
            let query = query.filter(|it| matches!(it.ns, ns::MODERATION | FASTENING))?;
            query.element().attribute("id").map(str::to_owned)
        }
        _ => None,
    }
}
