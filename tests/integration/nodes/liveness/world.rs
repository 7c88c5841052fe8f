//! A cluster with its users, and the checks of what they observe.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{Cluster, NodeId};
use meerkat_base::time::Clock;
use meerkat_storage::memory::MemoryStore;
use meerkat_tests::in_process::server::create_account;
use meerkat_tests::random::Random;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

use super::process::{Machine, Process};
use super::user::{Action, Processes, Seen, User};
use crate::nodes::bare;
use crate::nodes::servers::subscribe;

/// The time within which an acknowledged message arrives (delivery: served-or-closed).
const PROMISED: Duration = Duration::from_secs(10);
/// The time after which every node routes to a new session, even with a slow disk
/// (delivery: one-server).
const TABLE_LAG: Duration = Duration::from_secs(5);
/// The time within which some node accepts a client, which picks nodes at random.
const LOGIN_LIMIT: Duration = Duration::from_secs(30);
/// The time after a fault within which all nodes serve again, and all clients agree.
const CONVERGENCE_LIMIT: Duration = Duration::from_mins(1);
const TICK: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Database {
    /// Like PostgreSQL, it works without a quorum.
    Shared,
    /// Like SQLite, it works only on nodes that have a quorum.
    Replicated,
}

pub struct World {
    pub network: MemoryNetwork,
    pub machines: Vec<Machine>,
    pub users: Vec<User>,
    pub random: Random,
    pub store: Arc<MemoryStore>,
    /// The machines that cannot reach the database.
    pub without_database: BTreeSet<usize>,
    /// Whether a fault has taken away the quorum or the whole database, or lets logins time out.
    pub is_excused: bool,
    /// The end of the last such fault.
    excused_until: Instant,
    database: Database,
    processes: Processes,
    clock: Clock,
    folder: TempDir,
    /// The messages that some recipient may still lack, by number.
    messages: BTreeMap<u32, Message>,
    last_number: u32,
    began: Instant,
}

struct Message {
    sender: usize,
    /// `None` for the room.
    recipient: Option<usize>,
    sent_at: Instant,
}

impl World {
    /// Starts the nodes, and two users on each. All are contacts, and occupants of one room. The
    /// second users of all nodes are the devices of one account.
    pub async fn new(nodes: usize, database: Database, seed: u64) -> World {
        let mut world = World {
            network: MemoryNetwork::new(seed, NetworkConditions::reliable()),
            machines: (1..=nodes as u32).map(Machine::new).collect(),
            users: Vec::new(),
            random: Random::new(seed),
            without_database: BTreeSet::new(),
            is_excused: false,
            excused_until: Instant::now(),
            database,
            processes: Arc::new(vec![None; nodes].into()),
            store: Arc::new(MemoryStore::new()),
            clock: Clock::runtime(),
            folder: TempDir::new().expect("a folder"),
            messages: BTreeMap::new(),
            last_number: 0,
            began: Instant::now(),
        };
        for index in 0..nodes {
            world.start(index).await;
        }
        let names = Vec::from_iter((0..2 * nodes).map(|number| format!("user{number}")));
        let accounts = &names[..=nodes];
        for name in accounts {
            let created = create_account(&*world.store, &bare(name)).await;
            created.expect("an account");
        }
        for owner in accounts {
            for contact in accounts.iter().filter(|contact| *contact != owner) {
                subscribe(&world.store, owner, contact).await;
            }
        }
        // The learners become voters.
        sleep(Duration::from_secs(2)).await;
        for (number, name) in names.iter().cloned().enumerate() {
            let (processes, seed) = (world.processes.clone(), seed * 100 + number as u64);
            let account = accounts[number.min(nodes)].clone();
            let user = User::start(name, account, number % nodes, processes, seed, world.began);
            world.users.push(user);
        }
        world.converge().await;
        world
    }

    pub fn process(&self, index: usize) -> Option<Process> {
        self.processes.lock()[index].clone()
    }

    pub async fn start(&mut self, index: usize) {
        let (network, folder) = (&self.network, self.folder.path());
        let starting = self.machines[index].start(network, &self.store, self.clock, folder);
        let process = Box::pin(starting).await;
        self.processes.lock()[index] = Some(process);
    }

    /// Ends a process. A machine that vanishes does not refuse connections.
    pub async fn kill(&self, index: usize, vanishes: bool) {
        let process = self.processes.lock()[index].take().expect("it runs");
        process.kill(&self.network, id(index)).await;
        self.machines[index].disk.lose_unflushed();
        if !vanishes {
            self.network.close_port(id(index));
        }
    }

