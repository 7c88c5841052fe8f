//! Numbers the messages of a batch, and stores them with their checkpoints.

use std::collections::BTreeMap;

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_storage::import::{Appended, ImportBatch, ImportedMessage};
use meerkat_storage::refusal::MESSAGE_BYTES;
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoreLimit};

use super::numbering::{ImportBorder, end_of_slot};
use super::{ImportConnection, one_row};
use crate::sql::executor::Failure;
use crate::sql::value::SqlValue::{Blob, Null, NullBlob, Number};
use crate::sql::value::{SqlRow, list};

/// The last ids of an owner's archive and queue, and its new checkpoint.
#[derive(Default)]
struct Position {
    archived: Option<MessageId>,
    queued: Option<MessageId>,
    checkpoint: Option<Bytes>,
}

type Positions = BTreeMap<AccountNumber, Position>;

pub async fn append(
    sql: &mut dyn ImportConnection,
    border: ImportBorder,
    batch: ImportBatch,
) -> Result<Appended, Failure> {
    let mut messages = batch.messages;
    let mut positions = Positions::new();
    for message in &messages {
        check(message)?;
        positions.entry(message.owner.account).or_default();
    }
    for (owner, checkpoint) in batch.checkpoints {
        positions.entry(owner).or_default().checkpoint = Some(checkpoint);
    }
    for (owner, position) in &mut positions {
        position.load(sql, *owner).await?;
    }
    let first_serial = reserve_serials(sql, messages.len() as u64).await?;
    let appended = number(&mut messages, &mut positions, border, first_serial);
    let ids = appended.ids.iter().copied();
    let mut rows: Vec<(MessageId, ImportedMessage)> = ids.zip(messages).collect();
    rows.sort_unstable_by_key(|(id, message)| (message.owner.account, *id));
    index_former_ids(sql, &rows).await?;
    sql.insert_messages(rows).await?;
    for (owner, position) in positions {
        position.save(sql, owner).await?;
    }
    Ok(appended)
}

fn check(message: &ImportedMessage) -> Result<(), StoreError> {
    let role = message.owner.role;
    if role.waits == role.archived {
        let why = "an imported message must be either archived or queued";
        return Err(StoreError::Conflict(why.to_owned()));
    }
    if message.stanza.len() > MESSAGE_BYTES {
        return Err(StoreError::Full(StoreLimit::MessageBytes));
    }
    Ok(())
}

/// Returns the first of `count` unused serial numbers.
async fn reserve_serials(sql: &mut dyn ImportConnection, count: u64) -> Result<u32, Failure> {
    let reserve = "UPDATE meerkat_import SET next_serial = next_serial + $1 RETURNING next_serial";
    let end = one_row(sql, reserve, &[Number(count)]).await?.number()?;
    if end > u64::from(u32::MAX) {
        let why = format!("an import must have fewer than {} messages", u32::MAX);
        return Err(StoreError::Conflict(why).into());
    }
    Ok((end - count) as u32)
}

fn number(
    messages: &mut [ImportedMessage],
    positions: &mut Positions,
    border: ImportBorder,
    first_serial: u32,
) -> Appended {
    let mut appended = Appended::default();
    for (at, serial) in (0..messages.len()).zip(first_serial..) {
        let owner = messages[at].owner;
        let position = positions.entry(owner.account).or_default();
        let previous = if owner.role.archived {
            &mut position.archived
        } else {
            &mut position.queued
        };
        if border.is_in_future(messages[at].time) {
            let following = || next_valid_time(&messages[at..], owner.account, border);
            let time = previous.map_or_else(following, end_of_slot);
            messages[at].time = time;
            appended.redated += 1;
        }
        let id = border.next_id(*previous, messages[at].time, serial);
        *previous = Some(id);
        appended.ids.push(id);
    }
    appended
}

fn next_valid_time(
    messages: &[ImportedMessage],
    owner: AccountNumber,
    border: ImportBorder,
) -> Millis {
    messages
        .iter()
        .find(|message| message.owner.account == owner && !border.is_in_future(message.time))
        .map_or(end_of_slot(border.0), |message| message.time)
}

async fn index_former_ids(
    sql: &mut dyn ImportConnection,
    rows: &[(MessageId, ImportedMessage)],
) -> Result<(), Failure> {
    let former: Vec<[u64; 3]> = rows
        .iter()
        .filter(|(_, message)| message.owner.role.archived)
        .filter_map(|(id, message)| Some([message.owner.account.0, id.0, message.former_id?.0]))
        .collect();
    sql.run(sql.import_dialect().insert_former_ids, &[list(&former)])
        .await?;
    Ok(())
}

impl Position {
    async fn load(
        &mut self,
        sql: &mut dyn ImportConnection,
        owner: AccountNumber,
    ) -> Result<(), Failure> {
        let select = "SELECT (SELECT last FROM import_archive WHERE owner = $1),
            (SELECT max(id) FROM waiting WHERE owner = $1) FROM account WHERE number = $1";
        let row = sql.rows(select, &[Number(owner.0)]).await?.pop();
        let mut row = row.ok_or_else(|| StoreError::no_owner(owner))?;
        self.archived = row.optional(SqlRow::number)?.map(MessageId);
        self.queued = row.optional(SqlRow::number)?.map(MessageId);
        Ok(())
    }

    async fn save(
        self,
        sql: &mut dyn ImportConnection,
        owner: AccountNumber,
    ) -> Result<(), Failure> {
        let upsert = "INSERT INTO import_archive (owner, last, checkpoint) VALUES ($1, $2, $3)
            ON CONFLICT (owner) DO UPDATE SET last = $2, checkpoint = coalesce($3, import_archive.checkpoint)";
        let last = self.archived.map_or(Null, |id| Number(id.0));
        let checkpoint = self.checkpoint.map_or(NullBlob, Blob);
        sql.run(upsert, &[Number(owner.0), last, checkpoint])
            .await?;
        Ok(())
    }
}
