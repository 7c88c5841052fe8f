//! `meerkatctl group sync`: copies users, names and groups from LDAP.

use std::fmt;

use meerkat_config::AuthBackend;
use meerkat_services::groups::{SyncError, SyncMode, SyncReport};
use serde::{Deserialize, Serialize};

use super::lifted::{self, LiftedReach};
use crate::commands::shared::args;
use crate::commands::shared::text::{counted, one_line};
use crate::{Admin, Code, Refusal};

/// Arguments of `sync`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SyncGroups {
    /// A domain whose backend is LDAP. Default: the only one
    #[arg(long)]
    domain: Option<String>,
    /// Change nothing, and show each group with its members
    #[arg(long)]
    #[serde(default)]
    dry_run: bool,
    /// Apply the changes even if they remove more than half of all memberships
    #[arg(long)]
    #[serde(default)]
    force: bool,
}

/// The result of `sync`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct DirectorySync {
    message: String,
    /// The number of users in the directory.
    users: u64,
    new_accounts: u64,
    added_memberships: u64,
    removed_memberships: u64,
    /// The reach levels that end with these memberships. Omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    lifted_limits: Vec<LiftedReach>,
    /// The directory's groups. Only a dry run lists them.
    groups: Vec<DirectoryGroup>,
    /// The entries that were ignored. Only a dry run lists them.
    skipped: Vec<SkippedEntry>,
}

/// A group of the directory.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct DirectoryGroup {
    name: String,
    members: Vec<String>,
    /// False if the group adds no contacts, because of `modules.groups.contacts`.
    contacts: bool,
}

/// An entry of the directory that was ignored.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct SkippedEntry {
    entry: String,
    reason: String,
}

const OVER_LIMIT: &str = "without contacts, which would exceed modules.groups.contacts";

impl fmt::Display for DirectorySync {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for group in &self.groups {
            let size = counted(group.members.len() as u64, "member");
            let note = (!group.contacts).then(|| format!(", {OVER_LIMIT}"));
            writeln!(f, "{}  {size}{}", group.name, note.unwrap_or_default())?;
            (group.members.iter()).try_for_each(|member| writeln!(f, "  {member}"))?;
        }
        for SkippedEntry { entry, reason } in &self.skipped {
            writeln!(f, "skipped {}: {}", one_line(entry), one_line(reason))?;
        }
        f.write_str(&self.message)
    }
}

impl From<SyncError> for Refusal {
    fn from(error: SyncError) -> Refusal {
        let code = match error {
            SyncError::NoDirectory(_)
            | SyncError::TooManyRemovals { .. }
            | SyncError::OtherDirectory { .. } => Code::NotAllowed,
            SyncError::Directory(_) | SyncError::Timeout => Code::Unavailable,
            SyncError::TooManyGroups => Code::Limit,
            SyncError::Account(error) => return error.into(),
            SyncError::Store(error) => return error.into(),
        };
        Refusal::new(code, format!("nothing was changed: {error}"))
    }
}

pub(super) async fn sync(admin: &Admin, arguments: SyncGroups) -> Result<DirectorySync, Refusal> {
    let domain = match &arguments.domain {
        Some(domain) => args::served_domain(admin, domain)?,
        None => only_ldap_domain(admin)?,
    };
    let mode = match (arguments.dry_run, arguments.force) {
        (true, _) => SyncMode::DryRun,
        (false, true) => SyncMode::Forced,
        (false, false) => SyncMode::Guarded,
    };
    let (groups, accounts) = (&admin.node.groups, &admin.node.directory);
    let report = groups.synchronize(accounts, &domain, mode).await?;
    let mut result = describe(report, &domain, arguments.dry_run);
    // The directory may also hold the users of other customers.
    if admin.caller_domains.is_some() {
        result.skipped.clear();
    }
    Ok(result)
}

fn only_ldap_domain(admin: &Admin) -> Result<String, Refusal> {
    let config = admin.node.config();
    let hosts = config.general.hosts.iter().map(ToString::to_string);
    let mut hosts = hosts.filter(|host| config.auth_backend(host) == AuthBackend::Ldap);
    let why = match (hosts.next(), hosts.next()) {
        (Some(only), None) => return Ok(only),
        (Some(_), Some(_)) => "several domains use LDAP: select one with --domain",
        (None, _) => "no domain has the authentication backend \"ldap\"",
    };
    Err(Refusal::new(Code::BadRequest, why))
}

fn describe(report: SyncReport, domain: &str, is_dry_run: bool) -> DirectorySync {
    let merged = &report.merged;
    let groups = merged.groups.groups.iter();
    let groups = groups.filter(|(_, group)| group.directory_id.is_some());
    let mut message = format!(
        "{domain} has {} and {} in its directory. {}: {}, {}, {}. Skipped entries: {}",
        counted(report.users, "user"),
        counted(groups.clone().count() as u64, "group"),
        if is_dry_run { "Dry run" } else { "Changes" },
        counted(report.new_accounts, "new account"),
        counted(merged.added, "added membership"),
        counted(merged.removed, "removed membership"),
        merged.skipped.len(),
    );
    let over_limit = groups.clone().filter(|(_, it)| it.shown_to.is_empty());
    if let count @ 1.. = over_limit.count() as u64 {
        message += &format!(". {} {OVER_LIMIT}", counted(count, "group"));
    }
    if let Some(example) = report.conflicts.first() {
        let count = counted(report.conflicts.len() as u64, "account");
        message += &format!(". Names that now belong to other persons: {count}, such as {example}");
    }
    if report.unbound > 0 {
        let count = counted(report.unbound, "account");
        message +=
            &format!(". Unbound and without an entry: {count}; --force closes them to new users");
    }
    if is_dry_run && merged.needs_force() {
        message += ". This removes more than half of all memberships, and needs --force";
    }
    let groups = groups.filter(|_| is_dry_run);
    let groups = groups.map(|(name, group)| DirectoryGroup {
        name: name.clone(),
        members: group.members.keys().map(ToString::to_string).collect(),
        contacts: !group.shown_to.is_empty(),
    });
    let skipped = merged.skipped.iter().filter(|_| is_dry_run);
    let skipped = skipped.map(|(entry, reason)| SkippedEntry {
        entry: entry.clone(),
        reason: reason.to_string(),
    });
    DirectorySync {
        lifted_limits: lifted::report(&report.lifted, &mut message),
        message,
        users: report.users,
        new_accounts: report.new_accounts,
        added_memberships: merged.added,
        removed_memberships: merged.removed,
        groups: groups.collect(),
        skipped: skipped.collect(),
    }
}
