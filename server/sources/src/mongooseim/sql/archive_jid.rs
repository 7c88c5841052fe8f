//! The short form of JIDs in `mam_message`, which is relative to the archive's owner.
//!
//! ```text
//! (empty)   the owner                   /R      with resource R
//! U         user U of the same domain   U/R
//! :         the same domain             :/R
//! D:U       user U of domain D          D@U/R
//! D:        domain D                    D@/R
//! ```

use xmpp_core::{BareJid, Jid};

use super::with_resource;
use crate::{RowError, value};

pub fn expand(short: &str, owner: &BareJid) -> Result<Jid, RowError> {
    let (bare, resource) = short.split_once('/').unwrap_or((short, ""));
    // The last separator counts, because a domain can be an IPv6 address.
    let bare = match bare.rsplit_once([':', '@']) {
        None if bare.is_empty() => owner.clone(),
        None => value::jid_of(bare, owner.domain())?,
        Some(("", local)) => value::jid_of(local, owner.domain())?,
        Some((domain, local)) => value::jid_of(local, domain)?,
    };
    with_resource(&bare, resource)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expands_each_form() {
        let owner = BareJid::parse("juliet@example.com").unwrap();
        for (short, full) in [
            ("", "juliet@example.com"),
            ("/a:b@c/d", "juliet@example.com/a:b@c/d"),
            ("romeo", "romeo@example.com"),
            ("romeo/r", "romeo@example.com/r"),
            (":", "example.com"),
            (":/r", "example.com/r"),
            ("far.example:friar", "friar@far.example"),
            ("far.example@friar/r", "friar@far.example/r"),
            ("far.example:", "far.example"),
            ("far.example@/r", "far.example/r"),
        ] {
            assert_eq!(expand(short, &owner).unwrap().as_str(), full);
        }
    }
}
