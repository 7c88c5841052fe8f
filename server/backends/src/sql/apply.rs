//! Dispatches the writes that both databases apply with the same statements.

use meerkat_storage::subscription::PartyJid;
use meerkat_storage::{ColdChange, StoreError, Write, WriteResult};

use super::engine::Engine;
use super::executor::Failure;
use super::items::ItemKey;
use super::rosters::write::{self as roster, LoadedPair};
use super::{accounts, cold, files, items, pubsub, rooms, small_tables};

/// Applies a write for which the database has no statements of its own. The caller has already
/// checked and unwrapped any lease.
pub async fn apply(engine: &mut dyn Engine, write: Write) -> Result<WriteResult, Failure> {
    let sql = engine.sql();
    match write {
        Write::CreateAccount {
            jid,
            secrets,
            time,
            roster_epoch,
        } => {
            let owner = accounts::create(sql, &jid, secrets, time, roster_epoch).await?;
            return Ok(WriteResult::Account(owner));
        }
        Write::RemoveAccount { jid } => {
            let effects = accounts::remove(engine, &jid).await?;
            return Ok(WriteResult::Effects(effects, Vec::new()));
        }
        Write::SetRosterItem {
            owner,
            contact,
            name,
            groups,
            limit,
        } => return roster::set(engine, owner, contact, name, groups, limit).await,
        Write::PutRosterItem { owner, item, limit } => {
            return roster::put(engine, owner, item, limit).await;
        }
        Write::RemoveRosterItem {
            owner,
            contact,
            contact_is_local,
        } => return roster::remove(engine, owner, PartyJid::new(contact, contact_is_local)).await,
        // The caller prepares and flushes the rows, because consecutive subscriptions share them.
        Write::Subscribe {
            from,
            to,
            verb,
            from_is_local,
            to_is_local,
            stanza,
            limits,
        } => {
            let from = PartyJid::new(from, from_is_local);
            let to = PartyJid::new(to, to_is_local);
            let mut loaded = LoadedPair::load(engine, from, to, limits).await?;
            let effects = loaded.pair.send(verb, &stanza)?;
            let written = loaded.pair.written(effects);
            loaded.store(engine).await?;
            return Ok(written);
        }
        Write::Room(write) | Write::RoomWithEvents { write, .. } => {
            return rooms::apply(engine, write).await;
        }
        Write::Retract { id, tombstone, .. } => engine.replace_message(id, tombstone).await?,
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
        }
        | Write::SwapItemWithEvents {
            owner,
            collection,
            key,
            expected,
            value,
            limit_bytes,
            ..
        } => {
            let item = ItemKey::lock(sql, owner, collection, key).await?;
            item.expect(sql, expected).await?;
            match value {
                Some(value) => item.set(sql, value, limit_bytes).await?,
                None => item.remove(sql).await?,
            }
        }
        Write::SetSharedItem {
            collection,
            key,
            value,
            limit,
        } => items::set_shared(sql, &collection, &key, value, limit).await?,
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
        Write::Cold(ColdChange::Add { file, parts }) => cold::add(sql, file, &parts).await?,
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
        Write::SetLastLogout { .. }
        | Write::PurgeArchive { .. }
        | Write::ConfirmEvents { .. }
        | Write::DiscardEvents { .. } => {
            unreachable!("each database applies this write with its own statements")
        }
    }
    Ok(WriteResult::Done)
}
