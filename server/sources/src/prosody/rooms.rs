//! MUC rooms. A room's document has its settings in `_data`, which omits the defaults.

use std::collections::HashMap;

use super::field::Field;
use super::storage::{Document, Host};
use crate::lua::Value;
use crate::record::{FormFields, Record, Room, RoomMember, RoomProtocol, RoomSubject};
use crate::{RecordSink, RowError, SourceError};

/// Prosody's name and the form's name of each text.
const TEXTS: [(&str, &str); 4] = [
    ("name", "roomname"),
    ("description", "roomdesc"),
    ("language", "lang"),
    ("password", "roomsecret"),
];
/// The same for the switches that are off by default.
const SWITCHES: [(&str, &str); 6] = [
    ("persistent", "persistentroom"),
    ("members_only", "membersonly"),
    ("moderated", "moderatedroom"),
    ("changesubject", "changesubject"),
    ("allow_member_invites", "allowinvites"),
    ("password", "passwordprotectedroom"),
];
/// The other keys of `_data` that are imported, or that have their own line in the report.
const KNOWN_KEYS: [&str; 12] = [
    "allow_modpm",
    "allow_pm",
    "archiving",
    "default_history_messages",
    "hidden",
    "history_length",
    "occupant_id_salt",
    "presence_broadcast",
    "subject",
    "subject_from",
    "subject_time",
    "whois",
];
/// Meerkat's limit for the number of messages that a room sends on join.
const MAX_HISTORY: u32 = 100;
const SETTINGS: &str = "room settings";
const ROLES: [&str; 3] = ["moderator", "participant", "visitor"];

pub fn read(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    host.read_documents("config", "rooms", sink, |document| {
        let data = document.root.get("_data");
        if data.get("destroyed").is_true() || data.get("locked").is_true() {
            return document.skip(
                "rooms",
                "the room was destroyed, or its creation was not completed",
            );
        }
        report_lost_settings(document, data)?;
        report_minor_differences(document, data)?;
        let members = members(document)?;
        let room = config(data).and_then(|config| {
            Ok(Record::Room(Box::new(Room {
                jid: document.owner.clone(),
                protocol: RoomProtocol::Muc(config),
                subject: subject(data)?,
                members,
                vcard: None,
            })))
        });
        document.emit(room)
    })
}

/// Reports the settings that can affect what occupants may do.
fn report_lost_settings(document: &mut Document, data: Field) -> Result<(), SourceError> {
    if matches!(data.get("allow_pm").text(), Ok("affiliated" | "members")) {
        let reason = "private messages are restricted to moderators instead of members";
        document.lose(SETTINGS, reason)?;
    }
    if data.get("allow_modpm").is_true() && !matches!(private_message_senders(data), Ok("anyone")) {
        let reason = "private messages to and from moderators are restricted like all others";
        document.lose(SETTINGS, reason)?;
    }
    for (key, value) in data.entries().into_iter().flatten() {
        let key = key.text().unwrap_or("?");
        let is_known = KNOWN_KEYS.contains(&key)
            || TEXTS
                .iter()
                .chain(&SWITCHES)
                .any(|(known, _)| *known == key);
        if !is_known && value.is_true() && !value.is("") {
            let key = key.escape_debug().to_string();
            document.lose(SETTINGS, format!("`{key:.100}` is not supported"))?;
        }
    }
    Ok(())
}

/// Reports the differences that need no acceptance.
fn report_minor_differences(document: &mut Document, data: Field) -> Result<(), SourceError> {
    if data.get("whois").is("anyone") && !data.get("members_only").is_true() {
        let reason = "members of an open, non-anonymous room can list its members, admins and \
                      owners, which Prosody did not allow";
        document.skip(SETTINGS, reason)?;
    }
    let length = count(data.get("history_length"));
    if length > Some(MAX_HISTORY) {
        let reason = format!("a room sends at most {MAX_HISTORY} messages on join");
        document.skip(SETTINGS, &reason)?;
    }
    if count(data.get("default_history_messages")).is_some_and(|default| Some(default) != length) {
        document.skip(
            SETTINGS,
            "a room's default history length becomes its maximum one",
        )?;
    }
    if data.get("presence_broadcast").get("none").is_true() {
        document.skip(SETTINGS, "rooms send no presence for offline members")?;
    }
    Ok(())
}

