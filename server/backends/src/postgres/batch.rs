//! The messages of one commit, laid out as the array parameters of one statement.

use meerkat_storage::idempotency::NewKey;
use meerkat_storage::outbox::{PackedRow, Packer};
use meerkat_storage::{AccountNumber, Fence, NewMessage, Owner};
use sqlx::postgres::PgConnection;

use super::pool::Query;
use super::primary::history::Commit;
use super::riders::{RiderResults, Riders};

#[derive(Default)]
pub struct Batch {
    times: Vec<i64>,
    stanzas: Vec<Vec<u8>>,
    /// All owners of each message. `None` if its only entry is in an offline queue.
    shared: Vec<Option<String>>,
    places: Vec<i32>,
    owners: Vec<i64>,
    roles: Vec<i16>,
    peers: Vec<i64>,
    /// The outbox rows for these messages, if an event stream is configured.
    events: Vec<PackedRow>,
    /// The fences of the rooms among the owners.
    pub fences: Vec<Fence>,
    /// The accounts whose earlier saves, on any node, must end before this commit does.
    pub barriers: Vec<AccountNumber>,
    /// The idempotency keys of the messages.
    pub keys: Vec<NewKey>,
}

/// The result of saving a batch.
pub struct SavedBatch {
    /// The first id. The others are consecutive.
    pub first: i64,
    /// All owners existed, as far as is known.
    pub complete: bool,
}

/// The arguments of `meerkat_admit`.
pub struct Guard {
    /// Milliseconds since the Unix epoch, by the database's clock.
    pub deadline: i64,
    pub last_id: i64,
}

/// The statement of [`Batch::try_save`]. Its row has the first id, and the results of the riders.
pub type Save<'a> = Query<
    'a,
    (
        Option<i64>,
        Option<bool>,
        Option<Vec<bool>>,
        Option<Vec<i64>>,
    ),
>;

/// A larger batch spreads the overhead of the general function, and is more likely to meet a lock. The
/// number of its owners may also exceed PostgreSQL's default `max_locks_per_transaction`.
const SIMPLE_ENTRIES: usize = 48;

const WAITS: i16 = 1;
const ARCHIVED: i16 = 2;
const SENT: i16 = 4;
const ALONE: i16 = 8;

const SAVE: &str = "SELECT first, complete
    FROM meerkat_save_batch($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16)";

/// Saves messages and their events. Outbox positions are assigned while the owners are locked.
macro_rules! save_with_events {
    () => { "WITH saved AS MATERIALIZED (
        SELECT first, complete
        FROM meerkat_save_batch($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16)
    ), told AS (
        INSERT INTO outbox (first, events, content) SELECT saved.first, e.events, e.content
        FROM saved, unnest($17::integer[], $18::bytea[]) WITH ORDINALITY AS e (events, content, place)
        ORDER BY e.place
    ) " };
}

const SAVE_WITH_EVENTS: &str = concat!(save_with_events!(), "SELECT first, complete FROM saved");
const SAVE_WITH_KEYS: &str = concat!(
    save_with_events!(),
    "SELECT meerkat_store_keys(first, $19, $20, $21), complete FROM saved"
);

macro_rules! try_save {
    ($events:literal) => { concat!(
        "WITH saved AS MATERIALIZED (
            SELECT meerkat_try_save($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13) AS first
        )", $events, "
        SELECT first, meerkat_try_take(first, $14, $15), meerkat_try_log_out(first, $16, $17, $18),
            meerkat_try_publish(first, $19, $20, $21, $22)
        FROM saved"
    ) };
}

const TRY_SAVE: &str = try_save!("");
const TRY_SAVE_WITH_EVENTS: &str = try_save!(
    ", told AS (
        INSERT INTO outbox (first, events, content) SELECT saved.first, e.events, e.content
        FROM saved, unnest($23::integer[], $24::bytea[]) WITH ORDINALITY AS e (events, content, place)
        WHERE saved.first IS NOT NULL ORDER BY e.place
    )"
);

