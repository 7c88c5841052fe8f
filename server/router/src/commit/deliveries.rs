//! Delivery of committed batches on other tasks, so that a node can use all of its cores.
//!
//! The groups of one batch are delivered concurrently, while the commit task saves the next batch.
//! A batch starts only when the previous one has finished (delivery: commit-order).

use std::sync::Arc;

use meerkat_base::task::Task;
use tokio::runtime::Handle;
use tokio::task::JoinSet;

use super::{PendingStanza, groups};
use crate::Router;

/// The number of stanzas that justify a task, and with it the wake-up of another thread.
const STANZAS_PER_TASK: usize = 16;

/// The tasks that deliver the latest batch.
pub(super) struct Deliveries {
    tasks: JoinSet<()>,
    workers: usize,
}

impl Deliveries {
    pub fn new() -> Deliveries {
        Deliveries {
            tasks: JoinSet::new(),
            workers: Handle::current().metrics().num_workers(),
        }
    }

    /// Starts to deliver the batch, and leaves it empty. A small batch is delivered at once.
    pub async fn start(&mut self, batch: &mut Vec<PendingStanza>, router: &Arc<Router>) {
        self.finish().await;
        if batch.len() < STANZAS_PER_TASK {
            return router.decide_batch(batch);
        }
        let count = self.workers.min(batch.len() / STANZAS_PER_TASK);
        let stanzas = std::mem::replace(batch, Vec::with_capacity(batch.len()));
        for mut group in groups::split(stanzas, count, PendingStanza::order_keys) {
            let router = router.clone();
            Task::essential("delivery").spawn_in(&mut self.tasks, async move {
                router.decide_batch(&mut group)
            });
        }
    }

    /// Waits until the latest batch is delivered.
    pub async fn finish(&mut self) {
        while let Some(result) = self.tasks.join_next().await {
            // No later batch may overtake the one that failed.
            if let Err(error) = result
                && let Ok(panic) = error.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
        }
    }
}
