//! Failed logins, counted by the password that they have failed against.
//!
//! Guesses at an old password must not lock out a new one. A limit therefore refuses a login only
//! if these counters confirm it. They follow from the stored credentials, so a change applies on
//! every node without a notification, and only a user who can set the password can restart them.
//! The counters by name come first, so that an ordinary login needs no further read.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_services::access::Access;
use meerkat_storage::cache::Attempt;
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::logins::Logins;
use super::shared::SharedLoginCounters;
use super::{Settings, Source};

/// The maximum time by which a slow store delays the response to a failed login. The failure is
/// then counted afterwards.
const COUNTING_WAIT: Duration = Duration::from_millis(250);

pub struct CurrentPasswords {
    access: Arc<Access>,
    logins: Mutex<Logins>,
    shared: Option<SharedLoginCounters>,
}

impl CurrentPasswords {
    pub(super) fn new(
        access: Arc<Access>,
        settings: &Settings,
        shared: Option<SharedLoginCounters>,
    ) -> CurrentPasswords {
        CurrentPasswords {
            access,
            logins: Mutex::new(settings.logins()),
            shared,
        }
    }

    pub(super) fn reset(&self, settings: &Settings) {
        *self.logins.lock() = settings.logins();
    }

    /// Returns whether the limits would allow a login without the failures of earlier passwords.
    pub(super) async fn allows(
        &self,
        settings: &Settings,
        source: Source,
        account: &BareJid,
    ) -> bool {
        let Some(key) = self.key_of(account).await else {
            return false;
        };
        let local = self.logins.lock().check(source, &key, Instant::now());
        local.is_ok() && self.share(settings, source, &key, Attempt::Check).await
    }

    /// Counts a failure in its own task, so that a client cannot avoid that by disconnecting.
    pub(super) async fn record_failure(
        self: Arc<Self>,
        settings: Settings,
        source: Source,
        account: Option<BareJid>,
    ) {
        let counting = Task::isolated("failed login").spawn(async move {
            // A failure without a password still counts against its address.
            let key = match account {
                Some(account) => (self.key_of(&account).await).unwrap_or(account.to_string()),
                None => String::new(),
            };
            self.logins.lock().failed(source, &key, Instant::now());
            self.share(&settings, source, &key, Attempt::Failed).await;
        });
        let _ = tokio::time::timeout(COUNTING_WAIT, counting).await;
    }

    async fn key_of(&self, account: &BareJid) -> Option<String> {
        let version = self.access.password_version(account).await.ok()??;
        Some(format!("{account}/{version}"))
    }

    async fn share(
        &self,
        settings: &Settings,
        source: Source,
        key: &str,
        attempt: Attempt,
    ) -> bool {
        match &self.shared {
            Some(shared) => shared.attempt(settings, source, key, attempt).await.is_ok(),
            None => true,
        }
    }
}
