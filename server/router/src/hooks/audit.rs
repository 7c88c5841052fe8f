//! Lets modules write to the audit log, which belongs to the admin interface.

use xmpp_core::{BareJid, Condition};

/// An action of an administrator in a client.
pub struct AuditedAction {
    /// The administrator.
    pub caller: BareJid,
    /// The name of the action in the log.
    pub command: &'static str,
    /// The addresses and names that it concerns.
    pub targets: Vec<String>,
}

/// The audit log.
pub trait Audit: Send + Sync {
    /// Records an action, with the error that it has caused, if any.
    fn record(&self, action: AuditedAction, error: Option<Condition>);
}
