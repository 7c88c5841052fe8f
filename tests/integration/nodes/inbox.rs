//! The inbox with more markers and conversations than a scenario can hold, and its read positions on
//! several nodes. See docs/integrate/conversations.md.

use std::time::Duration;

use meerkat_config::{Config, TlsMode};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{Archive, NewMessage, Owner, RemoteJidHash, Role, Store, Users};
use meerkat_tests::client::{Client, PASSWORD};
use meerkat_tests::in_process::server::InProcessServer;
use serde_json::{Value, json};
use tokio::time::Instant;
use xmpp_core::{BareJid, ns};

use super::{bare, pause};

const JULIET: &str = "juliet@localhost";
const ROMEO: &str = "romeo@localhost";
const BODY: &str = "<body>news</body>";
const MARKER: &str = "<displayed xmlns='urn:xmpp:chat-markers:0' id='other'/>";
const RECEIPT: &str = "<received xmlns='urn:xmpp:receipts' id='other'/>";
/// The simulated duration of each read, by which a test counts them.
const READ: Duration = Duration::from_millis(10);

/// Juliet's inbox. Stanzas are saved directly, which is much faster than routing them.
struct Inbox(InProcessServer);

impl Inbox {
    async fn new(nodes: usize) -> Inbox {
        let server = InProcessServer::new(Config::default(), nodes).await;
        let server = server.expect("a server");
        for name in ["romeo", "juliet"] {
            let created = server.create_account(&bare(name)).await;
            created.expect("an account");
        }
        Inbox(server)
    }

    async fn run(&self, command: &str, arguments: Value) -> Value {
        self.0.command(0, command, arguments).await.expect(command)
    }

    /// Creates a group of Juliet and Romeo. Its notification is not unread for her.
    async fn group(&self) -> String {
        let room = json!({"mucDomain": "muclight.localhost", "owner": JULIET, "members": [ROMEO]});
        let created = self.run("muc_light/createRoom", room).await;
        created["jid"].as_str().expect("a JID").to_owned()
    }

    async fn conversation(&self, is_room: bool) -> String {
        if is_room {
            self.group().await
        } else {
            ROMEO.to_owned()
        }
    }

    /// Archives stanzas of the conversation with `peer`, each as its sender, `id` and payload.
    async fn save(&self, peer: &str, stanzas: &[(&str, &str, &str)]) {
        let is_room = peer.contains("@muclight.");
        let owner = BareJid::parse(if is_room { peer } else { JULIET }).expect("a JID");
        let owner = self.0.store.account(&owner).await.expect("a store");
        let owner = Owner {
            account: owner.expect("an archive").number,
            role: Role {
                archived: true,
                ..Role::default()
            },
            peer: RemoteJidHash::of(&BareJid::parse(peer).expect("a JID")),
        };
        let draft = |(from, id, payload): &(&str, &str, &str)| {
            let xml = if is_room {
                format!(
                    "<message from='{peer}/{from}' to='{peer}' id='{id}' type='groupchat'>{payload}\
                     <x xmlns='{}'><item jid='{from}'/></x>\
                     <request xmlns='urn:meerkat:room' id='1-1'/></message>",
                    ns::MUC_USER
                )
            } else {
                let to = if *from == JULIET { peer } else { JULIET };
                format!(
                    "<message from='{from}' to='{to}' id='{id}' type='chat'>{payload}</message>"
                )
            };
            NewMessage {
                time: self.0.node().router.now(),
                owners: [owner].into_iter().collect(),
                stanza: xml.into(),
            }
        };
        let drafts = stanzas.iter().map(draft).collect();
        self.0.store.save(drafts).await.expect("saves");
    }

    async fn page(&self, limit: u32, after: Value) -> Vec<Value> {
        let page = json!({"user": JULIET, "limit": limit, "after": after});
        let page = self.run("inbox/listConversations", page).await;
        let items = page.get("items").unwrap_or(&page);
        items.as_array().expect("a list").clone()
    }

