//! Copies of the database file between nodes. A copy contains its own position in the log.
//!
//! The source writes it once with `VACUUM INTO`, and then serves it in blocks. The receiver installs
//! it only if it is complete and intact.

mod progress;
mod receiver;
mod source;

use std::path::{Path, PathBuf};

use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};

use crate::sqlite::{Options, suffixed};
pub use source::CopySource;

const BLOCK_BYTES: usize = 1 << 20;

/// The variants' order is the wire format.
#[derive(Debug, Serialize, Deserialize)]
enum CopyRequest {
    /// Asks for a copy at or after a position. The response is an `Option<CopyOffer>`, which is
    /// `None` until the copy is written.
    Prepare { position: u64 },
    /// The response is the block's bytes.
    Read { sum: [u8; 32], offset: u64 },
    /// Asks whether the node's own file has reached a position. The response is a `bool`.
    HasApplied { position: u64 },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct CopyOffer {
    bytes: u64,
    /// The file's SHA-256 digest, which also identifies the copy.
    sum: [u8; 32],
}

fn outgoing_path(options: &Options) -> PathBuf {
    suffixed(&options.path, ".outgoing")
}

fn incoming_path(options: &Options) -> PathBuf {
    suffixed(&options.path, ".incoming")
}

/// Deletes the copies that an earlier process left behind.
pub async fn remove_leftovers(options: &Options) {
    for path in [outgoing_path(options), incoming_path(options)] {
        // Usually neither exists. Any other error recurs when the path is next used.
        let _ = tokio::fs::remove_file(path).await;
    }
}

fn file_error(path: &Path, error: &std::io::Error) -> StoreError {
    StoreError::Unavailable(format!("{}: {error}", path.display()))
}

fn codec_error(error: impl std::fmt::Display) -> StoreError {
    StoreError::Unavailable(format!("invalid message about a database copy: {error}"))
}

#[cfg(test)]
mod format_tests {
    use super::*;

    fn encode(message: &impl Serialize) -> String {
        hex::encode(postcard::to_vec(message).expect("encodes"))
    }

    /// These bytes must never change: nodes of other releases send them.
    #[test]
    fn messages_keep_their_encoding() {
        let (sum, digits) = ([0x5a; 32], "5a".repeat(32));
        assert_eq!(encode(&CopyRequest::Prepare { position: 300 }), "00ac02");
        assert_eq!(encode(&CopyRequest::HasApplied { position: 300 }), "02ac02");
        let read = CopyRequest::Read { sum, offset: 300 };
        assert_eq!(encode(&read), format!("01{digits}ac02"));
        let offer = CopyOffer { bytes: 300, sum };
        assert_eq!(encode(&Some(offer)), format!("01ac02{digits}"));
        assert_eq!(encode(&None::<CopyOffer>), "00");
    }
}
