//! `meerkatctl last ...`: the logout times of Last Activity (XEP-0012), and inactive accounts.
//!
//! Times are compared in whole seconds, as MongooseIM does.

use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_router::observer::is_observer;
use meerkat_services::accounts::AccountError;
use meerkat_services::last_logout;
use meerkat_storage::Account;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Element, ns};

use super::account::User;
use super::account::listing::{AccountLogout, with_logouts};
use super::shared::account_data::{
    check_xml_text, hosted_account, hosted_domains, provision_account, require_feature,
};
use super::shared::page::{PageArgs, PageSender};
use super::shared::text::display_fields;
use super::shared::{args, as_user};
use crate::rule::Effect::{Change, Read};
use crate::rule::{Rule, Target};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// Number of accounts read from the store per query.
const PAGE: usize = 500;
/// The limit that also applies to the status text of a client.
const MAX_STATUS_BYTES: usize = 1024;
/// A session leaves the session table shortly before its logout time is stored. A removal waits
/// this long and checks again, so that it does not mistake such an account for an inactive one.
const LOGOUT_DELAY: Duration = Duration::from_millis(250);

/// The commands of `meerkatctl last`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum LastCommand {
    /// Show the time and status text of an account's last logout
    GetLast(User),
    /// Set the time and status text of an account's last logout
    SetLast(SetLast),
    /// Count the accounts of a domain whose last logout is after a time
    ///
    /// An account that has been online without interruption since before that time is not counted.
    CountActiveUsers(CountActiveUsers),
    /// List the accounts that have been inactive since a time, sorted by domain and JID
    ///
    /// An account is listed if its last logout is before the time. One without a recorded logout is
    /// listed only if it was created before the time, and none of its devices has logged in since;
    /// MongooseIM always lists it. Accounts in general.admins, and those with a session on any
    /// node, are never listed.
    ListOldUsers(ListOldUsers),
    /// Delete the accounts that listOldUsers lists, with all their data
    ///
    /// Each account is checked again immediately before it is deleted, and is then printed. The
    /// command stops if its node has no quorum. If it is interrupted, repeat it.
    RemoveOldUsers(RemoveOldUsers),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("last/getLast", Read, &[Target::Account("user")]).for_user_as_client(),
    Rule::manage("last/setLast", Change, &[Target::Account("user")]).for_own_account(),
    Rule::monitor("last/countActiveUsers", &[Target::Scope("domain")]),
    Rule::manage("last/listOldUsers", Read, &[Target::Scope("domain")]),
    // An ad-hoc command could stop halfway, when its form has no space for further accounts.
    Rule::manage(
        "last/removeOldUsers",
        Change,
        &[Target::Scope("domain"), Target::Recorded("timestamp")],
    )
    .ad_hoc(false),
];

/// Arguments of `setLast`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetLast {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The time, such as 2026-01-31T12:00:00Z; now if omitted
    #[arg(long, value_name = "TIME")]
    pub timestamp: Option<String>,
    /// The status text, which may be empty
    #[arg(long)]
    pub status: String,
}

/// Arguments of `countActiveUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CountActiveUsers {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The time, such as 2026-01-31 or 2026-01-31T12:00:00Z; now if omitted
    #[arg(long, value_name = "TIME")]
    pub timestamp: Option<String>,
}

/// Arguments of `listOldUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListOldUsers {
    /// A domain that this server hosts; all domains if omitted
    #[arg(long)]
    pub domain: Option<String>,
    /// The time, such as 2026-01-31 or 2026-01-31T12:00:00Z
    #[arg(long, value_name = "TIME")]
    pub timestamp: String,
    #[command(flatten)]
    #[serde(flatten)]
    pub page: PageArgs,
}

/// Arguments of `removeOldUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RemoveOldUsers {
    /// A domain that this server hosts; all domains if omitted
    #[arg(long)]
    pub domain: Option<String>,
    /// The time, such as 2026-01-31 or 2026-01-31T12:00:00Z
    #[arg(long, value_name = "TIME")]
    pub timestamp: String,
}

/// The last logout of an account.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct LastActivity {
    user: String,
    timestamp: String,
    /// The status text of the last unavailable presence.
    status: String,
    /// Whether the account has a session now. The logout is then that of an earlier session.
    online: bool,
}

display_fields!(LastActivity: user, timestamp as "logged out", online as "online now", status);

/// An inactive account.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct OldUser {
    jid: String,
    /// The time of the last logout, or null if none is recorded.
    timestamp: Option<String>,
}

display_fields!(OldUser: jid, timestamp as "logged out", timestamp.is_none() as "no logout recorded");

