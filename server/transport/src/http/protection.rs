//! Decides whether a request may carry credentials: passwords, cookies, and the tokens of links.

use std::sync::Arc;

use axum::Extension;
use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::Next;
use axum::response::Response;
use meerkat_config::Config;
use meerkat_net::dns::is_public;

use super::caller::{AccessError, Caller, forwarded};
use super::response::{plain_text, text};
use super::{Site, acme, domain_of};

/// The domain of a trial. A container's published port hides that its client is on the same machine.
const TRIAL_DOMAIN: &str = "localhost";

/// The protection of a request against eavesdropping.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Protection {
    /// The client uses TLS, or is on this machine, or the operator does not require TLS.
    Sufficient,
    /// The request may have crossed a network in plain text.
    Missing,
}

impl Protection {
    /// Returns the protection of a request that a listener has received.
    pub fn of(request: &Parts, config: &Config) -> Protection {
        match request.extensions.get::<Arc<Caller>>() {
            Some(caller) => caller.protection(&request.headers, config),
            None => Protection::Missing,
        }
    }

    /// Returns whether the request may carry the credentials of a user of this domain.
    pub fn suffices_for(self, domain: &str) -> bool {
        self == Protection::Sufficient || domain.eq_ignore_ascii_case(TRIAL_DOMAIN)
    }

    /// Returns whether it may carry those of any user.
    pub(super) fn suffices_for_some(self, config: &Config) -> bool {
        self == Protection::Sufficient || config.host(TRIAL_DOMAIN).is_some()
    }
}

/// Returns whether a request may carry the credentials of an admin API. Its callers are backends,
/// which need no TLS inside a private network.
pub fn may_carry_admin_credentials(request: &Parts, config: &Config) -> bool {
    !is_public(super::client_address(request))
        || Protection::of(request, config) == Protection::Sufficient
}

impl Caller {
    pub(super) fn protection(&self, headers: &HeaderMap, config: &Config) -> Protection {
        let client = self.client(headers);
        // A proxy that is not in `trusted_proxies` has a private address, and the public URL shows
        // that it terminates TLS.
        let is_behind_proxy = config.has_https_url() && !is_public(self.peer.address.ip());
        let is_exempt = is_behind_proxy || client.address.ip().to_canonical().is_loopback();
        if client.tls.is_some()
            || !config.modules.websocket.require_tls
            || (is_exempt && !is_reported_plain(headers))
        {
            Protection::Sufficient
        } else {
            Protection::Missing
        }
    }
}

/// Returns whether a proxy reports plain HTTP. It need not be trusted, because this only restricts
/// the client. The proxy may itself be behind one with TLS, which a browser's headers then show:
/// browsers send `Sec-Fetch-Mode` only to secure origins.
fn is_reported_plain(headers: &HeaderMap) -> bool {
    let is_secure_page = headers.contains_key("sec-fetch-mode")
        || text(headers, header::ORIGIN).is_some_and(|origin| origin.starts_with("https://"));
    let is_plain = |hops: &Vec<&str>| matches!(hops.first(), Some(&("http" | "ws")));
    !is_secure_page && forwarded(headers, "proto").iter().any(is_plain)
}

/// Keeps the pages off plain HTTP, so that no user types a password into one.
pub(super) async fn guard_pages(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    request: Request,
    next: Next,
) -> Response {
    let (config, headers) = (site.config.load_full(), request.headers());
    let domain = domain_of(caller.host(headers), &config);
    if caller.protection(headers, &config).suffices_for(domain) {
        return next.run(request).await;
    }
    // Behind a proxy that does not report its TLS, a redirect would loop.
    let is_direct = forwarded(headers, "for").iter().all(Vec::is_empty) && !caller.is_proxy();
    let may_redirect = request.method().is_safe() && (is_direct || is_reported_plain(headers));
    match site.uploads.http_url(domain) {
        Some(base) if may_redirect && base.starts_with("https://") => {
            acme::redirect_to(&base, request.uri())
        }
        _ => plain_text(StatusCode::FORBIDDEN, AccessError::TlsRequired.to_string()),
    }
}
