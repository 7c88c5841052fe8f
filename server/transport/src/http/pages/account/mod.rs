//! The account page, on which users manage their account, their devices and their app passwords.
//!
//! Its cookies are `HttpOnly` and `SameSite=Lax`. No response allows cross-origin reads or caching,
//! each change needs this page's `Origin`, and redirects lead only to fixed paths and the provider.

mod api;
mod error;
mod flow;
mod self_service;
mod visit;

use std::sync::Arc;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::http::header;
use axum::middleware::map_response;
use axum::response::Response;
use axum::routing::{get, post};
use meerkat_services::access::sign_in::SignInError;

use super::{SCRIPT, add_slash, fixed, shared_files, translated};
use crate::http::Site;
use crate::http::response::set;
use error::PageError;
pub(super) use visit::{SESSION_COOKIE, Visit};

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";
/// The password may be a JWT.
const REQUEST_BYTES: usize = 40 << 10;

pub fn router() -> Router<Arc<Site>> {
    Router::new()
        .route("/account/", get(index))
        .route("/account/login", get(flow::begin).post(api::sign_in))
        .route(meerkat_storage::openid::CALLBACK_PATH, get(flow::complete))
        .route("/account/logout", post(api::sign_out))
        .route("/account/details", get(api::details))
        .route("/account/passwords", post(api::create_password))
        .route("/account/revoke", post(api::revoke))
        .route("/account/credentials", get(api::web_credentials))
        .route("/account/name", post(self_service::set_name))
        .route("/account/password", post(self_service::change_password))
        .route("/account/export", post(self_service::export))
        .route("/account/delete", post(self_service::delete))
        .route_layer(DefaultBodyLimit::max(REQUEST_BYTES))
        .route_layer(map_response(protect))
        .route("/account", add_slash("account"))
        .route(
            "/account/account.js",
            fixed(SCRIPT, include_str!("../account.js")),
        )
        .route(
            "/account/self-service.js",
            fixed(SCRIPT, include_str!("../self-service.js")),
        )
        .merge(shared_files("/account"))
}

async fn protect(mut response: Response) -> Response {
    set(&mut response, header::CONTENT_SECURITY_POLICY, POLICY);
    set(&mut response, header::CACHE_CONTROL, "no-store");
    set(&mut response, header::X_FRAME_OPTIONS, "DENY");
    response
}

/// Sends a user who is not signed in to the provider, if the domain has one. `?stay` prevents that.
async fn index(visit: Visit) -> Response {
    if visit.has_provider(&visit.domain)
        && visit.parameter("stay").is_none()
        && match visit.session().await {
            Ok(session) => {
                visit.parameter("domain").is_some() && session.jid.domain() != visit.domain
            }
            Err(error) => matches!(error, SignInError::SignedOut),
        }
    {
        return flow::begin(visit).await;
    }
    show(&visit, &visit.domain, None)
}

fn show(visit: &Visit, domain: &str, error: Option<&PageError>) -> Response {
    let values = [
        ("domain", domain),
        ("provider", &visit.has_provider(domain).to_string()),
        ("baseUrl", &visit.base_url(domain)),
        ("error", error.map_or("", |error| error.describe().1)),
    ];
    let template = include_str!("../account.html");
    let mut response = translated(template, &values, domain, &visit.headers, &visit.config);
    if let Some(error) = error {
        *response.status_mut() = error.describe().0;
    }
    response
}
