//! `meerkatctl export`: writes the XEP-0227 documents that the server streams, one file per account.

mod directory;

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::account::AccountCommand;
use meerkat_admin::commands::account::portable::{
    ExportDialect, ExportDomain, ExportEvent, ExportSummary,
};
use meerkat_admin::socket::protocol::Line;
use meerkat_sources::xep0227::{NAMESPACE, XINCLUDE};
use serde_json::json;

use self::directory::ExportDirectory;
use super::connection::{Connection, decode};
use super::failure::{Failure, ResponseError};
use super::json::{self, ResultPath};
use super::progress_bar;

const NEVER_EXPORTED: &str = "The format also has no place for login tokens, invitations, groups, last activity, spam reports, the entries of `spam list` and MUC Light block lists.";

/// Arguments of `export`.
#[derive(clap::Args)]
pub(super) struct ExportArgs {
    #[command(flatten)]
    request: ExportDomain,
    /// The directory for the files; it is created if necessary
    directory: PathBuf,
}

pub(super) fn run(
    arguments: &ExportArgs,
    socket: &Path,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let ExportArgs { request, directory } = arguments;
    let mut connection = Connection::open(socket)?;
    let command = AccountCommand::ExportDomain(request.clone());
    connection.send(&AdminCommand::Account(command))?;
    // Read the first item before creating the directory, so that a rejected request leaves none.
    let ExportEvent::Total(total) = next_event(&mut connection)? else {
        return Err(ResponseError::Unexpected.into());
    };
    let mut files = ExportDirectory::create(directory)?;
    let summary = receive(&mut connection, &mut files, total)?;
    let mut index = None;
    if request.dialect == Some(ExportDialect::Ejabberd) {
        let xml = index_of(files.names());
        index = Some(files.start_file(&summary.domain)?.display().to_string());
        files.append(&xml)?;
    }
    files.commit()?;
    let printed = if json {
        let mut result = json!(summary);
        result["directory"] = json!(directory.display().to_string());
        result["index"] = json!(index);
        json::done(out, path, &result)
    } else {
        print(&summary, directory, index.as_deref(), out)
    };
    printed.map_err(Failure::Output)?;
    Ok(ExitCode::SUCCESS)
}

fn receive(
    connection: &mut Connection,
    files: &mut ExportDirectory,
    total: u64,
) -> Result<ExportSummary, Failure> {
    let bar = progress_bar::bar(total);
    loop {
        match next_event(connection)? {
            ExportEvent::Account(jid) => {
                files.start_file(&jid)?;
                bar.inc(1);
                bar.set_message(format!("{} accounts", files.names().len()));
            }
            ExportEvent::Xml(xml) => files.append(xml.as_bytes())?,
            ExportEvent::Summary(summary) => return Ok(summary),
            ExportEvent::Total(_) => return Err(ResponseError::Unexpected.into()),
        }
    }
}

fn next_event(connection: &mut Connection) -> Result<ExportEvent, Failure> {
    match connection.next()? {
        Line::Item(item) => decode(&item, "export"),
        Line::Refused(refusal) => Err(Failure::Refused(refusal)),
        Line::End(_) | Line::Done(_) => Err(ResponseError::Unexpected.into()),
    }
}

/// Returns a document that includes all files. ejabberd needs the prefix `xi`, and does not
/// percent-decode `href`.
fn index_of(names: &[String]) -> Vec<u8> {
    let mut xml = format!("<server-data xmlns='{NAMESPACE}' xmlns:xi='{XINCLUDE}'>\n").into_bytes();
    for name in names {
        xml.extend(b"<xi:include href='");
        xmpp_core::xml::escape::value(name, &mut xml);
        xml.extend(b"'/>\n");
    }
    xml.extend(b"</server-data>\n");
    xml
}

fn print(
    summary: &ExportSummary,
    directory: &Path,
    index: Option<&str>,
    out: &mut impl Write,
) -> io::Result<()> {
    if summary.exported.is_empty() {
        writeln!(out, "The domain has no accounts.")?;
    }
    let exported = format!("Exported to {}", directory.display());
    for (title, counts) in [
        (&*exported, &summary.exported),
        ("Not exported", &summary.omitted),
    ] {
        if !counts.is_empty() {
            writeln!(out, "{title}:")?;
        }
        for (kind, count) in counts {
            writeln!(out, "{count:>10}  {kind}")?;
        }
    }
    writeln!(out, "{NEVER_EXPORTED}")?;
    if let Some(index) = index {
        writeln!(out, "Import {index} with `ejabberdctl import_piefxis`.")?;
    }
    Ok(())
}
