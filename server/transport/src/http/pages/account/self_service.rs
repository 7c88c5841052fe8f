//! The requests with which users change, export and delete their account.

use axum::body::{Body, Bytes};
use axum::http::header;
use meerkat_services::access::sign_in::BrowserSession;
use serde_json::json;

use super::api::{Answer, field, reply, signed_in};
use super::error::PageError;
use super::visit::{SESSION_COOKIE, Visit};
use crate::http::pages::{JSON, page};
use crate::http::response::set;

/// Sets the display name to `name`.
pub async fn set_name(visit: Visit, body: Bytes) -> Answer {
    let (session, name) = (visit.session().await?, field(&body, "name")?);
    let service = &visit.site.c2s.self_service;
    service.set_name(&session.jid, &name).await?;
    Ok(reply(&json!({})))
}

/// Replaces `password` with `new`, and gives the browser a session that is based on the new one.
pub async fn change_password(visit: Visit, body: Bytes) -> Answer {
    let session = visit.session().await?;
    let (current, new) = (field(&body, "password")?, field(&body, "new")?);
    if !visit.may_carry_password() {
        return Err(PageError::Unencrypted);
    }
    let (service, jid) = (&visit.site.c2s.self_service, &session.jid);
    let change = async { Ok(service.change_password(&session, &current, &new).await?) };
    check_within_limits(&visit, &session, change).await?;
    let renewal = async {
        let (access, browser) = (visit.access(), visit.browser_name());
        let cookie = access.sign_in_with_password(jid, &new, &browser).await?;
        signed_in(&visit, jid, &cookie).await
    };
    // After an error, the user would keep the old password.
    Ok((renewal.await).unwrap_or_else(|_| reply(&json!({ "jid": jid }))))
}

/// Streams the account's data as one JSON document.
pub async fn export(visit: Visit, body: Bytes) -> Answer {
    let session = confirmed_session(&visit, &body).await?;
    let service = &visit.site.c2s.self_service;
    let chunks = service.export(session, visit.peer.address.ip())?;
    let mut response = page(JSON, Body::from_stream(chunks));
    set(&mut response, header::CONTENT_DISPOSITION, "attachment");
    Ok(response)
}

/// Deletes the account. Without a password, `confirmation` must be its JID.
pub async fn delete(visit: Visit, body: Bytes) -> Answer {
    let BrowserSession { jid, .. } = confirmed_session(&visit, &body).await?;
    if visit.config.uses_single_sign_on(&jid) && field(&body, "confirmation")? != jid.as_str() {
        return Err(PageError::Unconfirmed);
    }
    visit.site.c2s.self_service.delete(&jid).await?;
    let mut response = reply(&json!({}));
    visit.set_cookie(&mut response, SESSION_COOKIE, "", 0);
    Ok(response)
}

/// Returns the session if the request has the account's `password`, or the account has none.
async fn confirmed_session(visit: &Visit, body: &[u8]) -> Result<BrowserSession, PageError> {
    let session = visit.session().await?;
    if visit.config.uses_single_sign_on(&session.jid) {
        return Ok(session);
    }
    let password = field(body, "password")?;
    if !visit.may_carry_password() {
        return Err(PageError::Unencrypted);
    }
    let service = &visit.site.c2s.self_service;
    let check = async { Ok(service.check_password(&session.jid, &password).await?) };
    check_within_limits(visit, &session, check).await?;
    Ok(session)
}

/// A wrong password counts as a failed login, or a stolen cookie would allow unlimited guesses.
async fn check_within_limits(
    visit: &Visit,
    BrowserSession { jid, .. }: &BrowserSession,
    check: impl Future<Output = Result<(), PageError>>,
) -> Result<(), PageError> {
    let outcome = visit.limit_failures(jid, check).await;
    if let Some(reason) = outcome.as_ref().err().filter(|it| it.is_failed_login()) {
        tracing::info!(peer = %visit.peer.address, %jid, %reason, "a sign-in failed");
    }
    outcome
}
