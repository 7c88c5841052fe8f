//! Keeps a limited account from sharing a node of the service with users beyond its reach
//! (docs/features/reach.md). The router already applies its level to every PEP service.

use meerkat_router::Router;
use meerkat_storage::StoreError;
use xmpp_core::Jid;

use super::access::Affiliation;
use super::node::Node;

/// The reach levels that apply to one node.
pub(super) struct NodeReach<'a> {
    node: &'a Node,
    router: &'a Router,
    service: Jid,
    /// The owners and the creator, if they are more limited than the service.
    limited: Vec<Jid>,
}

impl<'a> NodeReach<'a> {
    /// Returns `None` if no level can apply.
    pub fn of(node: &'a Node, router: &'a Router) -> Option<NodeReach<'a>> {
        if node.is_personal() || !router.is_reach_limited() {
            return None;
        }
        let (service, creator) = (node.at.service.jid(), node.config.creator.as_deref());
        let mut limited = Vec::from_iter(node.owners().map(|owner| owner.jid()));
        limited.extend(creator.and_then(|creator| Jid::parse(creator).ok()));
        limited.retain(|account| router.is_more_limited(account, &service));
        Some(NodeReach {
            node,
            router,
            service,
            limited,
        })
    }

    /// Returns whether the user counts as an outcast, because it has no affiliation and needs one.
    pub async fn excludes(&self, user: &Jid) -> Result<bool, StoreError> {
        Ok(self.node.affiliation_of(&user.bare()) == Affiliation::None
            && (self.router.needs_affiliation(user, &self.service)
                || self.is_beyond_an_owner(user).await?))
    }

    /// Returns whether the level of an owner or of the creator excludes the user.
    pub async fn is_beyond_an_owner(&self, user: &Jid) -> Result<bool, StoreError> {
        for account in &self.limited {
            if self
                .router
                .limit_excludes(account, &self.service, user)
                .await?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
