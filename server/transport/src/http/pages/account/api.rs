//! The JSON requests of the account page and of the web client.

use axum::body::Bytes;
use axum::response::Response;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_base::task::Task;
use meerkat_services::access::Revocation;
use meerkat_services::access::sign_in::{BROWSER_LIFETIME, BrowserSession, SignInError};
use meerkat_storage::StoreError;
use serde_json::{Value, json};
use xmpp_core::BareJid;
use xmpp_core::jid::escape_localpart;

use super::error::PageError;
use super::visit::{SESSION_COOKIE, Visit};
use crate::http::pages::{JSON, page, web_client_dir};

pub type Answer = Result<Response, PageError>;

/// Signs in with `user`, which is a JID or its localpart, and `password`.
pub async fn sign_in(visit: Visit, body: Bytes) -> Answer {
    let (user, password) = (field(&body, "user")?, field(&body, "password")?);
    let user = user.trim();
    let (local, domain) = user.split_once('@').unwrap_or((user, &visit.domain));
    let jid =
        BareJid::new(Some(&escape_localpart(local)), domain).map_err(|_| SignInError::Wrong)?;
    if !visit.may_carry_password() || !visit.protection.suffices_for(jid.domain()) {
        return Err(PageError::Unencrypted);
    }
    if visit.config.uses_single_sign_on(&jid) {
        return Err(PageError::NeedsProvider);
    }
    let (access, browser) = (visit.access(), visit.browser_name());
    let check = async {
        Ok(access
            .sign_in_with_password(&jid, &password, &browser)
            .await?)
    };
    let cookie = visit.limit_failures(&jid, check).await.inspect_err(
        |reason| tracing::info!(peer = %visit.peer.address, %jid, %reason, "a sign-in failed"),
    )?;
    signed_in(&visit, &jid, &cookie).await
}

/// Sets the cookie of a new session. With the returned parameters, the page can derive the keys of
/// the web client's login from the password, so that the web client never has the password.
pub async fn signed_in(visit: &Visit, jid: &BareJid, cookie: &str) -> Answer {
    let scram = visit.access().scram_parameters(jid).await?.map(|it| {
        json!({ "hash": it.hash.name(), "salt": BASE64.encode(it.salt), "iterations": it.iterations })
    });
    let mut response = reply(&json!({ "jid": jid, "scram": scram }));
    replace_session(visit, &mut response, Some(cookie)).await?;
    Ok(response)
}

pub async fn sign_out(visit: Visit) -> Answer {
    let mut response = reply(&json!({}));
    // The page's account is signed out already, and the cookie is another's.
    if !(visit.any_session().await).is_ok_and(|session| visit.shows_other_account(&session)) {
        replace_session(&visit, &mut response, None).await?;
    }
    Ok(response)
}

/// Ends the browser's present session, whose web client would otherwise outlast the sign-out.
pub async fn replace_session(
    visit: &Visit,
    response: &mut Response,
    cookie: Option<&str>,
) -> Result<(), SignInError> {
    match visit.any_session().await {
        Ok(session) => _ = revoke_any(visit, session.id.clone(), session).await?,
        Err(SignInError::SignedOut) => {}
        // A local account must be able to sign in while the earlier account's backend is down.
        Err(_) if cookie.is_some() => {}
        Err(error) => return Err(error),
    }
    let (value, lifetime) = cookie.map_or(("", 0), |value| (value, BROWSER_LIFETIME));
    visit.set_cookie(response, SESSION_COOKIE, value, lifetime);
    Ok(())
}

