//! A MUC room's configuration under the names of MongooseIM's `MUCRoomConfig`.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::config::ConfigForm;
use crate::SecretField;

/// The keys whose values [`NamedChanges::to_settings`] cannot always apply.
const RESTRICTED_KEYS: [&str; 7] = [
    "allowMultipleSession",
    "allowQueryUsers",
    "allowVisitorNickchange",
    "allowVisitorStatus",
    "membersByDefault",
    "moderated",
    "publicList",
];

/// A room's configuration under MongooseIM's names.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(default, rename_all = "camelCase")]
pub(super) struct NamedConfig {
    title: String,
    description: String,
    /// Whether participants may change the subject.
    allow_change_subject: bool,
    /// Always true: occupants may send IQs to each other.
    allow_query_users: bool,
    allow_private_messages: bool,
    /// Always true: a visitor's presence keeps its status text.
    allow_visitor_status: bool,
    /// Always true.
    allow_visitor_nickchange: bool,
    /// Whether the service lists the room.
    public: bool,
    /// Whether others may list the occupants. It equals `public`.
    public_list: bool,
    persistent: bool,
    /// Whether users without an affiliation join as visitors.
    moderated: bool,
    /// The opposite of `moderated`.
    members_by_default: bool,
    members_only: bool,
    /// Whether members may invite to a members-only room.
    allow_user_invites: bool,
    /// Always true: several sessions of an account may share a nickname.
    allow_multiple_session: bool,
    password_protected: bool,
    password: SecretField,
    /// Whether only moderators see real JIDs.
    anonymous: bool,
    /// The roles that may read the member list.
    may_get_member_list: Vec<String>,
    /// Null if only `modules.muc.occupants` limits the number of occupants.
    max_users: Option<u32>,
}

/// The settings that a caller wants to change.
#[derive(Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct NamedChanges {
    title: Option<String>,
    description: Option<String>,
    allow_change_subject: Option<bool>,
    allow_query_users: Option<bool>,
    allow_private_messages: Option<bool>,
    allow_visitor_status: Option<bool>,
    allow_visitor_nickchange: Option<bool>,
    public: Option<bool>,
    public_list: Option<bool>,
    persistent: Option<bool>,
    moderated: Option<bool>,
    members_by_default: Option<bool>,
    members_only: Option<bool>,
    allow_user_invites: Option<bool>,
    allow_multiple_session: Option<bool>,
    password_protected: Option<bool>,
    password: Option<String>,
    anonymous: Option<bool>,
    may_get_member_list: Option<Vec<String>>,
    max_users: Option<u32>,
}

impl NamedConfig {
    pub fn new(form: &ConfigForm) -> NamedConfig {
        let is_set = |name| xmpp_core::forms::parse_boolean(form.value(name)) == Some(true);
        let readers = form.value("getmemberlist").split_terminator(',');
        NamedConfig {
            title: form.value("roomname").to_owned(),
            description: form.value("roomdesc").to_owned(),
            allow_change_subject: is_set("changesubject"),
            allow_query_users: true,
            allow_private_messages: form.value("allowpm") != "none",
            allow_visitor_status: true,
            allow_visitor_nickchange: true,
            public: is_set("publicroom"),
            public_list: is_set("publicroom"),
            persistent: is_set("persistentroom"),
            moderated: is_set("moderatedroom"),
            members_by_default: !is_set("moderatedroom"),
            members_only: is_set("membersonly"),
            allow_user_invites: is_set("allowinvites"),
            allow_multiple_session: true,
            password_protected: is_set("passwordprotectedroom"),
            password: SecretField(form.value("roomsecret").to_owned()),
            anonymous: form.value("whois") != "anyone",
            may_get_member_list: readers.map(str::to_owned).collect(),
            max_users: form.value("maxusers").parse().ok(),
        }
    }
}

impl NamedChanges {
    /// Returns the changes as `FIELD=VALUE`.
    pub fn to_settings(&self, current: &NamedConfig) -> Vec<String> {
        let switch = |value: Option<bool>| value.map(|is_set| u8::from(is_set).to_string());
        let choice = |value: Option<bool>, yes: &str, no: &str| {
            value.map(|is_set| if is_set { yes } else { no }.to_owned())
        };
        // MongooseIM admits newcomers as visitors only if `moderated` is on and `membersByDefault`
        // is off. Both are on by default.
        let moderated = match (self.moderated, self.members_by_default) {
            (Some(false), _) => Some(false),
            (_, members_by_default) => members_by_default.map(|is_set| !is_set),
        };
        // A room with a password is always protected by it.
        let password = match self.password_protected {
            Some(false) => Some(String::new()),
            _ => self.password.clone(),
        };
        // A room that allows private messages only for some roles keeps that restriction.
        let private_messages = self
            .allow_private_messages
            .filter(|is_set| *is_set != current.allow_private_messages);
        let readers = self.may_get_member_list.as_ref();
        let fields = [
            ("roomname", self.title.clone()),
            ("roomdesc", self.description.clone()),
            ("changesubject", switch(self.allow_change_subject)),
            ("allowpm", choice(private_messages, "anyone", "none")),
            ("publicroom", switch(self.public)),
            ("persistentroom", switch(self.persistent)),
            ("moderatedroom", switch(moderated)),
            ("membersonly", switch(self.members_only)),
            ("allowinvites", switch(self.allow_user_invites)),
            ("passwordprotectedroom", switch(self.password_protected)),
            ("roomsecret", password),
            ("whois", choice(self.anonymous, "moderators", "anyone")),
            ("getmemberlist", readers.map(|roles| roles.join(","))),
            ("maxusers", self.max_users.map(|max| max.to_string())),
        ];
        let setting = |(name, value): (&str, Option<String>)| Some(format!("{name}={}", value?));
        fields.into_iter().filter_map(setting).collect()
    }

    /// Returns the keys whose requested values the room does not have after the change.
    pub fn ignored(&self, actual: &NamedConfig) -> Vec<String> {
        let (wanted, actual) = (json!(self), json!(actual));
        let is_ignored = |key: &&str| !wanted[*key].is_null() && wanted[*key] != actual[*key];
        let keys = RESTRICTED_KEYS.into_iter().filter(is_ignored);
        keys.map(str::to_owned).collect()
    }
}
