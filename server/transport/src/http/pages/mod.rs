//! Web pages: Converse.js, configured for this server, and the landing page for invitations
//! (XEP-0379 section 3.3).

mod invitation;
mod translations;

use std::path::PathBuf;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use meerkat_config::{Config, HostedService};
use serde_json::json;

use super::caller::Caller;
use super::response::{plain_text, set, text};
use super::{Site, bosh, websocket};

/// The Content Security Policy: only this server's scripts run, and no other page may frame these.
const POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src * data: blob:; media-src * blob:; font-src 'self' data:; connect-src * data: blob:; \
    object-src 'none'; base-uri 'none'; frame-ancestors 'none'";
const HTML: &str = "text/html; charset=utf-8";
const SCRIPT: &str = "text/javascript; charset=utf-8";
const JSON: &str = "application/json";

pub fn router(config: &Config) -> Router<Arc<Site>> {
    let mut router = Router::new();
    let fixed = |kind, text: &'static str| get(move || async move { page(kind, text) });
    if config.modules.web_client.enabled {
        router = router
            .route("/", get(index))
            .route(
                "/web-client.js",
                fixed(SCRIPT, include_str!("web-client.js")),
            )
            .route(
                "/push-worker.js",
                fixed(SCRIPT, include_str!("push-worker.js")),
            )
            .route("/web-client.json", get(settings))
            .route("/web-client/{*file}", get(file));
    }
    if config.modules.invites.enabled {
        router = router.merge(invitation::router());
    }
    router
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

async fn index(State(site): State<Arc<Site>>) -> Response {
    match web_client_dir(&site.config.load()) {
        Some(_) => page(HTML, include_str!("index.html")),
        None => plain_text(
            StatusCode::NOT_FOUND,
            "The web client is not installed. In a checkout, run docker/fetch-web-client to download it",
        ),
    }
}

async fn settings(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    headers: HeaderMap,
) -> Response {
    let config = site.config.load();
    let on = &config.modules;
    let domain = super::domain_of(caller.host(&headers), &config);
    let settings = json!({
        "domain": domain,
        "websocket": on.websocket.enabled.then_some(websocket::PATH),
        "bosh": on.bosh.enabled.then_some(bosh::PATH),
        "guests": config.allows_anonymous(domain),
        "registration": on.register.enabled && on.register.open,
        "rooms": config.service_domain(HostedService::Muc, domain),
        "push": on.push.enabled,
        "uploads": on.upload.base_url.as_ref().map(ToString::to_string).or_else(|| site.uploads.http_url(domain)),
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
        let mut answer = page(media_type(&name), bytes);
        set(&mut answer, header::CACHE_CONTROL, "max-age=3600");
        set(&mut answer, header::VARY, "Accept-Encoding");
        if !ending.is_empty() {
            set(&mut answer, header::CONTENT_ENCODING, "gzip");
        }
        return answer;
    }
    plain_text(StatusCode::NOT_FOUND, "File not found")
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

fn media_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, ending)| ending) {
        Some("js") => SCRIPT,
        Some("json") => JSON,
        Some("css") => "text/css",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("jpg" | "jpeg") => "image/jpeg",
        Some("webp") => "image/webp",
        Some("mp3") => "audio/mpeg",
        Some("ogg") => "audio/ogg",
        Some(_) => "application/octet-stream",
        None => "text/plain; charset=utf-8",
    }
}
