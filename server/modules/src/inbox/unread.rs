//! The unread count of one conversation, for push notifications.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use xmpp_core::{BareJid, StanzaError};

use super::conversations::Conversations;

/// Returns the number of unread messages from `peer`, or `None` if the inbox has no such
/// conversation.
pub async fn count_unread(
    account: &AccountInfo,
    peer: &BareJid,
    router: &Arc<Router>,
) -> Result<Option<u64>, StanzaError> {
    let found = Conversations { account, router }.read(peer).await?;
    Ok(found.map(|conversation| conversation.unread))
}
