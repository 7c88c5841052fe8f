//! The events that grant and end rights, and their random choice.

use std::fmt;

use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use crate::access::cast::{Affiliation, Device, Name, Room};
use crate::access::model::{Model, Verdict};

/// The first name or device is the one that acts. The operator acts where a comment says so.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Event {
    LogIn(Device),
    LogInByToken(Name),
    LogOut(Device),
    /// Leaves a stream that has authenticated waiting for a later `Bind` or `Resume`.
    Authenticate(Device),
    Bind(Device),
    Hibernate(Device),
    Resume(Device),
    EnablePush(Device),
    ChangePassword(Device),
    Unregister(Name),
    /// Presents the name's latest reset link on a new stream, and sets a password.
    UseResetLink(Name),
    RequestTurn(Name),

    // The operator acts on an account or on the second domain.
    ResetPassword(Name),
    Recover(Name),
    /// A backend issues the link with its API token.
    IssueResetLink(Name),
    /// Replaces that token.
    RevokeApiToken,
    Ban(Name),
    Unban(Name),
    RevokePhone(Name),
    Delete(Name),
    Create(Name),
    AddDomain,
    DisableDomain,
    EnableDomain,
    RemoveDomain,

    Register(Name),
    /// Registers with an invitation in which the operator has reserved the name.
    RegisterReserved(Name),
    /// Creates an invitation, which an invitee presents at once.
    Invite(Name),
    /// The first name registers with the invitation of the second.
    RegisterInvited(Name, Name),

    Block(Name, Name),
    Unblock(Name, Name),
    Subscribe(Name, Name),
    Unsubscribe(Name, Name),
    /// Approves the second name's request, or a future one (RFC 6121 section 3.4).
    Approve(Name, Name),
    Cancel(Name, Name),
    /// Adds the peddler to the roster, or removes him.
    KnowPeddler(Name, bool),
    /// The operator blocks or unblocks the peddler as a spammer.
    ListPeddler(bool),

    // The operator changes the group of the first domain, whose members are contacts.
    JoinGroup(Name),
    LeaveGroup(Name),
    /// Names the existing hall as the group's room, without taking it over.
    GiveHallToGroup,

    /// Joins with the room's password. A missing room is created, and made persistent.
    Join(Device, Room),
    JoinWithoutPassword(Device, Room),
    Leave(Device, Room),
    RegisterNick(Name, Room),
    /// The operator kicks this name.
    Kick(Name, Room),
    Affiliate(Name, Room, Name, Affiliation),
    BanDomain(Name, Room, bool),
    SetPassword(Name, Room, bool),
    SetMembersOnly(Name, Room, bool),
    Destroy(Name, Room),
    /// The operator changes `admins_manage_rooms` on all nodes.
    LetAdminsManage(bool),

    // The steward manages the MUC Light room, and creates it if it is missing.
    AddToCoven(Name),
    RemoveFromCoven(Name),
    DestroyCoven,
}

impl Event {
    /// Returns whether the event and its result are the same while any one node is unreachable.
    fn ignores_location(self) -> bool {
        use Event::*;
        !matches!(
            self,
            LogIn(_)
                | LogInByToken(_)
                | LogOut(_)
                | Authenticate(_)
                | Bind(_)
                | Hibernate(_)
                | Resume(_)
                | EnablePush(_)
                | ChangePassword(_)
                | RegisterInvited(..)
                | Join(..)
                | JoinWithoutPassword(..)
                | Leave(..)
                | Kick(..)
                | JoinGroup(_)
                | LeaveGroup(_)
                | GiveHallToGroup
                | RevokeApiToken
                | SetPassword(..)
                | ListPeddler(_)
        )
    }
}

#[derive(Debug, Clone, Copy)]
pub struct Step {
    pub event: Event,
    /// The index of the node that gets the event's new connection or command.
    pub node: usize,
    /// Another node, which the cluster has declared down when the event happens. It returns after.
    pub cut: Option<usize>,
    pub is_observed: bool,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.event)?;
        if self.node > 0 {
            write!(f, " on node {}", self.node)?;
        }
        if let Some(cut) = self.cut {
            write!(f, " while node {cut} is cut off")?;
        }
        Ok(())
    }
}

