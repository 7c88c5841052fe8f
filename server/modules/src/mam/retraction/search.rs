//! Finds the stored versions of a retracted message. No store indexes the ids that senders assign,
//! so the conversation is read backwards.

use std::collections::{BTreeMap, HashSet};
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_router::{Router, StanzaIds};
use meerkat_services::conversation::reference::{
    CORRECTION, KEEP_UNREAD, Reference, is_tombstone, sender_ids,
};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoreError, StoredMessage};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout_at};
use xmpp_core::{BareJid, Element, Jid, Payload, Stanza, ns};

/// Number of messages that every search may read from a conversation, and from the offline queue.
const RECENT_MESSAGES: usize = 4_096;
/// A deep search reads up to this many messages of a conversation, unless it times out first.
const DEEP_MESSAGES: usize = 250_000;
/// Timeout of a deep search. It runs from the start of the search, so it includes the wait for
/// other deep searches.
const DEEP_TIMEOUT: Duration = Duration::from_secs(10);
/// Most retractions follow their original closely.
const FIRST_PAGE: usize = 8;
const PAGE: usize = 128;
/// A message with larger ids cannot be retracted. This limits the memory of a search.
const TOMBSTONE_MAX_BYTES: usize = 2 << 10;

/// A stored message of the retraction's sender.
pub struct Candidate {
    ids: Vec<String>,
    corrects: Option<String>,
    /// The part that its tombstone keeps. `None` if it is a tombstone already.
    pub remainder: Option<Stanza>,
    pub owners: Vec<AccountNumber>,
    pub time: Millis,
}

/// A place that may store the retracted message.
pub enum MessagePlace {
    /// The owner's archived conversation with this JID.
    Archive(AccountNumber, BareJid),
    OfflineQueue(AccountNumber),
}

pub struct Search<'a> {
    retraction: &'a Stanza,
    sender: BareJid,
    /// The id that the retraction names.
    target: String,
    candidates: BTreeMap<MessageId, Candidate>,
    deep_search: &'a Semaphore,
    deadline: Instant,
    router: &'a Router,
}

