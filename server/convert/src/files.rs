//! Reads source files, and finds the files that they name.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use meerkat_base::path_status::{may_be_dir, may_exist};

use crate::ConvertError;

const MAX_FILE_BYTES: u64 = 4 << 20;
const MAX_MATCHES: usize = 10_000;

/// Reads a text file in UTF-8, or in the encoding that its byte order mark selects.
pub fn read_text(file: &Path) -> Result<String, ConvertError> {
    let read = || {
        let mut bytes = Vec::new();
        File::open(file)?
            .take(MAX_FILE_BYTES + 1)
            .read_to_end(&mut bytes)?;
        if bytes.len() as u64 > MAX_FILE_BYTES {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        meerkat_base::text_encoding::decode(&bytes)
            .map_err(|line| io::Error::other(format!("line {line} is not UTF-8")))
    };
    read().map_err(|error| ConvertError::Unreadable(file.to_owned(), error))
}

/// Returns the absolute path of the directory that contains a file.
pub(crate) fn directory_of(file: &Path) -> PathBuf {
    let mut path = std::path::absolute(file).unwrap_or_else(|_| file.to_owned());
    path.pop();
    path
}

/// Returns the existing paths that match a pattern, sorted. A path without wildcards is returned
/// even if it does not exist.
pub(crate) fn expand(pattern: &Path) -> Result<Vec<PathBuf>, ConvertError> {
    let mut paths = vec![PathBuf::new()];
    for step in pattern {
        let Some(step) = step.to_str().filter(|step| step.contains(['*', '?'])) else {
            paths.iter_mut().for_each(|path| path.push(step));
            continue;
        };
        for directory in std::mem::take(&mut paths)
            .into_iter()
            .filter(|path| may_be_dir(path))
        {
            let unreadable = |error| ConvertError::Unreadable(directory.clone(), error);
            for entry in directory.read_dir().map_err(unreadable)? {
                let name = entry.map_err(unreadable)?.file_name();
                if name
                    .to_str()
                    .is_some_and(|name| !name.starts_with('.') && is_match(step, name))
                {
                    paths.push(directory.join(name));
                }
                if paths.len() > MAX_MATCHES {
                    return Err(unreadable(io::Error::other("too many files match")));
                }
            }
        }
    }
    paths.retain(|path| path == pattern || may_exist(path));
    paths.sort();
    Ok(paths)
}

/// Whether a name matches a pattern with the wildcards `*` and `?`.
pub(crate) fn is_match(pattern: &str, name: &str) -> bool {
    if !name.starts_with(pattern.split(['*', '?']).next().unwrap_or(pattern)) {
        return false;
    }
    // Entry n is true if the pattern so far matches the first n bytes.
    let mut matched = vec![false; name.len() + 1];
    matched[0] = true;
    for wanted in pattern.bytes() {
        if wanted == b'*' {
            let first = matched.iter().take_while(|is_match| !**is_match).count();
            matched[first..].fill(true);
            continue;
        }
        for (index, byte) in name.bytes().enumerate().rev() {
            matched[index + 1] = matched[index] && (wanted == byte || wanted == b'?');
        }
        matched[0] = false;
    }
    matched[name.len()]
}
