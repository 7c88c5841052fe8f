//! The block list and the privacy lists of an account, as they apply to one of its sessions
//! (XEP-0016, XEP-0191).

use std::sync::Arc;
use std::sync::atomic::Ordering;

use xmpp_core::{Jid, Kind, Stanza, ns};

use super::{HAS_PRIVACY_LISTS, Session, State};
use crate::account_cache::AccountInfo;

/// Returns whether a stanza of a local room is the occupant's own presence (XEP-0045 section 7.14),
/// which confirms that it has joined or left, even if its list denies the room.
#[cold]
pub(super) fn is_self_presence(stanza: &Stanza) -> bool {
    stanza.kind == Kind::Presence
        && stanza.payload.get("x", ns::MUC_USER).is_some_and(|x| {
            x.elements().any(|child| {
                child.is("status", ns::MUC_USER) && child.attribute("code") == Some("110")
            })
        })
}

impl Session {
    /// Returns whether the account blocks the sender of a subscription stanza, or is not loaded. A
    /// subscription concerns the account, so the session's active list cannot lift the block.
    pub(crate) fn blocks_subscription(&self, from: &Jid) -> bool {
        let info = self.info.load();
        info.as_deref().is_none_or(|info| info.blocks(from))
    }

    /// Whether the block list, or the privacy list of this session, denies an incoming stanza.
    pub fn denies(&self, stanza: &Stanza) -> bool {
        let info = self.info.load();
        info.as_deref().is_some_and(|info| {
            info.has_filters() && info.denies_stanza(self.jid.resource(), stanza)
        })
    }

    /// As `denies`, for a stanza that was already checked against the block list. Only tests a flag
    /// if the account has no privacy lists.
    #[inline]
    pub fn privacy_list_denies(&self, stanza: &Stanza) -> bool {
        self.flags.load(Ordering::Relaxed) & HAS_PRIVACY_LISTS != 0 && self.denies(stanza)
    }

    /// Whether its presence has yet to be adjusted to changed privacy lists.
    pub fn has_privacy_change(&self) -> bool {
        self.state.lock().before_privacy_change.is_some()
    }

    /// Returns the account as it was before that change. The caller adjusts the presence.
    pub fn take_privacy_change(&self) -> Option<Arc<AccountInfo>> {
        self.state.lock().before_privacy_change.take()
    }

    /// Called before `now` replaces the session's account.
    pub(super) fn record_privacy(&self, state: &mut State, now: &AccountInfo) {
        match now.privacy {
            Some(_) => self.flags.fetch_or(HAS_PRIVACY_LISTS, Ordering::Relaxed),
            None => self.flags.fetch_and(!HAS_PRIVACY_LISTS, Ordering::Relaxed),
        };
        if state.presence.is_some() && state.before_privacy_change.is_none() {
            state.before_privacy_change = self
                .info
                .load_full()
                .filter(|before| before.privacy != now.privacy);
        }
    }
}