impl<'a> Search<'a> {
    pub fn new(
        retraction: &'a Stanza,
        sender: BareJid,
        target: String,
        deep_search: &'a Semaphore,
        router: &'a Router,
    ) -> Search<'a> {
        let deadline = Instant::now() + DEEP_TIMEOUT;
        Search {
            retraction,
            sender,
            target,
            candidates: BTreeMap::new(),
            deep_search,
            deadline,
            router,
        }
    }

    /// Returns the original and all of its corrections. The corrections are found even if the
    /// original has expired.
    pub async fn find_versions(
        mut self,
        places: &[MessagePlace],
    ) -> Result<BTreeMap<MessageId, Candidate>, StoreError> {
        for place in places {
            self.read(place).await?;
        }
        let mut versions = self.take_versions();
        // An import stores a separate copy in each place, and a search finds only one original.
        let ids = self.router.stanza_ids();
        if versions.keys().any(|id| ids.is_imported(*id)) {
            for place in places {
                self.read(place).await?;
                for (id, version) in self.take_versions() {
                    versions.entry(id).or_insert(version);
                }
            }
        }
        Ok(versions)
    }

    async fn read(&mut self, place: &MessagePlace) -> Result<(), StoreError> {
        match place {
            MessagePlace::Archive(owner, peer) => self.read_archive(*owner, peer).await,
            MessagePlace::OfflineQueue(owner) => self.read_offline_queue(*owner).await,
        }
    }

    /// Reads the conversation backwards until the original is found. Its corrections are all newer.
    async fn read_archive(
        &mut self,
        owner: AccountNumber,
        peer: &BareJid,
    ) -> Result<(), StoreError> {
        let mut filter = ArchiveFilter {
            with: Some(RemoteJidHash::of(peer)),
            ..ArchiveFilter::default()
        };
        let mut limit = FIRST_PAGE;
        let mut searched = 0;
        let mut permit = None;
        loop {
            let page = self
                .router
                .store()
                .archived(owner, &filter, PageEnd::Newest, limit)
                .await?;
            page.iter().for_each(|saved| self.add(saved, owner));
            filter.before = page.first().map(|oldest| oldest.id);
            let is_past_original = self.original().is_some_and(|id| filter.before <= Some(id));
            if page.len() < limit || is_past_original {
                return Ok(());
            }
            searched += limit;
            limit = PAGE;
            if searched < RECENT_MESSAGES {
                continue;
            }
            self.forget_unrelated();
            // The original is known if the sender's archive was searched before.
            let is_finished = self.original().is_some()
                || searched >= DEEP_MESSAGES
                || self.candidates.len() > RECENT_MESSAGES;
            if !is_finished && permit.is_none() {
                permit = timeout_at(self.deadline, self.deep_search.acquire())
                    .await
                    .ok();
            }
            if is_finished || Instant::now() >= self.deadline {
                return self.add_owner_of_versions(owner).await;
            }
        }
    }

    /// Searches the offline queue, which also holds unarchived messages. If the original is known,
    /// only newer messages are read.
    async fn read_offline_queue(&mut self, owner: AccountNumber) -> Result<(), StoreError> {
        let mut after = self.original().unwrap_or_default();
        for _ in 0..RECENT_MESSAGES / PAGE {
            let page = self.router.store().waiting(owner, after, PAGE).await?;
            page.iter().for_each(|saved| self.add(saved, owner));
            match page.last() {
                Some(last) if page.len() == PAGE => after = last.id,
                _ => break,
            }
        }
        Ok(())
    }

    /// Returns the versions found so far, and forgets all candidates.
    fn take_versions(&mut self) -> BTreeMap<MessageId, Candidate> {
        let versions = self.versions();
        let mut candidates = std::mem::take(&mut self.candidates);
        versions
            .iter()
            .filter_map(|id| candidates.remove_entry(id))
            .collect()
    }

    fn versions(&self) -> Vec<MessageId> {
        let original = self.original();
        let oldest = self
            .chain()
            .last()
            .and_then(|(_, oldest)| oldest.corrects.as_ref());
        let mut ids = HashSet::from([oldest.unwrap_or(&self.target)]);
        let mut versions = Vec::new();
        for (&id, candidate) in &self.candidates {
            let is_correction = candidate
                .corrects
                .as_ref()
                .is_some_and(|corrected| ids.contains(corrected));
            if Some(id) == original || (Some(id) > original && is_correction) {
                ids.extend(&candidate.ids);
                versions.push(id);
            } else if original.is_some_and(|original| id > original) {
                // A later message has taken over these ids, and their corrections.
                ids.retain(|known| !candidate.ids.contains(known));
            }
        }
        versions
    }

    /// The cold archive keeps a tombstone for each owner, so all owners of a version must be known.
    async fn add_owner_of_versions(&mut self, owner: AccountNumber) -> Result<(), StoreError> {
        for ids in self.versions().chunks(ArchiveFilter::MAX_IDS) {
            let filter = ArchiveFilter {
                ids: Some(ids.to_vec()),
                ..ArchiveFilter::default()
            };
            let page = self
                .router
                .store()
                .archived(owner, &filter, PageEnd::Oldest, ids.len())
                .await?;
            page.iter().for_each(|saved| self.add(saved, owner));
        }
        Ok(())
    }

    /// Limits the memory of a deep search. Any correction may still turn out to belong to the
    /// original.
    fn forget_unrelated(&mut self) {
        let original = self.original();
        self.candidates
            .retain(|id, candidate| candidate.corrects.is_some() || Some(*id) == original);
    }

    fn add(&mut self, saved: &StoredMessage, owner: AccountNumber) {
        if let Some(known) = self.candidates.get_mut(&saved.id) {
            if !known.owners.contains(&owner) {
                known.owners.push(owner);
            }
            return;
        }
        let Some(stanza) = Stanza::read(&saved.stanza)
            .ok()
            .filter(|stanza| self.is_from_sender(stanza))
        else {
            return;
        };
        let corrects = match Reference::of(&stanza) {
            None => None,
            Some(Reference::Correction(id)) => Some(id),
            // Section 5: the archive keeps retractions. Markers and reactions are not messages to
            // retract.
            Some(_) => return,
        };
        let mut ids = sender_ids(&stanza);
        let remainder = tombstone_payload(&stanza, self.router.stanza_ids().is_imported(saved.id));
        if remainder.len_bytes() + ids.iter().map(String::len).sum::<usize>() > TOMBSTONE_MAX_BYTES
        {
            return;
        }
        if self.is_named_by_stanza_id(saved.id, &stanza, owner) {
            ids.push(self.target.clone());
        }
        let remainder = (!is_tombstone(&stanza)).then_some(Stanza {
            payload: remainder,
            ..stanza
        });
        self.candidates.insert(
            saved.id,
            Candidate {
                ids,
                corrects,
                remainder,
                owners: vec![owner],
                time: saved.time,
            },
        );
    }

    /// Returns whether the retraction names the message's stanza ID, as MongooseIM's apps may.
    fn is_named_by_stanza_id(&self, id: MessageId, stanza: &Stanza, owner: AccountNumber) -> bool {
        let ids = self.router.stanza_ids();
        if ids.is_imported(id) {
            former_ids(stanza).any(|former| former.attribute("id") == Some(&self.target))
        } else {
            ids.decode(owner, &self.target) == Some(id)
        }
    }

    /// Returns whether the stanza has the retraction's sender, which means the same bare JID
    /// (section 5). All occupants of a room share one, so a private MUC message needs the same nick
    /// and the same occupant id (XEP-0421).
    fn is_from_sender(&self, stanza: &Stanza) -> bool {
        let is_from_room = |stanza: &Stanza| {
            stanza.payload.has_ns(ns::MUC_USER) || stanza.payload.has_ns(ns::OCCUPANT_ID)
        };
        let occupant_id = |stanza: &Stanza| {
            Some(
                stanza
                    .payload
                    .get("occupant-id", ns::OCCUPANT_ID)?
                    .attribute("id")?
                    .to_owned(),
            )
        };
        let is_same_occupant = || {
            stanza.from == self.retraction.from
                && occupant_id(stanza) == occupant_id(self.retraction)
        };
        stanza.from.as_ref().map(Jid::bare_str) == Some(self.sender.as_str())
            && (self.router.is_served(self.sender.domain())
                || !(is_from_room(stanza) || is_from_room(self.retraction))
                || is_same_occupant())
    }

    /// Returns the messages that lead from the retraction back to the original, since a client may
    /// reference a correction. If an id was used twice, the newer message wins.
    fn chain(&self) -> impl Iterator<Item = (MessageId, &Candidate)> {
        let mut wanted = Some(&self.target);
        self.candidates
            .iter()
            .rev()
            .filter_map(move |(id, candidate)| {
                wanted.filter(|wanted| candidate.ids.contains(wanted))?;
                wanted = candidate.corrects.as_ref();
                Some((*id, candidate))
            })
    }

    fn original(&self) -> Option<MessageId> {
        self.chain()
            .last()
            .filter(|(_, oldest)| oldest.corrects.is_none())
            .map(|(id, _)| id)
    }
}

