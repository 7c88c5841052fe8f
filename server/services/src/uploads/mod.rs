//! HTTP File Upload (XEP-0363): granting slots, and receiving, serving and deleting files. The XMPP
//! module, the HTTP server and operator commands all use this service.
//!
//! ```text
//! grant    creates the row
//! put      writes a blob unique to the attempt, then records it in the row and sets `stored`
//! get      serves only stored files
//! delete   (on expiry, on account deletion, by an operator) removes all blobs, then the row
//! ```
//!
//! Every blob thus has a row for as long as it exists, and a crash leaves a row that is soon due
//! for deletion. If two uploads to one slot race, even on different nodes, the row records one of
//! them and the other's blob is deleted.

mod blob_stores;
mod cleanup;
mod direct_uploads;
mod domain_files;
mod file_names;
mod former_files;
mod probe_token;
mod profile;
mod public_url;
mod request;
mod total;

use std::collections::HashSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use aws_lc_rs::hmac;
use meerkat_base::percent;
use meerkat_base::time::{Clock, DAY, Millis};
use meerkat_config::{Config, Limit, is_localhost_name};
use meerkat_net::local_origin::LocalOrigin;
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::*;
use parking_lot::Mutex;
use tokio::sync::Notify;

pub use blob_stores::BlobStores;
use direct_uploads::FINALIZE_LOCKS;
pub use domain_files::domain_owner_jid;
pub use file_names::{disposition, is_media_type};
pub use former_files::{FileImportError, FormerFile, former_file_name, import_file};
pub use public_url::PublicUrl;
pub use request::{SlotError, SlotLimits, SlotRequest};

/// The maximum duration of an upload once it has started.
pub const UPLOAD_TIMEOUT: Duration = Duration::from_hours(1);
/// The lifetime of a presigned download URL.
const DOWNLOAD_URL_LIFETIME: Duration = Duration::from_mins(5);

/// The upload service.
pub struct Uploads {
    store: Arc<dyn Store>,
    /// The blob backends that hold the files.
    pub backends: BlobStores,
    config: Arc<ArcSwap<Config>>,
    clock: Clock,
    expiry: Arc<ExpiryClock>,
    /// The key that signs slots, shared by all nodes.
    key: hmac::Key,
    /// The port and scheme at which clients reach this server.
    public_url: ArcSwap<PublicUrl>,
    /// The slots with an upload in progress. The mutex is synchronous because no critical section
    /// blocks or awaits.
    in_progress: Mutex<HashSet<BlobName>>,
    /// Notified when the last upload in progress ends.
    empty: Notify,
    /// Striped locks, so that only one task finalizes a given direct upload.
    finalize_locks: [tokio::sync::Mutex<()>; FINALIZE_LOCKS],
    /// Notified when an account is deleted, which may make files due before the next cleanup pass.
    due: Arc<Notify>,
    /// Held while the total is read, so that concurrent requests share that read.
    total: tokio::sync::Mutex<total::TotalEstimate>,
}

/// A granted upload slot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Slot {
    /// The server-generated name of the file.
    pub name: BlobName,
    /// The URL to upload to.
    pub put: String,
    /// The URL to download from.
    pub get: String,
}

/// The reason why an upload was rejected. None of its data is served.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UploadError {
    /// The slot does not exist, or this server did not sign its URL.
    InvalidSignature,
    /// The slot has expired or was deleted.
    Expired,
    /// The slot has been used, or an upload to it is in progress.
    Used,
    /// The upload's length differs from the slot's.
    Length {
        /// The size declared in the slot request, in bytes.
        slot: u64,
        /// The size of the upload, in bytes.
        upload: u64,
    },
    /// The upload's media type differs from the one in the slot request.
    MediaType {
        /// The media type declared in the slot request.
        slot: String,
    },
    /// The upload was incomplete.
    Incomplete(String),
    /// The upload took longer than [`UPLOAD_TIMEOUT`].
    Timeout,
    /// The store or the blob backend failed.
    Store(StoreError),
}

/// The parameters of an HTTP PUT request.
pub struct PutRequest<'a> {
    /// The server-generated file name from the URL's path.
    pub name: &'a str,
    /// The client's file name from the URL's path.
    pub file_name: &'a str,
    /// The slot's expiry time from the URL's query, in seconds since the Unix epoch.
    pub until: u64,
    /// The hexadecimal signature from the URL's query.
    pub signature: &'a str,
    /// The `Content-Length` header.
    pub length: u64,
    /// The `Content-Type` header, if present.
    pub media_type: Option<&'a str>,
}

/// An accepted upload, with exclusive access to its slot on this node.
pub struct ActiveUpload<'a> {
    claim: Claim<'a>,
    file: UploadedFile,
    media_type: Option<String>,
}

