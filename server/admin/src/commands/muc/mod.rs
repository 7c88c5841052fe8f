//! `meerkatctl muc ...`: MUC rooms, with MongooseIM's command names. Most commands send a stanza to
//! the room with owner privileges. Those in `occupant.rs` have only the rights of their user.

mod config;
mod create;
mod direct_invitation;
pub(super) mod list;
pub mod messages;
pub(super) mod missing;
mod mongooseim_config;
mod occupant;
pub(super) mod posting;
pub(super) mod target;
mod user_view;

use meerkat_modules::muc::affiliation::{Affiliation, Role};
use meerkat_modules::muc::operator::NO_TOMBSTONE;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Stanza, Type, ns};

use self::messages::MessagePage;
use self::missing::MissingAccounts;
use self::posting::{Poster, RoomSendResult};
use self::target::Target;
use super::shared::content::ContentArgs;
use super::shared::room_management::RoomKind::Muc;
use super::shared::room_management::members::{self as batches, MemberBatch};
use super::shared::room_management::moderation::Sanction::{Ban, Mute};
use super::shared::room_management::moderation::{self, RestrictUser, RoomUser};
use super::shared::text::display_fields;
use super::shared::{account_lookup, args};
use crate::rule::Effect::{Change, Read, ReadPrivate, Send};
use crate::rule::Rule;
use crate::rule::Target::{Account, Peer, Recorded, Scope};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl muc`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum MucCommand {
    /// Create a persistent room
    ///
    /// If a member's JID is invalid, no room is created. modules.muc.rooms_per_day does not limit
    /// this command.
    CreateInstantRoom(create::CreateRoom),
    /// Destroy a room and its archive, and notify its occupants
    DeleteRoom {
        #[command(flatten)]
        room: Room,
        #[command(flatten)]
        reason: Reason,
        /// Let any user re-create the room by joining it, which otherwise fails for 30 days
        #[arg(long)]
        #[serde(default)]
        release: bool,
    },
    /// List rooms, including hidden ones, with the cluster node that owns each
    ///
    /// The time for a page with `after` does not depend on the number of rooms. `filter` reads
    /// rooms until the page is full. `from` queries each room of the page that is in use or
    /// temporary, and in a cluster loads every room of the page.
    ListRooms(list::ListRooms),
    /// Count the rooms of a MUC service, including hidden ones
    ///
    /// The command reads every room.
    CountRooms {
        /// The MUC service, such as conference.example.com
        #[arg(long, value_name = "DOMAIN")]
        muc_domain: String,
    },
    /// List a room's occupants
    ListRoomUsers(Room),
    /// List a room's owners, admins, members and outcasts
    ListRoomAffiliations {
        #[command(flatten)]
        room: Room,
        /// List only this affiliation
        #[arg(long, ignore_case = true)]
        affiliation: Option<Affiliation>,
    },
    /// Set the affiliation of a JID; an outcast is banned
    SetUserAffiliation {
        #[command(flatten)]
        room: Room,
        /// An account, or a whole domain
        #[arg(long, value_name = "JID")]
        user: String,
        /// The new affiliation
        #[arg(long, ignore_case = true)]
        affiliation: Affiliation,
    },
    /// Add members, and print the result for each. Exit code: 1 if any failed
    ///
    /// Only the affiliations change. To notify a new member, use `muc inviteUser`.
    ///
    /// A failed item does not stop the others, and the HTTP status is still 200, so check the
    /// `code` of each result.
    AddMembers(MemberBatch),
    /// Remove members, and print the result for each. Exit code: 1 if any failed
    ///
    /// An owner cannot be removed. A removed member can stay in a room that is not members-only.
    ///
    /// A failed item does not stop the others, and the HTTP status is still 200, so check the
    /// `code` of each result.
    RemoveMembers(MemberBatch),
    /// Hand a room over to a member, who becomes its only owner
    TransferOwnership(RoomUser),
    /// Stop a user from posting to a room, even after leaving and returning
    ///
    /// A mute also stops private messages, reactions, corrections, retractions and subjects, which
    /// get the error `forbidden`. Read markers, receipts, chat states, invitations and status texts
    /// still pass. A new mute replaces the earlier one, and causes no notification or event. A room
    /// has at most 1,000 mutes, and a reason at most 256 bytes. The user's role does not change,
    /// and `sendMessageToRoom` obeys a mute only with `asUser`.
    MuteMember(RestrictUser),
    /// Lift a user's mute
    UnmuteMember(RoomUser),
    /// Remove a user from a room, and keep the user out
    ///
    /// The user becomes an outcast, so the room's admins can lift the ban. An owner cannot be
    /// banned. If the room is idle when the ban ends, the event follows at its next use.
    BanMember(RestrictUser),
    /// Lift a user's ban from a room, without restoring the membership
    UnbanMember(RoomUser),
    /// Let only a room's owners and admins post
    ///
    /// Only an admin command can destroy a frozen room. It keeps its archive even without members
    /// or occupants, and single messages can still be removed. Freezing causes no notification or
    /// event.
    FreezeRoom(Room),
    /// Let the members of a frozen room post again
    UnfreezeRoom(Room),
    /// Show whether a room is frozen, and its muted and banned users
    GetRoomModeration(Room),
    /// Set the role of an occupant
    SetUserRole {
        #[command(flatten)]
        room: Room,
        /// The occupant's nickname
        #[arg(long)]
        nick: String,
        /// The new role
        #[arg(long, ignore_case = true)]
        role: Role,
    },
    /// Kick an occupant from a room
    KickUser {
        #[command(flatten)]
        room: Room,
        /// The occupant's nickname
        #[arg(long)]
        nick: String,
        #[command(flatten)]
        reason: Reason,
    },
    /// Invite a user; an invitation to a members-only room grants membership
    InviteUser {
        #[command(flatten)]
        room: Room,
        /// The JID of the inviter
        #[arg(long, value_name = "JID")]
        sender: String,
        /// The JID of the invitee
        #[arg(long, value_name = "JID")]
        recipient: String,
        #[command(flatten)]
        reason: Reason,
        /// Send a direct invitation (XEP-0249) from the inviter, which grants no membership
        #[arg(long)]
        #[serde(default)]
        direct: bool,
        /// If a direct invitation is rejected, send the error to the inviter instead of failing
        #[arg(long)]
        #[serde(default)]
        bounce: bool,
    },
    /// Send a message to a room
    SendMessageToRoom {
        #[command(flatten)]
        room: Room,
        /// The full JID of a session that is in the room [default: the room itself]
        #[arg(long, value_name = "JID")]
        from: Option<String>,
        #[command(flatten)]
        #[serde(flatten)]
        content: ContentArgs,
        /// Apply the sender's own rights: fail unless it is in the room and has voice. The sender
        /// may then be a bare JID, and an owner's bare JID need not be in the room
        #[arg(long, requires = "from")]
        #[serde(default)]
        as_user: bool,
    },
    /// Send a message from the room itself
    SendSystemMessage {
        #[command(flatten)]
        room: Room,
        #[command(flatten)]
        #[serde(flatten)]
        content: ContentArgs,
    },
    /// Send a private message from one occupant to another
    SendPrivateMessage(occupant::PrivateMessage),
    /// Send a direct invitation (XEP-0249) from the room itself, which grants no membership
    SendDirectInvitation(direct_invitation::DirectInvitation),
    /// Make a session join a room
    EnterRoom(occupant::EnterRoom),
    /// Make a session leave a room
    ExitRoom(occupant::ExitRoom),
    /// Print the newest messages of a room's archive
    ///
    /// Page through the archive as with `stanza getLastMessages`.
    GetRoomMessages {
        #[command(flatten)]
        room: Room,
        #[command(flatten)]
        page: MessagePage,
    },
    /// Print the fields of a room's configuration
    GetRoomConfig(Room),
    /// Change fields of a room's configuration
    ///
    /// In `config`, an unsupported value is not an error, because backends send complete
    /// configurations. The result has the values that are in effect, and lists the keys that had no
    /// effect in `ignored`.
    ///
    /// Setting `password` protects the room, and a false `passwordProtected` deletes the password.
    /// A false `membersByDefault` makes the room moderated, unless `moderated` is false. A true
    /// `moderated` alone has no effect, as in a default MongooseIM room.
    ChangeRoomConfiguration(config::ChangeConfig),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "muc/createInstantRoom",
        Change,
        &[
            Scope("room"),
            Account("owner"),
            Peer("affiliations.jid"),
            Peer("members"),
        ],
    )
    .needs_whole_jids()
    .for_own_account(),
    Rule::manage("muc/addMembers", Change, &[Scope("room"), Peer("users")]),
    Rule::manage("muc/removeMembers", Change, &[Scope("room"), Peer("users")]),
    Rule::manage(
        "muc/transferOwnership",
        Change,
        &[Scope("room"), Peer("user")],
    ),
    Rule::manage("muc/muteMember", Change, &[Scope("room"), Peer("user")]),
    Rule::manage("muc/unmuteMember", Change, &[Scope("room"), Peer("user")]),
    Rule::manage("muc/banMember", Change, &[Scope("room"), Peer("user")]),
    Rule::manage("muc/unbanMember", Change, &[Scope("room"), Peer("user")]),
    Rule::manage("muc/freezeRoom", Change, &[Scope("room")]),
    Rule::manage("muc/unfreezeRoom", Change, &[Scope("room")]),
    Rule::manage("muc/getRoomModeration", Read, &[Scope("room")]),
    Rule::manage("muc/deleteRoom", Change, &[Scope("room")]).for_user_as_client(),
    Rule::manage(
        "muc/listRooms",
        Read,
        &[Scope("mucDomain"), Account("from")],
    )
    .needs_whole_jids()
    .for_user_as_client(),
    Rule::manage("muc/countRooms", Read, &[Scope("mucDomain")]).for_user_as_client(),
    Rule::manage("muc/listRoomUsers", Read, &[Scope("room")]).for_user_as_client(),
    Rule::manage("muc/listRoomAffiliations", Read, &[Scope("room")]).for_user_as_client(),
    Rule::manage(
        "muc/setUserAffiliation",
        Change,
        &[Scope("room"), Peer("user")],
    )
    .for_user_as_client(),
    Rule::manage(
        "muc/setUserRole",
        Change,
        &[Scope("room"), Recorded("nick")],
    )
    .for_user_as_client(),
    Rule::manage("muc/kickUser", Change, &[Scope("room"), Recorded("nick")]).for_user_as_client(),
    Rule::manage(
        "muc/sendDirectInvitation",
        Send,
        &[Scope("room"), Recorded("recipient")],
    ),
    Rule::manage(
        "muc/inviteUser",
        Send,
        &[Scope("room"), Account("sender"), Recorded("recipient")],
    )
    .needs_whole_jids()
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage(
        "muc/sendMessageToRoom",
        Send,
        &[Scope("room"), Account("from")],
    )
    .needs_whole_jids()
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage("muc/sendSystemMessage", Send, &[Scope("room")]).saves_key_with_message(),
    // These three have only the user's own rights, so the room may be in another domain.
    Rule::manage(
        "muc/sendPrivateMessage",
        Send,
        &[Recorded("room"), Account("from"), Recorded("toNick")],
    )
    .for_own_account(),
    Rule::manage(
        "muc/enterRoom",
        Change,
        &[Recorded("room"), Account("user"), Recorded("nick")],
    )
    .for_own_account(),
    Rule::manage("muc/exitRoom", Change, &[Recorded("room"), Account("user")]).for_own_account(),
    Rule::manage("muc/getRoomMessages", ReadPrivate, &[Scope("room")]).for_user_as_client(),
    Rule::manage("muc/getRoomConfig", Read, &[Scope("room")]).for_user_as_client(),
    Rule::manage("muc/changeRoomConfiguration", Change, &[Scope("room")]).for_user_as_client(),
];

/// The room that a command names.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct Room {
    /// The room's JID, such as hall@conference.example.com
    #[arg(long, value_name = "JID")]
    room: String,
}

/// The optional reason of a command.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct Reason {
    /// The reason, shown to the affected users
    #[arg(long)]
    reason: Option<String>,
}

/// An entry of `listRoomUsers` or `listRoomAffiliations`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RoomUserEntry {
    jid: String,
    affiliation: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    nick: Option<String>,
    /// Only an occupant has a role.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    /// The reason that was given with the affiliation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

display_fields!(RoomUserEntry: jid, affiliation, nick, role);

/// The result of a command that changes a room or sends to it.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct RoomChange {
    /// The room.
    jid: String,
    #[serde(flatten)]
    missing: MissingAccounts,
    message: String,
}

display_fields!(RoomChange: message);

impl RoomChange {
    /// Adds those of the users that have no account to the result.
    pub(super) async fn report_missing(mut self, admin: &Admin, users: &[BareJid]) -> RoomChange {
        self.missing = MissingAccounts::among(admin, users).await;
        self.message += &self.missing.warning();
        self
    }
}

impl MucCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::CreateInstantRoom(arguments) => {
                to.single(|admin| create::create(admin, arguments))
            }
            Self::DeleteRoom {
                room,
                reason,
                release,
            } => to.single(move |admin| delete(admin, room, reason, release)),
            Self::ListRooms(arguments) => {
                to.list(|admin, items| list::list(admin, arguments, items))
            }
            Self::CountRooms { muc_domain } => to.single(|admin| list::count(admin, muc_domain)),
            Self::ListRoomUsers(room) => to.list(|admin, items| list_occupants(admin, room, items)),
            Self::ListRoomAffiliations { room, affiliation } => {
                to.list(move |admin, items| list_affiliations(admin, room, affiliation, items))
            }
            Self::SetUserAffiliation {
                room,
                user,
                affiliation,
            } => to.single(move |admin| set_affiliation(admin, room, user, affiliation)),
            Self::AddMembers(batch) => to.check(|admin| batches::add(admin, Muc, batch)),
            Self::RemoveMembers(batch) => to.check(|admin| batches::remove(admin, Muc, batch)),
            Self::TransferOwnership(user) => {
                to.single(|admin| moderation::transfer_ownership(admin, Muc, user))
            }
            Self::MuteMember(user) => {
                to.single(|admin| moderation::restrict(admin, Muc, Mute, user))
            }
            Self::UnmuteMember(user) => to.single(|admin| moderation::lift(admin, Muc, Mute, user)),
            Self::BanMember(user) => to.single(|admin| moderation::restrict(admin, Muc, Ban, user)),
            Self::UnbanMember(user) => to.single(|admin| moderation::lift(admin, Muc, Ban, user)),
            Self::FreezeRoom(room) => to.single(|admin| moderation::freeze(admin, Muc, room.room)),
            Self::UnfreezeRoom(room) => {
                to.single(|admin| moderation::unfreeze(admin, Muc, room.room))
            }
            Self::GetRoomModeration(room) => {
                to.single(|admin| moderation::show(admin, Muc, room.room))
            }
            Self::SetUserRole { room, nick, role } => {
                to.single(move |admin| set_role(admin, room, nick, role))
            }
            Self::KickUser { room, nick, reason } => {
                to.single(|admin| kick(admin, room, nick, reason))
            }
            Self::InviteUser {
                room,
                sender,
                recipient,
                reason,
                direct: false,
                ..
            } => to.single(|admin| invite(admin, room, sender, recipient, reason)),
            Self::InviteUser {
                room,
                sender,
                recipient,
                reason,
                direct: true,
                bounce,
            } => to.single(move |admin| {
                occupant::invite(admin, room, sender, recipient, reason, bounce)
            }),
            Self::SendMessageToRoom {
                room,
                from,
                content,
                as_user,
            } => to.single(move |admin| send_message(admin, room, from, content, as_user)),
            Self::SendSystemMessage { room, content } => {
                to.single(
                    |admin| async move { room.find(admin)?.post_system_message(content).await },
                )
            }
            Self::SendPrivateMessage(arguments) => {
                to.single(|admin| occupant::send_private_message(admin, arguments))
            }
            Self::SendDirectInvitation(arguments) => {
                to.single(|admin| direct_invitation::send(admin, arguments))
            }
            Self::EnterRoom(arguments) => to.single(|admin| occupant::enter(admin, arguments)),
            Self::ExitRoom(arguments) => to.single(|admin| occupant::exit(admin, arguments)),
            Self::GetRoomMessages { room, page } => {
                to.single(|admin| async move { messages::read(room.find(admin)?, page).await })
            }
            Self::GetRoomConfig(room) => to.single(|admin| config::show(admin, room)),
            Self::ChangeRoomConfiguration(arguments) => {
                to.single(|admin| config::change(admin, arguments))
            }
        }
    }
}

async fn delete(
    admin: &Admin,
    room: Room,
    reason: Reason,
    release: bool,
) -> Result<RoomChange, Refusal> {
    let destroy = reason.append_to(Element::new("destroy", ns::MUC_OWNER));
    let destroy = destroy.attr_opt(NO_TOMBSTONE, release.then_some("true"));
    let room = room.find(admin)?;
    room.destroy(room.set(destroy, "destroyed")).await?;
    Ok(room.change("destroyed"))
}

async fn list_occupants(
    admin: &Admin,
    room: Room,
    mut items: ItemSender<'_, RoomUserEntry>,
) -> Result<(), Refusal> {
    for occupant in room.find(admin)?.visible_occupants().await? {
        items.send(occupant).await?;
    }
    Ok(())
}

async fn list_affiliations(
    admin: &Admin,
    room: Room,
    only: Option<Affiliation>,
    mut items: ItemSender<'_, RoomUserEntry>,
) -> Result<(), Refusal> {
    let room = room.find(admin)?;
    let wanted = only.map_or(Affiliation::LISTED.to_vec(), |only| vec![only]);
    // A user gets the lists that it may read, and an error if it may read none.
    let (mut has_read, mut denial) = (false, None);
    for affiliation in wanted {
        match room.list("affiliation", affiliation.as_str()).await {
            Err(refusal) if refusal.code == Code::NotAllowed => denial = Some(refusal),
            users => {
                has_read = true;
                for user in users? {
                    items.send(user).await?;
                }
            }
        }
    }
    denial.filter(|_| !has_read).map_or(Ok(()), Err)
}

async fn set_affiliation(
    admin: &Admin,
    room: Room,
    user: String,
    affiliation: Affiliation,
) -> Result<RoomChange, Refusal> {
    let user = args::address(&user)?.bare();
    let listed = Vec::from_iter((affiliation != Affiliation::None).then(|| user.clone()));
    let affiliation = affiliation.as_str();
    let item = Element::new("item", ns::MUC_ADMIN)
        .attr("jid", user.as_str())
        .attr("affiliation", affiliation);
    let outcome = format!("{user} has the affiliation {affiliation}");
    let change = room.find(admin)?.set(item, &outcome).await?;
    Ok(change.report_missing(admin, &listed).await)
}

async fn set_role(
    admin: &Admin,
    room: Room,
    nick: String,
    role: Role,
) -> Result<RoomChange, Refusal> {
    let item = Element::new("item", ns::MUC_ADMIN)
        .attr("nick", &nick)
        .attr("role", role.as_str());
    let outcome = format!("{nick} has the role {}", role.as_str());
    room.find(admin)?.set(item, &outcome).await
}

async fn kick(
    admin: &Admin,
    room: Room,
    nick: String,
    reason: Reason,
) -> Result<RoomChange, Refusal> {
    let item = Element::new("item", ns::MUC_ADMIN)
        .attr("nick", &nick)
        .attr("role", "none");
    let outcome = format!("{nick} was kicked");
    room.find(admin)?
        .set(reason.append_to(item), &outcome)
        .await
}

async fn invite(
    admin: &Admin,
    room: Room,
    sender: String,
    recipient: String,
    reason: Reason,
) -> Result<RoomSendResult, Refusal> {
    let invite = reason.append_to(Element::new("invite", ns::MUC_USER).attr("to", &recipient));
    let message =
        Stanza::message(Type::None).with_child(&Element::new("x", ns::MUC_USER).child(invite));
    let outcome = format!("{recipient} was invited");
    let room = room.find(admin)?;
    // The room reports an invalid JID.
    if let Ok(recipient) = args::address(&recipient) {
        account_lookup::provision(admin, &recipient).await?;
    }
    room.post(Poster::Operator(args::address(&sender)?), message, &outcome)
        .await
}

async fn send_message(
    admin: &Admin,
    room: Room,
    from: Option<String>,
    content: ContentArgs,
    as_user: bool,
) -> Result<RoomSendResult, Refusal> {
    let room = room.find(admin)?;
    room.expect_message();
    let poster = match from {
        Some(from) if as_user => occupant::find_speaker(&room, &from).await?,
        Some(from) => Poster::Operator(args::address(&from)?),
        None => Poster::Operator(room.jid.jid()),
    };
    room.post_content(poster, content).await
}

impl Room {
    fn find<'a>(&self, admin: &'a Admin) -> Result<Target<'a>, Refusal> {
        Muc.find(admin, &self.room)
    }
}

impl Reason {
    fn append_to(self, parent: Element) -> Element {
        let reason = self
            .reason
            .map(|reason| Element::new("reason", parent.ns()).text(&reason));
        parent.children(reason)
    }
}
