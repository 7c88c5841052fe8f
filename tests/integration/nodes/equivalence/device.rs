//! A client that performs the script's actions, acknowledges stanzas and answers IQs.

use std::collections::HashSet;
use std::sync::LazyLock;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_config::TlsMode;
use meerkat_tests::client::{Client, PASSWORD, requests};
use meerkat_tests::in_process::server::InProcessServer;
use meerkat_tests::xml::{Node, Received};
use sha1::{Digest, Sha1};
use tokio::time::Instant;
use xmpp_core::ns;

use super::script::{Action, Address};

/// The PEP node that every device is interested in.
pub const MOOD: &str = "urn:example:mood";

pub struct Device {
    address: Address,
    connection: Option<Client>,
    /// The connection that a login or a resumption has just replaced.
    replaced: Option<Client>,
    resumption_id: Option<String>,
    /// The number of stanzas received in the session.
    h: u64,
    /// The PubSub items that the session has received, each with its service.
    items: HashSet<String>,
    /// The last step that the device has spent connected.
    connected_in: usize,
}

impl Device {
    pub fn new(address: Address) -> Device {
        Device {
            address,
            connection: None,
            replaced: None,
            resumption_id: None,
            h: 0,
            items: HashSet::new(),
            connected_in: 0,
        }
    }

    pub async fn perform(&mut self, action: &Action, server: &InProcessServer) {
        let xml = match action {
            Action::LogIn { node, then } => {
                self.connect(*node, server).await;
                let bind = requests::bind(self.address.resource());
                let enable = requests::enable("resume='true'");
                format!("<iq type='set' id='bind'>{bind}</iq>{enable}{then}")
            }
            Action::Resume { node } => {
                let Some(id) = self.resumption_id.clone() else {
                    return;
                };
                self.connect(*node, server).await;
                requests::resume(&id, self.h)
            }
            Action::Send(xml) => xml.clone(),
            Action::LoseConnection => {
                self.connection.take().iter().for_each(Client::disconnect);
                return;
            }
            Action::LogOut => {
                self.resumption_id = None;
                format!("{}</stream:stream>", self.acknowledgement())
            }
        };
        if let Some(client) = &self.connection {
            client.send(&xml).await;
        }
    }

    async fn connect(&mut self, node: usize, server: &InProcessServer) {
        let peer = ([192, 0, 2, 1], 5000).into();
        let mut client = server.connect_to(node % server.nodes.len(), peer, TlsMode::None);
        let login = client.authenticate(self.address.name(), PASSWORD);
        login.await.expect("a login");
        self.replaced = self.connection.replace(client);
    }

    /// Returns everything that arrives until `end`.
    pub async fn listen(&mut self, step: usize, end: Instant) -> Vec<Node> {
        let mut received: Vec<Node> = Vec::new();
        while let Some(node) = next(&mut self.connection, end).await {
            if node.is_stanza() {
                self.h += 1;
            }
            let is_query_for_caps = node
                .find("query", ns::DISCO_INFO)
                .is_some_and(|query| query.attribute("node").is_some());
            if let (Some(answer), Some(client)) = (self.answer(&node), &self.connection) {
                client.send(&answer).await;
            }
            // Each node has its own cache of capabilities, and `<r/>` depends on the server's writes.
            if !is_query_for_caps && !node.is("r", ns::SM) && !self.is_repeated_item(&node) {
                received.push(node);
            }
        }
        if received.iter().any(|node| node.is("resumed", ns::SM)) {
            // It can also receive items from just before its connection was lost.
            received.retain(|node| published_in(node).is_none_or(|step| step > self.connected_in));
        }
        if self.connection.is_some() {
            self.connected_in = step;
        }
        while let Some(node) = next(&mut self.replaced, end).await {
            received.push(node);
        }
        received
    }

    /// A transferred session can receive an item again (delivery: item-catch-up).
    fn is_repeated_item(&mut self, node: &Node) -> bool {
        let Some(event) = node.elements().find(|child| child.name == "event") else {
            return false;
        };
        let is_new = (self.items).insert(format!("{:?} {event}", node.attribute("from")));
        !is_new && node.find("delay", ns::DELAY).is_some()
    }

    fn answer(&mut self, node: &Node) -> Option<String> {
        match (node.name.as_str(), node.attribute("type")) {
            ("enabled", _) => {
                self.items.clear();
                (self.h, self.resumption_id) = (0, node.attribute("id").map(str::to_owned));
                None
            }
            ("r", _) => Some(self.acknowledgement()),
            ("iq", Some("get" | "set")) => {
                let id = node.attribute("id")?;
                let to = node.attribute("from").map(|from| format!("to='{from}'"));
                let payload = node.find("query", ns::DISCO_INFO).map(features);
                let (to, payload) = (to.unwrap_or_default(), payload.unwrap_or_default());
                Some(format!("<iq type='result' id='{id}' {to}>{payload}</iq>"))
            }
            _ => None,
        }
    }

    fn acknowledgement(&self) -> String {
        format!("<a xmlns='{}' h='{}'/>", ns::SM, self.h)
    }
}

/// Returns the next element, or `None` at `end`. A connection that has ended is removed.
async fn next(connection: &mut Option<Client>, end: Instant) -> Option<Node> {
    let time_left = end.saturating_duration_since(Instant::now());
    match connection.as_mut()?.receive(time_left).await {
        Ok(Some(Received::Element(node) | Received::Header(node))) => Some(node),
        Ok(Some(Received::Close | Received::End)) => {
            connection.take()?.disconnect();
            None
        }
        Ok(None) => None,
        Err(error) => panic!("{error}"),
    }
}

/// Returns the step that has published the item in a PubSub event.
fn published_in(node: &Node) -> Option<usize> {
    if node.is("entry", MOOD) {
        return node.text().parse().ok();
    }
    node.elements().find_map(published_in)
}

/// Returns the Entity Capabilities (XEP-0115) of every device.
pub fn caps() -> &'static str {
    static CAPS: LazyLock<String> = LazyLock::new(|| {
        let hash = BASE64.encode(Sha1::digest(format!("client/pc//<{MOOD}+notify<")));
        format!(
            "<c xmlns='{}' hash='sha-1' node='urn:example' ver='{hash}'/>",
            ns::CAPS
        )
    });
    &CAPS
}

fn features(query: &Node) -> String {
    let node = query.attribute("node").map(|node| format!("node='{node}'"));
    format!(
        "<query xmlns='{}' {}><identity category='client' type='pc'/>\
         <feature var='{MOOD}+notify'/></query>",
        ns::DISCO_INFO,
        node.unwrap_or_default()
    )
}
