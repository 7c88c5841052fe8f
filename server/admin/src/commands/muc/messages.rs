//! `getRoomMessages`, which is the same for MUC and MUC Light rooms.

use std::fmt;

use meerkat_modules::muc::operator;
use meerkat_services::conversation::sender_in_room;
use meerkat_storage::archive::ArchiveFilter;
use serde::{Deserialize, Serialize};

use super::target::Target;
use crate::commands::shared::history::{self, History};
use crate::commands::shared::text::one_line;
use crate::{Code, Refusal, Subject};

/// The default and maximum page size, as in MongooseIM.
pub const MAX_PAGE_SIZE: u32 = 50;
/// The pages that are read to fill one, if its reader has blocked authors.
const MAX_READS: usize = 20;

/// The part of a room's archive that a caller wants.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[command(rename_all = "camelCase")]
pub struct MessagePage {
    /// The maximum number of messages; 50 if it is omitted or greater
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    page_size: Option<u32>,
    /// Only messages up to and including this time, such as 2026-01-31T12:00:00Z
    #[arg(long, value_name = "TIME")]
    before: Option<String>,
}

/// The result of `getRoomMessages`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct RoomMessages {
    /// The newest matching messages, oldest first.
    stanzas: Vec<RoomMessage>,
    /// The page size that was applied.
    limit: u32,
}

/// A message in a room's archive.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RoomMessage {
    /// The sender's JID in the room, or the room's own JID.
    sender: String,
    /// The time at which the room received the message, in RFC 3339 format.
    timestamp: String,
    /// The message's ID in the room's archive (XEP-0359).
    stanza_id: String,
    /// The message as XML. Its `muc#user` element has the sender's real JID.
    stanza: String,
    /// The `id` attribute, or empty.
    id: String,
    /// The text of `<body/>`, if the message has one.
    body: Option<String>,
    /// The sender's account, or the room for a system message. A user gets it only if the room shows
    /// real JIDs.
    #[serde(rename = "senderAccount")]
    sender_account: Option<String>,
}

impl fmt::Display for RoomMessages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = |it: &RoomMessage| format!("{}  {}", it.timestamp, one_line(&it.stanza));
        let lines: Vec<String> = self.stanzas.iter().map(line).collect();
        if lines.is_empty() {
            return f.write_str("No messages");
        }
        f.write_str(&lines.join("\n"))
    }
}

pub(in crate::commands) async fn read(
    room: Target<'_>,
    page: MessagePage,
) -> Result<RoomMessages, Refusal> {
    let node = &room.admin.node;
    if !node.config().modules.mam.enabled {
        let why = "rooms have no archive, because modules.mam is disabled";
        return Err(Refusal::new(Code::Disabled, why).about(Subject::Room));
    }
    let limit = page.page_size.unwrap_or(MAX_PAGE_SIZE).min(MAX_PAGE_SIZE);
    let until = history::upper_bound(page.before.as_deref())?;
    let sees_real_jids = room.check_archive_access().await?;
    let number = room.stored().await?.number;
    let mut history = History::open(room.store(), number, ArchiveFilter::default(), until).await?;
    let reader = match &room.admin.user {
        Some(user) => node.router.accounts().find(user).get().await?,
        None => None,
    };
    let mut shown = Vec::new();
    for _ in 0..MAX_READS {
        let wanted = limit as usize - shown.len();
        let mut page = history.previous_page(wanted).await?;
        let is_last = page.len() < wanted;
        if let Some(reader) = &reader {
            let is_blocked = |stanza| operator::is_blocked_by(reader, &stanza, sees_real_jids);
            page.retain(|(saved, _)| {
                !xmpp_core::Stanza::read_trusted(&saved.stanza).is_ok_and(is_blocked)
            });
        }
        shown.splice(..0, page);
        if is_last || shown.len() == limit as usize {
            break;
        }
    }
    let mut stanzas = Vec::new();
    for (saved, timestamp) in shown {
        let stanza_id = node.router.stanza_ids().of(&room.jid, number, &saved);
        let stanza = operator::read_archived(&saved, sees_real_jids).map_err(|_| {
            let why = format!("the archived message {stanza_id} is damaged; run `mam verify`");
            Refusal::new(Code::Unavailable, why)
        })?;
        let mut xml = Vec::new();
        stanza.write(&mut xml);
        let account = sender_in_room(&stanza).filter(|_| sees_real_jids);
        stanzas.push(RoomMessage {
            id: stanza.id.as_deref().unwrap_or_default().to_owned(),
            body: stanza.payload.text_of("body", xmpp_core::ns::CLIENT),
            sender_account: account.map(|jid| jid.bare_str().to_owned()),
            sender: stanza.from.unwrap_or_else(|| room.jid.jid()).to_string(),
            timestamp: timestamp.to_string(),
            stanza_id,
            stanza: String::from_utf8_lossy(&xml).into_owned(),
        });
    }
    Ok(RoomMessages { stanzas, limit })
}
