//! Checks `general.admins`.

use meerkat_base::finding::Finding;
use meerkat_config::{Config, Environment};
use meerkat_node::Node;
use meerkat_services::accounts::AccountError;
use xmpp_core::BareJid;

use super::dns::is_local_name;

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
            let seen = format!("{admin} is configured; only a running server checks the account");
            findings.push(Finding::ok(CHECK, seen));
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
        match diagnose_account(admin, config, node).await {
            Ok(finding) => findings.push(finding),
            // Each further request would also wait for its timeout.
            Err(error) => {
                let seen = format!("failed to check the account {admin}: {error}");
                let advice = "check the database and the authentication backend";
                findings.push(Finding::warning(CHECK, seen, advice));
                break;
            }
        }
    }
    findings
}

async fn diagnose_account(
    admin: &BareJid,
    config: &Config,
    node: &Node,
) -> Result<Finding, AccountError> {
    let account = node.directory.find(admin).await?;
    if node.directory.is_deleted_or_disabled(admin).await? {
        let seen = format!(
            "{admin} is missing or disabled in the authentication backend, or another person has that name now"
        );
        let advice = "add or enable the user there, or correct general.admins";
        return Ok(Finding::warning(CHECK, seen, advice));
    }
    Ok(match account {
        Some(account) if account.banned.is_some() => Finding::warning(
            CHECK,
            format!("{admin} is banned"),
            "run `meerkatctl account unbanUser`, or remove it from general.admins",
        ),
        Some(_) => Finding::ok(CHECK, format!("{admin} has an account")),
        None => diagnose_missing(admin, config, node).await,
    })
}

async fn diagnose_missing(admin: &BareJid, config: &Config, node: &Node) -> Finding {
    if config.uses_single_sign_on(admin) {
        return Finding::warning(
            CHECK,
            format!("{admin} has no account, and needs approval to sign in"),
            "run `meerkatctl account approveSignIn`",
        );
    }
    if node.directory.is_external(admin) {
        return Finding::ok(CHECK, format!("{admin} gets an account at the first login"));
    }
    // The `store` check reports an error.
    if node.invites.is_reserved(admin).await.unwrap_or(false) {
        return Finding::ok(
            CHECK,
            format!("{admin} has no account yet, and an open invitation reserves the name"),
        );
    }
    Finding::warning(
        CHECK,
        format!("{admin} has no account"),
        "create it with `meerkatctl account registerUser` or `meerkatctl invite create --username`, or remove it from general.admins",
    )
}
