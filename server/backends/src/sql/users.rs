//! Reads of accounts.

use meerkat_base::time::Millis;
use meerkat_storage::routing::{RoutingRecord, WithRoster};
use meerkat_storage::{Account, AccountNumber, Secrets, StoreFut, Users};
use xmpp_core::BareJid;

use super::credentials::{SECRETS, secrets_of};
use super::executor::{Dialect, SqlReads};
use super::value::SqlValue::Number;
use super::value::{InvalidRow, SqlRow, list, text};

impl Users for SqlReads {
    fn account<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Account>> {
        self.optional(
            select_accounts(self.dialect(), "jid = $1"),
            [text(jid)],
            account,
        )
    }

    fn routing_record<'a>(
        &'a self,
        jid: &'a BareJid,
        with_roster: WithRoster,
    ) -> StoreFut<'a, Option<RoutingRecord>> {
        Box::pin(async move {
            let read = self.read_routing(jid, with_roster).await?;
            Ok(read.map(|read| read.record))
        })
    }

    fn secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>> {
        let rows = self.0.rows(SECRETS.into(), vec![text(jid)]);
        self.parsed(rows, (), |rows, ()| secrets_of(rows))
    }

    fn accounts<'a>(
        &'a self,
        domain: &'a str,
        after: Option<&'a BareJid>,
        limit: usize,
    ) -> StoreFut<'a, Vec<Account>> {
        let sql = select_accounts(self.dialect(), self.dialect().page_of_domain) + " LIMIT $3";
        let after = after.map_or("", |after| after.as_str());
        self.all(
            sql,
            [text(domain), text(after), Number(limit as u64)],
            account,
        )
    }

    fn count_accounts<'a>(&'a self, domain: &'a str) -> StoreFut<'a, u64> {
        let sql = "SELECT count(*) FROM account WHERE domain = $1";
        self.one(sql, [text(domain)], SqlRow::number)
    }

    fn last_logout<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>> {
        let sql = format!(
            "SELECT {}, last_status FROM account WHERE number = $1 AND last_logout IS NOT NULL",
            (self.dialect().from_time)("last_logout")
        );
        self.optional(sql, [Number(owner.0)], |row| Ok((row.time()?, row.text()?)))
    }

    fn logout_times<'a>(
        &'a self,
        owners: &'a [AccountNumber],
    ) -> StoreFut<'a, Vec<(AccountNumber, Millis)>> {
        let sql = format!(
            "SELECT number, {} FROM account WHERE number {} AND last_logout IS NOT NULL",
            (self.dialect().from_time)("last_logout"),
            (self.dialect().one_of_numbers)("$1")
        );
        self.all(sql, [list(owners)], |row| {
            Ok((AccountNumber(row.number()?), row.time()?))
        })
    }
}

pub(super) fn select_accounts(dialect: &Dialect, condition: &str) -> String {
    let created = (dialect.from_time)("created");
    format!("SELECT number, jid, {created}, banned FROM account WHERE {condition}")
}

pub(super) fn account(row: &mut SqlRow) -> Result<Account, InvalidRow> {
    Ok(Account {
        number: AccountNumber(row.number()?),
        jid: row.bare_jid()?,
        created: row.time()?,
        banned: row.optional(SqlRow::text)?,
    })
}
