//! What a client asks for when it asks for a slot, and why it gets none.

use meerkat_base::time::Millis;
use meerkat_config::{Limit, Upload};
use meerkat_storage::StoreError;

use super::file_names::{is_media_type, is_title};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SlotRequest {
    /// The file's name.
    pub title: String,
    pub size: u64,
    pub media_type: Option<String>,
    /// It must not be served any more then.
    pub until: Option<Millis>,
}

/// The limits under which a slot is granted.
#[derive(Debug, Clone, Copy)]
pub struct Terms {
    pub max_file_bytes: u64,
    pub files_per_day: u64,
    pub bytes_per_day: u64,
    pub expire_after_days: Limit,
}

/// Why there is no slot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SlotError {
    /// The file is larger than any may be.
    TooLarge {
        most: u64,
    },
    /// The name is none that a URL and a disk can keep.
    BadTitle,
    /// The type is no media type.
    BadMediaType,
    /// The account has had as many files (or else bytes) as it may for now; when there will be room, if ever.
    Quota {
        by_count: bool,
        retry: Option<Millis>,
    },
    Store(StoreError),
}

impl Terms {
    /// The terms of an account's ordinary files.
    pub fn of(settings: &Upload) -> Terms {
        let Upload {
            max_file_bytes,
            files_per_day,
            bytes_per_day,
            expire_after_days,
            ..
        } = *settings;
        Terms {
            max_file_bytes,
            files_per_day,
            bytes_per_day,
            expire_after_days,
        }
    }
}

impl SlotRequest {
    pub fn check(&self, most: u64) -> Result<(), SlotError> {
        if self.size > most {
            return Err(SlotError::TooLarge { most });
        }
        if !is_title(&self.title) {
            return Err(SlotError::BadTitle);
        }
        match &self.media_type {
            Some(text) if !is_media_type(text) => Err(SlotError::BadMediaType),
            _ => Ok(()),
        }
    }
}
