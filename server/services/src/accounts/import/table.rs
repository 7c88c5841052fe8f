//! Reads an account list as people and spreadsheets write it: finds its separator and columns, and
//! divides its accounts into the batches of the control protocol.

use std::collections::VecDeque;

use meerkat_base::text_encoding;

use super::rows::{Cell, Row, line_breaks, quoted, rows};
use super::{RejectedRow, RowError, credentials};

/// The number of rows searched for the header, which may follow a title.
const TITLE_ROWS: usize = 10;
const SEPARATORS: &[u8] = b",;\t";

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

/// The accounts of a file.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct AccountList {
    /// The rows that are not in a batch yet, each with its line in the file.
    rows: VecDeque<(usize, String)>,
    /// True if each row of a batch is `user,domain,password,keys`.
    pub has_keys: bool,
    /// The rows that are malformed or ambiguous.
    pub refused: Vec<RejectedRow>,
}

impl AccountList {
    /// Reads a file for a server that has these domains.
    pub fn read(bytes: &[u8], domains: &[String]) -> Result<AccountList, TableError> {
        let text = text_encoding::decode(bytes).map_err(TableError::Encoding)?;
        let layout = Layout::of(&text, domains)?;
        let mut list = AccountList {
            has_keys: (layout.header.as_ref()).is_some_and(|it| it.keys.is_some()),
            ..AccountList::default()
        };
        let rows = rows(&text, layout.separator, 1);
        for Row { line, cells } in rows.skip_while(|row| row.line < layout.first_line) {
            if let (Some(header), Ok(cells)) = (&layout.header, &cells) {
                // Files joined with `cat` each have the header.
                if names(cells) == header.names {
                    continue;
                }
                if header.names.iter().zip(cells).any(marks_as_disabled) {
                    return Err(TableError::Disabled(line));
                }
            }
            let fields = cells.and_then(|cells| match &layout.header {
                Some(header) if !header.is_usual() => header.fields(&cells, domains),
                _ => usual_fields(&cells),
            });
            match fields.map(|fields| Vec::from_iter(fields.iter().map(|it| quoted(it)))) {
                Ok(fields) => list.rows.push_back((line, fields.join(",") + "\n")),
                Err(reason) => list.refused.push(RejectedRow { line, reason }),
            }
        }
        Ok(list)
    }

    /// Returns the number of accounts that are not in a batch yet.
    pub fn remaining(&self) -> usize {
        self.rows.len()
    }

    /// Returns the first line and the text of the next batch, which has one row or at most `bytes`
    /// bytes. Empty lines keep each row on its line of the file.
    pub fn take_batch(&mut self, bytes: usize) -> Option<(usize, String)> {
        let (first_line, mut csv) = self.rows.pop_front()?;
        let mut next_line = first_line + line_breaks(&csv);
        while let Some((line, row)) = self
            .rows
            .pop_front_if(|(line, row)| csv.len() + (*line - next_line) + row.len() <= bytes)
        {
            csv.extend(std::iter::repeat_n('\n', line - next_line));
            csv.push_str(&row);
            next_line = line + line_breaks(&row);
        }
        Some((first_line, csv))
    }
}

struct Layout {
    separator: u8,
    /// The lines before this one are not accounts.
    first_line: usize,
    header: Option<Header>,
}

