//! The commands of `meerkatctl account` that list accounts, search them, and describe them.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::ReachLevel;
use meerkat_services::accounts::AccountError;
use meerkat_services::display_name::{self, DisplayNameError};
use meerkat_storage::Account;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;
use xmpp_core::jid::PART_MAX_BYTES;

use super::ListUsers;
use crate::commands::shared::page::PageSender;
use crate::commands::shared::text::display_fields;
use crate::commands::shared::{account_lookup, args};
use crate::{Admin, Code, ItemSender, Refusal};

/// Number of accounts read from the store per query.
const BATCH: usize = 200;

/// A status by which accounts are selected. Each account has exactly one.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum AccountStatus {
    Online,
    Offline,
    Banned,
}

/// The result of `getUserDetails`, and an entry of `listUserDetails`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(crate) struct AccountDetails {
    jid: String,
    /// The display name. Omitted if there is none, and in a list without a `limit` of at most 200.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    name: String,
    /// Whether the account is in `general.admins`. Omitted if it is not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    admin: bool,
    created: String,
    banned: bool,
    /// Null unless the account is banned.
    ban_reason: Option<String>,
    /// The number of sessions on all nodes.
    sessions: usize,
    /// The time at which the last session ended, or null if none is recorded.
    last_logout: Option<String>,
    /// The reach levels that apply. Omitted if there are none, and in a list.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    limits: Vec<AccountLimit>,
}

/// A reach level of an account, and its source.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct AccountLimit {
    /// The level: `server`, `domain` or `contacts`.
    reach: String,
    /// The group that has the level, or null if it comes from the configuration.
    group: Option<String>,
}

impl AccountLimit {
    fn text(&self) -> String {
        let source = self.group.as_deref().unwrap_or("configuration");
        format!("{} ({source})", self.reach)
    }
}

display_fields!(
    AccountDetails: jid, created, sessions, last_logout as "lastLogout",
    ban_reason.as_ref().map(|reason| format!("banned: {reason}")) as "",
    limits.iter().map(AccountLimit::text).reduce(|all, next| format!("{all} and {next}")) as "reach"
);

pub(crate) async fn list(
    admin: &Admin,
    arguments: ListUsers,
    items: ItemSender<'_, String>,
) -> Result<(), Refusal> {
    let mut accounts = AccountCursor::new(admin, &arguments)?;
    let mut items = PageSender::new(&arguments.page, items).skipping(arguments.index);
    while let Some(batch) = accounts.next_batch().await? {
        for account in batch {
            let jid = account.jid.to_string();
            if !items.send(jid.clone(), jid).await? {
                return Ok(());
            }
        }
    }
    Ok(())
}

pub(crate) async fn list_details(
    admin: &Admin,
    arguments: ListUsers,
    items: ItemSender<'_, AccountDetails>,
) -> Result<(), Refusal> {
    let mut accounts = AccountCursor::new(admin, &arguments)?;
    let mut items = PageSender::new(&arguments.page, items).skipping(arguments.index);
    // Each name takes several reads, which only a short page can afford.
    let mut has_names = arguments.index.unwrap_or(0) == 0
        && (arguments.page.limit).is_some_and(|limit| limit as usize <= BATCH);
    while let Some(batch) = accounts.next_batch().await? {
        for (account, logout) in with_logouts(admin, batch).await? {
            let mut name = None;
            if has_names {
                name = name_of(admin, &account).await;
                // Each further name could wait for the same timeout.
                has_names = name.is_some();
            }
            let details = AccountDetails {
                name: name.unwrap_or_default(),
                ..describe(admin, account, logout)
            };
            if !items.send(details.jid.clone(), details).await? {
                return Ok(());
            }
        }
    }
    Ok(())
}

pub(crate) async fn details(admin: &Admin, user: String) -> Result<AccountDetails, Refusal> {
    let jid = args::account(&user)?;
    let account = account_lookup::find(admin, &jid).await?;
    let account = account.ok_or(AccountError::Missing(jid))?;
    let store = admin.node.router.store();
    let logout = store.last_logout(account.number).await?;
    Ok(AccountDetails {
        name: name_of(admin, &account).await.unwrap_or_default(),
        limits: limits(admin, &account),
        ..describe(admin, account, logout.map(|(time, _)| time))
    })
}

/// Returns `None` after a temporary error, which must not keep the account from being managed.
async fn name_of(admin: &Admin, account: &Account) -> Option<String> {
    match display_name::read(&admin.node.router, &account.jid).await {
        // Clients can store a name of any length.
        Ok(name) => Some(name.chars().take(display_name::MAX_CHARACTERS).collect()),
        Err(DisplayNameError::Unavailable) => None,
        Err(_) => Some(String::new()),
    }
}

fn limits(admin: &Admin, account: &Account) -> Vec<AccountLimit> {
    let (config, domain) = (admin.node.config(), account.jid.domain());
    let own = config.domain(domain).modules.reach.level;
    let general = config.modules.reach.level;
    let configured = [Some(general), own.filter(|own| *own != general)].map(|level| (level, None));
    let groups = admin.node.groups.cached(domain).unwrap_or_default();
    // A level applies by name, also to a member that is only reserved.
    let all = groups.groups.iter();
    let of_groups = all.filter(|(_, it)| it.everyone || it.members.contains_key(&account.jid));
    let of_groups = of_groups.map(|(name, group)| (group.reach, Some(name.to_owned())));
    let limit = |(level, group): (Option<ReachLevel>, _)| {
        let reach = level.filter(|it| *it != ReachLevel::All)?.to_string();
        Some(AccountLimit { reach, group })
    };
    let all = configured.into_iter().chain(of_groups);
    all.filter_map(limit).collect()
}

