//! An in-process server that uses a real database and listens on real ports.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_node::Node;
use meerkat_storage::{AccountNumber, Store, Write, WriteResult};
use meerkat_tests::client::{Client, PASSWORD};
use meerkat_tests::wait_until;
use tempfile::TempDir;
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, ScramSecret};
use xmpp_core::xml::Frame;

pub const GATEWAY: &str = "gateway.localhost";
pub const GATEWAY_SECRET: &str = "the secret of the gateway";

pub struct Live {
    pub node: Arc<Node>,
    pub address: SocketAddr,
    pub component_address: SocketAddr,
    _folder: TempDir,
}

/// Returns the duration of an outage, by default that of a database restart. Set
/// `MEERKAT_OUTAGE_SECONDS=60` for a thorough run.
pub fn outage() -> Duration {
    Duration::from_secs(meerkat_tests::parameter("MEERKAT_OUTAGE_SECONDS", 10))
}

/// Returns the next stanza that contains `text`.
pub async fn next_with(client: &mut Client, text: &str) -> String {
    loop {
        let frame = tokio::time::timeout(Duration::from_secs(30), client.next()).await;
        let mut xml = Vec::new();
        match frame
            .ok()
            .flatten()
            .unwrap_or_else(|| panic!("no stanza with {text}"))
        {
            Frame::Stanza(stanza) => stanza.write(&mut xml),
            _ => continue,
        }
        let xml = String::from_utf8(xml).expect("UTF-8");
        if xml.contains(text) {
            return xml;
        }
    }
}

impl Live {
    pub async fn start(url: &str) -> Live {
        // Fails harmlessly if another test has installed the provider.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let folder = TempDir::new().expect("a temporary directory");
        // A long outage tests the default timeouts. A short one needs shorter timeouts.
        let limits = match outage() {
            long if long > Duration::from_secs(30) => "",
            _ => "connect_seconds = 3\nstatement_seconds = 2\nacquire_seconds = 2\n",
        };
        let text = format!(
            "[auth]\nplain_without_tls = true\n[limits]\noffline_messages = 1000000\n\
             [listen]\nhttp = []\nmetrics = []\n[[listen.c2s]]\nip = \"127.0.0.1\"\nport = 0\ntls = \"none\"\n\
             [[listen.s2s]]\nport = 0\n[[listen.component]]\nport = 0\n\
             [[component]]\nname = \"{GATEWAY}\"\nsecret = \"{GATEWAY_SECRET}\"\n\
             [storage]\nmain = \"postgres\"\n[storage.postgres]\nurl = {url:?}\n{limits}"
        );
        let config =
            meerkat_config::parse(&text, Path::new("meerkat.toml"), &[]).expect("a configuration");
        let node = Node::open(config, folder.path())
            .await
            .expect("the server starts");
        let listening = node.listen().expect("it listens");
        let (address, _) = listening.c2s[0];
        Live {
            node,
            address,
            component_address: listening.component[0],
            _folder: folder,
        }
    }

    pub fn store(&self) -> &dyn Store {
        self.node.router.store()
    }

    pub async fn account(&self, name: &str) -> AccountNumber {
        let secret =
            ScramSecret::derive(ScramHash::Sha256, PASSWORD, b"a salt of 16 byt", 1).expect("one");
        let jid = BareJid::new(Some(name), "localhost").expect("an address");
        let write = Write::CreateAccount {
            jid,
            secrets: vec![secret],
            time: 1,
            roster_epoch: 1,
        };
        match self.store().write(write).await.expect("an account") {
            WriteResult::Account(number) => number,
            other => panic!("expected an account, got {other:?}"),
        }
    }

    /// Waits until the store's health check fails with an error that contains `expected`. Panics after
    /// 30 seconds.
    pub async fn until_health(&self, expected: &str) {
        let health = async || {
            let error = self.store().health().await.err();
            error.map(|error| error.to_string()).unwrap_or_default()
        };
        wait_until!(
            Duration::from_secs(30),
            health().await.contains(expected),
            "unexpected store health: {}",
            health().await
        );
    }
}
