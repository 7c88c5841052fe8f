//! Node configuration (XEP-0060 section 16.4.4): the fields, their defaults by node name, and the
//! data form.

use std::collections::BTreeMap;

use meerkat_config::Pubsub as Limits;
use meerkat_config::words;
use meerkat_config::words::Word;
use serde::{Deserialize, Serialize};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::xml::element::Node;
use xmpp_core::{Condition, Element, Jid, StanzaError, ns};

use super::access::{AccessModel, PublishModel};
use super::{error, unsupported};

const FORM_TYPE: &str = "http://jabber.org/protocol/pubsub#node_config";
const VALUE_BYTES: usize = 4_096;
const MAX: &str = "max";
pub const NEVER: &str = "never";
pub const ON_PRESENCE: &str = "on_sub_and_presence";
const PUBLISH_OPTIONS: &str = "http://jabber.org/protocol/pubsub#publish-options";

words! {
    /// A configuration field, named without the `pubsub#` prefix.
    pub enum Field {
        Title = "title",
        Description = "description",
        Type = "type",
        Language = "language",
        Contact = "contact",
        AccessModel = "access_model",
        RosterGroups = "roster_groups_allowed",
        PublishModel = "publish_model",
        Subscribe = "subscribe",
        PersistItems = "persist_items",
        MaxItems = "max_items",
        ItemExpire = "item_expire",
        MaxPayloadSize = "max_payload_size",
        SendLast = "send_last_published_item",
        DeliverNotifications = "deliver_notifications",
        DeliverPayloads = "deliver_payloads",
        NotificationType = "notification_type",
        ItemReply = "itemreply",
        NotifyConfig = "notify_config",
        NotifyDelete = "notify_delete",
        NotifyRetract = "notify_retract",
        NotifySub = "notify_sub",
    }
}

/// Registered fields that are not implemented, with the values that are accepted because they have
/// no effect. An empty value is always accepted.
const UNIMPLEMENTED_FIELDS: [(&str, &[&str]); 12] = [
    ("node_type", &["leaf"]),
    ("collection", &[]),
    ("children", &[]),
    ("children_max", &["0", MAX]),
    ("children_association_policy", &["all", "owners"]),
    ("children_association_whitelist", &[]),
    ("body_xslt", &[]),
    ("dataform_xslt", &[]),
    ("publish_node_full", &["retract-oldest"]),
    ("purge_offline", &["0", "false"]),
    ("tempsub", &["0", "false"]),
    // Events are never stored for offline subscribers.
    ("presence_based_delivery", &["0", "false", "1", "true"]),
];

enum Syntax {
    Text,
    Texts,
    Jids,
    Boolean,
    /// A positive integer, or `max`.
    Number,
    Choice(&'static [&'static str]),
}

/// The values that differ from the defaults in [`Field::definition`], in canonical form. A field
/// with several values has one per line. Unknown keys from a later release are preserved.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeConfig {
    fields: BTreeMap<String, String>,
    pub creator: Option<String>,
    pub created: u64,
    /// The redirect URI, if the node was deleted with a redirect.
    #[serde(rename = "moved")]
    pub redirect_uri: Option<String>,
}