impl Layout {
    fn of(text: &str, domains: &[String]) -> Result<Layout, TableError> {
        // Excel declares the separator in a line of its own.
        let (separators, first_line) = match text.as_bytes() {
            [b's', b'e', b'p', b'=', separator, ..] => (std::slice::from_ref(separator), 2),
            _ => (SEPARATORS, 1),
        };
        // A title has one cell, so the first row with several is the header or an account.
        let first_row = |&separator: &u8| {
            let mut rows = rows(text, separator, 1).take(TITLE_ROWS);
            rows.find_map(|Row { line, cells }| {
                let cells = cells.ok()?;
                let filled = cells.iter().filter(|cell| !cell.is_blank()).count();
                (filled > 1).then_some((separator, line, cells))
            })
        };
        // The other separators can occur in a password, which comes after the real one.
        let mut candidates = Vec::from_iter(separators.iter().filter_map(first_row));
        candidates.sort_by_key(|(_, line, cells)| (*line, cells[0].text.len()));
        let layout = |separator, first_line, header| Layout {
            separator,
            first_line,
            header,
        };
        for (separator, line, cells) in &candidates {
            if let Some(header) = Header::of(cells, domains) {
                return Ok(layout(*separator, line + 1, Some(header)));
            }
        }
        for (separator, _, cells) in &candidates {
            if let (2, true) | (3, _) = (usual_width(cells), cells[0].text.contains('@')) {
                return Ok(layout(*separator, first_line, None));
            }
        }
        match candidates.first() {
            Some((_, line, _)) => Err(TableError::Columns(*line)),
            None => Ok(layout(separators[0], first_line, None)),
        }
    }
}

/// The indices of the columns. The names include those of other servers' tables.
struct Header {
    names: Vec<String>,
    /// The number of columns, including those without a name at the end.
    columns: usize,
    user: usize,
    domain: Option<usize>,
    password: Option<usize>,
    keys: Option<Keys>,
}

/// The columns of existing SCRAM credentials.
#[derive(Clone, Copy)]
enum Keys {
    One(usize),
    /// StoredKey, ServerKey, salt and iteration count.
    Four([usize; 4]),
}

impl Header {
    /// Returns `None` if the row does not name the required columns.
    fn of(cells: &[Cell], domains: &[String]) -> Option<Header> {
        let names = names(cells);
        // `user,localhost,password` is an account.
        if let [_, second, _] = &names[..]
            && (second == "localhost" || second.contains('.') || domains.contains(second))
        {
            return None;
        }
        let position = |known: &&str| names.iter().position(|name| name == known);
        let find = |known: &[&str]| known.iter().find_map(position);
        let (jid, password) = (find(&["jid"]), find(&["password"]));
        let four = || {
            Some(Keys::Four([
                // ejabberd stores the StoredKey in the password column.
                find(&["stored_key", "password"])?,
                find(&["server_key", "serverkey"])?,
                find(&["salt"])?,
                find(&["iteration_count", "iterationcount"])?,
            ]))
        };
        let keys = find(&["keys", "pass_details"]).map(Keys::One).or_else(four);
        let user = jid.or(find(&["user", "username"]))?;
        let domain = find(&["domain", "host", "server", "server_host"]).filter(|_| jid.is_none());
        // A cell after the last name would otherwise hide the rest of a password.
        let is_password_last = password == Some(names.len() - 1);
        let columns = if is_password_last {
            names.len()
        } else {
            cells.len()
        };
        (password.is_some() || keys.is_some()).then_some(Header {
            names,
            columns,
            user,
            domain,
            password,
            keys,
        })
    }

    /// Returns true if the columns are those of a file without a header, whose rows may have either
    /// form.
    fn is_usual(&self) -> bool {
        let order = (self.names.len(), self.user, self.domain, self.password);
        self.names == ["jid", "password"] || order == (3, 0, Some(1), Some(2))
    }

    /// Returns the fields of a row in the order of a batch.
    fn fields(&self, cells: &[Cell], domains: &[String]) -> Result<Vec<String>, RowError> {
        if width(cells) > self.columns {
            return Err(RowError::ExtraFields);
        }
        let cell = |at: usize| cells.get(at).map_or("", |cell| cell.text.trim());
        let user = cell(self.user);
        let domain = match (self.domain, domains) {
            (Some(at), _) => Some(cell(at)),
            _ if user.contains('@') || self.names[self.user] == "jid" => None,
            (None, [only]) if !self.names.iter().any(|it| may_name_domains(it)) => {
                Some(only.as_str())
            }
            _ => return Err(RowError::NoDomain),
        };
        let mut password = match self.password {
            Some(at) => password(cells, at)?,
            None => "",
        };
        let keys = self.keys.map(|keys| match keys {
            Keys::One(at) => cell(at).to_owned(),
            // An account with a plaintext password has no ServerKey.
            Keys::Four([_, server_key, ..]) if cell(server_key).is_empty() => String::new(),
            Keys::Four(columns) => {
                password = "";
                credentials::join_columns(columns.map(cell))
            }
        });
        let domain = domain.or(keys.as_ref().map(|_| ""));
        let fields = [Some(user), domain, Some(password), keys.as_deref()];
        Ok(fields.into_iter().flatten().map(str::to_owned).collect())
    }
}

