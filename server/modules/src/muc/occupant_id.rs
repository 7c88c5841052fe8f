//! Occupant IDs (XEP-0421): a keyed hash of the room and the occupant's bare JID.
//!
//! The next holder of a deleted name must get another ID, while existing IDs must not
//! change. The first deletion therefore creates an internal account as a marker. The IDs of all
//! later accounts are *numbered*: their hash includes the account number, which is never reused.

use std::sync::OnceLock;
use std::time::Duration;

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::random::random_bytes;
use meerkat_router::Router;
use meerkat_storage::{AccountNumber, Store, StoreError};
use tokio::time::timeout;
use xmpp_core::{BareJid, Element, Stanza, ns};

const SECRET: &str = "muc.occupant_ids";
/// The attribute of a join's `<x/>` that carries the account number to the room. The room's node
/// may not have the account in its cache, and a join must not need the database.
const NUMBER: &str = "meerkat-account";
/// Time that a join waits for the marker while the database is unavailable.
const MARKER_TIMEOUT: Duration = Duration::from_secs(1);

/// Generates occupant IDs.
pub struct OccupantIds {
    key: hmac::Key,
    /// The marker's account number, once this node has seen it.
    marker: OnceLock<AccountNumber>,
}

impl OccupantIds {
    /// Creates a generator with the given key.
    pub fn new(key: &[u8]) -> OccupantIds {
        OccupantIds {
            key: hmac::Key::new(hmac::HMAC_SHA256, key),
            marker: OnceLock::new(),
        }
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

    /// Returns an account's ID in a room. `number` is given if the ID is numbered.
    pub(super) fn of(
        &self,
        room: AccountNumber,
        account: &BareJid,
        number: Option<AccountNumber>,
    ) -> String {
        let text = match number {
            Some(number) => format!("{} {account}/{}", room.0, number.0),
            None => format!("{} {account}", room.0),
        };
        let tag = hmac::sign(&self.key, text.as_bytes());
        URL_SAFE_NO_PAD.encode(&tag.as_ref()[..18])
    }

    /// Gives numbered IDs to all accounts that are created from now on.
    pub(super) async fn number_new_accounts(&self, router: &Router) -> Result<(), StoreError> {
        if self.marker.get().is_none() {
            let _ = self.marker.set(router.reserved_account(&marker()).await?);
        }
        Ok(())
    }

    /// Returns whether an account was created after the marker, and so may have a reused name.
    pub(super) async fn is_numbered(
        &self,
        account: AccountNumber,
        router: &Router,
    ) -> Result<bool, StoreError> {
        if self.marker.get().is_none()
            && let Some(found) = router.accounts().find(&marker()).get().await?
        {
            let _ = self.marker.set(found.number);
        }
        Ok(self.marker.get().is_some_and(|marker| account > *marker))
    }

    /// Adds the sender's account number to a join if its ID is numbered, and removes a forged one.
    /// If the marker cannot be read, the user joins with the ID of its name.
    pub(super) async fn annotate_join(
        &self,
        join: &mut Stanza,
        account: Option<AccountNumber>,
        router: &Router,
    ) {
        let Some(mut x) = join.payload.get("x", ns::MUC) else {
            return;
        };
        x.remove_attribute(NUMBER);
        if let Some(account) = account {
            match timeout(MARKER_TIMEOUT, self.is_numbered(account, router)).await {
                Ok(Ok(true)) => x.set_attribute(NUMBER, account.0.to_string()),
                Ok(Ok(false)) => {}
                Ok(Err(_)) | Err(_) => tracing::debug!("failed to read the occupant ID marker"),
            }
        }
        join.payload.retain(|child| !child.is("x", ns::MUC));
        join.payload.push(&x);
    }
}

/// Returns the account number that [`OccupantIds::annotate_join`] has added to a join's `<x/>`.
pub(super) fn number_in(x: &Element) -> Option<AccountNumber> {
    x.attribute(NUMBER)?.parse().ok().map(AccountNumber)
}

fn marker() -> BareJid {
    BareJid::new(Some("occupant-ids"), cluster::RESERVED_DOMAIN).expect("the constant JID is valid")
}
