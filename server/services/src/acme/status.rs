//! The state of a domain's certificate, for `meerkatctl certificate` and `doctor`.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::names::Wanted;
use super::record::Record;

/// The status of one domain's ACME certificate. Times are formatted in UTC.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OrderStatus {
    /// The served domain.
    pub domain: String,
    /// The state of the current certificate.
    pub phase: Phase,
    /// The names in the current certificate.
    pub names: Vec<String>,
    /// The expiry time of the current certificate, if there is one.
    pub expires: Option<String>,
    /// The services that the certificate lacks, each with the reason.
    pub omitted: BTreeMap<String, String>,
    /// True while an order is in progress.
    pub is_ordering: bool,
    /// The time of the next renewal, or of the retry after an error.
    pub next_order: Option<String>,
    /// The number of consecutive failed orders.
    pub failures: u32,
    /// The last error.
    pub error: Option<String>,
}

/// The state of a domain's certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Phase {
    /// No certificate has been issued yet.
    Pending,
    /// The certificate has not expired.
    Valid,
    /// The certificate has expired.
    Expired,
}

impl OrderStatus {
    pub(super) fn new(wanted: &Wanted, record: &Record, now: Millis) -> OrderStatus {
        let phase = match record.chain {
            None => Phase::Pending,
            Some(_) if record.not_after <= now => Phase::Expired,
            Some(_) => Phase::Valid,
        };
        let missing = wanted
            .services
            .iter()
            .filter(|name| wanted.is_expected(name) && !record.names.contains(name));
        let omitted = missing.filter(|_| phase != Phase::Pending).map(|name| {
            let reason = record
                .omitted
                .get(name)
                .map_or("it will be added by the next order", |omission| {
                    &omission.reason
                });
            (name.clone(), reason.to_owned())
        });
        OrderStatus {
            domain: wanted.domain.clone(),
            phase,
            names: if phase == Phase::Pending {
                Vec::new()
            } else {
                record.names.clone()
            },
            expires: record.chain.as_ref().map(|_| format_utc(record.not_after)),
            omitted: omitted.collect(),
            is_ordering: record.is_ordering,
            next_order: Some(record.next_order())
                .filter(|time| *time > now)
                .map(format_utc),
            failures: record.failures,
            error: record.error.clone(),
        }
    }

    /// Describes the certificate and the next order on one line.
    pub fn summary(&self) -> String {
        let names = self.names.join(", ");
        let expires = self.expires.as_deref().unwrap_or_default();
        let mut summary = match self.phase {
            Phase::Pending => "no certificate has been issued yet".to_owned(),
            Phase::Valid => format!("the certificate for {names} is valid until {expires}"),
            Phase::Expired => format!("the certificate for {names} expired at {expires}"),
        };
        if let Some(error) = &self.error {
            summary += &format!("; {error}");
        }
        match &self.next_order {
            _ if self.is_ordering => summary + "; an order is in progress",
            Some(time) if self.error.is_some() => format!("{summary}; next attempt at {time}"),
            Some(time) => format!("{summary}; renewal at {time}"),
            None => summary,
        }
    }
}
