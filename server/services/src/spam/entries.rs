//! The entries of block lists. All are kept as hashes, because some lists publish only those.

use std::collections::HashSet;
use std::io::Read;
use std::path::Path;

use meerkat_base::text_encoding;
use meerkat_config::SpamListFormat;
use sha2::{Digest, Sha256};
use xmpp_core::Jid;

/// The maximum number of entries of one list.
pub const MAX_ENTRIES: usize = 100_000;
const MAX_FILE_BYTES: u64 = 32 << 20;
/// An operator edits a shorter list by hand, so its loss of entries is no sign of an error.
const LONG_LIST_ENTRIES: usize = 20;
const QUOTED_CHARS: usize = 80;

/// The first half of the SHA-256 of a bare JID or a domain.
pub type Entry = u128;

/// The reason why a list could not be read, or not entirely.
#[derive(Debug, thiserror::Error)]
pub enum ListError {
    /// The file is unreadable.
    #[error("failed to read the file: {0}")]
    File(#[from] std::io::Error),
    /// The list exceeds a limit.
    #[error("the list has more than {MAX_ENTRIES} entries, or more than {MAX_FILE_BYTES} bytes")]
    TooLarge,
    /// Some entries are invalid. The others apply.
    #[error("ignored invalid entries: {count}; the first is {first:?}{}", line.map(|line| format!(" in line {line}")).unwrap_or_default())]
    Invalid {
        /// Their number.
        count: usize,
        /// The first of them.
        first: String,
        /// Its line, if the list is a file.
        line: Option<usize>,
    },
    /// The file has no entries, as after a failed download. It applies all the same.
    #[error("the file has no entries, so it blocks no one")]
    Empty,
    /// The file has lost most of its entries. The others apply.
    #[error("the file has shrunk from {before} entries to {now}; it may be truncated")]
    Shrunk {
        /// The number of entries at the previous read.
        before: usize,
        /// The current number.
        now: usize,
    },
    /// The PubSub service did not answer a request, or returned an error.
    #[error("failed to {action}: {reason}")]
    Request {
        /// The purpose of the request.
        action: &'static str,
        /// The error's description.
        reason: String,
    },
    /// The store failed.
    #[error(transparent)]
    Store(#[from] meerkat_storage::StoreError),
}

impl ListError {
    /// Returns the warning for a file that is empty, or has lost more than half of a long list.
    pub(super) fn of_loss(before: usize, now: usize) -> Option<ListError> {
        match now {
            0 => Some(ListError::Empty),
            _ if before >= LONG_LIST_ENTRIES && now * 2 < before => {
                Some(ListError::Shrunk { before, now })
            }
            _ => None,
        }
    }
}

/// Collects the entries of a list.
pub struct EntryReader {
    format: Option<SpamListFormat>,
    /// The valid entries.
    pub entries: HashSet<Entry>,
    /// A [`ListError::Invalid`], if any entry was.
    pub invalid: Option<ListError>,
    read: usize,
}

impl EntryReader {
    /// Creates a reader for one format, or with `None` for both.
    pub fn new(format: Option<SpamListFormat>) -> EntryReader {
        EntryReader {
            format,
            entries: HashSet::new(),
            invalid: None,
            read: 0,
        }
    }

    /// Adds an entry. Fails if the list has too many.
    pub fn add(&mut self, text: &str, line: Option<usize>) -> Result<(), ListError> {
        self.read += 1;
        if self.read > MAX_ENTRIES {
            return Err(ListError::TooLarge);
        }
        match (parse(text, self.format), &mut self.invalid) {
            (Some(entry), _) => _ = self.entries.insert(entry),
            (None, Some(ListError::Invalid { count, .. })) => *count += 1,
            (None, invalid) => {
                let (count, first) = (1, text.chars().take(QUOTED_CHARS).collect());
                *invalid = Some(ListError::Invalid { count, first, line });
            }
        }
        Ok(())
    }

    /// Reads a file with one entry per line.
    pub fn read_file(mut self, path: &Path) -> Result<EntryReader, ListError> {
        let mut bytes = Vec::new();
        let file = std::fs::File::open(path)?;
        if file.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)? as u64 > MAX_FILE_BYTES {
            return Err(ListError::TooLarge);
        }
        let text = text_encoding::decode_lossy(&bytes);
        for (index, line) in text.replace("\r\n", "\n").split(['\n', '\r']).enumerate() {
            let entry = without_comment(line);
            if !entry.is_empty() {
                self.add(entry, Some(index + 1))?;
            }
        }
        self.unless_all_invalid()
    }

    /// Fails if there are only invalid entries, as in the error page of a failed download.
    pub fn unless_all_invalid(mut self) -> Result<Self, ListError> {
        match self.invalid.take_if(|_| self.entries.is_empty()) {
            Some(error) => Err(error),
            None => Ok(self),
        }
    }
}

/// Returns the entry that lists a normalized bare JID or domain.
pub fn entry_of(name: &str) -> Entry {
    let digest = Sha256::digest(name);
    let first = digest.iter().take(size_of::<Entry>());
    first.fold(0, |entry, byte| entry << 8 | Entry::from(*byte))
}

/// Parses an item ID or a line.
pub fn parse(text: &str, format: Option<SpamListFormat>) -> Option<Entry> {
    let is_hash = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    match format {
        None | Some(SpamListFormat::Sha256) if is_hash => {
            Entry::from_str_radix(&text[..32], 16).ok()
        }
        Some(SpamListFormat::Sha256) => None,
        _ if is_hash || text.contains([' ', '\t', '*', char::REPLACEMENT_CHARACTER]) => None,
        _ => {
            let jid = Jid::parse(text).ok().filter(Jid::is_bare)?;
            Some(entry_of(jid.as_str()))
        }
    }
}

/// `#` begins a comment, except inside the local part of a JID.
fn without_comment(line: &str) -> &str {
    let line = line.trim();
    let word = line
        .split_whitespace()
        .next()
        .filter(|word| !word.starts_with('#'));
    let local_bytes = word.and_then(|word| word.find('@')).unwrap_or(0);
    let comment = line[local_bytes..].find('#');
    comment.map_or(line, |start| line[..local_bytes + start].trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `printf spam.example | sha256sum`
    const HASH: &str = "8bb6634ad532175e1c706063fd69b452bf51917f61150b14da6500c018cf8df4";

    #[test]
    fn hashes_and_names_give_the_same_entry() {
        let entry = Some(entry_of("spam.example"));
        assert_eq!(parse(HASH, Some(SpamListFormat::Sha256)), entry);
        assert_eq!(parse(&HASH.to_uppercase(), None), entry);
        assert_eq!(parse("Spam.Example", Some(SpamListFormat::Plain)), entry);
        assert_eq!(parse("spam.example", Some(SpamListFormat::Sha256)), None);
        assert_eq!(parse(HASH, Some(SpamListFormat::Plain)), None);
        assert_eq!(parse("*.spam.example", None), None);
    }

    #[test]
    fn comments_need_no_space() {
        assert_eq!(without_comment("spam.example#by a@b"), "spam.example");
        assert_eq!(without_comment("c#@spam.example#note"), "c#@spam.example");
        assert_eq!(without_comment(" #ads@spam.example"), "");
    }

    #[test]
    fn files_are_read_in_every_common_encoding() {
        let text = "# Sources\r\n\r\n  spam.example  # since May\r\ntwo words\r\nads@other.example";
        let utf16 = text.encode_utf16().flat_map(u16::to_le_bytes);
        for bytes in [
            text.as_bytes().to_vec(),
            text.replace("\r\n", "\r").into_bytes(),
            [b"\xef\xbb\xbf", text.as_bytes()].concat(),
            [b"# Gr\xf6\xdfe ", text.as_bytes()].concat(),
            [0xff, 0xfe].into_iter().chain(utf16).collect(),
        ] {
            let file = tempfile::NamedTempFile::new().unwrap();
            std::fs::write(&file, bytes).unwrap();
            let read = EntryReader::new(None).read_file(file.path()).unwrap();
            let expected = ["spam.example", "ads@other.example"].map(entry_of);
            assert_eq!(read.entries, HashSet::from(expected));
            assert_eq!(
                read.invalid.unwrap().to_string(),
                "ignored invalid entries: 1; the first is \"two words\" in line 4"
            );
        }
    }
}
