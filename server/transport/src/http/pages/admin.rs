//! `/admin/`: admits an account of `general.admins` to the console's pages and their API.
//!
//! The web client shares this origin, so the browser adds the account page's cookie to the requests
//! of its scripts. The API therefore also needs a token, which only the page's HTML contains. No
//! other script can read that HTML:
//!
//! | Attempt | Defense |
//! |---|---|
//! | `fetch`, a frame, a service worker | The HTML is sent only for a top-level navigation |
//! | The browser's cache | `no-store` |
//! | `window.open`, `window.opener` | `Cross-Origin-Opener-Policy`, which no other page may have |
//! | An upload as a script of the page | Scripts need the response's nonce |

use std::net::IpAddr;
use std::sync::Arc;

use aws_lc_rs::constant_time::verify_slices_are_equal;
use aws_lc_rs::digest::{SHA256, digest};
use axum::Router;
use axum::extract::{Path, Request};
use axum::http::{HeaderName, StatusCode, header};
use axum::middleware::map_response;
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{any, get};
use meerkat_base::future::Fut;
use meerkat_base::percent;
use meerkat_base::random::random_id;
use meerkat_config::Secret;
use meerkat_services::access::sign_in::SignInError;
use serde_json::json;
use xmpp_core::BareJid;

use super::account::{SESSION_COOKIE, Visit};
use super::{JSON, page, translated};
use crate::http::Site;
use crate::http::response::{set, text};

/// The Content Security Policy, apart from its source of scripts.
const POLICY: &str = "default-src 'none'; style-src 'self'; img-src 'self'; connect-src 'self'; worker-src 'none'; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";
const OPENER_POLICY: HeaderName = HeaderName::from_static("cross-origin-opener-policy");
const HEAD: &str = r#"<meta name="meerkat-site" content="{{site}}">
<meta name="meerkat-domain" content="{{domain}}">
<meta name="meerkat-token" content="{{token}}">
</head>"#;

/// The admin commands and the console, which are in crates that depend on this one.
pub trait AdminBackend: Send + Sync {
    /// Returns the console's HTML.
    fn index(&self) -> &'static str;

    /// Returns another file of the console.
    fn file(&self, name: &str) -> Option<Response>;

    /// Answers a request for `/admin/v1/NAME`.
    fn call(
        &self,
        administrator: SiteAdministrator,
        name: String,
        request: Request,
    ) -> Fut<'static, Response>;
}

/// An account of `general.admins` whose request has proved its browser session.
pub struct SiteAdministrator {
    /// The account.
    pub jid: BareJid,
    /// The value of the session's cookie, with which the session can be checked again.
    pub cookie: Secret,
    /// The browser's IP address.
    pub address: IpAddr,
}

/// The reason why a request is refused.
#[derive(Debug, thiserror::Error)]
enum AccessDenied {
    #[error("administration is not enabled on this site (admin.site)")]
    Disabled,
    #[error("the browser session has ended; sign in again")]
    SignedOut,
    #[error("the account is not an administrator")]
    NotAdministrator,
    #[error("the request does not come from the administration page")]
    OtherPage,
    #[error("the request comes from another site; behind a reverse proxy, set general.http_url")]
    OtherOrigin,
    #[error("failed to check the browser session; try again")]
    Unavailable,
}

pub fn router() -> Router<Arc<Site>> {
    Router::new()
        .route("/admin", get(add_slash))
        .route("/admin/", get(index))
        .route("/admin/v1/{*name}", any(call))
        .route("/admin/{*name}", get(file))
        .route_layer(map_response(protect))
}

async fn protect(mut response: Response) -> Response {
    set(&mut response, header::CACHE_CONTROL, "no-store");
    set(&mut response, header::X_CONTENT_TYPE_OPTIONS, "nosniff");
    set(&mut response, header::X_FRAME_OPTIONS, "DENY");
    set(&mut response, header::REFERRER_POLICY, "same-origin");
    response
}

/// The redirect is relative, because a reverse proxy may add a prefix.
async fn add_slash(visit: Visit) -> Result<Redirect, AccessDenied> {
    backend(&visit).map(|_| Redirect::temporary("admin/"))
}

