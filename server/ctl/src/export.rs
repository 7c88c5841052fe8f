//! `account exportData`: streams the parts into one JSON document as they arrive, so that the
//! archive can have any size.

use std::fs::{File, OpenOptions};
use std::io::{BufWriter, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::process::ExitCode;

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::account::export::ExportItem;
use meerkat_admin::commands::account::export_document::ExportDocument;
use meerkat_admin::commands::account::{AccountCommand, ExportData};
use meerkat_admin::socket::protocol::Line;
use serde::Deserialize;
use serde_json::json;

use super::connection::Connection;
use super::failure::{Failure, ResponseError, UsageError};
use super::json::{self, ResultPath};

pub fn export(
    arguments: ExportData,
    socket: &Path,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let mut connection = Connection::open(socket)?;
    let file = arguments.filename.clone();
    let user = arguments.user.clone();
    let command = AdminCommand::Account(AccountCommand::ExportData(arguments));
    connection.send(&command)?;
    // Read the first line before creating the file, so that a rejected request leaves no file.
    let first = connection.next()?;
    if let Line::Refused(refusal) = first {
        return Err(Failure::Refused(refusal));
    }
    if file == Path::new("-") {
        crate::terminal::warn_if_output_is_exposed();
        let mut document =
            ExportDocument::new(&mut *out, if json { path.open() } else { String::new() });
        read(&mut document, &mut connection, first)?;
        writeln!(out, "{}", if json { "}}}" } else { "" }).map_err(Failure::Output)?;
        return Ok(ExitCode::SUCCESS);
    }
    let written = create(&file).and_then(|created| {
        let mut document = ExportDocument::new(BufWriter::new(created), String::new());
        read(&mut document, &mut connection, first)?;
        let finished = document
            .out
            .write_all(b"\n")
            .and_then(|()| document.out.flush());
        finished.map_err(Failure::Output)
    });
    written.inspect_err(|failure| {
        if !matches!(failure, Failure::Usage(_)) {
            // Remove the partial export. If that fails too, the original error is still reported.
            let _ = std::fs::remove_file(&file);
        }
    })?;
    let message = format!("The data of {user} was exported to {}", file.display());
    let printed = if json {
        json::done(out, path, &json!({ "filename": file, "message": message }))
    } else {
        writeln!(out, "{message}")
    };
    printed.map_err(Failure::Output)?;
    Ok(ExitCode::SUCCESS)
}

/// Creates a file that only its owner can read. Fails if the file exists.
fn create(file: &Path) -> Result<File, Failure> {
    let created = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(file);
    created.map_err(|source| {
        Failure::Usage(UsageError::Create {
            file: file.to_owned(),
            source,
        })
    })
}

fn read(
    document: &mut ExportDocument<impl Write>,
    connection: &mut Connection,
    first: Line,
) -> Result<(), Failure> {
    let mut line = first;
    loop {
        match line {
            Line::Item(item) => {
                let item = ExportItem::deserialize(item).map_err(|_| ResponseError::Unexpected)?;
                document.add(item).map_err(Failure::Output)?;
            }
            Line::End(_) => return document.end().map_err(Failure::Output),
            Line::Refused(refusal) => return Err(Failure::Interrupted(refusal)),
            Line::Done(_) => return Err(ResponseError::Unexpected.into()),
        }
        line = connection.next()?;
    }
}
