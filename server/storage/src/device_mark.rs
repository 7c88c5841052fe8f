//! The mark of a device: the hexadecimal suffix that identifies it in a resource.

/// The length of a device mark in hexadecimal digits.
pub const MARK_CHARACTERS: usize = 12;

/// Extracts the device mark from a resource of the form `TAG/MARK` or `MARK`. Additional tabs of a
/// web client append one character.
pub fn mark_in(resource: &str) -> Option<&str> {
    let last = resource
        .rsplit('/')
        .next()
        .filter(|last| last.len() <= MARK_CHARACTERS + 1)?;
    last.get(..MARK_CHARACTERS)
        .filter(|mark| mark.bytes().all(|byte| byte.is_ascii_hexdigit()))
}
