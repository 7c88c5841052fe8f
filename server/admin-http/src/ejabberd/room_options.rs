//! Translates the room options of `create_room_with_opts` into fields of the configuration form
//! (XEP-0045 section 16.5.3).

use meerkat_admin::Refusal;
use serde_json::{Value, json};

use crate::foreign::{bad_request, quote};

/// The options whose value is that of a field.
const FIELDS: [(&str, &str); 14] = [
    ("title", "roomname"),
    ("description", "roomdesc"),
    ("lang", "lang"),
    ("pubsub", "pubsub"),
    ("persistent", "persistentroom"),
    ("public", "publicroom"),
    ("members_only", "membersonly"),
    ("allow_user_invites", "allowinvites"),
    ("allow_change_subj", "changesubject"),
    ("mam", "enablearchiving"),
    ("password_protected", "passwordprotectedroom"),
    ("password", "roomsecret"),
    ("max_users", "maxusers"),
    ("allowpm", "allowpm"),
];

/// The options that have no field, with the value that describes every room here.
const FIXED: [(&str, &str); 11] = [
    ("allow_private_messages_from_visitors", "anyone"),
    ("allow_query_users", "true"),
    ("allow_subscription", "false"),
    ("allow_visitor_nickchange", "true"),
    ("allow_visitor_status", "true"),
    ("allow_voice_requests", "true"),
    ("captcha_protected", "false"),
    ("logging", "false"),
    ("public_list", "true"),
    ("subscribers", ""),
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

    fn add(&mut self, name: &str, value: &str) -> Result<(), Refusal> {
        match (name, value) {
            ("subject", _) => self.subject = Some(value.to_owned()),
            ("affiliations", _) => self.affiliations = affiliations(value)?,
            ("anonymous", "true") => self.set("whois", "moderators"),
            ("anonymous", "false") => self.set("whois", "anyone"),
            ("allow_private_messages", "true") => self.set("allowpm", "anyone"),
            ("allow_private_messages", "false") => self.set("allowpm", "none"),
            ("presence_broadcast", _) => self.set("presencebroadcast", &value.replace(';', ",")),
            ("moderated" | "members_by_default", "true" | "false") => {}
            _ if FIXED.contains(&(name, value)) => {}
            _ => match FIELDS.iter().find(|(option, _)| *option == name) {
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
