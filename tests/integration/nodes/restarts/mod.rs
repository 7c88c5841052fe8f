//! Sleeping phones while nodes drain, restart and crash (delivery: invisible-restart).

mod handover;
mod wake_ups;

use std::path::Path;
use std::sync::Arc;

use meerkat_config::Config;
use meerkat_node::Node;
use meerkat_router::session::Session;
use meerkat_tests::client::Client;
use meerkat_tests::in_process::server::allow_test_logins;
use xmpp_core::{Kind, Type, ns};

use super::{Servers, bare, pause};

const NO_LISTENERS: &str = "[listen]\nc2s = []\ns2s = []\ncomponent = []\nhttp = []\nmetrics = []";
const HALL: &str = "hall@conference.localhost";

/// A session without a connection.
struct Phone {
    name: &'static str,
    id: String,
    h: u32,
}

fn configure(config: &mut Config) {
    // Fails harmlessly if another test has installed the provider.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    allow_test_logins(config);
    config.modules.muc.lock_new_rooms = false;
    let closed = meerkat_config::parse(NO_LISTENERS, Path::new("meerkat.toml"), &[]);
    config.listen = closed.expect("a configuration").listen;
}

/// Starts three nodes with their background jobs.
async fn start(change: impl Fn(&mut Config)) -> Servers {
    let configure = |config: &mut Config| {
        configure(config);
        change(config);
    };
    // A node closes its handle when it stops.
    let servers = Servers::on(3, configure, |store| Arc::new(store.connect())).await;
    for node in &servers.nodes {
        node.listen().expect("its jobs start");
    }
    servers.create_account("service").await;
    servers
}

/// Replaces a node that has stopped or was killed.
async fn start_again(servers: &mut Servers, node: usize) {
    let parts = servers.cluster.restart(node).await.expect("a member");
    let is_up = servers.cluster.is_up_soon(node).await;
    assert!(is_up, "node {node} has not returned");
    let old = servers.nodes[node].clone();
    let config = Config::clone(&old.config());
    let (store, clock) = (Arc::new(servers.store.connect()), old.router.clock());
    let new = Node::build(config, &old.data_dir, store, clock, Arc::default(), parts);
    servers.nodes[node] = new.await.expect("a node");
    servers.nodes[node].listen().expect("its jobs start");
}

async fn enable_push(client: &Client, name: &str) {
    let enable = format!(
        "<enable xmlns='{}' jid='service@localhost/push' node='{name}'/>",
        ns::PUSH
    );
    let iq = format!("<iq type='set' id='push'>{enable}</iq>");
    client.send(&iq).await;
}

async fn join(client: &mut Client, nick: &str) {
    let join = format!(
        "<presence to='{HALL}/{nick}'><x xmlns='{}'/></presence>",
        ns::MUC
    );
    client.send(&join).await;
    client.all().await;
}

async fn say(client: &Client, body: &str) {
    let message = format!("<message to='{HALL}' type='groupchat'><body>{body}</body></message>");
    client.send(&message).await;
}

/// Logs a phone in, which enables push, joins the hall, and loses its connection.
async fn put_to_sleep(servers: &Servers, node: usize, name: &'static str) -> Phone {
    let (mut client, id) = servers.log_in(node, name, "phone").await;
    enable_push(&client, name).await;
    join(&mut client, name).await;
    client.disconnect();
    pause(10).await;
    let h = client.h;
    Phone { name, id, h }
}

/// Accepts the pending notifications, and returns their accounts in order. A silent one is marked.
async fn notified(service: &mut Client) -> Vec<String> {
    let mut names = Vec::new();
    while let Some(stanza) = service.stanza().await {
        if (stanza.kind, stanza.type_) != (Kind::Iq, Type::Set) {
            continue;
        }
        let id = stanza.id.as_deref().expect("an ID");
        let result = format!("<iq type='result' id='{id}' to='localhost'/>");
        service.send(&result).await;
        let pubsub = stanza.payload.get("pubsub", ns::PUBSUB).expect("a request");
        let publish = pubsub.find("publish", ns::PUBSUB).expect("a notification");
        let is_silent = !publish.to_xml().contains("last-message-body");
        let mark = if is_silent { " silently" } else { "" };
        names.push(format!(
            "{}{mark}",
            publish.attribute("node").expect("a node")
        ));
    }
    names.sort();
    names
}

/// Returns the only session of an account, with the index of its node.
fn session_of(servers: &Servers, name: &str) -> Option<(usize, Arc<Session>)> {
    let find = |(index, node): (usize, &Arc<Node>)| {
        Some((index, node.router.local_sessions_of(&bare(name)).pop()?))
    };
    servers.nodes.iter().enumerate().find_map(find)
}