impl Batch {
    pub fn new<'a>(drafts: impl Iterator<Item = &'a NewMessage>) -> Batch {
        let mut batch = Batch::default();
        drafts.for_each(|draft| batch.push(draft));
        batch
    }

    /// Builds a batch that also writes events to the outbox.
    pub fn with_events<'a>(drafts: impl Iterator<Item = &'a NewMessage>) -> Batch {
        let mut batch = Batch::default();
        let mut packer = Packer::default();
        for (draft, offset) in drafts.zip(0..) {
            packer.message(offset, draft);
            batch.push(draft);
        }
        batch.events = packer.finish();
        batch
    }

    /// Returns the number of rows and bytes that the batch adds to the outbox.
    pub fn outbox_usage(&self) -> (u64, u64) {
        let bytes = self.events.iter().map(|row| row.content.len() as u64).sum();
        (self.events.len() as u64, bytes)
    }

    fn push(&mut self, draft: &NewMessage) {
        let first = self.places.len();
        self.times.push(draft.time as i64);
        let place = self.times.len() as i32;
        for owner in &draft.owners {
            self.push_entry(first, place, owner);
        }
        let entries = self.places.len() - first;
        let is_alone = entries == 1 && self.roles[first..] == [WAITS];
        if is_alone {
            self.roles[first] |= ALONE;
        }
        let all = || format!("{{{}}}", join(&self.owners[first..]));
        self.shared.push((!is_alone).then(all));
        // A message without owners is never read.
        self.stanzas.push(if entries == 0 {
            Vec::new()
        } else {
            draft.stanza.to_vec()
        });
    }

    /// Adds an owner's entry. An owner that is listed twice gets one entry with both roles.
    fn push_entry(&mut self, first: usize, place: i32, owner: &Owner) {
        let role = owner.role;
        let role = if role.waits { WAITS } else { 0 }
            | if role.archived { ARCHIVED } else { 0 }
            | if role.sent { SENT } else { 0 };
        if role & (WAITS | ARCHIVED) == 0 {
            return;
        }
        let account = owner.account.0 as i64;
        if let Some(same) = self.owners[first..]
            .iter()
            .position(|other| *other == account)
        {
            self.roles[first + same] |= role;
            return;
        }
        self.places.push(place);
        self.owners.push(account);
        self.roles.push(role);
        self.peers.push(owner.peer.0 as i64);
    }

    pub fn is_empty(&self) -> bool {
        self.times.is_empty()
    }

    pub fn len(&self) -> usize {
        self.times.len()
    }

    /// Returns the owner of each new offline queue entry, once per entry.
    pub fn waiting(&self) -> impl Iterator<Item = AccountNumber> {
        let entries = self.owners.iter().zip(&self.roles);
        entries
            .filter(|(_, role)| **role & WAITS != 0)
            .map(|(owner, _)| AccountNumber(*owner as u64))
    }

    /// Returns the accounts to lock. They are sorted, so that concurrent commits cannot deadlock.
    fn accounts_to_lock(&self) -> Vec<i64> {
        let rooms = self.fences.iter().map(|fence| &fence.room);
        let others = rooms.chain(&self.barriers).map(|account| account.0 as i64);
        let mut accounts: Vec<i64> = self.owners.iter().copied().chain(others).collect();
        accounts.sort_unstable();
        accounts.dedup();
        accounts
    }

    /// Returns whether the batch suits [`Batch::try_save`].
    pub fn is_simple(&self) -> bool {
        let has_two_epochs = |fence: &Fence| {
            (self.fences.iter()).any(|other| other.room == fence.room && other.epoch != fence.epoch)
        };
        self.keys.is_empty()
            && self.barriers.is_empty()
            && self.len().max(self.owners.len() + self.fences.len()) <= SIMPLE_ENTRIES
            && !self.fences.iter().any(has_two_epochs)
    }

    /// Saves the batch and its riders, unless that would have to wait or fail.
    pub async fn try_save(
        &self,
        connection: &mut PgConnection,
        commit: Commit,
        guard: Guard,
        riders: &Riders,
    ) -> Result<Option<(SavedBatch, RiderResults)>, sqlx::Error> {
        let locked = self.accounts_to_lock();
        let epoch = |account: &i64| {
            let fence = self.fences.iter().find(|it| it.room.0 as i64 == *account);
            fence.map(|fence| fence.epoch as i64)
        };
        let epochs: Vec<Option<i64>> = locked.iter().map(epoch).collect();
        let has_events = !self.events.is_empty();
        let save = sqlx::query_as(if has_events {
            TRY_SAVE_WITH_EVENTS
        } else {
            TRY_SAVE
        })
        .bind(commit.boot)
        .bind(commit.number)
        .bind(guard.deadline)
        .bind(guard.last_id)
        .bind(locked)
        .bind(epochs);
        let mut save = riders.bind(self.bind_messages(save));
        if has_events {
            save = self.bind_events(save);
        }
        let (first, has_taken, logouts, publishes) = save.fetch_one(connection).await?;
        let (complete, results) = (
            true,
            RiderResults {
                has_taken,
                logouts,
                publishes,
            },
        );
        Ok(first.map(|first| (SavedBatch { first, complete }, results)))
    }

    fn bind_messages<'a, T>(&'a self, query: Query<'a, T>) -> Query<'a, T> {
        query
            .bind(&self.times)
            .bind(&self.stanzas)
            .bind(&self.shared)
            .bind(&self.places)
            .bind(&self.owners)
            .bind(&self.roles)
            .bind(&self.peers)
    }

    fn bind_events<'a, T>(&'a self, query: Query<'a, T>) -> Query<'a, T> {
        let counts: Vec<i32> = self.events.iter().map(|row| row.events as i32).collect();
        let contents: Vec<&[u8]> = self.events.iter().map(|row| &row.content[..]).collect();
        query.bind(counts).bind(contents)
    }

    /// Saves the batch. It is durable when this returns.
    pub async fn save(
        &self,
        connection: &mut PgConnection,
        commit: Commit,
        node: &str,
        guard: Guard,
    ) -> Result<SavedBatch, sqlx::Error> {
        let has_keys = !self.keys.is_empty();
        let sql = if has_keys {
            SAVE_WITH_KEYS
        } else if self.events.is_empty() {
            SAVE
        } else {
            SAVE_WITH_EVENTS
        };
        let (rooms, epochs): (Vec<_>, Vec<_>) = self
            .fences
            .iter()
            .map(|fence| (fence.room.0 as i64, fence.epoch as i64))
            .unzip();
        let save = sqlx::query_as(sql)
            .bind(commit.boot)
            .bind(node)
            .bind(commit.number);
        let mut save = self
            .bind_messages(save)
            .bind(rooms)
            .bind(epochs)
            .bind(guard.deadline)
            .bind(guard.last_id)
            .bind(self.accounts_to_lock())
            .bind(!self.barriers.is_empty());
        if has_keys || !self.events.is_empty() {
            save = self.bind_events(save);
        }
        if has_keys {
            let (hashes, expiries, values): (Vec<i64>, Vec<i64>, Vec<&[u8]>) = (self.keys.iter())
                .map(|key| (key.hash.0 as i64, key.expires as i64, &key.value[..]))
                .collect();
            save = save.bind(hashes).bind(expiries).bind(values);
        }
        let (first, complete) = save.fetch_one(connection).await?;
        Ok(SavedBatch { first, complete })
    }

    #[cfg(feature = "sqlite")]
    pub fn entries(&self) -> usize {
        let both = self
            .roles
            .iter()
            .filter(|role| **role & (WAITS | ARCHIVED) == WAITS | ARCHIVED)
            .count();
        self.roles.len() + both
    }

    /// Writes the messages with their existing ids. All their owners must exist.
    pub async fn copy(
        &self,
        connection: &mut PgConnection,
        ids: &[i64],
    ) -> Result<(), sqlx::Error> {
        sqlx::query(
            "INSERT INTO message (id, time, owners, stanza)
             SELECT m.id, 'epoch'::timestamptz + m.millis * interval '1 millisecond', m.everyone::bigint[], m.bytes
             FROM unnest($1::bigint[], $2::bigint[], $3::text[], $4::bytea[]) AS m (id, millis, everyone, bytes)",
        )
        .bind(ids)
        .bind(&self.times)
        .bind(&self.shared)
        .bind(&self.stanzas)
        .execute(&mut *connection)
        .await?;
        let own: Vec<i64> = self
            .places
            .iter()
            .filter_map(|place| ids.get(*place as usize - 1))
            .copied()
            .collect();
        for sql in [
            "INSERT INTO waiting (owner, id, bond)
             SELECT e.account, e.id, CASE WHEN e.role & 8 <> 0 THEN 0 WHEN e.role & 2 <> 0 THEN 2 ELSE 1 END
             FROM unnest($1::bigint[], $2::bigint[], $3::smallint[], $4::bigint[]) AS e (account, id, role, peer)
             WHERE e.role & 1 <> 0",
            "INSERT INTO archive (owner, id, peer, sent) SELECT e.account, e.id, e.peer, e.role & 4 <> 0
             FROM unnest($1::bigint[], $2::bigint[], $3::smallint[], $4::bigint[]) AS e (account, id, role, peer)
             WHERE e.role & 2 <> 0",
        ] {
            let insert = sqlx::query(sql).bind(&self.owners).bind(&own).bind(&self.roles).bind(&self.peers);
            insert.execute(&mut *connection).await?;
        }
        Ok(())
    }
}

