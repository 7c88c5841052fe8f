//! The expiry of app passwords and browser sessions.

use std::time::Duration;

use meerkat_base::time::DAY;
use meerkat_services::access::sign_in::COLLECTION;
use meerkat_storage::AccountNumber;
use meerkat_storage::records::Collection;
use tokio::time::{advance, sleep};

use super::organization::{Organization, Secret, User};
use crate::access::stream::{Credential, Stream};

#[tokio::test(start_paused = true)]
async fn app_passwords_expire_after_a_warning() {
    let mut organization = Box::pin(Organization::start(1)).await;
    organization.has_offline_access = true;
    let cookie = organization
        .sign_in(0, User::Member)
        .await
        .expect("a sign-in");
    let (_, password) = organization.create_app_password(0, &cookie).await;
    organization
        .enroll_phone(0, User::Member, &password, 1)
        .await;
    let mut session = go_online(&organization, &password).await;
    // The second round shows that a sign-in extends the password.
    for _ in 0..2 {
        organization
            .sign_in(0, User::Member)
            .await
            .expect("a sign-in");
        for (days, warnings) in [(82, 0), (2, 1), (5, 0)] {
            skip_hours(&mut organization, days * 24).await;
            let mut received = session.drain().await.expect("valid XML");
            received.retain(|it| it.to_string().contains("https://localhost/account/login"));
            assert_eq!(
                (received.len(), session.is_closed),
                (warnings, false),
                "{days} days"
            );
        }
    }
    assert!(organization.notified_phones().await.contains(&1));

    skip_hours(&mut organization, 24).await;
    session.drain().await.expect("valid XML");
    assert!(session.is_closed);
    organization
        .sign_in(0, User::Member)
        .await
        .expect("a sign-in");
    assert!(
        organization
            .log_in(0, User::Member, &password)
            .await
            .is_none()
    );
    assert!(organization.notified_phones().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn app_passwords_without_offline_access_last_a_week() {
    let mut organization = Box::pin(Organization::start(1)).await;
    let user = User::Member;
    let cookie = organization.sign_in(0, user).await.expect("a sign-in");
    let (_, earlier) = organization.create_app_password(0, &cookie).await;
    // This leaves the record as an earlier release has written it.
    let router = &organization.server.node().router;
    let account = router.store().account(&user.jid()).await.expect("a read");
    let sign_ins = Collection {
        store: router.store(),
        owner: account.expect("an account").number,
        name: COLLECTION,
    };
    let downgrade = |item: &mut Option<serde_json::Value>| {
        let fields = item.as_mut().and_then(|it| it.as_object_mut());
        fields.expect("a record").remove("recheck");
    };
    sign_ins
        .update("sign-ins", downgrade)
        .await
        .expect("a write");
    let cookie = organization.sign_in(0, user).await.expect("a sign-in");
    let (_, later) = organization.create_app_password(0, &cookie).await;
    for (days, expected) in [(6, [true, true]), (1, [true, false]), (83, [false, false])] {
        skip_hours(&mut organization, days * 24).await;
        for (password, works) in [&earlier, &later].into_iter().zip(expected) {
            let login = organization.log_in(0, user, password).await;
            assert_eq!(login.is_some(), works, "after {days} more days");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn connected_device_is_neither_evicted_nor_expired() {
    let organization = Box::pin(Organization::start(3)).await;
    let (user, node) = (User::Local, &organization.server.nodes[0]);
    let certificate = organization.issue_certificate(user, 0);
    let log_in = async |node, phone| {
        let mut stream = organization.connect(node, phone, Some(&certificate)).await;
        let login = stream.authenticate_phone(user.name(), Credential::Certificate, true);
        login.await.expect("an answer").expect("a login");
        sleep(Duration::from_secs(1)).await;
        stream
    };
    let account = node.directory.find(&user.jid()).await.expect("a read");
    let owner = account.expect("an account").number;
    let devices = async || {
        let all = node.devices.list(&user.jid(), owner).await.expect("a list");
        Vec::from_iter(all.into_iter().map(|(mark, _)| mark))
    };
    let _session = Box::pin(log_in(2, 0)).await;
    let connected = devices().await;
    assert_eq!(connected.len(), 1);
    let limit = node.config().modules.devices.per_account as usize;
    for phone in 1..=limit {
        Box::pin(log_in(0, phone))
            .await
            .close()
            .await
            .expect("a logout");
    }
    assert_eq!(devices().await.len(), limit);

    sleep(Duration::from_secs(1)).await;
    let expiry = node
        .devices
        .remove_expired(node.router.now() + 91 * DAY, AccountNumber(0));
    expiry.await.expect("a run");
    assert_eq!(devices().await, connected);
}

#[tokio::test(start_paused = true)]
async fn certificate_session_outlives_a_full_list_of_devices_with_tokens() {
    let mut organization = Box::pin(Organization::start(1)).await;
    let user = User::Local;
    let password = organization.next_password().to_owned();
    let change = serde_json::json!({ "newPassword": password });
    Box::pin(organization.command(0, "account/changeUserPassword", user, change)).await;
    let (password, node) = (Secret::Password(password), organization.server.node());
    let use_token = async |phone| {
        let token = organization.enroll_phone(0, user, &password, phone).await;
        let token = token.expect("a token");
        let mut stream = organization.connect(0, phone, None).await;
        let login = stream.authenticate_phone(user.name(), Credential::Token(&token), true);
        login.await.expect("an answer").expect("a login");
        stream.close().await.expect("a logout");
        sleep(Duration::from_secs(1)).await;
    };
    let limit = node.config().modules.devices.per_account as usize;
    for phone in 1..limit {
        Box::pin(use_token(phone)).await;
    }
    let certificate = organization.issue_certificate(user, 0);
    let mut session = organization.connect(0, 0, Some(&certificate)).await;
    let login = session.authenticate_phone(user.name(), Credential::Certificate, true);
    login.await.expect("an answer").expect("a login");

    // The certificate's device is now the only one without a token, and so the first to be evicted.
    Box::pin(use_token(limit)).await;
    node.router.verify_sessions(&user.jid()).await;
    session.drain().await.expect("valid XML");
    assert!(!session.is_closed);

    session.close().await.expect("a logout");
    sleep(Duration::from_secs(1)).await;
    Box::pin(use_token(limit + 1)).await;
    let account = node.directory.find(&user.jid()).await.expect("a read");
    let owner = account.expect("an account").number;
    let devices = node.devices.list(&user.jid(), owner).await.expect("a list");
    assert_eq!(devices.len(), limit);
    assert!(devices.iter().all(|(_, device)| device.has_token()));
}

#[tokio::test(start_paused = true)]
async fn browser_session_ends_after_twelve_hours() {
    let mut organization = Box::pin(Organization::start(1)).await;
    let access = organization.server.node().access.clone();
    let cookie = organization
        .sign_in(0, User::Member)
        .await
        .expect("a sign-in");
    let browser = access.browser_session(&cookie).await.expect("a session");
    let password = Secret::Password(
        access
            .create_web_password(&browser)
            .await
            .expect("a password"),
    );
    organization
        .enroll_phone(0, User::Member, &password, 1)
        .await;
    let mut session = go_online(&organization, &password).await;
    for (hours, is_valid) in [(11, true), (1, false)] {
        skip_hours(&mut organization, hours).await;
        session.drain().await.expect("valid XML");
        let seen = [
            !session.is_closed,
            access.browser_session(&cookie).await.is_ok(),
            access.create_app_password(&browser, "App").await.is_ok(),
            organization
                .log_in(0, User::Member, &password)
                .await
                .is_some(),
            organization.notified_phones().await.contains(&1),
        ];
        assert_eq!(seen, [is_valid; 5]);
    }
}

async fn go_online(organization: &Organization, secret: &Secret) -> Stream {
    let mut session = organization
        .log_in(0, User::Member, secret)
        .await
        .expect("a login");
    assert_eq!(session.bind("desk").await, Ok(true));
    session.send("<presence/>").await;
    sleep(Duration::from_secs(1)).await;
    session
}

/// Moves the clock in one step, and then runs the daily job's part.
async fn skip_hours(organization: &mut Organization, hours: u64) {
    advance(Duration::from_hours(hours)).await;
    organization.serve_push(Duration::from_secs(1)).await;
    let node = organization.server.node();
    node.access
        .expire_sign_ins(node.router.now(), AccountNumber(0))
        .await
        .expect("the store");
    organization.serve_push(Duration::from_secs(1)).await;
}
