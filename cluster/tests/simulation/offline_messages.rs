//! No online account is left with undelivered offline messages (delivery: nobody-left-waiting).
//!
//! Each node runs a model of the router over one shared store. A message is stored, then the first
//! `Willing` session in the node's own table is notified. If there is none, the account is watched.
//! Nodes communicate only through peer messages. At the end, no account with a `Willing` session
//! may have pending messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::{Cluster, EncodedMessage, Entry, Member, NodeId, Presence, SessionId};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::sleep;
use xmpp_core::Jid;

use super::sim::{FaultLevel, NodeEvent, Sim, bind, for_seeds, jid};

const ACCOUNTS: u64 = 4;

/// The store and the sessions of all nodes. Each session is accessed only by its own node.
#[derive(Default)]
struct World {
    /// The undelivered messages of each account.
    pending: BTreeMap<String, BTreeSet<u64>>,
    /// Live sessions, and whether each may receive offline messages.
    live_sessions: BTreeMap<SessionId, (Jid, bool)>,
    members: BTreeMap<u32, Arc<Member>>,
    messages: u64,
}

#[derive(Clone, Default)]
struct Model(Arc<Mutex<World>>);

impl Model {
    fn member(&self, node: u32) -> Option<Arc<Member>> {
        self.0.lock().members.get(&node).cloned()
    }

    /// Handles a message that arrives at a node: stores it, then routes it.
    fn message(&self, node: u32, account: &str) {
        {
            let mut world = self.0.lock();
            world.messages += 1;
            let number = world.messages;
            world
                .pending
                .entry(account.to_owned())
                .or_default()
                .insert(number);
        }
        self.route(node, account);
    }

    /// Notifies the account's first `Willing` session of pending messages.
    fn route(&self, node: u32, account: &str) {
        let Some(member) = self.member(node) else {
            return;
        };
        let found = member.find_or_watch(&jid(account).bare());
        let willing = found.iter().filter(|e| e.presence == Presence::Willing);
        if let Some(first) = willing.min_by_key(|e| e.willing_since) {
            self.notify(node, account, first.session);
        }
    }

    fn notify(&self, node: u32, account: &str, session: SessionId) {
        if session.node.0 == node {
            return self.deliver_pending(node, account, session);
        }
        let Some(member) = self.member(node) else {
            return;
        };
        let text = format!("{} {} {account}", session.node.0, session.number);
        if member
            .send(session.node, EncodedMessage(Bytes::from(text)))
            .is_err()
        {
            self.route_again(node, account);
        }
    }

    fn route_again(&self, node: u32, account: &str) {
        let model = self.clone();
        let account = account.to_owned();
        tokio::spawn(async move {
            sleep(Duration::from_millis(50)).await;
            model.route(node, &account);
        });
    }

    /// Delivers the account's pending messages to the session, or routes them again if it is
    /// unavailable.
    fn deliver_pending(&self, node: u32, account: &str, session: SessionId) {
        {
            let mut world = self.0.lock();
            if world
                .live_sessions
                .get(&session)
                .is_some_and(|(_, is_willing)| *is_willing)
            {
                world.pending.remove(account);
                return;
            }
        }
        // The session has ended on this node, and the table will reflect that shortly.
        self.route_again(node, account);
    }

    /// Routes again for every account with pending messages.
    fn reroute_all(&self, node: u32) {
        let accounts: Vec<String> = self.0.lock().pending.keys().cloned().collect();
        accounts
            .iter()
            .for_each(|account| self.route(node, account));
    }

    async fn run(self, mut happenings: mpsc::UnboundedReceiver<(u32, NodeEvent)>) {
        while let Some((node, happened)) = happenings.recv().await {
            match happened {
                NodeEvent::BecameWilling(entry) => self.appeared(node, &entry),
                NodeEvent::NodeDown | NodeEvent::Rejoined => self.reroute_all(node),
                NodeEvent::Replaced(session) => self.end(node, session),
                NodeEvent::AppliedLate(session, first) => {
                    let next = first
                        .next_willing
                        .or(first.first_willing.then_some(session));
                    self.notify_successor(node, session, next);
                }
                NodeEvent::Arrived(_, peer_message) => {
                    self.handle_peer_message(node, &peer_message, false)
                }
                NodeEvent::MessagesReturned(_, peer_messages) => peer_messages
                    .iter()
                    .for_each(|p| self.handle_peer_message(node, p, true)),
            }
        }
    }

