//! Request signatures according to Standard Webhooks 1.0 (<https://www.standardwebhooks.com>).
//!
//! ```text
//! webhook-id         ID
//! webhook-timestamp  seconds since the Unix epoch
//! webhook-signature  v1,BASE64(HMAC-SHA256(key, "ID.TIMESTAMP.BODY")) for each key, space-separated
//! ```

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use hyper::http::request;
use meerkat_base::time::Millis;
use meerkat_config::WebhookSecret;

/// Signs requests with each of its secrets, so that a receiver may know any one of them while they
/// are rotated.
pub struct WebhookSigner {
    keys: Vec<hmac::Key>,
}

impl WebhookSigner {
    /// Creates a signer. Without secrets, it leaves requests unchanged.
    pub fn new<'s>(secrets: impl IntoIterator<Item = &'s WebhookSecret>) -> WebhookSigner {
        let key = |secret: &WebhookSecret| hmac::Key::new(hmac::HMAC_SHA256, secret.key());
        WebhookSigner {
            keys: secrets.into_iter().map(key).collect(),
        }
    }

    /// Adds the three headers. `id` must not contain a full stop, and should be the same for each
    /// attempt of a request. `now` is the time of this attempt, since receivers reject old requests.
    pub fn sign(
        &self,
        head: request::Builder,
        id: &str,
        now: Millis,
        body: &[u8],
    ) -> request::Builder {
        if self.keys.is_empty() {
            return head;
        }
        let timestamp = now / 1_000;
        let prefix = format!("{id}.{timestamp}.");
        let signature = |key| {
            let mut context = hmac::Context::with_key(key);
            context.update(prefix.as_bytes());
            context.update(body);
            format!("v1,{}", BASE64.encode(context.sign()))
        };
        let signatures: Vec<String> = self.keys.iter().map(signature).collect();
        head.header("webhook-id", id)
            .header("webhook-timestamp", timestamp)
            .header("webhook-signature", signatures.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signature_matches_the_published_test_vector() {
        let secret = concat!("whsec_", "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
        let signer = WebhookSigner::new([&secret.parse().expect("a valid secret")]);
        let head = signer.sign(
            request::Builder::new(),
            "msg_p5jXN8AQM9LWM0D4loKWxJek",
            1_614_265_330_999,
            br#"{"test": 2432232314}"#,
        );
        assert_eq!(
            head.headers_ref().expect("valid headers")["webhook-signature"],
            "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
        );
    }
}
