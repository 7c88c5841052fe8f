use meerkat_router::federation::destination::route_address;
use meerkat_router::federation::{RemoteInbound, Route};
use meerkat_storage::Subscription;

use super::*;
use crate::testing::{Client, TestServer, settle, text};

/// Sets up Juliet, who sees two of Romeo's resources, and the route to his server.
async fn begin() -> (TestServer, Client, Arc<Route>) {
    let server = TestServer::new().await;
    let _opened = server.router.federation().enable();
    let route = server
        .router
        .federation()
        .open_route(&route_address("example.com", "far.example").unwrap())
        .unwrap();
    server
        .put_item(
            "juliet@example.com",
            "romeo@far.example",
            Subscription::Both,
        )
        .await;
    let mut juliet = server.login("juliet@example.com/balcony").await;
    server
        .router
        .federation()
        .announce_route(&route, RouteEvent::Opened);
    for resource in ["phone", "desk"] {
        arrive(
            &server,
            &format!("<presence from='romeo@far.example/{resource}' to='juliet@example.com'/>"),
        );
    }
    assert_eq!(
        (
            juliet.received().await.len(),
            sent(&server, &route).await.len()
        ),
        (2, 2)
    );
    (server, juliet, route)
}

fn arrive(server: &TestServer, xml: &str) {
    RemoteInbound::new(Arc::default(), None).submit(
        &server.router,
        Stanza::read_trusted(xml.as_bytes()).unwrap(),
        None,
    );
}

async fn sent(server: &TestServer, route: &Route) -> Vec<String> {
    settle().await;
    server.router.federation().fill_route(route).await;
    std::iter::from_fn(|| route.take())
        .map(|delivery| text(&delivery.stanza))
        .collect()
}

#[tokio::test(start_paused = true)]
async fn resource_that_ignores_probe_after_reconnect_becomes_unavailable() {
    let (server, mut juliet, route) = begin().await;
    server
        .router
        .federation()
        .announce_route(&route, RouteEvent::Reopened);
    let available = "<presence from='juliet@example.com/balcony' to='romeo@far.example'/>";
    let probe = "<presence from='juliet@example.com' to='romeo@far.example' type='probe'/>";
    assert_eq!(sent(&server, &route).await, [available, probe]);
    let phone = "<presence from='romeo@far.example/phone' to='juliet@example.com'/>";
    arrive(&server, phone);
    sleep(PROBE_TIMEOUT).await;
    let unavailable =
        "<presence from='romeo@far.example/desk' to='juliet@example.com' type='unavailable'/>";
    assert_eq!(juliet.received().await, [phone, unavailable]);
}

#[tokio::test(start_paused = true)]
async fn idle_domain_is_pinged_and_lost_domain_becomes_unavailable() {
    let (server, mut juliet, route) = begin().await;
    sleep(IDLE_TIMEOUT + Duration::from_secs(400)).await;
    assert!(sent(&server, &route).await[0].contains("<ping"));
    assert!(route.has_signal(Signal::Resync));
    server
        .router
        .federation()
        .announce_route(&route, RouteEvent::Lost);
    let types: Vec<Type> = juliet
        .stanzas()
        .await
        .iter()
        .map(|presence| presence.type_)
        .collect();
    assert_eq!(types, [Type::Unavailable; 2]);
}
