//! `[modules.muc]`, `[modules.muc_light]` and `[modules.inbox]`.

use xmpp_core::BareJid;

use crate::{Config, General, HostedService, Limit, NamePatterns, ServiceDomain, words};

settings! {
    /// Multi-User Chat (MUC, XEP-0045).
    pub struct Muc {
        /// Enable the MUC service. A served domain or a component with the default name takes
        /// precedence.
        restart enabled: bool = true;
        /// The domain of the service. In "PREFIX.@HOST@", @HOST@ stands for each served domain. A
        /// full name applies only to the first of `general.hosts`.
        restart domain: ServiceDomain = HostedService::Muc.default_domain();
        /// The name under which clients show the service.
        now name: String = "Rooms".to_owned();
        /// Archive the messages of new rooms. Requires `modules.mam`.
        now archive: bool = true;
        /// The retention period of the archived messages of MUC and MUC Light rooms, or "none" to
        /// keep them forever. Default: the domain's `modules.mam.retention_days`.
        now retention_days: Option<Limit> = None, in 1..=36_500, like "30";
        /// Make new rooms persistent, so that they remain after the last occupant leaves. A room
        /// that becomes members-only also becomes persistent, unless the same configuration form
        /// sets `persistentroom`.
        now persistent: bool = false;
        /// List new rooms in service discovery.
        now public: bool = true;
        /// Let only members join new rooms.
        now members_only: bool = false;
        /// Let only members and users with voice write in new rooms.
        now moderated: bool = false;
        /// Show the real JIDs in new rooms to all occupants, not only to moderators.
        now non_anonymous: bool = false;
        /// Let the members of new members-only rooms invite others.
        now members_invite: bool = false;
        /// The occupants who may invite to a room that is not members-only: "anyone",
        /// "participants" (not visitors), or "configured" (the room's `allowinvites` applies, as in
        /// a members-only room). The room's admins always may.
        now inviters: RoomInviters = RoomInviters::Anyone;
        /// Let the participants of new rooms change the subject.
        now participants_change_subject: bool = false;
        /// The occupants of new rooms who may send private messages: "anyone", "participants",
        /// "moderators" or "none".
        now private_messages: PrivateMessages = PrivateMessages::Anyone;
        /// The occupant limit of new rooms, which their owners can change, or "none".
        now default_occupants: Limit = Limit::None, in 1..=20_000;
        /// The language of new rooms, such as "de".
        now language: String = String::new();
        /// Lock a new room until its owner configures it, sends a message to it or invites a user,
        /// for at most five minutes.
        now lock_new_rooms: bool = true;
        /// The local accounts that may create rooms: "everybody" or "admins" (`general.admins`).
        /// This key does not apply to MUC Light.
        now creators: Creators = Creators::Everybody;
        /// Regular expressions for the localparts of the MUC and MUC Light rooms that users create,
        /// as in `modules.register.name_patterns`.
        now name_patterns: NamePatterns = NamePatterns::default();
        /// Let users create and destroy MUC and MUC Light rooms, add members, and change who may
        /// enter. If off, only admin commands can, and a room remains after its last member has
        /// left.
        now users_manage_rooms: bool = true;
        /// Let `general.admins` act as owners of every MUC room from their clients. The audit log
        /// records what they do there.
        now admins_manage_rooms: bool = false;
        /// The maximum number of rooms that an account may create per day, counted on each node.
        /// With 0, only the operator can create rooms.
        now rooms_per_day: u32 = 1_000, in 0..=10_000_000;
        /// The maximum number of rooms that a session may be in.
        now rooms_per_session: u32 = 500, in 1..=100_000;
        /// The maximum number of occupants of a room. A room's owner may set a lower limit.
        now occupants: u32 = 20_000, in 1..=20_000;
        /// The room size from which the presence of joining participants and visitors is sent only
        /// to themselves.
        now visible_occupants: u32 = 1_000, in 1..=20_000;
        /// The maximum total number of owners, admins, members and outcasts of a room.
        now affiliations: u32 = 20_000, in 1..=100_000;
        /// The number of history messages that a new room sends to a joining user.
        now history: u32 = 20, in 0..=100;
        /// The maximum number of missed messages that a slow or disconnected client receives from
        /// the archive. A client that has missed more is removed from the room and must rejoin.
        now catch_up: u32 = 1_000, in 1..=1_000_000;
        /// The maximum payload size of a message to a room.
        now message_bytes: u32 = 64 << 10, in 1_024..=1 << 20;
        /// The rate limit for messages from one client to one room, or "none". A client that
        /// exceeds it is throttled.
        now messages_per_second: Limit = Limit::None, in 1..=1_000_000;
        /// The rate limit for invitations, voice requests and membership requests of one account in
        /// one room. It is ten times as high for room admins and owners.
        now invitations_per_minute: u32 = 20, in 1..=100_000;
        /// When the account of a MUC room's only owner is deleted, make an admin or a member the
        /// owner, and delete a members-only room that has no members left.
        now replace_deleted_owners: bool = true;
    }
}

words! {
    /// The local accounts that may create rooms or PubSub nodes.
    pub enum Creators {
        Everybody = "everybody",
        Admins = "admins",
    }
}

words! {
    /// The occupants who may send private messages.
    pub enum PrivateMessages {
        Anyone = "anyone",
        Participants = "participants",
        Moderators = "moderators",
        None = "none",
    }
}

words! {
    /// The occupants who may invite to an open room.
    pub enum RoomInviters {
        Anyone = "anyone",
        Participants = "participants",
        Configured = "configured",
    }
}

impl Config {
    /// Returns whether a local account may create a room on the MUC service at `service`.
    pub fn may_create_room(&self, account: &BareJid, service: &str) -> bool {
        let mut domains = self.domain.iter();
        let own = domains.find(|own| self.service_domain(HostedService::Muc, &own.name) == service);
        let Some(listed) = own.and_then(|own| own.modules.muc.creators.as_ref()) else {
            return self.modules.muc.creators.includes(account, &self.general);
        };
        let names = |entry: &BareJid| entry == account || entry.as_str() == account.domain();
        listed.iter().any(names) || self.general.admins.contains(account)
    }
}

impl Creators {
    /// Whether a local account is among them.
    pub fn includes(self, account: &BareJid, general: &General) -> bool {
        self == Creators::Everybody || general.admins.contains(account)
    }
}

settings! {
    /// MUC Light: group chat without presence, for apps written for MongooseIM.
    pub struct MucLight {
        /// Enable the MUC Light service. The limits of `modules.muc` also apply to it.
        restart enabled: bool = true;
        /// The domain of the service. In "PREFIX.@HOST@", @HOST@ stands for each served domain. A
        /// full name applies only to the first of `general.hosts`.
        restart domain: ServiceDomain = HostedService::MucLight.default_domain();
        /// The name under which clients show the service.
        now name: String = "MUC Light".to_owned();
        /// Let all members add other users.
        now all_can_invite: bool = false;
        /// Let all members change the room configuration, not only the subject.
        now all_can_configure: bool = false;
        /// Room configuration fields in addition to `roomname` and `subject`.
        now config_fields: Vec<String> = vec![];
    }
}

settings! {
    /// Inbox (XEP-0430 and MongooseIM's protocol): the list of an account's conversations.
    pub struct Inbox {
        /// Enable the inbox. Requires `modules.mam`.
        restart enabled: bool = true;
        /// Boxes in addition to "inbox", "archive" and "bin".
        now boxes: Vec<String> = vec![];
    }
}
