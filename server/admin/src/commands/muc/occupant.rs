//! The commands that send a user's own stanza. The room treats it like one from the user's client.

use meerkat_modules::muc::affiliation::Affiliation;
use meerkat_modules::muc::nick;
use meerkat_router::observer::is_observer;
use meerkat_services::accounts::AccountError;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid, Stanza, Type, ns};

use super::posting::{Poster, RoomSendResult};
use super::target::Target;
use super::{Reason, Room, RoomChange};
use crate::commands::shared::args;
use crate::commands::shared::content::ContentArgs;
use crate::commands::stanza;
use crate::{Admin, Code, Refusal, Subject};

/// Arguments of `sendPrivateMessage`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[command(rename_all = "camelCase")]
pub struct PrivateMessage {
    #[command(flatten)]
    room: Room,
    /// The full JID of a session that is in the room
    #[arg(long, value_name = "JID")]
    from: String,
    /// The recipient's nickname
    #[arg(long)]
    to_nick: String,
    #[command(flatten)]
    #[serde(flatten)]
    content: ContentArgs,
}

/// Arguments of `enterRoom`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct EnterRoom {
    #[command(flatten)]
    room: Room,
    /// The full JID of a session
    #[arg(long, value_name = "JID")]
    user: String,
    /// The nickname in the room
    #[arg(long)]
    nick: String,
    /// The room's password
    #[arg(long)]
    password: Option<String>,
}

/// Arguments of `exitRoom`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct ExitRoom {
    #[command(flatten)]
    room: Room,
    /// The full JID of a session
    #[arg(long, value_name = "JID")]
    user: String,
    /// No effect, because a session has one nickname; accepted for compatibility with mongooseimctl
    #[arg(long)]
    nick: Option<String>,
}

/// XEP-0045 section 7.5.
pub(super) async fn send_private_message(
    admin: &Admin,
    arguments: PrivateMessage,
) -> Result<RoomSendResult, Refusal> {
    let room = arguments.room.find(admin)?;
    let from = find_sender(&room, &arguments.from).await?;
    let to = occupant_jid(&room, &arguments.to_nick)?;
    let message = Stanza::message(Type::Chat).with_to(to.clone());
    let message = arguments.content.add_to(message, admin, &from, &to).await?;
    let message = message.with_child(&Element::new("x", ns::MUC_USER));
    let outcome = format!("sent to {}", arguments.to_nick);
    room.post(Poster::User(from), message, &outcome).await
}

pub(super) async fn enter(admin: &Admin, arguments: EnterRoom) -> Result<RoomChange, Refusal> {
    let room = arguments.room.find(admin)?;
    let user = find_session(admin, &arguments.user)?;
    let password = arguments.password.as_deref();
    join(&room, user.clone(), &arguments.nick, password).await?;
    Ok(room.change(&format!("{user} entered as {}", arguments.nick)))
}

/// XEP-0045 section 7.2.
pub(super) async fn join(
    room: &Target<'_>,
    session: Jid,
    nick: &str,
    password: Option<&str>,
) -> Result<(), Refusal> {
    let password = password.map(|password| Element::new("password", ns::MUC).text(password));
    let presence =
        Stanza::presence(Type::None).with_child(&Element::new("x", ns::MUC).children(password));
    room.send_as(session, occupant_jid(room, nick)?, presence)
        .await
}

/// XEP-0045 section 7.14.
pub(super) async fn exit(admin: &Admin, arguments: ExitRoom) -> Result<RoomChange, Refusal> {
    let room = arguments.room.find(admin)?;
    let user = find_session(admin, &arguments.user)?;
    // A room that does not exist ignores unavailable presence.
    room.stored().await?;
    let presence = Stanza::presence(Type::Unavailable);
    room.send_as(user.clone(), room.jid.jid(), presence).await?;
    Ok(room.change(&format!("{user} is no longer in the room")))
}

