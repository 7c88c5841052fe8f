//! Lists, adds and removes the members of a MUC Light room, and sends their messages.

use meerkat_modules::muc::affiliation::Affiliation;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Stanza};

use super::{LightRoom, find_user, namespace, provision_user, set_request};
use crate::commands::muc::RoomChange;
use crate::commands::muc::posting::{Poster, RoomSendResult};
use crate::commands::muc::target::Target;
use crate::commands::shared::content::ContentArgs;
use crate::commands::shared::text::display_fields;
use crate::commands::shared::{account_lookup, args};
use crate::{Admin, Code, ItemSender, Refusal, RefusalReason, Subject};

/// Arguments of `inviteUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct Invitation {
    #[command(flatten)]
    room: LightRoom,
    /// The member who adds the user, and whose rights apply
    #[arg(long, value_name = "JID")]
    sender: String,
    /// The user to add
    #[arg(long, value_name = "JID")]
    recipient: String,
}

/// Arguments of `kickUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct Kick {
    #[command(flatten)]
    room: LightRoom,
    /// The member to remove
    #[arg(long, value_name = "JID")]
    user: String,
}

/// Arguments of `sendMessageToRoom`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct RoomMessage {
    #[command(flatten)]
    room: LightRoom,
    /// The member who sends the message
    #[arg(long, value_name = "JID")]
    from: String,
    #[command(flatten)]
    #[serde(flatten)]
    content: ContentArgs,
}

/// A member of a MUC Light room.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct RoomMember {
    pub jid: String,
    /// `OWNER` or `MEMBER`.
    affiliation: String,
}

impl RoomMember {
    pub fn new((jid, affiliation): (String, Affiliation)) -> RoomMember {
        let affiliation = affiliation.as_str().to_ascii_uppercase();
        RoomMember { jid, affiliation }
    }
}

display_fields!(RoomMember: jid, affiliation.to_ascii_lowercase());

pub(super) async fn list(
    admin: &Admin,
    room: LightRoom,
    mut items: ItemSender<'_, RoomMember>,
) -> Result<(), Refusal> {
    let room = room.find(admin)?;
    room.check_member().await?;
    for member in room.stored().await?.members(room.store()).await? {
        items.send(RoomMember::new(member)).await?;
    }
    Ok(())
}

pub(super) async fn invite(admin: &Admin, arguments: Invitation) -> Result<RoomChange, Refusal> {
    let sender = provision_user(admin, &arguments.sender).await?.jid;
    let room = arguments.room.find(admin)?;
    let recipient = args::account(args::address(&arguments.recipient)?.bare_str())?;
    if !is_member(&room, &sender).await? {
        return Err(not_a_member(Code::NotAllowed, &room, &sender));
    }
    account_lookup::provision(admin, &recipient.jid()).await?;
    // The room would reject the request for a member, and would demote an owner.
    if is_member(&room, &recipient).await? {
        let change = room.change(&format!("{recipient} is already a member"));
        return Ok(change.report_missing(admin, &[recipient]).await);
    }
    let request = affiliation_request(&recipient, Affiliation::Member);
    let outcome = send_as_member(&room, &sender, request).await;
    match (outcome, is_member(&room, &recipient).await?) {
        // An error means that a concurrent request has added the user.
        (_, true) => {
            let change = room.change(&format!("{recipient} was added"));
            Ok(change.report_missing(admin, &[recipient]).await)
        }
        (Err(refusal), false) => Err(refusal),
        // The room skips such a user without an error (MUC Light section 4.5).
        (Ok(()), false) => {
            let why = format!("{recipient} was not added: it has blocked the room or {sender}");
            let router = &admin.node.router;
            let reason = if router.reaches(&room.jid.jid(), &recipient.jid(), None) {
                RefusalReason::BlockedByRecipient
            } else {
                RefusalReason::OutOfReach
            };
            let reason = admin.user.is_none().then_some(reason);
            let refusal = Refusal::new(Code::NotAllowed, why).about(Subject::Account);
            Err(refusal.because(reason))
        }
    }
}

pub(super) async fn kick(admin: &Admin, arguments: Kick) -> Result<RoomChange, Refusal> {
    let room = arguments.room.find(admin)?;
    let user = args::address(&arguments.user)?.bare();
    room.check_member().await?;
    // A member needs no local account, so the account is checked only to report the exact cause.
    if !is_member(&room, &user).await? {
        if admin.user.is_none() && admin.node.router.is_served(user.domain()) {
            find_user(admin, user.as_str()).await?;
        }
        let refusal = not_a_member(Code::NotFound, &room, &user);
        // In MongooseIM's user API, the owner can repeat a kick without an error.
        if let Some(caller) = &admin.user
            && affiliation(&room, caller).await? == Affiliation::Owner
        {
            return Ok(room.no_change(&refusal));
        }
        return Err(refusal);
    }
    let request = affiliation_request(&user, Affiliation::None);
    // After a node's failure, the room may get the request twice, and reject the second.
    if let Err(refusal) = room.request(None, request).await
        && (refusal.is_temporary() || is_member(&room, &user).await?)
    {
        return Err(refusal);
    }
    Ok(room.change(&format!("{user} was removed")))
}

pub(super) async fn send_message(
    admin: &Admin,
    arguments: RoomMessage,
) -> Result<RoomSendResult, Refusal> {
    let room = arguments.room.find(admin);
    if let Ok(room) = &room {
        room.expect_message();
    }
    let sender = provision_user(admin, &arguments.from).await?.jid;
    let room = room?;
    let sent = room.post_content(Poster::User(sender.jid()), arguments.content);
    sent.await
        .map_err(|refusal| explain_to_member(refusal, &room, &sender))
}

/// Sends a member's stanza to the room.
pub(super) async fn send_as_member(
    room: &Target<'_>,
    member: &BareJid,
    stanza: Stanza,
) -> Result<(), Refusal> {
    let sent = room.send_as(member.jid(), room.jid.jid(), stanza).await;
    sent.map_err(|refusal| explain_to_member(refusal, room, member))
}

/// To other users than its members, the room claims not to exist (MUC Light section 7.1).
fn explain_to_member(refusal: Refusal, room: &Target<'_>, user: &BareJid) -> Refusal {
    match refusal.subject {
        Some(Subject::Occupant) => not_a_member(Code::NotAllowed, room, user),
        _ => refusal,
    }
}

async fn is_member(room: &Target<'_>, user: &BareJid) -> Result<bool, Refusal> {
    Ok(affiliation(room, user).await? >= Affiliation::Member)
}

async fn affiliation(room: &Target<'_>, user: &BareJid) -> Result<Affiliation, Refusal> {
    let stored = room.stored().await?;
    Ok(stored.affiliation_of(room.store(), user).await?)
}

fn not_a_member(code: Code, room: &Target<'_>, user: &BareJid) -> Refusal {
    let why = format!("{user} is not a member of {}", room.jid);
    Refusal::new(code, why).about(Subject::Occupant)
}

/// MUC Light section 5.4.
fn affiliation_request(user: &BareJid, affiliation: Affiliation) -> Stanza {
    let namespace = namespace("affiliations");
    let change = Element::new("user", &namespace)
        .attr("affiliation", affiliation.as_str())
        .text(user.as_str());
    set_request(&namespace, [change])
}
