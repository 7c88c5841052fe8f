//! The token by which `meerkatctl doctor` recognizes this server behind its public URLs.

use aws_lc_rs::hmac;

use super::Uploads;

impl Uploads {
    /// Returns the token, which is the same on all nodes. It grants no access, because the signed
    /// text of a slot begins with `put`.
    pub fn probe_token(&self) -> String {
        hex::encode(hmac::sign(&self.key, b"probe"))
    }
}
