//! Privileged Entity (XEP-0356): lets a component read and change rosters, send on behalf of
//! accounts, and see their presence, as far as the configuration allows for their domain.

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use cluster::{LostSession, Presence};
use meerkat_base::task::Task;
use meerkat_config::{Component, Config, MessageAccess, PresenceAccess, Privileges};
use meerkat_router::boundary::Authority;
use meerkat_router::federation::{Destination, RouteEvent};
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{
    MaybeReady, OnReceived, OnRemote, OnSent, OnSession, RoutedStanza, Verdict,
};
use meerkat_router::presence_broadcast::unavailable_from;
use meerkat_router::session::Session;
use meerkat_router::{Router, forwarded, retry_later_error};
use xmpp_core::{BareJid, Element, Jid, Kind, Payload, Stanza, StanzaError, Type, ns};

/// Batch size for sending the presence of sessions to a new component, and the pause before each
/// batch.
const BATCH_SESSIONS: usize = 256;
const PAUSE: Duration = Duration::from_millis(100);

pub struct Privilege {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for Privilege {
    fn name(&self) -> &'static str {
        "privilege"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        registry.on_remote(self.clone());
        registry.on_session(self);
    }
}

impl OnReceived for Privilege {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let (Some(_), Some(from), Some(to)) =
            (routed.instance(), &routed.stanza.from, &routed.stanza.to)
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let config = self.live.load();
        let nothing = Privileges::default();
        let stanza = &routed.stanza;
        // Only the component's own JID has privileges: a gateway's other JIDs represent untrusted
        // users.
        let component = config
            .components_of(to.domain())
            .find(|component| component.name.as_str() == from.bare_str());
        let granted = component.map_or(&nothing, |component| &component.privileges);
        let is_request = matches!(stanza.type_, Type::Get | Type::Set);
        if is_request && stanza.payload.has("privileged_iq", ns::PRIVILEGE) {
            return MaybeReady::Now(
                send_iq(routed, granted, router).map_or_else(Verdict::Refuse, |()| Verdict::Done),
            );
        }
        if stanza.kind == Kind::Message
            && to.is_domain()
            && stanza.payload.has("privilege", ns::PRIVILEGE)
        {
            return match message_to_send(stanza, to, granted) {
                Ok(message) => MaybeReady::later(async {
                    let sent = router.submit_from_api(Authority::Delegate, message, None);
                    match Box::pin(sent).await {
                        Ok(_) => Verdict::Done,
                        Err(rejection) => Verdict::Refuse(rejection.into()),
                    }
                }),
                Err(error) => MaybeReady::Now(Verdict::Refuse(error)),
            };
        }
        routed.is_privileged =
            stanza.payload.has_ns(ns::ROSTER) && granted.roster.allows(stanza.type_);
        MaybeReady::Now(Verdict::Pass)
    }
}

/// Validates and returns a message that a component sends on behalf of an account or the domain
/// (section 5.1).
fn message_to_send(
    outer: &Stanza,
    host: &Jid,
    granted: &Privileges,
) -> Result<Stanza, StanzaError> {
    if granted.message != MessageAccess::Outgoing {
        return Err(forbidden(
            "privileges.message is not granted for this domain",
        ));
    }
    let message = forwarded::unwrap("privilege", ns::PRIVILEGE, outer)
        .filter(|inner| inner.kind == Kind::Message);
    let message = message.ok_or_else(|| {
        StanzaError::bad_request().with_text("the request contains no forwarded message")
    })?;
    if message
        .from
        .as_ref()
        .is_some_and(|from| from.is_bare() && from.domain() == host.as_str())
    {
        Ok(message)
    } else {
        Err(forbidden("'from' is not a bare JID of this domain"))
    }
}

