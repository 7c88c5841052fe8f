//! Domains and accounts.

use std::collections::BTreeMap;

use super::{SqlSource, locate};
use crate::record::{Account, Credential, Domain, Record};
use crate::sql::Row;
use crate::{Loss, RecordSink, RowError, SourceError};

const ADMINS: &str = "passwords of domain admins";

impl SqlSource {
    pub(super) fn read_domains(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let mut admins = BTreeMap::new();
        self.read_ordered(("domain_admins", "domain"), ADMINS, sink, |row, _| {
            let credential = Credential::Scram(row.text("pass_details")?.to_owned());
            admins.insert(row.text("domain")?.to_owned(), (credential, locate(row)));
            Ok(())
        })?;
        self.read_table("domain_settings", "domains", sink, |row| {
            let name = row.text("domain")?;
            Ok(Record::Domain(Domain {
                name: name.to_owned(),
                host_type: row.text("host_type")?.to_owned(),
                is_enabled: is_enabled(row)?,
                admin: admins.remove(name).map(|(credential, _)| credential),
            }))
        })?;
        for (_, location) in admins.into_values() {
            let reason = "the domain is static; use `meerkatctl domain setDomainPassword`";
            sink.loss(Loss::new(ADMINS, reason, location))?;
        }
        Ok(())
    }

    pub(super) fn read_accounts(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        self.read_table("users", "accounts", sink, |row| {
            Ok(Record::Account(Account {
                jid: self.account(row)?,
                credentials: credentials(row)?,
                created: row.time("created_at").ok(),
            }))
        })
    }
}

fn is_enabled(row: &Row) -> Result<bool, RowError> {
    match row.optional("status", Row::integer)? {
        Some(1) => Ok(true),
        // The domain is disabled, or being deleted.
        Some(0 | 2) => Ok(false),
        Some(_) => Err(RowError::unexpected("status", "a domain status")),
        // The schema is older than 6.0.
        None => row.boolean("enabled"),
    }
}

fn credentials(row: &Row) -> Result<Vec<Credential>, RowError> {
    if let Some(scram) = row.optional("pass_details", Row::text)? {
        return Ok(vec![Credential::Scram(scram.to_owned())]);
    }
    Ok(match row.text("password")? {
        "" => Vec::new(),
        password => vec![Credential::Password(password.to_owned())],
    })
}
