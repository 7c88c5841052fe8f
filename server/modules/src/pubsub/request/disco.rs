//! Discovery of features, nodes and items (sections 5.1 to 5.5).

use meerkat_router::hooks::registry::{Identity, info};
use meerkat_services::archive::rsm::{self, Page};
use meerkat_storage::pubsub::{ItemFilter, NodeFilter, NodeRef};
use xmpp_core::{Element, StanzaError, date, forms, ns};

use super::affiliations::ENTRIES;
use super::{Request, name_in, store_error};
use crate::pubsub::config::Field;
use crate::pubsub::node::{Node, NodeCursor};

/// Maximum number of nodes scanned for one request.
const MAX_SCANNED_NODES: usize = 20_000;

macro_rules! features {
    ($($name:literal)*) => { &[ns::PUBSUB, ns::RSM, $(concat!("http://jabber.org/protocol/pubsub#", $name)),*] };
}

/// The features common to PEP and the service (section 10). If one is missing, clients disable PEP,
/// and with it encryption.
pub const FEATURES: &[&str] = features! {
    "access-authorize" "access-open" "access-whitelist" "auto-create" "config-node" "config-node-max" "create-and-configure"
    "create-nodes" "delete-items" "delete-nodes" "instant-nodes" "item-ids" "last-published" "manage-subscriptions"
    "member-affiliation" "meta-data" "metadata" "modify-affiliations" "multi-items" "outcast-affiliation" "persistent-items"
    "publish" "publish-only-affiliation" "publish-options" "publisher-affiliation" "purge-nodes" "retract-items"
    "retrieve-affiliations" "retrieve-default" "retrieve-items" "retrieve-subscriptions" "rsm" "subscribe"
    "subscription-notifications" "subscription-options"
};

impl Request {
    pub(super) async fn discover(&mut self, query: &Element) -> Result<Element, StanzaError> {
        let service_name = self
            .router
            .service_name(meerkat_config::HostedService::Pubsub);
        let identity = |type_, name| {
            [Identity {
                category: "pubsub",
                type_,
                name,
            }]
        };
        let Ok(name) = name_in(query) else {
            return match query.ns() {
                ns::DISCO_INFO => Ok(info(
                    &identity("service", Some(service_name.as_str())),
                    &[&[ns::DISCO_INFO, ns::DISCO_ITEMS], FEATURES].concat(),
                )),
                _ => self.list_nodes(Page::parse(query, ENTRIES)?).await,
            };
        };
        let (node, rights) = self.existing(query).await?;
        if query.ns() == ns::DISCO_INFO {
            // Libraries query a node's type before anything else, and anyone who can create nodes
            // on a service can discover their names anyway.
            if node.is_personal() && !rights.may_publish() {
                rights.check_subscribe()?;
            }
            return Ok(info(&identity("leaf", None), &[ns::PUBSUB])
                .attr("node", name)
                .children(rights.check_subscribe().is_ok().then(|| metadata(&node))));
        }
        rights.check_read()?;
        let (items, set) = self
            .page_of_items(
                &node,
                ItemFilter {
                    with_payloads: false,
                    ..node.items(self.time)
                },
                query,
            )
            .await?;
        let items = items
            .iter()
            .map(|item| self.disco_item().attr("name", &item.id));
        Ok(Element::new("query", ns::DISCO_ITEMS)
            .attr("node", name)
            .children(items)
            .children(set))
    }

    /// Lists the nodes that the sender may read or request a subscription to, by name. The count is
    /// included only if all nodes were scanned.
    async fn list_nodes(&mut self, page: Page) -> Result<Element, StanzaError> {
        let store = self.router.shared_store();
        let service = self.service.clone();
        let mut nodes = NodeCursor::of(&*store, NodeFilter::OfService(&service));
        let mut found = Vec::new();
        let mut is_complete = false;
        nodes.after = page
            .after
            .as_ref()
            .map(|after| NodeRef::new(&service, after, None));
        let enough = if page.before.is_some() {
            MAX_SCANNED_NODES
        } else {
            page.index.saturating_add(ENTRIES)
        };
        for _ in 0..MAX_SCANNED_NODES {
            let next = nodes.next().await.map_err(store_error)?;
            is_complete = next.is_none();
            let Some(node) = next.filter(|_| found.len() <= enough) else {
                break;
            };
            if node.exists() && self.rights(&node).await?.check_subscribe().is_ok() {
                found.push((
                    node.at.name.clone(),
                    (
                        node.at.name,
                        format!("{:.100}", node.config.text(Field::Title)),
                    ),
                ));
            }
        }
        let count = found.len();
        let (mut listed, _) = page.select(found);
        let weights = listed
            .iter()
            .map(|(name, title)| (64 + service.as_str().len() + name.len() + title.len()) as u64);
        listed.truncate(
            weights
                .scan(self.answer_bytes(), |left, bytes| {
                    left.checked_sub(bytes).map(|rest| *left = rest)
                })
                .count(),
        );
        let edges = listed
            .first()
            .zip(listed.last())
            .map(|(first, last)| (first.0.clone(), last.0.clone()));
        let set = rsm::set(
            edges,
            (is_complete && page.after.is_none()).then_some(count as u64),
        );
        let has_set =
            listed.len() < count || page.is_requested && (count > 0 || self.owner.is_none());
        let items = listed.iter().map(|(name, title)| {
            self.disco_item()
                .attr("node", name)
                .attr_opt("name", Some(title).filter(|title| !title.is_empty()))
        });
        Ok(Element::new("query", ns::DISCO_ITEMS)
            .children(items)
            .children(has_set.then_some(set)))
    }

    fn disco_item(&self) -> Element {
        Element::new("item", ns::DISCO_ITEMS).attr("jid", &self.service)
    }
}

/// Section 5.4.
fn metadata(node: &Node) -> Element {
    use Field::*;
    forms::form("result", "http://jabber.org/protocol/pubsub#meta-data")
        .children(
            [
                Title,
                Description,
                Type,
                Language,
                Contact,
                AccessModel,
                PublishModel,
                MaxItems,
            ]
            .map(|field| node.config.field(field)),
        )
        .child(
            forms::field("jid-multi", "pubsub#owner", "Owners")
                .children(node.owners().map(forms::value)),
        )
        .child(
            forms::field("jid-single", "pubsub#creator", "Creator")
                .children(node.config.creator.iter().map(forms::value)),
        )
        .child(forms::text_field(
            "pubsub#creation_date",
            "Created",
            date::format_utc(node.config.created),
        ))
        .child(forms::text_field(
            "pubsub#num_subscribers",
            "Subscribers",
            node.counters.subscribers,
        ))
}
