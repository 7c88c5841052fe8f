//! An in-memory store for tests and scenarios. Its data is lost when the process exits.
//!
//! It implements the full semantics (one test suite runs against every store) and supports fault
//! injection: a test can make reads and writes fail or delay them.

mod files;
mod nodes;
mod outage;
mod outbox;
mod pubsub;
mod rooms;
mod roster;
mod routing;
mod small_tables;
mod state;
mod upgrade;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use futures_util::TryFutureExt;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use parking_lot::Mutex;
use xmpp_core::BareJid;

use crate::archive::{ArchiveFilter, PageEnd};
use crate::idempotency::NewKey;
use crate::leases::LocalLeases;
use crate::nodes::LocalNodes;
use crate::outbox::{OutboxGate, WriteEvents};
use crate::routing::{RoutingRecord, WithRoster};
use crate::*;
pub use outage::Interruption;
use state::State;

/// An in-memory [`Store`] with fault injection.
#[derive(Default)]
pub struct MemoryStore {
    /// A synchronous mutex, because no critical section blocks or awaits.
    state: Arc<Mutex<State>>,
    /// Acknowledgements that are never written to the shared state. See [`MemoryStore::shared`].
    own_acks: Option<Mutex<BTreeSet<(AccountNumber, MessageId)>>>,
    faults: Mutex<Faults>,
    /// Admits events to the outbox. `None` if there is no event stream.
    gate: Option<Arc<OutboxGate>>,
    leases: LocalLeases,
    nodes: LocalNodes,
    /// The number of roster rows read so far.
    roster_rows: AtomicUsize,
    /// Distinguishes the handles that [`MemoryStore::connect`] returns.
    writer_id: WriterId,
}

#[derive(Debug, Clone, Default)]
struct Faults {
    writes: Option<StoreError>,
    reads: Option<StoreError>,
    delay: Option<Duration>,
    read_delay: Option<Duration>,
    outage: Option<outage::Outage>,
    /// Dropped by [`MemoryStore::heal`], which ends the outage.
    healed: Option<Arc<tokio::sync::watch::Sender<()>>>,
    closed: bool,
}

impl MemoryStore {
    /// Creates an empty store without an outbox.
    pub fn new() -> MemoryStore {
        MemoryStore::default()
    }

    /// Creates an empty store that writes events to its outbox if `gate` is set.
    pub fn with_outbox(gate: Option<Arc<OutboxGate>>) -> MemoryStore {
        MemoryStore {
            gate,
            ..MemoryStore::default()
        }
    }

    /// Returns a handle on the same data for a second node that never persists its
    /// acknowledgements.
    pub fn shared(&self) -> MemoryStore {
        MemoryStore {
            state: self.state.clone(),
            own_acks: Some(Mutex::default()),
            ..MemoryStore::default()
        }
    }

    /// Makes every write and save fail with `error`, without any effect, until
    /// [`MemoryStore::heal`].
    pub fn fail_writes(&self, error: StoreError) {
        self.faults.lock().writes = Some(error);
    }

    /// Makes every read fail with `error` until [`MemoryStore::heal`].
    pub fn fail_reads(&self, error: StoreError) {
        self.faults.lock().reads = Some(error);
    }

    /// Delays every write and save by `time` before it is applied, until [`MemoryStore::heal`].
    pub fn delay(&self, time: Duration) {
        self.faults.lock().delay = Some(time);
    }

    /// Delays every read by `time` until [`MemoryStore::heal`].
    pub fn delay_reads(&self, time: Duration) {
        self.faults.lock().read_delay = Some(time);
    }

    /// Clears all injected faults and reopens a closed store, as a restart would.
    pub fn heal(&self) {
        *self.faults.lock() = Faults::default();
    }

    /// Returns the number of stored messages, both queued and archived.
    pub fn count_messages(&self) -> usize {
        self.state.lock().messages.len()
    }

    /// Returns the number of roster rows read so far.
    pub fn count_roster_rows(&self) -> usize {
        self.roster_rows.load(Ordering::Relaxed)
    }

    fn save_in(
        &self,
        state: &mut State,
        drafts: Vec<NewMessage>,
    ) -> Result<Vec<MessageId>, StoreError> {
        drafts.iter().try_for_each(NewMessage::check)?;
        let Some(gate) = self.gate.as_ref().filter(|gate| gate.records_messages()) else {
            return Ok(drafts.into_iter().map(|draft| state.save(draft)).collect());
        };
        gate.admit()?;
        let (ids, (rows, bytes)) = state.save_with_events(drafts, now());
        gate.record_added(rows, bytes);
        Ok(ids)
    }

