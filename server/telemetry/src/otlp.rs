//! Exports spans to a collector with OTLP over HTTP, encoded as Protocol Buffers. Stanzas never
//! wait for the collector: if the queue is full, spans are dropped and counted as lost.

use std::sync::Arc;
use std::time::Duration;

use hyper::header::CONTENT_TYPE;
use hyper::{HeaderMap, Request, Uri};
use meerkat_base::task::{Task, job};
use meerkat_config::Tracing;
use meerkat_net::http_client::{HttpClient, HttpError};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::common::v1::{AnyValue, InstrumentationScope, KeyValue};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span};
use prost::Message;
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};

use crate::metrics::Metrics;
use crate::page::Page;

pub(crate) const QUEUED_SPANS: usize = 8_192;
const BATCH_SPANS: usize = 512;
/// The maximum length of an attribute value. Clients choose their stanza IDs, and could otherwise
/// fill the queue with megabytes.
const VALUE_CHARS: usize = 256;
/// The delay after a partial batch, so that a quiet server makes few requests.
const PAUSE: Duration = Duration::from_millis(100);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// The delays between the attempts to send a batch, so that a collector restart loses no spans.
const RETRY_SECONDS: [u64; 4] = [1, 2, 4, 8];
/// The time allowed at shutdown for exporting the remaining spans.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// A client for an OpenTelemetry collector.
pub struct Collector {
    /// The URL to which spans are posted.
    pub url: Uri,
    headers: HeaderMap,
    client: HttpClient,
}

impl Collector {
    /// Creates the client, or returns `None` if no collector is configured.
    pub fn of(settings: &Tracing) -> Result<Option<Collector>, HttpError> {
        let Some(url) = settings.url() else {
            return Ok(None);
        };
        let client = HttpClient::new(settings.ca.as_deref(), REQUEST_TIMEOUT)?;
        Ok(Some(Collector {
            url,
            headers: settings.parsed_headers().flatten().collect(),
            client,
        }))
    }

    /// Posts spans, and returns the number that the collector rejected (OTLP/HTTP, "Partial
    /// Success").
    pub async fn post(&self, spans: &ExportTraceServiceRequest) -> Result<u64, HttpError> {
        let head = Request::post(&self.url).header(CONTENT_TYPE, "application/x-protobuf");
        let head = self
            .headers
            .iter()
            .fold(head, |head, (name, value)| head.header(name, value));
        let answer = self.client.send(head, spans.encode_to_vec().into()).await?;
        let partial = ExportTraceServiceResponse::decode(answer)
            .unwrap_or_default()
            .partial_success;
        Ok(partial.map_or(0, |partial| partial.rejected_spans.unsigned_abs()))
    }
}

/// The queue that feeds the export task.
pub(crate) struct Exporter {
    queue: mpsc::Sender<Span>,
    metrics: Arc<Metrics>,
    /// Signals shutdown. The task holds the receiver until it exits.
    stopping: watch::Sender<()>,
}

impl Exporter {
    pub(crate) fn start(
        collector: Collector,
        service: &str,
        node: &str,
        metrics: Arc<Metrics>,
    ) -> Arc<Exporter> {
        let attributes = vec![
            attribute("service.name", service),
            attribute("service.version", env!("CARGO_PKG_VERSION")),
            attribute("service.instance.id", node),
        ];
        let resource = Resource {
            attributes,
            ..Resource::default()
        };
        let (queue, spans) = mpsc::channel(QUEUED_SPANS);
        let (stopping, stop) = watch::channel(());
        let task = ExportTask {
            collector,
            resource,
            metrics: metrics.clone(),
            is_failing: false,
        };
        Task::job("trace export").spawn(task.run(spans, stop));
        Arc::new(Exporter {
            queue,
            metrics,
            stopping,
        })
    }

    pub(crate) fn export(&self, span: Span) {
        if self.queue.try_send(span).is_err() {
            self.metrics.spans_lost.add(1);
        }
    }