/// Returns the stanza IDs by either party, one of which owns the imported message.
fn former_ids(stanza: &Stanza) -> impl Iterator<Item = Element> {
    let parties = [&stanza.from, &stanza.to].into_iter().flatten();
    let parties: HashSet<BareJid> = parties.map(Jid::bare).collect();
    parties.into_iter().filter_map(|by| {
        let element = Element::new("stanza-id", ns::STANZA_ID).attr("by", by.as_str());
        Some(element.attr("id", StanzaIds::find(stanza, &by)?))
    })
}

/// Returns the payload of a tombstone: only the elements that identify the message (section 4).
pub fn tombstone_payload(stanza: &Stanza, is_imported: bool) -> Payload {
    let identifying = [
        ("origin-id", ns::STANZA_ID),
        ("replace", CORRECTION),
        ("occupant-id", ns::OCCUPANT_ID),
        ("keep-unread", KEEP_UNREAD),
    ];
    let kept = identifying.into_iter().filter_map(|(name, namespace)| {
        let element = stanza.payload.get(name, namespace)?;
        Some(Element::new(name, namespace).attr_opt("id", element.attribute("id")))
    });
    let private = stanza
        .payload
        .has_ns(ns::MUC_USER)
        .then(|| Element::new("x", ns::MUC_USER));
    let former = is_imported
        .then(|| former_ids(stanza))
        .into_iter()
        .flatten();
    Payload::from_elements(&kept.chain(private).chain(former).collect::<Vec<_>>())
}