    pub fn leader(&self) -> usize {
        let processes = self.processes.lock();
        let leads = |process: &Option<Process>| {
            process.as_ref().is_some_and(|process| {
                process.member.status().leader == Some(process.member.this_node().0)
            })
        };
        processes.iter().position(leads).expect("a leader")
    }

    /// Returns the running nodes that are out of service.
    pub fn out_of_service(&self) -> Vec<usize> {
        let is_out = |process: Process| process.node.router.is_out_of_service();
        let all = 0..self.machines.len();
        all.filter(|index| self.process(*index).is_some_and(is_out))
            .collect()
    }

    /// Adds up a count of all clients.
    pub fn total(&self, count: fn(&Seen) -> u32) -> u32 {
        self.users.iter().map(|user| count(&user.seen.lock())).sum()
    }

    /// Sends a message to a user or to the room, and returns its number.
    pub fn send(&mut self, sender: usize, recipient: Option<usize>) -> u32 {
        self.last_number += 1;
        let number = self.last_number;
        self.users[sender].act(match recipient {
            Some(recipient) => Action::Chat(self.users[recipient].account.clone(), number),
            None => Action::Post(number),
        });
        let message = Message {
            sender,
            recipient,
            sent_at: Instant::now(),
        };
        self.messages.insert(number, message);
        number
    }

    /// Lets time pass without traffic.
    pub async fn idle(&mut self, time: Duration) {
        let until = Instant::now() + time;
        while Instant::now() < until {
            self.tick().await;
        }
    }

    /// Lets time pass, with about two messages or status changes a second. With `roams`, users also
    /// log in again and lose their connections.
    pub async fn chat(&mut self, time: Duration, roams: bool) {
        let until = Instant::now() + time;
        while Instant::now() < until {
            let users = self.users.len() as u64;
            let one = self.random.below(users) as usize;
            let other = (one + 1 + self.random.below(users - 1) as usize) % users as usize;
            let is_connected = self.users[one].seen.lock().connection.is_some();
            match self.random.below(50) {
                _ if !is_connected => {}
                0..=3 => _ = self.send(one, Some(other)),
                4..=5 => _ = self.send(one, None),
                6..=9 => self.users[one].act(Action::ChangeStatus),
                10 if roams => self.users[one].act(Action::LogInAgain(None)),
                11 if roams => self.users[one].act(Action::Sleep(Duration::from_secs(1))),
                _ => {}
            }
            self.tick().await;
        }
    }

    /// Lets a user log in again. Each contact changes its status as soon as that user has seen it, and
    /// perhaps before the contact's node has learned of the new session.
    pub async fn greet_a_newcomer(&mut self) {
        let newcomer = self.random.below(self.users.len() as u64) as usize;
        let before = self.users[newcomer].seen.lock().sessions;
        self.users[newcomer].act(Action::LogInAgain(None));
        let mut unseen = Vec::from_iter((0..self.users.len()).filter(|it| *it != newcomer));
        let until = Instant::now() + Duration::from_secs(3);
        while !unseen.is_empty() && Instant::now() < until {
            self.tick().await;
            let seen = self.users[newcomer].seen.lock();
            let is_seen = |contact: &mut usize| {
                seen.sessions > before && seen.contacts.contains_key(&self.users[*contact].name)
            };
            for contact in unseen.extract_if(.., is_seen) {
                self.users[contact].act(Action::ChangeStatus);
            }
        }
    }

    /// Waits for a condition, and returns how long that took.
    pub async fn until(&mut self, what: &str, holds: impl Fn(&World) -> bool) -> Duration {
        let begun = Instant::now();
        while !holds(self) {
            assert!(begun.elapsed() < CONVERGENCE_LIMIT, "timed out: {what}");
            self.tick().await;
        }
        begun.elapsed()
    }

    /// Waits until all nodes serve, all messages have arrived, and all clients see each other.
    pub async fn converge(&mut self) {
        let begun = Instant::now();
        let mut stable_since = begun;
        while stable_since.elapsed() < Duration::from_secs(3) {
            if let Some(difference) = self.difference() {
                assert!(begun.elapsed() < CONVERGENCE_LIMIT, "{difference}");
                stable_since = Instant::now();
            }
            self.tick().await;
        }
    }

