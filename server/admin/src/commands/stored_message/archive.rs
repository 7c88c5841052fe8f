//! Finds a message and its corrections (XEP-0308) in an archive. Only stanza IDs have an index, so
//! the archive is read for the IDs that senders assign.

use std::ops::ControlFlow::{self, Break, Continue};
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_services::conversation::reference::{Reference, has_content, is_tombstone, sender_ids};
use meerkat_services::conversation::sender_in_room;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoredMessage};
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid, Stanza, ns};

use super::MessageAddress;
use crate::commands::muc::target::Target;
use crate::commands::shared::{args, message_id};
use crate::{Admin, Code, Refusal};

/// Most searches end near their start.
const FIRST_PAGE: usize = 16;
const PAGE: usize = 256;
/// The limits of one pass over an archive.
const MAX_SCANNED: usize = 250_000;
const SCAN_TIMEOUT: Duration = Duration::from_secs(10);
/// The size at which no further correction is read.
const MAX_CORRECTIONS_BYTES: usize = 32 << 20;
/// A shorter ID may be a counter, which other clients use too.
const UNIQUE_ID_BYTES: usize = 16;
/// The longest expected time between the generation of an ID and the arrival of its message.
const SEND_MILLIS: Millis = 60_000;

/// The archive of an account or a room.
pub struct Archive<'a> {
    pub admin: &'a Admin,
    pub jid: BareJid,
    pub number: AccountNumber,
    pub is_room: bool,
}

/// A message with its corrections, which are ordered by time.
pub struct MessageHistory {
    /// The oldest correction takes this place if the original has expired.
    pub original: Version,
    pub corrections: Vec<Version>,
}

/// An original or a correction.
pub struct Version {
    pub saved: StoredMessage,
    pub stanza: Stanza,
    /// The real JID, also in a room.
    pub sender: Jid,
}

impl<'a> Archive<'a> {
    pub async fn open(admin: &'a Admin, text: &str) -> Result<Archive<'a>, Refusal> {
        let jid = args::owner(text)?;
        let is_room = admin.node.router.has_rooms_at(jid.domain());
        let number = if is_room {
            let jid = jid.clone();
            Target { admin, jid }.stored().await?.number
        } else {
            args::find_account(admin, jid.as_str()).await?.number
        };
        Ok(Archive {
            admin,
            jid,
            number,
            is_room,
        })
    }

    pub fn room(&self) -> Option<Target<'a>> {
        self.is_room.then(|| Target {
            admin: self.admin,
            jid: self.jid.clone(),
        })
    }

    pub fn stanza_id(&self, version: &Version) -> String {
        let ids = self.admin.node.router.stanza_ids();
        ids.of(&self.jid, self.number, &version.saved)
    }

    /// Returns the message that has this ID, or whose correction has it.
    pub async fn find(&self, address: &MessageAddress) -> Result<MessageHistory, Refusal> {
        let (router, id) = (&self.admin.node.router, &address.id);
        if !router.modules().has_archives {
            let why = "message archives are disabled by modules.mam.enabled";
            return Err(Refusal::new(Code::Disabled, why));
        }
        if id.is_empty() {
            return Err(Refusal::new(Code::BadRequest, "id must not be empty"));
        }
        let with = address.with.as_deref().map(args::address).transpose()?;
        let lookup = IdLookup {
            owner: &self.jid,
            number: self.number,
            router,
        };
        let found = match lookup.find(id).await? {
            Some(number) => self.read(number).await?,
            None => self.find_by_sender_id(id, with).await?,
        };
        let missing = || format!("the archive of {} has no message {id}", self.jid);
        let found = found.ok_or_else(|| Refusal::new(Code::NotFound, missing()))?;
        self.history_of(self.original_of(found).await?).await
    }

    /// Returns this archive's copy of a message in the other party's archive.
    pub async fn copy_of(&self, other: &Version) -> Result<Option<MessageHistory>, Refusal> {
        let mut copy = self.read(other.saved.id).await?;
        // An import stores a separate copy for each party.
        if copy.is_none()
            && self
                .admin
                .node
                .router
                .stanza_ids()
                .is_imported(other.saved.id)
        {
            let filter = ArchiveFilter {
                start: Some(other.saved.time.saturating_sub(SEND_MILLIS)),
                end: Some(other.saved.time + SEND_MILLIS),
                ..self.conversation_of(other)
            };
            let body = |version: &Version| version.stanza.payload.text_of("body", ns::CLIENT);
            let is_copy = |it: &Version| {
                it.id() == other.id() && it.has_sender_of(other) && body(it) == body(other)
            };
            copy = self
                .first(filter, PageEnd::Oldest, other.id(), &is_copy)
                .await?;
        }
        match copy {
            Some(copy) => self.history_of(copy).await.map(Some),
            None => Ok(None),
        }
    }

