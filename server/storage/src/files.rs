//! Metadata of uploaded files (XEP-0363): owner, type and expiry. The contents are stored as blobs.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::blobs::{BlobKind, BlobLocation, BlobName, Usage};
use crate::wrapper::store_trait;
use crate::{AccountNumber, StoreFut};

/// The record of an upload. It is created when the slot is granted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadedFile {
    /// The file part of the blob's name.
    pub name: String,
    /// The uploading account. `None` after the account is deleted, which makes the file due for
    /// deletion.
    pub owner: Option<AccountNumber>,
    /// The file name chosen by the owner.
    pub title: String,
    /// The media type, if the slot request or the upload declared one.
    pub media_type: Option<String>,
    /// The size in bytes, as declared in the slot request.
    pub size: u64,
    /// When the slot was granted.
    pub created: Millis,
    /// The upload deadline. A file that is not stored by then is deleted.
    pub awaited_until: Millis,
    /// The expiry time, or `None` if the file never expires.
    pub expires: Option<Millis>,
    /// True once the upload is complete.
    pub stored: bool,
    /// The [`BlobLocation`] of the contents, once stored. `None` for a file stored by an older
    /// release, which is on disk under `name`.
    pub blob: Option<String>,
}

/// The upload quota of an account for a time window.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileQuota {
    /// The start of the window. Slots granted since then count towards the quota.
    pub since: Millis,
    /// The maximum number of slots.
    pub files: u64,
    /// The maximum total size of the slots in bytes.
    pub bytes: u64,
}

store_trait! {
    /// Read access to the records of uploaded files.
    #[wrapper(WrapFiles)]
    pub trait Files {
        /// Returns the file with this name, or `None` if it does not exist.
        #[forward(Tables)]
        fn file<'a>(&'a self, name: &'a str) -> StoreFut<'a, Option<UploadedFile>>;
        /// Returns files ordered by name, starting after `after`. If `owner` is `None`, returns the
        /// files of all accounts.
        #[forward(Tables)]
        fn files<'a>(
            &'a self,
            owner: Option<AccountNumber>,
            after: &'a str,
            limit: usize,
        ) -> StoreFut<'a, Vec<UploadedFile>>;
        /// Returns the time and size of each slot granted to the account since `since`, oldest first.
        #[forward(Tables)]
        fn files_granted<'a>(
            &'a self,
            owner: AccountNumber,
            since: Millis,
            limit: usize,
        ) -> StoreFut<'a, Vec<(Millis, u64)>>;
        /// Returns the names of the files that are due for deletion: expired, not uploaded in time, or
        /// without an owner.
        #[forward(Tables)]
        fn files_due<'a>(&'a self, now: Millis, limit: usize) -> StoreFut<'a, Vec<String>>;
        /// Returns the totals of the stored files of one account, or of all accounts if `owner` is
        /// `None`.
        #[forward(Tables)]
        fn file_usage<'a>(&'a self, owner: Option<AccountNumber>) -> StoreFut<'a, Usage>;
    }
}

impl UploadedFile {
    /// Returns the location of the contents, or `None` if the recorded location is invalid.
    pub fn location(&self) -> Option<BlobLocation> {
        match &self.blob {
            Some(text) => BlobLocation::parse(text),
            None => BlobName::parse(&self.name).map(|name| BlobLocation {
                kind: BlobKind::Disk,
                name,
            }),
        }
    }

    /// Returns true if the file is due for deletion.
    pub fn is_due(&self, now: Millis) -> bool {
        self.owner.is_none()
            || self.expires.is_some_and(|expires| expires <= now)
            || (!self.stored && self.awaited_until <= now)
    }
}
