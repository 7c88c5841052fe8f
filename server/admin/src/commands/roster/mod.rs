//! `meerkatctl roster ...`: an account's roster (RFC 6121 section 2). Every change is pushed to the
//! account's sessions.

mod contacts;
mod subscriptions;

use std::collections::BTreeSet;
use std::collections::HashSet;
use std::fmt;

use clap::ValueEnum;
use meerkat_services::accounts::AccountError;
use meerkat_services::groups::grants::GrantStore;
use meerkat_storage::{Account, RosterItem, StoreError, Subscription, Write};
use meerkat_telemetry::limit::LimitKind;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Type};

use self::contacts::{AddContacts, DeleteContacts, SubscribeAllToAll, SubscribeToAll};
use self::subscriptions::{ChangeSubscription, SetMutualSubscription};
use super::account::User;
use super::shared::{account_lookup, args};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{self, Peer};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal, Subject};

/// The commands of `meerkatctl roster`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum RosterCommand {
    /// List an account's contacts
    ListContacts(User),
    /// Show one contact of an account
    GetContact(UserAndContact),
    /// Add a contact to an account's roster, or update the name and groups of an existing contact
    AddContact(AddContact),
    /// Add several contacts to an account's roster. Exit code 1 if any of them fails
    AddContacts(AddContacts),
    /// Delete a contact from an account's roster, and cancel its subscriptions
    DeleteContact(UserAndContact),
    /// Delete several contacts from an account's roster. Exit code 1 if any of them fails
    DeleteContacts(DeleteContacts),
    /// Request, approve, deny or cancel a presence subscription on behalf of an account
    Subscription(ChangeSubscription),
    /// Subscribe two accounts to each other's presence, or delete each from the other's roster
    SetMutualSubscription(SetMutualSubscription),
    /// Make one account a mutual contact of several others. Exit code 1 if any pair fails
    SubscribeToAll(SubscribeToAll),
    /// Make several accounts mutual contacts of each other. Exit code 1 if any pair fails
    SubscribeAllToAll(SubscribeAllToAll),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("roster/listContacts", Read, &[Target::Account("user")])
        .for_own_account()
        .on_site(),
    Rule::manage(
        "roster/addContact",
        Change,
        &[Target::Account("user"), Peer("contact")],
    )
    .for_own_account(),
    Rule::manage(
        "roster/deleteContact",
        Change,
        &[Target::Account("user"), Peer("contact")],
    )
    .for_own_account()
    .on_site(),
    Rule::manage(
        "roster/getContact",
        Read,
        &[Target::Account("user"), Peer("contact")],
    )
    .for_own_account(),
    Rule::manage(
        "roster/addContacts",
        Change,
        &[Target::Account("user"), Peer("contacts.jid")],
    )
    .for_own_account(),
    Rule::manage(
        "roster/deleteContacts",
        Change,
        &[Target::Account("user"), Peer("contacts")],
    )
    .for_own_account(),
    Rule::manage(
        "roster/subscription",
        Change,
        &[Target::Account("user"), Peer("contact")],
    )
    .for_own_account(),
    Rule::manage(
        "roster/setMutualSubscription",
        Change,
        &[Target::Account("userA"), Target::Account("userB")],
    ),
    // The contacts' rosters change too, so they must also be in the caller's domains.
    Rule::manage(
        "roster/subscribeToAll",
        Change,
        &[Target::Account("user.jid"), Target::Account("contacts.jid")],
    ),
    Rule::manage(
        "roster/subscribeAllToAll",
        Change,
        &[Target::Account("contacts.jid")],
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
    /// Reject a contact that is not an account on this server
    #[arg(long = "accountsOnly")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accounts_only: bool,
}

/// A contact in a JSON argument.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ContactInput {
    /// The contact's JID.
    pub jid: String,
    /// The contact's display name.
    #[serde(default)]
    pub name: Option<String>,
    /// The roster groups of the contact.
    #[serde(default)]
    pub groups: Option<Vec<String>>,
}

/// Arguments of `getContact` and `deleteContact`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct UserAndContact {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The contact's JID
    #[arg(long, value_name = "JID")]
    pub contact: String,
}

/// The presence subscription state of a contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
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
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Ask {
    None,
    /// The contact has sent a request, which the account has not answered.
    In,
    /// The account has sent a request to the contact.
    Out,
    Both,
}

