//! `message list`: a page of a chat or a room, as people see it.

use std::collections::BTreeMap;
use std::fmt;

use meerkat_modules::muc::operator;
use meerkat_router::storable::LIGHT_AFFILIATIONS;
use meerkat_services::archive::MAX_SEARCH_TERMS;
use meerkat_services::conversation::content::reactions_of;
use meerkat_services::conversation::{
    MessageContent, MessageKind, PageRequest, ScanError, ShownMessage,
};
use meerkat_storage::MessageId;
use meerkat_storage::archive::{PageEnd, search_terms};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Element, Jid};

use super::archive::{Archive, StoredEntry, check_enabled};
use crate::commands::muc::target::Target;
use crate::commands::shared::args;
use crate::commands::shared::text::one_line;
use crate::{Admin, Code, Refusal, Subject};

const DEFAULT_LIMIT: u32 = 50;
const MAX_LIMIT: u32 = 250;

/// The arguments of `list`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub struct ListMessages {
    /// The account whose view is returned, or a room
    #[arg(long, value_name = "JID")]
    archive: String,
    /// For an account: the other party of the chat, or a room
    #[arg(long, value_name = "JID")]
    with: Option<String>,
    /// The maximum number of messages, at most 250; 50 if omitted
    #[arg(long)]
    limit: Option<u32>,
    /// Only messages before this cursor: `older` of a page, or a message's `stanzaId`
    #[arg(long, value_name = "CURSOR")]
    before: Option<String>,
    /// Only messages after this cursor: `newer` of a page, or a message's `stanzaId`
    #[arg(long, value_name = "CURSOR")]
    after: Option<String>,
    /// Only messages whose current text has all these words; needs modules.mam.full_text
    #[arg(long, value_name = "WORDS")]
    search: Option<String>,
}

/// The result of `list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct MessageList {
    /// The messages, oldest first. Without a cursor, they are the newest.
    messages: Vec<ListedMessage>,
    /// The value of `before` for the previous page, or null at the start of the conversation.
    older: Option<String>,
    /// The value of `after` for the next page, or null at the end of the conversation.
    newer: Option<String>,
}

/// A message with its edits, its removal and its reactions applied.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct ListedMessage {
    /// The message's ID in this archive (XEP-0359).
    stanza_id: String,
    /// The ID that the sender gave the message, or empty.
    id: String,
    kind: ListedKind,
    /// The sender's account, the room for a system message, or room/nick if the reader may not know
    /// the account.
    sender: String,
    /// In a room, the sender's name in it.
    nick: Option<String>,
    /// The time at which the server received the message, in RFC 3339 format.
    timestamp: String,
    #[serde(flatten)]
    content: MessageContent,
    /// The reactions, in the order of their first senders.
    reactions: Vec<Reaction>,
    /// For the kind `membership`, the new affiliation of each user: `owner`, `member` or `none`.
    members: BTreeMap<String, String>,
    edited: bool,
    /// A removed message has no content and no reactions.
    removed: bool,
}

#[derive(Serialize, Deserialize, PartialEq)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
enum ListedKind {
    Message,
    System,
    Membership,
}

/// One emoji, and those who reacted with it.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct Reaction {
    emoji: String,
    /// Each has the form of a message's `sender`.
    senders: Vec<String>,
}

/// A conversation, and the rights of the account that reads it.
struct View<'a> {
    archive: Archive<'a>,
    /// The other party, if the conversation is a chat.
    peer: Option<BareJid>,
    /// `None` for an operator who reads a room.
    reader: Option<BareJid>,
    sees_real_jids: bool,
}

