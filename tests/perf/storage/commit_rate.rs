//! Benchmarks the commits of many nodes on one PostgreSQL server.
//!
//! ```text
//! cargo run --release -p meerkat-tests --example commit_rate [WRITERS [LATENCY_MS [SECONDS]]]
//! ```

use std::time::Duration;

use meerkat_tests::writers::Writers;

#[tokio::main(worker_threads = 2)]
async fn main() {
    let argument = |position: usize, default: u64| {
        let text = std::env::args().nth(position);
        text.map_or(default, |text| text.parse().expect("invalid number"))
    };
    let count = argument(1, 50) as usize;
    let latency = Duration::from_millis(argument(2, 2));
    let time = Duration::from_secs(argument(3, 5));
    let writers = Writers::start(count, latency).await;
    for count in [1, count] {
        let rate = writers.commit_rate(count, time).await;
        println!("{count:4} writers {rate:8.0} commits/s");
    }
}
