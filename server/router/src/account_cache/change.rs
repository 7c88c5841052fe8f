//! A change of accounts, from before its commit until everybody knows of it; and what it makes of the accounts, where the
//! change itself says it.

use std::sync::Arc;

use meerkat_storage::subscription::Standing;
use meerkat_storage::{StoreError, Write, Written};
use smallvec::SmallVec;
use xmpp_core::BareJid;

use super::shared::Begun;
use super::{AccountInfo, Accounts, Contact};

/// A change of accounts that was begun, and is to be ended.
#[must_use]
pub struct Change<'a> {
    pub(super) accounts: &'a Accounts,
    pub(super) changed: Vec<BareJid>,
    /// What this node remembered of each of them at the beginning.
    pub(super) known: SmallVec<[Option<Arc<AccountInfo>>; 2]>,
    pub(super) begun: Option<Begun>,
    pub(super) is_ended: bool,
}

impl Change<'_> {
    /// The same write without a limit that is far away: to hold one, a store counts every row of a roster. What is remembered
    /// may lack what other nodes are changing just now, and half of a limit is more than that.
    pub fn spare_counting(&self, mut write: Write) -> Write {
        let known = |jid: &BareJid| {
            let at = self.changed.iter().position(|changed| changed == jid)?;
            self.known.get(at)?.as_deref()
        };
        let spare = |limit: &mut u32, known: Option<usize>| {
            if known.is_some_and(|known| known < *limit as usize / 2) {
                *limit = u32::MAX;
            }
        };
        match &mut write {
            Write::Subscribe {
                from, to, limits, ..
            } => {
                spare(
                    &mut limits.items,
                    known(from).map(|account| account.contacts.count()),
                );
                spare(
                    &mut limits.requests,
                    known(to).map(|account| account.requests as usize),
                );
            }
            Write::SetRosterItem { limit, .. } | Write::PutRosterItem { limit, .. } => {
                let owner = self.changed.first().and_then(known);
                spare(limit, owner.map(|account| account.contacts.count()));
            }
            _ => {}
        }
        write
    }

    /// When `written` is known, and before anybody is told of it. `more`: accounts of which only the commit knew that it
    /// changes them.
    pub async fn end(mut self, written: &Result<Written, StoreError>, more: &[BareJid]) {
        self.remember(written);
        more.iter().for_each(|jid| self.accounts.forget(jid));
        self.end_shared(written, more).await;
        if let Some(others) = self.accounts.others.get()
            && !matches!(written, Err(StoreError::Conflict(_) | StoreError::Full(_)))
        {
            others
                .forget(self.changed.iter().chain(more).cloned().collect())
                .await;
        }
    }

    /// What the accounts are now, where the change itself says it: their rosters are not read for one contact. Where nodes
    /// share a cache, that one alone says what is still so.
    fn remember(&mut self, written: &Result<Written, StoreError>) {
        let is_shared = self.begun.is_some();
        let mut known = std::mem::take(&mut self.known).into_iter();
        self.is_ended = true;
        for jid in &self.changed {
            let known = known.next().flatten().filter(|_| !is_shared);
            match known
                .as_ref()
                .and_then(|known| Some((known, known.changed_by(written.as_ref().ok()?)?)))
            {
                Some((known, now)) => self.accounts.replace(jid, known, now),
                None => self.accounts.forget(jid),
            }
        }
    }

    async fn end_shared(&mut self, written: &Result<Written, StoreError>, more: &[BareJid]) {
        let Some(begun) = self.begun.take() else {
            return;
        };
        let Some(shared) = self.accounts.shared.clone() else {
            return;
        };
        // What has no answer may still be committed.
        if matches!(
            written,
            Err(StoreError::Unavailable(_) | StoreError::InDoubt(_))
        ) {
            shared.unanswered(begun);
        } else {
            let more = more.to_vec();
            // A task of its own: who waits for it may go away.
            let _ = tokio::spawn(async move { shared.end(begun, &more).await }).await;
        }
    }
}

impl Drop for Change<'_> {
    fn drop(&mut self) {
        // Where nobody ended it, the write may be under way, and the begun change keeps everybody from remembering.
        if !self.is_ended {
            self.changed
                .iter()
                .for_each(|jid| self.accounts.forget(jid));
        }
    }
}

impl AccountInfo {
    /// What a change of rosters has made of this account. `None`: it does not say, or something else has changed the roster
    /// besides, and the account is to be read.
    fn changed_by(&self, written: &Written) -> Option<AccountInfo> {
        // The members of roster groups are known only from the whole roster.
        if self
            .privacy
            .as_ref()
            .is_some_and(|privacy| privacy.uses_groups())
        {
            return None;
        }
        let standing = match written {
            Written::Effects(_, standings) => standings
                .iter()
                .find(|standing| standing.owner == self.jid)?
                .clone(),
            // An operator's hand may have taken a request away, which the item does not say.
            Written::Item(item, _) if item.request.is_none() && self.requests > 0 => return None,
            Written::Item(item, version) => Standing::of_item(self.jid.clone(), item, *version),
            _ => return None,
        };
        if standing.since != self.roster {
            return None;
        }
        let Standing {
            contact: jid,
            item,
            version,
            requests,
            ..
        } = standing;
        let contact = item.map(|(subscription, ask)| Contact {
            jid: jid.clone(),
            subscription,
            ask,
        });
        Some(AccountInfo {
            requests: self.requests.saturating_add_signed(requests),
            roster: version,
            contacts: self.contacts.with(&jid, contact),
            ..self.clone()
        })
    }
}
