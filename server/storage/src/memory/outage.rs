//! Simulates one node losing its connection to a shared database in the middle of a commit, as can
//! happen with PostgreSQL (delivery: unanswered-commit).

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::state::State;
use super::{Faults, MemoryStore};
use crate::in_doubt::Outcome;
use crate::{InDoubtCommit, MessageId, StoreError};

/// The time spent trying to determine a commit's outcome before it is reported as in doubt.
const IN_DOUBT_TIMEOUT: Duration = Duration::from_secs(5);

/// The fate of the commit that is in progress when the connection breaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Interruption {
    /// The request never reaches the database.
    RequestLost,
    /// It is committed after this time, and the reply is lost.
    ReplyLost(Duration),
}

/// The interruption, and a channel that closes when the store is healed.
pub(super) type Outage = (Interruption, watch::Receiver<()>);

impl MemoryStore {
    /// Returns a handle on the same data for another node, with independent fault injection.
    pub fn connect(&self) -> MemoryStore {
        let mut state = self.state.lock();
        state.last_writer.0 += 1;
        MemoryStore {
            state: self.state.clone(),
            writer_id: state.last_writer,
            ..MemoryStore::default()
        }
    }

    /// Interrupts the next save. From then on all reads and writes fail, until
    /// [`MemoryStore::heal`].
    pub fn interrupt_next_save(&self, interruption: Interruption) {
        let (healed, until_healed) = watch::channel(());
        let mut faults = self.faults.lock();
        (faults.outage, faults.healed) =
            (Some((interruption, until_healed)), Some(Arc::new(healed)));
    }

    pub(super) async fn commit(
        &self,
        save: impl FnOnce(&mut State) -> Result<Vec<MessageId>, StoreError>,
    ) -> Result<Vec<MessageId>, StoreError> {
        let outage = self.faults.lock().outage.take();
        let Some((interruption, mut healed)) = outage else {
            return self.change(save).await;
        };
        let error = StoreError::Unavailable("the connection is broken".to_owned());
        {
            let faults: &mut Faults = &mut self.faults.lock();
            (faults.reads, faults.writes) = (Some(error.clone()), Some(error.clone()));
        }
        let mut ids = None;
        if let Interruption::ReplyLost(delay) = interruption {
            sleep(delay).await;
            ids = save(&mut self.state.lock()).ok();
        }
        if timeout(IN_DOUBT_TIMEOUT, healed.changed()).await.is_ok() {
            return ids.ok_or(error);
        }
        let (doubt, resolver) = InDoubtCommit::new(error.reason(), None);
        Task::isolated("commit lookup").spawn(async move {
            let _ = healed.changed().await;
            resolver.resolve(ids.map_or(Outcome::Aborted, Outcome::Committed));
        });
        Err(StoreError::InDoubt(doubt))
    }
}
