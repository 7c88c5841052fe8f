//! Commits whose outcome is unknown (delivery: unanswered-commit).

use std::sync::{Arc, OnceLock};

use tokio::sync::watch;

use crate::{MessageId, WriteResult};

/// A commit that was sent to the database and got no reply. It may have succeeded.
#[derive(Debug, Clone)]
pub struct InDoubtCommit(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    reason: String,
    written: OnceLock<WriteResult>,
    outcome: watch::Receiver<Option<Outcome>>,
}

/// The outcome of an in-doubt commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The commit succeeded. For a save, this has one id per draft.
    Committed(Vec<MessageId>),
    /// The transaction was not committed and can never be.
    Aborted,
    /// The store stopped trying to determine the outcome.
    Unknown,
}

/// The store's end of a [`InDoubtCommit`]. Dropping it resolves the doubt as [`Outcome::Unknown`].
pub struct Resolver {
    outcome: watch::Sender<Option<Outcome>>,
    shared: Arc<Shared>,
}

impl InDoubtCommit {
    /// Creates a doubt and its resolver. For a write other than a save, `written` is the result if
    /// it was committed.
    pub fn new(reason: String, written: Option<WriteResult>) -> (InDoubtCommit, Resolver) {
        let (resolver, outcome) = watch::channel(None);
        let shared = Arc::new(Shared {
            reason,
            written: written.map_or_default(OnceLock::from),
            outcome,
        });
        let resolver = Resolver {
            outcome: resolver,
            shared: shared.clone(),
        };
        (InDoubtCommit(shared), resolver)
    }

    /// Returns the reason why the outcome is unknown.
    pub fn reason(&self) -> &str {
        &self.0.reason
    }

    /// Waits for the outcome of a write. Returns its result if it was committed.
    pub async fn written(&self) -> Option<&WriteResult> {
        matches!(self.outcome().await, Outcome::Committed(_)).then_some(self.0.written.get()?)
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
    /// Publishes the outcome to all tasks that wait for it.
    pub fn resolve(self, outcome: Outcome) {
        self.outcome.send_replace(Some(outcome));
    }

    /// Publishes that a write was committed, for a store that learns the result only then.
    pub fn resolve_written(self, written: WriteResult) {
        self.shared.written.get_or_init(|| written);
        self.resolve(Outcome::Committed(Vec::new()));
    }
}

impl PartialEq for InDoubtCommit {
    fn eq(&self, other: &InDoubtCommit) -> bool {
        self.reason() == other.reason()
    }
}

impl Eq for InDoubtCommit {}
