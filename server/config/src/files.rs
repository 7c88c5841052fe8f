//! Lists the files named in the configuration, and checks that they are readable.

use std::io;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};

use crate::Config;
use crate::read::join;
use crate::schema::{Section, SettingView};

/// Paths that the server creates.
const CREATED: [&str; 5] = [
    "general.data_dir",
    "storage.sqlite.path",
    "storage.disk.path",
    "storage.backup.path",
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

/// Returns the configured files that cannot be read.
pub fn unreadable_files(config: &Config) -> Vec<UnreadableFile> {
    let unreadable = |(key, path): (String, PathBuf)| {
        let error = check(&path, key.ends_with(".path")).err()?;
        Some(UnreadableFile { key, path, error })
    };
    named_files(config)
        .into_iter()
        .filter_map(unreadable)
        .collect()
}

/// Returns every key whose value is a path that the server reads, with that path.
pub fn named_files(config: &Config) -> Vec<(String, PathBuf)> {
    let mut found = Vec::new();
    collect(config, "", &mut found);
    found
}

fn collect(section: &dyn Section, prefix: &str, found: &mut Vec<(String, PathBuf)>) {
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
                if let Some(path) = setting.file().filter(|_| !CREATED.contains(&key.as_str())) {
                    found.push((key, path.to_owned()));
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
