//! Subscriptions, their one option, and their approval (sections 6.1 to 6.3, 8.6 and 8.8).

use std::collections::BTreeMap;
use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::{IqResult, MaybeReady, RoutedStanza, Verdict};
use meerkat_storage::pubsub::NodeChange;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Condition, Element, ErrorType, Jid, StanzaError, Type, ns};

use super::affiliations::entries_of;
use super::{Effect, Request, jid_in, store_error};
use crate::pubsub::config::{Field, NEVER};
use crate::pubsub::events::{Notice, PendingRead, PubsubPeerMessage};
use crate::pubsub::node::{Node, PAUSED, PENDING, SUBSCRIBED, subscriber};
use crate::pubsub::{Pubsub, error, unsupported};

const AUTHORIZATION: &str = "http://jabber.org/protocol/pubsub#subscribe_authorization";
const OPTIONS: &str = "http://jabber.org/protocol/pubsub#subscribe_options";
/// Maximum number of subscriptions to one node by a bare JID and its resources.
const RESOURCES: usize = 64;

impl Request {
    pub(super) async fn subscribe(
        &mut self,
        subscribe: &Element,
        options: Option<&Element>,
    ) -> IqResult {
        let jid = jid_in(subscribe)?;
        if jid.bare() != self.from.bare() {
            return Err(error(Condition::BadRequest, "invalid-jid"));
        }
        let (node, rights) = self.existing(subscribe).await?;
        rights.check_subscribe()?;
        if !node.config.is_set(Field::Subscribe) {
            return Err(unsupported("subscribe"));
        }
        let state = if rights.may_read() {
            state_from_options(options)?
        } else {
            PENDING
        };
        match self.state_of(&node, &jid).await? {
            (Some(_), _) if state == PENDING => {
                return Err(error(Condition::NotAuthorized, "pending-subscription"));
            }
            (Some(before), _) if before == state => {}
            (None, others) if others >= RESOURCES => {
                return Err(error(Condition::PolicyViolation, "too-many-subscriptions"));
            }
            (before, _) => {
                self.change_subscriptions(&node, vec![(jid.clone(), before, Some(state))])
                    .await?
            }
        }
        if state == PENDING {
            let form = forms::form("form", AUTHORIZATION)
                .child(forms::text_field("pubsub#node", "Node", &node.at.name))
                .child(
                    forms::field("jid-single", "pubsub#subscriber_jid", "Subscriber")
                        .child(forms::value(&jid)),
                )
                .child(forms::boolean_field(
                    "pubsub#allow",
                    "Allow the subscription",
                    false,
                ));
            // The hint queues the request for an owner who is offline.
            let children = [form, Element::new("store", ns::HINTS)];
            node.owners()
                .for_each(|owner| self.notify(owner.jid(), Type::None, &children));
        }
        Ok(Some(
            subscription(ns::PUBSUB, &jid, Some(state)).attr("node", &node.at.name),
        ))
    }

    pub(super) async fn unsubscribe(&mut self, unsubscribe: &Element) -> IqResult {
        let (node, jid, before) = self.own_subscription(unsubscribe).await?;
        self.change_subscriptions(&node, vec![(jid.clone(), Some(before), None)])
            .await?;
        Ok(Some(
            subscription(ns::PUBSUB, &jid, None).attr("node", &node.at.name),
        ))
    }

    pub(super) async fn options(&mut self, options: &Element, is_set: bool) -> IqResult {
        let (node, jid, before) = self.own_subscription(options).await?;
        if before == PENDING {
            return Err(error(Condition::NotAuthorized, "pending-subscription"));
        }
        if !is_set {
            return Ok(Some(
                options.clone().child(options_form(before == SUBSCRIBED)),
            ));
        }
        if Submitted::within(options).is_some_and(|form| !form.is_cancelled()) {
            self.commit(
                &node,
                NodeChange {
                    entities: vec![subscriber(&jid, Some(state_from_options(Some(options))?))],
                    ..node.change(&self.limits)
                },
            )
            .await?;
        }
        Ok(None)
    }

