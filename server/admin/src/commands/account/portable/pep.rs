//! PEP nodes and their items (XEP-0227 section 4.10).

use meerkat_modules::pubsub::node::{Node, NodeCursor};
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::pubsub::{ItemFilter, NodeFilter};
use xmpp_core::{Element, ns};

use super::{Exporter, PAGE};
use crate::Refusal;

impl Exporter<'_> {
    pub(super) async fn pep(&mut self, account: &AccountInfo) -> Result<(), Refusal> {
        // The nodes are listed once, so that no items are exported without their access model.
        let nodes = self.pep_nodes(account).await?;
        if nodes.is_empty() {
            return Ok(());
        }
        self.open(&Element::new("pubsub", ns::PUBSUB_OWNER));
        for node in &nodes {
            for setting in node
                .exported_settings(self.admin.node.router.store())
                .await?
            {
                self.element(&setting);
            }
            self.count("PEP nodes");
            self.flush_if_full().await?;
        }
        self.close("pubsub");
        self.open(&Element::new("pubsub", ns::PUBSUB));
        for node in &nodes {
            self.items(node).await?;
        }
        self.close("pubsub");
        Ok(())
    }

    pub(super) async fn pep_nodes(&mut self, account: &AccountInfo) -> Result<Vec<Node>, Refusal> {
        let store = self.admin.node.router.store();
        let mut cursor = NodeCursor::of(store, NodeFilter::OfService(&account.jid));
        let mut nodes = Vec::new();
        while let Some(node) = cursor.next().await? {
            nodes.extend(node.exists().then_some(node));
        }
        Ok(nodes)
    }

    async fn items(&mut self, node: &Node) -> Result<(), Refusal> {
        let router = &self.admin.node.router;
        let mut filter = ItemFilter {
            limit: PAGE as u64,
            ..node.items(router.now())
        };
        // prosody-migrator needs the element even if it is empty.
        self.open(&Element::new("items", ns::PUBSUB).attr("node", &node.at.name));
        loop {
            let page = router.store().pubsub().find_items(filter).await?;
            for item in &page {
                filter.after = item.sequence;
                let publisher = Some(&item.publisher).filter(|jid| !jid.is_empty());
                let element = Element::new("item", ns::PUBSUB).attr("id", &item.id);
                self.open(&element.attr_opt("publisher", publisher));
                self.xml.extend_from_slice(&item.payload);
                self.close("item");
                self.count("PEP items");
                self.flush_if_full().await?;
            }
            if page.len() < PAGE {
                break;
            }
        }
        self.close("items");
        Ok(())
    }
}
