//! `[modules.muc]`, `[modules.muc_light]` and `[modules.inbox]`.

use crate::{Config, Limit};

/// The first labels of the two services.
pub const MUC_LABEL: &str = "conference";
pub const MUC_LIGHT_LABEL: &str = "muclight";

settings! {
    /// Rooms at conference.DOMAIN (XEP-0045).
    pub struct Muc {
        /// Whether the service is there. A served domain or a component of that name goes before it.
        restart enabled: bool = true;
        /// Whether new rooms have an archive. Without modules.mam none has.
        now archive: bool = true;
        /// Whether new rooms persist when their last occupant leaves. A room that becomes members-only also becomes
        /// persistent, unless the same form sets persistentroom.
        now persistent: bool = false;
        /// Whether new rooms are listed.
        now public: bool = true;
        /// Lock a new room until its owner configures it, sends a message to it or invites a user, for at most five minutes.
        now lock_new_rooms: bool = true;
        /// Rooms that an account may make within a day, counted by each node. With 0 only the operator makes them.
        now rooms_per_day: u32 = 1_000, in 0..=10_000_000;
        /// Rooms that a session may be in.
        now rooms_per_session: u32 = 500, in 1..=100_000;
        /// Occupants of a room. Its owner may set fewer.
        now occupants: u32 = 20_000, in 1..=20_000;
        /// In a room of so many, participants and visitors who come are shown to themselves only.
        now visible_occupants: u32 = 1_000, in 1..=20_000;
        /// Owners, admins, members and outcasts of a room, together.
        now affiliations: u32 = 20_000, in 1..=100_000;
        /// Messages that a new room shows to whoever joins.
        now history: u32 = 20, in 0..=100;
        /// Messages that a slow or hibernating client is given out of the archive. Beyond that it is put out of the room,
        /// and joins anew.
        now catch_up: u32 = 1_000, in 1..=1_000_000;
        /// The content of a message to a room.
        now message_bytes: u32 = 64 << 10, in 1_024..=1 << 20;
        /// Messages that a client may send to one room in a second before it is read more slowly; or "none".
        now messages_per_second: Limit = Limit::None, in 1..=1_000_000;
        /// Invitations and requests for voice or membership of one account in one room. Admins have ten times as many.
        now invitations_per_minute: u32 = 20, in 1..=100_000;
    }
}

settings! {
    /// Groups without presence at muclight.DOMAIN, for apps written for MongooseIM.
    pub struct MucLight {
        /// Whether the service is there. The bounds of modules.muc hold for it too.
        restart enabled: bool = true;
        /// Whether members may add others.
        now all_can_invite: bool = false;
        /// Whether members may change more than the subject.
        now all_can_configure: bool = false;
        /// Fields of a room's configuration besides roomname and subject.
        now config_fields: Vec<String> = vec![];
    }
}

settings! {
    /// The list of an account's conversations (XEP-0430, and MongooseIM's).
    pub struct Inbox {
        /// Whether the module is there. It needs modules.mam.
        restart enabled: bool = true;
        /// Boxes besides inbox, archive and bin.
        now boxes: Vec<String> = vec![];
    }
}

impl Config {
    /// The domains in which a served domain has rooms.
    pub fn room_domains(&self, host: &str) -> Vec<String> {
        let services = [
            (MUC_LABEL, self.modules.muc.enabled),
            (MUC_LIGHT_LABEL, self.modules.muc_light.enabled),
        ];
        let domains = services
            .iter()
            .filter(|(_, enabled)| *enabled)
            .map(|(label, _)| format!("{label}.{host}"));
        domains
            .filter(|domain| {
                self.general
                    .hosts
                    .iter()
                    .all(|host| host.as_str() != domain)
            })
            .collect()
    }
}
