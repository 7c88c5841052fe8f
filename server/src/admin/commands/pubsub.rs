//! `meerkatctl pubsub ...`: the PubSub nodes of an account or a service.

use meerkat_config::PUBSUB_LABEL;
use meerkat_modules::pubsub::Request;
use meerkat_modules::pubsub::node::{Node, NodeCursor};
use meerkat_storage::pubsub::{ItemFilter, NodeFilter};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Element, ns};

use super::mam::account;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};

/// Number of items read from the store per query.
const PAGE: u64 = 50;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum PubsubCommand {
    /// List PubSub nodes with their access model and size
    Nodes(Service),
    /// List the items of a node, oldest first
    Items(NodeName),
    /// Delete a node with its items and subscriptions
    Delete(NodeName),
    /// Delete all items of a node
    Purge(NodeName),
}

#[derive(Serialize, Deserialize, clap::Args)]
pub struct Service {
    /// An account, or pubsub.DOMAIN
    #[arg(value_name = "JID")]
    service: String,
}

#[derive(Serialize, Deserialize, clap::Args)]
pub struct NodeName {
    #[command(flatten)]
    #[serde(flatten)]
    service: Service,
    /// The name of the node
    #[arg(id = "name", value_name = "NODE")]
    node: String,
}

impl PubsubCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        match self {
            PubsubCommand::Nodes(service) => {
                let service = service.find(admin).await?;
                let mut nodes =
                    NodeCursor::of(&*admin.node.router.store, NodeFilter::OfService(&service));
                while let Some(node) = nodes.next().await? {
                    if node.exists() {
                        output.item(describe(&node)).await?;
                    }
                }
                listed()
            }
            PubsubCommand::Items(name) => {
                list_items(admin, &name.find(admin).await?, output, |item| item)
                    .await
                    .and_then(|()| listed())
            }
            PubsubCommand::Delete(name) => name.request_as_owner(admin, "delete").await,
            PubsubCommand::Purge(name) => name.request_as_owner(admin, "purge").await,
        }
    }
}

impl Service {
    async fn find(&self, admin: &Admin) -> Result<BareJid, Refusal> {
        let jid = refusals::address(&self.service)?.bare();
        match jid.domain().split_once('.') {
            _ if !jid.is_domain() => Ok(account(admin, &self.service).await?.jid),
            Some((PUBSUB_LABEL, host)) if admin.node.router.is_served(host) => Ok(jid),
            _ => Err(Refusal::new(
                Code::BadAddress,
                format!("{jid} is neither an account nor pubsub.DOMAIN of a served domain"),
            )),
        }
    }
}

impl NodeName {
    async fn find(&self, admin: &Admin) -> Result<Node, Refusal> {
        let service = self.service.find(admin).await?;
        let node = Node::find(&*admin.node.router.store, &service, &self.node)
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
    async fn request_as_owner(&self, admin: &Admin, verb: &str) -> CommandResult {
        let at = self.find(admin).await?.at;
        let router = &admin.node.router;
        let mut request = Request::new(
            &admin.node.pubsub,
            at.service.clone(),
            router.accounts.find(&at.service).get().await?,
            router,
        );
        let query = Element::new("pubsub", ns::PUBSUB_OWNER)
            .child(Element::new(verb, ns::PUBSUB_OWNER).attr("node", &at.name));
        Box::pin(request.answer(&query, true))
            .await
            .map_err(refusals::of_stanza_error)?;
        request.send_notifications().await;
        tracing::info!(service = %at.service, node = at.name, "operator {verb}d a PubSub node");
        done(json!({ "message": format!("The node {} of {} was {verb}d", at.name, at.service) }))
    }
}

pub(crate) fn describe(node: &Node) -> Value {
    json!({
        "service": node.at.service,
        "node": node.at.name,
        "items": node.counters.items,
        "subscribers": node.counters.subscribers,
        "bytes": node.counters.bytes,
        "config": node.options().map(|(name, value)| (name.into(), value.into())).collect::<Map<_, _>>(),
        "affiliations": node.all_affiliations().map(|(jid, its)| (jid.to_string(), its.as_str().into())).collect::<Map<_, _>>(),
    })
}

pub(crate) async fn list_items(
    admin: &Admin,
    node: &Node,
    output: &mut Output,
    wrap: fn(Value) -> Value,
) -> Result<(), Refusal> {
    let mut filter = ItemFilter {
        limit: PAGE,
        ..ItemFilter::all(node.at.number)
    };
    loop {
        let page = admin.node.router.store.pubsub().find_items(filter).await?;
        let Some(last) = page.last() else {
            return Ok(());
        };
        filter.after = last.sequence;
        for item in page {
            let item = json!({
                "service": node.at.service,
                "node": node.at.name,
                "id": item.id,
                "published": format_utc(item.published),
                "publisher": item.publisher,
                "payload": String::from_utf8_lossy(&item.payload),
            });
            output.item(wrap(item)).await?;
        }
    }
}