pub(super) async fn list(admin: &Admin, arguments: ListMessages) -> Result<MessageList, Refusal> {
    let limit = checked_limit(admin, &arguments)?;
    let view = View::open(admin, &arguments).await?;
    let source = view.archive.source();
    let source = view.peer.as_ref().map_or(source, |peer| source.with(peer));
    let (end, name, cursor) = match &arguments.after {
        Some(after) => (PageEnd::Oldest, "after", Some(after)),
        None => (PageEnd::Newest, "before", arguments.before.as_ref()),
    };
    let cursor = match cursor {
        Some(text) => Some(source.position_of(text).await?.ok_or_else(|| {
            let why = format!("{name} is not a cursor or a stanza ID of {}", source.owner);
            Refusal::new(Code::BadRequest, why)
        })?),
        None => None,
    };
    let blocker = match view.reader.as_ref().filter(|_| view.archive.is_room) {
        Some(reader) => source.router.accounts().find(reader).get().await?,
        None => None,
    };
    let is_hidden = |stored: &StoredEntry| {
        let is_blocked = |it| operator::is_blocked_by(it, &stored.stanza, view.sees_real_jids);
        blocker.as_ref().is_some_and(is_blocked)
    };
    let request = PageRequest {
        source,
        cursor,
        end,
        limit,
        text: arguments.search.clone(),
        is_hidden: &is_hidden,
    };
    let page = admin
        .pages
        .read(&request)
        .await
        .map_err(|error| match error {
            ScanError::Store(error) => Refusal::from(error),
            ScanError::TooLong => {
                let why =
                    "the page is far back in a large archive, which is being indexed; try again";
                Refusal::new(Code::Busy, why)
            }
        })?;
    let encode = |position: MessageId| source.router.stanza_ids().encode(source.number, position);
    // The way back includes the message at the cursor.
    let (older, newer) = match end {
        PageEnd::Newest => (
            page.next,
            cursor.map(|it| MessageId(it.0.saturating_sub(1))),
        ),
        PageEnd::Oldest => (cursor.map(|it| MessageId(it.0 + 1)), page.next),
    };
    Ok(MessageList {
        messages: page.messages.iter().map(|it| view.describe(it)).collect(),
        older: older.map(encode),
        newer: newer.map(encode),
    })
}

/// Checks the arguments that need no store, and returns the size of the page.
fn checked_limit(admin: &Admin, arguments: &ListMessages) -> Result<usize, Refusal> {
    check_enabled(admin)?;
    let bad = |why: String| Err(Refusal::new(Code::BadRequest, why));
    if arguments.before.is_some() && arguments.after.is_some() {
        return bad("before and after exclude each other".to_owned());
    }
    if let Some(text) = &arguments.search {
        if !admin.node.config().modules.mam.full_text {
            let why = "search needs modules.mam.full_text";
            return Err(Refusal::new(Code::Disabled, why));
        }
        if !(1..=MAX_SEARCH_TERMS).contains(&search_terms(text).count()) {
            return bad(format!(
                "search must have between 1 and {MAX_SEARCH_TERMS} words"
            ));
        }
    }
    match arguments.limit.unwrap_or(DEFAULT_LIMIT) {
        limit @ 1..=MAX_LIMIT => Ok(limit as usize),
        _ => bad(format!("limit must be between 1 and {MAX_LIMIT}")),
    }
}

impl<'a> View<'a> {
    async fn open(admin: &'a Admin, arguments: &ListMessages) -> Result<View<'a>, Refusal> {
        let router = &admin.node.router;
        let owner = args::owner(&arguments.archive)?;
        let with = arguments.with.as_deref().map(args::address).transpose()?;
        let bad = |why: &str| Err(Refusal::new(Code::BadRequest, why));
        if with
            .as_ref()
            .is_some_and(|it| it.is_full() && router.has_rooms_at(it.domain()))
        {
            return bad("with must not be an occupant; private messages in rooms are not listed");
        }
        let with = with.as_ref().map(Jid::bare);
        if router.has_rooms_at(owner.domain()) {
            return match with {
                None => View::of_room(admin, owner, admin.user.clone()).await,
                Some(_) => bad("with must be omitted if archive is a room"),
            };
        }
        if let Some(user) = admin.user.as_ref().filter(|user| **user != owner) {
            let why = format!("{user} can act only for its own account");
            return Err(Refusal::new(Code::NotAllowed, why).about(Subject::Account));
        }
        let Some(with) = with else {
            return bad("with is required if archive is an account");
        };
        let archive = Archive::open(admin, owner.as_str()).await?;
        if router.has_rooms_at(with.domain()) {
            return View::of_room(admin, with, Some(owner)).await;
        }
        Ok(View {
            archive,
            peer: Some(with),
            reader: Some(owner),
            sees_real_jids: true,
        })
    }

    async fn of_room(
        admin: &'a Admin,
        room: BareJid,
        reader: Option<BareJid>,
    ) -> Result<View<'a>, Refusal> {
        let as_reader = Admin {
            user: reader.clone(),
            ..admin.clone()
        };
        let target = Target {
            admin: &as_reader,
            jid: room.clone(),
        };
        Ok(View {
            sees_real_jids: target.check_archive_access().await?,
            archive: Archive::open(admin, room.as_str()).await?,
            peer: None,
            reader,
        })
    }

