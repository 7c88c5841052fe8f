//! The server's metrics and their Prometheus exposition.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_storage::cache::{CacheAction, CacheOutcome};
use meerkat_storage::{
    BackendKind, CacheObserver, ColdUsage, Operation, PoolState, QueueFull, StoreError,
    StoreObserver,
};
use parking_lot::Mutex;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::{Registry, Unit};
use xmpp_core::{Condition, Kind, StreamCondition, StreamError};

use crate::backends::BackendMetrics;
use crate::blobs::BlobMetrics;
use crate::cluster::ClusterMetrics;
use crate::events::EventMetrics;
use crate::federation::RemoteMetrics;
use crate::instruments::{Counter, Gauge, Histogram, Per};
use crate::labels::{LoginResult, Mechanism, Queue, SessionState, StoreFailure};
use crate::limit::LimitKind;
use crate::page::{self, Page};
use crate::pubsub::PubsubMetrics;
use crate::push::PushMetrics;
use crate::rooms::RoomMetrics;
use crate::{otlp, process};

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
    /// The number of files in the cold archive.
    pub cold_files: Gauge,
    /// The total size of the cold archive.
    pub cold_bytes: Gauge,
    /// The number of messages in the cold archive.
    pub cold_messages: Gauge,
    /// Metrics of the event stream.
    pub events: Arc<EventMetrics>,
    /// Metrics of the cluster.
    pub cluster: ClusterMetrics,
    /// Metrics of federation and components.
    pub remote: RemoteMetrics,
    /// Metrics of MUC rooms.
    pub rooms: RoomMetrics,
    /// Metrics of PubSub and PEP.
    pub pubsub: PubsubMetrics,
    /// Metrics of push notifications.
    pub push: PushMetrics,
    /// Trace spans that the collector accepted.
    pub spans_exported: Counter,
    /// Trace spans that were dropped or rejected.
    pub spans_lost: Counter,
    /// The highest number of consecutive failed ACME orders of any domain.
    pub acme_failures: Gauge,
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
            route_duration: Histogram::new(DURATIONS),
            store_batch_writes: Histogram::new(BATCH_SIZES),
            store_batch_duration: Histogram::new(DURATIONS),
            store_failures: Per::default(),
            commits_in_doubt: Counter::default(),
            database_rollbacks: Counter::default(),
            backends: BackendMetrics::default(),
            cache_operations: Per::default(),
            queue_length: Per::default(),
            refusals: Per::default(),
            stream_errors: Per::default(),
            stanza_errors: Per::default(),
            blobs: BlobMetrics::default(),
            cold_files: Gauge::default(),
            cold_bytes: Gauge::default(),
            cold_messages: Gauge::default(),
            events: Arc::default(),
            cluster: ClusterMetrics::default(),
            remote: RemoteMetrics::default(),
            rooms: RoomMetrics::default(),
            pubsub: PubsubMetrics::default(),
            push: PushMetrics::default(),
            spans_exported: Counter::default(),
            spans_lost: Counter::default(),
            acme_failures: Gauge::default(),
            certificates: Mutex::default(),
            started: SystemTime::now(),
        }
    }
}

const MICROSECOND: u64 = 1_000;
const MILLISECOND: u64 = 1_000_000;
const SECOND: u64 = 1_000_000_000;

/// Histogram bucket bounds in nanoseconds.
pub(crate) const DURATIONS: &[u64] = &[
    10 * MICROSECOND,
    25 * MICROSECOND,
    50 * MICROSECOND,
    100 * MICROSECOND,
    250 * MICROSECOND,
    500 * MICROSECOND,
    MILLISECOND,
    5 * MILLISECOND / 2,
    5 * MILLISECOND,
    10 * MILLISECOND,
    25 * MILLISECOND,
    50 * MILLISECOND,
    100 * MILLISECOND,
    250 * MILLISECOND,
    SECOND,
    10 * SECOND,
];