/// Sends an IQ on behalf of an account, and forwards the response to the component (section 6.3).
fn send_iq(
    routed: &RoutedStanza,
    granted: &Privileges,
    router: &Arc<Router>,
) -> Result<(), StanzaError> {
    let outer = &routed.stanza;
    let account = outer
        .to
        .clone()
        .filter(|to| to.is_bare() && routed.recipient.is_some());
    let account = account.ok_or_else(|| forbidden("'to' is not the bare JID of an account"))?;
    let wrapper = outer.payload.get("privileged_iq", ns::PRIVILEGE);
    let inner = wrapper.and_then(|wrapper| forwarded::as_stanza(wrapper.find("iq", ns::CLIENT)?));
    let inner = inner.filter(|inner| {
        inner.type_ == outer.type_ && inner.from.as_ref().is_none_or(|from| *from == account)
    });
    let inner =
        inner.ok_or_else(|| forbidden("the inner IQ has the wrong namespace, type or sender"))?;
    if !granted
        .iq
        .iter()
        .any(|iq| inner.payload.has_ns(&iq.namespace) && iq.access.allows(inner.type_))
    {
        return Err(forbidden(
            "privileges.iq does not grant this namespace and type",
        ));
    }
    let to = inner.to.clone().unwrap_or_else(|| account.clone());
    if !router.reaches(&account, &to, routed.recipient.as_deref()) {
        return Err(forbidden(
            "the account cannot reach the inner IQ's recipient",
        ));
    }
    let expected = router
        .expect_answer(&to)
        .ok_or_else(|| retry_later_error().with_text("too many pending requests"))?;
    let router = router.clone();
    let outer = outer.clone();
    let instance = routed.instance().cloned();
    Task::isolated("privileged request").spawn(async move {
        let id = inner.id.clone();
        router
            .send(inner.with_from(account).with_to(to).with_id(expected.id()))
            .await;
        let reply = match expected.with_timeout().await {
            Some(answer) => {
                let payload = forwarded::wrap("privilege", ns::PRIVILEGE, &Stanza { id, ..answer });
                Some(Stanza {
                    payload,
                    ..outer.result()
                })
            }
            None => outer.error_reply(&StanzaError::remote_server_timeout()),
        };
        reply
            .into_iter()
            .for_each(|reply| router.federation().answer(instance.as_ref(), reply));
    });
    Ok(())
}

fn forbidden(reason: &str) -> StanzaError {
    StanzaError::forbidden().with_text(reason)
}

impl OnRemote for Privilege {
    /// Announces its privileges to a component that has connected (section 4.2).
    fn on_component(&self, component: &Component, instance: &Jid, router: &Arc<Router>) {
        let granted = &component.privileges;
        // The right to upload is not a privilege of XEP-0356.
        if *granted
            == (Privileges {
                upload: granted.upload,
                ..Privileges::default()
            })
        {
            return;
        }
        let perm = |access| Element::new("perm", ns::PRIVILEGE).attr("access", access);
        let namespaces = granted.iq.iter().map(|iq| {
            Element::new("namespace", ns::PRIVILEGE)
                .attr("ns", &iq.namespace)
                .attr("type", iq.access.as_str())
        });
        let pushes = granted.roster.allows(Type::Get).to_string();
        let privilege = Element::new("privilege", ns::PRIVILEGE)
            .child(
                perm("roster")
                    .attr("type", granted.roster.as_str())
                    .attr("push", pushes),
            )
            .child(perm("message").attr("type", granted.message.as_str()))
            .child(perm("presence").attr("type", granted.presence.as_str()))
            .children((!granted.iq.is_empty()).then(|| perm("iq").children(namespaces)));
        for host in self.live.load().hosts_of(component) {
            let message = Stanza::message(Type::None)
                .with_from(host.jid())
                .with_to(component.name.jid());
            router
                .federation()
                .answer(Some(instance), message.with_child(&privilege));
        }
    }

    /// Sends the presence of all available sessions to a component that has connected (section 8).
    fn on_route(&self, destination: &Destination, _: RouteEvent, router: &Arc<Router>) {
        let Destination::Component(name) = destination else {
            return;
        };
        let config = self.live.load();
        let component = config
            .component(name.as_str())
            .filter(|c| c.privileges.presence != PresenceAccess::None);
        let Some(component) = component else { return };
        let mut sessions = router.local_sessions().all();
        sessions.retain(|session| {
            config
                .hosts_of(component)
                .iter()
                .any(|host| host.as_str() == session.jid.domain())
        });
        let router = router.clone();
        let name = name.clone();
        let access = component.privileges.presence;
        Task::isolated("privileged presence").spawn(async move {
            for slice in sessions.chunks(BATCH_SESSIONS) {
                tokio::time::sleep(PAUSE).await;
                slice
                    .iter()
                    .for_each(|session| send_session_presence(session, &name, access, &router));
            }
        });
    }

