//! Roster writes: changes to one account's items, and subscription changes, which affect two
//! rosters.
//!
//! A change never loads a whole roster. One statement reads both accounts with the row that each
//! has for the other, and one statement per account writes them back.

use meerkat_storage::roster::REMEMBERED_REMOVALS;
use meerkat_storage::subscription::{Pair, Party, PartyJid, RosterLocation, Side};
use meerkat_storage::{
    AccountNumber, RosterItem, RosterLimits, RosterVersion, StoreError, WriteResult,
};
use smallvec::SmallVec;
use sqlx::postgres::PgConnection;
use xmpp_core::BareJid;

use crate::postgres::failure::{ErrorContext, WriteFailure};
use crate::postgres::rows::SideRow;
use crate::sql::accounts::lock;

/// Selects two accounts, each with its roster row for the other.
const SIDES: &str = "SELECT roster_epoch # (SELECT generation FROM lineage WHERE one) AS roster_epoch,
        roster_counter, roster_forgotten, contact, name, groups, subscription,
        ask, approved, request, listed, changed, number, jid
    FROM account LEFT JOIN roster ON owner = number AND contact = CASE WHEN jid = $1 THEN $2 ELSE $1 END
    WHERE jid IN ($1, $2)";
/// Selects an account with its roster row for one contact.
const SIDE: &str =
    "SELECT roster_epoch # (SELECT generation FROM lineage WHERE one) AS roster_epoch,
        roster_counter, roster_forgotten, contact, name, groups, subscription,
        ask, approved, request, listed, changed, number, jid
    FROM account LEFT JOIN roster ON owner = number AND contact = $2
    WHERE number = $1";

/// Writes a contact's row. $1 is the owner, and $2 the version counter of the roster push, if there
/// was one.
macro_rules! put_item {
    ($before:literal) => {
        concat!(
            $before,
            "INSERT INTO roster AS r
                 (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
             VALUES ($1, $3, $4, $5, $6, $7, $8, $9, $10, coalesce($2::bigint, 0))
             ON CONFLICT (owner, contact) DO UPDATE SET name = $4, groups = $5, subscription = $6, ask = $7,
                 approved = $8, request = $9, listed = $10, changed = coalesce($2::bigint, r.changed)"
        )
    };
}

/// Writes a change that is invisible to clients, and so has no roster push.
const PUT: &str = put_item!("");
const PUT_PUSHED: &str = put_item!(
    "WITH counted AS (UPDATE account SET roster_counter = $2 WHERE number = $1),
         back AS (DELETE FROM roster_removed WHERE owner = $1 AND contact = $3)
     "
);

/// An account with its roster item for one contact.
struct AccountSide {
    number: AccountNumber,
    jid: String,
    version: RosterVersion,
    item: Option<RosterItem>,
}

/// Applies a client's roster set.
pub async fn set(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    contact: BareJid,
    name: String,
    groups: Vec<String>,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    let own = side(connection, named, owner, &contact).await?;
    let item = own
        .item
        .clone()
        .unwrap_or_else(|| RosterItem::unlisted(contact));
    list(
        connection,
        own,
        RosterItem {
            name,
            groups,
            ..item
        },
        limit,
    )
    .await
}

/// Writes a roster item on behalf of the operator.
pub async fn put(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    item: RosterItem,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    let own = side(connection, named, owner, &item.contact).await?;
    let request = own.item.as_ref().and_then(|item| item.request.clone());
    list(connection, own, item.normalized(request), limit).await
}

async fn list(
    connection: &mut PgConnection,
    own: AccountSide,
    item: RosterItem,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    let is_new = !own.item.is_some_and(|item| item.listed);
    if is_new && limit < u32::MAX && counts(connection, own.number).await?.0 >= limit {
        return Err(StoreError::roster_full(limit).into());
    }
    let item = RosterItem {
        listed: true,
        ..item
    };
    let version = RosterVersion {
        counter: own.version.counter + 1,
        ..own.version
    };
    write_item(connection, own.number, &item, Some(version)).await?;
    Ok(WriteResult::Item(item, version))
}

pub async fn remove(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: BareJid,
    contact: BareJid,
    contact_is_local: bool,
) -> Result<WriteResult, WriteFailure> {
    let contact = PartyJid::new(contact, contact_is_local);
    let mut parties = Parties::new(connection, named);
    let mut pair = parties
        .pair(PartyJid::new(owner, true), contact, RosterLimits::NONE)
        .await?;
    let effects = pair.remove()?;
    let written = pair.written(effects);
    parties.write_back(pair).await?;
    Ok(written)
}

/// Loads and saves the local sides of a subscription.
pub struct Parties<'a> {
    connection: &'a mut PgConnection,
    named: &'a ErrorContext,
    /// The parties that have a local account.
    owners: SmallVec<[(BareJid, AccountNumber); 2]>,
}

