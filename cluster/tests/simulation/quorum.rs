//! Without a quorum, binds fail but lookups still work.

use std::time::Duration;

use cluster::{Cluster, ClusterError, Presence};
use tokio::time::Instant;

use super::sim::{bind, for_seeds, jid};

#[test]
fn minority_refuses_binds_but_serves_lookups() {
    for_seeds(4, 3, |mut sim| async move {
        let romeo = jid("romeo@montague.example/orchard");
        let juliet = jid("juliet@capulet.example/balcony");
        let alone = sim.random_node();
        let others: Vec<u32> = sim.ids().into_iter().filter(|id| *id != alone).collect();
        let member = sim.member(alone);
        let session = bind(&member, &romeo).await.unwrap();
        sim.partition(&[alone], &others);
        let started = Instant::now();
        let refused = member.open(&juliet, member.next_session()).await;
        assert_eq!(refused, Err(ClusterError::NoQuorum));
        assert!(started.elapsed() <= sim.settings.quorum_wait + Duration::from_millis(100));
        assert_eq!(
            member.find(&romeo.bare())[0].session,
            session,
            "lookups still work"
        );
        assert_eq!(
            member.presence(&romeo, session, Presence::Willing).await,
            Err(ClusterError::NoQuorum),
            "the presence change fails but stays queued"
        );
        // The other nodes have a quorum, and accept binds after at most an election.
        let other = sim.member(others[0]);
        assert!(bind(&other, &juliet).await.is_some());

        sim.network.heal();
        sim.within(Duration::from_secs(10), "agreement", |sim| {
            let found = sim.member(others[0]).find(&romeo.bare());
            found.len() == 1 && found[0].presence == Presence::Willing && sim.tables_match()
        })
        .await;
        assert_eq!(
            other.find(&juliet.bare()).len(),
            1,
            "the refused bind replaced no session"
        );
        sim
    });
}

#[test]
fn refused_bind_leaves_no_session() {
    for_seeds(4, 3, |mut sim| async move {
        let romeo = jid("romeo@montague.example/orchard");
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let others: Vec<u32> = ids.iter().copied().filter(|id| *id != leader).collect();
        // The isolated leader can still append the bind to its own log, and may replicate it after
        // the partition heals.
        sim.partition(&[leader], &others);
        let member = sim.member(leader);
        assert_eq!(bind(&member, &romeo).await, None);
        if sim.random_below(2) == 0 {
            tokio::time::sleep(Duration::from_millis(sim.random_below(3000))).await;
        }
        sim.network.heal();
        assert!(member.is_up_within(Duration::from_secs(10)).await);
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert!(sim.tables_match());
        assert!(member.find(&romeo.bare()).is_empty());
        sim
    });
}

/// The partition heals before the node is declared down, so its pending proposals are still valid.
#[test]
fn refused_bind_replaces_no_session_after_the_partition_heals() {
    for_seeds(4, 3, |sim| async move {
        let juliet = jid("juliet@capulet.example/balcony");
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let alone = *ids.iter().find(|id| **id != leader).unwrap();
        let rest: Vec<u32> = ids.iter().copied().filter(|id| *id != alone).collect();
        sim.partition(&[alone], &rest);
        let member = sim.member(alone);
        let refused = tokio::spawn({
            let member = member.clone();
            let juliet = juliet.clone();
            async move { bind(&member, &juliet).await }
        });
        tokio::time::sleep(Duration::from_secs(1)).await;
        let new = bind(&sim.member(leader), &juliet).await.unwrap();
        assert_eq!(refused.await.unwrap(), None);
        sim.network.heal();
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert!(
            sim.events(alone).returned.lock().is_empty(),
            "the node was never declared down"
        );
        assert!(sim.tables_match());
        let found = member.find(&juliet.bare());
        assert_eq!(found.iter().map(|e| e.session).collect::<Vec<_>>(), [new]);
        sim
    });
}

/// The followers still answer heartbeats, which need no sync.
#[test]
fn leader_has_no_quorum_while_the_disks_of_both_followers_hang() {
    for_seeds(4, 3, |mut sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let followers = ids.into_iter().filter(|id| *id != leader);
        let disks = Vec::from_iter(followers.map(|id| sim.disk(id)));
        let set_sync_time = |seconds| {
            for disk in &disks {
                disk.set_flush_delay(Duration::from_secs(seconds));
            }
        };
        set_sync_time(20);
        let member = sim.member(leader);
        assert!(
            bind(&member, &jid("romeo@montague.example/orchard"))
                .await
                .is_none()
        );
        sim.within(Duration::from_secs(2), "no quorum", |_| {
            !member.status().has_quorum
        })
        .await;
        set_sync_time(0);
        sim.within(Duration::from_mins(1), "a quorum", |_| {
            member.status().has_quorum
        })
        .await;
        sim
    });
}
