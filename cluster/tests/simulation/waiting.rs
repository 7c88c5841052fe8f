//! Nobody is online and left waiting (delivery: nobody-left-waiting).
//!
//! A model of a router on each node over one store: a message is stored, then whoever is willing by the
//! node's own table is sent it; when nobody is, the account is watched. All that one node says to
//! another goes as peer messages. At the end, whoever is willing has everything.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::{Cluster, EncodedMessage, Entry, Member, NodeId, Presence, SessionId};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::sleep;
use xmpp_core::Jid;

use super::sim::{Happened, Harm, Sim, bind, for_seeds, jid};

const ACCOUNTS: u64 = 4;

/// The store and the sessions of all nodes. Each session is touched only by its own node.
#[derive(Default)]
struct World {
    /// Messages of an account that nobody took.
    waiting: BTreeMap<String, BTreeSet<u64>>,
    /// Sessions that live, and whether they may be given what waits.
    living: BTreeMap<SessionId, (Jid, bool)>,
    members: BTreeMap<u32, Arc<Member>>,
    messages: u64,
}

#[derive(Clone, Default)]
struct Model(Arc<Mutex<World>>);

impl Model {
    fn member(&self, node: u32) -> Option<Arc<Member>> {
        self.0.lock().members.get(&node).cloned()
    }

    /// A message comes to a node: stored, then routed.
    fn message(&self, node: u32, account: &str) {
        {
            let mut world = self.0.lock();
            world.messages += 1;
            let number = world.messages;
            world
                .waiting
                .entry(account.to_owned())
                .or_default()
                .insert(number);
        }
        self.route(node, account);
    }

    /// Tells the first willing session that something waits for it.
    fn route(&self, node: u32, account: &str) {
        let Some(member) = self.member(node) else {
            return;
        };
        let found = member.find_or_watch(&jid(account).bare());
        let willing = found.iter().filter(|e| e.presence == Presence::Willing);
        if let Some(first) = willing.min_by_key(|e| e.willing_since) {
            self.tell(node, account, first.session);
        }
    }

    fn tell(&self, node: u32, account: &str, session: SessionId) {
        if session.node.0 == node {
            return self.look(node, account, session);
        }
        let Some(member) = self.member(node) else {
            return;
        };
        let said = format!("{} {} {account}", session.node.0, session.number);
        if member
            .send(session.node, EncodedMessage(Bytes::from(said)))
            .is_err()
        {
            self.route_again(node, account);
        }
    }

    fn route_again(&self, node: u32, account: &str) {
        let (model, account) = (self.clone(), account.to_owned());
        tokio::spawn(async move {
            sleep(Duration::from_millis(50)).await;
            model.route(node, &account);
        });
    }

    /// A session takes what waits for its account; without it the others are looked for.
    fn look(&self, node: u32, account: &str, session: SessionId) {
        {
            let mut world = self.0.lock();
            if world
                .living
                .get(&session)
                .is_some_and(|(_, is_willing)| *is_willing)
            {
                world.waiting.remove(account);
                return;
            }
        }
        // It has ended here, and the table will know in a moment.
        self.route_again(node, account);
    }

    /// All accounts that wait are looked after once more.
    fn look_again(&self, node: u32) {
        let accounts: Vec<String> = self.0.lock().waiting.keys().cloned().collect();
        accounts
            .iter()
            .for_each(|account| self.route(node, account));
    }

    async fn run(self, mut happenings: mpsc::UnboundedReceiver<(u32, Happened)>) {
        while let Some((node, happened)) = happenings.recv().await {
            match happened {
                Happened::Appeared(entry) => self.appeared(node, &entry),
                Happened::Gone | Happened::Returned => self.look_again(node),
                Happened::Replaced(session) => self.end(node, session),
                Happened::Settled(session, first) => {
                    let next = first
                        .next_willing
                        .or(first.first_willing.then_some(session));
                    self.next(node, session, next);
                }
                Happened::Arrived(_, peer_message) => self.said(node, &peer_message, false),
                Happened::CameBack(_, peer_messages) => {
                    peer_messages.iter().for_each(|p| self.said(node, p, true))
                }
            }
        }
    }

    fn appeared(&self, node: u32, entry: &Entry) {
        self.tell(node, entry.jid.bare_str(), entry.session);
    }

