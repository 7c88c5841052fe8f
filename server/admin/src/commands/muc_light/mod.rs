//! `meerkatctl muc_light ...`: MUC Light rooms, with MongooseIM's command and option names.
//!
//! Reads go to the store. A change is a MUC Light request to the room, so its members receive the
//! same notifications as for a client's request.

mod blocking;
mod list;
mod members;
pub(super) mod room;

use meerkat_base::random::random_id;
use meerkat_config::HostedService;
use meerkat_modules::muc::operator::LIGHT;
use meerkat_services::accounts::AccountError;
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Stanza, Type};

use super::muc::messages::{self, MessagePage};
use super::muc::target::Target;
use super::shared::content::ContentArgs;
use super::shared::room_management::RoomKind::Light;
use super::shared::room_management::members::{self as batches, MemberBatch};
use super::shared::room_management::moderation::Sanction::{Ban, Mute};
use super::shared::room_management::moderation::{self, RestrictUser, RoomUser};
use super::shared::{account_lookup, args};
use crate::rule::Effect::{Change, Read, ReadPrivate, Send};
use crate::rule::Rule;
use crate::rule::Target::{Account, Peer, Recorded, Scope};
use crate::{Admin, Code, Dispatcher, Refusal, Subject};

/// The commands of `meerkatctl muc_light`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum MucLightCommand {
    /// Create a room with its owner and members
    ///
    /// The result has an entry for each member, as that of `addMembers` does. If a member's JID is
    /// invalid, no room is created. modules.muc.rooms_per_day does not limit this command.
    CreateRoom(room::CreateRoom),
    /// Change a room's name, subject or other fields on behalf of a member
    ChangeRoomConfiguration(room::ChangeConfig),
    /// Set fields of a room, including custom ones such as orderId
    ///
    /// A room has at most 32 custom fields, of 4,096 bytes each. Members can read them, and
    /// `getRoomConfig` lists them in `options`. To let clients set a field, list it in
    /// modules.muc_light.config_fields.
    SetRoomFields(room::SetFields),
    /// Delete a room and its archive, and notify its members
    DeleteRoom(LightRoom),
    /// Print a room's configuration and members
    GetRoomConfig(LightRoom),
    /// Add members, and print the result for each. Exit code: 1 if any failed
    ///
    /// A failed item does not stop the others, and the HTTP status is still 200, so check the
    /// `code` of each result.
    AddMembers(MemberBatch),
    /// Remove members, and print the result for each. Exit code: 1 if any failed
    ///
    /// An owner cannot be removed. Use `transferOwnership` first.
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
    /// has at most 1,000 mutes, and a reason at most 256 bytes.
    MuteMember(RestrictUser),
    /// Lift a user's mute
    UnmuteMember(RoomUser),
    /// Remove a user from a room, and keep the user out
    ///
    /// After the ban ends, add the user again. An owner cannot be banned. A room has at most 1,000
    /// bans.
    BanMember(RestrictUser),
    /// Lift a user's ban from a room, without restoring the membership
    UnbanMember(RoomUser),
    /// Let only a room's owner post
    ///
    /// Only an admin command can destroy a frozen room. It keeps its archive even without members
    /// or occupants, and single messages can still be removed. Freezing causes no notification or
    /// event.
    FreezeRoom(LightRoom),
    /// Let the members of a frozen room post again
    UnfreezeRoom(LightRoom),
    /// Show whether a room is frozen, and its muted and banned users
    GetRoomModeration(LightRoom),
    /// Add a user to a room on behalf of a member
    InviteUser(members::Invitation),
    /// Remove a member from a room
    KickUser(members::Kick),
    /// Send a message to a room on behalf of a member
    SendMessageToRoom(members::RoomMessage),
    /// Send a message from the room itself
    SendSystemMessage {
        #[command(flatten)]
        room: LightRoom,
        #[command(flatten)]
        #[serde(flatten)]
        content: ContentArgs,
    },
    /// Print the newest messages of a room's archive
    ///
    /// Page through the archive as with `stanza getLastMessages`.
    GetRoomMessages {
        #[command(flatten)]
        room: LightRoom,
        #[command(flatten)]
        page: MessagePage,
    },
    /// List a room's members
    ListRoomUsers(LightRoom),
    /// List the rooms of which an account is a member
    ListUserRooms(LightUser),
    /// List the rooms of a MUC Light service
    ///
    /// The time for a page does not depend on the number of rooms, except that `filter` reads rooms
    /// until the page is full.
    ListRooms {
        #[command(flatten)]
        #[serde(flatten)]
        rooms: list::RoomFilter,
        #[command(flatten)]
        #[serde(flatten)]
        page: super::shared::page::PageArgs,
    },
    /// Count the rooms of a MUC Light service
    CountRooms(list::RoomFilter),
    /// List the rooms and users that may not add an account to a room
    GetBlockingList(LightUser),
    /// Add entries to an account's MUC Light block list, or remove them
    SetBlockingList(blocking::SetBlocking),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "muc_light/createRoom",
        Change,
        &[
            Scope("mucDomain"),
            Account("owner"),
            Recorded("id"),
            Peer("members"),
        ],
    )
    .for_own_account(),
    Rule::manage(
        "muc_light/changeRoomConfiguration",
        Change,
        &[Scope("room"), Account("owner")],
    )
    .for_own_account(),
    Rule::manage(
        "muc_light/addMembers",
        Change,
        &[Scope("room"), Peer("users")],
    ),
    Rule::manage(
        "muc_light/removeMembers",
        Change,
        &[Scope("room"), Peer("users")],
    ),
    Rule::manage(
        "muc_light/transferOwnership",
        Change,
        &[Scope("room"), Peer("user")],
    ),
    Rule::manage(
        "muc_light/muteMember",
        Change,
        &[Scope("room"), Peer("user")],
    ),
    Rule::manage(
        "muc_light/unmuteMember",
        Change,
        &[Scope("room"), Peer("user")],
    ),
    Rule::manage(
        "muc_light/banMember",
        Change,
        &[Scope("room"), Peer("user")],
    ),
    Rule::manage(
        "muc_light/unbanMember",
        Change,
        &[Scope("room"), Peer("user")],
    ),
    Rule::manage("muc_light/freezeRoom", Change, &[Scope("room")]),
    Rule::manage("muc_light/unfreezeRoom", Change, &[Scope("room")]),
    Rule::manage("muc_light/getRoomModeration", Read, &[Scope("room")]),
    Rule::manage("muc_light/setRoomFields", Change, &[Scope("room")]),
    Rule::manage("muc_light/deleteRoom", Change, &[Scope("room")]).for_user_as_client(),
    Rule::manage("muc_light/getRoomConfig", Read, &[Scope("room")]).for_user_as_client(),
    // These two have only the sender's own rights, so the room may be in another domain.
    Rule::manage(
        "muc_light/inviteUser",
        Change,
        &[Recorded("room"), Account("sender"), Recorded("recipient")],
    )
    .for_own_account(),
    Rule::manage(
        "muc_light/sendMessageToRoom",
        Send,
        &[Recorded("room"), Account("from")],
    )
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage("muc_light/kickUser", Change, &[Scope("room"), Peer("user")]).for_user_as_client(),
    Rule::manage("muc_light/sendSystemMessage", Send, &[Scope("room")]).saves_key_with_message(),
    Rule::manage("muc_light/getRoomMessages", ReadPrivate, &[Scope("room")]).for_user_as_client(),
    Rule::manage("muc_light/listRoomUsers", Read, &[Scope("room")]).for_user_as_client(),
    Rule::manage("muc_light/listUserRooms", Read, &[Account("user")]).for_own_account(),
    Rule::manage("muc_light/listRooms", Read, &[Scope("mucDomain")]),
    Rule::manage("muc_light/countRooms", Read, &[Scope("mucDomain")]),
    Rule::manage("muc_light/getBlockingList", Read, &[Account("user")]).for_own_account(),
    Rule::manage("muc_light/setBlockingList", Change, &[Account("user")]).for_own_account(),
];

