//! Sizes as people write and read them, such as "10 GiB".

use bytesize::ByteSize;

/// A description of the accepted texts, for error messages.
pub const FORMAT: &str = "a number of bytes, or a size such as \"500 MB\" or \"10 GiB\"";

/// The text is not a size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected {FORMAT}")]
pub struct InvalidSize;

/// Parses a number of bytes, or a number with a unit. kB, MB, GB and TB are powers of 1,000, and
/// KiB, MiB, GiB and TiB are powers of 1,024. Case is ignored, and the final B is optional.
pub fn parse(text: &str) -> Result<u64, InvalidSize> {
    // A size that was copied from a web page may have a no-break space.
    let text = text.trim().replace(['_', '\u{a0}'], "");
    // The library would round a fraction of a byte down.
    if !text.ends_with(char::is_alphabetic) {
        return text.parse().map_err(|_| InvalidSize);
    }
    let size: ByteSize = text.parse().map_err(|_| InvalidSize)?;
    Ok(size.as_u64())
}

/// Formats a size with a binary unit and one decimal, such as "1.5 GiB".
pub fn format(bytes: u64) -> String {
    ByteSize(bytes).display().iec().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_decimal_or_binary() {
        for (text, bytes) in [
            ("4096", 4_096),
            ("1_000_000", 1_000_000),
            ("500MB", 500_000_000),
            ("500 mb", 500_000_000),
            ("2G", 2_000_000_000),
            ("256Ki", 256 << 10),
            (" 10 GiB ", 10 << 30),
            ("10\u{a0}GiB", 10 << 30),
            ("1.5 TiB", 3 << 39),
        ] {
            assert_eq!(parse(text), Ok(bytes), "{text}");
        }
    }

    #[test]
    fn ambiguous_and_malformed_sizes_are_refused() {
        for text in [
            "", "GiB", "1.5", "1,5 GB", "-1 MB", "10 Mbit", "1 000", "ten MB",
        ] {
            assert_eq!(parse(text), Err(InvalidSize), "{text}");
        }
    }

    #[test]
    fn formatted_size_can_be_parsed() {
        assert_eq!(format(3 << 29), "1.5 GiB");
        assert_eq!(parse(&format(3 << 29)), Ok(3 << 29));
    }
}
