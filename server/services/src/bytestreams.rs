//! The proxy of SOCKS5 Bytestreams (XEP-0065 section 6). It opens no connections: it pairs two
//! incoming connections with the same hash, and relays between them once an account activates the
//! stream.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use ahash::HashMap;
use arc_swap::ArcSwap;
use meerkat_base::rate_limit::token_bucket::{Rate, TokenBucket};
use meerkat_base::task::Task;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::peers::NodeCommand;
use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::metrics::Metrics;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout};
use xmpp_core::BareJid;

const ACTIVATION_TIMEOUT: Duration = Duration::from_mins(2);
const IDLE_TIMEOUT: Duration = Duration::from_mins(5);
const BUFFER_BYTES: usize = 64 << 10;
/// The SOCKS5 reply "connection not allowed by ruleset".
pub const REFUSED: [u8; 10] = [5, 2, 0, 1, 0, 0, 0, 0, 0, 0];

/// The SOCKS5 Bytestreams proxy of this node.
pub struct Proxy {
    /// The address of the listener, set once it is bound.
    pub address: OnceLock<SocketAddr>,
    config: Arc<ArcSwap<Config>>,
    metrics: Arc<Metrics>,
    /// The one or two connections of each stream that is not activated yet, by hash.
    waiting: Mutex<HashMap<String, Vec<Side>>>,
    /// The requester of each active stream.
    active: Mutex<Vec<BareJid>>,
}

struct Side {
    stream: TcpStream,
    until: Instant,
    _permit: Box<dyn Send + Sync>,
}

/// Activates a stream on a node's proxy.
pub const ACTIVATE: NodeCommand<ActivationRequest, Activation> =
    NodeCommand::new("activateBytestream");

/// The arguments of [`ACTIVATE`].
#[derive(Serialize, Deserialize)]
pub struct ActivationRequest {
    /// The hash that identifies the stream (`DST.ADDR`).
    pub hash: String,
    /// The account that requested the activation.
    pub requester: BareJid,
}

/// The result of an activation request. If nodes report different results, the greatest applies.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Activation {
    /// No connection has this hash.
    Unknown,
    /// Only one of the two parties has connected.
    OneSide,
    /// The requester has reached its limit of active streams.
    TooMany,
    /// The stream was activated.
    Done,
}

impl Proxy {
    /// Makes this node answer [`ACTIVATE`].
    pub fn handle_activations(self: &Arc<Self>, router: &Router) {
        ACTIVATE.handle(router, self, |proxy, _, request| {
            std::future::ready(proxy.activate(&request.hash, request.requester))
        });
    }

    /// Creates a proxy that has no listener address yet.
    pub fn new(config: Arc<ArcSwap<Config>>, metrics: Arc<Metrics>) -> Proxy {
        Proxy {
            address: OnceLock::new(),
            config,
            metrics,
            waiting: Mutex::default(),
            active: Mutex::default(),
        }
    }

    /// Returns the host and port at which clients reach this node, or `None` if it is not
    /// listening.
    pub fn public_address(&self, domain: &str) -> Option<(String, u16)> {
        let address = self.address.get()?;
        let usual = if address.ip().is_unspecified() {
            domain.to_owned()
        } else {
            address.ip().to_string()
        };
        Some((
            self.config
                .load()
                .modules
                .proxy
                .host
                .clone()
                .unwrap_or(usual),
            address.port(),
        ))
    }

    /// Holds a connection until its stream is activated or expires. `name` is the address and port
    /// of its CONNECT request; `permit` is dropped with the connection.
    pub async fn offer(&self, stream: TcpStream, name: [u8; 42], permit: Box<dyn Send + Sync>) {
        let hash = String::from_utf8_lossy(&name[..40]).to_ascii_lowercase();
        let until = Instant::now() + ACTIVATION_TIMEOUT;
        {
            // Reply under the lock, so that no activation can run before the connection is
            // registered.
            let mut waiting = self.waiting.lock();
            let sides = waiting.entry(hash.clone()).or_default();
            sides.retain(Side::discard_input);
            if sides.len() == 2 {
                return drop(stream.try_write(&REFUSED));
            }
            let _ = stream.try_write(&[&[5, 0, 0, 3, 40][..], &name].concat());
            sides.push(Side {
                stream,
                until,
                _permit: permit,
            });
        }
        sleep_until(until).await;
        let mut waiting = self.waiting.lock();
        let mut sides = waiting.remove(&hash).unwrap_or_default();
        sides.retain(|side| side.until > until);
        waiting.extend((!sides.is_empty()).then_some((hash, sides)));
    }

    /// Starts relaying between the two connections with this hash, if both are on this node.
    fn activate(self: &Arc<Self>, hash: &str, requester: BareJid) -> Activation {
        let settings = self.config.load().modules.proxy.clone();
        let mut waiting = self.waiting.lock();
        let mut active = self.active.lock();
        let Some(sides) = waiting.get_mut(hash) else {
            return Activation::Unknown;
        };
        if active.iter().filter(|other| **other == requester).count()
            >= settings.streams_per_account as usize
        {
            self.metrics.limit_reached(LimitKind::StreamsPerAccount);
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
        Task::isolated("file transfer").spawn(async move {
            relay(one, other, settings.bytes_per_second.at_most()).await;
            proxy
                .active
                .lock()
                .extract_if(.., |other| *other == requester)
                .next();
        });
        Activation::Done
    }
}

impl Side {
    /// Discards bytes received before activation. Returns false if the client has closed the
    /// connection, in which case it may reconnect.
    fn discard_input(&self) -> bool {
        self.stream.try_read(&mut [0; 512]).map_or_else(
            |error| error.kind() == ErrorKind::WouldBlock,
            |read| read > 0,
        )
    }
}

async fn relay(mut one: Side, mut other: Side, rate: Option<u64>) {
    let (from_one, to_one) = one.stream.split();
    let (from_other, to_other) = other.stream.split();
    let moved = Notify::new();
    let both = async {
        tokio::try_join!(
            copy_one_way(from_one, to_other, rate, &moved),
            copy_one_way(from_other, to_one, rate, &moved)
        )
    };
    tokio::select! {
        _ = both => {}
        () = async { while timeout(IDLE_TIMEOUT, moved.notified()).await.is_ok() {} } => {}
    }
}

async fn copy_one_way(
    mut from: ReadHalf<'_>,
    mut to: WriteHalf<'_>,
    rate: Option<u64>,
    moved: &Notify,
) -> io::Result<()> {
    let mut bucket = TokenBucket::new(rate.map(|per_second| Rate {
        per_second,
        burst: per_second,
    }));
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
