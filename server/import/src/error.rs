//! The errors that stop a pass, and the reasons for which a single record is lost.

use std::io;

use meerkat_modules::pubsub::import::NodeImportError;
use meerkat_services::accounts::credentials::CredentialsError;
use meerkat_sources::{Location, SourceError};
use meerkat_storage::StoreError;
use meerkat_storage::refusal::{KEY_BYTES, MESSAGE_BYTES};
use xmpp_core::{BareJid, StanzaError, StreamError};

/// The reason why a pass stopped. The import stays unfinished, and the pass can be repeated.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// A source cannot be read.
    #[error(transparent)]
    Source(#[from] SourceError),
    /// The store is unavailable, or refuses the import.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The async runtime could not be started.
    #[error("failed to start the import's threads: {0}")]
    Runtime(#[source] io::Error),
    /// A background task panicked.
    #[error("a task of the import failed: {0}")]
    Task(#[from] tokio::task::JoinError),
    /// The list of losses could not be written.
    #[error("failed to write the file of --loss-file: {0}")]
    LossFile(#[source] io::Error),
    /// An upload that could be opened became unreadable.
    #[error("{0}: failed to copy the upload: {1}")]
    Upload(Location, #[source] io::Error),
    /// The pass names fewer sources than an earlier one, which the field describes.
    #[error(
        "an earlier pass read more sources: {0}; name all of them again, or add --replace-sources \
         to drop the data of the missing ones"
    )]
    FewerSources(String),
    /// The pass would delete imported data, probably by mistake.
    #[error(
        "this pass would delete {subject} ({count}) that an earlier pass imported from {earlier}; \
         check the sources and domains, or add --replace-sources if this is intended"
    )]
    UnexpectedRemoval {
        /// The kind of data.
        subject: &'static str,
        /// The number of items.
        count: usize,
        /// The sources and domains of the earlier pass.
        earlier: String,
    },
    /// A table at the end of a dump has far fewer rows than in the previous pass.
    #[error(
        "{dump} seems truncated: table {table} at its end has {rows} rows, and had {before} in the \
         previous pass; create the dump again, or add --replace-sources if the rows were deleted"
    )]
    Truncated {
        /// The description of the source.
        dump: String,
        /// The name of the table.
        table: String,
        /// The number of rows in this pass.
        rows: u64,
        /// The number of rows in the previous pass.
        before: u64,
    },
    /// Finishing would leave an empty store that accepts no further import.
    #[error(
        "the sources have no account or room to import; check them, --domain and general.hosts \
         with --dry-run"
    )]
    Empty,
    /// The store has other row counts than the pass expects.
    #[error("the store has {stored} {subject}, but {expected} were imported")]
    CountMismatch {
        /// The kind of data.
        subject: &'static str,
        /// The number of records that were imported.
        expected: u64,
        /// The number of rows in the store.
        stored: u64,
    },
    /// The database check failed.
    #[error("the database check found problems: {}", .0.join("; "))]
    Inconsistent(Vec<String>),
}

/// The reason why a record is not imported.
pub enum Rejection {
    /// The operator did not select its domain.
    Unselected,
    Lost(LossReason),
    Fatal(ImportError),
}

/// The reason for a loss that the import finds, as opposed to a reader.
#[derive(Debug, thiserror::Error)]
pub enum LossReason {
    #[error("the configuration does not serve {0}")]
    UnservedDomain(String),
    #[error("{0:?} is not a valid domain")]
    InvalidDomain(String),
    #[error("{0} is not a valid name for an account or room (RFC 7622 section 3.3)")]
    InvalidName(BareJid),
    #[error(
        "{0} occurs more than once after normalization; the first one counts, and receives the \
         data of all"
    )]
    DuplicateOwner(BareJid),
    #[error("{0} has the same entry more than once; the first one counts")]
    Duplicate(BareJid),
    #[error("the sources have more than one archive of {0}; only the first is imported")]
    DuplicateArchive(BareJid),
    #[error("the sources have no account {0}")]
    NoAccount(BareJid),
    #[error("the sources have no room {0}")]
    NoRoom(BareJid),
    #[error("rooms have no archiving preferences; the room's configuration decides")]
    RoomPreferences,
    #[error("the room {0} has no archived message to show")]
    EmptyRoom(BareJid),
    #[error("the inbox does not list a conversation in which no message has a body")]
    NoBody,
    #[error("their node was not imported")]
    NoNode,
    #[error("the password contains a character that is not allowed (RFC 8265 section 4.2)")]
    Password,
    #[error("the SCRAM credentials have a damaged salt, key or iteration count")]
    DamagedCredentials,
    #[error(transparent)]
    Credentials(CredentialsError),
    #[error(transparent)]
    Node(#[from] NodeImportError),
    #[error("the affiliation {0:?} is unknown")]
    Affiliation(String),
    #[error("invalid XML or stanza: {0}")]
    Xml(Box<StreamError>),
    #[error("expected {0}")]
    Expected(&'static str),
    #[error("{}", .0.text.as_deref().unwrap_or(.0.condition.as_str()))]
    Refused(Box<StanzaError>),
    #[error("the message is larger than {MESSAGE_BYTES} bytes")]
    MessageSize,
    #[error("the name or JID is longer than {KEY_BYTES} bytes")]
    KeySize,
    #[error("failed to read the file: {0}")]
    File(io::Error),
}

impl From<CredentialsError> for LossReason {
    fn from(error: CredentialsError) -> LossReason {
        match error {
            // Its message describes the format of `account importUsers`, which no source has.
            CredentialsError::Malformed => LossReason::DamagedCredentials,
            error => LossReason::Credentials(error),
        }
    }
}

impl<T: Into<LossReason>> From<T> for Rejection {
    fn from(reason: T) -> Rejection {
        Rejection::Lost(reason.into())
    }
}

impl From<ImportError> for Rejection {
    fn from(error: ImportError) -> Rejection {
        Rejection::Fatal(error)
    }
}
