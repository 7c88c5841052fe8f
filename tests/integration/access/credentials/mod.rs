//! The model of app passwords, browser sessions and client certificates. They need another
//! authentication backend than the other rights, and so have a server of their own.

mod authority;
mod lifetimes;
mod organization;

use std::time::Duration;

use cluster::NodeId;
use meerkat_tests::seeds::seeds;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::json;

use super::stream::{Credential, Stream};
use super::world::MEMBERSHIP_CHANGE;
use super::{STEPS, in_paused_time};
use organization::{Organization, Secret, User};

#[derive(Debug, Clone, Copy, PartialEq)]
enum Kind {
    Browser,
    AppPassword,
    Certificate,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Event {
    Issue(Kind),
    /// Revokes the credential with this index.
    Revoke(usize),
    Ban,
    Unban,
    Recovery,
    /// `releaseSignIn`, or a new password for the local account.
    Handover,
    /// The name gets a new account at once.
    Deletion,
}

/// A credential, everything that it has obtained, and the model's view of both.
struct Grant {
    user: User,
    kind: Kind,
    id: String,
    cookie: Option<String>,
    /// The browser session of a local account has none.
    secret: Option<Secret>,
    token: Option<String>,
    session: Option<Stream>,
    is_valid: bool,
    is_connected: bool,
    has_push: bool,
}

struct Run {
    organization: Organization,
    grants: Vec<Grant>,
    banned: Vec<User>,
    random: StdRng,
}

#[test]
fn returning_node_closes_a_certificates_session_after_a_password_change() {
    for has_password in [true, false] {
        in_paused_time(async {
            let mut run = Box::pin(Run::start(0)).await;
            if !has_password {
                run.organization.remove_password(User::Local).await;
            }
            let certificate = run.organization.issue_certificate(User::Local, 0);
            let login = Box::pin(run.organization.log_in(2, User::Local, &certificate)).await;
            let mut session = login.expect("a login");
            assert_eq!(session.bind("desk").await, Ok(true));
            Box::pin(run.apply(0, User::Local, Event::Handover, true)).await;
            session.drain().await.expect("valid XML");
            assert!(session.is_closed, "with a password: {has_password}");
        });
    }
}

impl Run {
    async fn start(seed: u64) -> Run {
        Run {
            organization: Box::pin(Organization::start(3)).await,
            grants: Vec::new(),
            banned: Vec::new(),
            random: StdRng::seed_from_u64(seed),
        }
    }

    async fn step(&mut self) {
        let (user, event) = self.choose();
        let node = self.random.random_range(0..2);
        if let Event::Issue(kind) = event {
            println!("{user:?} gets {kind:?} {}", self.grants.len());
            return Box::pin(self.issue(node, user, kind)).await;
        }
        let is_cut = self.random.random_ratio(1, 3);
        Box::pin(self.apply(node, user, event, is_cut)).await;
    }

    async fn apply(&mut self, node: usize, user: User, event: Event, is_cut: bool) {
        println!("{user:?}: {event:?}; the third node is cut off: {is_cut}");
        if is_cut {
            self.organization
                .network()
                .partition(&[NodeId(3)], &[NodeId(1), NodeId(2)]);
            self.organization.serve_push(MEMBERSHIP_CHANGE).await;
        }
        Box::pin(self.perform(node, user, event)).await;
        self.record(user, event);
        if is_cut {
            self.organization.network().heal();
            self.organization.serve_push(MEMBERSHIP_CHANGE).await;
        }
    }

    /// An event happens only to a user who has every kind of credential.
    fn choose(&mut self) -> (User, Event) {
        let user = [User::Member, User::Member, User::Local][self.random.random_range(0..3)];
        if self.banned.contains(&user) {
            return (user, Event::Unban);
        }
        let own = |index: &usize| self.grants[*index].user == user && self.grants[*index].is_valid;
        let valid = Vec::from_iter((0..self.grants.len()).filter(own));
        let mut kinds = vec![Kind::Browser, Kind::Certificate];
        kinds.extend((user == User::Member).then_some(Kind::AppPassword));
        if let Some(missing) = kinds
            .iter()
            .find(|kind| valid.iter().all(|it| self.grants[*it].kind != **kind))
        {
            return (user, Event::Issue(*missing));
        }
        let event = match self.random.random_range(0..9) {
            0 => Event::Ban,
            1 => Event::Recovery,
            2 => Event::Handover,
            3 => Event::Deletion,
            4 | 5 if valid.len() < 6 => {
                Event::Issue(kinds[self.random.random_range(0..kinds.len())])
            }
            _ => Event::Revoke(valid[self.random.random_range(0..valid.len())]),
        };
        (user, event)
    }

    /// Applies the table of tests/integration/access/README.md.
    fn record(&mut self, user: User, event: Event) {
        self.banned.retain(|other| *other != user);
        self.banned.extend((event == Event::Ban).then_some(user));
        for (index, grant) in self
            .grants
            .iter_mut()
            .enumerate()
            .filter(|(_, it)| it.user == user)
        {
            let (stays_valid, keeps_push) = match event {
                Event::Revoke(revoked) if revoked == index => (false, false),
                Event::Revoke(_) | Event::Issue(_) | Event::Unban => continue,
                Event::Ban => (grant.kind != Kind::Browser, grant.kind != Kind::Browser),
                Event::Handover if user == User::Local => (grant.kind == Kind::Certificate, false),
                Event::Recovery | Event::Handover | Event::Deletion => (false, false),
            };
            grant.is_valid &= stays_valid;
            grant.has_push &= keeps_push;
            grant.is_connected = false;
        }
    }

