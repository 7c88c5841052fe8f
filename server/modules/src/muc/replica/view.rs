//! A replica's copy of the room state.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use meerkat_base::time::Millis;
use meerkat_router::session::{Addressing, Delivery};
use xmpp_core::{BareJid, Jid, Stanza};

use crate::muc::affiliation::Role;
use crate::muc::log::Log;
use crate::muc::occupant::Occupant;
use crate::muc::wire::{Position, RoomState};

/// Number of occupants from which presence is cached. In smaller rooms it is cheap to rebuild all
/// presences for each join.
const PRESENCE_CACHE_MIN_OCCUPANTS: usize = 128;

pub struct ReplicaView {
    pub room: BareJid,
    pub is_light: bool,
    /// `None` if the state has not been received yet, or the room does not exist.
    pub state: Option<Arc<RoomState>>,
    /// Whether the owner node has reported that the room does not exist.
    pub is_missing: bool,
    pub log: Log,
    visible: BTreeMap<Jid, Arc<Occupant>>,
    /// Presence hashes of the visible occupants. Shared by all followers that open a gap before the
    /// occupants next change.
    hashes: OnceLock<Arc<Vec<(Jid, u64)>>>,
}

/// The difference between the occupants at a position and the current occupants.
#[derive(Default)]
pub struct Changes {
    pub departed: Vec<Jid>,
    pub changed: Vec<Arc<Occupant>>,
}

impl ReplicaView {
    pub fn new(room: BareJid, is_light: bool) -> ReplicaView {
        ReplicaView {
            is_light,
            room,
            state: None,
            is_missing: false,
            log: Default::default(),
            visible: Default::default(),
            hashes: Default::default(),
        }
    }

    pub fn set_state(&mut self, state: Arc<RoomState>) {
        // The room was destroyed, and a new room has the same name.
        if self
            .state
            .as_ref()
            .is_some_and(|before| before.fence.room != state.fence.room)
        {
            self.log = Log::default();
        }
        self.state = Some(state);
        self.is_missing = false;
    }

    pub fn occupants(&self) -> &BTreeMap<Jid, Arc<Occupant>> {
        &self.visible
    }

    pub fn occupants_mut(&mut self) -> &mut BTreeMap<Jid, Arc<Occupant>> {
        self.hashes.take();
        &mut self.visible
    }

    pub fn position(&self) -> Option<Position> {
        let hashes = || {
            Arc::new(
                self.visible
                    .iter()
                    .map(|(address, occupant)| (address.clone(), occupant.presence_hash()))
                    .collect(),
            )
        };
        Some(Position {
            state: self.state.clone()?,
            mark: self.log.newest(),
            occupants: self.hashes.get_or_init(hashes).clone(),
        })
    }

    pub fn changes_since(&self, known: &[(Jid, u64)]) -> Changes {
        let is_known = |occupant: &Occupant| {
            known
                .binary_search_by(|(address, hash)| {
                    (address, *hash).cmp(&(&occupant.address, occupant.presence_hash()))
                })
                .is_ok()
        };
        Changes {
            departed: known
                .iter()
                .map(|(address, _)| address)
                .filter(|address| !self.visible.contains_key(*address))
                .cloned()
                .collect(),
            changed: self
                .visible
                .values()
                .filter(|occupant| !is_known(occupant))
                .cloned()
                .collect(),
        }
    }

    pub fn is_non_anonymous(&self) -> bool {
        self.state
            .as_ref()
            .is_some_and(|state| state.is_non_anonymous)
    }

    /// Returns whether an occupant may see real JIDs (XEP-0045 sections 7.2.3 and 7.2.4).
    pub fn shows_real_jids_to(&self, reader: &Occupant) -> bool {
        self.is_non_anonymous() || reader.role == Role::Moderator
    }

    /// Returns an occupant's presence for others. Caching it nearly doubles the occupant's memory
    /// use, so it is cached only in large rooms, only in the form that most recipients get, and
    /// only until the next `trim`.
    pub fn presence_for_others(&self, occupant: &Occupant, sees_real_jids: bool) -> Arc<Delivery> {
        if self.visible.len() >= PRESENCE_CACHE_MIN_OCCUPANTS
            && sees_real_jids == self.is_non_anonymous()
        {
            occupant.cached_presence_for_others(sees_real_jids)
        } else {
            occupant.presence_for_others(sees_real_jids)
        }
    }

    /// Returns the presence of the other occupants with their real JIDs, if `reader` has just
    /// become a moderator.
    pub fn presences_with_real_jids(
        &self,
        before: &Occupant,
        reader: &Occupant,
    ) -> Vec<Arc<Delivery>> {
        if self.shows_real_jids_to(before) || !self.shows_real_jids_to(reader) {
            return Vec::new();
        }
        self.visible
            .values()
            .filter(|other| other.address != reader.address)
            .map(|other| self.presence_for_others(other, true))
            .collect()
    }

    pub fn delivery(&self, stanza: Stanza, time: Millis) -> Delivery {
        Delivery::shared(
            stanza,
            time,
            if self.is_light {
                Addressing::BareJid
            } else {
                Addressing::FullJid
            },
        )
    }

    /// Frees old messages and caches. In a room without an archive, replicas keep the history for
    /// the room's next owner node.
    pub fn trim(&mut self, now: Millis) {
        self.log.trim(
            self.state
                .as_ref()
                .filter(|state| !state.is_archived)
                .map_or(0, |state| state.history),
            now,
        );
        self.hashes.take();
        self.visible
            .values()
            .for_each(|occupant| occupant.clear_cached_presence());
    }
}
