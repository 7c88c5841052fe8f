//! `meerkatctl mam ...`: maintenance of MAM archives (XEP-0313).

mod cold;

use std::fmt;

use meerkat_base::time::{DAY, Millis};
use meerkat_services::accounts::AccountError;
use meerkat_services::archive::retention;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, AccountPager, ArchiveCheckReport, Store, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use self::cold::ColdCommand;
use super::shared::args;
use super::shared::text::{counted, display_fields};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Account, Scope};
use crate::{Admin, CheckResult, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl mam`.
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

pub(super) const RULES: &[Rule] = &[
    Rule::admin("mam/verify", Read, &[]),
    Rule::manage("mam/purge", Change, &[Scope("domain"), Account("user")]),
    Rule::manage("mam/count", Read, &[Scope("domain"), Account("user")]),
    Rule::admin("mam/cold/move", Change, &[]),
    Rule::admin("mam/cold/verify", Read, &[]),
];

/// Arguments of `purge`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Purge {
    /// Purge the archives of all accounts of this domain, or of all rooms of this room domain
    #[arg(long, required_unless_present = "user", conflicts_with = "user")]
    pub domain: Option<String>,
    /// With --domain, also purge the archives of the domain's MUC and MUC Light rooms
    #[arg(long, conflicts_with = "user")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rooms: bool,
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

/// Arguments of `count`.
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
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct ArchiveCount {
    #[serde(skip_serializing_if = "Option::is_none")]
    jid: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    domain: Option<String>,
    messages: u64,
}

impl fmt::Display for ArchiveCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let messages = self.messages;
        match &self.domain {
            Some(domain) => write!(f, "{domain}  {messages} in total"),
            None => write!(f, "{}  {messages}", self.jid.as_deref().unwrap_or_default()),
        }
    }
}

/// The result of `mam purge`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct PurgeResult {
    messages: u64,
    before: String,
    dry_run: bool,
    message: String,
}

display_fields!(PurgeResult: message);

/// The result of `mam verify`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct VerifyResult {
    #[serde(flatten)]
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "crate::result_schemas::ArchiveCheckReport")
    )]
    verified: ArchiveCheckReport,
    faults: u64,
    message: String,
}

impl fmt::Display for VerifyResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let report = &self.verified;
        write!(
            f,
            "{} messages, {} entries in archives, {} in offline queues",
            report.messages, report.archived, report.waiting
        )?;
        let findings = [
            (report.without_message, "entries whose message is missing"),
            (report.without_entry, "messages that no entry references"),
            (
                report.not_named,
                "entries that their message does not reference",
            ),
            (report.unreadable, "messages that cannot be read"),
            (report.wrong_ids, "ids that do not increase"),
            (
                report.out_of_order,
                "messages out of chronological order (not an error)",
            ),
        ];
        for (count, finding) in findings {
            if count > 0 {
                write!(f, "\n  {count} {finding}")?;
            }
        }
        // Otherwise the message is the reason for the failure.
        if self.faults == 0 {
            write!(f, "\n{}", self.message)?;
        }
        Ok(())
    }
}

impl CheckResult for VerifyResult {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        (self.faults > 0).then(|| self.message.clone())
    }
}

impl MamCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Verify {} => to.check(verify),
            Self::Purge(arguments) => to.single(|admin| purge(admin, arguments)),
            Self::Count(arguments) => to.list(|admin, items| count(admin, arguments, items)),
            Self::Cold(command) => command.dispatch(to),
        }
    }
}

async fn verify(admin: &Admin) -> Result<VerifyResult, Refusal> {
    let verified = admin.node.router.store().verify_archives().await?;
    let faults = verified.faults();
    let message = match faults {
        0 => "Every entry has its message, and every message an entry".to_owned(),
        _ => format!("Found {}", counted(faults, "error")),
    };
    Ok(VerifyResult {
        verified,
        faults,
        message,
    })
}

async fn purge(admin: &Admin, arguments: Purge) -> Result<PurgeResult, Refusal> {
    let store = admin.node.router.store();
    let before = match (&arguments.before, arguments.older_than_days) {
        (Some(date), _) => args::time(date)?,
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
    if arguments.rooms && arguments.user.is_some() {
        let why = "rooms can be used only with domain, not with user";
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let deletion = admin.node.rooms.pages.begin_deletion(&admin.node.router);
    let (of, messages) = match (&arguments.domain, &arguments.user) {
        (_, Some(user)) => {
            let account = args::find_account(admin, user).await?;
            (
                account.jid.to_string(),
                purge_one(store, account.number, before, arguments.dry_run).await?,
            )
        }
        (Some(domain), None) => {
            let domain = served(admin, domain)?;
            let mut domains = vec![domain.clone()];
            if arguments.rooms {
                let rooms = admin.node.config().room_domains(&domain).into_iter();
                domains.extend(rooms.filter(|it| admin.node.router.has_rooms_at(it)));
            }
            let mut messages = 0;
            for domain in &domains {
                let mut accounts = AccountPager::new(store, domain);
                while let Some(account) = accounts.next().await? {
                    if !admin.is_protected(&account.jid) {
                        messages +=
                            purge_one(store, account.number, before, arguments.dry_run).await?;
                    }
                }
            }
            (domains.join(", "), messages)
        }
        (None, None) => {
            return Err(Refusal::new(
                Code::BadRequest,
                "a domain or an account is required",
            ));
        }
    };
    deletion.end(messages > 0 && !arguments.dry_run).await;
    let entries = counted(messages, "message");
    let message = if arguments.dry_run {
        format!("{entries} would be removed from the archives of {of}; nothing was removed")
    } else {
        format!("{entries} removed from the archives of {of}")
    };
    if !arguments.dry_run {
        tracing::info!(%of, messages, before = format_utc(before), "operator purged archives");
    }
    Ok(PurgeResult {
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

async fn count(
    admin: &Admin,
    arguments: Count,
    mut items: ItemSender<'_, ArchiveCount>,
) -> Result<(), Refusal> {
    let store = admin.node.router.store();
    let of = |owner| async move {
        store
            .count_archived(owner, &ArchiveFilter::default(), u64::MAX)
            .await
    };
    if let Some(user) = &arguments.user {
        let account = args::find_account(admin, user).await?;
        let messages = of(account.number).await?;
        items
            .send(ArchiveCount {
                jid: Some(account.jid.to_string()),
                domain: None,
                messages,
            })
            .await?;
        return Ok(());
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
            items
                .send(ArchiveCount {
                    jid: Some(account.jid.to_string()),
                    domain: None,
                    messages,
                })
                .await?;
        }
        items
            .send(ArchiveCount {
                jid: None,
                domain: Some(domain.clone()),
                messages: all,
            })
            .await?;
    }
    Ok(())
}

fn served(admin: &Admin, domain: &str) -> Result<String, Refusal> {
    let domain = args::domain(domain)?;
    if admin.node.router.is_served(&domain) || admin.node.router.has_rooms_at(&domain) {
        Ok(domain)
    } else {
        Err(AccountError::NotServed(domain).into())
    }
}