    pub(crate) async fn stop(&self) {
        self.stopping.send_replace(());
        let _ = timeout(SHUTDOWN_TIMEOUT, self.stopping.closed()).await;
    }
}

struct ExportTask {
    collector: Collector,
    resource: Resource,
    metrics: Arc<Metrics>,
    /// Whether the last request failed. Only the start and the end of an outage are logged.
    is_failing: bool,
}

impl ExportTask {
    async fn run(mut self, mut spans: mpsc::Receiver<Span>, mut stop: watch::Receiver<()>) {
        loop {
            let mut batch = Vec::new();
            let count = tokio::select! {
                biased;
                count = spans.recv_many(&mut batch, BATCH_SPANS) => count,
                _ = stop.changed() => 0,
            };
            if count == 0 {
                return;
            }
            let lost = self
                .send(batch)
                .await
                .map_or(count as u64, |rejected| rejected.min(count as u64));
            self.metrics.spans_lost.add(lost);
            self.metrics.spans_exported.add(count as u64 - lost);
            if spans.len() < BATCH_SPANS {
                sleep(PAUSE).await;
            }
        }
    }

    /// Sends a batch with retries, and returns the number of rejected spans.
    async fn send(&mut self, spans: Vec<Span>) -> Result<u64, HttpError> {
        let scope = Some(InstrumentationScope {
            name: "meerkat".to_owned(),
            ..InstrumentationScope::default()
        });
        let request = ExportTraceServiceRequest {
            resource_spans: vec![ResourceSpans {
                resource: Some(self.resource.clone()),
                scope_spans: vec![ScopeSpans {
                    scope,
                    spans,
                    ..ScopeSpans::default()
                }],
                ..ResourceSpans::default()
            }],
        };
        let mut pauses = RETRY_SECONDS.into_iter();
        loop {
            let outcome = self.collector.post(&request).await;
            self.log_change(outcome.as_ref().err());
            match pauses
                .next()
                .filter(|_| outcome.as_ref().is_err_and(is_retryable))
            {
                Some(seconds) => sleep(Duration::from_secs(seconds)).await,
                None => return outcome,
            }
        }
    }

    fn log_change(&mut self, error: Option<&HttpError>) {
        if let Some(error) = error {
            job::record_error(error);
        }
        let url = &self.collector.url;
        match (
            std::mem::replace(&mut self.is_failing, error.is_some()),
            error,
        ) {
            (false, Some(error)) => {
                tracing::warn!(%url, %error, "failed to export spans to tracing.endpoint")
            }
            (true, None) => {
                tracing::info!(%url, "span export to tracing.endpoint has recovered")
            }
            _ => {}
        }
    }
}

/// OTLP/HTTP, "Retryable Response Codes".
fn is_retryable(error: &HttpError) -> bool {
    match error {
        HttpError::Status(status) => matches!(status.as_u16(), 429 | 502..=504),
        HttpError::Transport(_) | HttpError::Timeout(_) => true,
        HttpError::CaFile { .. } => false,
    }
}

pub(crate) fn attribute(key: &str, value: &str) -> KeyValue {
    let end = value
        .char_indices()
        .nth(VALUE_CHARS)
        .map_or(value.len(), |(at, _)| at);
    let value = Some(AnyValue {
        value: Some(Value::StringValue(value[..end].to_owned())),
    });
    KeyValue {
        key: key.to_owned(),
        value,
        ..KeyValue::default()
    }
}

pub(crate) fn write_metrics(metrics: &Metrics, page: &mut Page) -> std::fmt::Result {
    let help = "Trace spans accepted by the collector.";
    page.counter(
        "meerkat_spans_exported",
        help,
        None,
        metrics.spans_exported.value(),
    )?;
    let help = "Trace spans lost because the queue was full or the collector did not accept them.";
    page.counter("meerkat_spans_lost", help, None, metrics.spans_lost.value())
}
