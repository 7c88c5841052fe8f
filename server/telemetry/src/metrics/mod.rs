//! The server's metrics, and the methods that record them.

pub(crate) mod buckets;
mod exposition;
mod observers;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use meerkat_storage::cache::{CacheAction, CacheOutcome};
use parking_lot::Mutex;
use xmpp_core::{Condition, Kind, StreamCondition, StreamError};

use crate::archive::ArchiveMetrics;
use crate::backends::BackendMetrics;
use crate::backups::BackupMetrics;
use crate::blobs::BlobMetrics;
use crate::cluster::ClusterMetrics;
use crate::events::EventMetrics;
use crate::federation::RemoteMetrics;
use crate::filter::FilterMetrics;
use crate::groups::GroupMetrics;
use crate::instruments::{Counter, Gauge, Histogram, Per};
use crate::labels::{LoginResult, Mechanism, Queue, SessionState, StoreFailure};
use crate::limit::LimitKind;
use crate::overload::OverloadMetrics;
use crate::pubsub::PubsubMetrics;
use crate::push::PushMetrics;
use crate::renewals::RenewalMetrics;
use crate::replica::ReplicaMetrics;
use crate::rooms::RoomMetrics;
use crate::spam::SpamMetrics;
use crate::turn::TurnMetrics;
use buckets::{BATCH_SIZES, DURATIONS};

/// All metrics of the server. Frequent events, such as stanzas, have methods; rare ones update the
/// public fields directly.
#[derive(Debug)]
pub struct Metrics {
    /// Open client connections, authenticated or not.
    pub connections: Gauge,
    /// Accepted client connections.
    pub connections_accepted: Counter,
    /// Sessions, by connection state.
    pub sessions: Per<SessionState, Gauge>,
    /// Stanzas received from clients.
    pub stanzas_received: Per<Kind, Counter>,
    /// Stanzas sent to clients.
    pub stanzas_sent: Per<Kind, Counter>,
    /// Bytes received from clients, after TLS decryption.
    pub bytes_received: Counter,
    /// Bytes sent to clients, before TLS encryption.
    pub bytes_sent: Counter,
    /// Login attempts, by mechanism and result.
    pub logins: Per<(Mechanism, LoginResult), Counter>,
    /// Accounts created by clients and operators.
    pub accounts_created: Counter,
    /// Passwords that users have set through a reset link.
    pub password_resets: Counter,
    /// The time from reading a client's stanza until it is handled.
    pub route_duration: Histogram,
    /// Writes per database transaction.
    pub store_batch_writes: Histogram,
    /// The duration of database transactions.
    pub store_batch_duration: Histogram,
    /// Failed store operations.
    pub store_failures: Per<StoreFailure, Counter>,
    /// Commits whose outcome could not be determined in time (delivery: unanswered-commit).
    pub commits_in_doubt: Counter,
    /// Failovers and restores that lost acknowledged commits.
    pub database_rollbacks: Counter,
    /// Servers outside the cluster that serve one of this node's domains from the same database.
    pub unclustered_servers: Gauge,
    /// Metrics of backends.
    pub backends: BackendMetrics,
    /// Requests to the shared Redis cache, by action and outcome.
    pub cache_operations: Per<(CacheAction, CacheOutcome), Counter>,
    /// The lengths of the server-wide queues.
    pub queue_length: Per<Queue, Gauge>,
    /// Operations rejected or throttled, by limit.
    pub refusals: Per<LimitKind, Counter>,
    /// Stream errors that were sent.
    pub stream_errors: Per<StreamCondition, Counter>,
    /// Stanza errors that the server itself returned.
    pub stanza_errors: Per<Condition, Counter>,
    /// Metrics of upload storage.
    pub blobs: BlobMetrics,
    /// The part of SQLite's WAL that has not been checkpointed.
    pub wal_backlog_bytes: Gauge,
    /// The number of files in the cold archive.
    pub cold_files: Gauge,
    /// The total size of the cold archive.
    pub cold_bytes: Gauge,
    /// The number of messages in the cold archive.
    pub cold_messages: Gauge,
    /// Metrics of backups.
    pub backups: BackupMetrics,
    /// Metrics of the event stream.
    pub events: Arc<EventMetrics>,
    /// Metrics of the cluster.
    pub cluster: ClusterMetrics,
    /// Metrics of this node's copy of a replicated store.
    pub replica: ReplicaMetrics,
    /// Metrics of federation and components.
    pub remote: RemoteMetrics,
    /// Metrics of archive queries.
    pub archive: ArchiveMetrics,
    /// Metrics of the memory budget and of load shedding.
    pub overload: OverloadMetrics,
    /// Metrics of MUC rooms.
    pub rooms: RoomMetrics,
    /// Metrics of PubSub and PEP.
    pub pubsub: PubsubMetrics,
    /// Metrics of push notifications.
    pub push: PushMetrics,
    /// Metrics of the message filter.
    pub filter: FilterMetrics,
    /// Metrics of groups.
    pub groups: GroupMetrics,
    /// Metrics of the spam defense.
    pub spam: SpamMetrics,
    /// Metrics of what expires, and of what is copied from outside.
    pub renewals: RenewalMetrics,
    /// Metrics of the TURN server.
    pub turn: TurnMetrics,
    /// Trace spans that the collector accepted.
    pub spans_exported: Counter,
    /// Trace spans that were dropped or rejected.
    pub spans_lost: Counter,
    /// The highest number of consecutive failed ACME orders of any domain.
    pub acme_failures: Gauge,
    /// The redirecting HTTP listeners whose port another program holds.
    pub unbound_listeners: Gauge,
    /// The validity period of each certificate in Unix seconds, by file.
    certificates: Mutex<BTreeMap<String, Range<i64>>>,
    started: SystemTime,
}

