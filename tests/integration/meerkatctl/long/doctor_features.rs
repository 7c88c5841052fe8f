//! The checks of `meerkatctl doctor` that reach a running server by its DNS names
//! (docs/operate/doctor.md).

use std::assert_matches;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::names::NameServer;
use serde_json::Value;

use crate::meerkatctl::doctor::{certificate, doctor, expect, json, of};

const WEB: [&str; 3] = [
    "uploads example.test",
    "invitations example.test",
    "web client example.test",
];
const ALL_NAMES: [&str; 4] = [
    "example.test",
    "xmpp.example.test",
    "conference.example.test",
    "pubsub.example.test",
];

/// A server for example.test on the machine xmpp.example.test. It listens on 127.0.0.1 only, so any
/// other loopback address stands for a machine that refuses connections.
struct Deployment {
    c2s: u16,
    s2s: u16,
    s2s_direct: u16,
    http: u16,
    https: u16,
    machine: &'static str,
    records: Vec<String>,
    certificate_names: Vec<&'static str>,
    variables: Vec<(&'static str, String)>,
}

impl Deployment {
    /// SRV records, an address for the machine, and a certificate for the domain alone.
    fn minimal() -> Deployment {
        Deployment {
            c2s: free_port(),
            s2s: free_port(),
            s2s_direct: free_port(),
            http: free_port(),
            https: free_port(),
            machine: "127.0.0.1",
            records: Vec::new(),
            certificate_names: vec!["example.test"],
            variables: Vec::new(),
        }
    }

    /// Everything that docs/install/debian.md requires when the domain's address belongs to a web
    /// site.
    fn complete() -> Deployment {
        let mut deployment = Deployment {
            certificate_names: ALL_NAMES.to_vec(),
            ..Deployment::minimal()
        };
        for service in ["conference", "pubsub"] {
            let port = deployment.s2s;
            let record = format!(
                "_xmpp-server._tcp.{service}.example.test. 60 IN SRV 0 5 {port} xmpp.example.test."
            );
            deployment.records.push(record);
        }
        let url = deployment.url();
        deployment
            .record("example.test. 60 IN A 127.0.0.2")
            .set("MEERKAT__GENERAL__HTTP_URL", &url)
    }

    fn url(&self) -> String {
        format!("https://xmpp.example.test:{}", self.https)
    }

    fn record(mut self, record: &str) -> Deployment {
        self.records.push(record.to_owned());
        self
    }

    fn set(mut self, name: &'static str, value: &str) -> Deployment {
        self.variables.push((name, value.to_owned()));
        self
    }

