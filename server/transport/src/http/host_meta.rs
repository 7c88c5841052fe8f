//! Host metadata (RFC 6415) with alternative connection methods (XEP-0156).
//!
//! Methods that are discoverable through DNS must not be listed here (section 2.2). The JSON form
//! also lists the direct TLS ports for s2s (XEP-0487), but omits the `xmpp` object, which would
//! instruct all peers to skip DNS.

use std::sync::Arc;

use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::IntoResponse;
use axum::routing::get;
use axum::{Extension, Router};
use meerkat_config::S2sTls;
use serde_json::{Value, json};

use super::caller::Caller;
use super::{Site, bosh, domain_of, websocket};

/// A connection method, such as `urn:xmpp:alt-connections:websocket`, and its URL.
struct Link {
    rel: &'static str,
    href: String,
}

pub fn router() -> Router<Arc<Site>> {
    Router::new()
        .route("/.well-known/host-meta", get(as_xml))
        .route("/.well-known/host-meta.json", get(as_json))
}

async fn as_xml(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    headers: HeaderMap,
) -> impl IntoResponse {
    answer(
        "application/xrd+xml; charset=utf-8",
        xrd(&links(&site, &caller, &headers)),
    )
}

async fn as_json(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    headers: HeaderMap,
) -> impl IntoResponse {
    let config = site.config.load();
    let host = caller.host(&headers);
    let ips = &config.s2s.public_addresses;
    let direct = config
        .listen
        .s2s
        .iter()
        .filter(|port| port.tls == S2sTls::Direct && !ips.is_empty());
    let link = |port| {
        let rel = "urn:xmpp:alt-connections:s2s-tls";
        let sni = host.as_ref()?.host();
        Some(
            json!({ "rel": rel, "port": port, "ips": ips, "priority": 10, "weight": 50, "sni": sni }),
        )
    };
    answer(
        "application/json",
        jrd(
            &links(&site, &caller, &headers),
            direct.filter_map(|listener| link(listener.port)),
        ),
    )
}

/// Returns the connection methods that use TLS (section 2.2). A client that connected over HTTPS
/// gets URLs on the same host.
fn links(site: &Site, caller: &Caller, headers: &HeaderMap) -> Vec<Link> {
    let config = site.config.load();
    let base = match caller.host(headers) {
        Some(host) if config.general.http_url.is_none() && caller.client(headers).tls.is_some() => {
            Some(format!("https://{host}"))
        }
        host => site.uploads.http_url(domain_of(host, &config)),
    };
    let Some(authority) = base.as_ref().and_then(|base| base.strip_prefix("https://")) else {
        return Vec::new();
    };
    let websocket = Link {
        rel: "urn:xmpp:alt-connections:websocket",
        href: format!("wss://{authority}{}", websocket::PATH),
    };
    let bosh = Link {
        rel: "urn:xmpp:alt-connections:xbosh",
        href: format!("https://{authority}{}", bosh::PATH),
    };
    config
        .modules
        .websocket
        .enabled
        .then_some(websocket)
        .into_iter()
        .chain(config.modules.bosh.enabled.then_some(bosh))
        .collect()
}

fn answer(content_type: &'static str, text: String) -> impl IntoResponse {
    // Section 3: allow cross-origin requests from web clients.
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
    ];
    (headers, text)
}

fn xrd(links: &[Link]) -> String {
    let mut xrd = xmpp_core::Element::new("XRD", "http://docs.oasis-open.org/ns/xri/xrd-1.0");
    for link in links {
        let ns = xrd.ns().to_owned();
        xrd.push(
            xmpp_core::Element::new("Link", &ns)
                .attr("rel", link.rel)
                .attr("href", &link.href),
        );
    }
    format!("<?xml version='1.0' encoding='utf-8'?>\n{}\n", xrd.to_xml())
}

fn jrd(links: &[Link], of_servers: impl IntoIterator<Item = Value>) -> String {
    let links = links
        .iter()
        .map(|link| json!({ "rel": link.rel, "href": link.href }));
    json!({ "links": links.chain(of_servers).collect::<Vec<_>>() }).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The XEP's examples, without the parts that it elides.
    #[test]
    fn links_are_serialized_as_xrd_and_json() {
        let href = "wss://web.example.com:443/ws?a&b".to_owned();
        let links = [Link {
            rel: "urn:xmpp:alt-connections:websocket",
            href,
        }];
        assert_eq!(
            xrd(&links),
            "<?xml version='1.0' encoding='utf-8'?>\n<XRD xmlns='http://docs.oasis-open.org/ns/xri/xrd-1.0'>\
             <Link rel='urn:xmpp:alt-connections:websocket' href='wss://web.example.com:443/ws?a&amp;b'/></XRD>\n"
        );
        assert_eq!(
            jrd(&links, []),
            r#"{"links":[{"href":"wss://web.example.com:443/ws?a&b","rel":"urn:xmpp:alt-connections:websocket"}]}"#
        );
        assert_eq!(jrd(&[], []), r#"{"links":[]}"#);
    }
}
