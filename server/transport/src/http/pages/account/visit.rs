//! One request to the account page: its origin, its cookies and its parameters.

use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderValue, Uri, header};
use axum::response::Response;
use meerkat_base::percent;
use meerkat_base::time::Millis;
use meerkat_config::{AuthBackend, Config};
use meerkat_net::local_origin::LocalOrigin;
use meerkat_services::access::Access;
use meerkat_services::access::sign_in::{BrowserSession, SignInError};
use xmpp_core::BareJid;
use xmpp_core::jid::prepare_domain;

use super::error::PageError;
use crate::c2s::WebPeer;
use crate::http::caller::Caller;
use crate::http::response::text;
use crate::http::{Protection, Site, domain_of};

pub const SESSION_COOKIE: &str = "meerkat-account";
/// Words in `User-Agent`, each with its name. A browser also names those that it derives from.
const BROWSERS: &[(&str, &str)] = &[
    ("Edg", "Edge"),
    ("Firefox", "Firefox"),
    ("FxiOS", "Firefox"),
    ("Chrome", "Chrome"),
    ("CriOS", "Chrome"),
    ("Safari", "Safari"),
];
const SYSTEMS: &[(&str, &str)] = &[
    ("Android", "Android"),
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Macintosh", "Mac"),
    ("Windows", "Windows"),
    ("Linux", "Linux"),
];

pub struct Visit {
    pub(in crate::http) site: Arc<Site>,
    pub config: Arc<Config>,
    pub headers: HeaderMap,
    pub peer: WebPeer,
    pub protection: Protection,
    /// The served domain: that of the parameter `domain`, or else that of the host.
    pub domain: String,
    host: Option<Authority>,
    query: String,
}

impl FromRequestParts<Arc<Site>> for Visit {
    type Rejection = PageError;

    async fn from_request_parts(parts: &mut Parts, site: &Arc<Site>) -> Result<Visit, PageError> {
        let caller = parts.extensions.get::<Arc<Caller>>();
        let caller = caller.ok_or(PageError::Malformed)?;
        let (config, host) = (site.config.load_full(), caller.host(&parts.headers));
        let mut visit = Visit {
            site: site.clone(),
            headers: parts.headers.clone(),
            peer: caller.client(&parts.headers),
            protection: caller.protection(&parts.headers, &config),
            domain: domain_of(host.clone(), &config).to_owned(),
            query: parts.uri.query().unwrap_or_default().to_owned(),
            config,
            host,
        };
        let named = visit
            .parameter("domain")
            .and_then(|it| prepare_domain(&it).ok());
        if let Some(domain) = named.filter(|domain| visit.config.host(domain).is_some()) {
            visit.domain = domain;
        }
        if !visit.protection.suffices_for(&visit.domain) {
            return Err(PageError::Unencrypted);
        }
        // Browsers send `Origin` with every POST.
        if !parts.method.is_safe() {
            visit.origin().ok_or(PageError::OtherOrigin)?;
            visit.check_same_origin()?;
        }
        Ok(visit)
    }
}

impl Visit {
    pub fn access(&self) -> &Arc<Access> {
        &self.site.c2s.access
    }

    pub fn has_provider(&self, domain: &str) -> bool {
        self.config.auth_backend(domain) == AuthBackend::Oidc && self.config.host(domain).is_some()
    }

    pub fn parameter(&self, name: &str) -> Option<String> {
        let mut pairs = (self.query.split('&')).map(|it| it.split_once('=').unwrap_or((it, "")));
        let (_, value) = pairs.find(|(key, _)| *key == name)?;
        percent::decode(&value.replace('+', " "))
    }

    /// Returns the public URL of the HTTP listeners. Only a local host name comes from the request.
    pub fn base_url(&self, domain: &str) -> String {
        let may_be_local = self.peer.tls.is_none() && self.config.general.http_url.is_none();
        match &self.host {
            Some(host) if may_be_local && is_local(host) => format!("http://{host}"),
            _ => self.site.uploads.http_url(domain).unwrap_or_default(),
        }
    }

    /// Returns whether the browser has addressed the server by its public URL.
    pub fn is_at_base_url(&self) -> bool {
        let base: Uri = self.base_url(&self.domain).parse().unwrap_or_default();
        base.authority() == self.host.as_ref() && self.is_https() == self.peer.tls.is_some()
    }

