//! The levels of domains and accounts, and the entities that each level includes.

use ahash::{HashMap, HashSet};
use meerkat_config::{Config, Privileges, ReachLevel};
use meerkat_storage::Subscription;
use xmpp_core::{BareJid, Jid};

use crate::Router;
use crate::account_cache::AccountInfo;

/// The limits from the configuration and from groups.
#[derive(Debug, Default, PartialEq)]
pub struct ReachPolicy {
    general: DomainRules,
    /// The domains with rules of their own, which include the general ones.
    by_domain: HashMap<String, DomainRules>,
    /// The levels from groups, by the JID of a member, or by domain if everyone is a member.
    by_group: HashMap<String, Levels>,
    /// The domains in which a group limits some of the accounts.
    partly_limited: HashSet<String>,
}

#[derive(Debug, Clone, Default, PartialEq)]
struct DomainRules {
    levels: Levels,
    except: HashSet<BareJid>,
}

/// The levels that apply together. If only the strictest counted, `contacts` would open an isolated
/// domain to contacts outside it.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Levels {
    server: bool,
    domain: bool,
    contacts: bool,
}

/// The decision of one side's levels about the other side.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Permission {
    Granted,
    IfContact,
    Denied(ReachLevel),
}

#[derive(Clone, Copy)]
struct Party<'a> {
    jid: &'a Jid,
    /// The served domain of an account, of a service or of the domain's own JID.
    host: Option<&'a str>,
    is_account: bool,
}

impl ReachPolicy {
    /// Creates the policy of a configuration, without any groups.
    pub fn new(config: &Config) -> ReachPolicy {
        let mut policy = ReachPolicy::default();
        let general = &config.modules.reach;
        policy.general.levels.add(general.level);
        policy.general.except.extend(general.except.iter().cloned());
        for domain in config.domain.iter() {
            let (own, mut rules) = (&domain.modules.reach, policy.general.clone());
            rules.levels.add(own.level.unwrap_or(ReachLevel::All));
            rules.except.extend(own.except.iter().flatten().cloned());
            if rules != policy.general {
                policy.by_domain.insert(domain.name.to_string(), rules);
            }
        }
        policy
    }

    /// Applies a group's level to the account with this bare JID, or to all accounts of this domain.
    pub fn limit(&mut self, accounts: &str, level: ReachLevel) {
        self.by_group
            .entry(accounts.to_owned())
            .or_default()
            .add(level);
        if let Some((_, domain)) = accounts.split_once('@')
            && level != ReachLevel::All
        {
            self.partly_limited.insert(domain.to_owned());
        }
    }

    pub(super) fn is_partly_limited(&self, domain: &str) -> bool {
        self.partly_limited.contains(domain)
    }

    pub(super) fn lists(&self, account: &str) -> bool {
        self.by_group.contains_key(account)
    }

    pub(super) fn isolates(&self, domain: &str) -> bool {
        let own = self.by_domain.get(domain).unwrap_or(&self.general).levels;
        let levels = self
            .by_group
            .get(domain)
            .into_iter()
            .fold(own, Levels::union);
        levels.domain || levels.contacts
    }

    pub(super) fn has_limits(&self) -> bool {
        let domains = self.by_domain.values().chain([&self.general]);
        let mut all = domains
            .map(|rules| &rules.levels)
            .chain(self.by_group.values());
        all.any(|levels| *levels != Levels::default())
    }

    /// See [`Router::is_more_limited`].
    pub(super) fn is_narrower(&self, account: &Jid, service: &Jid, router: &Router) -> bool {
        let [own, other] = [account, service].map(|jid| {
            let party = Party::of(jid, router);
            party.host.map_or_else(Levels::default, |host| {
                let rules = self.by_domain.get(host).unwrap_or(&self.general);
                self.levels_of(party, host, rules)
            })
        });
        // For a service, `contacts` means `domain`.
        let stays_in_domain = other.domain || other.contacts;
        (own.contacts && !other.contacts)
            || (!stays_in_domain && (own.domain || (own.server && !other.server)))
    }

    /// See [`Router::needs_affiliation`].
    pub(super) fn needs_affiliation(&self, user: &Jid, place: &Jid, router: &Router) -> bool {
        let own = Party::of(user, router);
        let Some(host) = own.host.filter(|_| own.is_account) else {
            return false;
        };
        let rules = self.by_domain.get(host).unwrap_or(&self.general);
        (self.levels_of(own, host, rules).contacts || self.is_narrower(user, place, router))
            && !rules.excepts(Party::of(place, router))
    }

