//! The output of the server's first start.

use std::process::Command;

use meerkat_tests::process::server::{ProcessServer, run};

#[test]
fn startup_output_is_short_and_its_command_works_as_printed() {
    // No warning about the open-file limit of this machine.
    let server = ProcessServer::start_with(&[("MEERKAT__LIMITS__CONNECTIONS", "100")]);
    let log = server.log();
    let output: Vec<&str> = log
        .lines()
        .filter(|line| !line.contains("Z  INFO "))
        .collect();
    assert!(output.len() <= 13, "{log}");
    assert!(log.contains("`meerkatctl setup DOMAIN`"), "{log}");
    let version = env!("CARGO_PKG_VERSION");
    assert_eq!(output[0], format!("Meerkat {version} serves localhost"));
    let port = server.client_port().port();
    assert!(
        output.contains(&format!("  clients   127.0.0.1:{port} (no TLS)").as_str()),
        "{log}"
    );
    assert!(
        output.contains(&format!("  data      {}", server.data().display()).as_str()),
        "{log}"
    );

    let command = output
        .iter()
        .find(|line| line.contains("registerUser"))
        .expect("the command");
    let mut shell = Command::new("sh");
    // Simulate a second terminal, which lacks the server's environment variables.
    shell
        .args(["-c", command])
        .current_dir("/")
        .env_clear()
        .env("PATH", "/usr/bin:/bin");
    assert_eq!(
        run(shell, "secret\n").done(),
        "The account juliet@localhost was created\n"
    );
}

#[test]
fn startup_failure_reports_its_cause() {
    let server = ProcessServer::start();
    let port = server.client_port().port().to_string();
    let other = ProcessServer::absent();
    let output = other
        .command(&[("MEERKAT__LISTEN__C2S__0__PORT", &port)])
        .output()
        .expect("the process exits");
    assert_eq!(output.status.code(), Some(1));
    let error = String::from_utf8(output.stderr).expect("UTF-8");
    let expected = format!("meerkat: cannot listen on 127.0.0.1:{port} (listen.c2s[0].port): ");
    assert!(error.starts_with(&expected), "{error}");
    assert!(!other.socket().exists(), "the control socket is removed");
}
