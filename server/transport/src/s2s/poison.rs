//! Detects poison stanzas. A saved stanza that makes the peer close the stream would be resent
//! forever, and block all later ones. After such a close, unconfirmed stanzas are sent one at a
//! time, and the one that closes a stream on its own is bounced.

use std::sync::Arc;

use meerkat_net::xml_stream::StreamEnd;
use meerkat_router::Router;
use meerkat_router::federation::Route;
use xmpp_core::StreamCondition::*;
use xmpp_core::{Jid, StanzaError};

use crate::exchange::sender::Detached;

/// Number of consecutive streams that end without a reason or a confirmation before a stanza is
/// suspected, and before it is bounced.
const SUSPECTED: u32 = 2;
const BOUNCED: u32 = 5;

#[derive(Default)]
pub struct PoisonSearch {
    pub one_by_one: usize,
    failed_streams: u32,
}

impl PoisonSearch {
    pub async fn handle_stream_end(
        &mut self,
        detached: &mut Detached,
        route: &Route,
        theirs: &Jid,
        router: &Arc<Router>,
    ) {
        let is_rejected = matches!(&detached.end, StreamEnd::Received(Some(error)) if matches!(
            error.condition,
            PolicyViolation | NotWellFormed | InvalidXml | RestrictedXml | BadFormat | ImproperAddressing | InvalidFrom
        ));
        let made_no_progress = !detached.has_answered && !detached.unconfirmed.is_empty();
        self.failed_streams = if made_no_progress && !matches!(detached.end, StreamEnd::Fault(_)) {
            self.failed_streams + 1
        } else {
            0
        };
        if let [alone] = &detached.unconfirmed[..]
            && (is_rejected || self.failed_streams >= BOUNCED)
        {
            let text = format!("{theirs} rejects this stanza: {}", detached.end);
            router
                .federation()
                .give_up(
                    route,
                    alone,
                    &StanzaError::policy_violation().with_text(text),
                )
                .await;
            detached.unconfirmed.clear();
            self.failed_streams = 0;
        }
        self.one_by_one = if is_rejected || self.failed_streams >= SUSPECTED {
            detached.unconfirmed.len()
        } else {
            0
        };
    }
}