/// Reads a number of messages. Prosody's form also accepts negative and very large ones.
fn count(field: Field) -> Option<u32> {
    Some(field.string().ok()?.parse::<f64>().ok()? as u32)
}

fn config(data: Field) -> Result<FormFields, RowError> {
    // The defaults would open a room whose settings are damaged.
    if !matches!(data.value, Value::Table(_)) {
        return Err(data.unexpected("a table"));
    }
    let mut fields = FormFields::new();
    let mut set = |name: &str, values: &[&str]| {
        let values = values.iter().map(|value| (*value).to_owned());
        fields.insert(format!("muc#roomconfig_{name}"), values.collect());
    };
    let switch = |is_on| if is_on { ["1"] } else { ["0"] };
    for (key, name) in TEXTS {
        set(
            name,
            &[data.get(key).optional(Field::text)?.unwrap_or_default()],
        );
    }
    for (key, name) in SWITCHES {
        let is_on = data.get(key).is_true() && !data.get(key).is("");
        // In Prosody, this switch forbids nothing in a room that is not members-only.
        if is_on || name != "allowinvites" || data.get("members_only").is_true() {
            set(name, &switch(is_on));
        }
    }
    set("publicroom", &switch(!data.get("hidden").is_true()));
    if let Value::Boolean(is_on) = data.get("archiving").value {
        set("enablearchiving", &switch(*is_on));
    }
    // Prosody does not warn occupants on join that an archived room is publicly logged.
    set("enablelogging", &["0"]);
    set(
        "whois",
        &[data
            .get("whois")
            .optional(Field::text)?
            .unwrap_or("moderators")],
    );
    set("allowpm", &[private_message_senders(data)?]);
    // Prosody grants the member list by affiliation, and never by role.
    set("getmemberlist", &[]);
    let broadcast = data.get("presence_broadcast");
    let is_broadcast = |role: &&str| !broadcast.is_true() || broadcast.get(role).is_true();
    set(
        "presencebroadcast",
        &Vec::from_iter(ROLES.into_iter().filter(is_broadcast)),
    );
    if let Some(length) = count(data.get("history_length")) {
        fields.insert("muc#maxhistoryfetch".to_owned(), vec![length.to_string()]);
    }
    Ok(fields)
}

fn private_message_senders(data: Field) -> Result<&'static str, RowError> {
    Ok(match data.get("allow_pm").optional(Field::text)? {
        None | Some("visitor" | "everyone") => "anyone",
        Some("participant" | "participants") => "participants",
        Some("none") => "none",
        Some(_) => "moderators",
    })
}

fn subject(data: Field) -> Result<Option<RoomSubject>, RowError> {
    let author = data.get("subject_from").optional(Field::text)?;
    let text = data.get("subject").optional(Field::string)?;
    Ok(text.map(|text| RoomSubject {
        text,
        nick: author.and_then(|jid| Some(jid.split_once('/')?.1.to_owned())),
        time: data.get("subject_time").time().ok(),
    }))
}

/// The affiliations are beside `_data`, or in `_affiliations` if Prosody 0.10 saved the room.
fn members(document: &mut Document) -> Result<Vec<RoomMember>, SourceError> {
    let root = document.root;
    let details = document.convert_entries(
        "reserved nicks",
        root.get("_affiliation_data"),
        |jid, data| Ok((jid.text()?, data)),
    )?;
    for _ in details
        .iter()
        .filter(|(_, data)| data.get("hats").is_true())
    {
        document.lose(
            "hats",
            "hats (XEP-0317) are not imported; assign them again",
        )?;
    }
    let details: HashMap<_, _> = details.into_iter().collect();
    let table = Some(root.get("_affiliations"))
        .filter(|old| old.is_true())
        .unwrap_or(root);
    let members = document.convert_entries("room affiliations", table, |jid, affiliation| {
        let key = jid.text()?;
        let is_setting = key.starts_with('_') && !key.contains('@');
        let is_occupant = key.contains('/');
        if is_setting || is_occupant || affiliation.is("none") {
            return Ok(None);
        }
        let detail = |name| {
            details
                .get(key)
                .map_or(Ok(None), |data| data.get(name).optional(Field::string))
        };
        Ok(Some(RoomMember {
            jid: jid.bare_jid()?,
            affiliation: affiliation.string()?,
            nick: detail("reserved_nickname")?,
            reason: detail("reason")?,
        }))
    })?;
    Ok(members.into_iter().flatten().collect())
}
