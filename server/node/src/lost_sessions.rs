//! Keeps the sessions that a stop has ended in the data directory, so that their devices are woken
//! when the server is back (delivery: invisible-restart). A file also works without a quorum.

use std::fs;
use std::io::{self, ErrorKind};
use std::time::Duration;

use meerkat_base::atomic_file;
use tokio::time::{Instant, sleep};
use xmpp_core::Jid;

use super::Node;

/// A JSON array of full JIDs.
const FILE_NAME: &str = "lost-sessions.json";
/// Time for the notifications in progress. Other nodes recover only those of offline messages.
const SEND_TIMEOUT: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

impl Node {
    /// Lets a stopping node send its push notifications, for clients that other nodes can take.
    pub(super) async fn finish_push(&self, deadline: Instant) {
        while self.push.has_lost_sessions() && Instant::now() < deadline {
            if self.router.peers().successors().await.is_empty() {
                return;
            }
            sleep(10 * POLL_INTERVAL).await;
        }
        let deadline = Instant::now() + SEND_TIMEOUT;
        while !self.push.is_idle(&self.router) && Instant::now() < deadline {
            sleep(POLL_INTERVAL).await;
        }
    }

    pub(super) fn save_lost_sessions(&self) {
        let sessions = self.push.lost_sessions();
        if sessions.is_empty() {
            return;
        }
        let json = serde_json::to_vec(&sessions).expect("JIDs are strings");
        if let Err(error) = atomic_file::write(&self.data_dir.join(FILE_NAME), &json, 0o600) {
            tracing::warn!(%error, "failed to record the devices to wake after the restart");
        }
    }

    pub(super) fn load_lost_sessions(&self) {
        let file = self.data_dir.join(FILE_NAME);
        let take = || -> io::Result<Vec<Jid>> {
            let json = fs::read(&file)?;
            fs::remove_file(&file)?;
            Ok(serde_json::from_slice(&json)?)
        };
        match take() {
            Ok(sessions) => self.push.wake_later(sessions),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => tracing::warn!(%error, "failed to read the devices to wake"),
        }
    }
}
