//! Property tests of parsing: which input is accepted, how it is interpreted, and what it costs.
//!
//! Inputs are generated from a tape of random bytes (`tape`), so that the fuzz targets can share
//! the generators.

mod addresses;
mod cost;
mod cuts;
mod oracle;
mod recipients;
mod rxml;
mod tape;

/// Returns a configuration for `count` cases from a fixed seed. `PROPTEST_CASES` selects another
/// number, from a random seed.
fn cases(count: u32) -> proptest::test_runner::Config {
    let config = proptest::test_runner::Config::default();
    match std::env::var_os("PROPTEST_CASES") {
        Some(_) => config,
        None => proptest::test_runner::Config {
            cases: count,
            rng_seed: proptest::test_runner::RngSeed::Fixed(1),
            ..config
        },
    }
}
