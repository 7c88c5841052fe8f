//! Ends the TURN credentials that an account obtained before a new password or a recovery. No node
//! stores credentials, so the account stores the time of that event.

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::session::Session;
use meerkat_storage::{AccountNumber, StoreError};
use serde::{Deserialize, Serialize};

use crate::access;

const KEY: &str = "turn";

/// A time, and the session that acted at that time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    time: Millis,
    /// The low bits of the session's number, because a username has no room for more.
    session: Option<u32>,
}

impl Stamp {
    /// Returns the stamp of an action at present.
    pub fn now(router: &Router, session: Option<&Session>) -> Stamp {
        Stamp {
            time: router.now(),
            session: session.map(|session| session.id.number as u32),
        }
    }

    pub(super) fn encode(self) -> impl Iterator<Item = u8> {
        let session = self.session.into_iter().flat_map(u32::to_be_bytes);
        self.time.to_be_bytes().into_iter().chain(session)
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Stamp> {
        let (time, session) = bytes.split_first_chunk()?;
        Some(Stamp {
            time: Millis::from_be_bytes(*time),
            session: session.try_into().ok().map(u32::from_be_bytes),
        })
    }
}

/// Ends the account's credentials, except those of `kept`, whose call continues.
pub(crate) async fn revoke(
    router: &Router,
    account: AccountNumber,
    kept: Option<&Session>,
) -> Result<(), StoreError> {
    let stamp = Some(Stamp::now(router, kept));
    let items = access::collection(router, account);
    items.update(KEY, |stored| *stored = stamp).await
}

pub(super) async fn is_revoked(
    router: &Router,
    account: AccountNumber,
    issued: Stamp,
) -> Result<bool, StoreError> {
    let revoked = access::collection(router, account)
        .read::<Stamp>(KEY)
        .await?;
    Ok(revoked.is_some_and(|revoked| {
        let is_kept = revoked.session.is_some() && revoked.session == issued.session;
        issued.time <= revoked.time && !is_kept
    }))
}
