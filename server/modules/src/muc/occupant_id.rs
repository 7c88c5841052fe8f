//! Occupant IDs (XEP-0421): a keyed hash of the room and the occupant's bare JID.

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::random::random_bytes;
use meerkat_storage::{AccountNumber, Store, StoreError};
use xmpp_core::BareJid;

const SECRET: &str = "muc.occupant_ids";

/// Generates occupant IDs.
pub struct OccupantIds(hmac::Key);

impl OccupantIds {
    /// Creates a generator with the given key.
    pub fn new(key: &[u8]) -> OccupantIds {
        OccupantIds(hmac::Key::new(hmac::HMAC_SHA256, key))
    }

    /// Creates a generator with the key that all nodes share. The first call stores that key.
    pub async fn load(store: &dyn Store) -> Result<OccupantIds, StoreError> {
        let mut proposed = [0; 32];
        random_bytes(&mut proposed);
        let key = store.shared_secret(SECRET, proposed.to_vec()).await?;
        if key.len() != proposed.len() {
            let reason = format!("the secret {SECRET} has the wrong length");
            return Err(StoreError::Corrupt(reason));
        }
        Ok(OccupantIds::new(&key))
    }

    pub(super) fn of(&self, room: AccountNumber, account: &BareJid) -> String {
        let tag = hmac::sign(&self.0, format!("{} {account}", room.0).as_bytes());
        URL_SAFE_NO_PAD.encode(&tag.as_ref()[..18])
    }
}
