//! The stored state of ACME.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::Secret;
use meerkat_router::Router;
use meerkat_router::shared::Table;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};

use super::AcmeError;
use super::validations::FailedValidations;
use crate::sealed::Sealed;

/// The certificate records, by domain.
pub static CERTIFICATES: Table<Record> = Table::new("acme", "certificate");
/// The CA accounts, by directory URL.
static ACCOUNTS: Table<StoredAccount> = Table::new("acme", "account");
/// The key authorizations of the current order, by token.
static CHALLENGES: Table<String> = Table::new("acme", "challenge");

/// The certificate of one domain, and the schedule of its orders. The schedule is stored so that a
/// server which restarts in a loop does not use up the CA's rate limits.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Record {
    /// The private key in PEM. It is kept across renewals, so `TLSA 3 1 1` records stay valid.
    pub key: Option<Sealed>,
    /// The key that replaces `key` when the next certificate is issued.
    pub next_key: Option<Sealed>,
    /// The chain in PEM. The next three fields describe its leaf certificate.
    pub chain: Option<String>,
    pub names: Vec<String>,
    pub not_before: Millis,
    pub not_after: Millis,
    /// The directory URL and the profile with which the chain was ordered.
    pub directory: String,
    pub profile: Option<String>,
    /// The fingerprint of the settings of the last attempt.
    pub settings: String,
    pub renew_at: Millis,
    /// The time of the next query for renewal information (RFC 9773).
    pub renewal_info_at: Millis,
    /// The time of the next check whether a service's name can be added.
    pub check_at: Millis,
    /// No order is placed before this time, except on request.
    pub retry_at: Millis,
    /// The issuance times of the certificates of the last week.
    pub issued: Vec<Millis>,
    pub omitted: BTreeMap<String, Omission>,
    /// An order that may be resumed.
    pub order: Option<OpenOrder>,
    pub is_ordering: bool,
    /// Consecutive failed orders, and the last error.
    pub failures: u32,
    pub error: Option<String>,
    pub failed_validations: FailedValidations,
    /// Since when probes have found another web server at the domain, or 0.
    pub misdirected_since: Millis,
    /// The only field that a node without the lease changes.
    pub requested: Requests,
    /// The number of the last request that was accepted.
    pub accepted_requests: u64,
}

/// A manual request made with `certificate renew`. Each variant implies the previous ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Request {
    /// Ends any backoff, and orders only if the certificate is due or gains a name.
    IfNeeded,
    /// Orders a certificate even if none is due.
    Renewal,
    /// Orders a certificate with a new private key.
    NewKey,
}

/// The sequence numbers of requests. Each field has the number of the last request of at least that
/// level.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Requests {
    pub last: u64,
    renewal: u64,
    new_key: u64,
}

/// The reason why a service's name is not in the certificate.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Omission {
    pub reason: String,
    pub retry_at: Millis,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct OpenOrder {
    pub url: String,
    pub request: OrderRequest,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct OrderRequest {
    pub directory: String,
    pub profile: Option<String>,
    pub names: Vec<String>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct StoredAccount {
    pub url: String,
    /// The account key in PKCS #8.
    pub key: Sealed,
    pub contact: Option<String>,
    /// The key id of its external account binding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub binding: Option<String>,
}

impl Record {
    /// Returns the strongest pending request.
    pub fn request(&self) -> Option<Request> {
        let Requests {
            last,
            renewal,
            new_key,
        } = self.requested;
        let all = [
            (new_key, Request::NewKey),
            (renewal, Request::Renewal),
            (last, Request::IfNeeded),
        ];
        all.into_iter()
            .find(|(number, _)| *number > self.accepted_requests)
            .map(|(_, request)| request)
    }

    pub fn next_order(&self) -> Millis {
        self.renew_at.max(self.retry_at)
    }

    pub fn next_step(&self) -> Millis {
        match &self.chain {
            _ if self.request().is_some() => 0,
            Some(_) => self.next_order().min(self.check_at.max(self.retry_at)),
            None => self.retry_at,
        }
    }

    /// Unseals the key of the current certificate.
    pub fn private_key(&self, seal_key: &Secret) -> Result<Option<String>, AcmeError> {
        self.key
            .as_ref()
            .map(|key| unseal(key, seal_key))
            .transpose()
    }

    pub fn key_to_certify(&self, seal_key: &Secret) -> Result<String, AcmeError> {
        unseal(
            self.next_key
                .as_ref()
                .or(self.key.as_ref())
                .ok_or(AcmeError::WrongSealKey)?,
            seal_key,
        )
    }
}

fn unseal(key: &Sealed, seal_key: &Secret) -> Result<String, AcmeError> {
    key.open(seal_key)
        .and_then(|pem| String::from_utf8(pem).ok())
        .ok_or(AcmeError::WrongSealKey)
}

#[derive(Clone, Copy)]
pub struct Records<'a> {
    pub router: &'a Router,
}

impl Records<'_> {
    pub async fn certificate(self, domain: &str) -> Result<Record, StoreError> {
        let record = CERTIFICATES.read(self.router.store(), domain).await?;
        Ok(record.unwrap_or_default())
    }

    /// Saves a record, merging in the requests that have arrived since it was read.
    pub async fn save(self, domain: &str, record: &mut Record) -> Result<(), StoreError> {
        let merge = |stored: &mut Option<Record>| {
            record.requested = stored.as_ref().map_or_default(|stored| stored.requested);
            *stored = Some(record.clone());
        };
        CERTIFICATES.update(self.router, domain, merge).await
    }

    /// Stores a request and returns its number.
    pub async fn request_order(self, domain: &str, request: Request) -> Result<u64, StoreError> {
        let count = |stored: &mut Option<Record>| {
            let requests = &mut stored.get_or_insert_default().requested;
            requests.last += 1;
            if request >= Request::Renewal {
                requests.renewal = requests.last;
            }
            if request == Request::NewKey {
                requests.new_key = requests.last;
            }
            requests.last
        };
        CERTIFICATES.update(self.router, domain, count).await
    }

    pub async fn account(self, directory: &str) -> Result<Option<StoredAccount>, StoreError> {
        ACCOUNTS.read(self.router.store(), directory).await
    }

    pub async fn set_account(
        self,
        directory: &str,
        account: Option<StoredAccount>,
    ) -> Result<(), StoreError> {
        let replaced = ACCOUNTS.replace(self.router, directory, account.as_ref());
        replaced.await.map(drop)
    }

    pub async fn challenge(self, token: &str) -> Result<Option<String>, StoreError> {
        CHALLENGES.read(self.router.store(), token).await
    }

    pub async fn set_challenge(self, token: &str, answer: &str) -> Result<(), StoreError> {
        let set = |stored: &mut Option<String>| *stored = Some(answer.to_owned());
        CHALLENGES.update(self.router, token, set).await
    }

    /// Removes all challenge responses, including those of interrupted orders.
    pub async fn remove_challenges(self) -> Result<(), StoreError> {
        let store = self.router.store();
        for token in CHALLENGES.read_all(store).await?.into_keys() {
            CHALLENGES.remove(store, &token).await?;
        }
        Ok(())
    }
}
