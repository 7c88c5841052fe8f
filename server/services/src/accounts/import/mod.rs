//! Bulk account import from CSV. A row is `jid,password` or `user,domain,password`. In a list with
//! SCRAM credentials from another server, it is `user,domain,password,keys`.

pub mod credentials;
pub mod rows;
pub mod table;

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use futures_util::future::join_all;
use meerkat_base::task::Task;
use tokio::task::{JoinError, JoinSet};
use xmpp_core::BareJid;
use xmpp_core::sasl::{PreparedPassword, ScramHash, ScramSecret};

use super::secrets::{self, KeyPolicy};
use super::{AccountError, AccountManager};
use crate::accounts::hashing::HashingPool;
use credentials::CredentialsError;
use rows::{Row, Rows};

/// The number of rows whose credentials are derived in one job.
const BATCH_ROWS: usize = 8;

/// The result of an import. Every row has been attempted.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ImportReport {
    /// The number of accounts created.
    pub created: usize,
    /// These accounts, each with the line of its row.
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
    /// A quoted field is unterminated, or text follows its closing quote.
    #[error("a quoted field must end with a quote, followed by a comma or a line break")]
    Quotes,
    /// The SCRAM credentials are unusable.
    #[error(transparent)]
    Keys(CredentialsError),
    /// The account could not be created.
    #[error(fmt = fmt_redacted)]
    Account(AccountError),
}

/// Formats an account error without the row's value: a misplaced column may contain a password.
fn fmt_redacted(error: &AccountError, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
    match error {
        AccountError::InvalidJid(_) => f.write_str("the JID is invalid"),
        AccountError::NotServed(_) => f.write_str("this server does not serve its domain"),
        error => write!(f, "{error}"),
    }
}

/// One chunk of an account list, as produced by `ListParts`.
pub struct ListPart<'t> {
    /// The rows of the chunk.
    pub csv: &'t str,
    /// The line of the whole list on which the chunk starts, counted from 1.
    pub first_line: usize,
    /// True if the rows are `user,domain,password,keys`. If the domain is empty, the first field is
    /// the whole JID.
    pub has_keys: bool,
}

struct ListedRow {
    line: usize,
    account: Result<ListedAccount, RowError>,
}

struct ListedAccount {
    jid: BareJid,
    password: String,
    /// The SCRAM credentials, or empty.
    keys: String,
}

/// A validated account and the source of its credentials.
struct NewAccount {
    jid: BareJid,
    policy: KeyPolicy,
    source: KeySource,
}

enum KeySource {
    Password(PreparedPassword),
    Keys(Vec<ScramSecret>),
}

/// An account with its credentials, ready to be written.
struct KeyedAccount {
    jid: BareJid,
    secrets: Vec<ScramSecret>,
    without_keys: Vec<ScramHash>,
}

/// The result of one row. On success, it is the new account and the offered hashes for which it has
/// no credentials.
type RowOutcome = Result<(BareJid, Vec<ScramHash>), RowError>;

/// The pool that derives credentials for imports. It uses every CPU core, and is separate from the
/// login pool so that logins do not queue behind an import.
pub(super) struct ImportThreads {
    processors: usize,
    threads: HashingPool,
}

impl ImportThreads {
    pub fn new() -> ImportThreads {
        let processors = std::thread::available_parallelism().map_or(1, |count| count.get());
        // The queue needs no limit: each import has a few jobs per core, and each needs a
        // connection to the control socket.
        ImportThreads {
            processors,
            threads: HashingPool::new(processors, usize::MAX),
        }
    }
}

impl AccountManager {
    /// Imports a list that contains only passwords, not SCRAM credentials.
    pub async fn import(self: &Arc<Self>, csv: &str) -> ImportReport {
        self.import_part(ListPart {
            csv,
            first_line: 1,
            has_keys: false,
        })
        .await
    }

    /// Returns the names in a chunk that could have an account, each with the line of its row.
    pub fn listed_names(&self, part: &ListPart<'_>) -> Vec<(usize, BareJid)> {
        let rows =
            Rows::new(part.csv, part.first_line).map(|row| self.read_row(row, part.has_keys));
        let names = rows.filter_map(|row| Some((row.line, row.account.ok()?.jid)));
        names
            .filter(|(_, jid)| self.check_address(jid).is_ok() && self.is_internal(jid))
            .collect()
    }

    /// Imports one chunk of a list. A rejected row does not stop the import.
    pub async fn import_part(self: &Arc<Self>, part: ListPart<'_>) -> ImportReport {
        self.import_except(part, &HashSet::new()).await
    }

    /// Like [`AccountManager::import_part`], without the rows on these lines.
    pub async fn import_except(
        self: &Arc<Self>,
        part: ListPart<'_>,
        lines: &HashSet<usize>,
    ) -> ImportReport {
        let mut imported = ImportReport::default();
        let rows = Rows::new(part.csv, part.first_line);
        let mut left: Vec<ListedRow> = rows.map(|row| self.read_row(row, part.has_keys)).collect();
        left.retain(|row| !lines.contains(&row.line));
        // Rows are written concurrently. A duplicate JID is deferred to a later pass, so that the
        // first row wins.
        while !left.is_empty() {
            let mut seen = HashSet::new();
            let (first, again) = left.into_iter().partition(|row| match &row.account {
                Ok(account) => seen.insert(account.jid.clone()),
                Err(_) => true,
            });
            self.import_rows(first, &mut imported).await;
            left = again;
        }
        imported.refused.sort_by_key(|refused| refused.line);
        imported.accounts.sort_by_key(|(line, _)| *line);
        imported
    }

