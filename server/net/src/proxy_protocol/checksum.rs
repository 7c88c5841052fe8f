//! The TLVs that follow the addresses in version 2. All except the checksum are ignored
//! (section 2.2.4).

use crc::{CRC_32_ISCSI, Crc};

use super::ProxyError;

const TYPE_CRC32C: u8 = 0x03;

/// Checks that the TLVs at the end of the header are complete, and verifies the checksum if
/// present.
pub fn verify(header: &[u8], values: &[u8]) -> Result<(), ProxyError> {
    let mut rest = values;
    while let [kind, high, low, after @ ..] = rest {
        let length = usize::from(u16::from_be_bytes([*high, *low]));
        let (value, next) = after
            .split_at_checked(length)
            .ok_or(ProxyError::Malformed)?;
        if *kind == TYPE_CRC32C {
            let claimed: [u8; 4] = value.try_into().map_err(|_| ProxyError::Malformed)?;
            // The checksum is computed with its own field set to zero.
            let before = &header[..header.len() - after.len()];
            if crc32c(&[before, &[0; 4], next]) != u32::from_be_bytes(claimed) {
                return Err(ProxyError::Checksum);
            }
        }
        rest = next;
    }
    if rest.is_empty() {
        Ok(())
    } else {
        Err(ProxyError::Malformed)
    }
}

/// Computes CRC-32C (RFC 9260 appendix A) of the concatenated parts.
fn crc32c(parts: &[&[u8]]) -> u32 {
    static CRC32C: Crc<u32> = Crc::<u32>::new(&CRC_32_ISCSI);
    let mut digest = CRC32C.digest();
    for part in parts {
        digest.update(part);
    }
    digest.finalize()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_checksum_is_crc32c() {
        assert_eq!(crc32c(&[b"1234", b"56789"]), 0xE306_9283);
        // RFC 3720 appendix B.4.
        assert_eq!(crc32c(&[&[0; 32]]), 0x8A91_36AA);
        assert_eq!(crc32c(&[&[0xFF; 32]]), 0x62A8_AB43);
        assert_eq!(crc32c(&[&Vec::from_iter(0..32)]), 0x46DD_794E);
    }
}
