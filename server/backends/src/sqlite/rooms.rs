//! MUC rooms in SQLite. On a standalone server, a room's fence is never superseded.

use meerkat_storage::*;
use xmpp_core::BareJid;

use super::Sqlite;
use super::read::contact;

const ROOMS: &str = "SELECT number, jid, value FROM account CROSS JOIN item ON owner = number AND collection = ?2 AND key = ''
    WHERE domain = ?1 AND jid > ?3 ORDER BY jid LIMIT ?4";
const AFFILIATIONS: &str =
    "SELECT number, jid, value FROM item CROSS JOIN account ON number = owner
    WHERE collection = 'affiliation' AND key = ? AND owner > ? ORDER BY owner LIMIT ?";

impl RoomStore for Sqlite {
    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let mut claimed = Vec::new();
            for jid in rooms {
                if let Some(account) = self.account(jid).await? {
                    claimed.push(
                        rooms::read_claimed(
                            self,
                            jid,
                            Fence {
                                room: account.number,
                                epoch: 0,
                            },
                        )
                        .await?,
                    );
                }
            }
            Ok(claimed)
        })
    }

    fn save_for_room<'a>(
        &'a self,
        _: Fence,
        drafts: Vec<NewMessage>,
    ) -> StoreFut<'a, Vec<MessageId>> {
        self.save(drafts)
    }

    fn rooms<'a>(
        &'a self,
        domain: &'a str,
        collection: &'a str,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let query = sqlx::query_as(ROOMS)
            .bind(domain)
            .bind(collection)
            .bind(after)
            .bind(limit as i64);
        Box::pin(async { self.room_items(self.all(query).await?) })
    }

    fn affiliations_of<'a>(
        &'a self,
        jid: &'a BareJid,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let query = sqlx::query_as(AFFILIATIONS)
            .bind(jid.as_str())
            .bind(after.0 as i64)
            .bind(limit as i64);
        Box::pin(async { self.room_items(self.all(query).await?) })
    }
}

impl Sqlite {
    fn room_items(&self, rows: Vec<(i64, String, Vec<u8>)>) -> Result<Vec<RoomItem>, StoreError> {
        rows.into_iter()
            .map(|(number, jid, value)| {
                Ok((
                    AccountNumber(number as u64),
                    contact(&jid, &self.context)?,
                    value.into(),
                ))
            })
            .collect()
    }
}
