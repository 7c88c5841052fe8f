//! Builds the event notifications for a commit (XEP-0060 sections 7.1.2, 7.2.2, 8.2.5, 8.4.2 and
//! 8.5.2).

use std::sync::Arc;

use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_router::session::{Addressing, Delivery};
use meerkat_storage::pubsub::{NodeChange, PubsubItem, Removal};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Stanza, Type, date, ns};

use super::order::{Key, Stamp};
use crate::pubsub::config::Field;
use crate::pubsub::node::Node;

#[derive(Clone, Serialize, Deserialize)]
pub struct Event {
    pub service: BareJid,
    pub name: String,
    pub time: Millis,
    pub changes: Vec<Change>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Change {
    pub subject: Subject,
    pub stamp: Stamp,
    /// `None` if no notification is sent. The change still suppresses older events for its subject.
    pub message: Option<Stanza>,
}

#[derive(Clone, PartialEq, Hash, Serialize, Deserialize)]
pub enum Subject {
    Item(String),
    /// A purge, a deletion, or the item of a single-item node.
    AllItems,
    Configuration,
}

/// A change in the form that this cluster node delivers to all its listeners.
#[derive(Clone)]
pub struct Notice {
    pub key: Key,
    pub stamp: Stamp,
    pub is_bookmark_list: bool,
    pub delivery: Arc<Delivery>,
}

impl Event {
    pub fn new(node: &Node, time: Millis) -> Event {
        Event {
            service: node.at.service.clone(),
            name: node.at.name.clone(),
            time,
            changes: Vec::new(),
        }
    }

    pub fn of_change(
        node: &Node,
        change: &NodeChange,
        evicted: &[String],
        notify: bool,
        time: Millis,
    ) -> Event {
        let mut event = Event::new(node, time);
        let config = &node.config;
        let sequence = node.counters.sequence - change.publish.len() as u64;
        let mut add = |subject, is_notified: bool, child: Element| {
            event.add(node, subject, sequence, is_notified.then_some(child))
        };
        match change.removal {
            Removal::Items => add(
                Subject::AllItems,
                config.is_set(Field::NotifyRetract),
                named("purge", node),
            ),
            Removal::Contents | Removal::Node => {
                let redirect = config
                    .redirect_uri
                    .iter()
                    .map(|uri| Element::new("redirect", ns::PUBSUB_EVENT).attr("uri", uri));
                let was_notified = change.removal == Removal::Node && config.redirect_uri.is_some();
                add(
                    Subject::AllItems,
                    config.is_set(Field::NotifyDelete) && !was_notified,
                    named("delete", node).children(redirect),
                )
            }
            Removal::Nothing
                if change.config.is_some()
                    && change.at.number > 0
                    && config.is_set(Field::NotifyConfig) =>
            {
                let form = config
                    .is_set(Field::DeliverPayloads)
                    .then(|| config.public_form());
                add(
                    Subject::Configuration,
                    true,
                    named("configuration", node).children(form),
                )
            }
            Removal::Nothing => {}
        }
        let notifies_retractions = notify || config.is_set(Field::NotifyRetract);
        for id in change.retract.iter().chain(
            evicted
                .iter()
                .filter(|_| notifies_retractions || node.max_items() > 1),
        ) {
            let subject = if evicted.is_empty() {
                subject_of(node, id)
            } else {
                Subject::Item(id.clone())
            };
            add(
                subject,
                notifies_retractions,
                named("items", node)
                    .child(Element::new("retract", ns::PUBSUB_EVENT).attr("id", id)),
            );
        }
        change
            .numbered(node.counters)
            .for_each(|item| event.add_item(node, &item));
        event
    }

    pub fn add_item(&mut self, node: &Node, item: &PubsubItem) {
        self.add(
            node,
            subject_of(node, &item.id),
            item.sequence,
            Some(items(node, item)),
        );
    }

    /// Adds an item that was read from the store. It may be old, so it gets a `<delay/>`.
    pub fn add_stored(&mut self, node: &Node, item: &PubsubItem) {
        let message = node
            .config
            .is_set(Field::DeliverNotifications)
            .then(|| delayed(node, item));
        self.changes.push(Change {
            subject: subject_of(node, &item.id),
            stamp: (node.at.number, item.sequence),
            message,
        });
    }

    fn add(&mut self, node: &Node, subject: Subject, sequence: u64, child: Option<Element>) {
        let message = child
            .filter(|_| node.config.is_set(Field::DeliverNotifications))
            .map(|child| message(node, child));
        self.changes.push(Change {
            subject,
            stamp: (node.at.number, sequence),
            message,
        });
    }
}

impl Notice {
    pub fn new(key: Key, stamp: Stamp, name: &str, message: Stanza, time: Millis) -> Notice {
        let is_bookmark_list = name == ns::BOOKMARKS_LEGACY
            && message.from.as_ref().is_some_and(|from| !from.is_domain());
        Notice {
            key,
            stamp,
            is_bookmark_list,
            delivery: Arc::new(Delivery::shared(message, time, Addressing::FullJid)),
        }
    }

    pub fn of_stored(node: &Node, item: &PubsubItem) -> Notice {
        Notice::new(
            key_of(node, item),
            (node.at.number, item.sequence),
            &node.at.name,
            delayed(node, item),
            item.published,
        )
    }
}

pub fn key_of(node: &Node, item: &PubsubItem) -> Key {
    Key::new(&node.at.service, &node.at.name, &subject_of(node, &item.id))
}

fn subject_of(node: &Node, id: &str) -> Subject {
    if node.max_items() == 1 {
        Subject::AllItems
    } else {
        Subject::Item(id.to_owned())
    }
}

fn named(name: &str, node: &Node) -> Element {
    Element::new(name, ns::PUBSUB_EVENT).attr("node", &node.at.name)
}

/// Returns the `<items/>` element. A transient node without payloads only signals that an event
/// occurred (section 4.3).
fn items(node: &Node, item: &PubsubItem) -> Element {
    let has_item =
        node.config.is_set(Field::PersistItems) || node.config.is_set(Field::DeliverPayloads);
    named("items", node).children(has_item.then(|| node.item_element(item, ns::PUBSUB_EVENT)))
}

fn message(node: &Node, child: Element) -> Stanza {
    let type_ = if node.config.text(Field::NotificationType) == "normal" {
        Type::Normal
    } else {
        Type::Headline
    };
    Stanza::message(type_)
        .with_from(node.at.service.jid())
        .with_id(&random_id())
        .with_child(&Element::new("event", ns::PUBSUB_EVENT).child(child))
}

fn delayed(node: &Node, item: &PubsubItem) -> Stanza {
    message(node, items(node, item)).with_child(
        &Element::new("delay", ns::DELAY).attr("stamp", date::format_utc(item.published)),
    )
}
