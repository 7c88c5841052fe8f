//! `meerkatctl muc ...`: MUC rooms, with MongooseIM's command names. Each command sends a stanza to
//! the room with owner privileges.

mod target;

use std::collections::BTreeMap;
use std::fmt;

use meerkat_base::random::random_id;
use meerkat_modules::muc::affiliation::{Affiliation, Role};
use meerkat_modules::muc::record::RoomCursor;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Stanza, Type, ns};

use self::target::Target;
use super::args;
use super::text::{attributes, display_message, field, flag, one_line};
use crate::admin::rule::Effect::{Change, Read, Send};
use crate::admin::rule::Rule;
use crate::admin::rule::Target::{Account, Recorded, Scope};
use crate::admin::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl muc`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum MucCommand {
    /// Create a persistent room with the default configuration
    CreateInstantRoom {
        #[command(flatten)]
        room: Room,
        /// The room's owner
        #[arg(long, value_name = "JID")]
        owner: String,
        /// A nickname to reserve for the owner
        #[arg(long)]
        nick: Option<String>,
    },
    /// Destroy a room and its archive, and notify its occupants
    DeleteRoom {
        #[command(flatten)]
        room: Room,
        #[command(flatten)]
        reason: Reason,
    },
    /// List rooms, including hidden ones, with the cluster node that owns each
    ListRooms {
        /// List only the rooms of this MUC service
        #[arg(long, value_name = "DOMAIN")]
        muc_domain: Option<String>,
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
    },
    /// Send a message to a room
    SendMessageToRoom {
        #[command(flatten)]
        room: Room,
        /// The full JID of a session that is in the room [default: the room itself]
        #[arg(long, value_name = "JID")]
        from: Option<String>,
        /// The message body
        #[arg(long)]
        body: String,
    },
    /// Print the fields of a room's configuration
    GetRoomConfig(Room),
    /// Change fields of a room's configuration
    ChangeRoomConfiguration {
        #[command(flatten)]
        room: Room,
        /// A field as printed by getRoomConfig, such as membersonly=1; may be repeated
        #[arg(long, value_name = "FIELD=VALUE", required = true)]
        set: Vec<String>,
    },
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "muc/createInstantRoom",
        Change,
        &[Scope("room"), Account("owner")],
    ),
    Rule::manage("muc/deleteRoom", Change, &[Scope("room")]),
    Rule::manage("muc/listRooms", Read, &[Scope("mucDomain")]),
    Rule::manage("muc/listRoomUsers", Read, &[Scope("room")]),
    Rule::manage("muc/listRoomAffiliations", Read, &[Scope("room")]),
    Rule::manage(
        "muc/setUserAffiliation",
        Change,
        &[Scope("room"), Recorded("user")],
    ),
    Rule::manage(
        "muc/setUserRole",
        Change,
        &[Scope("room"), Recorded("nick")],
    ),
    Rule::manage("muc/kickUser", Change, &[Scope("room"), Recorded("nick")]),
    Rule::manage(
        "muc/inviteUser",
        Send,
        &[Scope("room"), Account("sender"), Recorded("recipient")],
    ),
    Rule::manage(
        "muc/sendMessageToRoom",
        Send,
        &[Scope("room"), Account("from")],
    ),
    Rule::manage("muc/getRoomConfig", Read, &[Scope("room")]),
    Rule::manage("muc/changeRoomConfiguration", Change, &[Scope("room")]),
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

/// An entry of `listRooms`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RoomEntry {
    jid: String,
    title: String,
    private: bool,
    persistent: bool,
    /// The cluster node that owns the room.
    node: Option<String>,
}

impl fmt::Display for RoomEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let attributes = attributes([
            field("node", self.node.as_deref().unwrap_or_default()),
            flag("persistent", self.persistent),
            flag("private", self.private),
            field("title", &self.title),
        ]);
        write!(f, "{}  {}", self.jid, one_line(&attributes))
    }
}

/// An entry of `listRoomUsers` or `listRoomAffiliations`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RoomUserEntry {
    jid: String,
    affiliation: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    nick: Option<String>,
    /// Only an occupant has a role.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
}

impl fmt::Display for RoomUserEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let attributes = attributes([
            field("affiliation", &self.affiliation),
            field("nick", self.nick.as_deref().unwrap_or_default()),
            field("role", self.role.as_deref().unwrap_or_default()),
        ]);
        write!(f, "{}  {}", self.jid, one_line(&attributes))
    }
}

/// The result of `getRoomConfig`. Its message has one `FIELD=VALUE` per line.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RoomConfigResult {
    config: BTreeMap<String, String>,
    message: String,
}

display_message!(RoomConfigResult);

/// The result of a command that changes a room or sends to it.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RoomChange {
    jid: String,
    message: String,
}

display_message!(RoomChange);

impl MucCommand {
    pub(super) fn dispatch<'a, D: Dispatcher<'a>>(self, to: D) -> D::Return {
        match self {
            Self::CreateInstantRoom { room, owner, nick } => {
                to.single(|admin| create(admin, room, owner, nick))
            }
            Self::DeleteRoom { room, reason } => to.single(|admin| delete(admin, room, reason)),
            Self::ListRooms { muc_domain } => {
                to.list(|admin, items| list_rooms(admin, muc_domain, items))
            }
            Self::ListRoomUsers(room) => to.list(|admin, items| list_occupants(admin, room, items)),
            Self::ListRoomAffiliations { room, affiliation } => {
                to.list(|admin, items| list_affiliations(admin, room, affiliation, items))
            }
            Self::SetUserAffiliation {
                room,
                user,
                affiliation,
            } => to.single(|admin| set_affiliation(admin, room, user, affiliation)),
            Self::SetUserRole { room, nick, role } => {
                to.single(|admin| set_role(admin, room, nick, role))
            }
            Self::KickUser { room, nick, reason } => {
                to.single(|admin| kick(admin, room, nick, reason))
            }
            Self::InviteUser {
                room,
                sender,
                recipient,
                reason,
            } => to.single(|admin| invite(admin, room, sender, recipient, reason)),
            Self::SendMessageToRoom { room, from, body } => {
                to.single(|admin| send_message(admin, room, from, body))
            }
            Self::GetRoomConfig(room) => to.single(|admin| show_config(admin, room)),
            Self::ChangeRoomConfiguration { room, set } => {
                to.single(|admin| configure(admin, room, set))
            }
        }
    }
}

async fn create(
    admin: &Admin,
    room: Room,
    owner: String,
    nick: Option<String>,
) -> Result<RoomChange, Refusal> {
    room.find(admin)?.create(&owner, nick).await
}

async fn delete(admin: &Admin, room: Room, reason: Reason) -> Result<RoomChange, Refusal> {
    let destroy = reason.append_to(Element::new("destroy", ns::MUC_OWNER));
    room.find(admin)?.set(destroy, "destroyed").await
}

async fn list_occupants(
    admin: &Admin,
    room: Room,
    items: ItemSender<'_, RoomUserEntry>,
) -> Result<(), Refusal> {
    let roles = Role::PRESENT.map(Role::as_str).into();
    room.find(admin)?.list("role", roles, items).await
}

async fn list_affiliations(
    admin: &Admin,
    room: Room,
    only: Option<Affiliation>,
    items: ItemSender<'_, RoomUserEntry>,
) -> Result<(), Refusal> {
    let wanted = Affiliation::LISTED
        .into_iter()
        .filter(|one| only.is_none_or(|only| only == *one))
        .map(Affiliation::as_str)
        .collect();
    room.find(admin)?.list("affiliation", wanted, items).await
}

async fn set_affiliation(
    admin: &Admin,
    room: Room,
    user: String,
    affiliation: Affiliation,
) -> Result<RoomChange, Refusal> {
    let user = args::address(&user)?.bare();
    let affiliation = affiliation.as_str();
    let item = Element::new("item", ns::MUC_ADMIN)
        .attr("jid", user.as_str())
        .attr("affiliation", affiliation);
    let outcome = format!("{user} has the affiliation {affiliation}");
    room.find(admin)?.set(item, &outcome).await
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
) -> Result<RoomChange, Refusal> {
    let invite = reason.append_to(Element::new("invite", ns::MUC_USER).attr("to", &recipient));
    let message =
        Stanza::message(Type::None).with_child(&Element::new("x", ns::MUC_USER).child(invite));
    let outcome = format!("{recipient} was invited");
    room.find(admin)?
        .send(Some(sender), message, &outcome)
        .await
}

async fn send_message(
    admin: &Admin,
    room: Room,
    from: Option<String>,
    body: String,
) -> Result<RoomChange, Refusal> {
    let message = Stanza::message(Type::Groupchat)
        .with_id(&random_id())
        .with_child(&Element::new("body", ns::CLIENT).text(&body));
    room.find(admin)?.send(from, message, "sent").await
}

async fn show_config(admin: &Admin, room: Room) -> Result<RoomConfigResult, Refusal> {
    let mut fields = room.find(admin)?.config().await?;
    // Scripts compare this output, so omit the `pubsub` line for rooms without a linked PubSub
    // node.
    fields.retain(|field| field.name != "pubsub" || !field.values.is_empty());
    let lines: Vec<String> = fields
        .iter()
        .map(|field| format!("{}={}", field.name, field.values))
        .collect();
    Ok(RoomConfigResult {
        config: fields
            .into_iter()
            .map(|field| (field.name, field.values))
            .collect(),
        message: lines.join("\n"),
    })
}

async fn configure(
    admin: &Admin,
    room: Room,
    settings: Vec<String>,
) -> Result<RoomChange, Refusal> {
    room.find(admin)?.configure(&settings).await
}

impl Room {
    fn find(self, admin: &Admin) -> Result<Target<'_>, Refusal> {
        let jid = BareJid::parse(&self.room)
            .ok()
            .filter(|jid| !jid.is_domain());
        let jid = jid.ok_or_else(|| {
            Refusal::new(
                Code::BadAddress,
                format!("{} is not a room JID (NAME@conference.DOMAIN)", self.room),
            )
        })?;
        check_service(admin, jid.domain())?;
        Ok(Target { admin, jid })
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

async fn list_rooms(
    admin: &Admin,
    only: Option<String>,
    mut items: ItemSender<'_, RoomEntry>,
) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let config = admin.node.config();
    let names = admin.node.membership.names();
    let domains: Vec<String> = match only.as_deref().map(args::domain).transpose()? {
        Some(domain) => check_service(admin, &domain).map(|()| vec![domain])?,
        None => config
            .general
            .hosts
            .iter()
            .flat_map(|host| config.room_domains(host))
            .collect(),
    };
    for domain in domains {
        let mut records = RoomCursor::of(router.store(), &domain);
        while let Some((_, jid, record)) = records.next().await? {
            let node = names
                .iter()
                .find(|(id, _)| *id == router.cluster().owner_node(&jid))
                .map(|(_, name)| name);
            let config = &record.config;
            let title = record.fields.get("roomname").unwrap_or(&record.config.name);
            if record.destroyed.is_none() {
                let entry = RoomEntry {
                    jid: jid.to_string(),
                    title: title.to_owned(),
                    private: !config.public,
                    persistent: config.persistent,
                    node: node.cloned(),
                };
                items.send(entry).await?;
            }
        }
    }
    Ok(())
}

fn check_service(admin: &Admin, domain: &str) -> Result<(), Refusal> {
    if admin.node.router.has_rooms_at(domain) {
        Ok(())
    } else {
        Err(Refusal::new(
            Code::NotServed,
            format!("this server has no MUC service at {domain}; rooms are at conference.DOMAIN"),
        ))
    }
}
