//! Compares the imported credentials of a domain with the SASL mechanisms that it offers.

use std::collections::BTreeMap;

use meerkat_config::{AuthBackend, Config, Mechanism};
use meerkat_services::accounts::credentials::is_weak;
use xmpp_core::sasl::{self, ScramHash, ScramSecret};

use super::Advice;

/// Counts of the accounts of one domain whose plain password the source does not have.
#[derive(Default)]
pub struct CredentialCounts {
    without_password: u64,
    weak: u64,
    /// For each hash, the accounts that have credentials only for others.
    lacking: BTreeMap<ScramHash, u64>,
}

impl CredentialCounts {
    pub fn add(&mut self, secrets: &[ScramSecret]) {
        if secrets.is_empty() {
            self.without_password += 1;
            return;
        }
        self.weak += u64::from(secrets.iter().any(is_weak));
        for hash in ScramHash::ALL {
            if secrets.iter().all(|secret| secret.hash != hash) {
                *self.lacking.entry(hash).or_default() += 1;
            }
        }
    }

    pub fn advise(&self, config: &Config, domain: &str) -> Vec<Advice> {
        if config.auth_backend(domain) != AuthBackend::Internal {
            return Vec::new();
        }
        let mut advice = Vec::from_iter(self.advise_mechanisms(config, domain));
        if self.weak > 0 {
            advice.push(Advice::general(format!(
                "Accounts of {domain} with weak SCRAM credentials (fewer than 4096 iterations): \
                 {}. The credentials work, and are upgraded at the next PLAIN login or password \
                 change.",
                self.weak
            )));
        }
        if self.without_password > 0 {
            advice.push(Advice::general(format!(
                "Accounts of {domain} without a usable password: {}. They cannot log in until you \
                 set one with `meerkatctl account changeUserPassword`.",
                self.without_password
            )));
        }
        advice
    }

    fn advise_mechanisms(&self, config: &Config, domain: &str) -> Option<Advice> {
        let lacking = |mechanism: &Mechanism| {
            let hash = sasl::Mechanism::from_name(mechanism.as_str())?.hash()?;
            self.lacking.get(&hash).copied()
        };
        let offered = config.mechanisms(domain);
        let worst = offered.iter().max_by_key(|mechanism| lacking(mechanism))?;
        let count = lacking(worst)?;
        // The operator may have turned PLAIN off, so it is added only as a last resort.
        let needs_plain =
            offered.contains(&Mechanism::Plain) || self.lacking.len() == ScramHash::ALL.len();
        let usable: Vec<&str> = Mechanism::ALL
            .iter()
            .filter(|mechanism| lacking(mechanism).is_none())
            .filter(|mechanism| needs_plain || **mechanism != Mechanism::Plain)
            .map(|mechanism| mechanism.as_str())
            .collect();
        let key = match config.domain(domain).auth.mechanisms {
            Some(_) => "domain.auth.mechanisms",
            None => "auth.mechanisms",
        };
        let message = format!(
            "{domain} offers {worst}, but {count} of its accounts have no credentials for it. \
             Their clients may choose it, and then cannot log in. Set {key} = {usable:?}"
        );
        Some(Advice::new(key, message))
    }
}
