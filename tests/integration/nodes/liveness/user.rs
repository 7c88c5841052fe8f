//! A user's client, which behaves like Conversations: it resumes if it can, sends its initial presence
//! and its join once, whatever the answer, joins again only after status code 333, and repeats the
//! messages that a lost session has not acknowledged. Unlike that app, it reconnects at once and to
//! any node.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use meerkat_config::TlsMode;
use meerkat_tests::client::{Client, PASSWORD, requests};
use meerkat_tests::in_process::server::connect;
use meerkat_tests::random::Random;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};
use xmpp_core::xml::Frame;
use xmpp_core::{Element, Kind, Stanza, Type, ns};

use super::process::Process;

const ROOM: &str = "hall@conference.localhost";
const RECONNECT_DELAY: Duration = Duration::from_millis(100);
/// The delay after a failed resumption, whose transfer would otherwise still be in progress.
const BACKOFF: Duration = Duration::from_secs(1);
/// A client fetches its roster between the bind and its initial presence.
const ROSTER_DELAY: Duration = Duration::from_millis(150);
/// The delay before a client joins again, or repeats a status change that was refused.
const RETRY_DELAY: Duration = Duration::from_secs(2);
const QUEUED_ACTIONS: usize = 1_024;

/// The running process of each machine.
pub type Processes = Arc<Mutex<Vec<Option<Process>>>>;

pub enum Action {
    /// Sends the message with this number to an account.
    Chat(String, u32),
    /// Sends the message with this number to the room.
    Post(u32),
    ChangeStatus,
    /// Loses the connection, and resumes after this time.
    Sleep(Duration),
    /// Logs out, and logs in again, on this node if it accepts the client.
    LogInAgain(Option<usize>),
}

/// All that a client has observed.
#[derive(Default)]
pub struct Seen {
    /// The node, and the time at which the client was bound or resumed.
    pub connection: Option<(usize, Instant)>,
    /// Since when the client has been trying to connect.
    pub connecting_since: Option<Instant>,
    /// The number of sessions that the client has bound.
    pub sessions: u32,
    /// The number of connections that the server has closed.
    pub closed: u32,
    pub received: BTreeSet<u32>,
    pub acknowledged: BTreeMap<u32, Instant>,
    pub rejected: BTreeSet<u32>,
    pub own_status: u32,
    /// The status of each contact that is available.
    pub contacts: BTreeMap<String, u32>,
    /// The number of times that a contact went offline, or an occupant left.
    pub departures: u32,
    pub occupants: BTreeSet<String>,
    pub joined_at: Option<Instant>,
    /// When the present session got its own presence.
    pub available_at: Option<Instant>,
}

/// One device. Its name is also its resource and its nick.
pub struct User {
    pub name: String,
    pub account: String,
    pub seen: Arc<Mutex<Seen>>,
    actions: mpsc::Sender<Action>,
}

struct App {
    name: String,
    account: String,
    seen: Arc<Mutex<Seen>>,
    actions: mpsc::Receiver<Action>,
    processes: Processes,
    random: Random,
    began: Instant,
    preferred: Option<usize>,
    resumption_id: Option<String>,
    received: u32,
    /// The server's `h`, and the stanzas after it, each with the number of its message.
    handled: u32,
    unacknowledged: VecDeque<(Option<u32>, String)>,
    scheduled: VecDeque<(Instant, Scheduled)>,
}

/// A stanza to send later.
enum Scheduled {
    InitialPresence,
    Join,
    Status,
}

impl User {
    pub fn start(
        name: String,
        account: String,
        node: usize,
        processes: Processes,
        seed: u64,
        began: Instant,
    ) -> User {
        let (actions, receiver) = mpsc::channel(QUEUED_ACTIONS);
        let seen = Arc::<Mutex<Seen>>::default();
        let app = App {
            name: name.clone(),
            account: account.clone(),
            seen: seen.clone(),
            actions: receiver,
            processes,
            random: Random::new(seed),
            began,
            preferred: Some(node),
            resumption_id: None,
            received: 0,
            handled: 0,
            unacknowledged: VecDeque::new(),
            scheduled: VecDeque::new(),
        };
        tokio::spawn(app.run());
        User {
            name,
            account,
            seen,
            actions,
        }
    }

    pub fn act(&self, action: Action) {
        assert!(
            self.actions.try_send(action).is_ok(),
            "{} failed",
            self.name
        );
    }
}

