//! `meerkatctl doctor` on real deployments, both healthy and misconfigured
//! (docs/operate/doctor.md).

use std::net::TcpListener;
use std::path::{Path, PathBuf};

use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, run};
use meerkat_tests::services::names::NameServer;
use meerkat_tests::services::postgres::PostgresServer;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use serde_json::Value;

/// Runs `meerkatctl doctor` on the server's data directory, with the given environment variables.
pub fn doctor(
    server: &ProcessServer,
    variables: &[(&str, &str)],
    arguments: &[&str],
) -> CommandOutput {
    let mut command = std::process::Command::new(&binaries().tool);
    command
        .arg("doctor")
        .args(arguments)
        .arg("--data")
        .arg(server.data());
    for name in ["MEERKAT_CTL", "MEERKAT_CONFIG", "MEERKAT_DATA"] {
        command.env_remove(name);
    }
    command.envs(variables.iter().copied());
    run(command, "")
}

/// Returns the findings of a check, each formatted as `level seen`.
pub fn of<'a>(report: &'a Value, check: &str) -> Vec<String> {
    let findings = report["data"]["server"]["doctor"]["findings"]
        .as_array()
        .expect("a list");
    let text = |value: &'a Value| value.as_str().unwrap_or_default();
    let of_check = findings
        .iter()
        .filter(|finding| text(&finding["check"]) == check);
    of_check
        .map(|finding| format!("{} {}", text(&finding["level"]), text(&finding["seen"])))
        .collect()
}

#[track_caller]
pub fn expect(report: &Value, check: &str, expected: &str) {
    let found = of(report, check);
    assert!(
        found.iter().any(|output| output.contains(expected)),
        "{check}: {expected}\nis not in\n{report:#}"
    );
}

pub fn json(output: &CommandOutput) -> Value {
    serde_json::from_str(&output.out)
        .unwrap_or_else(|_| panic!("{:?} {}", output.out, output.error))
}

/// Creates a certificate signed by a new CA. Returns the paths of the certificate and its key. The
/// CA certificate is written to `NAME.authority` in the same directory.
pub fn certificate(
    folder: &Path,
    name: &str,
    hosts: &[&str],
    years: (i32, i32),
) -> (PathBuf, PathBuf) {
    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    let authority = CertifiedIssuer::self_signed(authority, key).expect("signs");
    let mut params =
        CertificateParams::new(hosts.iter().map(ToString::to_string).collect::<Vec<_>>())
            .expect("names");
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = rcgen::date_time_ymd(years.0, 1, 1);
    params.not_after = rcgen::date_time_ymd(years.1, 1, 1);
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    let signed = params.signed_by(&key, &authority).expect("signs");
    let file = |suffix: &str, text: String| {
        let file = folder.join(format!("{name}.{suffix}"));
        meerkat_base::atomic_file::write(&file, text.as_bytes(), 0o600).expect("a file");
        file
    };
    file("authority", authority.pem());
    (file("crt", signed.pem()), file("key", key.serialize_pem()))
}

