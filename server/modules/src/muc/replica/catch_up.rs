//! Catch-up for lagging followers. A follower with a gap receives the current state of the
//! occupants rather than each change, and every missed message, from the log or page by page from
//! the archive. A follower that has missed too much is removed from the room and notified.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::federation::REMOTE_OCCUPANT_TIMEOUT;
use meerkat_router::session::Delivery;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use meerkat_telemetry::limit::LimitKind;
use tokio::time::Instant;
use xmpp_core::backoff::Backoff;
use xmpp_core::{Jid, Type};

use super::follower::{Follower, FollowerStatus, Gap};
use super::view::{Changes, ReplicaView};
use super::{Event, Replica, ReplicaHandle};
use crate::muc::log::{Mark, Message};
use crate::muc::occupant::{
    Occupant, PresenceDetails, PresenceRecipient, delivery, status_message, unavailable_presence,
};

/// Bounds of the exponential backoff for followers that accepted nothing.
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(2), Duration::from_millis(500));
const PAGE: usize = 64;
const READ_RETRY_DELAY: Duration = Duration::from_secs(1);
/// How long a remote occupant's removal notice stays queued while its server is unreachable.
const REMOTE_REMOVAL_TIMEOUT: Duration = Duration::from_hours(1);
/// A message delivered later than this gets a `<delay/>`.
const DELAY_THRESHOLD: Millis = 2_000;

#[derive(Default)]
pub struct CatchUp {
    /// Whether any follower may have a backlog.
    pub has_backlogs: bool,
    next: Option<Instant>,
    /// The number of attempts since a follower last accepted something.
    attempts: u32,
    is_reading: bool,
    page: Option<Page>,
}

/// All archived messages after `after`, up to and including `last`.
pub struct Page {
    after: MessageId,
    last: MessageId,
    /// `None` if more than `modules.muc.catch_up` messages follow `after`.
    pub(super) messages: Option<Vec<Message>>,
}

/// The outcome of trying to fill a gap.
enum FillResult {
    Some,
    NeedsPage(MessageId),
    TooFarBehind,
}

/// Cached occupant changes since a position. After a link failure all followers share one position,
/// so its changes are computed once.
type KnownChanges = Option<(Arc<Vec<(Jid, u64)>>, Changes)>;

impl Replica {
    /// Schedules an immediate catch-up round, because a follower may be able to accept stanzas
    /// again.
    pub fn schedule_catch_up(&mut self) {
        self.catch_up.has_backlogs = true;
        self.catch_up.next = None;
        self.catch_up.attempts = 0;
    }

    pub(super) fn receive_page(&mut self, page: Page) {
        self.catch_up.page = Some(page);
        self.catch_up.is_reading = false;
        self.schedule_catch_up();
    }

