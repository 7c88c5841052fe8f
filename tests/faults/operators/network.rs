//! Forwards the nodes' TCP connections on loopback, and delays and partitions them.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinSet, yield_now};

/// The machines on one side of the partition.
type Side = BTreeSet<usize>;

pub struct Network {
    runtime: Runtime,
    port: u16,
    /// The machine that has run last, and has thus opened any new connection.
    caller: Arc<AtomicUsize>,
    side: watch::Sender<Side>,
    /// The simulated time.
    now: watch::Sender<Duration>,
    /// The time that data takes in each direction. It applies to the machines that start later.
    pub latency: Duration,
}

/// The delay of one connection.
#[derive(Clone)]
struct Distance {
    now: watch::Receiver<Duration>,
    latency: Duration,
}

impl Network {
    pub fn new() -> Network {
        Network {
            runtime: Builder::new_current_thread()
                .enable_io()
                .build()
                .expect("a runtime"),
            port: meerkat_tests::ports::free_port(),
            caller: Arc::default(),
            side: watch::Sender::default(),
            now: watch::Sender::default(),
            latency: Duration::ZERO,
        }
    }

    /// The address at which the other machines reach this one.
    pub fn public(&self, machine: usize) -> SocketAddr {
        let [.., high, low] = std::process::id().to_be_bytes();
        (
            Ipv4Addr::new(127, high | 128, low, 10 + machine as u8),
            self.port,
        )
            .into()
    }

    /// The address on which the machine's node listens.
    pub fn private(&self, machine: usize) -> SocketAddr {
        self.public(machine + 100)
    }

    /// Accepts connections for a machine until the result is dropped.
    pub fn connect(&self, machine: usize) -> JoinSet<()> {
        // This closes the previous listener.
        self.deliver(machine);
        let listener = self
            .runtime
            .block_on(TcpListener::bind(self.public(machine)));
        let listener = listener.expect("the address is free");
        let (target, caller) = (self.private(machine), self.caller.clone());
        let side = self.side.subscribe();
        let distance = Distance {
            now: self.now.subscribe(),
            latency: self.latency,
        };
        let accepting = async move {
            while let Ok((stream, _)) = listener.accept().await {
                let ends = [caller.load(Ordering::Relaxed), machine];
                tokio::spawn(forward(
                    stream,
                    target,
                    ends,
                    side.clone(),
                    distance.clone(),
                ));
            }
        };
        let mut task = JoinSet::new();
        task.spawn_on(accepting, self.runtime.handle());
        task
    }

    /// An empty side heals the partition.
    pub fn partition(&self, side: Side) {
        self.side.send_replace(side);
    }

    /// Advances the time, and forwards the data that is due.
    pub fn advance_to(&self, now: Duration) {
        self.now.send_replace(now);
        if !self.latency.is_zero() {
            self.deliver(self.caller.load(Ordering::Relaxed));
        }
    }

    /// Forwards what a machine has just sent.
    pub fn deliver(&self, from: usize) {
        self.caller.store(from, Ordering::Relaxed);
        self.runtime.block_on(async {
            yield_now().await;
            yield_now().await;
        });
    }
}

/// A partitioned connection is silent, and is closed when the partition heals.
async fn forward(
    mut stream: TcpStream,
    target: SocketAddr,
    ends: [usize; 2],
    mut side: watch::Receiver<Side>,
    distance: Distance,
) -> std::io::Result<()> {
    let is_cut = |side: &Side| side.contains(&ends[0]) != side.contains(&ends[1]);
    let mut onward = TcpStream::connect(target).await?;
    stream.set_nodelay(true).and(onward.set_nodelay(true))?;
    tokio::select! {
        biased;
        _ = side.wait_for(is_cut) => {}
        copied = distance.copy(&mut stream, &mut onward) => return copied,
    }
    let _ = side.wait_for(|side| !is_cut(side)).await;
    Ok(())
}

impl Distance {
    async fn copy(&self, caller: &mut TcpStream, callee: &mut TcpStream) -> std::io::Result<()> {
        if self.latency.is_zero() {
            return tokio::io::copy_bidirectional(caller, callee)
                .await
                .map(drop);
        }
        let (caller, callee) = (caller.split(), callee.split());
        // The TCP handshake takes a round trip.
        let connected = *self.now.borrow() + 2 * self.latency;
        let there = self.copy_late(caller.0, callee.1, connected);
        let back = self.copy_late(callee.0, caller.1, connected);
        tokio::try_join!(there, back).map(drop)
    }

    async fn copy_late(
        &self,
        mut from: ReadHalf<'_>,
        mut to: WriteHalf<'_>,
        connected: Duration,
    ) -> std::io::Result<()> {
        let (sender, mut in_flight) = mpsc::channel(1024);
        let reading = async move {
            loop {
                let mut data = Vec::with_capacity(16 << 10);
                let is_end = from.read_buf(&mut data).await.unwrap_or(0) == 0;
                let due = connected.max(*self.now.borrow()) + self.latency;
                if sender.send((due, data)).await.is_err() || is_end {
                    return Ok(());
                }
            }
        };
        let writing = async {
            let mut now = self.now.clone();
            while let Some((due, data)) = in_flight.recv().await {
                let _ = now.wait_for(|now| *now >= due).await;
                to.write_all(&data).await?;
            }
            to.shutdown().await
        };
        tokio::try_join!(reading, writing).map(drop)
    }
}
