//! WebPush (RFC 8030), encrypted (RFC 8291) and signed with a key that all nodes share (VAPID,
//! RFC 8292). It requires no account with a push provider.

use std::io::ErrorKind;

use aws_lc_rs::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use aws_lc_rs::agreement::{ECDH_P256, PrivateKey, UnparsedPublicKey, agree};
use aws_lc_rs::hmac;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING as ES256, EcdsaKeyPair, KeyPair};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hyper::{Request, Uri};
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use meerkat_net::dns::is_public;
use meerkat_net::http_client::AddressPolicy;
use serde_json::json;

use super::{GatewayError, Outcome, REQUEST_TIMEOUT, Sender, SubscriptionError, Summary, failed};

const RECORD_BYTES: u32 = 4_096;
/// Validity of a VAPID token. It must not exceed 24 hours by the push service's clock.
const SIGNED_SECONDS: u64 = 43_200;

/// Encrypts, signs and sends WebPush messages.
pub struct WebPush {
    key: EncodingKey,
    /// The VAPID public key in base64url, which web clients pass as `applicationServerKey`.
    pub public_key: String,
    reach: AddressPolicy,
}

/// Generates a P-256 VAPID key in PKCS #8 format.
pub fn new_key() -> Vec<u8> {
    let key = EcdsaKeyPair::generate(&ES256).and_then(|pair| pair.to_pkcs8v1());
    key.expect("the system's random number generator works")
        .as_ref()
        .to_vec()
}

impl WebPush {
    pub(super) fn new(key: &[u8], reach: AddressPolicy) -> Result<WebPush, GatewayError> {
        let pair = EcdsaKeyPair::from_pkcs8(&ES256, key).map_err(GatewayError::VapidKey)?;
        Ok(WebPush {
            key: EncodingKey::from_ec_der(key),
            public_key: URL_SAFE_NO_PAD.encode(pair.public_key()),
            reach,
        })
    }

    /// Validates a subscription. A host name that does not resolve is accepted, because it may
    /// resolve later.
    pub async fn check(
        &self,
        url: &str,
        p256dh: &str,
        auth: &str,
    ) -> Result<(), SubscriptionError> {
        let url = self.endpoint(url)?;
        encrypt(b"", p256dh, auth).ok_or(SubscriptionError::BadKeys)?;
        match tokio::time::timeout(
            REQUEST_TIMEOUT,
            self.reach.addresses(url.host().unwrap_or_default()),
        )
        .await
        {
            Ok(Err(error)) if error.kind() == ErrorKind::PermissionDenied => {
                Err(SubscriptionError::PrivateAddress)
            }
            _ => Ok(()),
        }
    }

    fn endpoint(&self, url: &str) -> Result<Uri, SubscriptionError> {
        let is_https = |url: &Uri| {
            url.scheme_str() == Some("https")
                && url
                    .authority()
                    .is_some_and(|index| !index.as_str().contains(['@', '%']))
        };
        let url = url
            .parse()
            .ok()
            .filter(is_https)
            .ok_or(SubscriptionError::NotHttps)?;
        match url
            .host()
            .unwrap_or_default()
            .trim_matches(['[', ']'])
            .parse()
        {
            _ if self.reach == AddressPolicy::Any => Ok(url),
            Ok(address) if !is_public(address) => Err(SubscriptionError::PrivateAddress),
            _ if url
                .port_u16()
                .is_some_and(|port| port < 1024 && port != 443) =>
            {
                Err(SubscriptionError::ReservedPort)
            }
            _ => Ok(url),
        }
    }

    pub(super) async fn send(
        &self,
        sender: &Sender,
        [url, p256dh, auth]: [&str; 3],
        summary: &Summary,
        domain: &str,
        now: u64,
    ) -> Result<(), Outcome> {
        let url = self.endpoint(url).map_err(failed)?;
        let origin = format!(
            "https://{}",
            url.authority()
                .map_or("", |index| index.as_str().trim_end_matches(":443"))
        );
        let claims = json!({ "aud": origin, "exp": now + SIGNED_SECONDS, "sub": format!("https://{}", meerkat_net::tls::ascii(domain)) });
        let token = jsonwebtoken::encode(&Header::new(Algorithm::ES256), &claims, &self.key)
            .map_err(failed)?;
        let body = encrypt(json!(summary).to_string().as_bytes(), p256dh, auth)
            .ok_or_else(|| failed("the subscription's keys are invalid"))?;
        let head = Request::post(url)
            .header(
                "authorization",
                format!("vapid t={token}, k={}", self.public_key),
            )
            .header("content-encoding", "aes128gcm")
            .header("content-type", "application/octet-stream")
            .header("ttl", summary.lifetime())
            .header("urgency", "high");
        sender
            .post(head, body, |status, _| matches!(status, 404 | 410))
            .await
            .map(drop)
    }
}

fn encrypt(text: &[u8], p256dh: &str, auth: &str) -> Option<Vec<u8>> {
    let auth = decode(auth).filter(|auth| auth.len() == 16)?;
    seal(
        text,
        &decode(p256dh)?,
        &auth,
        &PrivateKey::generate(&ECDH_P256).ok()?,
        rand::random(),
    )
}

/// Encrypts `text` as a single RFC 8188 record, following RFC 8291 section 3.4 step by step.
fn seal(
    text: &[u8],
    theirs: &[u8],
    auth: &[u8],
    own: &PrivateKey,
    salt: [u8; 16],
) -> Option<Vec<u8>> {
    let mac = |key: &[u8], data: &[u8]| {
        hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), data)
            .as_ref()
            .to_vec()
    };
    let public = own.compute_public_key().ok()?;
    let prk_key = agree(
        own,
        UnparsedPublicKey::new(&ECDH_P256, theirs),
        (),
        |secret| Ok(mac(auth, secret)),
    )
    .ok()?;
    let prk = mac(
        &salt,
        &mac(
            &prk_key,
            &[b"WebPush: info\0", theirs, public.as_ref(), &[1]].concat(),
        ),
    );
    let key = UnboundKey::new(
        &AES_128_GCM,
        &mac(&prk, b"Content-Encoding: aes128gcm\0\x01")[..16],
    )
    .ok()?;
    let nonce =
        Nonce::try_assume_unique_for_key(&mac(&prk, b"Content-Encoding: nonce\0\x01")[..12])
            .ok()?;
    let mut record = [text, &[2]].concat();
    LessSafeKey::new(key)
        .seal_in_place_append_tag(nonce, Aad::empty(), &mut record)
        .ok()?;
    Some(
        [
            &salt[..],
            &RECORD_BYTES.to_be_bytes(),
            &[public.as_ref().len() as u8],
            public.as_ref(),
            &record,
        ]
        .concat(),
    )
}

/// Decodes base64url. Also accepts standard base64, which web clients often send.
fn decode(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD
        .decode(
            text.trim_end_matches('=')
                .replace('+', "-")
                .replace('/', "_"),
        )
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endpoint_must_be_public_and_use_https() {
        let web = WebPush::new(&new_key(), AddressPolicy::Public).unwrap();
        assert!(web.endpoint("https://push.example:8443/a").is_ok());
        for index in [
            "127.0.0.1",
            "[::1]",
            "[::ffff:10.0.0.1]",
            "192.168.0.1:8443",
            "push.example:25",
            "a@push.example",
            "[fe80::1%25lo]",
        ] {
            assert!(
                web.endpoint(&format!("https://{index}/a")).is_err(),
                "{index}"
            );
        }
        assert!(web.endpoint("http://push.example/a").is_err());
    }
}
