//! The files of an export. They are written to a subdirectory, and moved into place when all are
//! complete, so that a failed export cannot be mistaken for a whole one.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_admin::{Code, Refusal};
use sha2::{Digest, Sha256};

use crate::failure::{Failure, ResponseError};

const STAGING: &str = "incomplete-export";
/// The limit of common file systems.
const MAX_NAME_BYTES: usize = 255;

/// An export in progress. Dropping it deletes the files that were not committed.
pub struct ExportDirectory {
    target: PathBuf,
    staging: PathBuf,
    names: Vec<String>,
    current: Option<(File, PathBuf)>,
}

impl ExportDirectory {
    pub fn create(target: &Path) -> Result<ExportDirectory, Failure> {
        let created = DirBuilder::new().mode(0o700).recursive(true).create(target);
        created.map_err(failed(target))?;
        let staging = target.join(STAGING);
        match DirBuilder::new().mode(0o700).create(&staging) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                return Err(exists(
                    &staging,
                    "delete it unless another export is running",
                ));
            }
            created => created.map_err(failed(&staging))?,
        }
        Ok(ExportDirectory {
            target: target.to_owned(),
            staging,
            names: Vec::new(),
            current: None,
        })
    }

    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// Starts the file of an account or a domain, and returns its final path.
    pub fn start_file(&mut self, jid: &str) -> Result<PathBuf, Failure> {
        self.close_file()?;
        let name = file_name(jid);
        let target = self.unused_path(&name)?;
        let path = self.staging.join(&name);
        let file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path);
        let file = file.map_err(failed(&path))?;
        self.current = Some((file, path));
        self.names.push(name);
        Ok(target)
    }

    pub fn append(&mut self, xml: &[u8]) -> Result<(), Failure> {
        let (file, path) = self.current.as_mut().ok_or(ResponseError::Unexpected)?;
        file.write_all(xml).map_err(failed(path))
    }

    pub fn commit(mut self) -> Result<(), Failure> {
        self.close_file()?;
        for name in &self.names {
            let target = self.unused_path(name)?;
            fs::rename(self.staging.join(name), &target).map_err(failed(&target))?;
        }
        let synced = File::open(&self.target).and_then(|directory| directory.sync_all());
        synced.map_err(failed(&self.target))
    }

    fn close_file(&mut self) -> Result<(), Failure> {
        match self.current.take() {
            Some((file, path)) => file.sync_all().map_err(failed(&path)),
            None => Ok(()),
        }
    }

    fn unused_path(&self, name: &str) -> Result<PathBuf, Failure> {
        let path = self.target.join(name);
        if path.symlink_metadata().is_ok() {
            return Err(exists(&path, "export to another directory"));
        }
        Ok(path)
    }
}

impl Drop for ExportDirectory {
    fn drop(&mut self) {
        // If this fails, the directory's name shows that it is incomplete.
        let _ = fs::remove_dir_all(&self.staging);
    }
}

/// Returns `JID.xml`, the name under which Prosody looks for an account. A JID that cannot be a
/// file name is replaced by its hash.
fn file_name(jid: &str) -> String {
    let name = format!("{jid}.xml");
    if name.len() <= MAX_NAME_BYTES && !name.contains(|c: char| c == '/' || c.is_control()) {
        return name;
    }
    format!(
        "account-{}.xml",
        URL_SAFE_NO_PAD.encode(Sha256::digest(jid))
    )
}

fn exists(path: &Path, advice: &str) -> Failure {
    let message = format!("{} already exists; {advice}", path.display());
    Failure::Refused(Refusal::new(Code::Exists, message))
}

fn failed(path: &Path) -> impl Fn(io::Error) -> Failure {
    move |error| {
        let message = format!("failed to write {}: {error}", path.display());
        Failure::Refused(Refusal::new(Code::Unavailable, message))
    }
}
