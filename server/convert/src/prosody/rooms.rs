//! A `Component` of type `muc`.

use super::Host;
use crate::draft::{DEFAULT_HISTORY, Draft};
use crate::note::Label;

/// The suffix of `muc_room_default_`, and our key. All are false by default.
const SWITCHES: [(&str, &str); 7] = [
    ("public", "public"),
    ("persistent", "persistent"),
    ("members_only", "members_only"),
    ("moderated", "moderated"),
    ("public_jids", "non_anonymous"),
    ("allow_member_invites", "members_invite"),
    ("change_subject", "participants_change_subject"),
];

pub(super) fn convert(host: &Host<'_>, muc: &Host<'_>, draft: &mut Draft) {
    muc.has_any(&["vcard", "vcard_muc", "muc_moderation"]);
    convert_rights(host, muc, draft);
    convert_defaults(muc, draft);
    convert_archive(host, muc, draft);
    if muc.has("muc_rtbl") {
        let node = muc
            .option("muc_rtbl_node")
            .text()
            .unwrap_or("muc_bans_sha256");
        match muc.option("muc_rtbl_jid").text() {
            Some(service) => draft.block_list(service, node),
            None => draft.refuse(
                muc.module_entry("muc_rtbl"),
                "this module needs muc_rtbl_jid",
            ),
        }
    }
}

fn convert_rights(host: &Host<'_>, muc: &Host<'_>, draft: &mut Draft) {
    let creation = muc.option("restrict_room_creation").text();
    // "Local" means the domain directly above the component, unless `parent_host` names another.
    let above = muc.name().split_once('.').map(|(_, domain)| domain);
    let has_local_users = muc.option("parent_host").scalar().or(above) == Some(host.name());
    let is_restricted = match creation {
        None | Some("false") => false,
        Some("local") => !has_local_users,
        Some(_) => true,
    };
    let admins = muc.own.get("admins");
    if is_restricted {
        draft.room_creators(admins.texts());
    } else if creation == Some("local") && draft.list("general.hosts").len() > 1 {
        draft.room_creators(vec![host.name()]);
    }
    for name in ["muc_room_allow_public", "muc_room_allow_persistent"] {
        let option = muc.option(name);
        match option.boolean() {
            Some(false) if is_restricted => draft.note(
                option,
                Label::MoreOpen,
                "the owners whom an admin appoints can also choose this",
            ),
            Some(false) => draft.refuse_rule(
                option,
                "room settings that only admins can change",
                "let room owners choose",
            ),
            _ => {}
        }
    }
    // Prosody 0.12 does this by default, and Prosody 13 does not.
    let are_owners = muc.option("component_admins_as_room_owners").boolean();
    draft.set("modules.muc.admins_manage_rooms", are_owners == Some(true));
    if are_owners.is_none() && !draft.list("general.admins").is_empty() {
        draft.note_setting(
            "modules.muc.admins_manage_rooms",
            Label::Stricter,
            "enable it to make admins owners of all rooms, as before Prosody 13",
        );
    }
    draft.set("modules.muc.inviters", "participants");
}

fn convert_defaults(muc: &Host<'_>, draft: &mut Draft) {
    let default = |name| muc.option(&format!("muc_room_default_{name}"));
    // These only widen access, so false is safe.
    for option in ["public_jids", "allow_member_invites", "change_subject"].map(default) {
        if option.boolean().is_none() {
            draft.note(
                option,
                Label::Stricter,
                "this is not a Boolean, and counts as false",
            );
        }
    }
    for (theirs, ours) in SWITCHES {
        draft.set(&format!("modules.muc.{ours}"), default(theirs).flag());
    }
    draft.set(
        "modules.muc.lock_new_rooms",
        muc.option("muc_room_locking").boolean().unwrap_or(true),
    );
    draft.set_some("modules.muc.language", default("language").text());
    draft.set(
        "modules.muc.private_messages",
        match default("allow_pm").text() {
            None | Some("visitor") => "anyone",
            Some("participant") => "participants",
            Some("moderator") => "moderators",
            Some(_) => "none",
        },
    );
    draft.presence_broadcast(default("presence_broadcast"));
    let limit = muc.option("max_history_messages");
    let history = default("history_length")
        .integer()
        .unwrap_or(DEFAULT_HISTORY);
    draft.set(
        "modules.muc.history",
        history.min(limit.integer().unwrap_or(history)),
    );
    draft.history_limit(limit);
}

fn convert_archive(host: &Host<'_>, muc: &Host<'_>, draft: &mut Draft) {
    if !muc.has_room_archive(draft) {
        let has_module = host.has_archive(draft);
        return draft.rooms_without_archives(muc.name(), has_module);
    }
    let by_default = muc.option("muc_log_by_default").boolean().unwrap_or(true);
    let all_rooms = muc.option("muc_log_all_rooms");
    if all_rooms.flag() {
        draft.note(
            all_rooms,
            Label::Changed,
            "each room's setting applies, unless you set `modules.mam.enforce`",
        );
    }
    draft.set("modules.muc.archive", by_default || all_rooms.flag());
    let days = muc.retention_days("muc_log_expires_after");
    draft.optional_limit("modules.muc.retention_days", days);
    muc.note_archive_quota("muc_log", days, "modules.muc.retention_days", draft);
    if !host.has_archive(draft) {
        draft.enable("mam", true);
        draft.set("modules.mam.default", "never");
        draft.optional_limit("modules.mam.retention_days", days);
        let message = format!(
            "rooms need this module, so the users of {} can turn on their own archives",
            host.name()
        );
        draft.note_setting("modules.mam", Label::LessPrivate, &message);
    }
}