    async fn change<T>(
        &self,
        change: impl FnOnce(&mut State) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let faults = self.faults.lock().clone();
        if let Some(delay) = faults.delay {
            tokio::time::sleep(delay).await;
        }
        match faults.writes {
            _ if faults.closed => Err(StoreError::closed()),
            Some(error) => Err(error),
            None => change(&mut self.state.lock()),
        }
    }

    fn read<'a, T: Send + 'a>(
        &self,
        read: impl FnOnce(&State) -> Result<T, StoreError>,
    ) -> StoreFut<'a, T> {
        let faults = self.faults.lock().clone();
        let answer = match faults.reads {
            _ if faults.closed => Err(StoreError::closed()),
            Some(error) => Err(error),
            None => read(&self.state.lock()),
        };
        match faults.read_delay {
            None => Box::pin(std::future::ready(answer)),
            Some(delay) => Box::pin(async move {
                tokio::time::sleep(delay).await;
                answer
            }),
        }
    }
}

impl Users for MemoryStore {
    fn account<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Account>> {
        self.read(|state| Ok(state.accounts.get(jid).map(|record| record.account.clone())))
    }

    fn routing_record<'a>(
        &'a self,
        jid: &'a BareJid,
        with_roster: WithRoster,
    ) -> StoreFut<'a, Option<RoutingRecord>> {
        self.read(|state| Ok(self.routing_record_in(state, jid, with_roster)))
    }

    fn secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>> {
        self.read(|state| {
            let record = state.accounts.get(jid);
            Ok(record.map(|record| Secrets {
                by_hash: record.secrets.clone(),
                banned: record.account.banned.is_some(),
            }))
        })
    }

    fn accounts<'a>(
        &'a self,
        domain: &'a str,
        after: Option<&'a BareJid>,
        limit: usize,
    ) -> StoreFut<'a, Vec<Account>> {
        self.read(|state| {
            let of_domain = state.accounts.values().map(|record| &record.account);
            let of_domain = of_domain.filter(|account| account.jid.domain() == domain);
            let behind = of_domain.filter(|account| after.is_none_or(|after| account.jid > *after));
            Ok(behind.take(limit).cloned().collect())
        })
    }

    fn count_accounts<'a>(&'a self, domain: &'a str) -> StoreFut<'a, u64> {
        self.read(|state| {
            Ok(state
                .accounts
                .keys()
                .filter(|jid| jid.domain() == domain)
                .count() as u64)
        })
    }

    fn last_logout<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>> {
        self.read(|state| {
            Ok(state
                .owned(owner)
                .and_then(|record| record.last_logout.clone()))
        })
    }

    fn logout_times<'a>(
        &'a self,
        owners: &'a [AccountNumber],
    ) -> StoreFut<'a, Vec<(AccountNumber, Millis)>> {
        self.read(|state| {
            let times = owners.iter().filter_map(|&owner| {
                let (time, _) = state.owned(owner)?.last_logout.as_ref()?;
                Some((owner, *time))
            });
            Ok(times.collect())
        })
    }
}

impl Rosters for MemoryStore {
    fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster> {
        self.read(|state| {
            let roster = state
                .owned(owner)
                .map_or_default(|record| record.roster.all());
            self.roster_rows
                .fetch_add(roster.items.len(), Ordering::Relaxed);
            Ok(roster)
        })
    }

    fn roster_since<'a>(
        &'a self,
        owner: AccountNumber,
        version: RosterVersion,
    ) -> StoreFut<'a, Option<Vec<RosterChange>>> {
        self.read(|state| {
            let changes = state
                .owned(owner)
                .and_then(|record| record.roster.since(version));
            self.roster_rows
                .fetch_add(changes.as_ref().map_or(0, Vec::len), Ordering::Relaxed);
            Ok(changes)
        })
    }

    fn subscription_requests<'a>(
        &'a self,
        owner: AccountNumber,
    ) -> StoreFut<'a, Vec<(BareJid, Bytes)>> {
        self.read(|state| {
            let requests = state
                .owned(owner)
                .map_or_default(|record| record.roster.requests());
            self.roster_rows
                .fetch_add(requests.len(), Ordering::Relaxed);
            Ok(requests)
        })
    }

    fn approvers<'a>(&'a self, contact: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>> {
        self.read(move |state| {
            let accounts = state.accounts.iter();
            let approvers = accounts.filter(|(_, record)| record.roster.has_approved(contact));
            Ok(approvers.take(limit).map(|(jid, _)| jid.clone()).collect())
        })
    }
}

