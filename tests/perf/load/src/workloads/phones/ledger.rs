//! Chooses the phones of each operation, and accounts for every stanza that they must receive.
//!
//! Only exchanges in flight are kept. A phone restarts after its exchanges are complete, and takes
//! part in no others until it is back, so the expected deliveries are always known exactly.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::ops::Range;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};
use rand::{RngExt, SeedableRng};
use tokio::sync::mpsc;

use super::id::{Id, Part};
use super::phone::{Command, Recipient};
use super::population::{Population, ROOM_MEMBERS};
use super::schedule::Kind;
use super::tally::Tally;

/// With this many exchanges in flight, further ones are skipped.
const EXCHANGES_MAX: usize = 20_000;
/// The number of members that respond to a group message.
const READERS: usize = ROOM_MEMBERS / 5;
const SEED: u64 = 1;

pub struct Ledger {
    pub tally: Tally,
    population: Population,
    random: StdRng,
    phones: Vec<Entry>,
    exchanges: BTreeMap<u32, Exchange>,
    next_exchange: u32,
    /// A stanza of an earlier exchange may be late rather than duplicated.
    first_unexpired: u32,
    starts_in_flight: usize,
}

struct Entry {
    commands: mpsc::Sender<Command>,
    state: State,
    /// The exchanges that began while the phone was last online.
    online_for: Range<u32>,
    exchanges_in_flight: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Offline,
    Online,
    /// The phone restarts when its exchanges are complete.
    Finishing,
    Starting,
}

struct Exchange {
    kind: Kind,
    /// The scheduled send time of the message.
    due: Instant,
    /// When the message last reached a recipient, which responded at once.
    received: Instant,
    sender: usize,
    to: Recipient,
    participants: Vec<usize>,
    readers: Vec<usize>,
    /// The stanzas that have not arrived, each with its receiving phone.
    awaited: Vec<(usize, Part)>,
}

impl Ledger {
    pub fn new(population: Population, commands: &[mpsc::Sender<Command>]) -> Ledger {
        let phones = commands.iter().map(|commands| Entry {
            commands: commands.clone(),
            state: State::Offline,
            online_for: 0..0,
            exchanges_in_flight: 0,
        });
        Ledger {
            tally: Tally::default(),
            population,
            random: StdRng::seed_from_u64(SEED),
            phones: phones.collect(),
            exchanges: BTreeMap::new(),
            next_exchange: 0,
            first_unexpired: 0,
            starts_in_flight: 0,
        }
    }

    pub fn is_idle(&self) -> bool {
        self.exchanges.is_empty() && self.starts_in_flight == 0
    }

    /// Starts the app of a random phone: one that is offline, if there is any.
    pub fn begin_start(&mut self) {
        let offline = self.choose(|state| state == State::Offline);
        match offline.or_else(|| self.choose(|state| state == State::Online)) {
            Some(phone) => self.restart(phone),
            None => self.tally.skipped += 1,
        }
    }

    /// Restarts the app of this phone, which calls `end_start` afterwards.
    pub fn restart(&mut self, phone: usize) {
        self.starts_in_flight += 1;
        let entry = &mut self.phones[phone];
        entry.state = State::Finishing;
        entry.online_for.end = entry.online_for.end.min(self.next_exchange);
        self.start_if_finished(phone);
    }

    /// Records the duration of an app start, or its failure.
    pub fn end_start(&mut self, phone: usize, outcome: Result<Duration, impl Display>) {
        self.starts_in_flight -= 1;
        match outcome {
            Ok(latency) => {
                self.tally.complete(Kind::Start);
                self.tally.time(Kind::Start, latency);
                self.set_online(phone);
            }
            Err(error) => {
                self.phones[phone].state = State::Offline;
                self.tally.error(phone, error);
            }
        }
    }

    pub fn set_online(&mut self, phone: usize) {
        self.phones[phone].state = State::Online;
        self.phones[phone].online_for = self.next_exchange..u32::MAX;
    }

    pub fn set_offline(&mut self, phone: usize) {
        if self.is_online(phone) {
            self.phones[phone].state = State::Offline;
        }
    }

    pub fn is_online(&self, phone: usize) -> bool {
        self.phones[phone].state == State::Online
    }

    /// Begins a chat or group exchange with its typing notice. Returns the ID of its message, which
    /// the caller must `send` at `due`.
    pub fn begin_exchange(&mut self, kind: Kind, due: Instant) -> Option<Id> {
        let Some(exchange) = self.plan(kind, due) else {
            self.tally.skipped += 1;
            return None;
        };
        for phone in &exchange.participants {
            self.phones[*phone].exchanges_in_flight += 1;
        }
        let id = Id {
            exchange: self.next_exchange,
            part: Part::Message,
        };
        self.next_exchange += 1;
        self.exchanges.insert(id.exchange, exchange);
        self.send(id.with(Part::Typing));
        Some(id)
    }

    pub fn send(&mut self, id: Id) {
        if let Some(&Exchange { sender, to, .. }) = self.exchanges.get(&id.exchange)
            && let Err(error) = self.phones[sender].commands.try_send(Command::Send(id, to))
        {
            self.tally.error(sender, error);
        }
    }

