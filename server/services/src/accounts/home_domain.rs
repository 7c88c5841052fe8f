//! Limits a *bare name*, which has no domain, to one *home domain* among those that would accept it
//! (docs/configure/virtual-hosts.md, "Names without a domain").
//!
//! The home is the domain with the oldest account, or else the first. No login decides that, because
//! a tenant could then try another's domain first. It is stored, and never passes on by itself.

use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_config::NameSource;
use meerkat_router::shared::Table;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};

use super::{AccountError, AccountManager, AccountResult};

/// The home domains of each source. JWTs have one for each key, and the first that fits applies.
static HOMES: Table<Vec<Home>> = Table::new("names", "home domain");
/// The number of a domain's accounts among which the oldest is sought.
const SAMPLE: usize = 1_000;

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Home {
    Domain(String),
    /// No domain that shares the names with this one accepts them. An upgrade must not admit the
    /// tokens that `auth.jwt.require_domain` has refused.
    NoneBeside(String),
}

impl Home {
    fn domain(&self) -> &str {
        let (Home::Domain(domain) | Home::NoneBeside(domain)) = self;
        domain
    }
}

impl AccountManager {
    /// Stores the missing home domains, before a new tenant can create the first account.
    pub async fn choose_home_domains(&self) -> AccountResult {
        let config = self.config.load_full();
        for (source, domains) in config.shared_names() {
            self.other_home(source, domains[0]).await?;
        }
        Ok(())
    }

    /// Makes a domain the home of all bare names that it would accept.
    pub async fn set_home_domain(&self, domain: &str) -> AccountResult {
        let (router, config) = (self.router()?, self.config.load_full());
        for &source in NameSource::ALL {
            if config.domains_with(source).any(|it| it == domain) {
                let promote = |stored: &mut Option<Vec<Home>>| {
                    let homes = stored.get_or_insert_default();
                    homes.retain(|it| !config.share_names(source, it.domain(), domain));
                    homes.push(Home::Domain(domain.to_owned()));
                };
                HOMES.update(&router, source.as_str(), promote).await?;
            }
        }
        Ok(())
    }

    /// Fails if the domain refuses a login at its backend, which `has_domain` or is bare.
    pub(crate) async fn check_domain(&self, domain: &str, has_domain: bool) -> AccountResult {
        let source = self.config.load().name_source(domain);
        match source.filter(|_| !has_domain) {
            Some(source) => self.check_bare_name(source, domain).await,
            None => Ok(()),
        }
    }

    /// Like [`AccountManager::check_domain`], for something that an earlier login has obtained.
    pub(crate) async fn is_other_domain(
        &self,
        domain: &str,
        has_domain: bool,
    ) -> Result<bool, StoreError> {
        match self.check_domain(domain, has_domain).await {
            Err(AccountError::Store(error)) => Err(error),
            checked => Ok(checked.is_err()),
        }
    }

    /// Fails if the bare names of a source belong to another domain.
    pub(crate) async fn check_bare_name(&self, source: NameSource, domain: &str) -> AccountResult {
        let home = self.other_home(source, domain).await?;
        home.map_or(Ok(()), |home| Err(AccountError::BareName(home)))
    }

    /// Returns the home domain, unless this domain may accept the source's bare names.
    fn other_home<'a>(
        &'a self,
        source: NameSource,
        domain: &'a str,
    ) -> Fut<'a, Result<Option<String>, AccountError>> {
        Box::pin(async move {
            let (router, config) = (self.router()?, self.config.load_full());
            // Without isolation, one directory for several domains is usually intended.
            let is_open = |it: &str| source != NameSource::Jwt && !router.is_isolated(it);
            if source != NameSource::Jwt && !router.is_reach_limited() {
                return Ok(None);
            }
            let is_shared = |other: &str| config.share_names(source, other, domain);
            let find = |homes: &[Home]| homes.iter().find(|it| is_shared(it.domain())).cloned();
            let stored = HOMES.read(router.store(), source.as_str()).await?;
            let mut home = find(&stored.unwrap_or_default());
            if home.is_none() {
                let sharing =
                    Vec::from_iter(config.domains_with(source).filter(|it| is_shared(it)));
                if sharing.len() < 2 || sharing.iter().all(|it| is_open(it)) {
                    return Ok(None);
                }
                let mut oldest = (Millis::MAX, sharing[0]);
                for other in sharing {
                    let accounts = router.store().accounts(other, None, SAMPLE).await?;
                    let created = accounts.iter().map(|it| it.created).min();
                    if let Some(time) = created.filter(|time| *time < oldest.0) {
                        oldest = (time, other);
                    }
                }
                let chosen = if source == NameSource::Jwt && config.required_domain_in_jwts() {
                    Home::NoneBeside(oldest.1.to_owned())
                } else {
                    Home::Domain(oldest.1.to_owned())
                };
                let choose = |stored: &mut Option<Vec<Home>>| {
                    let homes = stored.get_or_insert_default();
                    if find(homes).is_none() {
                        homes.push(chosen.clone());
                    }
                    find(homes)
                };
                home = HOMES.update(&router, source.as_str(), choose).await?;
            }
            Ok(home.and_then(|home| match home {
                Home::Domain(home) if home == domain || (is_open(&home) && is_open(domain)) => None,
                Home::Domain(home) => Some(home),
                Home::NoneBeside(_) => Some("the domain that the operator selects".to_owned()),
            }))
        })
    }
}
