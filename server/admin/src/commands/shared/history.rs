//! Reads a MAM archive backwards, with timestamps that callers can use as cursors.
//!
//! MongooseIM's timestamps are unique and have microseconds, so its callers get the next page by
//! subtracting a microsecond from the oldest one. The store has only milliseconds. The three further
//! digits are therefore a message's position among the matching messages of its millisecond.

use std::collections::HashMap;
use std::fmt;

use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, Store, StoredMessage};
use xmpp_core::date::format_utc;

use super::args;
use crate::Refusal;

/// The last position in a millisecond. Any further messages share it.
const MAX_POSITION: usize = 999;

/// A time with optional microseconds.
#[derive(Clone, Copy)]
pub struct Timestamp {
    millis: Millis,
    /// The fourth to sixth digits of the fraction. `None` means the whole millisecond.
    pub micros: Option<usize>,
}

impl Timestamp {
    /// Parses a DateTime (XEP-0082 section 3.2).
    pub fn parse(text: &str) -> Option<Timestamp> {
        Some(Timestamp {
            millis: xmpp_core::date::parse_utc(text)?,
            micros: micros(text),
        })
    }

    /// Returns the millisecond and the position that are one microsecond later.
    fn successor(self) -> Option<(Millis, usize)> {
        Some(match self.micros? {
            MAX_POSITION => (self.millis + 1, 0),
            position => (self.millis, position + 1),
        })
    }
}

fn micros(text: &str) -> Option<usize> {
    let (_, fraction) = text.split_once('.')?;
    let digits = fraction.chars().take_while(char::is_ascii_digit);
    let digits: String = digits.skip(3).take(3).collect();
    if digits.is_empty() {
        return None;
    }
    format!("{digits:0<3}").parse().ok()
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format_utc(self.millis);
        match self.micros {
            Some(micros) => write!(f, "{}{micros:03}Z", text.trim_end_matches('Z')),
            None => f.write_str(&text),
        }
    }
}

/// Parses the argument `before`.
pub(crate) fn upper_bound(before: Option<&str>) -> Result<Option<Timestamp>, Refusal> {
    let Some(text) = before else {
        return Ok(None);
    };
    Ok(Some(Timestamp {
        millis: xmpp_core::date::parse_clamped(text).map_or_else(|| args::time(text), Ok)?,
        micros: micros(text),
    }))
}

/// The messages of one archive that have not been read yet.
pub(crate) struct History<'a> {
    store: &'a dyn Store,
    owner: AccountNumber,
    filter: ArchiveFilter,
}

impl<'a> History<'a> {
    /// Selects the messages that match `filter`, up to and including the time `until`.
    pub async fn open(
        store: &'a dyn Store,
        owner: AccountNumber,
        mut filter: ArchiveFilter,
        until: Option<Timestamp>,
    ) -> Result<History<'a>, Refusal> {
        filter.end = until.map(|until| until.millis);
        if let Some((millis, position)) = until.and_then(Timestamp::successor) {
            let millisecond = ArchiveFilter {
                start: Some(millis),
                end: Some(millis),
                ..filter.clone()
            };
            let messages = store.archived(owner, &millisecond, PageEnd::Oldest, position + 1);
            // The caller continues from this message. Concurrent messages are not saved in the order
            // of their times, so a bound on the time would skip some and repeat others.
            if let Some(next) = messages.await?.get(position) {
                (filter.before, filter.end) = (Some(next.id), None);
            }
        }
        Ok(History {
            store,
            owner,
            filter,
        })
    }

    /// Returns the newest `limit` unread messages, oldest first.
    pub async fn previous_page(
        &mut self,
        limit: usize,
    ) -> Result<Vec<(StoredMessage, Timestamp)>, Refusal> {
        let (store, owner) = (self.store, self.owner);
        let page = store.archived(owner, &self.filter, PageEnd::Newest, limit);
        let page = page.await?;
        let Some(first) = page.first() else {
            return Ok(Vec::new());
        };
        self.filter.before = Some(first.id);
        let mut counts = HashMap::<Millis, usize>::new();
        if page.len() == limit {
            // A millisecond may begin on an older page.
            let overlap = ArchiveFilter {
                start: page.iter().map(|message| message.time).min(),
                ..self.filter.clone()
            };
            let older = store.archived(owner, &overlap, PageEnd::Newest, MAX_POSITION);
            for message in older.await? {
                *counts.entry(message.time).or_default() += 1;
            }
        }
        let with_timestamp = |message: StoredMessage| {
            let count = counts.entry(message.time).or_default();
            let timestamp = Timestamp {
                millis: message.time,
                micros: Some((*count).min(MAX_POSITION)),
            };
            *count += 1;
            (message, timestamp)
        };
        Ok(page.into_iter().map(with_timestamp).collect())
    }
}
