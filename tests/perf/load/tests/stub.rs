//! Runs the tool against its stub server and its floor server. The tool must report every injected
//! fault and no others.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::process::{Child, Command, Output, Stdio};
use std::thread;

use serde_json::Value;

const TOOL: &str = env!("CARGO_BIN_EXE_meerkat-load");

struct Stub {
    process: Child,
    port: String,
}

impl Stub {
    fn start(faults: &[&str]) -> Stub {
        Stub::spawn("echo-server", faults)
    }

    fn floor(options: &[&str]) -> Stub {
        Stub::spawn("floor-server", options)
    }

    fn spawn(command: &str, options: &[&str]) -> Stub {
        let mut process = Command::new(TOOL)
            .args([command, "--port", "0"])
            .args(options)
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut line = String::new();
        BufReader::new(process.stdout.take().unwrap())
            .read_line(&mut line)
            .unwrap();
        let port = line.trim().rsplit(':').next().unwrap().to_string();
        Stub { process, port }
    }

    fn run(&self, arguments: &[&str]) -> Output {
        let pid = self.process.id().to_string();
        Command::new(TOOL)
            .args(arguments)
            .args([
                "--port",
                &self.port,
                "--pid",
                &pid,
                "--json",
                "--time-limit",
                "60",
            ])
            .output()
            .unwrap()
    }

    /// Returns the exit code and the report of a short run.
    fn report(&self, arguments: &[&str]) -> (i32, Value) {
        let period = ["--warmup", "0.1", "--duration", "0.4"];
        let output = self.run(&[arguments, &period[..]].concat());
        let report = serde_json::from_slice(&output.stdout);
        let report =
            report.unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&output.stderr)));
        (output.status.code().unwrap(), report)
    }

    /// Returns the exit code and the reports of a short run of `phones`.
    fn phones(&self, arguments: &str) -> (i32, Vec<Value>) {
        let command = format!("phones --accounts 20 --warmup 0 --duration 0.4 {arguments}");
        let output = self.run(&command.split(' ').collect::<Vec<_>>());
        eprintln!("{}", String::from_utf8_lossy(&output.stderr));
        let reports = serde_json::Deserializer::from_slice(&output.stdout).into_iter();
        (
            output.status.code().unwrap(),
            reports.map(Result::unwrap).collect(),
        )
    }

    /// Puts a proxy before the server that replaces text in its output.
    fn replacing(mut self, from: &'static str, to: &'static str) -> Stub {
        let address = format!("127.0.0.1:{}", self.port);
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        self.port = listener.local_addr().unwrap().port().to_string();
        thread::spawn(move || {
            for mut client in listener.incoming().flatten() {
                let mut server = TcpStream::connect(&address).unwrap();
                let mut upstream = (client.try_clone().unwrap(), server.try_clone().unwrap());
                thread::spawn(move || io::copy(&mut upstream.0, &mut upstream.1));
                thread::spawn(move || {
                    let mut buffer = vec![0; 1 << 18];
                    while let Ok(bytes @ 1..) = server.read(&mut buffer) {
                        let text = String::from_utf8_lossy(&buffer[..bytes]);
                        client.write_all(text.replace(from, to).as_bytes())?;
                    }
                    client.shutdown(Shutdown::Both)
                });
            }
        });
        self
    }
}

impl Drop for Stub {
    fn drop(&mut self) {
        self.process.kill().unwrap();
        self.process.wait().unwrap();
    }
}

fn fault(report: &Value, name: &str) -> u64 {
    report["faults"][name].as_u64().unwrap()
}

fn assert_faultless(report: &Value) {
    for name in [
        "lost",
        "duplicated",
        "out_of_order",
        "unacknowledged",
        "errors",
    ] {
        assert_eq!(fault(report, name), 0, "{name} in {report}");
    }
}

#[test]
fn closed_loop_chat_reports_no_faults() {
    let (code, report) = Stub::start(&[]).report(&["chat", "--pairs", "5", "--size", "300"]);
    assert_eq!(code, 0);
    assert_faultless(&report);
    let phase = &report["phases"][0];
    assert!(phase["operations"].as_u64().unwrap() > 100, "{report}");
    assert!(phase["latency_us"]["count"].as_u64().unwrap() > 100);
    assert!(phase["server"]["memory_after"]["rss_kib"].as_u64().unwrap() > 0);
    assert_eq!(report["settings"]["bytes"], 300);
}

#[test]
fn an_open_loop_sends_at_its_rate() {
    let (code, report) = Stub::start(&[]).report(&["chat", "--pairs", "5", "--rate", "1000"]);
    assert_eq!(code, 0);
    assert_faultless(&report);
    // Every message that was due within the 0.4 seconds is timed, however late it arrived.
    let timed = report["phases"][0]["latency_us"]["count"].as_u64().unwrap();
    assert!((390..=450).contains(&timed), "{report}");
}

