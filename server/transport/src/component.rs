//! External component connections (XEP-0114, docs/configure/components.md).
//!
//! Each connection has its own route. All connections of one component share an account, so that
//! one can take over the stanzas that another left unconfirmed.
//!
//! A stanza with a malformed JID, or without `to`, gets an error, and the stream stays open. The
//! error comes from the valid part of `to`, or else from the served domain.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use cluster::{Presence, SessionId};
use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_base::rate_limit::token_bucket::{Rate, TokenBucket};
use meerkat_base::task::{JobBuilder, NextStep, Task};
use meerkat_config::{Component, Config, ConnectionPolicy};
use meerkat_net::socket::Socket;
use meerkat_net::xml_stream::{
    NEGOTIATION_TIMEOUT, SENDING_TIMEOUT, StreamEnd, XmlStream, set_tcp_timeout,
};
use meerkat_router::federation::destination::{component_account, instance_address};
use meerkat_router::federation::{Route, RouteEvent, Signal, component_unavailable_error};
use meerkat_router::{Router, forwarded};
use meerkat_storage::StoreError;
use meerkat_telemetry::federation::StreamKind;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};
use xmpp_core::s2s::Pair;
use xmpp_core::{Frame, Jid, Malformed, StanzaError, StreamCondition, StreamError, component, ns};

use crate::admission::Admission;
use crate::exchange::sender::{Attachment, Detached};
use crate::exchange::{Control, Exchange};
use crate::listener::AcceptedConnection;
use crate::overload::{out_of_service, refuse_login};

/// How often a connection checks the component's other connections and the configuration.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// The time after which every node has learned of a new connection.
const PROPAGATION_DELAY: Duration = Duration::from_secs(2);
const EXPIRE_EVERY: Duration = Duration::from_secs(1);

/// Accepts and serves the connections of external components.
pub struct Components {
    router: Arc<Router>,
    /// The limits on connections and failed handshakes, counted separately from those of clients.
    pub admission: Admission,
}

impl Components {
    /// Creates the service, with the limits of the router's current configuration.
    pub fn new(router: Arc<Router>) -> Arc<Components> {
        Arc::new(Components {
            admission: Admission::new(&router.federation().config()),
            router,
        })
    }

