//! Diagnostics at startup and from `meerkat --check`, and problems that do not prevent a start.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, chown};
use std::process::Command;

use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::{ProcessServer, binaries, on_terminal, run, tool};

/// Runs its arguments in a network namespace in which another program has port 9100.
const PORT_TAKEN: [&str; 5] = [
    "unshare",
    "--net",
    "python3",
    "-c",
    "import os, socket, sys; os.system('ip link set lo up'); taken = socket.create_server(('', 9100)); \
     taken.set_inheritable(True); os.execv(sys.argv[1], sys.argv[1:])",
];
const METRICS_PORT: &str = "MEERKAT__LISTEN__METRICS__0__PORT";

#[test]
fn a_permission_error_names_the_owner_and_the_user() {
    let server = ProcessServer::absent();
    fs::set_permissions(server.folder(), Permissions::from_mode(0o755)).expect("our directory");
    fs::create_dir(server.data()).expect("a directory");
    fs::set_permissions(server.data(), Permissions::from_mode(0o755)).expect("our directory");
    // The binaries may be in a directory that the user cannot enter, so the shell opens them first.
    let user = [
        "sh",
        "-c",
        "exec setpriv --reuid 4321 --regid 4322 --clear-groups /proc/self/fd/3 \"$@\" 3<\"$0\"",
    ];
    let expected = |name: &str, mode: &str| {
        format!(
            "{}{name} belongs to user root (0) and group root (0) with mode {mode}, and this process runs as user \
             4321 with group 4322, which cannot write to it",
            server.data().display()
        )
    };
    let output = run(server.wrapped(&user, &[]), "");
    assert!(
        output.code == 1 && output.error.contains(&expected("", "0755")),
        "{}",
        output.error
    );
    assert!(
        output.error.contains("chown -R 4321:4322") && output.error.contains("fsGroup"),
        "{}",
        output.error
    );
    let mut migrate = Command::new(user[0]);
    migrate
        .args(&user[1..])
        .arg(&binaries().tool)
        .args(["db", "migrate", "--data"])
        .arg(server.data());
    let reason = run(migrate, "").refused();
    assert!(reason.contains(&expected("", "0755")), "{reason}");

    chown(server.data(), Some(4321), None).expect("the tests run as root");
    let database = server.file("data/meerkat.db", "");
    fs::set_permissions(database, Permissions::from_mode(0o600)).expect("our file");
    let output = run(server.wrapped(&user, &[]), "");
    assert!(
        output.code == 1 && output.error.contains(&expected("/meerkat.db", "0600")),
        "{}",
        output.error
    );
}

#[test]
fn check_reports_unreadable_files_and_prints_a_summary_on_a_terminal() {
    let server = ProcessServer::absent();
    let readable = server.file("ca.pem", "");
    let folder = server.folder();
    let text = format!(
        "[general]\nhosts = ['example.org']\n[s2s]\nca = {readable:?}\n[storage.disk]\npath = 'not-yet'\n\
         [[tls.certificates]]\ncertificate = 'missing.crt'\nkey = {folder:?}\n"
    );
    let check = || {
        let mut command = Command::new(&binaries().server);
        command
            .arg("--check")
            .arg("--config")
            .arg(server.file("meerkat.toml", &text));
        command
    };
    let output = run(check(), "");
    let warnings = format!(
        "# warning: tls.certificates[0].certificate: cannot read missing.crt: No such file or directory (os error 2)\n\
         # warning: tls.certificates[0].key: cannot read {}: is a directory\n",
        folder.display()
    );
    let out = output.done();
    assert!(
        out.contains("\n[limits]\n") && out.contains(&warnings),
        "{out}"
    );
    assert!(
        out.lines()
            .last()
            .is_some_and(|line| line.starts_with("# The configuration (")),
        "{out}"
    );

    let output = on_terminal(&check());
    assert!(
        output.code == 0 && output.out.lines().count() < 12,
        "{}",
        output.out
    );
    assert!(
        output.out.contains("general.hosts = [\"example.org\"]"),
        "{}",
        output.out
    );
    assert!(
        output
            .out
            .trim_end()
            .ends_with("meerkat.toml) is valid, with 2 warnings."),
        "{}",
        output.out
    );
}

