//! Serves the web console from `priv/console`. It is a static client of the HTTP API, so its files
//! need no credentials.
//!
//! The console is ES modules with JSDoc types and one style sheet, without a build step. `lib` has
//! the API client and the types of results, `ui` the shared components, `pages` one file for each
//! page, and `texts` the translations for `/admin/`. Wrap a text in `t` or `plural`, and add it to
//! each catalog. Add a new file to the list below.

use std::sync::Arc;

use axum::Router;
use axum::http::header::{CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use meerkat_base::media_type;

use super::AdminSite;

/// With Trusted Types, the browser itself refuses to parse a string as markup.
const POLICY: &str = "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; \
                      form-action 'none'; require-trusted-types-for 'script'";

macro_rules! files {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../../priv/console/", $name)))),*]
    };
}

/// The name and the content of each file.
pub(super) const FILES: &[(&str, &str)] = files![
    "console.css",
    "index.html",
    "lib/api.js",
    "lib/catalog.js",
    "lib/counters.js",
    "lib/dom.js",
    "lib/domains.js",
    "lib/format.js",
    "lib/router.js",
    "lib/session.js",
    "lib/site.js",
    "lib/texts.js",
    "logo.svg",
    "main.js",
    "pages/account-actions.js",
    "pages/account-profile.js",
    "pages/account-queue.js",
    "pages/account.js",
    "pages/accounts.js",
    "pages/audit.js",
    "pages/calls.js",
    "pages/certificates.js",
    "pages/cluster.js",
    "pages/command.js",
    "pages/commands.js",
    "pages/domains.js",
    "pages/federation.js",
    "pages/groups.js",
    "pages/health.js",
    "pages/index.js",
    "pages/invitations.js",
    "pages/jobs.js",
    "pages/logs.js",
    "pages/overview.js",
    "pages/report-actions.js",
    "pages/reported-messages.js",
    "pages/reports.js",
    "pages/room-settings.js",
    "pages/room.js",
    "pages/rooms.js",
    "pages/sign-in.js",
    "pages/site-overview.js",
    "pages/spam.js",
    "pages/tokens.js",
    "pages/usage.js",
    "pages/webhooks.js",
    "texts/de.json",
    "texts/es.json",
    "texts/fr.json",
    "ui/account-picker.js",
    "ui/chart.js",
    "ui/dialog.js",
    "ui/fields.js",
    "ui/filtered.js",
    "ui/form.js",
    "ui/icons.js",
    "ui/link-sharing.js",
    "ui/links.js",
    "ui/loader.js",
    "ui/parts.js",
    "ui/qr-code.js",
    "ui/reach.js",
    "ui/result.js",
    "ui/shell.js",
    "ui/table.js",
    "ui/theme.js",
    "ui/toast.js",
];

pub(super) fn routes() -> Router<Arc<AdminSite>> {
    // The location is relative, so that a reverse proxy can add a path prefix.
    let redirect = get(|| async { Redirect::temporary("console/") });
    let mut routes = Router::new()
        .route("/", redirect.clone())
        .route("/console", redirect);
    for &(name, content) in FILES {
        let path = format!("/console/{}", name.trim_end_matches("index.html"));
        routes = routes.route(&path, get(move || async move { respond(name, content) }));
    }
    routes
}

pub(super) fn respond(name: &str, content: &'static str) -> Response {
    let content_type = match name.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        _ => media_type::of_asset(name),
    };
    let headers = [
        (CONTENT_TYPE, content_type),
        (CONTENT_SECURITY_POLICY, POLICY),
        (REFERRER_POLICY, "no-referrer"),
    ];
    (headers, content).into_response()
}
