//! Bulk account import from CSV. A row is `jid,password` or `user,domain,password`. In a list with
//! SCRAM credentials from another server, it is `user,domain,password,keys`.

pub mod credentials;
mod rows;
pub mod table;

use std::collections::{BTreeMap, HashSet};

use futures_util::{StreamExt, stream};
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramHash;

use super::{AccountError, AccountManager};
use crate::accounts::hashing::HashingPool;
use credentials::CredentialsError;
use rows::{Cell, Row, rows};

/// The number of rows in progress for each core, so that some are hashed while others are written.
const ROWS_PER_CORE: usize = 16;

/// The result of an import. Every row has been attempted.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ImportReport {
    /// The accounts created, each with the line of its row.
    pub accounts: Vec<(usize, BareJid)>,
    /// The rejected rows, ordered by line.
    pub refused: Vec<RejectedRow>,
    /// For each hash that a domain offers, the number of new accounts without credentials for it.
    /// Clients that choose that mechanism cannot log in to those accounts.
    pub without_keys: BTreeMap<ScramHash, usize>,
}

/// A row for which no account was created.
#[derive(Debug, PartialEq, Eq)]
pub struct RejectedRow {
    /// The line on which the row starts, counted from 1.
    pub line: usize,
    /// The reason for the rejection.
    pub reason: RowError,
}

/// The reason why a row was rejected.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum RowError {
    /// The row has the wrong number of fields. The value is the number found.
    #[error("a row is jid,password or user,domain,password; this one has {0} fields")]
    Fields(usize),
    /// The row has more fields than the header.
    #[error(
        "this row has more fields than the header; put a password that contains the separator in double quotes"
    )]
    ExtraFields,
    /// The row has only a name, and the server has several domains, or an unknown column may name one.
    #[error("this row's domain is ambiguous; put it into a column named domain")]
    NoDomain,
    /// White space around the password may or may not belong to it.
    #[error(
        "the password begins or ends with white space; remove it, or put the password in double quotes to keep it"
    )]
    WhiteSpace,
    /// A quoted field is unterminated, or text follows its closing quote.
    #[error("a quoted field must end with a quote, followed by a separator or a line break")]
    Quotes,
    /// The file's lines end in LF, so the CR may belong to the password.
    #[error("this row contains a carriage return; remove it, or put the field in double quotes")]
    CarriageReturn,
    /// The SCRAM credentials are unusable.
    #[error(transparent)]
    Keys(CredentialsError),
    /// The account could not be created.
    #[error(fmt = fmt_redacted)]
    Account(#[from] AccountError),
}

/// Formats an account error without the row's value: a misplaced column may contain a password.
fn fmt_redacted(error: &AccountError, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
    match error {
        AccountError::InvalidJid(_) => f.write_str("the JID is invalid"),
        AccountError::NotServed(_) => f.write_str("this server does not serve its domain"),
        error => write!(f, "{error}"),
    }
}

/// A row of a batch.
pub struct ListedRow {
    /// The line on which the row starts, counted from 1.
    pub line: usize,
    account: Result<ListedAccount, RowError>,
}

struct ListedAccount {
    jid: BareJid,
    password: String,
    /// The SCRAM credentials, or empty.
    keys: String,
}

/// The pool that derives credentials for imports. It uses every CPU core, and is separate from the
/// login pool so that logins do not queue behind an import.
pub(super) struct ImportThreads {
    processors: usize,
    threads: HashingPool,
}

impl ImportThreads {
    pub fn new() -> ImportThreads {
        let processors = std::thread::available_parallelism().map_or(1, |count| count.get());
        // The queue needs no limit: each import has `ROWS_PER_CORE` jobs per core, and needs a
        // connection to the control socket.
        ImportThreads {
            processors,
            threads: HashingPool::new(processors, usize::MAX),
        }
    }
}

impl AccountManager {
    /// Reads a batch of [`table::AccountList`]. With `has_keys`, its rows are
    /// `user,domain,password,keys`, and an empty domain means that the user is a whole JID.
    pub fn read_batch(&self, csv: &str, first_line: usize, has_keys: bool) -> Vec<ListedRow> {
        let read = |Row { line, cells }| ListedRow {
            line,
            account: cells.and_then(|cells| self.read_account(&cells, has_keys)),
        };
        rows(csv, b',', first_line).map(read).collect()
    }

