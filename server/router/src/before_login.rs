//! The only stanza that a client may send before authentication: an in-band registration IQ
//! (XEP-0077 section 3.1.1).

use std::net::IpAddr;
use std::sync::Arc;

use xmpp_core::{Jid, Kind, Payload, Stanza, Type, ns};

use crate::Router;
use crate::hooks::{Registrant, RegistrationState};
use crate::message::unavailable;

impl Router {
    /// Answers a registration IQ on an unauthenticated stream to `domain`. Returns `None` for any
    /// other stanza, which ends the stream with `not-authorized` (XEP-0077 section 3.1).
    pub async fn answer_before_login(
        self: &Arc<Self>,
        stanza: &Stanza,
        domain: &str,
        address: IpAddr,
        state: &mut RegistrationState,
    ) -> Option<Stanza> {
        let is_set = match (stanza.kind, stanza.type_) {
            (Kind::Iq, Type::Set) => true,
            (Kind::Iq, Type::Get) => false,
            _ => return None,
        };
        let to_domain = stanza
            .to
            .as_ref()
            .is_none_or(|to| to.is_domain() && to.domain() == domain);
        let query = stanza
            .payload
            .get("query", ns::REGISTER)
            .or_else(|| stanza.payload.get("preauth", ns::PREAUTH))
            .filter(|_| to_domain)?;
        let answer = match &self.modules().register {
            None => Err(unavailable()),
            Some((_, hook)) => {
                let registrant = Registrant {
                    domain,
                    address,
                    is_set,
                    query,
                    state,
                };
                hook.register(registrant, self).await
            }
        };
        let mut reply = match answer {
            Ok(element) => {
                let payload = element
                    .as_ref()
                    .map_or_else(Payload::empty, Payload::from_element);
                Stanza {
                    payload,
                    ..stanza.result()
                }
            }
            Err(error) => stanza.error_reply(&error)?,
        };
        // The client has no JID yet, whatever it put in `from`.
        reply.to = None;
        reply.from = Jid::new(None, domain, None).ok();
        Some(reply)
    }
}
