//! A saved stanza for which the other end ends the stream would be sent again and again, and nothing behind it would ever
//! arrive. After such an end the unconfirmed ones go one at a time, and the one that ends a stream alone is bounced.

use std::sync::Arc;

use meerkat_net::xml_stream::StreamEnd;
use meerkat_router::Router;
use meerkat_router::federation::Route;
use xmpp_core::StreamCondition::*;
use xmpp_core::{Jid, StanzaError};

use crate::exchange::sender::Detached;

/// Streams in a row that end without a word and confirm nothing, after which a stanza is suspected, and bounced.
const SUSPECTED: u32 = 2;
const BOUNCED: u32 = 5;

#[derive(Default)]
pub struct PoisonSearch {
    pub one_by_one: usize,
    fruitless: u32,
}

impl PoisonSearch {
    pub async fn follow(
        &mut self,
        detached: &mut Detached,
        route: &Route,
        theirs: &Jid,
        router: &Arc<Router>,
    ) {
        let is_blamed = matches!(&detached.end, StreamEnd::Received(Some(error)) if matches!(
            error.condition,
            PolicyViolation | NotWellFormed | InvalidXml | RestrictedXml | BadFormat | ImproperAddressing | InvalidFrom
        ));
        let is_fruitless = !detached.has_answered && !detached.unconfirmed.is_empty();
        self.fruitless = if is_fruitless && !matches!(detached.end, StreamEnd::Fault(_)) {
            self.fruitless + 1
        } else {
            0
        };
        if let [alone] = &detached.unconfirmed[..]
            && (is_blamed || self.fruitless >= BOUNCED)
        {
            let text = format!("{theirs} does not take this stanza: {}", detached.end);
            router
                .give_up(
                    route,
                    alone,
                    &StanzaError::policy_violation().with_text(text),
                )
                .await;
            detached.unconfirmed.clear();
            self.fruitless = 0;
        }
        self.one_by_one = if is_blamed || self.fruitless >= SUSPECTED {
            detached.unconfirmed.len()
        } else {
            0
        };
    }
}
