//! `account importUsers`: reads the file and sends it in batches, to keep requests short and to
//! show progress.

use std::io::{self, IsTerminal, Read, Write};
use std::ops::RangeInclusive;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::account::{AccountCommand, ImportResult, ImportUsers, RefusedRow};
use meerkat_admin::commands::domain::DomainCommand;
use meerkat_services::accounts::AccountList;
use serde_json::{Value, json};

use super::connection::{Connection, decode, encode};
use super::failure::{Failure, REFUSED, UsageError};
use super::json::{self, ResultPath};
use super::progress_bar;

/// Limits of the batch size. A batch should take about a second: short enough for the progress bar
/// to move, and long enough to keep all of the server's CPUs busy.
const PART_BYTES: RangeInclusive<usize> = 1024..=64 * 1024;
const FIRST_PART_BYTES: usize = 4 * 1024;

pub fn import(
    file: &Path,
    socket: &Path,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let content = read(file)?;
    let mut connection = Connection::open(socket)?;
    let domains = domains(&mut connection)?;
    let mut list = AccountList::read(&content, &domains).map_err(UsageError::AccountList)?;
    let accounts = list.remaining();
    let mut bar = (!json).then(|| progress_bar::bar(accounts as u64));
    let mut imported = ImportResult::default();
    let mut bytes = FIRST_PART_BYTES;
    while let Some((first_line, csv)) = list.take_batch(bytes) {
        let arguments = ImportUsers {
            filename: file.to_owned(),
            csv,
            first_line,
            has_keys: list.has_keys,
        };
        let command = AdminCommand::Account(AccountCommand::ImportUsers(arguments));
        if encode(&command, None).is_none() {
            let message = "this row is too long".to_owned();
            imported.refused.push(RefusedRow {
                line: first_line,
                message,
            });
            continue;
        }
        let sent = Instant::now();
        let done = send(&mut connection, &command).inspect_err(|_| {
            bar = None;
            eprintln!(
                "the outcome from line {} on is unknown; {} accounts were created before it",
                first_line, imported.created
            );
        })?;
        bytes = next_bytes(bytes, sent.elapsed());
        imported.add(done);
        if let Some(bar) = &bar {
            bar.set_position((accounts - list.remaining()) as u64);
            bar.set_message(counted(imported.created, "account", "accounts"));
        }
    }
    drop(bar);
    imported
        .refused
        .extend(list.refused.iter().map(|row| RefusedRow {
            line: row.line,
            message: row.reason.to_string(),
        }));
    imported.refused.sort_by_key(|row| row.line);
    finish(&imported, json, path, out)
}

fn next_bytes(bytes: usize, took: Duration) -> usize {
    let next = match took.as_millis() {
        0..500 => bytes * 2,
        500..2_000 => bytes,
        _ => bytes / 2,
    };
    next.clamp(*PART_BYTES.start(), *PART_BYTES.end())
}

fn finish(
    imported: &ImportResult,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let status = if imported.refused.is_empty() {
        "Completed"
    } else {
        "Completed with errors"
    };
    let printed = if json {
        let mut result =
            json!({ "status": status, "created": imported.created, "refused": imported.refused });
        if !imported.without_keys.is_empty() {
            result["withoutKeys"] = json!(imported.without_keys);
        }
        if !imported.without_group.is_empty() {
            result["withoutGroup"] = json!(imported.without_group);
        }
        json::done(out, path, &result)
    } else {
        writeln!(out, "{imported}")
    };
    printed
        .and_then(|()| out.flush())
        .map_err(Failure::Output)?;
    for (hash, accounts) in &imported.without_keys {
        let accounts = counted(*accounts, "account has", "accounts have");
        eprintln!(
            "{accounts} no credentials for SCRAM-{hash}, which the domain offers: see auth.mechanisms"
        );
    }
    for (group, accounts) in &imported.without_group {
        let accounts = counted(*accounts, "account", "accounts");
        eprintln!("{accounts} could not join the group {group}: see the server's log");
    }
    if imported.refused.is_empty() {
        return Ok(ExitCode::SUCCESS);
    }
    for RefusedRow { line, message } in &imported.refused {
        eprintln!("line {line}: {message}");
    }
    eprintln!(
        "{}",
        counted(
            imported.refused.len(),
            "line was rejected",
            "lines were rejected"
        )
    );
    Ok(REFUSED.into())
}

fn send(connection: &mut Connection, command: &AdminCommand) -> Result<ImportResult, Failure> {
    decode(&connection.request(command)?, "response")
}

fn domains(connection: &mut Connection) -> Result<Vec<String>, Failure> {
    let all: Vec<Value> = connection.list(&AdminCommand::Domain(DomainCommand::AllDomains {}))?;
    all.iter()
        .map(|it| decode(&it["domain"], "domain"))
        .collect()
}

fn read(file: &Path) -> Result<Vec<u8>, Failure> {
    let mut bytes = Vec::new();
    let is_stdin = file == Path::new("-");
    if is_stdin && io::stdin().is_terminal() {
        eprintln!("Enter lines of user,domain,password or jid,password, then press Ctrl-D:");
    }
    let read = if is_stdin {
        io::stdin().lock().read_to_end(&mut bytes).map(drop)
    } else {
        std::fs::read(file).map(|text| bytes = text)
    };
    read.map_err(|source| UsageError::Read {
        file: file.to_owned(),
        source,
    })?;
    Ok(bytes)
}

fn counted(count: usize, one: &str, many: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { many })
}