pub(crate) const BATCH_SIZES: &[u64] = &[1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 4_096];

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

    /// Renders all metrics in the OpenMetrics text format.
    pub fn exposition(self: &Arc<Self>) -> String {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(self.clone()));
        let mut text = String::new();
        // Writing to a string cannot fail.
        let _ = encode(&mut text, &registry);
        text
    }

    /// Renders all metrics in the Prometheus text format 0.0.4.
    pub fn text(self: &Arc<Self>) -> String {
        page::to_prometheus_text(&self.exposition())
    }
}

impl StoreObserver for Metrics {
    fn committed(&self, writes: usize, elapsed: Duration) {
        self.store_batch_writes.observe(writes as u64);
        self.store_batch_duration.observe_duration(elapsed);
    }

    fn failed(&self, error: &StoreError) {
        let failure = match error {
            StoreError::Unavailable(_) | StoreError::InDoubt(_) => StoreFailure::Unavailable,
            StoreError::Conflict(_) => StoreFailure::Conflict,
            StoreError::Full(_) => StoreFailure::Full,
            StoreError::Corrupt(_) => StoreFailure::Damaged,
        };
        self.store_failures.of(failure).add(1);
    }

    fn queue_full(&self, queue: QueueFull) {
        self.limit_reached(match queue {
            QueueFull::Writes => LimitKind::WaitingWrites,
            QueueFull::Bytes => LimitKind::WaitingBytes,
            QueueFull::Outbox => LimitKind::MaxBytes,
        });
    }

    fn operation_finished(&self, operation: Operation, elapsed: Duration, succeeded: bool) {
        self.backends
            .record_operation(operation, elapsed, succeeded);
    }

    fn batched(&self, backend: BackendKind, items: usize) {
        self.backends.record_batch(backend, items);
    }

    fn in_doubt(&self) {
        self.commits_in_doubt.add(1);
    }

    fn rolled_back(&self) {
        self.database_rollbacks.add(1);
    }

    fn cold(&self, usage: ColdUsage) {
        let number = |count: u64| i64::try_from(count).unwrap_or(i64::MAX);
        self.cold_files.set(number(usage.files));
        self.cold_bytes.set(number(usage.bytes));
        self.cold_messages.set(number(usage.messages));
    }

    fn pooled(&self, backend: BackendKind, state: PoolState, change: i64) {
        self.backends.record_pool_change(backend, state, change);
    }
}

impl CacheObserver for Metrics {
    fn record(&self, action: CacheAction, outcome: CacheOutcome) {
        self.cache_operations.of((action, outcome)).add(1);
    }
}

impl Collector for Metrics {
    fn encode(&self, encoder: DescriptorEncoder) -> fmt::Result {
        let mut page = Page(encoder);
        self.traffic(&mut page)?;
        self.remote.write_metrics(&mut page)?;
        self.rooms.write_metrics(&mut page)?;
        self.pubsub.write_metrics(&mut page)?;
        self.push.write_metrics(&mut page)?;
        self.store(&mut page)?;
        self.cold_archive(&mut page)?;
        self.events.write_metrics(&mut page)?;
        self.cluster.write_metrics(&mut page)?;
        self.backends.write_metrics(&mut page)?;
        self.errors(&mut page)?;
        otlp::write_metrics(self, &mut page)?;
        self.build_and_certificates(&mut page)?;
        self.process(&mut page)
    }
}

