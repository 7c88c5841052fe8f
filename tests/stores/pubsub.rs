//! PubSub. Every store behaves like the memory store and never reuses a sequence number.

use std::assert_matches;

use futures_util::future::join_all;
use meerkat_storage::pubsub::*;
use meerkat_storage::routing::SettingItem;
use meerkat_storage::{RosterItem, SmallTableWrite, StoreError, Subscription, Write, WriteResult};
use meerkat_tests::pubsub::{QUOTA, populated_node};
use rand::prelude::*;
use xmpp_core::ns;

use super::fixture::{Fixture, bare};

crate::on_every_store![
    random_changes_match_the_memory_store,
    read_positions_among_other_changes_match_the_memory_store,
    concurrent_publishers_get_distinct_sequence_numbers,
    rosters_and_block_lists_hide_accounts,
    contents_equal_the_separate_reads
];

const JULIET: &str = "juliet@example.com";
const ROMEO: &str = "romeo@example.com";

async fn node(fixture: &Fixture, name: &str) -> Option<StoredNode> {
    fixture
        .store
        .pubsub()
        .find_nodes(NodeFilter::Named(&bare(JULIET), name), None, 1)
        .await
        .expect("reads")
        .pop()
}

fn random_change(at: NodeRef, time: u64, rng: &mut StdRng) -> NodeChange {
    let mut change = NodeChange::of(at, rng.random_range(2..5));
    let mut ids = ["a", "b", "17", "é\"", "e"].map(String::from);
    ids.shuffle(rng);
    change.config = (change.at.number == 0 || rng.random_bool(0.1)).then(|| StoredConfig {
        json: time.to_string(),
        sends_last: rng.random::<bool>() && (change.at.name != ns::DISPLAYED || time > 130),
        expires: rng.random(),
    });
    match rng.random_range(0..12) {
        0 if change.at.number > 0 => {
            change.removal =
                [Removal::Items, Removal::Contents, Removal::Node][rng.random_range(0..3)]
        }
        1 if change.at.number > 0 => change.at.version -= 1,
        2 => change.expected_sequence = Some(0),
        3..6 => {
            let relation = if rng.random() {
                Relation::Affiliation
            } else {
                Relation::Subscription
            };
            change.entities.push(Entity {
                relation,
                jid: bare(ROMEO).jid(),
                state: rng.random_bool(0.7).then(|| time.to_string()),
            })
        }
        _ => {
            let payload = vec![b'x'; rng.random_range(0..80)];
            change.publish = ids[..rng.random_range(0..3)]
                .iter()
                .map(|id| PubsubItem::new(id.clone(), ROMEO, payload.clone().into(), time))
                .collect();
            change.retract = ids[rng.random_range(3..6)..].to_vec();
        }
    }
    change
}

fn random_read_position(at: NodeRef, time: u64, rng: &mut StdRng) -> NodeChange {
    let id = ["a", "b", "17", "d", "e"][rng.random_range(0..5)];
    let payload = vec![b'x'; rng.random_range(0..200)];
    NodeChange {
        publish: vec![PubsubItem::new(id.into(), JULIET, payload.into(), time)],
        ..NodeChange::of(at, 4)
    }
}