#[test]
fn offline_commands_do_not_change_the_cluster_of_a_starting_server() {
    let mut server = ProcessServer::absent();
    let data = server.data();
    fs::create_dir_all(data.join("cluster")).expect("a directory");
    // The server waits for this database, and has no control socket in the meantime.
    let url = format!("postgres://meerkat@127.0.0.1:{}/meerkat", free_port());
    server.run(&[("MEERKAT__STORAGE__POSTGRES__URL", &url)]);
    server.wait_for_log("the main store is");
    let offline = |words: &[&str]| {
        tool(
            &[words, &["--data", data.to_str().expect("UTF-8")]].concat(),
            "",
        )
    };
    for words in [
        &["db", "forgetCluster"][..],
        &["cluster", "bootstrap", "--force"],
    ] {
        let output = offline(words).refused();
        assert!(
            output.contains("a server is starting or running"),
            "{output}"
        );
    }
    server.signal("-KILL");
    server.wait();
    assert!(offline(&["db", "forgetCluster"]).done().contains("Deleted"));
}

mod long {
    use super::*;

    #[test]
    fn doctor_checks_a_server_that_waits_for_its_database() {
        let mut server = ProcessServer::absent();
        let text = format!(
            "[storage.postgres]\nurl = 'postgres://meerkat@127.0.0.1:{}/meerkat'\n",
            free_port()
        );
        let (config, data) = (server.file("waiting.toml", &text), server.data());
        let [config, data] = [&config, &data].map(|path| path.to_str().expect("UTF-8"));
        let port = free_port().to_string();
        server.run(&[("MEERKAT_CONFIG", config), (METRICS_PORT, port.as_str())]);
        server.wait_for_log("the main store is");
        let mut doctor = Command::new(&binaries().tool);
        doctor.args(["doctor", "--config", config, "--data", data]);
        doctor.env(METRICS_PORT, &port).env_remove("MEERKAT_CTL");
        let report = run(doctor, "").out;
        assert!(report.starts_with("FAILED   startup "), "{report}");
        assert!(report.contains("FAILED   postgres "), "{report}");
        for text in ["another program", "no server is running"] {
            assert!(!report.contains(text), "{report}");
        }
    }

    #[test]
    fn only_a_configured_metrics_port_has_to_be_free() {
        for variables in [&[][..], &[("MEERKAT__LISTEN__METRICS__0__IP", "127.0.0.1")]] {
            let mut server = ProcessServer::absent();
            let mut command = server.wrapped(&PORT_TAKEN, variables);
            command.env_remove(METRICS_PORT);
            server.spawn(command);
            server.started();
            let log = server.log();
            assert_eq!(
                log.matches(":9100 (listen.metrics[0].port)").count(),
                1,
                "{log}"
            );
            let report = server.ctl(&["doctor"]).out;
            assert!(
                report.contains("the default port was in use at start-up"),
                "{report}"
            );
        }
        let server = ProcessServer::absent();
        let mut doctor = Command::new(PORT_TAKEN[0]);
        doctor
            .args(&PORT_TAKEN[1..])
            .arg(&binaries().tool)
            .args(["doctor", "--data"])
            .arg(server.data());
        let report = run(doctor, "").out;
        assert!(
            report
                .lines()
                .any(|line| line.starts_with("warning  metrics [::]:9100")),
            "{report}"
        );
        let output = run(server.wrapped(&PORT_TAKEN, &[(METRICS_PORT, "9100")]), "");
        assert!(
            output.code == 1 && output.error.contains("cannot listen on [::]:9100"),
            "{}",
            output.error
        );
    }

    #[test]
    fn the_first_lines_advise_an_account_only_where_one_can_be_created() {
        let log = |hosts| {
            ProcessServer::start_with(&[
                ("MEERKAT__GENERAL__HOSTS", hosts),
                ("MEERKAT__DOMAIN__0__NAME", "guests.example.org"),
                ("MEERKAT__DOMAIN__0__AUTH__DIRECTORY", "anonymous"),
            ])
            .log()
        };
        let both = log("[\"guests.example.org\", \"localhost\"]");
        assert!(both.contains("registerUser --domain localhost "), "{both}");
        let guests = log("[\"guests.example.org\"]");
        assert!(!guests.contains("registerUser"), "{guests}");
        assert!(guests.contains("anonymously"), "{guests}");
    }

    #[test]
    fn the_first_lines_have_the_urls_of_the_domain() {
        let domain = ("MEERKAT__GENERAL__HOSTS", "[\"example.org\"]");
        let log = ProcessServer::start_with(&[domain]).log();
        assert!(log.contains("  HTTP      https://example.org:"), "{log}");
        assert!(
            !log.contains("https://localhost") && !log.contains("Ctrl-C") && !log.contains("setup"),
            "{log}"
        );
        let log = ProcessServer::start_with(&[
            domain,
            ("MEERKAT__GENERAL__HTTP_URL", "https://chat.example.org"),
        ])
        .log();
        assert!(
            log.contains("  HTTP      https://chat.example.org/ ("),
            "{log}"
        );
    }
}
