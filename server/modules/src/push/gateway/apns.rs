//! Apple Push Notification service (APNs): HTTP/2, authenticated by a token signed with the
//! operator's key.

use hyper::Request;
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use meerkat_base::percent;
use parking_lot::Mutex;
use serde_json::json;

use super::{KeyFileError, Outcome, Priority, Sender, Summary, TOKEN_SECONDS, failed, pkcs8};

pub struct Apns {
    settings: meerkat_config::Apns,
    key: EncodingKey,
    /// The cached token, and its renewal time in Unix seconds.
    token: Mutex<(String, u64)>,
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
        let (kind, priority, aps) = match summary.priority {
            Priority::Silent => ("background", 5, json!({ "content-available": 1 })),
            _ => (
                "alert",
                10,
                json!({ "alert": alert, "badge": summary.count, "sound": "default", "mutable-content": 1 }),
            ),
        };
        let base = self
            .settings
            .url
            .as_ref()
            .map_or("https://api.push.apple.com", |url| url.base());
        let head = Request::post(format!("{base}/3/device/{}", percent::encode(device)))
            .header(
                "authorization",
                format!("bearer {}", self.token(now).map_err(failed)?),
            )
            .header(
                "apns-topic",
                self.settings.topic.as_deref().unwrap_or_default(),
            )
            .header("apns-push-type", kind)
            .header("apns-priority", priority)
            .header("apns-expiration", now + summary.lifetime());
        let body = json!({ "aps": aps, "account": node }).to_string();
        sender
            .post(head, body.into(), |status, answer| {
                status == 410 || answer.contains("BadDeviceToken")
            })
            .await
            .map(drop)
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
