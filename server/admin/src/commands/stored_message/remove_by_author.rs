//! `message removeByAuthor`: removes every message of one author from a room, or from the chats and
//! rooms of a domain. It passes tombstones, so a repeated command continues an interrupted one.

use std::collections::HashSet;

use meerkat_modules::muc::related::RelatedStanzas;
use meerkat_services::conversation::content::reactions_of;
use meerkat_services::conversation::reference::is_tombstone;
use meerkat_services::conversation::{MessageSource, ScanBudget, ScanError};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountPager, MessageId};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, ns};

use super::archive::{Archive, MessageHistory, StoredEntry};
use super::remove;
use crate::commands::shared::args;
use crate::commands::shared::text::{counted, display_fields};
use crate::{Admin, Code, ItemSender, Refusal};

/// The progress is reported after this many messages, and after this many archives.
const REPORT_INTERVAL: u64 = 1_000;
/// Maximum number of entries in the sets that prevent counting or announcing a message twice.
const MAX_REMEMBERED: usize = 250_000;

/// The arguments of `removeByAuthor`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub struct RemoveByAuthor {
    /// The author, who may be on another server, or deleted
    #[arg(long, value_name = "JID")]
    author: String,
    /// Remove the messages in this room
    #[arg(long, value_name = "JID")]
    room: Option<String>,
    /// Remove the messages in all chats and rooms of this domain
    #[arg(long)]
    domain: Option<String>,
    /// The reason, which users see in each notice
    #[arg(long)]
    reason: Option<String>,
    /// Only count the messages
    #[arg(long)]
    #[serde(default)]
    dry_run: bool,
}

/// The state of a removal. The last item has `done`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct RemovalProgress {
    /// The number of messages so far. Edits and reactions are removed too, and are not counted.
    messages: u64,
    /// The number of archives that were searched so far.
    archives: u64,
    /// The account or room that was searched last, or null in the last item and on the site.
    archive: Option<String>,
    dry_run: bool,
    done: bool,
    message: String,
}

display_fields!(RemovalProgress: message);

struct Removal<'a, 'o> {
    admin: &'a Admin,
    author: BareJid,
    reason: Option<&'a str>,
    is_dry_run: bool,
    items: ItemSender<'o, RemovalProgress>,
    messages: u64,
    archives: u64,
    /// Both parties of a chat share one stored copy, which a dry run meets twice.
    seen: HashSet<MessageId>,
    /// The IDs of the current archive's messages so far, which their corrections name.
    known_ids: HashSet<String>,
}

pub(super) async fn remove(
    admin: &Admin,
    arguments: RemoveByAuthor,
    items: ItemSender<'_, RemovalProgress>,
) -> Result<(), Refusal> {
    let mut removal = Removal {
        admin,
        author: args::address(&arguments.author)?.bare(),
        reason: arguments.reason.as_deref().filter(|it| !it.is_empty()),
        is_dry_run: arguments.dry_run,
        items,
        messages: 0,
        archives: 0,
        seen: HashSet::new(),
        known_ids: HashSet::new(),
    };
    match (&arguments.room, &arguments.domain) {
        (Some(room), None) => removal.in_room(room).await?,
        (None, Some(domain)) => removal.in_domain(domain).await?,
        _ => {
            return Err(Refusal::new(
                Code::BadRequest,
                "either room or domain is required",
            ));
        }
    }
    if !removal.is_dry_run {
        let (author, messages) = (&removal.author, removal.messages);
        tracing::info!(%author, messages, "operator removed an author's messages");
    }
    removal.report(None).await
}

impl Removal<'_, '_> {
    async fn in_room(&mut self, room: &str) -> Result<(), Refusal> {
        let archive = Archive::open(self.admin, room).await?;
        if !archive.is_room {
            return Err(Refusal::new(
                Code::BadAddress,
                format!("{room} is not a room"),
            ));
        }
        self.items.opened();
        self.in_archive(&archive).await
    }

    async fn in_domain(&mut self, domain: &str) -> Result<(), Refusal> {
        let (admin, router) = (self.admin, &self.admin.node.router);
        let domain = args::served_domain(admin, domain)?;
        // A local author's archive has the same stored copies.
        if router.is_served(self.author.domain()) {
            admin.check_may_act_for(&self.author)?;
        }
        self.items.opened();
        for name in admin
            .node
            .config()
            .room_domains(&domain)
            .iter()
            .chain([&domain])
        {
            let mut owners = AccountPager::new(router.store(), name);
            while let Some(owner) = owners.next().await? {
                if !admin.is_protected(&owner.jid) {
                    let archive = Archive {
                        admin,
                        is_room: *name != domain,
                        number: owner.number,
                        jid: owner.jid,
                    };
                    self.in_archive(&archive).await?;
                }
            }
        }
        Ok(())
    }

    async fn in_archive(&mut self, archive: &Archive<'_>) -> Result<(), Refusal> {
        let before = self.messages;
        self.known_ids.clear();
        for source in [Some(archive.source()), archive.offline_queue()]
            .into_iter()
            .flatten()
        {
            self.in_source(archive, source).await?;
        }
        self.archives += 1;
        // The position of an archive would show with whom the author has chatted.
        let has_news = self.messages > before && !self.admin.is_on_site;
        if has_news || self.archives.is_multiple_of(REPORT_INTERVAL) {
            self.report(Some(&archive.jid)).await?;
        }
        Ok(())
    }

