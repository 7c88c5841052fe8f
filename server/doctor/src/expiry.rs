//! Checks what expires and has no check of its own: CAs, client and cluster certificates,
//! PostgreSQL's revocation lists, stored certificates and admin tokens.

use meerkat_base::expiry::{Expiry, ExpiryKind, ExpiryState};
use meerkat_base::finding::Finding;
use meerkat_net::tls::Source;
use meerkat_node::Node;
use meerkat_node::renewals::expiries_of_files;

use super::Subject;

const CHECK: &str = "expiry";

/// `now` is in Unix seconds.
pub(super) async fn diagnose(subject: &Subject<'_>, now: i64) -> Vec<Finding> {
    if let Some(node) = subject.node {
        return of_server(node, now).await;
    }
    let expiries = expiries_of_files(subject.config, subject.data_dir);
    expiries.iter().filter_map(|it| finding(it, now)).collect()
}

/// Checks the versions that a running server uses.
pub(super) async fn of_server(node: &Node, now: i64) -> Vec<Finding> {
    let mut expiries = node.expiries().await;
    expiries.extend(node.served_expiries(&[Source::Database]));
    expiries.iter().filter_map(|it| finding(it, now)).collect()
}

fn finding(expiry: &Expiry, now: i64) -> Option<Finding> {
    let name = &expiry.name;
    let (subject, advice) = match expiry.kind {
        ExpiryKind::Certificate => (
            name.clone(),
            "renew it; most files then need a restart (docs/operate/runbooks.md#expiressoon)",
        ),
        ExpiryKind::Ca => (
            format!("a CA in {name}"),
            "replace it, or remove it if it is unused; most files then need a restart (docs/operate/runbooks.md#expiressoon)",
        ),
        ExpiryKind::RevocationList => (
            format!("a revocation list in {name}"),
            "replace it with the CA's current list",
        ),
        ExpiryKind::Token => (
            format!("the admin token {name}"),
            "give its user a new token, and revoke this one",
        ),
    };
    let seen = format!("{subject} {}", expiry.describe(now));
    Some(match (expiry.state(now), expiry.kind) {
        // There can be many, and `token list` shows them.
        (ExpiryState::Valid, ExpiryKind::Token) => return None,
        (ExpiryState::Valid, _) => Finding::ok(CHECK, seen),
        (ExpiryState::Expired, ExpiryKind::Certificate) => Finding::failed(CHECK, seen, advice),
        // An expired CA or list may be unused. If not, the check of its service fails.
        _ => Finding::warning(CHECK, seen, advice),
    })
}
