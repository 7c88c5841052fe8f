//! The IDs of the messages that commands send. Each is a UUID of version 7 (RFC 9562 section 5.7).
//! No store indexes these IDs, but the time in them locates a message in its archive.

use meerkat_base::time::Millis;

use crate::Admin;

pub(crate) fn generate(admin: &Admin) -> String {
    let (now, random) = (admin.node.router.now(), rand::random::<u128>());
    format!(
        "{:08x}-{:04x}-7{:03x}-{:04x}-{:012x}",
        now >> 16,
        now & 0xffff,
        random & 0xfff,
        0x8000 | (random >> 12) & 0x3fff,
        random >> 80,
    )
}

/// Returns the time at which an ID of this form was generated.
pub(crate) fn time_of(id: &str) -> Option<Millis> {
    let time = id
        .get(..15)?
        .strip_suffix("-7")
        .filter(|_| id.len() == 36)?;
    Millis::from_str_radix(&time.replace('-', ""), 16).ok()
}
