//! Accounts and rooms, which own all other data. Early passes create them without credentials or
//! members.

mod accounts;
mod dynamic_domains;
pub mod rooms;

use std::collections::HashMap;

use meerkat_base::time::Millis;
use meerkat_config::AuthBackend;
use meerkat_modules::muc::import::RoomBuilder;
use meerkat_sources::SourcePart;
use meerkat_sources::record::Record;
use meerkat_storage::import::ImportedOwner;
use meerkat_storage::{AccountNumber, RoomWrite, StoreError, Write};
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use crate::ImportError;
use crate::error::{LossReason, Rejection};
use crate::pass::{Pass, Sources};
use crate::reading::misplaced;
use crate::report::DataKind;

const PAGE_SIZE: usize = 1_000;

#[derive(Default)]
pub struct Owners {
    /// The owners in the store, including those that only an earlier pass found.
    pub stored: HashMap<BareJid, ImportedOwner>,
    /// The owners that this pass found.
    found: HashMap<BareJid, OwnerKind>,
    /// The server's own accounts, which the other two maps leave out.
    internal: HashMap<BareJid, AccountNumber>,
}

pub enum OwnerKind {
    Account,
    /// The record is kept because a vCard, which may come later, changes it.
    Room(Box<RoomBuilder>),
    LightRoom,
}

pub fn import(pass: &mut Pass<'_>, sources: &mut Sources) -> Result<(), ImportError> {
    load_stored(pass)?;
    let mut accounts = accounts::Accounts::default();
    let mut domains = dynamic_domains::DynamicDomains::new(pass)?;
    let step = "accounts and rooms";
    pass.read_part(
        sources,
        SourcePart::Owners,
        step,
        &mut |pass, record, location| match record {
            Record::Domain(domain) => domains.import(pass, domain, location),
            Record::Account(account) => accounts.import(pass, account, location),
            Record::Room(room) => rooms::import(pass, *room, location),
            _ => Err(misplaced()),
        },
    )?;
    accounts.hash_pending(pass)?;
    pass.target.drain()?;
    load_stored(pass)
}

/// Deletes the owners that only an earlier pass found.
pub fn remove_gone(pass: &mut Pass<'_>) -> Result<(), ImportError> {
    for owner in pass.owners.gone() {
        let jid = owner.jid.clone();
        let (kind, write) = if owner.is_room {
            let fence = rooms::fence(owner.number);
            (
                DataKind::Rooms,
                Write::Room(RoomWrite::Remove { fence, jid }),
            )
        } else {
            (DataKind::Accounts, Write::RemoveAccount { jid })
        };
        pass.report.count_removed(kind, 1);
        pass.target.write(0, write)?;
    }
    pass.target.drain()
}

impl Owners {
    pub fn kind(&self, jid: &BareJid) -> Option<&OwnerKind> {
        self.found.get(jid)
    }

    pub fn is_account(&self, jid: &BareJid) -> bool {
        matches!(self.kind(jid), Some(OwnerKind::Account))
    }

    pub fn is_room(&self, jid: &BareJid) -> bool {
        matches!(
            self.kind(jid),
            Some(OwnerKind::Room(_) | OwnerKind::LightRoom)
        )
    }

    /// Returns an owner's number. In a dry run it is 0, so it must not be used to tell owners apart.
    pub fn number(&self, jid: &BareJid) -> AccountNumber {
        self.stored
            .get(jid)
            .map_or(AccountNumber(0), |owner| owner.number)
    }

    pub fn accounts(&self) -> impl Iterator<Item = &BareJid> {
        self.found.keys().filter(|jid| self.is_account(jid))
    }

    pub fn count(&self) -> usize {
        self.found.len()
    }

    pub fn gone(&self) -> impl Iterator<Item = &ImportedOwner> {
        self.stored
            .values()
            .filter(|owner| !self.found.contains_key(&owner.jid))
    }
}

impl Pass<'_> {
    /// Returns the account for a piece of data. With external authentication, the old server had no
    /// record of it, so it is created here.
    pub fn account(&mut self, jid: &BareJid) -> Result<AccountNumber, Rejection> {
        if self.owners.is_account(jid) {
            return Ok(self.owners.number(jid));
        }
        self.check_host(jid.domain())?;
        check_name(jid)?;
        match self.config.account_backend(jid) {
            AuthBackend::Internal | AuthBackend::Anonymous => {
                self.advisor.note_missing_account(jid.domain());
                Err(LossReason::NoAccount(jid.clone()).into())
            }
            AuthBackend::Http | AuthBackend::Ldap | AuthBackend::Jwt | AuthBackend::Oidc => {
                self.report.count(jid, DataKind::Accounts, 1);
                Ok(self.add_external_account(jid)?)
            }
        }
    }

    pub fn room(&mut self, jid: &BareJid) -> Result<AccountNumber, Rejection> {
        self.check_selected(jid.domain())?;
        if self.owners.is_room(jid) {
            Ok(self.owners.number(jid))
        } else if self.domains.service(jid.domain()).is_some() {
            Err(LossReason::NoRoom(jid.clone()).into())
        } else {
            Err(LossReason::UnservedDomain(jid.domain().to_owned()).into())
        }
    }

    /// Returns the number of one of the server's own accounts.
    pub fn internal_account(&mut self, jid: BareJid) -> Result<AccountNumber, ImportError> {
        if let Some(number) = self.owners.internal.get(&jid) {
            return Ok(*number);
        }
        let number = self.find_or_create(&jid)?;
        self.owners.internal.insert(jid, number);
        Ok(number)
    }

    fn add_external_account(&mut self, jid: &BareJid) -> Result<AccountNumber, ImportError> {
        self.owners.found.insert(jid.clone(), OwnerKind::Account);
        if !self.owners.stored.contains_key(jid) {
            let owner = ImportedOwner {
                number: self.find_or_create(jid)?,
                jid: jid.clone(),
                is_room: false,
                checkpoint: None,
            };
            self.owners.stored.insert(jid.clone(), owner);
        }
        Ok(self.owners.number(jid))
    }

    fn find_or_create(&self, jid: &BareJid) -> Result<AccountNumber, ImportError> {
        let create = create_account(jid.clone(), Vec::new(), self.now);
        let account = self
            .target
            .call(async |store, _| match store.write(create).await {
                Ok(_) | Err(StoreError::Conflict(_)) => store.account(jid).await,
                Err(error) => Err(error),
            })?;
        Ok(account.map_or(AccountNumber(0), |account| account.number))
    }
}

fn check_name(jid: &BareJid) -> Result<(), LossReason> {
    if jid.is_domain() || !jid.is_strict() {
        return Err(LossReason::InvalidName(jid.clone()));
    }
    Ok(())
}

fn create_account(jid: BareJid, secrets: Vec<ScramSecret>, time: Millis) -> Write {
    Write::CreateAccount {
        jid,
        secrets,
        time,
        roster_epoch: rand::random(),
    }
}

fn load_stored(pass: &mut Pass<'_>) -> Result<(), ImportError> {
    let stored = &mut pass.owners.stored;
    pass.target
        .call(async |_, importer| -> Result<(), StoreError> {
            let mut page = importer.owners(AccountNumber(0), PAGE_SIZE).await?;
            while let Some(last) = page.last().map(|owner| owner.number) {
                stored.extend(page.into_iter().map(|owner| (owner.jid.clone(), owner)));
                page = importer.owners(last, PAGE_SIZE).await?;
            }
            Ok(())
        })
}