    fn said(&self, node: u32, peer_message: &EncodedMessage, came_back: bool) {
        let text = std::str::from_utf8(&peer_message.0).unwrap();
        let mut words = text.split(' ');
        let mut number = || words.next().unwrap().parse::<u64>().unwrap();
        let session = SessionId {
            node: NodeId(number() as u32),
            number: number(),
        };
        let account = words.next().unwrap();
        match came_back {
            true => self.route(node, account),
            false => self.look(node, account, session),
        }
    }

    fn end(&self, node: u32, session: SessionId) {
        let ended = self.0.lock().living.remove(&session);
        if let Some((jid, _)) = ended {
            self.route(node, jid.bare_str());
        }
    }

    fn next(&self, node: u32, session: SessionId, next: Option<SessionId>) {
        let account = self
            .0
            .lock()
            .living
            .get(&session)
            .map(|(jid, _)| jid.bare_str().to_owned());
        if let (Some(account), Some(next)) = (account, next) {
            self.tell(node, &account, next);
        }
    }
}

/// A client: online for a while, then not, again and again. At the end some stay.
async fn come_and_go(model: Model, member: Arc<Member>, node: u32, client: u64) {
    let address = jid(&format!(
        "user{}@example.org/c{client}of{node}",
        client % ACCOUNTS
    ));
    let account = address.bare_str().to_owned();
    for round in 0..6 {
        let Some(session) = bind(&member, &address).await else {
            sleep(Duration::from_millis(700)).await;
            continue;
        };
        model
            .0
            .lock()
            .living
            .insert(session, (address.clone(), false));
        // It is willing for its node from when it says so, as its backlog is read behind the table's word.
        if let Some((_, is_willing)) = model.0.lock().living.get_mut(&session) {
            *is_willing = true;
        }
        if let Ok(first) = member.presence(&address, session, Presence::Willing).await
            && first.first_willing
        {
            model.look(node, &account, session);
        }
        sleep(Duration::from_millis(300 + 370 * ((client + round) % 5))).await;
        if round == 5 && client.is_multiple_of(3) {
            return;
        }
        let was_there = model.0.lock().living.remove(&session).is_some();
        if let Ok(Some(next)) = member.close(&address, session).await {
            model.tell(node, &account, next);
        }
        if was_there {
            model.route(node, &account);
        }
    }
}

fn stormy(count: u32, seeds: u64) {
    for_seeds(seeds, count, |mut sim| async move {
        let model = Model::default();
        let router = tokio::spawn(model.clone().run(sim.happenings()));
        model.0.lock().members = sim
            .members()
            .map(|(id, member)| (id, member.clone()))
            .collect();
        let mut clients = Vec::new();
        for id in sim.ids() {
            for client in 0..4 {
                clients.push(tokio::spawn(come_and_go(
                    model.clone(),
                    sim.member(id),
                    id,
                    client,
                )));
            }
            let model = model.clone();
            clients.push(tokio::spawn(async move {
                for number in 0..60 {
                    model.message(id, &format!("user{}@example.org", number % ACCOUNTS));
                    sleep(Duration::from_millis(97 + u64::from(id) * 11)).await;
                }
            }));
        }
        sim.storm(Duration::from_secs(6), Harm::None).await;
        for client in clients {
            client.await.unwrap();
        }
        sim.within(
            Duration::from_secs(15),
            "agreement",
            Sim::is_same_everywhere,
        )
        .await;
        sleep(Duration::from_secs(5)).await;
        let world = model.0.lock();
        for (account, messages) in &world.waiting {
            let online = sim.member(1).find(&jid(account).bare());
            let is_willing = |e: &&Entry| e.presence == Presence::Willing;
            let waits = online.iter().find(is_willing);
            assert!(
                waits.is_none(),
                "{waits:?} is online, and {messages:?} wait"
            );
        }
        drop(world);
        // The members are held by the model: they end with the run.
        model.0.lock().members.clear();
        router.abort();
        sim
    });
}

#[test]
fn of_three() {
    stormy(3, 8);
}

#[test]
fn of_five() {
    stormy(5, 4);
}

#[test]
fn of_nine() {
    stormy(9, 1);
}
