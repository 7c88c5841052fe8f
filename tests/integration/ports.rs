//! `free_port` never hands out a port twice: not to threads, not to other processes, and not to the
//! Python harnesses.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};

use meerkat_tests::ports::{ephemeral_range, free_port};

#[test]
fn threads_get_distinct_ports_outside_the_ephemeral_range() {
    let threads = [(); 8].map(|()| std::thread::spawn(|| [(); 8].map(|()| free_port())));
    let ports: BTreeSet<u16> = threads
        .into_iter()
        .flat_map(|thread| thread.join().expect("no panic"))
        .collect();
    assert_eq!(ports.len(), 64);
    for port in ports {
        assert!(!ephemeral_range().contains(&port), "{port}");
        TcpListener::bind(("127.0.0.1", port)).expect("the port is free");
    }
}

#[test]
fn rust_and_python_respect_each_others_reservations() {
    let before = free_port();
    let script = "import ports, sys; print(ports.free_port(), flush=True); sys.stdin.read()";
    let mut python = Command::new("python3");
    python
        .args(["-B", "-c", script])
        .current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("support/python"));
    let mut python = python
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("Python starts");
    let mut line = String::new();
    BufReader::new(python.stdout.take().expect("piped"))
        .read_line(&mut line)
        .expect("a line");
    let ports = BTreeSet::from([before, line.trim().parse().expect("a port"), free_port()]);
    // `wait` closes its input.
    assert!(python.wait().expect("it exits").success());
    assert_eq!(ports.len(), 3, "{ports:?}");
}

#[test]
fn a_range_without_a_usable_port_is_reported() {
    let reserved = free_port();
    let ephemeral = ephemeral_range();
    for (first, last) in [(reserved, reserved), ephemeral.into_inner()] {
        let mut child = Command::new(std::env::current_exe().expect("this program"));
        child.args([
            "--exact",
            "ports::threads_get_distinct_ports_outside_the_ephemeral_range",
        ]);
        let output = child
            .env("MEERKAT_PORTS", format!("{first}-{last}"))
            .output()
            .expect("it starts");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(
            text.contains(&format!("no free port in {first}..={last}")),
            "{text}"
        );
    }
}
