//! Rights in rooms: XEP-0045 sections 5, 7.2, 9 and 10, and MUC Light.

use std::collections::{BTreeMap, BTreeSet};

use super::Verdict::{self, Either, No, Yes};
use super::{Model, Serial};
use crate::access::cast::{Affiliation, Device, Name, Room, VERONA};
use crate::access::events::Event;

#[derive(Default)]
pub(super) struct RoomRights {
    pub(super) serial: Serial,
    affiliations: BTreeMap<Name, Affiliation>,
    bans_second_domain: bool,
    has_password: bool,
    /// Those who have joined with the current password, or may have been invited with it.
    know_password: BTreeSet<Name>,
    is_members_only: bool,
}

impl RoomRights {
    /// An account's own affiliation overrides that of its domain (section 9.2).
    pub(super) fn affiliation(&self, name: Name) -> Affiliation {
        match self.affiliations.get(&name) {
            Some(own) if *own != Affiliation::None => *own,
            _ if self.bans_second_domain && name.domain() == VERONA => Affiliation::Outcast,
            _ => Affiliation::None,
        }
    }

    fn admits(&self, name: Name) -> bool {
        match self.affiliation(name) {
            Affiliation::Outcast => false,
            Affiliation::None => !self.is_members_only,
            _ => true,
        }
    }
}

impl Model {
    /// Returns whether the room exists at a domain that is served.
    pub fn has_room(&self, room: Room) -> bool {
        self.rooms.contains_key(&room) && self.serves(room.domain())
    }

    pub fn is_occupant(&self, device: Device, room: Room) -> bool {
        self.holdings(device).rooms.contains(&room)
    }

    pub fn owners(&self, room: Room) -> Vec<Name> {
        let is_owner = |name: &Name| self.affiliation(*name, room) == Affiliation::Owner;
        Name::ALL.into_iter().filter(is_owner).collect()
    }

    /// Reading needs the right to enter at that time (XEP-0313, "MUC Archives"). `device` is `None`
    /// for a session that has joined no room.
    pub fn may_read(&self, name: Name, device: Option<Device>, room: Room) -> Verdict {
        let rights = self.rooms.get(&room).filter(|_| self.has_room(room));
        if rights.is_some() && self.manages(name, room) {
            return Yes;
        }
        let Some(rights) = rights.filter(|rights| rights.admits(name)) else {
            return No;
        };
        if !rights.has_password || device.is_some_and(|device| self.is_occupant(device, room)) {
            return Yes;
        }
        // A query cannot present the password, so the server has to judge who knows it.
        let may_know = rights.know_password.contains(&name) || self.is_present(name, room);
        match rights.affiliation(name) {
            Affiliation::Owner => Yes,
            Affiliation::Admin => Either,
            _ => Either.min(may_know.into()),
        }
    }

    /// Records how the server dealt with a room that lost its last owner: it has destroyed the
    /// room, or promoted others. Returns false unless all of those had an affiliation.
    pub fn record_succession(&mut self, room: Room, heirs: Option<Vec<Name>>) -> bool {
        let Some(heirs) = heirs else {
            self.rooms.remove(&room);
            self.remove_occupants_without_rights();
            return true;
        };
        heirs.into_iter().all(|heir| {
            let before = self
                .room(room)
                .affiliations
                .insert(heir, Affiliation::Owner);
            before >= Some(Affiliation::Member)
        })
    }

    pub(super) fn verdict_in_room(&self, event: Event) -> Option<Verdict> {
        use Affiliation::{Admin, Owner};
        use Event::*;
        let acts_in = |name, room| self.may_log_in(name) && self.has_room(room);
        let rank = |name, room| {
            let managing = self.manages(name, room).then_some(Owner);
            managing.unwrap_or(self.affiliation(name, room))
        };
        let is_in_coven = |name| self.affiliation(name, Room::Coven) == Affiliation::Member;
        let (is_possible, verdict) = match event {
            Join(device, room) | JoinWithoutPassword(device, room) => (
                self.is_connected(device)
                    && self.serves(room.domain())
                    && !self.is_occupant(device, room),
                self.may_join(device.name(), room, matches!(event, Join(..))),
            ),
            Leave(device, room) => (
                self.is_connected(device) && self.is_occupant(device, room),
                Yes,
            ),
            RegisterNick(name, room) => (acts_in(name, room), Either),
            Kick(name, room) => (
                self.is_present(name, room),
                Either.max((rank(name, room) < Admin).into()),
            ),
            Affiliate(by, room, name, to) => {
                let highest = self.affiliation(name, room).max(to);
                let needed = if highest >= Admin { Owner } else { Admin };
                // A room keeps an owner, and may protect the server's administrator like one.
                let is_protected = (self.owners(room) == [name] && to != Owner)
                    || (self.manages(name, room) && rank(by, room) != Owner);
                (
                    acts_in(by, room) && by != name && self.serves(name.domain()),
                    Verdict::from(rank(by, room) >= needed).min(Either.max((!is_protected).into())),
                )
            }
            BanDomain(by, room, _) => (
                acts_in(by, room) && by.domain() != VERONA,
                (rank(by, room) >= Admin).into(),
            ),
            SetPassword(by, room, _) | SetMembersOnly(by, room, _) | Destroy(by, room) => {
                (acts_in(by, room), (rank(by, room) == Owner).into())
            }
            AddToCoven(name) => (self.serves(name.domain()) && !is_in_coven(name), Yes),
            RemoveFromCoven(name) => (self.serves(name.domain()) && is_in_coven(name), Yes),
            DestroyCoven => (self.has_room(Room::Coven), Yes),
            _ => unreachable!("{event:?} concerns no room"),
        };
        is_possible.then_some(verdict)
    }