    async fn own_subscription(
        &mut self,
        action: &Element,
    ) -> Result<(Node, Jid, String), StanzaError> {
        let jid = jid_in(action)?;
        let (node, _) = self.existing(action).await?;
        if jid.bare() != self.from.bare() {
            return Err(StanzaError::forbidden());
        }
        let state = self.state_of(&node, &jid).await?.0;
        let state = state.ok_or_else(|| {
            error(Condition::UnexpectedRequest, "not-subscribed").with_type(ErrorType::Cancel)
        })?;
        // Subscription IDs are never assigned, so any `subid` is invalid.
        if action.attribute("subid").is_some_and(|id| !id.is_empty()) {
            Err(error(Condition::NotAcceptable, "invalid-subid"))
        } else {
            Ok((node, jid, state))
        }
    }

    /// Returns the state of a JID's subscription, and the number of subscriptions that its bare JID
    /// has.
    async fn state_of(
        &self,
        node: &Node,
        jid: &Jid,
    ) -> Result<(Option<String>, usize), StanzaError> {
        let all = self
            .router
            .store()
            .pubsub()
            .subscriptions(node.at.number, Some(&jid.bare()))
            .await
            .map_err(store_error)?;
        Ok((
            all.iter()
                .find(|(own, _)| own == jid)
                .map(|(_, state)| state.clone()),
            all.len(),
        ))
    }

    pub(super) async fn set_subscriptions(&mut self, action: &Element) -> IqResult {
        let node = self.owned(action).await?;
        let mut wanted = BTreeMap::new();
        let mut changes = Vec::new();
        for entry in entries_of(action)? {
            match entry.attribute("subscription") {
                Some(SUBSCRIBED) => wanted.insert(jid_in(entry)?, Some(SUBSCRIBED)),
                Some("none") => wanted.insert(jid_in(entry)?, None),
                None | Some(PENDING) => continue,
                Some(_) => return Err(forms::unreadable("subscription")),
            };
        }
        let gate = node
            .access_checker(self.owner.as_deref(), self.router.store())
            .await
            .map_err(store_error)?;
        for (jid, state) in wanted {
            if state.is_some() && !gate.rights_of(&jid, true).may_read() {
                return Err(StanzaError::not_acceptable().with_text(format!(
                    "{jid} may not read the node: make it a member first"
                )));
            }
            // Events need not name their publisher, so the block could not hide them later.
            if state.is_some() && self.is_blocked_by(&jid).await.map_err(store_error)? {
                continue;
            }
            let before = self.state_of(&node, &jid).await?.0;
            changes.extend(
                (visible_state(before.as_deref()) != visible_state(state))
                    .then_some((jid, before, state)),
            );
        }
        self.change_subscriptions(&node, changes)
            .await
            .map(|()| None)
    }

    /// Commits subscription changes, each given as a JID with its old and new state. Notifies the
    /// affected entities, and sends the last item to new subscribers.
    async fn change_subscriptions(
        &mut self,
        node: &Node,
        changes: Vec<(Jid, Option<String>, Option<&str>)>,
    ) -> Result<(), StanzaError> {
        let new = changes
            .iter()
            .filter(|(_, before, _)| before.is_none())
            .count() as u64;
        let max = self.limits.subscribers;
        if new > 0 && node.counters.subscribers + new > max.into() {
            self.router.metrics().limit_reached(LimitKind::Subscribers);
            return Err(error(Condition::PolicyViolation, "too-many-subscriptions")
                .with_text(format!("a node may have at most {max} subscribers")));
        }
        let entities = changes
            .iter()
            .map(|(jid, _, state)| subscriber(jid, *state))
            .collect();
        self.commit(
            node,
            NodeChange {
                entities,
                ..node.change(&self.limits)
            },
        )
        .await?;
        for (jid, _, state) in changes {
            let event = [Element::new("event", ns::PUBSUB_EVENT)
                .child(subscription(ns::PUBSUB_EVENT, &jid, state).attr("node", &node.at.name))];
            if jid.bare() != self.from.bare() {
                self.notify(jid.clone(), Type::Headline, &event);
            } else if node.config.is_set(Field::NotifySub) && state != Some(PENDING) {
                node.owners()
                    .for_each(|owner| self.notify(owner.jid(), Type::Headline, &event));
            }
            if state != Some(SUBSCRIBED)
                || node.config.text(Field::SendLast) == NEVER
                || node.counters.items == 0
            {
                continue;
            }
            if self.router.is_served(jid.domain()) {
                self.effects
                    .push(Effect::Broadcast(PubsubPeerMessage::ScheduleRead(
                        jid,
                        self.service.clone(),
                        PendingRead::LastItem(node.at.clone()),
                    )));
            } else if let Ok(Some(item)) = node.last_item(self.time, self.router.store()).await {
                self.effects.push(Effect::Message(
                    Notice::of_stored(node, &item)
                        .delivery
                        .stanza
                        .clone()
                        .with_to(jid),
                ));
            }
        }
        Ok(())
    }

