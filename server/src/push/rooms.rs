//! Fans a room's messages out to devices, off the room's task.
//!
//! A device with a session in the room is notified by that session's node, which sees its acknowledgements. The other
//! devices of members are notified by the room's owner node. Either side only records a message in the room's next
//! [`Round`]. One task per room and side works a round off at a limited pace, while further messages join the next.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::SessionId;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep};
use xmpp_core::{BareJid, Jid, Stanza, Type, ns};

use super::due::Unacknowledged;
use super::news::{EXCERPTS, News, Priority, Topic, least_important};
use super::{Push, session_of};
use crate::accounts::AccountInfo;
use crate::accounts::privacy::Traffic;
use crate::router::Router;
use crate::router::hooks::{RoomMembers, RoomMessage, RoomReader};
use crate::session::{Delivery, Session};
use crate::telemetry::bound::Bound;

/// Rounds that a node works on at one time.
const ROUNDS: usize = 64;
/// A round pauses this long for each notification and each account, so that a busy room causes at most 250
/// notifications a second.
const PER_NOTIFICATION: Duration = Duration::from_millis(4);
const PER_ACCOUNT: Duration = Duration::from_micros(50);
const SHORTEST_PAUSE: Duration = Duration::from_millis(20);
/// A round waits this long in all for the database, or for room in the queue of due devices.
const PATIENCE: Duration = Duration::from_secs(600);
const RETRY: Duration = Duration::from_secs(1);

pub struct RoomQueues {
    /// A room has an entry while its task runs. Their locks stand after that of a replica.
    members: Mutex<HashMap<BareJid, Round>>,
    occupants: Mutex<HashMap<BareJid, Round>>,
    turns: Semaphore,
}

#[derive(Clone, Copy)]
enum Side {
    Members,
    Occupants,
}

/// The messages of one room since its last round began, and their recipients.
#[derive(Default)]
struct Round {
    /// The newest messages with their numbers, which count from 0.
    messages: VecDeque<(u64, News)>,
    count: u64,
    members: Option<Snapshot>,
    /// Members that have written or read since: the number of their first unread message.
    read: HashMap<BareJid, u64>,
    mentioned: HashMap<BareJid, News>,
    /// The first delivery of the batch that the replica is handing out, and the number of its first message.
    batch: Option<(Arc<Delivery>, u64)>,
    occupants: HashMap<SessionId, Occupant>,
}

struct Snapshot {
    version: u64,
    members: RoomMembers,
    /// Messages have come since, which a session that was in the room then may not have lived to see.
    is_stale: bool,
}

struct Occupant {
    session: Arc<Session>,
    address: Jid,
    id: String,
    unread: std::ops::Range<u64>,
    /// Its own copy of the newest message, if it was connected when that came.
    given: Option<Arc<Delivery>>,
}

/// Spreads a round's work over time.
struct Pace {
    owed: Duration,
    gives_up: Instant,
    /// Accounts and devices that were not notified.
    dropped: usize,
}

impl Default for RoomQueues {
    fn default() -> RoomQueues {
        RoomQueues { members: Mutex::default(), occupants: Mutex::default(), turns: Semaphore::new(ROUNDS) }
    }
}

impl RoomQueues {
    fn of(&self, side: Side) -> &Mutex<HashMap<BareJid, Round>> {
        match side {
            Side::Members => &self.members,
            Side::Occupants => &self.occupants,
        }
    }
}

impl Push {
    /// Called on the room's task.
    pub fn handle_room_message(self: &Arc<Self>, message: &RoomMessage<'_>, router: &Arc<Router>) {
        let news = News::of(message.stanza, None, router.now());
        if news.is_none() && !is_read_marker(message.stanza) {
            return;
        }
        let sender = message.sender.bare();
        self.due.mark_read(&sender, message.room, true);
        let mut rounds = self.rooms.members.lock();
        let Some(news) = news else {
            return rounds
                .get_mut(message.room)
                .into_iter()
                .for_each(|round| round.mark_read(sender.clone()));
        };
        let round = self.round(&mut rounds, Side::Members, message.room, router);
        match round.members.as_mut().filter(|snapshot| snapshot.version == message.version) {
            Some(snapshot) => snapshot.is_stale = true,
            None => {
                round.members =
                    Some(Snapshot { version: message.version, members: (message.members)(), is_stale: false })
            }
        }
        for account in message.mentioned {
            let earlier = round.mentioned.remove(account);
            let mention = News { topic: Topic::Mention, ..news.clone() };
            round
                .mentioned
                .insert(account.clone(), earlier.into_iter().fold(mention, |new, old| old.join(new)));
        }
        round.push(news);
        round.mark_read(sender);
    }