impl App {
    async fn run(mut self) {
        loop {
            let since = self.seen.lock().connecting_since;
            self.seen.lock().connecting_since = since.or(Some(Instant::now()));
            let machines = self.processes.lock().len();
            let any = self.random.below(machines as u64) as usize;
            let index = self.preferred.take().unwrap_or(any);
            let process = self.processes.lock()[index].clone();
            let mut pause = None;
            if let Some(process) = process {
                let address = ([192, 0, 2, 1], 5000).into();
                let mut client = connect(&process.node, address, TlsMode::None);
                tokio::select! {
                    biased;
                    () = process.until_dead() => {}
                    wanted = self.use_connection(&mut client, index) => pause = wanted,
                }
                client.disconnect();
                self.log(format_args!("left node {index}, pause {pause:?}"));
                let mut seen = self.seen.lock();
                let was_connected = seen.connection.take().is_some();
                seen.closed += u32::from(was_connected && pause.is_none());
            }
            sleep(pause.unwrap_or(RECONNECT_DELAY)).await;
        }
    }

    /// Returns the time until the next connection, or `None` if the server ended this one.
    async fn use_connection(&mut self, client: &mut Client, index: usize) -> Option<Duration> {
        client.authenticate(&self.account, PASSWORD).await.ok()?;
        let is_resumed = self.resume(client).await?;
        if !is_resumed {
            self.bind(client).await?;
        }
        self.log(format_args!("on node {index}, resumed: {is_resumed}"));
        {
            let mut seen = self.seen.lock();
            (seen.connection, seen.connecting_since) = (Some((index, Instant::now())), None);
        }
        loop {
            let due_at = self.scheduled.front().map(|(at, _)| *at);
            tokio::select! {
                biased;
                frame = client.next() => self.handle_frame(client, frame?).await?,
                action = self.actions.recv() => if let Some(pause) = self.act(client, action?).await {
                    return Some(pause);
                },
                () = sleep_until(due_at.unwrap_or_else(Instant::now)), if due_at.is_some() => {
                    let xml = match self.scheduled.pop_front()?.1 {
                        Scheduled::InitialPresence => self.presence("initial"),
                        Scheduled::Join => self.join(),
                        Scheduled::Status => self.presence("update"),
                    };
                    self.send(client, None, xml).await;
                }
            }
        }
    }

    async fn resume(&mut self, client: &mut Client) -> Option<bool> {
        let Some(id) = &self.resumption_id else {
            return Some(false);
        };
        let request = requests::resume(id, self.received.into());
        client.send(&request).await;
        let Some(answer) = client.element("resumed", "failed").await else {
            sleep(BACKOFF).await;
            return None;
        };
        if answer.name() == "failed" {
            if answer.attribute("h").is_some() {
                self.handle_acknowledgement(&answer);
            }
            self.resumption_id = None;
            return Some(false);
        }
        self.handle_acknowledgement(&answer);
        for (number, xml) in std::mem::take(&mut self.unacknowledged) {
            self.send(client, number, xml).await;
        }
        Some(true)
    }

    async fn bind(&mut self, client: &mut Client) -> Option<()> {
        client.bind(&self.name).await.ok()?;
        client.send(&requests::enable("resume='true'")).await;
        let enabled = client.element("enabled", "failed").await?;
        self.resumption_id = Some(enabled.attribute("id")?.to_owned());
        (self.received, self.handled) = (0, 0);
        for (number, xml) in std::mem::take(&mut self.unacknowledged) {
            if number.is_some() && !xml.contains(ROOM) {
                self.send(client, number, xml).await;
            }
        }
        self.scheduled.clear();
        {
            let mut seen = self.seen.lock();
            seen.sessions += 1;
            seen.contacts.clear();
            seen.occupants.clear();
            (seen.joined_at, seen.available_at) = (None, None);
        }
        let due = Instant::now() + ROSTER_DELAY;
        self.scheduled
            .extend([(due, Scheduled::InitialPresence), (due, Scheduled::Join)]);
        Some(())
    }

    async fn act(&mut self, client: &Client, action: Action) -> Option<Duration> {
        let message = |to: &str, type_: &str, number: u32| {
            format!(
                "<message to='{to}' type='{type_}' id='{number}'><body>{number}</body></message>"
            )
        };
        let (number, xml) = match action {
            Action::Chat(to, number) => {
                let to = format!("{to}@localhost");
                (Some(number), message(&to, "chat", number))
            }
            Action::Post(number) => (Some(number), message(ROOM, "groupchat", number)),
            Action::ChangeStatus => {
                self.seen.lock().own_status += 1;
                (None, self.presence("update"))
            }
            Action::Sleep(time) => return Some(time),
            Action::LogInAgain(node) => {
                client.send("</stream:stream>").await;
                (self.resumption_id, self.preferred) = (None, node);
                let mut seen = self.seen.lock();
                (seen.joined_at, seen.available_at) = (None, None);
                return Some(RECONNECT_DELAY);
            }
        };
        self.send(client, number, xml).await;
        None
    }

