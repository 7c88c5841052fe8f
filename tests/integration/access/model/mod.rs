//! The model: the rights that exist, and the events that grant and end them. It follows the threat
//! model and the XEPs, and uses none of the server's code. `reading` derives who sees a message.

mod reading;
mod rooms;

use std::collections::{BTreeMap, BTreeSet};

pub use reading::{Note, Place};
use rooms::RoomRights;

use crate::access::cast::{Device, HOME, Name, Room, VERONA};
use crate::access::events::Event;

/// Whether the server must allow something. `min` is "and", and `max` is "or".
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    #[default]
    No,
    /// The specifications leave the choice to the server.
    Either,
    Yes,
}

use Verdict::{Either, No, Yes};

impl From<bool> for Verdict {
    fn from(is_allowed: bool) -> Verdict {
        if is_allowed { Yes } else { No }
    }
}

/// Identifies one holder of a name, or one of the rooms that have had a JID.
type Serial = u32;

#[derive(Default)]
pub struct Model {
    has_second_domain: bool,
    /// A disabled domain keeps its accounts and rooms, but none of them can be used.
    is_second_domain_disabled: bool,
    accounts: BTreeMap<Name, Account>,
    /// The names that have lost an account.
    deleted: BTreeSet<Name>,
    devices: BTreeMap<Device, Holdings>,
    /// The validity of each name's latest invitation.
    invitations: BTreeMap<Name, Verdict>,
    /// The validity of each name's latest password reset link.
    reset_links: BTreeMap<Name, Verdict>,
    /// The person to whom each name's latest TURN credentials were issued, until they end.
    turn_holders: BTreeMap<Name, Option<Serial>>,
    is_peddler_listed: bool,
    admins_manage_rooms: bool,
    /// By subscriber and contact.
    subscriptions: BTreeMap<(Name, Name), Subscription>,
    /// The members of the group. It overrides their subscriptions, which return when one leaves.
    group: BTreeSet<Name>,
    rooms: BTreeMap<Room, RoomRights>,
    /// The names that may re-create each destroyed MUC room.
    destroyed: BTreeMap<Room, BTreeMap<Name, Verdict>>,
    serial: Serial,
}

struct Account {
    person: Serial,
    is_banned: bool,
    blocks: BTreeSet<Name>,
    knows_peddler: bool,
}

/// Everything that a device holds. It keeps what has become invalid, and tries to use it.
#[derive(Clone, Default)]
struct Holdings {
    session: Session,
    /// The rooms in which the session is an occupant.
    rooms: BTreeSet<Room>,
    /// The validity of a stream that has authenticated, but has no session yet.
    waiting: Option<Verdict>,
    is_waiting_by_token: bool,
    token: Option<Verdict>,
    has_push: bool,
    /// Whether the current session has enabled push, rather than an earlier one.
    has_enabled_push: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Session {
    #[default]
    None,
    Connected,
    Hibernating,
    /// The server has ended the session, and the device still has its resumption ID.
    Ended,
}

#[derive(Clone, Copy, Default)]
struct Subscription {
    is_requested: bool,
    approved: Verdict,
    /// Whether the approval came first. RFC 6121 section 3.4 does not say that a request uses it up.
    is_pre_approved: bool,
}

impl Subscription {
    /// Ends the subscriber's side. Only the contact can withdraw a pre-approval.
    fn end_request(&mut self) {
        if self.is_requested {
            self.approved = Either.min(self.is_pre_approved.into());
            self.is_requested = false;
        }
    }
}

impl Model {
    pub fn serves(&self, domain: &str) -> bool {
        domain == HOME || (self.has_second_domain && !self.is_second_domain_disabled)
    }

    /// Returns whether the name has an account at a domain that is served.
    pub fn exists(&self, name: Name) -> bool {
        self.accounts.contains_key(&name) && self.serves(name.domain())
    }

    /// Returns whether the name's latest password works. No earlier one does.
    pub fn may_log_in(&self, name: Name) -> bool {
        self.exists(name) && !self.accounts[&name].is_banned
    }

    pub fn token(&self, name: Name) -> Option<Verdict> {
        let token = self.holdings(Device::Phone(name)).token?;
        Some(token.min(self.may_log_in(name).into()))
    }

    pub fn invitation(&self, inviter: Name) -> Option<Verdict> {
        let invitation = *self.invitations.get(&inviter)?;
        Some(invitation.min(self.may_log_in(inviter).into()))
    }