    /// Starts the server. Returns the exit code and the report of `doctor`.
    fn diagnose(&self) -> (i32, Value) {
        let Deployment {
            c2s, s2s, machine, ..
        } = self;
        let records = [
            format!("_xmpp-client._tcp.example.test. 60 IN SRV 0 5 {c2s} xmpp.example.test."),
            format!("_xmpp-server._tcp.example.test. 60 IN SRV 0 5 {s2s} xmpp.example.test."),
            format!("xmpp.example.test. 60 IN A {machine}"),
        ];
        let names = NameServer::start(&[&records[..], &self.records[..]].concat());
        let mut server = ProcessServer::absent();
        let (certificate, key) = certificate(
            server.folder(),
            "tls",
            &self.certificate_names,
            (2020, 4000),
        );
        server.file("converse.min.js", "");
        let text = |value: &dyn std::fmt::Display| value.to_string();
        let variables = [
            ("MEERKAT__GENERAL__HOSTS", "example.test".to_owned()),
            ("MEERKAT__GENERAL__NAME_SERVERS", text(&names.address())),
            ("MEERKAT__LISTEN__C2S__0__PORT", text(c2s)),
            ("MEERKAT__LISTEN__C2S__0__TLS", "starttls".to_owned()),
            ("MEERKAT__LISTEN__S2S__0__IP", "127.0.0.1".to_owned()),
            ("MEERKAT__LISTEN__S2S__0__PORT", text(s2s)),
            ("MEERKAT__LISTEN__S2S__1__PORT", text(&self.s2s_direct)),
            ("MEERKAT__LISTEN__HTTP__0__PORT", text(&self.http)),
            ("MEERKAT__LISTEN__HTTP__1__IP", "127.0.0.1".to_owned()),
            ("MEERKAT__LISTEN__HTTP__1__PORT", text(&self.https)),
            ("MEERKAT__LIMITS__CONNECTIONS", "100".to_owned()),
            ("MEERKAT__LIMITS__CONNECTIONS_PER_ADDRESS", "50".to_owned()),
            (
                "MEERKAT__MODULES__WEB_CLIENT__PATH",
                text(&server.folder().display()),
            ),
            (
                "MEERKAT__TLS__CERTIFICATES__0__CERTIFICATE",
                text(&certificate.display()),
            ),
            ("MEERKAT__TLS__CERTIFICATES__0__KEY", text(&key.display())),
            (
                "SSL_CERT_FILE",
                text(&server.folder().join("tls.authority").display()),
            ),
        ];
        let variables: Vec<(&str, &str)> = variables
            .iter()
            .chain(&self.variables)
            .map(|(name, value)| (*name, value.as_str()))
            .collect();
        server.run(&variables);
        server.started();
        let output = doctor(&server, &[], &["--json"]);
        (output.code, json(&output))
    }
}

#[track_caller]
fn expect_advice(report: &Value, check: &str, expected: &str) {
    let findings = report["data"]["server"]["doctor"]["findings"]
        .as_array()
        .expect("a list");
    let is_found = findings
        .iter()
        .any(|finding| finding["check"] == check && finding["advice"] == expected);
    assert!(is_found, "{check}: {expected}\nis not in\n{report:#}");
}

/// Starts a web server that responds to every request with this status. Returns its port.
fn web_site(status: u16) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = listener.local_addr().expect("bound").port();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            BufReader::new(&stream)
                .lines()
                .map_while(Result::ok)
                .find(String::is_empty);
            let _ = write!(
                stream,
                "HTTP/1.1 {status} Status\r\nContent-Length: 0\r\n\r\n"
            );
        }
    });
    port
}

#[test]
fn a_domain_without_an_address_has_dead_urls() {
    let deployment = Deployment::minimal();
    let (code, report) = deployment.diagnose();
    assert_eq!(code, 1);
    let advice = format!(
        "set general.http_url = \"{}\" and add xmpp.example.test to the certificate",
        deployment.url()
    );
    for check in WEB {
        expect(
            &report,
            check,
            &format!(
                "failed https://example.test:{} is unreachable",
                deployment.https
            ),
        );
        expect_advice(&report, check, &advice);
    }
    expect(
        &report,
        "chat example.test",
        "ok example.test reaches this server",
    );
    expect(
        &report,
        "federation example.test",
        "ok example.test reaches this server",
    );
    for (check, name) in [
        ("rooms example.test", "conference"),
        ("pubsub example.test", "pubsub"),
    ] {
        expect(
            &report,
            check,
            &format!("warning {name}.example.test has no DNS record"),
        );
        expect(
            &report,
            check,
            &format!("warning the certificate lacks the name {name}.example.test"),
        );
        let record = format!(
            "_xmpp-server._tcp.{name}.example.test. 3600 IN SRV 0 5 {} xmpp.example.test.",
            deployment.s2s
        );
        expect_advice(&report, check, &format!("add to the zone: {record}"));
    }
    let record = format!(
        "_xmpps-server._tcp.example.test. 3600 IN SRV 0 5 {} THIS-MACHINE.",
        deployment.s2s_direct
    );
    expect_advice(
        &report,
        "dns example.test",
        &format!("add to the zone: {record}"),
    );
    expect(
        &report,
        "administrator",
        "warning no administrator is configured",
    );
}