impl Field {
    /// Returns the field's syntax, default and label. Stored nodes rely on these defaults.
    fn definition(self) -> (Syntax, &'static str, &'static str) {
        use Syntax::*;
        match self {
            Field::Title => (Text, "", "Title"),
            Field::Description => (Text, "", "Description"),
            Field::Type => (Text, "", "Payload type"),
            Field::Language => (Text, "", "Language"),
            Field::Contact => (Jids, "", "Contact JIDs"),
            Field::AccessModel => (Choice(AccessModel::WORDS), "presence", "Access model"),
            Field::RosterGroups => (Texts, "", "Roster groups that may read"),
            Field::PublishModel => (Choice(PublishModel::WORDS), "publishers", "Publish model"),
            Field::Subscribe => (Boolean, "1", "Allow subscriptions"),
            Field::PersistItems => (Boolean, "1", "Persist items"),
            Field::MaxItems => (Number, "1", "Maximum number of items"),
            Field::ItemExpire => (Number, MAX, "Seconds until an item expires"),
            Field::MaxPayloadSize => (Number, MAX, "Maximum payload size in bytes"),
            Field::SendLast => (
                Choice(&[NEVER, "on_sub", ON_PRESENCE]),
                ON_PRESENCE,
                "When to send the last item",
            ),
            Field::DeliverNotifications => (Boolean, "1", "Send events"),
            Field::DeliverPayloads => (Boolean, "1", "Send payloads with events"),
            Field::NotificationType => (
                Choice(&["headline", "normal"]),
                "headline",
                "Message type of events",
            ),
            Field::ItemReply => (
                Choice(&["owner", "publisher", "none"]),
                "owner",
                "Entity that is named as an item's publisher",
            ),
            Field::NotifyConfig => (Boolean, "0", "Notify subscribers of configuration changes"),
            Field::NotifyDelete => (Boolean, "1", "Notify subscribers when the node is deleted"),
            Field::NotifyRetract => (Boolean, "0", "Notify subscribers when items are retracted"),
            Field::NotifySub => (Boolean, "0", "Notify owners of subscription changes"),
        }
    }

    fn normalize(self, mut values: Vec<String>, limits: &Limits) -> Option<String> {
        let text = values.join("\n");
        let syntax = self.definition().0;
        values.retain(|value| !value.is_empty());
        match syntax {
            _ if text.len() > VALUE_BYTES => None,
            Syntax::Text => Some(text),
            Syntax::Jids if values.iter().any(|value| Jid::parse(value).is_err()) => None,
            Syntax::Texts | Syntax::Jids => {
                values.sort();
                values.dedup();
                Some(values.join("\n"))
            }
            Syntax::Boolean => {
                forms::parse_boolean(&text).map(|is_set| u8::from(is_set).to_string())
            }
            Syntax::Choice(words) => words.contains(&text.trim()).then(|| text.trim().to_owned()),
            Syntax::Number => {
                let bound = match self {
                    Field::MaxItems => limits.items_per_node,
                    Field::MaxPayloadSize => limits.item_bytes,
                    _ => u32::MAX,
                };
                let number = match text.trim() {
                    "" | MAX | "-1" => u64::MAX,
                    "0" if self == Field::ItemExpire => u64::MAX,
                    digits => digits.parse().ok().filter(|number| *number > 0)?,
                };
                Some(if number >= bound.into() {
                    MAX.to_owned()
                } else {
                    number.to_string()
                })
            }
        }
    }
}

impl NodeConfig {
    /// Returns the default configuration for a node name. Clients that send no options get what
    /// their protocol needs, so that bookmarks are neither lost in a single-item node nor exposed
    /// to contacts.
    pub fn default_for(name: &str, is_personal: bool) -> NodeConfig {
        use Field::*;
        let open = (AccessModel, "open");
        let private = (AccessModel, "whitelist");
        let never = (SendLast, NEVER);
        let all = (MaxItems, MAX);
        let retractions = (NotifyRetract, "1");
        let publishers = (ItemReply, "publisher");
        let values: &[(Field, &str)] = match name {
            _ if name.starts_with("urn:xmpp:microblog:0:comments/") => &[
                open,
                (PublishModel, "open"),
                all,
                never,
                retractions,
                publishers,
            ],
            _ if !is_personal => &[open, all, (SendLast, "on_sub"), retractions, publishers],
            _ if name.starts_with("eu.siacs.conversations.axolotl.bundles:") => &[open, never],
            "eu.siacs.conversations.axolotl.devicelist"
            | "urn:xmpp:omemo:2:devices"
            | ns::VCARD4_NODE => &[open],
            "urn:xmpp:omemo:2:bundles" => &[open, all, never],
            ns::AVATAR_DATA => &[never],
            ns::BOOKMARKS | ns::DISPLAYED | "urn:xmpp:contacts" => {
                &[private, all, never, retractions]
            }
            ns::BOOKMARKS_LEGACY | "storage:rosternotes" | "urn:xmpp:openpgp:0:secret-key" => {
                &[private]
            }
            "urn:xmpp:microblog:0" | "urn:xmpp:pubsub:subscription" => &[all, never, retractions],
            _ => &[],
        };
        values
            .iter()
            .fold(NodeConfig::default(), |config, (field, value)| {
                config.with(*field, value)
            })
    }