impl LastCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::GetLast(User { user }) => to.single(|admin| get(admin, user)),
            Self::SetLast(arguments) => to.single(|admin| set(admin, arguments)),
            Self::CountActiveUsers(arguments) => to.single(|admin| count(admin, arguments)),
            Self::ListOldUsers(arguments) => to.list(|admin, items| list(admin, arguments, items)),
            Self::RemoveOldUsers(arguments) => {
                to.list(|admin, items| remove(admin, arguments, items))
            }
        }
    }
}

async fn get(admin: &Admin, user: String) -> Result<LastActivity, Refusal> {
    require_module(admin)?;
    let jid = args::account(&user)?;
    args::served_domain(admin, jid.domain())?;
    if let Some(reader) = admin.user.as_ref().filter(|reader| **reader != jid) {
        let last = as_user::get(admin, reader, &jid, Element::new("query", ns::LAST)).await?;
        let router = &admin.node.router;
        let account = router.accounts().find(&jid).get().await?;
        let not_found = || Refusal::new(Code::NotFound, format!("no logout of {jid} is recorded"));
        let account = account.ok_or_else(not_found)?;
        let online = !router
            .resources_shown_to(&reader.jid(), &account)
            .is_empty();
        // Contacts do not learn the previous logout of an account that is online (section 3).
        let (time, status) = if online {
            (router.now(), last.content())
        } else {
            let shown = last_logout::shown_to(&reader.jid(), &account, router.store()).await?;
            shown.ok_or_else(not_found)?
        };
        let stored = hosted_account(admin, &user).await?;
        return Ok(LastActivity {
            online,
            ..activity(admin, &stored, time, status)
        });
    }
    let account = hosted_account(admin, &user).await?;
    match admin
        .node
        .router
        .store()
        .last_logout(account.number)
        .await?
    {
        Some((time, status)) => Ok(activity(admin, &account, time, status)),
        None => {
            let why = format!("no logout of {} is recorded", account.jid);
            Err(Refusal::new(Code::NotFound, why))
        }
    }
}

async fn set(admin: &Admin, arguments: SetLast) -> Result<LastActivity, Refusal> {
    require_module(admin)?;
    let time = time_or_now(admin, arguments.timestamp.as_deref())?;
    // A time in the future would exempt the account from `removeOldUsers`.
    let time = match admin.user {
        Some(_) => time.min(admin.node.router.now()),
        None => time,
    };
    let status = arguments.status;
    if status.len() > MAX_STATUS_BYTES {
        let why = format!("the status must be at most {MAX_STATUS_BYTES} bytes");
        return Err(Refusal::new(Code::Limit, why));
    }
    check_xml_text("status", &status)?;
    let account = provision_account(admin, &arguments.user).await?;
    let write = meerkat_storage::Write::SetLastLogout {
        owner: account.number,
        time,
        status: status.clone(),
    };
    admin.node.router.store().write(write).await?;
    Ok(activity(admin, &account, time, status))
}

async fn count(admin: &Admin, arguments: CountActiveUsers) -> Result<u64, Refusal> {
    require_module(admin)?;
    let since = time_or_now(admin, arguments.timestamp.as_deref())?;
    let mut scan = LogoutScan::new(admin, Some(&arguments.domain), None)?;
    let mut active = 0;
    while let Some(page) = scan.next_page().await? {
        let times = page.iter().filter_map(|(_, logout)| *logout);
        active += times.filter(|time| whole_seconds(*time) > since).count() as u64;
    }
    Ok(active)
}

async fn list(
    admin: &Admin,
    arguments: ListOldUsers,
    items: ItemSender<'_, OldUser>,
) -> Result<(), Refusal> {
    require_module(admin)?;
    let before = whole_seconds(args::time(&arguments.timestamp)?);
    let after = arguments.page.after.as_deref().map(args::account);
    let mut scan = LogoutScan::new(admin, arguments.domain.as_deref(), after.transpose()?)?;
    let mut items = PageSender::new(&arguments.page, items);
    while let Some(page) = scan.next_page().await? {
        for (account, logout) in select_old(admin, page, before).await? {
            let user = old_user(&account, logout);
            if !items.send(user.jid.clone(), user).await? {
                return Ok(());
            }
        }
    }
    Ok(())
}

async fn remove(
    admin: &Admin,
    arguments: RemoveOldUsers,
    mut items: ItemSender<'_, OldUser>,
) -> Result<(), Refusal> {
    require_module(admin)?;
    let before = whole_seconds(args::time(&arguments.timestamp)?);
    let mut scan = LogoutScan::new(admin, arguments.domain.as_deref(), None)?;
    while let Some(page) = scan.next_page().await? {
        let candidates = select_old(admin, page, before).await?;
        if !candidates.is_empty() {
            tokio::time::sleep(LOGOUT_DELAY).await;
        }
        for (account, _) in candidates {
            if let Some(removed) = remove_if_old(admin, &account.jid, before).await? {
                items.send(removed).await?;
            }
        }
    }
    Ok(())
}