    /// See [`Router::reaches`].
    pub(super) fn allows(
        &self,
        one: &Jid,
        other: &Jid,
        account: Option<&AccountInfo>,
        router: &Router,
    ) -> bool {
        let are_contacts = |account: &AccountInfo| {
            let is_first = account.jid.as_str() == one.bare_str();
            is_mutual_contact(account, if is_first { other } else { one })
        };
        self.permissions(one, other, router)
            .iter()
            .all(|permission| match permission {
                Permission::Granted => true,
                Permission::IfContact => account.is_some_and(are_contacts),
                Permission::Denied(_) => false,
            })
    }

    /// Returns the decision of `one` about `other`, and that of `other` about `one`.
    pub(super) fn permissions(&self, one: &Jid, other: &Jid, router: &Router) -> [Permission; 2] {
        if one.bare_str() == other.bare_str() {
            return [Permission::Granted; 2];
        }
        let (one, other) = (Party::of(one, router), Party::of(other, router));
        [
            self.permission(one, other, router),
            self.permission(other, one, router),
        ]
    }

    fn permission(&self, own: Party<'_>, peer: Party<'_>, router: &Router) -> Permission {
        let Some(host) = own.host else {
            return Permission::Granted;
        };
        let rules = self.by_domain.get(host).unwrap_or(&self.general);
        let levels = self.levels_of(own, host, rules);
        if levels == Levels::default() || rules.excepts(peer) {
            return Permission::Granted;
        }
        let config = router.routes.config();
        let component = config
            .component(peer.jid.domain())
            .filter(|_| peer.host.is_none());
        let own_component =
            component.filter(|it| config.hosts_of(it).iter().any(|name| name.as_str() == host));
        let is_in_domain = peer.host == Some(host) || own_component.is_some();
        // Such a component implements a part of the server (XEP-0355, XEP-0356).
        let extends_server = own_component.is_some_and(|it| {
            it.name.as_str() == peer.jid.bare_str()
                && (it.privileges != Privileges::default() || !it.delegate.is_empty())
        });
        let is_service = extends_server || (peer.host.is_some() && !peer.is_account);
        let may_be_contacts = own.is_account && !is_service;
        if !is_in_domain && (levels.domain || (levels.contacts && !may_be_contacts)) {
            Permission::Denied(ReachLevel::Domain)
        } else if levels.server && peer.host.is_none() && component.is_none() {
            Permission::Denied(ReachLevel::Server)
        } else if levels.contacts && may_be_contacts {
            Permission::IfContact
        } else {
            Permission::Granted
        }
    }

    fn levels_of(&self, own: Party<'_>, host: &str, rules: &DomainRules) -> Levels {
        // An exception would be useless if the excepted entity's own level hid it.
        let mut levels = rules.levels;
        if rules.excepts(own) {
            levels = levels.opened_to_server();
        }
        if own.is_account {
            let of_groups = [host, own.jid.bare_str()].map(|key| self.by_group.get(key));
            levels = of_groups.into_iter().flatten().fold(levels, Levels::union);
        }
        if rules.except.contains(own.jid.bare_str()) {
            levels = levels.opened_to_server();
        }
        levels
    }
}

impl DomainRules {
    fn excepts(&self, party: Party<'_>) -> bool {
        let names = [party.jid.bare_str(), party.jid.domain()];
        names
            .into_iter()
            .chain(party.host)
            .any(|name| self.except.contains(name))
    }
}

impl Levels {
    fn add(&mut self, level: ReachLevel) {
        match level {
            ReachLevel::All => {}
            ReachLevel::Server => self.server = true,
            ReachLevel::Domain => self.domain = true,
            ReachLevel::Contacts => self.contacts = true,
        }
    }

    fn union(self, other: &Levels) -> Levels {
        Levels {
            server: self.server || other.server,
            domain: self.domain || other.domain,
            contacts: self.contacts || other.contacts,
        }
    }

    fn opened_to_server(self) -> Levels {
        Levels {
            server: self != Levels::default(),
            ..Levels::default()
        }
    }
}

impl<'a> Party<'a> {
    fn of(jid: &'a Jid, router: &'a Router) -> Party<'a> {
        let domain = jid.domain();
        let is_served = router.is_served(domain);
        let host = is_served.then_some(domain).or_else(|| {
            router.service(domain)?;
            Some(router.service_domains.find(domain)?.1)
        });
        Party {
            jid,
            host,
            is_account: is_served && jid.local().is_some(),
        }
    }
}

pub(super) fn is_mutual_contact(account: &AccountInfo, peer: &Jid) -> bool {
    let contact = account.contact(&peer.bare());
    contact.is_some_and(|contact| contact.subscription == Subscription::Both)
}