/// A fault needs several related events. Each seed therefore prefers one theme, name and room.
#[derive(Clone, Copy)]
enum Theme {
    Credentials,
    Rooms,
    Names,
    Contacts,
}

const THEMES: [Theme; 4] = [
    Theme::Credentials,
    Theme::Rooms,
    Theme::Names,
    Theme::Contacts,
];

pub struct Generator {
    random: StdRng,
    nodes: usize,
    /// The kinds of events to leave out.
    without: Vec<String>,
    theme: Theme,
    name: Name,
    room: Room,
}

impl Generator {
    pub fn new(mut random: StdRng, seed: u64, nodes: usize, without: &str) -> Generator {
        Generator {
            nodes,
            without: without.split(',').map(str::to_owned).collect(),
            theme: THEMES[seed as usize % THEMES.len()],
            name: pick(&mut random, &Name::ALL),
            room: pick(&mut random, &[Room::Hall, Room::Crypt]),
            random,
        }
    }

    /// Returns steps that hand out rights, so that the random events have some to end.
    pub fn opening(&mut self) -> Vec<Step> {
        use Event::*;
        let mut chances = vec![(AddDomain, 1.0)];
        chances.extend(Name::ALL.map(|name| (Create(name), 0.9)));
        for device in Device::all() {
            chances.extend([
                (LogIn(device), 0.7),
                (EnablePush(device), 0.7),
                (Join(device, self.room), 0.7),
                (Join(device, Room::Crypt), 0.2),
                (Hibernate(device), 0.2),
                (LogOut(device), 0.2),
                (Authenticate(device), 0.3),
            ]);
        }
        for name in Name::ALL {
            let other = pick(&mut self.random, &Name::ALL);
            chances.extend([
                (AddToCoven(name), 0.6),
                (RegisterNick(name, self.room), 0.3),
                (Invite(name), 0.4),
                (JoinGroup(name), 0.3),
                (IssueResetLink(name), 0.5),
                (RequestTurn(name), 0.7),
                (KnowPeddler(name, true), 0.5),
                (Approve(other, name), 0.8),
                (Subscribe(name, other), 0.8),
            ]);
        }
        chances.extend([(ListPeddler(true), 0.5), (LetAdminsManage(true), 0.4)]);
        let mut steps = Vec::new();
        for (event, chance) in chances {
            if self.random.random_bool(chance) && self.is_wanted(event) {
                steps.push(Step {
                    event,
                    node: self.random.random_range(0..self.nodes),
                    cut: None,
                    is_observed: false,
                });
            }
        }
        steps
    }

    pub fn step(&mut self, model: &Model) -> Step {
        let event = self.event(model);
        let may_cut = self.nodes > 2 && event.ignores_location() && self.is_wanted("Cut");
        // The steward is on the first node, which therefore stays reachable.
        let cut = (may_cut && self.random.random_bool(0.25))
            .then(|| self.random.random_range(1..self.nodes));
        let node = self.random.random_range(0..self.nodes);
        Step {
            event,
            node: if cut == Some(node) { 0 } else { node },
            cut,
            is_observed: true,
        }
    }

    /// Chooses the kind before its arguments, or those that are seldom possible would hardly occur.
    fn event(&mut self, model: &Model) -> Event {
        loop {
            let theme = self.prefer(self.theme, &THEMES);
            let kinds = self.candidates(theme, model).len();
            let kind = self.random.random_range(0..kinds);
            for _ in 0..10 {
                let event = self.candidates(theme, model)[kind];
                let is_chosen = match model.verdict(event) {
                    None => false,
                    Some(Verdict::No) => self.random.random_bool(0.5),
                    Some(_) => true,
                };
                if is_chosen && self.is_wanted(event) {
                    return event;
                }
            }
        }
    }

