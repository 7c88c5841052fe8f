//! The hooks that connect PubSub and PEP to the router and to other modules.

use std::sync::Arc;

use xmpp_core::BareJid;

use crate::Router;
use crate::session::Session;

/// The PubSub service.
pub trait OnPubsub: Send + Sync {
    /// Handles a message from another cluster node. Runs on the link's task, and must not block.
    fn on_peer_message(&self, message: &[u8], router: &Arc<Router>);
    /// Called when `viewer` has been granted a subscription to the account's presence.
    fn on_presence_granted(&self, account: &BareJid, viewer: &BareJid, router: &Arc<Router>);
}

/// PEP reports avatar changes to the modules that show a session's presence outside the roster.
pub trait OnAvatar: Send + Sync {
    /// Called for each local session of the account. `hash` is `None` if the account has no public
    /// avatar.
    fn on_avatar_change(&self, session: &Session, hash: Option<&str>);
}
