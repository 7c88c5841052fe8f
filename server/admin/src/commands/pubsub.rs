//! `meerkatctl pubsub ...`: the PubSub nodes of an account or a service.

use std::collections::BTreeMap;
use std::fmt;

use meerkat_config::HostedService;
use meerkat_modules::pubsub::Request;
use meerkat_modules::pubsub::node::{Node, NodeCursor};
use meerkat_storage::pubsub::{ItemFilter, NodeFilter};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Element, ns};

use super::shared::args;
use super::shared::text::{display_fields, one_line};
use crate::rule::Effect::{Change, Read, ReadPrivate};
use crate::rule::Rule;
use crate::rule::Target::{Account, Recorded};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal, ResultType};

/// Number of items read from the store per query.
const PAGE: u64 = 50;

/// The commands of `meerkatctl pubsub`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum PubsubCommand {
    /// List PubSub nodes with their access model and size
    Nodes(ServiceArg),
    /// List the items of a node, oldest first
    Items(NodeArgs),
    /// Delete a node with its items and subscriptions
    Delete(NodeArgs),
    /// Delete all items of a node
    Purge(NodeArgs),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("pubsub/nodes", Read, &[Account("service")]).needs_whole_jids(),
    Rule::manage(
        "pubsub/items",
        ReadPrivate,
        &[Account("service"), Recorded("node")],
    )
    .needs_whole_jids(),
    Rule::manage(
        "pubsub/delete",
        Change,
        &[Account("service"), Recorded("node")],
    )
    .needs_whole_jids(),
    Rule::manage(
        "pubsub/purge",
        Change,
        &[Account("service"), Recorded("node")],
    )
    .needs_whole_jids(),
];

/// Arguments of `nodes`.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct ServiceArg {
    /// An account, or pubsub.DOMAIN
    #[arg(value_name = "JID")]
    service: String,
}

/// Arguments of `items`, `delete` and `purge`.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct NodeArgs {
    #[command(flatten)]
    #[serde(flatten)]
    service: ServiceArg,
    /// The name of the node
    #[arg(id = "name", value_name = "NODE")]
    node: String,
}

/// An entry of `pubsub nodes`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct PubsubNodeEntry {
    service: String,
    node: String,
    items: u64,
    subscribers: u64,
    bytes: u64,
    config: BTreeMap<String, String>,
    affiliations: BTreeMap<String, String>,
}

impl fmt::Display for PubsubNodeEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let access_model = self.config.get("access_model").map_or("", String::as_str);
        write!(
            f,
            "{}  {}, items {}, subscribers {}, bytes {}",
            one_line(&self.node),
            one_line(access_model),
            self.items,
            self.subscribers,
            self.bytes
        )
    }
}

/// An entry of `pubsub items`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct PubsubItemEntry {
    service: String,
    node: String,
    id: String,
    published: String,
    publisher: String,
    payload: String,
}

impl fmt::Display for PubsubItemEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let columns = [&self.id, &self.published, &self.publisher, &self.payload];
        f.write_str(&columns.map(|text| one_line(text)).join("  "))
    }
}

/// The result of `pubsub delete` and `pubsub purge`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct NodeChange {
    message: String,
}

display_fields!(NodeChange: message);

impl PubsubCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Nodes(service) => to.list(|admin, items| list_nodes(admin, service, items)),
            Self::Items(name) => to.list(|admin, items| list_items(admin, name, items)),
            Self::Delete(name) => to.single(|admin| name.request_as_owner(admin, "delete")),
            Self::Purge(name) => to.single(|admin| name.request_as_owner(admin, "purge")),
        }
    }
}

async fn list_nodes(
    admin: &Admin,
    service: ServiceArg,
    mut items: ItemSender<'_, PubsubNodeEntry>,
) -> Result<(), Refusal> {
    let service = service.find(admin).await?;
    let mut nodes = NodeCursor::of(admin.node.router.store(), NodeFilter::OfService(&service));
    while let Some(node) = nodes.next().await? {
        if node.exists() {
            items.send(describe(&node)).await?;
        }
    }
    Ok(())
}

