//! Lists of accounts as people, Windows and spreadsheets save them, made into the rows that an import takes. Each stays
//! on its line, so that what is said of a line is true.

use meerkat_base::text_encoding;

use super::credentials;
use super::rows::{Cell, take_cells, take_row};

/// A title may stand above the names of the columns.
const TITLE_ROWS: usize = 10;
const SEPARATORS: [char; 3] = [',', ';', '\t'];

/// Why nothing of a file was imported. No cell is told: it may be a password.
#[derive(Debug, PartialEq, Eq)]
pub enum TableError {
    /// This line is in an encoding that nothing says the name of.
    Encoding(usize),
    /// The first row, on this line, is neither an account nor names of columns.
    Columns(usize),
}

/// A list as an import takes it, by RFC 4180.
#[derive(Debug, PartialEq, Eq)]
pub struct AccountList {
    /// `jid,password` or `user,domain,password` in each row.
    pub csv: String,
    /// Each row is `user,domain,password,keys` instead (see `ListPart::has_keys`).
    pub has_keys: bool,
    /// The lines left out of `csv` because white space around the password may or may not belong to it.
    pub ambiguous_lines: Vec<usize>,
}

pub fn cleaned(bytes: &[u8]) -> Result<AccountList, TableError> {
    let text = text_encoding::decoded(bytes).map_err(TableError::Encoding)?;
    // Lines of old Macs end with it alone.
    let text = if text.contains('\n') {
        text
    } else {
        text.replace('\r', "\n")
    };
    // Files that were joined with `cat` have a byte order mark each.
    let text = text.replace("\n\u{feff}", "\n");
    let (said, text) = match text.strip_prefix("sep=") {
        // So a spreadsheet is told of its separator.
        Some(rest) => (
            rest.chars().next(),
            format!("\n{}", rest.split_once('\n').map_or("", |(_, rest)| rest)),
        ),
        None => (None, text),
    };
    let columns = Columns::of(&text, said)?;
    let mut cleaned = String::with_capacity(text.len());
    let (mut rest, mut number, mut line) = (text.as_str(), 0, 1);
    let mut ambiguous_lines = Vec::new();
    while !rest.is_empty() {
        let (row, behind) = match take_cells(rest, columns.separator) {
            Ok((_, behind)) if number < columns.above => (None, behind),
            Ok((cells, behind)) => {
                let fields = columns.without_padding(cells);
                ambiguous_lines.extend(fields.is_none().then_some(line));
                (fields.and_then(|fields| columns.row(fields)), behind)
            }
            // It is refused with its line, and the next one gets its chance.
            Err(_) => (
                Some("\"\"?".to_owned()),
                rest.split_once('\n').map_or("", |(_, behind)| behind),
            ),
        };
        let row = row.unwrap_or_default();
        let lines = rest[..rest.len() - behind.len()].matches('\n').count();
        cleaned.push_str(&row);
        (row.matches('\n').count()..lines).for_each(|_| cleaned.push('\n'));
        (rest, number, line) = (behind, number + 1, line + lines);
    }
    Ok(AccountList {
        csv: cleaned,
        has_keys: matches!(columns.order, Order::Keys(_)),
        ambiguous_lines,
    })
}

/// What separates the columns, and which of them is what.
struct Columns {
    separator: char,
    /// How many rows are above the accounts: a title, and names.
    above: usize,
    order: Order,
}

/// Which column is what.
#[derive(Debug, PartialEq, Eq)]
enum Order {
    Usual,
    /// Where address and password, or user, domain and password are.
    Other(Vec<usize>),
    Keys(KeyColumns),
}

/// The columns of a list with keys that exist already, under the names that their servers have for them.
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
    /// StoredKey, ServerKey, salt, rounds.
    Four([usize; 4]),
}

impl Columns {
    fn of(text: &str, said: Option<char>) -> Result<Columns, TableError> {
        let separators = said.map_or(SEPARATORS.to_vec(), |said| vec![said]);
        for separator in &separators {
            for (number, (_, fields)) in rows(text, *separator).enumerate().take(TITLE_ROWS) {
                if let Some(order) = Order::of(fields.clone()) {
                    return Ok(Columns {
                        separator: *separator,
                        above: number + 1,
                        order,
                    });
                }
                // A title is one cell; below accounts nothing is a name.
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
                above: 0,
                order: Order::Usual,
            });
        }
        match separators
            .iter()
            .filter_map(|separator| first(*separator))
            .max_by_key(|(_, fields)| fields.len())
        {
            // One field is refused for that, by its line.
            Some((line, fields)) if fields.len() > 1 => Err(TableError::Columns(line)),
            _ => Ok(Columns {
                separator: separators[0],
                above: 0,
                order: Order::Usual,
            }),
        }
    }

    /// Removes the white space before an unquoted password if the row has the same after its other separators, as in
    /// `anna, localhost, secret`. `None`: the password has other white space around it.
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
        let (password, unpadded) = (
            text.trim(),
            if is_padded_alike {
                text.trim_start()
            } else {
                text.as_str()
            },
        );
        if !password.is_empty() && password != unpadded {
            return None;
        }
        password.clone_into(&mut fields[column]);
        Some(fields)
    }

    /// `None` also for a row with the wrong number of fields, which is refused for that.
    fn password_column(&self, fields: &[String]) -> Option<usize> {
        match &self.order {
            Order::Usual => Some(accounts_fields(fields.to_vec()).len() - 1)
                .filter(|last| matches!(last, 1 | 2)),
            Order::Other(order) => order.last().copied(),
            Order::Keys(columns) => columns.password,
        }
    }

    /// `None`: the row is empty.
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