/// The result of `getContact`, or an entry of `listContacts`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct ContactEntry {
    jid: String,
    name: String,
    groups: Vec<String>,
    subscription: SubscriptionState,
    ask: Ask,
    /// Whether a group provides the contact, which then cannot be deleted. Omitted if none does.
    #[serde(
        default,
        rename = "fromGroup",
        skip_serializing_if = "std::ops::Not::not"
    )]
    from_group: bool,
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
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::ListContacts(User { user }) => to.list(|admin, items| list(admin, user, items)),
            Self::GetContact(arguments) => to.single(|admin| get(admin, arguments)),
            Self::AddContact(arguments) => to.single(|admin| add_one(admin, arguments)),
            Self::AddContacts(arguments) => to.check(|admin| contacts::add(admin, arguments)),
            Self::DeleteContact(UserAndContact { user, contact }) => {
                to.single(|admin| async move { delete(admin, &user, &contact).await })
            }
            Self::DeleteContacts(arguments) => to.check(|admin| contacts::delete(admin, arguments)),
            Self::Subscription(arguments) => {
                to.single(|admin| subscriptions::change(admin, arguments))
            }
            Self::SetMutualSubscription(arguments) => {
                to.single(|admin| subscriptions::set_mutual(admin, arguments))
            }
            Self::SubscribeToAll(arguments) => {
                to.check(|admin| contacts::subscribe_to_all(admin, arguments))
            }
            Self::SubscribeAllToAll(arguments) => {
                to.check(|admin| contacts::subscribe_all_to_all(admin, arguments))
            }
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
    let provided = group_contacts(admin, &owner).await?;
    for item in &roster {
        items.send(describe(item, &provided)).await?;
    }
    Ok(())
}

async fn get(admin: &Admin, arguments: UserAndContact) -> Result<ContactEntry, Refusal> {
    let contact = args::contact(&arguments.contact)?;
    let owner = owner(admin, &arguments.user).await?;
    let roster = admin.node.router.store().roster(owner.number).await?;
    let item = roster.items.iter().find(|item| item.contact == contact);
    let missing = || Refusal::from(StoreError::no_item(&contact)).about(Subject::Contact);
    let item = item.ok_or_else(missing)?;
    Ok(describe(item, &group_contacts(admin, &owner).await?))
}

async fn group_contacts(admin: &Admin, owner: &Account) -> Result<BTreeSet<BareJid>, Refusal> {
    if admin.node.groups.cached(owner.jid.domain()).is_none() {
        return Ok(BTreeSet::new());
    }
    let grants = GrantStore::of(admin.node.router.store(), owner.number);
    Ok(grants.read().await?.contacts.into_keys().collect())
}

async fn add_one(admin: &Admin, arguments: AddContact) -> Result<String, Refusal> {
    let contact = ContactInput {
        jid: arguments.contact,
        name: Some(arguments.name),
        groups: Some(groups(arguments.groups)?),
    };
    let (user, subscription) = (&arguments.user, arguments.subscription);
    add(admin, user, &contact, subscription, arguments.accounts_only).await
}

pub(super) async fn add(
    admin: &Admin,
    user: &str,
    contact: &ContactInput,
    subscription: Option<SubscriptionState>,
    accounts_only: bool,
) -> Result<String, Refusal> {
    let item = contact.item(admin, args::contact(&contact.jid)?)?;
    // A user must not learn which accounts exist (delivery: no-account-probing).
    if accounts_only && admin.user.is_none() {
        // An error about the owner takes precedence.
        provision_owner(admin, user).await?;
        account_lookup::provision(admin, &item.contact.jid()).await?;
        check_exists(admin, &item.contact).await?;
    }
    put(admin, user, item, subscription).await
}

