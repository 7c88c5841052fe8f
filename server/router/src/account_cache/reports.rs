//! Spam and abuse reports (XEP-0377) as they are stored: one JSON item of the reporting account. An
//! account therefore cannot displace the reports of others, and its reports are exported and
//! deleted with it. The server's report about an account is a second item of that account.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;

use meerkat_base::time::Millis;
use meerkat_storage::outbox::ReportEvent;
use meerkat_storage::records::{COLLECTION_BYTES, Collection};
use meerkat_storage::{AccountNumber, Store, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

const COLLECTION: &str = "spam reports";
/// Reporting accounts that are read from the store at a time.
const PAGE: usize = 256;

/// A spam or abuse report that an account has submitted.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// When the report was received, in milliseconds since the Unix epoch.
    pub time: Millis,
    /// The reported entity.
    pub jid: Jid,
    /// `spam`, `abuse`, `unspecified`, or another reason as the client sent it.
    pub reason: String,
    /// The reporter's comment. May be empty.
    pub text: String,
    /// The stanza IDs of the reported messages.
    pub stanza_ids: Vec<String>,
    /// The room of each stanza ID that a local room has assigned.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub rooms: BTreeMap<String, BareJid>,
}

/// The author of the reports in one item of an account.
#[derive(Clone, Copy)]
pub enum Author {
    /// The account, about others.
    Account,
    /// The server, about the account.
    Server,
}

impl Author {
    const ALL: [Author; 2] = [Author::Account, Author::Server];

    /// Returns the reporter's JID, which for the server is the account's domain.
    pub fn jid(self, account: &BareJid) -> BareJid {
        match self {
            Author::Account => account.clone(),
            Author::Server => {
                BareJid::new(None, account.domain()).unwrap_or_else(|_| account.clone())
            }
        }
    }

    fn key(self) -> &'static str {
        match self {
            Author::Account => "reports",
            Author::Server => "reports by the server",
        }
    }
}

/// Stores an account's reports, and keeps its newest `limit`. A report replaces an earlier one
/// about the same JID. The same transaction adds `events` to the outbox.
pub async fn add(
    store: &dyn Store,
    (owner, author): (AccountNumber, Author),
    reports: &[Report],
    events: &[ReportEvent],
    limit: usize,
) -> Result<(), StoreError> {
    let add = |stored: &mut Option<Vec<Report>>| {
        let stored = stored.get_or_insert_default();
        for report in reports {
            stored.retain(|earlier| earlier.jid != report.jid);
            stored.push(report.clone());
        }
        stored.drain(..stored.len().saturating_sub(limit));
    };
    collection(store, owner)
        .update_within(COLLECTION_BYTES, author.key(), events, add)
        .await
}

/// The newest `limit` reports of all accounts with their reporters, oldest first. With `about`,
/// only the reports about JIDs that it covers as an entry of a block list would. With `domain`, only
/// the reports by its accounts.
pub async fn newest(
    store: &dyn Store,
    about: Option<&Jid>,
    domain: Option<&str>,
    limit: usize,
) -> Result<Vec<(BareJid, Report)>, StoreError> {
    let mut found = Vec::new();
    let mut after = AccountNumber(0);
    loop {
        let reporters = store.owners(COLLECTION, after, PAGE).await?;
        let Some((last, _)) = reporters.last() else {
            break;
        };
        after = *last;
        for (owner, reporter) in reporters {
            if domain.is_some_and(|domain| reporter.domain() != domain) {
                continue;
            }
            let items = collection(store, owner).read_all::<Vec<Report>>().await?;
            for (key, reports) in items {
                let Some(author) = Author::ALL.into_iter().find(|it| it.key() == key) else {
                    continue;
                };
                let wanted =
                    |report: &Report| about.is_none_or(|about| super::covers(about, &report.jid));
                let wanted = reports.into_iter().rev().filter(wanted);
                found.extend(wanted.map(|report| (author.jid(&reporter), report)));
            }
        }
        found.sort_by_key(|(_, report)| Reverse(report.time));
        found.truncate(limit);
    }
    found.reverse();
    Ok(found)
}

/// Deletes the reports that [`newest`] finds for `about` and `domain`, and returns their number.
pub async fn delete(
    store: &dyn Store,
    about: &Jid,
    domain: Option<&str>,
) -> Result<usize, StoreError> {
    let delete = |stored: &mut Option<Vec<Report>>| {
        let mut reports = stored.take().unwrap_or_default();
        let before = reports.len();
        reports.retain(|report| !super::covers(about, &report.jid));
        let deleted = before - reports.len();
        *stored = (!reports.is_empty()).then_some(reports);
        deleted
    };
    let mut deleted = 0;
    let mut after = AccountNumber(0);
    loop {
        let reporters = store.owners(COLLECTION, after, PAGE).await?;
        let Some((last, _)) = reporters.last() else {
            return Ok(deleted);
        };
        after = *last;
        for (owner, reporter) in reporters {
            if domain.is_none_or(|domain| reporter.domain() == domain) {
                for author in Author::ALL {
                    deleted += collection(store, owner)
                        .update(author.key(), delete)
                        .await?;
                }
            }
        }
    }
}

fn collection(store: &dyn Store, owner: AccountNumber) -> Collection<'_> {
    Collection::new(store, owner, COLLECTION)
}

/// One line. The reporter chose every part of it, so line breaks and control characters are
/// escaped.
impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}, reason {:?}",
            self.jid.as_str().escape_debug(),
            self.reason
        )?;
        if !self.text.is_empty() {
            write!(f, ", text {:?}", self.text)?;
        }
        if !self.stanza_ids.is_empty() {
            write!(f, ", stanza IDs {:?}", self.stanza_ids)?;
        }
        Ok(())
    }
}