/// An account, and the time of its last logout if one is recorded.
pub(crate) type AccountLogout = (Account, Option<Millis>);

/// Reads the logout times of a batch of accounts with one query.
pub(crate) async fn with_logouts(
    admin: &Admin,
    accounts: Vec<Account>,
) -> Result<Vec<AccountLogout>, Refusal> {
    if accounts.is_empty() {
        return Ok(Vec::new());
    }
    let numbers: Vec<_> = accounts.iter().map(|account| account.number).collect();
    let times = BTreeMap::from_iter(admin.node.router.store().logout_times(&numbers).await?);
    let logouts = numbers.iter().map(|number| times.get(number).copied());
    Ok(accounts.into_iter().zip(logouts).collect())
}

fn describe(admin: &Admin, account: Account, last_logout: Option<Millis>) -> AccountDetails {
    let router = &admin.node.router;
    AccountDetails {
        jid: account.jid.to_string(),
        name: String::new(),
        admin: admin.node.config().general.admins.contains(&account.jid),
        created: format_utc(account.created),
        banned: account.banned.is_some(),
        ban_reason: account.banned,
        sessions: router.cluster().find(&account.jid).len(),
        last_logout: last_logout.map(format_utc),
        limits: Vec::new(),
    }
}

/// Normalizes the start of a username, so that it compares equal to that of a JID.
pub(crate) fn prefix(text: Option<&str>) -> Result<String, Refusal> {
    let Some(text) = text.filter(|text| !text.is_empty()) else {
        return Ok(String::new());
    };
    let jid = BareJid::parse(&format!("{text}@0")).map_err(|_| invalid_prefix(text))?;
    Ok(jid.local().unwrap_or_default().to_owned())
}

/// Normalizes a part of a username. It need not be a valid username itself.
pub(crate) fn substring(text: Option<&str>) -> String {
    let text = text.unwrap_or_default();
    let normalized = prefix(Some(text))
        .ok()
        .filter(|_| !text.contains(['@', '/']));
    normalized.unwrap_or_else(|| text.to_lowercase())
}

/// Returns a JID that sorts directly before all JIDs with a prefix, so that a search is one range
/// of the store's index. `!` is the lowest character of a local part, and `0` the lowest domain.
fn lower_bound(prefix: &str) -> Result<BareJid, Refusal> {
    let padding = "!".repeat(PART_MAX_BYTES.saturating_sub(prefix.len()));
    BareJid::parse(&format!("{prefix}{padding}@0")).map_err(|_| invalid_prefix(prefix))
}

fn invalid_prefix(text: &str) -> Refusal {
    let why = format!("{text} is not a valid start of a username (the part before the @)");
    Refusal::new(Code::BadAddress, why)
}

/// Reads the accounts that a command selects, in batches.
struct AccountCursor<'a> {
    admin: &'a Admin,
    domain: String,
    prefix: String,
    substring: String,
    status: Option<AccountStatus>,
    after: Option<BareJid>,
    is_last_batch: bool,
}

impl<'a> AccountCursor<'a> {
    fn new(admin: &'a Admin, arguments: &ListUsers) -> Result<AccountCursor<'a>, Refusal> {
        let prefix = prefix(arguments.prefix.as_deref())?;
        let start = (!prefix.is_empty()).then(|| lower_bound(&prefix));
        let after = arguments.page.after.as_deref().map(args::account);
        let bounds = start.transpose()?.into_iter().chain(after.transpose()?);
        Ok(AccountCursor {
            admin,
            domain: args::domain(&arguments.domain)?,
            prefix,
            substring: substring(arguments.filter.as_deref()),
            status: arguments.status,
            after: bounds.max_by(|one, other| one.as_str().cmp(other.as_str())),
            is_last_batch: false,
        })
    }

    async fn next_batch(&mut self) -> Result<Option<Vec<Account>>, Refusal> {
        if self.is_last_batch {
            return Ok(None);
        }
        let directory = &self.admin.node.directory;
        let mut batch = directory
            .list(&self.domain, self.after.as_ref(), BATCH)
            .await?;
        batch.retain(|account| account.jid.as_str().starts_with(&self.prefix));
        self.is_last_batch = batch.len() < BATCH;
        self.after = batch.last().map(|account| account.jid.clone());
        batch.retain(|account| {
            account
                .jid
                .local()
                .unwrap_or_default()
                .contains(&self.substring)
                && self.status.is_none_or(|it| it == self.status_of(account))
        });
        Ok(Some(batch))
    }

    fn status_of(&self, account: &Account) -> AccountStatus {
        let cluster = self.admin.node.router.cluster();
        if account.banned.is_some() {
            AccountStatus::Banned
        } else if cluster.find(&account.jid).is_empty() {
            AccountStatus::Offline
        } else {
            AccountStatus::Online
        }
    }
}
