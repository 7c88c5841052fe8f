//! MUC rooms while nodes fail, are partitioned or stall, and while clients stop reading
//! (delivery: room-order, room-followers, room-survives). `MEERKAT_SEEDS` sets the number of seeds
//! per fault.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster::NodeId;
use meerkat_storage::Users;
use meerkat_storage::archive::{Archive, ArchiveFilter, PageEnd};
use rand::prelude::*;
use xmpp_core::xml::Frame;
use xmpp_core::{BareJid, Kind, Stanza, Type, ns};

use crate::nodes::servers::LONG_FAULT_MILLIS;
use crate::nodes::{Client, Servers, for_each_seed, pause};

const ROOMS: usize = 4;

/// A client and its view of each room.
struct Occupant {
    client: Client,
    resume_id: String,
    node: usize,
    nick: String,
    screens: BTreeMap<BareJid, RoomView>,
    /// The ids of sent messages that have been neither reflected nor rejected.
    unanswered: BTreeSet<String>,
    refused: usize,
}

#[derive(Default)]
struct RoomView {
    messages: Vec<String>,
    /// The occupants' nicknames, each with its status.
    present: BTreeMap<String, String>,
    departed: BTreeSet<String>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Fault {
    Kill,
    Partition,
    Stall,
}

impl Occupant {
    async fn join(servers: &Servers, number: usize, rooms: usize) -> Occupant {
        let node = number % servers.nodes.len();
        let nick = format!("nick{number}");
        let (client, resume_id) = servers.log_in(node, "romeo", &nick).await;
        let (screens, unanswered) = Default::default();
        let mut occupant = Occupant {
            client,
            resume_id,
            node,
            nick,
            screens,
            unanswered,
            refused: 0,
        };
        for number in 0..rooms {
            occupant
                .send_presence(number, &format!("<x xmlns='{}'/>", ns::MUC))
                .await;
            occupant.read(100).await;
        }
        assert_eq!(occupant.screens.len(), rooms);
        occupant
    }

    async fn send_presence(&self, number: usize, child: &str) {
        self.client
            .send(&format!(
                "<presence to='{}/{}'>{child}</presence>",
                room(number),
                self.nick
            ))
            .await;
    }

    async fn send_message(&mut self, number: usize, id: String, body: &str) {
        let to = room(number);
        self.client
            .send(&format!(
                "<message to='{to}' type='groupchat' id='{id}'><body>{body}</body></message>"
            ))
            .await;
        self.unanswered.insert(id);
    }

    /// Reads until nothing has arrived for `quiet` milliseconds.
    async fn read(&mut self, quiet: u64) {
        while let Some(frame) = self.client.frame(Duration::from_millis(quiet)).await {
            match frame {
                Frame::Stanza(stanza) => self.show(&stanza),
                Frame::Element(element) if element.name() == "r" => {
                    self.client
                        .send(&format!("<a xmlns='{}' h='{}'/>", ns::SM, self.client.h))
                        .await;
                }
                Frame::Element(element) => assert_eq!(element.name(), "a", "{}", element.to_xml()),
                _ => panic!("the stream of {} was closed", self.nick),
            }
        }
    }

    fn show(&mut self, stanza: &Stanza) {
        self.client.h += 1;
        let Some(from) = stanza
            .from
            .as_ref()
            .filter(|from| from.domain() != "localhost")
        else {
            return;
        };
        let screen = self.screens.entry(from.bare()).or_default();
        let nick = from.resource().unwrap_or_default().to_owned();
        self.unanswered
            .remove(stanza.id.as_deref().unwrap_or_default());
        match (stanza.kind, stanza.type_) {
            // The account's other sessions inherit the errors of one that has ended
            // (delivery: never-looks-delivered).
            (_, Type::Error) => {
                let addressee = stanza.to.as_ref().and_then(|to| to.resource());
                let is_inherited = addressee.is_some_and(|it| it != self.nick)
                    && stanza.payload.has("delay", ns::DELAY);
                self.refused += usize::from(!is_inherited);
            }
            (Kind::Presence, Type::Unavailable) => {
                assert_ne!(nick, self.nick, "the occupant was removed from {from}");
                screen.present.remove(&nick);
                screen.departed.insert(nick);
            }
            (Kind::Presence, _) => {
                _ = screen.present.insert(
                    nick,
                    stanza
                        .payload
                        .text_of("status", ns::CLIENT)
                        .unwrap_or_default(),
                )
            }
            _ => screen
                .messages
                .extend(stanza.id.as_deref().map(str::to_owned)),
        }
    }

