//! MongooseIM's GraphQL API, at `/api/graphql`.
//!
//! This module is the engine, which serves any [`Api`]: a schema in text, and a row for each
//! operation that names a command. `admin` is the API for admins and domain admins, and `user` is
//! that for the users of accounts.
//!
//! ```text
//! request -> document (parse, validate) -> plan (fragments, arguments, limits) -> execute -> response
//! ```
//!
//! apollo-compiler parses, validates and introspects. Its executor is not used, because it cannot
//! reject an invalid custom scalar before the first mutation has run, and its errors have no codes.

pub mod admin;
mod api;
mod cors;
mod document;
mod error;
mod execute;
mod input;
mod operation;
mod plan;
mod request;
mod response;
mod scalar;
mod subscription;
pub mod user;

use std::sync::Arc;

use apollo_compiler::executable::OperationType;
use axum::Router;
use axum::extract::{Request, State};
use axum::http::Method;
use axum::http::header::CONTENT_TYPE;
use axum::middleware::from_fn_with_state;
use axum::response::{IntoResponse, Response};
use axum::routing::any;

use self::api::{Api, Endpoint};
use self::error::RequestError;
use self::execute::Execution;
use self::request::Parameters;
use super::AdminSite;
use super::auth::idempotency_key;

/// Returns the routes of one API.
pub(super) fn routes(api: &'static Api) -> Router<Arc<AdminSite>> {
    let endpoint = Arc::new(Endpoint::new(api));
    let for_events = endpoint.clone();
    let requests = any(move |State(site), request| serve(site, endpoint, request));
    let events = any(move |State(site), request| subscription::serve(site, for_events, request));
    Router::new()
        .route("/api/graphql", requests.clone())
        .route("/api/graphql/", requests)
        .route("/api/graphql/sse", events)
}

/// Returns the routes of the user API, the only one that pages on other origins may call.
pub(super) fn user_routes(site: &Arc<AdminSite>) -> Router<Arc<AdminSite>> {
    routes(&user::API).route_layer(from_fn_with_state(site.clone(), cors::allow_listed_origins))
}

async fn serve(
    site: Arc<AdminSite>,
    endpoint: Arc<Endpoint>,
    request: Request,
) -> Result<Response, RequestError> {
    let (request, body) = request.into_parts();
    if request.method != Method::GET && request.method != Method::POST {
        return Err(RequestError::Method("GET, POST"));
    }
    let mut identity = (endpoint.api.authenticate)(&site, &request).await?;
    if let Some(caller) = &mut identity.caller {
        caller.idempotency_key = idempotency_key(&request);
    }
    let parameters = match request.method {
        Method::GET => Parameters::from_url(&request.uri)?,
        _ => Parameters::from_body(body).await?,
    };
    let execution = Execution::prepare(&site, &endpoint, identity, parameters)?;
    match execution.operation_type() {
        OperationType::Subscription => {
            let why = "a subscription must be sent to /api/graphql/sse";
            return Err(RequestError::UnsupportedOperation(why));
        }
        // Proxies log and repeat GET requests.
        OperationType::Mutation if request.method == Method::GET => {
            let why = "a mutation must be sent with the method POST";
            return Err(RequestError::UnsupportedOperation(why));
        }
        _ => {}
    }
    let running = site.detach(async move { execution.run().await });
    Ok(json_text_response(running.await??))
}

fn json_text_response(text: Vec<u8>) -> Response {
    ([(CONTENT_TYPE, "application/json")], text).into_response()
}