#[test]
fn a_domain_whose_address_is_another_machine_fails() {
    let (code, report) = Deployment::minimal()
        .record("example.test. 60 IN A 127.0.0.2")
        .diagnose();
    assert_eq!(code, 1);
    for check in WEB {
        expect(
            &report,
            check,
            "leads to 127.0.0.2, which is not this server's address",
        );
    }
}

#[test]
fn development_has_only_warnings() {
    let (code, report) = Deployment::minimal()
        .set("MEERKAT__GENERAL__ENVIRONMENT", "development")
        .diagnose();
    assert_eq!(code, 0, "{report:#}");
    expect(
        &report,
        "uploads example.test",
        "warning https://example.test",
    );
}

#[test]
fn localhost_has_no_failure() {
    let server = ProcessServer::start();
    let report = json(&doctor(&server, &[], &["--json"]));
    for feature in [
        "chat",
        "rooms",
        "pubsub",
        "federation",
        "uploads",
        "invitations",
    ] {
        let found = of(&report, &format!("{feature} localhost"));
        assert_matches!(&found[..], [one] if one.starts_with("ok "),
            "{feature}: {found:?}"
        );
    }
    expect(
        &report,
        "web client localhost",
        "warning the web client's files are not installed",
    );
    expect(
        &report,
        "administrator",
        "ok no administrator is configured",
    );
}

#[test]
fn a_host_beside_a_web_site_passes() {
    let (code, report) = Deployment::complete().diagnose();
    assert_eq!(code, 0, "{report:#}");
    for check in WEB
        .into_iter()
        .chain(["rooms example.test", "pubsub example.test"])
    {
        expect(&report, check, "reaches this server");
    }
}

#[test]
fn the_host_of_the_urls_must_be_in_the_certificate() {
    // The second machine cannot reach itself by name, but `doctor` still checks its certificate.
    for machine in ["127.0.0.1", "127.0.0.3"] {
        let deployment = Deployment {
            machine,
            certificate_names: vec!["example.test"],
            ..Deployment::complete()
        };
        let (code, report) = deployment.diagnose();
        assert_eq!(code, 1);
        let seen = format!(
            "failed {}: the certificate lacks the name xmpp.example.test",
            deployment.url()
        );
        expect(&report, "uploads example.test", &seen);
    }
}

#[test]
fn nat_without_hairpinning_has_only_warnings() {
    let (code, report) = Deployment {
        machine: "127.0.0.3",
        ..Deployment::complete()
    }
    .diagnose();
    assert_eq!(code, 0, "{report:#}");
    for check in WEB.into_iter().chain([
        "chat example.test",
        "rooms example.test",
        "federation example.test",
    ]) {
        expect(&report, check, "warning cannot reach ");
    }
}

#[test]
fn a_url_that_leads_to_a_web_site_fails() {
    let url = |status| format!("http://xmpp.example.test:{}", web_site(status));
    let pages = url(200);
    let uploads = url(403);
    let (code, report) = Deployment::complete()
        .set("MEERKAT__GENERAL__HTTP_URL", &pages)
        .set("MEERKAT__MODULES__UPLOAD__BASE_URL", &uploads)
        .diagnose();
    assert_eq!(code, 1);
    expect(
        &report,
        "invitations example.test",
        &format!("failed {pages} leads to another web server"),
    );
    expect(
        &report,
        "invitations example.test",
        &format!("warning {pages} has no TLS"),
    );
    expect(
        &report,
        "uploads example.test",
        &format!("warning {uploads} refuses requests from this machine"),
    );
}

#[test]
fn a_url_that_leads_to_another_meerkat_fails() {
    let port = free_port();
    let _other =
        ProcessServer::start_with(&[("MEERKAT__LISTEN__HTTP__0__PORT", &port.to_string())]);
    let url = format!("http://xmpp.example.test:{port}");
    let (code, report) = Deployment::complete()
        .set("MEERKAT__MODULES__UPLOAD__BASE_URL", &url)
        .diagnose();
    assert_eq!(code, 1);
    expect(
        &report,
        "uploads example.test",
        &format!("failed {url} leads to a different Meerkat server"),
    );
    expect(&report, "invitations example.test", "reaches this server");
}
