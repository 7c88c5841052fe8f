//! Spam and abuse reports, as recorded in the outbox.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

/// A report (XEP-0377). The store does not interpret `details`, so new fields need no new format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportEvent {
    /// The account that submitted the report.
    pub account: BareJid,
    /// The time at which it was received.
    pub time: Millis,
    /// The event's other fields, as a JSON object.
    pub details: String,
}