/// Applies random changes and returns a log of the results. The log omits PubSub node numbers,
/// because a store may skip some.
async fn history(fixture: Fixture, names: &[&str]) -> Vec<String> {
    let juliet = [bare(JULIET)];
    let romeo = bare(ROMEO);
    let account = fixture.create(JULIET).await;
    let store = fixture.store.pubsub();
    let mut rng = StdRng::seed_from_u64(1);
    let mut lines = Vec::new();
    for time in 5..160 {
        let mut changes = Vec::new();
        let first = rng.random_range(0..4);
        for name in
            (first..first + rng.random_range(1..3)).map(|number| names[number % names.len()])
        {
            let at = node(&fixture, name)
                .await
                .map_or(NodeRef::new(&juliet[0], name, Some(account)), |node| {
                    node.at
                });
            changes.push(random_change(at, time, &mut rng));
        }
        if let Some(node) = node(&fixture, ns::DISPLAYED).await
            && rng.random_bool(0.6)
        {
            changes = vec![random_read_position(node.at, time, &mut rng)];
        }
        // The memory store does not credit a removal to the quota of a node created in the same
        // write.
        changes.truncate(
            if changes.iter().any(|change| change.removal == Removal::Node) {
                1
            } else {
                2
            },
        );
        match fixture
            .write(Write::Pubsub(PubsubWrite {
                changes,
                quota: QUOTA,
            }))
            .await
        {
            Ok(WriteResult::Nodes(nodes)) => lines.extend(
                nodes
                    .iter()
                    .map(|node| format!("{:?} {:?}", node.counters, node.evicted)),
            ),
            refused => lines.push(format!("{refused:?}")),
        }
        let filters = [
            NodeFilter::OfService(&juliet[0]),
            NodeFilter::OfAccount(account),
            NodeFilter::RelatedTo(&romeo),
            NodeFilter::RelatedToDomain(romeo.domain()),
            NodeFilter::RelatedToDomain(&romeo.domain()[1..]),
            NodeFilter::Expiring,
            NodeFilter::PublishedSince(time - 3),
            NodeFilter::PublishedFor(time - 3, &juliet, &romeo),
        ];
        let mut after = None;
        while let Some(StoredNode {
            at,
            counters,
            config,
            affiliations,
        }) = store
            .find_nodes(filters[time as usize % filters.len()], after.as_ref(), 1)
            .await
            .expect("reads")
            .pop()
        {
            let ids = ["17", "a"].map(String::from);
            let filter = ItemFilter {
                ids: rng.random_bool(0.3).then_some(&ids),
                newest: rng.random(),
                with_payloads: rng.random(),
                limit: 2,
                ..ItemFilter::all(at.number)
            };
            let read = (
                store.find_items(filter).await,
                store
                    .node_contents(&juliet[0], &at.name, 500, None)
                    .await
                    .map(|all| all.items),
                store
                    .count_items(at.number, time / 2, counters.sequence)
                    .await,
                store
                    .subscriptions(at.number, rng.random_bool(0.5).then_some(&romeo))
                    .await,
            );
            lines.push(format!(
                "{} {} {counters:?} {config} {affiliations:?} {read:?}",
                at.name, at.version
            ));
            after = Some(at);
        }
        let last = store
            .last_items(&juliet, None, 9)
            .await
            .expect("reads")
            .into_iter()
            .map(|(node, item)| (node.at.name, item));
        lines.push(format!("{:?}", std::collections::BTreeMap::from_iter(last)));
    }
    lines
}

async fn verified_history(fixture: Fixture, names: &[&str]) -> Vec<String> {
    let expected = history(Fixture::memory(), names).await;
    let found = history(fixture, names).await;
    expected
        .iter()
        .zip(&found)
        .for_each(|(expected, found)| assert_eq!(found, expected));
    found
}

/// Both databases have their own statements for a read position.
async fn read_positions_among_other_changes_match_the_memory_store(fixture: Fixture) {
    let found = verified_history(fixture, &[ns::DISPLAYED, "a", "b"]).await;
    assert!(found.iter().any(|line| line.contains("PubsubBytes(1000)")));
}

async fn random_changes_match_the_memory_store(fixture: Fixture) {
    let found = verified_history(fixture, &["node0", "node1", "node2", "node3"]).await;
    for refusal in ["Conflict", "PubsubNodes(3)", "PubsubBytes(1000)"] {
        assert!(found.iter().any(|line| line.contains(refusal)), "{refusal}");
    }
}

