//! The browser's side of the authorization code flow.
//!
//! The browser keeps a cookie `RANDOM.TIME.TARGET.DOMAIN`. The state, the nonce and the PKCE
//! verifier are hashes of all of it. So any node can complete the flow without a shared key, and a
//! changed cookie matches neither the provider's response nor its token. The flows of several tabs
//! are separated by `|`.

use aws_lc_rs::digest::{SHA256, digest};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::percent;
use meerkat_base::random::random_id;
use meerkat_services::access::sign_in::{FLOW_LIFETIME, SignInError};
use meerkat_storage::openid::{CALLBACK_PATH, Flow};
use xmpp_core::BareJid;
use xmpp_core::stream_error::printable;

use super::api::replace_session;
use super::error::PageError;
use super::show;
use super::visit::Visit;
use crate::http::pages::web_client_page;
use crate::http::response::set;

const FLOW_COOKIE: &str = "meerkat-sign-in";
const MAX_FLOWS: usize = 4;
/// The start of the cookie of a flow that requests no offline access.
const ONLINE: &str = "~";

/// Redirects the browser to the provider.
pub async fn begin(visit: Visit) -> Response {
    let response = to_provider(&visit).await;
    response.unwrap_or_else(|error| refuse(&visit, &visit.domain, &error))
}

/// Handles the provider's response.
pub async fn complete(visit: Visit) -> Response {
    let state = visit.parameter("state");
    let begun = begun_flows(&visit)
        .find_map(|it| flow_of(it, &visit).filter(|(flow, _)| Some(&flow.state) == state.as_ref()));
    let sign_in = async {
        // The account is not known yet. Each flow counts as one, and so do all responses from one
        // address without a flow. Neither can thus lock out the other users at that address.
        let address = visit.peer.address.ip().to_string();
        let name = hex::encode(begun.as_ref().map_or(&address, |it| &it.0.state));
        let account = BareJid::new(Some(&name), cluster::RESERVED_DOMAIN);
        let account = account.map_err(|_| PageError::Malformed)?;
        (visit.limit_failures(&account, redeem(&visit, begun.as_ref()))).await
    };
    let domain = begun.as_ref().map_or(&visit.domain, |it| &it.0.domain);
    match (sign_in.await, &begun) {
        (Err(PageError::SignIn(SignInError::NoOfflineAccess)), Some((_, next))) => {
            let domain = percent::encode(domain);
            redirect(&format!("login?next={next}&domain={domain}&moved&online"))
        }
        (outcome, _) => outcome.unwrap_or_else(|error| refuse(&visit, domain, &error)),
    }
}

async fn to_provider(visit: &Visit) -> Result<Response, PageError> {
    let next = (visit.parameter("next")).unwrap_or_else(|| "account".to_owned());
    path_of(&next, visit).ok_or(PageError::OtherTarget)?;
    if !visit.has_provider(&visit.domain) {
        let query = if next == "account" {
            String::new()
        } else {
            format!("&next={next}")
        };
        return Ok(redirect(&format!("./?stay{query}")));
    }
    let domain = percent::encode(&visit.domain);
    // The cookie must belong to the host to which the provider returns. A proxy that hides the
    // host or the scheme would cause a loop without `moved`.
    if !visit.is_at_base_url() && visit.parameter("moved").is_none() {
        let base = visit.base_url(&visit.domain);
        let url = format!("{base}/account/login?next={next}&domain={domain}&moved");
        return Ok(redirect(&url));
    }
    let (random, now) = (random_id() + &random_id(), visit.site.c2s.now());
    let mode = visit.parameter("online").map_or("", |_| ONLINE);
    let cookie = format!("{mode}{random}.{now}.{next}.{domain}");
    let (flow, _) = flow_of(&cookie, visit).ok_or(PageError::State)?;
    let mut response = redirect(&visit.access().begin_sign_in(&flow).await?);
    let flows = Vec::from_iter(
        [&*cookie]
            .into_iter()
            .chain(begun_flows(visit))
            .take(MAX_FLOWS),
    );
    visit.set_cookie(&mut response, FLOW_COOKIE, &flows.join("|"), FLOW_LIFETIME);
    Ok(response)
}

