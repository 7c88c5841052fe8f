//! The rate limits of a listener. They delay, so these tests check only lower bounds on time.

use std::time::{Duration, Instant};

use meerkat_tests::client::BlockingClient;

use super::Monitored;

const THROTTLED: &str = "meerkat_refusals_total{bound=\"bytes_per_second\"}";

#[test]
fn new_connections_wait_for_their_turn() {
    let variables = [("MEERKAT__LISTEN__C2S__0__CONNECTIONS_PER_SECOND", "2")];
    let monitored = Monitored::start("", &variables, &[]);
    let started = Instant::now();
    for _ in 0..4 {
        BlockingClient::connected(monitored.address("clients", 0), "localhost");
    }
    assert!(started.elapsed() >= Duration::from_millis(950));
    assert!(monitored.metric("meerkat_refusals_total{bound=\"connections_per_second\"}") > 0);
}

#[test]
fn a_listener_has_its_own_limit_for_data() {
    let variables = [
        ("MEERKAT__LISTEN__C2S__0__BYTES_PER_SECOND", "100000"),
        ("MEERKAT__LISTEN__C2S__0__BURST_BYTES", "10000"),
        ("MEERKAT__LISTEN__COMPONENT__0__BYTES_PER_SECOND", "100000"),
        ("MEERKAT__LISTEN__COMPONENT__0__BURST_BYTES", "10000"),
    ];
    let settings = "component = [{ name = 'gateway.localhost', secret = 'a long random text' }]\n";
    let monitored = Monitored::start(settings, &variables, &[]);
    monitored.server.account("juliet");
    let juliet = BlockingClient::login(monitored.address("clients", 0), "juliet", "balcony");
    let address = monitored.address("components", 0);
    let gateway = BlockingClient::component(address, "gateway.localhost", "a long random text");
    let input = " ".repeat(60_000)
        + "<iq type='get' id='late' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>";
    for mut client in [juliet, gateway] {
        let (started, before) = (Instant::now(), monitored.metric(THROTTLED));
        client.send(&input);
        client.read_until("id='late'");
        assert!(started.elapsed() >= Duration::from_millis(300));
        assert!(monitored.metric(THROTTLED) > before);
    }
}
