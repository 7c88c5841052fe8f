//! The parts of a room that only ejabberd has: its vCard, registered nicks, and extensions.

use std::collections::{BTreeMap, HashSet};

use xmpp_core::BareJid;

use super::tables::MUC_SUB;
use crate::erlang::{Field, RowFailure, Term};
use crate::jabberd::room;
use crate::record::{Record, Room, RoomProtocol};
use crate::sql::TableUse;
use crate::{Location, Loss, RecordSink, RowError, SourceError, value};

pub const ROOMS: &str = "rooms";
pub const NICKS: &str = "registered nicks";

const HATS: TableUse = TableUse::Lost("hats in rooms", "hats (XEP-0317) must be assigned again");
const ROLES: TableUse = TableUse::Lost(
    "stored roles in rooms",
    "a role ends when the occupant leaves; use an affiliation instead",
);
const CAPTCHA: TableUse = TableUse::Lost(
    "room CAPTCHAs",
    "CAPTCHAs are not supported, so the room will admit users without one",
);

/// Takes all registered nicks, and then the rooms.
#[derive(Default)]
pub struct RoomReader {
    /// The key is the room or MUC service, and the user.
    nicks: BTreeMap<(String, String), (String, Location)>,
}

impl RoomReader {
    pub fn add_nick(&mut self, scope: &str, user: &BareJid, nick: &str, location: Location) {
        self.nicks.insert(
            (scope.to_owned(), user.to_string()),
            (nick.to_owned(), location),
        );
    }

    pub fn read_room(
        &mut self,
        jid: BareJid,
        options: &Term,
        location: Location,
        sink: &mut dyn RecordSink,
    ) -> Result<(), RowFailure> {
        let mut room = room::from_options(jid, options, &location, sink)?;
        if let RoomProtocol::Muc(fields) = &mut room.protocol {
            let archiving = fields.entry("muc#roomconfig_enablearchiving".to_owned());
            archiving.or_insert_with(|| vec!["0".to_owned()]);
        }
        self.reserve_nicks(&mut room);
        if let Err(error) = read_vcard(&mut room, options) {
            sink.loss(Loss::new("room vCards", error, location.clone()))?;
        }
        report_extensions(options, &location, sink)?;
        ROLES.report(location.clone(), count_own_roles(&room, options), sink)?;
        Ok(sink.record(Record::Room(Box::new(room)), location)?)
    }

    /// Reports the nicks that are no longer reserved everywhere that they were.
    pub fn finish(self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let reason = "a nick stays reserved only in rooms in which its user has an affiliation";
        self.nicks
            .into_values()
            .try_for_each(|(_, location)| sink.loss(Loss::new(NICKS, reason, location)))
    }

    fn reserve_nicks(&mut self, room: &mut Room) {
        for member in room
            .members
            .iter_mut()
            .filter(|member| member.affiliation != "outcast")
        {
            let key = |scope: &str| (scope.to_owned(), member.jid.to_string());
            let in_room = self.nicks.remove(&key(room.jid.as_str()));
            let registration = in_room.as_ref().or(self.nicks.get(&key(room.jid.domain())));
            member.nick = registration.map(|(nick, _)| nick.clone());
        }
    }
}

fn read_vcard(room: &mut Room, options: &Term) -> Result<(), RowError> {
    let xml = Field::property(options, "vcard")
        .map(Field::text)
        .transpose()?;
    if let Some(xml) = xml.filter(|xml| !xml.is_empty()) {
        room.vcard = Some(value::element(xml.as_bytes())?);
    }
    Ok(())
}

/// Counts the stored roles that do not follow from an affiliation.
fn count_own_roles(room: &Room, options: &Term) -> u64 {
    let affiliated: HashSet<_> = room.members.iter().map(|member| &member.jid).collect();
    let is_affiliated = |user: &Term| user.bare_jid().is_ok_and(|jid| affiliated.contains(&jid));
    let roles = options.property("roles").into_iter().flat_map(Term::pairs);
    let own = roles.filter(|(user, role)| {
        role.is_atom("visitor") || !(role.is_atom("none") || is_affiliated(user))
    });
    own.count() as u64
}

fn report_extensions(
    options: &Term,
    location: &Location,
    sink: &mut dyn RecordSink,
) -> Result<(), SourceError> {
    let extensions = [
        ("subscribers", MUC_SUB),
        ("hats_users", HATS),
        ("captcha_protected", CAPTCHA),
    ];
    for (option, extension) in extensions {
        let count = match options.property(option) {
            Some(Term::List(entries)) => entries.len() as u64,
            Some(switch) => switch.is_atom("true").into(),
            None => 0,
        };
        extension.report(location.clone(), count, sink)?;
    }
    Ok(())
}
