//! Whether an account knows a sender. Only the account's own actions count, so a pending
//! subscription request or a received message does not.

use std::sync::Arc;
use std::time::Duration;

use meerkat_router::Router;
use meerkat_router::peers::NodeCommand;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{RemoteJidHash, StoreError};
use xmpp_core::BareJid;

const PEER_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns whether the account has the sender or its gateway in the roster, has joined it as a
/// room, or has written to it. A missing account knows no one.
pub async fn knows(
    account: &BareJid,
    sender: &BareJid,
    router: &Arc<Router>,
) -> Result<bool, StoreError> {
    let Some(info) = router.accounts().find(account).get().await? else {
        return Ok(false);
    };
    let gateway = BareJid::new(None, sender.domain()).ok();
    if info.contact(sender).is_some()
        || gateway.is_some_and(|gateway| info.contact(&gateway).is_some())
        || has_joined(account, sender, router).await
    {
        return Ok(true);
    }
    let sent = ArchiveFilter {
        with: Some(RemoteJidHash::of(sender)),
        sent: true,
        ..ArchiveFilter::default()
    };
    let newest = router
        .store()
        .archived(info.number, &sent, PageEnd::Newest, 1);
    Ok(!newest.await?.is_empty())
}

/// Returns whether a session of the account, on any node, has directed presence to the room.
pub async fn has_joined(account: &BareJid, room: &BareJid, router: &Arc<Router>) -> bool {
    if has_joined_here(account, room, router) {
        return true;
    }
    for node in router.peers().nodes_of(account) {
        let (account, room) = (account.clone(), room.clone());
        let command = NodeCommand::HasJoined { account, room };
        let answer = router.peers().command(node, &command, PEER_TIMEOUT).await;
        if answer.as_deref() == Some("true") {
            return true;
        }
    }
    false
}

/// Returns whether one of this node's sessions of the account has directed presence to the room.
pub fn has_joined_here(account: &BareJid, room: &BareJid, router: &Router) -> bool {
    router.sessions_of(account).iter().any(|session| {
        let directed = session.directed();
        directed.iter().any(|to| to.bare_str() == room.as_str())
    })
}
