//! Distinguishes an account's messages from those of a deleted account with the same name. A room
//! records only the JID of a message's sender.

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, RemoteJidHash, StoreError};
use xmpp_core::{BareJid, Kind};

use super::Rooms;
use super::log::Message;

/// The messages from a JID that belong to its current account.
pub struct Authorship {
    since: Millis,
    /// An import may create an account after the time of its messages.
    includes_imported: bool,
}

impl Authorship {
    pub fn covers(&self, message: &Message) -> bool {
        message.time >= self.since || (self.includes_imported && message.is_imported())
    }

    /// Returns whether a room's archive has messages of an earlier account with the author's name.
    pub async fn has_predecessor_in(
        &self,
        room: AccountNumber,
        author: &BareJid,
        router: &Router,
    ) -> Result<bool, StoreError> {
        let filter = ArchiveFilter {
            with: Some(RemoteJidHash::of(author)),
            ..ArchiveFilter::default()
        };
        let oldest = router.store().archived(room, &filter, PageEnd::Oldest, 1);
        let oldest = oldest.await?.pop();
        let oldest = oldest.and_then(|saved| Message::read(&saved, room, router));
        Ok(oldest.is_some_and(|message| !self.covers(&message)))
    }
}

impl Rooms {
    /// Returns whether a room's archive has messages of an earlier account with this name.
    pub(super) async fn has_predecessor(
        &self,
        account: &BareJid,
        room: AccountNumber,
        router: &Router,
    ) -> Result<bool, StoreError> {
        let authorship = self.authorship(account, router).await?;
        authorship.has_predecessor_in(room, account, router).await
    }

    /// Returns the authorship of a JID. Without a local account, it covers all messages of the JID.
    pub(super) async fn authorship(
        &self,
        author: &BareJid,
        router: &Router,
    ) -> Result<Authorship, StoreError> {
        if router.is_served(author.domain())
            && let Some(account) = router.store().account(author).await?
        {
            let may_reuse_name = self.occupant_ids.is_numbered(account.number, router);
            return Ok(Authorship {
                since: account.created,
                includes_imported: !may_reuse_name.await?,
            });
        }
        Ok(Authorship {
            since: 0,
            includes_imported: true,
        })
    }
}

/// Returns the number of a local account. Accounts and rooms are numbered in the order of their
/// creation.
pub async fn account_number(
    account: &BareJid,
    router: &Router,
) -> Result<Option<AccountNumber>, StoreError> {
    if !router.is_served(account.domain()) {
        return Ok(None);
    }
    let found = router.accounts().find_recipient(account, Kind::Message);
    Ok(found.get().await?.map(|account| account.number))
}
