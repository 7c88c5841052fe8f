//! Converts the server's errors to errors for the operator, and validates JID arguments.

use meerkat_router::is_in_doubt;
use meerkat_services::accounts::AccountError;
use meerkat_storage::StoreError;
use xmpp_core::{BareJid, Condition, ErrorType, Jid, StanzaError};

use super::socket::protocol::{Code, Refusal};

/// Converts the stanza error that a MUC room or PubSub node returned for a command.
pub fn of_stanza_error(error: StanzaError) -> Refusal {
    let code = match error.condition {
        _ if error.type_ == ErrorType::Wait => Code::Unavailable,
        Condition::ItemNotFound => Code::NotFound,
        Condition::Conflict => Code::Exists,
        Condition::JidMalformed => Code::BadAddress,
        _ => Code::BadRequest,
    };
    Refusal::new(
        code,
        error
            .text
            .unwrap_or_else(|| error.condition.as_str().to_owned()),
    )
}

impl From<AccountError> for Refusal {
    fn from(error: AccountError) -> Refusal {
        let code = match &error {
            AccountError::InvalidJid(_) => Code::BadAddress,
            AccountError::NotServed(_) => Code::NotServed,
            AccountError::BadPassword => Code::BadPassword,
            AccountError::Exists(_) => Code::Exists,
            AccountError::Missing(_) => Code::NotFound,
            AccountError::ExternallyManaged(_) => Code::Unavailable,
            AccountError::Busy => Code::Busy,
            AccountError::Store(error) => return error.clone().into(),
        };
        Refusal::new(code, error.to_string())
    }
}

impl From<StoreError> for Refusal {
    fn from(error: StoreError) -> Refusal {
        match error {
            // These messages are about an account or a contact, and need not mention the store.
            StoreError::Conflict(why) => Refusal::new(Code::NotFound, why),
            StoreError::Full(why) => Refusal::new(Code::Limit, why),
            StoreError::Unavailable(_) | StoreError::Corrupt(_) | StoreError::InDoubt(_) => {
                Refusal::new(Code::Unavailable, error.to_string())
            }
        }
    }
}

impl From<StanzaError> for Refusal {
    fn from(error: StanzaError) -> Refusal {
        let (code, outcome) = match error.type_ {
            _ if is_in_doubt(&error) => (Code::Unavailable, "may have been sent"),
            ErrorType::Wait => (Code::Unavailable, "was not sent, and can be retried"),
            _ => (Code::BadStanza, "was rejected"),
        };
        let text = error
            .text
            .map(|text| format!(", {text}"))
            .unwrap_or_default();
        Refusal::new(
            code,
            format!("the stanza {outcome}: {}{text}", error.condition.as_str()),
        )
    }
}

/// Parses the bare JID of an account.
pub(super) fn account(text: &str) -> Result<BareJid, Refusal> {
    let jid = address(text)?;
    match (jid.local(), jid.resource()) {
        _ if cluster::is_claim(&jid) => Err(bad(text, "is reserved for internal use")),
        (Some(_), None) => Ok(jid.bare()),
        (None, _) => Err(bad(text, "is not an account JID: it has no local part")),
        (_, Some(_)) => Err(bad(text, "is a full JID; an account's JID has no resource")),
    }
}

/// Parses the JID of a contact: a bare JID or a domain.
pub(super) fn contact(text: &str) -> Result<BareJid, Refusal> {
    let jid = address(text)?;
    match jid.resource() {
        None => Ok(jid.bare()),
        Some(_) => Err(bad(text, "has a resource; a contact must be a bare JID")),
    }
}

/// Parses the full JID of a session.
pub(super) fn session(text: &str) -> Result<Jid, Refusal> {
    let jid = address(text)?;
    match (jid.local(), jid.resource()) {
        (Some(_), Some(_)) => Ok(jid),
        _ => Err(bad(
            text,
            "is not the full JID of a session (user@domain/resource)",
        )),
    }
}

pub(super) fn address(text: &str) -> Result<Jid, Refusal> {
    Jid::parse(text).map_err(|error| bad(text, &format!("is not a valid JID: {error}")))
}

fn bad(text: &str, why: &str) -> Refusal {
    Refusal::new(Code::BadAddress, format!("{text} {why}"))
}
