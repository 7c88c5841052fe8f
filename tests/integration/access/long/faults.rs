//! Tests the model itself: it must find a server that mishandles one kind of event.

use crate::access::cast::Name;
use crate::access::events::Event;
use crate::access::world::Fault;
use crate::access::{explore, in_paused_time};

/// The number of seeds that `tests/run soak` runs without a fault.
const SEEDS: u64 = 200;

fn assert_found(fault: Fault) {
    let found = (0..SEEDS).find_map(|seed| {
        let failure = in_paused_time(explore(1, seed, fault)).err()?;
        Some((seed, failure.disagreement))
    });
    let (seed, disagreement) = found.expect("no seed has found the fault");
    println!("seed {seed}: {disagreement}");
    assert!(disagreement.starts_with("the model forbids"));
}

#[test]
fn model_finds_access_that_outlives_a_password() {
    assert_found(|event| (!matches!(event, Event::ResetPassword(_))).then_some(event));
}

#[test]
fn model_finds_a_user_who_registers_an_administrators_name() {
    assert_found(|event| match event {
        Event::Register(Name::Admin) => Some(Event::Create(Name::Admin)),
        _ => Some(event),
    });
}

#[test]
fn model_finds_a_user_who_registers_a_name_that_other_servers_know() {
    assert_found(|event| match event {
        Event::Register(Name::Tybalt) => Some(Event::Create(Name::Tybalt)),
        _ => Some(event),
    });
}

#[test]
fn model_finds_a_link_that_outlives_its_token() {
    assert_found(|event| (event != Event::RevokeApiToken).then_some(event));
}

#[test]
fn model_finds_a_stranger_in_a_members_only_room() {
    assert_found(|event| (!matches!(event, Event::SetMembersOnly(.., true))).then_some(event));
}

#[test]
fn model_finds_a_user_who_reads_without_the_password() {
    assert_found(|event| (!matches!(event, Event::SetPassword(.., true))).then_some(event));
}
