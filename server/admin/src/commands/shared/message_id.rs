//! The IDs of the messages that commands send. Each is a UUID of version 7 (RFC 9562 section 5.7).
//! No store indexes these IDs, but the time in them locates a message in its archive.

use meerkat_base::time::Millis;

use crate::Admin;

pub(crate) fn generate(admin: &Admin) -> String {
    let id = uuid::Builder::from_unix_timestamp_millis(admin.node.router.now(), &rand::random());
    id.into_uuid().to_string()
}

/// Returns the time at which an ID of this form was generated.
pub(crate) fn time_of(id: &str) -> Option<Millis> {
    let time = id
        .get(..15)?
        .strip_suffix("-7")
        .filter(|_| id.len() == 36)?;
    Millis::from_str_radix(&time.replace('-', ""), 16).ok()
}
