//! Routes the stanza of a `stanza` command, and decides which errors its caller must see.

use meerkat_config::MUC_LABEL;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::is_in_doubt;
use meerkat_router::storable::is_queued;
use xmpp_core::{BareJid, Condition, ErrorType, Jid, Kind, Stanza, StanzaError, Type};

use super::as_user;
use crate::admin::{Admin, Code, Refusal, Subject};

/// Routes a stanza. Returns the error with which its recipient rejected it, if any. Fails if this
/// server did not accept it, because the caller must then not take it for handled.
pub(super) async fn submit(admin: &Admin, stanza: &Stanza) -> Result<Option<StanzaError>, Refusal> {
    check_presence(admin, stanza)?;
    let outcome = match service_message(admin, stanza) {
        Some((from, room)) => {
            let node = &admin.node;
            let request = (node.rooms).command(&room, from, stanza.clone(), &node.router);
            Box::pin(request).await.map(drop)
        }
        None => as_user::submit(admin, stanza.clone()).await,
    };
    let Err(error) = outcome else {
        return Ok(None);
    };
    match error.condition {
        _ if error.type_ == ErrorType::Wait || is_in_doubt(&error) => Err(error.into()),
        Condition::ResourceConstraint | Condition::InternalServerError => Err(error.into()),
        // A size limit or the message filter. The type `cancel` means an unreachable domain.
        Condition::PolicyViolation if error.type_ != ErrorType::Cancel => {
            Err(Refusal::from(error).about(Subject::Policy))
        }
        Condition::NotAcceptable if is_too_long(&error) => {
            Err(Refusal::from(error).about(Subject::Policy))
        }
        Condition::ServiceUnavailable => {
            check_offline_queue(admin, stanza).await?;
            Ok(Some(error))
        }
        _ => Ok(Some(error)),
    }
}

/// A room uses the same condition for a long subject or reason as for a sender that is not an
/// occupant, so only the text distinguishes them.
fn is_too_long(error: &StanzaError) -> bool {
    let text = error.text.as_deref().unwrap_or_default();
    text.contains("must not exceed")
}

/// Checks that a user's available presence is that of one of its sessions, as a client's is.
fn check_presence(admin: &Admin, stanza: &Stanza) -> Result<(), Refusal> {
    let (Some(user), Kind::Presence, Type::None) = (&admin.user, stanza.kind, stanza.type_) else {
        return Ok(());
    };
    let sessions = admin.node.router.cluster().find(user);
    let from = stanza.from.as_ref();
    if sessions.iter().any(|session| from == Some(&session.jid)) {
        return Ok(());
    }
    let why = format!("available presence must be from the full JID of a session of {user}");
    Err(Refusal::new(Code::NotAllowed, why).about(Subject::Account))
}

/// Returns the sender and the room of a message that an operator sends to a MUC room from the bare
/// JID of a server administrator, who need not be an occupant (XEP-0045 section 7.4).
fn service_message(admin: &Admin, stanza: &Stanza) -> Option<(Jid, BareJid)> {
    let (from, to) = (stanza.from.as_ref()?, stanza.to.as_ref()?);
    let is_service_message = stanza.type_ == Type::Groupchat
        && admin.user.is_none()
        && from.is_bare()
        && to.is_bare()
        && to.local().is_some()
        && to.domain().split('.').next() == Some(MUC_LABEL)
        && admin.node.router.has_rooms_at(to.domain())
        && admin.node.config().general.admins.contains(&from.bare());
    is_service_message.then(|| (from.clone(), to.bare()))
}

/// Fails if a full offline queue is the cause of `service-unavailable`. XEP-0160 section 2 gives it
/// the error of a missing account, so it is found by excluding the other causes. Counting the queue
/// instead would miss one that a client has emptied in the meantime.
async fn check_offline_queue(admin: &Admin, stanza: &Stanza) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let (Some(from), Some(to)) = (&stanza.from, &stanza.to) else {
        return Ok(());
    };
    // RFC 6121 section 8.5.3.2.1: only `chat` falls back to the bare JID.
    let is_for_account = to.local().is_some() && (to.is_bare() || stanza.type_ == Type::Chat);
    let is_queued = admin.node.config().modules.offline.enabled && is_queued(stanza);
    if !is_queued || !is_for_account || !router.is_served(to.domain()) {
        return Ok(());
    }
    let to = to.bare();
    let found = router.accounts().find_recipient(&to, Kind::Message);
    let Some(account) = found.get().await?.filter(|account| !account.is_guest()) else {
        return Ok(());
    };
    let denies = |resource: Option<&str>| account.denies(resource, Traffic::Message, from);
    let sessions = router.cluster().find(&to);
    let is_blocked = denies(None) || sessions.iter().any(|own| denies(own.jid.resource()));
    // The server itself is never blocked.
    if is_blocked && from.local().is_some() {
        return Ok(());
    }
    let limit = admin.node.config().limits.offline_messages;
    let why = format!(
        "the message was not delivered: the offline queue of {to} is full (limits.offline_messages is {limit})"
    );
    Err(Refusal::new(Code::Limit, why))
}
