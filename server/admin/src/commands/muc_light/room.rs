//! Creates, configures, shows and deletes a MUC Light room.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use meerkat_modules::muc::management::{MemberOutcome, check_field_name};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element};

use super::members::{self, RoomMember};
use super::{LightRoom, check_service, namespace, provision_user, set_request};
use crate::commands::muc::RoomChange;
use crate::commands::muc::missing::MissingAccounts;
use crate::commands::muc::target::Target;
use crate::commands::shared::args;
use crate::commands::shared::json_arg::Json;
use crate::commands::shared::room_management::members::{MemberResult, initial_members, provision};
use crate::commands::shared::text::{one_line, row};
use crate::{Admin, Code, Refusal, Subject};

pub(super) const NAME: &str = "roomname";
pub(super) const SUBJECT: &str = "subject";

/// Arguments of `createRoom`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[command(rename_all = "camelCase")]
pub struct CreateRoom {
    /// The MUC Light service, such as muclight.example.com
    #[arg(long, value_name = "DOMAIN")]
    muc_domain: String,
    /// The account that owns the room
    #[arg(long, value_name = "JID")]
    owner: String,
    /// The local part of the room's JID [default: a random one]
    #[arg(long)]
    id: Option<String>,
    #[command(flatten)]
    fields: ConfigFields,
    /// The other members' bare JIDs, at most 1,000; may be repeated
    #[arg(long, value_name = "JID")]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    members: Vec<String>,
    /// Fields that members can read but not change, such as [{"key":"orderId","value":"42"}]
    #[arg(long, value_name = "JSON")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    custom_fields: Option<Json<Vec<RoomOption>>>,
}

/// Arguments of `setRoomFields`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct SetFields {
    #[command(flatten)]
    room: LightRoom,
    /// The fields, such as [{"key":"orderId","value":"42"}]; an empty value deletes a custom field
    #[arg(long, value_name = "JSON")]
    fields: Json<Vec<RoomOption>>,
}

/// Arguments of `changeRoomConfiguration`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct ChangeConfig {
    #[command(flatten)]
    room: LightRoom,
    /// The member who makes the change, and whose rights apply
    #[arg(long, value_name = "JID")]
    owner: String,
    #[command(flatten)]
    fields: ConfigFields,
}

/// The configuration fields that a command sets.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
struct ConfigFields {
    /// The room's name
    #[arg(long)]
    name: Option<String>,
    /// The room's subject
    #[arg(long)]
    subject: Option<String>,
    /// Fields of modules.muc_light.config_fields, such as [{"key":"avatar","value":"a.png"}]
    #[arg(long, value_name = "JSON")]
    options: Option<Json<Vec<RoomOption>>>,
}

/// A configuration field of a MUC Light room.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(crate) struct RoomOption {
    pub key: String,
    pub value: String,
}

/// A MUC Light room's configuration and members.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct LightRoomDetails {
    jid: String,
    name: String,
    subject: String,
    /// The members, ordered by JID.
    participants: Vec<RoomMember>,
    /// All configuration fields, including `roomname` and `subject`, ordered by key.
    options: Vec<RoomOption>,
}

impl fmt::Display for LightRoomDetails {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.jid)?;
        for RoomOption { key, value } in &self.options {
            row(f, "option", format_args!("{key}={}", one_line(value)))?;
        }
        let mut members = self.participants.iter();
        members.try_for_each(|member| row(f, "member", member))
    }
}

/// The result of `createRoom`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct CreatedLightRoom {
    #[serde(flatten)]
    room: LightRoomDetails,
    /// One result for each of `members`, in their order. Absent without that argument.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    results: Vec<MemberResult>,
    #[serde(flatten)]
    missing: MissingAccounts,
}

impl fmt::Display for CreatedLightRoom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.room.fmt(f)?;
        let mut failed = self.results.iter().filter(|result| result.has_failed());
        failed.try_for_each(|result| row(f, "refused", result))?;
        let mut missing = self.missing.missing_accounts.iter();
        missing.try_for_each(|jid| row(f, "warning", format_args!("no such account: {jid}")))
    }
}