    fn may_join(&self, name: Name, room: Room, has_password: bool) -> Verdict {
        match (self.rooms.get(&room), self.destroyed.get(&room)) {
            (Some(_), _) if self.manages(name, room) => Yes,
            (Some(rights), _) if !rights.admits(name) => No,
            (Some(rights), _) if has_password || !rights.has_password => Yes,
            // An owner can read the password in the configuration.
            (Some(rights), _) => {
                Either.min((rights.affiliation(name) == Affiliation::Owner).into())
            }
            (None, Some(creators)) => creators.get(&name).copied().unwrap_or(No),
            (None, None) => Yes,
        }
    }

    pub(super) fn apply_in_room(&mut self, event: Event) {
        use Event::*;
        match event {
            Join(device, room) | JoinWithoutPassword(device, room) => {
                if !self.has_room(room) {
                    self.affiliate(device.name(), room, Affiliation::Owner);
                }
                self.change(device).rooms.insert(room);
                self.room(room).know_password.insert(device.name());
            }
            Leave(device, room) => drop(self.change(device).rooms.remove(&room)),
            // A registered nick grants no access.
            RegisterNick(..) => {}
            Kick(name, room) => {
                for device in name.devices() {
                    self.change(device).rooms.remove(&room);
                }
            }
            Affiliate(_, room, name, to) => {
                // A members-only room invites a new member, and a former owner has seen the form.
                if self.room(room).is_members_only || self.owners(room).contains(&name) {
                    self.room(room).know_password.insert(name);
                }
                self.affiliate(name, room, to);
            }
            BanDomain(_, room, is_on) => self.room(room).bans_second_domain = is_on,
            SetPassword(_, room, is_on) => {
                self.room(room).has_password = is_on;
                self.room(room).know_password.clear();
            }
            SetMembersOnly(_, room, is_on) => self.room(room).is_members_only = is_on,
            Destroy(_, room) => {
                let owners = self.owners(room).into_iter().map(|owner| (owner, Yes));
                self.destroyed.insert(room, owners.collect());
                self.rooms.remove(&room);
            }
            AddToCoven(name) => self.affiliate(name, Room::Coven, Affiliation::Member),
            RemoveFromCoven(name) => self.affiliate(name, Room::Coven, Affiliation::None),
            DestroyCoven => drop(self.rooms.remove(&Room::Coven)),
            _ => unreachable!("{event:?} concerns no room"),
        }
    }

    /// The end of the right removes the administrator from others' rooms that have a password.
    pub(super) fn let_admins_manage(&mut self, is_on: bool) {
        self.admins_manage_rooms = is_on;
        let needs_password = |rights: &RoomRights| {
            !is_on && rights.has_password && rights.affiliation(Name::Admin) != Affiliation::Owner
        };
        for (device, holdings) in &mut self.devices {
            if device.name() == Name::Admin {
                let rooms = &mut holdings.rooms;
                rooms.retain(|room| !self.rooms.get(room).is_some_and(needs_password));
            }
        }
    }

    /// Ends a name's affiliations, except for bans, and limits its right to re-create rooms.
    pub(super) fn end_rights_in_rooms(&mut self, name: Name, may_recreate: Verdict) {
        for rights in self.rooms.values_mut() {
            rights.know_password.remove(&name);
            let affiliations = &mut rights.affiliations;
            affiliations.retain(|holder, held| *holder != name || *held == Affiliation::Outcast);
        }
        for creators in self.destroyed.values_mut() {
            let creator = creators.entry(name);
            creator.and_modify(|may| *may = may_recreate.min(*may));
        }
    }

    pub(super) fn remove_occupants_without_rights(&mut self) {
        let open: Vec<Room> = Room::ALL
            .into_iter()
            .filter(|it| self.has_room(*it))
            .collect();
        for (device, holdings) in &mut self.devices {
            let manages = self.admins_manage_rooms && device.name() == Name::Admin;
            holdings.rooms.retain(|room| {
                let rights = self.rooms.get(room).filter(|_| open.contains(room));
                rights.is_some_and(|rights| manages || rights.admits(device.name()))
            });
        }
    }

    pub(super) fn affiliation(&self, name: Name, room: Room) -> Affiliation {
        let rights = self.rooms.get(&room);
        rights.map_or(Affiliation::None, |rights| rights.affiliation(name))
    }

    /// Returns whether the name acts as an owner of the room, whatever its affiliation.
    pub(super) fn manages(&self, name: Name, room: Room) -> bool {
        self.admins_manage_rooms && name == Name::Admin && room != Room::Coven
    }

    fn is_present(&self, name: Name, room: Room) -> bool {
        let devices = name.devices();
        devices.iter().any(|device| self.is_occupant(*device, room))
    }

    fn affiliate(&mut self, name: Name, room: Room, to: Affiliation) {
        self.room(room).affiliations.insert(name, to);
    }

    /// Returns the room, which it creates if it is missing.
    fn room(&mut self, room: Room) -> &mut RoomRights {
        self.serial += 1;
        self.destroyed.remove(&room);
        self.rooms.entry(room).or_insert(RoomRights {
            serial: self.serial,
            is_members_only: room == Room::Coven,
            ..RoomRights::default()
        })
    }
}