/// Returns the cells of a row as the names of columns.
fn names(cells: &[Cell]) -> Vec<String> {
    let cells = cells[..width(cells)].iter();
    cells.map(|cell| cell.text.trim().to_lowercase()).collect()
}

fn may_name_domains(column: &str) -> bool {
    let words = ["domain", "host", "server", "realm", "tenant"];
    words.iter().any(|word| column.contains(word)) && !column.ends_with("key")
}

/// Returns the fields of a row that is `jid,password` or `user,domain,password`.
fn usual_fields(cells: &[Cell]) -> Result<Vec<String>, RowError> {
    let count = usual_width(cells);
    if !matches!(count, 2 | 3) {
        return Err(RowError::Fields(count));
    }
    let names = cells[..count - 1].iter().map(|cell| cell.text.trim());
    let fields = names.chain([password(cells, count - 1)?]);
    Ok(fields.map(str::to_owned).collect())
}

/// Like [`width`], but an empty password counts, so that the error names it.
fn usual_width(cells: &[Cell]) -> usize {
    let least = if cells[0].text.contains('@') { 2 } else { 3 };
    width(cells).max(least).min(cells.len())
}

/// Returns the number of cells, without the empty ones that spreadsheets append.
fn width(cells: &[Cell]) -> usize {
    let last = cells.iter().rposition(|cell| !cell.is_blank());
    last.map_or(0, |last| last + 1)
}

/// Returns the password in a column. White space around an unquoted one is an error, unless the row
/// has the same after another separator, as in `anna, localhost, secret`.
fn password(cells: &[Cell], column: usize) -> Result<&str, RowError> {
    let padding = |cell: &Cell| cell.text.len() - cell.text.trim_start().len();
    let cell = match cells.get(column) {
        Some(cell) if cell.is_quoted => return Ok(cell.text.as_str()),
        Some(cell) if !cell.is_blank() => cell,
        _ => return Ok(""),
    };
    let is_padded_alike = (cells.iter().enumerate().skip(1))
        .any(|(at, other)| at != column && !other.is_blank() && padding(other) == padding(cell));
    let password = &cell.text[if is_padded_alike { padding(cell) } else { 0 }..];
    (password == password.trim())
        .then_some(password)
        .ok_or(RowError::WhiteSpace)
}

