//! A server for the modules' tests: the router on the memory store, all modules, and clients whose
//! mailboxes the test reads directly. It uses no sockets, and runs on Tokio's paused clock
//! (`start_paused`).
//!
//! `InProcessServer` of the integration tests cannot replace it: that runs a whole `Node`, which
//! depends on this crate, and its clients speak the stream protocol.

#[path = "../../../../tests/support/rust/in_process/members.rs"]
mod members;
mod nodes;

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use cluster::{Boot, Cluster, SingleNode};
pub use meerkat_base::testing::settle;
use meerkat_base::time::Clock;
use meerkat_config::Config;
use meerkat_router::account_cache::Accounts;
use meerkat_router::hooks::registry::ModuleRegistry;
use meerkat_router::session::{ClientConnection, End, MailboxBounds, Session};
use meerkat_router::{Domains, Handled, Router, RouterParts, StanzaIds};
use meerkat_services::access::Access;
use meerkat_services::accounts::hashing::HashingPool;
use meerkat_services::accounts::{AccountError, AccountManager};
use meerkat_services::bytestreams::Proxy;
use meerkat_services::devices::{Devices, TokenKey};
use meerkat_services::groups::Groups;
use meerkat_services::invites::Invites;
use meerkat_services::spam::SpamLists;
use meerkat_services::uploads::{BlobStores, Uploads};
use meerkat_storage::disk::Disk;
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{AccountNumber, RosterItem, Store, Subscription, Users, Write, WriteResult};
use meerkat_telemetry::metrics::Metrics;
use xmpp_core::{BareJid, Jid, Stanza};

use crate::ModuleDependencies;
use crate::push::Push;
use crate::push::gateway::{Gateway, webpush};
pub use nodes::TestCluster;

pub struct TestServer {
    pub router: Arc<Router>,
    pub store: Arc<MemoryStore>,
    pub directory: Arc<AccountManager>,
    pub access: Arc<Access>,
    /// The live configuration. Replace it to simulate a reload.
    pub live: Arc<ArcSwap<Config>>,
}

impl TestServer {
    /// Creates a server for `example.com` and `example.net`.
    pub async fn new() -> TestServer {
        TestServer::with(Config::default(), meerkat_router::Save::Always).await
    }

    /// Creates a server with a modified configuration.
    pub async fn configured(configure: impl FnOnce(&mut Config)) -> TestServer {
        let mut config = Config::default();
        configure(&mut config);
        Box::pin(TestServer::with(config, meerkat_router::Save::Always)).await
    }

    pub async fn with(config: Config, save: meerkat_router::Save) -> TestServer {
        TestServer::on(
            config,
            save,
            Arc::new(MemoryStore::new()),
            Arc::new(SingleNode::new(Boot(1))),
            Clock::runtime(),
            |_| {},
        )
        .await
    }

    /// Creates a server with the test's own hooks in addition to the modules'.
    pub async fn hooked(add: impl FnOnce(&mut ModuleRegistry)) -> TestServer {
        let store = Arc::new(MemoryStore::new());
        let cluster = Arc::new(SingleNode::new(Boot(1)));
        TestServer::on(
            Config::default(),
            meerkat_router::Save::Always,
            store,
            cluster,
            Clock::runtime(),
            add,
        )
        .await
    }

