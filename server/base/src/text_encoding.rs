//! Text as people, Windows and spreadsheets save it: with a byte-order mark, in UTF-16, with other line ends.

use std::path::Path;

/// The text, without its mark, which says what the encoding is; without one it is UTF-8. Else the line where it is not.
pub fn decoded(bytes: &[u8]) -> Result<String, usize> {
    let utf16 = |bytes: &[u8], read: fn([u8; 2]) -> u16| {
        let units = bytes.chunks_exact(2).map(|pair| read([pair[0], pair[1]]));
        char::decode_utf16(units)
            .collect::<Result<String, _>>()
            .map_err(|_| 1)
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        _ => match std::str::from_utf8(bytes) {
            Ok(text) => Ok(text.trim_start_matches('\u{feff}').to_owned()),
            Err(error) => {
                let good = bytes.get(..error.valid_up_to()).unwrap_or_default();
                Err(good.iter().filter(|byte| **byte == b'\n').count() + 1)
            }
        },
    }
}

/// What a file says that holds one value, without the line's end that editors and `echo` put behind it.
pub fn one_value(file: &Path) -> std::io::Result<String> {
    let text = decoded(&std::fs::read(file)?);
    let text =
        text.map_err(|_| std::io::Error::new(std::io::ErrorKind::InvalidData, "it is not UTF-8"))?;
    Ok(text.trim_end_matches(['\n', '\r']).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_the_same_however_it_was_saved() {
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
            assert_eq!(one_value(file.path()).unwrap(), "pâss ");
        }
        assert_eq!(decoded(b"a\nb\n\xe9"), Err(3));
    }
}
