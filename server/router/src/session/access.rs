//! The state with which a session's access is verified (`access/mod.rs`).

use std::sync::atomic::Ordering;

use super::{Session, WITHHELD};
use crate::access::Credentials;

/// The value of `Session::verified` once the session has lost its access. It equals no generation.
const REVOKED: u32 = u32::MAX;

impl Session {
    /// Returns the credentials of the latest login.
    pub fn credentials(&self) -> Credentials {
        self.state.lock().credentials.clone()
    }

    /// Sets the credentials, at a login or after the session itself has changed the password.
    pub fn set_credentials(&self, credentials: Credentials) {
        self.state.lock().credentials = credentials;
    }

    /// Returns whether nothing may be written to the client until its access is verified.
    #[inline]
    pub fn is_withheld(&self) -> bool {
        self.flags.load(Ordering::Relaxed) & WITHHELD != 0
    }

    pub(crate) fn set_withheld(&self, is_withheld: bool) {
        if is_withheld {
            self.flags.fetch_or(WITHHELD, Ordering::Relaxed);
        } else {
            self.flags.fetch_and(!WITHHELD, Ordering::Relaxed);
            self.wake.notify_one();
        }
    }

    /// Returns whether the session was kicked, or its account or domain removed. Input that its
    /// client has already sent is then not routed.
    pub fn is_revoked(&self) -> bool {
        self.verified() == REVOKED
    }

    pub(super) fn revoke(&self) {
        self.set_verified(REVOKED);
    }

    #[inline]
    pub(crate) fn verified(&self) -> u32 {
        self.verified.load(Ordering::Relaxed)
    }

    pub(crate) fn set_verified(&self, generation: u32) {
        self.verified.fetch_max(generation, Ordering::Relaxed);
    }
}
