//! `meerkatctl message ...`: lists, edits and removes the messages of an account's or a room's MAM
//! archive.

mod archive;
mod conversation;
mod edit;
mod list;
mod react;
mod remove;
mod remove_by_author;

use std::fmt;

use meerkat_modules::muc::operator;
use meerkat_services::conversation::MessageContent;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Jid, ns};

use self::archive::{Archive, StoredEntry};
pub(crate) use self::conversation::Conversation;
use super::shared::args;
use super::shared::text::one_line;
use super::stanza;
use crate::rule::Effect::{Change, ReadPrivate};
use crate::rule::Target::{Account, Peer, Recorded, Scope};
use crate::rule::{Rule, SiteRule, Target};
use crate::{Admin, Dispatcher, Refusal};

/// The commands of `meerkatctl message`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum MessageCommand {
    /// Print a page of a chat or a room, with edits, removals and reactions applied
    ///
    /// Markers and receipts are left out. For an account, a room in `with` applies that account's
    /// rights, block list and view of real JIDs. For the operator's view of a room, pass it as
    /// `archive`, without `with`.
    ///
    /// A page can be short although more messages follow, so continue until the cursor is null. In
    /// a chat, `replyTo.id` is a message's `id`, and in a room its `stanzaId`.
    ///
    /// An old page needs the later edits and reactions, which each node indexes in memory as it
    /// reads. After 10 seconds of that, the command fails with `busy`, and the next call continues.
    List(list::ListMessages),
    /// Print a message, with its current text
    ///
    /// Prefer the stanza ID for a client's message, because a client can repeat an `id`, and the
    /// search for one stops after 10 seconds.
    Get(MessageAddress),
    /// Replace a message's text, in its author's name
    ///
    /// Clients receive a correction (XEP-0308) with the same attachments, reply and data. The old
    /// text stays in the archive. An edit passes block lists, so that a reported message can be
    /// edited. To let users edit their own messages, send the correction with `stanza sendStanza`,
    /// which a block stops.
    ///
    /// The command fails for an encrypted message, for a chat message from another server, and if a
    /// later message has the same `id`. A restricted caller needs the rights for the author's
    /// account.
    Edit {
        #[command(flatten)]
        #[serde(flatten)]
        message: MessageAddress,
        /// The new text
        #[arg(long)]
        body: String,
    },
    /// Set a user's reactions to a message
    ///
    /// The list replaces the user's earlier reactions (XEP-0444). The user must be a member of a
    /// MUC Light room, or have a session in a MUC room. In a chat, a reaction or a reply fails if a
    /// later message has the same `id`.
    React(react::React),
    /// Erase a message and its edits from the archives, and notify the clients
    ///
    /// Clients receive a retraction (XEP-0424) from the author, or in a MUC room a moderation
    /// notice (XEP-0425). A room also sends a notice for each of the latest 16 corrections. This
    /// works even if the author is blocked, remote or deleted, or has left the room. Clients learn
    /// of the removal only from the archive if a later message has the same `id`, or if they are
    /// offline and block the author.
    ///
    /// Uploaded files stay; delete them with `upload remove`. Each party has its own copy of a
    /// private message in a room, so remove it from both archives. A message with the hint
    /// no-permanent-store can be removed while it is in the offline queue; from the sender's
    /// archive, pass `with`. Other unarchived messages cannot be removed.
    ///
    /// To remove a local user's chat message, a restricted caller needs the rights for that
    /// account.
    Remove {
        #[command(flatten)]
        #[serde(flatten)]
        message: MessageAddress,
        /// The reason, which users see in the notice, or with MUC Light in the archive
        #[arg(long)]
        reason: Option<String>,
    },
    /// Remove all messages of one author from a room or a domain, and print the progress
    ///
    /// Ban the author first, because the command does not stop new messages. Each message is
    /// removed as by `message remove`, with a notice unless it is still undelivered, and so are the
    /// author's reactions. The last line of the progress has `done`. If the command is interrupted,
    /// repeat it.
    ///
    /// It does not reach the recent history of a room without an archive, or the recipients' copies
    /// of private messages in rooms.
    RemoveByAuthor(remove_by_author::RemoveByAuthor),
}

const TARGETS: &[Target] = &[
    Account("archive"),
    Recorded("id"),
    Recorded("with"),
    Recorded("sender"),
];

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "message/list",
        ReadPrivate,
        &[Account("archive"), Recorded("with")],
    )
    .for_user_as_client(),
    Rule::manage("message/get", ReadPrivate, TARGETS).on_site_if(SiteRule::ReportedMessage),
    Rule::manage("message/edit", Change, TARGETS).saves_key_with_message(),
    // It has only the user's own rights, so the room may be in another domain.
    Rule::manage(
        "message/react",
        crate::rule::Effect::Send,
        &[Account("from"), Recorded("to"), Recorded("id")],
    )
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage("message/remove", Change, TARGETS).on_site_if(SiteRule::ReportedMessage),
    // An ad-hoc command ends when its form is full, and then continues when it is repeated.
    Rule::manage(
        "message/removeByAuthor",
        Change,
        &[Scope("room"), Scope("domain"), Peer("author")],
    )
    .stream()
    .ignores_key()
    .ad_hoc(true)
    .on_site(),
];

