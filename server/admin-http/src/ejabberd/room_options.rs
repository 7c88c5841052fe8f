//! Translates between ejabberd's room options and the fields of the configuration form
//! (XEP-0045 section 16.5.3).
//!
//! `get_room_options` always reports `moderated` as true, so `members_by_default` shows whether new
//! occupants have voice. Unlike in ejabberd, turning `moderated` off resets that option, and
//! turning `password_protected` off deletes the password. A `password` protects the room at once.

use meerkat_admin::Refusal;
use serde_json::{Value, json};

use crate::foreign::{bad_request, quote, string};

/// The options whose value is the text of a field.
const TEXTS: [(&str, &str); 7] = [
    ("title", "roomname"),
    ("description", "roomdesc"),
    ("lang", "lang"),
    ("pubsub", "pubsub"),
    ("password", "roomsecret"),
    ("max_users", "maxusers"),
    ("allowpm", "allowpm"),
];

/// The options that are boolean fields.
const SWITCHES: [(&str, &str); 7] = [
    ("persistent", "persistentroom"),
    ("public", "publicroom"),
    ("members_only", "membersonly"),
    ("allow_user_invites", "allowinvites"),
    ("allow_change_subj", "changesubject"),
    ("mam", "enablearchiving"),
    ("password_protected", "passwordprotectedroom"),
];

/// The options that have no field, with the value that describes every room here.
const FIXED: [(&str, &str); 10] = [
    ("allow_private_messages_from_visitors", "anyone"),
    ("allow_query_users", "true"),
    ("allow_subscription", "false"),
    ("allow_visitor_nickchange", "true"),
    ("allow_visitor_status", "true"),
    ("allow_voice_requests", "true"),
    ("captcha_protected", "false"),
    ("logging", "false"),
    ("public_list", "true"),
    ("vcard", ""),
];

/// The arguments of `muc createInstantRoom`.
#[derive(Default)]
pub struct RoomOptions {
    /// Each is `FIELD=VALUE`.
    pub fields: Vec<String>,
    pub subject: Option<String>,
    pub affiliations: Vec<Value>,
}

impl RoomOptions {
    /// Fails for an option that would have no effect, because the caller may rely on it to protect
    /// the room.
    pub fn parse(options: Option<&Value>) -> Result<RoomOptions, Refusal> {
        let pairs = pairs(options.unwrap_or(&Value::Null))?;
        let mut parsed = RoomOptions::default();
        for &(name, value) in &pairs {
            parsed.add(name, value)?;
        }
        // In ejabberd, `moderated` alone still gives voice to each new occupant.
        if pairs.contains(&("members_by_default", "false")) {
            let is_moderated = !pairs.contains(&("moderated", "false"));
            parsed.set("moderatedroom", &is_moderated.to_string());
        }
        // ejabberd ignores the password of a room that is not protected.
        if !pairs.contains(&("password_protected", "true")) {
            parsed
                .fields
                .retain(|field| !field.starts_with("roomsecret="));
        }
        Ok(parsed)
    }

    /// Returns the fields that change one option of an existing room.
    pub fn parse_change(name: &str, value: &str) -> Result<Vec<String>, Refusal> {
        let mut parsed = RoomOptions::default();
        match (name, value) {
            ("members_by_default", "false") => parsed.set("moderatedroom", "true"),
            ("members_by_default", "true") | ("moderated", "false") => {
                parsed.set("moderatedroom", "false");
            }
            ("subject" | "affiliations", _) => {
                let why = format!("only create_room_with_opts takes the room option {name}");
                return Err(bad_request(why));
            }
            _ => parsed.add(name, value)?,
        }
        Ok(parsed.fields)
    }

    fn add(&mut self, name: &str, value: &str) -> Result<(), Refusal> {
        match (name, value) {
            ("subject", _) => self.subject = Some(value.to_owned()),
            ("affiliations", _) => self.affiliations = affiliations(value)?,
            ("anonymous", "true") => self.set("whois", "moderators"),
            ("anonymous", "false") => self.set("whois", "anyone"),
            ("allow_private_messages", "true") => self.set("allowpm", "anyone"),
            ("allow_private_messages", "false") => self.set("allowpm", "none"),
            ("presence_broadcast", _) => {
                let roles = value.trim_matches(['[', ']']).replace(';', ",");
                self.set("presencebroadcast", &roles);
            }
            ("moderated" | "members_by_default", "true" | "false") | ("subscribers", "") => {}
            _ if FIXED.contains(&(name, value)) => {}
            _ => match TEXTS
                .iter()
                .chain(&SWITCHES)
                .find(|(option, _)| *option == name)
            {
                Some((_, field)) => self.set(field, value),
                None => {
                    let name = quote(name);
                    let why = format!("the room option {name} is not supported with this value");
                    return Err(bad_request(why));
                }
            },
        }
        Ok(())
    }

    fn set(&mut self, field: &str, value: &str) {
        self.fields.push(format!("{field}={value}"));
    }
}

/// Returns the options of a room, from the fields that `muc getRoomConfig` returns.
pub fn describe(config: &Value) -> Value {
    let text = |field: &str| string(&config[field]);
    let is_set = |field: &str| text(field) == "1";
    let derived = [
        ("anonymous", text("whois") != "anyone"),
        ("allow_private_messages", text("allowpm") != "none"),
        // With ejabberd's default for `moderated`, the next option alone decides who has voice.
        ("moderated", true),
        ("members_by_default", !is_set("moderatedroom")),
    ];
    let texts = TEXTS.map(|(option, field)| (option, text(field)));
    let mut options: Value = texts.into_iter().chain(FIXED).collect();
    let switches = SWITCHES.map(|(option, field)| (option, is_set(field)));
    for (option, value) in switches.into_iter().chain(derived) {
        options[option] = value.to_string().into();
    }
    options["presence_broadcast"] = format!("[{}]", text("presencebroadcast")).into();
    options
}

/// Reads an object of options, or an array of `{"name": NAME, "value": VALUE}` or `{NAME: VALUE}`.
fn pairs(options: &Value) -> Result<Vec<(&str, &str)>, Refusal> {
    let invalid = || bad_request("each option must have a name and a value that are strings");
    let objects = match options {
        Value::Null => &[][..],
        Value::Array(objects) => objects.as_slice(),
        object => std::slice::from_ref(object),
    };
    let mut pairs = Vec::new();
    for object in objects {
        if let Some(name) = object["name"].as_str() {
            pairs.push((name, object["value"].as_str().ok_or_else(invalid)?));
            continue;
        }
        for (name, value) in object.as_object().ok_or_else(invalid)? {
            pairs.push((name.as_str(), value.as_str().ok_or_else(invalid)?));
        }
    }
    Ok(pairs)
}

/// Parses `owner=JID;member=JID`, or the form before ejabberd 25.03, `owner:JID,member:JID`.
fn affiliations(list: &str) -> Result<Vec<Value>, Refusal> {
    let parse = |item: &str| {
        let invalid = || bad_request(format!("{} is not AFFILIATION=JID", quote(item)));
        let (affiliation, jid) = item.split_once(['=', ':']).ok_or_else(invalid)?;
        Ok(json!({ "affiliation": affiliation, "jid": jid }))
    };
    let items = list.split([';', ',']).filter(|item| !item.is_empty());
    items.map(parse).collect()
}