    pub fn with(mut self, field: Field, value: &str) -> NodeConfig {
        if value == field.definition().1 {
            self.fields.remove(field.as_str())
        } else {
            self.fields.insert(field.to_string(), value.to_owned())
        };
        self
    }

    pub fn text(&self, field: Field) -> &str {
        self.fields
            .get(field.as_str())
            .map_or(field.definition().1, String::as_str)
    }

    pub fn is_set(&self, field: Field) -> bool {
        self.text(field) == "1"
    }

    /// Returns the value of a numeric field. `max` is returned as `u64::MAX`.
    pub fn number(&self, field: Field) -> u64 {
        self.text(field).parse().unwrap_or(u64::MAX)
    }

    pub fn first_difference(&self, other: &NodeConfig) -> Option<Field> {
        Field::ALL
            .iter()
            .copied()
            .find(|field| self.text(*field) != other.text(*field))
    }

    /// Returns true if the form inside `parent` only repeats current values, as clients do with every
    /// item. Any form that is not in the usual shape is left to [`NodeConfig::with_form`].
    pub fn is_restated_by(&self, parent: &Element) -> bool {
        let is_current = |element: &Element| {
            let [Node::Element(value)] = element.nodes() else {
                return None;
            };
            let ("value", [Node::Text(text)]) = (value.name(), value.nodes()) else {
                return None;
            };
            let var = element.attribute("var")?;
            if var == "FORM_TYPE" {
                return Some(text == PUBLISH_OPTIONS);
            }
            let field: Field = var.strip_prefix("pubsub#")?.parse().ok()?;
            Some(match field.definition().0 {
                Syntax::Boolean => forms::parse_boolean(text)? == self.is_set(field),
                _ => text == self.text(field),
            })
        };
        Submitted::within(parent).is_some_and(|form| {
            let mut fields = form.0.elements();
            fields.all(|field| is_current(field) == Some(true))
        })
    }

    /// Applies the form inside `parent`. An unknown field is rejected, because it may have been
    /// meant to restrict access to the node.
    pub fn with_form(
        mut self,
        parent: Option<&Element>,
        is_personal: bool,
        limits: &Limits,
    ) -> Result<NodeConfig, StanzaError> {
        let form = parent
            .and_then(Submitted::within)
            .map(Submitted::normalized)
            .transpose()?;
        let fields = form.iter().flat_map(Element::elements);
        for (var, element) in fields.filter_map(|field| {
            Some((
                field.attribute("var").filter(|var| *var != "FORM_TYPE")?,
                field,
            ))
        }) {
            let name = var.strip_prefix("pubsub#").unwrap_or_default();
            let values: Vec<_> = element
                .elements()
                .filter(|value| value.name() == "value")
                .map(Element::content)
                .collect();
            let refusal =
                |reason| StanzaError::not_acceptable().with_text(format!("{var:.100} {reason}"));
            let Ok(field) = name.parse::<Field>() else {
                let (_, taken) = UNIMPLEMENTED_FIELDS
                    .iter()
                    .find(|(known, _)| *known == name)
                    .ok_or_else(|| refusal("is not a node configuration option"))?;
                if values
                    .iter()
                    .all(|value| value.is_empty() || taken.contains(&value.trim()))
                {
                    continue;
                }
                if matches!(name, "node_type" | "collection" | "children") {
                    return Err(unsupported("collections"));
                }
                return Err(refusal("is not supported"));
            };
            self = match (field, field.normalize(values, limits)) {
                (Field::AccessModel, model)
                    if model
                        .as_deref()
                        .is_none_or(|model| !access_models(is_personal).contains(&model)) =>
                {
                    let text = format!(
                        "{var} must be one of {}",
                        access_models(is_personal).join(", ")
                    );
                    return Err(
                        error(Condition::NotAcceptable, "unsupported-access-model").with_text(text)
                    );
                }
                (_, value) => self.with(
                    field,
                    &value.ok_or_else(|| refusal("has an invalid value"))?,
                ),
            };
        }
        Ok(self)
    }

