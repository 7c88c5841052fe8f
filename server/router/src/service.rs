//! Services with their own domains, and the router's support for those that handle whole stanzas.

use std::sync::Arc;

use meerkat_base::task::Task;
use meerkat_config::{HostedService, ServiceDomains};
use meerkat_storage::in_doubt::Outcome;
use meerkat_storage::{MessageId, StoreError};
use xmpp_core::{Jid, Kind, Stanza, StanzaError};

use crate::commit::PendingStanza;
use crate::hooks::registry::Service;
use crate::hooks::{RoutedStanza, Sender, Verdict};
use crate::message::unavailable;
use crate::session::{End, Session};
use crate::{Handled, Router, in_doubt, retry_later_error, until_handled};

/// A stanza that a service decides later. `h` does not count it until then
/// (delivery: handled-once).
pub struct Undecided(Box<RoutedStanza>);

impl Undecided {
    /// Registers a stanza in a lane, within which the service decides stanzas in order. Returns
    /// `None` if the client will resend the stanza.
    pub async fn begin(routed: RoutedStanza, lane: u32) -> Option<Undecided> {
        if let Some(session) = routed.session() {
            if !session.inbound.is_in_lane(lane) {
                session.inbound.change_lane(lane).await;
            }
            if session.inbound.is_abandoned() {
                return None;
            }
            session.inbound.begin(routed.stanza.payload.len_bytes());
        }
        Some(Undecided(Box::new(routed)))
    }

    /// Returns the sender's session, if a local client sent the stanza.
    pub fn session(&self) -> Option<&Arc<Session>> {
        self.0.session()
    }

    /// Returns the place for the message's stanza ID, if an API call wants it.
    pub fn stanza_id_slot(&self) -> Option<&crate::StanzaIdSlot> {
        self.0.stanza_id_slot()
    }

    /// Completes the stanza, so that `h` counts it. The sender gets `refusal`, if there is one.
    pub fn decide(self, refusal: Option<StanzaError>, router: &Arc<Router>) {
        refusal.inspect(|error| _ = router.refuse(&self.0, error));
        if let Some(session) = self.0.session() {
            router.metrics.routed(self.0.received_at.elapsed());
            session.finish_stanza(self.0.stanza.payload.len_bytes());
        }
    }
}

impl Drop for Undecided {
    /// If a panic drops the stanza, `h` must count neither it nor a later one
    /// (delivery: unanswered-commit).
    fn drop(&mut self) {
        if std::thread::panicking()
            && let Some(session) = self.session()
        {
            session.inbound.abandon_connection();
            session.finish_stanza(self.0.stanza.payload.len_bytes());
            session.end(End::InDoubt);
        }
    }
}

impl Router {
    /// Returns the configured domain names of the services.
    pub fn service_domains(&self) -> &ServiceDomains {
        &self.service_domains
    }

    /// Returns whether this server provides a service of this kind at the domain.
    pub fn has_service_at(&self, domain: &str, kind: HostedService) -> bool {
        self.service_domains.is(domain, kind) && self.service(domain).is_some()
    }

    /// Returns the service at this domain name.
    pub(crate) fn service(&self, name: &str) -> Option<&Service> {
        let (kind, domain) = self.service_domains.find(name)?;
        let service = self.modules().services.get(&kind)?;
        // A served domain or a component with the same name overrides the service.
        (self.is_served(domain) && !self.is_served(name) && !self.is_component(name))
            .then_some(service)
    }

    /// Returns whether the domain is a MUC service of this server.
    pub fn has_rooms_at(&self, domain: &str) -> bool {
        self.service(domain)
            .is_some_and(|service| service.has_rooms)
    }

    pub(crate) async fn to_service(
        self: &Arc<Self>,
        service: &Service,
        mut routed: Box<RoutedStanza>,
        to: Jid,
    ) -> Handled {
        match (
            routed.stanza.kind,
            self.modules().rooms.as_ref().filter(|_| service.has_rooms),
        ) {
            _ if self.take_answer(&routed.stanza) => Handled::Now,
            (_, Some(rooms)) => rooms.on_stanza(*routed, self).await,
            (Kind::Iq, _) if to.is_domain() => self.iq(*routed, to).await,
            (Kind::Presence, _) => Handled::Now,
            (Kind::Iq | Kind::Message, _) => {
                let verdict = match service.message.as_ref().filter(|_| to.is_domain()) {
                    Some(hook) => hook.on_received(&mut routed, self).get().await,
                    None => Verdict::Pass,
                };
                self.apply_verdict(
                    &routed,
                    if let Verdict::Pass = verdict {
                        Verdict::Refuse(unavailable())
                    } else {
                        verdict
                    },
                )
            }
        }
    }

    /// Finishes a stanza that a service has decided. It is archived for its sender and copied to
    /// the sender's other sessions like any other.
    pub async fn finish(
        self: &Arc<Self>,
        routed: RoutedStanza,
        refusal: Option<StanzaError>,
    ) -> Handled {
        match refusal {
            Some(error) => {
                self.archive_for_sender(Box::new(routed), Verdict::Refuse(error))
                    .await
            }
            None if routed.stanza.kind == Kind::Message => {
                self.commit(PendingStanza::for_copies(Box::new(routed)))
                    .await
            }
            None => Handled::Now,
        }
    }

    /// Like [`Router::send`], but returns only when the stanza is saved, forwarded or rejected.
    pub async fn send_until_handled(self: &Arc<Self>, stanza: Stanza) -> Result<(), StanzaError> {
        Box::pin(until_handled(|sender| {
            self.receive(self.begin(stanza, sender))
        }))
        .await
        .map_err(StanzaError::from)
    }

    /// Calls the *received* hooks and saves a message for a local account, leaving delivery to the
    /// caller. Returns the message as the account must receive it, and its ID if it was saved.
    pub async fn save_for_recipient(
        self: &Arc<Self>,
        stanza: Stanza,
        to: &Jid,
    ) -> Result<(Stanza, Option<MessageId>), StanzaError> {
        let mut routed = self.begin(stanza.with_to(to.clone()), Sender::Server);
        routed.recipient = self
            .accounts
            .find(&to.bare())
            .get()
            .await
            .map_err(|_| retry_later_error())?;
        for (_, hook) in &self.modules().received {
            match hook.on_received(&mut routed, self).get().await {
                Verdict::Pass => {}
                Verdict::Refuse(error) => return Err(error),
                Verdict::Done | Verdict::Drop => return Err(unavailable()),
            }
        }
        let stanza = routed.stanza.clone();
        let owner = routed.recipient_owner().copied();
        let Some((owner, draft)) = owner.zip(PendingStanza::new(routed, to.clone()).take_draft())
        else {
            return Ok((stanza, None));
        };
        let id = match self.store.save(vec![draft]).await {
            Ok(mut ids) => ids.pop().ok_or_else(retry_later_error)?,
            Err(StoreError::InDoubt(doubt)) => {
                let router = self.clone();
                let recipient = to.bare();
                Task::isolated("unsettled message").spawn(async move {
                    if let Outcome::Committed(_) = doubt.outcome().await {
                        router.deliver_original(&recipient);
                    }
                });
                return Err(in_doubt());
            }
            Err(_) => return Err(retry_later_error()),
        };
        if self.shows_id(owner.role.archived) {
            Ok((
                self.with_stanza_id(&stanza, &to.bare(), owner.account, id),
                Some(id),
            ))
        } else {
            Ok((stanza, Some(id)))
        }
    }
}
