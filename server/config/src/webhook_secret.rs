//! The secret that signs requests to a backend, in the notation of Standard Webhooks.

use std::fmt;
use std::str::FromStr;

use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

use crate::Secret;

const PREFIX: &str = "whsec_";
/// The minimum that Standard Webhooks specifies.
const MIN_KEY_BYTES: usize = 24;
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// A signing secret: `whsec_`, followed by the key in Base64. `Debug` masks it.
#[derive(Clone, PartialEq, Eq)]
pub struct WebhookSecret {
    pub(crate) text: Secret,
    key: Vec<u8>,
}

impl WebhookSecret {
    /// The expected format, for error messages and the manual.
    pub(crate) const FORMAT: &str = "\"whsec_\" followed by at least 24 random bytes in Base64";

    /// Returns the HMAC key, which must not be logged.
    pub fn key(&self) -> &[u8] {
        &self.key
    }
}

impl FromStr for WebhookSecret {
    type Err = ();

    fn from_str(text: &str) -> Result<WebhookSecret, ()> {
        let encoded = text.strip_prefix(PREFIX).ok_or(())?;
        let key = BASE64.decode(encoded).map_err(drop)?;
        if key.len() < MIN_KEY_BYTES {
            return Err(());
        }
        let text = Secret::new(text);
        Ok(WebhookSecret { text, key })
    }
}

impl fmt::Debug for WebhookSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text.fmt(f)
    }
}
