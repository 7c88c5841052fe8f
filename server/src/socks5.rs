//! The port of the proxy for files (XEP-0065 section 6, RFC 1928). It connects to nobody: two who come with the same hash are
//! joined when an account activates that.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use ahash::HashMap;
use arc_swap::ArcSwap;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout};
use xmpp_core::BareJid;

use crate::config::{Config, Limit};
use crate::streams::admission::{Admission, Permit};
use crate::streams::bucket::Bucket;
use crate::streams::listener::Arrival;
use crate::telemetry::bound::Bound;
use crate::telemetry::metrics::Metrics;

pub const CONNECTIONS: Limit = Limit::AtMost(4_096);
const HANDSHAKE: Duration = Duration::from_secs(10);
const ACTIVATION: Duration = Duration::from_secs(120);
const SILENCE: Duration = Duration::from_secs(300);
const BUFFER_BYTES: usize = 64 << 10;
/// Version 5, CONNECT, and a name of 40 bytes. The name and a port follow.
const CONNECT: [u8; 5] = [5, 1, 0, 3, 40];
/// Not allowed by the rules.
const REFUSED: [u8; 10] = [5, 2, 0, 1, 0, 0, 0, 0, 0, 0];

pub struct Proxy {
    pub address: OnceLock<SocketAddr>,
    pub admission: Admission,
    config: Arc<ArcSwap<Config>>,
    metrics: Arc<Metrics>,
    /// By hash, one side or both.
    waiting: Mutex<HashMap<String, Vec<Side>>>,
    /// The requester of each stream.
    active: Mutex<Vec<BareJid>>,
}

struct Side {
    stream: TcpStream,
    until: Instant,
    _permit: Permit,
}

/// Of the results of all nodes the last in this order counts.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Activation {
    Unknown,
    OneSide,
    TooMany,
    Done,
}

impl Proxy {
    pub fn new(config: Arc<ArcSwap<Config>>, metrics: Arc<Metrics>) -> Proxy {
        Proxy {
            address: OnceLock::new(),
            admission: Admission::new(&config.load()),
            config,
            metrics,
            waiting: Mutex::default(),
            active: Mutex::default(),
        }
    }

    /// The host and the port at which clients reach this node.
    pub fn place(&self, domain: &str) -> Option<(String, u16)> {
        let address = self.address.get()?;
        let usual = if address.ip().is_unspecified() { domain.to_owned() } else { address.ip().to_string() };
        Some((self.config.load().modules.proxy.host.clone().unwrap_or(usual), address.port()))
    }

    pub async fn serve(self: Arc<Self>, arrival: Arrival) {
        let Some((mut stream, _, _permit)) = arrival.admit(&self.admission, &self.metrics).await else {
            return;
        };
        let Ok(Ok(name)) = timeout(HANDSHAKE, shake_hands(&mut stream)).await else { return };
        let hash = String::from_utf8_lossy(&name[..40]).to_ascii_lowercase();
        let until = Instant::now() + ACTIVATION;
        {
            // It is told under the lock, so that no activation comes before it is here.
            let mut waiting = self.waiting.lock();
            let sides = waiting.entry(hash.clone()).or_default();
            sides.retain(Side::discard_input);
            if sides.len() == 2 {
                return drop(stream.try_write(&REFUSED));
            }
            let _ = stream.try_write(&[&[5, 0, 0, 3, 40][..], &name].concat());
            sides.push(Side { stream, until, _permit });
        }
        sleep_until(until).await;
        let mut waiting = self.waiting.lock();
        let mut sides = waiting.remove(&hash).unwrap_or_default();
        sides.retain(|side| side.until > until);
        waiting.extend((!sides.is_empty()).then_some((hash, sides)));
    }

    pub fn activate(self: &Arc<Self>, hash: &str, requester: BareJid) -> Activation {
        let settings = self.config.load().modules.proxy.clone();
        let mut waiting = self.waiting.lock();
        let mut active = self.active.lock();
        let Some(sides) = waiting.get_mut(hash) else { return Activation::Unknown };
        if active.iter().filter(|other| **other == requester).count() >= settings.streams_per_account as usize
        {
            self.metrics.refused(Bound::StreamsPerAccount);
            return Activation::TooMany;
        }
        let [one, other]: [Side; 2] = match std::mem::take(sides).try_into() {
            Ok(both) => both,
            Err(one) => {
                *sides = one;
                return Activation::OneSide;
            }
        };
        waiting.remove(hash);
        active.push(requester.clone());
        let proxy = self.clone();
        tokio::spawn(async move {
            join(one, other, settings.bytes_per_second.at_most()).await;
            proxy.active.lock().extract_if(.., |other| *other == requester).next();
        });
        Activation::Done
    }
}

impl Side {
    /// Bytes before the activation are nobody's. False: it has closed, and may come again.
    fn discard_input(&self) -> bool {
        self.stream
            .try_read(&mut [0; 512])
            .map_or_else(|error| error.kind() == ErrorKind::WouldBlock, |read| read > 0)
    }
}

/// Gives the name and the port.
async fn shake_hands(stream: &mut TcpStream) -> io::Result<[u8; 42]> {
    let [version, count] = stream.read_u16().await?.to_be_bytes();
    let mut request = [0; 5];
    let mut name = [0; 42];
    let mut methods = vec![0; if version == 5 { count.into() } else { 0 }];
    stream.read_exact(&mut methods).await?;
    if !methods.contains(&0) {
        return stream.write_all(&[5, 0xFF]).await.and(Err(ErrorKind::Unsupported.into()));
    }
    stream.write_all(&[5, 0]).await?;
    stream.read_exact(&mut request).await?;
    if request != CONNECT {
        // Unread bytes would reset the connection before the refusal is read.
        let _ = stream.try_read(&mut [0; 512]);
        return stream.write_all(&REFUSED).await.and(Err(ErrorKind::Unsupported.into()));
    }
    stream.read_exact(&mut name).await.map(|_| name)
}

async fn join(mut one: Side, mut other: Side, rate: Option<u64>) {
    let (from_one, to_one) = one.stream.split();
    let (from_other, to_other) = other.stream.split();
    let moved = Notify::new();
    let both = async {
        tokio::try_join!(pass(from_one, to_other, rate, &moved), pass(from_other, to_one, rate, &moved))
    };
    tokio::select! {
        _ = both => {}
        () = async { while timeout(SILENCE, moved.notified()).await.is_ok() {} } => {}
    }
}

async fn pass(
    mut from: ReadHalf<'_>,
    mut to: WriteHalf<'_>,
    rate: Option<u64>,
    moved: &Notify,
) -> io::Result<()> {
    let mut bucket = Bucket::new(rate.map(|rate| (rate, rate)));
    let mut buffer = vec![0; BUFFER_BYTES];
    while let read @ 1.. = from.read(&mut buffer).await? {
        to.write_all(&buffer[..read]).await?;
        moved.notify_one();
        if let Some(until) = bucket.take(read) {
            sleep_until(until).await;
        }
    }
    to.shutdown().await
}
