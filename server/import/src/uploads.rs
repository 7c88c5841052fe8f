//! Uploaded files (XEP-0363). A pass copies those that the store lacks or has in an outdated form.

use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::sync::Arc;

use meerkat_base::time::{DAY, Millis};
use meerkat_services::uploads::{
    FileImportError, FormerFile, domain_owner_jid, former_file_name, import_file,
};
use meerkat_sources::record::{Record, Upload, Uploader};
use meerkat_sources::{Location, SourcePart};
use meerkat_storage::{AccountNumber, BlobName, BlobStore, Store, StoreError, Write};
use sha1::{Digest, Sha1};
use xmpp_core::BareJid;

use crate::error::{LossReason, Rejection};
use crate::pass::{Pass, Sources};
use crate::reading::misplaced;
use crate::report::DataKind;
use crate::target::QUEUE_BYTES;
use crate::values::SeenKeys;
use crate::{ImportError, values};

const CONCURRENT_FILES: usize = 8;
const PAGE_SIZE: usize = 1_000;

pub struct Uploads {
    /// `None` in a dry run.
    blobs: Option<Arc<dyn BlobStore>>,
    /// The files of earlier passes that this pass has not found yet, by name.
    unmatched: BTreeMap<String, StoredFile>,
    names: SeenKeys,
    /// The accounts by the SHA-1 of their JID, which is how ejabberd names uploaders.
    by_hash: HashMap<String, BareJid>,
}

struct StoredFile {
    /// `None` if the copy was interrupted.
    owner: Option<AccountNumber>,
    size: u64,
    expires: Option<Millis>,
}

pub fn import(pass: &mut Pass<'_>, sources: &mut Sources) -> Result<Uploads, ImportError> {
    let hashed = |jid: &BareJid| (hex::encode(Sha1::digest(jid.as_str())), jid.clone());
    let mut uploads = Uploads {
        blobs: pass
            .target
            .call(async |_, _| pass.destination.open_blobs().map(Some))?,
        unmatched: pass
            .target
            .call(async |store, _| stored_files(store).await)?,
        names: SeenKeys::default(),
        by_hash: pass.owners.accounts().map(hashed).collect(),
    };
    pass.read_part(
        sources,
        SourcePart::Uploads,
        "uploads",
        &mut |pass, record, location| match record {
            Record::Upload(upload) => uploads.import(pass, upload, location),
            _ => Err(misplaced()),
        },
    )?;
    pass.target.drain()?;
    Ok(uploads)
}

impl Uploads {
    /// Deletes the files that only an earlier pass found.
    pub fn remove_gone(self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        let kept = pass.report.total(DataKind::Uploads) as usize;
        pass.guard.check("uploads", self.unmatched.len(), kept)?;
        for name in self.unmatched.keys() {
            self.remove(pass, name)?;
            pass.report.count_removed(DataKind::Uploads, 1);
        }
        Ok(())
    }

    fn import(
        &mut self,
        pass: &mut Pass<'_>,
        mut upload: Upload,
        location: &Location,
    ) -> Result<(), Rejection> {
        let (jid, owner) = self.find_owner(pass, &upload.uploader)?;
        let size = readable_size(&upload)?;
        upload.url_path = values::text(&upload.url_path);
        upload.media_type = upload.media_type.as_deref().map(values::text);
        upload.time = upload.time.min(pass.now);
        let name = former_file_name(&upload.url_path).to_string();
        if !self.names.insert(&name) {
            return Err(LossReason::Duplicate(jid).into());
        }
        pass.report.count(&jid, DataKind::Uploads, 1);
        let (expires, is_extended) = expiry(pass, upload.time);
        if let Some(stored) = self.unmatched.remove(&name) {
            let has_expiry =
                stored.expires == expires || is_extended && stored.expires > Some(pass.now);
            if stored.owner == Some(owner) && stored.size == size && has_expiry {
                return Ok(());
            }
            self.remove(pass, &name)?;
        }
        Ok(self.copy(pass, upload, owner, expires, location.clone())?)
    }

