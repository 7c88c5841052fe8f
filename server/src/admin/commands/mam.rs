//! `meerkatctl mam ...`: maintenance of MAM archives (XEP-0313).

use std::sync::Arc;

use meerkat_base::time::{DAY, Millis};
use meerkat_services::accounts::AccountError;
use meerkat_services::archive::retention;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{
    Account, AccountNumber, AccountPager, ArchiveCheckReport, Store, StoreError,
};
use serde::{Deserialize, Serialize};
use xmpp_core::date::{format_utc, parse_utc};

use super::account::domain_name;
use super::cold::ColdCommand;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum MamCommand {
    /// Check all stored messages and archive entries for consistency. Exit code: 0 if there are no
    /// errors, 1 otherwise
    Verify {},
    /// Remove old messages from archives; a message is deleted once it is in no archive and no
    /// offline queue
    Purge(Purge),
    /// Count archived messages, per account and in total
    Count(Count),
    /// Manage the cold archive, which keeps old messages in files (modules.mam.cold)
    #[command(subcommand)]
    Cold(ColdCommand),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Purge {
    /// Purge the archives of all accounts of this domain
    #[arg(long, required_unless_present = "user", conflicts_with = "user")]
    pub domain: Option<String>,
    /// Purge the archive of this account
    #[arg(long, value_name = "JID")]
    pub user: Option<String>,
    /// Remove messages older than this time, such as 2026-01-31 or 2026-01-31T12:00:00Z
    #[arg(
        long,
        value_name = "DATE",
        required_unless_present = "older_than_days",
        conflicts_with = "older_than_days"
    )]
    pub before: Option<String>,
    /// Remove messages older than this number of days
    #[arg(long, value_name = "DAYS")]
    pub older_than_days: Option<u32>,
    /// Only report how many messages would be removed
    #[arg(long)]
    #[serde(default)]
    pub dry_run: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Count {
    /// Only this domain
    #[arg(long, conflicts_with = "user")]
    pub domain: Option<String>,
    /// Only this account
    #[arg(long, value_name = "JID")]
    pub user: Option<String>,
}

/// The number of archived messages of an account, or the total of a domain.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ArchiveCount {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jid: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    pub messages: u64,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct PurgeResult {
    messages: u64,
    before: String,
    dry_run: bool,
    message: String,
}

/// The result of `mam verify`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VerifyResult {
    #[serde(flatten)]
    pub verified: ArchiveCheckReport,
    pub faults: u64,
    pub message: String,
}

impl MamCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> CommandResult {
        match self {
            MamCommand::Verify {} => verify(admin).await,
            MamCommand::Purge(arguments) => purge(admin, arguments).await,
            MamCommand::Count(arguments) => count(admin, arguments, output).await,
            MamCommand::Cold(command) => command.run(admin).await,
        }
    }
}

async fn verify(admin: &Admin) -> CommandResult {
    let verified = admin.node.router.store.verify_archives().await?;
    let faults = verified.faults();
    let message = match faults {
        0 => "Every entry has its message, and every message an entry".to_owned(),
        1 => "Found 1 error".to_owned(),
        _ => format!("Found {faults} errors"),
    };
    done(VerifyResult {
        verified,
        faults,
        message,
    })
}