    /// Creates a node on this store and cluster, which other nodes may share.
    async fn on(
        mut config: Config,
        save: meerkat_router::Save,
        store: Arc<MemoryStore>,
        cluster: Arc<dyn Cluster>,
        clock: Clock,
        add_hooks: impl FnOnce(&mut ModuleRegistry),
    ) -> TestServer {
        // Without MAM, acknowledged messages are deleted, which these tests observe. Archives have
        // their own scenarios.
        config.modules.mam.enabled = false;
        // Test passwords need no protection, and each PBKDF2 iteration costs time.
        config.auth.scram_iterations = 1;
        let domain = meerkat_router::Domain {
            save,
            strict_iq: false,
        };
        let by_name = ["example.com", "example.net"].map(|name| (name.to_owned(), domain.clone()));
        let domains = Domains {
            default: "example.com".to_owned(),
            by_name: by_name.into_iter().collect(),
            ..Domains::default()
        };
        let parts = RouterParts {
            store: store.clone(),
            cluster,
            clock,
            metrics: Arc::new(Metrics::default()),
            tracer: Default::default(),
            domains,
            service_domains: meerkat_config::ServiceDomains::new(&config),
            stanza_ids: StanzaIds::new(&[7; 16]),
            accounts: Accounts::new(store.clone(), 1000, None),
        };
        let router = Router::new(parts);
        let config = Arc::new(config);
        router.federation().set_config(config.clone());
        let live = Arc::new(ArcSwap::new(config.clone()));
        let directory = Arc::new(AccountManager::new(
            &router,
            Arc::new(HashingPool::new(1, 64)),
            live.clone(),
        ));
        let uploads = Uploads::new(
            store.clone(),
            BlobStores::new(Arc::new(Disk::new("/nonexistent")), vec![], &Arc::default()),
            live.clone(),
            Arc::new(ExpiryClock::new(clock)),
            &[7; 32],
            directory.removals.clone(),
        );
        let uploads = Arc::new(uploads);
        let gateway = Gateway::new(&config.modules.push, &webpush::new_key(), router.clock())
            .expect("the default push configuration reads no files");
        let devices = Arc::new(Devices::new(
            &router,
            directory.clone(),
            live.clone(),
            TokenKey::configured(&[7; 32], "a token key"),
        ));
        let invites = Invites::new(&router, live.clone(), uploads.clone());
        let access = Access::start(
            &router,
            directory.clone(),
            devices.clone(),
            invites.clone(),
            uploads.clone(),
            live.clone(),
        );
        let groups = Groups::new(&router, &directory, live.clone());
        let occupant_ids = crate::muc::OccupantIds::new(&[7; 32]);
        let lists = Arc::new(SpamLists::new(live.clone()));
        let rooms =
            crate::muc::Rooms::start(&router, live.clone(), None, occupant_ids, lists.clone());
        let parts = ModuleDependencies {
            group_sync: crate::groups::GroupSync::start(
                &router,
                groups.clone(),
                rooms.clone(),
                None,
            ),
            spam: crate::spam::SpamFilter::start(
                &router,
                lists,
                live.clone(),
                rooms.clone(),
                groups.clone(),
                None,
            ),
            groups,
            access: access.clone(),
            devices,
            invites,
            push: Arc::new(Push::new(live.clone(), gateway)),
            proxy: Arc::new(Proxy::new(live.clone(), router.metrics().clone())),
            config,
            live: live.clone(),
            store: store.clone(),
            directory: directory.clone(),
            uploads,
            rooms,
            pubsub: crate::pubsub::Pubsub::start(&router, live.clone()),
            turn: None,
            events: None,
            filter: None,
        };
        let mut modules = crate::install(&parts).expect("modules do not conflict");
        add_hooks(&mut modules);
        router.set_modules(modules);
        TestServer {
            router,
            store,
            directory,
            access,
            live,
        }
    }

    /// Creates an account with a password.
    pub async fn create_account(&self, jid: &BareJid, password: &str) -> Result<(), AccountError> {
        let secrets = self.directory.prepare_assigned(jid, password).await?;
        self.directory.insert(jid, secrets).await
    }

    /// Returns the account's number, creating the account if it does not exist.
    pub async fn account(&self, jid: &str) -> AccountNumber {
        let jid = bare(jid);
        if let Some(account) = self.store.account(&jid).await.expect("a store") {
            return account.number;
        }
        let write = Write::CreateAccount {
            jid: jid.clone(),
            secrets: Vec::new(),
            time: 0,
            roster_epoch: 0xe,
        };
        let change = self
            .router
            .accounts()
            .begin(std::slice::from_ref(&jid))
            .await;
        let written = self.store.write(write).await;
        change.end(&written, &[]).await;
        match written.expect("a store") {
            WriteResult::Account(number) => number,
            other => panic!("{other:?}"),
        }
    }

    /// Binds a session that has sent nothing yet, creating its account if it does not exist.
    pub async fn bind(&self, jid: &str) -> Client {
        self.try_bind(jid).await.expect("the cluster has a quorum")
    }

    /// Like `bind`, but returns `None` if the cluster has no quorum.
    pub async fn try_bind(&self, jid: &str) -> Option<Client> {
        let account = self
            .account(Jid::parse(jid).expect("valid JID").bare_str())
            .await;
        let session = session(jid, self.router.cluster(), account);
        self.router.local_sessions().insert(session.clone());
        let Ok(opened) = self.router.cluster().open(&session.jid, session.id).await else {
            self.router.local_sessions().remove(session.id);
            return None;
        };
        if let Some(old) = opened.replaced {
            self.router
                .end_session(old, End::Replaced, Duration::from_millis(300))
                .await;
        }
        for (_, hook) in &self.router.modules().session {
            hook.on_bound(&session, &self.router).get().await;
        }
        Some(Client {
            session,
            router: self.router.clone(),
        })
    }

