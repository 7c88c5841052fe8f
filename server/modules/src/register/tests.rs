use std::time::Duration;

use super::*;
use crate::testing::TestServer;

const ADDRESS: &str = "192.0.2.1";

async fn open() -> TestServer {
    TestServer::configured(|config| config.modules.register.enabled = true).await
}

fn jid(text: &str) -> BareJid {
    BareJid::parse(text).expect("a JID")
}

fn query(inside: &str) -> String {
    format!("<query xmlns='jabber:iq:register'>{inside}</query>")
}

fn wanted(username: &str, password: &str) -> String {
    query(&format!(
        "<username>{username}</username><password>{password}</password>"
    ))
}

/// Sends a stanza before authentication, and returns the reply.
async fn early(server: &TestServer, from: &str, xml: &str) -> Option<String> {
    let stanza = Stanza::read_trusted(xml.as_bytes()).expect("a stanza");
    let address = from.parse().expect("an address");
    let reply = server
        .router
        .answer_before_login(&stanza, "example.com", address, &mut Default::default())
        .await?;
    let mut xml = Vec::new();
    reply.write(&mut xml);
    String::from_utf8(xml).ok()
}

async fn set(server: &TestServer, from: &str, query: &str) -> String {
    let iq = format!("<iq type='set' id='r' to='example.com'>{query}</iq>");
    let reply = early(server, from, &iq).await.expect("an answer");
    let reply = Stanza::read_trusted(reply.as_bytes()).expect("a stanza");
    assert_eq!(reply.id.as_deref(), Some("r"));
    reply
        .error()
        .map_or_default(|error| error.condition.as_str().to_owned())
}

/// Section 3.1.
#[tokio::test(start_paused = true)]
async fn unauthenticated_client_can_register() {
    let server = open().await;
    let get = "<iq type='get' id='r'><query xmlns='jabber:iq:register'/></iq>";
    let fields = early(&server, ADDRESS, get).await.expect("an answer");
    assert_eq!(
        fields,
        "<iq from='example.com' id='r' type='result'><query xmlns='jabber:iq:register'>\
         <instructions>Choose a user name and a password.</instructions><username/><password/><x xmlns='jabber:x:data' type='form'><title>Create an account</title>\
         <instructions>Choose a user name and a password.</instructions>\
         <field type='hidden' var='FORM_TYPE'><value>jabber:iq:register</value></field>\
         <field type='text-single' var='username' label='User name'><required/></field>\
         <field type='text-private' var='password' label='Password'><required/></field>\
         <field type='text-single' var='nick' label='Display name'/></x></query></iq>"
    );
    assert_eq!(
        set(&server, ADDRESS, &wanted("Romeo", "wherefore")).await,
        ""
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "wherefore")
            .await,
        Ok(true)
    );
    assert_eq!(
        set(&server, ADDRESS, &wanted("romeo", "therefore")).await,
        "conflict"
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "wherefore")
            .await,
        Ok(true)
    );
}

/// Section 4.
#[tokio::test(start_paused = true)]
async fn data_form_is_equivalent_to_plain_fields() {
    let server = open().await;
    let form = |type_: &str, form_type: &str, username: &str| {
        let field = |var, value| format!("<field var='{var}'><value>{value}</value></field>");
        let fields = [
            ("FORM_TYPE", form_type),
            ("username", username),
            ("password", "p"),
        ];
        let fields: String = fields.map(|(var, value)| field(var, value)).concat();
        query(&format!(
            "<x xmlns='jabber:x:data' type='{type_}'>{fields}</x>"
        ))
    };
    assert_eq!(
        set(&server, ADDRESS, &form("submit", ns::REGISTER, "Romeo")).await,
        ""
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "p")
            .await,
        Ok(true)
    );
    assert_eq!(
        set(&server, ADDRESS, &form("submit", ns::REGISTER, "romeo")).await,
        "conflict"
    );
    assert_eq!(
        set(&server, ADDRESS, &form("submit", ns::REGISTER, "")).await,
        "not-acceptable"
    );
    assert_eq!(
        set(&server, ADDRESS, &form("submit", "urn:example:else", "b")).await,
        "not-acceptable"
    );
    assert_eq!(
        set(&server, ADDRESS, &form("cancel", ns::REGISTER, "b")).await,
        "bad-request"
    );
    assert_eq!(server.directory.count("example.com").await, Ok(1));
}

