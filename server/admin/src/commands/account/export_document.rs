//! Assembles the parts of `account exportData` into one JSON document as they arrive, so that the
//! archive can have any size.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::export::ExportItem;

/// `{"account":{...},"roster":[...],...}`
pub struct ExportDocument<W: Write> {
    /// The destination.
    pub out: W,
    before: String,
    /// The separator between parts. It is empty with `--json`, whose output is one line.
    between: &'static str,
    part: Option<String>,
    items: u64,
}

impl<W: Write> ExportDocument<W> {
    /// Creates a document that follows the text `before` on its line.
    pub fn new(out: W, before: String) -> ExportDocument<W> {
        let between = if before.is_empty() { "\n" } else { "" };
        ExportDocument {
            out,
            before,
            between,
            part: None,
            items: 0,
        }
    }

    /// Writes the next item.
    pub fn add(&mut self, ExportItem { part, value }: ExportItem) -> io::Result<()> {
        if self.part.as_ref() != Some(&part) {
            self.begin(part)?;
        }
        value.map_or(Ok(()), |value| self.put(&value))
    }

    /// Writes the end of the document.
    pub fn end(&mut self) -> io::Result<()> {
        self.close()?;
        write!(self.out, "}}")
    }

    fn begin(&mut self, part: String) -> io::Result<()> {
        match self.part {
            None => write!(self.out, "{}{{", self.before)?,
            Some(_) => {
                self.close()?;
                write!(self.out, ",")?;
            }
        }
        write!(self.out, "{}{}:", self.between, json!(part))?;
        // `account` is a single object, not an array.
        if part != "account" {
            write!(self.out, "[")?;
        }
        (self.part, self.items) = (Some(part), 0);
        Ok(())
    }

    fn put(&mut self, value: &Value) -> io::Result<()> {
        if self.items > 0 {
            write!(self.out, ",")?;
        }
        self.items += 1;
        write!(self.out, "{}{value}", self.between)
    }

    fn close(&mut self) -> io::Result<()> {
        if self.part.as_deref() == Some("account") {
            Ok(())
        } else {
            write!(self.out, "]")
        }
    }
}
