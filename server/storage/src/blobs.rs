//! Blob storage for uploads: byte sequences under server-generated names, on disk or in an object
//! store.
//!
//! Rows in the store ([`Files`](crate::Files)) record a blob's owner, its expiry, and which of
//! several upload attempts succeeded.

use std::ops::Range;
use std::pin::Pin;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::{Stream, StreamExt, stream};
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::string_enum;

use crate::{StoreError, StoreFut};

/// The content of the blob that [`probe`] writes and reads back.
const PROBE_CONTENT: &[u8] = b"meerkat was here\n";

/// A stream of bytes. An error ends the stream and means that the content is incomplete.
pub type Content = Pin<Box<dyn Stream<Item = Result<Bytes, std::io::Error>> + Send>>;

/// The name of a blob: random hexadecimal digits that identify the file, optionally followed by a
/// dot and digits that identify the upload attempt.
///
/// No other text is a valid name, which rules out path traversal.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct BlobName(String);

impl BlobName {
    /// The number of random bytes in the file part of a name.
    pub const BYTES: usize = 20;
    const FILE_DIGITS: usize = 2 * BlobName::BYTES;
    const ATTEMPT_DIGITS: usize = 16;

    /// Creates the name of a file from random bytes.
    pub fn new(chance: [u8; BlobName::BYTES]) -> BlobName {
        BlobName(hex::encode(chance))
    }

    /// Returns a unique name for one upload attempt, so that concurrent uploads to one slot do not
    /// overwrite each other, even on different nodes.
    pub fn attempt(&self, chance: u64) -> BlobName {
        BlobName(format!(
            "{}.{chance:0width$x}",
            self.file(),
            width = BlobName::ATTEMPT_DIGITS
        ))
    }

    /// Parses a name, with or without the attempt suffix. Returns `None` if it is invalid.
    pub fn parse(text: &str) -> Option<BlobName> {
        let is_digit = |byte: u8| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte);
        let are = |part: &str, digits: usize| part.len() == digits && part.bytes().all(is_digit);
        let (file, attempt) = match text.split_once('.') {
            Some((file, attempt)) => (file, Some(attempt)),
            None => (text, None),
        };
        let is_name = are(file, BlobName::FILE_DIGITS)
            && attempt.is_none_or(|attempt| are(attempt, BlobName::ATTEMPT_DIGITS));
        is_name.then(|| BlobName(text.to_owned()))
    }

    /// Returns the whole name, including any attempt suffix.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the name without the attempt suffix.
    pub fn file(&self) -> &str {
        self.0.get(..BlobName::FILE_DIGITS).unwrap_or(&self.0)
    }
}

impl std::fmt::Display for BlobName {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

string_enum! {
    /// The type of a blob storage backend.
    pub enum BlobKind {
        /// A directory in the file system.
        Disk = "disk",
        /// An S3-compatible object store.
        S3 = "s3",
    }
}

/// The location of a blob, stored in a file's row as `KIND:NAME`, for example `s3:NAME`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BlobLocation {
    /// The backend that holds the blob.
    pub kind: BlobKind,
    /// The name of the blob in that backend.
    pub name: BlobName,
}

impl BlobLocation {
    /// Parses `KIND:NAME`. Returns `None` if either part is invalid.
    pub fn parse(text: &str) -> Option<BlobLocation> {
        let (kind, name) = text.split_once(':')?;
        Some(BlobLocation {
            kind: kind.parse().ok()?,
            name: BlobName::parse(name)?,
        })
    }
}

impl std::fmt::Display for BlobLocation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.kind, self.name)
    }
}

/// The reason why a blob was not stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PutError {
    /// The content stream failed, or its length differs from the declared size.
    Incomplete(String),
    /// The backend failed to store the blob.
    Store(StoreError),
}

/// The number and total size of stored files.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Usage {
    /// The number of files.
    pub count: u64,
    /// The total size in bytes.
    pub bytes: u64,
}

