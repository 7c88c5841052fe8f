//! The errors and IQ results that accounts await from other servers. A stranger may answer each
//! stanza once, and cannot send an answer unasked.

use std::hash::Hash;
use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::peers::NodeCommand;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type};

use super::SpamFilter;
use super::known::PEER_TIMEOUT;

/// Reports whether a node has sent the stanza that is answered, and forgets that stanza.
const TAKE_AWAITED: NodeCommand<Awaited, bool> = NodeCommand::new("takeAwaitedAnswer");

/// Identifies the answer to a stanza (RFC 6120 sections 8.2.3 and 8.3.1).
#[derive(Hash, Serialize, Deserialize)]
pub(super) struct Awaited {
    account: BareJid,
    /// Not the whole JID, because a server may answer in its own name.
    domain: String,
    kind: String,
    id: String,
}

impl Awaited {
    pub(super) fn new(account: &Jid, peer: &Jid, stanza: &Stanza) -> Awaited {
        Awaited {
            account: account.bare(),
            domain: peer.domain().to_owned(),
            kind: stanza.kind.as_str().to_owned(),
            id: stanza.id.as_deref().unwrap_or_default().to_owned(),
        }
    }
}

impl SpamFilter {
    /// Notes a stanza from an account to another server.
    pub(super) fn await_answer(&self, stanza: &Stanza, from: &Jid, to: &Jid, router: &Router) {
        // The answer to presence comes from a contact or a room, which the account knows.
        if stanza.kind != Kind::Presence && !matches!(stanza.type_, Type::Error | Type::Result) {
            (self.awaited).add(Awaited::new(from, to, stanza), router.now());
        }
    }

    /// Returns whether the account awaits this answer, on any node with one of its sessions.
    pub(super) async fn take_awaited(&self, answer: &Awaited, router: &Arc<Router>) -> bool {
        if self.awaited.take(answer, router.now()) {
            return true;
        }
        for node in router.peers().nodes_of(&answer.account) {
            // The clients of a node that does not reply may still need their answers.
            let reply = TAKE_AWAITED.run_on(router, node, answer, PEER_TIMEOUT);
            if reply.await != Some(false) {
                return true;
            }
        }
        false
    }

    pub(super) fn handle_answer_queries(self: &Arc<Self>, router: &Router) {
        TAKE_AWAITED.handle(router, self, |filter, router, answer| {
            std::future::ready(filter.awaited.take(&answer, router.now()))
        });
    }
}
