//! Tests of the number of commits that subscriptions take.

use futures_util::future::join_all;
use meerkat_storage::subscription::SubscriptionType;

use super::*;

const CLIENTS: usize = 11;
const ROUNDS: usize = 10;

/// Half of the clients start while the first commit is running. They must not stay a group of their
/// own, which would double the commits.
#[tokio::test]
async fn concurrent_clients_share_each_commit() {
    let place = TestDir::new();
    let (store, seen) = place.open_observed().await;
    let mut owners = Vec::new();
    for client in 0..CLIENTS {
        owners.push(account(&store, &format!("user{client}@example.com")).await);
    }
    let before = seen.0.lock().len();
    let jid = |text: String| BareJid::parse(&text).expect("a JID");
    let client = async |client: usize| {
        for _ in 0..client % 2 * 3 {
            tokio::task::yield_now().await;
        }
        for round in 0..ROUNDS {
            let subscribe = Write::Subscribe {
                from: jid(format!("user{client}@example.com")),
                to: jid(format!("contact{round}@example.net")),
                verb: SubscriptionType::Subscribe,
                from_is_local: true,
                to_is_local: false,
                stanza: Bytes::from("<presence type='subscribe'/>"),
                limits: RosterLimits::NONE,
            };
            store.write(subscribe).await.expect("writes");
        }
    };
    join_all((0..CLIENTS).map(client)).await;

    let commits = seen.0.lock()[before..].to_vec();
    assert!(commits.len() <= ROUNDS + 2, "{commits:?}");
    for owner in owners {
        let roster = store.roster(owner).await.expect("reads");
        assert_eq!(
            (roster.items.len(), roster.version.counter),
            (ROUNDS, ROUNDS as u64)
        );
    }
}
