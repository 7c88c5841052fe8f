//! The random script. It depends only on its seed, and stays valid if any of its steps is removed.

use std::fmt;

use rand::prelude::*;

use super::stanzas::{Stanzas, TOPICS, Topic};

pub const ACCOUNTS: [&str; 4] = ["romeo", "juliet", "nurse", "tybalt"];
/// The mutual subscriptions at the start.
pub const CONTACTS: [(&str, &str); 2] = [("romeo", "juliet"), ("juliet", "nurse")];
const RESOURCES: [&str; 2] = ["phone", "desk"];
const STEPS: usize = 300;

/// The seeds use these in turn.
pub const CONFIGS: [&str; 3] = [
    "modules.muc.lock_new_rooms = false",
    "modules.muc.lock_new_rooms = false\n[[domain]]\nname = 'localhost'\nstrict_iq = true",
    "modules.muc.lock_new_rooms = false\nmodules.mam.default = 'never'\n\
     messages.save = 'unless-delivered'",
];

#[derive(Clone)]
pub struct Script {
    pub config: &'static str,
    pub steps: Vec<Step>,
    /// Whether to accept the rare, needless presence that the promise permits.
    pub allows_exceptions: bool,
}

#[derive(Clone)]
pub struct Step {
    /// The position in the whole script, which also appears in the step's stanzas.
    pub number: usize,
    pub device: Address,
    pub action: Action,
}

/// A device skips an action that does not fit its state. A single node ignores `node`.
#[derive(Debug, Clone)]
pub enum Action {
    /// Binds the device's resource, which replaces its session if it has one, and sends `then`.
    LogIn {
        node: usize,
        then: String,
    },
    Resume {
        node: usize,
    },
    Send(String),
    LoseConnection,
    LogOut,
}

/// The full JID of a device.
#[derive(Clone, Copy, PartialEq)]
pub struct Address(usize);

#[derive(Clone, Copy)]
enum State {
    Offline,
    Connected,
    Hibernating,
}

impl Script {
    pub fn generate(seed: u64) -> Script {
        let mut chance = StdRng::seed_from_u64(seed);
        // Each seed favors other topics, so that long sequences within one topic occur.
        let weights = TOPICS.map(|topic| (topic, [1u32, 1, 2, 8][chance.random_range(0..4)]));
        let mut states = vec![State::Offline; Address::all().count()];
        let (mut device, mut peer) = (Address(0), Address(2));
        let mut topic = Topic::Messages;
        let mut steps = Vec::new();
        for number in 0..STEPS {
            // Most steps continue a conversation.
            (device, peer) = match chance.random_range(0..10) {
                0..3 => (Address::random(&mut chance), Address::random(&mut chance)),
                3..5 => (device, peer),
                _ => (peer, device),
            };
            topic = match (topic, chance.random_range(0..10)) {
                // Directed presence permits queries.
                (Topic::Presence, 0..4) => Topic::Queries,
                (_, 0..3) => topic,
                _ => {
                    let chosen = weights.choose_weighted(&mut chance, |(_, weight)| *weight);
                    chosen.expect("positive weights").0
                }
            };
            let node = chance.random_range(0..3);
            let roll = chance.random_range(0..100);
            let mut stanzas = Stanzas {
                chance: &mut chance,
                device,
                peer,
                step: number,
            };
            let state = &mut states[device.index()];
            let action = match (*state, roll) {
                (State::Offline, _) | (State::Hibernating, 0..20) | (State::Connected, 0..3) => {
                    let then = stanzas.at_login();
                    Action::LogIn { node, then }
                }
                (State::Hibernating, _) | (State::Connected, 3..6) => Action::Resume { node },
                (State::Connected, 6..11) => Action::LoseConnection,
                (State::Connected, 11..14) => Action::LogOut,
                (State::Connected, _) => Action::Send(stanzas.on(topic)),
            };
            *state = match action {
                Action::LoseConnection => State::Hibernating,
                Action::LogOut => State::Offline,
                _ => State::Connected,
            };
            let is_leaving = !matches!(state, State::Connected);
            steps.push(Step {
                number,
                device,
                action,
            });
            if is_leaving {
                // Others write to the device while it is gone.
                (device, peer) = (Address::random(&mut chance), device);
            }
        }
        Script {
            config: CONFIGS[seed as usize % CONFIGS.len()],
            steps,
            allows_exceptions: true,
        }
    }
}

impl Address {
    pub fn all() -> impl Iterator<Item = Address> {
        (0..ACCOUNTS.len() * RESOURCES.len()).map(Address)
    }

    fn random(chance: &mut StdRng) -> Address {
        Address(chance.random_range(0..Address::all().count()))
    }

    pub fn index(self) -> usize {
        self.0
    }

    pub fn name(self) -> &'static str {
        ACCOUNTS[self.0 / RESOURCES.len()]
    }

    pub fn resource(self) -> &'static str {
        RESOURCES[self.0 % RESOURCES.len()]
    }

    pub fn bare(self) -> String {
        format!("{}@localhost", self.name())
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.bare(), self.resource())
    }
}
