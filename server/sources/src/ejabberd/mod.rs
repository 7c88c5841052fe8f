//! Reads ejabberd's data: an SQL database, a Mnesia dump, or the directory of uploads.
//!
//! Each ejabberd module selects its own storage, so a source may have any subset of the tables.

pub(crate) mod account;
mod compressed;
mod message;
mod mnesia;
mod rooms;
mod shared_groups;
mod sql;
mod tables;
mod uploads;

use std::path::Path;

use xmpp_core::BareJid;

pub use compressed::decompress;

use crate::erlang::Dump;
use crate::record::ArchiveSummary;
use crate::sql::Database;
use crate::{Source, SourceError, SourceOptions};

/// Opens a database URL, an SQLite file, a dump or a `docroot`. The suffix `#DOMAIN` names the
/// domain of a database with the old schema.
pub fn open(location: &str, options: &SourceOptions) -> Result<Box<dyn Source>, SourceError> {
    let (location, domain) = match (split_domain(location), options.domains.as_slice()) {
        (Some((location, domain)), _) => (location, Some(domain)),
        (None, [only]) => (location, Some(only.clone())),
        (None, _) => (location, None),
    };
    let path = Path::new(location);
    if path.is_dir() && !Dump::is_mnesia_directory(path) {
        return Ok(Box::new(uploads::Docroot::open(path, options)));
    }
    Ok(match Database::open(location, options)? {
        Some(database) => Box::new(sql::SqlSource::new(database, domain)?),
        None => Box::new(mnesia::DumpSource::new(Dump::open(path, options)?)?),
    })
}

#[derive(Debug, thiserror::Error)]
enum EjabberdError {
    #[error("unknown schema: the database has none of ejabberd's tables")]
    NoTables,
    #[error("not a regular file at USER/SECRET/NAME in the docroot of mod_http_upload")]
    NotAnUpload,
    #[error("the archive is not one that this source listed")]
    UnlistedArchive,
}

fn split_domain(location: &str) -> Option<(&str, String)> {
    let (source, suffix) = location.rsplit_once('#')?;
    let domain = BareJid::parse(suffix).ok().filter(BareJid::is_domain)?;
    (!Path::new(location).exists()).then(|| (source, domain.to_string()))
}

fn unlisted(archive: &ArchiveSummary) -> SourceError {
    SourceError::at(archive.location.clone(), EjabberdError::UnlistedArchive)
}
