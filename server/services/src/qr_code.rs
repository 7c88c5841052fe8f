//! QR codes as data, so that a front end can draw them without an encoder of its own.

use qrcode::{Color, EcLevel, QrCode};

/// Returns the rows of a QR code without its quiet zone, in which `1` is a dark module and `0` a
/// light one. Returns `None` if the text is too long.
pub fn rows(text: &str) -> Option<Vec<String>> {
    let code = QrCode::with_error_correction_level(text, EcLevel::L).ok()?;
    let digit = |module: &Color| if *module == Color::Dark { '1' } else { '0' };
    let modules = code.to_colors();
    let rows = modules.chunks(code.width());
    Some(rows.map(|row| row.iter().map(digit).collect()).collect())
}