    /// Returns the names that could have an account, each with the line of its row.
    pub fn listed_names(&self, rows: &[ListedRow]) -> Vec<(usize, BareJid)> {
        rows.iter()
            .filter_map(|row| Some((row.line, row.account.as_ref().ok()?.jid.clone())))
            .filter(|(_, jid)| self.check_address(jid).is_ok() && self.is_internal(jid))
            .collect()
    }

    /// Creates the accounts. A rejected row does not stop the import.
    pub async fn import(&self, mut left: Vec<ListedRow>) -> ImportReport {
        let mut imported = ImportReport::default();
        // Rows are written concurrently. A duplicate JID is deferred to a later pass, so that the
        // first row wins.
        while !left.is_empty() {
            let mut seen = HashSet::new();
            let (first, again): (Vec<_>, _) =
                left.into_iter().partition(|row| match &row.account {
                    Ok(account) => seen.insert(account.jid.clone()),
                    Err(_) => true,
                });
            left = again;
            let mut outcomes = stream::iter(first)
                .map(|row| async move { (row.line, self.import_account(row.account).await) })
                .buffer_unordered(ROWS_PER_CORE * self.import_threads.processors);
            while let Some((line, outcome)) = outcomes.next().await {
                match outcome {
                    Ok((jid, without_keys)) => {
                        imported.accounts.push((line, jid));
                        for hash in without_keys {
                            *imported.without_keys.entry(hash).or_default() += 1;
                        }
                    }
                    Err(reason) => imported.refused.push(RejectedRow { line, reason }),
                }
            }
        }
        imported.refused.sort_by_key(|refused| refused.line);
        imported.accounts.sort_by_key(|(line, _)| *line);
        imported
    }

    /// Returns the new account, and the offered hashes for which it has no credentials.
    async fn import_account(
        &self,
        account: Result<ListedAccount, RowError>,
    ) -> Result<(BareJid, Vec<ScramHash>), RowError> {
        let account = account?;
        let policy = self.check_new(&account.jid).await?;
        let secrets = if account.keys.is_empty() {
            let (policy, password) = (
                policy.clone(),
                super::prepare_new_password(&account.password)?,
            );
            let threads = &self.import_threads.threads;
            let derived = threads.run(move || policy.derive(&password)).await;
            derived.map_err(|_| AccountError::Busy)?
        } else {
            credentials::parse(&account.keys).map_err(RowError::Keys)?
        };
        let without_keys = policy.without_keys(&secrets);
        self.insert(&account.jid, secrets).await?;
        Ok((account.jid, without_keys))
    }

    fn read_account(&self, cells: &[Cell], has_keys: bool) -> Result<ListedAccount, RowError> {
        let fields = Vec::from_iter(cells.iter().map(|cell| cell.text.as_str()));
        let (jid, password, keys) = match (has_keys, &fields[..]) {
            (false, &[jid, password]) => (parse(jid)?, password, ""),
            (false, &[user, domain, password]) => (self.join(user, domain)?, password, ""),
            (true, &[jid, domain, password, keys]) if domain.trim().is_empty() => {
                (parse(jid)?, password, keys)
            }
            (true, &[user, domain, password, keys]) => (self.join(user, domain)?, password, keys),
            _ => return Err(RowError::Fields(fields.len())),
        };
        Ok(ListedAccount {
            jid,
            password: password.to_owned(),
            keys: keys.trim().to_owned(),
        })
    }

    /// The user may be a whole JID in that domain.
    fn join(&self, user: &str, domain: &str) -> Result<BareJid, RowError> {
        let (user, domain) = (user.trim(), domain.trim());
        let whole = (user.split_once('@')).filter(|(_, own)| own.eq_ignore_ascii_case(domain));
        Ok(self.account_jid(whole.map_or(user, |(local, _)| local), domain)?)
    }
}

fn parse(jid: &str) -> Result<BareJid, RowError> {
    let no_address = |_| RowError::Account(AccountError::InvalidJid(jid.to_owned()));
    BareJid::parse(jid.trim()).map_err(no_address)
}
