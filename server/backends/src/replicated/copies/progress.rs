//! Asks another node whether its copy of the database is usable and current (delivery: handover).

use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use meerkat_storage::StoreError;
use meerkat_storage::replica::{PeerService, Replica};

use super::{CopyRequest, codec_error};
use crate::replicated::ReplicatedStore;

const TIMEOUT: Duration = Duration::from_secs(5);

impl ReplicatedStore {
    pub(in crate::replicated) async fn ask_has_applied(
        &self,
        node: NodeId,
        position: u64,
    ) -> Result<bool, StoreError> {
        let calls = &self.cluster.get().ok_or_else(StoreError::closed)?.calls;
        let request = postcard::to_vec(&CopyRequest::HasApplied { position });
        let request = request.map_err(codec_error)?.into();
        let response = calls.call(node, PeerService::DatabaseCopy, request, TIMEOUT);
        postcard::from_bytes(&response.await?).map_err(codec_error)
    }

    pub(super) fn answer_has_applied(&self, position: u64) -> Result<Bytes, StoreError> {
        let status = Replica::status(self);
        if let Some(reason) = status.divergence.or(status.error) {
            return Err(StoreError::Unavailable(reason));
        }
        let has_applied = !status.is_copying && status.position >= position;
        let response = postcard::to_vec(&has_applied);
        Ok(response.map_err(codec_error)?.into())
    }
}
