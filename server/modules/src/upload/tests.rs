use meerkat_config::Limit;
use xmpp_core::Element;

use crate::testing::TestServer;

const SERVICE: Option<&str> = Some("upload.example.com");

fn request(name: &str, size: u64) -> String {
    format!("<request xmlns='urn:xmpp:http:upload:0' filename='{name}' size='{size}'/>")
}

#[tokio::test(start_paused = true)]
async fn slot_has_unguessable_put_and_get_urls() {
    let server = TestServer::new().await;
    let mut juliet = server.bind("juliet@example.com/balcony").await;
    let mut names = Vec::new();
    for _ in 0..2 {
        let slot = juliet
            .send_iq("get", SERVICE, &request("très cool.jpg", 23456))
            .await;
        let slot = Element::parse_trusted(slot.as_bytes()).expect("a slot");
        let url = |name| {
            let element = slot.find(name, "urn:xmpp:http:upload:0").expect(name);
            element.attribute("url").expect("a URL").to_owned()
        };
        let put = url("put");
        let get = url("get");
        let path = get
            .strip_prefix("https://example.com:5443/upload/")
            .expect("an https URL when TLS is enabled");
        let (name, title) = path.split_once('/').expect("a name and a title");
        assert_eq!((name.len(), title), (40, "tr%C3%A8s%20cool.jpg"));
        assert!(put.starts_with(&format!("{get}?until=")), "{put}");
        assert!(put.is_ascii());
        names.push(name.to_owned());
    }
    assert_ne!(names[0], names[1]);
}

#[tokio::test(start_paused = true)]
async fn only_accounts_of_the_domain_get_slots() {
    let server = TestServer::new().await;
    let mut tybalt = server.bind("tybalt@example.net/square").await;
    assert_eq!(
        tybalt.send_iq("get", SERVICE, &request("a.txt", 1)).await,
        "auth forbidden"
    );
    let own = tybalt
        .send_iq("get", Some("upload.example.net"), &request("a.txt", 1))
        .await;
    assert!(own.contains("https://example.net:5443/upload/"), "{own}");
    assert_eq!(
        tybalt.send_iq("set", SERVICE, &request("a.txt", 1)).await,
        "cancel not-allowed"
    );
}

#[tokio::test(start_paused = true)]
async fn invalid_slot_requests_are_rejected() {
    let server = TestServer::new().await;
    let mut juliet = server.bind("juliet@example.com/balcony").await;
    let ns = "xmlns='urn:xmpp:http:upload:0'";
    let bad = [
        format!("<request {ns} size='1'/>"),
        format!("<request {ns} filename='a'/>"),
        format!("<request {ns} filename='a' size='-1'/>"),
        format!("<request {ns} filename='' size='1'/>"),
        format!("<request {ns} filename='../a' size='1'/>"),
        format!("<request {ns} filename='..' size='1'/>"),
        format!("<request {ns} filename='a' size='1' content-type='image'/>"),
        format!(
            "<request {ns} filename='a' size='1'><ephemeral xmlns='urn:xmpp:http:upload:purpose:0'/></request>"
        ),
    ];
    for request in bad {
        assert_eq!(
            juliet.send_iq("get", SERVICE, &request).await,
            "modify bad-request",
            "{request}"
        );
    }
    let forever = format!(
        "<request {ns} filename='a' size='1'><permanent xmlns='urn:xmpp:http:upload:purpose:0'/></request>"
    );
    assert_eq!(
        juliet.send_iq("get", SERVICE, &forever).await,
        "cancel feature-not-implemented"
    );
}

/// The quota is a sliding window: a slot stops counting when it is one day old.
#[tokio::test(start_paused = true)]
async fn daily_quota_frees_up_after_one_day() {
    let server = TestServer::configured(|config| {
        config.modules.upload.files_per_day = 2;
        config.modules.upload.bytes_per_day = 100;
        config.modules.upload.expire_after_days = Limit::None;
    })
    .await;
    let mut juliet = server.bind("juliet@example.com/balcony").await;
    let hour = std::time::Duration::from_hours(1);
    assert!(
        juliet
            .send_iq("get", SERVICE, &request("a", 60))
            .await
            .contains("<slot")
    );
    tokio::time::advance(hour).await;
    assert_eq!(
        juliet.send_iq("get", SERVICE, &request("b", 41)).await,
        "wait resource-constraint"
    );
    assert!(
        juliet
            .send_iq("get", SERVICE, &request("b", 40))
            .await
            .contains("<slot")
    );
    assert_eq!(
        juliet.send_iq("get", SERVICE, &request("c", 0)).await,
        "wait resource-constraint"
    );
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    assert!(
        romeo
            .send_iq("get", SERVICE, &request("a", 60))
            .await
            .contains("<slot"),
        "each account has its own quota"
    );
    tokio::time::advance(23 * hour).await;
    assert!(
        juliet
            .send_iq("get", SERVICE, &request("c", 60))
            .await
            .contains("<slot")
    );
}
