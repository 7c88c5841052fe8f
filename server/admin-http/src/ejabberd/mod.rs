//! ejabberd's HTTP API (`mod_http_api`): `POST /api/COMMAND`, with the arguments as a flat JSON
//! object. `rows` lists the commands, and each category's file translates them.

mod accounts;
mod call;
mod error;
mod presence;
mod room_options;
mod room_queries;
mod rooms;
mod roster;
mod rows;
mod sessions;
mod stanzas;
mod statistics;
mod vcard;

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::response::Response;
use axum::routing::any;
use meerkat_admin::{Caller, Code, Interface, Refusal};
use meerkat_transport::http::client_address;
use serde_json::{Map, Value};
use xmpp_core::BareJid;

use self::call::Call;
use self::error::ApiError;
use self::rows::Row;
use super::AdminSite;
use super::auth::{Credentials, idempotency_key};
use super::body::{self, json_response};
use super::foreign::{self, Commands, bad_request};

pub(super) fn routes() -> Router<Arc<AdminSite>> {
    Router::new()
        .route("/api", any(run))
        .route("/api/", any(run))
        .route("/api/{*command}", any(run))
}

async fn run(State(site): State<Arc<AdminSite>>, request: Request) -> Result<Response, ApiError> {
    let (request, body) = request.into_parts();
    let caller = authenticate(&site, &request).await?;
    let (version, name) = parse_path(foreign::path_segments(&request.uri)?)?;
    let row = rows::find(&name)?;
    let arguments = read_arguments(row, &request, body).await?;
    let admin = site.admin.clone();
    let version = version.unwrap_or_else(|| admin.node.config().admin.ejabberd_api_version);
    let call = Call::new(Commands { admin, caller }, version, row, arguments)?;
    let result = site.detach(async move { (row.run)(&call).await }).await??;
    Ok(json_response(StatusCode::OK, &result))
}

/// Accepts the callers of the other APIs, and the accounts in `general.admins`.
async fn authenticate(site: &AdminSite, request: &Parts) -> Result<Caller, ApiError> {
    let config = site.admin.node.config();
    if let Credentials::Basic(name, password) = Credentials::of(&request.headers)
        && !config.admin.users.iter().any(|user| user.name == name)
        && let Ok(account) = BareJid::parse(&name)
        && !account.is_domain()
    {
        site.require_tls(request)?;
        let login = site.check_account(request, &account, &password).await?;
        if !config.general.admins.contains(&account) {
            let why = format!("{account} is not in general.admins");
            return Err(Refusal::new(Code::Forbidden, why).into());
        }
        return Ok(Caller {
            address: Some(client_address(request)),
            login: Some(login),
            idempotency_key: idempotency_key(request),
            ..Caller::unrestricted(account.as_str(), Interface::Ejabberd)
        });
    }
    Ok(site.authenticate(request, Interface::Ejabberd).await?)
}

/// Returns the API version and the command. The version, such as `v2`, may precede or follow it.
fn parse_path(segments: Vec<String>) -> Result<(Option<u32>, String), ApiError> {
    let (mut version, mut names) = (None, Vec::new());
    for segment in segments {
        match segment.strip_prefix('v').map(str::parse) {
            Some(Ok(number)) => version = Some(number),
            _ => names.push(segment),
        }
    }
    let [name] = <[String; 1]>::try_from(names).map_err(|_| ApiError::NoCommand)?;
    Ok((version, name))
}

async fn read_arguments(
    row: &Row,
    request: &Parts,
    body: Body,
) -> Result<Map<String, Value>, ApiError> {
    match request.method {
        Method::POST => match body::read_json(body).await? {
            Value::Object(arguments) => Ok(arguments),
            Value::Null => Ok(Map::new()),
            // PHP encodes an empty map as an array.
            Value::Array(items) if items.is_empty() => Ok(Map::new()),
            _ => Err(bad_request("the arguments must be a JSON object").into()),
        },
        // An image on any web page makes a browser send a GET, without the headers by which
        // `without_password_from` recognizes browsers.
        Method::GET if row.is_read_only || request.headers.contains_key(AUTHORIZATION) => {
            Ok(foreign::query_parameters(&request.uri)?)
        }
        _ => Err(ApiError::NotPost),
    }
}
