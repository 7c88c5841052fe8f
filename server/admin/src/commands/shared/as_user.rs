//! Sends the stanzas of a user's command (`Admin::user`). They pass the same hooks as a client's, and
//! their recipient checks the user's rights.

use xmpp_core::{BareJid, Condition, Element, ErrorType, Stanza, StanzaError, Type, ns};

use super::account_data::module_error;
use super::outgoing::{self, SendAs};
use crate::commands::stanza;
use crate::{Admin, Code, Refusal};

/// The payload of an IQ result, or the error that the recipient returned.
pub(crate) type IqResult = Result<Option<Element>, StanzaError>;

/// Routes a stanza for the command's caller, who is an operator or the user in its `from`.
pub(crate) async fn submit(admin: &Admin, stanza: Stanza) -> Result<(), StanzaError> {
    let outcome = outgoing::send(admin, stanza, SendAs::Caller(None)).await;
    outcome.map_err(StanzaError::from)
}

/// Sends an IQ request that has `from` and `to`, and waits for the response.
pub(crate) async fn request(admin: &Admin, iq: Stanza) -> Result<IqResult, Refusal> {
    let iq = stanza::validated(&iq, admin)?;
    let expected = iq.to.as_ref();
    let expected = expected.and_then(|to| admin.node.router.expect_answer(to));
    let busy = || Refusal::new(Code::Busy, "too many IQ requests are pending; try again");
    let expected = expected.ok_or_else(busy)?;
    if let Err(error) = submit(admin, iq.with_id(expected.id())).await {
        return Ok(Err(error));
    }
    let reply = expected.with_timeout().await;
    let reply = reply.ok_or_else(|| Refusal::new(Code::Unavailable, "the request timed out"))?;
    Ok(match reply.error() {
        Some(error) => Err(error),
        None => Ok(reply.payload.first().map(|child| child.element())),
    })
}

/// Sends a user's query to an account or a service. A missing account, and one that blocks the
/// user, get the same `Code::NotFound` (delivery: no-account-probing).
pub(crate) async fn get(
    admin: &Admin,
    user: &BareJid,
    to: &BareJid,
    query: Element,
) -> Result<Element, Refusal> {
    let iq = Stanza::iq(Type::Get, "user")
        .with_from(user.jid())
        .with_to(to.jid())
        .with_child(&query);
    let error = match request(admin, iq).await? {
        Ok(payload) => return Ok(payload.unwrap_or(query)),
        Err(error) => error,
    };
    Err(match error.condition {
        _ if error.type_ == ErrorType::Wait => module_error(to.as_str(), error),
        Condition::ServiceUnavailable | Condition::ItemNotFound => {
            let why = format!("{to} does not exist, or has no such data for {user}");
            Refusal::new(Code::NotFound, why)
        }
        // `not-acceptable` means that the user has blocked the recipient (XEP-0191 section 3.3).
        Condition::Forbidden | Condition::NotAcceptable | Condition::NotAllowed => {
            Refusal::new(Code::NotAllowed, format!("{user} may not query {to}"))
        }
        _ => module_error(to.as_str(), error),
    })
}

/// Changes the user's password (XEP-0077 section 3.3).
pub(crate) async fn change_password(
    admin: &Admin,
    user: &BareJid,
    password: &str,
) -> Result<(), Refusal> {
    let username = Element::new("username", ns::REGISTER).text(user.local().unwrap_or_default());
    let password = Element::new("password", ns::REGISTER).text(password);
    change_registration(admin, user, vec![username, password]).await
}

/// Deletes the user's account (XEP-0077 section 3.2).
pub(crate) async fn unregister(admin: &Admin, user: &BareJid) -> Result<(), Refusal> {
    change_registration(admin, user, vec![Element::new("remove", ns::REGISTER)]).await
}

async fn change_registration(
    admin: &Admin,
    user: &BareJid,
    fields: Vec<Element>,
) -> Result<(), Refusal> {
    let iq = Stanza::iq(Type::Set, "user")
        .with_from(user.jid())
        .with_to(user.jid())
        .with_child(&Element::new("query", ns::REGISTER).children(fields));
    let Err(error) = request(admin, iq).await? else {
        return Ok(());
    };
    let (code, why) = match error.condition {
        Condition::BadRequest | Condition::NotAcceptable => (
            Code::BadPassword,
            error
                .text
                .as_deref()
                .unwrap_or("the password must not be empty"),
        ),
        Condition::ServiceUnavailable | Condition::NotAllowed => (
            Code::NotAllowed,
            "this server does not let users change or delete their accounts",
        ),
        _ => return Err(module_error(user.as_str(), error)),
    };
    Err(Refusal::new(code, why))
}
