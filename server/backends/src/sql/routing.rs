//! The statement that reads an account's [`RoutingRecord`].
//!
//! It is a union of four queries, whose rows have the same eight columns:
//!
//! | Kind | Text | Blob | Five integers |
//! |---|---|---|---|
//! | setting | collection | value | |
//! | account | | | number, banned, roster epoch, roster counter, queued messages |
//! | blocked | JID | | |
//! | contact | JID | | to, from, ask, listed, has a request |

use bytes::Bytes;
use meerkat_storage::routing::{
    ARCHIVE_PREFERENCES, Contact, PRIVACY_LISTS, PUSH_REGISTRATIONS, RosterSummary, RoutingRecord,
    SettingItem, WithRoster,
};
use meerkat_storage::{AccountNumber, RosterVersion, StoreError, Subscription};
use xmpp_core::BareJid;

use super::executor::SqlReads;
use super::value::{InvalidRow, SqlRow, text};

const SETTING: u64 = 0;
const ACCOUNT: u64 = 1;
const BLOCKED: u64 = 2;
const CONTACT: u64 = 3;

/// A database's statements, one for each [`WithRoster`]. A parameter in its place would make
/// PostgreSQL plan the statement at every call.
pub struct RoutingStatements {
    always: String,
    for_message: String,
    never: String,
}

/// The result for an account that exists.
pub struct RoutingRead {
    /// The account.
    pub record: RoutingRecord,
    /// The value of the expression `queued` for [`WithRoster::ForMessage`], and otherwise 0.
    pub queued: u64,
}

impl RoutingStatements {
    /// Builds the statements from two expressions over the table `account`: the epoch of its
    /// roster, and the length of its offline queue.
    pub fn new(epoch: &str, queued: &str) -> RoutingStatements {
        let has_rules = format!(
            "AND EXISTS (SELECT 1 FROM item WHERE item.owner = number AND {})",
            is_one_of(&[ARCHIVE_PREFERENCES, PRIVACY_LISTS])
        );
        RoutingStatements {
            always: without_roster(epoch, "0") + &roster(""),
            for_message: without_roster(epoch, queued) + &roster(&has_rules),
            never: without_roster(epoch, "0"),
        }
    }

    /// Returns the statement, whose parameter is the account's JID.
    pub fn text(&self, with_roster: WithRoster) -> &str {
        match with_roster {
            WithRoster::Always => &self.always,
            WithRoster::ForMessage => &self.for_message,
            WithRoster::Never => &self.never,
        }
    }
}

impl SqlReads {
    /// Reads an account, or returns `None` if it does not exist.
    pub async fn read_routing(
        &self,
        jid: &BareJid,
        with_roster: WithRoster,
    ) -> Result<Option<RoutingRead>, StoreError> {
        let sql = self.dialect().routing.text(with_roster);
        let rows = self.0.rows(sql.into(), vec![text(jid)]).await?;
        parse(rows, with_roster).map_err(|error| self.0.damaged(error))
    }
}

/// The settings come first, because PostgreSQL takes the types of the NULLs from them.
fn without_roster(epoch: &str, queued: &str) -> String {
    let is_setting = is_one_of(&[ARCHIVE_PREFERENCES, PRIVACY_LISTS, PUSH_REGISTRATIONS]);
    format!(
        "SELECT {SETTING}, collection, value, 0, 0, 0, 0, 0
        FROM account JOIN item ON owner = number WHERE account.jid = $1 AND {is_setting}
        UNION ALL SELECT {ACCOUNT}, NULL, NULL, number, CAST(banned IS NOT NULL AS integer),
            {epoch}, roster_counter, {queued}
        FROM account WHERE account.jid = $1
        UNION ALL SELECT {BLOCKED}, blocked.jid, NULL, 0, 0, 0, 0, 0
        FROM account JOIN blocked ON owner = number WHERE account.jid = $1"
    )
}

/// `condition` is in a subquery of its own, so that no roster row is visited if it is false.
fn roster(condition: &str) -> String {
    format!(
        "
        UNION ALL SELECT {CONTACT}, contact, NULL, CAST(subscription IN ('to', 'both') AS integer),
            CAST(subscription IN ('from', 'both') AS integer), CAST(ask AS integer),
            CAST(listed AS integer), CAST(request IS NOT NULL AS integer)
        FROM roster WHERE roster.owner = (SELECT number FROM account WHERE jid = $1 {condition})"
    )
}

/// The list of collections lets the index skip the account's other items, which can be many.
fn is_one_of(items: &[SettingItem]) -> String {
    let is_item = |SettingItem { collection, key }: &SettingItem| {
        format!("collection = '{collection}' AND key = '{key}'")
    };
    let each: Vec<String> = items.iter().map(is_item).collect();
    let collections: Vec<&str> = items.iter().map(|item| item.collection).collect();
    let collections = collections.join("', '");
    format!(
        "collection IN ('{collections}') AND ({})",
        each.join(" OR ")
    )
}

fn parse(rows: Vec<SqlRow>, with_roster: WithRoster) -> Result<Option<RoutingRead>, InvalidRow> {
    let mut account = None;
    let mut settings: Vec<(String, Bytes)> = Vec::new();
    let mut blocked = Vec::new();
    let mut roster = RosterSummary::default();
    for mut row in rows {
        match row.number()? {
            SETTING => settings.push((row.text()?, row.blob()?)),
            ACCOUNT => account = Some(row),
            BLOCKED => blocked.push(row.jid()?),
            _ => {
                let (jid, _) = (row.bare_jid()?, row.blob()?);
                let contact = Contact {
                    jid,
                    subscription: Subscription::new(row.boolean()?, row.boolean()?),
                    ask: row.boolean()?,
                };
                roster.add(contact, row.boolean()?, row.boolean()?);
            }
        }
    }
    let Some(mut row) = account else {
        return Ok(None);
    };
    let _unused = (row.text()?, row.blob()?);
    let setting = |item: SettingItem| {
        let found = settings.iter().find(|(name, _)| name == item.collection);
        found.map(|(_, value)| value.clone())
    };
    blocked.sort_unstable();
    let mut record = RoutingRecord {
        number: AccountNumber(row.number()?),
        banned: row.boolean()?,
        blocked,
        archive: setting(ARCHIVE_PREFERENCES),
        privacy: setting(PRIVACY_LISTS),
        push: setting(PUSH_REGISTRATIONS),
        roster_version: RosterVersion {
            epoch: row.number()?,
            counter: row.number()?,
        },
        roster: None,
    };
    record.roster = with_roster.applies_to(&record).then_some(roster);
    let queued = row.number()?;
    Ok(Some(RoutingRead { record, queued }))
}
