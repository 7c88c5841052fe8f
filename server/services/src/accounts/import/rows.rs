//! A CSV parser (RFC 4180) that tracks the line on which each row starts.
//!
//! The `csv` crate is not used because it never reports a quoting error: an unclosed quote would
//! silently turn the rest of the file into one password.

use super::RowError;

/// A parsed row and the line on which it starts.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Row {
    pub line: usize,
    pub fields: Result<Vec<String>, RowError>,
}

/// An iterator over the rows of a text. It skips empty lines and a header on the first line.
#[derive(Clone, Copy)]
pub(crate) struct Rows<'t> {
    rest: &'t str,
    line: usize,
}

impl<'t> Rows<'t> {
    pub fn new(text: &'t str, first_line: usize) -> Rows<'t> {
        Rows {
            rest: text.trim_start_matches('\u{feff}'),
            line: first_line,
        }
    }
}

impl Iterator for Rows<'_> {
    type Item = Row;

    fn next(&mut self) -> Option<Row> {
        while !self.rest.is_empty() {
            let line = self.line;
            let (fields, after) = match take_row(self.rest, ',') {
                Ok((fields, after)) => (Ok(fields), after),
                // After a parse error, resume at the next line.
                Err(error) => (
                    Err(error),
                    self.rest.split_once('\n').map_or("", |(_, after)| after),
                ),
            };
            let taken = &self.rest[..self.rest.len() - after.len()];
            self.line += taken.matches('\n').count();
            self.rest = after;
            let is_header = line == 1 && fields.as_ref().is_ok_and(|fields| is_header_row(fields));
            if !taken.trim().is_empty() && !is_header {
                return Some(Row { line, fields });
            }
        }
        None
    }
}

/// Splits a file into chunks at row boundaries, so that an import can be sent in parts and report
/// its progress.
pub struct ListParts<'t>(Rows<'t>);