    /// Called on the replica's task for each session whose device has a registration.
    pub fn handle_room_delivery(
        self: &Arc<Self>,
        reader: &RoomReader<'_>,
        deliveries: &[Arc<Delivery>],
        router: &Arc<Router>,
    ) -> Option<(usize, Arc<Delivery>)> {
        let first = deliveries.first()?;
        if first.stanza.type_ != Type::Groupchat {
            return self.watch_private_message(reader, first, router).map(|own| (0, own));
        }
        let (session, room) = (reader.session, reader.room);
        // A user who writes or sends a marker, on any device, has read the room up to there.
        let own = deliveries.iter().rposition(|delivery| {
            delivery.stanza.from.as_ref() == Some(reader.address)
                && (is_notable(delivery) || is_read_marker(&delivery.stanza))
        });
        if own.is_some() {
            self.due.mark_read(&reader.account.jid, room, true);
            if let Some(round) = self.rooms.occupants.lock().get_mut(room) {
                round.occupants.remove(&session.id);
            }
        }
        let read = own.map_or(0, |own| own + 1);
        let (at, newest) = deliveries.iter().enumerate().skip(read).rfind(|(_, delivery)| {
            is_notable(delivery)
                && delivery
                    .stanza
                    .from
                    .as_ref()
                    .is_some_and(|from| !reader.account.denies(None, Traffic::Message, from))
        })?;
        let given = session.is_connected().then(|| own_copy(newest));
        let mut rounds = self.rooms.occupants.lock();
        let round = self.round(&mut rounds, Side::Occupants, room, router);
        let start = round.push_batch(first, deliveries)
            + deliveries.iter().take(read).filter(|delivery| is_notable(delivery)).count() as u64;
        let end = round.count;
        let occupant = round.occupants.entry(session.id).or_insert_with(|| Occupant {
            session: session.clone(),
            address: reader.address.clone(),
            id: reader.occupant_id.to_owned(),
            unread: start..end,
            given: None,
        });
        if occupant.given.as_ref().is_some_and(|given| given.is_acknowledged()) {
            occupant.unread.start = start;
        }
        (occupant.unread.end, occupant.given) = (end, given.clone());
        given.map(|given| (at, given))
    }

    /// Notifies a connected device that does not acknowledge it. The room has notified those that are not connected.
    fn watch_private_message(
        self: &Arc<Self>,
        reader: &RoomReader<'_>,
        delivery: &Delivery,
        router: &Arc<Router>,
    ) -> Option<Arc<Delivery>> {
        let news = News::of(&delivery.stanza, delivery.saved, delivery.time)
            .filter(|news| news.priority() > Priority::Silent && reader.session.is_connected())?;
        let own = own_copy(delivery);
        self.add_for_session(reader.account, reader.session, &news, Some(&own), router);
        Some(own)
    }

