//! A right that ends while a node cannot be told of it (delivery: blocked-before-saving).

use cluster::NodeId;
use meerkat_admin::embedded::Operator;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{Archive, Users};
use meerkat_tests::client::Client;
use serde_json::{Value, json};

use crate::nodes::{Servers, bare, pause};

const JULIET: &str = "juliet@localhost";
const ROMEO: &str = "romeo@localhost";

/// The faults between Juliet's node, which makes the change, and Romeo's.
#[derive(Debug, Clone, Copy)]
enum Fault {
    CutLink,
    FullLink,
    /// The link returns at once, before the change is sent again.
    BriefCut,
    SenderDown,
    WriterDown,
}

#[derive(Debug, Clone, Copy)]
enum Change {
    Nothing,
    Block,
    PrivacyList,
    Ban,
    Deletion,
    Reach,
}

#[tokio::test(start_paused = true)]
async fn confirmed_change_stops_messages_behind_a_cut_link() {
    use Change::{Ban, Block, Deletion, PrivacyList, Reach};
    for change in [Block, PrivacyList, Ban, Deletion, Reach] {
        assert!(!is_stored_after(Fault::CutLink, change).await, "{change:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn confirmed_block_stops_messages_in_every_fault() {
    use Fault::{BriefCut, FullLink, SenderDown, WriterDown};
    for fault in [FullLink, BriefCut, SenderDown, WriterDown] {
        assert!(!is_stored_after(fault, Change::Block).await, "{fault:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn node_without_a_lease_still_stores_messages() {
    for fault in [Fault::CutLink, Fault::SenderDown, Fault::WriterDown] {
        assert!(is_stored_after(fault, Change::Nothing).await, "{fault:?}");
    }
}

/// Returns whether Juliet's archive gets a message that Romeo sends right after the change.
async fn is_stored_after(fault: Fault, change: Change) -> bool {
    let servers = Box::pin(Servers::new(3)).await;
    let (mut juliet, _) = servers.log_in(1, "juliet", "balcony").await;
    let (romeo, _) = servers.log_in(2, "romeo", "orchard").await;
    let network = &servers.cluster.network;
    romeo.message(JULIET, "before").await;
    pause(100).await;
    let down = match fault {
        Fault::SenderDown => Some(2),
        Fault::WriterDown => Some(1),
        Fault::FullLink => {
            network.fill(NodeId(2), NodeId(3), true);
            None
        }
        Fault::CutLink | Fault::BriefCut => {
            network.cut(NodeId(2), NodeId(3));
            None
        }
    };
    if let Some(node) = down {
        let (lost, other) = (NodeId(node as u32 + 1), NodeId(4 - node as u32));
        network.partition(&[NodeId(1), other], &[lost]);
        while !servers.is_down(node) {
            pause(100).await;
        }
    }
    romeo.message(JULIET, "just before").await;
    pause(200).await;
    Box::pin(make(change, &servers, &mut juliet)).await;
    if let Fault::BriefCut = fault {
        network.heal();
    }
    romeo.message(JULIET, "afterwards").await;
    pause(3_000).await;
    let account = servers.store.account(&bare("juliet")).await.unwrap();
    let all = ArchiveFilter::default();
    let archived = (servers.store).archived(account.unwrap().number, &all, PageEnd::Oldest, 10);
    let archived = archived.await.unwrap();
    let has = |body: &str| {
        let mut stanzas = archived.iter();
        stanzas.any(|it| String::from_utf8_lossy(&it.stanza).contains(body))
    };
    assert!(has("just before"), "{fault:?}");
    has("afterwards")
}

async fn make(change: Change, servers: &Servers, juliet: &mut Client) {
    let operator = Operator::new(servers.nodes[1].clone());
    let run = async |name: &str, arguments: Value| {
        let result = Box::pin(operator.run(name, arguments)).await;
        result.unwrap_or_else(|refusal| panic!("{name}: {refusal}"));
    };
    let privacy = |child: &str| format!("<query xmlns='jabber:iq:privacy'>{child}</query>");
    let mut requests = Vec::new();
    match change {
        Change::Nothing => {}
        Change::Block => requests.push(format!(
            "<block xmlns='urn:xmpp:blocking'><item jid='{ROMEO}'/></block>"
        )),
        Change::PrivacyList => requests.extend([
            privacy("<list name='all'><item action='deny' order='1'><message/></item></list>"),
            privacy("<default name='all'/>"),
        ]),
        Change::Ban => {
            let ban = json!({"user": ROMEO, "reason": "a duel"});
            run("account/banUser", ban).await;
        }
        Change::Deletion => run("account/removeUser", json!({"user": ROMEO})).await,
        Change::Reach => {
            let group = json!({"domain": "localhost", "name": "Children", "reach": "contacts"});
            run("group/create", group).await;
            let member = json!({"domain": "localhost", "name": "Children", "user": [JULIET]});
            run("group/addMember", member).await;
        }
    }
    for request in requests {
        juliet.request("set", &request).await.expect("a result");
    }
}
