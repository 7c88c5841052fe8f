//! The mark of a device: the hexadecimal suffix that identifies it in a resource.

pub const MARK_CHARACTERS: usize = 12;

/// A resource is `TAG/MARK` or `MARK`; a page's further tabs have a character more.
pub fn mark_in(resource: &str) -> Option<&str> {
    let last = resource
        .rsplit('/')
        .next()
        .filter(|last| last.len() <= MARK_CHARACTERS + 1)?;
    last.get(..MARK_CHARACTERS)
        .filter(|mark| mark.bytes().all(|byte| byte.is_ascii_hexdigit()))
}
