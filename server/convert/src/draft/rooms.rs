//! The MUC options that MongooseIM inherited from ejabberd.

use super::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) const ROOM_CREATORS: &str = "modules.muc.creators";
/// The number of history messages, on all three servers.
pub const DEFAULT_HISTORY: i64 = 20;
/// The most history messages that a room's owner can choose in Meerkat.
const MAX_HISTORY: i64 = 100;
/// The occupant limit of both the service and a new room.
pub const DEFAULT_OCCUPANTS: i64 = 200;

/// A default of new rooms, its value if it is not set, and our key.
const SWITCHES: [(&str, bool, &str); 5] = [
    ("persistent", false, "persistent"),
    ("public", true, "public"),
    ("members_only", false, "members_only"),
    ("allow_user_invites", false, "members_invite"),
    ("allow_change_subj", true, "participants_change_subject"),
];
/// Defaults that Meerkat does not have, with what is possible if they are true.
const PERMISSIONS: [(&str, &str); 5] = [
    ("allow_query_users", "occupants can send IQs to each other"),
    ("allow_visitor_status", "visitors can show a status text"),
    (
        "allow_visitor_nickchange",
        "visitors can change their nicknames",
    ),
    ("allow_voice_requests", "visitors can request voice"),
    (
        "allow_multiple_sessions",
        "several sessions of an account can share a nickname",
    ),
];

/// Whether new rooms keep their default limit, although that of the service is higher.
pub fn has_smaller_rooms(module: &Node, defaults: &Node) -> bool {
    let limit = module.get("max_users").integer();
    !defaults.get("max_users").is_set() && limit.is_some_and(|limit| limit > DEFAULT_OCCUPANTS)
}

impl Draft {
    /// Lets these local accounts and domains create rooms, besides the administrators.
    pub fn room_creators(&mut self, mut creators: Vec<&str>) {
        let admins = self.texts("general.admins");
        creators.retain(|creator| !admins.iter().any(|admin| admin == creator));
        creators.retain(|creator| Draft::is_bare_jid(creator));
        if creators.is_empty() {
            self.restrict_creation("muc");
        } else {
            self.set(ROOM_CREATORS, creators);
        }
    }

    /// Converts a service whose rooms could not have archives on disk. `has_module` means that
    /// `modules.mam` is enabled for the accounts.
    pub fn rooms_without_archives(&mut self, service: &str, has_module: bool) {
        const KEY: &str = "modules.muc.archive";
        self.set(KEY, false);
        if has_module {
            let message = format!(
                "this is the default of new rooms; on {service}, an owner can now enable an archive \
                 on disk, and an imported room that had one in memory gets one"
            );
            self.note_setting(KEY, Label::LessPrivate, &message);
        }
    }

    pub fn room_options(&mut self, module: &Node, defaults: &Node) {
        self.set(
            "modules.muc.occupants",
            module
                .get("max_users")
                .integer()
                .unwrap_or(DEFAULT_OCCUPANTS),
        );
        self.set_some("modules.muc.history", module.get("history_size").integer());
        self.history_limit(module.get("history_size"));
        self.set_some(
            "modules.muc.rooms_per_session",
            module.get("max_user_conferences").integer(),
        );
        let interval = module.get("min_message_interval");
        if let Some(seconds) = interval
            .parse(|text| text.parse::<f64>().ok())
            .filter(|seconds| *seconds > 0.0)
        {
            self.set("modules.muc.messages_per_second", seconds.recip() as i64);
        }
        self.set("modules.muc.inviters", "configured");
        self.room_defaults(defaults);
        self.private_messages(defaults);
    }

    /// Checks a limit on the history of all rooms. One below the default hides earlier messages.
    pub fn history_limit(&mut self, limit: &Node) {
        let label = match limit.integer() {
            Some(..DEFAULT_HISTORY) => Label::LessPrivate,
            Some(DEFAULT_HISTORY..MAX_HISTORY) => Label::Changed,
            _ => return,
        };
        let message = "`modules.muc.history` is a default, which a room's owner can raise";
        self.note(limit, label, message);
    }

    fn room_defaults(&mut self, defaults: &Node) {
        let is_off = |name| defaults.get(name).boolean() == Some(false);
        defaults.visit();
        for (theirs, default, ours) in SWITCHES {
            self.set(
                &format!("modules.muc.{ours}"),
                defaults.get(theirs).boolean().unwrap_or(default),
            );
        }
        // Their rooms are moderated by default, but that silences newcomers only if they are not members.
        self.set(
            "modules.muc.moderated",
            !is_off("moderated") & is_off("members_by_default"),
        );
        self.set("modules.muc.non_anonymous", is_off("anonymous"));
        self.set_some(
            "modules.muc.default_occupants",
            defaults.get("max_users").integer(),
        );
        self.set_some("modules.muc.language", defaults.get("lang").text());
        for (name, feature) in [
            ("password_protected", "default password for rooms"),
            ("captcha_protected", "CAPTCHA for rooms"),
        ] {
            if defaults.get(name).flag() {
                self.refuse_rule(
                    defaults.get(name),
                    feature,
                    "leave new rooms open, or use `members_only`",
                );
            }
        }
        for (name, message) in PERMISSIONS.into_iter().filter(|(name, _)| is_off(name)) {
            self.note(defaults.get(name), Label::MoreOpen, message);
        }
        if is_off("public_list") && !is_off("public") {
            self.note(
                defaults.get("public_list"),
                Label::LessPrivate,
                "anyone who may join a public room can list its nicknames",
            );
        }
        self.presence_broadcast(defaults.get("presence_broadcast"));
    }

    /// Checks the roles whose presence a new room broadcasts.
    pub fn presence_broadcast(&mut self, roles: &Node) {
        roles.consume();
        if roles
            .items()
            .iter()
            .filter(|role| role.scalar() != Some("false"))
            .count()
            < 3
        {
            self.note(
                roles,
                Label::LessPrivate,
                "a new room shows all occupants until its owner changes that",
            );
        }
    }

    fn private_messages(&mut self, defaults: &Node) {
        let visitors = defaults.get("allow_private_messages_from_visitors").text();
        let is_allowed = defaults.get("allow_private_messages").boolean();
        let senders = match defaults.get("allowpm").text().unwrap_or("anyone") {
            _ if is_allowed == Some(false) => "none",
            "anyone" if !matches!(visitors, None | Some("anyone")) => "participants",
            senders => senders,
        };
        self.set("modules.muc.private_messages", senders);
    }
}