/// Sends a direct invitation (XEP-0249), which includes the room's password.
pub(super) async fn invite(
    admin: &Admin,
    room: Room,
    sender: String,
    recipient: String,
    reason: Reason,
    bounce: bool,
) -> Result<RoomSendResult, Refusal> {
    let room = room.find(admin)?;
    let (sender, recipient) = (args::address(&sender)?, args::address(&recipient)?);
    let inviter = admin.user.clone().unwrap_or_else(|| sender.bare());
    let password = password_for(admin, &room, &inviter).await?;
    let invitation = Element::new("x", ns::CONFERENCE)
        .attr("jid", room.jid.as_str())
        .attr_opt("password", Some(password).filter(|text| !text.is_empty()))
        .attr_opt("reason", reason.reason);
    let result = room.send_result(&format!("{recipient} was invited"));
    let message = Stanza::message(Type::None)
        .with_id(&result.id)
        .with_from(sender)
        .with_to(recipient)
        .with_child(&invitation);
    let message = stanza::validated(&message, admin)?;
    let options = stanza::SendOptions {
        bounce,
        ..Default::default()
    };
    let key = admin.key_for(&message, &result).await?;
    stanza::send_with_key(admin, message, options, key).await?;
    Ok(result)
}

/// Returns the password for an invitation. As in MongooseIM, the sender must have access to the
/// room. In the user API it is empty unless the user is an owner, because only owners can read it.
async fn password_for(
    admin: &Admin,
    room: &Target<'_>,
    sender: &BareJid,
) -> Result<String, Refusal> {
    let stored = room.stored().await?;
    let affiliation = stored.affiliation_of(room.store(), sender).await?;
    let config = stored.record.config;
    let is_open = !config.members_only && config.password.is_empty();
    let is_server_admin = admin.node.config().general.admins.contains(sender);
    let has_access = match affiliation {
        Affiliation::Owner | Affiliation::Admin | Affiliation::Member => true,
        Affiliation::None if is_open => true,
        _ => is_server_admin || room.session_of(sender).await?.is_some(),
    };
    if !has_access {
        let why = format!("{sender} has no access to {}", room.jid);
        return Err(Refusal::new(Code::NotAllowed, why).about(Subject::Occupant));
    }
    if admin.user.is_some() && affiliation != Affiliation::Owner {
        return Ok(String::new());
    }
    Ok(config.password)
}

/// Like [`find_sender`], but an operator may omit the resource too. An owner then need not be in the
/// room: MongooseIM's REST API creates a room by joining it with the owner's bare JID, and backends
/// send from that JID afterwards.
pub(super) async fn find_speaker(room: &Target<'_>, text: &str) -> Result<Poster, Refusal> {
    let jid = args::address(text)?;
    if room.admin.user.is_some() || jid.is_full() {
        return find_sender(room, text).await.map(Poster::User);
    }
    if let Some(session) = room.session_of(&jid.bare()).await? {
        return Ok(Poster::User(session));
    }
    let owners = room.list("affiliation", "owner").await?;
    if owners.iter().any(|owner| owner.jid == jid.as_str()) {
        return Ok(Poster::Operator(jid));
    }
    let why = format!("{jid} is neither an occupant nor an owner of {}", room.jid);
    Err(Refusal::new(Code::NotAllowed, why))
}

/// Like [`find_session`], but a user may omit the resource. Its session in the room is then
/// preferred.
pub(super) async fn find_sender(room: &Target<'_>, text: &str) -> Result<Jid, Refusal> {
    let admin = room.admin;
    let Some(user) = admin.user.as_ref().filter(|user| user.as_str() == text) else {
        return find_session(admin, text);
    };
    if let Some(session) = room.session_of(user).await? {
        return Ok(session);
    }
    let sessions = admin.node.router.cluster().find(user);
    let session = sessions.iter().find(|entry| !is_observer(entry));
    session.map(|entry| entry.jid.clone()).ok_or_else(|| {
        Refusal::new(Code::NotFound, format!("{user} has no session")).about(Subject::Session)
    })
}

/// Parses the full JID of a session, and checks that some node has that session.
pub(super) fn find_session(admin: &Admin, text: &str) -> Result<Jid, Refusal> {
    let jid = args::session(text)?;
    let router = &admin.node.router;
    if !router.is_served(jid.domain()) {
        return Err(AccountError::NotServed(jid.domain().to_owned()).into());
    }
    let sessions = router.cluster().find(&jid.bare());
    if !sessions.iter().any(|entry| entry.jid == jid) {
        let why = format!("there is no session {jid}");
        return Err(Refusal::new(Code::NotFound, why).about(Subject::Session));
    }
    Ok(jid)
}

fn occupant_jid(room: &Target<'_>, nick: &str) -> Result<Jid, Refusal> {
    nick::address(&room.jid, nick).map_err(Refusal::from_service)
}
