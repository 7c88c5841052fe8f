//! The rows of a CSV text (RFC 4180), with their line numbers.
//!
//! `csv` never reports a quoting error: it reads `"a"b` as `ab`, and an unclosed quote as the rest
//! of the text. That would alter passwords, so each field is compared with the text that it came
//! from.

use std::io::Cursor;

use super::RowError;

/// A row and the line on which it starts.
pub(super) struct Row {
    pub line: usize,
    pub cells: Result<Vec<Cell>, RowError>,
}

/// The value of a field, and whether it was quoted.
pub(super) struct Cell {
    pub text: String,
    pub is_quoted: bool,
}

/// Returns the rows that are not blank. After a quoting error, it continues with the next line.
pub(super) fn rows(text: &str, separator: u8, mut line: usize) -> impl Iterator<Item = Row> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .from_reader(Cursor::new(text));
    let (mut start, mut end) = (0_usize, 0_usize);
    let has_line_feeds = text.contains('\n');
    let rows = std::iter::from_fn(move || {
        // Files joined with `cat` each have a byte order mark.
        let rest = text.get(end..)?;
        let rest = rest.trim_start_matches(['\r', '\n', '\u{feff}']);
        let previous = std::mem::replace(&mut start, text.len() - rest.len());
        line += line_breaks(&text[previous..start]);
        let row = (!rest.is_empty()).then(|| read_row(&mut reader, text, start))?;
        end = match &row {
            Some((_, end)) => *end,
            None => start + rest.find(['\r', '\n']).unwrap_or(rest.len()),
        };
        let mut cells = row.map(|(cells, _)| cells).ok_or(RowError::Quotes);
        if has_line_feeds && text.as_bytes().get(end - 1) == Some(&b'\r') {
            let tail = text[end..].split('\n').next().unwrap_or_default();
            if !tail.trim().is_empty() {
                end += tail.len();
                cells = Err(RowError::CarriageReturn);
            }
        }
        Some(Row { line, cells })
    });
    rows.filter(|row| !matches!(&row.cells, Ok(cells) if cells.iter().all(Cell::is_blank)))
}

/// Formats a field, in quotes.
pub(super) fn quoted(field: &str) -> String {
    format!("\"{}\"", field.replace('"', "\"\""))
}

/// Counts LF, CRLF and CR, all of which end a row.
pub(super) fn line_breaks(text: &str) -> usize {
    text.matches(['\r', '\n']).count() - text.matches("\r\n").count()
}

impl Cell {
    pub fn is_blank(&self) -> bool {
        self.text.trim().is_empty()
    }
}

/// Returns the cells of the row at the offset `at`, and the offset after its line break. Returns
/// `None` if a quote is misplaced.
fn read_row(
    reader: &mut csv::Reader<Cursor<&str>>,
    text: &str,
    mut at: usize,
) -> Option<(Vec<Cell>, usize)> {
    let (mut cells, mut record) = (Vec::new(), csv::StringRecord::new());
    'read: loop {
        let mut position = csv::Position::new();
        position.set_byte(at as u64);
        reader.seek(position).ok()?;
        reader.read_record(&mut record).ok()?;
        for field in &record {
            let rest = text.get(at..)?;
            // `csv` takes spaces around a quoted field, as in `anna, "a, b" `, for a part of it.
            if rest.starts_with(char::is_whitespace) && field.trim_start().starts_with('"') {
                at += field.len() - field.trim_start().len();
                continue 'read;
            }
            let is_quoted = rest.starts_with('"');
            let (source, value) = if is_quoted {
                let source = rest.get(..quoted(field).len())?;
                let padding = source.strip_prefix(source.trim_end())?;
                let value = field.strip_suffix(padding)?;
                (quoted(value) == source.trim_end()).then_some((source, value))?
            } else {
                rest.starts_with(field).then_some((field, field))?
            };
            at += source.len() + 1;
            let text = value.to_owned();
            cells.push(Cell { text, is_quoted });
        }
        return Some((cells, at));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns each row as its line and its fields.
    fn read(text: &str) -> Vec<String> {
        let describe = |Row { line, cells }| match cells {
            Ok(cells) => {
                let fields = Vec::from_iter(cells.into_iter().map(|cell| cell.text));
                format!("{line}:{}", fields.join("|"))
            }
            Err(_) => format!("{line} is invalid"),
        };
        rows(text, b',', 1).map(describe).collect()
    }

    #[test]
    fn blank_rows_are_skipped_and_counted() {
        for end in ["\n", "\r\n", "\r"] {
            let text = "\na,b\n\n  \n,,\n\u{feff}c,d,\ne".replace('\n', end);
            assert_eq!(read(&text), ["2:a|b", "6:c|d|", "7:e"], "{end:?}");
        }
        assert!(read("").is_empty());
    }

    #[test]
    fn quoted_fields_may_contain_commas_line_breaks_and_quotes() {
        let text = "a,\"1,\"\"2\"\"\n3\"\nc,e\"f,\"\"";
        assert_eq!(read(text), ["1:a|1,\"2\"\n3", "3:c|e\"f|"]);
    }

    #[test]
    fn spaces_count_only_inside_of_quotes() {
        let text = "a, \"b, c\" , \" d \"\n \"e\",\"f \" \ng, h ";
        assert_eq!(read(text), ["1:a|b, c| d ", "2:e|f ", "3:g| h "]);
    }

    #[test]
    fn quoting_error_affects_only_its_line() {
        for field in ["\"open", "\"h\"i", "\"h\"i\"", " \"h\" é", "\"h\"\""] {
            for next in ["d", "\"d\""] {
                let text = format!("a,{field}\nc,{next}\ne,{field}");
                assert_eq!(
                    read(&text),
                    ["1 is invalid", "2:c|d", "3 is invalid"],
                    "{text:?}"
                );
            }
        }
    }
}
