//! Publishing and retracting (section 7).

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_router::hooks::IqResult;
use meerkat_router::{retry_later_error, too_large_error};
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{ItemFilter, NodeChange, PubsubItem};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Condition, Element, StanzaError, forms, ns};

use super::{NAME_BYTES, Request, name_in, node_not_found, store_error};
use crate::pubsub::config::{Field, NodeConfig};
use crate::pubsub::node::Node;
use crate::pubsub::reach::NodeReach;
use crate::pubsub::{RATE_WINDOW, error, unsupported};

impl Request {
    /// Publishes an item. A cached node is not read again, because the store rejects the write if
    /// the node has changed.
    pub(super) async fn publish(
        &mut self,
        publish: &Element,
        options: Option<&Element>,
    ) -> IqResult {
        let name = name_in(publish)?;
        self.count_publish()?;
        let known = self
            .pubsub
            .cache
            .node(&self.service, name)
            .filter(|_| self.attempt == 1);
        self.may_be_stale = known.is_some();
        let refusal = if self.owner.is_some() {
            StanzaError::forbidden
        } else {
            node_not_found
        };
        let mut node = match known {
            Some(node) => node,
            None => self.find_or_new(name, refusal).await?,
        };
        let rights = self.rights(&node).await?;
        let is_beyond_an_owner = match NodeReach::of(&node, &self.router) {
            Some(reach) => (reach.is_beyond_an_owner(&self.from).await).map_err(store_error)?,
            None => false,
        };
        if !rights.may_publish() || is_beyond_an_owner {
            return Err(StanzaError::forbidden().with_text("you may not publish to this node"));
        }
        if options.is_some_and(|options| !node.config.is_restated_by(options)) {
            self.apply_options(&mut node, options)?;
        }
        let item = self.item_in(publish, &node)?;
        if !rights.may_moderate() {
            let replaced = self.stored(&node, std::slice::from_ref(&item.id)).await?;
            self.check_all_own(&node, &replaced).await?;
        }
        let answer = Element::new("item", ns::PUBSUB).attr("id", &item.id);
        let answer = Element::new("publish", ns::PUBSUB)
            .attr("node", name)
            .child(answer);
        if name == ns::DISPLAYED {
            let payload = publish.elements().flat_map(Element::elements).next();
            let is_admitted = self.admit_position(&node, &item.id, payload).await;
            if !is_admitted.map_err(store_error)? {
                return Ok(Some(answer));
            }
        }
        let mut change = node.change(&self.limits);
        let transient = if change.max_items == 0 {
            Some(item)
        } else {
            change.publish.push(item);
            None
        };
        self.commit(&node, change).await?;
        if let (Some(item), Some(super::Effect::Event(node, event, _))) =
            (transient, self.effects.last_mut())
        {
            event.add_item(
                node,
                &PubsubItem {
                    sequence: node.counters.sequence,
                    ..item
                },
            );
        }
        Ok(Some(answer))
    }

    pub(in crate::pubsub) fn count_publish(&self) -> Result<(), StanzaError> {
        let Some(rate) = self
            .limits
            .publishes_per_second
            .at_most()
            .filter(|_| self.attempt == 1)
        else {
            return Ok(());
        };
        if self
            .pubsub
            .publishes
            .lock()
            .take(self.from.bare_str(), (rate * RATE_WINDOW.as_secs()) as u32)
        {
            return Ok(());
        }
        self.router
            .metrics()
            .limit_reached(LimitKind::PublishesPerSecond);
        Err(retry_later_error().with_text(format!(
            "rate limit exceeded: at most {rate} items per second"
        )))
    }

    /// Applies publish options, which configure a new node and are preconditions for an existing
    /// one (section 7.1.5).
    fn apply_options(&self, node: &mut Node, options: Option<&Element>) -> Result<(), StanzaError> {
        let precondition_not_met = |text| StanzaError {
            text,
            ..error(Condition::Conflict, "precondition-not-met")
        };
        let wanted = NodeConfig::clone(&node.config)
            .with_form(options, node.is_personal(), &self.limits)
            .map_err(|error| precondition_not_met(error.text))?;
        if let Some(field) = wanted
            .first_difference(&node.config)
            .filter(|_| node.exists())
        {
            return Err(precondition_not_met(Some(format!(
                "the node has a different value for pubsub#{field}"
            ))));
        }
        node.config = Arc::new(wanted);
        Ok(())
    }

