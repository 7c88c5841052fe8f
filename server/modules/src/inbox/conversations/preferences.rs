//! Reads the settings and read positions that an account has stored for its conversations.

use std::collections::HashMap;

use futures_util::future::try_join;
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_storage::StoreError;
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, OTHER_PEERS};
use meerkat_storage::records::decode;
use xmpp_core::BareJid;

use super::Conversations;
use crate::inbox::read_position::{DisplayedMarks, ReadPosition};

/// For more conversations than this, one scan is faster than their lookups.
const MAX_LOOKUPS: usize = 500;

pub struct Preferences {
    settings: HashMap<String, ConversationSettings>,
    displayed: DisplayedMarks,
}

impl Preferences {
    /// Returns the settings and the read position of a conversation, which `archive` contains.
    pub async fn of(
        &self,
        peer: &BareJid,
        archive: IdLookup<'_>,
    ) -> Result<(ConversationSettings, ReadPosition), StoreError> {
        let own = self.settings.get(peer.as_str());
        let settings = own.or_else(|| self.settings.get(OTHER_PEERS));
        let settings = settings.cloned().unwrap_or_default();
        let position = self
            .displayed
            .position(peer, archive, settings.read)
            .await?;
        Ok((settings, position))
    }
}

impl Conversations<'_> {
    /// Reads the preferences for at least these peers.
    pub(super) async fn preferences(&self, peers: &[&BareJid]) -> Result<Preferences, StoreError> {
        let (store, own) = (self.router.store(), self.account.number);
        let keys: Option<Vec<String>> = (peers.len() <= MAX_LOOKUPS).then(|| {
            let keys = peers.iter().map(|peer| peer.as_str()).chain([OTHER_PEERS]);
            keys.map(str::to_owned).collect()
        });
        let settings = match &keys {
            Some(keys) => store.items_with_keys(own, CONVERSATION_SETTINGS, keys),
            None => store.items(own, CONVERSATION_SETTINGS),
        };
        let displayed = DisplayedMarks::read(store, &self.account.jid, keys.as_deref());
        let (settings, displayed) = try_join(settings, displayed).await?;
        let settings = settings
            .into_iter()
            .map(|(peer, value)| (peer, decode(&value).unwrap_or_default()))
            .collect();
        Ok(Preferences {
            settings,
            displayed,
        })
    }
}
