//! ACME HTTP-01 challenges (RFC 8555 section 8.3), and listeners that redirect all other requests.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};

use super::caller::Caller;
use super::response::{empty, plain_text, set, store_error};
use super::{Site, domain_of};

const MAX_TOKEN_BYTES: usize = 256;

pub fn router() -> Router<Arc<Site>> {
    Router::new().route("/.well-known/acme-challenge/{token}", get(challenge))
}

/// Builds the routes for listeners with `redirect`. Port 80 is public, and must not offer logins or
/// files without TLS.
pub fn redirecting_router() -> Router<Arc<Site>> {
    router().fallback(redirect)
}

async fn challenge(State(site): State<Arc<Site>>, Path(token): Path<String>) -> Response {
    let is_token = token.len() <= MAX_TOKEN_BYTES
        && token
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'));
    let answer = if is_token {
        site.acme.challenge_answer(&token).await
    } else {
        Ok(None)
    };
    match answer {
        Ok(Some(answer)) => {
            ([(header::CONTENT_TYPE, "application/octet-stream")], answer).into_response()
        }
        Ok(None) => plain_text(StatusCode::NOT_FOUND, "Challenge not found"),
        Err(error) => store_error(&error),
    }
}

/// Redirects to the public URL. It is built from the configuration, so the Host header cannot lead
/// to another site.
async fn redirect(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    headers: HeaderMap,
    uri: Uri,
) -> Response<Body> {
    let config = site.config.load();
    let Some(base) = site
        .uploads
        .http_url(domain_of(caller.host(&headers), &config))
    else {
        return empty(StatusCode::NOT_FOUND);
    };
    redirect_to(&base, &uri)
}

/// Redirects a request to the same path below `base`.
pub fn redirect_to(base: &str, uri: &Uri) -> Response<Body> {
    let path = uri
        .path_and_query()
        .map(|path| path.as_str())
        .filter(|path| path.starts_with('/'));
    let mut response = empty(StatusCode::TEMPORARY_REDIRECT);
    set(
        &mut response,
        header::LOCATION,
        format!("{base}{}", path.unwrap_or("/")),
    );
    // Browsers follow a cross-origin redirect to host-meta only with this header (XEP-0156
    // section 3.2).
    set(&mut response, header::ACCESS_CONTROL_ALLOW_ORIGIN, "*");
    response
}