async fn redeem(visit: &Visit, begun: Option<&(Flow, String)>) -> Result<Response, PageError> {
    let (flow, next) = begun.ok_or(PageError::State)?;
    let path = path_of(next, visit).ok_or(PageError::OtherTarget)?;
    // RFC 9207 section 2.4.
    let issuer = visit.parameter("iss");
    if issuer.is_some_and(|issuer| !visit.config.auth.oidc.is_issuer(&issuer)) {
        return Err(PageError::Issuer);
    }
    let Some(code) = visit.parameter("code") else {
        let text = |name| printable(&visit.parameter(name).unwrap_or_default());
        if flow.wants_offline_access && text("error") == "invalid_scope" {
            return Err(SignInError::NoOfflineAccess.into());
        }
        return Err(PageError::Provider(
            text("error"),
            text("error_description"),
        ));
    };
    let browser = visit.browser_name();
    let session = visit
        .access()
        .sign_in_with_code(flow, &code, &browser)
        .await?;
    let mut response = if flow.domain == visit.domain {
        redirect(&path)
    } else {
        let separator = if path.contains('?') { '&' } else { '?' };
        redirect(&format!(
            "{path}{separator}domain={}",
            percent::encode(&flow.domain)
        ))
    };
    replace_session(visit, &mut response, Some(&session)).await?;
    let others = begun_flows(visit)
        .filter(|it| flow_of(it, visit).is_some_and(|(other, _)| other.state != flow.state));
    visit.set_cookie(
        &mut response,
        FLOW_COOKIE,
        &Vec::from_iter(others).join("|"),
        FLOW_LIFETIME,
    );
    Ok(response)
}

/// Returns the parts of the cookie, newest first.
fn begun_flows(visit: &Visit) -> impl Iterator<Item = &str> {
    visit
        .cookie(FLOW_COOKIE)
        .unwrap_or_default()
        .split_terminator('|')
        .take(MAX_FLOWS)
}

/// Returns the flow of a cookie that has not expired, and its target.
fn flow_of(cookie: &str, visit: &Visit) -> Option<(Flow, String)> {
    let [_, time, next, domain] = Vec::from_iter(cookie.splitn(4, '.'))[..] else {
        return None;
    };
    let domain = percent::decode(domain).filter(|domain| visit.has_provider(domain))?;
    if visit.site.c2s.now().abs_diff(time.parse().ok()?) > FLOW_LIFETIME {
        return None;
    }
    let derive = |purpose: &str| {
        URL_SAFE_NO_PAD.encode(digest(&SHA256, format!("{purpose} {cookie}").as_bytes()))
    };
    let flow = Flow {
        redirect_uri: visit.base_url(&domain) + CALLBACK_PATH,
        domain,
        state: derive("state"),
        nonce: derive("nonce"),
        verifier: derive("verifier"),
        wants_offline_access: !cookie.starts_with(ONLINE),
    };
    Some((flow, next.to_owned()))
}

/// Returns the path to which the user returns, for a value of the parameter `next`.
fn path_of(target: &str, visit: &Visit) -> Option<String> {
    let chat = web_client_page(&visit.config);
    Some(match target {
        "account" => "./".to_owned(),
        "admin" => "../admin/".to_owned(),
        "chat" => format!("../{chat}/"),
        "bosh" => format!("../{chat}/?bosh"),
        _ => return None,
    })
}

fn redirect(url: &str) -> Response {
    let mut response = StatusCode::SEE_OTHER.into_response();
    set(&mut response, header::LOCATION, url);
    response
}

fn refuse(visit: &Visit, domain: &str, reason: &PageError) -> Response {
    tracing::info!(peer = %visit.peer.address, %reason, "a sign-in failed");
    show(visit, domain, Some(reason))
}
