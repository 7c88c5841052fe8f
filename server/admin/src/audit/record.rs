//! The contents of an audit record. It never has a password, a token or a message body.

use std::net::IpAddr;
use std::sync::Weak;

use meerkat_router::hooks::audit::{Audit, AuditedAction};
use meerkat_telemetry::logging::recent::AUDIT_TARGET;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{Condition, Jid, Kind, Stanza};

use crate::invocation::Invocation;
use crate::rule::Effect;
use crate::{Admin, Caller, Code, Refusal};

const MAX_TARGETS: usize = 16;
const MAX_TARGET_CHARS: usize = 256;
/// The outcome of a command whose caller disconnected before it ended.
const ABORTED: &str = "aborted";
/// The outcome in the first of the two records of a command that never ends.
const STARTED: &str = "started";

/// One call of a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct AuditRecord {
    /// The time at which the command ended, in UTC.
    pub time: String,
    /// The node that ran the command.
    pub node: String,
    /// The token, user or account that called it.
    pub caller: String,
    /// The front end that received it.
    pub interface: String,
    /// The caller's IP address, if it connected over HTTP.
    pub address: Option<IpAddr>,
    /// The command's name.
    pub command: String,
    /// The first addresses and names among its arguments.
    pub targets: Vec<String>,
    /// `ok`, `aborted`, or the error code. A subscription also has a record with `started`.
    pub outcome: String,
}

impl AuditRecord {
    fn log(&self) {
        // Log collectors select audit records by this documented target.
        tracing::info!(
            target: AUDIT_TARGET,
            command = %self.command,
            caller = self.caller,
            interface = %self.interface,
            address = self.address.map(tracing::field::display),
            targets = ?self.targets,
            outcome = %self.outcome,
            "admin command"
        );
    }
}

/// The record of a running command. It is written when dropped, so that a command that is cancelled
/// halfway is audited too.
pub struct PendingRecord<'a> {
    admin: &'a Admin,
    caller: &'a Caller,
    call: &'a Invocation,
    outcome: Option<Result<(), Code>>,
}

impl<'a> PendingRecord<'a> {
    pub(crate) fn new(
        admin: &'a Admin,
        caller: &'a Caller,
        call: &'a Invocation,
    ) -> PendingRecord<'a> {
        PendingRecord {
            admin,
            caller,
            call,
            outcome: None,
        }
    }

    /// Audits the start of a stream, which may run for days before its last record is written.
    pub fn start(&self) {
        if self.caller.account.is_none() && self.call.rule.is_some_and(|rule| rule.is_stream) {
            let record = AuditRecord {
                outcome: STARTED.to_owned(),
                ..self.record()
            };
            record.log();
            self.admin.audit.enqueue(record);
        }
    }

    pub fn finish<T>(mut self, outcome: &Result<T, Refusal>) {
        self.outcome = Some(outcome.as_ref().map(drop).map_err(|refusal| refusal.code));
    }

    fn record(&self) -> AuditRecord {
        let targets = self.call.rule.map_or(&[][..], |rule| rule.targets);
        let targets = targets.iter().flat_map(|target| self.call.values(target));
        let node = &self.admin.node;
        AuditRecord {
            time: format_utc(node.router.now()),
            node: node.membership.name.to_string(),
            caller: self.caller.name.clone(),
            interface: self.caller.interface.to_string(),
            address: self.caller.address,
            command: self.call.name.clone(),
            targets: targets.take(MAX_TARGETS).map(recorded_form).collect(),
            outcome: match self.outcome {
                Some(Ok(())) => "ok".to_owned(),
                Some(Err(code)) => code.name(),
                None => ABORTED.to_owned(),
            },
        }
    }
}

impl Drop for PendingRecord<'_> {
    fn drop(&mut self) {
        // Users are not audited, or any of them could push the operators' records out of the log.
        if let Some(user) = &self.caller.account {
            tracing::debug!(%user, command = %self.call.name, outcome = ?self.outcome, "user command");
            return;
        }
        let effect = self.call.rule.map_or(Effect::Change, |rule| rule.effect);
        let is_forbidden = self.outcome == Some(Err(Code::Forbidden));
        if effect == Effect::Read && !is_forbidden {
            return;
        }
        let mut record = self.record();
        let request = self.call.request(self.admin.node.config().limits.xml());
        if let Some(request) = &request {
            // The argument `to` overrides the stanza's, and is a target already.
            let to = request
                .to
                .as_ref()
                .filter(|_| self.call.texts("to").next().is_none());
            let described = to.map(Jid::to_string).into_iter().chain([purpose(request)]);
            record.targets.extend(described.map(recorded_form));
        }
        record.log();
        if effect != Effect::Send || is_forbidden || request.is_some() {
            self.admin.audit.enqueue(record);
        }
    }
}

/// Records what administrators do in their clients, outside of commands.
pub struct ModuleAudit(pub Weak<Admin>);

impl Audit for ModuleAudit {
    fn record(&self, action: AuditedAction, error: Option<Condition>) {
        let Some(admin) = self.0.upgrade() else {
            return;
        };
        let targets = action.targets.into_iter().take(MAX_TARGETS);
        let record = AuditRecord {
            time: format_utc(admin.node.router.now()),
            node: admin.node.membership.name.to_string(),
            caller: action.caller.to_string(),
            interface: "xmpp".to_owned(),
            address: None,
            command: action.command.to_owned(),
            targets: targets.map(recorded_form).collect(),
            outcome: error
                .map_or("ok", |condition| condition.as_str())
                .to_owned(),
        };
        record.log();
        admin.audit.enqueue(record);
    }
}

/// Returns the type of a request, and for an IQ also the namespace of its payload.
fn purpose(request: &Stanza) -> String {
    let type_ = request.type_.as_str().unwrap_or_default().to_owned();
    match request.payload.first() {
        Some(query) if request.kind == Kind::Iq => format!("{type_} {}", query.ns),
        _ => type_,
    }
}

/// Normalizes an account's or a room's JID, so that a search finds each spelling of it, and
/// truncates a long target.
fn recorded_form(mut target: String) -> String {
    if let Ok(jid) = Jid::parse(&target)
        && jid.local().is_some()
    {
        jid.as_str().clone_into(&mut target);
    }
    if let Some((end, _)) = target.char_indices().nth(MAX_TARGET_CHARS) {
        target.truncate(end);
    }
    target
}
