//! The page of an invitation (XEP-0379 section 3.3) or a password reset link.

use std::path::Path;
use std::sync::Arc;

use axum::extract::{DefaultBodyLimit, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{Redirect, Response};
use axum::routing::{get, post};
use axum::{Extension, Router};
use meerkat_config::MAX_LOGO_BYTES;
use meerkat_services::qr_code;
use serde_json::json;
use tokio::io::AsyncReadExt;
use xmpp_core::date::format_utc;

use super::translations::Translation;
use super::{HTML, JSON, SCRIPT, media_type, page, web_client_dir};
use crate::http::caller::Caller;
use crate::http::response::{NO_SCRIPTS, plain_text, set, text};
use crate::http::{Site, domain_of, websocket};

const TOKEN_BYTES: usize = 256;

pub fn router() -> Router<Arc<Site>> {
    let fixed = |kind, text: &'static str| get(move || async move { page(kind, text) });
    Router::new()
        .route("/invite/", get(index))
        // Relative, because a reverse proxy may add a prefix.
        .route("/invite", get(Redirect::permanent("invite/")))
        .route(
            "/invite/invite.js",
            fixed(SCRIPT, include_str!("invite.js")),
        )
        .route(
            "/invite/page.css",
            fixed("text/css", include_str!("page.css")),
        )
        .route("/invite/logo", get(logo))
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
    let accepted = text(&headers, header::ACCEPT_LANGUAGE).unwrap_or_default();
    let translation = Translation::negotiate(accepted);
    let name = config.modules.invites.site_name.as_deref();
    let values = [
        ("language", translation.language),
        (
            "site",
            name.unwrap_or_else(|| domain_of(caller.host(&headers), &config)),
        ),
        ("texts", &json!(translation.texts).to_string()),
    ];
    let mut answer = page(
        HTML,
        translation.render(include_str!("invite.html"), &values),
    );
    set(&mut answer, header::CONTENT_LANGUAGE, translation.language);
    set(&mut answer, header::VARY, "Accept-Language");
    answer
}

/// Returns the operator's logo, or the default one if there is none that can be used.
async fn logo(State(site): State<Arc<Site>>) -> Response {
    let configured = match &site.config.load_full().modules.invites.logo {
        Some(file) => read_logo(file).await,
        None => None,
    };
    let mut answer = configured.unwrap_or_else(|| page("image/svg+xml", include_str!("logo.svg")));
    // An SVG file can contain scripts.
    set(
        &mut answer,
        header::CONTENT_SECURITY_POLICY,
        format!("{NO_SCRIPTS}; style-src 'unsafe-inline'; img-src data:"),
    );
    set(&mut answer, header::CACHE_CONTROL, "max-age=300");
    answer
}

async fn read_logo(file: &Path) -> Option<Response> {
    let mut bytes = Vec::new();
    let opened = tokio::fs::File::open(file).await.ok()?;
    let length = opened
        .take(MAX_LOGO_BYTES + 1)
        .read_to_end(&mut bytes)
        .await
        .ok()?;
    let kind = media_type(&file.to_string_lossy().to_lowercase());
    (length as u64 <= MAX_LOGO_BYTES).then(|| page(kind, bytes))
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
        "minPasswordLength": config.modules.register.min_password_length,
        "expires": format_utc(invite.expires),
        "websocket": has_form.then_some(websocket::PATH),
        "webClient": web_client_dir(&config).is_some(),
    });
    page(JSON, details.to_string())
}
