//! `meerkatctl muc ...`: MUC rooms, with MongooseIM's command names. Each command sends a stanza to
//! the room with owner privileges.

use meerkat_base::random::random_id;
use meerkat_config::MUC_LABEL;
use meerkat_modules::muc::affiliation::{Affiliation, Role};
use meerkat_modules::muc::record::RoomCursor;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{BareJid, Element, Stanza, Type, ns};

use super::account::domain_name;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};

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

#[derive(Serialize, Deserialize, clap::Args)]
pub struct Room {
    /// The room's JID, such as hall@conference.example.com
    #[arg(long, value_name = "JID")]
    room: String,
}

#[derive(Serialize, Deserialize, clap::Args)]
pub struct Reason {
    /// The reason, shown to the affected users
    #[arg(long)]
    reason: Option<String>,
}

/// An entry in a list of rooms, occupants or affiliations.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct MucEntry {
    pub jid: String,
    #[serde(flatten)]
    pub fields: serde_json::Map<String, serde_json::Value>,
}

/// The room that a command applies to.
struct Target<'a> {
    admin: &'a Admin,
    jid: BareJid,
}

impl MucCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        let item = Element::new("item", ns::MUC_ADMIN);
        match self {
            MucCommand::ListRooms { muc_domain } => list_rooms(admin, muc_domain, output).await,
            MucCommand::CreateInstantRoom { room, owner, nick } => {
                room.find(admin)?.create(&owner, nick).await
            }
            MucCommand::ListRoomUsers(room) => {
                room.find(admin)?
                    .list("role", Role::PRESENT.map(Role::as_str).into(), output)
                    .await
            }
            MucCommand::ListRoomAffiliations { room, affiliation } => {
                let wanted = Affiliation::LISTED
                    .into_iter()
                    .filter(|one| affiliation.is_none_or(|only| only == *one));
                room.find(admin)?
                    .list(
                        "affiliation",
                        wanted.map(Affiliation::as_str).collect(),
                        output,
                    )
                    .await
            }
            MucCommand::DeleteRoom { room, reason } => {
                room.find(admin)?
                    .set(
                        reason.append_to(Element::new("destroy", ns::MUC_OWNER)),
                        "destroyed",
                    )
                    .await
            }
            MucCommand::SetUserAffiliation {
                room,
                user,
                affiliation,
            } => {
                let user = refusals::address(&user)?.bare();
                let affiliation = affiliation.as_str();
                let item = item
                    .attr("jid", user.as_str())
                    .attr("affiliation", affiliation);
                room.find(admin)?
                    .set(item, &format!("{user} has the affiliation {affiliation}"))
                    .await
            }
            MucCommand::SetUserRole { room, nick, role } => {
                room.find(admin)?
                    .set(
                        item.attr("nick", &nick).attr("role", role.as_str()),
                        &format!("{nick} has the role {}", role.as_str()),
                    )
                    .await
            }
            MucCommand::KickUser { room, nick, reason } => {
                room.find(admin)?
                    .set(
                        reason.append_to(item.attr("nick", &nick).attr("role", "none")),
                        &format!("{nick} was kicked"),
                    )
                    .await
            }
            MucCommand::InviteUser {
                room,
                sender,
                recipient,
                reason,
            } => {
                let x =
                    Element::new("x", ns::MUC_USER)
                        .child(reason.append_to(
                            Element::new("invite", ns::MUC_USER).attr("to", &recipient),
                        ));
                room.find(admin)?
                    .send(
                        Some(sender),
                        Stanza::message(Type::None).with_child(&x),
                        &format!("{recipient} was invited"),
                    )
                    .await
            }
            MucCommand::SendMessageToRoom { room, from, body } => {
                let message = Stanza::message(Type::Groupchat).with_id(&random_id());
                room.find(admin)?
                    .send(
                        from,
                        message.with_child(&Element::new("body", ns::CLIENT).text(&body)),
                        "sent",
                    )
                    .await
            }
            MucCommand::GetRoomConfig(room) => {
                let mut fields = room.find(admin)?.config().await?;
                // Scripts compare this output, so omit the `pubsub` line for rooms without a linked
                // PubSub node.
                fields.retain(|(name, _, values)| name != "pubsub" || !values.is_empty());
                let lines: Vec<_> = fields
                    .iter()
                    .map(|(name, _, values)| format!("{name}={values}"))
                    .collect();
                let config: serde_json::Map<_, _> = fields
                    .into_iter()
                    .map(|(name, _, values)| (name, values.into()))
                    .collect();
                done(json!({ "config": config, "message": lines.join("\n") }))
            }
            MucCommand::ChangeRoomConfiguration { room, set } => {
                room.find(admin)?.configure(&set).await
            }
        }
    }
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

