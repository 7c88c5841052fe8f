//! Single signed requests to a webhook's URL.

use std::time::Duration;

use bytes::Bytes;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE};
use hyper::{Method, Request, StatusCode};
use meerkat_config::WebhookFormat;
use meerkat_net::http_client::{FORM, HttpClient, HttpError, basic_authorization};
use meerkat_net::webhook_signature::WebhookSigner;
use sha2::{Digest, Sha256};

use crate::events::relay::now;

/// The size up to which a response is read, so that its connection can be reused.
const MAX_RESPONSE_BYTES: usize = 64 << 10;

/// The receiver of a webhook.
pub struct WebhookEndpoint {
    client: HttpClient,
    url: String,
    authorization: Option<String>,
    signer: WebhookSigner,
    format: WebhookFormat,
}

/// The `webhook-id` and the body of a request, which are the same in every attempt.
pub(super) struct WebhookRequest {
    pub id: String,
    pub body: Bytes,
}

impl WebhookRequest {
    /// Creates the request `{"events":[...]}` from JSON events.
    pub fn batch<'e>(events: impl IntoIterator<Item = &'e [u8]>) -> WebhookRequest {
        let mut body = b"{\"events\":[".to_vec();
        for (index, event) in events.into_iter().enumerate() {
            if index > 0 {
                body.push(b',');
            }
            body.extend_from_slice(event);
        }
        body.extend_from_slice(b"]}");
        WebhookRequest {
            // A receiver may skip a known id, so batches with different events must not share one.
            id: format!("msg_{}", hex::encode(&Sha256::digest(&body)[..16])),
            body: body.into(),
        }
    }
}

impl WebhookEndpoint {
    /// Creates the client without connecting. Fails if the webhook's CA file cannot be used.
    pub fn new(
        settings: &meerkat_config::Webhook,
        timeout: Duration,
    ) -> Result<WebhookEndpoint, HttpError> {
        let credentials = settings.url.credentials();
        Ok(WebhookEndpoint {
            client: HttpClient::new(settings.ca.as_deref(), timeout)?,
            url: settings.url.reveal(),
            authorization: credentials.map(|secret| basic_authorization(secret.reveal())),
            signer: WebhookSigner::new(settings.secret.iter().chain(&settings.previous_secret)),
            format: settings.format,
        })
    }

    /// Checks the receiver without sending an event. MongooseIM's format has no empty request, so
    /// any response to `OPTIONS` counts as a success there.
    pub async fn probe(&self) -> Result<(), HttpError> {
        if self.format == WebhookFormat::Mongooseim {
            let head = Request::builder().method(Method::OPTIONS).uri(&self.url);
            let exchange = self.client.exchange(head, Bytes::new(), MAX_RESPONSE_BYTES);
            return exchange.await.map(drop);
        }
        match self.post(&WebhookRequest::batch([])).await? {
            status if status.is_success() => Ok(()),
            status => Err(HttpError::Status(status)),
        }
    }

    pub(super) async fn post(&self, request: &WebhookRequest) -> Result<StatusCode, HttpError> {
        let content_type = match self.format {
            WebhookFormat::Meerkat => "application/json",
            WebhookFormat::Mongooseim => FORM,
        };
        let mut head = Request::post(&self.url).header(CONTENT_TYPE, content_type);
        if let Some(authorization) = &self.authorization {
            head = head.header(AUTHORIZATION, authorization);
        }
        let head = self.signer.sign(head, &request.id, now(), &request.body);
        let body = request.body.clone();
        let (status, _) = self.client.exchange(head, body, MAX_RESPONSE_BYTES).await?;
        Ok(status)
    }
}
