//! Renders the metrics for Prometheus, with their names and descriptions.

use std::fmt;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::{Registry, Unit};

use super::Metrics;
use crate::page::{self, Page};
use crate::{otlp, process};

impl Metrics {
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

impl Collector for Metrics {
    fn encode(&self, encoder: DescriptorEncoder) -> fmt::Result {
        let mut page = Page(encoder);
        self.traffic(&mut page)?;
        self.remote.write_metrics(&mut page)?;
        self.archive.write_metrics(&mut page)?;
        self.overload.write_metrics(&mut page)?;
        self.rooms.write_metrics(&mut page)?;
        self.pubsub.write_metrics(&mut page)?;
        self.push.write_metrics(&mut page)?;
        self.filter.write_metrics(&mut page)?;
        self.groups.write_metrics(&mut page)?;
        self.spam.write_metrics(&mut page)?;
        self.turn.write_metrics(&mut page)?;
        self.store(&mut page)?;
        self.wal(&mut page)?;
        self.cold_archive(&mut page)?;
        self.backups.write_metrics(&mut page)?;
        self.events.write_metrics(&mut page)?;
        self.cluster.write_metrics(&mut page)?;
        self.replica.write_metrics(&mut page)?;
        self.backends.write_metrics(&mut page)?;
        self.errors(&mut page)?;
        otlp::write_metrics(self, &mut page)?;
        self.build_and_certificates(&mut page)?;
        self.renewals.write_metrics(&mut page)?;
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
        page.counter(
            "meerkat_password_resets",
            "Passwords that users have set through a reset link.",
            None,
            self.password_resets.value(),
        )?;
        let help = "Time from reading a stanza until it is queued for its recipients, saved, answered or rejected.";
        page.histogram(
            "meerkat_route_duration",
            help,
            Some(Unit::Seconds),
            &self.route_duration,
        )
    }

    fn wal(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_sqlite_wal_backlog",
            "Size of the part of SQLite's write-ahead log that has not been checkpointed.",
            Some(Unit::Bytes),
            self.wal_backlog_bytes.value(),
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
        page.gauge(
            "meerkat_database_unclustered_servers",
            "Servers that serve one of this node's domains from the same database, but are not clustered with it.",
            None,
            self.unclustered_servers.value(),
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

        let help =
            "HTTP listeners with `redirect` that wait for another program to release their port.";
        page.gauge(
            "meerkat_unbound_listeners",
            help,
            None,
            self.unbound_listeners.value(),
        )?;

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
