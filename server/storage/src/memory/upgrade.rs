//! A simulated schema upgrade for tests. The memory store itself has no schema.

use tokio::time::Instant;

use super::MemoryStore;
use crate::schema::{DatabaseClient, OLDEST};
use crate::*;

/// The schema version after the simulated upgrade, which has every capability.
const NEWEST: u32 = u32::MAX;

impl MemoryStore {
    /// Simulates a database of the previous release whose migration is prepared but not finished.
    pub fn begin_upgrade(&self) {
        self.state.lock().prepared = Some(Instant::now());
    }
}

impl Upgrade for MemoryStore {
    /// A handle's number of health checks stands for the time at which it was last seen.
    fn servers<'a>(&'a self) -> StoreFut<'a, Vec<DatabaseClient>> {
        self.read(|state| {
            let client = |(id, checks): (&WriterId, &u64)| DatabaseClient {
                id: *id,
                name: format!("host-{}", id.0),
                knows: OLDEST,
                seen: *checks,
            };
            Ok(state.health_checks.iter().map(client).collect())
        })
    }

    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus> {
        self.read(|state| {
            Ok(SchemaStatus {
                version: state.prepared.map_or(NEWEST, |_| OLDEST),
                prepared: NEWEST,
                newest: NEWEST,
            })
        })
    }

    #[expect(clippy::disallowed_methods, reason = "returns the status")]
    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async move {
            self.change(|state| {
                state.prepared = state.prepared.filter(|since| match when {
                    Finish::Now => false,
                    Finish::After(time) => since.elapsed() < time,
                    Finish::Later => true,
                });
                Ok(())
            })
            .await?;
            self.schema().await
        })
    }
}
