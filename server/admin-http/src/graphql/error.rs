//! The errors of a request and of a field, with MongooseIM's codes.
//!
//! Unlike in MongooseIM, the error of a refused request has no `path`, except for missing rights,
//! where the path lacks the name of the query. A malformed `Authorization` header is
//! `wrong_credentials`, and `scanner_error` is `parser_error`.

use apollo_compiler::parser::LineColumn;
use axum::http::header::ALLOW;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use meerkat_admin::Refusal;
use serde_json::{Value, json};

use crate::auth::AuthFailure;
use crate::body::{BodyError, json_response};

/// The key that marks a part of a result as an error. No GraphQL field can have this name.
const ERROR_KEY: &str = "__error";

/// The reason why a request was not executed. Its response has no `data`.
#[derive(Debug, thiserror::Error)]
pub enum RequestError {
    #[error(transparent)]
    Auth(#[from] AuthFailure),
    #[error(transparent)]
    Body(#[from] BodyError),
    #[error(transparent)]
    Busy(#[from] Refusal),
    #[error("the method must be one of {0}")]
    Method(&'static str),
    #[error("the request's origin is not in admin.user_api_origins")]
    UnlistedOrigin,
    #[error("the request has no `query`")]
    NoQuery,
    #[error("the request body must be a JSON object, with `query` and `operationName` as strings")]
    InvalidBody,
    #[error("the query string of the URL is invalid")]
    InvalidQueryString,
    #[error("`variables` must be a JSON object, or a string that contains one")]
    InvalidVariables,
    /// The document or an argument is invalid.
    #[error("{message}")]
    Invalid {
        code: &'static str,
        message: String,
        locations: Vec<LineColumn>,
    },
    #[error("the request exceeds the limit of {0} {1}")]
    TooComplex(usize, &'static str),
    #[error("the document has several operations, so the request needs `operationName`")]
    AmbiguousOperation,
    #[error("{0}")]
    UnsupportedOperation(&'static str),
    #[error("the request needs credentials: only checkAuth and introspection work without them")]
    NoCredentials,
    #[error("{refusal}")]
    Forbidden { refusal: Refusal, path: [String; 2] },
    #[error("the server's GraphQL schema is invalid: {0}")]
    InvalidSchema(String),
}

impl RequestError {
    pub fn invalid(code: &'static str, message: String) -> RequestError {
        RequestError::Invalid {
            code,
            message,
            locations: Vec::new(),
        }
    }

    fn status_and_code(&self) -> (StatusCode, &'static str) {
        let bad = |code| (StatusCode::BAD_REQUEST, code);
        match self {
            Self::Auth(failure @ AuthFailure::TooManyAttempts) => (failure.status(), "limit"),
            Self::Auth(failure @ AuthFailure::Unavailable(_)) => (failure.status(), "unavailable"),
            Self::Auth(failure) => (failure.status(), "wrong_credentials"),
            Self::Body(error @ (BodyError::TooLarge | BodyError::TooComplex)) => {
                (error.status(), "limit")
            }
            Self::Body(error) => (error.status(), "invalid_json_body"),
            Self::Busy(_) => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
            Self::Method(_) => (StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed"),
            Self::UnlistedOrigin => (StatusCode::FORBIDDEN, "origin_not_allowed"),
            Self::NoQuery => bad("no_query_supplied"),
            Self::InvalidBody => bad("invalid_json_body"),
            Self::InvalidQueryString => bad("invalid_query_parameters"),
            Self::InvalidVariables => bad("variables_invalid_json"),
            Self::Invalid { code, .. } => bad(*code),
            Self::TooComplex(..) => bad("limit"),
            // MongooseIM notices this only during execution.
            Self::AmbiguousOperation => (StatusCode::OK, "more_than_one_operation"),
            Self::UnsupportedOperation(_) => bad("unsupported_operation"),
            Self::NoCredentials | Self::Forbidden { .. } => {
                (StatusCode::UNAUTHORIZED, "no_permissions")
            }
            Self::InvalidSchema(_) => (StatusCode::INTERNAL_SERVER_ERROR, "internal_server_error"),
        }
    }
}

impl IntoResponse for RequestError {
    fn into_response(self) -> Response {
        let (status, code) = self.status_and_code();
        let mut error = json!({ "message": self.to_string(), "extensions": { "code": code } });
        match &self {
            Self::Invalid { locations, .. } if !locations.is_empty() => {
                error["locations"] = json!(locations);
            }
            Self::Forbidden { path, .. } => error["path"] = json!(path),
            _ => {}
        }
        let mut response = json_response(status, &json!({ "errors": [error] }));
        if let Self::Method(allowed) = self {
            let allowed = HeaderValue::from_static(allowed);
            response.headers_mut().insert(ALLOW, allowed);
        }
        response
    }
}

/// Returns a value that stands for an error in a result. The response has null in its place, and an
/// entry in `errors` with its path. `extensions` is an object, or null.
pub fn field_error(code: &str, message: &str, mut extensions: Value) -> Value {
    if !extensions.is_object() {
        extensions = json!({});
    }
    extensions["code"] = code.into();
    json!({ ERROR_KEY: { "message": message, "extensions": extensions } })
}

/// Returns the entry for `errors`, without its path, if the value is from [`field_error`].
pub fn as_field_error(value: &Value) -> Option<&Value> {
    value.get(ERROR_KEY)
}