    /// Returns whether the archive has a retraction of the message, from about this time on.
    pub async fn has_retraction_of(
        &self,
        message: &MessageHistory,
        since: Millis,
    ) -> Result<bool, Refusal> {
        let mut ids = self.ids_of(&message.original);
        ids.extend(message.client_id());
        let filter = ArchiveFilter {
            start: Some(since.saturating_sub(SEND_MILLIS)),
            after: Some(message.original.saved.id),
            ..ArchiveFilter::default()
        };
        let is_retraction = |it: &Version| matches!(Reference::of(&it.stanza), Some(Reference::Retraction(id)) if ids.contains(&id));
        let found = self.first(filter, PageEnd::Oldest, "retract", &is_retraction);
        Ok(found.await?.is_some())
    }

    pub async fn read(&self, id: MessageId) -> Result<Option<Version>, Refusal> {
        let filter = ArchiveFilter {
            ids: Some(vec![id]),
            ..ArchiveFilter::default()
        };
        self.first(filter, PageEnd::Oldest, "", &|_| true).await
    }

    async fn find_by_sender_id(
        &self,
        id: &str,
        with: Option<Jid>,
    ) -> Result<Option<Version>, Refusal> {
        let filter = ArchiveFilter {
            with: with.map(|with| RemoteJidHash::of(&with.bare())),
            ..ArchiveFilter::default()
        };
        let has_id =
            |it: &Version| !it.is_receipt() && sender_ids(&it.stanza).iter().any(|own| own == id);
        if let Some(time) = message_id::time_of(id) {
            let nearby = ArchiveFilter {
                start: Some(time),
                end: Some(time + SEND_MILLIS),
                ..filter.clone()
            };
            if let Some(found) = self.first(nearby, PageEnd::Oldest, id, &has_id).await? {
                return Ok(Some(found));
            }
        }
        let found = self
            .first(filter.clone(), PageEnd::Newest, id, &has_id)
            .await?;
        if let Some(newest) = found.as_ref().filter(|_| id.len() < UNIQUE_ID_BYTES) {
            let is_rival = |it: &Version| has_id(it) && !it.has_sender_of(newest);
            if self
                .first(filter, PageEnd::Newest, id, &is_rival)
                .await?
                .is_some()
            {
                let why =
                    format!("several senders have used the id {id}; use a stanza ID, or `with`");
                return Err(Refusal::new(Code::BadRequest, why));
            }
        }
        Ok(found)
    }

    /// Follows corrections back. Some clients name the previous correction instead of the original.
    async fn original_of(&self, mut oldest: Version) -> Result<Version, Refusal> {
        if oldest.corrected_id().is_none() {
            return Ok(oldest);
        }
        let filter = ArchiveFilter {
            before: Some(oldest.saved.id),
            ..self.conversation_of(&oldest)
        };
        let mut visit = |saved: StoredMessage| {
            let Some(wanted) = oldest.corrected_id() else {
                return Break(());
            };
            if let Some(version) = self.parse(saved)
                && version.has_sender_of(&oldest)
                && !version.is_receipt()
                && self
                    .ids_of(&version)
                    .iter()
                    .chain(&version.corrected_id())
                    .any(|id| *id == wanted)
            {
                oldest = version;
            }
            Continue(())
        };
        self.scan(filter, PageEnd::Newest, &mut visit).await?;
        Ok(oldest)
    }

    async fn history_of(&self, original: Version) -> Result<MessageHistory, Refusal> {
        let filter = ArchiveFilter {
            after: Some(original.saved.id),
            ..self.conversation_of(&original)
        };
        let mut ids = self.ids_of(&original);
        ids.extend(original.corrected_id());
        let first_id = original.id().to_owned();
        let (mut corrections, mut bytes) = (Vec::new(), 0);
        let mut visit = |saved: StoredMessage| {
            if (may_contain(&saved, "correct") || may_contain(&saved, &first_id))
                && let Some(version) = self.parse(saved)
                && version.has_sender_of(&original)
                && !version.is_receipt()
            {
                let own_ids = self.ids_of(&version);
                if version.corrected_id().is_some_and(|id| ids.contains(&id)) {
                    ids.extend(own_ids);
                    bytes += version.saved.stanza.len();
                    corrections.push(version);
                } else {
                    // Some clients reuse IDs, and a correction belongs to the latest message.
                    ids.retain(|id| !own_ids.contains(id));
                }
            }
            if bytes < MAX_CORRECTIONS_BYTES {
                Continue(())
            } else {
                Break(())
            }
        };
        self.scan(filter, PageEnd::Oldest, &mut visit).await?;
        Ok(MessageHistory {
            original,
            corrections,
        })
    }

    /// Returns the first message that contains `text` and is wanted. Fails at the search's limits.
    async fn first(
        &self,
        filter: ArchiveFilter,
        end: PageEnd,
        text: &str,
        is_wanted: &(dyn Fn(&Version) -> bool + Sync),
    ) -> Result<Option<Version>, Refusal> {
        let mut found = None;
        let mut visit = |saved: StoredMessage| {
            if may_contain(&saved, text) {
                found = self.parse(saved).filter(is_wanted);
            }
            if found.is_some() {
                Break(())
            } else {
                Continue(())
            }
        };
        if self.scan(filter, end, &mut visit).await? {
            return Ok(found);
        }
        let why = format!(
            "the archive of {} is too long to search; use a stanza ID, or `with`",
            self.jid
        );
        Err(Refusal::new(Code::Limit, why))
    }

