//! The credentials of accounts that log in repeatedly, which saves a round trip to a reader thread.
//!
//! Only this process writes to the file, so the cache is exact: it is emptied before any write that
//! can change a password, a ban or the existence of an account, and stays empty until that write
//! has ended.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use meerkat_storage::{Secrets, Write};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::BareJid;

/// Everything is forgotten after this time, which also covers an operator's own SQL.
const PERIOD: Duration = Duration::from_mins(1);
const MAX_ACCOUNTS: usize = 4_096;

pub struct RecentCredentials(Mutex<State>);

struct State {
    period_end: Instant,
    cached: HashMap<BareJid, Secrets>,
    /// Increases whenever `cached` is emptied.
    version: u64,
    writes_in_progress: usize,
}

pub enum Lookup {
    Hit(Secrets),
    /// The caller must read the database. With a ticket, it passes the result to `put`.
    Miss(Option<Ticket>),
}

/// The version of the cache before a read.
pub struct Ticket(u64);

/// Keeps the cache empty until it is dropped.
pub struct WriteGuard(Arc<RecentCredentials>);

impl Default for RecentCredentials {
    fn default() -> RecentCredentials {
        RecentCredentials(Mutex::new(State {
            period_end: Instant::now() + PERIOD,
            cached: HashMap::default(),
            version: 0,
            writes_in_progress: 0,
        }))
    }
}

impl RecentCredentials {
    pub fn lookup(&self, jid: &BareJid) -> Lookup {
        let now = Instant::now();
        let mut state = self.0.lock();
        if state.period_end <= now {
            state.period_end = now + PERIOD;
            state.clear();
        }
        if let Some(secrets) = state.cached.get(jid) {
            return Lookup::Hit(secrets.clone());
        }
        let may_cache = state.writes_in_progress == 0;
        Lookup::Miss(may_cache.then_some(Ticket(state.version)))
    }

    pub fn put(&self, ticket: Ticket, jid: &BareJid, secrets: &Secrets) {
        let mut state = self.0.lock();
        if state.version == ticket.0 && state.cached.len() < MAX_ACCOUNTS {
            state.cached.insert(jid.clone(), secrets.clone());
        }
    }

    /// Returns a guard if the write can change the result of a lookup. It must outlive the commit.
    pub fn guard(self: &Arc<Self>, write: &Write) -> Option<WriteGuard> {
        // A room is an account, and has credentials if it has a password.
        let changes_credentials = matches!(
            write,
            Write::CreateAccount { .. }
                | Write::SetSecrets { .. }
                | Write::SwapSecrets { .. }
                | Write::SetBan { .. }
                | Write::RemoveAccount { .. }
                | Write::Room(_)
                | Write::RoomWithEvents { .. }
        );
        changes_credentials.then(|| {
            let mut state = self.0.lock();
            state.writes_in_progress += 1;
            state.clear();
            WriteGuard(self.clone())
        })
    }
}

impl State {
    fn clear(&mut self) {
        self.version += 1;
        self.cached = HashMap::default();
    }
}

impl Drop for WriteGuard {
    fn drop(&mut self) {
        self.0.0.lock().writes_in_progress -= 1;
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    fn ticket(cache: &RecentCredentials, jid: &BareJid) -> Option<Ticket> {
        match cache.lookup(jid) {
            Lookup::Miss(ticket) => ticket,
            Lookup::Hit(_) => panic!("{jid} is cached"),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_read_that_overlaps_a_write_is_not_cached() {
        let cache = Arc::new(RecentCredentials::default());
        let jid = BareJid::parse("romeo@example.com").expect("a JID");
        let secrets = Secrets {
            by_hash: Vec::new(),
            banned: false,
        };
        let before = ticket(&cache, &jid).expect("no write in progress");
        let guard = cache.guard(&Write::RemoveAccount { jid: jid.clone() });
        assert!(ticket(&cache, &jid).is_none());
        drop(guard);
        cache.put(before, &jid, &secrets);

        let after = ticket(&cache, &jid).expect("no write in progress");
        cache.put(after, &jid, &secrets);
        assert!(matches!(cache.lookup(&jid), Lookup::Hit(_)));
        tokio::time::advance(PERIOD).await;
        assert!(ticket(&cache, &jid).is_some());
    }
}