impl<'t> ListParts<'t> {
    /// Starts at the first line of `csv`.
    pub fn new(csv: &'t str) -> ListParts<'t> {
        ListParts(Rows::new(csv, 1))
    }

    /// Returns the starting line and the text of the next chunk, which has at most `bytes` bytes. A
    /// longer row forms a chunk of its own.
    pub fn take(&mut self, bytes: usize) -> Option<(usize, &'t str)> {
        let Rows { rest, line } = self.0;
        let mut taken = 0;
        loop {
            let before = self.0;
            self.0.next();
            let longer = rest.len() - self.0.rest.len();
            if longer == taken {
                break;
            }
            if longer > bytes && taken > 0 {
                self.0 = before;
                break;
            }
            taken = longer;
        }
        (taken > 0).then(|| (line, &rest[..taken]))
    }
}

fn is_header_row(fields: &[String]) -> bool {
    let names: Vec<&str> = fields.iter().map(|field| field.trim()).collect();
    matches!(
        names.as_slice(),
        ["jid", "password"] | ["user", "domain", "password"]
    )
}

/// The value of a field, and whether it was quoted.
pub(crate) struct Cell {
    pub text: String,
    pub is_quoted: bool,
}

/// Returns the fields of the first row, and the text after its line break.
pub(crate) fn take_row(text: &str, separator: char) -> Result<(Vec<String>, &str), RowError> {
    let (cells, after) = take_cells(text, separator)?;
    Ok((cells.into_iter().map(|cell| cell.text).collect(), after))
}

pub(crate) fn take_cells(text: &str, separator: char) -> Result<(Vec<Cell>, &str), RowError> {
    let mut fields = Vec::new();
    let mut rest = text;
    loop {
        let (field, after) = take_field(rest, separator)?;
        fields.push(field);
        let line_end = after
            .strip_prefix("\r\n")
            .or_else(|| after.strip_prefix('\n'));
        match (after.strip_prefix(separator), line_end) {
            (Some(after), _) => rest = after,
            (None, Some(after)) => return Ok((fields, after)),
            (None, None) if after.is_empty() => return Ok((fields, after)),
            (None, None) => return Err(RowError::Quotes),
        }
    }
}

/// Returns the first field, and the remaining text starting at its separator or line break.
fn take_field(text: &str, separator: char) -> Result<(Cell, &str), RowError> {
    // Handwritten files often have spaces around a quoted field.
    let is_padding = |char: char| char.is_whitespace() && ![separator, '\r', '\n'].contains(&char);
    let Some(mut quoted) = text.trim_start_matches(is_padding).strip_prefix('"') else {
        let end = text.find([separator, '\n']).unwrap_or(text.len());
        let end = if text[..end].ends_with('\r') {
            end - 1
        } else {
            end
        };
        return Ok((
            Cell {
                text: text[..end].to_owned(),
                is_quoted: false,
            },
            &text[end..],
        ));
    };
    let mut field = String::new();
    loop {
        let (part, after) = quoted.split_once('"').ok_or(RowError::Quotes)?;
        field.push_str(part);
        match after.strip_prefix('"') {
            Some(more) => {
                field.push('"');
                quoted = more;
            }
            None => {
                return Ok((
                    Cell {
                        text: field,
                        is_quoted: true,
                    },
                    after.trim_start_matches(is_padding),
                ));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(text: &str) -> Vec<(usize, Result<Vec<String>, RowError>)> {
        Rows::new(text, 1)
            .map(|row| (row.line, row.fields))
            .collect()
    }

    fn fields<const N: usize>(fields: [&str; N]) -> Result<Vec<String>, RowError> {
        Ok(fields.map(str::to_owned).to_vec())
    }

    #[test]
    fn parses_two_and_three_field_rows() {
        let text = "romeo@localhost,wherefore\r\njuliet,localhost,art thou";
        let expected = vec![
            (1, fields(["romeo@localhost", "wherefore"])),
            (2, fields(["juliet", "localhost", "art thou"])),
        ];
        assert_eq!(rows(text), expected);
    }

    #[test]
    fn header_and_empty_lines_are_skipped() {
        assert_eq!(
            rows("\u{feff}user,domain,password\n\n  \na@b,c\n"),
            [(4, fields(["a@b", "c"]))]
        );
        assert_eq!(rows("a@b,c\njid,password\n").len(), 2);
        assert_eq!(rows(""), []);
    }

    #[test]
    fn quoted_fields_may_contain_commas_line_breaks_and_quotes() {
        let text = "a@b,\"1,\"\"2\"\"\n3\"\nc@d,e\"f";
        assert_eq!(
            rows(text),
            [
                (1, fields(["a@b", "1,\"2\"\n3"])),
                (3, fields(["c@d", "e\"f"]))
            ]
        );
    }

    #[test]
    fn quoting_error_affects_only_its_line() {
        let text = "a@b,\"open\nc@d,e\nf@g,\"h\"i\nj@k,l";
        let expected = vec![
            (1, Err(RowError::Quotes)),
            (2, fields(["c@d", "e"])),
            (3, Err(RowError::Quotes)),
            (4, fields(["j@k", "l"])),
        ];
        assert_eq!(rows(text), expected);
    }

    fn parts(text: &str, bytes: usize) -> Vec<(usize, &str)> {
        let mut left = ListParts::new(text);
        std::iter::from_fn(|| left.take(bytes)).collect()
    }

    #[test]
    fn chunks_end_at_row_boundaries() {
        let text = "jid,password\na@b,\"1\n2\"\nc@d,e\"f\ng@h,\"open\ni@j,k";
        let expected = [
            (1, "jid,password\na@b,\"1\n2\"\nc@d,e\"f\n"),
            (5, "g@h,\"open\ni@j,k"),
        ];
        assert_eq!(parts(text, 32), expected);
        for bytes in 1..text.len() + 1 {
            let cut = parts(text, bytes);
            assert_eq!(cut.iter().map(|(_, part)| *part).collect::<String>(), text);
            let lines = cut
                .iter()
                .flat_map(|(line, part)| Rows::new(part, *line).map(|row| row.line));
            assert_eq!(lines.collect::<Vec<_>>(), [2, 4, 5, 6]);
        }
    }
}
