//! The stream errors of a server that cannot serve a stream: it is close to its memory budget
//! (docs/operate/overload.md), or out of service (delivery: served-or-closed).

use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::metrics::Metrics;
use meerkat_telemetry::overload::ShedAction;
use xmpp_core::{StreamCondition, StreamError};

/// Returns the error for a stream that is shed (RFC 6120 section 4.9.3.17).
pub fn overloaded() -> StreamError {
    StreamError::new(StreamCondition::ResourceConstraint)
        .with_text("the server is overloaded; try again later")
}

/// Returns the error that makes a peer try another node (RFC 6120 section 4.9.3.20).
pub fn out_of_service() -> StreamError {
    StreamError::new(StreamCondition::SystemShutdown)
        .with_text("this node is out of service; connect to another")
}

/// Counts a refused login, and returns its error.
pub fn refuse_login(metrics: &Metrics) -> StreamError {
    metrics.limit_reached(LimitKind::MemoryBytes);
    metrics.overload.shed.of(ShedAction::Login).add(1);
    overloaded()
}
