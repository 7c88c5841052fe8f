//! Rosters and privacy lists.

use super::{SqlSource, locate};
use crate::erlang::RowFailure;
use crate::jabberd::privacy::{List, Rule};
use crate::jabberd::roster;
use crate::mongooseim::BLOCK_LIST;
use crate::record::{AccountData, Record};
use crate::sql::Row;
use crate::{RecordSink, RowError, SourceError};

type Converted = Result<Vec<AccountData>, RowError>;

impl SqlSource {
    pub(super) fn read_rosters(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let account = self.account_columns();
        let sql = format!(
            "SELECT * FROM rosterusers LEFT JOIN rostergroups USING ({account}, jid) \
             ORDER BY {account}, jid"
        );
        let key = ["server", "username", "jid"];
        self.database
            .for_each_group("rosterusers", &sql, &[], &key, |rows| {
                let result = self.emit(&rows[0], contact(rows), sink);
                RowFailure::settle(result, "contacts", || locate(&rows[0]), sink)
            })
    }

    pub(super) fn read_privacy_lists(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let account = self.account_columns();
        let sql = format!(
            "SELECT l.*, r.*, d.name AS default_name FROM privacy_list l \
             JOIN privacy_list_data r USING (id) \
             LEFT JOIN privacy_default_list d USING ({account}) ORDER BY l.id"
        );
        self.database
            .for_each_group("privacy_list", &sql, &[], &["id"], |rows| {
                let result = self.emit(&rows[0], privacy_list(rows), sink);
                RowFailure::settle(result, "privacy lists", || locate(&rows[0]), sink)
            })
    }

    fn emit(
        &self,
        row: &Row,
        data: Converted,
        sink: &mut dyn RecordSink,
    ) -> Result<(), RowFailure> {
        let owner = self.account(row)?;
        for piece in data? {
            sink.record(Record::Data(owner.clone(), piece), locate(row))?;
        }
        Ok(())
    }
}

/// Converts a contact, which has a row for each of its groups.
fn contact(rows: &[Row]) -> Converted {
    let mut groups = Vec::new();
    for row in rows {
        groups.extend(row.optional("grp", Row::text)?.map(str::to_owned));
    }
    roster::from_sql(&rows[0], groups)
}

/// Converts a list, which has a row for each of its rules.
fn privacy_list(rows: &[Row]) -> Converted {
    let name = rows[0].text("name")?;
    let list = List {
        name: name.to_owned(),
        is_default: rows[0].optional("default_name", Row::text)? == Some(name),
        rules: rows.iter().map(Rule::from_sql).collect::<Result<_, _>>()?,
    };
    Ok(list.into_data(name == BLOCK_LIST))
}
