//! A simulated schema upgrade for tests. The memory store itself has no schema.

use tokio::time::Instant;

use super::MemoryStore;
use crate::*;

/// The schema versions after and before the simulated upgrade. Features wait for a version.
const NEWEST: u32 = crate::schema::ACCESS_RECORDS_SCHEMA;
const EARLIER: u32 = 9;

impl MemoryStore {
    /// Simulates a database of an earlier release whose migration is prepared but not finished.
    pub fn begin_upgrade(&self) {
        self.state.lock().prepared = Some(Instant::now());
    }
}

impl Upgrade for MemoryStore {
    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus> {
        self.read(|state| {
            let version = if state.prepared.is_some() {
                EARLIER
            } else {
                NEWEST
            };
            Ok(SchemaStatus {
                version,
                prepared: NEWEST,
                newest: NEWEST,
            })
        })
    }

    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async move {
            self.change(|state| {
                state.prepared = state.prepared.filter(|since| match when {
                    Finish::Now => false,
                    Finish::After(time) => since.elapsed() < time,
                });
                Ok(())
            })
            .await?;
            self.schema().await
        })
    }
}
