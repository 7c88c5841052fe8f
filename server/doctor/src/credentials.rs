//! Checks for well-known default passwords.

use meerkat_base::finding::Finding;
use meerkat_config::{Config, Environment};

pub fn diagnose(config: &Config) -> Vec<Finding> {
    let keys = meerkat_config::well_known_credentials(config);
    if keys.is_empty() {
        return vec![Finding::ok(
            "credentials",
            "no default password is used for a service that is reachable over the network",
        )];
    }
    let advice = "change the service's password, and update the configuration";
    let finding = |key: &&str| match config.general.environment {
        Environment::Development => Finding::warning(
            "credentials",
            format!(
                "{key} has a well-known default password, which general.environment = \"development\" allows"
            ),
            advice,
        ),
        Environment::Production => Finding::failed(
            "credentials",
            format!("{key} has a well-known default password"),
            advice,
        ),
    };
    keys.iter().map(finding).collect()
}
