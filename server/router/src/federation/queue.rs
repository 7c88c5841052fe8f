//! The outgoing queue of a route, in arrival order (delivery: route-order).
//!
//! Memory holds the unsaved stanzas, and as many saved ones as fit. A queue that lacks saved
//! stanzas is *behind*: it reads them from the store page by page, and interleaves the unsaved ones
//! in their original order.

use std::collections::VecDeque;
use std::sync::Arc;

use ahash::{HashMap, HashSet};
use meerkat_storage::MessageId;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Kind, Stanza, Type, ns};

use crate::session::Delivery;

/// The size of a queue, or a limit on it.
#[derive(Debug, Clone, Copy, Default)]
pub struct QueueSize {
    /// Number of stanzas.
    pub stanzas: usize,
    /// Total size of the stanzas, in bytes.
    pub bytes: usize,
}

#[derive(Default)]
pub struct Queue {
    max_saved: QueueSize,
    max_unsaved: QueueSize,
    /// The stanzas in memory, each with the newest message ID seen when it arrived.
    live: VecDeque<(MessageId, Arc<Delivery>)>,
    saved: QueueSize,
    unsaved: QueueSize,
    newest: MessageId,
    /// The remainder of the last page read from the store.
    backlog: VecDeque<Arc<Delivery>>,
    behind: Option<CatchUp>,
    /// The highest ID read from the store. IDs increase in commit order, so a stanza that arrives
    /// with an ID up to this has already been read.
    ever_read: MessageId,
    /// Saved stanzas that a stream has taken but not confirmed.
    unconfirmed: VecDeque<MessageId>,
    /// Incremented whenever reading restarts. A page from an earlier round is discarded.
    round: u64,
}

#[derive(Default)]
struct CatchUp {
    read_to: MessageId,
    /// Saved stanzas were evicted from memory since the read began, so the read may not reach the
    /// end of the store's queue.
    has_overflowed: bool,
    /// The store has more than one page.
    is_far_behind: bool,
    /// The last read failed. Unsaved stanzas are then sent without waiting for the store.
    is_store_unavailable: bool,
}

/// A store read in progress.
pub struct PageRead {
    pub after: MessageId,
    /// The stanzas that were unconfirmed when the read began. The page may contain them even if
    /// they are confirmed in the meantime.
    pub unconfirmed: HashSet<MessageId>,
    round: u64,
}

impl Queue {
    pub fn new(most_saved: QueueSize, most_unsaved: QueueSize) -> Queue {
        Queue {
            max_saved: most_saved,
            max_unsaved: most_unsaved,
            ..Queue::default()
        }
    }

    /// Appends a stanza. If `merges` is set or the queue is full, presence replaces older presence
    /// between the same two JIDs.
    pub fn put(&mut self, delivery: &Arc<Delivery>, merges: bool) -> Result<(), LimitKind> {
        match delivery.saved {
            Some(id) if id <= self.ever_read => return Ok(()),
            Some(id) => {
                self.newest = self.newest.max(id);
                if self.saved.exceeded(self.max_saved).is_some() {
                    self.remove_live(|queued| queued.saved.is_some());
                    let behind = self.behind.get_or_insert(CatchUp {
                        read_to: self.ever_read,
                        ..CatchUp::default()
                    });
                    (behind.has_overflowed, behind.is_far_behind) = (true, true);
                }
            }
            None => {
                if merges || self.unsaved.exceeded(self.max_unsaved).is_some() {
                    self.remove_live(|queued| replaces(&delivery.stanza, &queued.stanza));
                }
                self.unsaved
                    .exceeded(self.max_unsaved)
                    .map_or(Ok(()), Err)?;
            }
        }
        self.size_of(delivery).add(delivery);
        self.live.push_back((self.newest, delivery.clone()));
        Ok(())
    }

    /// Takes the next stanza for the stream. Returns `None` if the queue is empty or waiting for a
    /// page.
    pub fn take(&mut self) -> Option<Arc<Delivery>> {
        let unsaved = || {
            self.live
                .iter()
                .enumerate()
                .find(|(_, (_, queued))| queued.saved.is_none())
        };
        let next = match (self.backlog.front(), &self.behind) {
            (None, None) => self.take_live(0),
            (None, Some(behind)) if behind.is_store_unavailable => self.take_live(unsaved()?.0),
            (None, Some(_)) => None,
            (Some(stored), _) => match self.live.front() {
                Some((after, first))
                    if first.saved.is_none()
                        && Some(*after) < stored.saved
                        && first.time <= stored.time =>
                {
                    self.take_live(0)
                }
                _ => self.backlog.pop_front(),
            },
        }?;
        self.unconfirmed.extend(next.saved);
        Some(next)
    }