    /// Forwards the presence of a roster contact to privileged components (section 7.4).
    fn on_presence(&self, session: &Session, presence: &Stanza, router: &Arc<Router>) {
        let info = session.info.load();
        let is_contact = |from: &Jid| {
            info.as_ref()
                .is_some_and(|info| info.contact(&from.bare()).is_some())
        };
        if matches!(presence.type_, Type::None | Type::Unavailable)
            && presence.from.as_ref().is_some_and(is_contact)
        {
            self.notify(
                session.jid.domain(),
                |granted| granted.presence == PresenceAccess::Roster,
                || presence.clone(),
                router,
            );
        }
    }

    /// Forwards a roster push to privileged components (section 4.4).
    fn on_roster_push(&self, owner: &BareJid, query: &dyn Fn() -> Payload, router: &Arc<Router>) {
        let push = || {
            let id = format!("push-{:x}", rand::random::<u64>());
            Stanza {
                payload: query(),
                ..Stanza::iq(Type::Set, &id).with_from(owner.jid())
            }
        };
        self.notify(
            owner.domain(),
            |granted| granted.roster.allows(Type::Get),
            push,
            router,
        );
    }
}

/// Sends a session's presence to a component. The presence of remote contacts is not stored, so
/// they are probed, and their replies reach the component.
fn send_session_presence(
    session: &Session,
    component: &Jid,
    access: PresenceAccess,
    router: &Arc<Router>,
) {
    let _permit = session.presence_lock.lock();
    let (Some(presence), Some(own)) = (session.presence(), session.info.load_full()) else {
        return;
    };
    router
        .federation()
        .notify(Stanza::clone(&presence.stanza).with_to(component.clone()));
    if access == PresenceAccess::Roster {
        let seen = own
            .contacts()
            .iter()
            .filter(|c| c.subscription.to() && !router.is_served(c.jid.domain()));
        seen.for_each(|contact| router.probe(&own, &contact.jid));
    }
}

/// Forwards a client's broadcast presence to privileged components (section 7.1).
impl OnSent for Privilege {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let stanza = &routed.stanza;
        if let (Kind::Presence, Type::None | Type::Unavailable, None) =
            (stanza.kind, stanza.type_, &stanza.to)
        {
            self.forward_presence(stanza, routed.sender_account.as_deref(), router);
        }
        MaybeReady::Now(Verdict::Pass)
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl OnSession for Privilege {
    fn on_ending<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        if session.is_available() {
            self.forward_presence(
                &unavailable_from(&session.jid),
                session.info.load().as_deref(),
                router,
            );
        }
        MaybeReady::Now(())
    }

    fn on_node_down<'a>(
        &'a self,
        lost: &'a [LostSession],
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let visible = lost
            .iter()
            .map(|lost| &lost.entry)
            .filter(|entry| entry.presence != Presence::None);
        for entry in
            visible.filter(|entry| router.cluster().owner_node(&entry.jid.bare()) == router.node())
        {
            if router.available_on(&entry.jid).is_none() {
                self.forward_presence(&unavailable_from(&entry.jid), None, router);
            }
        }
        MaybeReady::Now(())
    }
}

impl Privilege {
    /// Sends broadcast presence to the components of the sender's domain, and to those of its
    /// contacts' local domains.
    fn forward_presence(
        &self,
        presence: &Stanza,
        own: Option<&meerkat_router::account_cache::AccountInfo>,
        router: &Arc<Router>,
    ) {
        let config = self.live.load();
        for component in config
            .component
            .iter()
            .filter(|c| c.privileges.presence != PresenceAccess::None)
        {
            let is_managed = |domain: &str| {
                config
                    .hosts_of(component)
                    .iter()
                    .any(|host| host.as_str() == domain)
            };
            let mut contacts = own.iter().flat_map(|own| own.contacts().iter());
            if presence
                .from
                .as_ref()
                .is_some_and(|from| is_managed(from.domain()))
                || (component.privileges.presence == PresenceAccess::Roster
                    && contacts.any(|contact| {
                        contact.subscription.from() && is_managed(contact.jid.domain())
                    }))
            {
                router
                    .federation()
                    .notify(presence.clone().with_to(component.name.jid()));
            }
        }
    }

    fn notify(
        &self,
        host: &str,
        is_granted: impl Fn(&Privileges) -> bool,
        stanza: impl Fn() -> Stanza,
        router: &Arc<Router>,
    ) {
        for component in self
            .live
            .load()
            .components_of(host)
            .filter(|component| is_granted(&component.privileges))
        {
            router
                .federation()
                .notify(stanza().with_to(component.name.jid()));
        }
    }
}
