//! Managing affiliations (section 8.9), and listing affiliations and subscriptions (sections 5.6,
//! 5.7 and 8.8.1).

use std::collections::BTreeMap;
use std::sync::Arc;

use meerkat_base::random::random_id;
use meerkat_router::hooks::IqResult;
use meerkat_services::archive::rsm::Page;
use meerkat_storage::pubsub::NodeFilter;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError, Type, forms, ns};

use super::subscriptions::subscription;
use super::{Effect, Request, jid_in, store_error};
use crate::pubsub::access::Affiliation;
use crate::pubsub::events::{PendingRead, PubsubPeerMessage};
use crate::pubsub::node::{NodeCursor, affiliate, subscriber};

/// Maximum number of affiliations per node. They are loaded together with the node.
const AFFILIATIONS: usize = 5_000;
/// Maximum number of list entries that one request changes or one reply contains.
pub(super) const ENTRIES: usize = 1_000;

impl Request {
    /// Lists the sender's affiliations or subscriptions, for one node or all nodes of this service.
    pub(super) async fn own_relations(&mut self, action: &Element) -> IqResult {
        let sender = self.from.bare();
        let name = action.attribute("node");
        let store = self.router.store();
        let wants_affiliations = action.name() == "affiliations";
        let filter = match name {
            Some(name) => NodeFilter::Named(&self.service, name),
            None if wants_affiliations && sender == self.service => NodeFilter::OfService(&sender),
            None => NodeFilter::RelatedTo(&sender),
        };
        let mut nodes = NodeCursor::of(store, filter);
        let mut entries = Vec::new();
        let mut bytes = 0;
        while bytes < self.answer_bytes()
            && let Some(node) = nodes.next().await.map_err(store_error)?
        {
            let before = entries.len();
            match node.affiliation_of(&sender) {
                _ if node.at.service != self.service || !node.exists() => {}
                Affiliation::None if wants_affiliations => {}
                own if wants_affiliations => {
                    entries.push(affiliation(ns::PUBSUB, None, own).attr("node", &node.at.name))
                }
                _ => {
                    let own = store
                        .pubsub()
                        .subscriptions(node.at.number, Some(&sender))
                        .await
                        .map_err(store_error)?;
                    entries.extend(own.iter().map(|(jid, state)| {
                        subscription(ns::PUBSUB, jid, Some(state)).attr("node", &node.at.name)
                    }));
                }
            }
            bytes += entries[before..]
                .iter()
                .map(|entry| entry.to_xml().len() as u64)
                .sum::<u64>();
        }
        if entries.is_empty()
            && self
                .owner
                .as_ref()
                .is_some_and(|owner| !owner.shows_presence_to(&sender))
        {
            return Err(StanzaError::service_unavailable());
        }
        Ok(Some(
            Element::new(action.name(), ns::PUBSUB)
                .attr_opt("node", name)
                .children(entries),
        ))
    }

    /// Lists a node's affiliations or subscriptions for one of its owners.
    pub(super) async fn relations(
        &mut self,
        action: &Element,
        query: &Element,
    ) -> Result<Element, StanzaError> {
        let node = self.owned(action).await?;
        let page = Page::parse(query, ENTRIES)?;
        let mut all: Vec<(String, Element)> = if action.name() == "affiliations" {
            node.all_affiliations()
                .map(|(jid, held)| {
                    (
                        jid.to_string(),
                        affiliation(ns::PUBSUB_OWNER, Some(jid), held),
                    )
                })
                .collect()
        } else {
            let all = self
                .router
                .store()
                .pubsub()
                .subscriptions(node.at.number, None)
                .await
                .map_err(store_error)?;
            all.iter()
                .map(|(jid, state)| {
                    (
                        jid.to_string(),
                        subscription(ns::PUBSUB_OWNER, jid, Some(state)),
                    )
                })
                .collect()
        };
        all.sort_by(|one, other| one.0.cmp(&other.0));
        let has_set = page.is_requested || all.len() > page.max;
        let (entries, set) = page.select(all);
        let list = Element::new(action.name(), ns::PUBSUB_OWNER)
            .attr("node", &node.at.name)
            .children(entries);
        Ok(Element::new("pubsub", ns::PUBSUB_OWNER)
            .child(list)
            .children(has_set.then_some(set)))
    }

