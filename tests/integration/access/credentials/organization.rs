//! A server with single sign-on, local accounts and client certificates. A sign-in begins after the
//! provider's part, which `tests/interop/admin/organizations` covers.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;
use std::time::Duration;

use cluster::transport::MemoryNetwork;
use meerkat_base::random::random_id;
use meerkat_base::time::{Clock, DAY};
use meerkat_net::tls::ClientCertificate;
use meerkat_services::access::sign_in::SignInError;
use meerkat_storage::Write;
use meerkat_storage::openid::{ProviderUser, Subject};
use meerkat_tests::client::PASSWORD;
use meerkat_tests::in_process::server::{InProcessServer, StoreKind};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};
use xmpp_core::BareJid;

use super::authority::Authority;
use crate::access::cast::HOME;
use crate::access::stream::{Credential, Stream, descendants};
use crate::access::world::STEWARD;

const CONFIGURATION: &str = r#"
listen = { c2s = [], s2s = [], component = [], http = [], admin = [], metrics = [] }
general.http_url = "https://localhost"
s2s.policy = "refuse"
c2s.ping_after_seconds = "none"
tls.watch_seconds = 3600
modules.push.grace_seconds = 0
[auth]
directory = "oidc"
oidc = { issuer = "http://PROVIDER", client_id = "meerkat", claim = "preferred_username" }
local_accounts = ["bot@localhost", "steward@localhost"]
certificates.identity = ["common_name"]
failed_logins_per_address = "none"
failed_logins_per_account = "none"
recheck_seconds = 600
"#;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum User {
    /// Signs in at the provider.
    Member,
    /// Has a password in the database.
    Local,
}

impl User {
    pub fn name(self) -> &'static str {
        match self {
            User::Member => "juliet",
            User::Local => "bot",
        }
    }

    pub fn jid(self) -> BareJid {
        BareJid::new(Some(self.name()), HOME).expect("a JID")
    }
}

pub enum Secret {
    Password(String),
    Certificate(rcgen::Certificate),
}

impl Secret {
    fn credential(&self) -> Credential<'_> {
        match self {
            Secret::Password(password) => Credential::Password(password),
            Secret::Certificate(_) => Credential::Certificate,
        }
    }
}

pub struct Organization {
    pub server: InProcessServer,
    authority: Authority,
    steward: Stream,
    local_password: String,
    /// Whether a sign-in yields an offline token.
    pub has_offline_access: bool,
    /// It never answers, as in an outage.
    _provider: TcpListener,
}

impl Organization {
    pub async fn start(nodes: usize) -> Organization {
        let authority = Authority::create();
        let provider = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let address = provider.local_addr().expect("an address").to_string();
        let text = CONFIGURATION.replace("PROVIDER", &address);
        let mut config = meerkat_config::parse(&text, Path::new("organization.toml"), &[])
            .expect("a configuration");
        config.auth.certificates.ca = Some(authority.folder.path().join("ca"));
        config.auth.certificates.crl = Some(authority.folder.path().join("crl"));
        // A certificate that is dated by this clock must also be valid by the system's.
        let clock = Clock::Runtime {
            start: Instant::now(),
            at: Clock::System.now() - 365 * DAY,
        };
        let server = InProcessServer::with_clock(StoreKind::Memory, config, nodes, clock);
        let server = Box::pin(server).await.expect("a server");
        for node in &server.nodes {
            node.listen().expect("the background jobs");
        }
        let account = BareJid::new(Some("steward"), HOME).expect("a JID");
        server.create_account(&account).await.expect("an account");
        let mut steward = open(&server, 0, None).await;
        assert_eq!(steward.authenticate("steward", PASSWORD).await, Ok(true));
        assert_eq!(steward.bind("desk").await, Ok(true));
        let organization = Organization {
            server,
            authority,
            steward,
            local_password: random_id(),
            has_offline_access: false,
            _provider: provider,
        };
        for user in [User::Member, User::Local] {
            organization.create(0, user).await;
        }
        organization
    }

    pub fn network(&self) -> &MemoryNetwork {
        self.server.network().expect("a cluster")
    }

    pub async fn command(&self, node: usize, name: &str, user: User, mut arguments: Value) {
        arguments["user"] = user.jid().as_str().into();
        self.server
            .command(node, name, arguments)
            .await
            .expect(name);
    }

    pub async fn create(&self, node: usize, user: User) {
        if user == User::Member {
            return self
                .command(node, "account/approveSignIn", user, json!({}))
                .await;
        }
        let account =
            json!({"domain": HOME, "username": user.name(), "password": self.local_password});
        self.server
            .command(node, "account/registerUser", account)
            .await
            .expect("an account");
    }

    /// Leaves the account as an import from a server with external authentication does.
    pub async fn remove_password(&self, user: User) {
        let write = Write::SetSecrets {
            jid: user.jid(),
            secrets: Vec::new(),
        };
        let store = self.server.nodes[0].router.store();
        store.write(write).await.expect("a write");
    }