    fn difference(&self) -> Option<String> {
        if let [index, ..] = self.out_of_service()[..] {
            let report = self.process(index)?.node.health.report();
            return Some(format!("node {index} stays out of service: {report}"));
        }
        let status = |user: &User| (user.name.clone(), user.seen.lock().own_status);
        let statuses: BTreeMap<String, u32> = self.users.iter().map(status).collect();
        for User { name, seen, .. } in &self.users {
            let seen = seen.lock();
            if seen.connection.is_none() {
                return Some(format!("{name} is not connected"));
            } else if seen.contacts != statuses {
                return Some(format!("{name} sees {:?}, not {statuses:?}", seen.contacts));
            } else if !seen.occupants.iter().eq(statuses.keys()) {
                return Some(format!("{name} sees the occupants {:?}", seen.occupants));
            }
        }
        let mut lacking = self
            .messages
            .keys()
            .flat_map(|number| self.lacking(*number));
        lacking.next().map(|(what, _)| what)
    }

    async fn tick(&mut self) {
        sleep(TICK).await;
        for index in 0..self.machines.len() {
            if let Some(process) = self.process(index) {
                let has_quorum = self.database == Database::Shared || process.member.hears_leader();
                process.set_database(has_quorum && !self.without_database.contains(&index));
            }
        }
        if self.is_excused {
            self.excused_until = Instant::now();
        }
        self.check_promises();
    }

    fn check_promises(&mut self) {
        let is_overdue = |since: Instant, limit| since.max(self.excused_until).elapsed() > limit;
        let now = self.began.elapsed();
        for User { name, seen, .. } in &self.users {
            let since = seen.lock().connecting_since;
            let is_locked_out = since.is_some_and(|since| is_overdue(since, LOGIN_LIMIT));
            assert!(!is_locked_out, "{now:?}: {name} cannot log in");
        }
        let mut settled = Vec::new();
        for (number, message) in &self.messages {
            let lacking = self.lacking(*number);
            for (what, due_since) in &lacking {
                let is_late = due_since.is_some_and(|since| is_overdue(since, PROMISED));
                assert!(!is_late, "{now:?}: {what}");
            }
            let sender = self.users[message.sender].seen.lock();
            if lacking.is_empty() && sender.acknowledged.contains_key(number) {
                settled.push(*number);
            }
        }
        self.messages.retain(|number, _| !settled.contains(number));
    }

    /// Describes each recipient that lacks an acknowledged message, with the time since which it
    /// could have received it on its present connection.
    fn lacking(&self, number: u32) -> Vec<(String, Option<Instant>)> {
        let message = &self.messages[&number];
        let sender = &self.users[message.sender];
        let acknowledged = {
            let seen = sender.seen.lock();
            let at = seen.acknowledged.get(&number).copied();
            at.filter(|_| !seen.rejected.contains(&number))
        };
        let account = message.recipient.map(|it| &self.users[it].account);
        let has_it = |user: &User| user.seen.lock().received.contains(&number);
        let mut devices = self.users.iter().filter(|it| Some(&it.account) == account);
        let is_pending = !devices.any(has_it);
        // Missed messages are found in the archive by their time.
        let do_clocks_agree = self.machines.iter().all(|it| it.clock_error_ms == 0);
        let lacks = |(index, user): (usize, &User)| {
            let (acknowledged, seen) = (acknowledged?, user.seen.lock());
            let (is_recipient, kind) = match message.recipient {
                // A device that logs in later gets only what no other device has got.
                Some(recipient) => {
                    let is_known = |at| at + TABLE_LAG < message.sent_at && do_clocks_agree;
                    let is_target =
                        Some(&user.account) == account && seen.available_at.is_some_and(is_known);
                    (is_target || (is_pending && recipient == index), "chat")
                }
                None => (
                    seen.joined_at.is_some_and(|at| at < message.sent_at),
                    "room",
                ),
            };
            (is_recipient && !seen.received.contains(&number)).then(|| {
                let node = seen.connection.map(|(node, _)| node);
                let what = format!(
                    "{} on node {node:?} lacks the {kind} message {number} of {}, acknowledged at {:?}",
                    user.name,
                    sender.name,
                    acknowledged - self.began,
                );
                (what, seen.connection.map(|(_, at)| at.max(acknowledged)))
            })
        };
        self.users.iter().enumerate().filter_map(lacks).collect()
    }

    pub fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }
}

pub fn id(index: usize) -> NodeId {
    NodeId(index as u32 + 1)
}
