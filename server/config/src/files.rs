//! Checks that the files named in the configuration are readable.

use std::io;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};

use crate::Config;
use crate::read::join;
use crate::schema::{Section, SettingView};

/// Paths that the server creates.
const CREATED: [&str; 4] = [
    "general.data_dir",
    "storage.sqlite.path",
    "storage.disk.path",
    "modules.mam.cold.path",
];

/// A configured file that this process cannot read.
#[derive(Debug, thiserror::Error)]
#[error("{key}: cannot read {path}: {error}")]
pub struct UnreadableFile {
    key: String,
    path: PathBuf,
    error: io::Error,
}

/// Returns the configured files that cannot be read, checking every key whose value is a path.
pub fn unreadable_files(config: &Config) -> Vec<UnreadableFile> {
    let mut found = Vec::new();
    collect(config, "", &mut found);
    found
}

fn collect(section: &dyn Section, prefix: &str, found: &mut Vec<UnreadableFile>) {
    for (key, setting) in section.keys().iter().zip(section.settings()) {
        let key = join(prefix, key.name);
        match setting.view() {
            SettingView::Section(section) => collect(section, &key, found),
            SettingView::Sections { entries, .. } => {
                for (index, entry) in entries.into_iter().enumerate() {
                    collect(entry, &format!("{key}[{index}]"), found);
                }
            }
            SettingView::Value(_) => {
                if let Some(path) = setting.file().filter(|_| !CREATED.contains(&key.as_str()))
                    && let Err(error) = check(path, key.ends_with(".path"))
                {
                    found.push(UnreadableFile {
                        key,
                        path: path.to_owned(),
                        error,
                    });
                }
            }
        }
    }
}

fn check(path: &Path, may_be_directory: bool) -> io::Result<()> {
    access(path, Access::READ_OK)?;
    // Docker creates a directory when the source of a bind mount is missing.
    if path.is_dir() && !may_be_directory {
        Err(io::ErrorKind::IsADirectory.into())
    } else {
        Ok(())
    }
}
