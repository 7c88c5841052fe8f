//! The harness of the Rust tests: servers, the XMPP client, external services, waiting, and the
//! scenario language (tests/README.md).

pub mod client;
pub mod failing_sync;
pub mod faulty_store;
pub mod files;
pub mod in_process;
pub mod ports;
pub mod process;
pub mod proxy;
pub mod pubsub;
pub mod random;
pub mod released;
pub mod replicas;
pub mod samples;
pub mod scenario;
pub mod seeds;
pub mod services;
pub mod speed;
pub mod wait;
pub mod writers;
pub mod xml;

/// Reports that a test cannot run on this machine. The last line of `tests/run` has the reason.
pub fn skip(reason: &str) {
    // The test runner would capture `eprintln!`, and discard it because the test passes.
    let line = format!("\nskipped: {reason}\n");
    std::io::Write::write_all(&mut std::io::stderr(), line.as_bytes()).expect("standard error");
}

/// Returns a size that `tests/runner/suite/forms.py` sets in an environment variable, or `usual`.
pub fn parameter(variable: &str, usual: u64) -> u64 {
    std::env::var(variable).map_or(usual, |text| {
        text.parse()
            .unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}"))
    })
}