    /// Authenticates an accepted connection, and exchanges stanzas on it until it closes. `rate`
    /// limits its input.
    pub fn serve(
        self: Arc<Self>,
        arrival: AcceptedConnection,
        rate: Option<Rate>,
    ) -> Fut<'static, ()> {
        Box::pin(async move {
            let Some((stream, address, _permit)) =
                arrival.admit(&self.admission, self.router.metrics()).await
            else {
                return;
            };
            set_tcp_timeout(&stream, SENDING_TIMEOUT);
            let mut xml = XmlStream::new(Socket::Plain(stream), ns::COMPONENT);
            let id = random_id();
            let handshake = timeout(
                NEGOTIATION_TIMEOUT,
                self.handshake(&mut xml, &id, address.ip()),
            )
            .await;
            let claimed = match handshake.unwrap_or_else(|_| Err(StreamEnd::unauthenticated())) {
                Ok(component) => self.claim(&component).await.map(|route| (component, route)),
                Err(end) => Err(end),
            };
            match claimed {
                Ok((component, route)) => {
                    tracing::info!(name = %component.name, %address, "component connected");
                    Box::pin(self.exchange(xml, &component, &route, rate)).await;
                }
                Err(end) => {
                    if let Some(error) = end.sent() {
                        tracing::info!(%address, "component rejected: {error}");
                        self.router.metrics().stream_error(error);
                    }
                    if !xml.scanner.header_seen() {
                        component::write_header(None, &id, &mut xml.out);
                    }
                    xml.write_end(end.sent());
                    xml.disconnect().await;
                }
            }
        })
    }

    /// Performs the handshake of section 3, and returns the component's configuration.
    async fn handshake(
        &self,
        xml: &mut XmlStream,
        id: &str,
        address: std::net::IpAddr,
    ) -> Result<Component, StreamEnd> {
        let Frame::Header(header) = xml.negotiate().await? else {
            return Err(StreamEnd::Received(None));
        };
        if self.router.is_out_of_service() {
            component::write_header(None, id, &mut xml.out);
            return Err(out_of_service().into());
        }
        if self.router.memory_pressure().refuses_logins() {
            component::write_header(None, id, &mut xml.out);
            return Err(refuse_login(self.router.metrics()).into());
        }
        let name = header.to.and_then(|to| Jid::parse(&to).ok());
        let name = name.as_ref().map_or("", Jid::as_str);
        let known = self
            .config()
            .component(name)
            .filter(|component| component.name.as_str() == name)
            .cloned();
        component::write_header(known.as_ref().map(|_| name), id, &mut xml.out);
        let known = known.ok_or_else(|| {
            StreamEnd::fault(
                StreamCondition::HostUnknown,
                format!("unknown component '{name}'"),
            )
        })?;
        let handshake = xml.negotiate().await?;
        let account = known.name.jid().bare();
        if let Err(limit) = self.admission.may_log_in(address, &account).await {
            self.router.metrics().limit_reached(limit);
            return Err(StreamEnd::fault(
                StreamCondition::PolicyViolation,
                "too many failed handshakes",
            ));
        }
        if !matches!(&handshake, Frame::Element(element) if component::is_handshake(element, id, known.secret.reveal()))
        {
            self.admission.failed_login(address, Some(&account)).await;
            return Err(StreamEnd::fault(
                StreamCondition::NotAuthorized,
                format!("wrong secret for {name}"),
            ));
        }
        self.admission.logged_in(address, &account).await;
        Ok(known)
    }

    async fn claim(&self, component: &Component) -> Result<Arc<Route>, StreamEnd> {
        let router = &self.router;
        let temporary_error =
            |reason: String| StreamEnd::fault(StreamCondition::ResourceConstraint, reason);
        let session = router.cluster().next_session();
        let address = instance_address(&component.name, router.now(), session);
        let route = address.and_then(|address| router.federation().add_instance(address, session));
        let route = route.ok_or(StreamError::new(StreamCondition::SystemShutdown))?;
        // Run the hooks before anything else can be queued, so that the component learns its
        // privileges first.
        router
            .modules()
            .remote
            .iter()
            .for_each(|(_, hook)| hook.on_component(component, &route.address, router));
        if router
            .cluster()
            .claim(&route.address, session, Presence::Willing)
            .await
            != Ok(true)
        {
            route.queue(|queue| queue.remove_live(|_| true));
            router.federation().end_route(&route).await;
            return Err(temporary_error(
                "this server's cluster has no quorum".into(),
            ));
        }
        Ok(route)
    }

    async fn exchange(
        &self,
        mut xml: XmlStream,
        component: &Component,
        route: &Arc<Route>,
        rate: Option<Rate>,
    ) {
        let router = &self.router;
        let config = self.config();
        xml.out.extend_from_slice(component::ACCEPTED);
        xml.allow_stanzas(&config);
        let host = config
            .hosts_of(component)
            .iter()
            .chain(&config.general.hosts)
            .next()
            .unwrap_or(&component.name);
        let host = host.jid();
        let pair = Pair {
            ours: host.clone(),
            theirs: component.name.jid(),
        };
        let (detached, ended) = oneshot::channel();
        let mut exchange = Exchange::new(
            router.clone(),
            xml,
            StreamKind::Component,
            Some(route.address.clone()),
        );
        exchange.bucket = rate.map(|rate| Arc::new(Mutex::new(TokenBucket::new(Some(rate)))));
        exchange.attach(Attachment {
            route: route.clone(),
            pair,
            one_by_one: 0,
            detached,
        });
        router
            .federation()
            .announce_route(route, RouteEvent::Opened);
        let control = exchange.control.clone();
        let serving = async {
            tokio::select! {
                biased;
                never = self.maintain_route(component, route, &control) => Ok(never),
                ended = self.read(component, &host, &mut exchange) => ended,
            }
        };
        let served = Task::isolated("component exchange").catch(serving).await;
        let end = served.map_or_else(StreamEnd::from, |Err(end)| end);
        let end = exchange.finish(end).await;
        tracing::info!(name = %component.name, "component disconnected: {end}");
        if let Ok(Detached {
            mut unconfirmed,
            has_answered,
            ..
        }) = ended.await
        {
            // A component that does not answer pings but closes cleanly is assumed to have received
            // everything.
            if !has_answered && end == StreamEnd::Received(None) {
                unconfirmed
                    .drain(..)
                    .for_each(|delivery| router.federation().confirm(route, &delivery));
            }
            router
                .federation()
                .detach_route(route, unconfirmed, &component_unavailable_error())
                .await;
        }
        // The other connections read their shares of these from the store.
        route.queue(|queue| queue.remove_live(|delivery| delivery.saved.is_some()));
        tokio::join!(
            router.federation().end_route(route),
            exchange.xml.disconnect()
        );
    }

    /// Reads and routes stanzas until the stream ends. `host` is the sender of errors for stanzas
    /// that have no valid recipient.
    async fn read(
        &self,
        component: &Component,
        host: &Jid,
        exchange: &mut Exchange,
    ) -> Result<Infallible, StreamEnd> {
        let name = component.name.jid();
        let unknown = || {
            StreamEnd::fault(
                StreamCondition::UnsupportedStanzaType,
                "expected a message, presence or IQ",
            )
        };
        let forged = || {
            StreamEnd::fault(
                StreamCondition::InvalidFrom,
                format!("'from' is not a JID of {name}"),
            )
        };
        loop {
            let (mut stanza, refusal) =
                match exchange.next(Instant::now() + NEGOTIATION_TIMEOUT).await? {
                    Some(Frame::Stanza(stanza)) => (stanza, None),
                    Some(Frame::Element(element)) => {
                        let stanza = forwarded::as_stanza(&element).ok_or_else(unknown)?;
                        // The scanner has not serialized this stanza, which escaping can enlarge.
                        exchange.xml.scanner.check_size(&stanza)?;
                        (stanza, None)
                    }
                    // Gateways build JIDs from foreign names, which may be invalid. The error goes
                    // to the gateway itself.
                    Some(Frame::Malformed(Malformed {
                        stanza,
                        condition,
                        fault,
                    })) => (stanza, Some((condition, fault))),
                    _ => continue,
                };
            let from = stanza.from.get_or_insert_with(|| name.clone()).domain();
            if from != name.as_str() && !self.is_subdomain_of(component, from) {
                return Err(forged());
            }
            if refusal.is_none() && stanza.to.is_some() {
                exchange.submit(stanza, None);
                continue;
            }
            // XEP-0114 section 3: every stanza must have both `from` and `to`.
            stanza.to.get_or_insert_with(|| host.clone());
            match refusal {
                Some((condition, fault)) => exchange.refuse_malformed(&Malformed {
                    stanza,
                    condition,
                    fault,
                }),
                None => exchange.refuse(
                    &stanza,
                    &StanzaError::bad_request().with_text("'to' is missing"),
                ),
            }
        }
    }

    fn is_subdomain_of(&self, component: &Component, domain: &str) -> bool {
        self.router.is_component(domain)
            && self
                .config()
                .component(domain)
                .is_some_and(|owner| owner.name == component.name)
    }

    /// Refills the route from the store, and closes the stream on a configuration change,
    /// replacement or shutdown.
    async fn maintain_route(
        &self,
        component: &Component,
        route: &Route,
        control: &Control,
    ) -> Infallible {
        let instances = || -> Vec<SessionId> {
            self.router
                .cluster()
                .find(&route.address.bare())
                .iter()
                .map(|entry| entry.session)
                .collect()
        };
        let mut known = instances();
        let mut is_flowing = true;
        // The first connection reads the stored stanzas now, and again later for nodes that had not
        // learned of it.
        let mut attempts = if known.first() == Some(&route.session) {
            vec![PROPAGATION_DELAY, Duration::ZERO]
        } else {
            Vec::new()
        };
        loop {
            let before = std::mem::replace(&mut known, instances());
            if attempts
                .pop_if(|after| route.since.elapsed() >= *after)
                .is_some()
                || before.iter().any(|other| !known.contains(other))
            {
                route.signal(Signal::Recheck);
            }
            let is_replaced =
                known.contains(&route.session) && known.last() != Some(&route.session);
            let error = |condition, text| StreamError::new(condition).with_text(text);
            let end = match self
                .config()
                .component(&component.name)
                .filter(|now| now.name == component.name)
            {
                None => Some(error(
                    StreamCondition::HostGone,
                    "the component was removed from the configuration",
                )),
                Some(now) if now.secret != component.secret => Some(error(
                    StreamCondition::NotAuthorized,
                    "the component's secret was changed",
                )),
                Some(now) if now.several == ConnectionPolicy::Replace && is_replaced => {
                    Some(error(
                        StreamCondition::Conflict,
                        "replaced by a new connection of the component",
                    ))
                }
                Some(_) if self.router.is_out_of_service() => Some(out_of_service()),
                Some(_) => route.has_signal(Signal::End).then(|| {
                    error(
                        StreamCondition::SystemShutdown,
                        "the server is shutting down",
                    )
                }),
            };
            if end.is_some() && !control.is_closing() {
                control.close(end);
            }
            self.router.federation().fill_route(route).await;
            if is_flowing == route.queue(|queue| queue.is_backlogged()) {
                is_flowing = !is_flowing;
                self.router.federation().set_flowing(route, is_flowing);
            }
            if !route.queue(|queue| queue.wants_page()) {
                let _ = timeout(CHECK_INTERVAL, route.changed.notified()).await;
            }
        }
    }

    /// Spawns the job that bounces messages queued too long for a disconnected component.
    pub fn expire(self: &Arc<Self>, job: JobBuilder) {
        job.every(EXPIRE_EVERY).spawn(self, |this| async move {
            let mut failure = None;
            for component in &this.config().component {
                if let Err(error) = this.expire_for(component).await {
                    tracing::debug!(name = %component.name, %error, "failed to expire queued messages");
                    failure = Some(error);
                }
            }
            NextStep::Regular.despite(failure)
        });
    }

    async fn expire_for(&self, component: &Component) -> Result<(), StoreError> {
        let router = &self.router;
        let cluster = self.router.cluster();
        let is_due = |account: &_| {
            cluster.find(account).is_empty()
                && cluster.owner_node(account) == router.node()
                && cluster.hears_leader()
        };
        let Some(account) = component_account(&component.name).filter(is_due) else {
            return Ok(());
        };
        let Some(account) = router.accounts().find(&account).get().await? else {
            return Ok(());
        };
        let until = router
            .now()
            .saturating_sub(u64::from(component.wait_seconds) * 1000);
        router
            .federation()
            .expire(account.number, until, &component_unavailable_error())
            .await
            .map(drop)
    }

    fn config(&self) -> Arc<Config> {
        self.router.federation().config().clone()
    }
}
