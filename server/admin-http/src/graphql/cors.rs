//! Cross-origin requests (the CORS protocol of the Fetch standard), for the user API only.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_HEADERS, ACCESS_CONTROL_REQUEST_METHOD, ORIGIN,
    VARY,
};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use super::error::RequestError;
use crate::AdminSite;

/// How long a browser may cache the result of a preflight.
const MAX_AGE_SECONDS: &str = "600";

/// Answers preflights, and lets the pages of `admin.user_api_origins` read every response.
///
/// No response has `Access-Control-Allow-Credentials`: a page sets `Authorization` itself, and must
/// not act with a password that the browser has cached.
pub async fn allow_listed_origins(
    State(site): State<Arc<AdminSite>>,
    request: Request,
    next: Next,
) -> Response {
    let headers = request.headers();
    let origin = listed_origin(&site, headers);
    let is_preflight =
        request.method() == Method::OPTIONS && headers.contains_key(ACCESS_CONTROL_REQUEST_METHOD);
    let mut response = match origin {
        Some(_) if is_preflight => preflight(headers),
        None if is_preflight => RequestError::UnlistedOrigin.into_response(),
        // Pages on the API's own origin send `Origin` too, so an unlisted one is no error here.
        _ => next.run(request).await,
    };
    let headers = response.headers_mut();
    headers.append(VARY, HeaderValue::from_static("Origin"));
    if let Some(origin) = origin {
        headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    }
    response
}

fn listed_origin(site: &AdminSite, headers: &HeaderMap) -> Option<HeaderValue> {
    let origin = headers.get(ORIGIN)?;
    let config = site.admin.node.config();
    let is_same = |listed: &String| listed.as_bytes().eq_ignore_ascii_case(origin.as_bytes());
    let is_listed = config.admin.user_api_origins.iter().any(is_same);
    is_listed.then(|| origin.clone())
}

fn preflight(request: &HeaderMap) -> Response {
    let fixed = [
        (ACCESS_CONTROL_ALLOW_METHODS, "GET, POST"),
        (ACCESS_CONTROL_MAX_AGE, MAX_AGE_SECONDS),
    ];
    // GraphQL clients and tracing libraries add headers of their own.
    let requested = request.get(ACCESS_CONTROL_REQUEST_HEADERS);
    let allowed = requested.map(|names| [(ACCESS_CONTROL_ALLOW_HEADERS, names.clone())]);
    (StatusCode::NO_CONTENT, fixed, allowed, ()).into_response()
}