    /// Changes affiliations atomically.
    pub(super) async fn set_affiliations(&mut self, action: &Element) -> IqResult {
        let before = self.owned(action).await?;
        let mut wanted = BTreeMap::new();
        for entry in entries_of(action)? {
            if let Some(word) = entry.attribute("affiliation") {
                wanted.insert(
                    jid_in(entry)?.bare(),
                    word.parse::<Affiliation>()
                        .map_err(|()| forms::unreadable("affiliation"))?,
                );
            }
        }
        wanted.retain(|jid, new| before.affiliation_of(jid) != *new);
        let is_granted = |held| !matches!(held, Affiliation::None | Affiliation::Outcast);
        let is_user_of_service = self.owner.is_none() && self.from.local().is_some();
        for (jid, new) in &wanted {
            // The affiliation would admit a limited account.
            if is_user_of_service && is_granted(*new) && !is_granted(before.affiliation_of(jid)) {
                self.router
                    .check_reach_of_name(&self.from, &jid.jid())
                    .await?;
            }
        }
        let mut node = before.clone();
        let mut change = before.change(&self.limits);
        let all = Arc::make_mut(&mut node.affiliations);
        all.extend(wanted.clone());
        all.retain(|_, held| *held != Affiliation::None);
        if all.len() > AFFILIATIONS {
            return Err(StanzaError::not_acceptable().with_text(format!(
                "a node may have at most {AFFILIATIONS} affiliations"
            )));
        }
        if wanted.contains_key(&self.service) || node.owners().next().is_none() {
            return Err(StanzaError::not_acceptable()
                .with_text("a node must have an owner, and an account always owns its PEP nodes"));
        }
        let store = self.router.store();
        let mut admitted = Vec::new();
        let gate = before
            .access_checker(self.owner.as_deref(), store)
            .await
            .map_err(store_error)?;
        for (jid, new) in &wanted {
            let mut rights = gate.rights_of(&jid.jid(), false);
            let could_read = rights.may_read();
            rights.affiliation = *new;
            change.entities.push(affiliate(jid, *new));
            if rights.check_subscribe().is_err() {
                let ended = store
                    .pubsub()
                    .subscriptions(node.at.number, Some(jid))
                    .await
                    .map_err(store_error)?;
                change
                    .entities
                    .extend(ended.iter().map(|(jid, _)| subscriber(jid, None)));
            } else if !could_read && rights.may_read() && rights.sees_presence {
                admitted.push(Effect::Broadcast(PubsubPeerMessage::ScheduleRead(
                    jid.jid(),
                    self.service.clone(),
                    PendingRead::LastItem(node.at.clone()),
                )));
            }
        }
        self.commit(&node, change).await?;
        for (jid, new) in &wanted {
            let list = Element::new("affiliations", ns::PUBSUB)
                .attr("node", &node.at.name)
                .child(affiliation(ns::PUBSUB, Some(jid), *new));
            self.notify(
                jid.jid(),
                Type::Headline,
                &[Element::new("pubsub", ns::PUBSUB).child(list)],
            );
        }
        self.effects.extend(admitted);
        Ok(None)
    }

    pub(super) fn notify(&mut self, to: Jid, type_: Type, children: &[Element]) {
        let message = Stanza::message(type_)
            .with_from(self.service.jid())
            .with_to(to)
            .with_id(&random_id());
        self.effects.push(Effect::Message(
            children.iter().fold(message, Stanza::with_child),
        ));
    }
}

pub(super) fn entries_of(list: &Element) -> Result<impl Iterator<Item = &Element>, StanzaError> {
    if list.elements().count() <= ENTRIES {
        Ok(list.elements())
    } else {
        Err(StanzaError::not_acceptable()
            .with_text(format!("a request may change at most {ENTRIES} entries")))
    }
}

fn affiliation(namespace: &str, jid: Option<&BareJid>, affiliation: Affiliation) -> Element {
    Element::new("affiliation", namespace)
        .attr_opt("jid", jid)
        .attr("affiliation", affiliation.as_str())
}