    /// Returns the password that the local account is about to get.
    pub fn next_password(&mut self) -> &str {
        self.local_password = random_id();
        &self.local_password
    }

    /// Returns the browser's cookie.
    pub async fn sign_in(&self, node: usize, user: User) -> Result<String, SignInError> {
        let (access, account) = (&self.server.nodes[node].access, user.jid());
        if user == User::Local {
            return access
                .sign_in_with_password(&account, &self.local_password, "Firefox")
                .await;
        }
        let subject = Subject {
            iss: "provider".into(),
            sub: "1".into(),
            id: None,
        };
        let verified = ProviderUser {
            account,
            has_domain: false,
            subject,
            other_subject: None,
            issued: None,
            expires: None,
            offline_token: self.has_offline_access.then(random_id),
        };
        Box::pin(access.sign_in_as(&verified, &random_id(), "Firefox")).await
    }

    pub async fn create_app_password(&self, node: usize, cookie: &str) -> (String, Secret) {
        let access = &self.server.nodes[node].access;
        let browser = access.browser_session(cookie).await.expect("a session");
        let (id, password) = access
            .create_app_password(&browser, "App")
            .await
            .expect("a password");
        (id, Secret::Password(password))
    }

    pub fn issue_certificate(&self, user: User, number: usize) -> Secret {
        let now = self.server.node().router.now();
        Secret::Certificate(self.authority.issue(user.name(), number, now))
    }

    pub fn revoke_certificate(&mut self, number: usize) {
        self.authority.revoke(number);
        for node in &self.server.nodes {
            node.access.reload_certificates().expect("a valid list");
        }
    }

    pub async fn connect(&self, node: usize, phone: usize, secret: Option<&Secret>) -> Stream {
        let mut stream = open(&self.server, node, secret).await;
        stream.phone = phone;
        stream
    }

    /// Returns an authenticated stream without a session, or `None` if the login is refused.
    pub async fn log_in(&self, node: usize, user: User, secret: &Secret) -> Option<Stream> {
        let mut stream = open(&self.server, node, Some(secret)).await;
        let is_accepted = match secret {
            Secret::Password(password) => stream.authenticate(user.name(), password).await,
            Secret::Certificate(_) => stream.authenticate_by_certificate().await,
        };
        is_accepted.expect("an answer").then_some(stream)
    }

    /// Lets a phone log in, enable push notifications, and go offline. Returns its token.
    pub async fn enroll_phone(
        &self,
        node: usize,
        user: User,
        secret: &Secret,
        number: usize,
    ) -> Option<String> {
        let mut phone = self.connect(node, number, Some(secret)).await;
        let success = phone.authenticate_phone(user.name(), secret.credential(), true);
        let success = success.await.expect("an answer").expect("a login");
        let enable = format!("<enable xmlns='urn:xmpp:push:0' jid='{STEWARD}' node='{number}'/>");
        assert_eq!(phone.set(user.jid().as_str(), &enable).await, Ok(true));
        phone.close().await.expect("a logout");
        descendants(&success)
            .iter()
            .find_map(|it| Some(it.attribute("token")?.to_owned()))
    }

    /// Writes to both users, and returns the numbers of the phones that get a push notification.
    pub async fn notified_phones(&mut self) -> Vec<usize> {
        let pause = Duration::from_millis(400);
        self.serve_push(pause).await;
        for to in [User::Member, User::Local].map(User::jid) {
            let message = format!("<message to='{to}' type='chat'><body>news</body></message>");
            self.steward.send(&message).await;
        }
        self.serve_push(pause).await
    }

    /// Acts as the push service for this long, and returns the numbers of the notified phones. An
    /// unanswered notification would delay the later ones.
    pub async fn serve_push(&mut self, duration: Duration) -> Vec<usize> {
        let (end, mut phones) = (Instant::now() + duration, Vec::new());
        while Instant::now() < end {
            sleep(Duration::from_millis(100)).await;
            for stanza in self.steward.drain().await.expect("valid XML") {
                if let Some(number) = descendants(&stanza)
                    .iter()
                    .find_map(|it| it.attribute("node"))
                {
                    phones.push(number.parse().expect("a number"));
                    self.steward.confirm(&stanza).await;
                }
            }
        }
        phones
    }
}

async fn open(server: &InProcessServer, node: usize, secret: Option<&Secret>) -> Stream {
    let certificate = match secret {
        Some(Secret::Certificate(own)) => Some(
            ClientCertificate::new(Some(std::slice::from_ref(own.der()))).expect("a certificate"),
        ),
        _ => None,
    };
    let peer = SocketAddr::from((Ipv4Addr::new(192, 0, 2, 1), 50000));
    let connection = server.connect_with_certificate(node, peer, certificate);
    Stream::open(connection, HOME, None)
        .await
        .expect("a stream")
}
