//! Accounts and their credentials.

use std::num::NonZero;

use futures_util::future::try_join_all;
use meerkat_base::time::Millis;
use meerkat_services::accounts::{KeyPolicy, credentials};
use meerkat_sources::Location;
use meerkat_sources::record::{Account, Credential};
use meerkat_storage::Write;
use xmpp_core::BareJid;
use xmpp_core::sasl::{PreparedPassword, ScramSecret};

use super::{OwnerKind, check_name, create_account};
use crate::error::{LossReason, Rejection};
use crate::pass::Pass;
use crate::report::DataKind;
use crate::target::QUEUE_BYTES;
use crate::{ImportError, PassKind};

/// The number of passwords that one job hashes.
const HASH_BATCH_SIZE: usize = 16;

#[derive(Default)]
pub struct Accounts {
    unhashed: Vec<(PendingAccount, KeyPolicy, PreparedPassword)>,
}

/// An account whose credentials are not ready yet.
struct PendingAccount {
    jid: BareJid,
    created: Millis,
    is_stored: bool,
}

/// The usable credentials of an account. A password takes precedence, since it serves every
/// mechanism.
#[derive(Default)]
pub struct Login {
    pub password: Option<PreparedPassword>,
    pub secrets: Vec<ScramSecret>,
}

impl Accounts {
    pub fn import(
        &mut self,
        pass: &mut Pass<'_>,
        account: Account,
        location: &Location,
    ) -> Result<(), Rejection> {
        let jid = account.jid;
        pass.check_host(jid.domain())?;
        check_name(&jid)?;
        if pass.owners.kind(&jid).is_some() {
            // A further source may list the account only to attach data to it.
            if account.credentials.is_empty() {
                return Ok(());
            }
            return Err(LossReason::DuplicateOwner(jid).into());
        }
        pass.owners.found.insert(jid.clone(), OwnerKind::Account);
        pass.report.count(&jid, DataKind::Accounts, 1);
        let login = Login::parse(pass, &account.credentials, location);
        if login.password.is_none() {
            pass.advisor.note_credentials(jid.domain(), &login.secrets);
        }
        let pending = PendingAccount {
            created: account.created.unwrap_or(pass.now).min(pass.now),
            is_stored: pass.owners.stored.contains_key(&jid),
            jid,
        };
        match (pass.kind, login.password) {
            (PassKind::Final, Some(password)) => {
                let policy = KeyPolicy::of(pass.config, pending.jid.domain());
                self.unhashed.push((pending, policy, password));
                if self.unhashed.len() == HASH_BATCH_SIZE {
                    self.hash_pending(pass)?;
                }
            }
            (PassKind::Final, None) => pass.target.write(0, pending.into_write(login.secrets))?,
            _ if pending.is_stored => {}
            _ => pass.target.write(0, pending.into_write(Vec::new()))?,
        }
        Ok(())
    }

    /// Starts to hash and store the passwords that have accumulated.
    pub fn hash_pending(&mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        let batch = std::mem::take(&mut self.unhashed);
        let hash = move || -> Vec<Write> {
            batch
                .into_iter()
                .map(|(account, policy, password)| account.into_write(policy.derive(&password)))
                .collect()
        };
        // Two batches for each core keep it busy while one of them is being written.
        let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
        let fitting = pass.config.storage.waiting_writes as usize / 2 / HASH_BATCH_SIZE;
        let share = QUEUE_BYTES / (2 * cores).min(fitting).max(1);
        pass.target.spawn(share, |store| async move {
            let writes = tokio::task::spawn_blocking(hash).await?;
            let writing: Vec<_> = writes.into_iter().map(|write| store.write(write)).collect();
            try_join_all(writing).await?;
            Ok(())
        })
    }
}

impl PendingAccount {
    fn into_write(self, secrets: Vec<ScramSecret>) -> Write {
        let jid = self.jid;
        if self.is_stored {
            Write::SetSecrets { jid, secrets }
        } else {
            create_account(jid, secrets, self.created)
        }
    }
}

impl Login {
    /// Parses credentials, and reports the unusable ones as losses.
    pub fn parse(pass: &mut Pass<'_>, credentials: &[Credential], location: &Location) -> Login {
        let mut login = Login::default();
        for credential in credentials {
            if let Err(reason) = login.add(credential) {
                pass.report.lose("passwords", reason, location);
            }
        }
        login.secrets.sort_by_key(|secret| secret.hash);
        login.secrets.dedup_by_key(|secret| secret.hash);
        login
    }

    fn add(&mut self, credential: &Credential) -> Result<(), LossReason> {
        match credential {
            Credential::Password(password) if password.is_empty() => {}
            Credential::Password(password) => {
                let password = PreparedPassword::new(password);
                self.password = Some(password.map_err(|_| LossReason::Password)?);
            }
            Credential::Scram(text) => self.secrets.extend(credentials::parse(text)?),
            Credential::ScramColumns(columns) => {
                let text = credentials::join_columns(columns.each_ref().map(String::as_str));
                self.secrets.extend(credentials::parse(&text)?);
            }
        }
        Ok(())
    }
}