/// The HTTP headers with which a backend serves a blob directly to clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BlobHeaders {
    /// `Content-Type`, or `None` if the uploader declared no type.
    pub media_type: Option<String>,
    /// `Content-Disposition`.
    pub disposition: String,
}

/// A blob storage backend.
pub trait BlobStore: Send + Sync {
    /// Returns the type of this backend.
    fn kind(&self) -> BlobKind;
    /// Returns the location of this backend, for display to the operator.
    fn location(&self) -> String;
    /// Checks whether the backend is available, without delaying the caller for long. The error
    /// gives the reason if it is not.
    fn health<'a>(&'a self) -> StoreFut<'a, ()>;
    /// Stores exactly `size` bytes, atomically. The blob is durable when this returns, and readers
    /// never see a partial blob.
    fn put<'a>(
        &'a self,
        name: &'a BlobName,
        size: u64,
        shown: &'a BlobHeaders,
        content: Content,
    ) -> Fut<'a, Result<(), PutError>>;
    /// Reads a byte range, which must lie within the blob. Returns `None` if the blob does not
    /// exist.
    fn read<'a>(&'a self, name: &'a BlobName, range: Range<u64>) -> StoreFut<'a, Option<Content>>;
    /// Deletes one blob. A missing blob is not an error.
    fn remove<'a>(&'a self, name: &'a BlobName) -> StoreFut<'a, ()>;
    /// Deletes the blobs of all upload attempts for a file.
    fn clear<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()>;
    /// Deletes partial uploads that a terminated process left at least `older_than` ago, and
    /// returns their number.
    fn remove_partial<'a>(&'a self, older_than: Duration) -> StoreFut<'a, u64>;
    /// Returns settings of the backend that work but that the operator should change.
    fn diagnose<'a>(&'a self) -> Fut<'a, Vec<Finding>> {
        Box::pin(std::future::ready(Vec::new()))
    }
    /// Returns the interface for direct uploads and downloads, if the backend supports them.
    fn direct_uploads(&self) -> Option<&dyn DirectUploads> {
        None
    }
}

/// The latencies measured by [`probe`].
#[derive(Debug, Clone, Copy)]
pub struct ProbeTimings {
    /// The time taken to write the blob.
    pub put: Duration,
    /// The time taken to read it back.
    pub get: Duration,
}

/// Writes a small blob, reads it back, compares, and removes it.
pub async fn probe(blobs: &dyn BlobStore) -> Result<ProbeTimings, StoreError> {
    let name = BlobName::new(rand::random()).attempt(rand::random());
    let shown = BlobHeaders {
        media_type: None,
        disposition: "attachment".to_owned(),
    };
    let begun = Instant::now();
    let content = Box::pin(stream::iter([Ok(Bytes::from_static(PROBE_CONTENT))]));
    blobs
        .put(&name, PROBE_CONTENT.len() as u64, &shown, content)
        .await
        .map_err(|error| match error {
            PutError::Store(error) => error,
            PutError::Incomplete(why) => StoreError::Unavailable(why),
        })?;
    let put = begun.elapsed();
    let begun = Instant::now();
    let read = read_whole(blobs, &name).await;
    let get = begun.elapsed();
    // Remove the blob even if the read failed.
    blobs.remove(&name).await?;
    if read?.as_slice() == PROBE_CONTENT {
        Ok(ProbeTimings { put, get })
    } else {
        Err(StoreError::Corrupt(format!(
            "{}: the data read back differs from the data written",
            blobs.location()
        )))
    }
}

async fn read_whole(blobs: &dyn BlobStore, name: &BlobName) -> Result<Vec<u8>, StoreError> {
    let lost =
        |why: String| StoreError::Unavailable(format!("failed to read back the test blob: {why}"));
    let content = blobs.read(name, 0..PROBE_CONTENT.len() as u64).await?;
    let mut content = content.ok_or_else(|| lost("not found".to_owned()))?;
    let mut bytes = Vec::new();
    while let Some(part) = content.next().await {
        bytes.extend_from_slice(&part.map_err(|error| lost(error.to_string()))?);
    }
    Ok(bytes)
}

