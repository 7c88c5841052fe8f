//! Within ten seconds after all nodes are reachable again, they all have the same session table.

use std::time::Duration;

use cluster::{Cluster, Presence};
use tokio::time::sleep;

use super::sim::{FaultLevel, Sim, bind, for_seeds, jid};

/// Binds, updates and closes sessions on all nodes during network faults, while nodes crash and
/// restart.
fn run_with_faults(count: u32, seeds: u64) {
    for_seeds(seeds, count, |mut sim| async move {
        let mut clients = Vec::new();
        for id in sim.ids() {
            let member = sim.member(id);
            clients.push(tokio::spawn(async move {
                for number in 0..25 {
                    let address = jid(&format!("user{}@example.org/of-{id}", number % 10));
                    let Some(session) = bind(&member, &address).await else {
                        continue;
                    };
                    let _ = member.presence(&address, session, Presence::Willing).await;
                    if number % 3 == 0 {
                        let _ = member.close(&address, session).await;
                    }
                    sleep(Duration::from_millis(150)).await;
                }
            }));
        }
        sim.inject_faults(Duration::from_secs(10), FaultLevel::KillsAndWipes)
            .await;
        for client in clients {
            client.await.unwrap();
        }
        sim.within(Duration::from_secs(10), "agreement", Sim::is_converged)
            .await;
        sim
    });
}

#[test]
fn tables_converge_with_three_nodes() {
    run_with_faults(3, 4);
}

#[test]
fn tables_converge_with_five_nodes() {
    run_with_faults(5, 2);
}

#[test]
fn tables_converge_with_nine_nodes() {
    run_with_faults(9, 1);
}

#[test]
fn live_node_declared_down_restores_its_sessions() {
    for_seeds(6, 3, |mut sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let isolated = *ids.iter().find(|id| **id != leader).unwrap();
        let rest: Vec<u32> = ids.iter().copied().filter(|id| *id != isolated).collect();
        let member = sim.member(isolated);
        let old_boot = member.this_node().1;
        let kept = jid("romeo@montague.example/orchard");
        let taken = jid("juliet@capulet.example/balcony");
        let one = bind(&member, &kept).await.unwrap();
        let two = bind(&member, &taken).await.unwrap();
        member
            .presence(&kept, one, Presence::Willing)
            .await
            .unwrap();
        sim.partition(&[isolated], &rest);
        sim.within(Duration::from_secs(5), "session removal", |sim| {
            sim.member(leader).table().is_empty()
        })
        .await;
        let new = bind(&sim.member(leader), &taken).await.unwrap();
        let delay = Duration::from_millis(sim.random_below(5000));
        sleep(delay).await;
        sim.network.heal();
        sim.within(Duration::from_secs(10), "rejoin", |sim| {
            !sim.events(isolated).returned.lock().is_empty()
        })
        .await;
        let (boot, sessions) = sim.events(isolated).returned.lock()[0].clone();
        assert_eq!(sessions, [one]);
        assert_eq!(
            *sim.events(isolated).replaced.lock(),
            [two],
            "closed with conflict"
        );
        assert!(boot > old_boot);
        sim.within(Duration::from_secs(2), "agreement", Sim::tables_match)
            .await;
        let found = sim.member(leader).find(&kept.bare());
        assert_eq!(
            (found[0].session, found[0].presence),
            (one, Presence::Willing)
        );
        assert_eq!(sim.member(isolated).find(&taken.bare())[0].session, new);
        assert!(member.close(&kept, one).await.is_ok());
        assert!(member.find(&kept.bare()).is_empty());
        sim
    });
}
