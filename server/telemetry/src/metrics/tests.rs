use meerkat_storage::{StoreError, StoreObserver};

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
