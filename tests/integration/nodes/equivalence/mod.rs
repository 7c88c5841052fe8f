//! One random script runs on one node, and on three with random placement. Every client must
//! observe the same after each step (delivery: one-server).
//!
//! A script with a difference is shrunk before it is printed. `MEERKAT_SEED` repeats it.

mod device;
mod exceptions;
mod known;
mod observation;
mod script;
mod stanzas;

use std::fmt::Write;
use std::path::Path;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_storage::Subscription;
use meerkat_tests::in_process::server::InProcessServer;
use meerkat_tests::seeds::seeds;
use tokio::time::Instant;

use super::{bare, paused_runtime};
use device::Device;
use observation::Observer;
use script::{ACCOUNTS, Address, CONTACTS, Script, Step};

/// The time for each step. None of the server's timers is a multiple of it, so a timer expires in
/// the same step in both runs.
const STEP_TIME: Duration = Duration::from_millis(330);
/// Shrinking stops after this many attempts.
const SHRINK_ATTEMPTS: usize = 200;

/// The lines that each device has observed in one step, in the order of `Address::all`.
type Observations = Vec<Vec<String>>;

/// The first step after which a device has observed something else on three nodes.
struct Difference {
    step: usize,
    on_one: Observations,
    on_three: Observations,
}

fn compare(script: &Script) -> Option<Difference> {
    let [one, mut three] = [1, 3].map(|nodes| paused_runtime().block_on(run(script, nodes)));
    if script.allows_exceptions {
        exceptions::remove(script, &one, &mut three);
    }
    let mut steps = one.into_iter().zip(three).enumerate();
    let (step, (on_one, on_three)) = steps.find(|(_, (one, three))| one != three)?;
    Some(Difference {
        step,
        on_one,
        on_three,
    })
}

async fn run(script: &Script, nodes: usize) -> Vec<Observations> {
    let config = meerkat_config::parse(script.config, Path::new("the script"), &[]);
    let config = config.expect("a valid configuration");
    let server = InProcessServer::new(config, nodes).await.expect("a server");
    for name in ACCOUNTS {
        let created = server.create_account(&bare(name)).await;
        created.expect("an account");
    }
    for (one, other) in CONTACTS {
        for (owner, contact) in [(bare(one), bare(other)), (bare(other), bare(one))] {
            let put = server.put_contact(&owner, &contact, Subscription::Both);
            put.await.expect("a contact");
        }
    }
    // The nodes become candidates for owning rooms.
    tokio::time::sleep(Duration::from_secs(2)).await;

    let mut devices: Vec<Device> = Address::all().map(Device::new).collect();
    let mut observer = Observer::default();
    let mut observed = Vec::new();
    for step in &script.steps {
        let end = Instant::now() + STEP_TIME;
        let actor = &mut devices[step.device.index()];
        actor.perform(&step.action, &server).await;
        let received = join_all(
            devices
                .iter_mut()
                .map(|device| device.listen(step.number, end)),
        )
        .await;
        let lines = received.into_iter().map(|all| observer.lines(all));
        observed.push(lines.collect());
        tokio::time::sleep_until(end).await;
    }
    observed
}

/// Removes ever smaller runs of steps, as long as a difference remains.
fn shrink(mut script: Script, mut difference: Difference) -> (Script, Difference) {
    script.steps.truncate(difference.step + 1);
    let (mut size, mut start) = (script.steps.len().div_ceil(2), 0);
    for _ in 0..SHRINK_ATTEMPTS {
        if start >= difference.step {
            if size == 1 {
                break;
            }
            (size, start) = (size.div_ceil(2), 0);
        }
        let mut shorter = script.clone();
        shorter
            .steps
            .drain(start..(start + size).min(difference.step));
        match compare(&shorter) {
            Some(remaining) => {
                shorter.steps.truncate(remaining.step + 1);
                (script, difference) = (shorter, remaining);
            }
            None => start += size,
        }
    }
    (script, difference)
}

fn describe(script: &Script, difference: &Difference) -> String {
    let mut text = format!("configuration: {:?}\n", script.config);
    for Step { device, action, .. } in &script.steps {
        let _ = writeln!(text, "  {device}: {action:?}");
    }
    let observed = difference.on_one.iter().zip(&difference.on_three);
    for (device, (one, three)) in Address::all().zip(observed) {
        if one == three {
            continue;
        }
        for (nodes, own, other) in [("one node", one, three), ("three nodes", three, one)] {
            let _ = writeln!(text, "{device} on {nodes}:");
            for line in own {
                let mark = if other.contains(line) { ' ' } else { '!' };
                let _ = writeln!(text, "{mark} {line}");
            }
        }
    }
    text
}

mod long {
    use super::*;

    #[test]
    fn three_nodes_behave_like_one_server() {
        let mut failed = Vec::new();
        for seed in seeds(0..3) {
            let script = Script::generate(seed);
            if let Some(difference) = compare(&script) {
                let (script, difference) = shrink(script, difference);
                println!("seed {seed}\n{}", describe(&script, &difference));
                failed.push(seed);
            }
        }
        assert!(failed.is_empty(), "these seeds differ: {failed:?}");
    }
}
