//! The scheduling priority of a replica's writer.
//!
//! Under load the writer always has work, whereas Raft and the client connections run in short
//! bursts. A bind passes through about ten threads, and each would wait for the writer's time slice.

use std::cell::Cell;

/// The increase in niceness. The writer keeps a quarter of a core that another thread also wants.
#[cfg(target_os = "linux")]
const NICENESS: i32 = 5;

thread_local! {
    static IS_LOWERED: Cell<bool> = const { Cell::new(false) };
}

/// Lowers the priority of the current thread, unless that is done.
///
/// Only Linux has a niceness per thread. A sandbox may deny the call, which only costs latency.
pub fn lower() {
    if !IS_LOWERED.replace(true) {
        #[cfg(target_os = "linux")]
        let _ = rustix::process::nice(NICENESS);
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {

    use super::*;
    use crate::sqlite::threads::Threads;

    fn niceness() -> i32 {
        rustix::process::getpriority_process(None).unwrap()
    }

    #[tokio::test]
    async fn only_the_thread_of_the_connection_is_affected_and_only_once() {
        let before = niceness();
        let thread = Threads::start("test", 1).unwrap();
        thread.call(lower).await;
        thread.call(lower).await;
        assert_eq!(thread.call(niceness).await, (before + NICENESS).min(19));
        assert_eq!(niceness(), before);
    }
}
