//! MUC and MUC Light rooms.

use std::collections::BTreeMap;

use super::{SqlSource, bare_jid, locate, options, read_children};
use crate::jabberd::room;
use crate::record::{Record, Room, RoomMember, RoomProtocol};
use crate::sql::ChildRows;
use crate::{RecordSink, RowError, SourceError};

const MEMBERS: &str = "room affiliations";
const SETTINGS: &str = "room settings";

impl SqlSource {
    pub(super) fn read_muc_rooms(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let mut members = self.database.children("muc_room_aff", "room_id")?;
        self.read_ordered(("muc_rooms", "id"), "rooms", sink, |row, sink| {
            let jid = bare_jid(row, "room_name", "muc_host")?;
            let mut room = room::from_options(jid, &options(row)?, &locate(row), sink)?;
            room.members = read_members(&mut members, row.integer("id")?, sink)?;
            Ok(sink.record(Record::Room(Box::new(room)), locate(row))?)
        })?;
        members.finish(MEMBERS, sink)
    }

    pub(super) fn read_light_rooms(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let mut members = self.database.children("muc_light_occupants", "room_id")?;
        let mut settings = self.database.children("muc_light_config", "room_id")?;
        self.read_ordered(("muc_light_rooms", "id"), "rooms", sink, |row, sink| {
            let id = row.integer("id")?;
            let mut config = BTreeMap::new();
            read_children(&mut settings, id, SETTINGS, sink, |row| {
                config.insert(row.text("opt")?.to_owned(), row.text("val")?.to_owned());
                Ok(())
            })?;
            let room = Room {
                jid: bare_jid(row, "luser", "lserver")?,
                protocol: RoomProtocol::Light(config),
                subject: None,
                members: read_members(&mut members, id, sink)?,
                vcard: None,
            };
            Ok(sink.record(Record::Room(Box::new(room)), locate(row))?)
        })?;
        members.finish(MEMBERS, sink)?;
        settings.finish(SETTINGS, sink)
    }
}

fn read_members(
    rows: &mut ChildRows<'_>,
    room: i64,
    sink: &mut dyn RecordSink,
) -> Result<Vec<RoomMember>, SourceError> {
    let mut members = Vec::new();
    read_children(rows, room, MEMBERS, sink, |row| {
        let affiliation = match row.integer("aff")? {
            1 => "owner",
            2 => "member",
            3 => "admin",
            4 => "outcast",
            5 => return Ok(()),
            _ => return Err(RowError::unexpected("aff", "an affiliation")),
        };
        members.push(RoomMember {
            jid: bare_jid(row, "luser", "lserver")?,
            affiliation: affiliation.to_owned(),
            nick: None,
            reason: None,
        });
        Ok(())
    })?;
    Ok(members)
}