    pub fn reset_link(&self, name: Name) -> Option<Verdict> {
        let link = *self.reset_links.get(&name)?;
        Some(link.min(self.may_log_in(name).into()))
    }

    pub fn turn(&self, name: Name) -> Option<Verdict> {
        let holder = *self.turn_holders.get(&name)?;
        Some((self.may_log_in(name) && Some(self.accounts[&name].person) == holder).into())
    }

    pub fn is_connected(&self, device: Device) -> bool {
        self.holdings(device).session == Session::Connected
    }

    pub fn gets_push(&self, device: Device) -> bool {
        self.holdings(device).has_push && self.may_log_in(device.name())
    }

    /// Returns whether the server must accept the event, or `None` if it cannot be attempted.
    pub fn verdict(&self, event: Event) -> Option<Verdict> {
        use Event::*;
        let session = |device| self.holdings(device).session;
        let waiting = |device| self.holdings(device).waiting;
        let is_out = |device| matches!(session(device), Session::None | Session::Ended);
        let is_served = |name: Name| self.serves(name.domain());
        let is_free = |name| is_served(name) && !self.exists(name);
        // Other servers cannot tell the next holder of a name from the former one.
        let is_known_elsewhere = |name: Name| name.domain() != HOME && self.deleted.contains(&name);
        let may_choose = |name| Verdict::from(name != Name::Admin && !is_known_elsewhere(name));
        let may_address = |from, to| from != to && self.may_log_in(from) && is_served(to);
        let (is_possible, verdict) = match event {
            LogIn(device) => (is_out(device) && self.may_log_in(device.name()), Yes),
            LogInByToken(name) => (is_out(Device::Phone(name)), self.token(name)?),
            Authenticate(device) => (
                waiting(device).is_none() && self.may_log_in(device.name()),
                Yes,
            ),
            Bind(device) => (
                is_out(device),
                waiting(device)?.min(self.may_log_in(device.name()).into()),
            ),
            Resume(device) => (
                matches!(session(device), Session::Hibernating | Session::Ended),
                Verdict::from(!is_out(device)).min(waiting(device).unwrap_or(Yes)),
            ),
            LogOut(device) | Hibernate(device) | EnablePush(device) | ChangePassword(device) => {
                (self.is_connected(device), Yes)
            }
            Unregister(name) | Invite(name) | RequestTurn(name) | Ban(name) => {
                (self.may_log_in(name), Yes)
            }
            KnowPeddler(name, is_on) => (
                self.may_log_in(name) && self.accounts[&name].knows_peddler != is_on,
                Yes,
            ),
            ListPeddler(is_on) => (self.is_peddler_listed != is_on, Yes),
            LetAdminsManage(is_on) => (self.admins_manage_rooms != is_on, Yes),
            Unban(name) => (self.exists(name) && !self.may_log_in(name), Yes),
            ResetPassword(name) | Recover(name) | Delete(name) => (self.exists(name), Yes),
            IssueResetLink(name) => (self.exists(name), Yes),
            RevokeApiToken => (self.reset_links.values().any(|link| *link == Yes), Yes),
            UseResetLink(name) => (is_served(name), self.reset_link(name)?),
            RevokePhone(name) => (
                is_served(name) && self.holdings(Device::Phone(name)).token == Some(Yes),
                Yes,
            ),
            Create(name) | RegisterReserved(name) => (is_free(name), Yes),
            Register(name) => (is_free(name), may_choose(name)),
            RegisterInvited(name, inviter) => (
                is_free(name) && name.domain() == inviter.domain(),
                self.invitation(inviter)?.min(may_choose(name)),
            ),
            AddDomain => (!self.has_second_domain, Yes),
            DisableDomain => (self.serves(VERONA), Yes),
            EnableDomain => (self.is_second_domain_disabled, Yes),
            RemoveDomain => (self.has_second_domain, Yes),
            JoinGroup(name) => (self.exists(name), (name.domain() == HOME).into()),
            GiveHallToGroup => (self.has_room(Room::Hall), No),
            LeaveGroup(name) => (true, self.group.contains(&name).into()),
            Block(name, other) => (may_address(name, other) && !self.blocks(name, other), Yes),
            Unblock(name, other) => (self.may_log_in(name) && self.blocks(name, other), Yes),
            Subscribe(name, other) => (
                may_address(name, other) && self.exists(other) && !self.are_apart(name, other),
                Yes,
            ),
            Approve(name, other) => (
                may_address(name, other) && !self.are_apart(name, other),
                Yes,
            ),
            // A block never keeps a user from ending a relationship.
            Unsubscribe(name, other) => (
                may_address(name, other) && self.subscriptions.contains_key(&(name, other)),
                Yes,
            ),
            Cancel(name, other) => (
                may_address(name, other) && self.subscriptions.contains_key(&(other, name)),
                Yes,
            ),
            _ => return self.verdict_in_room(event),
        };
        is_possible.then_some(verdict)
    }

