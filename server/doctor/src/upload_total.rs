//! Checks the total size of all uploads against its limit.

use meerkat_base::finding::Finding;
use meerkat_base::size;
use meerkat_node::Node;

const CHECK: &str = "upload total";
const WARNING_PERCENT: u64 = 80;

/// Returns no finding if there is no limit. The `store` check reports a failed read.
pub(super) async fn diagnose(node: &Node) -> Vec<Finding> {
    let Some(limit) = node.config().modules.upload.total_bytes.at_most() else {
        return Vec::new();
    };
    let Ok(usage) = node.router.store().file_usage(None).await else {
        return Vec::new();
    };
    let percent = usage.bytes.saturating_mul(100) / limit;
    let seen = format!("stored uploads use {percent}% of {}", size::format(limit));
    let advice = "raise modules.upload.total_bytes, lower modules.upload.expire_after_days, or run `meerkatctl upload remove`";
    vec![match percent {
        0..WARNING_PERCENT => Finding::ok(CHECK, seen),
        WARNING_PERCENT..100 => Finding::warning(CHECK, seen, advice),
        _ => Finding::failed(CHECK, seen, advice),
    }]
}
