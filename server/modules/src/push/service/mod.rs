//! Handles a client's requests to enable and disable Push Notifications (XEP-0357), and installs
//! the hooks that trigger them.

mod gateway;

use std::sync::Arc;

use arc_swap::ArcSwap;
use cluster::LostSession;
use meerkat_config::{Config, HostedService};
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    AnswerIq, Delivered, Iq, IqResult, MaybeReady, OnDelivered, OnSession, OwnCopies, RoomBatch,
    RoomMessage, RoomReader,
};
use meerkat_router::session::{Delivery, Session};
use meerkat_router::{Router, stanza_error, too_large_error};
use meerkat_services::devices::push::change;
use meerkat_storage::push::{Extensions, Notify, PushDevice, PushRecord, Registration, RoomRule};
use meerkat_storage::{MessageId, StoreError};
use xmpp_core::forms::Submitted;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError, ns};

use crate::muc::record::rooms_of;
use crate::push::gateway::mongoose_push::MongooseDevice;
use crate::push::{Push, tigase};

/// Maximum size of the stored part of a request.
const REQUEST_BYTES: usize = 6_144;
/// Maximum size of a request including its filters, which list all of a user's rooms.
const FILTERED_REQUEST_BYTES: usize = 65_536;

#[derive(Clone)]
pub struct PushModule {
    pub push: Arc<Push>,
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for PushModule {
    fn name(&self) -> &'static str {
        "push"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::PUSH, Scope::Account);
        for feature in tigase::FEATURES {
            registry.feature(feature, Scope::Account);
        }
        registry.service(
            HostedService::Push,
            gateway::service(PushModule::clone(&self)),
        );
        registry.on_delivered(self.clone());
        registry.on_session(self.clone());
        registry.answer_iq(ns::PUSH, Scope::Account, self);
    }
}

impl OnDelivered for PushModule {
    fn on_delivered(&self, delivered: &Delivered<'_>, router: &Arc<Router>) {
        self.push.handle_delivered(delivered, router);
    }

    fn on_unattended(
        &self,
        message: &Stanza,
        saved: Option<MessageId>,
        accounts: &[BareJid],
        router: &Arc<Router>,
    ) {
        self.push
            .handle_unattended(message, saved, accounts.to_vec(), router);
    }

    fn on_room_message(&self, message: &RoomMessage<'_>, router: &Arc<Router>) {
        self.push.handle_room_message(message, router);
    }

    fn on_room_delivery(
        &self,
        batch: &RoomBatch<'_>,
        readers: &mut dyn Iterator<Item = RoomReader<'_>>,
        copies: &mut OwnCopies,
        router: &Arc<Router>,
    ) {
        self.push
            .handle_room_delivery(batch, readers, copies, router);
    }

    fn on_private_delivery(
        &self,
        session: &Arc<Session>,
        delivery: &Delivery,
        router: &Arc<Router>,
    ) -> Option<Arc<Delivery>> {
        self.push.handle_private_message(session, delivery, router)
    }
}

impl OnSession for PushModule {
    fn on_hibernate(&self, session: &Session) {
        self.push.pending.wake_tasks(&session.jid.bare());
    }

    fn hibernation_seconds(&self, session: &Session) -> Option<u32> {
        let account = session.info.load();
        let has_push = account
            .as_ref()?
            .push
            .iter()
            .any(|device| device.has_session(&session.jid));
        has_push.then(|| self.live.load().modules.push.hibernation_seconds)
    }

    fn on_transfer_out(&self, session: &Session) -> Option<String> {
        let ids = session.push_registrations();
        let ids: Vec<String> = ids.iter().map(u64::to_string).collect();
        (!ids.is_empty()).then(|| ids.join(" "))
    }

    fn on_transfer_in(&self, session: &Arc<Session>, known: Option<&str>, _: &Arc<Router>) {
        let ids = known.unwrap_or_default().split(' ');
        ids.filter_map(|id| id.parse().ok())
            .for_each(|id| session.add_push_registration(id));
    }

    fn on_hibernation_ending(&self, session: &Session, router: &Arc<Router>) {
        self.push.keep_alive(session, router);
    }