    async fn perform(&mut self, node: usize, user: User, event: Event) {
        let organization = &mut self.organization;
        let (command, arguments) = match (event, user) {
            (Event::Issue(_), _) => return,
            (Event::Revoke(index), _) if self.grants[index].kind == Kind::Certificate => {
                return organization.revoke_certificate(index);
            }
            (Event::Revoke(index), _) => ("device/revoke", json!({"id": self.grants[index].id})),
            (Event::Ban, _) => ("account/banUser", json!({"reason": "has left"})),
            (Event::Unban, _) => ("account/unbanUser", json!({})),
            (Event::Recovery, User::Member) => ("account/recover", json!({"external": true})),
            (Event::Recovery, User::Local) => (
                "account/recover",
                json!({"password": organization.next_password()}),
            ),
            (Event::Handover, User::Member) => ("account/releaseSignIn", json!({})),
            (Event::Handover, User::Local) => (
                "account/changeUserPassword",
                json!({"newPassword": organization.next_password()}),
            ),
            (Event::Deletion, _) => ("account/removeUser", json!({})),
        };
        organization.command(node, command, user, arguments).await;
        if event == Event::Deletion {
            organization.create(node, user).await;
        }
    }

    /// Issues a credential. A phone that then goes offline, and a session, log in with it.
    async fn issue(&mut self, node: usize, user: User, kind: Kind) {
        // A certificate's date counts whole seconds, and must follow the previous event.
        self.organization.serve_push(Duration::from_secs(1)).await;
        let (organization, index) = (&self.organization, self.grants.len());
        let access = &organization.server.nodes[node].access;
        let (id, cookie, secret) = match kind {
            Kind::Browser => {
                let cookie = organization.sign_in(node, user).await.expect("a sign-in");
                let browser = access.browser_session(&cookie).await.expect("a session");
                let password = access.create_web_password(&browser).await.ok();
                assert_eq!(password.is_some(), user == User::Member);
                (browser.id, Some(cookie), password.map(Secret::Password))
            }
            Kind::AppPassword => {
                let mut valid = self
                    .grants
                    .iter()
                    .filter(|it| it.user == user && it.is_valid);
                let cookie = valid.find_map(|it| it.cookie.as_ref()).expect("a browser");
                let (id, secret) = organization.create_app_password(node, cookie).await;
                (id, None, Some(secret))
            }
            Kind::Certificate => (
                String::new(),
                None,
                Some(organization.issue_certificate(user, index)),
            ),
        };
        let (mut token, mut session) = (None, None);
        if let Some(secret) = &secret {
            token = organization.enroll_phone(node, user, secret, index).await;
            assert_eq!(token.is_none(), kind == Kind::Certificate);
            let login = organization
                .log_in(self.random.random_range(0..3), user, secret)
                .await;
            let stream = session.insert(login.expect("a login"));
            assert_eq!(stream.bind(&format!("desk{index}")).await, Ok(true));
        }
        let is_used = secret.is_some();
        self.grants.push(Grant {
            user,
            kind,
            id,
            cookie,
            secret,
            token,
            session,
            is_valid: true,
            is_connected: is_used,
            has_push: is_used,
        });
    }

    async fn observe(&mut self) {
        let notified = self.organization.notified_phones().await;
        let organization = &self.organization;
        for (index, grant) in self.grants.iter_mut().enumerate() {
            let (node, user) = (self.random.random_range(0..3), grant.user);
            let works = grant.is_valid && !self.banned.contains(&user);
            assert_eq!(
                notified.contains(&index),
                works && grant.has_push,
                "the push registration of {index}"
            );
            if let Some(session) = &mut grant.session {
                session.drain().await.expect("valid XML");
                assert_eq!(
                    !session.is_closed, grant.is_connected,
                    "the session of {index}"
                );
            }
            if let Some(cookie) = &grant.cookie {
                let browser = organization.server.nodes[node]
                    .access
                    .browser_session(cookie);
                assert_eq!(browser.await.is_ok(), works, "the cookie of {index}");
            }
            if let Some(secret) = &grant.secret {
                let login = organization.log_in(node, user, secret).await;
                assert_eq!(login.is_some(), works, "a login with {index}");
            }
            if let Some(token) = &grant.token {
                let mut phone = organization.connect(node, index, None).await;
                let login = phone.authenticate_phone(user.name(), Credential::Token(token), false);
                assert_eq!(
                    login.await.expect("an answer").is_some(),
                    works,
                    "the token of {index}"
                );
            }
        }
    }
}

mod long {
    use super::*;

    #[test]
    fn credentials_follow_the_model_on_three_nodes() {
        for seed in seeds(0..4) {
            println!("MEERKAT_SEED={seed}");
            in_paused_time(async {
                let mut run = Box::pin(Run::start(seed)).await;
                for _ in 0..STEPS {
                    Box::pin(run.step()).await;
                    Box::pin(run.observe()).await;
                }
            });
        }
    }
}
