//! Apple Push Notification service (APNs): HTTP/2, authenticated by a token signed with the
//! operator's key.

use hyper::Request;
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use meerkat_base::percent;
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::{KeyFileError, Outcome, Priority, Sender, Summary, TOKEN_SECONDS, failed, pkcs8};

pub struct Apns {
    settings: meerkat_config::Apns,
    key: EncodingKey,
    /// The cached token, and its renewal time in Unix seconds.
    token: Mutex<(String, u64)>,
}

/// One notification for a device.
pub(super) struct ApnsRequest<'a> {
    pub device: &'a str,
    /// Overrides the configured bundle ID.
    pub topic: Option<String>,
    /// Whether the token is that of a development build, which only the sandbox accepts.
    pub is_development: bool,
    pub is_background: bool,
    pub is_urgent: bool,
    /// How long APNs keeps the notification, in seconds.
    pub lifetime: u64,
    pub payload: Value,
}

impl Apns {
    pub(super) fn new(settings: &meerkat_config::Apns, pem: &str) -> Result<Apns, KeyFileError> {
        let apns = Apns {
            settings: settings.clone(),
            key: EncodingKey::from_ec_der(pkcs8(pem)?.secret_pkcs8_der()),
            token: Mutex::default(),
        };
        apns.token(0).map_err(|_| KeyFileError::NotP256)?;
        Ok(apns)
    }

    pub(super) async fn send(
        &self,
        sender: &Sender,
        device: &str,
        node: &str,
        summary: &Summary,
        now: u64,
    ) -> Result<(), Outcome> {
        let mut alert = json!({ "body": summary.body });
        summary
            .sender
            .iter()
            .for_each(|sender| alert["title"] = json!(sender));
        let is_background = summary.priority == Priority::Silent;
        let aps = if is_background {
            json!({ "content-available": 1 })
        } else {
            json!({ "alert": alert, "badge": summary.count, "sound": "default", "mutable-content": 1 })
        };
        let request = ApnsRequest {
            device,
            topic: None,
            is_development: false,
            is_background,
            is_urgent: true,
            lifetime: summary.lifetime(),
            payload: json!({ "aps": aps, "account": node }),
        };
        self.send_request(sender, request, now).await
    }

    pub(super) async fn send_request(
        &self,
        sender: &Sender,
        request: ApnsRequest<'_>,
        now: u64,
    ) -> Result<(), Outcome> {
        let topic = request.topic.as_ref().or(self.settings.topic.as_ref());
        let topic = topic.map_or("", String::as_str);
        let (kind, priority) = match (request.is_background, request.is_urgent) {
            // Apple requires priority 5 for background notifications.
            (true, _) => ("background", 5),
            (false, false) => ("alert", 5),
            (false, true) => ("alert", 10),
        };
        let base = self.base_url(request.is_development);
        let device = percent::encode(request.device);
        let head = Request::post(format!("{base}/3/device/{device}"))
            .header(
                "authorization",
                format!("bearer {}", self.token(now).map_err(failed)?),
            )
            .header("apns-topic", topic)
            .header("apns-push-type", kind)
            .header("apns-priority", priority)
            .header("apns-expiration", now + request.lifetime);
        let body = request.payload.to_string();
        sender
            .post(head, body.into(), |status, answer| {
                status == 410 || answer.contains("BadDeviceToken")
            })
            .await
            .map(drop)
    }

    fn base_url(&self, is_development: bool) -> &str {
        match (&self.settings.development_url, &self.settings.url) {
            (Some(url), _) if is_development => url.base(),
            (_, Some(url)) => url.base(),
            _ if is_development => "https://api.sandbox.push.apple.com",
            _ => "https://api.push.apple.com",
        }
    }

    fn token(&self, now: u64) -> jsonwebtoken::errors::Result<String> {
        let mut token = self.token.lock();
        if token.1 <= now {
            let header = Header {
                kid: self.settings.key_id.clone(),
                ..Header::new(Algorithm::ES256)
            };
            *token = (
                jsonwebtoken::encode(
                    &header,
                    &json!({ "iss": self.settings.team_id, "iat": now }),
                    &self.key,
                )?,
                now + TOKEN_SECONDS,
            );
        }
        Ok(token.0.clone())
    }
}