    /// Refuses a request that another site has caused. `SameSite` does not suffice, because other
    /// ports and subdomains belong to the same site.
    pub fn check_same_origin(&self) -> Result<(), PageError> {
        let base: Uri = self.base_url(&self.domain).parse().unwrap_or_default();
        let is_own = |origin: Uri| {
            let is_https = origin.scheme_str() == Some("https");
            let Some(host) = origin.authority().filter(|_| origin.scheme().is_some()) else {
                return false;
            };
            let is_plain_allowed = !self.is_https() || (self.peer.tls.is_none() && is_local(host));
            [self.host.as_ref(), base.authority()].contains(&Some(host))
                && (is_https || is_plain_allowed)
        };
        let site = self.headers.get("sec-fetch-site");
        if self.origin().is_none_or(is_own) && site.is_none_or(|site| site == "same-origin") {
            Ok(())
        } else {
            Err(PageError::OtherOrigin)
        }
    }

    /// Returns whether the page was loaded over HTTPS, or from the user's own machine.
    pub fn may_carry_password(&self) -> bool {
        let origin = self.origin().unwrap_or_default();
        origin.scheme_str() == Some("https")
            || origin.authority().is_some_and(is_local)
            || self.config.auth.plain_without_tls
    }

    /// Returns the browser's session, if it is that of the account that the page shows.
    pub async fn session(&self) -> Result<BrowserSession, SignInError> {
        let session = self.any_session().await?;
        if self.shows_other_account(&session) {
            return Err(SignInError::SignedOut);
        }
        Ok(session)
    }

    pub async fn any_session(&self) -> Result<BrowserSession, SignInError> {
        let cookie = self.cookie(SESSION_COOKIE).ok_or(SignInError::SignedOut)?;
        let session = self.access().browser_session(cookie).await?;
        let is_protected = self.protection.suffices_for(session.jid.domain());
        is_protected
            .then_some(session)
            .ok_or(SignInError::SignedOut)
    }

    /// All tabs share the cookie, so a page names its account in the parameter `account`.
    pub fn shows_other_account(&self, session: &BrowserSession) -> bool {
        (self.parameter("account")).is_some_and(|shown| shown != session.jid.as_str())
    }

    /// Runs a sign-in under the limits on failed logins, which count its failure for `account`.
    pub async fn limit_failures<T>(
        &self,
        account: &BareJid,
        sign_in: impl Future<Output = Result<T, PageError>>,
    ) -> Result<T, PageError> {
        let (c2s, address) = (&self.site.c2s, self.peer.address.ip());
        if let Err(limit) = c2s.admission.may_log_in(address, account).await {
            c2s.metrics().limit_reached(limit);
            return Err(PageError::TooManyAttempts);
        }
        let outcome = sign_in.await;
        match &outcome {
            Ok(_) => c2s.admission.logged_in(address, account).await,
            Err(error) if error.is_failed_login() => {
                c2s.admission.failed_login(address, Some(account)).await
            }
            Err(_) => {}
        }
        outcome
    }

    pub fn cookie(&self, name: &str) -> Option<&str> {
        let prefix = format!("{}=", self.cookie_name(name));
        // Another application's cookie on this host need not be ASCII.
        (self.headers.get_all(header::COOKIE).into_iter())
            .flat_map(|line| line.as_bytes().split(|byte| *byte == b';'))
            .find_map(|pair| str::from_utf8(pair).ok()?.trim().strip_prefix(&prefix))
    }

    /// Sets a cookie. A lifetime of zero deletes it.
    pub fn set_cookie(&self, response: &mut Response, name: &str, value: &str, lifetime: Millis) {
        let cookie = format!(
            "{}={value}; Max-Age={}; Path=/; HttpOnly; SameSite=Lax{}",
            self.cookie_name(name),
            lifetime / 1000,
            if self.is_https() { "; Secure" } else { "" }
        );
        if let Ok(cookie) = HeaderValue::from_str(&cookie) {
            response.headers_mut().append(header::SET_COOKIE, cookie);
        }
    }

    /// Returns a name such as "Firefox, Linux", by which the user can recognize the session.
    pub fn browser_name(&self) -> String {
        let agent = text(&self.headers, header::USER_AGENT).unwrap_or_default();
        let found = [BROWSERS, SYSTEMS].map(|all| all.iter().find(|it| agent.contains(it.0)));
        Vec::from_iter(found.into_iter().flatten().map(|it| it.1)).join(", ")
    }

    /// The prefix keeps subdomains and plain HTTP from setting the cookie (RFC 6265bis section 4.1.3).
    fn cookie_name(&self, name: &str) -> String {
        let prefix = if self.is_https() { "__Host-" } else { "" };
        format!("{prefix}{name}")
    }

    fn is_https(&self) -> bool {
        self.peer.tls.is_some() || self.base_url(&self.domain).starts_with("https:")
    }

    /// Returns the header `Origin`. An invalid one has no host.
    fn origin(&self) -> Option<Uri> {
        let origin = self.headers.get(header::ORIGIN)?;
        Some(Uri::try_from(origin.as_bytes()).unwrap_or_default())
    }
}

fn is_local(host: &Authority) -> bool {
    LocalOrigin::new(host.host(), None).is_some()
}
