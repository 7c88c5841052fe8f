//! What the rest of the server refuses, in the operator's words; and addresses that are not what they
//! should be.

use meerkat_router::is_in_doubt;
use meerkat_services::accounts::DirectoryError;
use meerkat_storage::StoreError;
use xmpp_core::{BareJid, Condition, ErrorType, Jid, StanzaError};

use super::socket::protocol::{Code, Refusal};

/// The answer of a room or a node to a command.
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

impl From<DirectoryError> for Refusal {
    fn from(error: DirectoryError) -> Refusal {
        let code = match &error {
            DirectoryError::NoAddress(_) => Code::BadAddress,
            DirectoryError::NotServed(_) => Code::NotServed,
            DirectoryError::BadPassword => Code::BadPassword,
            DirectoryError::Exists(_) => Code::Exists,
            DirectoryError::Missing(_) => Code::NotFound,
            DirectoryError::KeptElsewhere(_) => Code::Unavailable,
            DirectoryError::Busy => Code::Busy,
            DirectoryError::Store(error) => return error.clone().into(),
        };
        Refusal::new(code, error.to_string())
    }
}

impl From<StoreError> for Refusal {
    fn from(error: StoreError) -> Refusal {
        match error {
            // What it says of an account or a contact needs no word about the store.
            StoreError::Conflict(why) => Refusal::new(Code::NotFound, why),
            StoreError::Full(why) => Refusal::new(Code::Limit, why),
            StoreError::Unavailable(_) | StoreError::Damaged(_) | StoreError::InDoubt(_) => {
                Refusal::new(Code::Unavailable, error.to_string())
            }
        }
    }
}

impl From<StanzaError> for Refusal {
    fn from(error: StanzaError) -> Refusal {
        let (code, outcome) = match error.type_ {
            _ if is_in_doubt(&error) => (Code::Unavailable, "may have been sent"),
            ErrorType::Wait => (Code::Unavailable, "was not sent, and may be tried again"),
            _ => (Code::BadStanza, "was refused"),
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

/// The address of an account, which has no resource.
pub(super) fn account(text: &str) -> Result<BareJid, Refusal> {
    let jid = address(text)?;
    match (jid.local(), jid.resource()) {
        _ if cluster::is_claim(&jid) => Err(bad(text, "is an address of the server's own")),
        (Some(_), None) => Ok(jid.bare()),
        (None, _) => Err(bad(
            text,
            "is not the address of an account: it has no local part",
        )),
        (_, Some(_)) => Err(bad(
            text,
            "is the address of a session; an account's has no resource",
        )),
    }
}

/// The address of a contact: as of an account, or a server.
pub(super) fn contact(text: &str) -> Result<BareJid, Refusal> {
    let jid = address(text)?;
    match jid.resource() {
        None => Ok(jid.bare()),
        Some(_) => Err(bad(text, "has a resource, and a contact has none")),
    }
}

/// The address of a session, which has a resource.
pub(super) fn session(text: &str) -> Result<Jid, Refusal> {
    let jid = address(text)?;
    match (jid.local(), jid.resource()) {
        (Some(_), Some(_)) => Ok(jid),
        _ => Err(bad(
            text,
            "is not the address of a session, user@domain/resource",
        )),
    }
}

pub(super) fn address(text: &str) -> Result<Jid, Refusal> {
    Jid::parse(text).map_err(|error| bad(text, &format!("is not an address: {error}")))
}

fn bad(text: &str, why: &str) -> Refusal {
    Refusal::new(Code::BadAddress, format!("{text} {why}"))
}
