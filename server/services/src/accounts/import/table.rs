//! Normalizes account lists written by hand, on Windows or by spreadsheets into the CSV format of
//! the import. Every row keeps its line number, so that error messages refer to the original file.

use meerkat_base::text_encoding;

use super::credentials;
use super::rows::{Cell, take_cells, take_row};

/// The number of rows searched for the header, which may follow a title.
const TITLE_ROWS: usize = 10;
const SEPARATORS: [char; 3] = [',', ';', '\t'];

/// The reason why a whole file was rejected. The error never contains a cell, which might be a
/// password.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum TableError {
    /// This line has an unknown encoding.
    #[error("line {0} is not UTF-8; nothing was imported")]
    Encoding(usize),
    /// The first row, on this line, is neither an account nor a header.
    #[error(
        "line {0} is neither an account nor a recognized header; nothing was imported: a row is \
         jid,password or user,domain,password, or a header row can specify another order"
    )]
    Columns(usize),
    /// A column marks the account on this line as one that must not log in.
    #[error("line {0} is marked as disabled or banned; nothing was imported: remove such rows")]
    Disabled(usize),
}

/// A normalized account list in RFC 4180 format.
#[derive(Debug, PartialEq, Eq)]
pub struct AccountList {
    /// The rows, each `jid,password` or `user,domain,password`.
    pub csv: String,
    /// True if each row is `user,domain,password,keys` instead (see `ListPart::has_keys`).
    pub has_keys: bool,
    /// The lines left out of `csv` because white space around the password may or may not belong to
    /// it.
    pub ambiguous_lines: Vec<usize>,
}

/// Detects the encoding, separator and columns of a file, and normalizes it.
pub fn normalize_account_list(bytes: &[u8]) -> Result<AccountList, TableError> {
    let text = text_encoding::decode(bytes).map_err(TableError::Encoding)?;
    // Classic Mac OS ends lines with CR only.
    let text = if text.contains('\n') {
        text
    } else {
        text.replace('\r', "\n")
    };
    // Files concatenated with `cat` each have their own byte order mark.
    let text = text.replace("\n\u{feff}", "\n");
    let (declared_separator, text) = match text.strip_prefix("sep=") {
        // Spreadsheets use this line to declare the separator.
        Some(rest) => (
            rest.chars().next(),
            format!("\n{}", rest.split_once('\n').map_or("", |(_, rest)| rest)),
        ),
        None => (None, text),
    };
    let columns = Columns::of(&text, declared_separator)?;
    let mut cleaned = String::with_capacity(text.len());
    let mut rest = text.as_str();
    let mut number = 0;
    let mut line = 1;
    let mut ambiguous_lines = Vec::new();
    let mut header = Vec::new();
    while !rest.is_empty() {
        let (row, after) = match take_cells(rest, columns.separator) {
            Ok((cells, after)) if number < columns.header_rows => {
                header = cells;
                (None, after)
            }
            Ok((cells, _)) if header.iter().zip(&cells).any(marks_as_disabled) => {
                return Err(TableError::Disabled(line));
            }
            Ok((cells, after)) => {
                let fields = columns.without_padding(cells);
                ambiguous_lines.extend(fields.is_none().then_some(line));
                (fields.and_then(|fields| columns.row(fields)), after)
            }
            // Emit an invalid row, so that the import rejects this line, and resume at the next
            // line.
            Err(_) => (
                Some("\"\"?".to_owned()),
                rest.split_once('\n').map_or("", |(_, after)| after),
            ),
        };
        let row = row.unwrap_or_default();
        let lines = rest[..rest.len() - after.len()].matches('\n').count();
        cleaned.push_str(&row);
        (row.matches('\n').count()..lines).for_each(|_| cleaned.push('\n'));
        rest = after;
        number += 1;
        line += lines;
    }
    Ok(AccountList {
        csv: cleaned,
        has_keys: matches!(columns.order, Order::Keys(_)),
        ambiguous_lines,
    })
}

