//! Cluster bootstrap and allocation of node IDs.

use meerkat_storage::NodeState;
use meerkat_tests::replicas::IDENTITY;

use super::fixture::Fixture;

crate::on_every_store![one_node_bootstraps_and_ids_are_never_reused];

async fn one_node_bootstraps_and_ids_are_never_reused(fixture: Fixture) {
    let store = &fixture.store;
    if store.replica().is_some() {
        return ids_are_never_reused_in_an_existing_cluster(&fixture).await;
    }
    assert_eq!(store.cluster().await, Ok(None));
    let first = store
        .register_node("meerkat@a", "a:4369")
        .await
        .expect("draws");
    let second = store
        .register_node("meerkat@b", "b:4369")
        .await
        .expect("draws");
    assert!(first < second);

    let created = store.create_cluster("00aa", second).await.expect("begins");
    assert_eq!(
        (created.identity.as_str(), created.begun_by),
        ("00aa", second)
    );
    assert_eq!(
        store.create_cluster("00bb", first).await,
        Ok(created.clone()),
        "the first bootstrap wins"
    );
    assert_eq!(store.cluster().await, Ok(Some(created)));

    assert_eq!(
        store.update_node(first, "a:99", NodeState::Member).await,
        Ok(true)
    );
    assert_eq!(
        store
            .update_node(second + 100, "c:1", NodeState::Member)
            .await,
        Ok(false)
    );
    let again = store
        .register_node("meerkat@a", "a:4369")
        .await
        .expect("draws");
    assert!(again > second, "an ID is never reused");
    let nodes = store.nodes().await.expect("reads");
    let seen: Vec<_> = nodes
        .iter()
        .map(|node| (node.id, node.name.as_str(), node.state))
        .collect();
    assert_eq!(
        seen,
        [
            (first, "meerkat@a", NodeState::Removed),
            (second, "meerkat@b", NodeState::Joining),
            (again, "meerkat@a", NodeState::Joining),
        ]
    );
    assert_eq!(nodes[0].address, "a:99");

    // One member forces a new cluster, after which no other former member can.
    assert_eq!(
        store.update_node(second, "b:4369", NodeState::Member).await,
        Ok(true)
    );
    assert_eq!(
        store.update_node(again, "a:4369", NodeState::Member).await,
        Ok(true)
    );
    let third = store
        .register_node("meerkat@c", "c:4369")
        .await
        .expect("draws");
    assert_eq!(
        store.force_new_cluster("00bb", "00cc", again).await,
        Ok(false),
        "the cluster identity does not match"
    );
    assert_eq!(
        store.force_new_cluster("00aa", "00cc", again).await,
        Ok(true)
    );
    assert_eq!(
        store.force_new_cluster("00aa", "00dd", second).await,
        Ok(false),
        "another node forced a new cluster first"
    );
    assert_eq!(
        store.force_new_cluster("00aa", "00cc", again).await,
        Ok(true),
        "a retry after a crash succeeds"
    );
    let cluster = store.cluster().await.expect("reads").expect("it exists");
    assert_eq!(
        (cluster.identity.as_str(), cluster.begun_by),
        ("00cc", again)
    );
    let nodes = store.nodes().await.expect("reads");
    let state = |id| {
        nodes
            .iter()
            .find(|node| node.id == id)
            .map(|node| node.state)
    };
    assert_eq!(state(second), Some(NodeState::Removed));
    assert_eq!(state(again), Some(NodeState::Member));
    assert_eq!(
        state(third),
        Some(NodeState::Joining),
        "a node that had not joined yet can retry"
    );
}

/// A replicated store works only once its cluster exists. Forcing a new one needs a restart, which
/// the tests with real servers cover.
async fn ids_are_never_reused_in_an_existing_cluster(fixture: &Fixture) {
    let (store, other) = (&fixture.store, fixture.other_node());
    // A replica reads the registry without a barrier, so that it works without a quorum.
    other.flush().await.expect("catches up");
    let cluster = other.cluster().await.expect("reads").expect("it exists");
    assert_eq!((cluster.identity.as_str(), cluster.begun_by), (IDENTITY, 1));

    let first = store.register_node("meerkat@a", "a:4369").await;
    let first = first.expect("registers");
    assert_eq!(
        other.update_node(first, "a:99", NodeState::Member).await,
        Ok(true)
    );
    assert_eq!(
        other
            .update_node(first + 100, "c:1", NodeState::Member)
            .await,
        Ok(false)
    );
    let again = other.register_node("meerkat@a", "a:4369").await;
    let again = again.expect("registers");
    assert!(again > first, "an ID is never reused");
    store.flush().await.expect("catches up");
    let nodes = store.nodes().await.expect("reads");
    let seen: Vec<_> = nodes
        .iter()
        .filter(|node| node.name == "meerkat@a")
        .map(|node| (node.id, node.address.as_str(), node.state))
        .collect();
    assert_eq!(
        seen,
        [
            (first, "a:99", NodeState::Removed),
            (again, "a:4369", NodeState::Joining),
        ]
    );
}