#[tokio::test(start_paused = true)]
async fn incomplete_or_invalid_request_creates_no_account() {
    let server = open().await;
    for refused in [
        query("<username>romeo</username>"),
        query("<password>wherefore</password>"),
        wanted("romeo", ""),
        wanted("", "wherefore"),
        wanted("ro meo", "wherefore"),
        wanted("romeo@example.com", "wherefore"),
        query(""),
    ] {
        assert_eq!(
            set(&server, ADDRESS, &refused).await,
            "not-acceptable",
            "{refused}"
        );
    }
    assert_eq!(
        set(&server, ADDRESS, &query("<remove/>")).await,
        "unexpected-request"
    );
    assert_eq!(
        set(&server, ADDRESS, &query("<remove/><username/>")).await,
        "bad-request"
    );
    assert_eq!(server.directory.count("example.com").await, Ok(0));
}

/// XEP-0077 section 3.1.
#[tokio::test(start_paused = true)]
async fn only_registration_is_answered_before_authentication() {
    let server = open().await;
    for other in [
        "<message to='example.com'><body>hi</body></message>",
        "<iq type='get' id='1' to='example.com'><query xmlns='jabber:iq:version'/></iq>",
        "<iq type='get' id='1' to='romeo@example.com'><query xmlns='jabber:iq:register'/></iq>",
        "<iq type='get' id='1' to='elsewhere.example'><query xmlns='jabber:iq:register'/></iq>",
        "<iq type='result' id='1'><query xmlns='jabber:iq:register'/></iq>",
    ] {
        assert_eq!(early(&server, ADDRESS, other).await, None, "{other}");
    }
    let off = TestServer::new().await;
    assert_eq!(
        set(&off, ADDRESS, &wanted("romeo", "wherefore")).await,
        "service-unavailable"
    );
    let uninviting = TestServer::configured(|config| config.modules.invites.enabled = false).await;
    assert!(uninviting.router.modules().register.is_none());
}

#[tokio::test(start_paused = true)]
async fn registrations_are_rate_limited_per_address() {
    let server = TestServer::configured(|config| {
        config.modules.register.enabled = true;
        config.modules.register.registrations_per_address = Limit::AtMost(2);
        config.modules.register.registrations_per_address_seconds = 600;
    })
    .await;
    assert_eq!(set(&server, ADDRESS, &wanted("a", "p")).await, "");
    // A name conflict does not count as a registration.
    assert_eq!(set(&server, ADDRESS, &wanted("a", "p")).await, "conflict");
    assert_eq!(set(&server, ADDRESS, &wanted("b", "p")).await, "");
    assert_eq!(
        set(&server, ADDRESS, &wanted("c", "p")).await,
        "resource-constraint"
    );
    assert_eq!(
        set(&server, "::ffff:192.0.2.1", &wanted("c", "p")).await,
        "resource-constraint"
    );
    assert_eq!(set(&server, "192.0.2.2", &wanted("c", "p")).await, "");
    tokio::time::advance(Duration::from_mins(10)).await;
    assert_eq!(set(&server, ADDRESS, &wanted("d", "p")).await, "");

    assert_eq!(set(&server, "2001:db8::1", &wanted("e", "p")).await, "");
    assert_eq!(set(&server, "2001:db8::2", &wanted("f", "p")).await, "");
    assert_eq!(
        set(&server, "2001:db8::3", &wanted("g", "p")).await,
        "resource-constraint"
    );
    assert_eq!(set(&server, "2001:db8:0:1::1", &wanted("g", "p")).await, "");
}

/// Name conflicts reveal existing accounts, so attempts must be limited.
#[tokio::test(start_paused = true)]
async fn failed_attempts_are_rate_limited() {
    let server = TestServer::configured(|config| {
        config.modules.register.enabled = true;
        config.modules.register.registrations_per_address = Limit::AtMost(1);
    })
    .await;
    server.account("romeo@example.com").await;
    for _ in 0..ATTEMPTS_PER_ACCOUNT {
        assert_eq!(
            set(&server, ADDRESS, &wanted("romeo", "p")).await,
            "conflict"
        );
    }
    assert_eq!(
        set(&server, ADDRESS, &wanted("romeo", "p")).await,
        "resource-constraint"
    );
    assert_eq!(
        set(&server, ADDRESS, &wanted("free", "p")).await,
        "resource-constraint"
    );
}

