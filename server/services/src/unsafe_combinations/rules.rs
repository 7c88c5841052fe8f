//! The condition of each unsafe combination.

use std::path::Path;

use meerkat_config::{
    AuthBackend, Config, Domain, JwtSettings, Limit, Policy, ReachLevel, SpamList,
};

use super::UnsafeCombination;
use crate::groups::{AllGroups, DomainGroups, Group};
use crate::spam::entries::EntryReader;

/// A larger list file is assumed to have entries, and is not read.
const EMPTY_LIST_BYTES: u64 = 64 << 10;

/// Returns all unsafe combinations. `general.hosts` must include the domains that were added at run
/// time. Reads the spam list files, so it blocks.
pub fn find(config: &Config, groups: &AllGroups) -> Vec<UnsafeCombination> {
    let server = Server { config, groups };
    let mut found = Vec::from_iter(server.shared_jwt_key());
    found.extend(server.shared_users(AuthBackend::Ldap));
    found.extend(server.shared_users(AuthBackend::Oidc));
    if is_registration_open(config) {
        found.extend(
            server
                .with_backend(AuthBackend::Internal)
                .flat_map(|it| server.of_groups(it)),
        );
        found.extend(server.open_tenants());
        found.extend(server.unlimited_new_accounts());
    }
    found.extend(config.modules.spam.list.iter().filter_map(empty_spam_list));
    found
}

/// Returns false if no group and no added domain can change the result of [`find`], so that the
/// caller need not read them.
pub fn depends_on_store(config: &Config) -> bool {
    let backends = [AuthBackend::Jwt, AuthBackend::Ldap, AuthBackend::Oidc];
    let is_shared = |backend| config.uses_auth_backend(backend) && !names_domain(config, backend);
    is_registration_open(config) || backends.into_iter().any(is_shared)
}

struct Server<'a> {
    config: &'a Config,
    groups: &'a AllGroups,
}

impl Server<'_> {
    fn shared_jwt_key(&self) -> Option<UnsafeCombination> {
        if names_domain(self.config, AuthBackend::Jwt) {
            return None;
        }
        // Most domains have the general settings, so the pairs of distinct ones are few.
        let mut issuers: Vec<(JwtSettings, Vec<&str>)> = Vec::new();
        for domain in self.with_backend(AuthBackend::Jwt) {
            let settings = self.config.jwt(domain);
            match issuers.iter_mut().find(|(known, _)| *known == settings) {
                Some((_, domains)) => domains.push(domain),
                None => issuers.push((settings, vec![domain])),
            }
        }
        let mut domains = Vec::new();
        for (settings, own) in &issuers {
            let sharing = issuers
                .iter()
                .filter(|(other, _)| accept_same_tokens(settings, other));
            if sharing.map(|(_, domains)| domains.len()).sum::<usize>() > 1 {
                domains.extend(own.iter().map(ToString::to_string));
            }
        }
        let is_isolated = domains.iter().any(|domain| self.is_isolated(domain));
        (!domains.is_empty()).then_some(UnsafeCombination::SharedJwtKey {
            domains,
            is_isolated,
        })
    }

    /// Without isolation, one directory for several domains is usually intended.
    fn shared_users(&self, backend: AuthBackend) -> Option<UnsafeCombination> {
        let domains = Vec::from_iter(self.with_backend(backend).map(str::to_owned));
        let is_unsafe = domains.len() > 1
            && !names_domain(self.config, backend)
            && domains.iter().any(|domain| self.is_isolated(domain));
        is_unsafe.then_some(UnsafeCombination::SharedUsers { domains, backend })
    }

    fn of_groups(&self, domain: &str) -> Vec<UnsafeCombination> {
        let Some(all) = self.groups.get(domain) else {
            return Vec::new();
        };
        let (level, mut found) = (strictness(self.level(domain)), Vec::new());
        for (name, group) in &all.groups {
            if group.everyone && shares_anything(all, name, group) {
                found.push(UnsafeCombination::OpenGroup {
                    domain: domain.to_owned(),
                    group: name.clone(),
                    exposes_members: self.is_open_to_all_networks()
                        && (has_room(group) || group.shown_to.contains(name)),
                });
            }
            if group.reach.is_some_and(|own| strictness(own) > level) {
                found.push(UnsafeCombination::EscapableLimit {
                    domain: domain.to_owned(),
                    group: name.clone(),
                });
            }
        }
        found
    }

    /// A single closed domain has no tenants. At the level `contacts`, a new account reaches no user.
    fn open_tenants(&self) -> Option<UnsafeCombination> {
        self.public_domains().nth(1)?;
        let isolated = self
            .public_domains()
            .filter(|it| self.level(it) == ReachLevel::Domain);
        let domains = Vec::from_iter(isolated.map(str::to_owned));
        (!domains.is_empty()).then_some(UnsafeCombination::OpenTenants { domains })
    }

    /// A server that federates only with listed domains is not a target for spammers.
    fn unlimited_new_accounts(&self) -> Option<UnsafeCombination> {
        let config = self.config;
        let federating = self
            .public_domains()
            .filter(|it| self.level(it) == ReachLevel::All);
        let domains = Vec::from_iter(federating.map(str::to_owned));
        let is_unsafe = config.modules.spam.new_account_contacts_per_day == Limit::None
            && !config.listen.s2s.is_empty()
            && config.s2s.policy != Policy::Refuse
            && !domains.is_empty();
        is_unsafe.then_some(UnsafeCombination::UnlimitedNewAccounts { domains })
    }

    /// Returns the domains at which a stranger on the Internet can register, if registration is open.
    fn public_domains(&self) -> impl Iterator<Item = &str> {
        let is_local = |domain: &str| domain == "localhost" || domain.ends_with(".localhost");
        self.with_backend(AuthBackend::Internal)
            .filter(move |domain| self.is_open_to_all_networks() && !is_local(domain))
    }

    fn is_open_to_all_networks(&self) -> bool {
        self.config.modules.register.networks.is_empty()
    }

    fn with_backend(&self, backend: AuthBackend) -> impl Iterator<Item = &str> {
        let hosts = self.config.general.hosts.iter().map(Domain::as_str);
        hosts.filter(move |host| self.config.auth_backend(host) == backend)
    }

    fn is_isolated(&self, domain: &str) -> bool {
        strictness(self.level(domain)) >= strictness(ReachLevel::Domain)
    }

    /// Returns the strictest level that applies to every account of a domain.
    fn level(&self, domain: &str) -> ReachLevel {
        let groups = self
            .groups
            .get(domain)
            .into_iter()
            .flat_map(|all| all.groups.values());
        let of_groups = groups
            .filter(|group| group.everyone)
            .filter_map(|group| group.reach);
        of_groups
            .chain(self.config.domain(domain).modules.reach.level)
            .chain([self.config.modules.reach.level])
            .max_by_key(|level| strictness(*level))
            .unwrap_or(ReachLevel::All)
    }
}

