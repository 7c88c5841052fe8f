//! Decoding of text files as editors, Windows and spreadsheets save them: with a byte order mark,
//! in UTF-16, or with CRLF line endings.

use std::borrow::Cow;
use std::path::Path;

use encoding_rs::UTF_8;

/// Decodes text and removes its byte order mark, which selects the encoding. The default is UTF-8.
///
/// The error is the number of the first invalid line.
pub fn decode(bytes: &[u8]) -> Result<String, usize> {
    let (text, _, is_invalid) = UTF_8.decode(bytes);
    match text.split_once(char::REPLACEMENT_CHARACTER) {
        Some((valid, _)) if is_invalid => Err(valid.matches('\n').count() + 1),
        _ => Ok(text.into_owned()),
    }
}

/// Like [`decode`], but replaces invalid bytes with U+FFFD. It is for lists, in which a comment in a
/// legacy encoding must not hide the other lines.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    UTF_8.decode(bytes).0
}

/// Reads a file that contains a single value, without the trailing newline that editors and `echo`
/// add.
pub fn read_value(file: &Path) -> std::io::Result<String> {
    let text = decode(&std::fs::read(file)?);
    let text =
        text.map_err(|_| std::io::Error::new(std::io::ErrorKind::InvalidData, "it is not UTF-8"))?;
    Ok(text.trim_end_matches(['\n', '\r']).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_is_independent_of_encoding_and_line_ending() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let utf16 = |read: fn(u16) -> [u8; 2]| {
            "\u{feff}pâss \r\n"
                .encode_utf16()
                .flat_map(read)
                .collect::<Vec<u8>>()
        };
        for bytes in [
            "pâss ".into(),
            "pâss \n".into(),
            "\u{feff}pâss \r\n".into(),
            utf16(u16::to_le_bytes),
            utf16(u16::to_be_bytes),
        ] {
            std::fs::write(file.path(), bytes).unwrap();
            assert_eq!(read_value(file.path()).unwrap(), "pâss ");
        }
        assert_eq!(decode(b"a\nb\n\xe9"), Err(3));
        assert_eq!(decode(b"\xff\xfea\0\n\0b"), Err(2));
        assert_eq!(decode_lossy(b"\xef\xbb\xbf\xe9\nb"), "\u{fffd}\nb");
    }
}
