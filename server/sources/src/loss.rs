//! Reports of data that an import does not carry over.

use std::fmt::{self, Display};
use std::path::Path;

use serde::{Deserialize, Serialize};

/// A place in a source that an operator can look up: a file and line, or a table and row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location(String);

impl Location {
    /// Names a place in free form. The text must contain no password and no message body.
    pub fn new(text: impl Into<String>) -> Location {
        Location(text.into())
    }

    /// Names a whole file or directory.
    pub fn file(path: &Path) -> Location {
        Location(path.display().to_string())
    }

    /// Names a line of a file. The first line is 1.
    pub fn line(path: &Path, line: u64) -> Location {
        Location(format!("{}:{line}", path.display()))
    }

    /// Names a whole table.
    pub fn table(table: &str) -> Location {
        Location(format!("table {table}"))
    }

    /// Names a row by its key, such as `id=17`.
    pub fn row(table: &str, key: impl Display) -> Location {
        Location(format!("table {table}, row {key}"))
    }
}

impl Display for Location {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// Data that the source has, and that Meerkat will not have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loss {
    /// The kind of data in the plural, such as "archived messages". The report groups by it.
    pub subject: String,
    /// The cause. It contains no password and no message body.
    pub reason: String,
    /// The place of the data in the source.
    pub location: Location,
    /// The number of rows or items.
    pub count: u64,
}

impl Loss {
    /// Reports one row or item.
    pub fn new(subject: &str, reason: impl Display, location: Location) -> Loss {
        Loss {
            subject: subject.to_owned(),
            reason: reason.to_string(),
            location,
            count: 1,
        }
    }

    /// Sets the number of rows or items.
    pub fn times(self, count: u64) -> Loss {
        Loss { count, ..self }
    }
}