    /// Runs a catch-up round if one is due, and returns the time of the next. Hibernating sessions
    /// need no polling, because their resumption triggers a round.
    pub(super) fn serve_backlogs(
        &mut self,
        handle: &Arc<ReplicaHandle>,
        now: Instant,
    ) -> Option<Instant> {
        if !self.catch_up.has_backlogs || self.catch_up.next.is_some_and(|next| next > now) {
            return self.catch_up.next;
        }
        let page = self.catch_up.page.take();
        let mut changes = None;
        let mut wanted = None;
        let mut has_moved = false;
        let mut dropped = Vec::new();
        let mut done = Vec::new();
        for follower in self
            .followers
            .values_mut()
            .filter(|follower| follower.backlog.is_some() && !follower.is_hibernating())
        {
            has_moved |= follower.drain(&self.router);
            let Some(backlog) = &follower.backlog else {
                continue;
            };
            let is_remote_idle_for =
                |time| follower.session.is_none() && backlog.last_progress + time < now;
            match backlog.status {
                FollowerStatus::Out
                    if backlog.queue.is_empty() || is_remote_idle_for(REMOTE_REMOVAL_TIMEOUT) =>
                {
                    done.push(follower.occupant_session.jid.clone())
                }
                FollowerStatus::In if is_remote_idle_for(REMOTE_OCCUPANT_TIMEOUT) => {
                    dropped.push(follower.occupant_session.clone())
                }
                FollowerStatus::In if backlog.queue.is_empty() => {
                    match fill_gap(
                        follower,
                        &self.view,
                        page.as_ref(),
                        &mut changes,
                        self.router.now(),
                    ) {
                        FillResult::Some => has_moved |= follower.drain(&self.router),
                        FillResult::NeedsPage(after) => wanted = Some(after),
                        FillResult::TooFarBehind => {
                            self.router.metrics().limit_reached(LimitKind::CatchUp);
                            dropped.push(follower.occupant_session.clone());
                        }
                    }
                }
                _ => {}
            }
        }
        done.iter()
            .for_each(|address| _ = self.remove_follower(address));
        dropped
            .into_iter()
            .for_each(|occupant_session| self.drop_follower(occupant_session));
        wanted
            .into_iter()
            .for_each(|after| self.read_page(after, handle));
        let catch_up = &mut self.catch_up;
        let mut lagging = self
            .followers
            .values()
            .filter(|follower| follower.backlog.is_some())
            .peekable();
        catch_up.has_backlogs = lagging.peek().is_some();
        catch_up.attempts = if has_moved {
            1
        } else {
            catch_up.attempts.saturating_add(1)
        };
        catch_up.next = lagging
            .any(|follower| !follower.is_hibernating())
            .then(|| now + BACKOFF.delay_after(catch_up.attempts));
        catch_up.next
    }

    /// Reads an archive page in a separate task, so that live followers do not wait for the store.
    fn read_page(&mut self, after: MessageId, handle: &Arc<ReplicaHandle>) {
        let Some(room) = self
            .view
            .state
            .as_ref()
            .map(|state| state.fence.room)
            .filter(|_| !self.catch_up.is_reading)
        else {
            return;
        };
        self.catch_up.is_reading = true;
        let router = self.router.clone();
        let handle = handle.clone();
        let last = self.view.log.floor.saved;
        let max = self.rooms.config.load().modules.muc.catch_up.into();
        Task::isolated("room catch-up").spawn(async move {
            // The replica starts no other read until it gets a page, so a panic counts as an error.
            let reading =
                Task::isolated("room history").catch(read(room, after, last, max, &router));
            let page = reading.await.ok().and_then(Result::ok);
            if page.is_none() {
                tokio::time::sleep(READ_RETRY_DELAY).await;
            }
            handle.inbox.push(Event::Page(page.unwrap_or(Page {
                after,
                last: after,
                messages: Some(Vec::new()),
            })));
        });
    }
}

pub(super) async fn read(
    room: AccountNumber,
    after: MessageId,
    last: MessageId,
    max: u64,
    router: &Router,
) -> Result<Page, StoreError> {
    let filter = ArchiveFilter {
        after: Some(after),
        before: Some(MessageId(last.0 + 1)),
        ..ArchiveFilter::default()
    };
    if router
        .store()
        .count_archived(room, &filter, max + 1)
        .await?
        > max
    {
        return Ok(Page {
            after,
            last,
            messages: None,
        });
    }
    let saved = router
        .store()
        .archived(room, &filter, PageEnd::Oldest, PAGE)
        .await?;
    let messages = saved
        .iter()
        .filter_map(|saved| Message::read(saved, room, router))
        .collect();
    Ok(Page {
        after,
        last: saved.get(PAGE - 1).map_or(last, |saved| saved.id),
        messages: Some(messages),
    })
}