    /// Logs in a session that is available and interested in its roster, and discards what it has
    /// received so far.
    pub async fn login(&self, jid: &str) -> Client {
        let mut client = self.bind(jid).await;
        client
            .send("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq>")
            .await;
        client.send("<presence/>").await;
        client.received().await;
        client
    }

    /// Gives two accounts a mutual presence subscription.
    pub async fn befriend(&self, one: &str, other: &str) {
        self.put_item(one, other, Subscription::Both).await;
        self.put_item(other, one, Subscription::Both).await;
    }

    pub async fn put_item(&self, owner: &str, contact: &str, subscription: Subscription) {
        let number = self.account(owner).await;
        let item = RosterItem {
            subscription,
            ..RosterItem::new(bare(contact))
        };
        let write = Write::PutRosterItem {
            owner: number,
            item,
            limit: 10_000,
        };
        self.router
            .change_rosters(&[bare(owner)], write)
            .await
            .expect("a roster");
    }
}

pub struct Client {
    pub session: Arc<Session>,
    router: Arc<Router>,
}

impl Client {
    /// Submits a stanza as the client's connection would, with its JID as `from`.
    pub async fn send(&self, xml: &str) -> Handled {
        let mut stanza = Stanza::read_trusted(xml.as_bytes()).expect(xml);
        stanza.from = Some(self.session.jid.clone());
        let handled = self.router.submit(&self.session, stanza).await;
        if handled == Handled::Now {
            self.session.inbound.handled_now();
        }
        handled
    }

    /// Takes and acknowledges all stanzas delivered since the last call.
    pub async fn stanzas(&mut self) -> Vec<Stanza> {
        settle().await;
        let mut stanzas = Vec::new();
        while let Some(delivery) = self.session.take() {
            self.session.unqueued(&delivery);
            delivery.acknowledge();
            if let Some(id) = delivery.saved {
                self.session.acknowledge(id, self.router.store());
            }
            stanzas.push(delivery.stanza.clone());
        }
        stanzas
    }

    /// Like `stanzas`, but as text, with the IDs of pushes normalized.
    pub async fn received(&mut self) -> Vec<String> {
        self.stanzas().await.iter().map(text).collect()
    }

    /// Sends an IQ with this child, and checks the reply's envelope. Returns the reply's payload,
    /// or the error's type and condition.
    pub async fn send_iq(&mut self, type_: &str, to: Option<&str>, child: &str) -> String {
        let to_attribute = to.map_or_default(|to| format!(" to='{to}'"));
        self.send(&format!(
            "<iq id='asked' type='{type_}'{to_attribute}>{child}</iq>"
        ))
        .await;
        let stanzas = self.stanzas().await;
        let [answer] = stanzas.as_slice() else {
            panic!("expected exactly one reply to {child}: {stanzas:?}")
        };
        assert_eq!(answer.id.as_deref(), Some("asked"));
        assert_eq!(answer.to.as_ref(), Some(&self.session.jid));
        assert_eq!(answer.from.as_ref().map(Jid::as_str), to);
        match answer.error() {
            Some(error) => format!("{} {}", error.type_.as_str(), error.condition.as_str()),
            None => String::from_utf8_lossy(answer.payload.bytes()).into_owned(),
        }
    }

    /// Returns another handle to the same session.
    pub fn handle(&self) -> Client {
        Client {
            session: self.session.clone(),
            router: self.router.clone(),
        }
    }

    /// Ends the session, as if its connection were lost without resumption.
    pub async fn end(self) {
        self.session.end(End::Lost);
        let left = std::iter::from_fn(|| self.session.take()).collect();
        self.router
            .close_session(&self.session, End::Lost, left)
            .await;
    }
}

pub fn text(stanza: &Stanza) -> String {
    let mut stanza = stanza.clone();
    if stanza
        .id
        .as_deref()
        .is_some_and(|id| id.starts_with("push-"))
    {
        stanza.id = Some("push".into());
    }
    let mut xml = Vec::new();
    stanza.write(&mut xml);
    String::from_utf8(xml).expect("text")
}

fn session(jid: &str, cluster: &dyn Cluster, account: AccountNumber) -> Arc<Session> {
    let jid = Jid::parse(jid).expect("valid JID");
    let address = ([127, 0, 0, 1], 0).into();
    let peer = ClientConnection {
        address,
        encrypted: true,
        local_origin: None,
        mechanism: "PLAIN",
    };
    Session::new(
        jid,
        cluster.next_session(),
        account,
        0,
        peer,
        MailboxBounds::new(4096, 1 << 20),
    )
}

pub fn bare(jid: &str) -> BareJid {
    BareJid::parse(jid).expect("valid bare JID")
}
