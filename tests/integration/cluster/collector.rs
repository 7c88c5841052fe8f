//! An OTLP/HTTP receiver that records spans and can be configured to fail.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use bytes::Bytes;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::Span;
use parking_lot::{Condvar, Mutex};
use prost::Message;
use tokio::runtime::Runtime;

const TIMEOUT: Duration = Duration::from_secs(30);

pub struct Collector {
    url: String,
    received: Arc<Received>,
    _runtime: Runtime,
}

#[derive(Default)]
struct Received {
    /// Each span with the short host name of its node.
    spans: Mutex<Vec<(String, Span)>>,
    came: Condvar,
    status: Mutex<StatusCode>,
}

impl Collector {
    pub fn start() -> Collector {
        let runtime = Runtime::new().expect("a runtime");
        let listener = runtime
            .block_on(tokio::net::TcpListener::bind("127.0.0.1:0"))
            .expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let received = Arc::new(Received::default());
        let routes = axum::Router::new().route("/v1/traces", axum::routing::post(receive));
        runtime.spawn(axum::serve(listener, routes.with_state(received.clone())).into_future());
        Collector {
            url,
            received,
            _runtime: runtime,
        }
    }

    pub fn variables(&self) -> [(&'static str, &str); 2] {
        [
            ("MEERKAT__TRACING__ENDPOINT", &self.url),
            ("MEERKAT__TRACING__HEADERS", "Authorization=Bearer t"),
        ]
    }

    pub fn answer_with(&self, status: StatusCode) {
        *self.received.status.lock() = status;
    }

    pub fn everything(&self) -> String {
        format!("{:?}", self.received.spans.lock())
    }

    /// Waits until the trace of the stanza with this ID equals the tree `wanted`, in which siblings
    /// are sorted by name.
    #[track_caller]
    pub fn expect(&self, id: &str, wanted: &[&str]) {
        let deadline = Instant::now() + TIMEOUT;
        let mut spans = self.received.spans.lock();
        loop {
            let root = spans
                .iter()
                .find(|(_, span)| value(&span.attributes, "xmpp.id") == id);
            let found = root
                .map(|(_, root)| tree(&spans, &root.trace_id, &[]))
                .unwrap_or_default();
            if found == wanted
                || self
                    .received
                    .came
                    .wait_until(&mut spans, deadline)
                    .timed_out()
            {
                return assert_eq!(found, wanted);
            }
        }
    }
}

async fn receive(
    State(received): State<Arc<Received>>,
    headers: HeaderMap,
    body: Bytes,
) -> StatusCode {
    assert_eq!(headers["authorization"], "Bearer t");
    assert_eq!(headers["content-type"], "application/x-protobuf");
    let status = *received.status.lock();
    let request = ExportTraceServiceRequest::decode(body).expect("OTLP");
    for of_node in request
        .resource_spans
        .into_iter()
        .filter(|_| status.is_success())
    {
        let resource = of_node.resource.expect("a resource").attributes;
        let host = value(&resource, "service.instance.id")
            .split(['@', '.'])
            .nth(1)
            .expect("a node's name");
        let spans = of_node
            .scope_spans
            .into_iter()
            .flat_map(|scope| scope.spans);
        received
            .spans
            .lock()
            .extend(spans.map(|span| (host.to_owned(), span)));
    }
    received.came.notify_all();
    status
}

fn tree(spans: &[(String, Span)], trace: &[u8], parent: &[u8]) -> Vec<String> {
    let mut children = BTreeMap::new();
    for (node, span) in spans
        .iter()
        .filter(|(_, s)| s.trace_id == trace && s.parent_span_id == parent)
    {
        let failure = span.status.as_ref().map_or("", |status| &status.message);
        let line = format!(
            "{} on {node} {}{failure}",
            span.name,
            value(&span.attributes, "xmpp.session")
        );
        children.insert(
            (line.trim_end().to_owned(), &span.span_id),
            tree(spans, trace, &span.span_id),
        );
    }
    let lines = children.into_iter().flat_map(|((line, _), below)| {
        [line]
            .into_iter()
            .chain(below.into_iter().map(|line| format!("  {line}")))
    });
    lines.collect()
}

fn value<'a>(attributes: &'a [KeyValue], key: &str) -> &'a str {
    match attributes
        .iter()
        .find(|pair| pair.key == key)
        .and_then(|pair| pair.value.as_ref()?.value.as_ref())
    {
        Some(Value::StringValue(text)) => text,
        _ => "",
    }
}
