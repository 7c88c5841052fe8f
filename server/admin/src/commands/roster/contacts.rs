//! The commands of `meerkatctl roster` that change many contacts. Each contact or pair is changed
//! separately and has its own outcome, as in MongooseIM.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{ContactInput, subscriptions};
use crate::commands::roster;
use crate::commands::shared::args;
use crate::commands::shared::json_arg::Json;
use crate::{Admin, CheckResult, Code, Refusal, Subject};

/// Maximum contacts in one call.
const MAX_CONTACTS: usize = 1_000;
/// Maximum contacts of `subscribeAllToAll`. They form 4,950 pairs, with six writes each.
const MAX_ALL_TO_ALL: usize = 100;

/// Arguments of `addContacts`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AddContacts {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// An array of at most 1,000 objects with `jid`, and optionally `name` and `groups`
    #[arg(long, value_name = "JSON")]
    pub contacts: Json<Vec<ContactInput>>,
    /// Reject each contact that is not an account on this server
    #[arg(long = "accountsOnly")]
    #[serde(default)]
    pub accounts_only: bool,
}

/// Arguments of `deleteContacts`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DeleteContacts {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// An array of at most 1,000 JIDs
    #[arg(long, value_name = "JSON")]
    pub contacts: Json<Vec<String>>,
}

/// Arguments of `subscribeToAll`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SubscribeToAll {
    /// An object with the account's `jid`, and optionally its `name` and `groups` in the contacts'
    /// rosters
    #[arg(long, value_name = "JSON")]
    pub user: Json<ContactInput>,
    /// An array of at most 1,000 objects with an account's `jid`, and optionally `name` and
    /// `groups`
    #[arg(long, value_name = "JSON")]
    pub contacts: Json<Vec<ContactInput>>,
}

/// Arguments of `subscribeAllToAll`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SubscribeAllToAll {
    /// An array of at most 100 objects with an account's `jid`, and optionally `name` and `groups`
    #[arg(long, value_name = "JSON")]
    pub contacts: Json<Vec<ContactInput>>,
}

/// The outcome for each contact or pair, in the order of the arguments.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct ContactChanges(Vec<ContactChange>);

/// The outcome for one contact or pair.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct ContactChange {
    user: String,
    contact: String,
    /// The error code, or null if the change succeeded.
    code: Option<String>,
    /// The object that does not exist (`domain`, `account` or `contact`), if that is the error.
    missing: Option<String>,
    message: String,
}

impl fmt::Display for ContactChanges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let succeeded = self.0.iter().filter(|change| change.code.is_none());
        let mut count = 0;
        for change in succeeded {
            writeln!(f, "{}", change.message)?;
            count += 1;
        }
        write!(f, "{count} of {} succeeded", self.0.len())
    }
}

impl CheckResult for ContactChanges {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        let failed = self.0.iter().filter(|change| change.code.is_some());
        let reasons: Vec<String> = failed
            .map(|change| format!("{}, {}: {}", change.user, change.contact, change.message))
            .collect();
        (!reasons.is_empty()).then(|| reasons.join("\n"))
    }
}

pub(super) async fn add(admin: &Admin, arguments: AddContacts) -> Result<ContactChanges, Refusal> {
    let user = &arguments.user;
    args::owner(user)?;
    let mut batch = Batch::default();
    for contact in limited(&arguments.contacts.0, MAX_CONTACTS)? {
        let added = roster::add(admin, user, contact, None, arguments.accounts_only);
        batch.run(user, &contact.jid, added).await;
    }
    Ok(batch.changes)
}

pub(super) async fn delete(
    admin: &Admin,
    arguments: DeleteContacts,
) -> Result<ContactChanges, Refusal> {
    let user = &arguments.user;
    args::owner(user)?;
    let mut batch = Batch::default();
    for contact in limited(&arguments.contacts.0, MAX_CONTACTS)? {
        let deleted = roster::delete(admin, user, contact);
        batch.run(user, contact, deleted).await;
    }
    Ok(batch.changes)
}

pub(super) async fn subscribe_to_all(
    admin: &Admin,
    arguments: SubscribeToAll,
) -> Result<ContactChanges, Refusal> {
    let contacts = limited(&arguments.contacts.0, MAX_CONTACTS)?;
    args::owner(&arguments.user.0.jid)?;
    let mut batch = Batch::default();
    batch.connect(admin, &arguments.user.0, contacts).await;
    Ok(batch.changes)
}

pub(super) async fn subscribe_all_to_all(
    admin: &Admin,
    arguments: SubscribeAllToAll,
) -> Result<ContactChanges, Refusal> {
    let mut contacts = limited(&arguments.contacts.0, MAX_ALL_TO_ALL)?;
    let mut batch = Batch::default();
    while let [user, rest @ ..] = contacts {
        batch.connect(admin, user, rest).await;
        contacts = rest;
    }
    Ok(batch.changes)
}

fn limited<T>(contacts: &[T], limit: usize) -> Result<&[T], Refusal> {
    let count = contacts.len();
    if count > limit {
        let why = format!("contacts may have at most {limit} entries, but has {count}");
        return Err(Refusal::new(Code::Limit, why));
    }
    Ok(contacts)
}

/// Runs changes one after the other, and collects their outcomes.
#[derive(Default)]
struct Batch {
    changes: ContactChanges,
    /// Set by a temporary error. Each later change would wait for the same timeout.
    interruption: Option<Refusal>,
}

impl Batch {
    async fn connect(&mut self, admin: &Admin, user: &ContactInput, contacts: &[ContactInput]) {
        for contact in contacts {
            let connected = subscriptions::connect(admin, user, contact);
            self.run(&user.jid, &contact.jid, connected).await;
        }
    }

    async fn run(
        &mut self,
        user: &str,
        contact: &str,
        change: impl Future<Output = Result<String, Refusal>>,
    ) {
        let outcome = match &self.interruption {
            Some(refusal) => Err(refusal.clone()),
            None => change.await,
        };
        let (code, missing, message) = match outcome {
            Ok(message) => (None, None, message),
            Err(refusal) => {
                if refusal.is_temporary() {
                    let why = "not attempted, because an earlier change failed; try again";
                    self.interruption = Some(Refusal::new(refusal.code, why));
                }
                let missing = match (refusal.code, refusal.subject) {
                    (Code::NotFound, Some(Subject::Domain)) => Some("domain"),
                    (Code::NotFound, Some(Subject::Account)) => Some("account"),
                    (Code::NotFound, Some(Subject::Contact)) => Some("contact"),
                    _ => None,
                };
                (Some(refusal.code.name()), missing, refusal.message)
            }
        };
        self.changes.0.push(ContactChange {
            user: user.to_owned(),
            contact: contact.to_owned(),
            code,
            missing: missing.map(str::to_owned),
            message,
        });
    }
}
