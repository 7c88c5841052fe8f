//! The read positions (XEP-0490) that this cluster node has seen, without which each publish would
//! have to read the position that it replaces.

use cluster::SessionId;
use meerkat_base::size_limited_lru::SizeLimitedLru;
use meerkat_storage::{AccountNumber, MessageId};
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, ns};
use xxhash_rust::xxh3::xxh3_64;

/// The most conversations that are remembered for an account.
const CONVERSATIONS: usize = 2_000;

/// The archive and the message that a stanza ID decodes to. It may belong to another conversation.
pub type Position = (AccountNumber, MessageId);

/// A former ID, which only the store can decode.
pub const UNDECODED: Position = (AccountNumber(0), MessageId(0));

#[derive(Default)]
pub struct KnownPositions(Mutex<SizeLimitedLru<BareJid, AccountPositions, { 64 << 20 }>>);

#[derive(Clone, Default)]
struct AccountPositions {
    /// The session that has fetched the positions, unless another has published since. While it
    /// exists, this cluster node gets the account's events.
    reader: Option<SessionId>,
    /// Whether `by_item` has all positions. It requires a `reader`.
    is_complete: bool,
    /// The positions by a hash of their item ID, including those that are being written.
    by_item: Vec<(u64, Position)>,
}

/// Returns the stanza ID in the payload of a read position.
pub fn stanza_id_in(displayed: &Element) -> Option<&str> {
    displayed.find("stanza-id", ns::STANZA_ID)?.attribute("id")
}

impl KnownPositions {
    /// Must precede the read, so that a publish during it is noticed.
    pub fn begin_fetch(&self, account: &BareJid, session: SessionId) {
        self.update(account, |known| {
            (known.reader, known.is_complete) = (Some(session), false);
        });
    }

    pub fn finish_fetch<'a>(
        &self,
        account: &BareJid,
        session: SessionId,
        all: impl Iterator<Item = (&'a str, Position)>,
    ) {
        let all = all.map(|(item, position)| (xxh3_64(item.as_bytes()), position));
        let by_item = all.collect();
        self.update(account, |known| {
            if known.reader == Some(session) {
                (known.by_item, known.is_complete) = (by_item, true);
            }
        });
    }

    /// Records a position if it is known to replace no later one. Returns whether it did.
    pub fn try_advance(
        &self,
        account: &BareJid,
        session: SessionId,
        item: &str,
        new: Option<Position>,
    ) -> bool {
        self.update(account, |known| {
            let advances = |old: Position| {
                old != UNDECODED && new.is_some_and(|new| new.0 == old.0 && new.1 >= old.1)
            };
            let is_safe = known.is_complete
                && known.reader == Some(session)
                && known.get(item).is_none_or(advances);
            if let Some(new) = new.filter(|_| is_safe) {
                known.set(item, new);
            }
            is_safe
        })
    }

    pub fn get(&self, account: &BareJid, item: &str) -> Option<Position> {
        self.0.lock().get_mut(account)?.get(item)
    }

    /// Records a position, unless a concurrent request has changed it. Returns whether it did.
    pub fn try_replace(
        &self,
        account: &BareJid,
        item: &str,
        old: Option<Position>,
        new: Position,
    ) -> bool {
        self.update(account, |known| {
            let is_unchanged = known.get(item) == old;
            if is_unchanged {
                known.set(item, new);
            }
            is_unchanged
        })
    }

    /// Records that a publish was committed. `session` is `None` for an admin command.
    pub fn record_publisher(&self, account: &BareJid, session: Option<SessionId>) {
        if let Some(known) = self.0.lock().get_mut(account)
            && known.reader != session
        {
            (known.reader, known.is_complete) = (None, false);
        }
    }

    pub fn forget(&self, account: &BareJid) {
        self.0.lock().remove(account);
    }

    pub fn clear(&self) {
        *self.0.lock() = SizeLimitedLru::default();
    }

    fn update<T>(&self, account: &BareJid, change: impl FnOnce(&mut AccountPositions) -> T) -> T {
        let mut all = self.0.lock();
        let mut known = all.remove(account).unwrap_or_default();
        let result = change(&mut known);
        if known.by_item.len() <= CONVERSATIONS {
            let bytes = known.by_item.capacity() * size_of::<(u64, Position)>();
            all.put(account.clone(), known, bytes);
        }
        result
    }
}

impl AccountPositions {
    fn get(&self, item: &str) -> Option<Position> {
        let hash = xxh3_64(item.as_bytes());
        let found = self.by_item.iter().find(|(key, _)| *key == hash);
        found.map(|(_, position)| *position)
    }

    fn set(&mut self, item: &str, position: Position) {
        let hash = xxh3_64(item.as_bytes());
        self.by_item.retain(|(key, _)| *key != hash);
        self.by_item.push((hash, position));
    }
}
