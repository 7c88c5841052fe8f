//! Meerkat's own HTTP API: `POST /v1/CATEGORY/COMMAND`, with the arguments as a JSON object.

mod list;
mod stream;

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header::{ALLOW, CONTENT_TYPE, WWW_AUTHENTICATE};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{any, get};
use meerkat_admin::{Caller, Code, Interface, Refusal, Subject, catalog};
use serde_json::json;
use tokio::sync::oneshot;

use self::list::ListWriter;
use super::AdminSite;
use super::auth::AuthFailure;
use super::body::{self, BodyError, json_response};

const PREFIX: &str = "/v1/";
const OPENAPI: &str = include_str!(concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../priv/openapi.json"
));

pub(super) fn routes() -> Router<Arc<AdminSite>> {
    Router::new()
        .route(
            "/v1/openapi.json",
            get(([(CONTENT_TYPE, "application/json")], OPENAPI)),
        )
        .route("/v1/caller", get(describe_caller))
        .route("/v1/{*command}", any(run))
}

pub(super) async fn unknown_path() -> Response {
    let why = "this listener has no such path; see `serves` in [[listen.admin]]";
    ApiError::from(Refusal::new(Code::NotFound, why)).into_response()
}

async fn run(State(site): State<Arc<AdminSite>>, request: Request) -> Result<Response, ApiError> {
    let (request, body) = request.into_parts();
    let caller = site.authenticate(&request, Interface::Http).await?;
    let name = request.uri.path().strip_prefix(PREFIX).unwrap_or_default();
    let name = name.to_owned();
    run_as(site, caller, &name, request, body).await
}

/// Runs the command `name` for a caller who has been authenticated.
pub(super) async fn run_as(
    site: Arc<AdminSite>,
    caller: Caller,
    name: &str,
    request: Parts,
    body: Body,
) -> Result<Response, ApiError> {
    let unknown = || {
        let why = format!("there is no command {name}; /v1/openapi.json lists all commands");
        Refusal::new(Code::NotFound, why)
    };
    let entry = catalog::find(name).ok_or_else(unknown)?;
    if request.method != Method::POST {
        return Err(ApiError::NotPost);
    }
    if request.uri.query().is_some_and(|query| !query.is_empty()) {
        let why = "the arguments belong in the request body, not in the URL";
        return Err(Refusal::new(Code::BadRequest, why).into());
    }
    let command = entry.parse_json(body::read_json(body).await?)?;
    let (respond, response) = oneshot::channel();
    let owner = site.clone();
    let running = site.detach(async move {
        if entry.rule.is_stream {
            return Box::pin(stream::run(&owner, &request, &caller, command, respond)).await;
        }
        let mut writer = ListWriter::new(respond);
        let outcome = owner.admin.run(&caller, command, &mut writer).await;
        writer.finish(outcome).await;
    });
    match response.await {
        Ok(response) => Ok(response),
        // The task did not start, or it panicked.
        Err(_) => {
            running.await?;
            Err(Refusal::new(Code::Unavailable, "the command returned no result").into())
        }
    }
}

async fn describe_caller(
    State(site): State<Arc<AdminSite>>,
    request: Request,
) -> Result<Response, ApiError> {
    let (request, _) = request.into_parts();
    let caller = site.authenticate(&request, Interface::Http).await?;
    Ok(describe(&caller))
}

/// Returns the caller's identity and the commands that it may run, from which a client can build
/// its menu.
pub(super) fn describe(caller: &Caller) -> Response {
    let rules = catalog::entries().map(|entry| entry.rule);
    let allowed = rules.filter(|rule| rule.is_available_to(caller));
    let description = json!({
        "name": caller.name,
        "role": caller.role.as_str(),
        "domains": caller.domains,
        "commands": allowed.map(|rule| rule.command).collect::<Vec<_>>(),
    });
    json_response(StatusCode::OK, &description)
}

/// A request that failed. Its response is `{"code": ..., "message": ...}`, and may have a `reason`.
#[derive(Debug, thiserror::Error)]
pub(super) enum ApiError {
    #[error(transparent)]
    Auth(#[from] AuthFailure),
    #[error(transparent)]
    Body(#[from] BodyError),
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error("a command must be sent with the method POST")]
    NotPost,
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let (status, code) = match &self {
            ApiError::Auth(
                failure @ (AuthFailure::Missing | AuthFailure::Wrong | AuthFailure::Suspended),
            ) => (failure.status(), "unauthorized".to_owned()),
            ApiError::Auth(failure @ AuthFailure::Unencrypted) => {
                (failure.status(), Code::Forbidden.name())
            }
            ApiError::Auth(failure @ AuthFailure::TooManyAttempts) => {
                (failure.status(), Code::Limit.name())
            }
            ApiError::Auth(failure) => (failure.status(), Code::Unavailable.name()),
            ApiError::Body(error) => (error.status(), Code::BadRequest.name()),
            ApiError::Refused(refusal) => (status_of(refusal), refusal.code.name()),
            ApiError::NotPost => (StatusCode::METHOD_NOT_ALLOWED, Code::BadRequest.name()),
        };
        let mut error = json!({ "code": code, "message": self.to_string() });
        if let ApiError::Refused(refusal) = &self
            && let Some(reason) = refusal.reason
        {
            error["reason"] = json!(reason);
        }
        let mut response = json_response(status, &error);
        let headers = response.headers_mut();
        match status {
            // A challenge for Basic would make browsers ask for a password, and then send it with
            // requests that other sites forge.
            StatusCode::UNAUTHORIZED => {
                headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"))
            }
            StatusCode::METHOD_NOT_ALLOWED => {
                headers.insert(ALLOW, HeaderValue::from_static("POST"))
            }
            _ => None,
        };
        response
    }
}

fn status_of(refusal: &Refusal) -> StatusCode {
    match refusal.code {
        Code::BadRequest
        | Code::BadVersion
        | Code::BadAddress
        | Code::BadPassword
        | Code::BadStanza
        | Code::BadConfiguration
        | Code::Disabled => StatusCode::BAD_REQUEST,
        Code::Forbidden | Code::NotAllowed => StatusCode::FORBIDDEN,
        Code::NotServed | Code::NotFound => StatusCode::NOT_FOUND,
        Code::Exists => StatusCode::CONFLICT,
        Code::Limit if refusal.subject == Some(Subject::Capacity) => StatusCode::TOO_MANY_REQUESTS,
        // HTTP clients repeat a request after 429, but one that is too large never succeeds.
        Code::Limit => StatusCode::BAD_REQUEST,
        Code::Busy | Code::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
    }
}
