//! Builds PubSub nodes from the data of another server, for `meerkatctl import`.

use std::collections::BTreeMap;
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_config::Pubsub as Limits;
use meerkat_storage::pubsub::{ItemFilter, NodeChange, NodeRef};
use meerkat_storage::refusal::KEY_BYTES;
use xmpp_core::{BareJid, Element, Jid, forms, ns};

use super::access::Affiliation;
use super::config::{Field, NodeConfig};
use super::node::{Node, PENDING, SUBSCRIBED, subscriber};
use super::request::NAME_BYTES;
pub use super::views::{AVATAR_IMPORT_TIME, bookmarked_room};

/// Unimplemented fields whose effect users would miss. Other unknown fields are ignored.
const MISSED_FIELDS: [&str; 2] = ["purge_offline", "tempsub"];

/// A node that is being assembled.
pub struct NodeBuilder<'a> {
    at: NodeRef,
    limits: &'a Limits,
    config: NodeConfig,
    affiliations: BTreeMap<BareJid, Affiliation>,
    subscriptions: BTreeMap<Jid, &'static str>,
}

/// The reason why a node, or a part of it, cannot be carried over.
#[derive(Debug, thiserror::Error)]
pub enum NodeImportError {
    /// A node name or an item ID is unusable.
    #[error("a node name or item ID must have 1 to {NAME_BYTES} bytes")]
    Name,
    /// The access model is unknown, or applies only to PEP.
    #[error("the access model {0:?} is not supported here; the node gets \"whitelist\"")]
    AccessModel(String),
    /// Another field has an unusable value.
    #[error("the value of {0} is not supported")]
    Field(String),
    /// An affiliation is unknown.
    #[error("the affiliation {0:?} is unknown")]
    Affiliation(String),
    /// A subscription state is unknown.
    #[error("the subscription state {0:?} is not supported")]
    Subscription(String),
    /// A subscriber's JID cannot be indexed.
    #[error("the subscriber's JID is longer than {KEY_BYTES} bytes")]
    Subscriber,
}

impl<'a> NodeBuilder<'a> {
    /// Starts with the default configuration for the node's name.
    pub fn new(
        at: NodeRef,
        creator: Option<&BareJid>,
        now: Millis,
        limits: &'a Limits,
    ) -> Result<Self, NodeImportError> {
        check_name(&at.name)?;
        if at.name.len() + at.service.as_str().len() > KEY_BYTES {
            return Err(NodeImportError::Name);
        }
        let mut config = NodeConfig::default_for(&at.name, !at.service.is_domain());
        config.creator = creator.map(BareJid::to_string);
        config.created = now;
        Ok(NodeBuilder {
            at,
            limits,
            config,
            affiliations: BTreeMap::new(),
            subscriptions: BTreeMap::new(),
        })
    }

    /// Sets a `pubsub#` field. If the value is rejected, a field that controls access gets its most
    /// restrictive value, and any other keeps its default.
    pub fn configure(&mut self, var: &str, values: &[String]) -> Result<(), NodeImportError> {
        let name = var.strip_prefix("pubsub#").unwrap_or_default();
        let field = name.parse::<Field>().ok();
        if field.is_none() && !MISSED_FIELDS.contains(&name) {
            return Ok(());
        }
        let element = forms::field("list-multi", var, "").children(values.iter().map(forms::value));
        let form = Element::new("x", ns::DATA_FORMS).attr("type", "submit");
        let request = Element::new("configure", ns::PUBSUB).child(form.child(element));
        let is_personal = !self.at.service.is_domain();
        let config = self.config.clone();
        if let Ok(config) = config.with_form(Some(&request), is_personal, self.limits) {
            self.config = config;
            return Ok(());
        }
        match field {
            Some(Field::AccessModel) => {
                self.set(Field::AccessModel, "whitelist");
                return Err(NodeImportError::AccessModel(values.concat()));
            }
            Some(Field::PublishModel) => self.set(Field::PublishModel, "publishers"),
            Some(Field::Subscribe) => self.set(Field::Subscribe, "0"),
            _ if values.iter().all(String::is_empty) => return Ok(()),
            _ => {}
        }
        Err(NodeImportError::Field(var.to_owned()))
    }

    /// Adds an affiliation (XEP-0060 section 4.1).
    pub fn affiliate(&mut self, jid: BareJid, affiliation: String) -> Result<(), NodeImportError> {
        let Ok(affiliation) = affiliation.parse::<Affiliation>() else {
            return Err(NodeImportError::Affiliation(affiliation));
        };
        // A service owns its nodes without an entry.
        if affiliation != Affiliation::None && jid != self.at.service {
            self.affiliations.insert(jid, affiliation);
        }
        Ok(())
    }

    /// Adds a subscription (XEP-0060 section 4.2).
    pub fn subscribe(&mut self, jid: Jid, state: String) -> Result<(), NodeImportError> {
        if jid.as_str().len() > KEY_BYTES {
            return Err(NodeImportError::Subscriber);
        }
        match state.as_str() {
            "none" => {}
            SUBSCRIBED => _ = self.subscriptions.insert(jid, SUBSCRIBED),
            PENDING => _ = self.subscriptions.entry(jid).or_insert(PENDING),
            _ => return Err(NodeImportError::Subscription(state)),
        }
        Ok(())
    }

    /// Returns the change that creates the node. It evicts none of the items that are added to it.
    pub fn into_change(mut self) -> NodeChange {
        // The bookmarks in private XML, with their room passwords, are merged into this node.
        if self.at.name == ns::BOOKMARKS && !self.at.service.is_domain() {
            self.set(Field::AccessModel, "whitelist");
            self.affiliations.clear();
        }
        let node = Node {
            at: self.at,
            counters: Default::default(),
            config: Arc::new(self.config),
            affiliations: Arc::new(self.affiliations),
        };
        let mut change = node.change(self.limits);
        change.max_items = ItemFilter::END;
        for (jid, state) in self.subscriptions {
            change.entities.push(subscriber(&jid, Some(state)));
        }
        change
    }

    fn set(&mut self, field: Field, value: &str) {
        self.config = std::mem::take(&mut self.config).with(field, value);
    }
}

/// Checks the length of a node name or an item ID.
pub fn check_name(name: &str) -> Result<(), NodeImportError> {
    if (1..=NAME_BYTES).contains(&name.len()) {
        Ok(())
    } else {
        Err(NodeImportError::Name)
    }
}