    async fn import_rows(self: &Arc<Self>, rows: Vec<ListedRow>, imported: &mut ImportReport) {
        let mut in_flight = JoinSet::new();
        let mut rows = rows.into_iter();
        loop {
            let some: Vec<ListedRow> = rows.by_ref().take(BATCH_ROWS).collect();
            if some.is_empty() {
                break;
            }
            // Two jobs per core: one derives credentials while the other writes its accounts.
            if in_flight.len() >= 2 * self.import_threads.processors {
                imported.record(in_flight.join_next().await);
            }
            let this = self.clone();
            Task::isolated("account import").spawn_in(&mut in_flight, async move {
                let lines: Vec<usize> = some.iter().map(|row| row.line).collect();
                lines
                    .into_iter()
                    .zip(this.import_batch(some).await)
                    .collect()
            });
        }
        while !in_flight.is_empty() {
            imported.record(in_flight.join_next().await);
        }
    }

    async fn import_batch(&self, rows: Vec<ListedRow>) -> Vec<RowOutcome> {
        let rows = join_all(rows.into_iter().map(|row| self.check(row))).await;
        let count = rows.len();
        let Ok(rows) = self
            .import_threads
            .threads
            .run(move || derive_credentials(rows))
            .await
        else {
            return (0..count)
                .map(|_| Err(RowError::Account(AccountError::Busy)))
                .collect();
        };
        let written = rows.into_iter().map(|row| async move {
            let KeyedAccount {
                jid,
                secrets,
                without_keys,
            } = row?;
            self.insert(&jid, secrets)
                .await
                .map_err(RowError::Account)?;
            Ok((jid, without_keys))
        });
        join_all(written).await
    }

    fn read_row(&self, row: Row, has_keys: bool) -> ListedRow {
        let account = row.fields.and_then(|fields| {
            let (jid, password, keys) = match (has_keys, fields.as_slice()) {
                (false, [jid, password]) => (parse(jid)?, password, ""),
                (false, [user, domain, password]) => (self.join(user, domain)?, password, ""),
                (true, [jid, domain, password, keys]) if domain.trim().is_empty() => {
                    (parse(jid)?, password, keys.trim())
                }
                (true, [user, domain, password, keys]) => {
                    (self.join(user, domain)?, password, keys.trim())
                }
                (_, other) => return Err(RowError::Fields(other.len())),
            };
            Ok(ListedAccount {
                jid,
                password: password.clone(),
                keys: keys.to_owned(),
            })
        });
        ListedRow {
            line: row.line,
            account,
        }
    }

    async fn check(&self, row: ListedRow) -> Result<NewAccount, RowError> {
        let ListedAccount {
            jid,
            password,
            keys,
        } = row.account?;
        let policy = self.check_new(&jid).await.map_err(RowError::Account)?;
        let source = match &*keys {
            "" => {
                let prepared = super::prepare_new_password(&password);
                KeySource::Password(prepared.map_err(RowError::Account)?)
            }
            keys => KeySource::Keys(credentials::parse(keys).map_err(RowError::Keys)?),
        };
        Ok(NewAccount {
            jid,
            policy,
            source,
        })
    }

    fn join(&self, user: &str, domain: &str) -> Result<BareJid, RowError> {
        self.account_jid(user.trim(), domain.trim())
            .map_err(RowError::Account)
    }
}

fn parse(jid: &str) -> Result<BareJid, RowError> {
    let no_address = |_| RowError::Account(AccountError::InvalidJid(jid.to_owned()));
    BareJid::parse(jid.trim()).map_err(no_address)
}

fn derive_credentials(
    rows: Vec<Result<NewAccount, RowError>>,
) -> Vec<Result<KeyedAccount, RowError>> {
    let passwords = rows.iter().flatten().filter_map(|new| match &new.source {
        KeySource::Password(password) => Some((&new.policy, password)),
        KeySource::Keys(_) => None,
    });
    let mut derived_secrets = secrets::derive_all(&passwords.collect::<Vec<_>>()).into_iter();
    let derived = rows.into_iter().map(|row| {
        let NewAccount {
            jid,
            policy,
            source,
        } = row?;
        let secrets = match source {
            KeySource::Password(_) => derived_secrets.next().unwrap_or_default(),
            KeySource::Keys(secrets) => secrets,
        };
        let without_keys = policy.without_keys(&secrets);
        Ok(KeyedAccount {
            jid,
            secrets,
            without_keys,
        })
    });
    derived.collect()
}

impl ImportReport {
    /// Adds the results of one job. Jobs are never aborted and do not panic.
    fn record(&mut self, tried: Option<Result<Vec<(usize, RowOutcome)>, JoinError>>) {
        let Some(Ok(tried)) = tried else { return };
        for (line, tried) in tried {
            match tried {
                Ok((jid, without_keys)) => {
                    self.created += 1;
                    self.accounts.push((line, jid));
                    without_keys
                        .into_iter()
                        .for_each(|hash| *self.without_keys.entry(hash).or_default() += 1);
                }
                Err(reason) => self.refused.push(RejectedRow { line, reason }),
            }
        }
    }
}
