//! Decides which domains are imported.

use std::collections::BTreeSet;

use meerkat_config::{Config, HostedService, ServiceDomains};
use meerkat_sources::record::Record;
use meerkat_sources::{Location, Loss, RecordSink, SourceError, SourcePart};
use xmpp_core::BareJid;

use crate::error::{LossReason, Rejection};
use crate::pass::{Pass, Sources};

pub struct Domains {
    /// The configured domains, and those that were added to the old server at run time.
    served: BTreeSet<String>,
    /// The domains that have accounts in the sources.
    populated: BTreeSet<String>,
    /// The values of `--domain`.
    selected: Vec<String>,
    services: ServiceDomains,
}

impl Domains {
    /// Reads the owners in advance, because a domain may follow its accounts.
    pub fn discover(
        config: &Config,
        selected: &[String],
        sources: &mut Sources,
    ) -> Result<Domains, SourceError> {
        let hosts = config.general.hosts.iter();
        let mut domains = Domains {
            served: hosts.map(|host| host.as_str().to_owned()).collect(),
            populated: BTreeSet::new(),
            selected: selected.to_vec(),
            services: ServiceDomains::new(config),
        };
        for source in sources {
            source.read(SourcePart::Owners, &mut domains)?;
        }
        Ok(domains)
    }

    pub fn is_served(&self, domain: &str) -> bool {
        self.served.contains(domain)
    }

    /// Returns the served domain to which a service belongs. Any other name is returned unchanged.
    pub fn host_of<'a>(&'a self, domain: &'a str) -> &'a str {
        self.service(domain).map_or(domain, |(_, host)| host)
    }

    /// Returns the kind of an enabled service, and its served domain.
    pub fn service<'a>(&'a self, domain: &'a str) -> Option<(HostedService, &'a str)> {
        let found = self.services.find(domain);
        found.filter(|(_, host)| self.is_served(host) && !self.is_served(domain))
    }

    /// Returns the domain that receives data without an owner.
    pub fn fallback(&self) -> &str {
        let mut domains = self
            .selected
            .iter()
            .chain(&self.populated)
            .chain(&self.served);
        domains
            .find(|domain| self.is_served(domain))
            .map_or("", String::as_str)
    }

    /// Returns whether `--domain` leaves a domain out. A name that belongs to no known domain is
    /// never left out, because it may be a service of a selected one.
    fn is_unselected(&self, domain: &str) -> bool {
        if self.selected.is_empty() {
            return false;
        }
        let host = self.host_of(domain);
        let mut ancestors = std::iter::successors(Some(host), |name| Some(name.split_once('.')?.1));
        let is_selected = |name: &str| self.selected.iter().any(|selected| selected == name);
        ancestors
            .find(|name| {
                is_selected(name) || self.is_served(name) || self.populated.contains(*name)
            })
            .is_some_and(|name| !is_selected(name))
    }
}

impl Pass<'_> {
    pub fn check_selected(&mut self, domain: &str) -> Result<(), Rejection> {
        if self.domains.is_unselected(domain) {
            self.report.skipped_domains.insert(domain.to_owned());
            return Err(Rejection::Unselected);
        }
        Ok(())
    }

    /// Checks that the accounts of a domain are imported.
    pub fn check_host(&mut self, domain: &str) -> Result<(), Rejection> {
        self.check_selected(domain)?;
        if !self.domains.is_served(domain) {
            self.advisor.note_unserved_host(domain);
            return Err(LossReason::UnservedDomain(domain.to_owned()).into());
        }
        Ok(())
    }

    /// Checks that the rooms or nodes of a service are imported.
    pub fn check_service(&mut self, service: HostedService, domain: &str) -> Result<(), Rejection> {
        self.check_selected(domain)?;
        if self.domains.service(domain).map(|(kind, _)| kind) != Some(service) {
            self.advisor
                .note_unserved_service(self.config, service, domain);
            return Err(LossReason::UnservedDomain(domain.to_owned()).into());
        }
        Ok(())
    }
}

pub fn normalize(name: &str) -> Result<BareJid, LossReason> {
    BareJid::new(None, name).map_err(|_| LossReason::InvalidDomain(name.to_owned()))
}

/// Ignores losses, which are reported when the owners are read again.
impl RecordSink for Domains {
    fn record(&mut self, record: Record, _: Location) -> Result<(), SourceError> {
        match record {
            Record::Domain(domain) => {
                self.served
                    .extend(normalize(&domain.name).map(|name| name.to_string()));
            }
            Record::Account(account) => _ = self.populated.insert(account.jid.domain().to_owned()),
            _ => {}
        }
        Ok(())
    }

    fn loss(&mut self, _: Loss) -> Result<(), SourceError> {
        Ok(())
    }

    fn transient(&mut self, _: Loss) -> Result<(), SourceError> {
        Ok(())
    }
}