impl OfflineQueue for MemoryStore {
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        let taken = self.unwritten_acks(owner);
        self.read(|state| {
            let mut waiting = state.waiting(owner, after, limit.saturating_add(taken.len()));
            waiting.retain(|saved| !taken.contains(&saved.id));
            waiting.truncate(limit);
            Ok(waiting)
        })
    }

    fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        self.read(|state| {
            Ok(state
                .owned(owner)
                .map_or(0, |record| record.waiting.len() as u64))
        })
    }

    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        match &self.own_acks {
            Some(acks) => _ = acks.lock().insert((owner, id)),
            None => self.state.lock().acknowledge(owner, id),
        }
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        let Some(acks) = &self.own_acks else {
            return Vec::new();
        };
        acks.lock()
            .range((owner, MessageId(0))..=(owner, MessageId(u64::MAX)))
            .map(|(_, id)| *id)
            .collect()
    }
}

impl Archive for MemoryStore {
    fn archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        self.read(|state| {
            let matching = state
                .archived(owner, filter)
                .map(|(id, kept)| kept.saved(id, owner));
            Ok(match end {
                PageEnd::Oldest => matching.take(limit).collect(),
                PageEnd::Newest => {
                    let mut page: Vec<StoredMessage> = matching.rev().take(limit).collect();
                    page.reverse();
                    page
                }
            })
        })
    }

    fn count_archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        at_most: u64,
    ) -> StoreFut<'a, u64> {
        self.read(|state| Ok((state.archived(owner, filter).count() as u64).min(at_most)))
    }

    fn expired_owners<'a>(
        &'a self,
        kind: EntryKind,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        self.read(move |state| {
            let all = ArchiveFilter::default();
            let oldest = |owner| match kind {
                EntryKind::Archived => Some(state.archived(owner, &all).next()?.1.time),
                EntryKind::Queued => Some(state.waiting(owner, MessageId(0), 1).first()?.time),
            };
            let is_expired =
                |owner: &AccountNumber| oldest(*owner).is_some_and(|time| time < before);
            Ok(owners.iter().copied().filter(is_expired).collect())
        })
    }

    fn verify_archives<'a>(&'a self) -> StoreFut<'a, ArchiveCheckReport> {
        self.read(|state| Ok(state.verify()))
    }
}

impl Items for MemoryStore {
    fn item<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<Bytes>> {
        self.read(|state| {
            let collection = state
                .owned(owner)
                .and_then(|record| record.items.get(collection));
            Ok(collection.and_then(|items| items.get(key)).cloned())
        })
    }

