//! Mutes and bans users in a room, freezes it, and transfers its ownership.

use std::fmt;

use meerkat_modules::muc::management::{Restriction, Restrictions, RoomOperation};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::{RoomKind, execute};
use crate::commands::account::ban::{end_after, until_text};
use crate::commands::muc::RoomChange;
use crate::commands::shared::args;
use crate::commands::shared::text::{display_fields, one_line, row};
use crate::{Admin, Code, Refusal};

/// Reasons are short, because a room's record holds many of them.
const REASON_BYTES: usize = 256;

/// Arguments of `unmuteMember`, `unbanMember` and `transferOwnership`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct RoomUser {
    /// The room's JID
    #[arg(long, value_name = "JID")]
    room: String,
    /// The user's bare JID
    #[arg(long, value_name = "JID")]
    user: String,
}

/// Arguments of `muteMember` and `banMember`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct RestrictUser {
    /// The room's JID
    #[arg(long, value_name = "JID")]
    room: String,
    /// The user's bare JID
    #[arg(long, value_name = "JID")]
    user: String,
    /// The duration in seconds [default: until it is lifted]
    #[arg(long)]
    seconds: Option<u32>,
    /// The reason: one line of at most 256 bytes
    #[arg(long)]
    reason: Option<String>,
}

/// The result of `muteMember` and `banMember`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct NewRestriction {
    /// The room.
    jid: String,
    /// The time at which it ends, or null if it has no duration.
    until: Option<String>,
    message: String,
}

display_fields!(NewRestriction: message);

/// The result of `getRoomModeration`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct RoomModeration {
    /// The room.
    jid: String,
    frozen: bool,
    muted: Vec<RestrictedUser>,
    banned: Vec<RestrictedUser>,
}

/// A user who is muted in a room, or banned from it.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RestrictedUser {
    jid: String,
    /// The time at which it ends, or null if it has no duration.
    until: Option<String>,
    reason: Option<String>,
}

impl fmt::Display for RoomModeration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.jid)?;
        row(f, "frozen", if self.frozen { "yes" } else { "no" })?;
        self.muted.iter().try_for_each(|it| row(f, "muted", it))?;
        self.banned.iter().try_for_each(|it| row(f, "banned", it))
    }
}

impl fmt::Display for RestrictedUser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.jid, until_text(self.until.as_deref()))?;
        let mut reason = self.reason.iter();
        reason.try_for_each(|reason| write!(f, ": {}", one_line(reason)))
    }
}

/// A restriction that a command sets or lifts.
#[derive(Clone, Copy)]
pub enum Sanction {
    Mute,
    Ban,
}

impl Sanction {
    fn operation(self, user: &str, entry: Option<Restriction>) -> Result<RoomOperation, Refusal> {
        let user = args::account(user)?;
        Ok(match self {
            Sanction::Mute => RoomOperation::Mute(user, entry),
            Sanction::Ban => RoomOperation::Ban(user, entry),
        })
    }

    fn adjective(self) -> &'static str {
        match self {
            Sanction::Mute => "muted",
            Sanction::Ban => "banned",
        }
    }
}

pub async fn restrict(
    admin: &Admin,
    kind: RoomKind,
    sanction: Sanction,
    arguments: RestrictUser,
) -> Result<NewRestriction, Refusal> {
    let RestrictUser {
        room,
        user,
        seconds,
        reason,
    } = arguments;
    let room = kind.find(admin, &room)?;
    let is_invalid = |text: &String| text.len() > REASON_BYTES || text.contains(char::is_control);
    if reason.as_ref().is_some_and(is_invalid) {
        let why =
            format!("the reason must have at most {REASON_BYTES} bytes and no control characters");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let until = end_after(admin, seconds)?;
    let operation = sanction.operation(&user, Some(Restriction { until, reason }))?;
    execute(&room, operation).await?;
    let (jid, until) = (room.jid.to_string(), until.map(format_utc));
    let (state, end) = (sanction.adjective(), until_text(until.as_deref()));
    let message = format!("{jid}: {user} is {state}{end}");
    Ok(NewRestriction {
        jid,
        until,
        message,
    })
}

pub async fn lift(
    admin: &Admin,
    kind: RoomKind,
    sanction: Sanction,
    RoomUser { room, user }: RoomUser,
) -> Result<RoomChange, Refusal> {
    let room = kind.find(admin, &room)?;
    execute(&room, sanction.operation(&user, None)?).await?;
    Ok(room.change(&format!("{user} is not {}", sanction.adjective())))
}

pub async fn freeze(admin: &Admin, kind: RoomKind, room: String) -> Result<RoomChange, Refusal> {
    let room = kind.find(admin, &room)?;
    execute(&room, RoomOperation::Freeze(true)).await?;
    Ok(room.change("frozen"))
}

pub async fn unfreeze(admin: &Admin, kind: RoomKind, room: String) -> Result<RoomChange, Refusal> {
    let room = kind.find(admin, &room)?;
    execute(&room, RoomOperation::Freeze(false)).await?;
    Ok(room.change("not frozen"))
}

pub async fn transfer_ownership(
    admin: &Admin,
    kind: RoomKind,
    RoomUser { room, user }: RoomUser,
) -> Result<RoomChange, Refusal> {
    let (room, user) = (kind.find(admin, &room)?, args::account(&user)?);
    execute(&room, RoomOperation::TransferOwnership(user.clone())).await?;
    let change = room.change(&format!("{user} is the owner"));
    Ok(change.report_missing(admin, &[user]).await)
}

pub async fn show(admin: &Admin, kind: RoomKind, room: String) -> Result<RoomModeration, Refusal> {
    let room = kind.find(admin, &room)?;
    let stored = room.stored().await?;
    let bans = stored.bans(room.store()).await?;
    let now = admin.node.router.now();
    let describe = |all: Restrictions| {
        let active = all.into_iter().filter(|(_, entry)| entry.is_active(now));
        Vec::from_iter(active.map(|(user, entry)| RestrictedUser {
            jid: user.to_string(),
            until: entry.until.map(format_utc),
            reason: entry.reason,
        }))
    };
    Ok(RoomModeration {
        jid: room.jid.to_string(),
        frozen: stored.record.frozen,
        muted: describe(stored.record.muted),
        banned: describe(bans),
    })
}