impl<'a> Parties<'a> {
    pub fn new(connection: &'a mut PgConnection, named: &'a ErrorContext) -> Parties<'a> {
        Parties {
            connection,
            named,
            owners: SmallVec::new(),
        }
    }

    /// Locks and loads both parties.
    pub async fn pair(
        &mut self,
        from: PartyJid,
        to: PartyJid,
        limits: RosterLimits,
    ) -> Result<Pair, WriteFailure> {
        let local = [&from, &to].into_iter().filter(|party| party.is_local);
        let local: Vec<&str> = local.map(|party| party.jid.as_str()).collect();
        let hold =
            "SELECT number FROM account WHERE jid = ANY ($1) ORDER BY number FOR NO KEY UPDATE";
        sqlx::query(hold)
            .bind(local)
            .execute(&mut *self.connection)
            .await?;
        // A separate statement, so that it sees the commits of the transactions that the previous
        // statement waited for.
        let rows = sqlx::query_as(SIDES)
            .bind(from.jid.as_str())
            .bind(to.jid.as_str());
        let rows: Vec<SideRow> = rows.fetch_all(&mut *self.connection).await?;
        let sides: Vec<AccountSide> = rows
            .into_iter()
            .map(|row| own(row, self.named))
            .collect::<Result<_, _>>()?;
        // `from` may gain an item, and `to` a request.
        let from_home = self
            .home(
                &sides,
                &from,
                RosterLimits {
                    requests: u32::MAX,
                    ..limits
                },
            )
            .await?;
        let to_home = self
            .home(
                &sides,
                &to,
                RosterLimits {
                    items: u32::MAX,
                    ..limits
                },
            )
            .await?;
        let from = Party {
            jid: from.jid,
            home: from_home,
        };
        Ok(Pair {
            from,
            to: Party {
                jid: to.jid,
                home: to_home,
            },
            limits,
        })
    }

    async fn home(
        &mut self,
        sides: &[AccountSide],
        party: &PartyJid,
        limits: RosterLimits,
    ) -> Result<RosterLocation, WriteFailure> {
        let jid = &party.jid;
        if !party.is_local {
            return Ok(RosterLocation::Remote);
        }
        let Some(own) = sides.iter().find(|own| own.jid == jid.as_str()) else {
            return Ok(RosterLocation::Missing);
        };
        self.owners.push((jid.clone(), own.number));
        let is_listed = own.item.as_ref().is_some_and(|item| item.listed);
        let (listed, requests) = if limits != RosterLimits::NONE && !is_listed {
            counts(self.connection, own.number).await?
        } else {
            (0, 0)
        };
        Ok(RosterLocation::Local(Side::new(
            own.version,
            own.item.clone(),
            listed,
            requests,
        )))
    }

    pub async fn write_back(&mut self, pair: Pair) -> Result<(), WriteFailure> {
        let contacts = [pair.to.jid.clone(), pair.from.jid.clone()];
        for (party, contact) in [pair.from, pair.to].into_iter().zip(contacts) {
            let owner = self.owners.iter().find(|(jid, _)| *jid == party.jid);
            if let (RosterLocation::Local(side), Some((_, owner))) = (party.home, owner)
                && side.changed
            {
                write_side(self.connection, *owner, &contact, side).await?;
            }
        }
        Ok(())
    }
}

