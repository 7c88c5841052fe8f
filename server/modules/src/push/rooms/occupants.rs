//! Notifies the devices whose session is in the room. Runs on the node of the session.

use std::cell::LazyCell;
use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::hooks::{OwnCopies, RoomBatch, RoomReader};
use meerkat_router::session::{Delivery, Session};
use xmpp_core::{BareJid, Jid, ns};

use super::Side;
use super::pace::Pace;
use super::round::{Occupant, Round};
use crate::push::Push;
use crate::push::pending::Unacknowledged;
use crate::push::read::ReadProgress;
use crate::push::summary::{Notification, Priority};

/// A message in a batch that warrants a notification, or a read marker. It is classified once for
/// all readers.
struct Relevant<'a> {
    index: usize,
    from: &'a Jid,
    /// The sender's real JID.
    sender: &'a Jid,
    /// The occupant ID (XEP-0421), which is the same for all nicks of an account.
    occupant_id: Option<String>,
    /// `All` for a message that warrants a notification.
    read: ReadProgress,
    /// Number of messages in the batch that warrant a notification, up to and including this one.
    notable_so_far: u64,
}

/// The effect of a batch on one session.
struct Reading<'a> {
    reader: RoomReader<'a>,
    /// How far the user has read, on any device.
    read: Option<ReadProgress>,
    /// Number of messages in the batch that warrant a notification, up to the user's own last
    /// message.
    skipped: u64,
    /// The index of the newest message that triggers a notification.
    newest: Option<usize>,
    is_connected: bool,
}

impl Push {
    /// Records a batch in the room's next round for occupants. Called on the replica's task, so the
    /// work per reader adds to the room's latency.
    pub fn handle_room_delivery<'a>(
        self: &Arc<Self>,
        batch: &RoomBatch<'_>,
        readers: &mut dyn Iterator<Item = RoomReader<'a>>,
        copies: &mut OwnCopies,
        router: &Arc<Router>,
    ) {
        let RoomBatch {
            room,
            deliveries,
            senders,
            is_non_anonymous,
        } = *batch;
        deliveries
            .iter()
            .for_each(|delivery| self.retractions.record(&delivery.stanza, router.now()));
        let relevant = LazyCell::new(|| classify(deliveries, senders));
        let reading = |reader: RoomReader<'a>| {
            let account = reader.session.info.load();
            let account = account
                .as_deref()
                .filter(|account| has_push(account, reader.session))?;
            Some(Reading::of(reader, account, &relevant, is_non_anonymous))
        };
        let readings: Vec<_> = readers.filter_map(reading).collect();
        self.mark_read(room, &readings);
        if readings.iter().all(|reading| reading.newest.is_none()) {
            return;
        }
        let mut rounds = self.rooms.occupants.lock();
        let round = self.round(&mut rounds, Side::Occupants, room, router);
        let first = round.count;
        for (delivery, sender) in deliveries.iter().zip(senders) {
            if let Some(mut notification) = Notification::of(&delivery.stanza, None, delivery.time)
            {
                notification.author = Some(Jid::clone(sender));
                round.push(notification);
            }
        }
        for Reading {
            reader,
            skipped,
            newest,
            is_connected,
            ..
        } in &readings
        {
            let Some(newest) = *newest else { continue };
            let session = reader.session;
            let start = first + skipped;
            let occupant = round
                .occupants
                .entry(session.id)
                .or_insert_with(|| Occupant {
                    session: session.clone(),
                    address: reader.address.clone(),
                    id: reader.occupant_id.to_owned(),
                    sees_real_jids: is_non_anonymous || reader.is_moderator,
                    unread: start..start,
                    last_delivery: None,
                });
            if occupant
                .last_delivery
                .take()
                .is_some_and(|last_delivery| last_delivery.is_acknowledged())
            {
                occupant.unread.start = start;
            }
            occupant.unread.end = round.count;
            if *is_connected {
                let own = own_copy(&deliveries[newest]);
                copies.insert(session.id, (newest, own.clone()));
                occupant.last_delivery = Some(own);
            }
        }
    }

    /// Cancels the pending notifications of users who have read the room.
    fn mark_read(&self, room: &BareJid, readings: &[Reading<'_>]) {
        for Reading { reader, read, .. } in readings {
            let Some(read) = *read else { continue };
            self.pending
                .mark_read(&reader.session.jid.bare(), room, true, read);
            if let Some(round) = self.rooms.occupants.lock().get_mut(room)
                && round.first_unread(read) == Some(round.count)
            {
                round.occupants.remove(&reader.session.id);
            }
        }
    }

    /// Notifies a connected device that does not acknowledge a private message. The room has
    /// already notified the devices that are not connected.
    pub fn handle_private_message(
        self: &Arc<Self>,
        session: &Arc<Session>,
        delivery: &Delivery,
        router: &Arc<Router>,
    ) -> Option<Arc<Delivery>> {
        let account = session
            .info
            .load_full()
            .filter(|account| has_push(account, session))?;
        self.retractions.record(&delivery.stanza, router.now());
        let notification = Notification::of(&delivery.stanza, delivery.saved, delivery.time)
            .filter(|notification| {
                notification.priority() > Priority::Silent && session.is_connected()
            })?;
        let own = own_copy(delivery);
        self.add_for_session(&account, session, &notification, Some(&own), router);
        Some(own)
    }

    pub(super) async fn notify_occupants(
        self: &Arc<Self>,
        round: &Round,
        pace: &mut Pace,
        router: &Arc<Router>,
    ) {
        for Occupant {
            session,
            address,
            id,
            sees_real_jids,
            unread,
            last_delivery,
        } in round.occupants.values()
        {
            if last_delivery
                .as_ref()
                .map_or(session.is_connected(), |last_delivery| {
                    last_delivery.is_acknowledged()
                })
            {
                continue;
            }
            let jid = session.jid.bare();
            let Some(account) = pace.find(&jid, router).await else {
                continue;
            };
            let is_blocked = |one: &Notification| {
                let sender = one.author.as_ref().filter(|_| *sees_real_jids);
                is_hidden(&account, &one.from, sender)
            };
            let Some(mut notification) = round.notifications(unread, is_blocked) else {
                continue;
            };
            // The occupant has chosen to join, so the filters for unknown authors do not apply.
            notification.author = None;
            notification.nick = address.resource().map(str::to_owned);
            notification.occupant_id = Some(id.clone());
            let device = account
                .push
                .iter()
                .find(|device| device.has_session(&session.jid));
            let Some(registration) = device.map(|device| device.registration) else {
                continue;
            };
            if pace
                .wait_for_capacity(self, &jid, registration, router)
                .await
            {
                self.add_for_session(
                    &account,
                    session,
                    &notification,
                    last_delivery.as_ref(),
                    router,
                );
                if !session.is_connected() {
                    pace.notified().await;
                }
            }
        }
    }

    /// Queues a notification for the devices of a session in a room, unless it has received the
    /// message meanwhile.
    fn add_for_session(
        self: &Arc<Self>,
        account: &AccountInfo,
        session: &Arc<Session>,
        notification: &Notification,
        last_delivery: Option<&Arc<Delivery>>,
        router: &Arc<Router>,
    ) {
        let grace = self.grace(
            notification,
            &router.cluster().find(&account.jid),
            Some(session.id),
            router,
        );
        let notification = Notification {
            grace,
            ..notification.clone()
        };
        for device in account
            .push
            .iter()
            .filter(|device| device.has_session(&session.jid))
        {
            let last_delivery = last_delivery.map(|last_delivery| Unacknowledged {
                session: session.clone(),
                delivery: last_delivery.clone(),
            });
            if last_delivery
                .as_ref()
                .map_or(!session.is_connected(), Unacknowledged::is_pending)
            {
                self.add(
                    account,
                    device,
                    &notification,
                    last_delivery.filter(|_| session.is_connected()),
                    router,
                );
            }
        }
    }
}

