//! The application supervises only the Raft thread, so a link's panic must be repeated there.

use std::net::IpAddr;
use std::sync::Arc;

use cluster::links::LinksParts;
use parking_lot::Mutex;
use tokio::runtime::Builder;

use crate::links::mesh::{node, parts, until};

const RAFT_THREAD: &str = "supervised raft";
const INJECTED: &str = "injected into a message link";

#[tokio::test]
async fn panic_of_a_message_link_is_repeated_on_the_raft_thread() {
    let panics = record_panics_of_raft_thread();
    let mut raft = Builder::new_multi_thread();
    raft.worker_threads(1).thread_name(RAFT_THREAD).enable_all();
    let raft = raft.build().unwrap();
    let one = node(LinksParts {
        raft: raft.handle().clone(),
        known_addresses: resolve_only_for_raft,
        ..parts(1)
    });
    let two = node(parts(2));

    one.connect_to(2, two.address());
    until("the Raft thread has panicked", || !panics.lock().is_empty()).await;
    raft.shutdown_background();
    let panics = panics.lock().clone();
    let [panic] = &panics[..] else {
        panic!("{panics:?}")
    };
    assert!(
        panic.contains("a cluster link failed") && panic.contains(INJECTED),
        "{panic}"
    );
}

/// Each of the two connections to a peer resolves its address, on its own runtime.
fn resolve_only_for_raft(host: &str) -> Vec<IpAddr> {
    assert!(is_raft_thread(), "{INJECTED}");
    Vec::from_iter(host.parse().ok())
}

/// The hook belongs to the process, so it passes every panic on for the other tests.
fn record_panics_of_raft_thread() -> Arc<Mutex<Vec<String>>> {
    let panics = Arc::<Mutex<Vec<String>>>::default();
    let (recorded, previous) = (panics.clone(), std::panic::take_hook());
    std::panic::set_hook(Box::new(move |panic| {
        if is_raft_thread() {
            recorded.lock().push(panic.to_string());
        }
        previous(panic);
    }));
    panics
}

fn is_raft_thread() -> bool {
    std::thread::current().name() == Some(RAFT_THREAD)
}