/// The room that a command names.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct LightRoom {
    /// The room's JID, such as team@muclight.example.com
    #[arg(long, value_name = "JID")]
    room: String,
}

/// The account that a command names.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct LightUser {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    user: String,
}

impl MucLightCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::CreateRoom(arguments) => to.single(|admin| room::create(admin, arguments)),
            Self::ChangeRoomConfiguration(arguments) => {
                to.single(|admin| room::configure(admin, arguments))
            }
            Self::SetRoomFields(arguments) => to.single(|admin| room::set_fields(admin, arguments)),
            Self::DeleteRoom(room) => to.single(|admin| room::delete(admin, room)),
            Self::GetRoomConfig(room) => to.single(|admin| room::show(admin, room)),
            Self::AddMembers(batch) => to.check(|admin| batches::add(admin, Light, batch)),
            Self::RemoveMembers(batch) => to.check(|admin| batches::remove(admin, Light, batch)),
            Self::TransferOwnership(user) => {
                to.single(|admin| moderation::transfer_ownership(admin, Light, user))
            }
            Self::MuteMember(user) => {
                to.single(|admin| moderation::restrict(admin, Light, Mute, user))
            }
            Self::UnmuteMember(user) => {
                to.single(|admin| moderation::lift(admin, Light, Mute, user))
            }
            Self::BanMember(user) => {
                to.single(|admin| moderation::restrict(admin, Light, Ban, user))
            }
            Self::UnbanMember(user) => to.single(|admin| moderation::lift(admin, Light, Ban, user)),
            Self::FreezeRoom(room) => {
                to.single(|admin| moderation::freeze(admin, Light, room.room))
            }
            Self::UnfreezeRoom(room) => {
                to.single(|admin| moderation::unfreeze(admin, Light, room.room))
            }
            Self::GetRoomModeration(room) => {
                to.single(|admin| moderation::show(admin, Light, room.room))
            }
            Self::InviteUser(arguments) => to.single(|admin| members::invite(admin, arguments)),
            Self::KickUser(arguments) => to.single(|admin| members::kick(admin, arguments)),
            Self::SendMessageToRoom(arguments) => {
                to.single(|admin| members::send_message(admin, arguments))
            }
            Self::SendSystemMessage { room, content } => {
                to.single(
                    |admin| async move { room.find(admin)?.post_system_message(content).await },
                )
            }
            Self::GetRoomMessages { room, page } => {
                to.single(|admin| async move { messages::read(room.find(admin)?, page).await })
            }
            Self::ListRoomUsers(room) => to.list(|admin, items| members::list(admin, room, items)),
            Self::ListUserRooms(user) => to.list(|admin, items| list::of_user(admin, user, items)),
            Self::ListRooms { rooms, page } => {
                to.list(|admin, items| list::of_service(admin, rooms, page, items))
            }
            Self::CountRooms(rooms) => to.single(|admin| list::count(admin, rooms)),
            Self::GetBlockingList(user) => {
                to.list(|admin, items| blocking::list(admin, user, items))
            }
            Self::SetBlockingList(arguments) => to.single(|admin| blocking::set(admin, arguments)),
        }
    }
}