    pub fn confirm(&mut self, id: MessageId) {
        if let Some(at) = self
            .unconfirmed
            .iter()
            .position(|unconfirmed| *unconfirmed == id)
        {
            self.unconfirmed.remove(at);
        }
    }

    /// Rewinds after the stream has ended. Its saved stanzas are read from the store again, and
    /// `again` is queued before the other unsaved ones.
    pub fn rewind(&mut self, again: Vec<Arc<Delivery>>) {
        for delivery in again.into_iter().rev() {
            self.unsaved.add(&delivery);
            self.live.push_front((MessageId(0), delivery));
        }
        self.unconfirmed.clear();
        self.reread();
    }

    /// Restarts reading from the beginning of the store's queue.
    pub fn reread(&mut self) {
        self.round += 1;
        self.backlog.clear();
        self.behind = Some(CatchUp {
            is_far_behind: self.is_backlogged(),
            ..CatchUp::default()
        });
    }

    pub fn wants_page(&self) -> bool {
        self.behind.is_some() && self.backlog.is_empty()
    }

    pub fn begin_read(&mut self) -> Option<PageRead> {
        let behind = self.behind.as_mut().filter(|_| self.backlog.is_empty())?;
        behind.has_overflowed = false;
        Some(PageRead {
            after: behind.read_to,
            unconfirmed: self.unconfirmed.iter().copied().collect(),
            round: self.round,
        })
    }

    /// Accepts a page from the store. An ID without a delivery is skipped, unless that stanza is
    /// also in memory. An empty page is the last.
    pub fn end_read(
        &mut self,
        reading: &PageRead,
        page: Vec<(MessageId, Option<Delivery>)>,
        is_full: bool,
    ) {
        let Some(behind) = self.behind.as_mut().filter(|_| reading.round == self.round) else {
            return;
        };
        let last = page.last().map_or(behind.read_to, |(id, _)| *id);
        (behind.read_to, behind.is_store_unavailable) = (last, false);
        let has_overflowed = behind.has_overflowed;
        self.ever_read = self.ever_read.max(last);
        let live = self.remove_live(|queued| queued.saved.is_some_and(|id| id <= last));
        let mut live: HashMap<_, _> = live
            .into_iter()
            .map(|delivery| (delivery.saved, delivery))
            .collect();
        // Under steady load no page is empty, so a partial page that ends with a stanza in memory
        // also counts as the last.
        let has_caught_up = page.is_empty() || (!is_full && live.contains_key(&Some(last)));
        self.backlog.extend(
            page.into_iter()
                .filter_map(|(id, read)| live.remove(&Some(id)).or(read.map(Arc::new))),
        );
        self.behind.take_if(|behind| {
            behind.is_far_behind |= is_full;
            has_caught_up && !has_overflowed
        });
    }

    pub fn fail_read(&mut self) {
        self.behind
            .iter_mut()
            .for_each(|behind| behind.is_store_unavailable = true);
    }

    /// Drops the saved stanzas up to `last`, which have been bounced and removed from the store.
    pub fn forget_up_to(&mut self, last: MessageId) {
        self.ever_read = self.ever_read.max(last);
        self.remove_live(|queued| queued.saved.is_some_and(|id| id <= last));
    }

    pub fn remove_live(&mut self, which: impl Fn(&Delivery) -> bool) -> Vec<Arc<Delivery>> {
        let mut removed = Vec::new();
        self.live.retain(|(_, queued)| {
            let goes = which(queued);
            removed.extend(goes.then(|| queued.clone()));
            !goes
        });
        removed
            .iter()
            .for_each(|delivery| self.size_of(delivery).subtract(delivery));
        removed
    }

    /// Releases the memory allocated during a burst.
    pub fn shrink(&mut self) {
        self.live.shrink_to_fit();
        self.backlog.shrink_to_fit();
        self.unconfirmed.shrink_to_fit();
    }

    /// Returns the number of stanzas in memory.
    pub fn stanzas(&self) -> usize {
        self.live.len() + self.backlog.len()
    }

    pub fn unsaved_stanzas(&self) -> usize {
        self.unsaved.stanzas
    }

    /// Returns whether the backlog is so large that new messages must be counted against the limit.
    pub fn is_backlogged(&self) -> bool {
        self.behind
            .as_ref()
            .is_some_and(|behind| behind.is_far_behind)
    }

    fn take_live(&mut self, at: usize) -> Option<Arc<Delivery>> {
        let (_, delivery) = self.live.remove(at)?;
        self.size_of(&delivery).subtract(&delivery);
        Some(delivery)
    }

    fn size_of(&mut self, delivery: &Delivery) -> &mut QueueSize {
        if delivery.saved.is_some() {
            &mut self.saved
        } else {
            &mut self.unsaved
        }
    }
}

impl QueueSize {
    /// Adds a delivery to the totals.
    pub fn add(&mut self, delivery: &Delivery) {
        self.stanzas += 1;
        self.bytes += delivery.bytes as usize;
    }