    fn describe(&self, message: &ShownMessage) -> ListedMessage {
        let original = &message.original;
        let kind = match MessageKind::of(&original.stanza, self.archive.is_room) {
            MessageKind::System => ListedKind::System,
            MessageKind::Membership => ListedKind::Membership,
            _ => ListedKind::Message,
        };
        let is_shown = !message.is_removed && kind != ListedKind::Membership;
        let current = message.correction.as_ref().unwrap_or(original);
        let shown = is_shown.then_some(current);
        let changes = original.stanza.payload.get("x", LIGHT_AFFILIATIONS);
        let changes = changes.filter(|_| kind == ListedKind::Membership);
        let member = |it: &Element| Some((it.content(), it.attribute("affiliation")?.to_owned()));
        let from = original
            .stanza
            .from
            .as_ref()
            .filter(|_| self.archive.is_room);
        ListedMessage {
            stanza_id: self.archive.stanza_id(original),
            id: original
                .entry
                .corrects()
                .unwrap_or(original.id())
                .to_owned(),
            sender: self.sender_of(original),
            nick: from.and_then(Jid::resource).map(str::to_owned),
            timestamp: format_utc(original.entry.time),
            content: shown
                .map_or_else(MessageContent::default, |it| MessageContent::of(&it.stanza)),
            reactions: self.reactions(message),
            members: changes
                .iter()
                .flat_map(Element::elements)
                .filter_map(member)
                .collect(),
            edited: !message.is_removed && current.entry.corrects().is_some(),
            removed: message.is_removed,
            kind,
        }
    }

    fn reactions(&self, message: &ShownMessage) -> Vec<Reaction> {
        let mut reactions = Vec::<Reaction>::new();
        let mut slots = BTreeMap::new();
        for stored in &message.reactions {
            for emoji in reactions_of(&stored.stanza).unwrap_or_default() {
                let slot = *slots.entry(emoji.clone()).or_insert(reactions.len());
                if slot == reactions.len() {
                    let senders = Vec::new();
                    reactions.push(Reaction { emoji, senders });
                }
                reactions[slot].senders.push(self.sender_of(stored));
            }
        }
        reactions
    }

    fn sender_of(&self, stored: &StoredEntry) -> String {
        let author = &stored.entry.author;
        let is_own = self
            .reader
            .as_ref()
            .is_some_and(|it| it.as_str() == author.bare_str());
        match &stored.stanza.from {
            Some(from) if author.is_occupant() || !(self.sees_real_jids || is_own) => {
                from.to_string()
            }
            _ => author.bare_str().to_owned(),
        }
    }
}

impl fmt::Display for MessageList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let older = self.older.iter().map(|it| format!("Older: --before={it}"));
        let newer = self.newer.iter().map(|it| format!("Newer: --after={it}"));
        let none = self.messages.is_empty().then(|| "No messages".to_owned());
        let messages = self.messages.iter().map(ListedMessage::line).chain(none);
        f.write_str(
            &older
                .chain(messages)
                .chain(newer)
                .collect::<Vec<_>>()
                .join("\n"),
        )
    }
}

impl ListedMessage {
    fn line(&self) -> String {
        let content = &self.content;
        let mut parts = vec![
            self.timestamp.clone(),
            self.stanza_id.clone(),
            self.sender.clone(),
        ];
        parts.extend(content.body.clone());
        parts.extend(content.attachments.iter().map(|it| it.url.clone()));
        parts.extend(
            self.members
                .iter()
                .map(|(jid, new)| format!("{jid}: {new}")),
        );
        let flags = [
            (content.encrypted, "(encrypted)"),
            (self.edited, "(edited)"),
            (self.removed, "(removed)"),
        ];
        parts.extend(flags.iter().filter(|it| it.0).map(|it| it.1.to_owned()));
        let reactions = self.reactions.iter();
        parts.extend(reactions.map(|it| format!("{} {}", it.emoji, it.senders.len())));
        one_line(&parts.join("  "))
    }
}
