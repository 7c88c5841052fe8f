//! Keeps a node that may have missed a change from storing anything under the old rights
//! (delivery: blocked-before-saving). Its lease tells it so (`peers/cache_leases.rs`).

use std::sync::Arc;
use std::sync::atomic::Ordering;

use meerkat_storage::StoreError;
use xmpp_core::Jid;

use crate::hooks::RoutedStanza;
use crate::peers::LEASE_MARGIN;
use crate::{Handled, Router};

impl Router {
    /// Returns whether the stanza needs [`Router::refuse_if_outdated`].
    #[inline]
    pub(crate) fn may_be_outdated(&self, routed: &RoutedStanza) -> bool {
        let current_at = self.access.current_at.load(Ordering::Relaxed);
        routed.time.wrapping_sub(current_at) >= LEASE_MARGIN.as_millis() as u64
            && !self.is_transient(&routed.stanza)
    }

    /// Updates the rights of a stanza's sender and recipient. Returns `None` if it may be routed.
    pub(crate) async fn refuse_if_outdated(
        self: &Arc<Self>,
        routed: &RoutedStanza,
    ) -> Option<Handled> {
        let parties = [routed.stanza.from.as_ref(), routed.stanza.to.as_ref()];
        match self.expire_outdated(parties).await {
            Ok(None) => None,
            Ok(Some([is_sender_expired, _])) => {
                let session = routed.session()?;
                // Another stanza may have read the account, without verifying this session.
                let account = self.accounts.find(&session.jid.bare()).get().await;
                if !is_sender_expired && account.is_ok_and(|it| it.is_some_and(|it| !it.banned)) {
                    return None;
                }
                self.refuse_unverified(session, routed).await
            }
            Err(_) => Some(self.refuse(routed, &routed.refusal_if_unchecked())),
        }
    }

    /// Makes the next lookup of these accounts include every confirmed change, and updates the reach
    /// levels and the spam lists. Returns whether each account must be read again, or `None` if this
    /// node has missed nothing.
    pub async fn expire_outdated<const N: usize>(
        self: &Arc<Self>,
        accounts: [Option<&Jid>; N],
    ) -> Result<Option<[bool; N]>, StoreError> {
        let (now, is_partitioned) = (self.now(), self.access.contact.is_partitioned());
        let Some(time) = self.peers().outdated_before(is_partitioned).await else {
            self.access.current_at.store(now, Ordering::Relaxed);
            return Ok(None);
        };
        self.reload_rights_read_before(time).await?;
        Ok(Some(accounts.map(|jid| {
            jid.is_some_and(|jid| self.accounts.expire_if_read_before(&jid.bare(), time))
        })))
    }
}
