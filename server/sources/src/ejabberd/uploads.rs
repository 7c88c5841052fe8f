//! The `docroot` of `mod_http_upload`. A file's path, `USER/SECRET/NAME`, is also that of its URL.

use std::fs::{self, DirEntry};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use super::EjabberdError;
use crate::record::{Record, Upload, Uploader};
use crate::{Location, RecordSink, RowError, Source, SourceError, SourceOptions, SourcePart};

/// The number of directories between the docroot and a file.
const DIRECTORY_LEVELS: usize = 2;
const SHA1_DIGITS: usize = 40;

pub struct Docroot(PathBuf);

impl Source for Docroot {
    fn description(&self) -> String {
        format!("ejabberd uploads in {}", self.0.display())
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        let mut files = 0;
        if part == SourcePart::Uploads {
            walk(&self.0, DIRECTORY_LEVELS, &mut |_| {
                files += 1;
                Ok(())
            })?;
        }
        Ok(files)
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        if part != SourcePart::Uploads {
            return Ok(());
        }
        walk(&self.0, DIRECTORY_LEVELS, &mut |entry| {
            let upload = self.upload(entry).map(Record::Upload);
            sink.row("uploads", Location::file(&entry.path()), upload)
        })
    }
}

impl Docroot {
    pub fn open(path: &Path, options: &SourceOptions) -> Docroot {
        options.watch.add_live_data(path, DIRECTORY_LEVELS + 1);
        Docroot(path.to_owned())
    }

    fn upload(&self, entry: &DirEntry) -> Result<Upload, RowError> {
        let file = entry.path();
        let url_path = file
            .strip_prefix(&self.0)
            .map_err(RowError::format)?
            .to_str();
        let url_path = url_path.ok_or_else(|| RowError::NotUtf8("path".to_owned()))?;
        // Symbolic links are not followed, because their targets would become public.
        let metadata = entry.metadata().map_err(RowError::format)?;
        let uploader = match url_path.split('/').collect::<Vec<_>>()[..] {
            [user, _, _] if metadata.is_file() => uploader(user),
            _ => return Err(RowError::format(EjabberdError::NotAnUpload)),
        };
        let modified = metadata.modified().map_err(RowError::format)?;
        let time = modified.duration_since(UNIX_EPOCH).unwrap_or_default();
        Ok(Upload {
            uploader,
            url_path: url_path.to_owned(),
            file,
            media_type: None,
            time: time.as_millis() as u64,
        })
    }
}

/// The option `jid_in_url` selects one of two names for a user's directory.
fn uploader(directory: &str) -> Uploader {
    if directory.len() == SHA1_DIGITS && directory.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        Uploader::Sha1(directory.to_owned())
    } else {
        Uploader::Localpart(directory.to_owned())
    }
}

/// Enters `levels` levels of directories, and visits all other entries.
fn walk(
    directory: &Path,
    levels: usize,
    visit: &mut dyn FnMut(&DirEntry) -> Result<(), SourceError>,
) -> Result<(), SourceError> {
    let failed = |cause| SourceError::file(directory, cause);
    for entry in fs::read_dir(directory).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        if levels > 0 && entry.file_type().map_err(failed)?.is_dir() {
            walk(&entry.path(), levels - 1, visit)?;
        } else {
            visit(&entry)?;
        }
    }
    Ok(())
}
