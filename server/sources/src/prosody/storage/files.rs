//! Reads the `.dat` and `.list` files of Prosody's `internal` storage.

use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::{Path, PathBuf};

use xmpp_core::date;

use super::list_file::ListFile;
use super::{Field, ListItem, Shape, encode_name};
use crate::lua::{self, LuaError, Value};
use crate::record::ArchivedMessage;
use crate::{ArchivePosition, ArchiveRead, ArchiveSink, Location, Loss, RowError, SourceError};

/// The number of items from which the length of a list is extrapolated.
const SAMPLE_ITEMS: u64 = 50;
/// The typical size of a roster item.
const ENTRY_BYTES: u64 = 100;

#[derive(Debug, thiserror::Error)]
enum FileError {
    #[error("the file was deleted during the import")]
    Deleted,
    /// Prosody deletes a file that has no data left.
    #[error("the file is empty; a crash or an incomplete copy may have truncated it")]
    Empty,
}

pub fn path(store: &Path, user: &str, shape: Shape) -> PathBuf {
    let mut path = store.to_owned();
    if !user.is_empty() {
        path.push(encode_name(user));
    }
    path.as_mut_os_string().push(match shape {
        Shape::Documents => ".dat",
        Shape::Lists => ".list",
    });
    path
}

/// Visits the value of a `.dat` file, or each value of a `.list` file.
pub fn read(
    path: &Path,
    shape: Shape,
    mut visit: impl FnMut(Location, Result<Field, RowError>) -> Result<(), SourceError>,
) -> Result<(), SourceError> {
    let Some(file) = open(path)? else {
        return visit(
            Location::file(path),
            Err(RowError::format(FileError::Deleted)),
        );
    };
    if file.metadata().is_ok_and(|metadata| metadata.len() == 0) {
        return visit(
            Location::file(path),
            Err(RowError::format(FileError::Empty)),
        );
    }
    if shape == Shape::Lists {
        return read_items(path, ListFile::new(file), visit);
    }
    let mut text = Vec::with_capacity(8 << 10);
    file.take(lua::MAX_BYTES as u64 + 1)
        .read_to_end(&mut text)
        .map_err(|cause| SourceError::file(path, cause))?;
    match lua::parse_data(&text) {
        Ok(value) => visit(Location::file(path), Ok(Field::new("value", &value))),
        Err(LuaError { line, kind }) => {
            visit(Location::line(path, line), Err(RowError::format(kind)))
        }
    }
}

pub fn read_archive(
    path: &Path,
    after: Option<&ArchivePosition>,
    sink: &mut ArchiveSink<'_>,
    convert: impl Fn(ListItem) -> Result<ArchivedMessage, RowError>,
) -> Result<ArchiveRead, SourceError> {
    let visit = |location, value: Result<Field, RowError>| {
        sink(match value.and_then(list_item).and_then(&convert) {
            Ok(message) => Ok((message, location)),
            Err(error) => Err(Loss::new("archived messages", error, location)),
        })
    };
    match after {
        None => read(path, Shape::Lists, visit)?,
        Some(position) => match open_after(path, position)? {
            Some(list) => read_items(path, list, visit)?,
            None => return Ok(ArchiveRead::Changed),
        },
    }
    Ok(ArchiveRead::Complete)
}

pub fn estimate(path: &Path, shape: Shape) -> Result<u64, SourceError> {
    let failed = |cause| SourceError::file(path, cause);
    let Some(file) = open(path)? else {
        return Ok(0);
    };
    let file_bytes = file.metadata().map_err(failed)?.len();
    if shape == Shape::Documents {
        return Ok(file_bytes / ENTRY_BYTES);
    }
    if file_bytes == 0 {
        // `read` reports the file as one damaged item.
        return Ok(1);
    }
    let (mut list, mut sample_bytes) = (ListFile::new(file), 0);
    for items in 0..SAMPLE_ITEMS {
        match list.next_item().map_err(failed)? {
            Some((_, text)) => sample_bytes += text.len() as u64,
            None => return Ok(items),
        }
    }
    Ok(file_bytes.saturating_mul(SAMPLE_ITEMS) / sample_bytes)
}

/// An item is an element's table with `key`, `when` and `with`. Prosody also adds the time as
/// attributes, which are no part of the element. Old items have only those.
pub fn list_item(item: Field) -> Result<ListItem, RowError> {
    let mut element = item.element()?;
    let time = item.get("when").optional(Field::time)?;
    let time = time.or_else(|| date::parse_utc(element.attribute("stamp")?));
    element.remove_attribute("stamp");
    element.remove_attribute("stamp_legacy");
    Ok(ListItem {
        key: item.get("key").optional(Field::string)?,
        time: time.ok_or_else(|| RowError::missing("when"))?,
        with: item.get("with").optional(Field::string)?,
        element,
    })
}

fn read_items(
    path: &Path,
    mut list: ListFile<File>,
    mut visit: impl FnMut(Location, Result<Field, RowError>) -> Result<(), SourceError>,
) -> Result<(), SourceError> {
    while let Some((line, text)) = list
        .next_item()
        .map_err(|cause| SourceError::file(path, cause))?
    {
        match lua::parse_item(text) {
            Ok(value) => visit(Location::line(path, line), Ok(Field::new("item", &value)))?,
            Err(error) => visit(
                Location::line(path, line + error.line - 1),
                Err(RowError::format(error.kind)),
            )?,
        }
    }
    Ok(())
}

/// Opens a list after a position. Returns `None` if another item, or none, is now at the position.
fn open_after(
    path: &Path,
    position: &ArchivePosition,
) -> Result<Option<ListFile<File>>, SourceError> {
    let Some(mut list) = open(path)?.map(ListFile::new) else {
        return Ok(None);
    };
    let has_id = |item: Value| Field::new("item", &item).get("key").is(&position.id);
    for row in 1..=position.rows {
        match list
            .next_item()
            .map_err(|cause| SourceError::file(path, cause))?
        {
            Some((_, text)) if row < position.rows || lua::parse_item(text).is_ok_and(has_id) => {}
            _ => return Ok(None),
        }
    }
    Ok(Some(list))
}

/// Returns `None` if a running Prosody has deleted the file. It never deletes directories, and
/// leaves no broken links.
fn open(path: &Path) -> Result<Option<File>, SourceError> {
    let was_deleted = || !path.is_symlink() && path.parent().is_some_and(Path::is_dir);
    match File::open(path) {
        Ok(file) => Ok(Some(file)),
        Err(error) if error.kind() == ErrorKind::NotFound && was_deleted() => Ok(None),
        Err(error) => Err(SourceError::file(path, error)),
    }
}
