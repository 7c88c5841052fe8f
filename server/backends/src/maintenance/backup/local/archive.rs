//! A backup as a tar archive. It has the layout of a backup directory, and holds only regular
//! files.

use std::fs::File;
use std::io::{self, Read, Write};
use std::mem::ManuallyDrop;
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path, PathBuf};

use tar::{Archive, Builder, EntryType, Header};

use super::copying;
use crate::maintenance::backup::{
    ArchiveError, COLD, CONFIGURATION, CREATED, DATABASE, TLS, UPLOADS,
};

const BLOCK_BYTES: usize = 512;
/// tar(1) pads an archive to a whole record. The padding is read so that the writer does not get a
/// broken pipe.
const PADDING_MAX_BYTES: u64 = 1 << 20;

/// Writes a tar archive. Only `finish` writes the end marker, so that the output of a failed backup
/// is recognised as truncated.
pub struct Writer<'a>(ManuallyDrop<Builder<&'a mut dyn Write>>);

impl<'a> Writer<'a> {
    pub fn new(out: &'a mut dyn Write) -> Writer<'a> {
        // A builder writes the end marker when it is dropped. This one owns no resources.
        Writer(ManuallyDrop::new(Builder::new(out)))
    }

    /// Appends a file and returns its size, or `None` if it does not exist.
    pub fn append(&mut self, path: &Path, name: &Path) -> Result<Option<u64>, ArchiveError> {
        let Some(file) = copying::open(path)? else {
            return Ok(None);
        };
        let metadata = file.metadata().map_err(copying::at(path))?;
        let mut header = Header::new_gnu();
        header.set_entry_type(EntryType::Regular);
        header.set_size(metadata.len());
        header.set_mode(0o600);
        header.set_uid(metadata.uid().into());
        header.set_gid(metadata.gid().into());
        header.set_mtime(metadata.mtime().try_into().unwrap_or_default());
        let mut content = File::take(file, metadata.len());
        self.0
            .append_data(&mut header, name, &mut content)
            .map_err(ArchiveError::Write)?;
        if content.limit() > 0 {
            return Err(copying::at(path)(io::ErrorKind::UnexpectedEof.into()).into());
        }
        Ok(Some(metadata.len()))
    }

    pub fn finish(mut self) -> Result<(), ArchiveError> {
        self.0
            .finish()
            .and_then(|()| self.0.get_mut().flush())
            .map_err(ArchiveError::Write)
    }
}

/// Unpacks an archive into an empty directory. Owners, modes and times are ignored.
pub fn extract(input: &mut dyn Read, folder: &Path) -> Result<(), ArchiveError> {
    let mut input = Input {
        reader: input,
        has_ended: false,
    };
    let extracted = extract_entries(&mut input, folder);
    // A complete archive is never read past its end.
    if input.has_ended {
        return Err(ArchiveError::Truncated);
    }
    extracted?;
    io::copy(&mut input.take(PADDING_MAX_BYTES), &mut io::sink())
        .map(drop)
        .map_err(ArchiveError::Read)
}

fn extract_entries(input: &mut Input<'_>, folder: &Path) -> Result<(), ArchiveError> {
    let mut archive = Archive::new(input);
    for entry in archive.entries().map_err(ArchiveError::Read)? {
        let mut entry = entry.map_err(ArchiveError::Read)?;
        let path = entry.path().map_err(ArchiveError::Read)?.into_owned();
        let kind = entry.header().entry_type();
        match relative(&path) {
            Some(_) if kind.is_dir() => {}
            Some(name) if kind.is_file() && is_in_layout(&name) => {
                copying::write_file(&mut entry, &folder.join(name))?;
            }
            _ => return Err(ArchiveError::UnexpectedEntry(path)),
        }
    }
    // The end marker is two blocks of zeros, and the library stops after the first.
    let mut block = [0; BLOCK_BYTES];
    archive
        .into_inner()
        .read_exact(&mut block)
        .map_err(ArchiveError::Read)?;
    if block == [0; BLOCK_BYTES] {
        Ok(())
    } else {
        Err(ArchiveError::Truncated)
    }
}

/// Normalises a relative path. Returns `None` for a path that is absolute or contains `..`.
fn relative(path: &Path) -> Option<PathBuf> {
    let parts = path.components().filter(|part| *part != Component::CurDir);
    parts
        .map(|part| matches!(part, Component::Normal(_)).then_some(part))
        .collect()
}

fn is_in_layout(name: &Path) -> bool {
    let is_below = |folder: &&str| {
        name.parent()
            .is_some_and(|parent| parent.starts_with(folder))
    };
    let files = [DATABASE, CONFIGURATION, CREATED].map(Path::new);
    files.contains(&name) || [UPLOADS, COLD, TLS].iter().any(is_below)
}

/// A reader that detects the end of the input, which the library accepts in place of the end
/// marker.
struct Input<'a> {
    reader: &'a mut dyn Read,
    has_ended: bool,
}

impl Read for Input<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.reader.read(buffer)?;
        self.has_ended |= count == 0 && !buffer.is_empty();
        Ok(count)
    }
}
