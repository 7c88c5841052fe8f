//! The site that users see: the front page, the web client, the account page, and the landing page
//! for invitations (XEP-0379 section 3.3). All its links and redirects are relative, because a
//! reverse proxy may add a prefix.

mod account;
pub(super) mod admin;
mod front;
mod invitation;
mod logo;
mod translations;
mod web_client;

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::RawQuery;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{MethodRouter, get};
use meerkat_config::{Config, Uri};
use serde_json::json;

use super::Site;
use super::response::{set, text};
use account::Visit;
use translations::Translation;
pub use web_client::{web_client_dir, web_client_page};

/// The Content Security Policy: only this server's scripts run, and no other page may frame these.
const POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src * data: blob:; media-src * blob:; font-src 'self' data:; connect-src * data: blob:; \
    object-src 'none'; base-uri 'none'; frame-ancestors 'none'";
const HTML: &str = "text/html; charset=utf-8";
const SCRIPT: &str = "text/javascript; charset=utf-8";
const JSON: &str = "application/json";

pub fn router(config: &Config) -> Router<Arc<Site>> {
    // No other endpoint can have a path below `/web-client`, even if the web client is disabled.
    let mut router = front::router().merge(shared_files("/web-client"));
    if config.modules.web_client.enabled {
        router = router.merge(web_client::router(config));
    }
    if config.modules.invites.enabled {
        router = router.merge(invitation::router());
    }
    if config.has_account_page() {
        router = router.merge(account::router());
    }
    if config.supports_admin_site() {
        router = router.merge(admin::router());
    }
    router
}

/// Serves the files that the pages have in common below a page's own path, so that a reverse proxy
/// can expose one page alone.
fn shared_files(path: &str) -> Router<Arc<Site>> {
    Router::new()
        .route(
            &format!("{path}/page.js"),
            fixed(SCRIPT, include_str!("page.js")),
        )
        .route(
            &format!("{path}/page.css"),
            fixed("text/css", include_str!("page.css")),
        )
        .route(
            &format!("{path}/chat-login.js"),
            fixed(SCRIPT, include_str!("chat-login.js")),
        )
        .route(&format!("{path}/logo"), get(logo::logo))
}

fn fixed(media_type: &'static str, text: &'static str) -> MethodRouter<Arc<Site>> {
    get(move || async move { page(media_type, text) })
}

/// Redirects `/NAME` to `/NAME/`.
fn add_slash(name: &'static str) -> MethodRouter<Arc<Site>> {
    get(move |RawQuery(query)| async move {
        let query = query.map_or_default(|query| format!("?{query}"));
        Redirect::permanent(&format!("{name}/{query}"))
    })
}

/// Renders a page of a domain in the user's language. `<!-- links -->` stands for the links to the
/// other pages, each of which is `hidden` unless that page is served.
fn translated(
    template: &str,
    values: &[(&str, &str)],
    domain: &str,
    headers: &HeaderMap,
    config: &Config,
) -> Response {
    let accepted = text(headers, header::ACCEPT_LANGUAGE).unwrap_or_default();
    let translation = Translation::negotiate(accepted);
    let name = config.modules.invites.site_name.as_deref();
    let hidden_unless = |is_served| if is_served { "" } else { "hidden" };
    let has_account_page = config.has_account_page();
    let contact = &config.modules.contact;
    let contacts = Vec::from_iter(
        contact
            .support
            .iter()
            .chain(&contact.admin)
            .map(Uri::as_str),
    );
    let common = [
        ("root", "../"),
        ("chatPage", web_client_page(config)),
        (
            "chatHidden",
            hidden_unless(web_client_dir(config).is_some()),
        ),
        ("accountHidden", hidden_unless(has_account_page)),
        (
            "adminHidden",
            hidden_unless(config.admin.site && config.supports_admin_site()),
        ),
        ("contacts", &json!(contacts).to_string()),
        ("language", translation.language),
        ("site", name.unwrap_or(domain)),
        ("texts", &json!(translation.texts).to_string()),
    ];
    let template = template.replace("<!-- links -->", include_str!("links.html"));
    let mut answer = page(
        HTML,
        translation.render(&template, &[values, &common].concat()),
    );
    set(&mut answer, header::CONTENT_LANGUAGE, translation.language);
    set(&mut answer, header::VARY, "Accept-Language");
    answer
}

fn page(media_type: &'static str, content: impl Into<Body>) -> Response {
    let headers = [
        (header::CONTENT_TYPE, media_type),
        (header::CONTENT_SECURITY_POLICY, POLICY),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "same-origin"),
        (header::CACHE_CONTROL, "no-cache"),
    ];
    (headers, content.into()).into_response()
}