    /// Validates and returns the item in a publish request (sections 4.3 and 7.1.3).
    fn item_in(&self, publish: &Element, node: &Node) -> Result<PubsubItem, StanzaError> {
        let bad = |specific| Err(error(Condition::BadRequest, specific));
        let needs_payload = node.config.is_set(Field::DeliverPayloads);
        let mut items = publish.elements();
        let item = items.next();
        let mut payloads = item.into_iter().flat_map(Element::elements);
        let payload = payloads.next();
        let id = item
            .and_then(|item| item.attribute("id"))
            .filter(|id| !id.is_empty());
        match (item, node.config.is_set(Field::PersistItems)) {
            _ if items.next().is_some() => {
                return Err(error(Condition::NotAllowed, "max-items-exceeded")
                    .with_text("a request may publish only one item"));
            }
            (Some(item), _) if item.name() != "item" || payloads.next().is_some() => {
                return bad("invalid-payload");
            }
            (None, true) => return bad("item-required"),
            (Some(_), false) if !needs_payload => return bad("item-forbidden"),
            _ if needs_payload && payload.is_none() => return bad("payload-required"),
            _ => {}
        }
        if id.is_some_and(|id| id.len() > NAME_BYTES) {
            return Err(too_large_error("an item id", NAME_BYTES as u64));
        }
        let item = self.new_item(id.map_or_else(random_id, str::to_owned), payload);
        let max = node
            .config
            .number(Field::MaxPayloadSize)
            .min(self.limits.item_bytes.into());
        if item.payload.len() as u64 > max {
            self.router.metrics().limit_reached(LimitKind::ItemBytes);
            return Err(error(Condition::NotAcceptable, "payload-too-big")
                .with_text(format!("a payload must not exceed {max} bytes")));
        }
        Ok(item)
    }

    pub(in crate::pubsub) fn new_item(&self, id: String, payload: Option<&Element>) -> PubsubItem {
        PubsubItem::new(
            id,
            self.from.bare_str(),
            payload.map_or_default(Element::to_xml).into(),
            self.time,
        )
    }

    pub(super) async fn retract(&mut self, retract: &Element) -> IqResult {
        let (node, rights) = self.existing(retract).await?;
        let ids: Option<BTreeSet<&str>> = retract
            .elements()
            .map(|item| item.attribute("id").filter(|id| !id.is_empty()))
            .collect();
        let ids = ids
            .filter(|ids| !ids.is_empty())
            .ok_or_else(|| error(Condition::BadRequest, "item-required"))?;
        let ids: Vec<String> = ids.into_iter().map(str::to_owned).collect();
        if !rights.may_publish() {
            return Err(StanzaError::forbidden());
        }
        if node.max_items() == 0 {
            return Err(unsupported("persistent-items"));
        }
        let stored = self.stored(&node, &ids).await?;
        if stored.len() < ids.len() {
            return Err(StanzaError::item_not_found().with_text("there is no such item"));
        }
        if !rights.may_moderate() {
            self.check_all_own(&node, &stored).await?;
        }
        let change = NodeChange {
            retract: ids,
            ..node.change(&self.limits)
        };
        self.commit_all(
            vec![(node, change)],
            retract.attribute("notify").and_then(forms::parse_boolean) == Some(true),
        )
        .await?;
        Ok(None)
    }

    /// Returns the stored items with these IDs, without their payloads.
    pub(super) async fn stored(
        &self,
        node: &Node,
        ids: &[String],
    ) -> Result<Vec<PubsubItem>, StanzaError> {
        self.router
            .store()
            .pubsub()
            .find_items(ItemFilter {
                ids: Some(ids),
                with_payloads: false,
                ..node.items(self.time)
            })
            .await
            .map_err(store_error)
    }

    async fn check_all_own(&self, node: &Node, items: &[PubsubItem]) -> Result<(), StanzaError> {
        let Some(oldest) = items.iter().map(|item| item.published).min() else {
            return Ok(());
        };
        let has_name = items
            .iter()
            .all(|item| item.publisher == self.from.bare_str());
        if has_name
            && !self
                .is_from_former_holder(node, oldest)
                .await
                .map_err(store_error)?
        {
            Ok(())
        } else {
            Err(StanzaError::forbidden().with_text("the item belongs to another publisher"))
        }
    }

    /// Returns whether an item with the sender's name is older than the sender's account.
    async fn is_from_former_holder(
        &self,
        node: &Node,
        published: Millis,
    ) -> Result<bool, StoreError> {
        // An imported item can be older than the account that the import created for its publisher.
        let stored = published.max(node.config.created);
        let sender = self.router.store().account(&self.from.bare()).await?;
        Ok(sender.is_some_and(|sender| stored < sender.created))
    }
}