/// Reads the account again, because it may have logged in or been registered again since the scan.
async fn remove_if_old(
    admin: &Admin,
    jid: &BareJid,
    before: Millis,
) -> Result<Option<OldUser>, Refusal> {
    let Some(account) = admin.node.directory.find(jid).await? else {
        return Ok(None);
    };
    let current = with_logouts(admin, vec![account]).await?;
    let Some((account, logout)) = select_old(admin, current, before).await?.pop() else {
        return Ok(None);
    };
    if !admin.node.router.cluster().hears_leader() {
        let why = "this node has no quorum, so it cannot check which accounts are online";
        return Err(Refusal::new(Code::Unavailable, why));
    }
    match admin.node.directory.remove(jid).await {
        Ok(()) => Ok(Some(old_user(&account, logout))),
        Err(AccountError::Missing(_)) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// Returns the accounts that have been inactive since `before`, and may be removed.
async fn select_old(
    admin: &Admin,
    mut accounts: Vec<AccountLogout>,
    before: Millis,
) -> Result<Vec<AccountLogout>, Refusal> {
    accounts.retain(|(account, logout)| logout.unwrap_or(account.created) < before);
    // A session that ends with a crash records no logout, but its device records the login.
    let without_logout: Vec<_> = accounts
        .iter()
        .filter(|(_, logout)| logout.is_none())
        .map(|(account, _)| account.number)
        .collect();
    let devices = &admin.node.devices;
    let seen = devices.seen_since(&without_logout, before).await?;
    let config = admin.node.config();
    accounts.retain(|(account, _)| {
        let is_admin = config.general.admins.contains(&account.jid);
        !seen.contains(&account.number) && !is_admin && !is_online(admin, account)
    });
    Ok(accounts)
}

/// Reads the accounts of one or all domains with their logout times, one page at a time.
struct LogoutScan<'a> {
    admin: &'a Admin,
    /// The remaining domains, with the current one last.
    domains: Vec<String>,
    after: Option<BareJid>,
}

impl<'a> LogoutScan<'a> {
    fn new(
        admin: &'a Admin,
        domain: Option<&str>,
        after: Option<BareJid>,
    ) -> Result<LogoutScan<'a>, Refusal> {
        let mut domains = match domain {
            Some(domain) => vec![args::served_domain(admin, domain)?],
            None => hosted_domains(admin),
        };
        let first = after.as_ref().map_or("", |after| after.domain());
        domains.retain(|domain| domain.as_str() >= first);
        domains.reverse();
        Ok(LogoutScan {
            admin,
            domains,
            after,
        })
    }

    async fn next_page(&mut self) -> Result<Option<Vec<AccountLogout>>, Refusal> {
        let Some(domain) = self.domains.last() else {
            return Ok(None);
        };
        let after = self.after.as_ref().filter(|jid| jid.domain() == domain);
        let store = self.admin.node.router.store();
        let accounts = store.accounts(domain, after, PAGE).await?;
        self.after = accounts.last().map(|account| account.jid.clone());
        if accounts.len() < PAGE {
            self.domains.pop();
        }
        with_logouts(self.admin, accounts).await.map(Some)
    }
}

fn require_module(admin: &Admin) -> Result<(), Refusal> {
    require_feature(admin, ns::LAST, "modules.last_activity.enabled")
}

fn is_online(admin: &Admin, account: &Account) -> bool {
    !admin.node.router.cluster().find(&account.jid).is_empty()
}

/// A subscription to an account's messages shows that it is in use, but is no activity of its user.
fn has_client(admin: &Admin, account: &Account) -> bool {
    let sessions = admin.node.router.cluster().find(&account.jid);
    !sessions.iter().all(is_observer)
}

fn time_or_now(admin: &Admin, text: Option<&str>) -> Result<Millis, Refusal> {
    let time = text.map(args::time).transpose()?;
    Ok(whole_seconds(time.unwrap_or(admin.node.router.now())))
}

fn whole_seconds(time: Millis) -> Millis {
    time - time % 1000
}

fn activity(admin: &Admin, account: &Account, time: Millis, status: String) -> LastActivity {
    LastActivity {
        user: account.jid.to_string(),
        timestamp: format_utc(whole_seconds(time)),
        status,
        online: has_client(admin, account),
    }
}

fn old_user(account: &Account, logout: Option<Millis>) -> OldUser {
    OldUser {
        jid: account.jid.to_string(),
        timestamp: logout.map(whole_seconds).map(format_utc),
    }
}
