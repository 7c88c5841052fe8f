//! Refuses features that an earlier release would ignore, until the upgrade is finished.

use meerkat_storage::schema::ACCESS_RECORDS_SCHEMA;

use crate::{Admin, Code, Refusal};

impl Admin {
    /// Fails while an earlier release, which would ignore the stored state, may use the database.
    pub(crate) async fn check_schema_upgraded(&self, feature: &str) -> Result<(), Refusal> {
        if self.node.router.store().schema().await?.version < ACCESS_RECORDS_SCHEMA {
            return Err(unfinished_upgrade(feature));
        }
        Ok(())
    }

    /// Fails while the cluster may have a node that does not support `version`.
    pub(crate) fn check_cluster_version(&self, version: u8, feature: &str) -> Result<(), Refusal> {
        if self.node.router.cluster().version() < version {
            return Err(unfinished_upgrade(feature));
        }
        Ok(())
    }
}

fn unfinished_upgrade(feature: &str) -> Refusal {
    let why = format!("{feature} is unavailable until the upgrade is finished; see `db status`");
    Refusal::new(Code::Unavailable, why)
}
