//! Raft heartbeat latency during a flood of peer messages. `examples/links.rs` measures the same in
//! a release build.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use cluster::links::LinksParts;
use cluster::transport::Transport;
use cluster::{EncodedMessage, MessageSender, NodeId};
use tokio::runtime::Runtime;

use crate::links::mesh::{TIMEOUT, node, parts};
use crate::speed;

fn one_thread() -> Runtime {
    tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .unwrap()
}

#[test]
fn heartbeats_pass_a_message_flood_in_time() {
    let _permit = crate::timely::TEST_LOCK.blocking_lock();
    let raft = one_thread();
    let messages = one_thread();
    let with_threads = |number| LinksParts {
        raft: raft.handle().clone(),
        messages: messages.handle().clone(),
        ..on(&raft, number)
    };
    let one = node(with_threads(1));
    let two = node(with_threads(2));
    one.connect_to(2, two.address());
    let links = one.links.clone();
    let is_over = Arc::new(AtomicBool::new(false));
    let is_flood_over = is_over.clone();
    let flood = std::thread::spawn(move || {
        let message = Bytes::from(vec![7; 1000]);
        let mut taken = 0_u64;
        while !is_flood_over.load(Ordering::Relaxed) {
            match links.send(NodeId(2), EncodedMessage(message.clone())) {
                Ok(()) => taken += 1,
                Err(_) => std::thread::sleep(Duration::from_millis(1)),
            }
        }
        taken
    });
    let mut delays: Vec<Duration> = (0..150)
        .map(|_| {
            let begin = Instant::now();
            raft.block_on(
                one.links
                    .request(NodeId(2), Bytes::from_static(b"beat"), TIMEOUT),
            )
            .unwrap();
            std::thread::sleep(Duration::from_millis(10));
            begin.elapsed() - Duration::from_millis(10)
        })
        .collect();
    is_over.store(true, Ordering::Relaxed);
    let taken = flood.join().unwrap();
    delays.sort();
    let enough = if speed::is_checked() { 10_000 } else { 0 };
    assert!(taken > enough, "{taken} messages are too few for a flood");
    // The limits are ten times the target, because this build is slow and the machine may be too.
    speed::assert_under("the slowest", delays[149], Duration::from_millis(500));
    speed::assert_under("the median", delays[75], Duration::from_millis(50));
    drop((one, two));
}

fn on(runtime: &Runtime, number: u32) -> LinksParts {
    let _guard = runtime.enter();
    parts(number)
}
