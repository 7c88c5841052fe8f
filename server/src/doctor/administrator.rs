//! Checks `general.admins`.

use meerkat_base::finding::Finding;
use meerkat_config::{Config, Environment};

use super::dns::is_local_name;
use crate::node::Node;

const CHECK: &str = "administrator";
const MAX_ADMINS: usize = 32;

pub async fn diagnose(config: &Config, node: Option<&Node>) -> Vec<Finding> {
    let general = &config.general;
    if general.admins.is_empty() {
        let public = general
            .hosts
            .iter()
            .find(|host| !is_local_name(host.as_str()));
        return vec![
            match public.filter(|_| general.environment == Environment::Production) {
                Some(domain) => Finding::warning(
                    CHECK,
                    "no administrator is configured, so no client can administer the server or receive spam reports",
                    format!("set general.admins = [\"admin@{domain}\"], and create that account"),
                ),
                None => Finding::ok(
                    CHECK,
                    "no administrator is configured; a test server needs none",
                ),
            },
        ];
    }
    let mut findings = Vec::new();
    for admin in general.admins.iter().take(MAX_ADMINS) {
        let Some(node) = node else {
            findings.push(Finding::ok(CHECK, format!("{admin} is configured")));
            continue;
        };
        if !node.router.is_served(admin.domain()) {
            let seen = format!("{admin} is not on a served domain, so it cannot run commands");
            findings.push(Finding::warning(
                CHECK,
                seen,
                "use a local account in general.admins",
            ));
            continue;
        }
        let is_open = config.modules.register.enabled && config.modules.register.open;
        findings.push(match node.directory.find(admin).await {
            Ok(Some(_)) => Finding::ok(CHECK, format!("{admin} has an account")),
            Ok(None) if is_open => Finding::warning(
                CHECK,
                format!("{admin} has no account, and registration is open to anyone"),
                "create the account with `meerkatctl account registerUser`",
            ),
            Ok(None) => Finding::ok(
                CHECK,
                format!("{admin} is configured; the account has not been created yet"),
            ),
            // The `store` check reports the error.
            Err(_) => Finding::ok(CHECK, format!("{admin} is configured")),
        });
    }
    findings
}