    /// Returns the count of the only conversation, on which a page and the totals must agree.
    async fn unread(&self) -> u64 {
        let page = self.page(50, Value::Null).await;
        let totals = self.run("inbox/countUnread", json!({"user": JULIET})).await;
        assert_eq!((page.len(), &page[0]["unread"]), (1, &totals["unread"]));
        totals["unread"].as_u64().expect("a count")
    }

    async fn mark(&self, peer: &str, up_to: Option<&str>) -> Value {
        let mark = json!({"user": JULIET, "with": peer, "upTo": up_to});
        self.run("inbox/markAsRead", mark).await["unread"].take()
    }

    /// Returns the number of consecutive reads that a request makes, and its result.
    async fn count_reads<T>(&self, request: impl Future<Output = T>) -> (u32, T) {
        self.0.store.delay_reads(READ);
        let begun = Instant::now();
        let result = request.await;
        self.0.store.heal();
        (begun.elapsed().div_duration_f64(READ) as u32, result)
    }

    async fn device(&self, node: usize, resource: &str) -> Client {
        let peer = ([192, 0, 2, 1], 5000).into();
        let mut client = self.0.connect_to(node, peer, TlsMode::None);
        let login = client.authenticate("juliet", PASSWORD).await;
        login.expect("logs in");
        client.bind(resource).await.expect("binds");
        let items = format!("<items node='{}'/>", ns::DISPLAYED);
        let fetch = format!("<pubsub xmlns='{}'>{items}</pubsub>", ns::PUBSUB);
        // The node need not exist.
        let _ = client.request("get", &fetch).await;
        pause(100).await;
        client
    }

    /// Returns the stanza IDs in an archive.
    async fn stanza_ids(&self, owner: &str) -> Vec<String> {
        let owner = BareJid::parse(owner).expect("a JID");
        let owner = self.0.store.account(&owner).await.expect("a store");
        let (owner, all) = (owner.expect("an archive").number, ArchiveFilter::default());
        let stored = self.0.store.archived(owner, &all, PageEnd::Oldest, 100);
        let stored = stored.await.expect("a store");
        let ids = self.0.node().router.stanza_ids();
        stored.iter().map(|it| ids.encode(owner, it.id)).collect()
    }
}

async fn publish(device: &mut Client, peer: &str, id: &str) {
    let request = format!(
        "<pubsub xmlns='{}'><publish node='{1}'><item id='{peer}'><displayed xmlns='{1}'>\
         <stanza-id xmlns='{2}' id='{id}'/></displayed></item></publish></pubsub>",
        ns::PUBSUB,
        ns::DISPLAYED,
        ns::STANZA_ID
    );
    device.request("set", &request).await.expect("publishes");
}

