//! The state with which a session's access is verified (`access/mod.rs`).

use std::sync::Arc;
use std::sync::atomic::Ordering;

use meerkat_net::tls::ClientCertificate;
use meerkat_storage::AccountNumber;

use super::{OPERATORS, Session, WITHHELD};
use crate::access::{Credentials, Denial, DeviceLogin};

/// The number of its push registrations that a session remembers.
const PUSH_REGISTRATIONS: usize = 16;

/// The value of `Session::verified` once the session has lost its access. It equals no generation.
const REVOKED: u32 = u32::MAX;

/// The parts of a session's access that a plain password login does not need.
#[derive(Default)]
pub(super) struct AccessDetails {
    account: Option<AccountNumber>,
    password_stamp: Option<u32>,
    recoveries: Option<u32>,
    device: Option<Box<DeviceLogin>>,
    issued: Option<Box<str>>,
    certificate: Option<Arc<ClientCertificate>>,
    /// The push registrations that this session has enabled, oldest first.
    push_registrations: Vec<u64>,
    /// The reason for a kick.
    pub(super) end_reason: Option<String>,
}

impl Session {
    /// Returns the credentials of the latest login.
    pub fn credentials(&self) -> Credentials {
        let state = self.state.lock();
        let details = state.access.as_deref();
        Credentials {
            salt: state.salt,
            account: details.and_then(|details| details.account),
            password_stamp: details.and_then(|details| details.password_stamp),
            recoveries: details.and_then(|details| details.recoveries),
            device: details.and_then(|details| details.device.clone()),
            issued: details.and_then(|details| details.issued.clone()),
            certificate: details.and_then(|details| details.certificate.clone()),
        }
    }

    /// Sets the credentials, at a login or after the session itself has changed the password.
    pub fn set_credentials(&self, credentials: Credentials) {
        let plain = Credentials {
            salt: credentials.salt,
            ..Credentials::default()
        };
        let has_details = credentials != plain;
        let Credentials {
            account,
            salt,
            password_stamp,
            recoveries,
            device,
            issued,
            certificate,
        } = credentials;
        let mut state = self.state.lock();
        state.salt = salt;
        if state.access.is_some() || has_details {
            let details = state.access.get_or_insert_default();
            (details.account, details.recoveries, details.device) = (account, recoveries, device);
            (details.issued, details.certificate) = (issued, certificate);
            details.password_stamp = password_stamp;
        }
    }

    /// Returns the push registrations that this session has enabled. They stay when it changes the
    /// password. Their resource would not identify them, because any client can choose it.
    pub fn push_registrations(&self) -> Vec<u64> {
        let state = self.state.lock();
        let details = state.access.as_deref();
        details.map_or_else(Vec::new, |details| details.push_registrations.clone())
    }

    /// Records that this session has enabled a push registration.
    pub fn add_push_registration(&self, id: u64) {
        let mut state = self.state.lock();
        let ids = &mut state.access.get_or_insert_default().push_registrations;
        ids.retain(|known| *known != id);
        ids.push(id);
        ids.drain(..ids.len().saturating_sub(PUSH_REGISTRATIONS));
    }

    pub(crate) fn mark_as_operators(&self) {
        self.flags.fetch_or(OPERATORS, Ordering::Relaxed);
    }

    /// Returns whether a kick with this reason does not apply. Only the session's own node knows
    /// that an operator has opened it.
    pub(crate) fn outlives(&self, reason: Option<&str>) -> bool {
        self.flags.load(Ordering::Relaxed) & OPERATORS != 0
            && reason == Some(Denial::PasswordChanged.text())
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