fn fill_gap(
    follower: &mut Follower,
    view: &ReplicaView,
    page: Option<&Page>,
    changes: &mut KnownChanges,
    now: Millis,
) -> FillResult {
    let own = follower.own.clone();
    let session = follower.occupant_session.jid.clone();
    let blocked = follower.blocked_authors(view);
    let is_shown = |message: &Message| {
        blocked
            .as_ref()
            .is_none_or(|blocked| !blocked.hides(message))
    };
    let backlog = follower.backlog();
    let (Some(gap), Some(current)) = (&mut backlog.gap, view.position()) else {
        return FillResult::TooFarBehind;
    };
    // A gap can begin before its member was added, if the replica learned of it from a snapshot.
    if view.is_light
        && let Some(added_after) = own.added_after()
    {
        gap.position.mark = gap.position.mark.max(added_after);
    }
    let mark = gap.position.mark;
    let floor = view.log.floor;
    let late = |message: &Message| {
        // A client treats a delayed reflection of its own message as history, and displays it
        // twice.
        let is_dated = message.time + DELAY_THRESHOLD < now && message.sender != session;
        let stanza = if is_dated {
            message.delayed(&view.room)
        } else {
            message.stanza.clone()
        };
        Arc::new(view.delivery(stanza, message.time))
    };
    if mark.saved < floor.saved {
        let (last, messages) = match page {
            Some(Page {
                after,
                messages: None,
                ..
            }) if mark.saved <= *after => return FillResult::TooFarBehind,
            Some(Page {
                after,
                last,
                messages: Some(messages),
            }) if (*after..*last).contains(&mark.saved) => (*last, messages),
            _ => return FillResult::NeedsPage(mark.saved),
        };
        backlog
            .queue
            .extend(presence_since(gap, &own, view, changes));
        backlog.queue.extend(
            messages
                .iter()
                .filter(|message| message.mark > mark && is_shown(message))
                .map(late),
        );
        gap.position.mark = Mark::of(last);
        gap.position.occupants = current.occupants;
        gap.own = own;
        return FillResult::Some;
    }
    // In an archived room, the only messages missing between two saved ones were not meant to be
    // stored.
    if mark < floor && !current.state.is_archived {
        return FillResult::TooFarBehind;
    }
    backlog
        .queue
        .extend(presence_since(gap, &own, view, changes));
    backlog.queue.extend(
        view.log
            .after(mark)
            .filter(|message| is_shown(message))
            .map(|message| late(message)),
    );
    let state = &current.state;
    let codes = state.codes_since(
        &gap.position.state,
        [gap.position.state.is_archived, state.is_archived],
    );
    if !view.is_light {
        backlog
            .queue
            .extend((!codes.is_empty()).then(|| delivery(status_message(&view.room, codes))));
        backlog.queue.extend(
            (state.subject.payload != gap.position.state.subject.payload)
                .then(|| delivery(state.subject.clone())),
        );
    }
    backlog.close_gap();
    FillResult::Some
}

/// Returns the presence changes since the start of the gap. Departures come first, because another
/// occupant may have taken the nick.
fn presence_since(
    gap: &Gap,
    own: &Occupant,
    view: &ReplicaView,
    known: &mut KnownChanges,
) -> Vec<Arc<Delivery>> {
    if view.is_light {
        return Vec::new();
    }
    let before = &gap.position.occupants;
    known.take_if(|(of, _)| !Arc::ptr_eq(of, before));
    let (_, changes) = known.get_or_insert_with(|| (before.clone(), view.changes_since(before)));
    let departed = changes
        .departed
        .iter()
        .filter(|address| **address != gap.own.address);
    let mut stanzas: Vec<_> = departed
        .map(|address| {
            delivery(unavailable_presence(
                address.clone(),
                if gap.is_link_failure { &[333] } else { &[] },
            ))
        })
        .collect();
    let is_renamed = gap.own.address != own.address;
    if is_renamed {
        let note = PresenceDetails {
            new_nick: Some(own.nick().to_owned()),
            ..PresenceDetails::with_code(303)
        };
        stanzas.push(delivery(gap.own.presence(
            Type::Unavailable,
            &note,
            PresenceRecipient::Own,
        )));
    }
    if is_renamed || gap.own.presence_hash() != own.presence_hash() {
        stanzas.push(delivery(own.presence(
            Type::None,
            &PresenceDetails::default(),
            PresenceRecipient::Own,
        )));
    }
    let others = changes
        .changed
        .iter()
        .filter(|other| other.address != own.address);
    stanzas
        .extend(others.map(|other| view.presence_for_others(other, view.shows_real_jids_to(own))));
    stanzas.extend(view.presences_with_real_jids(&gap.own, own));
    stanzas
}