impl<'a> Reading<'a> {
    fn of(
        reader: RoomReader<'a>,
        account: &AccountInfo,
        relevant: &[Relevant<'_>],
        is_non_anonymous: bool,
    ) -> Reading<'a> {
        let sees_real_jids = is_non_anonymous || reader.is_moderator;
        let is_connected = reader.session.is_connected();
        let mut reading = Reading {
            reader,
            read: None,
            skipped: 0,
            newest: None,
            is_connected,
        };
        for message in relevant.iter().rev() {
            let is_own = message.from == reading.reader.address
                || message.occupant_id.as_deref() == Some(reading.reader.occupant_id);
            match (is_own, message.read) {
                (true, ReadProgress::All) => {
                    return Reading {
                        read: Some(ReadProgress::All),
                        skipped: message.notable_so_far,
                        ..reading
                    };
                }
                (true, marker) => reading.read = reading.read.or(Some(marker)),
                (false, ReadProgress::All)
                    if !is_hidden(
                        account,
                        message.from,
                        sees_real_jids.then_some(message.sender),
                    ) =>
                {
                    reading.newest = reading.newest.or(Some(message.index));
                }
                (false, _) => {}
            }
        }
        reading
    }
}

/// Returns whether the room hides a message from an occupant. `sender` is the real JID of its author,
/// if the occupant may see it.
fn is_hidden(account: &AccountInfo, from: &Jid, sender: Option<&Jid>) -> bool {
    account.denies(None, Traffic::Message, from)
        || sender.is_some_and(|sender| from.is_full() && account.hides_author(None, sender))
}

fn classify<'a>(deliveries: &'a [Arc<Delivery>], senders: &[&'a Jid]) -> Vec<Relevant<'a>> {
    let mut relevant = Vec::new();
    let mut notable_so_far = 0;
    for (index, (delivery, sender)) in deliveries.iter().zip(senders).enumerate() {
        let stanza = &delivery.stanza;
        let Some((from, read)) = stanza.from.as_ref().zip(ReadProgress::of(stanza)) else {
            continue;
        };
        notable_so_far += u64::from(matches!(read, ReadProgress::All));
        let occupant_id = stanza
            .payload
            .attribute_of("occupant-id", ns::OCCUPANT_ID, "id");
        let occupant_id = occupant_id.map(String::from);
        relevant.push(Relevant {
            index,
            from,
            sender,
            occupant_id,
            read,
            notable_so_far,
        });
    }
    relevant
}

fn has_push(account: &AccountInfo, session: &Session) -> bool {
    account
        .push
        .iter()
        .any(|device| device.has_session(&session.jid))
}

/// Copies a room's delivery for one session. The original is shared by all sessions, so it cannot
/// track their acknowledgements.
fn own_copy(shared: &Delivery) -> Arc<Delivery> {
    let mut own = Delivery::shared(shared.stanza.clone(), shared.time, shared.addressing);
    own.saved = shared.saved;
    own.copy = shared.copy;
    Arc::new(own)
}
