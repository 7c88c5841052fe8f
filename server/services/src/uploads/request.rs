//! Slot requests, their limits and their errors.

use meerkat_base::time::Millis;
use meerkat_config::{Limit, Upload};
use meerkat_storage::StoreError;

use super::file_names::{is_file_name, is_media_type};

/// A client's request for an upload slot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SlotRequest {
    /// The file's name.
    pub file_name: String,
    /// The size in bytes.
    pub size: u64,
    /// The media type, if the client declared one.
    pub media_type: Option<String>,
    /// The time from which an ephemeral file must not be served.
    pub until: Option<Millis>,
}

/// The limits under which a slot is granted.
#[derive(Debug, Clone, Copy)]
pub struct SlotLimits {
    /// The maximum size of one file in bytes.
    pub max_file_bytes: u64,
    /// The maximum number of slots per account within 24 hours.
    pub files_per_day: u64,
    /// The maximum total size of an account's slots within 24 hours.
    pub bytes_per_day: u64,
    /// The number of days after which the file is deleted.
    pub expire_after_days: Limit,
    /// The number of seconds within which the upload must start.
    pub slot_seconds: u32,
}

/// The reason why a slot was not granted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SlotError {
    /// The file exceeds the size limit.
    TooLarge {
        /// The maximum size in bytes.
        max_bytes: u64,
    },
    /// The file name is not safe for use in a URL or a file system.
    BadFileName,
    /// The media type is malformed.
    BadMediaType,
    /// The account has reached its daily quota.
    Quota {
        /// True if the limit on files was reached, false if the limit on bytes was.
        by_count: bool,
        /// The time at which the request can succeed, or `None` if it never can.
        retry: Option<Millis>,
    },
    /// The file would exceed the total size of all uploads.
    Total,
    /// The store or the blob backend failed.
    Store(StoreError),
}

impl SlotLimits {
    /// Returns the limits for an account's ordinary files.
    pub fn of(settings: &Upload) -> SlotLimits {
        let Upload {
            max_file_bytes,
            files_per_day,
            bytes_per_day,
            expire_after_days,
            slot_seconds,
            ..
        } = *settings;
        SlotLimits {
            max_file_bytes,
            files_per_day,
            bytes_per_day,
            expire_after_days,
            slot_seconds,
        }
    }
}

impl SlotRequest {
    /// Validates the name and media type, and checks that the size is at most `max` bytes.
    pub fn check(&self, max: u64) -> Result<(), SlotError> {
        if self.size > max {
            return Err(SlotError::TooLarge { max_bytes: max });
        }
        if !is_file_name(&self.file_name) {
            return Err(SlotError::BadFileName);
        }
        match &self.media_type {
            Some(text) if !is_media_type(text) => Err(SlotError::BadMediaType),
            _ => Ok(()),
        }
    }
}