/// Returns whether a cell, in the column with this heading, denies its account the login.
fn marks_as_disabled((heading, cell): (&Cell, &Cell)) -> bool {
    const DENIED: [&str; 6] = [
        "disabled",
        "banned",
        "locked",
        "suspended",
        "blocked",
        "inactive",
    ];
    let [heading, value] = [heading, cell].map(|it| it.text.trim().to_lowercase());
    let is_false = matches!(value.as_str(), "0" | "false" | "f" | "no" | "n");
    match heading.trim_start_matches("is_") {
        "enabled" | "active" => is_false,
        "status" | "state" => DENIED.contains(&value.as_str()),
        name => DENIED.contains(&name) && !is_false && !matches!(&*value, "" | "null" | "\\n"),
    }
}

/// The separator and column layout of a file.
struct Columns {
    separator: char,
    /// The number of title and header rows before the first account.
    header_rows: usize,
    order: Order,
}

/// The order of the columns.
#[derive(Debug, PartialEq, Eq)]
enum Order {
    Usual,
    /// The indices of the JID and password columns, or of the user, domain and password columns.
    Other(Vec<usize>),
    Keys(KeyColumns),
}

/// The columns of a list with existing SCRAM credentials, identified by the names that the
/// exporting servers use.
#[derive(Debug, PartialEq, Eq)]
struct KeyColumns {
    user: usize,
    domain: Option<usize>,
    password: Option<usize>,
    keys: Keys,
}

#[derive(Debug, PartialEq, Eq)]
enum Keys {
    One(usize),
    /// StoredKey, ServerKey, salt and iteration count.
    Four([usize; 4]),
}

impl Columns {
    fn of(text: &str, declared_separator: Option<char>) -> Result<Columns, TableError> {
        let separators = declared_separator.map_or(SEPARATORS.to_vec(), |declared_separator| {
            vec![declared_separator]
        });
        for separator in &separators {
            for (number, (_, fields)) in rows(text, *separator).enumerate().take(TITLE_ROWS) {
                if let Some(order) = Order::of(fields.clone()) {
                    return Ok(Columns {
                        separator: *separator,
                        header_rows: number + 1,
                        order,
                    });
                }
                // A title has a single cell. No header can follow a row with more.
                if fields
                    .iter()
                    .filter(|field| !field.trim().is_empty())
                    .count()
                    > 1
                {
                    break;
                }
            }
        }
        let first = |separator| {
            let mut rows = rows(text, separator);
            rows.find(|(_, fields)| fields.iter().any(|field| !field.trim().is_empty()))
        };
        let is_account = |separator: &char| {
            first(*separator).is_none_or(|(_, fields)| match accounts_fields(fields).as_slice() {
                [jid, _] => jid.contains('@'),
                fields => fields.len() == 3,
            })
        };
        if let Some(separator) = separators
            .iter()
            .copied()
            .find(|separator| is_account(separator))
        {
            return Ok(Columns {
                separator,
                header_rows: 0,
                order: Order::Usual,
            });
        }
        match separators
            .iter()
            .filter_map(|separator| first(*separator))
            .max_by_key(|(_, fields)| fields.len())
        {
            // Rows with a single field are rejected individually, with their line numbers.
            Some((line, fields)) if fields.len() > 1 => Err(TableError::Columns(line)),
            _ => Ok(Columns {
                separator: separators[0],
                header_rows: 0,
                order: Order::Usual,
            }),
        }
    }

    /// Removes the white space before an unquoted password if the row has the same after its other
    /// separators, as in `anna, localhost, secret`. Returns `None` if the password has any other
    /// surrounding white space.
    fn without_padding(&self, cells: Vec<Cell>) -> Option<Vec<String>> {
        let mut fields: Vec<String> = cells.iter().map(|cell| cell.text.clone()).collect();
        let Some(column) = self.password_column(&fields) else {
            return Some(fields);
        };
        let Some(Cell {
            text,
            is_quoted: false,
        }) = cells.get(column)
        else {
            return Some(fields);
        };
        let padding = |text: &str| text.len() - text.trim_start().len();
        let is_padded_alike = cells.iter().enumerate().skip(1).any(|(at, other)| {
            at != column && !other.text.trim().is_empty() && padding(&other.text) == padding(text)
        });
        let password = text.trim();
        let unpadded = if is_padded_alike {
            text.trim_start()
        } else {
            text.as_str()
        };
        if !password.is_empty() && password != unpadded {
            return None;
        }
        password.clone_into(&mut fields[column]);
        Some(fields)
    }

