//! Answers the requests that `meerkatctl doctor` sends to this server's public URLs.
//!
//! There is one path below the uploads and one below the pages, because a reverse proxy may forward
//! only one of the two.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{HeaderName, StatusCode, header};
use axum::response::Response;
use axum::routing::get;

use super::Site;
use super::response::{empty, set};

/// The probe path below the uploads. The token is appended to it.
pub const UPLOADS: &str = "/upload/probe/";
/// The probe path below the web pages. The token is appended to it.
pub const PAGES: &str = "/web-client/probe/";
/// The response header. Its value is [`SAME`] if the token is this server's.
pub const HEADER: &str = "meerkat-probe";
/// The value of [`HEADER`] if the request reached the server that issued the token.
pub const SAME: &str = "same";

pub(super) fn router() -> Router<Arc<Site>> {
    Router::new()
        .route(&format!("{UPLOADS}{{token}}"), get(answer))
        .route(&format!("{PAGES}{{token}}"), get(answer))
}

async fn answer(State(site): State<Arc<Site>>, Path(token): Path<String>) -> Response {
    let (status, verdict) = if token == site.uploads.probe_token() {
        (StatusCode::OK, SAME)
    } else {
        (StatusCode::NOT_FOUND, "other")
    };
    let mut response = empty(status);
    set(&mut response, HeaderName::from_static(HEADER), verdict);
    set(&mut response, header::CACHE_CONTROL, "no-store");
    response
}
