//! Empties the bin of an inbox, for its owner or for an operator.

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::stanza_error;
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings};
use meerkat_storage::records::decode;
use xmpp_core::StanzaError;

use super::conversations::{BIN, Conversation, Conversations, DELETED};

/// Deletes the conversations in an account's bin whose last message is older than `before`, and
/// returns their number. The messages stay in the archive.
pub async fn flush_bin(
    account: &AccountInfo,
    before: Millis,
    router: &Arc<Router>,
) -> Result<u64, StanzaError> {
    // Deriving the conversations reads the archives, which most accounts of a domain can skip.
    let settings = router.store().items(account.number, CONVERSATION_SETTINGS);
    let settings = settings.await.map_err(|error| stanza_error(&error))?;
    let mut moves = settings
        .iter()
        .filter_map(|(_, value)| decode::<ConversationSettings>(value).ok()?.moved_to);
    if !moves.any(|(box_name, _)| box_name == BIN) {
        return Ok(0);
    }
    let conversations = Conversations { account, router };
    let is_due = |one: &Conversation| one.box_name == BIN && one.time < before;
    let mut binned = conversations.read_all(&is_due).await?;
    for conversation in &mut binned {
        conversation.move_to(DELETED);
        conversation.set_read(true, router.now());
        conversations.store_settings(conversation).await?;
    }
    Ok(binned.len() as u64)
}