/// The arguments that name a message.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct MessageAddress {
    /// The room, or the account that sent or received the message
    #[arg(long, value_name = "JID")]
    archive: String,
    /// The message's stanza ID in that archive, or the `id` that its sender gave it
    #[arg(long)]
    id: String,
    /// Only a message of the chat with this JID, or in a room only one from this sender
    #[arg(long, value_name = "JID")]
    with: Option<String>,
    /// Only a message that this account has sent
    #[arg(long, value_name = "JID")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    sender: Option<String>,
}

impl MessageAddress {
    /// Returns `with` and `sender`.
    fn parties(&self) -> Result<(Option<BareJid>, Option<BareJid>), Refusal> {
        let parse = |text: &Option<String>| {
            let jid = text.as_deref().map(args::address).transpose();
            jid.map(|jid| jid.as_ref().map(Jid::bare))
        };
        Ok((parse(&self.with)?, parse(&self.sender)?))
    }
}

/// A message in a MAM archive.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct MessageDetails {
    /// The message's ID in this archive (XEP-0359).
    stanza_id: String,
    /// The `id` attribute, or empty.
    id: String,
    /// The `from` attribute. In a room, it is the sender's JID in that room.
    from: String,
    to: String,
    /// The sender's account, or the room for a system message.
    sender: String,
    #[serde(rename = "type")]
    type_: String,
    /// The current text. A removed message has none.
    body: Option<String>,
    /// The current content, as `list` shows it. Its `body` has no fallback text.
    content: MessageContent,
    /// The texts that edits have replaced, oldest first.
    earlier_bodies: Vec<String>,
    /// The time at which the server received the message, in RFC 3339 format.
    timestamp: String,
    /// The message as XML, without its edits.
    stanza: String,
    edited: bool,
    removed: bool,
}

impl fmt::Display for MessageDetails {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}  {} to {}  ", self.timestamp, self.sender, self.to)?;
        if self.removed {
            return f.write_str("(removed)");
        }
        let text = one_line(self.body.as_ref().unwrap_or(&self.stanza));
        write!(f, "{text}{}", if self.edited { "  (edited)" } else { "" })
    }
}

impl MessageCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List(arguments) => to.single(|admin| list::list(admin, arguments)),
            Self::RemoveByAuthor(arguments) => {
                to.list(|admin, items| remove_by_author::remove(admin, arguments, items))
            }
            Self::Get(message) => to.single(|admin| get(admin, message)),
            Self::Edit { message, body } => to.single(|admin| edit::edit(admin, message, body)),
            Self::React(arguments) => to.single(|admin| react::react(admin, arguments)),
            Self::Remove { message, reason } => {
                to.single(|admin| remove::remove(admin, message, reason))
            }
        }
    }
}

async fn get(admin: &Admin, address: MessageAddress) -> Result<MessageDetails, Refusal> {
    let archive = Archive::open(admin, &address.archive).await?;
    let message = archive.find(&address).await?;
    let original = &message.original;
    let text = |version: &StoredEntry| version.stanza.payload.text_of("body", ns::CLIENT);
    let address = |jid: &Option<Jid>| {
        jid.as_ref()
            .map_or(archive.jid.as_str(), Jid::as_str)
            .to_owned()
    };
    let published = if archive.is_room {
        operator::read_archived(&original.saved, true).ok()
    } else {
        None
    };
    let current = (!message.is_removed()).then(|| message.latest());
    let earlier = message.versions().take(message.corrections.len());
    Ok(MessageDetails {
        stanza_id: archive.stanza_id(original),
        id: original.id().to_owned(),
        from: address(&original.stanza.from),
        to: address(&original.stanza.to),
        sender: original.sender.bare_str().to_owned(),
        type_: original
            .stanza
            .type_
            .as_str()
            .unwrap_or("normal")
            .to_owned(),
        body: current.and_then(text),
        earlier_bodies: earlier
            .filter(|_| !message.is_removed())
            .filter_map(text)
            .collect(),
        content: current.map_or_else(MessageContent::default, |it| MessageContent::of(&it.stanza)),
        timestamp: format_utc(original.saved.time),
        stanza: stanza::xml(published.as_ref().unwrap_or(&original.stanza)),
        edited: !message.corrections.is_empty(),
        removed: message.is_removed(),
    })
}
