//! The admin REST API of MongooseIM 6.5 (`mongoose_admin_api`). `routes` lists the resources, and
//! each category's file translates them.

mod call;
mod contacts;
mod domains;
mod error;
mod inbox;
mod messages;
mod muc;
mod muc_light;
mod routes;
mod users;

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header::{ALLOW, CONTENT_TYPE, HOST, LOCATION};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::any;
use meerkat_admin::Interface;
use meerkat_base::percent;
use meerkat_config::HttpTls;
use serde_json::{Map, Value};

use self::call::{Call, Reply};
use self::error::ApiError;
use super::AdminSite;
use super::body::{self, json_response};
use super::foreign::{self, Commands, bad_request};

pub(super) fn routes() -> Router<Arc<AdminSite>> {
    Router::new().route("/api/{*resource}", any(run))
}

async fn run(State(site): State<Arc<AdminSite>>, request: Request) -> Result<Response, ApiError> {
    let (request, body) = request.into_parts();
    let interface = Interface::MongooseimRest;
    let caller = site.authenticate(&request, interface).await?;
    let path = foreign::path_segments(&request.uri)?;
    if request.method == Method::OPTIONS {
        return Ok([(ALLOW, routes::allowed_methods(&path)?)].into_response());
    }
    let (route, parameters) = routes::find(&request.method, &path)?;
    let admin = site.admin.clone();
    let call = Call {
        commands: Commands { admin, caller },
        parameters,
        arguments: read_arguments(&request, body).await?,
    };
    let reply = site.detach(async move { (route.run)(&call).await }).await?;
    Ok(match reply? {
        Reply::Json(value) => json_response(StatusCode::OK, &value),
        Reply::Created { name, body } => {
            let location = [(LOCATION, location(&site, &request, &name))];
            (StatusCode::CREATED, location, body).into_response()
        }
        Reply::Accepted => StatusCode::ACCEPTED.into_response(),
        Reply::Done => StatusCode::NO_CONTENT.into_response(),
    })
}

/// Returns the query of a GET, and the JSON object in the body of any other request.
async fn read_arguments(request: &Parts, body: Body) -> Result<Map<String, Value>, ApiError> {
    match request.method {
        Method::GET => return Ok(foreign::query_parameters(&request.uri)?),
        Method::DELETE => {}
        // This also stops forms on other sites, with which a browser would send the password that
        // it has remembered after our Basic challenge.
        _ if !is_json(request) => return Err(ApiError::NotJson),
        _ => {}
    }
    match body::read_json(body).await? {
        Value::Object(arguments) => Ok(arguments),
        Value::Null => Ok(Map::new()),
        _ => Err(bad_request("the request body must be a JSON object").into()),
    }
}

fn is_json(request: &Parts) -> bool {
    let header = request.headers.get(CONTENT_TYPE);
    let media_type = header.and_then(|header| header.to_str().ok()?.split(';').next());
    media_type.is_some_and(|name| name.trim().eq_ignore_ascii_case("application/json"))
}

/// Returns the URL of a new member of the requested collection.
fn location(site: &AdminSite, request: &Parts, name: &str) -> String {
    let scheme = match site.listener.tls {
        HttpTls::None => "http",
        _ => "https",
    };
    let host = request
        .headers
        .get(HOST)
        .and_then(|host| host.to_str().ok());
    let origin = host.map(|host| format!("{scheme}://{host}"));
    let collection = request.uri.path().trim_end_matches('/');
    // A path may contain "@" (RFC 3986 section 3.3), and callers read a JID from it.
    let name = percent::encode(name).replace("%40", "@");
    format!("{}{collection}/{name}", origin.unwrap_or_default())
}