    /// Returns the theme's events, with random arguments. A repeated event is more likely.
    fn candidates(&mut self, theme: Theme, model: &Model) -> Vec<Event> {
        use Affiliation::{Admin, Member, Outcast, Owner};
        use Event::*;
        let name = self.prefer(self.name, &Name::ALL);
        let other = pick(&mut self.random, &Name::ALL);
        let device = pick(&mut self.random, &name.devices());
        let room = self.prefer(self.room, &[Room::Hall, Room::Crypt]);
        let owner = model.owners(room).first().copied().unwrap_or(other);
        let by = self.prefer(owner, &Name::ALL);
        let ranks = [Outcast, Affiliation::None, Member, Member, Admin, Owner];
        let rank = pick(&mut self.random, &ranks);
        let is_on = self.random.random_bool(0.7);
        match theme {
            Theme::Credentials => vec![
                LogIn(device),
                LogIn(device),
                LogInByToken(name),
                LogOut(device),
                Authenticate(device),
                Authenticate(device),
                Bind(device),
                Bind(device),
                Hibernate(device),
                Resume(device),
                EnablePush(device),
                EnablePush(device),
                ChangePassword(device),
                ResetPassword(name),
                Recover(name),
                IssueResetLink(name),
                RevokeApiToken,
                UseResetLink(name),
                Ban(name),
                Unban(name),
                Unban(name),
                RevokePhone(name),
                Invite(name),
                RequestTurn(name),
            ],
            Theme::Rooms => vec![
                LogIn(device),
                Hibernate(device),
                Resume(device),
                Join(device, room),
                Join(device, room),
                JoinWithoutPassword(device, room),
                Leave(device, room),
                RegisterNick(name, room),
                Kick(name, room),
                Affiliate(by, room, name, rank),
                Affiliate(by, room, name, rank),
                Affiliate(by, room, other, rank),
                BanDomain(by, room, is_on),
                SetPassword(by, room, is_on),
                SetMembersOnly(by, room, is_on),
                Destroy(by, room),
                LetAdminsManage(is_on),
                RemoveFromCoven(name),
                AddToCoven(name),
            ],
            Theme::Names => vec![
                LogIn(device),
                Bind(device),
                Delete(name),
                Unregister(name),
                UseResetLink(name),
                Create(name),
                Register(name),
                Register(name),
                RegisterReserved(name),
                Invite(other),
                RegisterInvited(name, other),
                Approve(other, name),
                Subscribe(name, other),
                Affiliate(by, room, name, rank),
                Join(device, room),
                AddToCoven(name),
                DestroyCoven,
                DisableDomain,
                EnableDomain,
                EnableDomain,
                RemoveDomain,
                AddDomain,
                AddDomain,
            ],
            Theme::Contacts => vec![
                LogIn(device),
                LogOut(device),
                EnablePush(device),
                Block(name, other),
                Block(other, name),
                Unblock(name, other),
                Unblock(other, name),
                Subscribe(other, name),
                Subscribe(other, name),
                Unsubscribe(other, name),
                Approve(name, other),
                Approve(name, other),
                Cancel(name, other),
                JoinGroup(name),
                JoinGroup(other),
                LeaveGroup(name),
                GiveHallToGroup,
                KnowPeddler(name, is_on),
                ListPeddler(is_on),
                Affiliate(by, room, name, Member),
                AddToCoven(other),
            ],
        }
    }

    fn prefer<T: Copy>(&mut self, favorite: T, all: &[T]) -> T {
        if self.random.random_bool(0.65) {
            favorite
        } else {
            pick(&mut self.random, all)
        }
    }

    fn is_wanted(&self, event: impl fmt::Debug) -> bool {
        let text = format!("{event:?}");
        let kind = text.split('(').next().unwrap_or_default().trim_matches('"');
        !self.without.iter().any(|unwanted| unwanted == kind)
    }
}

fn pick<T: Copy>(random: &mut StdRng, all: &[T]) -> T {
    *all.choose(random).expect("a choice")
}