    async fn move_to(&mut self, node: usize, servers: &Servers) {
        self.client.disconnect();
        self.client = servers
            .resume(node, "romeo", &self.resume_id, self.client.h)
            .await
            .expect("the session is resumed");
        self.node = node;
    }
}

fn room(number: usize) -> BareJid {
    BareJid::parse(&format!("room{number}@conference.localhost")).expect("an address")
}

async fn archive(servers: &Servers, room: &BareJid) -> Vec<String> {
    let room = servers
        .store
        .account(room)
        .await
        .expect("a store")
        .expect("a room")
        .number;
    let saved = servers
        .store
        .archived(room, &ArchiveFilter::default(), PageEnd::Oldest, 100_000)
        .await
        .expect("a store");
    saved
        .iter()
        .map(|saved| {
            Stanza::read_trusted(&saved.stanza)
                .expect("a stanza")
                .id
                .expect("an id")
                .to_string()
        })
        .collect()
}

/// Has six occupants send for `steps` steps of 50 ms. Occupants on unaffected nodes also move
/// between those nodes.
/// Returns whether `victim` was declared down meanwhile.
async fn talk(
    all: &mut [Occupant],
    steps: u32,
    victim: usize,
    servers: &Servers,
    chance: &mut StdRng,
) -> bool {
    let mut was_down = false;
    for _ in 0..steps {
        pause(50).await;
        was_down |= servers.is_down(victim);
        for occupant in all.iter_mut() {
            occupant.read(0).await;
        }
        let one = &mut all[chance.random_range(0..all.len())];
        let room = chance.random_range(0..ROOMS);
        let word = chance.random::<u64>().to_string();
        match chance.random_range(0..20) {
            0 if one.node != victim && one.unanswered.is_empty() => {
                one.move_to(3 - victim - one.node, servers).await
            }
            1 => {
                one.send_presence(room, &format!("<status>{word}</status>"))
                    .await
            }
            _ => one.send_message(room, word, "Peace").await,
        }
    }
    was_down
}

async fn storm(fault: Fault, seed: u64) {
    let mut chance = StdRng::seed_from_u64(seed);
    let servers = Servers::with(3, |config| config.modules.muc.lock_new_rooms = false).await;
    let victim = seed as usize % 3;
    let mut all = Vec::new();
    for number in 0..6 {
        all.push(Occupant::join(&servers, number, ROOMS).await);
    }
    servers
        .store
        .delay(Duration::from_millis(chance.random_range(0..80)));
    talk(&mut all, 30, victim, &servers, &mut chance).await;
    pause(chance.random_range(0..10)).await;
    let id = NodeId(victim as u32 + 1);
    let steps = chance.random_range(20..400);
    let struck: BTreeSet<String> = all
        .iter()
        .filter(|one| one.node == victim)
        .map(|one| one.nick.clone())
        .collect();
    let dead: Vec<Occupant> = all
        .extract_if(.., |one| fault == Fault::Kill && one.node == victim)
        .collect();
    match fault {
        Fault::Kill => servers.kill(victim).await,
        Fault::Partition => (1..=3)
            .map(NodeId)
            .filter(|other| *other != id)
            .for_each(|other| servers.cluster.network.cut(id, other)),
        Fault::Stall => servers
            .cluster
            .network
            .stall(id, Duration::from_millis(50) * steps),
    }
    let was_down = talk(&mut all, steps, victim, &servers, &mut chance).await;
    assert!(
        was_down || 50 * steps < LONG_FAULT_MILLIS,
        "{fault:?}, seed {seed}: the fault has had no effect"
    );
    servers.cluster.network.heal();
    talk(&mut all, 60, victim, &servers, &mut chance).await;
    pause(7_000).await;
    for occupant in &mut all {
        occupant.read(50).await;
    }
    // A message that its room has not answered for 20 seconds is in doubt
    // (delivery: unanswered-commit).
    for closed in all.extract_if(.., |one| one.client.is_closed) {
        let is_in_doubt = closed.node == victim && steps >= 300 && !closed.unanswered.is_empty();
        assert!(
            is_in_doubt,
            "{fault:?}, seed {seed}: the session of {} has ended",
            closed.nick
        );
    }
    for room in (0..ROOMS).map(room) {
        let archive = archive(&servers, &room).await;
        let what = format!("{fault:?}, seed {seed}, {room}");
        assert_eq!(
            archive.iter().collect::<BTreeSet<_>>().len(),
            archive.len(),
            "{what}: saved twice"
        );
        assert!(
            dead.iter()
                .all(|one| archive.starts_with(&one.screens[&room].messages)),
            "{what}"
        );
        for one in &all {
            let screen = &one.screens[&room];
            let what = format!("{what}, {}", one.nick);
            let is_spared = one.node != victim;
            assert_eq!(screen.messages, archive, "{what}");
            assert!(
                screen
                    .present
                    .keys()
                    .eq(all.iter().map(|other| &other.nick)),
                "{what}: {:?}",
                screen.present
            );
            assert_eq!(screen.present, all[0].screens[&room].present, "{what}");
            assert_eq!(one.unanswered.len(), 0, "{what}");
            assert!(
                !is_spared || one.refused == 0,
                "{what}: {} were rejected",
                one.refused
            );
            assert!(
                !is_spared || screen.departed.is_subset(&struck),
                "{what}: {:?} left",
                screen.departed
            );
        }
    }
}

fn storms(fault: Fault) {
    for_each_seed(async |seed| storm(fault, seed).await);
}

#[test]
fn rooms_survive_a_node_failure() {
    storms(Fault::Kill);
}

/// A node without rooms looks at the cluster only once a minute.
#[tokio::test(start_paused = true)]
async fn first_join_after_a_long_partition_succeeds() {
    let servers = Servers::new(3).await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(3)], &[NodeId(1), NodeId(2)]);
    pause(130_000).await;
    network.heal();
    pause(5_000).await;
    let (mut romeo, _) = servers.log_in(2, "romeo", "orchard").await;
    let x = format!("<x xmlns='{}'/>", ns::MUC);
    romeo
        .send(&format!("<presence to='{}/romeo'>{x}</presence>", room(0)))
        .await;
    let seen = romeo.all().await;
    assert!(
        seen.contains(&format!("None {}/romeo", room(0))),
        "{seen:?}"
    );
}

#[test]
fn rooms_survive_a_network_partition() {
    storms(Fault::Partition);
}

#[test]
fn rooms_survive_a_stalled_node() {
    storms(Fault::Stall);
}

#[tokio::test(start_paused = true)]
async fn slow_client_in_200_rooms_keeps_its_session_and_misses_no_message() {
    let servers = Servers::with(2, |config| {
        (
            config.modules.muc.lock_new_rooms,
            config.limits.mailbox_stanzas,
        ) = (false, 100);
        config.limits.bytes_per_second = meerkat_config::Limit::None;
    })
    .await;
    let mut talker = Occupant::join(&servers, 0, 200).await;
    let mut deaf = Occupant::join(&servers, 1, 200).await;
    for number in 0..1_000 {
        talker
            .send_message(number % 200, number.to_string(), &"a".repeat(1_000))
            .await;
        talker.read(10).await;
    }
    talker.read(100).await;
    assert_eq!((talker.unanswered.len(), talker.refused), (0, 0));
    deaf.read(3_000).await;
    for room in (0..200).map(room) {
        assert_eq!(deaf.screens[&room].messages, archive(&servers, &room).await);
        assert_eq!(talker.screens[&room].present.len(), 2);
    }
}
