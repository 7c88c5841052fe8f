//! The token by which `meerkatctl doctor` recognizes this server behind its public URLs.

use aws_lc_rs::hmac;

use super::Uploads;

impl Uploads {
    /// The same on all nodes of a cluster. It grants nothing: the signed text of a slot begins with `put`.
    pub fn probe_token(&self) -> String {
        hex::encode(hmac::sign(&self.key, b"probe"))
    }
}
