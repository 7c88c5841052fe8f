//! Whether the collector of traces takes a request, which holds no span.

use meerkat_base::finding::Finding;
use meerkat_config::Tracing;
use meerkat_telemetry::otlp::Collector;

pub(super) async fn examine(settings: &Tracing) -> Option<Finding> {
    let collector = match Collector::of(settings) {
        Ok(collector) => collector?,
        Err(error) => {
            return Some(Finding::failed(
                "tracing",
                error.to_string(),
                "correct tracing.ca",
            ));
        }
    };
    let url = &collector.url;
    Some(match collector.post(&Default::default()).await {
        Ok(_) => Finding::ok("tracing", format!("{url} takes spans")),
        Err(error) => {
            let advice = "tracing.endpoint is a collector's port for OTLP over HTTP (4318), not for gRPC (4317); \
                          it may need tracing.headers or tracing.ca";
            Finding::warning("tracing", format!("{url}: {error}"), advice)
        }
    })
}