#[test]
fn healthy_deployment_passes() {
    let mut server = ProcessServer::absent();
    let starttls = free_port();
    let direct = free_port();
    let s2s = free_port();
    let names = NameServer::start(&[
        format!("_xmpp-server._tcp.example.test. 60 IN SRV 0 5 {s2s} xmpp.example.test."),
        format!("_xmpp-client._tcp.example.test. 60 IN SRV 0 5 {starttls} xmpp.example.test."),
        format!("_xmpps-client._tcp.example.test. 60 IN SRV 0 5 {direct} xmpp.example.test."),
        "xmpp.example.test. 60 IN A 127.0.0.1".to_owned(),
        "xmpp.example.test. 60 IN AAAA ::1".to_owned(),
        "example.test. 60 IN A 127.0.0.1".to_owned(),
        format!(
            "_xmpp-server._tcp.conference.example.test. 60 IN SRV 0 5 {s2s} xmpp.example.test."
        ),
        format!("_xmpp-server._tcp.pubsub.example.test. 60 IN SRV 0 5 {s2s} xmpp.example.test."),
    ]);
    let postgres = PostgresServer::start("");
    let url = postgres.url("postgres");
    let hosts = [
        "example.test",
        "conference.example.test",
        "pubsub.example.test",
    ];
    let (certificate, key) = certificate(server.folder(), "good", &hosts, (2020, 4000));
    server.file("converse.min.js", "");
    let authority = server.folder().join("good.authority");
    let text = |value: &dyn std::fmt::Display| value.to_string();
    let variables = [
        ("MEERKAT__GENERAL__HOSTS", "example.test".to_owned()),
        ("MEERKAT__GENERAL__ADMINS", "admin@example.test".to_owned()),
        (
            "MEERKAT__MODULES__WEB_CLIENT__PATH",
            text(&server.folder().display()),
        ),
        ("MEERKAT__LISTEN__C2S__0__IP", "::".to_owned()),
        ("MEERKAT__GENERAL__DATA_DIR", text(&server.data().display())),
        ("MEERKAT__GENERAL__NAME_SERVERS", text(&names.address())),
        ("MEERKAT__LISTEN__C2S__0__PORT", text(&starttls)),
        ("MEERKAT__LISTEN__C2S__0__TLS", "starttls".to_owned()),
        ("MEERKAT__LISTEN__C2S__1__PORT", text(&direct)),
        ("MEERKAT__LISTEN__S2S__0__PORT", text(&s2s)),
        // Without a server, `doctor` binds every configured port. Another program may have the
        // default ones.
        ("MEERKAT__LISTEN__S2S__1__PORT", "0".to_owned()),
        ("MEERKAT__LISTEN__COMPONENT__0__PORT", "0".to_owned()),
        ("MEERKAT__LISTEN__ADMIN__0__PORT", "0".to_owned()),
        ("MEERKAT__LISTEN__HTTP__0__PORT", "0".to_owned()),
        ("MEERKAT__LISTEN__HTTP__1__PORT", "0".to_owned()),
        ("MEERKAT__LISTEN__METRICS__0__PORT", "0".to_owned()),
        ("MEERKAT__LIMITS__CONNECTIONS", "100".to_owned()),
        ("MEERKAT__LIMITS__CONNECTIONS_PER_ADDRESS", "50".to_owned()),
        (
            "MEERKAT__TLS__CERTIFICATES__0__CERTIFICATE",
            text(&certificate.display()),
        ),
        ("MEERKAT__TLS__CERTIFICATES__0__KEY", text(&key.display())),
        ("MEERKAT__STORAGE__MAIN", "postgres".to_owned()),
        ("MEERKAT__STORAGE__POSTGRES__URL", url),
        // The system's trusted CAs.
        ("SSL_CERT_FILE", text(&authority.display())),
    ];
    let variables: Vec<(&str, &str)> = variables
        .iter()
        .map(|(name, value)| (*name, &**value))
        .collect();

    // Before the server starts.
    let before = doctor(&server, &variables, &["--json"]);
    let report = json(&before);
    assert_eq!(before.code, 0, "{report:#}");
    expect(&report, "configuration", "no server is running");
    expect(
        &report,
        "dns example.test",
        &format!("ok clients are sent to xmpp.example.test:{starttls} (127.0.0.1, ::1)"),
    );
    expect(
        &report,
        "certificate example.test",
        "good.crt covers this domain",
    );
    expect(
        &report,
        &format!("c2s [::]:{starttls}"),
        "ok the port is free",
    );
    expect(&report, "postgres", "its schema is 0");

    server.run(&variables);
    server.started();
    let after = doctor(&server, &variables, &["--json"]);
    let report = json(&after);
    assert_eq!(after.code, 0, "{report:#}");
    assert_eq!(report["data"]["server"]["doctor"]["failed"], 0);
    expect(
        &report,
        "configuration",
        "ok no file (using the defaults): valid, and in use by the server",
    );
    expect(&report, "credentials", "ok no default password is used");
    expect(
        &report,
        &format!("c2s [::]:{starttls}"),
        "ok stream, STARTTLS, TLS 1.3, stream, in",
    );
    expect(
        &report,
        &format!("c2s [::]:{direct}"),
        "ok TLS 1.3, stream, in",
    );
    expect(
        &report,
        "postgres",
        &format!(
            "ok the database postgres at 127.0.0.1:{} (storage.postgres.url): PostgreSQL 15.",
            postgres.port()
        ),
    );
    expect(&report, "postgres", "a row was written, read and deleted");
    for feature in [
        "chat",
        "rooms",
        "pubsub",
        "federation",
        "uploads",
        "invitations",
        "web client",
    ] {
        expect(
            &report,
            &format!("{feature} example.test"),
            "reaches this server",
        );
    }
    expect(
        &report,
        "administrator",
        "warning admin@example.test has no account",
    );
    expect(&report, "clock", "ok the clock of the database");
    let findings = report["data"]["server"]["doctor"]["findings"]
        .as_array()
        .expect("a list");
    let kinds = |word: &str| {
        findings
            .iter()
            .filter(|f| {
                f["check"]
                    .as_str()
                    .is_some_and(|check| check.starts_with(word))
            })
            .count()
    };
    assert_eq!(
        (
            kinds("http"),
            kinds("metrics"),
            kinds("disk"),
            kinds("memory"),
            kinds("limits")
        ),
        (2, 1, 1, 1, 1)
    );
    // Besides the missing administrator, only checks that depend on the machine may warn.
    let excused = ["administrator", "disk", "memory", "postgres"];
    let warned = findings.iter().filter(|f| {
        f["level"] == "warning" && !excused.contains(&f["check"].as_str().unwrap_or_default())
    });
    assert_eq!(warned.collect::<Vec<_>>(), Vec::<&Value>::new());
    let people = doctor(&server, &variables, &[]).done();
    assert!(
        people
            .lines()
            .last()
            .is_some_and(|line| line.ends_with(" with a warning, 0 failed")),
        "{people}"
    );

    // The database becomes unavailable.
    postgres.control("stop");
    let without = doctor(&server, &variables, &[]);
    assert_eq!(without.code, 1);
    let location = format!(
        "127.0.0.1:{} (storage.postgres.url) cannot be reached",
        postgres.port()
    );
    let line = without
        .out
        .lines()
        .find(|line| line.starts_with("FAILED") && line.contains(&location));
    assert!(
        line.is_some_and(|line| line.contains("is PostgreSQL running")),
        "{}",
        without.out
    );
}