/// Returns the account with everything that has access to it. Times are in Unix milliseconds.
pub async fn details(visit: Visit) -> Answer {
    visit.check_same_origin()?;
    let BrowserSession { jid, owner, id } = visit.session().await?;
    let issued = visit.access().issued(&jid, owner).await?;
    let clients = visit.access().clients(&jid, owner).await?;
    let [passwords, browsers] = [false, true].map(|is_browser| {
        let all = issued.iter().filter(|it| it.is_browser() == is_browser);
        Vec::from_iter(all.map(|it| {
            json!({
                "id": it.id,
                "name": it.name,
                "created": it.created,
                "expires": it.expires,
                "current": it.id == id,
            })
        }))
    });
    let devices = clients.devices.iter().map(|(id, device, is_connected)| {
        json!({
            "id": id,
            "name": device.name,
            "software": device.software,
            "connected": is_connected,
            "lastSeen": device.last_seen,
            "hasAccess": device.has_token() || device.password.is_some(),
            "credential": device.password.as_ref().and_then(|grant| grant.issued.as_ref()),
        })
    });
    let sessions = (clients.sessions.iter())
        .map(|(id, resource)| json!({ "id": id, "name": resource, "connected": true }));
    // Revoking a session includes its push registrations.
    let push = (clients.push.iter())
        .filter(|it| clients.sessions.iter().all(|(_, own)| *own != it.resource))
        .map(|it| json!({ "id": it.id, "name": it.resource, "push": it.service.as_str() }));
    let (config, self_service) = (&visit.config, &visit.site.c2s.self_service);
    Ok(reply(&json!({
        "jid": jid,
        // The devices must be revocable even if the name cannot be read.
        "name": self_service.name(&jid).await.ok(),
        "admin": config.may_use_admin_site(&jid),
        // Unlike `admin`, this does not depend on `admin.site`.
        "inAdmins": config.general.admins.contains(&jid),
        "allowed": self_service.allowed(&jid)?,
        "minPasswordLength": config.modules.register.min_password_length,
        "passwords": visit.config.uses_single_sign_on(&jid).then_some(passwords),
        "browsers": browsers,
        "devices": Vec::from_iter(devices.chain(sessions).chain(push)),
        "webClient": web_client_dir(&visit.config).is_some(),
    })))
}

/// Creates an app password with the `name`.
pub async fn create_password(visit: Visit, body: Bytes) -> Answer {
    let (session, name) = (visit.session().await?, field(&body, "name")?);
    let (id, password) = visit.access().create_app_password(&session, &name).await?;
    Ok(reply(
        &json!({ "id": id, "jid": session.jid, "password": password }),
    ))
}

/// Revokes the device, the app password or the browser session with the `id`.
pub async fn revoke(visit: Visit, body: Bytes) -> Answer {
    let session = visit.session().await?;
    match revoke_any(&visit, field(&body, "id")?, session).await? {
        Revocation::NotFound => Err(PageError::NotFound),
        outcome => Ok(reply(
            &json!({ "knowsPassword": outcome == Revocation::KnowsPassword }),
        )),
    }
}

/// Answers Converse's `credentials_url`, which it requests with GET.
pub async fn web_credentials(visit: Visit) -> Answer {
    visit.check_same_origin()?;
    let session = visit.session().await?;
    let password = visit.access().create_web_password(&session).await?;
    Ok(reply(&json!({ "jid": session.jid, "password": password })))
}

/// Runs in its own task, so that a browser that disconnects does not leave it half done.
async fn revoke_any(
    visit: &Visit,
    id: String,
    BrowserSession { jid, owner, .. }: BrowserSession,
) -> Result<Revocation, StoreError> {
    let access = visit.access().clone();
    let revocation = Task::isolated("access change").spawn(async move {
        if access.revoke_issued(&jid, owner, &id).await? {
            return Ok(Revocation::LockedOut);
        }
        access.revoke_client(&jid, owner, &id).await
    });
    (revocation.await).unwrap_or_else(|_| Err(StoreError::server_stopped()))
}

pub fn field(body: &[u8], name: &str) -> Result<String, PageError> {
    let fields: Value = serde_json::from_slice(body).unwrap_or_default();
    let value = fields[name].as_str().ok_or(PageError::Malformed)?;
    Ok(value.to_owned())
}

pub fn reply(value: &Value) -> Response {
    page(JSON, value.to_string())
}
