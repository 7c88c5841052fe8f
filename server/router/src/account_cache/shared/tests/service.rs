//! An in-memory model of the Redis cache, and unreliable connections from the nodes to it.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use meerkat_storage::cache::{
    Attempt, Cache, CacheError, CacheFut, FailureCounts, Failures, Identity, Look, Token,
};
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tokio::time::{Instant, sleep};

/// The cache server. Mirrors the scripts in `backends/src/redis/scripts.rs`.
#[derive(Clone)]
pub struct Service {
    pub identity: u64,
    /// Whether to ignore invalidations.
    pub careless: bool,
    pub entries: HashMap<String, Entry>,
}

#[derive(Clone, Default)]
pub struct Entry {
    pub version: Option<(Token, Token)>,
    pub value: Option<Bytes>,
    pub changes: HashSet<u64>,
    pub until: Option<Instant>,
}

/// One node's connection to the cache server.
pub struct Wire {
    pub service: Arc<Mutex<Service>>,
    pub weather: Arc<Mutex<Weather>>,
    random: Mutex<StdRng>,
    pub looks: AtomicUsize,
    pub hits: AtomicUsize,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Weather {
    Fine,
    /// No connection.
    Away,
    /// No replies. A command is executed later, or never.
    Silent,
}

impl Service {
    fn entry(&mut self, key: &str) -> &mut Entry {
        let entry = self.entries.entry(key.to_owned()).or_default();
        if entry.until.is_some_and(|until| until <= Instant::now()) {
            *entry = Entry::default();
        }
        entry
    }

    fn look(&mut self, epoch: Token, key: &str, known: Option<Token>) -> Look {
        let entry = self.entry(key);
        if !entry.changes.is_empty() {
            return Look::Changing;
        }
        match (entry.version, &entry.value) {
            (Some((in_epoch, version)), value) if in_epoch == epoch => match value {
                _ if known == Some(version) => Look::Same,
                Some(value) => Look::Value(version, value.clone()),
                None => Look::Absent(version),
            },
            _ => {
                let version = Token(rand::random());
                let until = Some(Instant::now() + Duration::from_secs(10));
                *entry = Entry {
                    version: Some((epoch, version)),
                    until,
                    ..Entry::default()
                };
                Look::Absent(version)
            }
        }
    }

    fn put(
        &mut self,
        epoch: Token,
        key: &str,
        token: Token,
        value: Option<Bytes>,
        lifetime: Duration,
    ) {
        let entry = self.entry(key);
        if entry.version == Some((epoch, token)) && entry.changes.is_empty() {
            entry.value = value.or(entry.value.take());
            entry.until = Some(Instant::now() + lifetime);
        }
    }

    fn begin(&mut self, key: &str, change: Token, lifetime: Duration) {
        if self.careless {
            return;
        }
        let entry = self.entry(key);
        (entry.version, entry.value) = (None, None);
        entry.changes.insert(change.0);
        entry.until = Some(Instant::now() + lifetime);
    }

    fn end(&mut self, key: &str, change: Token) {
        if self.careless {
            return;
        }
        let entry = self.entry(key);
        (entry.version, entry.value) = (None, None);
        entry.changes.remove(&change.0);
    }
}

impl Wire {
    pub fn new(service: &Arc<Mutex<Service>>, seed: u64) -> Arc<Wire> {
        Arc::new(Wire {
            service: service.clone(),
            weather: Arc::new(Mutex::new(Weather::Fine)),
            random: Mutex::new(StdRng::seed_from_u64(seed)),
            looks: AtomicUsize::new(0),
            hits: AtomicUsize::new(0),
        })
    }

    pub fn micros(&self, most: u64) -> Duration {
        Duration::from_micros(self.random.lock().random_range(0..most))
    }

    /// Executes a command, with a short random delay in each direction.
    async fn ask<T: Send + 'static>(
        &self,
        of: Identity,
        ask: impl FnOnce(&mut Service) -> T + Send + 'static,
    ) -> Result<T, CacheError> {
        if self.identity() != Some(of) {
            return Err(CacheError::Away);
        }
        sleep(self.micros(4_000)).await;
        // A connection belongs to one server process, and breaks when that restarts.
        let (service, late) = (self.service.clone(), self.micros(2_000_000));
        let ask = move || {
            let mut service = service.lock();
            (service.identity == of.0).then(|| ask(&mut service))
        };
        let weather = *self.weather.lock();
        match weather {
            Weather::Away => Err(CacheError::Broken("reset".to_owned())),
            Weather::Silent => {
                if self.random.lock().random_bool(0.5) {
                    tokio::spawn(async move {
                        sleep(late).await;
                        ask();
                    });
                }
                sleep(Duration::from_millis(5)).await;
                Err(CacheError::Slow)
            }
            Weather::Fine => {
                let answer = ask();
                sleep(self.micros(4_000)).await;
                answer.ok_or_else(|| CacheError::Broken("reset".to_owned()))
            }
        }
    }
}

impl Cache for Wire {
    fn identity(&self) -> Option<Identity> {
        (*self.weather.lock() == Weather::Fine).then(|| Identity(self.service.lock().identity))
    }

    fn look<'a>(
        &'a self,
        of: Identity,
        epoch: Token,
        key: &'a str,
        known: Option<Token>,
    ) -> CacheFut<'a, Look> {
        let key = key.to_owned();
        Box::pin(async move {
            let looked = self
                .ask(of, move |service| service.look(epoch, &key, known))
                .await;
            self.looks.fetch_add(1, Ordering::Relaxed);
            if matches!(looked, Ok(Look::Same | Look::Value(..))) {
                self.hits.fetch_add(1, Ordering::Relaxed);
            }
            looked
        })
    }

    fn put<'a>(
        &'a self,
        of: Identity,
        epoch: Token,
        key: &'a str,
        token: Token,
        value: Option<Bytes>,
        lifetime: Duration,
    ) -> CacheFut<'a, ()> {
        let key = key.to_owned();
        Box::pin(self.ask(of, move |service| {
            service.put(epoch, &key, token, value, lifetime)
        }))
    }

    fn begin<'a>(
        &'a self,
        of: Identity,
        key: &'a str,
        change: Token,
        life: Duration,
    ) -> CacheFut<'a, ()> {
        let key = key.to_owned();
        Box::pin(self.ask(of, move |service| service.begin(&key, change, life)))
    }

    fn end<'a>(&'a self, of: Identity, key: &'a str, change: Token) -> CacheFut<'a, ()> {
        let key = key.to_owned();
        Box::pin(self.ask(of, move |service| service.end(&key, change)))
    }

    fn clear<'a>(&'a self, of: Identity) -> CacheFut<'a, ()> {
        let forget = |entry: &mut Entry| (entry.version, entry.value) = (None, None);
        Box::pin(self.ask(of, move |service| {
            service.entries.values_mut().for_each(forget)
        }))
    }

    fn failures<'a>(&'a self, _: &'a Failures, _: Attempt) -> CacheFut<'a, FailureCounts> {
        Box::pin(async { Err(CacheError::Away) })
    }
}
