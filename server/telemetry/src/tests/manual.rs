//! Checks that the tables in docs/reference/metrics.md match the metrics that the server exposes.

use std::fmt::Write;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::testing::assert_generated;
use meerkat_storage::replica::ReplicaStatus;
use meerkat_storage::{BackendKind, Operation, PoolState, StoreObserver};

use super::exposition::{Family, families, set_renewals};
use crate::metrics::Metrics;

/// The maximum number of label values that a table lists.
const NAMED_VALUES: usize = 8;

/// The sections of the page in reverse order, with the name prefixes of their metrics. The last
/// entry takes all remaining metrics.
const HEADINGS: [(&str, &[&str]); 15] = [
    (
        "Process, certificates and tracing",
        &[
            "process_",
            "meerkat_build_",
            "meerkat_certificate_",
            "meerkat_expiry_",
            "meerkat_refresh_",
            "meerkat_acme_",
            "meerkat_spans_",
        ],
    ),
    ("Overload", &["meerkat_memory_", "meerkat_overload_"]),
    (
        "Replicated database (only in a cluster on SQLite)",
        &["meerkat_replica_"],
    ),
    ("Cluster", &["meerkat_cluster_"]),
    (
        "Event stream",
        &["meerkat_events_", "meerkat_outbox_", "meerkat_webhook_"],
    ),
    (
        "Storage and backends",
        &[
            "meerkat_store_",
            "meerkat_queue_",
            "meerkat_plugin_",
            "meerkat_cache_",
            "meerkat_cold_",
            "meerkat_backup_",
            "meerkat_database_",
        ],
    ),
    (
        "Federation and components",
        &["meerkat_s2s_", "meerkat_spam_"],
    ),
    ("Calls", &["meerkat_turn_"]),
    ("Uploads", &["meerkat_upload"]),
    ("Message filter", &["meerkat_filter_"]),
    ("Push notifications", &["meerkat_push_"]),
    ("PubSub", &["meerkat_pubsub_"]),
    ("Message archive", &["meerkat_mam_"]),
    ("Group chat", &["meerkat_muc_"]),
    ("Clients and routing", &[""]),
];

/// Regenerate the tables with `MEERKAT_WRITE_METRICS=1 tests/run --cargo test --workspace --lib
/// tests::manual`.
#[test]
fn manual_matches_the_exposed_metrics() {
    assert_generated(
        "docs/reference/metrics.md",
        "metrics",
        &tables(),
        "MEERKAT_WRITE_METRICS",
    );
}

fn tables() -> String {
    let mut tables = HEADINGS.map(|(heading, _)| {
        format!("\n## {heading}\n\n| Metric | Type | Labels | Description |\n|---|---|---|---|\n")
    });
    for (name, family) in families(&everything().exposition()) {
        let is_below = |(_, prefixes): &(&str, &[&str])| {
            prefixes.iter().any(|prefix| name.starts_with(prefix))
        };
        let heading = HEADINGS
            .iter()
            .position(is_below)
            .expect("the last heading matches every metric");
        let total = if family.kind == "counter" {
            "_total"
        } else {
            ""
        };
        let kind = &family.kind;
        let labels = labels(&family);
        let help = family.help.trim_end_matches('.');
        writeln!(
            tables[heading],
            "| `{name}{total}` | {kind} | {labels} | {help} |"
        )
        .expect("writing to a string cannot fail");
    }
    tables.reverse();
    tables.concat() + "\n"
}

/// Returns the metrics of a server that uses every backend.
fn everything() -> Arc<Metrics> {
    let metrics = Arc::new(Metrics::default());
    metrics.set_certificates([("/tls.crt".to_owned(), 1_792_224_000..1_800_000_000)]);
    set_renewals(&metrics);
    metrics.events.webhooks.register("crm");
    metrics
        .spam
        .set_lists([("spam.txt".to_owned(), 1, 1)].into_iter());
    metrics.replica.set(Some(ReplicaStatus::default()));
    Operation::ALL
        .iter()
        .for_each(|operation| metrics.operation_finished(*operation, Duration::ZERO, true));
    BackendKind::ALL
        .iter()
        .for_each(|backend| metrics.pooled(*backend, PoolState::InUse, 0));
    metrics
}

/// Lists the labels of a family, with their values if these are few and fixed.
fn labels(family: &Family) -> String {
    let mut labels: Vec<(String, Vec<String>)> = Vec::new();
    for (_, sample, _) in &family.samples {
        for (name, value) in sample
            .split("\",")
            .filter_map(|label| label.split_once("=\""))
        {
            let value = value.trim_end_matches('"').to_owned();
            match labels.iter_mut().find(|(known, _)| known == name) {
                Some((_, values)) if values.contains(&value) => {}
                Some((_, values)) => values.push(value),
                None => labels.push((name.to_owned(), vec![value])),
            }
        }
    }
    labels.retain(|(name, _)| name != "le");
    let named = labels.into_iter().map(|(name, values)| match values.len() {
        2..=NAMED_VALUES => format!("`{name}`: {}", values.join(", ")),
        _ => format!("`{name}`"),
    });
    named.collect::<Vec<_>>().join("; ")
}
