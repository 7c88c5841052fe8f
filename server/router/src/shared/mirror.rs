//! A node's copy of shared data. `refresh.rs` decides when it is read.

use std::sync::Arc;
use std::time::Duration;

use arc_swap::{ArcSwap, Guard};
use cluster::NodeId;
use meerkat_storage::StoreError;
use serde::Serialize;
use serde_json::Value;

use super::refresh::Refresher;
use crate::Router;

/// The part of a feature that builds its copy. Its calls never overlap.
pub trait MirrorSource<T>: Send + Sync + 'static {
    /// Whether a node fails to start without the copy. If not, its job keeps trying.
    const IS_REQUIRED: bool = true;
    /// Whether the copy limits who may send to whom. A node that may have missed a change then reads
    /// it before it stores a stanza.
    const HAS_RIGHTS: bool = false;

    /// Reads a new copy from the store. `change` is the argument of [`Mirror::announce_change`],
    /// with which the source may update the present copy instead, or else null.
    fn read_copy(
        self: Arc<Self>,
        router: &Arc<Router>,
        change: &Value,
    ) -> impl Future<Output = Result<T, StoreError>> + Send;

    /// Acts on the new copy, which has replaced `old`.
    fn after_read(&self, _old: &T) {}
}

/// A copy that is read at startup, after an announcement, after a database failover, after this
/// node's return to its cluster, and once a minute.
pub struct Mirror<T> {
    copy: Arc<ArcSwap<T>>,
    refresher: Arc<Refresher>,
}

impl<T: Default + Send + Sync + 'static> Mirror<T> {
    /// Creates an empty copy. Announcements use the node command `command`, and wait for other
    /// nodes for at most `timeout`.
    pub fn new(command: &'static str, timeout: Duration) -> Mirror<T> {
        Mirror {
            copy: Arc::default(),
            refresher: Arc::new(Refresher::new(command, timeout)),
        }
    }

    /// Keeps the copy current while `source` exists. Call it once, while the node is being built.
    pub fn start<S: MirrorSource<T>>(&self, router: &Arc<Router>, source: &Arc<S>) {
        let (copy, source) = (self.copy.clone(), Arc::downgrade(source));
        self.refresher.start(
            router,
            S::IS_REQUIRED,
            S::HAS_RIGHTS,
            Box::new(move |router, change| {
                let (copy, source) = (copy.clone(), source.upgrade());
                Box::pin(async move {
                    let source = source.ok_or_else(StoreError::server_stopped)?;
                    let new = source.clone().read_copy(&router, &change).await?;
                    source.after_read(&copy.swap(Arc::new(new)));
                    Ok(())
                })
            }),
        );
    }

    /// Returns the copy, without accessing the store.
    #[inline]
    pub fn get(&self) -> Guard<Arc<T>> {
        self.copy.load()
    }

    /// Returns a copy that includes every change that was stored before this call.
    pub async fn load(&self) -> Result<Arc<T>, StoreError> {
        self.refresher.load().await?;
        Ok(self.copy.load_full())
    }

    /// Like [`Mirror::load`], but accepts a copy that was read within `max_age`.
    pub async fn recent(&self, max_age: Duration) -> Result<Arc<T>, StoreError> {
        if self.refresher.age().is_some_and(|age| age <= max_age) {
            return Ok(self.copy.load_full());
        }
        self.load().await
    }

    /// Has all nodes read their copies after a stored change. Returns the nodes that did not
    /// confirm. These catch up by themselves, so most callers ignore them.
    pub async fn announce(&self) -> Vec<NodeId> {
        self.announce_change(&()).await
    }

    /// Like [`Mirror::announce`], with a description of the change for [`MirrorSource::read_copy`].
    pub async fn announce_change(&self, change: &impl Serialize) -> Vec<NodeId> {
        let command = crate::peers::encode_command(self.refresher.command, change);
        self.refresher.announce(command).await
    }
}
