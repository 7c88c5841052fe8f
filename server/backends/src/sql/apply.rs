//! Dispatches the writes that both databases apply with the same statements.

use meerkat_storage::{ColdChange, StoreError, Write, WriteResult};

use super::executor::SqlTransaction;
use super::items::ItemKey;
use super::{accounts, cold, files, items, pubsub, small_tables};

/// Applies a write for which the database has no statements of its own. The caller has already
/// checked and unwrapped any lease.
pub async fn apply<T: SqlTransaction>(
    sql: &mut T,
    write: Write,
) -> Result<WriteResult, T::Failure> {
    match write {
        Write::SmallTable(write) => return small_tables::apply(sql, write).await,
        Write::Pubsub(write) => return pubsub::apply(sql, write).await,
        Write::SetSecrets { jid, secrets } => {
            let owner = accounts::lock_jid(sql, &jid).await?;
            accounts::set_secrets(sql, owner, secrets).await?;
        }
        Write::SwapSecrets {
            jid,
            expected,
            secrets,
        } => {
            accounts::swap_secrets(sql, &jid, expected, secrets).await?;
        }
        Write::SetBan { jid, reason } => accounts::set_ban(sql, &jid, reason).await?,
        Write::SetItem {
            owner,
            collection,
            key,
            value,
            limit_bytes,
        } => {
            let item = ItemKey::lock(sql, owner, collection, key).await?;
            item.set(sql, value, limit_bytes).await?;
        }
        Write::RemoveItem {
            owner,
            collection,
            key,
        } => {
            let item = ItemKey::lock(sql, owner, collection, key).await?;
            item.remove(sql).await?;
        }
        Write::SwapItem {
            owner,
            collection,
            key,
            expected,
            value,
            limit_bytes,
        } => {
            let item = ItemKey::lock(sql, owner, collection, key).await?;
            item.expect(sql, expected).await?;
            match value {
                Some(value) => item.set(sql, value, limit_bytes).await?,
                None => item.remove(sql).await?,
            }
        }
        Write::SwapSharedItem {
            collection,
            key,
            expected,
            value,
        } => {
            items::swap_shared(sql, &collection, &key, expected, value).await?;
        }
        Write::GrantFile { file, quota } => files::grant(sql, file, quota).await?,
        Write::StoreFile {
            name,
            blob,
            media_type,
        } => {
            files::store(sql, &name, blob, media_type).await?;
        }
        Write::RemoveFile { name } => files::remove(sql, &name).await?,
        Write::Cold(ColdChange::Note { place, due }) => cold::note(sql, &place, due).await?,
        Write::Cold(ColdChange::Forget { place }) => cold::forget_note(sql, &place).await?,
        Write::Cold(ColdChange::Swap { file }) => cold::swap(sql, file).await?,
        Write::Cold(ColdChange::Remove { number }) => cold::remove(sql, number).await?,
        Write::Cold(ColdChange::Trim {
            number,
            owner,
            left,
        }) => match left {
            Some((first, entries)) => cold::trim_part(sql, number, owner, first, entries).await?,
            None => cold::remove_part(sql, number, owner).await?,
        },
        Write::WithLease { lease, .. } => {
            return Err(StoreError::lease_lost(lease.job.name()).into());
        }
        Write::CreateAccount { .. }
        | Write::RemoveAccount { .. }
        | Write::SetLastLogout { .. }
        | Write::SetRosterItem { .. }
        | Write::PutRosterItem { .. }
        | Write::RemoveRosterItem { .. }
        | Write::Subscribe { .. }
        | Write::SetSharedItem { .. }
        | Write::PurgeArchive { .. }
        | Write::Retract { .. }
        | Write::ConfirmEvents { .. }
        | Write::DiscardEvents { .. }
        | Write::Room(_)
        | Write::RoomWithEvents { .. }
        | Write::Cold(ColdChange::Add { .. }) => {
            unreachable!("each database applies this write with its own statements")
        }
    }
    Ok(WriteResult::Done)
}