#[test]
fn random_arrivals_keep_the_rate() {
    let chat = [
        "chat",
        "--pairs",
        "5",
        "--rate",
        "1000",
        "--arrivals",
        "random",
    ];
    let (code, report) = Stub::start(&[]).report(&chat);
    assert_eq!(code, 0, "{report}");
    let phase = &report["phases"][0];
    let rate = phase["latency_us"]["count"].as_f64().unwrap() / phase["seconds"].as_f64().unwrap();
    assert!((700.0..1300.0).contains(&rate), "{report}");
}

#[test]
fn many_to_one_tracks_each_sender_separately() {
    let (code, report) = Stub::start(&[]).report(&["many-to-one", "--senders", "7"]);
    assert_eq!(code, 0);
    assert_faultless(&report);
    assert!(report["phases"][0]["operations"].as_u64().unwrap() > 100);
}

#[test]
fn logins_are_counted_and_timed() {
    let (code, report) = Stub::start(&[]).report(&["login", "--accounts", "3"]);
    assert_eq!(code, 0);
    assert_faultless(&report);
    assert!(
        report["phases"][0]["latency_us"]["p99"].as_f64().unwrap() > 1.0,
        "{report}"
    );
}

#[test]
fn bind_latency_needs_a_bind_request() {
    let stub = Stub::start(&[]);
    let (code, report) = stub.report(&["login", "--accounts", "3", "--bind-latency"]);
    assert_eq!(code, 0);
    let median = report["phases"][0]["latency_us"]["p50"].as_f64();
    assert!(median.unwrap() > 1.0, "{report}");

    let output = stub.run(&["login", "--bind-latency", "--mechanism", "fast"]);
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(error.contains("needs a bind request"), "{error}");
}

#[test]
fn tls_chat_works_and_logins_resume_only_if_enabled() {
    let folder = tempfile::tempdir().unwrap();
    let generated = rcgen::generate_simple_self_signed(vec!["localhost".to_string()]).unwrap();
    let certificate = folder.path().join("certificate.pem");
    let key = folder.path().join("key.pem");
    std::fs::write(&certificate, generated.cert.pem()).unwrap();
    std::fs::write(&key, generated.signing_key.serialize_pem()).unwrap();
    let certificate = certificate.to_str().unwrap();
    let key = key.to_str().unwrap();
    let stub = Stub::start(&["--certificate", certificate, "--key", key]);

    let (code, report) = stub.report(&[
        "chat",
        "--pairs",
        "5",
        "--tls",
        "direct",
        "--ca",
        certificate,
    ]);
    assert_eq!(code, 0);
    assert_faultless(&report);
    for (options, resumes) in [
        (&["--insecure"][..], false),
        (&["--insecure", "--tls-resume"], true),
    ] {
        let (code, report) = stub.report(&[&["login", "--tls", "direct"], options].concat());
        assert_eq!(code, 0);
        assert_eq!(
            report["findings"]["resumed TLS handshakes"]
                .as_u64()
                .unwrap()
                > 0,
            resumes,
            "{report}"
        );
    }
    let refused = stub.run(&["chat", "--tls", "direct"]);
    assert_eq!(refused.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&refused.stderr).contains("--insecure"));
}

#[test]
fn lost_messages_are_detected() {
    let (code, report) =
        Stub::start(&["--drop-every", "500"]).report(&["chat", "--pairs", "3", "--drain", "0.3"]);
    assert_eq!(code, 1);
    assert!(fault(&report, "lost") > 0);
    assert_eq!(
        fault(&report, "duplicated") + fault(&report, "out_of_order"),
        0
    );
}

#[test]
fn duplicates_are_detected() {
    let (code, report) = Stub::start(&["--repeat-every", "500"]).report(&["chat", "--pairs", "3"]);
    assert_eq!(code, 1);
    assert!(fault(&report, "duplicated") > 0);
    assert_eq!(fault(&report, "lost") + fault(&report, "out_of_order"), 0);
}

#[test]
fn reordering_is_detected() {
    let (code, report) =
        Stub::start(&["--swap-every", "500"]).report(&["chat", "--pairs", "1", "--drain", "0.3"]);
    assert_eq!(code, 1);
    assert!(fault(&report, "out_of_order") > 0);
    assert_eq!(fault(&report, "duplicated"), 0);
}

#[test]
fn bounce_counts_as_error_and_loss() {
    let (code, report) =
        Stub::start(&["--bounce-every", "500"]).report(&["chat", "--pairs", "1", "--drain", "0.3"]);
    assert_eq!(code, 1);
    assert_eq!(fault(&report, "errors"), fault(&report, "lost"));
    assert!(
        report["faults"]["troubles"][0]
            .as_str()
            .unwrap()
            .contains("type='error'")
    );
}

#[test]
fn missing_server_feature_is_reported() {
    let output = Stub::start(&[]).run(&["chat", "--pairs", "1", "--sm"]);
    assert_eq!(output.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&output.stderr).contains("does not offer XEP-0198"));
}

#[test]
fn accounts_are_printed_for_import() {
    let output = Command::new(TOOL)
        .args([
            "register",
            "--csv",
            "--count",
            "2",
            "--domain",
            "montague.example",
            "--password",
            "p",
        ])
        .output()
        .unwrap();
    let expected = "jid,password\nload0@montague.example,p\nload1@montague.example,p\n";
    assert_eq!(String::from_utf8(output.stdout).unwrap(), expected);
}

