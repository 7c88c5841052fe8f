//! Lists that a client fetches once and is told the changes of from then on: the roster and the block
//! list.
//!
//! A change may come between the reading of a list and the moment at which it lies in the mailbox. Such
//! a change is not pushed, since the client would take the older list for the newer; it is noted, and
//! who answers the client looks once more.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use meerkat_storage::RosterVersion;

use super::{Delivery, End, Session, Wants};
use crate::account_cache::AccountInfo;

impl Wants {
    /// The list is being read for the client. Only `Roster` and `Blocklist` are lists.
    fn reading(self) -> u16 {
        (self as u16) << 4
    }

    /// It changed meanwhile.
    fn changed(self) -> u16 {
        (self as u16) << 6
    }
}

/// What became of a push of the roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pushed {
    /// The client has it, or will have it with what is being read for it, or never asked.
    Done,
    /// The client was not told of another change before it, and not of this one either.
    Missed,
}

impl Session {
    /// Pushes a change of the roster, if it is the next that the client is to be told of (RFC 6121 section 2.6.3:
    /// in the order in which they were stored).
    pub fn push_roster(
        &self,
        version: RosterVersion,
        push: impl FnOnce() -> Arc<Delivery>,
    ) -> Pushed {
        if !self.record_list_change(Wants::Roster) {
            return Pushed::Done;
        }
        let mut state = self.state.lock();
        match version.counter.checked_sub(state.pushed_roster) {
            None | Some(0) => {}
            Some(1) if state.end.is_none() => {
                state.pushed_roster = version.counter;
                if let Err(push) = self.put_during_transfer(&mut state, push()) {
                    self.put_now(&mut state, push);
                }
            }
            Some(1) => {}
            Some(_) => return Pushed::Missed,
        }
        Pushed::Done
    }

    /// The counter of the roster's version up to which the client has been told of each change.
    pub fn pushed_roster(&self) -> u64 {
        self.state.lock().pushed_roster
    }

    pub fn set_pushed_roster(&self, counter: u64) {
        self.state.lock().pushed_roster = counter;
    }

    /// Has the roster changed, as far as is known here, without its client having been told?
    pub fn misses_roster(&self) -> bool {
        let info = self.info.load();
        self.wants(Wants::Roster)
            && info
                .as_deref()
                .is_some_and(|info| info.roster.counter > self.pushed_roster())
    }

    /// Why the session cannot continue with this account, if the database has gone back in time. Pushes cannot undo
    /// changes that the database no longer knows of, so that the client has to log in and fetch its roster again.
    pub(super) fn end_after_rollback(&self, now: &AccountInfo) -> Option<End> {
        if now.number != self.account {
            return Some(End::Removed);
        }
        let before = self
            .pushed_blocks()
            .filter(|before| before.roster.epoch != now.roster.epoch)?;
        let is_same = now.roster.counter == self.pushed_roster()
            && before.contacts().iter().eq(now.contacts().iter());
        (self.wants(Wants::Roster) && !is_same).then_some(End::RolledBack)
    }

    /// Has any of its lists?
    pub fn has_missed_push(&self) -> bool {
        let misses_blocks = || match (&*self.info.load(), self.pushed_blocks()) {
            (Some(now), Some(told)) => self.wants(Wants::Blocklist) && now.blocked != told.blocked,
            _ => false,
        };
        self.misses_roster() || misses_blocks() || self.has_privacy_change()
    }

    /// Pushes a change of the block list, if it leads from what the client knows to what there is.
    pub fn push_blocks(&self, from: u64, to: u64, push: impl FnOnce() -> Arc<Delivery>) -> Pushed {
        if !self.record_list_change(Wants::Blocklist) {
            return Pushed::Done;
        }
        let now = self.info.load_full();
        let mut state = self.state.lock();
        let (Some(now), Some(told)) = (now, &state.pushed_blocks) else {
            return Pushed::Missed;
        };
        match told.blocks_digest() == from && now.blocks_digest() == to {
            true if state.end.is_none() => {
                state.pushed_blocks = Some(now);
                if let Err(push) = self.put_during_transfer(&mut state, push()) {
                    self.put_now(&mut state, push);
                }
            }
            true => {}
            false if told.blocked == now.blocked => {}
            false => return Pushed::Missed,
        }
        Pushed::Done
    }

    /// Its account with the block list that its client has been told of.
    pub fn pushed_blocks(&self) -> Option<Arc<AccountInfo>> {
        self.state.lock().pushed_blocks.clone()
    }

    /// The client is about to be told of the block list as it is now. Gives what it knew before, and what there is.
    pub fn begin_blocks(&self) -> Option<(Arc<AccountInfo>, Arc<AccountInfo>)> {
        let now = self.info.load_full()?;
        if !self.record_list_change(Wants::Blocklist) {
            return None;
        }
        let told = self.state.lock().pushed_blocks.replace(now.clone())?;
        Some((told, now))
    }

    /// As `begin_list`, for what the client did not ask for. False where the list is being read: who reads it
    /// looks once more.
    pub fn begin_list_again(&self, list: Wants) -> bool {
        let begun = self
            .flags
            .fetch_update(Ordering::SeqCst, Ordering::SeqCst, |flags| {
                let is_reading = flags & list.reading() != 0;
                Some(
                    flags
                        | if is_reading {
                            list.changed()
                        } else {
                            list.reading()
                        },
                )
            });
        begun.is_ok_and(|before| before & list.reading() == 0)
    }

    /// To be called before the list is read for the client.
    pub fn begin_list(&self, list: Wants) {
        self.flags.fetch_and(!list.changed(), Ordering::SeqCst);
        self.flags.fetch_or(list.reading(), Ordering::SeqCst);
    }

    /// The list has changed, and that is stored. Is the client to be told?
    pub fn record_list_change(&self, list: Wants) -> bool {
        let flags = self.flags.load(Ordering::SeqCst);
        if flags & list.reading() == 0 {
            return flags & list as u16 != 0;
        }
        let before = self.flags.fetch_or(list.changed(), Ordering::SeqCst);
        before & list.reading() == 0
    }

    /// The list is in the mailbox: changes are pushed from now on. False when there was one meanwhile:
    /// it is to be looked for, and pushed, before this is called again.
    pub fn end_list(&self, list: Wants) -> bool {
        let ended = self
            .flags
            .fetch_update(Ordering::SeqCst, Ordering::SeqCst, |flags| {
                let changed = flags & list.changed() != 0;
                let kept = flags & !list.changed();
                Some(if changed {
                    kept
                } else {
                    kept & !list.reading() | list as u16
                })
            });
        ended.is_ok_and(|before| before & list.changed() == 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::testing::bare_session;

    #[test]
    fn a_change_during_the_reading_is_looked_for_and_not_pushed() {
        for list in [Wants::Roster, Wants::Blocklist] {
            let session = bare_session("romeo@example.com/orchard");
            assert!(!session.record_list_change(list), "it never asked");
            session.begin_list(list);
            assert!(!session.record_list_change(list));
            assert!(!session.end_list(list), "there was a change");
            assert!(session.end_list(list));
            assert!(session.record_list_change(list) && session.wants(list));
            // A client may ask again.
            session.begin_list(list);
            assert!(!session.record_list_change(list));
            assert!(!session.end_list(list));
            assert!(session.end_list(list));
        }
    }
}