    fn on_iq_held(&self, session: &Session, iq: &Stanza, router: &Arc<Router>) {
        self.push.handle_held_iq(session, iq, router);
    }

    fn on_ending<'a>(
        &'a self,
        session: &'a Arc<Session>,
        _: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        self.push.wake_if_lost(session);
        MaybeReady::Now(())
    }

    fn on_ended<'a>(&'a self, session: &'a Arc<Session>, _: &'a Arc<Router>) -> MaybeReady<'a, ()> {
        self.on_hibernate(session);
        MaybeReady::Now(())
    }

    fn on_node_down<'a>(&'a self, _: &'a [LostSession], _: &'a Arc<Router>) -> MaybeReady<'a, ()> {
        self.push.recovery.after_node_down();
        MaybeReady::Now(())
    }

    fn on_node_crash(&self, gone: &[LostSession], router: &Arc<Router>) {
        self.push.recovery.after_crash();
        self.push.wake_after_crash(gone, router);
    }

    fn on_stop(&self) -> Option<Vec<BareJid>> {
        self.push.hand_over()
    }

    fn on_handover(&self, accounts: &[BareJid]) -> bool {
        self.push.recovery.take_over(accounts)
    }
}

impl AnswerIq for PushModule {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(async move {
            let account = iq.own(StanzaError::forbidden())?;
            let node = iq.query.attribute("node");
            let service = iq
                .query
                .attribute("jid")
                .ok_or_else(|| StanzaError::bad_request().with_text("jid is missing"))?;
            let service = Jid::parse(service).map_err(|_| StanzaError::jid_malformed())?;
            // Section 6: without a node, the request applies to all registrations with that
            // service.
            let is_named = |known: &Registration| {
                known.service == service && (node.is_none() || known.node.as_deref() == node)
            };
            match (iq.is_set, iq.query.name()) {
                (true, "enable") => self.enable(iq, service, router).await,
                (true, "disable") => {
                    let disable = |record: &mut PushRecord| {
                        record.registrations.retain(|known| !is_named(known))
                    };
                    change(router, &account.jid, account.number, &disable)
                        .await
                        .map(|()| None)
                        .map_err(|error| stanza_error(&error))
                }
                _ => Err(StanzaError::bad_request()),
            }
        })
    }
}

impl PushModule {
    /// Enables push notifications (section 5). Clients do this on every login, which usually
    /// changes nothing.
    async fn enable(&self, iq: &Iq<'_>, service: Jid, router: &Arc<Router>) -> IqResult {
        check_bytes(iq.stanza.payload.len_bytes(), FILTERED_REQUEST_BYTES)?;
        let mut extensions = tigase::read_extensions(&iq.query)?;
        let account = iq.own(StanzaError::forbidden())?;
        // Push services are exempt from reach levels, but another user is none.
        if service.local().is_some() && router.is_served(service.domain()) {
            router
                .check_reach_of_name(&account.jid.jid(), &service)
                .await?;
        }
        if let Some(rules) = &mut extensions.rooms {
            mute_unlisted(rules, &account.jid, router)
                .await
                .map_err(|error| stanza_error(&error))?;
        }
        let device = PushDevice {
            registration: rand::random(),
            resource: iq.from.resource().unwrap_or_default().to_owned(),
        };
        let node = iq.query.attribute("node").map(str::to_owned);
        let options = publish_options(&iq.query)?;
        let kept = node.as_ref().map_or(0, String::len)
            + options.as_ref().map_or(0, |form| form.to_xml().len());
        check_bytes(kept, REQUEST_BYTES)?;
        let new = Registration {
            device,
            service,
            node,
            options,
            woken: Default::default(),
            rejected_since: None,
            credential: iq
                .session
                .and_then(|it| Some(it.credentials().issued?.into())),
            certificate: (iq.session).and_then(|it| Some(it.credentials().certificate?.encode())),
            password_stamp: iq.session.and_then(|it| it.credentials().password_stamp),
        };
        self.check_service(&new, account.jid.domain(), router)?;
        let is_same = |known: &Registration| known.service == new.service && known.node == new.node;
        let stored = PushRecord::read(router.store(), account.number)
            .await
            .map_err(|error| stanza_error(&error))?;
        let unchanged = stored.registrations.iter().find(|known| {
            is_same(known)
                && known.options == new.options
                && known.device.resource == new.device.resource
                && known.credential == new.credential
                && known.certificate == new.certificate
                && known.rejected_since.is_none()
        });
        // Write the filters first, so that a new registration never exists without them.
        let id = unchanged.unwrap_or(&new).device.registration;
        if unchanged.is_some() || extensions != Extensions::default() {
            extensions
                .write(router.store(), account.number, id)
                .await
                .map_err(|error| stanza_error(&error))?;
        }
        if let Some(session) = iq.session {
            session.add_push_registration(id);
        }
        if unchanged.is_some() {
            return Ok(None);
        }
        let enable =
            |record: &mut PushRecord| self.replace(&mut record.registrations, is_same, new.clone());
        change(router, &account.jid, account.number, &enable)
            .await
            .map(|()| None)
            .map_err(|error| stanza_error(&error))
    }