    fn appeared(&self, node: u32, entry: &Entry) {
        self.notify(node, entry.jid.bare_str(), entry.session);
    }

    fn handle_peer_message(&self, node: u32, peer_message: &EncodedMessage, returned: bool) {
        let text = std::str::from_utf8(&peer_message.0).unwrap();
        let mut words = text.split(' ');
        let mut number = || words.next().unwrap().parse::<u64>().unwrap();
        let session = SessionId {
            node: NodeId(number() as u32),
            number: number(),
        };
        let account = words.next().unwrap();
        if returned {
            self.route(node, account)
        } else {
            self.deliver_pending(node, account, session)
        }
    }

    fn end(&self, node: u32, session: SessionId) {
        let ended = self.0.lock().live_sessions.remove(&session);
        if let Some((jid, _)) = ended {
            self.route(node, jid.bare_str());
        }
    }

    fn notify_successor(&self, node: u32, session: SessionId, next: Option<SessionId>) {
        let account = self
            .0
            .lock()
            .live_sessions
            .get(&session)
            .map(|(jid, _)| jid.bare_str().to_owned());
        if let (Some(account), Some(next)) = (account, next) {
            self.notify(node, &account, next);
        }
    }
}

/// Runs a client that repeatedly connects and disconnects. Some clients stay online at the end.
async fn run_client(model: Model, member: Arc<Member>, node: u32, client: u64) {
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
            .live_sessions
            .insert(session, (address.clone(), false));
        // The session's own node treats it as available as soon as it sends presence. Its offline
        // queue is read after the table has applied the change.
        if let Some((_, is_willing)) = model.0.lock().live_sessions.get_mut(&session) {
            *is_willing = true;
        }
        if let Ok(first) = member.presence(&address, session, Presence::Willing).await
            && first.first_willing
        {
            model.deliver_pending(node, &account, session);
        }
        sleep(Duration::from_millis(300 + 370 * ((client + round) % 5))).await;
        if round == 5 && client.is_multiple_of(3) {
            return;
        }
        let existed = model.0.lock().live_sessions.remove(&session).is_some();
        if let Ok(Some(next)) = member.close(&address, session).await {
            model.notify(node, &account, next);
        }
        if existed {
            model.route(node, &account);
        }
    }
}

fn run_with_faults(count: u32, seeds: u64) {
    for_seeds(seeds, count, |mut sim| async move {
        let model = Model::default();
        let router = tokio::spawn(model.clone().run(sim.take_events()));
        model.0.lock().members = sim
            .members()
            .map(|(id, member)| (id, member.clone()))
            .collect();
        let mut clients = Vec::new();
        for id in sim.ids() {
            for client in 0..4 {
                clients.push(tokio::spawn(run_client(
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
        sim.inject_faults(Duration::from_secs(6), FaultLevel::None)
            .await;
        for client in clients {
            client.await.unwrap();
        }
        sim.within(Duration::from_secs(15), "agreement", Sim::tables_match)
            .await;
        sleep(Duration::from_secs(5)).await;
        let world = model.0.lock();
        for (account, messages) in &world.pending {
            let online = sim.member(1).find(&jid(account).bare());
            let is_willing = |e: &&Entry| e.presence == Presence::Willing;
            let receiver = online.iter().find(is_willing);
            assert!(
                receiver.is_none(),
                "{receiver:?} is online, but {messages:?} are undelivered"
            );
        }
        drop(world);
        // Release the model's references, so that the members are dropped when the run ends.
        model.0.lock().members.clear();
        router.abort();
        sim
    });
}

#[test]
fn offline_messages_are_delivered_with_three_nodes() {
    run_with_faults(3, 8);
}

#[test]
fn offline_messages_are_delivered_with_five_nodes() {
    run_with_faults(5, 4);
}

#[test]
fn offline_messages_are_delivered_with_nine_nodes() {
    run_with_faults(9, 1);
}