/// The rows, with the lines on which they begin.
fn rows(text: &str, separator: char) -> impl Iterator<Item = (usize, Vec<String>)> {
    let (mut rest, mut line) = (text, 1);
    std::iter::from_fn(move || {
        let (fields, behind) = take_row(rest, separator)
            .ok()
            .filter(|_| !rest.is_empty())?;
        let begins = line;
        line += rest[..rest.len() - behind.len()].matches('\n').count();
        rest = behind;
        Some((begins, fields))
    })
}

impl Order {
    /// Nothing where these are no names of columns that an account needs.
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
                // ejabberd has the StoredKey in the column of the password.
                Keys::Four([
                    find(&["stored_key"]).or(password)?,
                    server_key,
                    salt,
                    rounds,
                ])
            }
        };
        let (jid, user) = (find(&["jid"]), find(&["user", "username"]));
        let domain = find(&["domain", "server", "server_host"]).filter(|_| jid.is_none());
        Some(KeyColumns {
            user: jid.or(user)?,
            domain,
            password,
            keys,
        })
    }

    /// User, domain, password and keys.
    fn fields(&self, fields: &[String]) -> Vec<String> {
        let cell = |at: usize| fields.get(at).map(String::as_str).unwrap_or_default();
        let of = |at: Option<usize>| at.map(cell).unwrap_or_default().to_owned();
        let (password, keys) = match &self.keys {
            Keys::One(at) => (of(self.password), cell(*at).to_owned()),
            // An account whose password is kept as it is has no ServerKey.
            Keys::Four([_, server_key, ..]) if cell(*server_key).trim().is_empty() => {
                (of(self.password), String::new())
            }
            Keys::Four(columns) => (
                String::new(),
                credentials::joined(columns.map(|at| cell(at).trim())),
            ),
        };
        vec![of(Some(self.user)), of(self.domain), password, keys]
    }
}

/// Without an empty last column, which spreadsheets like to save. An empty password is left to be refused.
fn accounts_fields(mut fields: Vec<String>) -> Vec<String> {
    let least = if fields.first().is_some_and(|first| first.contains('@')) {
        2
    } else {
        3
    };
    while fields.len() > least && fields.last().is_some_and(|last| last.trim().is_empty()) {
        fields.pop();
    }
    fields
}

fn quoted(field: &str) -> String {
    match field.contains(['"', ',', '\n', '\r']) {
        true => format!("\"{}\"", field.replace('"', "\"\"")),
        false => field.to_owned(),
    }
}

impl std::fmt::Display for TableError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            TableError::Encoding(line) => {
                write!(f, "line {line} is not UTF-8; nothing was imported")
            }
            TableError::Columns(line) => write!(
                f,
                "line {line} is no account and names no columns that are known; nothing was imported: a row is \
                 jid,password or user,domain,password, and the first one may say so in another order"
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLEAN: &str = "romeo,localhost,art thou\njuliet,localhost,\"a,b;c\"\n";

    fn clean(text: &str) -> String {
        let AccountList { csv, has_keys, .. } = cleaned(text.as_bytes()).unwrap();
        assert!(!has_keys, "{text:?}");
        csv.trim_start_matches('\n').to_owned()
    }

    #[test]
    fn what_is_clean_stays_as_it_is() {
        assert_eq!(clean(CLEAN), CLEAN);
        let by_address = "romeo@localhost,\"1,\"\"2\"\"\"\njuliet@localhost,x;y\n";
        assert_eq!(clean(by_address), by_address);
    }

    #[test]
    fn however_it_is_saved_it_has_the_same_accounts() {
        let with = |separator: &str| {
            format!(
                "romeo{separator}localhost{separator}art thou\njuliet{separator}localhost{separator}\"a,b;c\"\n"
            )
        };
        for (how, text) in [
            ("semicolons", with(";")),
            ("tabs", with("\t")),
            ("said", format!("sep=;\n{}", with(";"))),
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
            assert_eq!(rows, CLEAN.lines().collect::<Vec<_>>(), "{how}");
            let marked = format!("\u{feff}{text}");
            let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
            for bytes in [marked.into_bytes(), little, big] {
                assert_eq!(cleaned(&bytes).unwrap(), cleaned(text.as_bytes()).unwrap(), "{how}");
            }
        }
    }

    /// The names and rows of other servers' own tables are in it too.
    #[test]
    fn keys_are_found_by_the_names_of_their_columns() {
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
            let (text, expected) = (format!("{names}\n{row}\n"), format!("romeo{expected}"));
            let marked = format!("\u{feff}{text}");
            let wide: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            for bytes in [text.into_bytes(), marked.into_bytes(), wide] {
                let table = cleaned(&bytes).unwrap();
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
            cleaned(text.as_bytes()).unwrap().csv.lines().nth(2),
            Some("romeo,localhost,\"1")
        );
    }

    #[test]
    fn what_cannot_be_understood_is_refused_whole_and_no_cell_is_told() {
        assert_eq!(cleaned(b"a@b,x\nc@d,\xe9"), Err(TableError::Encoding(2)));
        for text in [
            "hunter2,romeo@localhost\n",
            "Kennwort;Name\n",
            "\nhunter2;romeo@localhost",
        ] {
            let error = cleaned(text.as_bytes()).unwrap_err();
            assert!(matches!(error, TableError::Columns(1 | 2)), "{error:?}");
            assert!(!error.to_string().contains("hunter2"));
        }
    }

    #[test]
    fn an_empty_password_is_left_to_be_refused() {
        assert_eq!(clean("peter,localhost,\n"), "peter,localhost,\n");
        assert_eq!(clean("peter@localhost,\n"), "peter@localhost,\n");
    }
}
