//! Commits whose outcome is unknown (delivery: unanswered-commit).

use std::sync::Arc;

use tokio::sync::watch;

use crate::{MessageId, Written};

/// A commit that was sent to the database and got no reply. It may have succeeded.
#[derive(Debug, Clone)]
pub struct Doubt(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    reason: String,
    written: Option<Written>,
    outcome: watch::Receiver<Option<Outcome>>,
}

/// How an in-doubt commit ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// One id for each draft of a save.
    Committed(Vec<MessageId>),
    /// It was not committed, and can no longer be.
    Aborted,
    /// The store stopped trying to find out.
    Unknown,
}

/// The store's end of a [`Doubt`]. Dropping it resolves the doubt as [`Outcome::Unknown`].
pub struct Resolver(watch::Sender<Option<Outcome>>);

impl Doubt {
    /// `written`: the result of a write other than a save, should it have been committed.
    pub fn new(reason: String, written: Option<Written>) -> (Doubt, Resolver) {
        let (resolver, outcome) = watch::channel(None);
        (
            Doubt(Arc::new(Shared {
                reason,
                written,
                outcome,
            })),
            Resolver(resolver),
        )
    }

    /// Why the outcome is unknown.
    pub fn reason(&self) -> &str {
        &self.0.reason
    }

    /// Waits for the outcome of a write. Returns its result if it was committed.
    pub async fn written(&self) -> Option<&Written> {
        matches!(self.outcome().await, Outcome::Committed(_)).then_some(self.0.written.as_ref()?)
    }

    /// Waits until the database is reachable again, or the store gives up.
    pub async fn outcome(&self) -> Outcome {
        let mut outcome = self.0.outcome.clone();
        let resolved = outcome.wait_for(Option::is_some).await;
        resolved
            .ok()
            .and_then(|outcome| outcome.clone())
            .unwrap_or(Outcome::Unknown)
    }
}

impl Resolver {
    pub fn resolve(self, outcome: Outcome) {
        self.0.send_replace(Some(outcome));
    }
}

impl PartialEq for Doubt {
    fn eq(&self, other: &Doubt) -> bool {
        self.reason() == other.reason()
    }
}

impl Eq for Doubt {}
