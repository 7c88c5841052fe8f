//! ejabberd's two forms of an error: a JSON string, or an object with a numeric code.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use meerkat_admin::{Code, Refusal};
use serde_json::{Value, json};

use crate::auth::AuthFailure;
use crate::body::{BodyError, json_response};

const UNSPECIFIED: u32 = 0;
const WRONG_CREDENTIALS: u32 = 10;
const ACCESS_DENIED: u32 = 32;
const NO_SUCH_ENDPOINT: u32 = 40;
const CANNOT_REGISTER: u32 = 10_001;
const ALREADY_REGISTERED: u32 = 10_090;

/// A request that failed.
#[derive(Debug, thiserror::Error)]
pub enum ApiError {
    #[error(transparent)]
    Auth(#[from] AuthFailure),
    #[error(transparent)]
    Body(#[from] BodyError),
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error("the path must be /api/COMMAND or /api/vN/COMMAND")]
    NoCommand,
    #[error("this request must be sent with the method POST")]
    NotPost,
    #[error("the command {0} is not supported")]
    UnknownCommand(String),
    #[error(
        "the command {0} needs MUC/Sub, which is not supported; use a MUC Light room for members that receive messages without joining"
    )]
    NeedsMucSub(String),
    #[error(transparent)]
    AlreadyRegistered(Refusal),
    #[error(transparent)]
    CannotRegister(Refusal),
    /// The text is a code that callers compare.
    #[error("unknown_user")]
    UnknownUser,
    /// The text is a code that callers compare.
    #[error("invalid_password")]
    InvalidPassword,
}

impl ApiError {
    /// Returns the status, and the code if the error is an object.
    fn classify(&self) -> (StatusCode, Option<u32>) {
        match self {
            // ejabberd applies its access rules to a request without credentials.
            ApiError::Auth(AuthFailure::Missing) => (StatusCode::FORBIDDEN, Some(ACCESS_DENIED)),
            ApiError::Auth(failure @ AuthFailure::Unavailable(_)) => {
                (failure.status(), Some(UNSPECIFIED))
            }
            ApiError::Auth(failure) => (failure.status(), Some(WRONG_CREDENTIALS)),
            ApiError::Body(error) => (error.status(), None),
            ApiError::Refused(refusal) if refusal.code == Code::Forbidden => {
                (StatusCode::FORBIDDEN, Some(ACCESS_DENIED))
            }
            ApiError::Refused(refusal) if refusal.is_temporary() => {
                (StatusCode::SERVICE_UNAVAILABLE, Some(UNSPECIFIED))
            }
            ApiError::Refused(_) | ApiError::InvalidPassword => (StatusCode::BAD_REQUEST, None),
            ApiError::NoCommand | ApiError::NotPost => {
                (StatusCode::BAD_REQUEST, Some(NO_SUCH_ENDPOINT))
            }
            ApiError::UnknownCommand(_) | ApiError::NeedsMucSub(_) => {
                (StatusCode::NOT_FOUND, Some(NO_SUCH_ENDPOINT))
            }
            ApiError::AlreadyRegistered(_) => (StatusCode::CONFLICT, Some(ALREADY_REGISTERED)),
            ApiError::CannotRegister(_) => {
                (StatusCode::INTERNAL_SERVER_ERROR, Some(CANNOT_REGISTER))
            }
            ApiError::UnknownUser => (StatusCode::NOT_FOUND, None),
        }
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let (status, code) = self.classify();
        let message = Value::from(self.to_string());
        let body = match code {
            Some(code) => json!({ "status": "error", "code": code, "message": message }),
            None => message,
        };
        json_response(status, &body)
    }
}
