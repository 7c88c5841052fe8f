//! `meerkatctl blocklist ...`: banned accounts, under MongooseIM's names.

use std::collections::BTreeMap;
use std::fmt;

use meerkat_services::accounts::AccountBan;
use meerkat_storage::AccountPager;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::account::ban::until_text;
use super::account::{DomainArgs, User};
use super::shared::page::{PageArgs, PageSender};
use super::shared::text::one_line;
use super::shared::{account_lookup, args};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Account, Scope};
use crate::{Admin, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl blocklist`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum BlocklistCommand {
    /// Ban an account, as `account banUser` does
    AddUser(AddUser),
    /// Lift a ban, and print whether there was one
    RemoveUser(User),
    /// Count the banned accounts of a domain
    UserCount(DomainArgs),
    /// List the banned accounts of a domain, sorted by JID
    ListBlockedUsers(ListBlockedUsers),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("blocklist/addUser", Change, &[Account("user")]),
    Rule::manage("blocklist/removeUser", Change, &[Account("user")]),
    Rule::monitor("blocklist/userCount", &[Scope("domain")]),
    Rule::manage("blocklist/listBlockedUsers", Read, &[Scope("domain")]),
];

/// Arguments of `addUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AddUser {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason for the ban, stored with the account
    #[arg(long)]
    pub reason: Option<String>,
}

/// Arguments of `listBlockedUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListBlockedUsers {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    #[command(flatten)]
    #[serde(flatten)]
    pub page: PageArgs,
    /// The number of banned accounts to skip
    #[arg(long)]
    pub index: Option<u64>,
}

/// An entry of `listBlockedUsers`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct BlockedUser {
    jid: String,
    reason: Option<String>,
    /// The time at which the ban ends. Absent if it is permanent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<String>,
}

impl fmt::Display for BlockedUser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.jid, until_text(self.until.as_deref()))?;
        let mut reason = self.reason.iter();
        reason.try_for_each(|reason| write!(f, "  {}", one_line(reason)))
    }
}

impl BlocklistCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::AddUser(arguments) => to.single(|admin| add(admin, arguments)),
            Self::RemoveUser(User { user }) => to.single(|admin| remove(admin, user)),
            Self::UserCount(DomainArgs { domain }) => to.single(|admin| count(admin, domain)),
            Self::ListBlockedUsers(arguments) => {
                to.list(|admin, items| list(admin, arguments, items))
            }
        }
    }
}

async fn add(admin: &Admin, AddUser { user, reason }: AddUser) -> Result<bool, Refusal> {
    let jid = args::account(&user)?;
    args::served_domain(admin, jid.domain())?;
    let reason = reason.unwrap_or_default();
    account_lookup::provision(admin, &jid.jid()).await?;
    admin.node.access.ban(&jid, &reason).await?;
    Ok(true)
}

async fn remove(admin: &Admin, user: String) -> Result<bool, Refusal> {
    let jid = args::account(&user)?;
    args::served_domain(admin, jid.domain())?;
    let is_banned = match admin.node.directory.find(&jid).await? {
        Some(account) => account.banned.is_some(),
        None => admin.node.directory.kept_ban(&jid).await?.is_some(),
    };
    if is_banned {
        admin.node.directory.unban(&jid).await?;
    }
    Ok(is_banned)
}

/// Bans have no index, so this and `list` read all accounts of the domain.
async fn count(admin: &Admin, domain: String) -> Result<u64, Refusal> {
    let domain = args::served_domain(admin, &domain)?;
    let mut accounts = AccountPager::new(admin.node.router.store(), &domain);
    let mut deleted = admin.node.directory.kept_bans(&domain).await?;
    let mut count = 0;
    while let Some(account) = accounts.next().await? {
        deleted.remove(account.jid.as_str());
        count += u64::from(account.banned.is_some());
    }
    Ok(count + deleted.len() as u64)
}

async fn list(
    admin: &Admin,
    arguments: ListBlockedUsers,
    items: ItemSender<'_, BlockedUser>,
) -> Result<(), Refusal> {
    const BATCH: usize = 1_000;
    let domain = args::domain(&arguments.domain)?;
    let after = arguments.page.after.as_deref();
    let mut after = after.map(args::account).transpose()?;
    let mut items = PageSender::new(&arguments.page, items).skipping(arguments.index);
    let directory = &admin.node.directory;
    let ends = directory.ban_ends().await?;
    let mut deleted = directory.kept_bans(&domain).await?;
    deleted.retain(|jid, _| after.as_ref().is_none_or(|it| it.as_str() < jid.as_str()));
    loop {
        let accounts = directory.list(&domain, after.as_ref(), BATCH).await?;
        let is_last = accounts.len() < BATCH;
        after = accounts.last().map(|last| last.jid.clone());
        // The deleted accounts that sort into this batch are merged with it.
        let later = match &after {
            Some(last) if !is_last => deleted.split_off(last.as_str()),
            _ => BTreeMap::new(),
        };
        let mut bans = std::mem::replace(&mut deleted, later);
        for account in accounts {
            if let Some(reason) = account.banned {
                let until = ends.get(&account.jid).copied();
                bans.insert(account.jid.to_string(), AccountBan { reason, until });
            }
        }
        for (jid, AccountBan { reason, until }) in bans {
            let blocked = BlockedUser {
                jid: jid.clone(),
                reason: Some(reason).filter(|reason| !reason.is_empty()),
                until: until.map(format_utc),
            };
            if !items.send(jid, blocked).await? {
                return Ok(());
            }
        }
        if is_last {
            return Ok(());
        }
    }
}
