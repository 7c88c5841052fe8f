//! The page of an invitation (XEP-0379 section 3.3) or a password reset link.

use std::sync::Arc;

use axum::extract::{DefaultBodyLimit, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::{get, post};
use axum::{Extension, Router};
use meerkat_services::qr_code;
use serde_json::json;
use xmpp_core::date::format_utc;

use super::{JSON, SCRIPT, add_slash, fixed, page, shared_files, translated, web_client_dir};
use crate::http::caller::Caller;
use crate::http::response::plain_text;
use crate::http::{Site, domain_of, websocket};

const TOKEN_BYTES: usize = 256;

pub fn router() -> Router<Arc<Site>> {
    Router::new()
        .route("/invite/", get(index))
        .route("/invite", add_slash("invite"))
        .route(
            "/invite/invite.js",
            fixed(SCRIPT, include_str!("invite.js")),
        )
        .merge(shared_files("/invite"))
        .route(
            "/invite/details",
            post(details).layer(DefaultBodyLimit::max(TOKEN_BYTES)),
        )
}

async fn index(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    headers: HeaderMap,
) -> Response {
    let config = site.config.load();
    let domain = domain_of(caller.host(&headers), &config);
    translated(
        include_str!("invite.html"),
        &[("domain", domain)],
        domain,
        &headers,
        &config,
    )
}

/// Returns the details of an invitation. The token is in the page's URL fragment and is sent in a
/// POST body, so that it appears in no log.
async fn details(State(site): State<Arc<Site>>, token: String) -> Response {
    let invite = match site.c2s.invites.find(&token).await {
        Ok(Some(invite)) => invite,
        Ok(None) => {
            return plain_text(
                StatusCode::NOT_FOUND,
                "This invitation is invalid, expired or used up.",
            );
        }
        Err(_) => {
            return plain_text(
                StatusCode::SERVICE_UNAVAILABLE,
                "The invitation could not be loaded; try again.",
            );
        }
    };
    let config = site.config.load();
    let uri = invite.uri(&token);
    // A phone's camera opens the page, which also helps if no app is installed yet.
    let link = site.c2s.invites.page_url(&invite.domain, &token);
    let has_form = invite.permits_registration() && config.modules.websocket.enabled;
    let details = json!({
        "qrCode": qr_code::rows(link.as_ref().unwrap_or(&uri)),
        "uri": uri,
        "domain": invite.domain,
        "site": config.modules.invites.site_name.as_ref().unwrap_or(&invite.domain),
        "inviter": invite.inviter.filter(|_| invite.subscribes),
        "username": invite.username,
        "registers": invite.registers,
        "resetsPassword": invite.resets.is_some(),
        "asksName": invite.resets.is_none() && site.c2s.self_service.has_names(),
        "minPasswordLength": config.modules.register.min_password_length,
        "expires": format_utc(invite.expires),
        "websocket": has_form.then_some(websocket::PATH),
        "webClient": web_client_dir(&config).is_some(),
    });
    page(JSON, details.to_string())
}
