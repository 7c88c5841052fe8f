//! The commands of `meerkatctl inbox` that list an account's conversations and mark them as read.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use futures_util::future::try_join_all;
use meerkat_config::HostedService;
use meerkat_modules::muc::record::RoomRecord;
use meerkat_modules::{Conversation, ConversationPage, Conversations, LastMessage};
use meerkat_router::account_cache::AccountInfo;
use meerkat_services::accounts::AccountError;
use meerkat_services::conversation::MessageContent;
use meerkat_services::conversation::reference::{CORRECTION, has_content};
use meerkat_storage::records::decode;
use meerkat_storage::rooms::ROOM;
use meerkat_storage::{Account, AccountNumber, MessageId};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{Type, ns};

use super::require_module;
use crate::commands::muc::list::title;
use crate::commands::muc_light::room::RoomOption;
use crate::commands::shared::account_data::{hosted_account, module_error, query_as};
use crate::commands::shared::args;
use crate::commands::shared::page::{PageArgs, PageSender};
use crate::commands::shared::text::one_line;
use crate::commands::stanza;
use crate::{Admin, Code, ItemSender, Refusal};

/// The number of last messages that are read concurrently.
const CONCURRENT_READS: usize = 4;
/// The number of rooms whose records are read together.
const RECORDS_PER_READ: usize = 200;
/// A disco feature that is offered whenever PEP runs.
const DISPLAYED_SYNCHRONIZATION: &str = "urn:xmpp:mds:server-assist:0";

/// Arguments of `listConversations`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListConversations {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// Only conversations with unread messages
    #[arg(long = "unreadOnly")]
    #[serde(default)]
    pub unread_only: bool,
    #[command(flatten)]
    #[serde(flatten)]
    pub page: PageArgs,
}

/// Arguments of `countUnread`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CountUnread {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
}

/// Arguments of `markAsRead`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MarkAsRead {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The bare JID of the other party or of the room
    #[arg(long, value_name = "JID")]
    pub with: String,
    /// The stanza ID or the ID of the last message that was read; the newest message if omitted
    #[arg(long = "upTo", value_name = "ID", allow_hyphen_values = true)]
    pub up_to: Option<String>,
}

/// A chat or a group of an account.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct ConversationEntry {
    /// The bare JID of the other party or of the room.
    with: String,
    /// `chat`, `muc` or `muc_light`.
    kind: String,
    /// The name of a room, which may be empty; `null` for a chat.
    name: Option<String>,
    /// All configuration fields of a MUC Light room, including the custom ones, ordered by key.
    options: Vec<RoomOption>,
    /// The number of unread messages. In a room, it stops at 100.
    unread: u64,
    last_message: ConversationMessage,
    /// `inbox`, `archive`, or one of `modules.inbox.boxes`.
    #[serde(rename = "box")]
    box_name: String,
    /// The time until which the user has muted the conversation.
    muted_until: Option<String>,
    /// The value of `after` that continues the list after this conversation.
    cursor: String,
}

/// The last message of a conversation. An edit changes neither its IDs nor its time.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct ConversationMessage {
    /// The `id` attribute, or empty.
    id: String,
    /// The ID in the account's MAM archive for a chat, and in the room's otherwise.
    stanza_id: String,
    /// The author's bare JID, the room's for a system message, or an anonymous occupant's JID.
    sender: String,
    /// The current text, unless the message has none or was removed.
    body: Option<String>,
    /// The current content, as `message list` shows it. Its `body` has no fallback text.
    content: MessageContent,
    timestamp: String,
    edited: bool,
    removed: bool,
    /// The message, its latest correction or its tombstone, as XML.
    stanza: String,
}

impl fmt::Display for ConversationEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (with, unread, last) = (&self.with, self.unread, &self.last_message);
        let text = one_line(last.body.as_deref().unwrap_or_default());
        write!(f, "{}  {with}  {unread} unread  {text}", last.timestamp)
    }
}

/// The result of `countUnread`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct UnreadTotals {
    /// The number of unread messages in all conversations.
    unread: u64,
    /// The number of conversations with unread messages.
    unread_conversations: usize,
    /// The number of all conversations.
    conversations: usize,
}

impl fmt::Display for UnreadTotals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (some, all) = (self.unread_conversations, self.conversations);
        write!(f, "{} unread in {some} of {all} conversations", self.unread)
    }
}

/// The result of `markAsRead`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct MarkedConversation {
    with: String,
    /// The number of messages that are still unread.
    unread: u64,
}

impl fmt::Display for MarkedConversation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}  {} unread", self.with, self.unread)
    }
}

pub(super) async fn list(
    admin: &Admin,
    arguments: ListConversations,
    items: ItemSender<'_, ConversationEntry>,
) -> Result<(), Refusal> {
    let after = arguments
        .page
        .after
        .as_deref()
        .map(parse_cursor)
        .transpose()?;
    let (_, account) = &find_owner(admin, &arguments.user).await?;
    let router = &admin.node.router;
    let inbox = Conversations { account, router };
    let failed = |error| module_error(account.jid.as_str(), error);
    let mut wanted = ConversationPage {
        after,
        // One more conversation shows whether there is a next page.
        limit: arguments
            .page
            .limit
            .map_or(usize::MAX, |limit| limit as usize + 1),
        unread_only: arguments.unread_only,
    };
    let mut page = PageSender::new(&arguments.page, items);
    // This repeats only if a last message has just expired.
    loop {
        let found = inbox.list_active(wanted).await.map_err(failed)?;
        for batch in found.chunks(RECORDS_PER_READ) {
            let mut rooms = read_rooms(admin, account, batch).await?;
            for chunk in batch.chunks(CONCURRENT_READS) {
                let reads = try_join_all(chunk.iter().map(|one| inbox.last_message(one)));
                for (conversation, last) in chunk.iter().zip(reads.await.map_err(failed)?) {
                    let Some(last) = last else { continue };
                    let room = rooms.remove(&conversation.archive);
                    let entry = describe(admin, account, conversation, last, room);
                    if !page.send(entry.cursor.clone(), entry).await? {
                        return Ok(());
                    }
                }
            }
        }
        if found.len() < wanted.limit {
            return Ok(());
        }
        wanted.after = found.last().map(|one| one.last);
    }
}