    /// The transcript is shown if the test fails.
    fn log(&self, event: std::fmt::Arguments<'_>) {
        println!("{:.3?} {} {event}", self.began.elapsed(), self.name);
    }

    fn presence(&self, id: &str) -> String {
        let status = self.seen.lock().own_status;
        format!("<presence id='{id}'><status>{status}</status></presence>")
    }

    fn join(&self) -> String {
        let x = format!("<x xmlns='{}'><history maxstanzas='0'/></x>", ns::MUC);
        format!("<presence to='{ROOM}/{}'>{x}</presence>", self.name)
    }

    async fn send(&mut self, client: &Client, number: Option<u32>, xml: String) {
        self.log(format_args!("sends {xml}"));
        client.send(&format!("{xml}<r xmlns='{}'/>", ns::SM)).await;
        self.unacknowledged.push_back((number, xml));
    }

    async fn handle_frame(&mut self, client: &Client, frame: Frame) -> Option<()> {
        match frame {
            Frame::Stanza(stanza) => {
                self.received += 1;
                self.handle_stanza(&stanza);
            }
            Frame::Element(element) if element.name() == "r" => {
                let answer = format!("<a xmlns='{}' h='{}'/>", ns::SM, self.received);
                client.send(&answer).await;
            }
            Frame::Element(element) if element.name() == "a" => {
                self.handle_acknowledgement(&element);
            }
            _ => return None,
        }
        Some(())
    }

    fn handle_acknowledgement(&mut self, element: &Element) {
        let h = element.attribute("h").and_then(|h| h.parse::<u32>().ok());
        let count = h.expect("a count") - self.handled;
        self.handled += count;
        let numbers = self.unacknowledged.drain(..count as usize);
        let numbers = numbers.filter_map(|(number, _)| Some((number?, Instant::now())));
        self.seen.lock().acknowledged.extend(numbers);
    }

    fn handle_stanza(&mut self, stanza: &Stanza) {
        let number = |child| {
            stanza
                .payload
                .text_of(child, ns::CLIENT)?
                .parse::<u32>()
                .ok()
        };
        let mut seen = self.seen.lock();
        let from = stanza.from.as_ref();
        let is_room = from.is_some_and(|from| from.bare_str() == ROOM);
        let name = from.and_then(|from| from.resource());
        let name = name.unwrap_or_default().to_owned();
        let id = stanza.id.as_deref().unwrap_or_default();
        let (kind, type_, value) = (
            stanza.kind,
            stanza.type_,
            number("status").or(number("body")),
        );
        let place = if is_room { " in the room" } else { "" };
        self.log(format_args!(
            "gets {kind:?} {type_:?} {value:?} from {name}{place}"
        ));
        let mut retry = None;
        match (kind, type_) {
            (Kind::Message, Type::Error) => seen.rejected.extend(id.parse::<u32>()),
            (Kind::Message, _) => seen.received.extend(number("body")),
            (Kind::Presence, Type::Error) if is_room => {}
            (Kind::Presence, Type::Error) => retry = (id == "update").then_some(Scheduled::Status),
            (Kind::Presence, Type::Unavailable) if is_room && name == self.name => {
                (seen.occupants, seen.joined_at) = Default::default();
                seen.departures += 1;
                let x = stanza.payload.get("x", ns::MUC_USER);
                let is_technical = |it: &Element| it.attribute("code") == Some("333");
                let rejoins = x.is_some_and(|x| x.elements().any(is_technical));
                retry = rejoins.then_some(Scheduled::Join);
            }
            (Kind::Presence, Type::Unavailable) if is_room => {
                seen.departures += u32::from(seen.occupants.remove(&name));
            }
            (Kind::Presence, Type::Unavailable) => {
                seen.departures += u32::from(seen.contacts.remove(&name).is_some());
            }
            (Kind::Presence, Type::None) if is_room => {
                if name == self.name {
                    seen.joined_at.get_or_insert_with(Instant::now);
                }
                seen.occupants.insert(name);
            }
            (Kind::Presence, Type::None) => {
                if name == self.name {
                    seen.available_at.get_or_insert_with(Instant::now);
                }
                seen.contacts.extend(number("status").map(|it| (name, it)));
            }
            _ => {}
        }
        let due = Instant::now() + RETRY_DELAY;
        self.scheduled.extend(retry.map(|retry| (due, retry)));
    }
}