/// A guard that prevents other uploads to the slot on this node.
struct Claim<'a> {
    uploads: &'a Uploads,
    name: BlobName,
}

impl Uploads {
    /// Returns the base URL of the HTTP listeners, or `None` if there are none.
    pub fn http_url(&self, domain: &str) -> Option<String> {
        let config = self.config.load();
        (!config.listen.http.is_empty()).then(|| {
            self.public_url
                .load()
                .base(config.general.http_url.as_ref(), domain)
        })
    }

    /// Creates the service. `key` signs slots, and notifying `due` triggers a cleanup pass.
    pub fn new(
        store: Arc<dyn Store>,
        blob_stores: BlobStores,
        live: Arc<ArcSwap<Config>>,
        expiry: Arc<ExpiryClock>,
        key: &[u8; 32],
        due: Arc<Notify>,
    ) -> Uploads {
        let public_url = ArcSwap::from_pointee(PublicUrl::configured(&live.load()));
        let key = hmac::Key::new(hmac::HMAC_SHA256, key);

        let clock = expiry.clock;
        Uploads {
            store,
            backends: blob_stores,
            config: live,
            clock,
            expiry,
            key,
            public_url,
            in_progress: Default::default(),
            empty: Default::default(),
            finalize_locks: Default::default(),
            due,
            total: Default::default(),
        }
    }

    /// Sets the public port and scheme once the listeners are bound.
    pub fn set_public_url(&self, public_url: PublicUrl) {
        self.public_url.store(Arc::new(public_url));
    }

    /// Grants a slot to an account of `domain`, within the limits of `terms`.
    pub async fn grant(
        &self,
        owner: AccountNumber,
        domain: &str,
        request: SlotRequest,
        terms: SlotLimits,
    ) -> Result<Slot, SlotError> {
        request.check(terms.max_file_bytes)?;
        // Fail early if the backend is down, before the client starts to upload.
        self.backends
            .main()
            .health()
            .await
            .map_err(SlotError::Store)?;
        let now = self.clock.now();
        let until = (now / 1000).saturating_add(terms.slot_seconds.into());
        let kept_until = match terms.expire_after_days {
            Limit::None => None,
            Limit::AtMost(days) => Some(now.saturating_add(days.saturating_mul(DAY))),
        };
        let name = BlobName::new(rand::random());
        let file = UploadedFile {
            name: name.as_str().to_owned(),
            owner: Some(owner),
            title: request.file_name,
            media_type: request.media_type,
            size: request.size,
            created: now,
            // An upload that starts in the slot's last second still gets the full upload time.
            awaited_until: until * 1000 + UPLOAD_TIMEOUT.as_millis() as Millis,
            expires: kept_until.into_iter().chain(request.until).min(),
            stored: false,
            blob: None,
        };
        let slot = self
            .slot(domain, &name, &file, until)
            .await
            .map_err(SlotError::Store)?;
        let quota = FileQuota {
            since: now.saturating_sub(DAY - 1),
            files: terms.files_per_day,
            bytes: terms.bytes_per_day,
        };
        let grant = async {
            let file = file.clone();
            let size = file.size;
            match self.store.write(Write::GrantFile { file, quota }).await {
                Ok(_) => Ok(()),
                Err(StoreError::Full(_)) => Err(self.quota_error(owner, quota, size).await),
                Err(error) => Err(SlotError::Store(error)),
            }
        };
        self.within_total(&file, Box::pin(grant))
            .await
            .map(|()| slot)
    }