pub(super) async fn create(
    admin: &Admin,
    arguments: CreateRoom,
) -> Result<CreatedLightRoom, Refusal> {
    let owner = provision_user(admin, &arguments.owner).await?;
    let service = args::domain(&arguments.muc_domain)?;
    check_service(admin, &service)?;
    let is_generated = arguments.id.is_none();
    let id = arguments.id.unwrap_or_else(|| admin.generated_name());
    let jid = BareJid::new(Some(&id), &service).map_err(|error| {
        let why = format!("{id:?} is not a valid room ID: {error}");
        Refusal::new(Code::BadAddress, why)
    })?;
    let namespace = namespace("create");
    let fields = arguments.fields.into_elements(admin, &namespace)?;
    let custom = arguments.custom_fields.map_or_else(Vec::new, |all| all.0);
    let configuration = Element::new("configuration", &namespace)
        .children(field_elements(custom, &namespace)?)
        .children(fields);
    let room = Target { admin, jid };
    let members = initial_members(&room, &arguments.members)?;
    provision(admin, &members).await?;
    // The room rejects a list with a duplicate or with its creator (MUC Light section 5.1).
    let mut others: BTreeSet<&BareJid> = members.iter().collect();
    others.remove(&owner.jid);
    let room_jid = room.jid.jid();
    let is_reached = |jid: &BareJid| admin.node.router.reaches(&room_jid, &jid.jid(), None);
    others.retain(|jid| is_reached(jid));
    let mut occupants = Element::new("occupants", &namespace);
    for jid in &others {
        let user = Element::new("user", &namespace).attr("affiliation", "member");
        occupants.push(user.text(jid.as_str()));
    }
    let request = set_request(&namespace, [configuration, occupants]);
    let room = match room.request(Some(owner.jid.jid()), request).await {
        Ok(_) => details(&room).await?,
        Err(refusal) if refusal.code != Code::Exists => return Err(refusal),
        // No other request knows a generated name.
        Err(_) if is_generated => details(&room).await?,
        Err(_) if room.is_from_interrupted_attempt(Some(&owner.jid)).await? => {
            details(&room).await?
        }
        Err(refusal) => return Err(refusal.about(Subject::Room)),
    };
    let mut results = Vec::new();
    for (text, jid) in arguments.members.into_iter().zip(&members) {
        let found = room
            .participants
            .binary_search_by(|it| it.jid.as_str().cmp(jid.as_str()));
        let outcome = match (found, others.remove(jid)) {
            (Ok(_), true) => MemberOutcome::Changed,
            (Ok(_), false) => MemberOutcome::Unchanged,
            (Err(_), _) if is_reached(jid) => MemberOutcome::Blocked,
            (Err(_), _) => MemberOutcome::OutOfReach,
        };
        results.push(MemberResult::added(text, outcome));
    }
    let missing = MissingAccounts::among(admin, &members).await;
    Ok(CreatedLightRoom {
        room,
        results,
        missing,
    })
}

pub(super) async fn set_fields(
    admin: &Admin,
    arguments: SetFields,
) -> Result<LightRoomDetails, Refusal> {
    let room = arguments.room.find(admin)?;
    let namespace = namespace("configuration");
    let fields = field_elements(arguments.fields.0, &namespace)?;
    room.request(None, set_request(&namespace, fields)).await?;
    details(&room).await
}

pub(super) async fn configure(
    admin: &Admin,
    arguments: ChangeConfig,
) -> Result<LightRoomDetails, Refusal> {
    let member = provision_user(admin, &arguments.owner).await?;
    let room = arguments.room.find(admin)?;
    let namespace = namespace("configuration");
    let fields = arguments.fields.into_elements(admin, &namespace)?;
    members::send_as_member(&room, &member.jid, set_request(&namespace, fields)).await?;
    details(&room).await
}

pub(super) async fn delete(admin: &Admin, room: LightRoom) -> Result<RoomChange, Refusal> {
    let room = room.find(admin)?;
    let request = set_request(&namespace("destroy"), []);
    room.destroy(room.request(None, request)).await?;
    Ok(room.change("deleted"))
}

pub(super) async fn show(admin: &Admin, room: LightRoom) -> Result<LightRoomDetails, Refusal> {
    let room = room.find(admin)?;
    room.check_member().await?;
    details(&room).await
}

async fn details(room: &Target<'_>) -> Result<LightRoomDetails, Refusal> {
    let stored = room.stored().await?;
    let members = stored.members(room.store()).await?;
    let fields = stored.record.fields;
    let option = |(key, value)| RoomOption { key, value };
    Ok(LightRoomDetails {
        jid: room.jid.to_string(),
        name: fields.get(NAME).cloned().unwrap_or_default(),
        subject: fields.get(SUBJECT).cloned().unwrap_or_default(),
        participants: members.into_iter().map(RoomMember::new).collect(),
        options: fields.into_iter().map(option).collect(),
    })
}

fn field_elements(fields: Vec<RoomOption>, namespace: &str) -> Result<Vec<Element>, Refusal> {
    let element = |RoomOption { key, value }| {
        check_field_name(&key).map_err(Refusal::from_service)?;
        Ok(Element::new(&key, namespace).text(&value))
    };
    fields.into_iter().map(element).collect()
}

impl ConfigFields {
    /// Returns one element for each field. The keys are checked here, because they become element
    /// names.
    fn into_elements(self, admin: &Admin, namespace: &str) -> Result<Vec<Element>, Refusal> {
        let config = admin.node.config();
        let custom = config.modules.muc_light.config_fields.iter();
        let mut known = vec![NAME, SUBJECT];
        known.extend(custom.map(String::as_str));
        let mut fields = BTreeMap::new();
        for RoomOption { key, value } in self.options.into_iter().flat_map(|all| all.0) {
            let Some(key) = known.iter().find(|known| **known == key) else {
                let why = format!(
                    "unknown option {key:?}: a room has {}; set others with customFields or setRoomFields, or add them to modules.muc_light.config_fields",
                    known.join(", ")
                );
                return Err(Refusal::new(Code::BadRequest, why));
            };
            fields.insert(*key, value);
        }
        fields.extend(self.name.map(|name| (NAME, name)));
        fields.extend(self.subject.map(|subject| (SUBJECT, subject)));
        let element = |(key, value): (&str, String)| Element::new(key, namespace).text(&value);
        Ok(fields.into_iter().map(element).collect())
    }
}
