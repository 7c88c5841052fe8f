//! The tables of docs/reference/metrics.md are what the server says of its metrics.

use std::fmt::Write;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::testing::{in_checkout, workspace};
use meerkat_storage::{Operation, Plugin, Pooled, StoreObserver};

use super::exposition::{Family, families};
use crate::metrics::Metrics;

/// A label with more values is named without them.
const NAMED_VALUES: usize = 8;

/// What begins so is told under this heading; the rest under the last.
const HEADINGS: [(&str, &[&str]); 6] = [
    (
        "The process",
        &[
            "process_",
            "meerkat_build_",
            "meerkat_certificate_",
            "meerkat_acme_",
            "meerkat_spans_",
        ],
    ),
    ("The cluster", &["meerkat_cluster_"]),
    ("The event stream", &["meerkat_events_", "meerkat_outbox_"]),
    (
        "Stores and services",
        &[
            "meerkat_store_",
            "meerkat_queue_",
            "meerkat_plugin_",
            "meerkat_cache_",
            "meerkat_cold_",
            "meerkat_upload_",
        ],
    ),
    ("Other servers and components", &["meerkat_s2s_"]),
    ("Clients", &[""]),
];

/// `MEERKAT_WRITE_METRICS=1 tests/run --cargo test --workspace --lib telemetry::manual_tests` writes the tables anew.
#[test]
fn the_manual_shows_each_metric_as_the_server_describes_it() {
    let file = workspace().join("docs/reference/metrics.md");
    let text = std::fs::read_to_string(&file).expect("docs/reference/metrics.md");
    let (begin, end) = ("<!-- metrics:begin -->\n", "<!-- metrics:end -->");
    let (before, rest) = text
        .split_once(begin)
        .expect("the mark where the tables begin");
    let (shown, after) = rest.split_once(end).expect("the mark where they end");
    let tables = tables();
    if std::env::var_os("MEERKAT_WRITE_METRICS").is_some() {
        std::fs::write(
            in_checkout("docs/reference/metrics.md"),
            format!("{before}{begin}{tables}{end}{after}"),
        )
        .expect("written");
        return;
    }
    assert!(
        shown == tables,
        "docs/reference/metrics.md is not what the server says of its metrics. This writes it anew:\n\
         MEERKAT_WRITE_METRICS=1 tests/run --cargo test --workspace --lib telemetry::manual_tests"
    );
}

fn tables() -> String {
    let mut tables = HEADINGS.map(|(heading, _)| {
        format!("\n## {heading}\n\n| metric | type | labels | is |\n|---|---|---|---|\n")
    });
    for (name, family) in families(&everything().exposition()) {
        let is_below = |(_, prefixes): &(&str, &[&str])| {
            prefixes.iter().any(|prefix| name.starts_with(prefix))
        };
        let heading = HEADINGS
            .iter()
            .position(is_below)
            .expect("the last takes all");
        let total = if family.kind == "counter" {
            "_total"
        } else {
            ""
        };
        let (kind, labels, help) = (
            &family.kind,
            labels(&family),
            family.help.trim_end_matches('.'),
        );
        writeln!(
            tables[heading],
            "| `{name}{total}` | {kind} | {labels} | {help} |"
        )
        .expect("a line");
    }
    tables.reverse();
    tables.concat() + "\n"
}

/// Metrics of a server that uses every plugin.
fn everything() -> Arc<Metrics> {
    let metrics = Arc::new(Metrics::default());
    metrics.set_certificates([("/tls.crt".to_owned(), 1_792_224_000..1_800_000_000)]);
    Operation::ALL
        .iter()
        .for_each(|operation| metrics.operated(*operation, Duration::ZERO, true));
    Plugin::ALL
        .iter()
        .for_each(|plugin| metrics.pooled(*plugin, Pooled::InUse, 0));
    metrics
}

/// Each label of a family, with its values where they are few and always the same.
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
