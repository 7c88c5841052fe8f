//! The web client: Converse.js, configured for this server.

use std::path::PathBuf;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::Response;
use axum::routing::get;
use meerkat_base::media_type;
use meerkat_config::{AuthBackend, Config, HostedService};
use serde_json::json;

use super::{JSON, SCRIPT, Visit, add_slash, fixed, page, translated};
use crate::http::response::{plain_text, set, text};
use crate::http::{Site, bosh, websocket};

pub fn router(config: &Config) -> Router<Arc<Site>> {
    let name = web_client_page(config);
    Router::new()
        .route(&format!("/{name}/"), get(index))
        .route(&format!("/{name}"), add_slash(name))
        .route(
            "/web-client.js",
            fixed(SCRIPT, include_str!("web-client.js")),
        )
        // Browsers have registered the worker at this path.
        .route(
            "/push-worker.js",
            fixed(SCRIPT, include_str!("push-worker.js")),
        )
        .route("/web-client.json", get(settings))
        .route(
            "/web-client/chat.css",
            fixed("text/css", include_str!("chat.css")),
        )
        .route("/web-client/{*file}", get(file))
}

/// Returns the path segment of the web client's page. An endpoint that was configured at `/chat`
/// keeps that path.
pub fn web_client_page(config: &Config) -> &'static str {
    let on = &config.modules;
    let mut paths = on.websocket.extra_paths.iter().chain(&on.bosh.extra_paths);
    if paths.any(|path| path.as_str() == "/chat") {
        "web-client"
    } else {
        "chat"
    }
}

/// Returns the directory of the web client. It is looked up on each call, because it may be
/// installed while the server runs.
pub fn web_client_dir(config: &Config) -> Option<PathBuf> {
    let settings = Some(&config.modules.web_client).filter(|settings| settings.enabled)?;
    let installed = || {
        Some(
            std::env::current_exe()
                .ok()?
                .parent()?
                .with_file_name("share/meerkat/web-client"),
        )
    };
    let paths = if settings.path.is_some() {
        [settings.path.clone(), None]
    } else {
        [installed(), Some("web-client".into())]
    };
    paths
        .into_iter()
        .flatten()
        .find(|folder| folder.join("converse.min.js").is_file())
}

async fn index(visit: Visit) -> Response {
    if web_client_dir(&visit.config).is_none() {
        return plain_text(
            StatusCode::NOT_FOUND,
            "The web client is not installed. In a checkout, run docker/fetch-web-client to download it",
        );
    }
    let template = include_str!("chat.html");
    translated(template, &[], &visit.domain, &visit.headers, &visit.config)
}

async fn settings(visit: Visit) -> Response {
    let (site, config, domain) = (&visit.site, &visit.config, visit.domain.as_str());
    let on = &config.modules;
    let settings = json!({
        "domain": domain,
        "websocket": on.websocket.enabled.then_some(websocket::PATH),
        "bosh": on.bosh.enabled.then_some(bosh::PATH),
        "guests": config.allows_anonymous(domain),
        "singleSignOn": config.auth_backend(domain) == AuthBackend::Oidc,
        "registration": site.c2s.self_service.has_open_registration(domain),
        "rooms": config.service_domain(HostedService::Muc, domain),
        "accountPage": config.has_account_page(),
        "push": on.push.enabled,
        "uploads": site.uploads.base_url(domain),
    });
    page(JSON, settings.to_string())
}

async fn file(
    State(site): State<Arc<Site>>,
    Path(name): Path<String>,
    headers: HeaderMap,
) -> Response {
    let is_inside = name
        .split('/')
        .all(|part| !part.is_empty() && !part.starts_with('.'));
    let folder = web_client_dir(&site.config.load()).filter(|_| is_inside);
    let takes_gzip = text(&headers, header::ACCEPT_ENCODING)
        .is_some_and(|all| all.split(',').any(|one| one.trim() == "gzip"));
    for ending in [".gz", ""].into_iter().skip(usize::from(!takes_gzip)) {
        let Some(folder) = &folder else { break };
        let Ok(bytes) = tokio::fs::read(folder.join(format!("{name}{ending}"))).await else {
            continue;
        };
        let mut answer = page(media_type::of_asset(&name), bytes);
        set(&mut answer, header::CACHE_CONTROL, "max-age=3600");
        set(&mut answer, header::VARY, "Accept-Encoding");
        if !ending.is_empty() {
            set(&mut answer, header::CONTENT_ENCODING, "gzip");
        }
        return answer;
    }
    plain_text(StatusCode::NOT_FOUND, "File not found")
}
