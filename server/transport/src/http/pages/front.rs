//! The front page, which leads to the apps and to the other pages.

use std::sync::Arc;

use axum::Router;
use axum::extract::RawQuery;
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use meerkat_config::AuthBackend;

use super::{SCRIPT, Visit, fixed, translated, web_client_dir, web_client_page};
use crate::http::Site;

pub fn router() -> Router<Arc<Site>> {
    Router::new().route("/", get(index)).route(
        "/web-client/front.js",
        fixed(SCRIPT, include_str!("front.js")),
    )
}

async fn index(visit: Visit, RawQuery(query): RawQuery) -> Response {
    let (config, domain) = (&visit.config, visit.domain.as_str());
    let has_web_client = web_client_dir(config).is_some();
    // These parameters are those of links to the web client. A guest has neither app nor account.
    let is_for_web_client = ["bosh", "domain"]
        .iter()
        .any(|it| visit.parameter(it).is_some());
    if has_web_client && (is_for_web_client || config.allows_anonymous(domain)) {
        let query = query.map_or_default(|query| format!("?{query}"));
        let target = format!("{}/{query}", web_client_page(config));
        return Redirect::temporary(&target).into_response();
    }
    let is_open = visit.site.c2s.self_service.has_open_registration(domain);
    let joining = match config.auth_backend(domain) {
        AuthBackend::Internal if is_open => "joinOpen",
        AuthBackend::Internal => "joinInvited",
        AuthBackend::Oidc => "joinProvider",
        _ => "joinExternal",
    };
    let values = [("root", "./"), ("domain", domain), ("joining", joining)];
    translated(
        include_str!("front.html"),
        &values,
        domain,
        &visit.headers,
        config,
    )
}