    /// Visits the messages from one end. Returns false if a limit has ended that early.
    async fn scan(
        &self,
        mut filter: ArchiveFilter,
        end: PageEnd,
        visit: &mut (dyn FnMut(StoredMessage) -> ControlFlow<()> + Send),
    ) -> Result<bool, Refusal> {
        let (store, started) = (self.admin.node.router.store(), Instant::now());
        let (mut scanned, mut limit) = (0, FIRST_PAGE);
        while scanned < MAX_SCANNED && started.elapsed() < SCAN_TIMEOUT {
            let mut page = store.archived(self.number, &filter, end, limit).await?;
            if end == PageEnd::Newest {
                page.reverse();
                filter.before = page.last().map(|saved| saved.id);
            } else {
                filter.after = page.last().map(|saved| saved.id);
            }
            let is_last = page.len() < limit;
            if page.into_iter().try_for_each(&mut *visit).is_break() || is_last {
                return Ok(true);
            }
            scanned += std::mem::replace(&mut limit, PAGE);
        }
        Ok(false)
    }

    fn parse(&self, saved: StoredMessage) -> Option<Version> {
        let stanza = Stanza::read(&saved.stanza).ok()?;
        let sender = if self.is_room {
            sender_in_room(&stanza)?
        } else {
            stanza.from.clone()?
        };
        Some(Version {
            saved,
            stanza,
            sender,
        })
    }

    /// Returns the IDs by which another message can refer to this one.
    fn ids_of(&self, version: &Version) -> Vec<String> {
        let mut ids = sender_ids(&version.stanza);
        ids.push(self.stanza_id(version));
        ids
    }

    /// Returns the JID under which the archive lists a message: the other party, or the sender in a
    /// room.
    pub fn peer_of(&self, version: &Version) -> BareJid {
        match (version.sender.bare(), &version.stanza.to) {
            (sender, Some(to)) if sender == self.jid => to.bare(),
            (sender, _) => sender,
        }
    }

    fn conversation_of(&self, version: &Version) -> ArchiveFilter {
        ArchiveFilter {
            with: Some(RemoteJidHash::of(&self.peer_of(version))),
            ..ArchiveFilter::default()
        }
    }
}

impl MessageHistory {
    pub fn versions(&self) -> impl Iterator<Item = &Version> {
        std::iter::once(&self.original).chain(&self.corrections)
    }

    pub fn is_removed(&self) -> bool {
        self.versions().all(|it| is_tombstone(&it.stanza))
    }

    pub fn latest(&self) -> &Version {
        self.corrections.last().unwrap_or(&self.original)
    }

    /// Returns the ID by which clients know the original (XEP-0308 section 4).
    pub fn client_id(&self) -> Option<String> {
        let own = || sender_ids(&self.original.stanza).into_iter().next();
        self.original.corrected_id().or_else(own)
    }
}

impl Version {
    pub fn id(&self) -> &str {
        self.stanza.id.as_deref().unwrap_or_default()
    }

    /// Returns the address for a correction or a retraction of a chat message. The session that
    /// received the original may have ended, but an occupant needs its nick.
    pub fn recipient(&self, admin: &Admin) -> Jid {
        let (router, to) = (
            &admin.node.router,
            self.stanza.to.as_ref().unwrap_or(&self.sender),
        );
        let is_occupant = router.has_rooms_at(to.domain())
            || (self.stanza.payload.has_ns(ns::MUC_USER) && !router.is_served(to.domain()));
        if is_occupant {
            to.clone()
        } else {
            to.to_bare()
        }
    }

    fn corrected_id(&self) -> Option<String> {
        match Reference::of(&self.stanza)? {
            Reference::Correction(id) => Some(id),
            _ => None,
        }
    }

    /// Some clients give a receipt or a marker the ID of the message that it confirms.
    fn is_receipt(&self) -> bool {
        let payload = &self.stanza.payload;
        let confirms =
            payload.has("received", ns::RECEIPTS) || payload.has("displayed", ns::CHAT_MARKERS);
        confirms && !has_content(&self.stanza)
    }

    /// The private messages of all occupants of a room have one bare JID.
    fn has_sender_of(&self, other: &Version) -> bool {
        let occupant = |it: &Version| it.stanza.payload.get("occupant-id", ns::OCCUPANT_ID);
        self.sender.bare_str() == other.sender.bare_str() && occupant(self) == occupant(other)
    }
}

/// Rules most messages out without parsing them. It compares only a part of `text` that XML does not
/// escape.
fn may_contain(saved: &StoredMessage, text: &str) -> bool {
    let parts = text.split(|c: char| !c.is_ascii_alphanumeric());
    let part = parts.max_by_key(|part| part.len()).unwrap_or_default();
    str::from_utf8(&saved.stanza).is_ok_and(|xml| xml.contains(part))
}
