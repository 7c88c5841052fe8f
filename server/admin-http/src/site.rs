//! The backend of `/admin/` on the public HTTP listeners: the console's files and the HTTP API, for
//! an administrator whom the transport has authenticated.

use std::sync::Arc;

use axum::extract::Request;
use axum::http::Method;
use axum::response::{IntoResponse, Response};
use meerkat_admin::{Admin, Caller, HttpLogin, Interface};
use meerkat_base::future::Fut;
use meerkat_config::AdminListener;
use meerkat_transport::http::{AdminBackend, SiteAdministrator};

use super::auth::idempotency_key;
use super::{AdminSite, api, console, with_headers};

const INDEX: &str = "index.html";

/// Connects the public HTTP listeners to the commands, for as long as the result is kept.
pub fn connect_site(admin: Arc<Admin>) -> Arc<dyn AdminBackend> {
    // The site has no listener of its own, and accepts none of a listener's credentials.
    let state = AdminSite::new(admin.clone(), AdminListener::default());
    let backend: Arc<dyn AdminBackend> = Arc::new(SiteBackend(state));
    admin.node.set_admin_backend(&backend);
    backend
}

struct SiteBackend(Arc<AdminSite>);

impl AdminBackend for SiteBackend {
    fn index(&self) -> &'static str {
        content_of(INDEX).unwrap_or_default()
    }

    fn file(&self, name: &str) -> Option<Response> {
        let content = content_of(name).filter(|_| name != INDEX)?;
        Some(console::respond(name, content))
    }

    fn call(
        &self,
        administrator: SiteAdministrator,
        name: String,
        request: Request,
    ) -> Fut<'static, Response> {
        let site = self.0.clone();
        Box::pin(async move {
            let (request, body) = request.into_parts();
            let caller = Caller {
                address: Some(administrator.address),
                login: Some(HttpLogin::Browser(administrator.cookie)),
                idempotency_key: idempotency_key(&request),
                ..Caller::unrestricted(administrator.jid.to_string(), Interface::Site)
            };
            let response = if name == "caller" && request.method == Method::GET {
                api::describe(&caller)
            } else {
                let outcome = api::run_as(site.clone(), caller, &name, request, body);
                outcome.await.into_response()
            };
            with_headers(&site, response)
        })
    }
}

fn content_of(name: &str) -> Option<&'static str> {
    let found = console::FILES.iter().find(|(known, _)| *known == name);
    found.map(|(_, content)| *content)
}
