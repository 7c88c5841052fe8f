//! PEP and PubSub nodes with their items.

use std::collections::HashSet;

use meerkat_config::HostedService;
use meerkat_modules::pubsub::import::{NodeBuilder, check_name};
use meerkat_services::uploads::domain_owner_jid;
use meerkat_sources::Location;
use meerkat_sources::record::{Node, NodeItem};
use meerkat_storage::pubsub::{NodeChange, NodeRef, PubsubItem, PubsubUsage, PubsubWrite};
use meerkat_storage::{Write, WriteResult};
use xmpp_core::{BareJid, Jid, ns};

use super::bookmarks::{self, Bookmarks};
use crate::advice::ConfiguredLimit;
use crate::error::{LossReason, Rejection};
use crate::pass::Pass;
use crate::report::DataKind;
use crate::values::SeenKeys;
use crate::{ImportError, values};

/// The size of the items at which a part of a large node is written.
const WRITE_BYTES: usize = 512 << 10;
/// A limit that nothing reaches, and that fits a signed SQL integer.
const UNLIMITED: u64 = i64::MAX as u64;

#[derive(Default)]
pub struct Nodes {
    /// The pairs of service and node name.
    names: SeenKeys,
    current: CurrentNode,
    /// The accounts that have avatar metadata (XEP-0084).
    pub avatar_owners: HashSet<BareJid>,
}

/// The node to which the next items belong.
#[derive(Default)]
enum CurrentNode {
    #[default]
    Lost,
    Unselected,
    /// An account's `storage:bookmarks`, which is only a view in Meerkat.
    LegacyBookmarks(BareJid),
    Open(Box<OpenNode>),
}

struct OpenNode {
    /// The part of the node that is not written yet.
    change: NodeChange,
    change_bytes: usize,
    /// The account whose quota the node counts towards, or else its service.
    creator: BareJid,
    item_ids: SeenKeys,
    items: usize,
}

impl Nodes {
    pub fn begin(
        &mut self,
        pass: &mut Pass<'_>,
        node: Node,
        location: &Location,
    ) -> Result<(), Rejection> {
        self.end_node(pass)?;
        self.current = match self.open(pass, node, location) {
            Err(Rejection::Unselected) => CurrentNode::Unselected,
            opened => opened?,
        };
        Ok(())
    }

    pub fn add_item(
        &mut self,
        pass: &mut Pass<'_>,
        item: NodeItem,
        bookmarks: &mut Bookmarks,
    ) -> Result<(), Rejection> {
        match &mut self.current {
            CurrentNode::Lost => return Err(LossReason::NoNode.into()),
            CurrentNode::Unselected => return Err(Rejection::Unselected),
            CurrentNode::LegacyBookmarks(owner) => {
                let list = item.payload.filter(bookmarks::is_list);
                bookmarks.add_list(owner, &list.ok_or(LossReason::Expected("a bookmark list"))?)?;
            }
            CurrentNode::Open(node) => {
                node.add(pass, &item)?;
                let at = &node.change.at;
                match at.name.as_str() {
                    ns::BOOKMARKS => bookmarks.add_native(&at.service, &item.id),
                    ns::AVATAR_METADATA => _ = self.avatar_owners.insert(at.service.clone()),
                    _ => {}
                }
            }
        }
        Ok(())
    }

    /// Writes the rest of the current node.
    pub fn end_node(&mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        let CurrentNode::Open(node) = std::mem::take(&mut self.current) else {
            return Ok(());
        };
        let service = &node.change.at.service;
        pass.report.count(service, DataKind::Nodes, 1);
        pass.report
            .count(service, DataKind::NodeItems, node.items as u64);
        pass.advisor
            .measure(ConfiguredLimit::ItemsPerNode, service, node.items);
        pass.advisor
            .accumulate(ConfiguredLimit::NodesPerAccount, &node.creator, 1);
        if node.change.at.number == 0 {
            pass.target.add_node(node.change_bytes, node.change)
        } else {
            pass.target.write(node.change_bytes, to_write(node.change))
        }
    }

