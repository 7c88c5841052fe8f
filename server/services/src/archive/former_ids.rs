//! Finds an imported message by its *former ID*: the archive ID that it had on the former server.
//!
//! | Server | ID | Found by |
//! |---|---|---|
//! | ejabberd | microseconds, in decimal | its time |
//! | MongooseIM | microseconds times 256 plus a node number, in base 32 | its time |
//! | others | any text | an index of hashes |

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::import::FormerIdHash;
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use xmpp_core::BareJid;

/// The lengths of IDs with a time between 2002 and 2111.
const EJABBERD_DIGITS: usize = 16;
const MONGOOSEIM_DIGITS: usize = 12;
/// The maximum number of messages read for one ID: one for each microsecond of its millisecond.
const MAX_CANDIDATES: usize = 1_000;

/// Returns true if a message that is stored with this time can be found only through the index.
/// Imported stores depend on the result, so it must never change.
pub fn needs_index(former_id: &str, time: Millis) -> bool {
    time_of(former_id) != Some(time)
}

/// Resolves the stanza IDs of one archive.
pub struct IdLookup<'a> {
    /// The JID of the account or room.
    pub owner: &'a BareJid,
    /// The owner's account number.
    pub number: AccountNumber,
    /// The router, which provides the store and the codec.
    pub router: &'a Router,
}

impl IdLookup<'_> {
    /// Returns the message that a current or former ID denotes. Only a former ID needs the store.
    pub async fn find(&self, text: &str) -> Result<Option<MessageId>, StoreError> {
        let ids = self.router.stanza_ids();
        match ids.decode(self.number, text) {
            None if ids.has_former_ids() => Ok(Box::pin(self.find_former(text)).await?.pop()),
            decoded => Ok(decoded),
        }
    }

    /// Returns the messages with a former ID, oldest first. A source may have used an ID twice.
    pub(super) async fn find_former(&self, text: &str) -> Result<Vec<MessageId>, StoreError> {
        let named = |candidates: Vec<(MessageId, String)>| -> Vec<MessageId> {
            let matching = candidates.into_iter().filter(|(_, former)| former == text);
            matching.map(|(id, _)| id).collect()
        };
        if let Some(time) = time_of(text) {
            let found = named(self.read(at(time)).await?);
            if !found.is_empty() {
                return Ok(found);
            }
        }
        let index = self.router.store().small_tables();
        let candidates = index
            .former_ids(self.number, FormerIdHash::of(text))
            .await?;
        if candidates.is_empty() {
            return Ok(Vec::new());
        }
        let filter = ArchiveFilter {
            ids: Some(candidates),
            ..ArchiveFilter::default()
        };
        Ok(named(self.read(filter).await?))
    }

    /// Returns the last message before an ID of ejabberd's form, or 0 if there is none. Returns
    /// `None` for other IDs.
    ///
    /// ejabberd pages from an ID that no message has, and its clients hold such IDs: it deletes a
    /// message that is retracted.
    pub(super) async fn preceding(&self, text: &str) -> Result<Option<MessageId>, StoreError> {
        let Some(time) = ejabberd_time(text) else {
            return Ok(None);
        };
        let same_time = self.read(at(time)).await?;
        // Numbers of equal length compare like their texts.
        if let Some((id, _)) = same_time.iter().rfind(|(_, former)| former.as_str() < text) {
            return Ok(Some(*id));
        }
        let earlier = ArchiveFilter {
            end: Some(time.saturating_sub(1)),
            ..ArchiveFilter::default()
        };
        let store = self.router.store();
        let last = store.archived(self.number, &earlier, PageEnd::Newest, 1);
        Ok(Some(last.await?.pop().map_or(MessageId(0), |last| last.id)))
    }

    /// Returns the matching messages with their former IDs.
    async fn read(&self, filter: ArchiveFilter) -> Result<Vec<(MessageId, String)>, StoreError> {
        let (store, ids) = (self.router.store(), self.router.stanza_ids());
        let page = store.archived(self.number, &filter, PageEnd::Oldest, MAX_CANDIDATES);
        let messages = page.await?.into_iter();
        Ok(messages
            .filter_map(|message| Some((message.id, ids.former_id(self.owner, &message)?)))
            .collect())
    }
}

fn at(time: Millis) -> ArchiveFilter {
    ArchiveFilter {
        start: Some(time),
        end: Some(time),
        ..ArchiveFilter::default()
    }
}

fn time_of(id: &str) -> Option<Millis> {
    ejabberd_time(id).or_else(|| Some((number(id, MONGOOSEIM_DIGITS, 32)? >> 8) / 1_000))
}

fn ejabberd_time(id: &str) -> Option<Millis> {
    Some(number(id, EJABBERD_DIGITS, 10)? / 1_000)
}

fn number(id: &str, digits: usize, radix: u32) -> Option<u64> {
    let is_plain = id.len() == digits && !id.starts_with('+');
    u64::from_str_radix(id, radix).ok().filter(|_| is_plain)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIME: Millis = 1_798_248_203_850;

    #[test]
    fn only_an_id_that_contains_the_stored_time_needs_no_index() {
        for id in ["CORV95K94S83", "1798248203850353"] {
            assert!(!needs_index(id, TIME), "{id}");
            assert!(needs_index(id, TIME - 850), "{id}");
        }
        for id in [
            "",
            "1798248203850",
            "+798248203850353",
            "ZORV95K94S83",
            "éééééé",
        ] {
            assert_eq!(time_of(id), None, "{id}");
        }
    }
}
