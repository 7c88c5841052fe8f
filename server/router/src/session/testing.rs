//! Sessions for unit tests.

use std::sync::Arc;

use cluster::{Boot, Cluster, SingleNode};
use meerkat_storage::AccountNumber;
use xmpp_core::Jid;

use super::{ClientConnection, MailboxBounds, Session};

/// A session that belongs to no router.
pub fn bare_session(jid: &str) -> Arc<Session> {
    let jid = Jid::parse(jid).expect("a JID");
    let id = SingleNode::new(Boot(1)).next_session();
    let address = ([127, 0, 0, 1], 0).into();
    let peer = ClientConnection {
        address,
        encrypted: true,
        local_origin: None,
        mechanism: "PLAIN",
    };
    Session::new(
        jid,
        id,
        AccountNumber(1),
        0,
        peer,
        MailboxBounds::new(4096, 1 << 20),
    )
}
