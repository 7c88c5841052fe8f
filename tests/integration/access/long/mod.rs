//! The tests that only the long form runs.

mod faults;

#[test]
fn access_follows_the_model_on_three_nodes() {
    super::run_seeds(3, 4);
}
