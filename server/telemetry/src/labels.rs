//! Metric labels: closed sets of values, each of which indexes an instrument.

use meerkat_config::words;
use meerkat_storage::cache::{CacheAction, CacheOutcome};
use meerkat_storage::{BackendKind, Operation, PoolState};
use xmpp_core::{Condition, Kind, StreamCondition};

/// A label, or a combination of labels, with a fixed set of values.
pub trait Label: Copy {
    /// The number of values.
    const COUNT: usize;
    /// Returns the index of this value, from 0 to `COUNT - 1`.
    fn index(self) -> usize;
    /// Returns all values in index order.
    fn all() -> Vec<Self>;
    /// Returns the label names and their values.
    fn pairs(self) -> Vec<(&'static str, &'static str)>;
}

impl<A: Label, B: Label> Label for (A, B) {
    const COUNT: usize = A::COUNT * B::COUNT;

    fn index(self) -> usize {
        self.0.index() * B::COUNT + self.1.index()
    }

    fn all() -> Vec<Self> {
        A::all()
            .into_iter()
            .flat_map(|a| B::all().into_iter().map(move |b| (a, b)))
            .collect()
    }

    fn pairs(self) -> Vec<(&'static str, &'static str)> {
        [self.0.pairs(), self.1.pairs()].concat()
    }
}

/// Implements [`Label`] for a fieldless enum: `label!(TYPE, "name", ALL VALUES, value -> string)`.
macro_rules! label {
    ($Type:ty, $name:literal, $all:expr, $word:expr) => {
        impl $crate::labels::Label for $Type {
            const COUNT: usize = $all.len();

            fn index(self) -> usize {
                self as usize
            }

            fn all() -> Vec<Self> {
                $all.to_vec()
            }

            fn pairs(self) -> Vec<(&'static str, &'static str)> {
                let word: fn($Type) -> &'static str = $word;
                vec![($name, word(self))]
            }
        }
    };
}
pub(crate) use label;

words! {
    /// A SASL mechanism, including those that FAST and the authentication backends add to the
    /// configurable ones.
    pub enum Mechanism {
        ScramSha512Plus = "SCRAM-SHA-512-PLUS",
        ScramSha256Plus = "SCRAM-SHA-256-PLUS",
        ScramSha1Plus = "SCRAM-SHA-1-PLUS",
        ScramSha512 = "SCRAM-SHA-512",
        ScramSha256 = "SCRAM-SHA-256",
        ScramSha1 = "SCRAM-SHA-1",
        Plain = "PLAIN",
        TokenExporter = "HT-SHA-256-EXPR",
        TokenEndPoint = "HT-SHA-256-ENDP",
        Token = "HT-SHA-256-NONE",
        OAuthBearer = "OAUTHBEARER",
        Anonymous = "ANONYMOUS",
        External = "EXTERNAL",
    }
}

words! {
    /// The result of a login attempt.
    pub enum LoginResult {
        Success = "success",
        /// The password or proof was wrong, or the user does not exist.
        NotAuthorized = "not-authorized",
        /// The account is banned.
        Disabled = "account-disabled",
        /// The client's request was malformed.
        Malformed = "malformed-request",
        /// The client aborted the exchange.
        Aborted = "aborted",
        /// The limit on failed logins was reached.
        Limited = "limited",
        /// The store or the hashing pool was unavailable.
        Temporary = "temporary-auth-failure",
    }
}

words! {
    /// The connection state of a session.
    pub enum SessionState {
        /// The session has a connection.
        Connected = "connected",
        /// The session awaits resumption.
        Resumable = "resumable",
    }
}

words! {
    /// A server-wide queue. Per-session queues are counted only when they reach their limit.
    pub enum Queue {
        /// Writes queued for a transaction.
        StoreWrites = "store_writes",
        /// Routed stanzas that await their commit.
        Commits = "commits",
        /// Passwords queued for hashing.
        Hashing = "hashing",
    }
}

words! {
    /// The kind of a store error.
    pub enum StoreFailure {
        Unavailable = "unavailable",
        Conflict = "conflict",
        Full = "full",
        Damaged = "damaged",
    }
}

label!(LoginResult, "result", LoginResult::ALL, LoginResult::as_str);
label!(
    SessionState,
    "state",
    SessionState::ALL,
    SessionState::as_str
);
label!(Queue, "queue", Queue::ALL, Queue::as_str);
label!(
    StoreFailure,
    "kind",
    StoreFailure::ALL,
    StoreFailure::as_str
);
label!(CacheAction, "action", CacheAction::ALL, CacheAction::as_str);
label!(
    CacheOutcome,
    "outcome",
    CacheOutcome::ALL,
    CacheOutcome::as_str
);
label!(Mechanism, "mechanism", Mechanism::ALL, Mechanism::as_str);
label!(
    StreamCondition,
    "condition",
    StreamCondition::ALL,
    StreamCondition::as_str
);
label!(Condition, "condition", Condition::ALL, Condition::as_str);
label!(BackendKind, "plugin", BackendKind::ALL, BackendKind::as_str);
label!(PoolState, "state", PoolState::ALL, PoolState::as_str);
label!(
    Kind,
    "kind",
    [Kind::Message, Kind::Presence, Kind::Iq],
    |kind| match kind {
        Kind::Message => "message",
        Kind::Presence => "presence",
        Kind::Iq => "iq",
    }
);

/// Includes the backend, since two backends may use the same operation name.
impl Label for Operation {
    const COUNT: usize = Operation::ALL.len();

    fn index(self) -> usize {
        self as usize
    }

    fn all() -> Vec<Self> {
        Operation::ALL.to_vec()
    }

    fn pairs(self) -> Vec<(&'static str, &'static str)> {
        vec![
            ("plugin", self.backend().as_str()),
            ("operation", self.as_str()),
        ]
    }
}

#[cfg(test)]
mod tests {
    use meerkat_storage::BlobKind;

    use super::*;
    use crate::blobs::{BlobDirection, BlobOperation, BlobResult};
    use crate::limit::LimitKind;

    fn holds<L: Label>() {
        let all = L::all();
        assert_eq!(all.len(), L::COUNT);
        assert!(
            all.iter()
                .enumerate()
                .all(|(index, label)| label.index() == index)
        );
        let words: std::collections::HashSet<_> = all.iter().map(|label| label.pairs()).collect();
        assert_eq!(words.len(), L::COUNT, "two values have the same labels");
    }

    #[test]
    fn each_label_value_has_a_unique_index() {
        holds::<LoginResult>();
        holds::<SessionState>();
        holds::<Queue>();
        holds::<StoreFailure>();
        holds::<(CacheAction, CacheOutcome)>();
        holds::<Mechanism>();
        holds::<StreamCondition>();
        holds::<Condition>();
        holds::<Kind>();
        holds::<LimitKind>();
        holds::<(Mechanism, LoginResult)>();
        holds::<(BlobKind, (BlobOperation, BlobResult))>();
        holds::<(BlobKind, BlobDirection)>();
        holds::<Operation>();
        holds::<(BackendKind, PoolState)>();
    }
}