    /// Rejects local entities as push services. Notifications are published from the domain's JID,
    /// which an account must not be able to use against them.
    fn check_service(
        &self,
        registration: &Registration,
        host: &str,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let service = &registration.service;
        let is_published = MongooseDevice::of(registration, host, &self.live.load()).is_none();
        if is_published && service.is_bare() && router.is_served(service.domain()) {
            let text = format!("{service} is not a push service");
            return Err(StanzaError::not_acceptable().with_text(text));
        }
        Ok(())
    }

    /// Adds or replaces an entry. Beyond the limit the oldest entry is evicted, because uninstalled
    /// apps do not unregister.
    fn replace<T>(&self, list: &mut Vec<T>, is_same: impl Fn(&T) -> bool, new: T) {
        list.retain(|known| !is_same(known));
        list.push(new);
        list.drain(
            ..list
                .len()
                .saturating_sub(self.live.load().modules.push.per_account as usize),
        );
    }
}

/// Returns the form that is forwarded to the push service, which often contains a secret. A
/// well-formed one is stored verbatim.
fn publish_options(enable: &Element) -> Result<Option<Element>, StanzaError> {
    fn is_well_formed(element: &Element) -> bool {
        let is_misplaced =
            matches!(element.name(), "x" | "field" | "value") && element.ns() != ns::DATA_FORMS;
        !is_misplaced && element.elements().all(is_well_formed)
    }
    let read = |form: Submitted| {
        if is_well_formed(form.0) {
            Ok(form.0.clone())
        } else {
            form.normalized()
        }
    };
    Submitted::within(enable).map(read).transpose()
}

fn check_size(iq: &Iq<'_>) -> Result<(), StanzaError> {
    check_bytes(iq.stanza.payload.len_bytes(), REQUEST_BYTES)
}

/// Adds a mute rule for each unlisted local room of the account. Siskin mutes a room by omitting it
/// from its list, but does not resend the list when it joins a room. Therefore only the rooms to
/// which the account currently belongs are muted.
async fn mute_unlisted(
    rules: &mut Vec<RoomRule>,
    account: &BareJid,
    router: &Router,
) -> Result<(), StoreError> {
    /// Maximum number of mute rules added. Further unlisted rooms are not muted.
    const MUTED_ROOMS: usize = 200;
    let rooms = rooms_of(router.store(), account).await?.into_iter();
    let unlisted = rooms
        .filter(|(_, room, _)| rules.iter().all(|rule| rule.room != *room))
        .take(MUTED_ROOMS);
    let muted: Vec<_> = unlisted
        .map(|(_, room, member)| RoomRule {
            room,
            notify: Notify::Never,
            nick: None,
            until_switched_on: member.offline != Some(true),
        })
        .collect();
    rules.extend(muted);
    Ok(())
}

fn check_bytes(bytes: usize, limit: usize) -> Result<(), StanzaError> {
    if bytes <= limit {
        Ok(())
    } else {
        Err(too_large_error("a registration", limit as u64))
    }
}
