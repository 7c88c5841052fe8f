//! `meerkatctl group ...`

pub(crate) mod lifted;
pub(crate) mod members;
mod room;
mod sync;

use std::fmt;

use clap::builder::PossibleValuesParser;
use meerkat_config::ReachLevel;
use meerkat_config::words::Word;
use meerkat_services::groups::{DomainGroups, Group, GroupError, LiftedLimit, implies};
use meerkat_services::invites::is_from_operator;
use meerkat_storage::invites::Invite;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use self::lifted::LiftedReach;
use self::room::{find_or_create_room, rename_room};
use super::shared::args;
use super::shared::text::{attributes, counted, display_fields, field, flag, row};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Account, Recorded, Scope};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl group`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum GroupCommand {
    /// Create a group, whose members get each other as contacts
    Create(CreateGroup),
    /// Delete a group. Its reach level and invitations end, as do the contacts, room memberships and bookmarks that it has added
    Delete(GroupName),
    /// Rename a group. It keeps its members, room, reach level and invitations
    Rename(RenameGroup),
    /// List the groups of a domain
    List {
        /// A domain that this server hosts [default: the only domain]
        #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
        domain: String,
    },
    /// Show a group with its members
    Details(GroupName),
    /// Add accounts to a group, or restore their membership in its room
    AddMember(GroupMembers),
    /// Remove accounts from a group, which ends its reach level for them
    RemoveMember(GroupMembers),
    /// Give a group another room, or none
    SetRoom(SetGroupRoom),
    /// Limit whom the members of a group can reach
    SetReach(SetGroupReach),
    /// Copy users, their names and their groups from LDAP
    Sync(sync::SyncGroups),
}

const OF_GROUP: &[crate::rule::Target] = &[Scope("domain"), Recorded("name")];
const WITH_ROOM: &[crate::rule::Target] = &[Scope("domain"), Recorded("name"), Scope("room")];
const OF_MEMBERS: &[crate::rule::Target] = &[Scope("domain"), Recorded("name"), Account("user")];

pub(super) const RULES: &[Rule] = &[
    Rule::manage("group/create", Change, WITH_ROOM).on_site(),
    Rule::manage("group/delete", Change, OF_GROUP).on_site(),
    Rule::manage(
        "group/rename",
        Change,
        &[Scope("domain"), Recorded("name"), Recorded("newName")],
    )
    .on_site(),
    Rule::manage("group/list", Read, &[Scope("domain")]).on_site(),
    Rule::manage("group/details", Read, OF_GROUP).on_site(),
    Rule::manage("group/addMember", Change, OF_MEMBERS).on_site(),
    Rule::manage("group/removeMember", Change, OF_MEMBERS).on_site(),
    Rule::manage("group/setRoom", Change, WITH_ROOM).on_site(),
    Rule::manage("group/setReach", Change, OF_GROUP).on_site(),
    Rule::manage("group/sync", Change, &[Scope("domain")]),
];

/// Arguments of `create`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CreateGroup {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The name, which clients show in the contact list
    #[arg(long)]
    pub name: String,
    /// Make all present and future accounts of the domain members. Those from open registration get only the reach level
    #[arg(long)]
    #[serde(default)]
    pub everyone: bool,
    /// Add each account that an operator creates or invites from now on, but none that registers otherwise
    #[arg(long, conflicts_with = "everyone")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub invited: bool,
    /// Show the members to this group instead of to each other; may be repeated
    #[arg(long, value_name = "GROUP")]
    #[serde(default)]
    pub shown_to: Vec<String>,
    /// Add no contacts
    #[arg(long, conflicts_with = "shown_to")]
    #[serde(default)]
    pub no_contacts: bool,
    /// A new private MUC room, which the members join
    #[arg(long, value_name = "JID")]
    pub room: Option<String>,
    /// Accept a room that exists. The members can then read its whole history
    #[arg(long, requires = "room")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub take_over_room: bool,
    /// Limit whom the members can reach. Default: all
    #[arg(long, value_name = "LEVEL", value_parser = PossibleValuesParser::new(ReachLevel::WORDS))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reach: Option<String>,
}

/// The arguments that name a group.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GroupName {
    /// The group's domain [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    domain: String,
    /// The group's name
    #[arg(long)]
    name: String,
}

/// Arguments of `rename`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RenameGroup {
    /// The group's domain [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    domain: String,
    /// The group's name
    #[arg(long)]
    name: String,
    /// The new name, which clients show in the contact list
    #[arg(long)]
    new_name: String,
}

/// Arguments of `addMember` and `removeMember`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GroupMembers {
    /// The group's domain [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    domain: String,
    /// The group's name
    #[arg(long)]
    name: String,
    /// An account of that domain; may be repeated
    #[arg(long, value_name = "JID", required = true)]
    user: Vec<String>,
}

/// Arguments of `setRoom`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetGroupRoom {
    /// The group's domain [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    domain: String,
    /// The group's name
    #[arg(long)]
    name: String,
    /// A new private MUC room, which the members join. Default: no room
    #[arg(long, value_name = "JID")]
    room: Option<String>,
    /// Accept a room that exists. The members can then read its whole history
    #[arg(long, requires = "room")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    take_over_room: bool,
}

/// Arguments of `setReach`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetGroupReach {
    /// The group's domain [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    domain: String,
    /// The group's name
    #[arg(long)]
    name: String,
    /// The level; `all` removes the group's limit
    #[arg(long, value_name = "LEVEL", value_parser = PossibleValuesParser::new(ReachLevel::WORDS))]
    reach: String,
}

/// A group.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct GroupEntry {
    name: String,
    domain: String,
    /// Whether all accounts of the domain are members.
    everyone: bool,
    /// Whether each account that an operator creates or invites is added.
    invited: bool,
    /// Whether the name and the members come from the directory.
    directory: bool,
    /// The number of members.
    size: u64,
    /// The groups whose members get this group's members as contacts.
    shown_to: Vec<String>,
    room: Option<String>,
    /// Whether the room was destroyed. `setRoom` gives the group a new one.
    room_destroyed: bool,
    /// The limit on whom the members can reach, if any: `server`, `domain` or `contacts`.
    reach: Option<String>,
    /// Whether a change to the domain's groups is still being applied to its accounts.
    pending: bool,
}

/// The result of `details`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct GroupDetails {
    #[serde(flatten)]
    group: GroupEntry,
    /// The listed members. Empty if everyone is a member.
    members: Vec<String>,
}

/// The result of a change to a group.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct GroupChange {
    message: String,
    /// The reach levels that the change has ended. Omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    lifted_limits: Vec<LiftedReach>,
}

impl GroupChange {
    fn new(message: String) -> GroupChange {
        GroupChange::lifting(message, &[])
    }

    fn lifting(mut message: String, limits: &[LiftedLimit]) -> GroupChange {
        GroupChange {
            lifted_limits: lifted::report(limits, &mut message),
            message,
        }
    }
}

display_fields!(GroupChange: message);

impl fmt::Display for GroupEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let attributes = attributes([
            Some(counted(self.size, "member")),
            flag("everyone", self.everyone),
            flag("invited accounts", self.invited),
            flag("from the directory", self.directory),
            field("shown to", &self.shown_to.join(" and ")),
            flag("no contacts", self.shown_to.is_empty()),
            field("room", self.room.as_deref().unwrap_or_default()),
            flag("room destroyed", self.room_destroyed),
            field("reach", self.reach.as_deref().unwrap_or_default()),
            flag("pending", self.pending),
        ]);
        write!(f, "{}  {attributes}", self.name)
    }
}

impl fmt::Display for GroupDetails {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.group.fmt(f)?;
        let mut members = self.members.iter();
        members.try_for_each(|member| row(f, "member", member))
    }
}

impl GroupCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Create(arguments) => to.single(|admin| create(admin, arguments)),
            Self::Delete(group) => to.single(|admin| delete(admin, group)),
            Self::Rename(arguments) => to.single(|admin| rename(admin, arguments)),
            Self::List { domain } => to.list(|admin, items| list(admin, domain, items)),
            Self::Details(group) => to.single(|admin| details(admin, group)),
            Self::AddMember(arguments) => to.single(|admin| members::add(admin, arguments)),
            Self::RemoveMember(arguments) => to.single(|admin| members::remove(admin, arguments)),
            Self::SetRoom(arguments) => to.single(|admin| set_room(admin, arguments)),
            Self::SetReach(arguments) => to.single(|admin| set_reach(admin, arguments)),
            Self::Sync(arguments) => to.single(|admin| sync::sync(admin, arguments)),
        }
    }
}

impl From<GroupError> for Refusal {
    fn from(error: GroupError) -> Refusal {
        let code = match error {
            GroupError::BadName | GroupError::Everyone(_) => Code::BadRequest,
            GroupError::OtherDomain(_) => Code::BadAddress,
            GroupError::FromDirectory(_) => Code::NotAllowed,
            GroupError::Exists(_) => Code::Exists,
            GroupError::Missing(_) | GroupError::NoMember(..) => Code::NotFound,
            GroupError::TooManyContacts { .. } | GroupError::TooLarge => Code::Limit,
            GroupError::Store(error) => return error.into(),
        };
        Refusal::new(code, error.to_string())
    }
}

async fn create(admin: &Admin, arguments: CreateGroup) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    if admin.node.config().allows_anonymous(&domain) {
        let why = format!("the users of {domain} are anonymous, and cannot have contacts");
        return Err(Refusal::new(Code::NotAllowed, why));
    }
    if arguments.everyone && arguments.invited {
        let why = "a group has either everyone or the invited accounts as members";
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let name = arguments.name;
    let mut group = Group {
        everyone: arguments.everyone,
        invited: arguments.invited,
        reach: arguments.reach.as_deref().map_or(Ok(None), parse_reach)?,
        shown_to: arguments.shown_to.into_iter().collect(),
        ..Group::default()
    };
    if group.shown_to.is_empty() && !arguments.no_contacts {
        group.shown_to.insert(name.clone());
    }
    let groups = &admin.node.groups;
    let mut message = format!("The group {name} was created");
    if admin.was_interrupted()
        && let Some(old) = groups.read(&domain).await?.groups.get(&name)
        && (old.everyone, old.invited, old.reach, &old.shown_to)
            == (group.everyone, group.invited, group.reach, &group.shown_to)
        && old.room.is_some() == arguments.room.is_some()
    {
        return Ok(GroupChange::new(message));
    }
    if let Some(room) = &arguments.room {
        // An invalid group must leave no room behind.
        groups.check_new(&domain, &name, &group).await?;
        let found =
            find_or_create_room(admin, room, &domain, &name, arguments.take_over_room, None);
        let (room, description) = found.await?;
        message += &format!(", with {description}");
        group.room = Some(room);
    }
    groups.create(&domain, &name, &group).await?;
    if group.invited {
        message += "; add existing accounts with `group addMember`";
    }
    Ok(GroupChange::new(message))
}

async fn set_room(admin: &Admin, arguments: SetGroupRoom) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let (groups, name) = (&admin.node.groups, arguments.name);
    // A wrong name must leave no room behind.
    let Some(group) = groups.read(&domain).await?.groups.remove(&name) else {
        return Err(GroupError::Missing(name).into());
    };
    let (takes_over, own) = (arguments.take_over_room, group.room.as_ref());
    let (room, description) = match &arguments.room {
        Some(room) => {
            Some(find_or_create_room(admin, room, &domain, &name, takes_over, own).await?)
        }
        None => None,
    }
    .unzip();
    groups.set_room(&domain, &name, room).await?;
    let description = description.as_deref().unwrap_or("no room");
    let message = format!("The group {name} has {description}");
    Ok(GroupChange::new(message))
}

async fn set_reach(admin: &Admin, arguments: SetGroupReach) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let (name, level) = (&arguments.name, parse_reach(&arguments.reach)?);
    let before = admin.node.groups.read(&domain).await?;
    let earlier = before.groups.get(name).and_then(|group| group.reach);
    let is_loosened = earlier.is_some_and(|old| level.is_none_or(|new| !implies(new, old)));
    let is_affected =
        |invite: &Invite| is_loosened && leads_to(admin, invite, (&domain, name), &before);
    let invitations = admin.node.invites.list(is_affected).await?.len() as u64;
    let lifted = admin.node.groups.set_reach(&domain, name, level).await?;
    let message = format!("The group {name} has the reach {}", arguments.reach);
    let mut change = GroupChange::lifting(message, &lifted);
    if invitations > 0 {
        let invitations = counted(invitations, "open invitation");
        change.message += &format!(". The new level also applies to {invitations}");
    }
    Ok(change)
}

/// Returns whether an invitation names a group, possibly by an earlier name, or gets its reach level
/// because the group has all invited accounts.
fn leads_to(
    admin: &Admin,
    invite: &Invite,
    (domain, name): (&str, &str),
    all: &DomainGroups,
) -> bool {
    let mut named = invite
        .groups
        .iter()
        .filter_map(|(name, id)| all.find(name, *id));
    let is_implied = limits_invited(all, name)
        && invite.registers
        && is_from_operator(invite, &admin.node.config());
    invite.domain == domain && (is_implied || named.any(|(present, _)| present == name))
}

fn limits_invited(all: &DomainGroups, name: &str) -> bool {
    (all.groups.get(name)).is_some_and(|group| group.invited && group.reach.is_some())
}

/// Returns `None` for the level that is no limit.
fn parse_reach(word: &str) -> Result<Option<ReachLevel>, Refusal> {
    let level = word.parse().map_err(|()| {
        let why = format!("reach must be one of {}", ReachLevel::WORDS.join(", "));
        Refusal::new(Code::BadRequest, why)
    })?;
    Ok((level != ReachLevel::All).then_some(level))
}

async fn delete(admin: &Admin, group: GroupName) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &group.domain)?;
    let (node, name) = (&admin.node, group.name);
    let before = node.groups.read(&domain).await?;
    let is_to_group = |invite: &Invite| leads_to(admin, invite, (&domain, &name), &before);
    let invitations = node.invites.list(is_to_group).await?.len() as u64;
    if limits_invited(&before, &name) {
        // Nothing else shows afterwards that these invitations were for the group.
        node.invites.remove(|_, invite| is_to_group(invite)).await?;
    }
    let lifted = node.groups.delete(&domain, &name).await?;
    // Invitations that remain after a failure are refused too, so the result must not be lost.
    if let Err(error) = node.invites.remove(|_, invite| is_to_group(invite)).await {
        tracing::debug!(%error, "failed to delete the invitations to a deleted group");
    }
    let mut change = GroupChange::lifting(format!("The group {name} was deleted"), &lifted);
    if invitations > 0 {
        change.message += &format!(". Revoked {} to it", counted(invitations, "invitation"));
    }
    Ok(change)
}

async fn rename(admin: &Admin, arguments: RenameGroup) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let (groups, name, new) = (&admin.node.groups, arguments.name, arguments.new_name);
    let renamed = groups
        .read(&domain)
        .await?
        .groups
        .remove(&new)
        .filter(|group| {
            admin.was_interrupted() && group.formerly.first().is_some_and(|(old, _)| *old == name)
        });
    let group = match renamed {
        Some(group) => group,
        None => groups.rename(&domain, &name, &new).await?,
    };
    let mut message = format!("The group {name} is now named {new}");
    if let Some(room) = &group.room
        && let Err(refusal) = rename_room(admin, room, &name, &new).await
    {
        message += &format!(". Failed to rename {}: {}", room.jid, refusal.message);
    }
    Ok(GroupChange::new(message))
}

async fn list(
    admin: &Admin,
    domain: String,
    mut items: ItemSender<'_, GroupEntry>,
) -> Result<(), Refusal> {
    for details in read(admin, &domain, None).await? {
        items.send(details.group).await?;
    }
    Ok(())
}

async fn details(admin: &Admin, group: GroupName) -> Result<GroupDetails, Refusal> {
    let found = read(admin, &group.domain, Some(&group.name)).await?.pop();
    found.ok_or_else(|| GroupError::Missing(group.name).into())
}

/// Describes all groups of a domain, or only the one with this name.
async fn read(
    admin: &Admin,
    domain: &str,
    only: Option<&str>,
) -> Result<Vec<GroupDetails>, Refusal> {
    let (node, domain) = (&admin.node, args::served_domain(admin, domain)?);
    let mut all = node.groups.read(&domain).await?;
    all.groups
        .retain(|name, _| only.is_none_or(|only| only == name));
    for room in all.groups.values_mut().filter_map(|it| it.room.as_mut()) {
        room.destroyed = room.is_destroyed(node.router.store()).await?;
    }
    let pending = node.groups.applied().await?.get(&domain) != Some(&node.groups.target(&all));
    let mut accounts = 0;
    if all.groups.values().any(|group| group.everyone) {
        accounts = node.directory.count(&domain).await?;
    }
    let groups = std::mem::take(&mut all.groups);
    let describe = |(name, group): (String, Group)| GroupDetails {
        members: all.present(&group).map(BareJid::to_string).collect(),
        group: GroupEntry {
            name,
            domain: domain.clone(),
            everyone: group.everyone,
            invited: group.invited,
            directory: node.groups.is_from_directory(&domain, &group),
            size: all.size_of(&group, accounts),
            shown_to: group.shown_to.into_iter().collect(),
            room_destroyed: group.room.as_ref().is_some_and(|room| room.destroyed),
            room: group.room.map(|room| room.jid.to_string()),
            reach: group.reach.map(|level| level.to_string()),
            pending,
        },
    };
    Ok(groups.into_iter().map(describe).collect())
}
