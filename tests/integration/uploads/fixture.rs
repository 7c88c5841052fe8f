//! A node with its own HTTP ports, and an account that requests upload slots.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;

use meerkat_base::time::Clock;
use meerkat_config::{C2sListener, Config, HttpListener, HttpTls, S2sListener, Tables};
use meerkat_node::{ClusterParts, Node};
use meerkat_services::uploads::{Slot, SlotError, SlotLimits, SlotRequest};
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{AccountNumber, Store, Users, Write, WriteResult};
use meerkat_telemetry::metrics::Metrics;
use tempfile::TempDir;
use xmpp_core::BareJid;

use crate::uploads::client::{Answer, http_request};

pub struct Fixture {
    pub node: Arc<Node>,
    pub store: Arc<MemoryStore>,
    pub owner: AccountNumber,
    pub plain: SocketAddr,
    pub tls: SocketAddr,
    pub folder: Arc<TempDir>,
}

/// The paths of a slot's URLs.
#[derive(Debug, Clone)]
pub struct Paths {
    pub put: String,
    pub get: String,
}

impl Fixture {
    pub async fn new() -> Fixture {
        Fixture::configured(|_| {}).await
    }

    pub async fn configured(configure: impl FnOnce(&mut Config)) -> Fixture {
        let folder = Arc::new(TempDir::new().expect("a directory"));
        Fixture::build(Arc::new(MemoryStore::new()), folder, configure).await
    }

    /// Starts another node with the same store and directory.
    pub async fn second_node(&self, configure: impl FnOnce(&mut Config)) -> Fixture {
        Fixture::build(self.store.clone(), self.folder.clone(), configure).await
    }

    async fn build(
        store: Arc<MemoryStore>,
        folder: Arc<TempDir>,
        configure: impl FnOnce(&mut Config),
    ) -> Fixture {
        let loopback = |port| ([127, 0, 0, 1].into(), port);
        let (ip, port) = loopback(0);
        let mut config = Config::default();
        config.listen.c2s = Tables(vec![C2sListener {
            ip,
            port,
            ..C2sListener::default()
        }]);
        config.listen.s2s = Tables(vec![S2sListener {
            ip,
            port,
            ..S2sListener::default()
        }]);
        config.listen.component = Tables(vec![]);
        config.listen.metrics = Tables(vec![]);
        let [plain, direct] = [HttpTls::None, HttpTls::Direct].map(|tls| HttpListener {
            ip,
            port,
            tls,
            ..HttpListener::default()
        });
        config.listen.http = Tables(vec![plain, direct]);
        configure(&mut config);
        let shared: Arc<dyn Store> = store.clone();
        let metrics = Arc::new(Metrics::default());
        let node = Node::build(
            config,
            folder.path(),
            shared,
            Clock::System,
            metrics,
            ClusterParts::single_node(),
        )
        .await
        .expect("a node");
        let listening = node.listen().expect("bound listeners");
        let [(plain, _), (tls, _)] = listening.http[..] else {
            panic!("two ports")
        };
        let jid = BareJid::parse("juliet@localhost").expect("an address");
        let owner = match store.account(&jid).await.expect("a store") {
            Some(account) => account.number,
            None => {
                let write = Write::CreateAccount {
                    jid,
                    secrets: vec![],
                    time: 1,
                    roster_epoch: 1,
                };
                let Ok(WriteResult::Account(owner)) = store.write(write).await else {
                    panic!("no account")
                };
                owner
            }
        };
        Fixture {
            node,
            store,
            owner,
            plain,
            tls,
            folder,
        }
    }

    pub async fn grant(&self, title: &str, size: u64, media_type: Option<&str>) -> Slot {
        let media_type = media_type.map(str::to_owned);
        let request = SlotRequest {
            file_name: title.to_owned(),
            size,
            media_type,
            until: None,
        };
        self.request_slot(request).await.expect("a slot")
    }

    pub async fn request_slot(&self, request: SlotRequest) -> Result<Slot, SlotError> {
        let terms = SlotLimits::of(&self.node.config().modules.upload);
        let uploads = &self.node.uploads;
        uploads.grant(self.owner, "localhost", request, terms).await
    }

    /// Returns the URL of `path` on the port without TLS.
    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.plain)
    }

    pub async fn slot(&self, title: &str, size: u64, media_type: Option<&str>) -> Paths {
        let slot = self.grant(title, size, media_type).await;
        let base = format!("https://localhost:{}", self.tls.port());
        let path = |url: &str| {
            url.strip_prefix(&base)
                .expect("an https URL if a TLS listener exists")
                .to_owned()
        };
        Paths {
            put: path(&slot.put),
            get: path(&slot.get),
        }
    }

    pub async fn put(&self, path: &str, headers: &[&str], body: &[u8]) -> Answer {
        let length = format!("Content-Length: {}", body.len());
        http_request(
            self.plain,
            "PUT",
            path,
            &[&[length.as_str()], headers].concat(),
            body,
        )
        .await
    }

    pub async fn get(&self, path: &str, headers: &[&str]) -> Answer {
        http_request(self.plain, "GET", path, headers, b"").await
    }

    /// Uploads a file and returns its download path.
    pub async fn uploaded(&self, title: &str, media_type: Option<&str>, body: &[u8]) -> String {
        let slot = self.slot(title, body.len() as u64, media_type).await;
        let header = media_type
            .map(|text| format!("Content-Type: {text}"))
            .unwrap_or("X-None: 1".to_owned());
        let answer = self.put(&slot.put, &[&header], body).await;
        assert_eq!(answer.status, 201, "{}", answer.text());
        slot.get
    }

    /// Returns all files in the upload directory.
    pub fn files(&self) -> Vec<PathBuf> {
        fn below(folder: PathBuf) -> Vec<PathBuf> {
            let Ok(entries) = std::fs::read_dir(folder) else {
                return Vec::new();
            };
            let paths = entries.flatten().map(|entry| entry.path());
            paths
                .flat_map(|path| {
                    if path.is_dir() {
                        below(path)
                    } else {
                        vec![path]
                    }
                })
                .collect()
        }
        below(self.folder.path().join("uploads"))
    }
}
