//! The XML of privacy lists (XEP-0016 section 2.1).

use meerkat_router::account_cache::privacy::{PrivacyLists, Rule, Subject, Traffic};
use meerkat_storage::Subscription;
use meerkat_storage::refusal::KEY_BYTES;
use xmpp_core::{Element, Jid, StanzaError, ns};

const NAME_BYTES: usize = 256;
const TRAFFIC: [(&str, Traffic); 4] = [
    ("iq", Traffic::Iq),
    ("message", Traffic::Message),
    ("presence-in", Traffic::PresenceIn),
    ("presence-out", Traffic::PresenceOut),
];

/// The request of an IQ set.
pub enum Request {
    Activate(Option<String>),
    SetDefault(Option<String>),
    Replace(String, Vec<Rule>),
    Remove(String),
}

impl Request {
    pub fn read(query: &Element) -> Result<Request, StanzaError> {
        let child = only_child(query)?.ok_or_else(|| bad("the query is empty"))?;
        // Some clients decline a list with an empty name instead of none.
        let name = child
            .attribute("name")
            .filter(|name| !name.is_empty())
            .map(str::to_owned);
        match (child.name(), name) {
            ("active", name) => Ok(Request::Activate(name)),
            ("default", name) => Ok(Request::SetDefault(name)),
            ("list", Some(name)) if name.len() <= NAME_BYTES => {
                let rules = read_rules(child)?;
                Ok(if rules.is_empty() {
                    Request::Remove(name)
                } else {
                    Request::Replace(name, rules)
                })
            }
            ("list", _) => Err(bad(&format!(
                "a list needs a name of at most {NAME_BYTES} bytes"
            ))),
            _ => Err(bad("expected active, default or list")),
        }
    }
}

/// Returns the list name in an IQ get, or `None` if the client requests the names of all lists.
pub fn requested_list(query: &Element) -> Result<Option<&str>, StanzaError> {
    let Some(child) = only_child(query)? else {
        return Ok(None);
    };
    let name = child.attribute("name").filter(|_| child.name() == "list");
    name.map(Some)
        .ok_or_else(|| bad("expected a list with a name"))
}

pub fn names(lists: &PrivacyLists, resource: Option<&str>) -> Element {
    let named =
        |element: &str, name: &String| Element::new(element, ns::PRIVACY).attr("name", name);
    let active = resource.and_then(|resource| lists.active.get(resource));
    Element::new("query", ns::PRIVACY)
        .children(active.map(|name| named("active", name)))
        .children(lists.default.as_ref().map(|name| named("default", name)))
        .children(lists.lists.keys().map(|name| named("list", name)))
}

/// Returns a `<query/>` that contains one privacy list (XEP-0016).
pub fn list(name: &str, rules: &[Rule]) -> Element {
    let list = Element::new("list", ns::PRIVACY)
        .attr("name", name)
        .children(rules.iter().map(item));
    Element::new("query", ns::PRIVACY).child(list)
}

fn item(rule: &Rule) -> Element {
    let (type_, value) = match &rule.subject {
        Subject::Everybody => None,
        Subject::Jid(jid) => Some(("jid", jid.as_str())),
        Subject::Group(name) => Some(("group", name.as_str())),
        Subject::Subscription(subscription) => Some(("subscription", subscription.as_str())),
    }
    .unzip();
    let traffic = TRAFFIC
        .iter()
        .filter(|(_, traffic)| rule.traffic.contains(traffic));
    Element::new("item", ns::PRIVACY)
        .attr_opt("type", type_)
        .attr_opt("value", value)
        .attr("action", if rule.allow { "allow" } else { "deny" })
        .attr("order", rule.order.to_string())
        .children(traffic.map(|(name, _)| Element::new(name, ns::PRIVACY)))
}

fn only_child(query: &Element) -> Result<Option<&Element>, StanzaError> {
    let mut children = query.elements();
    match (children.next(), children.next()) {
        (Some(_), Some(_)) => Err(bad("a query can have at most one child")),
        (Some(child), None) if child.ns() != ns::PRIVACY => {
            Err(bad("the child element has the wrong namespace"))
        }
        (child, _) => Ok(child),
    }
}

/// Parses the rules of a list. Unknown children are errors: ignoring them would delete the list, or
/// apply a rule to all stanzas.
fn read_rules(list: &Element) -> Result<Vec<Rule>, StanzaError> {
    let mut rules = list
        .elements()
        .map(read_rule)
        .collect::<Result<Vec<_>, _>>()?;
    rules.sort_by_key(|rule| rule.order);
    if rules.is_sorted_by(|one, next| one.order < next.order) {
        Ok(rules)
    } else {
        Err(bad("two items have the same order"))
    }
}

/// Parses an `<item/>` of a privacy list.
pub fn read_rule(item: &Element) -> Result<Rule, StanzaError> {
    if !item.is("item", ns::PRIVACY) {
        return Err(bad("a list can contain only items"));
    }
    let order = item
        .attribute("order")
        .and_then(|order| order.trim().parse().ok());
    let order =
        order.ok_or_else(|| bad("the order of an item must be a non-negative 32-bit integer"))?;
    let allow = match item.attribute("action") {
        Some("allow") => true,
        Some("deny") => false,
        _ => return Err(bad("the action of an item must be allow or deny")),
    };
    let mut traffic = Vec::new();
    for child in item.elements() {
        let known = TRAFFIC.iter().find(|(name, _)| child.is(name, ns::PRIVACY));
        let (_, known) =
            known.ok_or_else(|| bad("expected message, iq, presence-in or presence-out"))?;
        if !traffic.contains(known) {
            traffic.push(*known);
        }
    }
    Ok(Rule {
        order,
        allow,
        subject: read_subject(item)?,
        traffic,
    })
}

fn read_subject(item: &Element) -> Result<Subject, StanzaError> {
    let attribute = |name: &str| item.attribute(name).filter(|text| !text.is_empty());
    match (attribute("type"), attribute("value")) {
        (None, None) => Ok(Subject::Everybody),
        (Some("jid"), Some(value)) => match Jid::parse(value) {
            // The JID may become an entry of the block list.
            Ok(jid) if jid.as_str().len() > KEY_BYTES => Err(StanzaError::not_acceptable()
                .with_text(format!(
                    "a JID in a privacy list is limited to {KEY_BYTES} bytes"
                ))),
            Ok(jid) => Ok(Subject::Jid(jid)),
            Err(_) => Err(StanzaError::jid_malformed()),
        },
        // The group need not exist yet, as in MongooseIM: apps create the list first and fill the
        // group later.
        (Some("group"), Some(value)) => Ok(Subject::Group(value.to_owned())),
        (Some("subscription"), Some(value)) => {
            let all = [
                Subscription::None,
                Subscription::To,
                Subscription::From,
                Subscription::Both,
            ];
            let found = all
                .into_iter()
                .find(|subscription| subscription.as_str() == value);
            found
                .map(Subject::Subscription)
                .ok_or_else(|| bad("the subscription must be none, to, from or both"))
        }
        _ => Err(bad(
            "an item must have a type (jid, group or subscription) and a value, or neither",
        )),
    }
}

fn bad(reason: &str) -> StanzaError {
    StanzaError::bad_request().with_text(reason)
}