    /// Returns the owner's configuration form. `groups` are the account's roster groups, or `None`
    /// for a node of the service.
    pub fn form(&self, groups: Option<&[String]>, limits: &Limits) -> Element {
        let fields = Field::ALL.iter().filter_map(|field| {
            let visible = self.field(*field);
            Some(match (field, field.definition().0) {
                (Field::RosterGroups, _) => visible.children(groups?.iter().map(forms::option)),
                (Field::AccessModel, _) => {
                    visible.children(access_models(groups.is_some()).iter().map(forms::option))
                }
                // The registry does not define `max` for this field.
                (Field::MaxPayloadSize, _) => forms::text_field(
                    "pubsub#max_payload_size",
                    field.definition().2,
                    self.number(*field).min(limits.item_bytes.into()),
                ),
                (_, Syntax::Choice(words)) => visible.children(words.iter().map(forms::option)),
                _ => visible,
            })
        });
        // Smack cannot set a field that the form lacks.
        let leaf = forms::field("list-single", "pubsub#node_type", "Type")
            .child(forms::value("leaf"))
            .child(forms::option("leaf"));
        forms::form("form", FORM_TYPE).children(fields).child(leaf)
    }

    /// Returns the configuration form for readers, who must not learn the names of roster groups.
    pub fn public_form(&self) -> Element {
        let fields = Field::ALL
            .iter()
            .filter(|field| !matches!(field, Field::RosterGroups | Field::MaxPayloadSize));
        forms::form("result", FORM_TYPE).children(fields.map(|field| self.field(*field)))
    }

    /// Returns the form for an export. It includes the defaults, which differ between servers.
    pub fn exported_form(&self) -> Element {
        let has_value = |field: &Field| match (field, self.text(*field)) {
            // The registry does not define `max` for this field.
            (Field::MaxPayloadSize, MAX) => false,
            (_, text) => !text.is_empty(),
        };
        let fields = Field::ALL.iter().copied().filter(has_value);
        forms::form("submit", FORM_TYPE).children(fields.map(|field| self.field(field)))
    }

    pub fn field(&self, field: Field) -> Element {
        let (syntax, _, label) = field.definition();
        let text = self.text(field);
        let (type_, values) = match syntax {
            Syntax::Text if field == Field::Language => ("list-single", vec![text]),
            Syntax::Text | Syntax::Number => ("text-single", vec![text]),
            Syntax::Boolean => ("boolean", vec![text]),
            Syntax::Choice(_) => ("list-single", vec![text]),
            Syntax::Texts => ("list-multi", text.lines().collect()),
            Syntax::Jids => ("jid-multi", text.lines().collect()),
        };
        forms::field(type_, &format!("pubsub#{field}"), label).children(
            values
                .iter()
                .filter(|value| !value.is_empty())
                .map(forms::value),
        )
    }
}

fn access_models(is_personal: bool) -> &'static [&'static str] {
    if is_personal {
        AccessModel::WORDS
    } else {
        &AccessModel::WORDS[..3]
    }
}