    /// Records a stanza's arrival. Returns the marker with which the phone must respond, if any.
    pub fn arrived(&mut self, phone: usize, id: Id, from_room: bool) -> Option<Part> {
        let found = self.exchanges.get_mut(&id.exchange).and_then(|exchange| {
            let index = exchange
                .awaited
                .iter()
                .position(|entry| *entry == (phone, id.part))?;
            Some((exchange, index))
        });
        let Some((exchange, index)) = found else {
            // A restarting phone may or may not be in its rooms.
            let is_optional = from_room && !self.phones[phone].online_for.contains(&id.exchange);
            if !is_optional && id.exchange >= self.first_unexpired {
                self.tally.faults.duplicated += 1;
                self.tally
                    .describe(phone, format_args!("{:?} arrived again", id.part));
            }
            return None;
        };
        exchange.awaited.swap_remove(index);
        let successor = match id.part {
            Part::Typing => Some(Part::Message),
            Part::Receipt => Some(Part::Marker(0)),
            _ => None,
        };
        if successor.is_some_and(|part| !exchange.awaited.contains(&(phone, part))) {
            self.tally.faults.out_of_order += 1;
        }
        let mut marker = None;
        if id.part == Part::Message && phone != exchange.sender {
            self.tally.time(exchange.kind, exchange.due.elapsed());
            exchange.received = Instant::now();
            marker = exchange.await_responses(phone);
        } else if id.part == Part::Receipt {
            self.tally.time_receipt(exchange.received.elapsed());
        }
        if exchange.awaited.is_empty() {
            self.tally.complete(exchange.kind);
            self.remove(id.exchange);
        }
        marker
    }

    /// Counts the stanzas that are overdue by `limit` as lost.
    pub fn expire(&mut self, limit: Duration) {
        while let Some((&number, exchange)) = self.exchanges.first_key_value()
            && exchange.due.elapsed() > limit
        {
            for (phone, part) in &exchange.awaited {
                self.tally.faults.lost += 1;
                self.tally
                    .describe(*phone, format_args!("{part:?} did not arrive"));
            }
            self.first_unexpired = number + 1;
            self.remove(number);
        }
    }

    fn plan(&mut self, kind: Kind, due: Instant) -> Option<Exchange> {
        if self.exchanges.len() >= EXCHANGES_MAX {
            return None;
        }
        let sender = self.choose(|state| state == State::Online)?;
        let is_online = |phone: &usize| self.phones[*phone].state == State::Online;
        let (to, participants, readers) = if kind == Kind::Group {
            let room = *self.population.rooms(sender).choose(&mut self.random)?;
            let members: Vec<_> = self.population.members(room).filter(is_online).collect();
            let others = members.iter().copied().filter(|member| *member != sender);
            let readers = others.sample(&mut self.random, READERS);
            (Recipient::Room(room), members, readers)
        } else {
            let contacts = self.population.contacts(sender).filter(is_online);
            let contact = contacts.choose(&mut self.random)?;
            (
                Recipient::Contact(contact),
                vec![sender, contact],
                vec![contact],
            )
        };
        let mut exchange = Exchange {
            kind,
            due,
            received: due,
            sender,
            to,
            participants,
            readers,
            awaited: Vec::new(),
        };
        exchange.await_message(sender, Part::Typing);
        exchange.await_message(sender, Part::Message);
        Some(exchange)
    }

    fn choose(&mut self, is_eligible: impl Fn(State) -> bool) -> Option<usize> {
        let first = self.random.random_range(0..self.phones.len());
        let mut phones = (first..self.phones.len()).chain(0..first);
        phones.find(|phone| is_eligible(self.phones[*phone].state))
    }

    fn remove(&mut self, number: u32) {
        if let Some(exchange) = self.exchanges.remove(&number) {
            for phone in exchange.participants {
                self.phones[phone].exchanges_in_flight -= 1;
                self.start_if_finished(phone);
            }
        }
    }

    fn start_if_finished(&mut self, phone: usize) {
        let entry = &mut self.phones[phone];
        if entry.state == State::Finishing && entry.exchanges_in_flight == 0 {
            entry.state = State::Starting;
            if let Err(error) = entry.commands.try_send(Command::Restart) {
                self.end_start(phone, Err(error));
            }
        }
    }
}

impl Exchange {
    fn await_message(&mut self, from: usize, part: Part) {
        for &phone in &self.participants {
            // A room also reflects a message to its sender.
            if phone != from || self.kind == Kind::Group {
                self.awaited.push((phone, part));
            }
        }
    }

    /// Adds the responses of the phone and returns its marker, if it is one of the readers.
    fn await_responses(&mut self, phone: usize) -> Option<Part> {
        let index = self.readers.iter().position(|reader| *reader == phone)?;
        let marker = Part::Marker(index as u32);
        if self.kind == Kind::Chat {
            self.await_message(phone, Part::Receipt);
        }
        self.await_message(phone, marker);
        self.awaited.push((phone, Part::Position));
        Some(marker)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_start_may_receive_a_group_message_that_is_in_flight() {
        let (commands, _received) = mpsc::channel(8);
        let population = Population::new(ROOM_MEMBERS).unwrap();
        let mut ledger = Ledger::new(population, &vec![commands; ROOM_MEMBERS]);
        (1..ROOM_MEMBERS).for_each(|phone| ledger.set_online(phone));
        let id = ledger.begin_exchange(Kind::Group, Instant::now()).unwrap();
        ledger.begin_start();
        ledger.arrived(0, id, true);
        assert_eq!(ledger.tally.faults.duplicated, 0);
        ledger.arrived(1, id, true);
        ledger.arrived(1, id, true);
        assert_eq!(ledger.tally.faults.duplicated, 1);
    }
}