    /// Validates a PUT request and locks its slot against other uploads.
    pub async fn begin(&self, put: &PutRequest<'_>) -> Result<ActiveUpload<'_>, UploadError> {
        let signed = hex::decode(put.signature).map_err(|_| UploadError::InvalidSignature)?;
        let text = signed_text(put.name, put.file_name, put.until);
        hmac::verify(&self.key, text.as_bytes(), &signed)
            .map_err(|_| UploadError::InvalidSignature)?;
        let name = BlobName::parse(put.name).ok_or(UploadError::InvalidSignature)?;
        if put.until <= self.clock.now() / 1000 {
            return Err(UploadError::Expired);
        }
        if !self.in_progress.lock().insert(name.clone()) {
            return Err(UploadError::Used);
        }
        let claim = Claim {
            uploads: self,
            name,
        };
        let file = self
            .store
            .file(put.name)
            .await
            .map_err(UploadError::Store)?;
        // A missing row means that the file was deleted, with its account or by an operator.
        let file = file
            .filter(|file| file.owner.is_some())
            .ok_or(UploadError::Expired)?;
        if file.stored {
            return Err(UploadError::Used);
        }
        if put.length != file.size {
            return Err(UploadError::Length {
                slot: file.size,
                upload: put.length,
            });
        }
        // XEP-0363 section 6: only if the request named one.
        if let Some(slot) = &file.media_type
            && !put
                .media_type
                .is_some_and(|upload| file_names::media_types_match(slot, upload))
        {
            return Err(UploadError::MediaType { slot: slot.clone() });
        }
        let media_type = put
            .media_type
            .filter(|text| is_media_type(text))
            .map(str::to_owned);
        Ok(ActiveUpload {
            claim,
            file,
            media_type,
        })
    }

    /// Returns the file that a URL refers to, if it has been uploaded and has not expired.
    pub async fn find(&self, name: &str, title: &str) -> Result<Option<UploadedFile>, StoreError> {
        let Some(blob) = BlobName::parse(name) else {
            return Ok(None);
        };
        let is_match = |file: &UploadedFile| file.title == title && !file.is_due(self.expiry.now());
        let Some(mut file) = self.store.file(name).await?.filter(is_match) else {
            return Ok(None);
        };
        if !file.stored {
            file = self.finalize(&blob, file).await?;
        }
        Ok(Some(file).filter(|file| file.stored && is_match(file)))
    }

    /// Returns a presigned URL for downloading a file directly from its backend, or `None` if this
    /// server serves it.
    pub async fn read_url(&self, file: &UploadedFile) -> Result<Option<String>, StoreError> {
        let (blobs, name) = self.backends.of(file)?;
        let Some(direct) = blobs.direct_uploads() else {
            return Ok(None);
        };
        let left = file
            .expires
            .map(|expires| Duration::from_millis(expires.saturating_sub(self.now())));
        let valid = left.map_or(DOWNLOAD_URL_LIFETIME, |left| {
            left.min(DOWNLOAD_URL_LIFETIME)
        });
        direct
            .read_url(
                &name,
                &blob_headers(&file.title, file.media_type.clone()),
                valid,
            )
            .await
    }

    /// Reads a byte range of a file.
    pub async fn read(
        &self,
        file: &UploadedFile,
        range: Range<u64>,
    ) -> Result<Content, StoreError> {
        let (blobs, name) = self.backends.of(file)?;
        let content = blobs.read(&name, range).await?;
        content.ok_or_else(|| {
            let is_on_disk = blobs.kind() == BlobKind::Disk;
            let cause = if is_on_disk && self.backends.replicated().is_some() {
                "no reachable node has a copy"
            } else if is_on_disk && self.store.is_shared() {
                "if another node stored it, the nodes do not share this directory \
                 (storage.disk.path)"
            } else {
                "it was deleted there, or was not restored with the database"
            };
            let location = blobs.location();
            StoreError::Unavailable(format!(
                "the upload {name} is missing from {location}: {cause}"
            ))
        })
    }

    /// Returns the number of uploads in progress.
    pub fn in_progress(&self) -> usize {
        self.in_progress.lock().len()
    }

    /// Waits until no upload is in progress.
    pub async fn wait_until_idle(&self) {
        let mut empty = std::pin::pin!(self.empty.notified());
        loop {
            empty.as_mut().enable();
            if self.in_progress.lock().is_empty() {
                return;
            }
            empty.as_mut().await;
            empty.set(self.empty.notified());
        }
    }

    /// Returns the base URL of a domain's uploads.
    pub fn base_url(&self, domain: &str) -> String {
        let config = self.config.load();
        let configured = config
            .upload_url(domain)
            .or(config.general.http_url.as_ref());
        self.public_url.load().base(configured, domain)
    }

    /// Returns the download URL of a file.
    pub fn url(&self, domain: &str, file: &UploadedFile) -> String {
        let base = self.base_url(domain);
        format!(
            "{base}/upload/{}/{}",
            file.name,
            percent::encode(&file.title)
        )
    }

    /// Rewrites a slot's URLs to the origin of a page that was loaded from this machine without
    /// TLS. The certificate of `localhost` is self-signed, so a browser refuses to upload to it.
    /// URLs of real domains and configured URLs are not changed.
    pub fn for_local_page(&self, slot: Slot, domain: &str, origin: LocalOrigin) -> Slot {
        let config = self.config.load();
        let is_configured =
            config.upload_url(domain).is_some() || config.general.http_url.is_some();
        if is_configured || !is_localhost_name(domain) {
            return slot;
        }
        let base = self.public_url.load().base(None, domain) + "/upload/";
        let moved = |url: String| match url.strip_prefix(&base) {
            Some(rest) => format!("{origin}/upload/{rest}"),
            None => url,
        };
        Slot {
            name: slot.name,
            put: moved(slot.put),
            get: moved(slot.get),
        }
    }

    /// Returns the current time of the service's clock.
    pub fn now(&self) -> Millis {
        self.clock.now()
    }

    async fn slot(
        &self,
        domain: &str,
        name: &BlobName,
        file: &UploadedFile,
        until: u64,
    ) -> Result<Slot, StoreError> {
        let get = self.url(domain, file);
        if let Some(direct) = self.backends.main().direct_uploads() {
            let valid = Duration::from_millis((until * 1000).saturating_sub(file.created));
            if let Some(put) = direct
                .put_url(name, file.size, file.media_type.as_deref(), valid)
                .await?
            {
                return Ok(Slot {
                    name: name.clone(),
                    put,
                    get,
                });
            }
        }
        let signature = hmac::sign(
            &self.key,
            signed_text(&file.name, &file.title, until).as_bytes(),
        );
        let put = format!(
            "{get}?until={until}&signature={}",
            hex::encode(signature.as_ref())
        );
        Ok(Slot {
            name: name.clone(),
            put,
            get,
        })
    }

    /// Determines which quota is exhausted and when the request can be retried.
    async fn quota_error(&self, owner: AccountNumber, quota: FileQuota, size: u64) -> SlotError {
        let limit = usize::try_from(quota.files).unwrap_or(usize::MAX);
        let granted = match self.store.files_granted(owner, quota.since, limit).await {
            Ok(granted) => granted,
            Err(error) => return SlotError::Store(error),
        };
        let by_count = granted.len() as u64 >= quota.files;
        let mut files = granted.len() as u64;
        let mut bytes = granted.iter().map(|(_, size)| size).sum::<u64>();
        let mut retry = None;
        for (time, freed) in granted {
            if files < quota.files && bytes.saturating_add(size) <= quota.bytes {
                break;
            }
            files -= 1;
            bytes = bytes.saturating_sub(freed);
            retry = Some(time + DAY);
        }
        SlotError::Quota {
            by_count,
            retry: retry.filter(|_| size <= quota.bytes),
        }
    }
}

impl ActiveUpload<'_> {
    /// Receives and stores the content. On success, the file is available for download.
    pub async fn receive(self, content: Content) -> Result<(), UploadError> {
        let Claim { uploads, name } = &self.claim;
        let blobs = uploads.backends.main();
        let attempt = name.attempt(rand::random());
        let media_type = self.media_type.clone();
        // The slot's media type takes precedence.
        let declared_type = self.file.media_type.clone().or_else(|| media_type.clone());
        let headers = blob_headers(&self.file.title, declared_type);
        let put = blobs.put(&attempt, self.file.size, &headers, content);
        match tokio::time::timeout(UPLOAD_TIMEOUT, put).await {
            Ok(Ok(())) => {}
            Ok(Err(PutError::Incomplete(reason))) => return Err(UploadError::Incomplete(reason)),
            Ok(Err(PutError::Store(error))) => return Err(UploadError::Store(error)),
            Err(_) => return Err(UploadError::Timeout),
        }
        let public_url = BlobLocation {
            kind: blobs.kind(),
            name: attempt,
        };
        let stored = Write::StoreFile {
            name: self.file.name.clone(),
            blob: public_url.to_string(),
            media_type,
        };
        match uploads.store.write(stored).await {
            Ok(_) => {
                if let Some(replicated) = uploads.backends.replicated()
                    && public_url.kind == BlobKind::Disk
                {
                    let confirming = replicated.confirm(&public_url.name, self.file.size);
                    Box::pin(confirming).await.map_err(UploadError::Store)?;
                }
                tracing::debug!(%name, size = self.file.size, "a file was uploaded");
                Ok(())
            }
            // The row may refer to the blob, which therefore stays. If it does not, the blob
            // expires with the slot.
            Err(error @ (StoreError::Unavailable(_) | StoreError::InDoubt(_))) => {
                Err(UploadError::Store(error))
            }
            Err(error) => {
                // The account was deleted in the meantime, or another node filled the slot.
                if let Err(error) = blobs.remove(&public_url.name).await {
                    tracing::warn!(%name, %error, "failed to remove an orphaned upload");
                }
                Err(match error {
                    StoreError::Conflict(_) => match uploads.store.file(name.as_str()).await {
                        Ok(Some(file)) if file.stored => UploadError::Used,
                        _ => UploadError::Expired,
                    },
                    error => UploadError::Store(error),
                })
            }
        }
    }
}

impl Drop for Claim<'_> {
    fn drop(&mut self) {
        let mut in_progress = self.uploads.in_progress.lock();
        in_progress.remove(&self.name);
        if in_progress.is_empty() {
            self.uploads.empty.notify_waiters();
        }
    }
}

/// Returns the HTTP headers for a file that is downloaded directly from its backend.
fn blob_headers(title: &str, media_type: Option<String>) -> BlobHeaders {
    BlobHeaders {
        disposition: disposition(title, media_type.as_deref()),
        media_type,
    }
}

fn signed_text(name: &str, title: &str, until: u64) -> String {
    // The title is last: no other part can have a line break.
    format!("put\n{name}\n{until}\n{title}")
}

#[cfg(test)]
mod tests;
