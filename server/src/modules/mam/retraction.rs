//! Message Retraction (XEP-0424) in one-to-one chats: tombstones replace the original and its corrections.
//!
//! The two archives and the offline queue share one stored copy of a message, so one write replaces it in all of them.

use std::collections::{BTreeMap, HashSet};
use std::time::Duration;

use tokio::time::{sleep, timeout};
use xmpp_core::{BareJid, Element, Jid, Payload, Stanza, Type, date, ns};

use crate::accounts::privacy::Traffic;
use crate::archive::reference::{CORRECTION, Reference, is_tombstone, sender_ids};
use crate::router::Router;
use crate::router::hooks::RoutedStanza;
use crate::storage::archive::{End, Filter};
use crate::storage::{AccountNumber, MessageId, RemoteJidHash, Saved, StoreError, Write};

pub const TOMBSTONES: &str = "urn:xmpp:message-retract:1#tombstone";

/// The original is searched among this many messages of each archive's conversation, and of the offline queue.
const SEARCHED_MESSAGES: usize = 4_096;
/// Most retractions follow their original closely.
const FIRST_PAGE: usize = 8;
const PAGE: usize = 128;
/// A message with larger ids cannot be retracted. This limits the memory of a search.
const TOMBSTONE_MAX_BYTES: usize = 2 << 10;
/// The time that a retraction waits for the earlier messages of its sender to be saved.
const SAVE_TIMEOUT: Duration = Duration::from_secs(10);
/// Only a client's session signals that moment. For a server or a component it is polled.
const SAVE_POLL: Duration = Duration::from_millis(5);

/// A stored message of the retraction's sender.
struct Candidate {
    ids: Vec<String>,
    corrects: Option<String>,
    /// `None` if it is a tombstone already.
    tombstone: Option<Stanza>,
    owners: Vec<AccountNumber>,
}

struct Search<'a> {
    retraction: &'a Stanza,
    sender: BareJid,
    /// The id that the retraction names.
    target: String,
    /// The `<retracted/>` element of the tombstones.
    retracted: Element,
    candidates: BTreeMap<MessageId, Candidate>,
    router: &'a Router,
}

/// Applies a retraction to the messages that this server stores. Any other message changes nothing, and neither does
/// a retraction whose original is unknown or has another sender.
pub async fn apply(routed: &RoutedStanza, router: &Router) -> Result<(), StoreError> {
    let retraction = &routed.stanza;
    let (Some(Reference::Retraction(target)), Some(from), Type::None | Type::Normal | Type::Chat) =
        (Reference::of(retraction), &retraction.from, retraction.type_)
    else {
        return Ok(());
    };
    until_in_order(routed).await?;
    let to = retraction.to.as_ref().unwrap_or(from).bare();
    let retracted = Element::new("retracted", ns::RETRACTION)
        .attr_opt("id", retraction.id.as_deref())
        .attr("stamp", date::format_utc(routed.time));
    let mut search =
        Search { retraction, sender: from.bare(), target, retracted, candidates: BTreeMap::new(), router };
    if let Some(sender) = &routed.sender_account {
        search.read_archive(sender.number, &to).await?;
    }
    if router.is_served(to.domain())
        && let Some(recipient) = router.accounts.find(&to).get().await?
    {
        // The stored copy is shared, and a blocked sender must not erase what the recipient has reported.
        if recipient.denies(None, Traffic::Message, from) {
            return Ok(());
        }
        search.read_archive(recipient.number, &from.bare()).await?;
        search.read_offline_queue(recipient.number).await?;
    }
    for (id, Candidate { tombstone, owners, .. }) in search.into_versions() {
        let Some(tombstone) = tombstone else { continue };
        let mut bytes = Vec::new();
        tombstone.write(&mut bytes);
        router.store.write(Write::Retract { id, tombstone: bytes.into(), owners }).await?;
    }
    Ok(())
}

/// The original may still be in the commit queue, where no search finds it.
async fn until_in_order(routed: &RoutedStanza) -> Result<(), StoreError> {
    let saved = async {
        if let Some(session) = routed.session() {
            return session.inbound.until_empty().await;
        }
        while !routed.is_in_order() {
            sleep(SAVE_POLL).await;
        }
    };
    timeout(SAVE_TIMEOUT, saved)
        .await
        .map_err(|_| StoreError::Unavailable("earlier messages are not saved yet".to_owned()))
}

