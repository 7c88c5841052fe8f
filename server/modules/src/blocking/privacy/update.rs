//! Stores changes to privacy lists, and keeps the block list in sync with the default list
//! (XEP-0191 section 5).

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::{COLLECTION, KEY, PrivacyLists};
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{SmallTableWrite, StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Jid, StanzaError};

use super::super::list::{current, push_difference};

/// Size limit for all lists of one account, encoded as JSON.
const LIMIT_BYTES: u64 = 1 << 20;
/// Maximum number of attempts when other nodes change the same lists concurrently.
const ATTEMPTS: usize = 8;

type Edit<'a> = &'a (dyn Fn(&mut PrivacyLists) -> Result<(), StanzaError> + Sync);

/// Applies `edit` to the account's lists. On return, all nodes enforce the new lists, and presence
/// has been updated to match.
pub async fn update(
    account: &AccountInfo,
    edit: Edit<'_>,
    block_list_limit: u32,
    router: &Arc<Router>,
) -> Result<(), StanzaError> {
    let _permit = router
        .lock_accounts(std::slice::from_ref(&account.jid))
        .await;
    let read = || current(account, router);
    let before = read().await?.ok_or_else(StanzaError::item_not_found)?;
    let stored = store(account, edit, block_list_limit, router).await;
    // Refresh even after an error: the privacy lists may have been written without the block list.
    router.refresh_account(&account.jid).await;
    if let Some(after) = read()
        .await?
        .filter(|after| after.privacy != before.privacy)
    {
        router.send_visibility_change(&before, &after).await;
        push_difference(&before, &after, router);
    }
    stored
}

async fn store(
    account: &AccountInfo,
    edit: Edit<'_>,
    limit: u32,
    router: &Router,
) -> Result<(), StanzaError> {
    let owner = account.number;
    let failed = |error: StoreError| stanza_error(&error);
    for _ in 0..ATTEMPTS {
        let expected = router
            .store()
            .item(owner, COLLECTION, KEY)
            .await
            .map_err(failed)?;
        let blocked = router
            .store()
            .small_tables()
            .blocked(owner)
            .await
            .map_err(failed)?;
        let stored: Option<PrivacyLists> = expected
            .as_deref()
            .map(decode)
            .transpose()
            .map_err(failed)?;
        let mut before = stored.unwrap_or_default();
        before.merge_block_list(&blocked);
        let mut after = before.clone();
        edit(&mut after)?;
        if after == before {
            return Ok(());
        }
        let old: BTreeSet<Jid> = blocked.into_iter().collect();
        let new = after.block_list();
        if new.len() > limit as usize && !new.is_subset(&old) {
            router.metrics().limit_reached(LimitKind::BlockListItems);
            return Err(retry_later_error()
                .with_text(format!("the default list can block at most {limit} JIDs")));
        }
        let swap = Write::SwapItem {
            owner,
            collection: COLLECTION.to_owned(),
            key: KEY.to_owned(),
            expected,
            value: (!after.lists.is_empty()).then(|| encode(&after)),
            limit_bytes: LIMIT_BYTES,
        };
        match write(account, swap, router).await {
            Ok(()) => {
                return replace_block_list(account, &old, &new, router)
                    .await
                    .map_err(failed);
            }
            Err(StoreError::Conflict(_)) => {}
            Err(StoreError::Full(reached)) => {
                return Err(StanzaError::not_acceptable().with_text(reached.to_string()));
            }
            Err(error) => return Err(failed(error)),
        }
    }
    Err(retry_later_error())
}

/// Adds before it removes, so that a failure in between leaves too much blocked rather than too
/// little.
async fn replace_block_list(
    account: &AccountInfo,
    old: &BTreeSet<Jid>,
    new: &BTreeSet<Jid>,
    router: &Router,
) -> Result<(), StoreError> {
    let owner = account.number;
    if !new.is_subset(old) {
        let jids = new.difference(old).cloned().collect();
        write(
            account,
            Write::SmallTable(SmallTableWrite::Block {
                owner,
                jids,
                limit: u32::MAX,
            }),
            router,
        )
        .await?;
    }
    if !old.is_subset(new) {
        write(
            account,
            Write::SmallTable(SmallTableWrite::Unblock {
                owner,
                jids: old.difference(new).cloned().collect(),
            }),
            router,
        )
        .await?;
    }
    Ok(())
}

async fn write(account: &AccountInfo, write: Write, router: &Router) -> Result<(), StoreError> {
    let change = router
        .accounts()
        .begin(std::slice::from_ref(&account.jid))
        .await;
    let written = router.store().write(write).await;
    change.end(&written, &[]).await;
    written.map(drop)
}
