//! The tests that only the long form runs.

mod faults;
mod missed_events;

#[test]
fn access_follows_the_model_on_one_node() {
    super::run_seeds(1, 4);
}

#[test]
fn access_follows_the_model_on_three_nodes() {
    super::run_seeds(3, 4);
}
