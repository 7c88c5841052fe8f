//! The "http" authentication backend. Paths, fields and responses are those of MongooseIM's
//! `ejabberd_auth_http`. By default the fields are sent by POST, so that no password appears in a
//! URL.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use hyper::{Request, header};
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::{AuthBackend, HttpAuthMethod, HttpAuthSettings};
use meerkat_net::http_client::{FORM, HttpClient, HttpError, form};
use meerkat_storage::authenticator::{
    Authenticator, BadSecret, CHECK, UserStatus, VerifiedIdentity,
};
use meerkat_storage::{StoreError, StoreFut};

use super::AuthenticatorError;

const CHECK_PASSWORD: &str = "check_password";
const USER_EXISTS: &str = "user_exists";
/// The name in the test queries. It need not exist.
const PROBED_USER: &str = "meerkat-doctor";
const NOT_FOUND_ADVICE: &str =
    "check auth.http.url and auth.http.method; answer \"false\" for an unknown user";

pub struct HttpAuth {
    settings: HttpAuthSettings,
    client: HttpClient,
    has_logged_not_found: AtomicBool,
}

#[derive(PartialEq)]
enum Reply {
    Yes,
    No,
    /// Status 404: the user is unknown, or the URL is wrong.
    NotFound,
}

impl HttpAuth {
    pub fn new(
        settings: &HttpAuthSettings,
        timeout: Duration,
    ) -> Result<HttpAuth, AuthenticatorError> {
        let client = HttpClient::new(settings.ca.as_deref(), timeout).map_err(|source| {
            AuthenticatorError::Ca {
                kind: AuthBackend::Http,
                source,
            }
        })?;
        Ok(HttpAuth {
            settings: settings.clone(),
            client,
            has_logged_not_found: AtomicBool::new(false),
        })
    }

    async fn user_exists(&self, user: &str, domain: &str) -> Result<Reply, StoreError> {
        let mut fields = vec![("user", user), ("server", domain)];
        // MongooseIM always sends `pass`, so a service written for it may require the field.
        fields.extend((self.settings.method == HttpAuthMethod::Get).then_some(("pass", "")));
        self.request(USER_EXISTS, &fields).await
    }

    /// Queries both endpoints. Only the lookup shows whether the service accepts
    /// `auth.http.authorization`: at a login, its refusal looks like a wrong password.
    async fn check_endpoints(&self, domain: &str) -> Result<Finding, StoreError> {
        let lookup = self.user_exists(PROBED_USER, domain).await?;
        let password = hex::encode(rand::random::<[u8; 16]>());
        let fields = [
            ("user", PROBED_USER),
            ("server", domain),
            ("pass", &password),
        ];
        let not_found = |path| format!("{path} of auth.http.url: status 404; {NOT_FOUND_ADVICE}");
        Ok(
            match (lookup, self.request(CHECK_PASSWORD, &fields).await?) {
                (_, Reply::Yes) => Finding::failed(
                    CHECK,
                    format!(
                        "{CHECK_PASSWORD} of auth.http.url accepts a random password for {PROBED_USER}@{domain}"
                    ),
                    "correct the service: anyone can log in",
                ),
                (Reply::NotFound, _) => Finding::warning(
                    CHECK,
                    not_found(USER_EXISTS),
                    "token logins fail for users whose lookup returns this error",
                ),
                (_, Reply::NotFound) => Finding::warning(
                    CHECK,
                    not_found(CHECK_PASSWORD),
                    "log in to test it: if the endpoint is missing, every password counts as wrong",
                ),
                (_, Reply::No) => Finding::ok(
                    CHECK,
                    format!(
                        "the http backend answers queries for {domain}, and rejects a wrong password"
                    ),
                ),
            },
        )
    }

    async fn request(&self, path: &str, fields: &[(&str, &str)]) -> Result<Reply, StoreError> {
        let base = self.settings.url.as_ref().map_or("", |url| url.base());
        let fields = form(fields);
        let (mut request, body) = match self.settings.method {
            HttpAuthMethod::Post => (
                Request::post(format!("{base}/{path}")).header(header::CONTENT_TYPE, FORM),
                fields,
            ),
            HttpAuthMethod::Get => (
                Request::get(format!(
                    "{base}/{path}?{}",
                    String::from_utf8_lossy(&fields)
                )),
                Bytes::new(),
            ),
        };
        if let Some(authorization) = &self.settings.authorization {
            request = request.header(header::AUTHORIZATION, authorization.reveal());
        }
        let why = match self.client.send(request, body).await {
            Ok(body) => match &*body.trim_ascii().to_ascii_lowercase() {
                b"true" => return Ok(Reply::Yes),
                b"false" => return Ok(Reply::No),
                _ => "the response is neither true nor false".to_owned(),
            },
            Err(error @ HttpError::Status(status)) => match status.as_u16() {
                // Services report a wrong password this way. Treating it as an outage would bypass
                // the limit on failed logins.
                400 | 401 | 403 if path == CHECK_PASSWORD => return Ok(Reply::No),
                401 | 403 => format!("{error}; check auth.http.authorization"),
                404 => {
                    if !self.has_logged_not_found.swap(true, Ordering::Relaxed) {
                        tracing::warn!(
                            path,
                            advice = NOT_FOUND_ADVICE,
                            "authentication backend returned 404"
                        );
                    }
                    return Ok(Reply::NotFound);
                }
                405 => format!("{error}; check auth.http.method"),
                _ => error.to_string(),
            },
            Err(error) => error.to_string(),
        };
        Err(unavailable(path, &why))
    }
}

impl Authenticator for HttpAuth {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Result<VerifiedIdentity, BadSecret>> {
        Box::pin(async move {
            let Some(user) = user else {
                return Ok(Err(BadSecret::Wrong));
            };
            let reply = self
                .request(
                    CHECK_PASSWORD,
                    &[("user", user), ("server", domain), ("pass", secret)],
                )
                .await?;
            let identity = VerifiedIdentity::by_password(user, domain);
            Ok((identity.filter(|_| reply == Reply::Yes)).ok_or(BadSecret::Wrong))
        })
    }

    fn look_up<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, UserStatus> {
        Box::pin(async move {
            Ok(match self.user_exists(user, domain).await? {
                Reply::Yes => UserStatus::Active(None, None),
                Reply::No | Reply::NotFound => UserStatus::Unknown,
            })
        })
    }

    fn recheck<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, UserStatus> {
        Box::pin(async move {
            match self.user_exists(user, domain).await? {
                Reply::Yes => Ok(UserStatus::Active(None, None)),
                Reply::No => Ok(UserStatus::Unknown),
                // A reverse proxy returns 404 during a deployment, which must not revoke every
                // device's token.
                Reply::NotFound => Err(unavailable(
                    USER_EXISTS,
                    &format!("status 404; {NOT_FOUND_ADVICE}"),
                )),
            }
        })
    }

    fn probe<'a>(&'a self, domain: &'a str) -> Fut<'a, Vec<Finding>> {
        Box::pin(async move {
            let finding = self.check_endpoints(domain).await.unwrap_or_else(|error| {
                let seen = match error {
                    StoreError::Unavailable(cause) => cause,
                    error => error.to_string(),
                };
                Finding::failed(CHECK, seen, "check the service and [auth.http]")
            });
            vec![finding]
        })
    }
}

fn unavailable(path: &str, why: &str) -> StoreError {
    StoreError::Unavailable(format!("{path} of auth.http.url: {why}"))
}
