//! The database has started a new generation, and may have lost commits
//! (delivery: unique-identifiers).

use std::sync::Arc;

use futures_util::future::try_join_all;
use meerkat_storage::StoreError;

use crate::Router;
use crate::session::{End, Session};

/// Sessions whose accounts are loaded concurrently.
const BATCH_SIZE: usize = 64;

impl Router {
    /// Reloads everything that the router caches from the database. The caller must retry after an
    /// error.
    pub async fn reload_after_rollback(self: &Arc<Self>) -> Result<(), StoreError> {
        self.accounts.invalidate_all();
        for sessions in self.sessions.all().chunks(BATCH_SIZE) {
            try_join_all(sessions.iter().map(|session| self.reload_session(session))).await?;
            self.peers().send_missed_pushes(sessions);
        }
        self.federation().reload_after_rollback().await
    }

    async fn reload_session(self: &Arc<Self>, session: &Session) -> Result<(), StoreError> {
        match self.accounts.find(&session.jid.bare()).get().await? {
            Some(_) => self.refresh_session(session).await,
            None if session.end(End::Removed) => {
                tracing::warn!(jid = %session.jid, "closing a session: the database has lost its account");
            }
            None => {}
        }
        Ok(())
    }
}
