//! MUC rooms in PostgreSQL. Claiming any number of rooms takes two statements, because a failed
//! node can leave thousands.

use std::collections::HashMap;

use meerkat_storage::*;
use xmpp_core::BareJid;

use super::Postgres;
use super::rows::contact;

const CLAIM: &str = "SELECT room, address, claimed FROM meerkat_claim_rooms($1)";
const CLAIMED: &str = "SELECT owner, collection, key, value,
        CASE collection WHEN 'room' THEN (SELECT id FROM archive WHERE archive.owner = item.owner ORDER BY id DESC LIMIT 1) END
    FROM item WHERE owner = ANY ($1) AND collection = ANY ($2)";
/// The range and the order select the index `account_of_domain`, as in `Users::accounts`.
const ROOMS: &str = "SELECT number, jid, value FROM account
    CROSS JOIN LATERAL (SELECT value FROM item WHERE owner = number AND collection = $2 AND key = '' OFFSET 0) AS item
    WHERE (domain, jid) > ($1, $3) AND domain <= $1 ORDER BY domain, jid LIMIT $4";
const AFFILIATIONS: &str =
    "SELECT owner, (SELECT jid FROM account WHERE number = owner), value FROM item
    WHERE collection = 'affiliation' AND key = $1 AND owner > $2 ORDER BY owner LIMIT $3";

type ClaimedRow = (i64, String, String, Vec<u8>, Option<i64>);

impl RoomStore for Postgres {
    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let jids: Vec<&str> = rooms.iter().map(BareJid::as_str).collect();
            // A claim whose reply was lost can safely be repeated.
            let epochs: Vec<(i64, String, i64)> =
                self.pool.all(|| sqlx::query_as(CLAIM).bind(&jids)).await?;
            let mut claimed = HashMap::new();
            for (number, jid, epoch) in epochs {
                let fence = Fence {
                    room: AccountNumber(number as u64),
                    epoch: epoch as u64,
                };
                let jid = contact(&jid, self.pool.context())?;
                claimed.insert(
                    number,
                    ClaimedRoom {
                        jid,
                        fence,
                        newest: MessageId(0),
                        items: Vec::new(),
                    },
                );
            }
            let numbers: Vec<i64> = claimed.keys().copied().collect();
            let rows: Vec<ClaimedRow> = self
                .pool
                .all(|| sqlx::query_as(CLAIMED).bind(&numbers).bind(rooms::CLAIMED))
                .await?;
            for (number, collection, key, value, newest) in rows {
                claimed.entry(number).and_modify(|room| {
                    room.newest = room
                        .newest
                        .max(MessageId(newest.unwrap_or_default() as u64));
                    room.items.push((collection, key, value.into()));
                });
            }
            Ok(claimed.into_values().collect())
        })
    }

    fn save_for_room<'a>(
        &'a self,
        fence: Fence,
        drafts: Vec<NewMessage>,
    ) -> StoreFut<'a, Vec<MessageId>> {
        Box::pin(self.save_fenced(Some(fence), drafts))
    }

    fn rooms<'a>(
        &'a self,
        domain: &'a str,
        collection: &'a str,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let query = move || {
            sqlx::query_as(ROOMS)
                .bind(domain)
                .bind(collection)
                .bind(after)
                .bind(limit as i64)
        };
        Box::pin(async move { self.room_items(self.pool.all(query).await?) })
    }

    fn affiliations_of<'a>(
        &'a self,
        jid: &'a BareJid,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let query = move || {
            sqlx::query_as(AFFILIATIONS)
                .bind(jid.as_str())
                .bind(after.0 as i64)
                .bind(limit as i64)
        };
        Box::pin(async move { self.room_items(self.pool.all(query).await?) })
    }
}

impl Postgres {
    fn room_items(&self, rows: Vec<(i64, String, Vec<u8>)>) -> Result<Vec<RoomItem>, StoreError> {
        rows.into_iter()
            .map(|(number, jid, value)| {
                Ok((
                    AccountNumber(number as u64),
                    contact(&jid, self.pool.context())?,
                    value.into(),
                ))
            })
            .collect()
    }
}