#[tokio::test(start_paused = true)]
async fn rate_limit_can_be_disabled() {
    let server = TestServer::configured(|config| {
        config.modules.register.enabled = true;
        config.modules.register.registrations_per_address = Limit::None;
    })
    .await;
    for number in 0..30 {
        assert_eq!(
            set(&server, ADDRESS, &wanted(&format!("user{number}"), "p")).await,
            ""
        );
    }
}

/// Section 3.1: a registered user gets the data on file.
#[tokio::test(start_paused = true)]
async fn registered_user_gets_registered_element() {
    let server = open().await;
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let expected = query("<registered/><username>romeo</username><password/>");
    for to in [None, Some("example.com"), Some("romeo@example.com")] {
        assert_eq!(romeo.send_iq("get", to, &query("")).await, expected);
    }
    for to in ["juliet@example.com", "nobody@example.com"] {
        let answer = romeo.send_iq("get", Some(to), &query("")).await;
        assert_eq!(answer, "cancel service-unavailable");
    }
}

/// Section 3.3.
#[tokio::test(start_paused = true)]
async fn a_password_is_changed_by_its_owner() {
    let server = open().await;
    server
        .create_account(&jid("romeo@example.com"), "wherefore")
        .await
        .expect("account created");
    server
        .create_account(&jid("juliet@example.com"), "art thou")
        .await
        .expect("account created");
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let to = Some("example.com");
    assert_eq!(
        romeo
            .send_iq("set", to, &wanted("ROMEO", "therefore"))
            .await,
        ""
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "therefore")
            .await,
        Ok(true)
    );

    assert_eq!(
        romeo.send_iq("set", to, &wanted("juliet", "mine")).await,
        "cancel not-allowed"
    );
    assert_eq!(
        romeo.send_iq("set", to, &wanted("paris", "mine")).await,
        "cancel not-allowed"
    );
    assert_eq!(
        romeo.send_iq("set", to, &wanted("romeo", "")).await,
        "modify bad-request"
    );
    assert_eq!(
        romeo
            .send_iq("set", to, &query("<password>x</password>"))
            .await,
        "modify bad-request"
    );
    assert_eq!(
        romeo.send_iq("set", to, &wanted("romeo", "a\u{7f}")).await,
        "modify not-acceptable"
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "therefore")
            .await,
        Ok(true)
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("juliet@example.com"), "art thou")
            .await,
        Ok(true)
    );
}

/// Section 3.2.
#[tokio::test(start_paused = true)]
async fn an_account_is_removed_by_its_owner() {
    let server = open().await;
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let other = server.bind("romeo@example.com/street").await;
    let to = Some("example.com");
    assert_eq!(
        romeo
            .send_iq("set", to, &query("<remove/><username/>"))
            .await,
        "modify bad-request"
    );
    assert_eq!(romeo.send_iq("set", None, &query("<remove/>")).await, "");
    for session in [&romeo.session, &other.session] {
        assert_eq!(session.ended(), Some(meerkat_router::session::End::Removed));
    }
    assert_eq!(
        server.directory.find(&jid("romeo@example.com")).await,
        Ok(None)
    );
}

#[tokio::test(start_paused = true)]
async fn account_is_kept_when_store_is_unavailable() {
    let server = open().await;
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    server
        .store
        .fail_writes(meerkat_storage::StoreError::Unavailable("away".to_owned()));
    let answer = romeo
        .send_iq("set", Some("example.com"), &query("<remove/>"))
        .await;
    assert_eq!(answer, "wait resource-constraint");
    assert_eq!(romeo.session.ended(), None);
}

#[tokio::test(start_paused = true)]
async fn welcome_message_is_delivered_at_first_login() {
    let server = TestServer::configured(|config| {
        config.modules.register.enabled = true;
        config.modules.register.welcome_message = "Welcome to fair Verona".to_owned();
    })
    .await;
    assert_eq!(set(&server, ADDRESS, &wanted("romeo", "p")).await, "");
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    romeo.send("<presence/>").await;
    let received = romeo.received().await;
    let welcome = received
        .iter()
        .find(|stanza| stanza.contains("Welcome to fair Verona"));
    let welcome = welcome.unwrap_or_else(|| panic!("no welcome: {received:?}"));
    assert!(
        welcome.starts_with("<message from='example.com' to='romeo@example.com'"),
        "{welcome}"
    );
}
