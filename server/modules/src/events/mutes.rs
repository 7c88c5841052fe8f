//! The `muted` flag of push events: whether the account's own settings silence a message, as they
//! do for push notifications.

use std::sync::Arc;

use ahash::{HashMap, HashSet};
use futures_util::future::try_join_all;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::StoreError;
use xmpp_core::BareJid;

use crate::push::filter::ConversationMute;
use crate::push::summary::Notification;

/// The number of conversations whose settings are read at the same time.
const CONCURRENT_READS: usize = 8;

/// A conversation of an account.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct MuteKey {
    account: BareJid,
    peer: BareJid,
    is_groupchat: bool,
}

/// The settings for a batch of events. Each conversation is read once, so that a backlog needs
/// fewer reads per event.
#[derive(Default)]
pub struct Mutes(HashMap<MuteKey, (Arc<AccountInfo>, ConversationMute)>);

impl MuteKey {
    pub fn new(account: &BareJid, notification: &Notification) -> MuteKey {
        MuteKey {
            account: account.clone(),
            peer: notification.from.bare(),
            is_groupchat: notification.is_groupchat(),
        }
    }
}

impl Mutes {
    /// Stops at the first error. The remaining conversations then count as not muted, because a
    /// needless notification is better than a lost one.
    pub async fn load(keys: HashSet<MuteKey>, router: &Router) -> Mutes {
        let mut mutes = Mutes::default();
        for part in Vec::from_iter(keys).chunks(CONCURRENT_READS) {
            match try_join_all(part.iter().map(|key| read(key, router))).await {
                Ok(settings) => {
                    let found = part.iter().zip(settings);
                    mutes
                        .0
                        .extend(found.filter_map(|(key, mute)| Some((key.clone(), mute?))));
                }
                Err(error) => {
                    tracing::debug!(%error, "failed to load mute settings for push events");
                    break;
                }
            }
        }
        mutes
    }

    pub fn silences(
        &self,
        account: &BareJid,
        notification: &Notification,
        router: &Router,
    ) -> bool {
        let found = self.0.get(&MuteKey::new(account, notification));
        found.is_some_and(|(account, mute)| mute.silences(notification, account, router))
    }
}

/// Returns `None` if nothing is muted, which is the usual case.
async fn read(
    key: &MuteKey,
    router: &Router,
) -> Result<Option<(Arc<AccountInfo>, ConversationMute)>, StoreError> {
    let Some(account) = router.accounts().find(&key.account).get().await? else {
        return Ok(None);
    };
    let mute = ConversationMute::load(&account, &key.peer, key.is_groupchat, router).await?;
    Ok(mute.map(|mute| (account, mute)))
}