/// Stores an item's name and groups, and its subscription state if one is given.
pub(super) async fn put(
    admin: &Admin,
    user: &str,
    item: RosterItem,
    subscription: Option<SubscriptionState>,
) -> Result<String, Refusal> {
    let account = provision_owner(admin, user).await?;
    if account.jid == item.contact {
        return Err(own_contact());
    }
    let owner = account.number;
    let limit = admin.node.config().limits.roster_items;
    let mut message = format!("{} is in the roster of {}", item.contact, account.jid);
    if let Some(SubscriptionState::From | SubscriptionState::Both) = subscription {
        message += &missing_account_note(admin, &item.contact).await?;
    }
    let write = match subscription {
        None => Write::SetRosterItem {
            owner,
            contact: item.contact,
            name: item.name,
            groups: item.groups,
            limit,
        },
        Some(state) => {
            let subscription = state.into();
            let (groups, own) = (&admin.node.groups, (&account.jid, owner));
            if subscription != Subscription::Both && groups.provides(own, &item.contact).await? {
                let why = format!(
                    "{} comes from a group, and keeps its subscription",
                    item.contact
                );
                return Err(Refusal::new(Code::NotAllowed, why));
            }
            let item = RosterItem {
                subscription,
                ..item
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

pub(super) async fn delete(admin: &Admin, user: &str, contact: &str) -> Result<String, Refusal> {
    let contact = args::contact(contact)?;
    let Account {
        jid: owner, number, ..
    } = owner(admin, user).await?;
    if admin
        .node
        .groups
        .provides((&owner, number), &contact)
        .await?
    {
        let why = format!("{contact} comes from a group, and cannot be removed from the roster");
        return Err(Refusal::new(Code::NotAllowed, why));
    }
    let message = format!("{contact} is no longer in the roster of {owner}");
    let contact_is_local = admin.node.router.is_served(contact.domain());
    let accounts = [owner.clone(), contact.clone()];
    let write = Write::RemoveRosterItem {
        owner,
        contact,
        contact_is_local,
    };
    match admin.node.router.change_rosters(&accounts, write).await {
        Ok(_) => Ok(message),
        Err(error @ StoreError::Conflict(_)) => {
            // A pending request is not a roster item, but `listContacts` lists it as one.
            let [owner, contact] = &accounts;
            if !has_request(admin, owner, contact).await? {
                return Err(Refusal::from(error).about(Subject::Contact));
            }
            subscriptions::send(admin, owner, contact, Type::Unsubscribed).await?;
            Ok(message)
        }
        Err(error) => Err(error.into()),
    }
}

/// Returns whether `user` has a pending subscription request from `contact`.
pub(super) async fn has_request(
    admin: &Admin,
    user: &BareJid,
    contact: &BareJid,
) -> Result<bool, Refusal> {
    let owner = owner(admin, user.as_str()).await?;
    let roster = admin.node.router.store().roster(owner.number).await?;
    let item = roster.items.iter().find(|item| item.contact == *contact);
    Ok(item.is_some_and(|item| item.request.is_some()))
}

/// Looks up the owner of a roster.
pub(super) async fn owner(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    let jid = args::owner(user)?;
    if let Some(account) = account_lookup::find(admin, &jid).await? {
        return Ok(account);
    }
    let subject = if admin.node.router.is_served(jid.domain()) {
        Subject::Account
    } else {
        Subject::Domain
    };
    Err(Refusal::from(AccountError::Missing(jid)).about(subject))
}

/// Like [`owner`], for a command that adds to the roster. See [`account_lookup::provision`].
pub(super) async fn provision_owner(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    account_lookup::provision(admin, &args::owner(user)?.jid()).await?;
    owner(admin, user).await
}

/// Checks that a contact is an account on this server.
pub(super) async fn check_exists(admin: &Admin, jid: &BareJid) -> Result<(), Refusal> {
    let node = &admin.node;
    if node.router.is_served(jid.domain()) && account_lookup::find(admin, jid).await?.is_some() {
        return Ok(());
    }
    Err(AccountError::Missing(jid.clone()).into())
}

/// Returns the text to append to the reply of a command that grants presence to `contact`. It is
/// empty unless the contact is a local name without an account.
pub(super) async fn missing_account_note(
    admin: &Admin,
    contact: &BareJid,
) -> Result<String, Refusal> {
    let (node, domain) = (&admin.node, contact.domain());
    // A user or another customer must not learn which accounts exist (delivery: no-account-probing).
    let own_domains = admin.caller_domains.as_ref();
    let may_know = own_domains.is_none_or(|domains| domains.iter().any(|own| own == domain));
    let is_missing = may_know
        && contact.local().is_some()
        && node.router.is_served(domain)
        && node.directory.find(contact).await?.is_none();
    Ok(if is_missing {
        format!("; {contact} has no account yet")
    } else {
        String::new()
    })
}

pub(super) fn own_contact() -> Refusal {
    Refusal::new(Code::BadAddress, "an account cannot be its own contact")
}

/// Returns the groups of `--groups`. A value in brackets is a JSON array of groups, as in scripts
/// for other servers.
fn groups(values: Vec<String>) -> Result<Vec<String>, Refusal> {
    let mut groups = Vec::new();
    for value in values {
        if !value.trim_start().starts_with('[') {
            groups.push(value);
            continue;
        }
        let named: Vec<String> = serde_json::from_str(&value).map_err(|_| {
            let why = format!("{value} is not a JSON list of groups");
            Refusal::new(Code::BadRequest, why)
        })?;
        groups.extend(named);
    }
    Ok(groups)
}

impl ContactInput {
    /// Validates the name and the groups, and returns them as the roster item of `contact`.
    pub(super) fn item(&self, admin: &Admin, contact: BareJid) -> Result<RosterItem, Refusal> {
        let name = self.name.clone().unwrap_or_default();
        let mut seen = HashSet::new();
        let groups = self.groups.iter().flatten();
        let groups: Vec<String> = groups
            .filter(|group| seen.insert(*group))
            .cloned()
            .collect();
        check_limits(admin, &name, &groups)?;
        Ok(RosterItem {
            name,
            groups,
            ..RosterItem::new(contact)
        })
    }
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

fn describe(item: &RosterItem, from_groups: &BTreeSet<BareJid>) -> ContactEntry {
    ContactEntry {
        from_group: from_groups.contains(&item.contact),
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
