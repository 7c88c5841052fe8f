//! Stanza tracing (docs/operate/tracing.md). `otlp.rs` exports the spans.
//!
//! A trace ID is a hash of the stanza's header and its arrival time. Both already accompany the
//! stanza to other nodes and into the store, so every node can derive the ID, even days later, and
//! no format has to carry a trace context. The same hash determines the sampling decision and the
//! ID of the root span.

use std::fmt::Display;
use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{SystemTime, UNIX_EPOCH};

use meerkat_base::time::Millis;
use meerkat_config::Tracing;
use meerkat_net::http_client::HttpError;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use opentelemetry_proto::tonic::trace::v1::{Span as SpanData, Status};
use parking_lot::Mutex;
use sha2::{Digest, Sha256};
use xmpp_core::{Jid, Stanza};

use crate::metrics::Metrics;
use crate::otlp::{Collector, Exporter, attribute};

/// Creates spans. The default tracer records nothing.
#[derive(Default)]
pub struct Tracer {
    exporter: Option<Arc<Exporter>>,
    sample_one_in: AtomicU32,
}

/// A parent span and a start time for new child spans. Empty if the stanza is not traced.
#[derive(Default, Clone)]
pub struct TraceContext(Option<Box<Context>>);

#[derive(Clone)]
struct Context {
    exporter: Arc<Exporter>,
    trace_id: [u8; 16],
    span_id: [u8; 8],
    since_nanos: u64,
}

/// One step in the processing of a stanza, which ends on drop. Empty if the stanza is not traced.
#[derive(Default)]
pub struct Span(Option<Box<OpenSpan>>);

struct OpenSpan {
    context: Context,
    /// Needs a mutex because stanzas are rejected through a shared reference. The lock is never
    /// contended.
    data: Mutex<SpanData>,
}

impl Tracer {
    /// Creates the tracer, and starts the export task if a collector is configured.
    pub fn start(
        settings: &Tracing,
        node: &str,
        metrics: &Arc<Metrics>,
    ) -> Result<Tracer, HttpError> {
        let exporter = Collector::of(settings)?.map(|collector| {
            Exporter::start(collector, &settings.service_name, node, metrics.clone())
        });
        Ok(Tracer {
            exporter,
            sample_one_in: settings.sample_one_in.into(),
        })
    }

    /// Applies the sampling rate of a reloaded configuration.
    pub fn reload(&self, settings: &Tracing) {
        self.sample_one_in.store(settings.sample_one_in, Relaxed);
    }

    /// Flushes the queued spans and stops the export task.
    pub async fn stop(&self) {
        if let Some(exporter) = &self.exporter {
            exporter.stop().await;
        }
    }

    /// Starts the root span of a stanza that has just arrived, at `time`.
    #[inline]
    pub fn root(&self, stanza: &Stanza, time: Millis) -> Span {
        self.context(stanza, time)
            .0
            .map_or_default(|context| context.root(stanza))
    }

    /// Returns the context of the root span of a stanza that arrived at `time`, on any node.
    #[inline]
    pub fn context(&self, stanza: &Stanza, time: Millis) -> TraceContext {
        TraceContext(
            self.exporter
                .as_ref()
                .and_then(|exporter| self.sample(exporter, stanza, time)),
        )
    }

    fn sample(
        &self,
        exporter: &Arc<Exporter>,
        stanza: &Stanza,
        time: Millis,
    ) -> Option<Box<Context>> {
        let one_in = Some(self.sample_one_in.load(Relaxed)).filter(|one_in| *one_in > 0)?;
        let mut hash = Sha256::new_with_prefix(time.to_be_bytes());
        for (_, value) in header(stanza) {
            hash.update(value.unwrap_or_default());
            hash.update([0]);
        }
        let hash = hash.finalize();
        let (trace_id, rest) = hash.split_first_chunk()?;
        let trace_id = *trace_id;
        let span_id = *rest.first_chunk()?;
        let is_sampled = u64::from_be_bytes(*rest.last_chunk()?).is_multiple_of(one_in.into());
        is_sampled.then(|| {
            Box::new(Context {
                exporter: exporter.clone(),
                trace_id,
                span_id,
                since_nanos: now(),
            })
        })
    }
}

impl TraceContext {
    /// Creates a child span that starts at the time when this context was created.
    #[inline]
    pub fn span(&self, name: &str) -> Span {
        self.0
            .as_ref()
            .map_or_default(|context| context.child(name))
    }
}

