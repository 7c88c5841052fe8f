//! The output of `mongooseimctl mnesia dump`.

mod account_data;
mod owners;

use super::ForeignSchema;
use super::tables::{self, ImportedTables};
use crate::SourcePart::{self, Owners, State, Uploads};
use crate::erlang::Dump;
use crate::jabberd::node;
use crate::{Location, RecordSink, Source, SourceError, TableSize, jabberd};

#[rustfmt::skip]
const TABLES: ImportedTables = ImportedTables(&[
    ("passwd", Some(Owners), "us password"),
    ("muc_room", Some(Owners), "name_host opts"),
    ("muc_light_room", Some(Owners), "room config aff_users"),
    ("muc_light_blocking", Some(State), "user item"),
    ("roster", Some(State), "us jid name subscription ask groups"),
    ("privacy", Some(State), "us default lists"),
    ("vcard", Some(State), "us vcard"),
    ("private_storage", Some(State), "usns xml"),
    ("last_activity", Some(State), "us timestamp status"),
    ("mam_prefs", Some(State), "host_user default_mode always_rules never_rules"),
    ("offline_msg", Some(State), "us timestamp expire from packet"),
    ("push_subscription", Some(State), "user_jid pubsub_jid pubsub_node form"),
    ("pubsub_node", Some(State), "nodeid id options"),
    ("pubsub_item", Some(State), "itemid modification payload"),
    ("pubsub_state", None, "stateid affiliation subscriptions"),
    ("pubsub_subscription", None, "options"),
]);

pub struct DumpSource {
    dump: Dump,
}

impl DumpSource {
    pub fn new(dump: Dump) -> Result<DumpSource, SourceError> {
        if dump.has_table("archive_msg") || dump.has_table("oauth_token") {
            let error = ForeignSchema("it has tables of ejabberd");
            return Err(SourceError::at(Location::file(dump.path()), error));
        }
        for (table, fields) in TABLES.columns().filter(|(table, _)| dump.has_table(table)) {
            dump.require(table, &fields)?;
        }
        Ok(DumpSource { dump })
    }

    fn report_subscription_options(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        self.dump
            .read("pubsub_subscription", node::STATES, sink, |row, sink| {
                if !row.field("options")?.list()?.is_empty() {
                    tables::SUBSCRIPTION_OPTIONS.report(row.location(), 1, sink)?;
                }
                Ok(())
            })
    }
}

impl Source for DumpSource {
    fn description(&self) -> String {
        format!("MongooseIM Mnesia dump {}", self.dump.path().display())
    }

    fn table_sizes(&self) -> Vec<TableSize> {
        jabberd::table_sizes(&self.dump)
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        Ok(TABLES.of(part).map(|table| self.dump.count(table)).sum())
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        match part {
            Owners => owners::read(&self.dump, sink),
            Uploads => Ok(()),
            State => {
                account_data::read(&self.dump, sink)?;
                node::read_dump(&self.dump, sink)?;
                self.report_subscription_options(sink)?;
                self.dump.report_unread(sink, |name| TABLES.classify(name))
            }
        }
    }
}
