//! The directory "http". Paths, fields and answers are those of MongooseIM's `ejabberd_auth_http`; the forms are posted, so
//! that no password stands in a URL.

use std::time::Duration;

use hyper::{Request, StatusCode, header};

use crate::config::HttpDirectory;
use crate::http_client::{FORM, HttpClient, HttpError, form};
use crate::storage::authenticator::{Authenticator, Identified};
use crate::storage::{StoreError, StoreFut};

pub struct HttpAuth {
    settings: HttpDirectory,
    client: HttpClient,
}

impl HttpAuth {
    pub fn new(settings: &HttpDirectory, patience: Duration) -> Result<HttpAuth, String> {
        let client = HttpClient::new(settings.ca.as_deref(), patience)
            .map_err(|error| format!("auth.http.ca: {error}"))?;
        Ok(HttpAuth { settings: settings.clone(), client })
    }

    async fn ask(&self, path: &str, fields: &[(&str, &str)]) -> Result<bool, StoreError> {
        let base = self.settings.url.as_ref().map_or("", |url| url.base());
        let mut request = Request::post(format!("{base}/{path}")).header(header::CONTENT_TYPE, FORM);
        if let Some(authorization) = &self.settings.authorization {
            request = request.header(header::AUTHORIZATION, authorization.reveal());
        }
        let why = match self.client.send(request, form(fields)).await {
            Ok(body) => match &*body.trim_ascii().to_ascii_lowercase() {
                b"true" => return Ok(true),
                b"false" => return Ok(false),
                _ => "the answer is neither true nor false".to_owned(),
            },
            Err(HttpError::Status(StatusCode::NOT_FOUND)) => return Ok(false),
            Err(error) => error.to_string(),
        };
        Err(StoreError::Unavailable(format!("{path} of auth.http.url: {why}")))
    }
}

impl Authenticator for HttpAuth {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<Identified>> {
        Box::pin(async move {
            let Some(user) = user else { return Ok(None) };
            let is_right =
                self.ask("check_password", &[("user", user), ("server", domain), ("pass", secret)]).await?;
            Ok(Identified::by_password(user, domain).filter(|_| is_right))
        })
    }

    fn exists<'a>(&'a self, user: &'a str, domain: &'a str) -> StoreFut<'a, Option<bool>> {
        Box::pin(
            async move { self.ask("user_exists", &[("user", user), ("server", domain)]).await.map(Some) },
        )
    }
}
