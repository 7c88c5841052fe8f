//! The error of a command, and its conversions from the server's errors.

use meerkat_router::is_in_doubt;
use meerkat_services::accounts::AccountError;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};
use xmpp_core::{Condition, ErrorType, StanzaError};

/// The error of a failed command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct Refusal {
    pub code: Code,
    /// A human-readable message, with one line per reason.
    pub message: String,
    /// The kind of object that is missing or already exists. The error codes of other servers' APIs
    /// depend on it.
    #[serde(skip)]
    pub subject: Option<Subject>,
    /// The cause, where the code covers several that a caller handles differently.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<RefusalReason>,
}

/// A cause that has no [`Code`] of its own, because the codes of released errors cannot change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RefusalReason {
    /// The recipient blocks the sender.
    BlockedByRecipient,
    /// The sender blocks the recipient.
    BlockedBySender,
    /// The caller's rights are limited to other domains.
    OtherDomain,
    /// A reach level separates the sender from the recipient.
    OutOfReach,
    /// The idempotency key belongs to another request.
    KeyReused,
    /// The domain is omitted, and the caller does not have exactly one.
    DomainRequired,
    /// A reason that only a newer server knows.
    #[serde(other)]
    Unknown,
}

/// The kind of object that an error is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// An account.
    Account,
    /// A hosted domain.
    Domain,
    /// A session.
    Session,
    /// A roster item.
    Contact,
    /// The MUC or MUC Light service of a domain.
    RoomService,
    /// A room.
    Room,
    /// An occupant or a member of a room.
    Occupant,
    /// A disabled module, for commands whose released code is not `Code::Disabled`.
    Module,
    /// A resource of the server that is exhausted for now, so that the same request may succeed
    /// later. Any other `Code::Limit` needs a change of the request or of stored data.
    Capacity,
    /// A policy of the server that rejected a stanza, such as a size limit or the message filter.
    Policy,
    /// A stanza that may have been sent.
    UnknownOutcome,
}

/// Error codes, for scripts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Code {
    /// The request is invalid or unknown to this server.
    BadRequest,
    /// The request uses another protocol version.
    BadVersion,
    /// An argument is not a JID, or is the wrong kind of JID.
    BadAddress,
    /// An empty password, or one with control characters.
    BadPassword,
    /// The stanza is invalid or cannot be sent.
    BadStanza,
    /// The configuration has errors.
    BadConfiguration,
    /// The domain is not hosted by this server.
    NotServed,
    /// The object already exists.
    Exists,
    /// The object does not exist.
    NotFound,
    /// A limit was reached.
    Limit,
    /// The server is busy; a retry may succeed.
    Busy,
    /// The server or its store is currently unavailable.
    Unavailable,
    /// The caller lacks the rights for the command.
    Forbidden,
    /// The account on whose behalf the command acts may not do this, or an external authentication
    /// backend manages its password.
    NotAllowed,
    /// The command needs a module that is disabled.
    Disabled,
}

impl Code {
    /// Returns the code as it appears in JSON.
    pub fn name(self) -> String {
        let name = serde_json::json!(self);
        name.as_str().unwrap_or_default().to_owned()
    }
}

impl Refusal {
    /// Creates an error with a message for the operator.
    pub fn new(code: Code, message: impl Into<String>) -> Refusal {
        Refusal {
            code,
            message: message.into(),
            subject: None,
            reason: None,
        }
    }

    /// Returns whether a retry may succeed.
    pub fn is_temporary(&self) -> bool {
        matches!(self.code, Code::Busy | Code::Unavailable)
    }

    /// Sets the kind of object that the error is about.
    pub fn about(self, subject: Subject) -> Refusal {
        Refusal {
            subject: Some(subject),
            ..self
        }
    }

    /// Sets the cause, if it is known.
    pub fn because(self, reason: impl Into<Option<RefusalReason>>) -> Refusal {
        Refusal {
            reason: reason.into(),
            ..self
        }
    }

    /// Converts the stanza error that a MUC room or PubSub node returned for a command.
    pub(super) fn from_service(error: StanzaError) -> Refusal {
        let subject = is_in_doubt(&error).then_some(Subject::UnknownOutcome);
        let code = match error.condition {
            _ if error.type_ == ErrorType::Wait => Code::Unavailable,
            Condition::ItemNotFound => Code::NotFound,
            Condition::Conflict => Code::Exists,
            Condition::JidMalformed => Code::BadAddress,
            _ => Code::BadRequest,
        };
        let message = error
            .text
            .unwrap_or_else(|| error.condition.as_str().to_owned());
        Refusal {
            code,
            message,
            subject,
            reason: None,
        }
    }
}

impl From<AccountError> for Refusal {
    fn from(error: AccountError) -> Refusal {
        let code = match &error {
            AccountError::InvalidJid(_) => Code::BadAddress,
            AccountError::NotServed(_) => Code::NotServed,
            AccountError::BadPassword => Code::BadPassword,
            AccountError::Exists(_) => Code::Exists,
            AccountError::Missing(_) => Code::NotFound,
            AccountError::ExternallyManaged(_)
            | AccountError::Banned(_)
            | AccountError::BareName(_)
            | AccountError::Expired
            | AccountError::OtherPerson(_) => Code::NotAllowed,
            AccountError::Busy => Code::Busy,
            AccountError::Store(error) => return error.clone().into(),
        };
        let subject = match code {
            Code::NotServed => Subject::Domain,
            _ => Subject::Account,
        };
        Refusal::new(code, error.to_string()).about(subject)
    }
}

impl From<StoreError> for Refusal {
    fn from(error: StoreError) -> Refusal {
        match error {
            // These messages are about an account or a contact, and need not mention the store.
            StoreError::Conflict(why) => Refusal::new(Code::NotFound, why),
            StoreError::KeysUsed(_) => Refusal::new(Code::Busy, error.reason()),
            StoreError::Full(limit) => Refusal::new(Code::Limit, limit.to_string()),
            StoreError::OutOfSpace(space) => {
                Refusal::new(Code::Limit, space.to_string()).about(Subject::Capacity)
            }
            StoreError::Unavailable(_) | StoreError::Corrupt(_) | StoreError::InDoubt(_) => {
                Refusal::new(Code::Unavailable, error.to_string())
            }
        }
    }
}

impl From<StanzaError> for Refusal {
    fn from(error: StanzaError) -> Refusal {
        let subject = is_in_doubt(&error).then_some(Subject::UnknownOutcome);
        let (code, outcome) = match error.type_ {
            _ if is_in_doubt(&error) => (Code::Unavailable, "may have been sent"),
            ErrorType::Wait => (Code::Unavailable, "was not sent, and can be retried"),
            _ => (Code::BadStanza, "was rejected"),
        };
        let text = error.text.map_or_default(|text| format!(", {text}"));
        let message = format!("the stanza {outcome}: {}{text}", error.condition.as_str());
        Refusal {
            code,
            message,
            subject,
            reason: None,
        }
    }
}