fn is_registration_open(config: &Config) -> bool {
    let register = &config.modules.register;
    register.enabled && register.open && config.uses_auth_backend(AuthBackend::Internal)
}

/// Returns whether a backend's credentials are valid for one domain only, as far as the
/// configuration shows.
fn names_domain(config: &Config, backend: AuthBackend) -> bool {
    let auth = &config.auth;
    match backend {
        AuthBackend::Jwt => auth.jwt.require_domain || auth.jwt.claim == "email",
        AuthBackend::Ldap => {
            auth.ldap.filter.contains("{domain}") || auth.ldap.attribute_value.contains("{domain}")
        }
        AuthBackend::Oidc => {
            auth.oidc.claim_domain.is_none()
                && !matches!(
                    auth.oidc.claim.as_deref(),
                    Some("preferred_username" | "sub")
                )
        }
        AuthBackend::Internal | AuthBackend::Http | AuthBackend::Anonymous => true,
    }
}

fn accept_same_tokens(one: &JwtSettings, other: &JwtSettings) -> bool {
    let shares_key = (one.secret.is_some() && one.secret == other.secret)
        || (one.jwks_url.is_some() && one.jwks_url == other.jwks_url);
    // Without `issuer`, any is accepted. Without `audience`, only a token that has none is.
    shares_key
        && one.audience == other.audience
        && (one.issuer.is_none() || other.issuer.is_none() || one.issuer == other.issuer)
}

fn shares_anything(all: &DomainGroups, name: &str, group: &Group) -> bool {
    has_room(group)
        || !group.shown_to.is_empty()
        || all
            .groups
            .values()
            .any(|other| other.shown_to.contains(name))
}

fn has_room(group: &Group) -> bool {
    group.room.as_ref().is_some_and(|room| !room.destroyed)
}

fn strictness(level: ReachLevel) -> u8 {
    match level {
        ReachLevel::All => 0,
        ReachLevel::Server => 1,
        ReachLevel::Domain => 2,
        ReachLevel::Contacts => 3,
    }
}

/// Other checks report a file that cannot be read.
fn empty_spam_list(list: &SpamList) -> Option<UnsafeCombination> {
    let is_small = |file: &&Path| {
        (file.metadata()).is_ok_and(|it| it.is_file() && it.len() <= EMPTY_LIST_BYTES)
    };
    let file = list.file.as_deref().filter(is_small)?;
    let read = EntryReader::new(list.format).read_file(file).ok()?;
    let file = file.to_owned();
    (read.entries.is_empty()).then_some(UnsafeCombination::EmptySpamList { file })
}
