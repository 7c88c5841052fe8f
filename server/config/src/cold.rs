//! `[modules.mam.cold]`.

use std::path::PathBuf;

use crate::{Limit, words};

settings! {
    /// The cold archive: old archived messages are moved from the database to compressed files, and
    /// can still be queried. All nodes that share a PostgreSQL database must use the same settings.
    pub struct ColdArchive {
        /// The storage for cold archive files: "disk" (see `path`) or "s3" (the bucket of
        /// `storage.s3`). Nodes that share a database require "s3". If unset, no messages are
        /// moved, but existing files can still be queried.
        restart store: Option<ColdStore> = None, like "\"s3\"";
        /// The age at which messages are moved. With "none", only `meerkatctl mam cold move` moves
        /// them. PostgreSQL moves whole partitions.
        now after_days: Limit = Limit::None, in 1..=36_500;
        /// The directory for `store = "disk"`. Default: `cold` in the data directory.
        restart path: Option<PathBuf> = None, like "\"/srv/meerkat/cold\"";
        /// The prefix of S3 object keys, used instead of `storage.s3.prefix`.
        restart prefix: String = "cold/".to_owned();
    }
}

words! {
    /// The storage for cold archive files.
    pub enum ColdStore {
        Disk = "disk",
        S3 = "s3",
    }
}
