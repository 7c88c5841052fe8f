//! `meerkatctl stat usage`: active users and storage. It reads every account, so it is not meant
//! for frequent polling.

use std::time::Duration;

use meerkat_backends::maintenance::backup::daily::DailyBackups;
use meerkat_base::disk_space::DiskSpace;
use meerkat_base::size;
use meerkat_base::time::{DAY, Millis};
use meerkat_storage::Account;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::commands::account::listing::with_logouts;
use crate::commands::shared::account_data::hosted_domains;
use crate::commands::shared::text::{counted, display_fields};
use crate::{Admin, Refusal};

/// Number of accounts read from the store per query.
const PAGE: usize = 500;
const BACKUPS_TIMEOUT: Duration = Duration::from_secs(5);

/// The result of `usage`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct ServerUsage {
    /// The number of accounts, without anonymous users.
    accounts: u64,
    active_users: ActiveUsers,
    /// Null if the store has no database.
    database_bytes: Option<u64>,
    upload_files: u64,
    upload_bytes: u64,
    /// The value of `modules.upload.total_bytes`, or null if there is no limit.
    upload_limit_bytes: Option<u64>,
    /// The free space on the disk of this node's data directory, or null if it is unknown.
    disk_free_bytes: Option<u64>,
    /// The size of that disk.
    disk_bytes: Option<u64>,
    /// The time of the latest daily backup. Omitted if none is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    last_backup: Option<String>,
    message: String,
}

display_fields!(ServerUsage: message);

/// The numbers of accounts that have had a session within the last 1, 7 and 30 days.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct ActiveUsers {
    day: u64,
    week: u64,
    month: u64,
}

pub(super) async fn measure(admin: &Admin) -> Result<ServerUsage, Refusal> {
    let (node, config) = (&admin.node, admin.node.config());
    let store = node.router.store();
    let (mut accounts, mut active) = (0, ActiveUsers::default());
    let mut domains = hosted_domains(admin);
    domains.retain(|domain| !config.allows_anonymous(domain));
    for domain in domains {
        let mut after = None;
        loop {
            let page = store.accounts(&domain, after.as_ref(), PAGE).await?;
            after = page.get(PAGE - 1).map(|last| last.jid.clone());
            accounts += page.len() as u64;
            count_active(admin, page, &mut active).await?;
            if after.is_none() {
                break;
            }
        }
    }
    let uploads = store.file_usage(None).await?;
    let backend = meerkat_backends::backend(&config, &node.data_dir);
    let disk = DiskSpace::of(&node.data_dir).ok();
    let mut usage = ServerUsage {
        accounts,
        active_users: active,
        upload_files: uploads.count,
        upload_bytes: uploads.bytes,
        upload_limit_bytes: config.modules.upload.total_bytes.at_most(),
        disk_free_bytes: disk.map(|disk| disk.free_bytes),
        disk_bytes: disk.map(|disk| disk.total_bytes),
        database_bytes: backend.size_bytes().await?,
        last_backup: last_backup(admin).await?.map(format_utc),
        message: String::new(),
    };
    usage.message = describe(&usage);
    Ok(usage)
}

/// `doctor` reports a backup directory that cannot be read, or does not respond.
async fn last_backup(admin: &Admin) -> Result<Option<Millis>, Refusal> {
    let node = &admin.node;
    let (directory, now) = (node.config().storage.backup.path.clone(), node.router.now());
    let read = move || Some(DailyBackups::read(&directory?, now).ok()?.latest()?.time);
    let own = tokio::time::timeout(BACKUPS_TIMEOUT, tokio::task::spawn_blocking(read)).await;
    let own = own.ok().and_then(Result::ok).flatten();
    Ok(own.max(node.last_backup_in_cluster().await?))
}

async fn count_active(
    admin: &Admin,
    accounts: Vec<Account>,
    active: &mut ActiveUsers,
) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let (now, accounts) = (router.now(), with_logouts(admin, accounts).await?);
    let periods: [(Millis, _); 3] = [
        (1, &mut active.day),
        (7, &mut active.week),
        (30, &mut active.month),
    ];
    for (days, count) in periods {
        let since = now.saturating_sub(days * DAY);
        let mut without_logout = Vec::new();
        for (account, logout) in &accounts {
            if *logout >= Some(since) || !router.cluster().find(&account.jid).is_empty() {
                *count += 1;
            } else if logout.is_none() {
                without_logout.push(account.number);
            }
        }
        // Without `modules.last_activity`, only the devices record a time.
        let seen = admin.node.devices.seen_since(&without_logout, since);
        *count += seen.await?.len() as u64;
    }
    Ok(())
}

fn describe(usage: &ServerUsage) -> String {
    let of =
        |total: Option<u64>| total.map_or_default(|total| format!(" of {}", size::format(total)));
    let ActiveUsers { day, week, month } = usage.active_users;
    let files = counted(usage.upload_files, "file");
    let (uploads, limit) = (
        size::format(usage.upload_bytes),
        of(usage.upload_limit_bytes),
    );
    let mut lines = vec![
        format!("accounts  {}", usage.accounts),
        format!("active    {day} in a day, {week} in 7 days, {month} in 30 days"),
        format!("uploads   {uploads}{limit}, {files}"),
    ];
    if let Some(bytes) = usage.database_bytes {
        lines.push(format!("database  {}", size::format(bytes)));
    }
    if let Some(free) = usage.disk_free_bytes {
        lines.push(format!(
            "disk      {}{} free",
            size::format(free),
            of(usage.disk_bytes)
        ));
    }
    lines.extend(
        usage
            .last_backup
            .iter()
            .map(|time| format!("backup    {time}")),
    );
    lines.join("\n")
}
