//! The refusals of the account page.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use meerkat_services::access::sign_in::SignInError;
use meerkat_services::accounts::AccountError;
use meerkat_services::display_name::DisplayNameError;
use meerkat_services::self_service::SelfServiceError;
use meerkat_storage::StoreError;
use serde_json::json;

use crate::http::pages::{JSON, page};

/// The reason why a request is refused. The message is for the log.
#[derive(Debug, thiserror::Error)]
pub enum PageError {
    #[error("the request comes from another site; behind a reverse proxy, set general.http_url")]
    OtherOrigin,
    #[error("the target of the redirect is not a page of this server")]
    OtherTarget,
    #[error("a password is accepted only over HTTPS")]
    Unencrypted,
    #[error("the request is not the expected JSON")]
    Malformed,
    #[error("the state is expired, used, or from another browser")]
    State,
    #[error("the response names another issuer (iss) than auth.oidc.issuer")]
    Issuer,
    #[error("the provider returned the error {0:?}: {1:?}")]
    Provider(String, String),
    #[error("the account signs in at the provider")]
    NeedsProvider,
    #[error("too many failed logins")]
    TooManyAttempts,
    #[error("the account has no such device or password")]
    NotFound,
    #[error("the confirmation is not the account's JID")]
    Unconfirmed,
    #[error(transparent)]
    SelfService(SelfServiceError),
    #[error(transparent)]
    SignIn(#[from] SignInError),
}

impl From<SelfServiceError> for PageError {
    fn from(error: SelfServiceError) -> PageError {
        match error {
            SelfServiceError::SignIn(error) => PageError::SignIn(error),
            error => PageError::SelfService(error),
        }
    }
}

impl From<StoreError> for PageError {
    fn from(error: StoreError) -> PageError {
        PageError::SignIn(error.into())
    }
}

impl PageError {
    /// Returns the HTTP status, and the key of the text that the user sees.
    pub fn describe(&self) -> (StatusCode, &'static str) {
        use PageError::SignIn;
        match self {
            PageError::OtherOrigin => (StatusCode::FORBIDDEN, "refused"),
            PageError::OtherTarget | PageError::Malformed => (StatusCode::BAD_REQUEST, "refused"),
            PageError::Unencrypted => (StatusCode::FORBIDDEN, "needsHttps"),
            PageError::State | SignIn(SignInError::Replayed) => {
                (StatusCode::BAD_REQUEST, "signInExpired")
            }
            PageError::Issuer
            | PageError::Provider(..)
            | SignIn(
                SignInError::Wrong
                | SignInError::Recovered
                | SignInError::Account(AccountError::Expired | AccountError::BareName(_))
                | SignInError::OtherBackend
                | SignInError::NoBindings,
            ) => (StatusCode::FORBIDDEN, "signInRefused"),
            PageError::NeedsProvider => (StatusCode::FORBIDDEN, "providerSignIn"),
            PageError::TooManyAttempts | SignIn(SignInError::TooManySignIns) => {
                (StatusCode::TOO_MANY_REQUESTS, "tooManyAttempts")
            }
            PageError::NotFound => (StatusCode::NOT_FOUND, "revoked"),
            SignIn(SignInError::NeedsApproval | SignInError::OtherSubject) => {
                (StatusCode::FORBIDDEN, "needsApproval")
            }
            SignIn(SignInError::Banned) => (StatusCode::FORBIDDEN, "banned"),
            SignIn(SignInError::SignedOut) => (StatusCode::UNAUTHORIZED, "signedOut"),
            SignIn(SignInError::TooManyPasswords) => (StatusCode::CONFLICT, "tooManyPasswords"),
            SignIn(SignInError::BadName) => (StatusCode::BAD_REQUEST, "usernameMissing"),
            SignIn(SignInError::Account(AccountError::BadPassword)) => {
                (StatusCode::BAD_REQUEST, "passwordInvalid")
            }
            SignIn(SignInError::Account(_) | SignInError::NoOfflineAccess) => {
                (StatusCode::SERVICE_UNAVAILABLE, "unavailable")
            }
            PageError::Unconfirmed => (StatusCode::BAD_REQUEST, "wrongConfirmation"),
            PageError::SelfService(error) => match error {
                SelfServiceError::NotAllowed => (StatusCode::FORBIDDEN, "notAllowed"),
                SelfServiceError::ShortPassword => (StatusCode::BAD_REQUEST, "passwordShort"),
                SelfServiceError::TooManyExports => (StatusCode::TOO_MANY_REQUESTS, "exportBusy"),
                SelfServiceError::Name(DisplayNameError::Invalid) => {
                    (StatusCode::BAD_REQUEST, "nameInvalid")
                }
                SelfServiceError::Name(DisplayNameError::Refused(_)) => {
                    (StatusCode::CONFLICT, "refused")
                }
                SelfServiceError::Name(DisplayNameError::Unavailable)
                | SelfServiceError::Export(_)
                | SelfServiceError::SignIn(_) => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
            },
        }
    }

    /// Returns whether the error counts towards the limits on failed logins.
    pub fn is_failed_login(&self) -> bool {
        let has_expired = matches!(
            self,
            PageError::SignIn(SignInError::Account(AccountError::Expired))
        );
        !has_expired && matches!(self.describe().1, "signInExpired" | "signInRefused")
    }
}

impl IntoResponse for PageError {
    fn into_response(self) -> Response {
        let (status, key) = self.describe();
        if status.is_server_error() || matches!(self, PageError::OtherOrigin) {
            tracing::info!(reason = %self, "account page request rejected");
        }
        (status, page(JSON, json!({ "error": key }).to_string())).into_response()
    }
}
