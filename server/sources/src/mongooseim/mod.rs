//! Reads the data of MongooseIM 4.0 to 6.8, from an SQL database or a Mnesia dump.

mod mnesia;
mod sql;
mod stanzas;
mod tables;

use std::path::Path;

use crate::erlang::Dump;
use crate::sql::Database;
use crate::{Source, SourceError, SourceOptions};

/// The privacy list that holds the block list (XEP-0191).
const BLOCK_LIST: &str = "blocking";

#[derive(Debug, thiserror::Error)]
#[error("not a MongooseIM database: {0}")]
struct ForeignSchema(&'static str);

/// Opens a database by its URL, or the file that `mongooseimctl mnesia dump` wrote.
pub fn open(location: &str, options: &SourceOptions) -> Result<Box<dyn Source>, SourceError> {
    if let Some(database) = Database::open(location, options)? {
        return Ok(Box::new(sql::SqlSource::new(database, options)?));
    }
    let dump = Dump::open(Path::new(location), options)?;
    Ok(Box::new(mnesia::DumpSource::new(dump)?))
}
