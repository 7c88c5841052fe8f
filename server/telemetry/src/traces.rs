//! Traces of stanzas (docs/operate/tracing.md); `otlp.rs` sends them.
//!
//! A trace's id is a hash of the stanza's header and of the time at which it came. Both travel with a stanza anyway, to
//! other nodes and into the store, so that each node finds the trace by itself, days later too, and no format carries a
//! context. The same hash decides whether a stanza is sampled, and names the root span.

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

/// Begins spans. The default traces nothing.
#[derive(Default)]
pub struct Tracer {
    exporter: Option<Arc<Exporter>>,
    sample_one_in: AtomicU32,
}

/// A place in a stanza's trace: the parent of spans that begin at one moment. Empty where the stanza is not traced.
#[derive(Default, Clone)]
pub struct TraceContext(Option<Box<Context>>);

#[derive(Clone)]
struct Context {
    exporter: Arc<Exporter>,
    trace_id: [u8; 16],
    span_id: [u8; 8],
    since_nanos: u64,
}

/// A step of a stanza's way, which ends when this is dropped. Empty where the stanza is not traced.
#[derive(Default)]
pub struct Span(Option<Box<OpenSpan>>);

struct OpenSpan {
    context: Context,
    /// A stanza is refused through a shared reference; nobody contends for the lock.
    data: Mutex<SpanData>,
}

impl Tracer {
    /// Starts the task that sends spans, where there is a collector.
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

    pub fn reload(&self, settings: &Tracing) {
        self.sample_one_in.store(settings.sample_one_in, Relaxed);
    }

    /// Sends the spans that still wait.
    pub async fn stop(&self) {
        if let Some(exporter) = &self.exporter {
            exporter.stop().await;
        }
    }

    /// The root span of a stanza that comes to the server now, at `time`.
    #[inline]
    pub fn root(&self, stanza: &Stanza, time: Millis) -> Span {
        self.context(stanza, time)
            .0
            .map(|context| context.root(stanza))
            .unwrap_or_default()
    }

    /// The place below the root span of a stanza that came at `time`, to whatever node.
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
        let (trace_id, span_id) = (*trace_id, *rest.first_chunk()?);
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
    /// A span from the moment at which this context was made.
    #[inline]
    pub fn span(&self, name: &str) -> Span {
        self.0
            .as_ref()
            .map(|context| context.child(name))
            .unwrap_or_default()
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
    pub fn is_recording(&self) -> bool {
        self.0.is_some()
    }

    /// The place below this span, from now on.
    #[inline]
    pub fn context(&self) -> TraceContext {
        TraceContext(self.0.as_ref().map(|open| {
            Box::new(Context {
                since_nanos: now(),
                ..open.context.clone()
            })
        }))
    }

    #[inline]
    pub fn set(&self, key: &str, value: &dyn Display) {
        if let Some(open) = &self.0 {
            open.data
                .lock()
                .attributes
                .push(attribute(key, &value.to_string()));
        }
    }

    pub fn fail(&self, why: &dyn Display) {
        if let Some(open) = &self.0 {
            open.data.lock().status = Some(Status {
                code: StatusCode::Error.into(),
                message: why.to_string(),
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

/// All that a trace knows of a stanza: its payload never leaves the server this way.
fn header(stanza: &Stanza) -> [(&'static str, Option<&str>); 5] {
    [
        ("xmpp.kind", Some(stanza.kind.as_str())),
        ("xmpp.type", stanza.type_.as_str()),
        ("xmpp.from", stanza.from.as_ref().map(Jid::as_str)),
        ("xmpp.to", stanza.to.as_ref().map(Jid::as_str)),
        ("xmpp.id", stanza.id.as_deref()),
    ]
}

/// Nanoseconds since 1970.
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

    /// The tests never yield to its task, so that nothing is sent.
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
    async fn spans_beyond_the_queue_are_counted_and_nobody_waits() {
        let metrics = Arc::default();
        let tracer = tracer(1, &metrics);
        (0..QUEUED_SPANS + 5).for_each(|_| drop(tracer.root(&Stanza::message(Type::Chat), 7)));
        assert_eq!(metrics.spans_lost.value(), 5);
    }
}