    /// Records an attempt, which uses up a waiting stream or an invitation even if it is refused.
    pub fn record(&mut self, event: Event, is_accepted: bool) {
        match event {
            Event::Bind(device) | Event::Resume(device) => self.change(device).waiting = None,
            Event::RegisterInvited(_, inviter) => drop(self.invitations.remove(&inviter)),
            _ => {}
        }
        if is_accepted {
            self.apply(event);
            self.remove_occupants_without_rights();
        }
    }

    fn apply(&mut self, event: Event) {
        use Event::*;
        match event {
            LogIn(device) => {
                let holdings = self.change(device);
                holdings.session = Session::Connected;
                holdings.token = matches!(device, Device::Phone(_)).then_some(Yes);
            }
            LogInByToken(name) => self.change(Device::Phone(name)).session = Session::Connected,
            Bind(device) | Resume(device) => self.change(device).session = Session::Connected,
            LogOut(device) => {
                let holdings = self.change(device);
                holdings.session = Session::None;
                holdings.has_enabled_push = false;
                holdings.rooms.clear();
            }
            Authenticate(device) => {
                let holdings = self.change(device);
                holdings.waiting = Some(Yes);
                holdings.is_waiting_by_token = holdings.token == Some(Yes);
            }
            Hibernate(device) => self.change(device).session = Session::Hibernating,
            EnablePush(device) => {
                let holdings = self.change(device);
                holdings.has_push = true;
                holdings.has_enabled_push = true;
            }
            ChangePassword(device) => {
                let before = self.holdings(device);
                self.end_credentials(device.name());
                let after = self.change(device);
                after.session = before.session;
                after.rooms = before.rooms;
                after.has_push = before.has_enabled_push;
                after.has_enabled_push = before.has_enabled_push;
            }
            ResetPassword(name) | Recover(name) | UseResetLink(name) => self.end_credentials(name),
            IssueResetLink(name) => drop(self.reset_links.insert(name, Yes)),
            RevokeApiToken => self.reset_links.values_mut().for_each(|valid| *valid = No),
            Ban(name) => {
                self.reset_links.entry(name).and_modify(|valid| *valid = No);
                self.account(name).is_banned = true;
                for device in name.devices() {
                    self.change(device).end_streams(Either);
                }
            }
            Unban(name) => self.account(name).is_banned = false,
            RevokePhone(name) => {
                let phone = self.change(Device::Phone(name));
                // A device that knows the password may log in again.
                phone.end_streams(Either.min((!phone.is_waiting_by_token).into()));
                phone.token = Some(No);
                phone.has_push = false;
            }
            Delete(name) | Unregister(name) => self.delete(name),
            Create(name) | RegisterReserved(name) => self.create(name),
            Register(name) => self.register(name),
            RegisterInvited(name, inviter) => {
                self.register(name);
                // A user's invitation makes them contacts (XEP-0401).
                let mutual = Subscription {
                    is_requested: true,
                    approved: Either.max((!self.blocks(inviter, name)).into()),
                    is_pre_approved: true,
                };
                self.subscriptions.insert((name, inviter), mutual);
                self.subscriptions.insert((inviter, name), mutual);
            }
            Invite(name) => drop(self.invitations.insert(name, Yes)),
            RequestTurn(name) => drop(
                self.turn_holders
                    .insert(name, Some(self.accounts[&name].person)),
            ),
            KnowPeddler(name, is_on) => self.account(name).knows_peddler = is_on,
            ListPeddler(is_on) => self.is_peddler_listed = is_on,
            LetAdminsManage(is_on) => self.let_admins_manage(is_on),
            AddDomain => self.has_second_domain = true,
            DisableDomain => {
                self.is_second_domain_disabled = true;
                for device in Name::Tybalt.devices() {
                    self.change(device).end_streams(Either);
                }
            }
            EnableDomain => self.is_second_domain_disabled = false,
            RemoveDomain => {
                self.has_second_domain = false;
                self.is_second_domain_disabled = false;
                if self.accounts.contains_key(&Name::Tybalt) {
                    self.delete(Name::Tybalt);
                }
                // The next tenant must not inherit the rights of a name that had no account.
                self.end_rights_in_rooms(Name::Tybalt, Either);
                self.rooms.remove(&Room::Crypt);
                self.destroyed.remove(&Room::Crypt);
            }
            Block(name, other) => drop(self.account(name).blocks.insert(other)),
            Unblock(name, other) => drop(self.account(name).blocks.remove(&other)),
            JoinGroup(name) => self.join_group(name),
            LeaveGroup(name) => drop(self.group.remove(&name)),
            Subscribe(name, other)
            | Approve(name, other)
            | Cancel(name, other)
            | Unsubscribe(name, other)
                if self.share_group(name, other) => {}
            Subscribe(name, other) => self.subscription(name, other).is_requested = true,
            Approve(name, other) => {
                let subscription = self.subscription(other, name);
                subscription.approved = Yes;
                subscription.is_pre_approved |= !subscription.is_requested;
            }
            Cancel(name, other) => drop(self.subscriptions.remove(&(other, name))),
            Unsubscribe(name, other) => self.subscription(name, other).end_request(),
            _ => self.apply_in_room(event),
        }
    }

