//! The options of a MUC room, which include its subject and its affiliations.

use xmpp_core::BareJid;

use super::form_values;
use crate::erlang::{Field, RowFailure, Term};
use crate::record::{FormFields, Room, RoomMember, RoomProtocol, RoomSubject};
use crate::{Location, Loss, RecordSink, RowError};

/// The option, the form field and the default of each boolean.
const SWITCHES: [(&str, &str, bool); 5] = [
    ("persistent", "persistentroom", true),
    ("public", "publicroom", true),
    ("members_only", "membersonly", false),
    ("allow_user_invites", "allowinvites", false),
    ("allow_change_subj", "changesubject", true),
];
/// The options that become a form field if they are present.
const COPIED: [(&str, &str); 9] = [
    ("title", "roomname"),
    ("description", "roomdesc"),
    ("lang", "lang"),
    ("pubsub", "pubsub"),
    ("max_users", "maxusers"),
    ("mam", "enablearchiving"),
    ("logging", "enablelogging"),
    ("presence_broadcast", "presencebroadcast"),
    ("maygetmemberlist", "getmemberlist"),
];
/// The permissions that a room in Meerkat cannot withdraw.
const ALWAYS_ALLOWED: [&str; 4] = [
    "allow_query_users",
    "allow_visitor_status",
    "allow_visitor_nickchange",
    "allow_voice_requests",
];

/// Converts a property list or map. An unusable affiliation is reported, and the room is kept.
pub fn from_options(
    jid: BareJid,
    options: &Term,
    location: &Location,
    sink: &mut dyn RecordSink,
) -> Result<Room, RowFailure> {
    // With the defaults in place of damaged options, a private room would become public.
    let is_intact = match options {
        Term::List(entries) => entries.len() == options.pairs().count(),
        other => matches!(other, Term::Map(_)),
    };
    if !is_intact {
        return Err(RowError::unexpected("opts", "a list of options").into());
    }
    let mut room = Room {
        jid,
        protocol: RoomProtocol::Muc(config(options)?),
        subject: subject(options)?,
        members: Vec::new(),
        vcard: None,
    };
    for entry in Field::property(options, "affiliations").map_or(Ok(Vec::new()), Field::list)? {
        match member(entry) {
            Ok(member) if member.affiliation == "none" => {}
            Ok(member) => room.members.push(member),
            Err(error) => sink.loss(Loss::new("room affiliations", error, location.clone()))?,
        }
    }
    // Meerkat lists the occupants of a room if the room is public.
    let occupant_list = switch(options, "public", true)?.then_some("public_list");
    for option in ALWAYS_ALLOWED.into_iter().chain(occupant_list) {
        if !switch(options, option, true)? {
            let reason = format!("`{option}` cannot be turned off");
            sink.loss(Loss::new("room options", reason, location.clone()))?;
        }
    }
    Ok(room)
}

fn config(options: &Term) -> Result<FormFields, RowError> {
    let is_set = |name, default| switch(options, name, default);
    let digit = |is_set: bool| vec![u8::from(is_set).to_string()];
    let mut fields = FormFields::new();
    let mut set = |name: &str, values| fields.insert(format!("muc#roomconfig_{name}"), values);
    for (option, field, default) in SWITCHES {
        set(field, digit(is_set(option, default)?));
    }
    for (option, field) in COPIED {
        if let Some(value) = Field::property(options, option) {
            set(field, form_values(value.term));
        }
    }
    // By default, a room is "moderated" but gives voice to every new occupant.
    let withholds_voice = is_set("moderated", true)? && !is_set("members_by_default", true)?;
    set("moderatedroom", digit(withholds_voice));
    let whois = if is_set("anonymous", true)? {
        "moderators"
    } else {
        "anyone"
    };
    set("whois", vec![whois.to_owned()]);
    set("allowpm", vec![private_message_senders(options)?]);
    let password = text(options, "password", "")?;
    let is_protected = is_set("password_protected", false)? && !password.is_empty();
    set("passwordprotectedroom", digit(is_protected));
    if is_protected {
        set("roomsecret", vec![password]);
    }
    Ok(fields)
}

fn private_message_senders(options: &Term) -> Result<String, RowError> {
    if !switch(options, "allow_private_messages", true)? {
        return Ok("none".to_owned());
    }
    let senders = text(options, "allowpm", "anyone")?;
    let reached_by_visitors = text(options, "allow_private_messages_from_visitors", "anyone")?;
    if senders == "anyone" && reached_by_visitors != "anyone" {
        return Ok("participants".to_owned());
    }
    Ok(senders)
}

fn subject(options: &Term) -> Result<Option<RoomSubject>, RowError> {
    let Some(subject) = Field::property(options, "subject") else {
        return Ok(None);
    };
    // ejabberd stores a `{text, Language, Text}` for each language.
    let translation = subject
        .term
        .list()
        .and_then(|texts| texts.first()?.record("text")?.last());
    let text = subject.part(translation.unwrap_or(subject.term)).string()?;
    // After ejabberd 23.04, the author is `{Nick, RealJid}`.
    let author = Field::property(options, "subject_author");
    let nick = author.map(|author| author.tuple().map_or(author, |[nick, _]| nick).string());
    let nick = nick.transpose()?.filter(|nick| !nick.is_empty());
    Ok((!text.is_empty()).then_some(RoomSubject {
        text,
        nick,
        time: None,
    }))
}

/// Converts `{Jid, Affiliation}` or `{Jid, {Affiliation, Reason}}`.
pub fn member(entry: Field<'_>) -> Result<RoomMember, RowError> {
    let [jid, state] = entry.tuple()?;
    let (affiliation, reason) = match state.tuple() {
        Ok([affiliation, reason]) => (affiliation, Some(reason.string()?)),
        Err(_) => (state, None),
    };
    Ok(RoomMember {
        jid: jid.bare_jid()?,
        affiliation: affiliation.string()?,
        nick: None,
        reason: reason.filter(|reason| !reason.is_empty()),
    })
}

fn switch(options: &Term, name: &str, default: bool) -> Result<bool, RowError> {
    Field::property(options, name).map_or(Ok(default), Field::boolean)
}

fn text(options: &Term, name: &str, default: &str) -> Result<String, RowError> {
    Field::property(options, name).map_or_else(|| Ok(default.to_owned()), Field::string)
}