async fn list_items(
    admin: &Admin,
    name: NodeArgs,
    mut items: ItemSender<'_, PubsubItemEntry>,
) -> Result<(), Refusal> {
    let node = name.find(admin).await?;
    send_items(admin, &node, &mut items, |entry| entry).await
}

impl ServiceArg {
    async fn find(&self, admin: &Admin) -> Result<BareJid, Refusal> {
        let jid = args::address(&self.service)?.bare();
        if !jid.is_domain() {
            return Ok(args::find_account(admin, &self.service).await?.jid);
        }
        // The nodes of a disabled service can still be inspected and deleted.
        let config = admin.node.config();
        let is_service_of =
            |host: &String| config.service_domain(HostedService::Pubsub, host) == jid.domain();
        if admin
            .node
            .router
            .domains()
            .by_name
            .keys()
            .any(is_service_of)
        {
            return Ok(jid);
        }
        let why = format!("{jid} is neither an account nor the PubSub service of a served domain");
        Err(Refusal::new(Code::BadAddress, why))
    }
}

impl NodeArgs {
    async fn find(&self, admin: &Admin) -> Result<Node, Refusal> {
        let service = self.service.find(admin).await?;
        let node = Node::find(admin.node.router.store(), &service, &self.node)
            .await?
            .filter(Node::exists);
        node.ok_or_else(|| {
            Refusal::new(
                Code::NotFound,
                format!("{service} has no node {}", self.node),
            )
        })
    }

    /// Performs the request as the node's owner, so that subscribers are notified.
    async fn request_as_owner(self, admin: &Admin, verb: &str) -> Result<NodeChange, Refusal> {
        let at = self.find(admin).await?.at;
        let router = &admin.node.router;
        let mut request = Request::new(
            &admin.node.pubsub,
            at.service.clone(),
            router.accounts().find(&at.service).get().await?,
            router,
        );
        let query = Element::new("pubsub", ns::PUBSUB_OWNER)
            .child(Element::new(verb, ns::PUBSUB_OWNER).attr("node", &at.name));
        request
            .answer(&query, true)
            .await
            .map_err(Refusal::from_service)?;
        request.send_notifications().await;
        tracing::info!(service = %at.service, node = at.name, "operator {verb}d a PubSub node");
        Ok(NodeChange {
            message: format!("The node {} of {} was {verb}d", at.name, at.service),
        })
    }
}

pub(super) fn describe(node: &Node) -> PubsubNodeEntry {
    PubsubNodeEntry {
        service: node.at.service.to_string(),
        node: node.at.name.clone(),
        items: node.counters.items,
        subscribers: node.counters.subscribers,
        bytes: node.counters.bytes,
        config: node
            .options()
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect(),
        affiliations: node
            .all_affiliations()
            .map(|(jid, affiliation)| (jid.to_string(), affiliation.as_str().to_owned()))
            .collect(),
    }
}

/// Sends all items of a node, each converted by `wrap`.
pub(super) async fn send_items<R: ResultType + Send>(
    admin: &Admin,
    node: &Node,
    items: &mut ItemSender<'_, R>,
    wrap: fn(PubsubItemEntry) -> R,
) -> Result<(), Refusal> {
    let mut filter = ItemFilter {
        limit: PAGE,
        ..ItemFilter::all(node.at.number)
    };
    loop {
        let page = admin
            .node
            .router
            .store()
            .pubsub()
            .find_items(filter)
            .await?;
        let Some(last) = page.last() else {
            return Ok(());
        };
        filter.after = last.sequence;
        for item in page {
            let entry = PubsubItemEntry {
                service: node.at.service.to_string(),
                node: node.at.name.clone(),
                id: item.id,
                published: format_utc(item.published),
                publisher: item.publisher,
                payload: String::from_utf8_lossy(&item.payload).into_owned(),
            };
            items.send(wrap(entry)).await?;
        }
    }
}