#[test]
fn floor_relays_chat_without_faults() {
    let floor = Stub::floor(&[]);
    // These windows exceed the read buffer, so that reads end within a message.
    for workload in [
        &["chat", "--pairs", "1", "--window", "300", "--size", "10000"][..],
        &["many-to-one", "--senders", "3", "--window", "1000"],
    ] {
        let (code, report) = floor.report(workload);
        assert_eq!(code, 0, "{report}");
        assert!(report["phases"][0]["operations"].as_u64().unwrap() > 10);
    }
}

#[test]
fn floor_completes_scram_logins_with_presence() {
    let login = [
        "login",
        "--accounts",
        "3",
        "--mechanism",
        "scram-sha-1",
        "--presence",
        "--await-echo",
    ];
    let (code, report) = Stub::floor(&[]).report(&login);
    assert_eq!(code, 0, "{report}");
    assert!(report["phases"][0]["operations"].as_u64().unwrap() > 3);

    let output = Stub::floor(&["--password", "another"]).run(&login);
    assert_eq!(output.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&output.stderr).contains("signature is wrong"));
}

#[test]
fn floor_saves_messages_in_a_new_file() {
    let folder = tempfile::tempdir().unwrap();
    let journal = folder.path().join("journal");
    let sync = ["--sync", journal.to_str().unwrap()];
    let (code, report) = Stub::floor(&sync).report(&["chat", "--pairs", "1", "--rate", "100"]);
    assert_eq!(code, 0, "{report}");
    let saved = std::fs::read_to_string(&journal).unwrap();
    let timed = report["phases"][0]["latency_us"]["count"].as_u64().unwrap();
    assert!(timed > 0 && saved.matches("</message>").count() as u64 >= timed);

    let second = Command::new(TOOL)
        .args(["floor-server", "--port", "0"])
        .args(sync)
        .output()
        .unwrap();
    assert_eq!(second.status.code(), Some(3));
    assert!(std::fs::read_to_string(&journal).unwrap() == saved);
}

#[test]
fn floor_serves_every_operation_of_phones() {
    let (code, reports) = Stub::floor(&[]).phones("reconnect,setup,start,chat,group,mixed");
    assert_eq!(code, 0, "{reports:?}");
    let expected = [
        ("reconnect", 20),
        ("setup", 20),
        ("start", 4),
        ("chat", 8),
        ("group", 2),
        ("mixed", 14),
    ];
    assert_eq!(reports.len(), expected.len());
    for (report, (name, operations)) in reports.iter().zip(expected) {
        assert_eq!(report["scenario"], format!("phones-{name}"));
        assert_eq!(report["phases"][0]["operations"], operations, "{report}");
    }
    assert_eq!(reports[4]["phases"][0]["latency_us"]["count"], 2 * 19);
}

#[test]
fn floor_saves_what_phones_need_to_be_durable() {
    let folder = tempfile::tempdir().unwrap();
    let journal = folder.path().join("journal");
    let floor = Stub::floor(&["--sync", journal.to_str().unwrap()]);
    assert_eq!(floor.phones("chat,group --separate-writes").0, 0);
    let saved = std::fs::read_to_string(&journal).unwrap();
    let count = |text| saved.matches(text).count();
    assert_eq!(count("<composing "), 0);
    assert_eq!(count("<encrypted "), 8 + 2);
    assert_eq!(count("<received "), 8);
    assert_eq!(count("<displayed xmlns='urn:xmpp:chat-markers"), 8 + 2 * 4);
    assert_eq!(count("<publish "), 8 + 2 * 4);
}

#[test]
fn phones_detect_faults() {
    // The third group of an ID is 4002 for a receipt, 4003 for a publish, and from 4004 for markers.
    let cases = [
        ("chat", "-4002-8", "-none-8", "lost"),
        ("chat", "-4003-8", "-none-8", "lost"),
        ("group", "-4005-8", "-4004-8", "duplicated"),
        ("chat", "<a xmlns", "<b xmlns", "unacknowledged"),
        ("reconnect", "queryid='page-", "queryid='", "errors"),
        (
            "reconnect",
            "<presence ",
            "<presence type='error' ",
            "errors",
        ),
    ];
    thread::scope(|scope| {
        for (operation, from, to, name) in cases {
            scope.spawn(move || {
                let floor = Stub::floor(&[]).replacing(from, to);
                let (code, reports) = floor.phones(&format!("{operation} --drain 2"));
                assert_eq!(code, 1, "{from}");
                assert!(fault(&reports[0], name) > 0, "{from}: {reports:?}");
            });
        }
    });
}

#[test]
fn hook_runs_around_each_interval() {
    let arguments = ["phones", "reconnect", "--accounts", "20", "--hook", "echo"];
    let output = Stub::floor(&[]).run(&arguments);
    let calls = String::from_utf8_lossy(&output.stderr);
    assert_eq!(calls, "begin phones-reconnect\nend phones-reconnect\n");
}
