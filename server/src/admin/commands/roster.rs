//! `meerkatctl roster ...`: an account's roster (RFC 6121 section 2). Every change is pushed to the
//! account's sessions.

use std::fmt;

use clap::ValueEnum;
use meerkat_services::accounts::AccountError;
use meerkat_storage::{Account, RosterItem, StoreError, Subscription, Write};
use meerkat_telemetry::limit::LimitKind;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::account::User;
use super::args;
use crate::admin::rule::Effect::{Change, Read};
use crate::admin::rule::Rule;
use crate::admin::rule::Target::{self, Recorded};
use crate::admin::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl roster`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum RosterCommand {
    /// List an account's contacts
    ListContacts(User),
    /// Add a contact to an account's roster, or update the name and groups of an existing contact
    AddContact(AddContact),
    /// Delete a contact from an account's roster, and cancel its subscriptions
    DeleteContact(DeleteContact),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("roster/listContacts", Read, &[Target::Account("user")]),
    Rule::manage(
        "roster/addContact",
        Change,
        &[Target::Account("user"), Recorded("contact")],
    ),
    Rule::manage(
        "roster/deleteContact",
        Change,
        &[Target::Account("user"), Recorded("contact")],
    ),
];

/// Arguments of `addContact`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AddContact {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The contact's JID
    #[arg(long, value_name = "JID")]
    pub contact: String,
    /// The contact's display name
    #[arg(long, default_value = "")]
    pub name: String,
    /// A roster group, or a JSON array of groups; may be repeated
    #[arg(long, value_name = "GROUP")]
    pub groups: Vec<String>,
    /// Also set the subscription state in this account's roster; the contact's roster is not
    /// changed
    #[arg(long, ignore_case = true)]
    pub subscription: Option<SubscriptionState>,
}

/// Arguments of `deleteContact`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DeleteContact {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The contact's JID
    #[arg(long, value_name = "JID")]
    pub contact: String,
}

/// The presence subscription state of a contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum SubscriptionState {
    /// Neither sees the other's presence
    None,
    /// The account sees the contact's presence
    To,
    /// The contact sees the account's presence
    From,
    /// Each sees the other's presence
    Both,
}

/// The pending subscription requests of a contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Ask {
    None,
    /// The contact has sent a request, which the account has not answered.
    In,
    /// The account has sent a request to the contact.
    Out,
    Both,
}

/// An entry of `listContacts`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ContactEntry {
    jid: String,
    name: String,
    groups: Vec<String>,
    subscription: SubscriptionState,
    ask: Ask,
}

impl fmt::Display for ContactEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let subscription = match self.subscription {
            SubscriptionState::None => "none",
            SubscriptionState::To => "to",
            SubscriptionState::From => "from",
            SubscriptionState::Both => "both",
        };
        write!(f, "{}  subscription {subscription}", self.jid)?;
        f.write_str(match self.ask {
            Ask::None => "",
            Ask::In => ", incoming request pending",
            Ask::Out => ", outgoing request pending",
            Ask::Both => ", incoming and outgoing requests pending",
        })?;
        if !self.name.is_empty() {
            write!(f, ", name {:?}", self.name)?;
        }
        if !self.groups.is_empty() {
            f.write_str(", groups")?;
        }
        self.groups
            .iter()
            .try_for_each(|group| write!(f, " {group:?}"))
    }
}

impl RosterCommand {
    pub(super) fn dispatch<'a, D: Dispatcher<'a>>(self, to: D) -> D::Return {
        match self {
            Self::ListContacts(User { user }) => to.list(|admin, items| list(admin, user, items)),
            Self::AddContact(arguments) => to.single(|admin| add(admin, arguments)),
            Self::DeleteContact(arguments) => to.single(|admin| delete(admin, arguments)),
        }
    }
}

async fn list(
    admin: &Admin,
    user: String,
    mut items: ItemSender<'_, ContactEntry>,
) -> Result<(), Refusal> {
    let owner = owner(admin, &user).await?;
    let mut roster = admin.node.router.store().roster(owner.number).await?.items;
    roster.sort_by(|one, other| one.contact.cmp(&other.contact));
    for item in &roster {
        items.send(describe(item)).await?;
    }
    Ok(())
}

async fn add(admin: &Admin, arguments: AddContact) -> Result<String, Refusal> {
    let contact = args::contact(&arguments.contact)?;
    let limits = &admin.node.config().limits;
    let groups = groups(arguments.groups)?;
    check_limits(admin, &arguments.name, &groups)?;
    let account = owner(admin, &arguments.user).await?;
    if account.jid == contact {
        return Err(Refusal::new(
            Code::BadAddress,
            "an account cannot be its own contact",
        ));
    }
    let owner = account.number;
    let limit = limits.roster_items;
    let message = format!("{contact} is in the roster of {}", account.jid);
    let write = match arguments.subscription {
        None => Write::SetRosterItem {
            owner,
            contact,
            name: arguments.name,
            groups,
            limit,
        },
        Some(who) => {
            let subscription = who.into();
            let item = RosterItem {
                name: arguments.name,
                groups,
                subscription,
                ..RosterItem::new(contact)
            };
            Write::PutRosterItem { owner, item, limit }
        }
    };
    let changed = admin
        .node
        .router
        .change_rosters(&[account.jid], write)
        .await;
    if matches!(&changed, Err(StoreError::Full(_))) {
        admin.node.metrics.limit_reached(LimitKind::RosterItems);
    }
    changed?;
    Ok(message)
}

async fn delete(admin: &Admin, arguments: DeleteContact) -> Result<String, Refusal> {
    let contact = args::contact(&arguments.contact)?;
    let owner = owner(admin, &arguments.user).await?.jid;
    let message = format!("{contact} is no longer in the roster of {owner}");
    let contact_is_local = admin.node.router.is_served(contact.domain());
    let accounts = [owner.clone(), contact.clone()];
    let write = Write::RemoveRosterItem {
        owner,
        contact,
        contact_is_local,
    };
    admin.node.router.change_rosters(&accounts, write).await?;
    Ok(message)
}

async fn owner(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    let jid: BareJid = args::account(user)?;
    let account = admin.node.directory.find(&jid).await?;
    account.ok_or_else(|| AccountError::Missing(jid).into())
}

/// Returns the groups without duplicates. A value in brackets is a JSON array of groups, as in
/// scripts for other servers.
fn groups(values: Vec<String>) -> Result<Vec<String>, Refusal> {
    let mut groups: Vec<String> = Vec::new();
    for value in values {
        let named = if value.trim_start().starts_with('[') {
            serde_json::from_str(&value).map_err(|_| {
                Refusal::new(
                    Code::BadRequest,
                    format!("{value} is not a JSON list of groups"),
                )
            })?
        } else {
            vec![value]
        };
        for group in named {
            if !groups.contains(&group) {
                groups.push(group);
            }
        }
    }
    Ok(groups)
}

/// Applies the same limits as for a client's roster set (RFC 6121 section 2.3.3).
fn check_limits(admin: &Admin, name: &str, groups: &[String]) -> Result<(), Refusal> {
    let limits = &admin.node.config().limits;
    let too_much = |limit, why: String| {
        admin.node.metrics.limit_reached(limit);
        Err(Refusal::new(Code::Limit, why))
    };
    if groups.iter().any(String::is_empty) {
        return Err(Refusal::new(
            Code::BadRequest,
            "a group name must not be empty",
        ));
    }
    let longest = groups
        .iter()
        .map(String::len)
        .chain([name.len()])
        .max()
        .unwrap_or_default();
    if longest > limits.roster_name_bytes as usize {
        let most = limits.roster_name_bytes;
        let why = format!("a contact or group name must be at most {most} bytes");
        return too_much(LimitKind::RosterNameBytes, why);
    }
    if groups.len() > limits.roster_item_groups as usize {
        let why = format!(
            "a contact can be in at most {} groups",
            limits.roster_item_groups
        );
        return too_much(LimitKind::RosterItemGroups, why);
    }
    Ok(())
}

fn describe(item: &RosterItem) -> ContactEntry {
    ContactEntry {
        jid: item.contact.to_string(),
        name: item.name.clone(),
        groups: item.groups.clone(),
        subscription: item.subscription.into(),
        ask: match (item.request.is_some(), item.ask) {
            (false, false) => Ask::None,
            (true, false) => Ask::In,
            (false, true) => Ask::Out,
            (true, true) => Ask::Both,
        },
    }
}

impl From<Subscription> for SubscriptionState {
    fn from(subscription: Subscription) -> SubscriptionState {
        match subscription {
            Subscription::None => SubscriptionState::None,
            Subscription::To => SubscriptionState::To,
            Subscription::From => SubscriptionState::From,
            Subscription::Both => SubscriptionState::Both,
        }
    }
}

impl From<SubscriptionState> for Subscription {
    fn from(who: SubscriptionState) -> Subscription {
        Subscription::new(
            matches!(who, SubscriptionState::To | SubscriptionState::Both),
            matches!(who, SubscriptionState::From | SubscriptionState::Both),
        )
    }
}