async fn write_side(
    connection: &mut PgConnection,
    owner: AccountNumber,
    contact: &BareJid,
    side: Side,
) -> Result<(), sqlx::Error> {
    if let Some(item) = &side.item {
        return write_item(connection, owner, item, side.pushed.then_some(side.version)).await;
    }
    let remove = sqlx::query("DELETE FROM roster WHERE owner = $1 AND contact = $2");
    remove
        .bind(owner.0 as i64)
        .bind(contact.as_str())
        .execute(&mut *connection)
        .await?;
    if side.pushed {
        let set = sqlx::query("UPDATE account SET roster_counter = $1 WHERE number = $2");
        set.bind(side.version.counter as i64)
            .bind(owner.0 as i64)
            .execute(&mut *connection)
            .await?;
        remember_removal(connection, owner, contact, side.version.counter).await?;
    }
    Ok(())
}

/// Writes a roster item. If `version` is given, the change was pushed, and the roster advances to
/// that version.
async fn write_item(
    connection: &mut PgConnection,
    owner: AccountNumber,
    item: &RosterItem,
    version: Option<RosterVersion>,
) -> Result<(), sqlx::Error> {
    sqlx::query(if version.is_some() { PUT_PUSHED } else { PUT })
        .bind(owner.0 as i64)
        .bind(version.map(|version| version.counter as i64))
        .bind(item.contact.as_str())
        .bind(&item.name)
        .bind(&item.groups)
        .bind(item.subscription.as_str())
        .bind(item.ask)
        .bind(item.approved)
        .bind(item.request.as_deref())
        .bind(item.listed)
        .execute(connection)
        .await?;
    Ok(())
}

/// Records a removal for roster versioning. Only the newest are kept; `roster_forgotten` holds the
/// version of the last one discarded.
async fn remember_removal(
    connection: &mut PgConnection,
    owner: AccountNumber,
    contact: &BareJid,
    counter: u64,
) -> Result<(), sqlx::Error> {
    let remember =
        sqlx::query("INSERT INTO roster_removed (owner, changed, contact) VALUES ($1, $2, $3)");
    remember
        .bind(owner.0 as i64)
        .bind(counter as i64)
        .bind(contact.as_str())
        .execute(&mut *connection)
        .await?;
    let forgotten: Option<i64> = sqlx::query_scalar(
        "SELECT changed FROM roster_removed WHERE owner = $1 ORDER BY changed DESC LIMIT 1 OFFSET $2",
    )
    .bind(owner.0 as i64)
    .bind(REMEMBERED_REMOVALS as i64)
    .fetch_optional(&mut *connection)
    .await?;
    let Some(forgotten) = forgotten else {
        return Ok(());
    };
    let forget = sqlx::query("DELETE FROM roster_removed WHERE owner = $1 AND changed <= $2");
    forget
        .bind(owner.0 as i64)
        .bind(forgotten)
        .execute(&mut *connection)
        .await?;
    let note = sqlx::query("UPDATE account SET roster_forgotten = $1 WHERE number = $2");
    note.bind(forgotten)
        .bind(owner.0 as i64)
        .execute(connection)
        .await?;
    Ok(())
}

/// Locks the account and loads its item for `contact`. Fails if the account does not exist.
async fn side(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    contact: &BareJid,
) -> Result<AccountSide, WriteFailure> {
    lock(connection, owner).await?;
    let row = sqlx::query_as(SIDE)
        .bind(owner.0 as i64)
        .bind(contact.as_str())
        .fetch_one(connection);
    Ok(own(row.await?, named)?)
}

fn own(row: SideRow, named: &ErrorContext) -> Result<AccountSide, StoreError> {
    let SideRow {
        number,
        jid,
        roster,
    } = row;
    Ok(AccountSide {
        number: AccountNumber(number as u64),
        jid,
        version: roster.version(),
        item: roster.item(named)?,
    })
}

/// Returns the numbers of listed roster items and of stored requests from unlisted contacts.
async fn counts(
    connection: &mut PgConnection,
    owner: AccountNumber,
) -> Result<(u32, u32), sqlx::Error> {
    let (listed, requests): (i64, i64) = sqlx::query_as(
        "SELECT count(*) FILTER (WHERE listed), count(*) FILTER (WHERE NOT listed) FROM roster WHERE owner = $1",
    )
    .bind(owner.0 as i64)
    .fetch_one(connection)
    .await?;
    Ok((
        u32::try_from(listed).unwrap_or(u32::MAX),
        u32::try_from(requests).unwrap_or(u32::MAX),
    ))
}
