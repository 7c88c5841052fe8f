//! Tests the model itself. Each opt-out key restores a fault (CHANGELOG.md, "Security fixes"),
//! which the model must find.

use crate::access::world::Adjust;
use crate::access::{explore, in_paused_time};

/// The number of seeds that `tests/run soak` runs with all fixes enabled.
const SEEDS: u64 = 200;

fn assert_found(opt_out: Adjust) {
    let found = (0..SEEDS).find_map(|seed| {
        let failure = in_paused_time(explore(1, seed, opt_out)).err()?;
        Some((seed, failure.disagreement))
    });
    let (seed, disagreement) = found.expect("no seed has found the fault");
    println!("seed {seed}: {disagreement}");
    assert!(disagreement.starts_with("the model forbids"));
}

#[test]
fn model_finds_access_that_outlives_a_password() {
    assert_found(|config| config.auth.password_change_ends_access = false);
}

#[test]
fn model_finds_a_user_who_registers_an_administrators_name() {
    assert_found(|config| config.modules.register.protect_admins = false);
}

#[test]
fn model_finds_rights_that_a_registration_inherits() {
    assert_found(|config| config.modules.register.inherit_rights = true);
}

#[test]
fn model_finds_a_stranger_who_becomes_a_member() {
    assert_found(|config| config.modules.muc.registration_grants_membership = true);
}

#[test]
fn model_finds_a_member_who_reads_without_the_password() {
    assert_found(|config| config.modules.muc.members_need_password = false);
}
