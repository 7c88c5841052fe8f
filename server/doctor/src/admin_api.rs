//! Checks the admin listeners of a running server.

use meerkat_base::finding::Finding;
use meerkat_config::Config;
use meerkat_node::Listening;

pub fn diagnose(config: &Config, listening: &Listening) -> Vec<Finding> {
    if listening.admin.len() < config.listen.admin.len() {
        return vec![Finding::warning(
            "admin",
            "the default port was in use at start-up, so the admin API and the console are not served",
            "set another port in [[listen.admin]] and restart, or set listen.admin = []",
        )];
    }
    let findings = listening.admin.iter().map(|(address, listener)| {
        let check = format!("admin {address}");
        if listener.without_password_from.is_empty() {
            return Finding::ok(check, "listening; callers need credentials");
        }
        let networks = listener.without_password_from.iter().map(ToString::to_string);
        Finding::warning(
            check,
            format!("callers from {} have all rights without credentials", networks.collect::<Vec<_>>().join(", ")),
            "give the backend a token or a user of [[admin.users]], and remove without_password_from",
        )
    });
    findings.collect()
}