async fn purge(admin: &Admin, arguments: Purge) -> CommandResult {
    let store = &*admin.node.router.store;
    let before = match (&arguments.before, arguments.older_than_days) {
        (Some(date), _) => parse_time(date)?,
        (None, days) => {
            let days = days.ok_or_else(|| {
                Refusal::new(Code::BadRequest, "a date or a number of days is required")
            })?;
            admin
                .node
                .router
                .now()
                .saturating_sub(u64::from(days).saturating_mul(DAY))
        }
    };
    let (of, messages) = match (&arguments.domain, &arguments.user) {
        (_, Some(user)) => {
            let account = account(admin, user).await?;
            (
                account.jid.to_string(),
                purge_one(store, account.number, before, arguments.dry_run).await?,
            )
        }
        (Some(domain), None) => {
            let domain = served(admin, domain)?;
            let mut accounts = AccountPager::new(store, &domain);
            let mut messages = 0;
            while let Some(account) = accounts.next().await? {
                messages += purge_one(store, account.number, before, arguments.dry_run).await?;
            }
            (domain.clone(), messages)
        }
        (None, None) => {
            return Err(Refusal::new(
                Code::BadRequest,
                "a domain or an account is required",
            ));
        }
    };
    let entries = if messages == 1 {
        "1 message".to_owned()
    } else {
        format!("{messages} messages")
    };
    let message = if arguments.dry_run {
        format!("{entries} would be removed from the archives of {of}; nothing was removed")
    } else {
        format!("{entries} removed from the archives of {of}")
    };
    if !arguments.dry_run {
        tracing::info!(%of, messages, before = format_utc(before), "operator purged archives");
    }
    done(PurgeResult {
        messages,
        before: format_utc(before),
        dry_run: arguments.dry_run,
        message,
    })
}

async fn purge_one(
    store: &dyn Store,
    owner: AccountNumber,
    before: Millis,
    dry: bool,
) -> Result<u64, StoreError> {
    if !dry {
        return retention::purge(store, owner, before).await;
    }
    // Like a real purge, stop at the first message that is kept.
    let young = ArchiveFilter {
        start: Some(before),
        ..ArchiveFilter::default()
    };
    let stays = store.archived(owner, &young, PageEnd::Oldest, 1).await?;
    let filter = ArchiveFilter {
        before: stays.first().map(|message| message.id),
        ..ArchiveFilter::default()
    };
    store.count_archived(owner, &filter, u64::MAX).await
}

async fn count(admin: &Admin, arguments: Count, output: &mut Output) -> CommandResult {
    let store = &*admin.node.router.store;
    let of = |owner| async move {
        store
            .count_archived(owner, &ArchiveFilter::default(), u64::MAX)
            .await
    };
    if let Some(user) = &arguments.user {
        let account = account(admin, user).await?;
        let messages = of(account.number).await?;
        output
            .item(ArchiveCount {
                jid: Some(account.jid.to_string()),
                domain: None,
                messages,
            })
            .await?;
        return listed();
    }
    let domains = match &arguments.domain {
        Some(domain) => vec![served(admin, domain)?],
        None => admin
            .node
            .config()
            .general
            .hosts
            .iter()
            .map(|host| host.as_str().to_owned())
            .collect(),
    };
    for domain in domains {
        let mut accounts = AccountPager::new(store, &domain);
        let mut all = 0;
        while let Some(account) = accounts.next().await? {
            let messages = of(account.number).await?;
            all += messages;
            output
                .item(ArchiveCount {
                    jid: Some(account.jid.to_string()),
                    domain: None,
                    messages,
                })
                .await?;
        }
        output
            .item(ArchiveCount {
                jid: None,
                domain: Some(domain.clone()),
                messages: all,
            })
            .await?;
    }
    listed()
}

pub(crate) async fn account(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    let jid = refusals::account(user)?;
    let router = &admin.node.router;
    let found = if router.has_rooms_at(jid.domain()) {
        router.store.account(&jid).await?
    } else {
        admin.node.directory.find(&jid).await?
    };
    found.ok_or_else(|| AccountError::Missing(jid).into())
}

fn served(admin: &Admin, domain: &str) -> Result<String, Refusal> {
    let domain = domain_name(domain)?;
    if admin.node.router.is_served(&domain) || admin.node.router.has_rooms_at(&domain) {
        Ok(domain)
    } else {
        Err(AccountError::NotServed(domain).into())
    }
}

/// Parses a date or a UTC timestamp.
pub(crate) fn parse_time(text: &str) -> Result<Millis, Refusal> {
    let moment = parse_utc(text).or_else(|| parse_utc(&format!("{text}T00:00:00Z")));
    moment.ok_or_else(|| {
        let why = format!(
            "{text} is not a valid time: use the format 2026-01-31 or 2026-01-31T12:00:00Z"
        );
        Refusal::new(Code::BadRequest, why)
    })
}
