//! A new leader is elected within five seconds after the leader crashes.

use std::time::Duration;

use super::sim::{bind, for_one_seed, jid};

#[test]
fn three_nodes_elect_a_leader_after_each_of_200_leader_crashes() {
    for_one_seed(3, |mut sim| async move {
        let mut longest = Duration::ZERO;
        let mut total = Duration::ZERO;
        for kill in 0..200 {
            let ids = sim.ids();
            let leader = sim.leader_of(&ids).unwrap();
            sim.kill(leader).await;
            let rest: Vec<u32> = ids.into_iter().filter(|id| *id != leader).collect();
            let limit = Duration::from_secs(5);
            let elapsed = sim
                .within(limit, "leader", |sim| sim.leader_of(&rest).is_some())
                .await;
            longest = longest.max(elapsed);
            total += elapsed;
            sim.start(leader).await;
            let all = sim.ids();
            sim.within(limit, "common leader", |sim| {
                let led_by = sim.leader_of(&all);
                sim.members()
                    .all(|(_, m)| m.status().leader.map(|l| l.0) == led_by && led_by.is_some())
            })
            .await;
            // Check that the leader can commit.
            if kill % 20 == 0 {
                let member = sim.member(leader);
                assert!(member.is_up_within(Duration::from_secs(5)).await);
                assert!(
                    bind(&member, &jid("romeo@montague.example/orchard"))
                        .await
                        .is_some()
                );
            }
        }
        println!("longest {longest:?}, on average {:?}", total / 200);
        sim
    });
}