#[tokio::test(start_paused = true)]
async fn markers_and_receipts_use_up_no_limit() {
    for is_room in [true, false] {
        let inbox = Inbox::new(1).await;
        let peer = inbox.conversation(is_room).await;
        for number in 1..=50 {
            let id = format!("m{number}");
            inbox.save(&peer, &[(ROMEO, &id, BODY)]).await;
            let confirmations = [(ROMEO, "c", MARKER), (JULIET, "c", RECEIPT)];
            inbox.save(&peer, &confirmations.repeat(15)).await;
        }
        assert_eq!(inbox.unread().await, 50, "{peer}");

        let own = MARKER.replace("other", "m2");
        inbox.save(&peer, &[(JULIET, "c", &*own); 1_100]).await;
        assert_eq!(inbox.unread().await, 48, "{peer}");
        assert_eq!(inbox.mark(&peer, Some("m5")).await, 45, "{peer}");
        inbox.save(&peer, &[(ROMEO, "m", BODY); 70]).await;
        assert_eq!(inbox.unread().await, if is_room { 100 } else { 115 });
        assert_eq!(inbox.mark(&peer, None).await, 0, "{peer}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_device_on_another_node_does_not_move_a_position_back() {
    for is_room in [true, false] {
        let inbox = Inbox::new(2).await;
        let peer = inbox.conversation(is_room).await;
        inbox.save(&peer, &[(ROMEO, "m", BODY); 5]).await;
        let ids = inbox.stanza_ids(if is_room { &peer } else { JULIET }).await;
        let ids = &ids[ids.len() - 5..];
        let (mut phone, mut desk) = (
            inbox.device(0, "phone").await,
            inbox.device(1, "desk").await,
        );
        publish(&mut phone, &peer, &ids[0]).await;
        let (reads, ()) = inbox.count_reads(publish(&mut phone, &peer, &ids[2])).await;
        assert_eq!(reads, 0, "{peer}");
        pause(100).await;
        for id in [ids[1].as_str(), "unknown", ids[0].as_str()] {
            publish(&mut desk, &peer, id).await;
            assert_eq!(inbox.unread().await, 2, "{peer} {id}");
        }
        publish(&mut desk, &peer, &ids[3]).await;
        pause(100).await;
        publish(&mut phone, &peer, &ids[2]).await;
        assert_eq!(inbox.unread().await, 1, "{peer}");
    }
}

mod long {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_read_continues_behind_more_markers_than_one_request_passes() {
        let inbox = Inbox::new(1).await;
        let room = inbox.group().await;
        for _ in 0..3 {
            inbox.save(&room, &[(ROMEO, "m", BODY)]).await;
            inbox.save(&room, &vec![(ROMEO, "c", MARKER); 20_000]).await;
        }
        let mut juliet = inbox.device(0, "balcony").await;
        let query = "<inbox xmlns='urn:xmpp:inbox:1'/>";
        assert!(juliet.request("get", query).await.is_err());
        let (reads, unread) = inbox.count_reads(inbox.unread()).await;
        assert!(unread == 3 && reads < 100, "{unread} unread, {reads} reads");
        let (reads, unread) = inbox.count_reads(inbox.mark(&room, None)).await;
        assert!(unread == 0 && reads < 60, "{unread} unread, {reads} reads");
    }

    #[tokio::test(start_paused = true)]
    async fn a_first_page_reads_only_its_own_conversations() {
        for (chats, rooms) in [(600, 0), (0, 100), (300, 20)] {
            let inbox = Inbox::new(1).await;
            let mut peers = Vec::new();
            for _ in 0..rooms {
                peers.push(inbox.group().await);
            }
            peers.extend((0..chats).map(|number| format!("shop{number}@localhost")));
            peers.sort_by_key(|peer| RemoteJidHash::of(&BareJid::parse(peer).expect("a JID")));
            for peer in &peers {
                let from = if peer.starts_with("shop") {
                    peer.as_str()
                } else {
                    ROMEO
                };
                inbox.save(peer, &[(from, "m", BODY); 15]).await;
            }
            // A marker does not move a conversation up.
            for peer in peers
                .iter()
                .filter(|peer| !peer.starts_with("shop"))
                .take(3)
            {
                inbox.save(peer, &[(ROMEO, "c", MARKER)]).await;
            }
            let (reads, mut listed) = inbox.count_reads(inbox.page(5, Value::Null)).await;
            // The memory store needs a read for the end of each room's archive.
            assert!(
                reads < 60 + rooms,
                "{reads} reads for {chats} chats and {rooms} rooms"
            );
            for limit in [20, 1_000] {
                let after = listed[listed.len() - 1]["cursor"].clone();
                listed.extend(inbox.page(limit, after).await);
            }
            assert!(listed.iter().all(|one| one["unread"] == 15));
            let listed = listed
                .iter()
                .map(|one| one["with"].as_str().expect("a JID"));
            assert_eq!(Vec::from_iter(listed.rev()), peers);
        }
    }
}
