//! A QR code in the result of a command.

use std::fmt::{self, Write};

use serde::{Deserialize, Serialize};

/// The width of the light border in the text form, in modules.
const QUIET_ZONE: usize = 4;

/// The rows of a QR code without its quiet zone: `1` is a dark module, and `0` a light one.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct QrCode(Vec<String>);

impl QrCode {
    /// Returns `None` if the text is too long for a QR code.
    pub fn encode(text: &str) -> Option<QrCode> {
        meerkat_services::qr_code::rows(text).map(QrCode)
    }

    /// The coordinates include the quiet zone.
    fn is_dark(&self, x: usize, y: usize) -> bool {
        let row = y.checked_sub(QUIET_ZONE).and_then(|y| self.0.get(y));
        let module = row.and_then(|row| row.as_bytes().get(x.checked_sub(QUIET_ZONE)?));
        module == Some(&b'1')
    }
}

/// Draws two rows per line. Light modules are blocks, which suits a terminal with a dark theme.
impl fmt::Display for QrCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let size = self.0.len() + 2 * QUIET_ZONE;
        for y in (0..size).step_by(2) {
            if y > 0 {
                f.write_char('\n')?;
            }
            for x in 0..size {
                f.write_char(match (self.is_dark(x, y), self.is_dark(x, y + 1)) {
                    (false, false) => '█',
                    (false, true) => '▀',
                    (true, false) => '▄',
                    (true, true) => ' ',
                })?;
            }
        }
        Ok(())
    }
}