    /// Returns the index of the password. Returns `None` if there is none, or if the row has the
    /// wrong number of fields, for which the import rejects it.
    fn password_column(&self, fields: &[String]) -> Option<usize> {
        match &self.order {
            Order::Usual => Some(accounts_fields(fields.to_vec()).len() - 1)
                .filter(|last| matches!(last, 1 | 2)),
            Order::Other(order) => order.last().copied(),
            Order::Keys(columns) => columns.password,
        }
    }

    /// Formats a row as normalized CSV. Returns `None` if it is empty.
    fn row(&self, fields: Vec<String>) -> Option<String> {
        if fields.iter().all(|field| field.trim().is_empty()) {
            return None;
        }
        let fields = match &self.order {
            Order::Usual => accounts_fields(fields),
            Order::Other(order) => order
                .iter()
                .map(|at| fields.get(*at).cloned().unwrap_or_default())
                .collect(),
            Order::Keys(columns) => columns.fields(&fields),
        };
        let quoted: Vec<String> = fields.iter().map(|field| quoted(field)).collect();
        Some(quoted.join(","))
    }
}

/// Returns the rows, each with the line on which it starts.
fn rows(text: &str, separator: char) -> impl Iterator<Item = (usize, Vec<String>)> {
    let mut rest = text;
    let mut line = 1;
    std::iter::from_fn(move || {
        let (fields, after) = take_row(rest, separator)
            .ok()
            .filter(|_| !rest.is_empty())?;
        let first_line = line;
        line += rest[..rest.len() - after.len()].matches('\n').count();
        rest = after;
        Some((first_line, fields))
    })
}

impl Order {
    /// Parses a header row. Returns `None` if it does not name the required columns.
    fn of(fields: Vec<String>) -> Option<Order> {
        let names: Vec<String> = fields
            .iter()
            .map(|field| field.trim().to_lowercase())
            .collect();
        let find = |name: &str| names.iter().position(|known| known == name);
        if let Some(columns) = KeyColumns::of(&names) {
            return Some(Order::Keys(columns));
        }
        let password = find("password")?;
        let order = match (
            find("jid"),
            find("user").or_else(|| find("username")),
            find("domain"),
        ) {
            (Some(jid), ..) => vec![jid, password],
            (None, Some(user), Some(domain)) => vec![user, domain, password],
            (None, Some(user), None) => vec![user, password],
            (None, None, _) => return None,
        };
        let is_usual = order.iter().copied().eq(0..accounts_fields(fields).len());
        Some(if is_usual {
            Order::Usual
        } else {
            Order::Other(order)
        })
    }
}

impl KeyColumns {
    fn of(names: &[String]) -> Option<KeyColumns> {
        let find = |known: &[&str]| names.iter().position(|name| known.contains(&name.as_str()));
        let one = find(&["keys", "pass_details"]);
        let four = || {
            Some([
                find(&["server_key", "serverkey"])?,
                find(&["salt"])?,
                find(&["iteration_count", "iterationcount"])?,
            ])
        };
        let password = find(&["password"]);
        let keys = match one {
            Some(keys) => Keys::One(keys),
            None => {
                let [server_key, salt, rounds] = four()?;
                // ejabberd stores the StoredKey in the password column.
                Keys::Four([
                    find(&["stored_key"]).or(password)?,
                    server_key,
                    salt,
                    rounds,
                ])
            }
        };
        let jid = find(&["jid"]);
        let user = find(&["user", "username"]);
        let domain = find(&["domain", "server", "server_host"]).filter(|_| jid.is_none());
        Some(KeyColumns {
            user: jid.or(user)?,
            domain,
            password,
            keys,
        })
    }

