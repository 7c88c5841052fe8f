//! The network between three real nodes: a relay before each cluster port, which delays or withholds
//! the bytes of each link. It needs neither root nor netem.

use std::collections::BTreeSet;
use std::fs;
use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, mpsc};
use std::thread;
use std::time::{Duration, Instant};

#[derive(Clone, Default)]
pub struct Network(Arc<(Mutex<State>, Condvar)>);

#[derive(Default)]
struct State {
    /// The process of each node.
    pids: [u32; 3],
    one_way_delay: Duration,
    cuts: BTreeSet<(usize, usize)>,
}

impl Network {
    /// Forwards the connections to `public` to a node's real port, until this process ends.
    pub fn relay(&self, node: usize, public: SocketAddr, real: SocketAddr) {
        let listener = TcpListener::bind(public).expect("the address is free");
        let network = self.clone();
        thread::spawn(move || {
            for caller in listener.incoming().flatten() {
                let Ok(callee) = TcpStream::connect(real) else {
                    continue;
                };
                // Other callers, such as `meerkatctl`, are never cut off.
                let from = network.node_behind(&caller).unwrap_or(node);
                network.forward(&caller, &callee, (from, node));
                network.forward(&callee, &caller, (node, from));
            }
        });
    }

    pub fn set_process(&self, node: usize, pid: u32) {
        self.change(|state| state.pids[node] = pid);
    }

    pub fn set_round_trip(&self, time: Duration) {
        self.change(|state| state.one_way_delay = time / 2);
    }

    pub fn cut(&self, one: usize, other: usize) {
        self.change(|state| state.cuts.extend([(one, other), (other, one)]));
    }

    pub fn isolate(&self, node: usize) {
        (1..3).for_each(|offset| self.cut(node, (node + offset) % 3));
    }

    pub fn heal(&self) {
        self.change(|state| state.cuts.clear());
    }

    fn change(&self, change: impl FnOnce(&mut State)) {
        let (state, changed) = &*self.0;
        change(&mut state.lock().expect("not poisoned"));
        changed.notify_all();
    }

    /// All callers have the same address, so this looks for the process that owns the socket.
    fn node_behind(&self, caller: &TcpStream) -> Option<usize> {
        let [local, remote] = [caller.peer_addr(), caller.local_addr()]
            .map(|address| address.map(|address| format!(":{:04X}", address.port())));
        let (local, remote) = (local.ok()?, remote.ok()?);
        let table = fs::read_to_string("/proc/net/tcp").ok()?;
        let mut rows = table
            .lines()
            .map(|row| Vec::from_iter(row.split_whitespace()));
        let row = rows.find(|row| row[1].ends_with(&local) && row[2].ends_with(&remote))?;
        let socket = format!("socket:[{}]", row[9]);
        let pids = self.0.0.lock().expect("not poisoned").pids;
        pids.iter().position(|pid| {
            let files = fs::read_dir(format!("/proc/{pid}/fd"))
                .into_iter()
                .flatten();
            let mut targets = files.filter_map(|file| fs::read_link(file.ok()?.path()).ok());
            targets.any(|target| target.as_os_str() == &*socket)
        })
    }

    fn forward(&self, from: &TcpStream, to: &TcpStream, direction: (usize, usize)) {
        let [mut from, mut to] = [from, to].map(|it| it.try_clone().expect("a descriptor"));
        to.set_nodelay(true).expect("a socket option");
        let (chunks, arrived) = mpsc::sync_channel::<(Instant, Vec<u8>)>(1024);
        thread::spawn(move || {
            let mut buffer = vec![0; 64 * 1024];
            while let Ok(count @ 1..) = from.read(&mut buffer) {
                let chunk = (Instant::now(), buffer[..count].to_vec());
                if chunks.send(chunk).is_err() {
                    return;
                }
            }
        });
        let network = self.clone();
        thread::spawn(move || {
            for (at, chunk) in arrived {
                let due = at + network.until_passable(direction);
                thread::sleep(due.saturating_duration_since(Instant::now()));
                if to.write_all(&chunk).is_err() {
                    break;
                }
            }
            network.until_passable(direction);
            let _ = to.shutdown(Shutdown::Both);
        });
    }

    /// Returns the delay.
    fn until_passable(&self, direction: (usize, usize)) -> Duration {
        let (state, changed) = &*self.0;
        let state = state.lock().expect("not poisoned");
        let state = changed.wait_while(state, |state| state.cuts.contains(&direction));
        state.expect("not poisoned").one_way_delay
    }
}
