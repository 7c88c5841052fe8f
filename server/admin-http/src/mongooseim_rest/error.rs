//! The errors of the REST API. Each is a JSON string, and callers branch on its status.
//!
//! As in MongooseIM, 403 also means that an account or a MUC Light room already exists, or in
//! `/users`, that the account does not exist. A missing acting account is 400 in `/messages`,
//! `/stanzas` and `/muc-lights`.

use axum::http::header::{ALLOW, WWW_AUTHENTICATE};
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use meerkat_admin::{Code, Refusal};
use serde_json::Value;

use crate::auth::AuthFailure;
use crate::body::{BodyError, json_response};

/// Some HTTP clients send their password only after this challenge.
const CHALLENGE: &str = "Basic realm=\"mongooseim\"";

/// A request that failed.
#[derive(Debug, thiserror::Error)]
pub enum ApiError {
    #[error(transparent)]
    Auth(#[from] AuthFailure),
    #[error(transparent)]
    Body(#[from] BodyError),
    #[error("{1}")]
    Refused(StatusCode, Refusal),
    #[error("there is no such resource")]
    UnknownPath,
    /// The field lists the resource's methods.
    #[error("this resource supports only {0}")]
    WrongMethod(String),
    #[error("the request needs the header `Content-Type: application/json`")]
    NotJson,
}

impl ApiError {
    /// Converts a refusal for a route on which MongooseIM has another status for these codes.
    pub fn with_status(refusal: Refusal, codes: &[Code], status: StatusCode) -> ApiError {
        if codes.contains(&refusal.code) {
            return ApiError::Refused(status, refusal);
        }
        refusal.into()
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> ApiError {
        let status = match refusal.code {
            Code::BadRequest
            | Code::BadVersion
            | Code::BadAddress
            | Code::BadPassword
            | Code::BadStanza
            | Code::BadConfiguration => StatusCode::BAD_REQUEST,
            Code::Forbidden | Code::NotAllowed | Code::Exists | Code::Limit | Code::Disabled => {
                StatusCode::FORBIDDEN
            }
            Code::NotServed | Code::NotFound => StatusCode::NOT_FOUND,
            Code::Busy | Code::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        };
        ApiError::Refused(status, refusal)
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let status = match &self {
            ApiError::Auth(failure) => failure.status(),
            ApiError::Body(error) => error.status(),
            ApiError::Refused(status, _) => *status,
            ApiError::UnknownPath => StatusCode::NOT_FOUND,
            ApiError::WrongMethod(_) => StatusCode::METHOD_NOT_ALLOWED,
            ApiError::NotJson => StatusCode::UNSUPPORTED_MEDIA_TYPE,
        };
        let mut response = json_response(status, &Value::from(self.to_string()));
        let headers = response.headers_mut();
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static(CHALLENGE));
        }
        if let ApiError::WrongMethod(allowed) = self
            && let Ok(allowed) = HeaderValue::try_from(allowed)
        {
            headers.insert(ALLOW, allowed);
        }
        response
    }
}