async fn concurrent_publishers_get_distinct_sequence_numbers(fixture: Fixture) {
    let create = populated_node(&bare(JULIET), fixture.create(JULIET).await, "feed");
    fixture.done(create.clone()).await;
    let at = node(&fixture, "feed").await.expect("it was created").at;
    let write = |change| {
        fixture.write(Write::Pubsub(PubsubWrite {
            changes: vec![change],
            quota: QUOTA,
        }))
    };
    let publish = |id: u32| {
        write(NodeChange {
            publish: vec![PubsubItem::new(id.to_string(), ROMEO, "".into(), 1)],
            ..NodeChange::of(at.clone(), 3)
        })
    };
    assert!(
        join_all((0..20).map(publish))
            .await
            .iter()
            .all(Result::is_ok)
    );
    let items = fixture
        .store
        .pubsub()
        .find_items(ItemFilter::all(at.number))
        .await
        .expect("reads");
    assert_eq!(
        items.iter().map(|item| item.sequence).collect::<Vec<_>>(),
        [38, 40, 42]
    );

    // ejabberd#1320, #1563: an item must not appear in a node that is re-created later.
    write(NodeChange {
        removal: Removal::Node,
        ..NodeChange::of(at.clone(), 3)
    })
    .await
    .expect("deletes");
    fixture.done(create).await;
    assert_matches!(publish(0).await, Err(StoreError::Conflict(_)));
    assert!(
        node(&fixture.restarted().await, "feed")
            .await
            .expect("it was created")
            .at
            .number
            > at.number
    );
}

async fn rosters_and_block_lists_hide_accounts(fixture: Fixture) {
    let accounts =
        ["shows", "only.sees", "blocks", "nobody"].map(|name| bare(&format!("{name}@example.com")));
    for (jid, subscription) in
        accounts
            .iter()
            .zip([Subscription::From, Subscription::To, Subscription::Both])
    {
        let owner = fixture.create(jid.as_str()).await;
        fixture.done(populated_node(jid, owner, "feed")).await;
        let blocked = if subscription == Subscription::Both {
            ROMEO
        } else {
            JULIET
        };
        fixture
            .done(Write::PutRosterItem {
                owner,
                item: RosterItem {
                    subscription,
                    ..RosterItem::new(bare(ROMEO))
                },
                limit: 9,
            })
            .await;
        fixture
            .done(Write::SmallTable(SmallTableWrite::Block {
                owner,
                jids: vec![bare(blocked).jid()],
                limit: 9,
            }))
            .await;
    }
    let viewer = bare(ROMEO).with_resource("orchard").expect("an address");
    assert_eq!(
        fixture
            .store
            .pubsub()
            .hidden_from(&accounts, &viewer)
            .await
            .expect("reads"),
        accounts[1..]
    );
    for (viewer, visible) in [(viewer, &accounts[0]), (accounts[1].jid(), &accounts[1])] {
        let last = fixture
            .store
            .pubsub()
            .last_items(&accounts, Some(&viewer), 9)
            .await;
        let last = last.expect("reads");
        let services: Vec<_> = last.iter().map(|(node, _)| &node.at.service).collect();
        assert_eq!(services, [visible]);
    }
}

async fn contents_equal_the_separate_reads(fixture: Fixture) {
    let (juliet, owner) = (bare(JULIET), fixture.create(JULIET).await);
    let (collection, key) = ("private", "list");
    fixture.done(populated_node(&juliet, owner, "feed")).await;
    fixture
        .done(Write::SetItem {
            owner,
            collection: collection.into(),
            key: key.into(),
            value: "old".into(),
            limit_bytes: 999,
        })
        .await;
    let store = fixture.store.pubsub();
    let feed = node(&fixture, "feed").await.expect("it was created");
    let items = store.find_items(ItemFilter::all(feed.at.number)).await;
    let bytes = feed.counters.bytes;
    let setting = Some((owner, SettingItem { collection, key }));
    for (name, max_bytes, setting, node, items) in [
        ("feed", bytes, setting, Some(feed.clone()), items.ok()),
        ("feed", bytes - 1, None, Some(feed), None),
        ("missing", bytes, setting, None, None),
    ] {
        let found = store.node_contents(&juliet, name, max_bytes, setting).await;
        let setting = setting.map(|_| "old".into());
        assert_eq!(
            found,
            Ok(NodeContents {
                node,
                items,
                setting
            })
        );
    }
}
