//! The scheduling priority of a replica's writer.
//!
//! Under load the writer always has work, whereas Raft and the client connections run in short
//! bursts. A bind passes through about ten threads, and each would wait for the writer's time slice.

use std::cell::Cell;

use sqlx::SqliteConnection;

/// The increase in niceness. The writer keeps a quarter of a core that another thread also wants.
#[cfg(target_os = "linux")]
const NICENESS: i32 = 5;

thread_local! {
    static IS_LOWERED: Cell<bool> = const { Cell::new(false) };
}

/// Lowers the priority of the thread that runs the connection's statements, unless that is done.
pub async fn lower(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    // sqlx does not expose that thread, but SQLite calls the progress handler on it.
    let handler = || {
        lower_this_thread();
        true
    };
    connection
        .lock_handle()
        .await?
        .set_progress_handler(1, handler);
    sqlx::query("SELECT 1").execute(&mut *connection).await?;
    connection.lock_handle().await?.remove_progress_handler();
    Ok(())
}

/// Only Linux has a niceness per thread. A sandbox may deny the call, which only costs latency.
fn lower_this_thread() {
    if !IS_LOWERED.replace(true) {
        #[cfg(target_os = "linux")]
        let _ = rustix::process::nice(NICENESS);
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use sqlx::Connection;

    use super::*;

    fn niceness() -> i32 {
        rustix::process::getpriority_process(None).unwrap()
    }

    #[tokio::test]
    async fn only_the_thread_of_the_connection_is_affected_and_only_once() {
        let before = niceness();
        let mut connection = SqliteConnection::connect("sqlite::memory:").await.unwrap();
        lower(&mut connection).await.unwrap();
        lower(&mut connection).await.unwrap();

        let (sender, seen) = std::sync::mpsc::channel();
        let report = move || sender.send(niceness()).is_ok();
        let mut handle = connection.lock_handle().await.unwrap();
        handle.set_progress_handler(1, report);
        drop(handle);
        let query = sqlx::query("SELECT 2");
        query.execute(&mut connection).await.unwrap();
        assert_eq!(seen.try_recv(), Ok((before + NICENESS).min(19)));
        assert_eq!(niceness(), before);
    }
}
