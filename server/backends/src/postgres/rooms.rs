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

type ClaimedRow = (i64, String, String, Vec<u8>, Option<i64>);

impl Postgres {
    pub(super) fn claim<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let jids: Vec<&str> = rooms.iter().map(BareJid::as_str).collect();
            // A claim whose reply was lost can safely be repeated.
            let epochs: Vec<(i64, String, i64)> =
                self.pool.all(&|| sqlx::query_as(CLAIM).bind(&jids)).await?;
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
                .all(&|| sqlx::query_as(CLAIMED).bind(&numbers).bind(rooms::CLAIMED))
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
}
