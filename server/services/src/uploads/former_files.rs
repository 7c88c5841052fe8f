//! Files that were imported from a previous server. Messages contain their old URLs, so each file
//! is named by a hash of its old path, and is found below `modules.upload.former_paths`.

use std::io;
use std::path::Path;

use bytes::BytesMut;
use futures_util::stream;
use meerkat_base::media_type;
use meerkat_base::percent;
use meerkat_base::time::{DAY, Millis};
use meerkat_storage::{
    AccountNumber, BlobLocation, BlobName, BlobStore, Content, FileQuota, PutError, Store,
    StoreError, UploadedFile, Write,
};
use sha2::{Digest, Sha256};
use tokio::fs::File;
use tokio::io::AsyncReadExt;

use super::file_names::{is_file_name, is_media_type};
use super::{Uploads, blob_headers};

const READ_BYTES: usize = 256 << 10;
/// The window lies far in the future, so that the store has no files to count.
const NO_QUOTA: FileQuota = FileQuota {
    since: 365_000 * DAY,
    files: u64::MAX,
    bytes: u64::MAX,
};

/// A file of a previous server.
#[derive(Debug, Clone, Copy)]
pub struct FormerFile<'a> {
    /// The account with which the file is deleted.
    pub owner: AccountNumber,
    /// The path of its URL below the service's prefix, percent-decoded and without a leading slash.
    pub url_path: &'a str,
    /// The file with the contents.
    pub contents: &'a Path,
    /// The media type. If it is missing or invalid, the extension in `url_path` determines it.
    pub media_type: Option<&'a str>,
    /// The time of the upload.
    pub created: Millis,
    /// The expiry time, or `None` if the file never expires.
    pub expires: Option<Millis>,
}

/// The reason why a file was not imported.
#[derive(Debug, thiserror::Error)]
pub enum FileImportError {
    /// The source file cannot be read, or changed while it was read.
    #[error("failed to read the file: {0}")]
    Unreadable(#[from] io::Error),
    /// The store or the blob backend failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Copies a file into `blobs` and records it in `store`, which no server may be using. Returns
/// false if it had already been imported. An interrupted import can be repeated.
pub async fn import_file(
    store: &dyn Store,
    blobs: &dyn BlobStore,
    file: FormerFile<'_>,
) -> Result<bool, FileImportError> {
    let size = regular_file_size(file.contents).await?;
    let name = former_file_name(file.url_path);
    if let Some(known) = store.file(name.as_str()).await? {
        // The size differs if the previous server was still receiving the file.
        if known.stored && known.size == size && known.owner == Some(file.owner) {
            return Ok(false);
        }
        blobs.clear(&name).await?;
        store.write(Write::RemoveFile { name: known.name }).await?;
    }
    let content = content_of(File::open(file.contents).await?);
    let record = file.record(&name, size);
    let headers = blob_headers(&record.title, record.media_type.clone());
    store
        .write(Write::GrantFile {
            file: record,
            quota: NO_QUOTA,
        })
        .await?;
    let location = BlobLocation {
        kind: blobs.kind(),
        name: name.attempt(rand::random()),
    };
    match blobs.put(&location.name, size, &headers, content).await {
        Ok(()) => {}
        Err(PutError::Incomplete(reason)) => return Err(io::Error::other(reason).into()),
        Err(PutError::Store(error)) => return Err(error.into()),
    }
    let stored = Write::StoreFile {
        name: name.to_string(),
        blob: location.to_string(),
        media_type: None,
    };
    store.write(stored).await?;
    Ok(true)
}

impl Uploads {
    /// Returns whether the path of a URL is below one of `modules.upload.former_paths`.
    pub fn is_former_path(&self, path: &str) -> bool {
        let config = self.config.load();
        let mut prefixes = config.modules.upload.former_paths.iter();
        prefixes.any(|prefix| prefix.strip_from(path).is_some())
    }

    /// Returns the imported file whose URL had this percent-encoded path, unless it has expired.
    pub async fn find_former(&self, path: &str) -> Result<Option<UploadedFile>, StoreError> {
        let config = self.config.load_full();
        for prefix in &config.modules.upload.former_paths {
            if let Some(path) = prefix.strip_from(path).and_then(percent::decode)
                && let Some(file) = self
                    .find(former_file_name(&path).as_str(), title(&path))
                    .await?
            {
                return Ok(Some(file));
            }
        }
        Ok(None)
    }
}

impl FormerFile<'_> {
    fn record(&self, name: &BlobName, size: u64) -> UploadedFile {
        let declared_type = self.media_type.filter(|text| is_media_type(text));
        let media_type = declared_type.or(media_type::of_shared_file(self.url_path));
        UploadedFile {
            name: name.to_string(),
            owner: Some(self.owner),
            title: title(self.url_path).to_owned(),
            media_type: media_type.map(str::to_owned),
            size,
            created: self.created,
            // The server deletes what an interrupted import has left.
            awaited_until: self.created,
            expires: self.expires,
            stored: false,
            blob: None,
        }
    }
}

/// Returns the name of an imported file. This is a stored format.
pub fn former_file_name(url_path: &str) -> BlobName {
    let digest = Sha256::digest(url_path);
    BlobName::new(std::array::from_fn(|at| digest[at]))
}

fn title(url_path: &str) -> &str {
    let last = url_path.rsplit('/').next();
    last.filter(|name| is_file_name(name)).unwrap_or("file")
}

/// Fails for anything but a regular file, because opening a pipe could block forever.
async fn regular_file_size(path: &Path) -> io::Result<u64> {
    let metadata = tokio::fs::metadata(path).await?;
    if metadata.is_file() {
        Ok(metadata.len())
    } else {
        Err(io::Error::other("not a regular file"))
    }
}

fn content_of(file: File) -> Content {
    Box::pin(stream::try_unfold(file, |mut file| async move {
        let mut part = BytesMut::with_capacity(READ_BYTES);
        let length = file.read_buf(&mut part).await?;
        Ok((length > 0).then(|| (part.freeze(), file)))
    }))
}