impl Metrics {
    fn traffic(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_connections",
            "Open client connections.",
            None,
            self.connections.value(),
        )?;
        let accepted = self.connections_accepted.value();
        page.counter(
            "meerkat_connections_accepted",
            "Accepted client connections.",
            None,
            accepted,
        )?;
        page.gauges(
            "meerkat_sessions",
            "Client sessions that are connected or awaiting resumption.",
            &self.sessions,
        )?;
        page.counters(
            "meerkat_stanzas_received",
            "Stanzas received from clients.",
            &self.stanzas_received,
        )?;
        page.counters(
            "meerkat_stanzas_sent",
            "Stanzas sent to clients.",
            &self.stanzas_sent,
        )?;
        let bytes = Some(Unit::Bytes);
        let received = self.bytes_received.value();
        page.counter(
            "meerkat_received",
            "Bytes received from clients, excluding TLS overhead.",
            bytes.clone(),
            received,
        )?;
        page.counter(
            "meerkat_sent",
            "Bytes sent to clients, excluding TLS overhead.",
            bytes,
            self.bytes_sent.value(),
        )?;
        page.counters(
            "meerkat_logins",
            "Login attempts, by mechanism and result.",
            &self.logins,
        )?;
        let created = self.accounts_created.value();
        page.counter(
            "meerkat_accounts_created",
            "Accounts created by clients and operators.",
            None,
            created,
        )?;
        let help = "Time from reading a stanza until it is queued for its recipients, saved, answered or rejected.";
        page.histogram(
            "meerkat_route_duration",
            help,
            Some(Unit::Seconds),
            &self.route_duration,
        )
    }

    fn cold_archive(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_cold_files",
            "Files in the cold archive.",
            None,
            self.cold_files.value(),
        )?;
        let help = "Total size of the files in the cold archive.";
        page.gauge(
            "meerkat_cold",
            help,
            Some(Unit::Bytes),
            self.cold_bytes.value(),
        )?;
        page.gauge(
            "meerkat_cold_messages",
            "Messages in the cold archive.",
            None,
            self.cold_messages.value(),
        )
    }

    fn store(&self, page: &mut Page) -> fmt::Result {
        let help = "Writes per database transaction.";
        page.histogram(
            "meerkat_store_batch_writes",
            help,
            None,
            &self.store_batch_writes,
        )?;
        let help = "Duration of database transactions.";
        page.histogram(
            "meerkat_store_batch_duration",
            help,
            Some(Unit::Seconds),
            &self.store_batch_duration,
        )?;
        page.counters(
            "meerkat_store_failures",
            "Failed database operations, by kind of error.",
            &self.store_failures,
        )?;
        let help = "Commits whose reply was lost and whose outcome could not be looked up in time.";
        page.counter(
            "meerkat_database_commits_in_doubt",
            help,
            None,
            self.commits_in_doubt.value(),
        )?;
        let help = "Failovers and restores that lost commits which this node had acknowledged.";
        page.counter(
            "meerkat_database_rollbacks",
            help,
            None,
            self.database_rollbacks.value(),
        )?;
        let help = "Requests to the shared Redis cache.";
        page.counters("meerkat_cache_operations", help, &self.cache_operations)?;
        page.gauges(
            "meerkat_queue_length",
            "Queued database writes, stanzas awaiting their commit, and passwords awaiting hashing.",
            &self.queue_length,
        )?;
        self.blobs.write_metrics(page)
    }

    fn errors(&self, page: &mut Page) -> fmt::Result {
        page.counters(
            "meerkat_refusals",
            "Operations rejected or throttled, by limit. The label is the last part of a key in config/meerkat.toml, or open_files.",
            &self.refusals,
        )?;
        page.counters(
            "meerkat_stream_errors",
            "Stream errors sent.",
            &self.stream_errors,
        )?;
        page.counters(
            "meerkat_stanza_errors",
            "Stanza errors returned by the server.",
            &self.stanza_errors,
        )
    }

    fn build_and_certificates(&self, page: &mut Page) -> fmt::Result {
        let mut family = page.family(
            "meerkat_build_info",
            "Always 1. The label is the running version.",
            None,
            MetricType::Gauge,
        )?;
        family
            .encode_family(&[("version", env!("CARGO_PKG_VERSION"))])?
            .encode_gauge(&1)?;

        let help = "Expiry time of each certificate, in seconds since the Unix epoch.";
        let name = "meerkat_certificate_expiry_timestamp";
        let mut family = page.family(name, help, Some(&Unit::Seconds), MetricType::Gauge)?;
        let certificates = self.certificates.lock();
        for (certificate, validity) in certificates.iter() {
            family
                .encode_family(&[("certificate", certificate.as_str())])?
                .encode_gauge(&validity.end)?;
        }

        let help = "Length of each certificate's validity period.";
        let mut family = page.family(
            "meerkat_certificate_lifetime",
            help,
            Some(&Unit::Seconds),
            MetricType::Gauge,
        )?;
        for (certificate, validity) in certificates.iter() {
            let lifetime = validity.end - validity.start;
            family
                .encode_family(&[("certificate", certificate.as_str())])?
                .encode_gauge(&lifetime)?;
        }

        let help = "Highest number of consecutive failed ACME orders of any domain.";
        page.gauge(
            "meerkat_acme_failures",
            help,
            None,
            self.acme_failures.value(),
        )
    }

    /// Writes the standard process metrics, with the names that all Prometheus client libraries
    /// use.
    fn process(&self, page: &mut Page) -> fmt::Result {
        let bytes = Some(Unit::Bytes);
        let seconds = Some(Unit::Seconds);
        let started = self
            .started
            .duration_since(UNIX_EPOCH)
            .unwrap_or_default()
            .as_secs_f64();
        page.gauge(
            "process_start_time",
            "Start time of the process, in seconds since the Unix epoch.",
            seconds.clone(),
            started,
        )?;
        let Some(usage) = process::usage() else {
            return Ok(());
        };
        page.counter(
            "process_cpu",
            "User and system CPU time.",
            seconds,
            usage.cpu_seconds,
        )?;
        page.gauge(
            "process_resident_memory",
            "Resident memory size.",
            bytes.clone(),
            usage.resident_bytes,
        )?;
        page.gauge(
            "process_virtual_memory",
            "Virtual memory size.",
            bytes,
            usage.virtual_bytes,
        )?;
        page.gauge(
            "process_open_fds",
            "Open file descriptors.",
            None,
            usage.open_files,
        )?;
        if let Some(max) = usage.max_open_files {
            page.gauge(
                "process_max_fds",
                "Maximum number of open file descriptors.",
                None,
                max,
            )?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recorded_values_appear_in_the_exposition() {
        let metrics = Arc::new(Metrics::default());
        metrics.stanza_in(Kind::Presence);
        metrics.stanza_in(Kind::Presence);
        metrics.bytes_out(300);
        metrics.sessions.of(SessionState::Resumable).add(3);
        metrics.sessions.of(SessionState::Resumable).add(-1);
        metrics.login(Mechanism::ScramSha1Plus, LoginResult::NotAuthorized);
        metrics.limit_reached(LimitKind::RosterItems);
        metrics.throttled();
        metrics.routed(Duration::from_micros(20));
        metrics.committed(64, Duration::from_millis(3));
        metrics.failed(&StoreError::no_space("disk".into()));
        metrics.stanza_error(Condition::ServiceUnavailable);
        metrics.set_certificates([("/a \"b\".pem".to_owned(), 1_792_224_000..1_800_000_000)]);
        let text = metrics.exposition();
        let expected = [
            "meerkat_stanzas_received_total{kind=\"presence\"} 2",
            "meerkat_stanzas_received_total{kind=\"iq\"} 0",
            "meerkat_sent_bytes_total 300",
            "meerkat_sessions{state=\"resumable\"} 2",
            "meerkat_logins_total{mechanism=\"SCRAM-SHA-1-PLUS\",result=\"not-authorized\"} 1",
            "meerkat_refusals_total{bound=\"roster_items\"} 1",
            "meerkat_refusals_total{bound=\"bytes_per_second\"} 1",
            "meerkat_route_duration_seconds_bucket{le=\"0.00001\"} 0",
            "meerkat_route_duration_seconds_bucket{le=\"0.000025\"} 1",
            "meerkat_route_duration_seconds_bucket{le=\"+Inf\"} 1",
            "meerkat_store_batch_writes_sum 64.0",
            "meerkat_store_batch_duration_seconds_count 1",
            "meerkat_store_failures_total{kind=\"full\"} 1",
            "meerkat_stanza_errors_total{condition=\"service-unavailable\"} 1",
            "meerkat_certificate_expiry_timestamp_seconds{certificate=\"/a \\\"b\\\".pem\"} 1800000000",
        ];
        for line in expected {
            assert!(
                text.lines().any(|found| found == line),
                "{line}\nis not in\n{text}"
            );
        }
    }
}
