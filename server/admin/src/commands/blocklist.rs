//! `meerkatctl blocklist ...`: banned accounts, under MongooseIM's names.

use std::fmt;

use meerkat_storage::{Account as StoredAccount, AccountPager};
use serde::{Deserialize, Serialize};

use super::account::{DomainArgs, User};
use super::page::{PageArgs, PageSender};
use super::text::one_line;
use super::{account_lookup, args};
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
    /// A domain that this server hosts
    #[arg(long)]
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct BlockedUser {
    jid: String,
    reason: Option<String>,
}

impl fmt::Display for BlockedUser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.reason {
            Some(reason) => write!(f, "{}  {}", self.jid, one_line(reason)),
            None => f.write_str(&self.jid),
        }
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
    let account = admin.node.directory.find(&jid).await?;
    let is_banned = account.is_some_and(|account| account.banned.is_some());
    if is_banned {
        admin.node.directory.unban(&jid).await?;
    }
    Ok(is_banned)
}

/// Bans have no index, so this and `list` read all accounts of the domain.
async fn count(admin: &Admin, domain: String) -> Result<u64, Refusal> {
    let domain = args::served_domain(admin, &domain)?;
    let mut accounts = AccountPager::new(admin.node.router.store(), &domain);
    let mut count = 0;
    while let Some(account) = accounts.next().await? {
        count += u64::from(account.banned.is_some());
    }
    Ok(count)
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
    loop {
        let accounts = admin.node.directory.list(&domain, after.as_ref(), BATCH);
        let accounts = accounts.await?;
        let is_last = accounts.len() < BATCH;
        after = accounts.last().map(|last| last.jid.clone());
        for StoredAccount { jid, banned, .. } in accounts {
            let Some(reason) = banned else { continue };
            let blocked = BlockedUser {
                jid: jid.to_string(),
                reason: Some(reason).filter(|reason| !reason.is_empty()),
            };
            if !items.send(jid.to_string(), blocked).await? {
                return Ok(());
            }
        }
        if is_last {
            return Ok(());
        }
    }
}