/// Returns whether a cell, in the column with this name, denies its account the login.
fn marks_as_disabled((name, cell): (&String, &Cell)) -> bool {
    const DENIED: [&str; 6] = [
        "disabled",
        "banned",
        "locked",
        "suspended",
        "blocked",
        "inactive",
    ];
    let value = cell.text.trim().to_lowercase();
    let is_false = matches!(value.as_str(), "0" | "false" | "f" | "no" | "n");
    match name.trim_start_matches("is_") {
        "enabled" | "active" => is_false,
        "status" | "state" => DENIED.contains(&value.as_str()),
        name => DENIED.contains(&name) && !is_false && !matches!(&*value, "" | "null" | "\\n"),
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    const CLEAN: &str = "romeo,localhost,art thou\njuliet,localhost,\"a,b;c\"\n";

    fn read(text: &str) -> Result<AccountList, TableError> {
        AccountList::read(text.as_bytes(), &["localhost".to_owned()])
    }

    /// Returns each row of the batches, as the server reads it, with its line.
    fn sent(mut list: AccountList, bytes: usize) -> Vec<(usize, String)> {
        let mut sent = Vec::new();
        while let Some((first_line, csv)) = list.take_batch(bytes) {
            let before = sent.len();
            sent.extend(rows(&csv, b',', first_line).map(|row| {
                let cells = row.cells.unwrap().into_iter();
                (row.line, Vec::from_iter(cells.map(|it| it.text)).join("|"))
            }));
            assert!(csv.len() <= bytes || sent.len() == before + 1);
        }
        sent
    }

    fn accounts(text: &str) -> Vec<String> {
        let list = read(text).unwrap();
        assert!(list.refused.is_empty(), "{text:?}: {:?}", list.refused);
        sent(list, 1024).into_iter().map(|row| row.1).collect()
    }

    #[test]
    fn an_account_that_is_marked_as_disabled_rejects_the_file() {
        for (column, open, closed) in [
            ("Disabled", "", "1"),
            ("is_active", "true", "FALSE"),
            ("status", "vip", "banned"),
        ] {
            let text = format!("jid,password,{column}\na@b,c,{open}\n");
            assert_eq!(accounts(&text), ["a@b|c"]);
            let text = format!("{text}d@b,e,{closed}\n");
            assert_eq!(read(&text), Err(TableError::Disabled(3)));
        }
    }

    #[test]
    fn all_file_variants_yield_the_same_accounts() {
        let with =
            |s: &str| format!("romeo{s}localhost{s}art thou\njuliet{s}localhost{s}\"a,b;c\"\n");
        for text in [
            CLEAN.to_owned(),
            with(";"),
            with("\t"),
            with(", "),
            format!("sep=|\n{}", with("|")),
            format!("User;Domain;Password\n{}", with(";")),
            format!("user,host,password\n{CLEAN}"),
            format!("Accounts, May;;\n;;\nUSER;DOMAIN;PASSWORD\n{}", with(";")),
            format!("Accounts, May, final\nUSER;DOMAIN;PASSWORD\n{}", with(";")),
            format!(",,\n{CLEAN}").replace("thou\n", "thou\n,,\n"),
            CLEAN.replace('\n', ",\n"),
            CLEAN.replace("juliet", "\u{feff}juliet"),
            CLEAN.replace('\n', "\r"),
            CLEAN.replace('\n', "\r\n"),
            CLEAN.replace('\n', "\r\r\n"),
            "user,password\nromeo,art thou\nUser,Password\njuliet,\"a,b;c\"".to_owned(),
            "username,password\nromeo,art thou\njuliet,\"a,b;c\"".to_owned(),
            "password,domain,user\nart thou,localhost,romeo\n\"a,b;c\",localhost,juliet".to_owned(),
            "id,user,password,seen\n1,romeo,art thou,x\n2,juliet,\"a,b;c\",\n".to_owned(),
        ] {
            let expected = ["romeo|localhost|art thou", "juliet|localhost|a,b;c"];
            assert_eq!(accounts(&text), expected, "{text:?}");
            let marked = format!("\u{feff}{text}");
            let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
            for bytes in [marked.into_bytes(), little, big] {
                let list = AccountList::read(&bytes, &["localhost".to_owned()]);
                assert_eq!(list, read(&text), "{text:?}");
            }
        }
    }

    #[test]
    fn first_row_with_a_domain_is_an_account() {
        for domain in ["localhost", "example.com", "chat"] {
            let text = format!("user,{domain},password\n");
            let list = AccountList::read(text.as_bytes(), &["chat".to_owned()]).unwrap();
            assert_eq!(sent(list, 1), [(1, format!("user|{domain}|password"))]);
        }
        assert_eq!(accounts("user,email,password\na,b@c,d"), ["a|localhost|d"]);
    }

    #[test]
    fn another_separator_may_be_in_a_password() {
        assert_eq!(accounts("a;localhost;b,c,d"), ["a|localhost|b,c,d"]);
        assert_eq!(accounts("a@b;c\nd@b;e,f"), ["a@b|c", "d@b|e,f"]);
    }

    #[test]
    fn ambiguous_rows_are_rejected() {
        let text = "user,password\nromeo,a\njuliet@b,c,d\nnurse@b,e \nparis@b,\"f\"g\nlast@b,h,";
        let mut list = AccountList::read(text.as_bytes(), &["a", "b"].map(String::from)).unwrap();
        let refused = Vec::from_iter(list.refused.drain(..).map(|row| (row.line, row.reason)));
        let expected = [
            (2, RowError::NoDomain),
            (3, RowError::ExtraFields),
            (4, RowError::WhiteSpace),
            (5, RowError::Quotes),
        ];
        assert_eq!(refused, expected);
        assert_eq!(sent(list, 1), [(6, "last@b|h".to_owned())]);
    }

    #[test]
    fn no_password_is_cut_and_no_domain_is_guessed() {
        for (text, reason) in [
            ("user,password,\nromeo,art,thou\n", RowError::ExtraFields),
            ("user,password\nromeo,art\rthou\n", RowError::CarriageReturn),
            ("user,vhost,password\nromeo,b,c\n", RowError::NoDomain),
        ] {
            let list = read(text).unwrap();
            assert_eq!(list.refused, [RejectedRow { line: 2, reason }], "{text:?}");
            assert_eq!(list.remaining(), 0, "{text:?}");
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
        for (text, expected) in [
            (
                format!("User,Domain,Password,Keys\nromeo,localhost,,{one}"),
                format!("romeo|localhost||{one}"),
            ),
            (
                format!("KEYS;user;DOMAIN\n{one};romeo;localhost"),
                format!("romeo|localhost||{one}"),
            ),
            (
                "Ours\t\t\njid\tkeys\tpassword\nromeo@localhost\t\tx".to_owned(),
                "romeo@localhost||x|".to_owned(),
            ),
            (
                format!("jid,,keys,\nromeo@localhost,,{one},"),
                format!("romeo@localhost|||{one}"),
            ),
            (
                format!("username,server,password,pass_details,id\nromeo,b,,\"{mongoose}\",7"),
                format!("romeo|b||{mongoose}"),
            ),
            (
                format!("{ejabberd}\nromeo,localhost,2,{stored},QkI=,c2FsdA==,4096"),
                format!("romeo|localhost||{joined}"),
            ),
            (
                format!("{ejabberd}\nromeo,localhost,1,art thou,,,0"),
                "romeo|localhost|art thou|".to_owned(),
            ),
            (
                format!("{prosody}\nromeo,b,{},4242,salt,4096", "41".repeat(20)),
                format!("romeo|b||{joined}"),
            ),
        ] {
            assert!(read(&text).unwrap().has_keys, "{text}");
            assert_eq!(accounts(&text), [expected], "{text}");
        }
    }

    #[test]
    fn rows_keep_their_lines_in_batches_of_any_size() {
        let text = "jid;password;note\n\na@b;\"1\n2\"\nc@d;e\"f;\"\n\"\ng@h;\"open\ni@j;k";
        let expected = [(3, "a@b|1\n2"), (5, "c@d|e\"f"), (8, "i@j|k")];
        let expected = expected.map(|(line, row)| (line, row.to_owned()));
        for bytes in 1..text.len() {
            assert_eq!(sent(read(text).unwrap(), bytes), expected);
        }
    }

    #[test]
    fn unrecognized_file_is_rejected_without_echoing_cells() {
        let latin1 = AccountList::read(b"a@b,x\nc@d,\xe9", &[]);
        assert_eq!(latin1, Err(TableError::Encoding(2)));
        for text in [
            "hunter2,romeo@localhost\n",
            "Kennwort;Name\n",
            "\nhunter2;romeo@localhost",
        ] {
            let error = read(text).unwrap_err();
            assert_matches!(error, TableError::Columns(1 | 2));
            assert!(!error.to_string().contains("hunter2"));
        }
    }

    #[test]
    fn empty_password_is_kept_for_later_rejection() {
        assert_eq!(accounts("peter,localhost,\n"), ["peter|localhost|"]);
        assert_eq!(accounts("peter@localhost,\n"), ["peter@localhost|"]);
    }
}
