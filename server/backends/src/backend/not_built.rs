//! The backend for a main store whose Cargo feature is disabled. Configuration validation normally
//! reports the key and the missing feature before this is reached.

use std::sync::Arc;

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::MainStore;
use meerkat_storage::{Store, StoreError, StoreFut, StoreObserver};

use super::{Backend, unsupported};
use crate::maintenance::backup::{Backup, BackupError};

const NOT_BUILT: &str = "this binary was built without the store selected by storage.main";

pub(super) struct NotBuilt(pub(super) MainStore);

impl Backend for NotBuilt {
    fn is_shared(&self) -> bool {
        false
    }

    fn is_local_file(&self) -> bool {
        false
    }

    fn description(&self) -> &'static str {
        "the store of storage.main"
    }

    fn open(&self, _: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>> {
        unsupported(NOT_BUILT)
    }

    fn diagnose(&self) -> Fut<'_, Vec<Finding>> {
        let main = self.0;
        Box::pin(std::future::ready(vec![Finding::failed(
            "store",
            format!("this binary was built without the store {main}"),
            format!("build with `--features {main}`, or choose another storage.main"),
        )]))
    }

    fn backup(&self) -> Result<&dyn Backup, BackupError> {
        Err(StoreError::Unavailable(NOT_BUILT.to_owned()).into())
    }
}