    fn open(
        &mut self,
        pass: &mut Pass<'_>,
        node: Node,
        location: &Location,
    ) -> Result<CurrentNode, Rejection> {
        let service = node.service.clone();
        let creator = find_creator(pass, &node)?;
        if !service.is_domain() && node.name == ns::BOOKMARKS_LEGACY {
            return Ok(CurrentNode::LegacyBookmarks(service));
        }
        let name = values::text(&node.name);
        if !self.names.insert((&service, &name)) {
            return Err(LossReason::Duplicate(service).into());
        }
        let account = match &creator {
            Some(creator) => pass.owners.number(creator),
            // Only an account can create a node, which it then leaves at once.
            None => {
                let internal = domain_owner_jid(pass.domains.host_of(service.domain()));
                pass.internal_account(internal)?
            }
        };
        let at = NodeRef::new(&service, &name, Some(account));
        let builder =
            NodeBuilder::new(at, creator.as_ref(), pass.now, &pass.config.modules.pubsub)?;
        let mut change = configure(pass, builder, node, location);
        change.leaves_account = creator.is_none();
        Ok(CurrentNode::Open(Box::new(OpenNode {
            change_bytes: change
                .entities
                .iter()
                .map(|entity| entity.bytes() as usize)
                .sum(),
            change,
            creator: creator.unwrap_or(service),
            item_ids: SeenKeys::default(),
            items: 0,
        })))
    }
}

impl OpenNode {
    fn add(&mut self, pass: &mut Pass<'_>, item: &NodeItem) -> Result<(), Rejection> {
        let service = &self.change.at.service;
        let id = values::text(&item.id);
        check_name(&id)?;
        let payload = item
            .payload
            .as_ref()
            .map(values::xml)
            .transpose()?
            .unwrap_or_default();
        if !self.item_ids.insert(&id) {
            return Err(LossReason::Duplicate(service.clone()).into());
        }
        pass.advisor
            .measure(ConfiguredLimit::ItemBytes, service, payload.len());
        let publisher = item
            .publisher
            .as_ref()
            .map_or(service.as_str(), Jid::bare_str);
        let published = item.published.unwrap_or(pass.now).min(pass.now);
        let item = PubsubItem::new(id, publisher, payload.into(), published);
        pass.advisor.accumulate(
            ConfiguredLimit::BytesPerAccount,
            &self.creator,
            item.bytes as usize,
        );
        if self.change_bytes >= WRITE_BYTES {
            self.write_part(pass)?;
        }
        self.items += 1;
        self.change_bytes += item.bytes as usize;
        self.change.publish.push(item);
        Ok(())
    }

    /// Waits for the write, because the next part needs the node's number.
    fn write_part(&mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        pass.target.join_append()?;
        let next = NodeChange::of(self.change.at.clone(), UNLIMITED);
        let write = to_write(std::mem::replace(&mut self.change, next));
        self.change_bytes = 0;
        let written = pass
            .target
            .call(async |store, _| store.write(write).await.map(Some))?;
        if let Some(WriteResult::Nodes(mut nodes)) = written
            && let Some(node) = nodes.pop()
        {
            self.change.at = node.at;
        }
        Ok(())
    }
}

/// Returns the local account that owns a node, if there is one.
fn find_creator(pass: &mut Pass<'_>, node: &Node) -> Result<Option<BareJid>, Rejection> {
    if !node.service.is_domain() {
        pass.account(&node.service)?;
        return Ok(Some(node.service.clone()));
    }
    pass.check_service(HostedService::Pubsub, node.service.domain())?;
    let mut affiliations = node.affiliations.iter();
    let owner = affiliations
        .find(|(jid, affiliation)| affiliation == "owner" && pass.owners.is_account(jid));
    Ok(owner.map(|(jid, _)| jid.clone()))
}

fn configure(
    pass: &mut Pass<'_>,
    mut builder: NodeBuilder<'_>,
    node: Node,
    location: &Location,
) -> NodeChange {
    pass.advisor.measure(
        ConfiguredLimit::Subscribers,
        &node.service,
        node.subscriptions.len(),
    );
    let mut errors = Vec::new();
    for (name, values) in &node.config {
        errors.extend(builder.configure(name, values).err());
    }
    for (jid, affiliation) in node.affiliations {
        errors.extend(builder.affiliate(jid, affiliation).err());
    }
    for (jid, state) in node.subscriptions {
        errors.extend(builder.subscribe(jid, state).err());
    }
    for error in errors {
        pass.report.lose("PubSub settings", error, location);
    }
    builder.into_change()
}

fn to_write(change: NodeChange) -> Write {
    Write::Pubsub(PubsubWrite {
        changes: vec![change],
        quota: PubsubUsage {
            nodes: UNLIMITED,
            bytes: UNLIMITED,
        },
    })
}
