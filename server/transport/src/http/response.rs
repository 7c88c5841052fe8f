//! Response helpers. All responses allow cross-origin reads, and forbid active content.

use axum::body::Body;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Response, StatusCode, header};
use meerkat_storage::StoreError;

/// A Content Security Policy that keeps uploaded content from running in this host's origin
/// (XEP-0363 section 9.1).
pub const NO_SCRIPTS: &str = "default-src 'none'; sandbox; frame-ancestors 'none'";
pub const METHODS: &str = "OPTIONS, HEAD, GET, PUT";

/// Builds a response without a body.
pub fn empty(status: StatusCode) -> Response<Body> {
    with(status, Body::empty())
}

/// Builds a plain-text response with a human-readable message.
pub fn plain_text(status: StatusCode, text: impl Into<String>) -> Response<Body> {
    let mut answer = with(status, Body::from(text.into() + "\n"));
    set(
        &mut answer,
        header::CONTENT_TYPE,
        "text/plain; charset=utf-8",
    );
    set(&mut answer, header::CACHE_CONTROL, "no-store");
    answer
}

/// Logs a store error, and builds a generic response. The error itself may contain local paths.
pub fn store_error(error: &StoreError) -> Response<Body> {
    tracing::warn!(%error, "an upload or download failed");
    match error {
        StoreError::OutOfSpace(_) => plain_text(
            StatusCode::INSUFFICIENT_STORAGE,
            "The server is out of storage space",
        ),
        _ => {
            let mut answer = plain_text(
                StatusCode::SERVICE_UNAVAILABLE,
                "The service is temporarily unavailable; try again",
            );
            set(&mut answer, header::RETRY_AFTER, "10");
            answer
        }
    }
}

pub fn with(status: StatusCode, body: Body) -> Response<Body> {
    let mut answer = Response::new(body);
    *answer.status_mut() = status;
    set(&mut answer, header::ACCESS_CONTROL_ALLOW_ORIGIN, "*");
    set(&mut answer, header::X_CONTENT_TYPE_OPTIONS, "nosniff");
    set(&mut answer, header::CONTENT_SECURITY_POLICY, NO_SCRIPTS);
    answer
}

/// Sets a header. An invalid header value is skipped.
pub fn set(answer: &mut Response<Body>, name: HeaderName, value: impl AsRef<str>) {
    if let Ok(value) = HeaderValue::from_str(value.as_ref()) {
        answer.headers_mut().insert(name, value);
    }
}

pub fn text(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}