    /// Returns the fields user, domain, password and keys.
    fn fields(&self, fields: &[String]) -> Vec<String> {
        let cell = |at: usize| fields.get(at).map(String::as_str).unwrap_or_default();
        let of = |at: Option<usize>| at.map(cell).unwrap_or_default().to_owned();
        let (password, keys) = match &self.keys {
            Keys::One(at) => (of(self.password), cell(*at).to_owned()),
            // An account with a plaintext password has no ServerKey.
            Keys::Four([_, server_key, ..]) if cell(*server_key).trim().is_empty() => {
                (of(self.password), String::new())
            }
            Keys::Four(columns) => (
                String::new(),
                credentials::join_columns(columns.map(|at| cell(at).trim())),
            ),
        };
        vec![of(Some(self.user)), of(self.domain), password, keys]
    }
}

/// Removes the empty trailing columns that spreadsheets often save. An empty password is kept, so
/// that the import rejects it.
fn accounts_fields(mut fields: Vec<String>) -> Vec<String> {
    let min = if fields.first().is_some_and(|first| first.contains('@')) {
        2
    } else {
        3
    };
    while fields.len() > min && fields.last().is_some_and(|last| last.trim().is_empty()) {
        fields.pop();
    }
    fields
}

fn quoted(field: &str) -> String {
    if field.contains(['"', ',', '\n', '\r']) {
        format!("\"{}\"", field.replace('"', "\"\""))
    } else {
        field.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    const CLEAN: &str = "romeo,localhost,art thou\njuliet,localhost,\"a,b;c\"\n";

    fn clean(text: &str) -> String {
        let AccountList { csv, has_keys, .. } = normalize_account_list(text.as_bytes()).unwrap();
        assert!(!has_keys, "{text:?}");
        csv.trim_start_matches('\n').to_owned()
    }

    #[test]
    fn an_account_that_is_marked_as_disabled_rejects_the_file() {
        for (column, open, closed) in [
            ("Disabled", "", "1"),
            ("is_active", "true", "FALSE"),
            ("status", "vip", "banned"),
        ] {
            let text = format!("jid,password,{column}\na@b,c,{open}\n");
            assert_eq!(clean(&text), "a@b,c\n");
            let text = format!("{text}d@b,e,{closed}\n");
            assert_eq!(
                normalize_account_list(text.as_bytes()),
                Err(TableError::Disabled(3))
            );
        }
    }

    #[test]
    fn normalized_input_is_unchanged() {
        assert_eq!(clean(CLEAN), CLEAN);
        let by_address = "romeo@localhost,\"1,\"\"2\"\"\"\njuliet@localhost,x;y\n";
        assert_eq!(clean(by_address), by_address);
    }

    #[test]
    fn all_file_variants_yield_the_same_accounts() {
        let with = |separator: &str| {
            format!(
                "romeo{separator}localhost{separator}art thou\njuliet{separator}localhost{separator}\"a,b;c\"\n"
            )
        };
        for (description, text) in [
            ("semicolons", with(";")),
            ("tabs", with("\t")),
            ("declared separator", format!("sep=;\n{}", with(";"))),
            ("names", format!("User;Domain;Password\n{}", with(";"))),
            ("a title", format!("Our accounts;;\n;;\nUSER;DOMAIN;PASSWORD\n{}", with(";"))),
            ("rows of separators", format!(",,\n{CLEAN}").replace("thou\n", "thou\n,,\n")),
            ("a last column", CLEAN.replace('\n', ",\n")),
            (
                "another order",
                "password,domain,user\nart thou,localhost,romeo\n\"a,b;c\",localhost,juliet\n".to_owned(),
            ),
            (
                "more columns",
                "id,user,domain,password,seen\n1,romeo,localhost,art thou,x\n2,juliet,localhost,\"a,b;c\",\n"
                    .to_owned(),
            ),
            ("joined files", CLEAN.replace("juliet", "\u{feff}juliet")),
            ("old lines", CLEAN.replace('\n', "\r")),
            ("Windows lines", CLEAN.replace('\n', "\r\n")),
        ] {
            let rows: Vec<String> =
                clean(&text).lines().filter(|line| !line.is_empty()).map(str::to_owned).collect();
            assert_eq!(rows, CLEAN.lines().collect::<Vec<_>>(), "{description}");
            let marked = format!("\u{feff}{text}");
            let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
            for bytes in [marked.into_bytes(), little, big] {
                assert_eq!(normalize_account_list(&bytes).unwrap(), normalize_account_list(text.as_bytes()).unwrap(), "{description}");
            }
        }
    }

    /// Includes the headers and rows of other servers' database tables.
    #[test]
    fn credential_columns_are_found_by_name() {
        let one = "SCRAM-SHA-1$4096:c2FsdA==$c3RvcmVk:c2VydmVy";
        let stored = "QUFBQUFBQUFBQUFBQUFBQUFBQUE=";
        let joined = format!("SCRAM-SHA-1$4096:c2FsdA==${stored}:QkI=");
        let mongoose = "==SCRAM==,a,b,c,4096";
        let ejabberd = "username,server_host,type,password,serverkey,salt,iterationcount";
        let prosody = "user,domain,stored_key,server_key,salt,iteration_count";
        for (names, row, expected) in [
            (
                "User,Domain,Password,Keys",
                format!("romeo,localhost,,{one}"),
                format!(",localhost,,{one}"),
            ),
            (
                "KEYS;user;DOMAIN",
                format!("{one};romeo;localhost"),
                format!(",localhost,,{one}"),
            ),
            (
                "Ours\t\t\njid\tkeys\tpassword",
                "romeo@localhost\t\tx".to_owned(),
                "@localhost,,x,".to_owned(),
            ),
            (
                "jid,,keys,",
                format!("romeo@localhost,,{one},"),
                format!("@localhost,,,{one}"),
            ),
            (
                "username,server,password,pass_details,created_at",
                format!("romeo,localhost,,\"{mongoose}\",2026"),
                format!(",localhost,,\"{mongoose}\""),
            ),
            (
                ejabberd,
                format!("romeo,localhost,2,{stored},QkI=,c2FsdA==,4096"),
                format!(",localhost,,{joined}"),
            ),
            (
                ejabberd,
                "romeo,localhost,1,art thou,,,0".to_owned(),
                ",localhost,art thou,".to_owned(),
            ),
            (
                prosody,
                format!("romeo,localhost,{},4242,salt,4096", "41".repeat(20)),
                format!(",localhost,,{joined}"),
            ),
        ] {
            let text = format!("{names}\n{row}\n");
            let expected = format!("romeo{expected}");
            let marked = format!("\u{feff}{text}");
            let wide: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            for bytes in [text.into_bytes(), marked.into_bytes(), wide] {
                let table = normalize_account_list(&bytes).unwrap();
                assert!(table.has_keys, "{names}");
                let rows: Vec<&str> = table.csv.lines().filter(|line| !line.is_empty()).collect();
                assert_eq!(rows, [expected.as_str()], "{names}");
            }
        }
    }

    #[test]
    fn lines_keep_their_numbers() {
        let text = "user;domain;password\n\nromeo;localhost;\"1\n2\"\nbad;\"row\nlast;localhost;x";
        assert_eq!(
            clean(text),
            "romeo,localhost,\"1\n2\"\n\"\"?\nlast,localhost,x"
        );
        assert_eq!(
            normalize_account_list(text.as_bytes())
                .unwrap()
                .csv
                .lines()
                .nth(2),
            Some("romeo,localhost,\"1")
        );
    }

    #[test]
    fn unrecognized_file_is_rejected_without_echoing_cells() {
        assert_eq!(
            normalize_account_list(b"a@b,x\nc@d,\xe9"),
            Err(TableError::Encoding(2))
        );
        for text in [
            "hunter2,romeo@localhost\n",
            "Kennwort;Name\n",
            "\nhunter2;romeo@localhost",
        ] {
            let error = normalize_account_list(text.as_bytes()).unwrap_err();
            assert_matches!(error, TableError::Columns(1 | 2));
            assert!(!error.to_string().contains("hunter2"));
        }
    }

    #[test]
    fn empty_password_is_kept_for_later_rejection() {
        assert_eq!(clean("peter,localhost,\n"), "peter,localhost,\n");
        assert_eq!(clean("peter@localhost,\n"), "peter@localhost,\n");
    }
}