impl Default for Metrics {
    fn default() -> Self {
        Metrics {
            connections: Gauge::default(),
            connections_accepted: Counter::default(),
            sessions: Per::default(),
            stanzas_received: Per::default(),
            stanzas_sent: Per::default(),
            bytes_received: Counter::default(),
            bytes_sent: Counter::default(),
            logins: Per::default(),
            accounts_created: Counter::default(),
            password_resets: Counter::default(),
            route_duration: Histogram::new(DURATIONS),
            store_batch_writes: Histogram::new(BATCH_SIZES),
            store_batch_duration: Histogram::new(DURATIONS),
            store_failures: Per::default(),
            commits_in_doubt: Counter::default(),
            database_rollbacks: Counter::default(),
            unclustered_servers: Gauge::default(),
            backends: BackendMetrics::default(),
            cache_operations: Per::default(),
            queue_length: Per::default(),
            refusals: Per::default(),
            stream_errors: Per::default(),
            stanza_errors: Per::default(),
            blobs: BlobMetrics::default(),
            wal_backlog_bytes: Gauge::default(),
            cold_files: Gauge::default(),
            cold_bytes: Gauge::default(),
            cold_messages: Gauge::default(),
            backups: BackupMetrics::default(),
            events: Arc::default(),
            cluster: ClusterMetrics::default(),
            replica: ReplicaMetrics::default(),
            remote: RemoteMetrics::default(),
            archive: ArchiveMetrics::default(),
            overload: OverloadMetrics::default(),
            rooms: RoomMetrics::default(),
            pubsub: PubsubMetrics::default(),
            push: PushMetrics::default(),
            filter: FilterMetrics::default(),
            groups: GroupMetrics::default(),
            spam: SpamMetrics::default(),
            renewals: RenewalMetrics::default(),
            turn: TurnMetrics::default(),
            spans_exported: Counter::default(),
            spans_lost: Counter::default(),
            acme_failures: Gauge::default(),
            unbound_listeners: Gauge::default(),
            certificates: Mutex::default(),
            started: SystemTime::now(),
        }
    }
}

impl Metrics {
    /// Counts a stanza received from a client.
    pub fn stanza_in(&self, kind: Kind) {
        self.stanzas_received.of(kind).add(1);
    }

    /// Counts a stanza sent to a client.
    pub fn stanza_out(&self, kind: Kind) {
        self.stanzas_sent.of(kind).add(1);
    }

    /// Counts bytes received from a client.
    pub fn bytes_in(&self, bytes: usize) {
        self.bytes_received.add(bytes as u64);
    }

    /// Counts bytes sent to a client.
    pub fn bytes_out(&self, bytes: usize) {
        self.bytes_sent.add(bytes as u64);
    }

    /// Records the time that handling a stanza took.
    pub fn routed(&self, elapsed: Duration) {
        self.route_duration.observe_duration(elapsed);
    }

    /// Counts a login attempt.
    pub fn login(&self, mechanism: Mechanism, result: LoginResult) {
        self.logins.of((mechanism, result)).add(1);
    }

    /// Counts an operation that a limit rejected or throttled.
    pub fn limit_reached(&self, limit: LimitKind) {
        self.refusals.of(limit).add(1);
    }

    /// Counts a session that was throttled for exceeding its rate limit.
    pub fn throttled(&self) {
        self.limit_reached(LimitKind::BytesPerSecond);
    }

    /// Counts a sent stream error, and the exceeded limit that caused it, if any.
    pub fn stream_error(&self, error: &StreamError) {
        self.stream_errors.of(error.condition).add(1);
        error
            .exceeded
            .into_iter()
            .for_each(|exceeded| self.limit_reached(exceeded.into()));
    }

    /// Counts a stanza error that the server returned.
    pub fn stanza_error(&self, condition: Condition) {
        self.stanza_errors.of(condition).add(1);
    }

    /// Replaces the set of certificates in use. Each has its validity period in Unix seconds.
    pub fn set_certificates(&self, validity: impl IntoIterator<Item = (String, Range<i64>)>) {
        *self.certificates.lock() = validity.into_iter().collect();
    }
}
