//! Domains that were added at run time, and their admins.

use std::collections::HashSet;

use meerkat_services::domains::{ADMIN_SECRETS, DOMAINS, DomainState, StoredDomain};
use meerkat_sources::Location;
use meerkat_sources::record::Domain;
use meerkat_storage::records::encode;
use xmpp_core::BareJid;
use xmpp_core::sasl::{SALT_BYTES, ScramHash, ScramSecret};

use super::accounts::Login;
use crate::domains::normalize;
use crate::error::{LossReason, Rejection};
use crate::pass::Pass;
use crate::report::DataKind;
use crate::{ImportError, PassKind};

pub struct DynamicDomains {
    names: HashSet<BareJid>,
}

impl DynamicDomains {
    /// Deletes the domains of an earlier attempt, which `Importer::clear_state` leaves.
    pub fn new(pass: &Pass<'_>) -> Result<DynamicDomains, ImportError> {
        pass.target.call(async |store, _| {
            for name in DOMAINS.read_all(store).await?.into_keys() {
                DOMAINS.remove(store, &name).await?;
            }
            for name in ADMIN_SECRETS.read_all(store).await?.into_keys() {
                ADMIN_SECRETS.remove(store, &name).await?;
            }
            Ok(())
        })?;
        Ok(DynamicDomains {
            names: HashSet::new(),
        })
    }

    pub fn import(
        &mut self,
        pass: &mut Pass<'_>,
        domain: Domain,
        location: &Location,
    ) -> Result<(), Rejection> {
        let jid = normalize(&domain.name)?;
        let name = jid.as_str();
        pass.check_selected(name)?;
        if !self.names.insert(jid.clone()) {
            return Err(LossReason::DuplicateOwner(jid).into());
        }
        let admin = Login::parse(pass, domain.admin.as_slice(), location);
        pass.report.count(&jid, DataKind::Domains, 1);
        if pass.kind != PassKind::Final {
            return Ok(());
        }
        let owner = pass.internal_account(DOMAINS.owner())?;
        if let Some(secret) = admin_secret(admin, pass.config.auth.scram_iterations) {
            pass.target
                .set_item(owner, (ADMIN_SECRETS.name(), name), encode(&secret))?;
        }
        if pass.config.host(name).is_none() {
            let record = StoredDomain {
                state: if domain.is_enabled {
                    DomainState::Enabled
                } else {
                    DomainState::Disabled
                },
                certificate: None,
                changed: pass.now,
                host_type: Some(domain.host_type).filter(|label| !label.is_empty()),
            };
            pass.target
                .set_item(owner, (DOMAINS.name(), name), encode(&record))?;
        }
        Ok(())
    }
}

fn admin_secret(mut login: Login, iterations: u32) -> Option<ScramSecret> {
    let salt: [u8; SALT_BYTES] = rand::random();
    let derive =
        |password| ScramSecret::derive_prepared(ScramHash::Sha256, &password, &salt, iterations);
    login.password.map(derive).or_else(|| login.secrets.pop())
}