async fn index(visit: Visit) -> Result<Response, AccessDenied> {
    let backend = backend(&visit)?;
    let administrator = match administrator(&visit).await {
        Ok(administrator) if is_top_level_navigation(&visit) => administrator,
        Ok(_) => return Ok(refusal(&visit, StatusCode::FORBIDDEN, "adminNeedsBrowser")),
        Err(AccessDenied::SignedOut) => return Ok(to_sign_in(&visit)),
        Err(AccessDenied::Unavailable) => {
            let status = StatusCode::SERVICE_UNAVAILABLE;
            return Ok(refusal(&visit, status, "unavailable"));
        }
        Err(_) => return Ok(refusal(&visit, StatusCode::FORBIDDEN, "adminDenied")),
    };
    let template = (backend.index())
        .replacen(r#"<html lang="en""#, r#"<html lang="{{language}}""#, 1)
        .replacen("</head>", HEAD, 1)
        .replace("<script ", r#"<script nonce="{{nonce}}" "#);
    let (domain, nonce) = (administrator.jid.domain(), random_id());
    let values = [
        ("domain", domain),
        ("token", &token_of(&administrator)),
        ("nonce", &nonce),
    ];
    let mut response = translated(&template, &values, domain, &visit.headers, &visit.config);
    let policy = format!("{POLICY}; script-src 'nonce-{nonce}' 'strict-dynamic'");
    set(&mut response, header::CONTENT_SECURITY_POLICY, policy);
    set(&mut response, OPENER_POLICY, "same-origin");
    Ok(response)
}

/// The files are the same for everyone, so they need no session.
async fn file(visit: Visit, Path(name): Path<String>) -> Result<Response, AccessDenied> {
    let found = backend(&visit)?.file(&name);
    Ok(found.unwrap_or_else(|| StatusCode::NOT_FOUND.into_response()))
}

async fn call(
    visit: Visit,
    Path(name): Path<String>,
    request: Request,
) -> Result<Response, AccessDenied> {
    let backend = backend(&visit)?;
    (visit.check_same_origin()).map_err(|_| AccessDenied::OtherOrigin)?;
    let administrator = administrator(&visit).await?;
    let sent = text(&visit.headers, header::AUTHORIZATION).unwrap_or_default();
    let expected = format!("Bearer {}", token_of(&administrator));
    verify_slices_are_equal(sent.as_bytes(), expected.as_bytes())
        .map_err(|_| AccessDenied::OtherPage)?;
    Ok(backend.call(administrator, name, request).await)
}

fn backend(visit: &Visit) -> Result<Arc<dyn AdminBackend>, AccessDenied> {
    if !visit.config.admin.site {
        return Err(AccessDenied::Disabled);
    }
    visit.site.admin_backend().ok_or(AccessDenied::Unavailable)
}

async fn administrator(visit: &Visit) -> Result<SiteAdministrator, AccessDenied> {
    let session = visit.session().await.map_err(|error| match error {
        SignInError::SignedOut => AccessDenied::SignedOut,
        error => {
            tracing::info!(%error, "failed to check an administrator's browser session");
            AccessDenied::Unavailable
        }
    })?;
    if !visit.config.may_use_admin_site(&session.jid) {
        return Err(AccessDenied::NotAdministrator);
    }
    Ok(SiteAdministrator {
        jid: session.jid,
        cookie: Secret::new(visit.cookie(SESSION_COOKIE).unwrap_or_default()),
        address: visit.peer.address.ip(),
    })
}

/// Scripts cannot read the cookie, and every node derives the same token without a shared key.
fn token_of(administrator: &SiteAdministrator) -> String {
    let input = format!("admin site {}", administrator.cookie.reveal());
    hex::encode(digest(&SHA256, input.as_bytes()))
}

/// Scripts cannot set these headers (Fetch Metadata Request Headers, section 4.2). A browser sends
/// them only over HTTPS, or to its own machine. A service worker receives the response to a preload.
fn is_top_level_navigation(visit: &Visit) -> bool {
    let is = |name, value| visit.headers.get(name).is_some_and(|sent| sent == value);
    is("sec-fetch-dest", "document")
        && is("sec-fetch-mode", "navigate")
        && !(visit.headers).contains_key("service-worker-navigation-preload")
}

fn to_sign_in(visit: &Visit) -> Response {
    let domain = visit.parameter("domain");
    let domain = domain.map(|domain| format!("&domain={}", percent::encode(&domain)));
    let url = format!("../account/?next=admin{}", domain.unwrap_or_default());
    Redirect::to(&url).into_response()
}

/// Returns a page that shows the text with this key.
fn refusal(visit: &Visit, status: StatusCode, key: &str) -> Response {
    let template = include_str!("admin-denied.html").replace("REASON", key);
    let mut response = translated(&template, &[], &visit.domain, &visit.headers, &visit.config);
    set(&mut response, header::CONTENT_SECURITY_POLICY, POLICY);
    (status, response).into_response()
}

/// The body has the form of the HTTP API's errors.
impl IntoResponse for AccessDenied {
    fn into_response(self) -> Response {
        let (status, code) = match self {
            AccessDenied::Disabled => (StatusCode::NOT_FOUND, "notFound"),
            AccessDenied::SignedOut | AccessDenied::NotAdministrator | AccessDenied::OtherPage => {
                (StatusCode::UNAUTHORIZED, "unauthorized")
            }
            AccessDenied::OtherOrigin => (StatusCode::FORBIDDEN, "forbidden"),
            AccessDenied::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
        };
        let body = json!({ "code": code, "message": self.to_string() });
        let challenge = [(header::WWW_AUTHENTICATE, "Bearer")];
        let challenge = (status == StatusCode::UNAUTHORIZED).then_some(challenge);
        (status, challenge, page(JSON, body.to_string())).into_response()
    }
}