/// Uploads and downloads that bypass this server, using presigned URLs.
///
/// A direct upload is first an [`PendingUpload`] under its file's name. The client can overwrite it
/// while the URL is valid, so it is never served. [`DirectUploads::finalize`] turns it into an
/// ordinary blob.
pub trait DirectUploads: Send + Sync {
    /// Returns a URL that accepts an upload of exactly this size and type for the duration `valid`.
    /// Returns `None` if uploads go through this server.
    fn put_url<'a>(
        &'a self,
        file: &'a BlobName,
        size: u64,
        media_type: Option<&'a str>,
        valid: Duration,
    ) -> StoreFut<'a, Option<String>>;
    /// Returns a URL that serves the blob for the duration `valid`. Returns `None` if downloads go
    /// through this server.
    fn read_url<'a>(
        &'a self,
        name: &'a BlobName,
        shown: &'a BlobHeaders,
        valid: Duration,
    ) -> StoreFut<'a, Option<String>>;
    /// Lists files with a pending direct upload, from the start or from the token of the previous
    /// page. The list is empty if direct uploads are disabled.
    fn pending_uploads<'a>(
        &'a self,
        from: Option<String>,
        limit: usize,
    ) -> StoreFut<'a, PendingUploadPage>;
    /// Returns the pending direct upload for a file, if there is one.
    fn pending_upload<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, Option<PendingUpload>>;
    /// Turns a direct upload into the blob `blob`. Returns false if the upload has since been
    /// replaced or deleted.
    fn finalize<'a>(
        &'a self,
        arrival: &'a PendingUpload,
        blob: &'a BlobName,
        shown: &'a BlobHeaders,
    ) -> StoreFut<'a, bool>;
    /// Deletes the pending direct upload for a file.
    fn discard<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()>;
}

/// One page of files with a pending direct upload.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PendingUploadPage {
    /// The names of the files.
    pub files: Vec<BlobName>,
    /// The continuation token, or `None` on the last page. A short page is not necessarily the
    /// last.
    pub next: Option<String>,
}

/// An object that a client uploaded directly to the backend.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PendingUpload {
    /// The file whose slot received the upload.
    pub file: BlobName,
    /// The size in bytes.
    pub size: u64,
    /// The `Content-Type` of the upload, if it has one.
    pub media_type: Option<String>,
    /// An opaque value that changes whenever the content changes.
    pub version: String,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blob_name_accepts_only_hex_digits() {
        let name = BlobName::new([0xa5; 20]);
        let attempt = name.attempt(1);
        assert_eq!(attempt.as_str(), format!("{name}.0000000000000001"));
        assert_eq!(
            (attempt.file(), attempt.attempt(2)),
            (name.as_str(), name.attempt(2))
        );
        for good in [&name, &attempt] {
            assert_eq!(BlobName::parse(good.as_str()), Some(good.clone()));
        }
        let digits = name.as_str();
        let bad = [
            "",
            "..",
            &digits[1..],
            &format!("{digits}0"),
            &digits.to_uppercase(),
        ];
        for text in bad.into_iter().map(str::to_owned).chain([
            format!("../{}", &digits[3..]),
            format!("/{}", &digits[1..]),
            format!("{}\0", &digits[1..]),
            format!("{digits}."),
            format!("{digits}.1"),
            format!("{attempt}.0000000000000001"),
            format!("{digits}./00000000000000"),
        ]) {
            assert_eq!(BlobName::parse(&text), None, "{text}");
        }
    }

    #[test]
    fn blob_location_parses_as_kind_and_name() {
        let place = BlobLocation {
            kind: BlobKind::S3,
            name: BlobName::new([7; 20]).attempt(9),
        };
        assert_eq!(BlobLocation::parse(&place.to_string()), Some(place));
        for text in [
            "",
            "s3:",
            "tape:0707070707070707070707070707070707070707",
            "0707",
        ] {
            assert_eq!(BlobLocation::parse(text), None, "{text}");
        }
    }
}