impl Search<'_> {
    /// Reads the conversation backwards until the original is found. Its corrections are all newer.
    async fn read_archive(&mut self, owner: AccountNumber, peer: &BareJid) -> Result<(), StoreError> {
        let mut filter = Filter { with: Some(RemoteJidHash::of(peer)), ..Filter::default() };
        let (mut limit, mut searched) = (FIRST_PAGE, 0);
        while searched < SEARCHED_MESSAGES {
            let page = self.router.store.archived(owner, &filter, End::Newest, limit).await?;
            page.iter().for_each(|saved| self.add(saved, owner));
            filter.before = page.first().map(|oldest| oldest.id);
            let is_past_original = self.original().is_some_and(|id| filter.before <= Some(id));
            if page.len() < limit || is_past_original {
                break;
            }
            (limit, searched) = (PAGE, searched + limit);
        }
        Ok(())
    }

    /// The queue also holds messages that no archive keeps.
    async fn read_offline_queue(&mut self, owner: AccountNumber) -> Result<(), StoreError> {
        let mut after = MessageId(0);
        for _ in 0..SEARCHED_MESSAGES / PAGE {
            let page = self.router.store.waiting(owner, after, PAGE).await?;
            page.iter().for_each(|saved| self.add(saved, owner));
            match page.last() {
                Some(last) if page.len() == PAGE => after = last.id,
                _ => break,
            }
        }
        Ok(())
    }

    fn add(&mut self, saved: &Saved, owner: AccountNumber) {
        if let Some(known) = self.candidates.get_mut(&saved.id) {
            if !known.owners.contains(&owner) {
                known.owners.push(owner);
            }
            return;
        }
        let Some(stanza) = Stanza::read(&saved.stanza).ok().filter(|stanza| self.is_from_sender(stanza))
        else {
            return;
        };
        let corrects = match Reference::of(&stanza) {
            None => None,
            Some(Reference::Correction(id)) => Some(id),
            // Section 5: the archive keeps retractions. Markers and reactions are not messages to retract.
            Some(_) => return,
        };
        let ids = sender_ids(&stanza);
        let remainder = remainder(&stanza);
        if remainder.len_bytes() + ids.iter().map(String::len).sum::<usize>() > TOMBSTONE_MAX_BYTES {
            return;
        }
        let tombstone = (!is_tombstone(&stanza)).then_some(Stanza { payload: remainder, ..stanza });
        self.candidates.insert(saved.id, Candidate { ids, corrects, tombstone, owners: vec![owner] });
    }

    /// Section 5: the same bare JID. All occupants of a room share one, so a private message from a room needs the
    /// same nick and the same occupant id (XEP-0421).
    fn is_from_sender(&self, stanza: &Stanza) -> bool {
        let is_from_room =
            |stanza: &Stanza| stanza.payload.has_ns(ns::MUC_USER) || stanza.payload.has_ns(ns::OCCUPANT_ID);
        let occupant_id = |stanza: &Stanza| {
            Some(stanza.payload.get("occupant-id", ns::OCCUPANT_ID)?.attribute("id")?.to_owned())
        };
        let is_same_occupant =
            || stanza.from == self.retraction.from && occupant_id(stanza) == occupant_id(self.retraction);
        stanza.from.as_ref().map(Jid::bare_str) == Some(self.sender.as_str())
            && (self.router.is_served(self.sender.domain())
                || !(is_from_room(stanza) || is_from_room(self.retraction))
                || is_same_occupant())
    }

    /// The ids that lead from the retraction back to the original: a client may name a correction. If an id was used
    /// twice, the newer message counts.
    fn chain(&self) -> impl Iterator<Item = (MessageId, &Candidate)> {
        let mut wanted = Some(&self.target);
        self.candidates.iter().rev().filter_map(move |(id, candidate)| {
            wanted.filter(|wanted| candidate.ids.contains(wanted))?;
            wanted = candidate.corrects.as_ref();
            Some((*id, candidate))
        })
    }

    fn original(&self) -> Option<MessageId> {
        self.chain().last().filter(|(_, oldest)| oldest.corrects.is_none()).map(|(id, _)| id)
    }

    /// The original and all of its corrections. The corrections are found even if the original has expired.
    fn into_versions(self) -> Vec<(MessageId, Candidate)> {
        let original = self.original();
        let oldest = self.chain().last().and_then(|(_, oldest)| oldest.corrects.clone());
        let mut ids: HashSet<String> = HashSet::from([oldest.unwrap_or(self.target)]);
        let mut versions = Vec::new();
        for (id, mut candidate) in self.candidates {
            let is_correction = candidate.corrects.as_ref().is_some_and(|corrected| ids.contains(corrected));
            if Some(id) == original || (Some(id) > original && is_correction) {
                ids.extend(std::mem::take(&mut candidate.ids));
                candidate.tombstone.iter_mut().for_each(|tombstone| tombstone.payload.push(&self.retracted));
                versions.push((id, candidate));
            }
        }
        versions
    }
}

/// Section 4: a tombstone keeps only the elements that identify the message.
fn remainder(stanza: &Stanza) -> Payload {
    let identifying =
        [("origin-id", ns::STANZA_ID), ("replace", CORRECTION), ("occupant-id", ns::OCCUPANT_ID)];
    let kept = identifying.into_iter().filter_map(|(name, namespace)| {
        let element = stanza.payload.get(name, namespace)?;
        Some(Element::new(name, namespace).attr_opt("id", element.attribute("id")))
    });
    let private = stanza.payload.has_ns(ns::MUC_USER).then(|| Element::new("x", ns::MUC_USER));
    Payload::from_elements(&kept.chain(private).collect::<Vec<_>>())
}