fn join(owners: &[i64]) -> String {
    owners
        .iter()
        .map(i64::to_string)
        .collect::<Vec<_>>()
        .join(",")
}

#[cfg(test)]
mod tests {
    use meerkat_storage::{RemoteJidHash, Role};

    use super::*;

    fn batch<const N: usize>(owners: [(u64, Role); N]) -> Batch {
        let owners = owners.into_iter().map(|(number, role)| Owner {
            account: AccountNumber(number),
            role,
            peer: RemoteJidHash(3),
        });
        let draft = NewMessage {
            time: 7,
            owners: owners.collect(),
            stanza: "<message/>".into(),
        };
        Batch::new([&draft, &draft].into_iter())
    }

    const ARCHIVE: Role = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    const SENT_COPY: Role = Role {
        waits: false,
        archived: true,
        sent: true,
    };

    #[test]
    fn message_with_a_single_offline_entry_is_marked_alone() {
        let batch = batch([(1, Role::QUEUED)]);
        assert_eq!(
            (batch.places.as_slice(), batch.roles.as_slice()),
            (&[1, 2][..], &[9, 9][..])
        );
        assert_eq!(batch.shared, [None, None]);
        assert_eq!(batch.waiting().count(), 2);
    }

    #[test]
    fn shared_message_lists_its_owners() {
        let batch = batch([(1, SENT_COPY), (2, ARCHIVE)]);
        assert_eq!(batch.roles, [6, 3, 6, 3]);
        assert_eq!(batch.shared[1].as_deref(), Some("{1,2}"));
    }

    /// The message is not deleted with its offline entry, because the archive keeps it.
    #[test]
    fn archived_message_lists_its_single_owner() {
        let batch = batch([(5, ARCHIVE)]);
        assert_eq!(
            (batch.roles[0], batch.shared[0].as_deref()),
            (3, Some("{5}"))
        );
    }

    #[test]
    fn duplicate_owner_gets_one_entry() {
        let batch = batch([(1, SENT_COPY), (1, ARCHIVE)]);
        assert_eq!(
            (batch.places.as_slice(), batch.roles.as_slice()),
            (&[1, 2][..], &[7, 7][..])
        );
    }

    #[test]
    fn message_without_owners_has_no_entry() {
        let batch = batch([(
            1,
            Role {
                waits: false,
                archived: false,
                sent: true,
            },
        )]);
        assert!(batch.places.is_empty() && batch.stanzas.iter().all(Vec::is_empty));
        assert_eq!(batch.len(), 2);
    }
}