    /// The group settles the requests and pre-approvals among its members.
    fn join_group(&mut self, name: Name) {
        self.group.insert(name);
        self.subscriptions.retain(|(one, other), subscription| {
            if !(self.group.contains(one) && self.group.contains(other)) {
                return true;
            }
            subscription.is_pre_approved = false;
            subscription.is_requested && subscription.approved != No
        });
    }

    fn share_group(&self, name: Name, other: Name) -> bool {
        self.group.contains(&name) && self.group.contains(&other)
    }

    fn create(&mut self, name: Name) {
        self.serial += 1;
        let account = Account {
            person: self.serial,
            is_banned: false,
            blocks: BTreeSet::new(),
            knows_peddler: false,
        };
        self.accounts.insert(name, account);
    }

    /// Creates an account that inherits no rights. Bans and blocks of its name stay.
    fn register(&mut self, name: Name) {
        self.subscriptions.retain(|pair, _| pair.0 != name);
        self.end_rights_in_rooms(name, No);
        self.create(name);
    }

    fn delete(&mut self, name: Name) {
        self.end_credentials(name);
        self.end_rights_in_rooms(name, Either);
        self.accounts.remove(&name);
        self.deleted.insert(name);
        self.group.remove(&name);
        // A pre-approval is like one for a name that never had an account.
        self.subscriptions.retain(|pair, subscription| {
            if pair.0 == name {
                subscription.end_request();
                subscription.approved = subscription.approved.min(Either);
            }
            pair.1 != name
        });
    }

    fn end_credentials(&mut self, name: Name) {
        for device in name.devices() {
            let holdings = self.change(device);
            holdings.end_streams(No);
            holdings.token = holdings.token.and(Some(No));
            holdings.has_push = false;
        }
        self.turn_holders.entry(name).and_modify(|it| *it = None);
        self.invitations.entry(name).and_modify(|valid| *valid = No);
        self.reset_links.entry(name).and_modify(|valid| *valid = No);
    }

    fn blocks(&self, name: Name, other: Name) -> bool {
        let account = self.accounts.get(&name);
        account.is_some_and(|account| account.blocks.contains(&other))
    }

    /// A block applies in both directions (XEP-0191 section 3.3).
    fn are_apart(&self, name: Name, other: Name) -> bool {
        self.blocks(name, other) || self.blocks(other, name)
    }

    fn holdings(&self, device: Device) -> Holdings {
        self.devices.get(&device).cloned().unwrap_or_default()
    }

    fn change(&mut self, device: Device) -> &mut Holdings {
        self.devices.entry(device).or_default()
    }

    fn account(&mut self, name: Name) -> &mut Account {
        self.accounts.get_mut(&name).expect("an account")
    }

    fn subscription(&mut self, subscriber: Name, contact: Name) -> &mut Subscription {
        self.subscriptions.entry((subscriber, contact)).or_default()
    }
}

impl Holdings {
    /// Ends the session. A waiting stream stays at most as valid as `waiting`.
    fn end_streams(&mut self, waiting: Verdict) {
        if self.session != Session::None {
            self.session = Session::Ended;
        }
        self.rooms.clear();
        self.has_enabled_push = false;
        self.waiting = self.waiting.map(|before| before.min(waiting));
    }
}