pub(super) async fn count_unread(
    admin: &Admin,
    arguments: CountUnread,
) -> Result<UnreadTotals, Refusal> {
    let (_, account) = &find_owner(admin, &arguments.user).await?;
    let router = &admin.node.router;
    let all = Conversations { account, router }
        .list_active(ConversationPage::ALL)
        .await;
    let all = all.map_err(|error| module_error(account.jid.as_str(), error))?;
    Ok(UnreadTotals {
        unread: all.iter().map(|one| one.unread).sum(),
        unread_conversations: all.iter().filter(|one| one.unread > 0).count(),
        conversations: all.len(),
    })
}

pub(super) async fn mark_as_read(
    admin: &Admin,
    arguments: MarkAsRead,
) -> Result<MarkedConversation, Refusal> {
    let with = args::contact(&arguments.with)?;
    let (stored, account) = &find_owner(admin, &arguments.user).await?;
    let router = &admin.node.router;
    let inbox = Conversations { account, router };
    let failed = |error| module_error(account.jid.as_str(), error);
    let missing = || {
        let why = format!("{} has no conversation with {with}", account.jid);
        Refusal::new(Code::NotFound, why)
    };
    let found = inbox
        .find(&with)
        .await
        .map_err(failed)?
        .ok_or_else(missing)?;
    let up_to = arguments.up_to.as_deref();
    let Some(message) = inbox.find_message(&found, up_to).await.map_err(failed)? else {
        let id = up_to.ok_or_else(missing)?;
        let why = format!("the conversation with {with} has no message with the ID {id}");
        return Err(Refusal::new(Code::NotFound, why));
    };
    let marked = inbox.mark_read(&found, message.id).await.map_err(failed)?;
    let marked = marked.ok_or_else(missing)?;
    let features = &router.modules().account_features;
    if features.contains(&DISPLAYED_SYNCHRONIZATION)
        && let Some(request) = inbox.displayed_request(&marked, &message)
    {
        query_as(admin, stored, Type::Set, &request).await?;
    }
    Ok(MarkedConversation {
        with: with.to_string(),
        unread: marked.unread,
    })
}

async fn find_owner(admin: &Admin, user: &str) -> Result<(Account, Arc<AccountInfo>), Refusal> {
    require_module(admin)?;
    let stored = hosted_account(admin, user).await?;
    let cached = admin.node.router.accounts().find(&stored.jid).get().await?;
    let cached = cached.ok_or_else(|| AccountError::Missing(stored.jid.clone()))?;
    Ok((stored, cached))
}

/// Reads the records of the rooms among these conversations.
async fn read_rooms(
    admin: &Admin,
    account: &AccountInfo,
    conversations: &[Conversation],
) -> Result<BTreeMap<AccountNumber, RoomRecord>, Refusal> {
    let mut rooms: Vec<_> = conversations.iter().map(|one| one.archive).collect();
    rooms.retain(|archive| *archive != account.number);
    let mut records = BTreeMap::new();
    if !rooms.is_empty() {
        let store = admin.node.router.store();
        for (room, record) in store.item_of_each(&rooms, ROOM, "").await? {
            records.insert(room, decode(&record)?);
        }
    }
    Ok(records)
}

fn describe(
    admin: &Admin,
    account: &AccountInfo,
    conversation: &Conversation,
    last: LastMessage,
    room: Option<RoomRecord>,
) -> ConversationEntry {
    let router = &admin.node.router;
    let kind = if conversation.archive == account.number {
        "chat"
    } else if router.has_service_at(conversation.peer.domain(), HostedService::MucLight) {
        "muc_light"
    } else {
        "muc"
    };
    let muted_until = conversation.settings.muted_until;
    let removed = !has_content(&last.stanza);
    ConversationEntry {
        with: conversation.peer.to_string(),
        kind: kind.to_owned(),
        name: room.as_ref().map(|room| title(room).to_owned()),
        options: (room.into_iter().flat_map(|room| room.fields))
            .map(|(key, value)| RoomOption { key, value })
            .collect(),
        unread: conversation.unread,
        last_message: ConversationMessage {
            id: last.original_id.unwrap_or_default(),
            stanza_id: last.original_stanza_id,
            sender: last.sender.to_string(),
            body: last.stanza.payload.text_of("body", ns::CLIENT),
            content: MessageContent::of(&last.stanza),
            timestamp: format_utc(conversation.time),
            edited: !removed && last.stanza.payload.has_ns(CORRECTION),
            removed,
            stanza: stanza::xml(&last.stanza),
        },
        box_name: conversation.box_name.clone(),
        muted_until: (muted_until > router.now()).then(|| format_utc(muted_until)),
        cursor: format!("{}-{}", conversation.time, conversation.last.0),
    }
}

/// A cursor is the time and the ID of a last message. Only the ID determines the order.
fn parse_cursor(text: &str) -> Result<MessageId, Refusal> {
    let parts = text.split_once('-');
    let cursor = parts
        .filter(|(time, _)| time.parse::<u64>().is_ok())
        .and_then(|(_, id)| id.parse().ok());
    let why = "after must be the cursor of a conversation, or next of the previous page";
    cursor
        .map(MessageId)
        .ok_or_else(|| Refusal::new(Code::BadRequest, why))
}
