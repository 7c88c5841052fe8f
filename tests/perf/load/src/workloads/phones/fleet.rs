//! All phones of a run, and the steps that they take together.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::ledger::Ledger;
use super::phone::{self, Command, Job};
use super::population::{PHONES_MAX, Population, ROOM_MEMBERS, ROOMS_PER_PHONE};
use super::schedule::Schedule;
use super::setup::Stage;
use super::{Phones, seconds};
use crate::error::{LoadError, Result};
use crate::workloads::chat::at;
use crate::workloads::{dialer, in_parallel};
use crate::xmpp::dialer::Dialer;
use crate::xmpp::scan::escape;

/// Half of Meerkat's default `limits.connections_per_address`.
const PHONES_PER_SOURCE: usize = 500;
const QUEUED_COMMANDS_MAX: usize = 1024;
/// A new account needs one round. One that an interrupted setup left incomplete may need more.
const SETUP_ROUNDS_MAX: usize = 4;
const POLL_INTERVAL: Duration = Duration::from_millis(5);

pub struct Fleet {
    pub shared: Arc<Shared>,
    commands: Vec<mpsc::Sender<Command>>,
    concurrency: usize,
}

/// The settings and the ledger of a run. Names and JIDs are escaped for XML.
pub struct Shared {
    /// A random number that distinguishes this run's stanzas from those of earlier runs.
    pub run: u32,
    pub population: Population,
    pub domain: String,
    /// Whether archives must have full pages.
    pub history: bool,
    pub separate_writes: bool,
    is_cold: bool,
    pub typing_time: Duration,
    pub offline_time: Duration,
    pub delivery_timeout: Duration,
    prefix: String,
    first_account: usize,
    /// One for each node.
    dialers: Vec<Arc<Dialer>>,
    /// Never locked across an await.
    ledger: Mutex<Ledger>,
}

impl Fleet {
    /// Creates the phones, all offline.
    pub async fn new(options: &Phones) -> Result<Fleet> {
        let count = options.accounts;
        let population = Population::new(count).ok_or_else(|| {
            LoadError::Options(format!(
                "--accounts must be a multiple of {ROOM_MEMBERS}, at most {PHONES_MAX}"
            ))
        })?;
        let mut target = options.target.clone();
        if count > PHONES_PER_SOURCE && target.host.starts_with("127.") {
            target
                .sources
                .get_or_insert(count.div_ceil(PHONES_PER_SOURCE) as u32);
        }
        let mut dialers = vec![dialer(&target, count).await?];
        for address in &options.across {
            dialers.push(dialer(&at(&target, address)?, count).await?);
        }
        let (commands, receivers): (Vec<_>, Vec<_>) = (0..count)
            .map(|_| mpsc::channel(QUEUED_COMMANDS_MAX))
            .unzip();
        let shared = Arc::new(Shared {
            run: rand::random(),
            population,
            domain: escape(&target.domain),
            history: !options.no_history,
            separate_writes: options.separate_writes,
            is_cold: options.cold,
            typing_time: seconds(options.typing)?,
            offline_time: seconds(options.offline)?,
            delivery_timeout: seconds(options.period.drain)?,
            prefix: escape(&target.prefix),
            first_account: target.first,
            dialers,
            ledger: Mutex::new(Ledger::new(population, &commands)),
        });
        for (number, receiver) in receivers.into_iter().enumerate() {
            tokio::spawn(phone::run(number, shared.clone(), receiver));
        }
        Ok(Fleet {
            shared,
            commands,
            concurrency: target.setup_concurrency,
        })
    }

    /// Runs a job on every phone. Returns `false` if an account's setup is known to be incomplete.
    pub async fn run(&self, job: Job) -> Result<bool> {
        match job {
            Job::Settle => self.run_concurrently(job, self.commands.len()).await,
            _ => self.run_concurrently(job, self.concurrency).await,
        }
    }

    async fn run_concurrently(&self, job: Job, concurrency: usize) -> Result<bool> {
        let replies = in_parallel(self.commands.len(), concurrency, |phone| {
            let commands = self.commands[phone].clone();
            async move {
                let (reply, replied) = oneshot::channel();
                commands
                    .send(Command::Run(job, reply))
                    .await
                    .map_err(ended)?;
                replied.await.map_err(ended)?
            }
        });
        Ok(!replies.await?.contains(&false))
    }

    pub async fn set_up(&self) -> Result<()> {
        self.run(Job::Close).await?;
        let create = Job::SetUp(Stage::Create);
        match self.run(create).await {
            // ejabberd aborts transactions that create PubSub nodes concurrently.
            Err(error @ LoadError::Refused { .. }) => {
                eprintln!("meerkat-load: retrying one account at a time: {error}");
                self.run(Job::Close).await?;
                self.run_concurrently(create, 1).await?
            }
            outcome => outcome?,
        };
        let mut rounds = 0;
        while !self.run(Job::SetUp(Stage::Inspect)).await? {
            rounds += 1;
            if rounds > SETUP_ROUNDS_MAX {
                return Err(LoadError::Refused {
                    step: "setup",
                    answer: "contacts or archived messages are still missing".into(),
                });
            }
            self.run(Job::SetUp(Stage::Subscribe)).await?;
            self.run(Job::SetUp(Stage::Approve)).await?;
        }
        if self.shared.history {
            // The history must leave the offline queues before anything is measured.
            self.run(Job::GoOnline).await?;
        }
        Ok(())
    }

    /// Starts all apps at once, and waits until each is online or has failed.
    pub async fn reconnect(&self) {
        for phone in 0..self.commands.len() {
            self.shared.ledger().restart(phone);
        }
        self.drain().await;
    }

    /// Performs the operations, and waits until each is complete or has timed out.
    pub async fn play(&self, schedule: Schedule) -> Result<()> {
        let shared = self.shared.clone();
        spawn_blocking(move || schedule.play(&shared))
            .await
            .map_err(ended)?;
        self.drain().await;
        Ok(())
    }

    async fn drain(&self) {
        while !self.shared.ledger().is_idle() {
            sleep(POLL_INTERVAL).await;
            self.shared.ledger().expire(self.shared.delivery_timeout);
        }
    }
}

impl Shared {
    pub fn ledger(&self) -> MutexGuard<'_, Ledger> {
        self.ledger.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether the phone goes online only through a scheduled app start.
    pub fn is_dormant(&self, phone: usize) -> bool {
        self.is_cold && phone % 2 == 1
    }

    pub fn dialer(&self, phone: usize) -> &Dialer {
        &self.dialers[phone % self.dialers.len()]
    }

    pub fn account(&self, phone: usize) -> usize {
        self.first_account + phone
    }

    pub fn nick(&self, phone: usize) -> String {
        format!("{}{}", self.prefix, self.account(phone))
    }

    pub fn jid(&self, phone: usize) -> String {
        format!("{}@{}", self.nick(phone), self.domain)
    }

    pub fn room(&self, room: usize) -> String {
        format!("{}room{room}@conference.{}", self.prefix, self.domain)
    }

    pub fn rooms_of(&self, phone: usize) -> [String; ROOMS_PER_PHONE] {
        self.population.rooms(phone).map(|room| self.room(room))
    }
}

fn ended<E>(_: E) -> LoadError {
    LoadError::Options("a worker task ended unexpectedly".into())
}
