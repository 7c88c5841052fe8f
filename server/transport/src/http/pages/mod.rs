//! Web pages: Converse.js, configured for this server, the account page, and the landing page for
//! invitations (XEP-0379 section 3.3).

mod account;
mod invitation;
mod logo;
mod translations;

use std::path::PathBuf;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, get};
use meerkat_config::{AuthBackend, Config, HostedService};
use serde_json::json;

use super::response::{plain_text, set, text};
use super::{Site, bosh, websocket};
use account::Visit;
use translations::Translation;

/// The Content Security Policy: only this server's scripts run, and no other page may frame these.
const POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src * data: blob:; media-src * blob:; font-src 'self' data:; connect-src * data: blob:; \
    object-src 'none'; base-uri 'none'; frame-ancestors 'none'";
const HTML: &str = "text/html; charset=utf-8";
const SCRIPT: &str = "text/javascript; charset=utf-8";
const JSON: &str = "application/json";

pub fn router(config: &Config) -> Router<Arc<Site>> {
    let mut router = Router::new();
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
    if config.has_account_page() {
        router = router.merge(account::router());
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
        .route(&format!("{path}/logo"), get(logo::logo))
}

fn fixed(media_type: &'static str, text: &'static str) -> MethodRouter<Arc<Site>> {
    get(move || async move { page(media_type, text) })
}

/// Renders a page of a domain in the user's language.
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
    let common = [
        ("language", translation.language),
        ("site", name.unwrap_or(domain)),
        ("texts", &json!(translation.texts).to_string()),
    ];
    let mut answer = page(
        HTML,
        translation.render(template, &[&common, values].concat()),
    );
    set(&mut answer, header::CONTENT_LANGUAGE, translation.language);
    set(&mut answer, header::VARY, "Accept-Language");
    answer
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

async fn settings(visit: Visit) -> Response {
    let (site, config, domain) = (&visit.site, &visit.config, visit.domain.as_str());
    let on = &config.modules;
    let settings = json!({
        "domain": domain,
        "websocket": on.websocket.enabled.then_some(websocket::PATH),
        "bosh": on.bosh.enabled.then_some(bosh::PATH),
        "guests": config.allows_anonymous(domain),
        "singleSignOn": config.auth_backend(domain) == AuthBackend::Oidc,
        "registration": on.register.enabled && on.register.open,
        "rooms": config.service_domain(HostedService::Muc, domain),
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
