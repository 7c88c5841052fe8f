//! A committed message is delivered, or is still in the offline queue.

use std::collections::BTreeSet;

use meerkat_storage::{MessageId, OfflineQueue};

use super::Simulation;

pub async fn check(play: &Simulation) {
    for (number, to) in &play.saved {
        let is_kept =
            play.has_arrived(*number, to) || offline_messages(play, to).await.contains(number);
        assert!(is_kept, "{number} to {to} is lost");
    }
}

async fn offline_messages(play: &Simulation, account: &str) -> BTreeSet<u64> {
    let number = play.cluster.nodes[0].account(account).await;
    let waiting = play
        .cluster
        .store
        .waiting(number, MessageId(0), 1_000)
        .await
        .expect("a store");
    let stanzas = waiting
        .iter()
        .map(|saved| xmpp_core::Stanza::read_trusted(&saved.stanza).expect("a stanza"));
    stanzas
        .filter_map(|stanza| stanza.id.as_deref().and_then(|id| id.parse().ok()))
        .collect()
}
