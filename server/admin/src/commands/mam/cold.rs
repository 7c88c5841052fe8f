//! `meerkatctl mam cold ...`: the cold archive, which keeps old messages in files.

use std::fmt;
use std::sync::Arc;

use meerkat_base::time::DAY;
use meerkat_storage::Job;
use meerkat_storage::cold_archive::{MoveReport, TieredStore};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::commands::shared::args;
use crate::commands::shared::text::{counted, display_fields};
use crate::{Admin, CheckResult, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl mam cold`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum ColdCommand {
    /// Move old messages to the cold archive now
    Move(Move),
    /// Verify every file against its checksum and the catalogue. Exit code: 0 if there are no
    /// errors, 1 otherwise
    Verify {},
}

/// Arguments of `move`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Move {
    /// Move messages older than this time, such as 2026-01-31 or 2026-01-31T12:00:00Z [default:
    /// from modules.mam.cold.after_days]
    #[arg(long, value_name = "DATE")]
    #[serde(default)]
    pub before: Option<String>,
    /// Only report how much would be moved
    #[arg(long)]
    #[serde(default)]
    pub dry_run: bool,
}

/// The result of `mam cold move`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct MoveResult {
    #[serde(flatten)]
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "crate::result_schemas::MoveReport")
    )]
    moved: MoveReport,
    before: String,
    dry_run: bool,
    message: String,
}

display_fields!(MoveResult: message);

/// The result of `mam cold verify`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct ColdVerifyResult {
    files: u64,
    messages: u64,
    entries: u64,
    bytes: u64,
    findings: Vec<String>,
    faults: u64,
    message: String,
}

impl fmt::Display for ColdVerifyResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} files, {} bytes, {} messages, {} entries in archives",
            self.files, self.bytes, self.messages, self.entries
        )?;
        for finding in &self.findings {
            write!(f, "\n{finding}")?;
        }
        // Otherwise the message is the reason for the failure.
        if self.faults == 0 {
            write!(f, "\n{}", self.message)?;
        }
        Ok(())
    }
}

impl CheckResult for ColdVerifyResult {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        (self.faults > 0).then(|| self.message.clone())
    }
}

impl ColdCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Move(arguments) => to.single(|admin| move_now(admin, arguments)),
            Self::Verify {} => to.check(verify),
        }
    }
}

fn cold(admin: &Admin) -> Result<&Arc<TieredStore>, Refusal> {
    let unset = "there is no cold archive: modules.mam.cold.store is not set, or the main store does not support one";
    admin
        .node
        .cold
        .as_ref()
        .ok_or_else(|| Refusal::new(Code::Unavailable, unset))
}

async fn move_now(admin: &Admin, arguments: Move) -> Result<MoveResult, Refusal> {
    let cold = cold(admin)?;
    let config = admin.node.config();
    let now = admin.node.router.now();
    let settings = &config.modules.mam.cold;
    if settings.store.is_none() {
        let unset =
            "modules.mam.cold.store is not set, so there is no destination for the messages";
        return Err(Refusal::new(Code::Unavailable, unset));
    }
    let before = match (&arguments.before, settings.after_days.at_most()) {
        (Some(date), _) => args::time(date)?,
        (None, Some(days)) => now.saturating_sub(days.saturating_mul(DAY)),
        (None, None) => {
            let unset = "modules.mam.cold.after_days is \"none\": specify the time with --before";
            return Err(Refusal::new(Code::BadRequest, unset));
        }
    };
    let moved = if arguments.dry_run {
        cold.movable(before).await?
    } else {
        let mut turn = admin.node.job_lease(Job::Cold);
        let moved = cold.move_before(&mut turn, before, now).await?;
        moved.ok_or_else(|| {
                let other =
                    "another node is moving messages or holds the job's lease: run the command on that node";
                Refusal::new(Code::Busy, other)
            })?
    };
    let messages = counted(moved.messages, "message");
    let files = counted(moved.files, "file");
    let message = if arguments.dry_run {
        format!("{messages} would be moved, in {files}; nothing was moved")
    } else {
        format!("{messages} moved, in {files} of {} bytes", moved.bytes)
    };
    if !arguments.dry_run {
        tracing::info!(
            messages = moved.messages,
            files = moved.files,
            "operator moved messages to the cold archive"
        );
    }
    Ok(MoveResult {
        moved,
        before: format_utc(before),
        dry_run: arguments.dry_run,
        message,
    })
}

async fn verify(admin: &Admin) -> Result<ColdVerifyResult, Refusal> {
    let report = cold(admin)?.verify().await?;
    let faults = report.findings.len() as u64;
    let message = match faults {
        0 => "Every file is what the catalogue says".to_owned(),
        _ => format!("Found {}", counted(faults, "error")),
    };
    Ok(ColdVerifyResult {
        files: report.files,
        messages: report.messages,
        entries: report.entries,
        bytes: report.bytes,
        findings: report.findings,
        faults,
        message,
    })
}
