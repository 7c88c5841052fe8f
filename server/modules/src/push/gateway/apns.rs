//! Apple Push Notification service (APNs): HTTP/2, authenticated by a token signed with the
//! operator's key.

use std::hash::{BuildHasher, RandomState};
use std::path::Path;
use std::time::Duration;

use hyper::Request;
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use meerkat_base::percent;
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::time::Clock;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::{Value, json};

use super::token_verdicts::TokenVerdicts;
use super::{
    GatewayError, KeyFileError, Outcome, Priority, Sender, Summary, TOKEN_SECONDS, failed,
    from_file, pkcs8,
};

const SANDBOX_HOSTS: [&str; 2] = [
    "api.sandbox.push.apple.com",
    "api.development.push.apple.com",
];
/// Limits the new connections and tokens that a persistent error, such as a wrong clock, can cause.
const RESET_EVERY: Duration = Duration::from_mins(1);

pub struct Apns {
    settings: meerkat_config::Apns,
    production: Environment,
    development: Environment,
    verdicts: Mutex<TokenVerdicts>,
    hasher: RandomState,
}

/// A key and its connection. Apple restricts new keys to one environment, and binds a connection
/// to the key of its first request.
struct Environment {
    key_id: Option<String>,
    key: EncodingKey,
    /// The cached token, and its renewal time in Unix seconds.
    token: Mutex<(String, u64)>,
    sender: Sender,
    resets: Mutex<RateLimit>,
}

/// The errors that need special handling (Apple, "Handling notification responses from APNs").
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(tag = "reason")]
enum Reason {
    BadDeviceToken,
    Unregistered,
    /// Concerns the device's token.
    ExpiredToken,
    ExpiredProviderToken,
    /// A connection accepts a new token only every twenty minutes.
    TooManyProviderTokenUpdates,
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
    pub(super) fn new(
        settings: &meerkat_config::Apns,
        key: &Path,
        ca: Option<&Path>,
        clock: Clock,
    ) -> Result<Apns, GatewayError> {
        let load = |name, file: &Path, key_id: &Option<String>| {
            Ok::<_, GatewayError>(Environment {
                key_id: key_id.clone(),
                key: from_file(name, file, signing_key)?,
                token: Mutex::default(),
                sender: Sender::for_vendor(ca, clock)?,
                resets: Mutex::new(RateLimit::per(RESET_EVERY)),
            })
        };
        Ok(Apns {
            settings: settings.clone(),
            production: load("apns.key", key, &settings.key_id)?,
            development: match &settings.development_key {
                Some(own) => load("apns.development_key", own, &settings.development_key_id)?,
                None => load("apns.key", key, &settings.key_id)?,
            },
            verdicts: Mutex::default(),
            hasher: RandomState::new(),
        })
    }

    pub(super) async fn send(
        &self,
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
        self.send_request(request, now).await
    }

    pub(super) async fn send_request(
        &self,
        request: ApnsRequest<'_>,
        now: u64,
    ) -> Result<(), Outcome> {
        let topic = request.topic.as_ref().or(self.settings.topic.as_ref());
        let topic = topic.map_or("", String::as_str);
        let environment = if request.is_development {
            &self.development
        } else {
            &self.production
        };
        let reason_of = |sent: &Result<(), Outcome>| Reason::of(&sent.as_ref().err()?.body);
        let mut sent = self.post(environment, &request, topic, now).await;
        if let Some(reason @ (Reason::ExpiredProviderToken | Reason::TooManyProviderTokenUpdates)) =
            reason_of(&sent)
        {
            environment.reset(reason);
            sent = self.post(environment, &request, topic, now).await;
        }
        if sent.is_err() && reason_of(&sent) != Some(Reason::BadDeviceToken) {
            return sent;
        }
        let app = self.hasher.hash_one((topic, request.is_development));
        let mut verdicts = self.verdicts.lock();
        verdicts.record(app, self.hasher.hash_one(request.device), sent.is_ok(), now);
        // The sandbox refuses every app from the store, however many test devices it accepts.
        let base = self.base_url(request.is_development);
        let is_misdirected =
            !request.is_development && SANDBOX_HOSTS.iter().any(|host| base.contains(host));
        sent.map_err(|outcome| Outcome {
            is_rejection: !is_misdirected && verdicts.mostly_accepts(app, now),
            ..outcome
        })
    }

    async fn post(
        &self,
        environment: &Environment,
        request: &ApnsRequest<'_>,
        topic: &str,
        now: u64,
    ) -> Result<(), Outcome> {
        let priority = if request.is_urgent { 10 } else { 5 };
        let (kind, priority) = if topic.ends_with(".voip") {
            // The only type that Apple accepts for a PushKit topic.
            ("voip", priority)
        } else if request.is_background {
            // Apple requires priority 5 for background notifications.
            ("background", 5)
        } else {
            ("alert", priority)
        };
        let base = self.base_url(request.is_development);
        let device = percent::encode(request.device);
        let token = environment.token(self.settings.team_id.as_deref(), now);
        let head = Request::post(format!("{base}/3/device/{device}"))
            .header(
                "authorization",
                format!("bearer {}", token.map_err(failed)?),
            )
            .header("apns-topic", topic)
            .header("apns-push-type", kind)
            .header("apns-priority", priority)
            .header("apns-expiration", now + request.lifetime);
        // A proxy or a wrong URL can answer 410 too, but gives no such reason.
        let is_gone = |status, body: &str| {
            status == 410
                && matches!(
                    Reason::of(body),
                    Some(Reason::Unregistered | Reason::ExpiredToken)
                )
        };
        let body = request.payload.to_string().into();
        environment.sender.post(head, body, is_gone).await.map(drop)
    }

    fn base_url(&self, is_development: bool) -> &str {
        match (&self.settings.development_url, &self.settings.url) {
            (Some(url), _) if is_development => url.base(),
            (_, Some(url)) => url.base(),
            _ if is_development => "https://api.sandbox.push.apple.com",
            _ => "https://api.push.apple.com",
        }
    }
}

impl Reason {
    fn of(body: &str) -> Option<Reason> {
        serde_json::from_str(body).ok()
    }
}

impl Environment {
    /// Replaces the connection, which may continue to refuse even a valid token.
    fn reset(&self, reason: Reason) {
        let mut resets = self.resets.lock();
        if resets.take((), 1) {
            if reason == Reason::ExpiredProviderToken {
                self.token.lock().1 = 0;
            }
            self.sender.reconnect();
        }
    }

    fn token(&self, team: Option<&str>, now: u64) -> jsonwebtoken::errors::Result<String> {
        let mut token = self.token.lock();
        if token.1 <= now {
            let header = Header {
                kid: self.key_id.clone(),
                ..Header::new(Algorithm::ES256)
            };
            *token = (
                jsonwebtoken::encode(&header, &json!({ "iss": team, "iat": now }), &self.key)?,
                now + TOKEN_SECONDS,
            );
        }
        Ok(token.0.clone())
    }
}

fn signing_key(pem: &str) -> Result<EncodingKey, KeyFileError> {
    let key = EncodingKey::from_ec_der(pkcs8(pem)?.secret_pkcs8_der());
    jsonwebtoken::crypto::sign(b"", &key, Algorithm::ES256).map_err(|_| KeyFileError::NotP256)?;
    Ok(key)
}
