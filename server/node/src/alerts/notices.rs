//! The record of the problems that an administrator has been sent. It is a collection of that
//! account, so it survives restarts, is shared by all nodes, and is deleted with the account.
//!
//! A node claims a notice, sends the message, and then confirms it. A crash in between repeats the
//! message instead of losing it. Only the node that has reported a problem reports its end, because
//! the others may never have seen it.

use std::collections::BTreeMap;

use meerkat_base::finding::Level;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, StoreError};
use serde::{Deserialize, Serialize};

use super::own_name;
use crate::Node;

/// Its keys are the names of checks.
const COLLECTION: &str = "alerts";

#[derive(Serialize, Deserialize)]
struct Notice {
    /// The reporting node. A standalone server has no name.
    node: Option<String>,
    /// The highest level that was sent, or `Ok`.
    sent: Level,
    /// Whether that node is about to send a message.
    pending: bool,
}

/// The notices of one administrator.
pub(super) struct Notices<'a> {
    items: Collection<'a>,
    /// The items at the time of `read`.
    known: BTreeMap<String, Notice>,
    own_name: Option<String>,
    /// The other members of the cluster, including those that are down.
    others: Vec<String>,
}

impl<'a> Notices<'a> {
    pub async fn read(node: &'a Node, owner: AccountNumber) -> Result<Notices<'a>, StoreError> {
        let items = Collection::new(node.router.store(), owner, COLLECTION);
        let own_name = own_name(node);
        let members = node.membership.names().into_iter().map(|(_, name)| name);
        let is_other = |name: &String| own_name.as_ref().is_some_and(|own| own != name);
        Ok(Notices {
            items,
            known: items.read_all().await?.into_iter().collect(),
            others: members.filter(is_other).collect(),
            own_name,
        })
    }

    /// Returns the checks that have a notice.
    pub fn checks(&self) -> impl Iterator<Item = &String> {
        self.known.keys()
    }

    pub fn has_sent(&self, check: &str, level: Level) -> bool {
        self.known.get(check).is_some_and(|it| it.sent >= level)
    }

    /// Returns whether this node must send the problem, and then call `confirm`.
    pub async fn claim_problem(&self, check: &str, level: Level) -> Result<bool, StoreError> {
        if self.has_sent(check, level) {
            return Ok(false);
        }
        let claim = |item: &mut Option<Notice>| {
            let sent = item.as_ref().map_or(Level::Ok, |notice| notice.sent);
            let is_taken = item
                .as_ref()
                .is_some_and(|it| it.pending && self.is_foreign(it));
            if sent >= level || is_taken {
                return false;
            }
            *item = Some(self.own(sent, true));
            true
        };
        self.items.update(check, claim).await
    }

    pub async fn confirm(&self, check: &str, level: Level) -> Result<(), StoreError> {
        let confirm = |item: &mut Option<Notice>| *item = Some(self.own(level, false));
        self.items.update(check, confirm).await
    }

    /// Returns whether the problem was sent, or `None` if its end is not this node's to report.
    /// After any message, call `remove`.
    pub async fn claim_recovery(&self, check: &str) -> Result<Option<bool>, StoreError> {
        let claim = |item: &mut Option<Notice>| {
            let notice = item.as_mut().filter(|notice| !self.is_foreign(notice))?;
            *notice = self.own(notice.sent, true);
            Some(notice.sent != Level::Ok)
        };
        self.items.update(check, claim).await
    }

    pub async fn remove(&self, check: &str) -> Result<(), StoreError> {
        self.items.remove(check).await
    }

    /// Any node may take over the notices of one that has left the cluster.
    fn is_foreign(&self, notice: &Notice) -> bool {
        let node = notice.node.as_ref();
        node.is_some_and(|node| self.others.contains(node))
    }

    fn own(&self, sent: Level, pending: bool) -> Notice {
        Notice {
            node: self.own_name.clone(),
            sent,
            pending,
        }
    }
}
