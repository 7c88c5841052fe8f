//! Checks the configured block lists.

use meerkat_base::finding::Finding;
use meerkat_node::Node;
use meerkat_services::spam::LoadedList;

const MINUTE: u64 = 60_000;

pub(super) async fn diagnose(node: &Node) -> Vec<Finding> {
    // The `store` check reports a failed read. The node's copy then still applies.
    let _ = node.spam.lists.mirror.load().await;
    let lists = &node.spam.lists.snapshot().lists;
    lists
        .iter()
        .map(|it| finding(it, node.router.now()))
        .collect()
}

fn finding(list: &LoadedList, now: u64) -> Finding {
    let check = format!("spam list {}", list.name);
    let advice = if list.is_file {
        "correct the file; the server reads it again within a minute"
    } else {
        "check the service and node in [[modules.spam.list]], and `meerkatctl s2s list`"
    };
    let Some(read) = list.head.fetched else {
        return match &list.head.error {
            Some(error) => Finding::failed(check, format!("it was never read: {error}"), advice),
            None => Finding::warning(check, "the first fetch has not finished", advice),
        };
    };
    let minutes = now.saturating_sub(read) / MINUTE;
    let seen = format!("entries: {}; read {minutes} min ago", list.entries.len());
    match &list.head.error {
        Some(error) => Finding::warning(check, format!("{seen}; {error}"), advice),
        None if list.entries.is_empty() => {
            Finding::warning(check, format!("{seen}; it blocks no one"), advice)
        }
        None if list.is_stale(now) => Finding::warning(check, seen, advice),
        None => Finding::ok(check, seen),
    }
}