    /// Subtracts a delivery that was added before.
    pub fn subtract(&mut self, delivery: &Delivery) {
        self.stanzas -= 1;
        self.bytes -= delivery.bytes as usize;
    }

    fn exceeded(self, most: QueueSize) -> Option<LimitKind> {
        let stanzas = (self.stanzas >= most.stanzas).then_some(LimitKind::UnsavedStanzas);
        stanzas.or((self.bytes >= most.bytes).then_some(LimitKind::UnsavedBytes))
    }
}

/// Returns whether `new` supersedes `old`. MUC presence is excluded: a status change must not
/// replace a join, and a room's presence must not replace another's status codes.
fn replaces(new: &Stanza, old: &Stanza) -> bool {
    let is_status = |stanza: &Stanza| matches!(stanza.type_, Type::None | Type::Unavailable);
    let is_of_room =
        |stanza: &Stanza| stanza.payload.has_ns(ns::MUC) || stanza.payload.has_ns(ns::MUC_USER);
    (new.kind, old.kind) == (Kind::Presence, Kind::Presence)
        && ((is_status(new) && is_status(old))
            || (new.type_, old.type_) == (Type::Probe, Type::Probe))
        && (&new.to, &new.from) == (&old.to, &old.from)
        && !is_of_room(new)
        && !is_of_room(old)
}

#[cfg(test)]
mod tests {
    use rand::{RngExt, SeedableRng};

    use super::*;

    fn numbered(number: u64, is_saved: bool) -> Delivery {
        let stanza = Stanza::message(Type::Chat).with_id(&number.to_string());
        Delivery::saved(stanza, 0, is_saved.then_some(MessageId(number)))
    }

    #[test]
    fn overflows_rereads_and_late_confirmations_keep_the_order_and_repeat_nothing() {
        for seed in 0..200 {
            let mut chance = rand::rngs::StdRng::seed_from_u64(seed);
            let most = |stanzas| QueueSize {
                stanzas,
                bytes: usize::MAX,
            };
            let mut queue = Queue::new(most(4), most(1000));
            let mut store = Vec::<MessageId>::new();
            let mut taken = Vec::<u64>::new();
            let mut read = None;
            let mut count = 0u64;
            for step in 0..3000 {
                match chance.random_range(0..10u8) {
                    0..3 if step < 400 => {
                        count += 1;
                        let delivery = Arc::new(numbered(count, chance.random_bool(0.7)));
                        store.extend(delivery.saved);
                        queue.put(&delivery, false).unwrap();
                    }
                    3 if step < 400 && step % 5 == 0 => queue.reread(),
                    4 => {
                        if let Some(id) = queue.unconfirmed.front().copied() {
                            store.retain(|stored| *stored != id);
                            queue.confirm(id);
                        }
                    }
                    5 | 6 => match read.take() {
                        Some((reading, page, is_full)) => queue.end_read(&reading, page, is_full),
                        None => {
                            read = queue.begin_read().map(|reading| {
                                let ids = store.iter().filter(|id| **id > reading.after).take(3);
                                let load = |id: &MessageId| {
                                    (!reading.unconfirmed.contains(id))
                                        .then(|| numbered(id.0, true))
                                };
                                let page: Vec<_> = ids.map(|id| (*id, load(id))).collect();
                                let is_full = page.len() == 3;
                                (reading, page, is_full)
                            })
                        }
                    },
                    _ => taken.extend(
                        queue
                            .take()
                            .map(|next| next.stanza.id.as_deref().unwrap().parse::<u64>().unwrap()),
                    ),
                }
            }
            assert_eq!(taken, (1..=count).collect::<Vec<_>>(), "seed {seed}");
        }
    }

    #[test]
    fn newer_presence_replaces_older_but_no_join() {
        let mut queue = Queue::new(
            QueueSize::default(),
            QueueSize {
                stanzas: 2,
                bytes: 10_000,
            },
        );
        let mut put = |xml: &str| {
            queue.put(
                &Arc::new(Delivery::new(
                    Stanza::read_trusted(xml.as_bytes()).unwrap(),
                    0,
                )),
                true,
            )
        };
        put(
            "<presence id='join' to='a@b/c'><x xmlns='http://jabber.org/protocol/muc'/></presence>",
        )
        .unwrap();
        put("<presence id='old' to='a@b/c'/>").unwrap();
        put("<presence id='new' to='a@b/c'/>").unwrap();
        assert_eq!(
            put("<presence to='other@b'/>"),
            Err(LimitKind::UnsavedStanzas)
        );
        let ids: Vec<Arc<str>> = std::iter::from_fn(|| queue.take())
            .filter_map(|next| next.stanza.id.clone())
            .collect();
        assert_eq!(ids, ["join", "new"].map(Arc::<str>::from));
    }
}
