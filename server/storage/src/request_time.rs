//! The time at which the request that a task handles reached this node.
//!
//! A read must reflect every write that was committed before its request was sent. A store that asks
//! other nodes for its state can therefore reuse any answer that it requested after that time, so
//! a burst of requests needs only one. Without a scope, the time is that of the read itself.

use tokio::time::Instant;

tokio::task_local! {
    static RECEIVED: Option<Instant>;
}

/// Runs `work`, whose reads need reflect only the writes from before `received`, and those of which
/// this node has learned since.
pub fn scope<F: Future>(received: Option<Instant>, work: F) -> impl Future<Output = F::Output> {
    RECEIVED.scope(received, work)
}

/// Returns the time of the enclosing [`scope`].
pub fn current() -> Option<Instant> {
    RECEIVED.try_get().ok().flatten()
}