/// `meerkat --check` rejects a well-known password, except in development or for a loopback
/// address.
#[test]
fn well_known_password_is_rejected() {
    let server = ProcessServer::absent();
    let url = [(
        "MEERKAT__STORAGE__POSTGRES__URL",
        "postgres://meerkat:meerkat@db.invalid:5432/meerkat",
    )];
    let mut refused = server.command(&url);
    refused.arg("--check");
    let output = run(refused, "");
    assert_eq!(output.code, 1);
    assert_eq!(
        output.error,
        "MEERKAT__STORAGE__POSTGRES__URL: storage.postgres.url: has a well-known password for a service that \
         is not local: change the password; general.environment = \"development\" allows it\n"
    );
    for allowed in [
        [url[0], ("MEERKAT__GENERAL__ENVIRONMENT", "development")],
        [
            (
                "MEERKAT__STORAGE__POSTGRES__URL",
                "postgres://meerkat:meerkat@127.0.0.1:15432/meerkat",
            ),
            ("A", "b"),
        ],
    ] {
        let mut command = server.command(&allowed);
        command.arg("--check");
        let output = run(command, "");
        assert_eq!((output.code, output.error.as_str()), (0, ""));
    }
}

mod long {
    use super::*;

    #[test]
    fn misconfigured_deployment_reports_every_problem() {
        let server = ProcessServer::absent();
        let s2s = free_port();
        let names = NameServer::start(&[
            "_xmpp-client._tcp.denied.test. 60 IN SRV 0 0 0 .".to_owned(),
            "_xmpp-client._tcp.lost.test. 60 IN SRV 0 5 5222 nowhere.test.".to_owned(),
            format!("_xmpp-server._tcp.lost.test. 60 IN SRV 0 5 {s2s} xmpp.test."),
            "xmpp.test. 60 IN A 127.0.0.1".to_owned(),
        ]);
        let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = taken.local_addr().expect("bound").port();
        let folder = server.folder();
        let (expired, expired_key) = certificate(folder, "expired", &["denied.test"], (2000, 2001));
        let (other, _) = certificate(folder, "other", &["lost.test"], (2000, 4000));
        let postgres = PostgresServer::start("");
        let file = server.file(
            "meerkat.toml",
            &format!(
                "[general]\nhosts = [\"denied.test\", \"lost.test\", \"absent.test\"]\nname_servers = [\"{}\"]\n\
                 [[listen.c2s]]\nip = \"127.0.0.1\"\nport = {port}\n\
                 [[listen.s2s]]\nport = {s2s}\n[[listen.component]]\nport = 0\n[[listen.admin]]\nport = 0\n\
                 [[listen.http]]\nport = 0\n[[listen.metrics]]\nip = \"127.0.0.1\"\nport = 0\n\
                 [[tls.certificates]]\ncertificate = {expired:?}\nkey = {expired_key:?}\n\
                 [[tls.certificates]]\ncertificate = {other:?}\nkey = {expired_key:?}\n\
                 [storage]\nmain = \"postgres\"\n\
                 [storage.postgres]\nurl = \"postgres://meerkat:wrong@127.0.0.1:{}/postgres\"\n",
                names.address(),
                postgres.port()
            ),
        );
        let config = file.to_str().expect("UTF-8");
        let output = doctor(&server, &[], &["--config", config, "--json"]);
        let report = json(&output);
        assert_eq!(output.code, 1);
        expect(
            &report,
            "dns denied.test",
            "failed _xmpp-client._tcp.denied.test declares the service unavailable",
        );
        expect(
            &report,
            "dns lost.test",
            "failed clients are sent to nowhere.test:5222, and nowhere.test has no address",
        );
        expect(
            &report,
            "dns lost.test",
            &format!("ok other servers are sent to xmpp.test:{s2s}"),
        );
        expect(
            &report,
            "dns absent.test",
            "warning other servers cannot find this domain",
        );
        expect(
            &report,
            "dns absent.test",
            "failed clients cannot find this domain: it has no SRV record and no address",
        );
        expect(&report, "certificate", "expired.crt (denied.test) expired");
        expect(&report, "certificate", "failed tls.certificates[1].key: ");
        expect(
            &report,
            "certificate absent.test",
            "failed no certificate covers this domain",
        );
        expect(
            &report,
            &format!("c2s 127.0.0.1:{port}"),
            "failed Address already in use",
        );
        let location = format!(
            "failed the database postgres at 127.0.0.1:{} (storage.postgres.url) cannot be used",
            postgres.port()
        );
        expect(&report, "postgres", &location);
        expect(&report, "postgres", "check the URL's user and password");
        assert!(
            !output.out.contains("wrong@"),
            "a password is shown: {}",
            output.out
        );

        // An invalid configuration: each error is reported with its location.
        server.file(
            "meerkat.toml",
            "[general]\nhost = []\n[storage.postgres]\nurl = \"postgres://meerkat:meerkat@db.test/meerkat\"\n",
        );
        let output = doctor(&server, &[], &["--config", config]);
        assert_eq!(output.code, 1);
        assert!(
            output
                .out
                .contains("meerkat.toml:2: general.host: unknown key"),
            "{}",
            output.out
        );
        assert!(
            output
                .out
                .contains("meerkat.toml:4: storage.postgres.url: has a well-known password"),
            "{}",
            output.out
        );
        let allowed = doctor(
            &server,
            &[("MEERKAT__GENERAL__ENVIRONMENT", "development")],
            &["--config", config],
        );
        assert!(!allowed.out.contains("has a well-known"), "{}", allowed.out);
    }
}
