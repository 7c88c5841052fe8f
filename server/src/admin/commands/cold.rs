//! `meerkatctl mam cold ...`: the cold archive, which keeps old messages in files.

use std::sync::Arc;

use meerkat_base::time::DAY;
use meerkat_storage::Job;
use meerkat_storage::cold_archive::{MoveReport, TieredStore};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::mam::parse_time;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done};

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

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct MoveResult {
    #[serde(flatten)]
    moved: MoveReport,
    before: String,
    dry_run: bool,
    message: String,
}

/// The result of `mam cold verify`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ColdVerifyResult {
    pub files: u64,
    pub messages: u64,
    pub entries: u64,
    pub bytes: u64,
    pub findings: Vec<String>,
    pub faults: u64,
    pub message: String,
}

impl ColdCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>) -> CommandResult {
        match self {
            ColdCommand::Move(arguments) => move_now(admin, arguments).await,
            ColdCommand::Verify {} => verify(admin).await,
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

async fn move_now(admin: &Admin, arguments: Move) -> CommandResult {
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
        (Some(date), _) => parse_time(date)?,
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
    let many = |count: u64, one: &str| match count {
        1 => format!("1 {one}"),
        _ => format!("{count} {one}s"),
    };
    let messages = many(moved.messages, "message");
    let files = many(moved.files, "file");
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
    done(MoveResult {
        moved,
        before: format_utc(before),
        dry_run: arguments.dry_run,
        message,
    })
}

async fn verify(admin: &Admin) -> CommandResult {
    let looked = cold(admin)?.verify().await?;
    let faults = looked.findings.len() as u64;
    let message = match faults {
        0 => "Every file is what the catalogue says".to_owned(),
        1 => "Found 1 error".to_owned(),
        _ => format!("Found {faults} errors"),
    };
    done(ColdVerifyResult {
        files: looked.files,
        messages: looked.messages,
        entries: looked.entries,
        bytes: looked.bytes,
        findings: looked.findings,
        faults,
        message,
    })
}
