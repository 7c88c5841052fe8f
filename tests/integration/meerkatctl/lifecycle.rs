use std::os::unix::fs::PermissionsExt;
use std::thread;
use std::time::Duration;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use serde_json::json;

#[test]
fn started_waits_for_a_server_that_starts_later() {
    let mut server = ProcessServer::absent();
    let socket = server.socket().to_str().expect("UTF-8").to_owned();
    let waiting = thread::spawn(move || {
        meerkat_tests::process::server::tool(
            &["--socket", &socket, "started", "--timeout", "60"],
            "",
        )
        .done()
    });
    thread::sleep(Duration::from_millis(300));
    assert!(!waiting.is_finished());
    server.run(&[]);
    let output = waiting.join().expect("the thread finishes");
    assert!(
        output.starts_with("The server meerkat@") && output.ends_with(" is ready\n"),
        "{output}"
    );
    assert_eq!(
        server.json(&["started"])["server"]["started"]["ready"],
        true
    );
}

#[test]
fn status_reports_domains_and_listeners() {
    let server =
        ProcessServer::start_with(&[("MEERKAT__GENERAL__HOSTS", "localhost,capulet.example")]);
    let status = server.json(&["status"]);
    assert_eq!(
        server.json(&["server", "status"])["server"]["status"]["pid"],
        status["server"]["status"]["pid"]
    );
    let status = &status["server"]["status"];
    assert_eq!(status["statusCode"], "RUNNING");
    assert_eq!(status["version"], env!("CARGO_PKG_VERSION"));
    assert_eq!(status["hosts"], json!(["localhost", "capulet.example"]));
    assert_eq!(status["dataDir"], server.data().to_str().expect("UTF-8"));
    assert_eq!(
        (&status["sessions"], &status["ready"]),
        (&json!(0), &json!(true))
    );
    assert_eq!(status["clients"][0]["tls"], "none");
    assert_eq!(
        status["conditions"],
        json!(["store: good", "listeners: good"])
    );

    let text = server.ctl(&["status"]).done();
    let first = text.lines().next().expect("a line");
    let expected = format!(
        " is running, version {}, process {}, up ",
        env!("CARGO_PKG_VERSION"),
        status["pid"]
    );
    assert!(
        first.starts_with("The server meerkat@") && first.contains(&expected),
        "{text}"
    );
    assert!(
        text.contains("\n  serves    localhost, capulet.example\n"),
        "{text}"
    );
    assert!(
        text.contains(" (no TLS)\n") && text.contains("\n  sessions  0\n"),
        "{text}"
    );
    assert!(text.ends_with("\n  ready     yes\n"), "{text}");

    let version = env!("CARGO_PKG_VERSION");
    assert_eq!(
        server.ctl(&["version"]).done(),
        format!("meerkatctl {version}\nmeerkat {version}\n")
    );
    assert_eq!(
        server.json(&["version"]),
        json!({ "server": { "version": { "version": version } } })
    );
}

#[test]
fn stop_closes_the_streams_and_waits() {
    let mut server = ProcessServer::start();
    server.account("juliet");
    let port = server.client_port();
    let one = BlockingClient::login(port, "juliet", "balcony");
    let other = BlockingClient::login(port, "juliet", "chamber");
    assert_eq!(server.ctl(&["stop"]).done(), "The server has stopped\n");
    assert!(!server.socket().exists(), "the socket file still exists");
    assert_eq!(server.wait(), Some(0));
    for client in [one, other] {
        let final_error = client.rest();
        assert!(final_error.contains("<system-shutdown "), "{final_error}");
        assert!(final_error.ends_with("</stream:stream>"), "{final_error}");
    }
    assert_eq!(server.ctl(&["stop"]).code, 3);

    // The account survives a restart. This time, check the JSON output of `stop`.
    server.run(&[]);
    server.started();
    server
        .ctl(&["account", "checkUser", "--user", "juliet@localhost"])
        .done();
    assert_eq!(
        server.json(&["stop"]),
        json!({ "server": { "stop": "The server has stopped" } })
    );
    assert_eq!(server.wait(), Some(0));
}

#[test]
fn stop_without_waiting() {
    let mut server = ProcessServer::start();
    assert_eq!(
        server.ctl(&["stop", "--no-wait"]).done(),
        "The server is stopping\n"
    );
    assert_eq!(server.wait(), Some(0));
}

#[test]
fn sigterm_stops_the_server() {
    let mut server = ProcessServer::start();
    server.signal("-TERM");
    assert_eq!(server.wait(), Some(0));
    assert!(!server.socket().exists());
}

#[test]
fn control_socket_is_accessible_only_to_its_owner() {
    let server = ProcessServer::start();
    let mode = |path: &std::path::Path| {
        path.metadata()
            .expect("the path exists")
            .permissions()
            .mode()
            & 0o777
    };
    assert_eq!(mode(&server.socket()), 0o600);
    assert_eq!(mode(&server.data()), 0o700);
}

#[test]
fn stale_control_socket_is_replaced_and_a_live_one_is_not() {
    let mut server = ProcessServer::start();
    server.signal("-KILL");
    assert_eq!(server.wait(), None);
    assert!(server.socket().exists());
    assert_eq!(server.ctl(&["status"]).code, 3);
    server.run(&[]);
    server.started();

    // A second server uses the same data directory, but a different store.
    let output = server
        .command(&[("MEERKAT__STORAGE__MAIN", "memory")])
        .output()
        .expect("the process exits");
    assert_eq!(output.status.code(), Some(1));
    let error = String::from_utf8(output.stderr).expect("UTF-8");
    assert!(
        error.contains("a server is already listening on ") && error.contains("ctl.sock: stop it"),
        "{error}"
    );
    server.ctl(&["status"]).done();
}