impl Context {
    fn root(self, stanza: &Stanza) -> Span {
        let attributes = header(stanza)
            .into_iter()
            .filter_map(|(key, value)| Some(attribute(key, value?)));
        self.open(SpanData {
            name: format!("route {}", stanza.kind.as_str()),
            kind: SpanKind::Server.into(),
            attributes: attributes.collect(),
            ..SpanData::default()
        })
    }

    fn child(&self, name: &str) -> Span {
        Context {
            span_id: rand::random(),
            ..self.clone()
        }
        .open(SpanData {
            name: name.to_owned(),
            kind: SpanKind::Internal.into(),
            parent_span_id: self.span_id.into(),
            ..SpanData::default()
        })
    }

    fn open(self, data: SpanData) -> Span {
        Span(Some(Box::new(OpenSpan {
            context: self,
            data: Mutex::new(data),
        })))
    }
}

impl Span {
    /// Whether the stanza is traced.
    pub fn is_recording(&self) -> bool {
        self.0.is_some()
    }

    /// Returns a context for children of this span that start now.
    #[inline]
    pub fn context(&self) -> TraceContext {
        TraceContext(self.0.as_ref().map(|open| {
            Box::new(Context {
                since_nanos: now(),
                ..open.context.clone()
            })
        }))
    }

    /// Adds an attribute.
    #[inline]
    pub fn set(&self, key: &str, value: &dyn Display) {
        if let Some(open) = &self.0 {
            open.data
                .lock()
                .attributes
                .push(attribute(key, &value.to_string()));
        }
    }

    /// Sets the span's status to an error with this message.
    pub fn fail(&self, reason: &dyn Display) {
        if let Some(open) = &self.0 {
            open.data.lock().status = Some(Status {
                code: StatusCode::Error.into(),
                message: reason.to_string(),
            });
        }
    }
}

impl Drop for OpenSpan {
    fn drop(&mut self) {
        let Context {
            exporter,
            trace_id,
            span_id,
            since_nanos,
        } = &self.context;
        exporter.export(SpanData {
            trace_id: trace_id.into(),
            span_id: span_id.into(),
            start_time_unix_nano: *since_nanos,
            end_time_unix_nano: now().max(*since_nanos),
            ..std::mem::take(self.data.get_mut())
        });
    }
}

/// Returns the stanza attributes that traces include. The payload is never exported.
fn header(stanza: &Stanza) -> [(&'static str, Option<&str>); 5] {
    [
        ("xmpp.kind", Some(stanza.kind.as_str())),
        ("xmpp.type", stanza.type_.as_str()),
        ("xmpp.from", stanza.from.as_ref().map(Jid::as_str)),
        ("xmpp.to", stanza.to.as_ref().map(Jid::as_str)),
        ("xmpp.id", stanza.id.as_deref()),
    ]
}

/// Returns the Unix time in nanoseconds.
fn now() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default()
        .as_nanos() as u64
}

#[cfg(test)]
mod tests {
    use xmpp_core::Type;

    use super::*;
    use crate::otlp::QUEUED_SPANS;

    /// The tests never yield to the export task, so nothing is sent.
    fn tracer(sample_one_in: u32, metrics: &Arc<Metrics>) -> Tracer {
        let settings = Tracing {
            endpoint: "http://127.0.0.1:0".parse().ok(),
            sample_one_in,
            ..Tracing::default()
        };
        Tracer::start(&settings, "meerkat@localhost", metrics).unwrap()
    }

    fn sampled(tracer: &Tracer) -> Vec<[u8; 16]> {
        let context =
            |id: u32| tracer.context(&Stanza::message(Type::Chat).with_id(&id.to_string()), 7);
        (0..4_000)
            .filter_map(|id| Some(context(id).0?.trace_id))
            .collect()
    }

    #[tokio::test]
    async fn nodes_sample_the_same_stanzas() {
        let [one, other] = [10, 10].map(|one_in| tracer(one_in, &Arc::default()));
        assert!((340..460).contains(&sampled(&one).len()));
        assert_eq!(sampled(&one), sampled(&other));
        for (sample_one_in, traces) in [(0, 0), (1, 4_000)] {
            one.reload(&Tracing {
                sample_one_in,
                ..Tracing::default()
            });
            assert_eq!(sampled(&one).len(), traces);
        }
        assert!(sampled(&Tracer::default()).is_empty());
    }

    #[tokio::test]
    async fn full_queue_drops_and_counts_spans_without_blocking() {
        let metrics = Arc::default();
        let tracer = tracer(1, &metrics);
        (0..QUEUED_SPANS + 5).for_each(|_| drop(tracer.root(&Stanza::message(Type::Chat), 7)));
        assert_eq!(metrics.spans_lost.value(), 5);
    }
}
