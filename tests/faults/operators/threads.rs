//! Keeps the simulated clocks from racing ahead of the threads of SQLite and the Raft log. A missed
//! wait only looks like a slow disk.

use std::fs;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};

const POLL_INTERVAL: Duration = Duration::from_micros(500);
/// Limits each wait, because a statement can wait for a lock that only a later step releases.
const MAX_POLLS: u32 = 200;

/// The commands to SQLite's threads. Each carries the sender's span, which its thread enters.
struct Commands {
    /// An overestimate, because other code asks for the current span too.
    queued: u32,
    running: u32,
    polls: u32,
}

static COMMANDS: Mutex<Commands> = Mutex::new(Commands {
    queued: 0,
    running: 0,
    polls: 0,
});
static FINISHED: Condvar = Condvar::new();

pub fn command_queued() {
    let mut commands = COMMANDS.lock();
    (commands.queued, commands.polls) = (commands.queued + 1, 0);
}

pub fn command_started() {
    let mut commands = COMMANDS.lock();
    commands.queued = commands.queued.saturating_sub(1);
    commands.running += 1;
}

pub fn command_finished() {
    COMMANDS.lock().running -= 1;
    FINISHED.notify_one();
}

/// Waits briefly for a command to finish. Returns `false` if the clock may advance.
pub fn wait_for_command() -> bool {
    let mut commands = COMMANDS.lock();
    let limit = match (commands.running, commands.queued) {
        (0, 0) => 0,
        (0, _) => 3,
        _ => MAX_POLLS,
    };
    if commands.polls >= limit {
        commands.queued = 0;
        return false;
    }
    commands.polls += 1;
    FINISHED.wait_for(&mut commands, POLL_INTERVAL);
    true
}

/// Waits until all other threads sleep. This is exact, but too slow for every step.
pub fn settle() {
    let is_busy = |task: &fs::DirEntry| {
        let status = fs::read_to_string(task.path().join("stat"));
        status.is_ok_and(|status| status.contains(") R") || status.contains(") D"))
    };
    for _ in 0..MAX_POLLS {
        let tasks = fs::read_dir("/proc/self/task").expect("procfs is mounted");
        if tasks.flatten().filter(is_busy).count() <= 1 {
            return;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}