    /// Handles an owner's reply to a pending subscription (section 8.6). Returns `None` if the
    /// message is not such a reply.
    pub fn answer_approval(
        pubsub: &Arc<Pubsub>,
        routed: &RoutedStanza,
        router: &Arc<Router>,
    ) -> Option<MaybeReady<'static, Verdict>> {
        let form = routed
            .stanza
            .payload
            .get("x", ns::DATA_FORMS)
            .filter(|form| form.attribute("type") != Some("form") && !routed.stanza.is_error())?;
        Submitted(&form)
            .text("FORM_TYPE")
            .filter(|form_type| form_type == AUTHORIZATION)?;
        let from = routed.stanza.from.clone()?;
        let mut request = Request::new(
            pubsub,
            routed.stanza.to.as_ref().unwrap_or(&from).bare(),
            routed.recipient.clone(),
            router,
        );
        request.from = from;
        Some(MaybeReady::later(async move {
            let approved = request.approve(Submitted(&form)).await;
            request.send_notifications().await;
            approved.map_or_else(Verdict::Refuse, |()| Verdict::Done)
        }))
    }

    /// Approves or denies a pending subscription. Only the first reply takes effect.
    async fn approve(&mut self, form: Submitted<'_>) -> Result<(), StanzaError> {
        if form.is_cancelled() {
            return Ok(());
        }
        let jid = form.require("pubsub#subscriber_jid", |text| Jid::parse(text).ok())?;
        let state = form
            .require("pubsub#allow", forms::parse_boolean)?
            .then_some(SUBSCRIBED);
        let node = self
            .owned(
                &Element::new("subscriptions", ns::PUBSUB_OWNER)
                    .attr_opt("node", form.text("pubsub#node")),
            )
            .await?;
        match self
            .state_of(&node, &jid)
            .await?
            .0
            .filter(|before| before == PENDING)
        {
            None => Ok(()),
            pending => {
                self.change_subscriptions(&node, vec![(jid, pending, state)])
                    .await
            }
        }
    }
}

fn state_from_options(options: Option<&Element>) -> Result<&'static str, StanzaError> {
    match options
        .and_then(Submitted::within)
        .map(|form| form.boolean("pubsub#deliver"))
    {
        Some(Err(unreadable)) => Err(StanzaError {
            text: unreadable.text,
            ..error(Condition::BadRequest, "invalid-options")
        }),
        Some(Ok(Some(false))) => Ok(PAUSED),
        _ => Ok(SUBSCRIBED),
    }
}

fn visible_state(state: Option<&str>) -> &str {
    state.map_or(
        "none",
        |state| if state == PAUSED { SUBSCRIBED } else { state },
    )
}

pub(super) fn subscription(namespace: &str, jid: &Jid, state: Option<&str>) -> Element {
    Element::new("subscription", namespace)
        .attr("jid", jid.as_str())
        .attr("subscription", visible_state(state))
}

pub(super) fn options_form(delivers: bool) -> Element {
    forms::form("form", OPTIONS).child(forms::boolean_field(
        "pubsub#deliver",
        "Send events",
        delivers,
    ))
}
