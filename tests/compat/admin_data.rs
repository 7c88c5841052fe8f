//! The records of `tests/compat/admin_data.py`. The transcript shows the audit log, host types and
//! broadcasts; these checks cover the records that no command prints.

use std::path::Path;
use std::sync::mpsc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_tests::process::server::ProcessServer;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use crate::compat::recorded::{Kept, lacks, text};
use crate::compat::replies::get_with_headers;
use crate::compat::stored_data::upload_is_served;

/// The server may have to wait for the relay's lease.
const EVENT_TIMEOUT: Duration = Duration::from_mins(1);

pub fn is_recorded(version: &Path) -> bool {
    version.join("sqlite-token.txt").is_file()
}

pub fn is_in_effect(server: &ProcessServer, version: &Path, store: &str) {
    let status = server.json(&["status"]);
    let request = |listener: usize, path: &str, credentials: String| {
        let address = status["server"]["status"]["admin"][listener]["address"].as_str();
        let header = format!("Authorization: {credentials}\r\n");
        get_with_headers(address.expect("an address"), path, &header).1
    };

    let token = text(version, &format!("{store}-token.txt"));
    let caller = request(0, "/v1/caller", format!("Bearer {}", token.trim()));
    for part in [r#""role":"monitor""#, r#""domains":["padua.example"]"#] {
        assert!(caller.contains(part), "{caller}");
    }

    let password = BASE64.encode("admin@padua.example:secret");
    let path = "/api/graphql?query=%7BcheckAuth%7BauthType%7D%7D";
    let caller = request(1, path, format!("Basic {password}"));
    assert!(caller.contains("DOMAIN_ADMIN"), "{caller}");

    upload_is_served(server, "decree.txt");
}

/// The receiver of the webhook whose cursor is stored.
pub struct WebhookReceiver {
    url: String,
    secret: String,
    bodies: mpsc::Receiver<String>,
    _runtime: Runtime,
}

impl WebhookReceiver {
    pub fn start() -> WebhookReceiver {
        let runtime = Runtime::new().expect("a runtime");
        let listener = runtime
            .block_on(TcpListener::bind("127.0.0.1:0"))
            .expect("a port");
        let url = format!("http://{}/", listener.local_addr().expect("an address"));
        let (sender, bodies) = mpsc::channel();
        let routes = axum::Router::new().fallback(move |body: String| async move {
            let _ = sender.send(body);
        });
        runtime.spawn(async move { axum::serve(listener, routes).await });
        WebhookReceiver {
            url,
            secret: format!("whsec_{}", BASE64.encode([0_u8; 24])),
            bodies,
            _runtime: runtime,
        }
    }

    /// Returns the environment that configures the webhook.
    pub fn variables(&self) -> [(&str, &str); 4] {
        [
            ("MEERKAT__WEBHOOK__0__NAME", "rooms"),
            ("MEERKAT__WEBHOOK__0__EVENTS", "room"),
            ("MEERKAT__WEBHOOK__0__URL", self.url.as_str()),
            ("MEERKAT__WEBHOOK__0__SECRET", self.secret.as_str()),
        ]
    }

    /// A lost cursor would skip these events, and a reset one would repeat another room's first.
    pub fn receives_pending_events(&self) {
        let mut events: Vec<Value> = Vec::new();
        while !events
            .iter()
            .any(|event| event["event"] == "room.destroyed")
        {
            let body = self.bodies.recv_timeout(EVENT_TIMEOUT).expect("events");
            let body: Value = serde_json::from_str(&body).expect("JSON");
            events.extend_from_slice(body["events"].as_array().expect("a list"));
        }
        assert_eq!(events[0]["room"], "pending@conference.localhost");
        let expected = json!([
            { "event": "room.created" },
            { "event": "room.affiliation-changed", "account": "nurse@localhost", "affiliation": "owner" },
            { "event": "room.configured", "config": { "roomname": "The vault" } },
            { "event": "room.destroyed", "reason": "Sealed" },
        ]);
        let events = Value::Array(events);
        assert_eq!(lacks(&expected, &events, Kept::Members), None, "{events}");
    }
}
