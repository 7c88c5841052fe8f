//! A user's download of the account's data. It is produced as fast as the browser reads it.

use std::net::IpAddr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream, StreamExt};
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_storage::AccountNumber;
use parking_lot::Mutex;
use tokio::sync::mpsc;

use super::{SelfService, SelfServiceError, require, stopped};
use crate::access::sign_in::BrowserSession;

/// The exports that a node runs at a time. Each account can have one of them.
const MAX_EXPORTS: usize = 4;
const EXPORT_TIMEOUT: Duration = Duration::from_mins(30);
const QUEUED_CHUNKS: usize = 2;

/// The source of an account's data, which the admin commands implement.
pub trait AccountExporter: Send + Sync {
    /// Sends the JSON document of `account exportData` in chunks, with the rights of the user.
    fn export(
        &self,
        browser: BrowserSession,
        address: IpAddr,
        chunks: mpsc::Sender<Bytes>,
    ) -> Fut<'static, Result<(), SelfServiceError>>;
}

/// The accounts that are being exported. An export's task holds the strong reference.
#[derive(Default)]
pub(super) struct RunningExports(Mutex<Vec<Weak<AccountNumber>>>);

impl SelfService {
    /// Starts an export, and returns its chunks. An error ends a document that is incomplete. The
    /// caller has confirmed that the account's user wants this.
    pub fn export(
        &self,
        browser: BrowserSession,
        address: IpAddr,
    ) -> Result<BoxStream<'static, Result<Bytes, SelfServiceError>>, SelfServiceError> {
        require(self.allowed(&browser.jid)?.export)?;
        let exporter = self.exporter.get().ok_or(SelfServiceError::NotAllowed)?;
        if self.router()?.memory_pressure().refuses_logins() {
            return Err(SelfServiceError::TooManyExports);
        }
        let slot = self.exports.reserve(browser.owner)?;
        let (sender, mut receiver) = mpsc::channel(QUEUED_CHUNKS);
        let export = exporter.export(browser, address, sender);
        let task = Task::isolated("account export").spawn(async move {
            let outcome = tokio::time::timeout(EXPORT_TIMEOUT, export).await;
            drop(slot);
            outcome.unwrap_or_else(|elapsed| Err(SelfServiceError::Export(elapsed.to_string())))
        });
        let chunks = stream::poll_fn(move |context| receiver.poll_recv(context));
        let failure = stream::once(task).filter_map(|outcome| async {
            outcome.unwrap_or_else(|_| Err(stopped())).err().map(Err)
        });
        Ok(chunks.map(Ok).chain(failure).boxed())
    }
}

impl RunningExports {
    fn reserve(&self, account: AccountNumber) -> Result<Arc<AccountNumber>, SelfServiceError> {
        let mut running = self.0.lock();
        running.retain(|slot| slot.strong_count() > 0);
        let is_own = |slot: &Weak<AccountNumber>| slot.upgrade().is_some_and(|it| *it == account);
        if running.len() >= MAX_EXPORTS || running.iter().any(is_own) {
            return Err(SelfServiceError::TooManyExports);
        }
        let slot = Arc::new(account);
        running.push(Arc::downgrade(&slot));
        Ok(slot)
    }
}