    async fn in_source(
        &mut self,
        archive: &Archive<'_>,
        all: MessageSource<'_>,
    ) -> Result<(), Refusal> {
        let is_own = archive.jid == self.author && !archive.is_room;
        let source = if is_own { all } else { all.with(&self.author) };
        let mut filter = ArchiveFilter {
            sent: is_own,
            ..ArchiveFilter::default()
        };
        let mut scan = source.scan(filter.clone(), PageEnd::Oldest);
        loop {
            // Short scans leave the turns for deep ones to requests that have a deadline.
            let saved = match scan.next(&mut ScanBudget::recent()).await {
                Ok(Some(saved)) => saved,
                Ok(None) => return Ok(()),
                Err(ScanError::Store(error)) => return Err(error.into()),
                Err(ScanError::TooLong) => {
                    filter.after = scan.passed.map(|(_, last)| last);
                    scan = source.scan(filter.clone(), PageEnd::Oldest);
                    continue;
                }
            };
            let is_authors = |it: &StoredEntry| {
                it.entry.author.bare_str() == self.author.as_str() && is_removable(it)
            };
            if let Some(version) = source.parse(saved).filter(is_authors) {
                Box::pin(self.remove_version(archive, version)).await?;
            }
        }
    }

    /// Removes an original or a correction by itself, which needs no search for the other versions.
    async fn remove_version(
        &mut self,
        archive: &Archive<'_>,
        version: StoredEntry,
    ) -> Result<(), Refusal> {
        if self.seen.len().max(self.known_ids.len()) >= MAX_REMEMBERED {
            (self.seen, self.known_ids) = Default::default();
        }
        let entry = &version.entry;
        let is_message = entry
            .corrects()
            .is_none_or(|id| !self.known_ids.contains(id));
        let ids = entry
            .sender_ids
            .iter()
            .map(String::as_str)
            .chain(entry.corrects());
        self.known_ids.extend(ids.map(str::to_owned));
        if is_tombstone(&version.stanza) || !self.seen.insert(entry.id) {
            return Ok(());
        }
        let is_counted = is_message && entry.is_version() && entry.is_shown();
        if !self.is_dry_run {
            self.erase(archive, version, is_counted).await?;
        }
        self.messages += u64::from(is_counted);
        if is_counted && self.messages.is_multiple_of(REPORT_INTERVAL) {
            self.report(Some(&archive.jid)).await?;
        }
        Ok(())
    }

    async fn erase(
        &mut self,
        archive: &Archive<'_>,
        version: StoredEntry,
        is_announced: bool,
    ) -> Result<(), Refusal> {
        if let Some(room) = archive.room() {
            let request = remove::moderation(&archive.stanza_id(&version), self.reason)
                .child(RelatedStanzas::only(version.entry.id).to_element());
            return match remove::moderate(&room, request).await {
                // The message has just expired, or its room was destroyed.
                Err(refusal) if refusal.code == Code::NotFound => Ok(()),
                outcome => outcome,
            };
        }
        let mut copies = vec![version.clone()];
        let mut is_undelivered = is_queued(archive, &version).await?;
        if let Some(other) = archive
            .other_party(archive.source().peer_of(&version))
            .await?
        {
            copies.extend(other.copy_of(&version).await?);
            is_undelivered |= is_queued(&other, &version).await?;
        }
        let has_arrived = copies.len() > 1;
        let message = MessageHistory::of(version);
        let retraction = remove::retraction(archive, &message, self.reason)?;
        remove::write_tombstones(self.admin, copies, &retraction).await?;
        // Notices of messages that no client has received would only fill the offline queue.
        if is_announced && !is_undelivered {
            // A recipient who rejects the notice learns of the removal from its archive.
            remove::notify(self.admin, &message.original, retraction, has_arrived).await?;
        }
        Ok(())
    }

    async fn report(&mut self, archive: Option<&BareJid>) -> Result<(), Refusal> {
        let messages = counted(self.messages, "message");
        let verb = if self.is_dry_run { "found" } else { "removed" };
        let done = archive.is_none();
        // The names would show with whom the author has chatted.
        let archive = archive.filter(|_| !self.admin.is_on_site);
        let message = match archive {
            Some(archive) => format!("{archive}: {messages} {verb} so far"),
            None if !done => format!("{messages} {verb} so far"),
            None if self.is_dry_run => format!(
                "{messages} of {} would be removed; nothing was removed",
                self.author
            ),
            None => format!("{messages} of {} removed", self.author),
        };
        let progress = RemovalProgress {
            messages: self.messages,
            archives: self.archives,
            archive: archive.map(BareJid::to_string),
            dry_run: self.is_dry_run,
            done,
            message,
        };
        self.items.send(progress).await
    }
}

/// Returns true for a version, a reaction, and the fallback text of any other reference, which older
/// clients show. This server's own notices stay.
fn is_removable(stored: &StoredEntry) -> bool {
    let body = stored.stanza.payload.text_of("body", ns::CLIENT);
    let is_notice = body.is_some_and(|body| body.starts_with(remove::FALLBACK_TEXT));
    stored.entry.is_version()
        || (stored.entry.has_content && !is_notice)
        || reactions_of(&stored.stanza).is_some_and(|emoji| !emoji.is_empty())
}

async fn is_queued(archive: &Archive<'_>, version: &StoredEntry) -> Result<bool, Refusal> {
    Ok(match archive.offline_queue() {
        Some(queue) => queue.at(version.entry.id).await?.is_some(),
        None => false,
    })
}
