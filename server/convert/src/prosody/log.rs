//! The log level, and whether the log has IP addresses.

use super::Host;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(log: &Node, hosts: &[Host<'_>], draft: &mut Draft) {
    let level = level(log);
    match level {
        Some(level) => draft.set("general.log_level", level),
        None => draft.unknown_log_level(log),
    }
    draft.note(
        log,
        Label::Changed,
        "Meerkat writes no log files; the service manager collects its output",
    );
    // Prosody itself logs the addresses of clients only at this level.
    let mut has_addresses = level == Some("debug");
    let mut all_log_logins = true;
    for host in hosts {
        let mode = host.option("log_auth_ips").text();
        let logs_logins = host.has("log_auth") && matches!(mode, Some("all" | "success"));
        all_log_logins &= logs_logins;
    }
    has_addresses |= all_log_logins;
    draft.set("general.log_addresses", has_addresses);
    for host in hosts
        .iter()
        .filter(|host| !has_addresses && host.has("log_auth"))
    {
        draft.note(
            host.module_entry("log_auth"),
            Label::ActionNeeded,
            "for fail2ban, enable `general.log_addresses`, which also applies to successful logins",
        );
    }
}

/// Returns the most verbose level of all sinks, or `None` if they name no valid one.
fn level(log: &Node) -> Option<&'static str> {
    let is_kept = |sink: &&Node| sink.get("filename").or(sink).scalar() != Some("/dev/null");
    let sinks = Vec::from_iter(log.items().iter().filter(is_kept));
    let is_logged = |level: &&str| {
        sinks.iter().any(|sink| {
            let levels = sink.get("levels");
            sink.name == *level
                || levels.texts().contains(level)
                || (*level == "info" && sink.name.is_empty() && !levels.is_set())
        })
    };
    if log.is_set() && sinks.is_empty() {
        Some("none")
    } else if !log.is_set() || log.scalar().is_some() {
        Some("info")
    } else {
        ["debug", "info", "warn", "error"]
            .into_iter()
            .find(is_logged)
    }
}
