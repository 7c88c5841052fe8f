//! Small writes that share the commit of a save: read positions, logouts and acknowledgements.
//!
//! A rider never holds up the messages. If it meets a lock or anything unusual, it is left out, and
//! takes its ordinary path. Each is idempotent, so it also does that after a lost reply.

use meerkat_storage::pubsub::PubsubWrite;
use meerkat_storage::{Write, WriteResult};
use tokio::sync::{OwnedSemaphorePermit, oneshot};
use xmpp_core::ns;

use super::apply::Publish;
use super::batch::Save;
use super::write_state::{Pair, WriteState};

/// The number of writes that may wait for a save. Under a higher load, the pool is faster than the
/// writer's one connection.
pub const MAX_RIDERS: usize = 16;
/// More acknowledgements than this are worth a statement of their own.
const MAX_ACKS: usize = 32;
/// The size of a read position is a small part of this.
const MAX_ITEM_BYTES: u64 = 1_024;

pub struct Rider {
    /// A write for which [`can_ride`] holds.
    pub write: Write,
    /// Dropping this means that the write had no effect.
    pub reply: oneshot::Sender<Ride>,
    pub _permit: OwnedSemaphorePermit,
}

/// The outcome of a rider.
pub enum Ride {
    Written(WriteResult),
    /// The reply to its commit was lost.
    Unknown,
}

/// The riders of one commit.
#[derive(Default)]
pub struct Riders {
    publishes: Vec<Rider>,
    logouts: Vec<Rider>,
    acks: Vec<Pair>,
}

/// The results of `meerkat_try_take`, `meerkat_try_log_out` and `meerkat_try_publish`.
#[derive(Default)]
pub struct RiderResults {
    pub has_taken: Option<bool>,
    pub logouts: Option<Vec<bool>>,
    pub publishes: Option<Vec<i64>>,
}

pub fn can_ride(write: &Write) -> bool {
    match write {
        Write::SetLastLogout { .. } => true,
        Write::Pubsub(write) => read_position(write).is_some(),
        _ => false,
    }
}

fn read_position(write: &PubsubWrite) -> Option<Publish<'_>> {
    Publish::of(write).filter(|it| it.at.name == ns::DISPLAYED && it.item.bytes <= MAX_ITEM_BYTES)
}

impl Rider {
    fn publish(&self) -> Option<Publish<'_>> {
        match &self.write {
            Write::Pubsub(write) => Publish::of(write),
            _ => None,
        }
    }
}

impl Riders {
    pub fn push(&mut self, rider: Rider) {
        match rider.write {
            Write::Pubsub(_) => self.publishes.push(rider),
            _ => self.logouts.push(rider),
        }
    }

    pub fn add_acks(&mut self, write_state: &WriteState) {
        if write_state.count_acks() <= MAX_ACKS {
            self.acks = write_state.acks(MAX_ACKS);
        }
    }

    /// Returns the number of writes that have a caller.
    pub fn len(&self) -> usize {
        self.publishes.len() + self.logouts.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Binds nine arrays. An empty one is NULL, so that its function is not called.
    pub fn bind<'a>(&'a self, query: Save<'a>) -> Save<'a> {
        fn array<T>(elements: impl IntoIterator<Item = T>) -> Option<Vec<T>> {
            Some(Vec::from_iter(elements)).filter(|array| !array.is_empty())
        }
        let logouts = self.logouts.iter().filter_map(|rider| match &rider.write {
            Write::SetLastLogout {
                owner,
                time,
                status,
            } => Some((owner.0 as i64, *time as i64, &**status)),
            _ => None,
        });
        let publishes = self.publishes.iter().filter_map(Rider::publish);
        query
            .bind(array(self.acks.iter().map(|(owner, _)| owner.0 as i64)))
            .bind(array(self.acks.iter().map(|(_, id)| id.0 as i64)))
            .bind(array(logouts.clone().map(|(owner, ..)| owner)))
            .bind(array(logouts.clone().map(|(_, time, _)| time)))
            .bind(array(logouts.map(|(.., status)| status)))
            .bind(array(publishes.clone().flat_map(|it| it.numbers())))
            .bind(array(publishes.clone().map(|it| &*it.item.id)))
            .bind(array(publishes.clone().map(|it| &*it.item.publisher)))
            .bind(array(publishes.map(|it| &it.item.payload[..])))
    }

    /// Answers the riders that were committed, and returns their number.
    pub fn finish(self, results: RiderResults, write_state: &WriteState) -> usize {
        if results.has_taken == Some(true) {
            write_state.deleted(&self.acks);
        }
        let logouts = self
            .logouts
            .into_iter()
            .zip(results.logouts.unwrap_or_default());
        let mut written: Vec<_> = logouts
            .filter_map(|(rider, is_set)| is_set.then_some((rider, WriteResult::Done)))
            .collect();
        let counters = results.publishes.unwrap_or_default();
        for (rider, place) in self.publishes.into_iter().zip(1..) {
            if let Some(&[_, sequence, audience, items, subscribers, bytes]) =
                counters.chunks(6).find(|row| row[0] == place)
                && let Some(publish) = rider.publish()
            {
                let result = publish.result((sequence, audience, items, subscribers, bytes));
                written.push((rider, result));
            }
        }
        let count = written.len();
        for (rider, result) in written {
            // The caller may be gone.
            let _ = rider.reply.send(Ride::Written(result));
        }
        count
    }

    /// Reports that the riders may have been committed.
    pub fn lose(self) {
        for rider in self.publishes.into_iter().chain(self.logouts) {
            let _ = rider.reply.send(Ride::Unknown);
        }
    }
}