    /// Returns the uploader's account. The file of an unknown or deleted uploader goes to a domain,
    /// because its links are still in other users' archives.
    fn find_owner(
        &self,
        pass: &mut Pass<'_>,
        uploader: &Uploader,
    ) -> Result<(BareJid, AccountNumber), Rejection> {
        let domain = crate::domains::normalize(pass.domains.fallback())?;
        let jid = match uploader {
            Uploader::Jid(jid) => Some(jid.clone()),
            Uploader::Sha1(hash) => self.by_hash.get(hash).cloned(),
            Uploader::Localpart(local) => BareJid::new(Some(local), domain.as_str()).ok(),
            Uploader::Unknown => None,
        };
        if let Some(jid) = jid {
            pass.check_selected(jid.domain())?;
            if pass.owners.is_account(&jid) {
                let number = pass.owners.number(&jid);
                return Ok((jid, number));
            }
        }
        let number = pass.internal_account(domain_owner_jid(domain.as_str()))?;
        Ok((domain, number))
    }

    fn copy(
        &self,
        pass: &mut Pass<'_>,
        upload: Upload,
        owner: AccountNumber,
        expires: Option<Millis>,
        location: Location,
    ) -> Result<(), ImportError> {
        let Some(blobs) = self.blobs.clone() else {
            return Ok(());
        };
        pass.target
            .spawn(QUEUE_BYTES / CONCURRENT_FILES, |store| async move {
                let file = FormerFile {
                    owner,
                    url_path: &upload.url_path,
                    contents: &upload.file,
                    media_type: upload.media_type.as_deref(),
                    created: upload.time,
                    expires,
                };
                match import_file(&*store, &*blobs, file).await {
                    Ok(_) => Ok(()),
                    Err(FileImportError::Unreadable(error)) => {
                        Err(ImportError::Upload(location, error))
                    }
                    Err(FileImportError::Store(error)) => Err(error.into()),
                }
            })
    }

    /// Deletes the record first, so that an interruption leaves none without its contents.
    fn remove(&self, pass: &Pass<'_>, name: &str) -> Result<(), ImportError> {
        pass.target.call(async |store, _| {
            store
                .write(Write::RemoveFile {
                    name: name.to_owned(),
                })
                .await?;
            match (&self.blobs, BlobName::parse(name)) {
                (Some(blobs), Some(name)) => blobs.clear(&name).await,
                _ => Ok(()),
            }
        })
    }
}

/// Returns a file's expiry, and whether it counts from the import. That is so for a file that the
/// server would otherwise delete at its first start.
fn expiry(pass: &mut Pass<'_>, uploaded: Millis) -> (Option<Millis>, bool) {
    let Some(days) = pass.config.modules.upload.expire_after_days.at_most() else {
        return (None, false);
    };
    if uploaded + days * DAY > pass.now {
        return (Some(uploaded + days * DAY), false);
    }
    pass.advisor.note_overdue_upload(days);
    (Some(pass.now + days * DAY), true)
}

fn readable_size(upload: &Upload) -> Result<u64, LossReason> {
    let metadata = upload.file.metadata().map_err(LossReason::File)?;
    if !metadata.is_file() {
        return Err(LossReason::Expected("a regular file"));
    }
    File::open(&upload.file).map_err(LossReason::File)?;
    Ok(metadata.len())
}

async fn stored_files(store: &dyn Store) -> Result<BTreeMap<String, StoredFile>, StoreError> {
    let mut files = BTreeMap::new();
    let mut page = store.files(None, "", PAGE_SIZE).await?;
    while let Some(last) = page.last().map(|file| file.name.clone()) {
        for file in page {
            let stored = StoredFile {
                owner: file.owner.filter(|_| file.stored),
                size: file.size,
                expires: file.expires,
            };
            files.insert(file.name, stored);
        }
        page = store.files(None, &last, PAGE_SIZE).await?;
    }
    Ok(files)
}
