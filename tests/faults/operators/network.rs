//! Forwards the nodes' TCP connections on loopback, and partitions them.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::watch;
use tokio::task::{JoinSet, yield_now};

/// The machines on one side of the partition.
type Side = BTreeSet<usize>;

pub struct Network {
    runtime: Runtime,
    port: u16,
    /// The machine that has run last, and has thus opened any new connection.
    caller: Arc<AtomicUsize>,
    side: watch::Sender<Side>,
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
        let accepting = async move {
            while let Ok((stream, _)) = listener.accept().await {
                let ends = [caller.load(Ordering::Relaxed), machine];
                tokio::spawn(forward(stream, target, ends, side.clone()));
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
) -> std::io::Result<()> {
    let is_cut = |side: &Side| side.contains(&ends[0]) != side.contains(&ends[1]);
    let mut onward = TcpStream::connect(target).await?;
    stream.set_nodelay(true).and(onward.set_nodelay(true))?;
    tokio::select! {
        biased;
        _ = side.wait_for(is_cut) => {}
        copied = tokio::io::copy_bidirectional(&mut stream, &mut onward) => return copied.map(drop),
    }
    let _ = side.wait_for(|side| !is_cut(side)).await;
    Ok(())
}