    fn items<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        self.read(|state| {
            let collection = state
                .owned(owner)
                .and_then(|record| record.items.get(collection));
            let items = collection.into_iter().flatten();
            Ok(items
                .map(|(key, value)| (key.clone(), value.clone()))
                .collect())
        })
    }

    fn items_with_keys<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
        keys: &'a [String],
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        Box::pin(async move {
            let mut items = self.items(owner, collection).await?;
            items.retain(|(key, _)| keys.contains(key));
            Ok(items)
        })
    }

    fn values_of<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>> {
        self.read(|state| {
            let values = owners.iter().filter_map(|&owner| {
                let items = state.owned(owner)?.items.get(collection)?;
                Some(items.values().map(move |value| (owner, value.clone())))
            });
            Ok(values.flatten().collect())
        })
    }

    fn item_of_each<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>> {
        self.read(|state| {
            let values = owners.iter().filter_map(|&owner| {
                let items = state.owned(owner)?.items.get(collection)?;
                Some((owner, items.get(key)?.clone()))
            });
            Ok(values.collect())
        })
    }

    fn collection_lengths<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, u64)>> {
        self.read(|state| {
            let lengths = owners.iter().filter_map(|&owner| {
                let items = state.owned(owner)?.items.get(collection)?;
                (!items.is_empty()).then_some((owner, items.len() as u64))
            });
            Ok(lengths.collect())
        })
    }

    fn collections<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<String>> {
        self.read(|state| {
            let collections = state
                .owned(owner)
                .into_iter()
                .flat_map(|record| &record.items);
            Ok(collections
                .filter(|(_, items)| !items.is_empty())
                .map(|(name, _)| name.clone())
                .collect())
        })
    }

    fn login_item<'a>(
        &'a self,
        jid: &'a BareJid,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<LoginItem>> {
        self.read(|state| {
            Ok(state.accounts.get(jid).and_then(|record| {
                Some(LoginItem {
                    owner: record.account.number,
                    banned: record.account.banned.is_some(),
                    salts: record
                        .secrets
                        .iter()
                        .map(|secret| secret.salt.clone())
                        .collect(),
                    value: record.items.get(collection)?.get(key)?.clone(),
                })
            }))
        })
    }

    fn owners<'a>(
        &'a self,
        collection: &'a str,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, BareJid)>> {
        self.read(|state| {
            let records = state.accounts.values().filter(|record| {
                record
                    .items
                    .get(collection)
                    .is_some_and(|items| !items.is_empty())
            });
            let mut owners: Vec<_> = records
                .map(|record| (record.account.number, record.account.jid.clone()))
                .collect();
            owners.sort();
            Ok(owners
                .into_iter()
                .filter(|(number, _)| *number > after)
                .take(limit)
                .collect())
        })
    }

    fn shared_item<'a>(&'a self, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>> {
        self.read(|state| {
            let collection = state.shared_items.get(collection);
            let item = collection.and_then(|items| items.iter().find(|item| item.0 == key));
            Ok(item.map(|item| item.1.clone()))
        })
    }
}

impl Leases for MemoryStore {
    fn lease<'a>(
        &'a self,
        job: Job,
        holder: &'a str,
        time: Duration,
    ) -> StoreFut<'a, Option<Lease>> {
        Box::pin(self.change(move |_| Ok(self.leases.lease(job, holder, time))))
    }

    fn release<'a>(&'a self, lease: &'a Lease) -> StoreFut<'a, ()> {
        Box::pin(self.change(|_| {
            self.leases.release(lease);
            Ok(())
        }))
    }
}

impl Store for MemoryStore {
    fn parts(&self) -> StoreParts<'_> {
        StoreParts {
            is_shared: false,
            has_peer_index: false,
            writer_id: self.writer_id,
            pubsub: self,
            small_tables: self,
            catalogue: None,
            failover: None,
            replica: None,
            outbox_shards: None,
            outbox_gate: self.gate.as_deref(),
            push_scan: None,
            roster_batches: None,
        }
    }

    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, WriteResult> {
        Box::pin(self.change(move |state| {
            let time = now();
            let events = self
                .gate
                .as_ref()
                .and_then(|_| WriteEvents::of(&write, time));
            let written = state.apply(&self.leases, write)?;
            *state.write_counts.entry(self.writer_id).or_default() += 1;
            if let Some(gate) = &self.gate {
                let (rows, bytes) = events.map_or((0, 0), |events| state.put_events(&events, time));
                gate.record_added(rows, bytes);
                if let WriteResult::Deleted(deleted) = &written {
                    gate.record_deleted(deleted.rows, deleted.bytes);
                }
            }
            Ok(written)
        }))
    }

    fn save_if<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        condition: SaveCondition,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        let saving = self.commit(move |state| {
            if let SaveCondition::Fenced(fence) = condition {
                state.fenced(fence)?;
            }
            state.small_tables.check_unused(&keys)?;
            let ids = self.save_in(state, drafts)?;
            state.small_tables.add_keys(keys);
            Ok(ids)
        });
        Box::pin(saving.map_ok(Some))
    }

    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        self.claim(rooms)
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        Box::pin(self.change(move |state| {
            Ok(state
                .shared_secrets
                .entry(name.to_owned())
                .or_insert(proposed)
                .clone())
        }))
    }

    fn barrier<'a>(&'a self, _: AccountNumber) -> StoreFut<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn queued_writes(&self) -> usize {
        0
    }

    fn flush<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn write_counts<'a>(&'a self) -> StoreFut<'a, WriteCounts> {
        Box::pin(std::future::ready(Ok(self
            .state
            .lock()
            .write_counts
            .clone())))
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(self.change(|state| {
            *state.health_checks.entry(self.writer_id).or_default() += 1;
            Ok(())
        }))
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        self.faults.lock().closed = true;
        Box::pin(std::future::ready(()))
    }
}

fn now() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_millis() as u64)
}