impl Target<'_> {
    async fn request(
        &self,
        from: Option<String>,
        stanza: Stanza,
    ) -> Result<Option<Element>, Refusal> {
        let node = &self.admin.node;
        let from = from.map_or(Ok(self.jid.jid()), |from| refusals::address(&from))?;
        node.rooms
            .command(&self.jid, from, stanza, &node.router)
            .await
            .map_err(refusals::of_stanza_error)
    }

    async fn get(&self, query: Element) -> Result<Element, Refusal> {
        Ok(self
            .request(None, Stanza::iq(Type::Get, "operator").with_child(&query))
            .await?
            .unwrap_or(query))
    }

    async fn set(&self, child: Element, outcome: &str) -> CommandResult {
        let namespace = if child.ns() == ns::MUC_ADMIN {
            ns::MUC_ADMIN
        } else {
            ns::MUC_OWNER
        };
        self.send(
            None,
            Stanza::iq(Type::Set, "operator")
                .with_child(&Element::new("query", namespace).child(child)),
            outcome,
        )
        .await
    }

    async fn send(&self, from: Option<String>, stanza: Stanza, outcome: &str) -> CommandResult {
        self.request(from, stanza).await?;
        tracing::info!(room = %self.jid, "operator ran a room command: {outcome}");
        done(json!({ "jid": self.jid, "message": format!("{}: {outcome}", self.jid) }))
    }

    async fn create(&self, owner: &str, nick: Option<String>) -> CommandResult {
        let node = &self.admin.node;
        let owner = refusals::address(owner)?.bare();
        if !self.jid.domain().starts_with(MUC_LABEL) {
            return Err(Refusal::new(
                Code::BadAddress,
                "MUC Light rooms can only be created by clients",
            ));
        }
        if node.router.is_served(owner.domain()) {
            super::mam::account(self.admin, owner.as_str()).await?;
        }
        // An invalid nick must not leave a room behind.
        if let Some(nick) = nick.as_deref().filter(|nick| !nick.is_empty()) {
            meerkat_modules::muc::nick::address(&self.jid, nick)
                .map_err(refusals::of_stanza_error)?;
        }
        node.rooms
            .create(&self.jid, &owner, &node.router)
            .await
            .map_err(refusals::of_stanza_error)?;
        let item = Element::new("item", ns::MUC_ADMIN)
            .attr("jid", owner.as_str())
            .attr("affiliation", "owner");
        self.set(
            item.attr_opt("nick", nick),
            &format!("created with owner {owner}"),
        )
        .await
    }

    async fn list(&self, attribute: &str, values: Vec<&str>, output: &mut Output) -> CommandResult {
        for value in values {
            let mut after = Some(String::new());
            while let Some(last) = after {
                let set =
                    Element::new("set", ns::RSM).child(Element::new("after", ns::RSM).text(&last));
                let page = self
                    .get(
                        Element::new("query", ns::MUC_ADMIN)
                            .child(Element::new("item", ns::MUC_ADMIN).attr(attribute, value))
                            .child(set),
                    )
                    .await?;
                after = page
                    .find("set", ns::RSM)
                    .and_then(|set| set.find("last", ns::RSM))
                    .map(Element::content);
                let items: Vec<_> = page
                    .elements()
                    .filter(|item| item.name() == "item")
                    .collect();
                for item in items {
                    let fields: serde_json::Map<_, _> = item
                        .attributes()
                        .map(|(name, text)| (name.to_owned(), text.into()))
                        .collect();
                    output.item(fields).await?;
                }
            }
        }
        listed()
    }

    /// Returns each configuration field with its short name and its comma-separated values.
    async fn config(&self) -> Result<Vec<(String, Element, String)>, Refusal> {
        let query = self.get(Element::new("query", ns::MUC_OWNER)).await?;
        let Some(form) = Submitted::within(&query) else {
            return Ok(Vec::new());
        };
        let named = |field: &Element| {
            let var = field.attribute("var")?;
            Some((
                var.strip_prefix("muc#")?
                    .trim_start_matches("roomconfig_")
                    .to_owned(),
                field.clone(),
                form.values(var)?.join(","),
            ))
        };
        Ok(form.0.elements().filter_map(named).collect())
    }

    async fn configure(&self, settings: &[String]) -> CommandResult {
        let fields = self.config().await?;
        let mut form = Element::new("x", ns::DATA_FORMS).attr("type", "submit");
        for setting in settings {
            let found = setting.split_once('=').and_then(|(name, text)| {
                Some((
                    &fields
                        .iter()
                        .find(|field| field.0.eq_ignore_ascii_case(name))?
                        .1,
                    text,
                ))
            });
            let (field, text) = found.ok_or_else(|| {
                Refusal::new(
                    Code::BadRequest,
                    format!("{setting} is not FIELD=VALUE with a field that getRoomConfig prints"),
                )
            })?;
            let [type_, var] =
                ["type", "var"].map(|name| field.attribute(name).unwrap_or_default());
            let values = text
                .split(|letter| letter == ',' && type_.ends_with("multi"))
                .filter(|text| !text.is_empty());
            form.push(forms::field(type_, var, "").children(values.map(forms::value)));
        }
        // Existing scripts enable or disable archiving with `enablelogging`.
        let [logging, archiving] = [
            "muc#roomconfig_enablelogging",
            "muc#roomconfig_enablearchiving",
        ];
        if let (Some(values), None) = (
            Submitted(&form).values(logging),
            Submitted(&form).values(archiving),
        ) {
            form.push(
                forms::field("boolean", archiving, "").children(values.iter().map(forms::value)),
            );
        }
        self.set(form, "configured").await
    }
}

async fn list_rooms(admin: &Admin, only: Option<String>, output: &mut Output) -> CommandResult {
    let router = &admin.node.router;
    let config = admin.node.config();
    let names = admin.node.membership.names();
    let domains: Vec<String> = match only.as_deref().map(domain_name).transpose()? {
        Some(domain) => check_service(admin, &domain).map(|()| vec![domain])?,
        None => config
            .general
            .hosts
            .iter()
            .flat_map(|host| config.room_domains(host))
            .collect(),
    };
    for domain in domains {
        let mut records = RoomCursor::of(&*router.store, &domain);
        while let Some((_, jid, record)) = records.next().await? {
            let node = names
                .iter()
                .find(|(id, _)| *id == router.cluster.owner_node(&jid))
                .map(|(_, name)| name);
            let config = &record.config;
            let title = record.fields.get("roomname").unwrap_or(&record.config.name);
            if record.destroyed.is_none() {
                output.item(json!({ "jid": jid, "title": title, "private": !config.public, "persistent": config.persistent, "node": node })).await?;
            }
        }
    }
    listed()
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
