//! The commands of `meerkatctl roster` for presence subscriptions (RFC 6121 section 3). They send
//! the stanzas that the accounts' clients would, so online users get the same pushes and presence.

use clap::ValueEnum;
use meerkat_storage::Subscription;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Condition, Stanza, Type};

use super::ContactInput;
use crate::commands::shared::{account_lookup, args, as_user};
use crate::commands::{roster, stanza};
use crate::{Admin, Code, Refusal};

/// Arguments of `subscription`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ChangeSubscription {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The contact's JID
    #[arg(long, value_name = "JID")]
    pub contact: String,
    /// The action that the account takes
    #[arg(long, ignore_case = true)]
    pub action: SubscriptionAction,
}

/// Arguments of `setMutualSubscription`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetMutualSubscription {
    /// The JID of one account
    #[arg(long = "userA", value_name = "JID")]
    pub user_a: String,
    /// The JID of the other account
    #[arg(long = "userB", value_name = "JID")]
    pub user_b: String,
    /// The change to both rosters
    #[arg(long, ignore_case = true)]
    pub action: MutualAction,
}

/// An account's action on a subscription.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum SubscriptionAction {
    /// Request the contact's presence (`subscribe`)
    Invite,
    /// Approve the contact's request (`subscribed`)
    Accept,
    /// Deny the contact's request, or cancel its subscription (`unsubscribed`)
    Decline,
    /// Unsubscribe from the contact's presence (`unsubscribe`)
    Cancel,
}

/// A change to the subscriptions of two accounts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum MutualAction {
    /// Subscribe each account to the other's presence
    Connect,
    /// Delete each account from the other's roster
    Disconnect,
}

pub(super) async fn change(
    admin: &Admin,
    arguments: ChangeSubscription,
) -> Result<String, Refusal> {
    let contact = args::address(&arguments.contact)?.bare();
    let type_ = match arguments.action {
        SubscriptionAction::Invite => Type::Subscribe,
        SubscriptionAction::Accept => Type::Subscribed,
        SubscriptionAction::Decline => Type::Unsubscribed,
        SubscriptionAction::Cancel => Type::Unsubscribe,
    };
    let user = if matches!(type_, Type::Subscribe | Type::Subscribed) {
        roster::provision_owner(admin, &arguments.user).await?.jid
    } else {
        roster::owner(admin, &arguments.user).await?.jid
    };
    if type_ == Type::Subscribe {
        account_lookup::provision(admin, &contact.jid()).await?;
    }
    let note = match type_ {
        Type::Subscribed => roster::missing_account_note(admin, &contact).await?,
        _ => String::new(),
    };
    send(admin, &user, &contact, type_).await?;
    let type_ = type_.as_str().unwrap_or_default();
    Ok(format!("{user} sent `{type_}` to {contact}{note}"))
}

pub(super) async fn set_mutual(
    admin: &Admin,
    arguments: SetMutualSubscription,
) -> Result<String, Refusal> {
    if arguments.action == MutualAction::Connect {
        let (a, b) = provision_accounts(admin, &arguments.user_a, &arguments.user_b).await?;
        return subscribe_both(admin, &a, &b).await;
    }
    let (a, b) = accounts(admin, &arguments.user_a, &arguments.user_b).await?;
    // The requester's item is deleted last, because that withdraws its request.
    let (a, b) = if roster::has_request(admin, &b, &a).await? {
        (b, a)
    } else {
        (a, b)
    };
    // Both deletions are attempted, so that a retry completes an interrupted call.
    let first = roster::delete(admin, a.as_str(), b.as_str()).await;
    let second = roster::delete(admin, b.as_str(), a.as_str()).await;
    first.and(second)?;
    Ok(format!("{a} and {b} are no longer contacts"))
}

/// Adds two accounts to each other's rosters, and subscribes each to the other's presence.
pub(super) async fn connect(
    admin: &Admin,
    one: &ContactInput,
    other: &ContactInput,
) -> Result<String, Refusal> {
    // Backends pass all members of a group as the contacts of each member.
    if args::owner(&one.jid)? == args::owner(&other.jid)? {
        let user = roster::provision_owner(admin, &one.jid).await?.jid;
        return Ok(format!("{user} needs no subscription to itself"));
    }
    let (a, b) = provision_accounts(admin, &one.jid, &other.jid).await?;
    // Neither roster is changed if a name or a group is invalid.
    let (item_a, item_b) = (one.item(admin, a.clone())?, other.item(admin, b.clone())?);
    roster::put(admin, a.as_str(), item_b, None).await?;
    roster::put(admin, b.as_str(), item_a, None).await?;
    subscribe_both(admin, &a, &b).await
}

/// Looks up two different accounts.
async fn accounts(admin: &Admin, one: &str, other: &str) -> Result<(BareJid, BareJid), Refusal> {
    let other = args::owner(other)?;
    let one = roster::owner(admin, one).await?.jid;
    roster::check_exists(admin, &other).await?;
    if one == other {
        return Err(roster::own_contact());
    }
    Ok((one, other))
}

/// Like [`accounts`], for a command that adds to both rosters. See [`account_lookup::provision`].
async fn provision_accounts(
    admin: &Admin,
    one: &str,
    other: &str,
) -> Result<(BareJid, BareJid), Refusal> {
    for jid in [args::owner(other)?, args::owner(one)?] {
        account_lookup::provision(admin, &jid.jid()).await?;
    }
    accounts(admin, one, other).await
}

async fn subscribe_both(admin: &Admin, a: &BareJid, b: &BareJid) -> Result<String, Refusal> {
    for type_ in [Type::Subscribe, Type::Subscribed] {
        send(admin, a, b, type_).await?;
        send(admin, b, a, type_).await?;
    }
    // A block list or a full list of pending requests drops a request without an error.
    for (owner, contact) in [(a, b), (b, a)] {
        let info = admin.node.router.accounts().find(owner).get().await?;
        let state = info.and_then(|info| Some(info.contact(contact)?.subscription));
        if state != Some(Subscription::Both) {
            let why = format!(
                "failed to subscribe {a} and {b} to each other: one blocks the other, or has too many pending requests"
            );
            return Err(Refusal::new(Code::NotAllowed, why));
        }
    }
    Ok(format!("{a} and {b} are subscribed to each other"))
}

pub(super) async fn send(
    admin: &Admin,
    from: &BareJid,
    to: &BareJid,
    type_: Type,
) -> Result<(), Refusal> {
    let presence = Stanza::presence(type_)
        .with_from(from.jid())
        .with_to(to.jid());
    let router = &admin.node.router;
    if type_ == Type::Subscribe && !router.is_ours(to.domain()) {
        stanza::check_route(admin, from.domain(), to.domain())?;
    }
    let sent = as_user::submit(admin, presence).await;
    sent.map_err(|error| match (error.condition, &error.text) {
        // The subscription module names the roster limit that was reached.
        (Condition::ResourceConstraint, Some(limit)) => Refusal::new(Code::Limit, limit),
        _ => error.into(),
    })
}
