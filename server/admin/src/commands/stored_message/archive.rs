//! Finds a message and its corrections (XEP-0308) by the ID that a command names.

use meerkat_base::time::Millis;
use meerkat_services::conversation::reference::Reference;
use meerkat_services::conversation::{
    EntryKind, MessageSource, ScanError, SourceKind, VersionSearch, may_contain,
};
pub use meerkat_services::conversation::{MessageHistory, StoredEntry};
use meerkat_storage::AccountNumber;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use xmpp_core::{BareJid, Jid, ns};

use super::MessageAddress;
use crate::commands::muc::target::Target;
use crate::commands::shared::{args, message_id};
use crate::{Admin, Code, Refusal};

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

    pub fn source(&self) -> MessageSource<'_> {
        MessageSource {
            router: &self.admin.node.router,
            owner: &self.jid,
            number: self.number,
            kind: if self.is_room {
                SourceKind::Room
            } else {
                SourceKind::Account
            },
            with: None,
        }
    }

    /// Returns an account's offline queue, which also holds messages that must not be archived.
    pub fn offline_queue(&self) -> Option<MessageSource<'_>> {
        (!self.is_room).then(|| MessageSource {
            kind: SourceKind::OfflineQueue,
            ..self.source()
        })
    }

    pub fn stanza_id(&self, version: &StoredEntry) -> String {
        self.source().stanza_id(&version.entry)
    }

    /// Returns the archive of the other party of a chat, if that is another account of this server.
    pub async fn other_party(&self, peer: BareJid) -> Result<Option<Archive<'a>>, Refusal> {
        let router = &self.admin.node.router;
        if self.is_room || peer == self.jid || !router.is_served(peer.domain()) {
            return Ok(None);
        }
        let account = router.store().account(&peer).await?;
        Ok(account.map(|account| Archive {
            jid: peer,
            number: account.number,
            ..*self
        }))
    }

    /// Returns the message that has this ID, or whose correction has it.
    pub async fn find(&self, address: &MessageAddress) -> Result<MessageHistory, Refusal> {
        let id = &address.id;
        check_enabled(self.admin)?;
        if id.is_empty() {
            return Err(Refusal::new(Code::BadRequest, "id must not be empty"));
        }
        let (with, sender) = address.parties()?;
        let narrowest = with.as_ref().or(sender
            .as_ref()
            .filter(|it| **it != self.jid || self.is_room));
        let own = [Some(self.source()), self.offline_queue()]
            .into_iter()
            .flatten();
        let mut sources: Vec<_> = own
            .map(|it| narrowest.map_or(it, |jid| it.with(jid)))
            .collect();
        // An unarchived message that this account has sent is only in its recipient's queue. A user
        // must not learn from this whether the recipient is offline.
        let other = match with.clone().filter(|_| self.admin.user.is_none()) {
            Some(with) => self.other_party(with).await?,
            None => None,
        };
        sources.extend(
            other
                .as_ref()
                .and_then(Archive::offline_queue)
                .map(|it| it.with(&self.jid)),
        );
        let (sender_since, owner_since) = (
            self.held_since(sender.as_ref()).await?,
            self.held_since(other.as_ref().map(|_| &self.jid)).await?,
        );
        // A report can name any room, and an `id` attribute or another server's stanza ID may be
        // easy to guess.
        let is_untrusted = self.is_room && self.admin.is_on_site;
        let ids = self.admin.node.router.stanza_ids();
        for source in &sources {
            let since = if source.number == self.number {
                sender_since
            } else {
                sender_since.max(owner_since)
            };
            let is_selected = |it: &StoredEntry| {
                let entry = &it.entry;
                sender
                    .as_ref()
                    .is_none_or(|one| entry.author.bare_str() == one.as_str())
                    && (entry.time >= since || ids.is_imported(entry.id))
            };
            let found = match source.position_of(id).await? {
                Some(position) if is_untrusted && ids.is_imported(position) => None,
                Some(position) => source.at(position).await?.filter(is_selected),
                None if is_untrusted => None,
                None => self.find_by_sender_id(source, id, &is_selected).await?,
            };
            if let Some(found) = found {
                return self.history_of(found, source).await;
            }
        }
        let why = match sender.as_ref().or(with.as_ref()) {
            Some(jid) if self.is_room || sender.is_some() => format!("message {id} from {jid}"),
            Some(jid) => format!("message {id} in its chat with {jid}"),
            None => format!("message {id}"),
        };
        Err(Refusal::new(
            Code::NotFound,
            format!("the archive of {} has no {why}", self.jid),
        ))
    }

    /// Returns the time from which the messages of a JID are those of its current account.
    async fn held_since(&self, jid: Option<&BareJid>) -> Result<Millis, Refusal> {
        let Some(jid) = jid else {
            return Ok(0);
        };
        let account = self.admin.node.router.store().account(jid).await?;
        Ok(account.map_or(0, |account| account.created))
    }

    /// Returns whether either party of a chat has given a later message this ID of a message.
    pub async fn is_taken_over(&self, message: &MessageHistory, id: &str) -> Result<bool, Refusal> {
        if id.len() >= UNIQUE_ID_BYTES {
            return Ok(false);
        }
        let filter = ArchiveFilter {
            after: Some(message.original.entry.id),
            ..ArchiveFilter::default()
        };
        let is_other = |it: &StoredEntry| {
            it.entry.is_version()
                && it.entry.has_id(id)
                && message.versions().all(|own| own.entry.id != it.entry.id)
        };
        let source = self
            .source()
            .with(&self.source().peer_of(&message.original));
        let found = self.first(&source, filter, PageEnd::Oldest, id, &is_other);
        Ok(found.await?.is_some())
    }

    /// Returns the message of which `version`, from `source`, is a version.
    pub async fn history_of(
        &self,
        version: StoredEntry,
        source: &MessageSource<'_>,
    ) -> Result<MessageHistory, Refusal> {
        let places = [SourceKind::Account, SourceKind::OfflineQueue];
        let source = source.with(&source.peer_of(&version));
        let mut sources = vec![source];
        if source.number == self.number && !self.is_room {
            sources = places.map(|kind| MessageSource { kind, ..source }).into();
        }
        let mut search = VersionSearch {
            sources: &sources,
            budget: &mut self.admin.pages.budget(),
        };
        Ok(search.history(version).await?)
    }

    /// Returns this account's copy of a message in the other party's archive.
    pub async fn copy_of(&self, other: &StoredEntry) -> Result<Option<StoredEntry>, Refusal> {
        let (source, position) = (self.source(), other.entry.id);
        for place in [Some(source), self.offline_queue()].into_iter().flatten() {
            if let Some(shared) = place.at(position).await? {
                return Ok(Some(shared));
            }
        }
        // An import stores a separate copy for each party.
        if !source.router.stanza_ids().is_imported(position) {
            return Ok(None);
        }
        let filter = ArchiveFilter {
            start: Some(other.entry.time.saturating_sub(SEND_MILLIS)),
            end: Some(other.entry.time + SEND_MILLIS),
            ..ArchiveFilter::default()
        };
        let body = |version: &StoredEntry| version.stanza.payload.text_of("body", ns::CLIENT);
        let is_copy = |it: &StoredEntry| {
            it.id() == other.id()
                && it.entry.author.is_same(&other.entry.author)
                && body(it) == body(other)
        };
        let source = source.with(&source.peer_of(other));
        self.first(&source, filter, PageEnd::Oldest, other.id(), &is_copy)
            .await
    }

    /// Returns whether the archive has a retraction of the message, from about this time on.
    pub async fn has_retraction_of(
        &self,
        message: &MessageHistory,
        since: Millis,
    ) -> Result<bool, Refusal> {
        let original = &message.original;
        let mut ids = original.entry.sender_ids.clone();
        ids.extend(
            message
                .client_id()
                .into_iter()
                .chain([self.stanza_id(original)]),
        );
        let filter = ArchiveFilter {
            start: Some(since.saturating_sub(SEND_MILLIS)),
            after: Some(original.entry.id),
            ..ArchiveFilter::default()
        };
        let is_retraction = |it: &StoredEntry| match &it.entry.kind {
            EntryKind::Reference(Reference::Retraction(id)) => ids.contains(id),
            _ => false,
        };
        let source = self.source();
        let found = self.first(&source, filter, PageEnd::Oldest, "retract", &is_retraction);
        Ok(found.await?.is_some())
    }

    async fn find_by_sender_id(
        &self,
        source: &MessageSource<'_>,
        id: &str,
        is_selected: &(dyn Fn(&StoredEntry) -> bool + Sync),
    ) -> Result<Option<StoredEntry>, Refusal> {
        let has_id = |it: &StoredEntry| it.entry.has_id(id) && is_selected(it);
        let all = ArchiveFilter::default;
        if source.kind == SourceKind::OfflineQueue {
            return self
                .first(source, all(), PageEnd::Oldest, id, &has_id)
                .await;
        }
        if let Some(time) = message_id::time_of(id) {
            let nearby = ArchiveFilter {
                start: Some(time),
                end: Some(time + SEND_MILLIS),
                ..all()
            };
            if let Some(found) = self
                .first(source, nearby, PageEnd::Oldest, id, &has_id)
                .await?
            {
                return Ok(Some(found));
            }
        }
        let found = self
            .first(source, all(), PageEnd::Newest, id, &has_id)
            .await?;
        if let Some(newest) = found.as_ref().filter(|_| id.len() < UNIQUE_ID_BYTES) {
            let is_rival =
                |it: &StoredEntry| has_id(it) && !it.entry.author.is_same(&newest.entry.author);
            if self
                .first(source, all(), PageEnd::Newest, id, &is_rival)
                .await?
                .is_some()
            {
                let why =
                    format!("several senders have used the id {id}; use a stanza ID, or `sender`");
                return Err(Refusal::new(Code::BadRequest, why));
            }
        }
        Ok(found)
    }

    /// Returns the first stanza that contains `text` and is wanted. Fails at the search's limits.
    async fn first(
        &self,
        source: &MessageSource<'_>,
        filter: ArchiveFilter,
        end: PageEnd,
        text: &str,
        is_wanted: &(dyn Fn(&StoredEntry) -> bool + Sync),
    ) -> Result<Option<StoredEntry>, Refusal> {
        let (mut scan, mut budget) = (source.scan(filter, end), self.admin.pages.budget());
        loop {
            match scan.next(&mut budget).await {
                Ok(Some(saved)) if may_contain(&saved, text) => {
                    if let Some(found) = source.parse(saved).filter(is_wanted) {
                        return Ok(Some(found));
                    }
                }
                Ok(Some(_)) => {}
                Ok(None) => return Ok(None),
                Err(ScanError::Store(error)) => return Err(error.into()),
                Err(ScanError::TooLong) => {
                    let why = format!(
                        "the archive of {} is too long to search; use a stanza ID, or `with`",
                        self.jid
                    );
                    return Err(Refusal::new(Code::Limit, why));
                }
            }
        }
    }
}

pub fn check_enabled(admin: &Admin) -> Result<(), Refusal> {
    if admin.node.router.modules().has_archives {
        return Ok(());
    }
    let why = "message archives are disabled by modules.mam.enabled";
    Err(Refusal::new(Code::Disabled, why))
}

/// Returns the address for a correction or a retraction of a chat message. The session that received
/// the original may have ended, but an occupant needs its nick.
pub fn recipient_of(admin: &Admin, message: &StoredEntry) -> Jid {
    let router = &admin.node.router;
    let to = message.stanza.to.as_ref().unwrap_or(&message.sender);
    let is_occupant = router.has_rooms_at(to.domain())
        || (message.stanza.payload.has_ns(ns::MUC_USER) && !router.is_served(to.domain()));
    if is_occupant {
        to.clone()
    } else {
        to.to_bare()
    }
}