impl LightRoom {
    fn find<'a>(&self, admin: &'a Admin) -> Result<Target<'a>, Refusal> {
        Light.find(admin, &self.room)
    }
}

fn check_enabled(admin: &Admin) -> Result<(), Refusal> {
    if admin.node.config().modules.muc_light.enabled {
        return Ok(());
    }
    let why = "MUC Light is disabled; set modules.muc_light.enabled";
    Err(Refusal::new(Code::Disabled, why))
}

pub(super) fn check_service(admin: &Admin, domain: &str) -> Result<(), Refusal> {
    check_enabled(admin)?;
    if admin
        .node
        .router
        .has_service_at(domain, HostedService::MucLight)
    {
        return Ok(());
    }
    let why =
        format!("this server has no MUC Light service at {domain}; see modules.muc_light.domain");
    Err(Refusal::new(Code::NotServed, why).about(Subject::RoomService))
}

/// Looks up a user's account. The JID may have a resource, as MongooseIM allows.
async fn find_user(admin: &Admin, text: &str) -> Result<meerkat_storage::Account, Refusal> {
    check_enabled(admin)?;
    let jid = args::account(args::address(text)?.bare_str())?;
    args::served_domain(admin, jid.domain())?;
    let found = account_lookup::find(admin, &jid).await?;
    found.ok_or_else(|| AccountError::Missing(jid).into())
}

/// Like [`find_user`], for a command that stores data. See [`account_lookup::provision`].
async fn provision_user(admin: &Admin, text: &str) -> Result<meerkat_storage::Account, Refusal> {
    check_enabled(admin)?;
    account_lookup::provision(admin, &args::address(text)?).await?;
    find_user(admin, text).await
}

/// Returns the namespace of a kind of request, such as `create`.
fn namespace(request: &str) -> String {
    format!("{LIGHT}#{request}")
}

/// Builds an IQ of type `set`. Its ID is unique, because the room's notifications repeat it.
fn set_request(namespace: &str, children: impl IntoIterator<Item = Element>) -> Stanza {
    let query = Element::new("query", namespace).children(children);
    Stanza::iq(Type::Set, &random_id()).with_child(&query)
}
