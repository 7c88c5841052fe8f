//! Clients that do not fully implement the specifications, and the settings that accommodate them.

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use sasl::client::Mechanism;
use sasl::client::mechanisms::Scram;
use sasl::common::ChannelBinding;
use sasl::common::scram::Sha256;

/// Logs in with SCRAM. Returns the challenge as an error if it has attributes other than the nonce,
/// salt and iteration count, although RFC 5802 section 5.1 requires clients to ignore them.
fn log_in(server: &ProcessServer, domain: &str) -> Result<(), String> {
    let mut client = BlockingClient::connected(server.client_port(), domain);
    let mut scram =
        Scram::<Sha256>::new("tybalt", "secret", ChannelBinding::None).expect("a random nonce");
    let first = BASE64.encode(scram.initial());
    client.send(&format!(
        "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='SCRAM-SHA-256'>{first}</auth>"
    ));
    client.read_until("<challenge xmlns='urn:ietf:params:xml:ns:xmpp-sasl'>");
    let challenge = client.read_until("</challenge>");
    let challenge = BASE64
        .decode(challenge.trim_end_matches("</challenge>"))
        .expect("base64");
    let text = String::from_utf8(challenge.clone()).expect("text");
    let names: Vec<&str> = text
        .split(',')
        .filter_map(|attribute| attribute.get(..2))
        .collect();
    if names != ["r=", "s=", "i="] {
        return Err(text);
    }
    let proof = BASE64.encode(scram.response(&challenge).expect("a valid challenge"));
    client.send(&format!(
        "<response xmlns='urn:ietf:params:xml:ns:xmpp-sasl'>{proof}</response>"
    ));
    client.read_until("<success");
    Ok(())
}

/// Downgrade protection (XEP-0474) can be disabled for one domain or for the whole server.
#[test]
fn a_client_that_fails_on_new_attributes_logs_in_without_downgrade_protection() {
    let mut server = ProcessServer::absent();
    let hosts = "general.hosts = [\"localhost\", \"capulet.example\"]\n";
    let domain = "[[domain]]\nname = \"capulet.example\"\nauth.downgrade_protection = false\n";
    let file = server.file("meerkat.toml", &format!("{hosts}{domain}"));
    server.run(&[("MEERKAT_CONFIG", file.to_str().expect("UTF-8"))]);
    server.started();
    for domain in ["localhost", "capulet.example"] {
        let register = [
            "account",
            "registerUser",
            "--domain",
            domain,
            "--username",
            "tybalt",
        ];
        server.ctl_with_input(&register, "secret\n").done();
    }
    let refused = log_in(&server, "localhost").expect_err("the attribute is sent by default");
    assert!(refused.contains(",h="), "{refused}");
    assert_eq!(log_in(&server, "capulet.example"), Ok(()));

    server.file(
        "meerkat.toml",
        &format!("{hosts}auth.downgrade_protection = false\n"),
    );
    server.ctl(&["server", "reload"]).done();
    assert_eq!(log_in(&server, "localhost"), Ok(()));
}
