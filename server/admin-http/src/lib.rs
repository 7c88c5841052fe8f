//! The admin listeners (`[[listen.admin]]`): the routes of each service, and the state that they
//! share. `auth` identifies the caller; each service then only translates requests into commands.
//! `site` offers two of the services on the public HTTP listeners.

#![warn(missing_docs)]

mod api;
pub mod auth;
pub mod body;
mod console;
mod ejabberd;
mod foreign;
#[cfg(feature = "graphql")]
mod graphql;
mod mongooseim_rest;
#[cfg(not(feature = "graphql"))]
mod no_graphql;
mod site;

use std::sync::Arc;

use axum::Router;
use axum::extract::State;
use axum::http::HeaderValue;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::middleware::map_response_with_state;
use axum::response::Response;
use meerkat_admin::{Admin, Code, Refusal};
use meerkat_base::task::Task;
use meerkat_config::{AdminListener, AdminService};
use tokio::sync::Semaphore;

use self::auth::RememberedPasswords;
pub use self::site::connect_site;

/// The content types of responses that never end.
const STREAM_TYPES: [&str; 3] = [
    "application/x-ndjson",
    "text/plain; charset=utf-8",
    "text/event-stream",
];

/// The maximum number of commands that one listener runs at a time. A command outlives the
/// connection of a caller that disconnects, so the connection limit does not bound them.
const MAX_RUNNING: usize = 4_096;

/// The state of one admin listener.
pub struct AdminSite {
    /// The commands.
    pub admin: Arc<Admin>,
    /// The listener's configuration.
    pub listener: AdminListener,
    passwords: RememberedPasswords,
    running: Arc<Semaphore>,
}

/// Returns the routes of a listener.
pub fn routes(admin: Arc<Admin>, listener: &AdminListener) -> Router {
    let site = AdminSite::new(admin, listener.clone());
    let served = AdminService::ALL.iter();
    let served = served.filter(|service| listener.serves.contains(service));
    served
        .fold(Router::new(), |all, service| {
            all.merge(service_routes(*service, &site))
        })
        .fallback(api::unknown_path)
        .layer(map_response_with_state(site.clone(), add_headers))
        .with_state(site)
}

#[cfg_attr(not(feature = "graphql"), expect(unused_variables))]
fn service_routes(service: AdminService, site: &Arc<AdminSite>) -> Router<Arc<AdminSite>> {
    match service {
        AdminService::Api => api::routes(),

        AdminService::Console => console::routes(),

        #[cfg(feature = "graphql")]
        AdminService::Graphql => graphql::routes(&graphql::admin::GLOBAL),
        #[cfg(feature = "graphql")]
        AdminService::GraphqlDomain => graphql::routes(&graphql::admin::DOMAIN),
        #[cfg(feature = "graphql")]
        AdminService::GraphqlUser => graphql::user_routes(site),
        #[cfg(not(feature = "graphql"))]
        AdminService::Graphql | AdminService::GraphqlDomain | AdminService::GraphqlUser => {
            no_graphql::routes()
        }

        AdminService::MongooseimRest => mongooseim_rest::routes(),

        AdminService::Ejabberd => ejabberd::routes(),
    }
}

async fn add_headers(State(site): State<Arc<AdminSite>>, response: Response) -> Response {
    with_headers(&site, response)
}

fn with_headers(site: &AdminSite, mut response: Response) -> Response {
    let headers = response.headers_mut();
    // Some commands concern only the node that runs them.
    if let Ok(node) = HeaderValue::try_from(site.admin.node.membership.name.to_string()) {
        headers.insert("meerkat-node", node);
    }
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    let no_store = HeaderValue::from_static("no-store");
    headers.entry(CACHE_CONTROL).or_insert(no_store);
    // By default, nginx holds a response back until its buffer is full.
    let is_stream = |type_: &HeaderValue| STREAM_TYPES.iter().any(|stream| type_ == stream);
    if headers.get(CONTENT_TYPE).is_some_and(is_stream) {
        headers.insert("x-accel-buffering", HeaderValue::from_static("no"));
    }
    response
}

impl AdminSite {
    fn new(admin: Arc<Admin>, listener: AdminListener) -> Arc<AdminSite> {
        Arc::new(AdminSite {
            admin,
            listener,
            passwords: RememberedPasswords::default(),
            running: Arc::new(Semaphore::new(MAX_RUNNING)),
        })
    }

    /// Runs the commands of a request in their own task, so that a caller that disconnects does not
    /// cancel a change halfway. The task starts at once.
    pub fn detach<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
        &self,
        work: F,
    ) -> impl Future<Output = Result<T, Refusal>> + use<T, F> {
        let permit = self.running.clone().try_acquire_owned();
        let task = permit.map(|permit| {
            Task::isolated("HTTP command").spawn(async move {
                let _permit = permit;
                work.await
            })
        });
        async move {
            let busy = |_| Refusal::new(Code::Busy, "too many concurrent commands; try again");
            let failed = |_| {
                Refusal::new(
                    Code::Unavailable,
                    "the command failed; see the server's log",
                )
            };
            task.map_err(busy)?.await.map_err(failed)
        }
    }
}
