//! Refuses features that an earlier release would ignore, until the upgrade is finished.

use meerkat_storage::{Capability, CapabilityError};

use crate::{Admin, Code, Refusal};

impl Admin {
    /// Fails until the upgrade permits `capability`.
    pub(crate) async fn require(&self, capability: Capability) -> Result<(), Refusal> {
        Ok(self.node.router.capabilities().require(capability).await?)
    }
}

impl From<CapabilityError> for Refusal {
    fn from(error: CapabilityError) -> Refusal {
        match error {
            CapabilityError::Upgrading(_) => {
                let why = format!("{error}; see `db status` and `cluster status`");
                Refusal::new(Code::Unavailable, why)
            }
            CapabilityError::Store(error) => error.into(),
        }
    }
}
