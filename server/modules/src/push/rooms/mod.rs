//! Fans a room's messages out to devices, off the room's task.
//!
//! A device with a session in the room is notified by that session's node, which sees its
//! acknowledgements (`occupants.rs`). The other devices of members are notified by the room's owner
//! node (`members.rs`). Either side only records a message in the room's next [`Round`]. One task
//! per room and side processes a round at a limited pace, while further messages join the next.
//!
//! For private messages and in MUC Light, the owner node notifies all devices without a connection,
//! and the session's node only watches the connected ones.

mod members;
mod occupants;
pub(super) mod pace;
mod round;

use std::sync::Arc;

use ahash::HashMap;
use meerkat_base::task::Task;
use meerkat_router::Router;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use xmpp_core::BareJid;

use super::Push;
use pace::Pace;
use round::Round;

/// Maximum number of rounds that a node processes concurrently.
const MAX_CONCURRENT_ROUNDS: usize = 64;

pub struct RoomQueues {
    /// A room has an entry while its task runs. Lock order: after the replica's lock.
    members: Mutex<HashMap<BareJid, Round>>,
    occupants: Mutex<HashMap<BareJid, Round>>,
    permits: Semaphore,
}

#[derive(Clone, Copy)]
enum Side {
    Members,
    Occupants,
}

impl Default for RoomQueues {
    fn default() -> RoomQueues {
        RoomQueues {
            members: Mutex::default(),
            occupants: Mutex::default(),
            permits: Semaphore::new(MAX_CONCURRENT_ROUNDS),
        }
    }
}

impl RoomQueues {
    pub(super) fn is_empty(&self) -> bool {
        let has_members = !self.members.lock().is_empty();
        !has_members && self.occupants.lock().is_empty()
    }

    fn of(&self, side: Side) -> &Mutex<HashMap<BareJid, Round>> {
        match side {
            Side::Members => &self.members,
            Side::Occupants => &self.occupants,
        }
    }
}

impl Push {
    /// Returns the room's next round, and starts the task that processes it if necessary.
    fn round<'a>(
        self: &Arc<Self>,
        rounds: &'a mut HashMap<BareJid, Round>,
        side: Side,
        room: &BareJid,
        router: &Arc<Router>,
    ) -> &'a mut Round {
        rounds.entry(room.clone()).or_insert_with(|| {
            Task::isolated("room push queue").spawn(self.clone().run_rounds(
                side,
                room.clone(),
                router.clone(),
            ));
            Round::default()
        })
    }

    async fn run_rounds(self: Arc<Self>, side: Side, room: BareJid, router: Arc<Router>) {
        loop {
            let permit = self.rooms.permits.acquire().await;
            let Some(round) = self.take_round(side, &room) else {
                return;
            };
            let mut pace = Pace::new();
            let notifying = async {
                match side {
                    Side::Members => self.notify_members(&round, &mut pace, &router).await,
                    Side::Occupants => self.notify_occupants(&round, &mut pace, &router).await,
                }
            };
            // Only this task serves the room, so it must outlast a panic.
            let _ = Task::isolated("room push").catch(notifying).await;
            if pace.dropped > 0 {
                tracing::warn!(
                    %room,
                    recipients = pace.dropped,
                    "dropped push notifications of a room: the database is unavailable or modules.push.due is reached"
                );
            }
            let is_busy = round.count > 1;
            drop((permit, round));
            pace.finish(is_busy).await;
        }
    }

    fn take_round(&self, side: Side, room: &BareJid) -> Option<Round> {
        let mut rounds = self.rooms.of(side).lock();
        let round = std::mem::take(rounds.get_mut(room)?);
        if round.count == 0 {
            rounds.remove(room);
            return None;
        }
        Some(round)
    }
}
