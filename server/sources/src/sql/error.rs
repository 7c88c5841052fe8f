//! The reasons why a database cannot be read.

use std::io;

#[derive(Debug, thiserror::Error)]
pub enum SqlError {
    #[error(
        "a database URL must begin with postgres:// or mysql://; name an SQLite file by its path"
    )]
    Scheme,
    // The parser's own message can quote a part of the password.
    #[error(
        "invalid URL: expected SCHEME://USER:PASSWORD@HOST:PORT/DATABASE, with special characters \
         in the password percent-encoded"
    )]
    Url,
    #[error("this meerkatctl was built without the feature `{0}`")]
    NotBuilt(&'static str),
    #[error("failed to connect: {0}")]
    Connect(sqlx::Error),
    #[cfg(feature = "mysql")]
    #[error(
        "this user's authentication method needs TLS: enable TLS in MySQL, and add \
         ?ssl-mode=required to the URL"
    )]
    TlsRequired,
    #[error("the database did not respond within {0} s")]
    Timeout(u64),
    #[error("{0}")]
    Query(#[from] sqlx::Error),
    #[error("failed to buffer a query result in a temporary file: {0}")]
    Spool(#[from] io::Error),
    #[error("unknown schema: the table {0} is missing")]
    MissingTable(String),
    #[error("unknown schema version: the table {table} has no column {column}")]
    MissingColumn { table: String, column: String },
    #[error("the rows of one account, room or node exceed {0} MiB")]
    TooLarge(usize),
}