    /// The room's next round. Starts the room's task if it has none.
    fn round<'a>(
        self: &Arc<Self>,
        rounds: &'a mut HashMap<BareJid, Round>,
        side: Side,
        room: &BareJid,
        router: &Arc<Router>,
    ) -> &'a mut Round {
        rounds.entry(room.clone()).or_insert_with(|| {
            tokio::spawn(self.clone().run_rounds(side, room.clone(), router.clone()));
            Round::default()
        })
    }

    async fn run_rounds(self: Arc<Self>, side: Side, room: BareJid, router: Arc<Router>) {
        loop {
            let _turn = self.rooms.turns.acquire().await;
            let Some(round) = self.take_round(side, &room) else { return };
            let mut pace = Pace { owed: Duration::ZERO, gives_up: Instant::now() + PATIENCE, dropped: 0 };
            match side {
                Side::Members => self.notify_members(&round, &mut pace, &router).await,
                Side::Occupants => self.notify_occupants(&round, &mut pace, &router).await,
            }
            if pace.dropped > 0 {
                tracing::warn!(
                    %room,
                    recipients = pace.dropped,
                    "dropped push notifications of a room: the database is unavailable or modules.push.due is reached"
                );
            }
            if pace.owed >= PER_NOTIFICATION {
                sleep(pace.owed).await;
            }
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

    async fn notify_members(self: &Arc<Self>, round: &Round, pace: &mut Pace, router: &Arc<Router>) {
        let Some(Snapshot { members, is_stale, .. }) = &round.members else { return };
        let mut joined: HashMap<&str, Vec<&Jid>> = HashMap::default();
        members.joined.iter().for_each(|session| joined.entry(session.bare_str()).or_default().push(session));
        let all: HashSet<&BareJid> = members.notified.iter().map(|(jid, _)| jid).collect();
        let of_all = members.notified.iter().map(|(jid, nick)| (jid, nick.as_ref(), None));
        let of_mentions = round
            .mentioned
            .iter()
            .filter(|(jid, _)| !all.contains(jid))
            .map(|(jid, news)| (jid, None, Some(news)));
        let recipients: Vec<(&BareJid, Option<&String>, Option<&News>)> = of_all.chain(of_mentions).collect();
        for (jid, nick, mention) in recipients {
            let Some(account) = pace.find(jid, router).await else { continue };
            let unread = round.read.get(jid).copied().unwrap_or(0)..round.count;
            let Some(mut news) = mention.cloned().or_else(|| round.news(&unread, &account)) else { continue };
            news.nick = nick.cloned();
            let in_room = joined.get(jid.as_str()).map_or(&[][..], Vec::as_slice);
            for device in &account.push {
                let is_occupant = in_room.iter().any(|session| device.has_session(session))
                    && (!is_stale || session_of(device, &router.cluster.find(jid)).is_some());
                if !is_occupant
                    && pace.wait_for_capacity(self, jid, device.registration, router).await
                    && self.add_unless_connected(&account, device, &news, router)
                {
                    pace.spend(PER_NOTIFICATION).await;
                }
            }
        }
    }

    async fn notify_occupants(self: &Arc<Self>, round: &Round, pace: &mut Pace, router: &Arc<Router>) {
        for Occupant { session, address, id, unread, given } in round.occupants.values() {
            if given.as_ref().map_or(session.is_connected(), |given| given.is_acknowledged()) {
                continue;
            }
            let jid = session.jid.bare();
            let Some(account) = pace.find(&jid, router).await else { continue };
            let Some(mut news) = round.news(unread, &account) else { continue };
            (news.nick, news.occupant_id) = (address.resource().map(str::to_owned), Some(id.clone()));
            let device = account.push.iter().find(|device| device.has_session(&session.jid));
            let Some(registration) = device.map(|device| device.registration) else { continue };
            if pace.wait_for_capacity(self, &jid, registration, router).await {
                self.add_for_session(&account, session, &news, given.as_ref(), router);
                if !session.is_connected() {
                    pace.spend(PER_NOTIFICATION).await;
                }
            }
        }
    }

    /// Queues a notification for the devices of a session in a room, unless it has received the message meanwhile.
    fn add_for_session(
        self: &Arc<Self>,
        account: &AccountInfo,
        session: &Arc<Session>,
        news: &News,
        given: Option<&Arc<Delivery>>,
        router: &Arc<Router>,
    ) {
        let grace = self.grace(news, &router.cluster.find(&account.jid), Some(session.id), router);
        let news = News { grace, ..news.clone() };
        for device in account.push.iter().filter(|device| device.has_session(&session.jid)) {
            let given =
                given.map(|given| Unacknowledged { session: session.clone(), delivery: given.clone() });
            if given.as_ref().map_or(!session.is_connected(), Unacknowledged::is_open) {
                self.add(account, device, &news, given.filter(|_| session.is_connected()), router);
            }
        }
    }
}

impl Round {
    fn push(&mut self, news: News) {
        self.messages.push_back((self.count, news));
        self.count += 1;
        if self.messages.len() > EXCERPTS {
            let has_mention =
                |(_, news): &(u64, News)| news.excerpts.iter().any(|one| !one.mentioned.is_empty());
            self.messages.remove(least_important(self.messages.iter().map(has_mention)));
        }
    }

    /// Reads a batch once, however many sessions are given it. Returns the number of its first message.
    fn push_batch(&mut self, first: &Arc<Delivery>, deliveries: &[Arc<Delivery>]) -> u64 {
        if let Some((known, start)) = &self.batch
            && Arc::ptr_eq(known, first)
        {
            return *start;
        }
        let start = self.count;
        self.batch = Some((first.clone(), start));
        let all = deliveries.iter().filter_map(|delivery| News::of(&delivery.stanza, None, delivery.time));
        all.for_each(|news| self.push(news));
        start
    }

    fn mark_read(&mut self, account: BareJid) {
        self.mentioned.remove(&account);
        self.read.insert(account, self.count);
    }

    /// These messages as one, without those of blocked senders.
    fn news(&self, unread: &std::ops::Range<u64>, account: &AccountInfo) -> Option<News> {
        let kept = self.messages.iter().filter(|(number, _)| unread.contains(number)).map(|(_, news)| news);
        let (blocked, allowed): (Vec<&News>, Vec<&News>) =
            kept.partition(|news| account.denies(None, Traffic::Message, &news.from));
        let (oldest, newest) = (*allowed.first()?, *allowed.last()?);
        Some(News {
            excerpts: allowed.iter().flat_map(|news| news.excerpts.iter().cloned()).collect(),
            messages: unread.end - unread.start - blocked.len() as u64,
            time: oldest.time,
            ..newest.clone()
        })
    }
}

impl Pace {
    async fn spend(&mut self, time: Duration) {
        self.owed += time;
        if self.owed >= SHORTEST_PAUSE {
            sleep(std::mem::take(&mut self.owed)).await;
        }
    }

    /// The account, if it is local and has a registration.
    async fn find(&mut self, jid: &BareJid, router: &Router) -> Option<Arc<AccountInfo>> {
        if !router.is_served(jid.domain()) {
            return None;
        }
        self.spend(PER_ACCOUNT).await;
        loop {
            match router.accounts.find(jid).get().await {
                Ok(account) => return account.filter(|account| !account.push.is_empty()),
                Err(_) if self.wait().await => {}
                Err(_) => return None,
            }
        }
    }

    /// Room messages are in no offline queue, where `recover.rs` would find them again: the round waits instead.
    async fn wait_for_capacity(
        &mut self,
        push: &Push,
        jid: &BareJid,
        registration: u64,
        router: &Router,
    ) -> bool {
        let is_full = || push.is_full(router) && !push.due.has(jid, registration);
        if is_full() {
            router.metrics.refused(Bound::Due);
        }
        while is_full() {
            if !self.wait().await {
                return false;
            }
        }
        true
    }

    /// False: the round has waited too long, and this recipient is dropped.
    async fn wait(&mut self) -> bool {
        if Instant::now() >= self.gives_up {
            self.dropped += 1;
            return false;
        }
        sleep(RETRY).await;
        true
    }
}

fn is_notable(delivery: &Delivery) -> bool {
    Topic::of(&delivery.stanza).is_some()
}

fn is_read_marker(stanza: &Stanza) -> bool {
    stanza.payload.has("displayed", ns::CHAT_MARKERS)
}

/// All sessions share a room's delivery, which therefore cannot tell who has acknowledged it.
fn own_copy(shared: &Delivery) -> Arc<Delivery> {
    let mut own = Delivery::shared(shared.stanza.clone(), shared.time, shared.addressing);
    (own.saved, own.copy) = (shared.saved, shared.copy);
    Arc::new(own)
}
