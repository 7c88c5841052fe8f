//! Account changes and their notifications: roster pushes, subscription stanzas, and the presence
//! that a subscription change shows or hides.
//!
//! A change is first stored, then the cached accounts are refreshed, then the notifications are
//! sent. Only then does the requesting client get its reply.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use cluster::Presence;
use meerkat_base::task::Task;
use meerkat_storage::roster_batch::RosterBatch;
use meerkat_storage::subscription::{Effect, RosterDelta, SubscriptionType};
use meerkat_storage::{
    AccountNumber, InDoubtCommit, RosterItem, RosterVersion, StoreError, Write, WriteResult,
};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{BareJid, Element, Payload, Stanza, Type, ns};

use crate::Router;
use crate::account_cache::{AccountInfo, Confirmation};
use crate::account_locks::{AccountGuard, AccountLocks};
use crate::peers::{Audience, PeerMessage, PushTransition};
use crate::session::{Delivery, PushResult, Session, Wants};

/// State that orders account changes and their notifications.
#[derive(Default)]
pub struct AccountChanges {
    /// Serializes the changes of each account.
    locks: AccountLocks,
    /// Serializes the refreshes of each account's sessions.
    refresh_locks: AccountLocks,
    /// Counter for the IDs of pushes.
    pushes: AtomicU64,
}

impl Router {
    /// Stores a roster change and sends all resulting notifications.
    ///
    /// `accounts` lists the owners of the affected rosters, with the owner of a `WriteResult::Item`
    /// first. Removing an account also changes the rosters of all its contacts.
    pub async fn change_rosters(
        self: &Arc<Self>,
        accounts: &[BareJid],
        write: Write,
    ) -> Result<WriteResult, StoreError> {
        // Lock all accounts: the rosters that contain a removed account are known only after the
        // removal.
        let whose = if matches!(write, Write::RemoveAccount { .. }) {
            &[]
        } else {
            accounts
        };
        let _turn = self.lock_accounts(whose).await;
        let awaited = self.confirmation_for(accounts, &write).await;
        let change = self.accounts.begin(accounts).await.confirmed_by(awaited);
        // A local recipient is left out if it blocks the sender, or is out of its reach.
        let skips_recipient = matches!(&write, Write::Subscribe { to, to_is_local: false, .. } if self.is_served(to.domain()));
        let written = self.store.write(change.without_distant_limits(write)).await;
        let more: BTreeSet<&BareJid> = match &written {
            Ok(WriteResult::Effects(effects, _)) => effects.iter().flat_map(accounts_of).collect(),
            _ => BTreeSet::new(),
        };
        let more: Vec<BareJid> = more
            .into_iter()
            .filter(|jid| !accounts.contains(jid))
            .cloned()
            .collect();
        change.end(&written, &more).await;
        if let Err(StoreError::InDoubt(doubt)) = &written {
            Task::isolated("unsettled account change").spawn(self.clone().apply_if_committed(
                doubt.clone(),
                accounts.to_vec(),
                skips_recipient,
            ));
            for account in accounts {
                // If it was committed, the sessions get it as a missed push.
                self.refresh_sessions(account).await;
                self.peers().push_later(account);
            }
        }
        let mut written = written?;
        if skips_recipient && let WriteResult::Effects(effects, _) = &mut written {
            effects.retain(|effect| !is_delivery(effect));
        }
        match (&written, accounts) {
            (WriteResult::Item(item, version), [owner, ..]) => {
                self.refresh_sessions(owner).await;
                self.push(owner, &item_element(item), *version);
            }
            (WriteResult::Effects(effects, _), _) => self.apply(accounts, effects).await,
            _ => {}
        }
        Ok(written)
    }

    /// Stores many changes to one roster, and pushes them. After an error, any of them may have
    /// been stored.
    pub async fn change_one_roster(self: &Arc<Self>, batch: RosterBatch) -> Result<(), StoreError> {
        let owner = batch.jid.clone();
        let accounts = std::slice::from_ref(&owner);
        let _turn = self.lock_accounts(accounts).await;
        let change = self.accounts.begin(accounts).await;
        let written = self.store.write_roster_batch(batch).await;
        // Only a write that may still be committed needs more than an invalidation.
        let outcome = match &written {
            Err(error @ (StoreError::InDoubt(_) | StoreError::Unavailable(_))) => {
                Err(error.clone())
            }
            _ => Ok(WriteResult::Done),
        };
        change.end(&outcome, &[]).await;
        self.apply(accounts, written.as_deref().unwrap_or_default())
            .await;
        if written.is_err() {
            self.peers().push_later(&owner);
        }
        written.map(drop)
    }

    /// Returns the nodes that must confirm a roster change. A node without the accounts' sessions
    /// may apply it a moment later only if it takes no permission away.
    async fn confirmation_for(
        self: &Arc<Self>,
        accounts: &[BareJid],
        write: &Write,
    ) -> Confirmation {
        let only_grants = matches!(
            write,
            Write::SetRosterItem { .. }
                | Write::Subscribe {
                    verb: SubscriptionType::Subscribe | SubscriptionType::Subscribed,
                    ..
                }
        );
        if !only_grants || self.peers().is_alone() {
            return Confirmation::AllNodes;
        }
        for account in accounts.iter().filter(|jid| self.is_served(jid.domain())) {
            // A privacy list can deny stanzas by roster group or by subscription state.
            let info = self.accounts.find(account).get().await;
            if !info.is_ok_and(|info| info.is_none_or(|info| info.privacy.is_none())) {
                return Confirmation::AllNodes;
            }
        }
        Confirmation::SessionNodes
    }

    /// Sends the notifications of an in-doubt change if it was committed. The client's retry would
    /// change nothing, and so would send none.
    async fn apply_if_committed(
        self: Arc<Self>,
        doubt: InDoubtCommit,
        accounts: Vec<BareJid>,
        skips_recipient: bool,
    ) {
        let Some(WriteResult::Effects(effects, standings)) = doubt.written().await else {
            return;
        };
        let _turn = self.lock_accounts(&accounts).await;
        for standing in standings {
            // If the read fails, a repeated notification does less harm than a lost one.
            if !self
                .is_subscription_unchanged(standing)
                .await
                .unwrap_or(true)
            {
                return;
            }
        }
        accounts
            .iter()
            .for_each(|account| self.accounts.invalidate(account));
        let effects: Vec<Effect> = effects
            .iter()
            .filter(|effect| !is_push(effect))
            .filter(|effect| !(skips_recipient && is_delivery(effect)))
            .cloned()
            .collect();
        self.apply(&accounts, &effects).await;
    }

    /// Returns whether the subscription is unchanged. Another node may have changed it again.
    async fn is_subscription_unchanged(&self, standing: &RosterDelta) -> Result<bool, StoreError> {
        let Some(owner) = self.store.account(&standing.owner).await? else {
            return Ok(false);
        };
        let roster = self.store.roster(owner.number).await?;
        let item = roster
            .items
            .iter()
            .find(|item| item.listed && item.contact == standing.contact);
        Ok(item.map(|item| (item.subscription, item.ask)) == standing.item)
    }

    /// Locks these accounts. No other change of them is stored or announced until the guard is
    /// dropped.
    pub async fn lock_accounts(&self, accounts: &[BareJid]) -> AccountGuard<'_> {
        self.account_changes.locks.lock(accounts).await
    }

    /// Applies, in order, the effects of a subscription change, a roster removal or an account
    /// removal.
    pub async fn apply_effects(self: &Arc<Self>, effects: Vec<Effect>) {
        self.apply(&[], &effects).await;
    }

    async fn apply(self: &Arc<Self>, accounts: &[BareJid], effects: &[Effect]) {
        // A session that the table lacks may have read its account before the change. It detects a
        // missed push, but no other effect.
        if !effects.iter().all(is_push) {
            Box::pin(self.peers().catch_up_with_table()).await;
        }
        let named = accounts.iter().chain(effects.iter().flat_map(accounts_of));
        let changed: BTreeSet<&BareJid> =
            named.filter(|jid| self.is_served(jid.domain())).collect();
        for account in changed {
            self.refresh_sessions(account).await;
        }
        for effect in effects {
            match effect {
                Effect::Push {
                    owner,
                    item,
                    version,
                } => self.push(owner, &item_element(item), *version),
                Effect::PushRemoved {
                    owner,
                    contact,
                    version,
                } => {
                    self.push(owner, &removed_element(contact), *version);
                }
                Effect::Deliver {
                    from,
                    to,
                    verb,
                    stanza,
                } => {
                    self.deliver_subscription(from, to, *verb, stanza.as_deref())
                        .await;
                }
                Effect::SendPresence { from, to } => {
                    self.send_account_presence(from, to, true).await;
                    self.send_opposite_presence(from, to, true).await;
                    self.modules()
                        .pubsub
                        .iter()
                        .for_each(|pubsub| pubsub.on_presence_granted(from, to, self));
                }
                Effect::SendUnavailable { from, to } => {
                    self.send_account_presence(from, to, false).await;
                    self.send_opposite_presence(from, to, false).await;
                }
                Effect::RequestLimitReached { .. } => {
                    self.metrics.limit_reached(LimitKind::SubscriptionRequests)
                }
            }
        }
    }

    /// Reloads an account and updates its sessions, after a change that this node's cache may have
    /// missed.
    pub async fn refresh_account(self: &Arc<Self>, account: &BareJid) {
        self.accounts.invalidate(account);
        self.refresh_sessions(account).await;
    }

    /// Updates an account's sessions after a `Change` has ended. The cache is then correct, and
    /// usually has the account.
    async fn refresh_sessions(self: &Arc<Self>, account: &BareJid) {
        // Serialized, so that a concurrent refresh cannot overwrite newer data with older data.
        let _renewal = self
            .account_changes
            .refresh_locks
            .lock(std::slice::from_ref(account))
            .await;
        let sessions = self.local_sessions_of(account);
        if sessions.is_empty() {
            return;
        }
        let info = self.current_info(account).await;
        sessions
            .iter()
            .for_each(|session| self.set_info(session, info.clone()));
    }

    /// Loads the current account data into a newly bound session.
    pub async fn refresh_session(self: &Arc<Self>, session: &Session) {
        let account = session.jid.bare();
        let _turn = self.lock_accounts(std::slice::from_ref(&account)).await;
        let _renewal = self
            .account_changes
            .refresh_locks
            .lock(std::slice::from_ref(&account))
            .await;
        let info = self.current_info(&account).await;
        self.set_info(session, info);
    }

    /// A session without its account neither sends presence to its contacts nor receives any.
    fn set_info(self: &Arc<Self>, session: &Session, info: Option<Arc<AccountInfo>>) {
        let (had, has) = (session.info.load().is_some(), info.is_some());
        session.set_info(info);
        if !has && session.is_available() {
            session.mark_presence_outdated();
        } else if has && !had {
            self.peers().update_outdated_presence(session);
        }
    }

    /// Returns the current account. Returns `None` if it was removed or the store fails, so that no
    /// presence is disclosed by mistake.
    async fn current_info(self: &Arc<Self>, account: &BareJid) -> Option<Arc<AccountInfo>> {
        self.accounts
            .find(account)
            .get()
            .await
            .unwrap_or_else(|error| {
                tracing::warn!(%account, %error, "failed to reload a changed account");
                self.peers().push_later(account);
                None
            })
    }

    /// Sends a roster push, with a separate ID, to each of the owner's interested sessions
    /// (RFC 6121 section 2.1.6). Replies are not awaited.
    fn push(self: &Arc<Self>, owner: &BareJid, item: &Element, version: RosterVersion) {
        self.modules().remote.iter().for_each(|(_, hook)| {
            hook.on_roster_push(owner, &|| push_payload(item, version), self)
        });
        if !self.cluster.find(owner).is_empty() {
            self.push_to_all(
                owner,
                PushTransition::Roster(version),
                &push_payload(item, version),
            );
        }
    }

    /// Sends a roster or block list push to the account's interested sessions on all nodes.
    pub fn push_to_all(self: &Arc<Self>, owner: &BareJid, step: PushTransition, payload: &Payload) {
        for node in self.peers().nodes_of(owner) {
            self.peers().send_or_queue(
                node,
                &PeerMessage::Push {
                    owner: owner.clone(),
                    step,
                    payload: payload.clone(),
                },
            );
        }
        self.push_to_local(owner, step, payload);
    }

    /// Sends a push to the account's interested sessions on this node.
    pub(crate) fn push_to_local(
        self: &Arc<Self>,
        owner: &BareJid,
        step: PushTransition,
        payload: &Payload,
    ) {
        for session in self.local_sessions_of(owner) {
            let push = || self.build_push(&session, payload.clone());
            let pushed = match step {
                PushTransition::Roster(version) => session.push_roster(version, push),
                PushTransition::Blocks { from, to } => session.push_blocks(from, to, push),
            };
            if pushed == PushResult::Missed {
                self.peers().push_later(owner);
            }
        }
    }

    /// Builds a push: an IQ set from the account to one of its sessions.
    pub fn build_push(&self, session: &Session, payload: Payload) -> Arc<Delivery> {
        let id = format!(
            "push-{:x}",
            self.account_changes.pushes.fetch_add(1, Ordering::Relaxed)
        );
        let iq = Stanza::iq(Type::Set, &id)
            .with_from(session.jid.to_bare())
            .with_to(session.jid.clone());
        Arc::new(Delivery::new(Stanza { payload, ..iq }, self.now()))
    }

    /// Delivers a subscription stanza. A request goes to available sessions; its answer or a
    /// cancellation goes to interested ones (RFC 6121 section 2.2). A stanza for a remote server is
    /// saved and queued.
    async fn deliver_subscription(
        self: &Arc<Self>,
        from: &BareJid,
        to: &BareJid,
        verb: SubscriptionType,
        sent: Option<&[u8]>,
    ) {
        let is_remote = !self.is_served(to.domain());
        let Some(stanza) = subscription_stanza(from, to, verb, sent) else {
            return;
        };
        if !is_remote && verb == SubscriptionType::Subscribe {
            for (_, hook) in &self.modules().delivered {
                hook.on_unattended(&stanza, None, std::slice::from_ref(to), self);
            }
        }
        if !is_remote && self.cluster.find(to).is_empty() {
            return;
        }
        let own = self.accounts.find(from).get().await.ok().flatten();
        // The server of a blocked contact must learn of a cancellation, to update its roster.
        let is_needed = is_remote
            && matches!(
                verb,
                SubscriptionType::Unsubscribe | SubscriptionType::Unsubscribed
            );
        if !is_needed && own.as_deref().is_some_and(|own| own.blocks(&to.jid())) {
            return;
        }
        if is_remote {
            return Box::pin(self.federation().send_subscription(stanza, to.jid())).await;
        }
        let delivery = Arc::new(Delivery::new(stanza, self.now()));
        let is_blocked = |session: &Session| session.blocks_subscription(&from.jid());
        let _fence = self.peers().hold_fence();
        let entries = self.cluster.find(to);
        match verb {
            SubscriptionType::Subscribe => {
                let mut available = entries
                    .iter()
                    .filter(|entry| entry.presence != Presence::None);
                self.put_everywhere(
                    &mut available,
                    &delivery,
                    |s| !is_blocked(s),
                    Audience::NotBlocking,
                );
            }
            _ => {
                let is_for =
                    |session: &Session| session.wants(Wants::Roster) && !is_blocked(session);
                self.put_everywhere(&mut entries.iter(), &delivery, is_for, Audience::Interested);
            }
        }
    }

    /// Returns the number of an internal account, creating the account if it does not exist.
    pub async fn reserved_account(&self, jid: &BareJid) -> Result<AccountNumber, StoreError> {
        let mut account = self.accounts.find(jid).get().await?;
        if account.is_none() {
            let create = Write::CreateAccount {
                jid: jid.clone(),
                secrets: Vec::new(),
                time: self.now(),
                roster_epoch: 0,
            };
            match Box::pin(self.change_reserved(jid, create)).await {
                Ok(()) | Err(StoreError::Conflict(_)) => self.accounts.invalidate(jid),
                Err(error) => return Err(error),
            }
            account = self.accounts.find(jid).get().await?;
        }
        let account = account.filter(|account| !account.banned);
        account
            .map(|account| account.number)
            .ok_or_else(|| StoreError::Unavailable(format!("{jid} is being removed")))
    }

    pub(crate) async fn change_reserved(
        &self,
        jid: &BareJid,
        write: Write,
    ) -> Result<(), StoreError> {
        let change = self.accounts.begin(std::slice::from_ref(jid)).await;
        let written = self.store.write(write).await;
        change.end(&written, &[]).await;
        written.map(drop)
    }
}

fn is_push(effect: &Effect) -> bool {
    matches!(effect, Effect::Push { .. } | Effect::PushRemoved { .. })
}

fn is_delivery(effect: &Effect) -> bool {
    matches!(effect, Effect::Deliver { .. })
}

/// Builds an empty `jabber:iq:roster` `<query/>` with this version.
pub fn roster_element(version: RosterVersion) -> Element {
    Element::new("query", ns::ROSTER).attr("ver", version.to_string())
}

/// Builds the payload of a roster push for one item.
pub fn push_payload(item: &Element, version: RosterVersion) -> Payload {
    Payload::from_element(&roster_element(version).child(item.clone()))
}

/// Builds the `<item/>` element of a roster item (RFC 6121 section 2.1.2).
pub fn item_element(item: &RosterItem) -> Element {
    let groups = item
        .groups
        .iter()
        .map(|group| Element::new("group", ns::ROSTER).text(group));
    Element::new("item", ns::ROSTER)
        .attr("jid", &item.contact)
        .attr_opt("name", (!item.name.is_empty()).then_some(&item.name))
        .attr("subscription", item.subscription.as_str())
        .attr_opt("ask", item.ask.then_some("subscribe"))
        .attr_opt("approved", item.approved.then_some("true"))
        .children(groups)
}

/// Builds the `<item/>` element that announces a contact's removal (RFC 6121 section 2.5.2).
pub fn removed_element(contact: &BareJid) -> Element {
    Element::new("item", ns::ROSTER)
        .attr("jid", contact)
        .attr("subscription", "remove")
}

/// Parses the subscription stanza as it was sent, or generates one if `sent` is `None`. It always
/// has bare JIDs (RFC 6121 section 3.1.2).
fn subscription_stanza(
    from: &BareJid,
    to: &BareJid,
    verb: SubscriptionType,
    sent: Option<&[u8]>,
) -> Option<Stanza> {
    if let Some(sent) = sent {
        return Stanza::read_trusted(sent)
            .inspect_err(
                |error| tracing::error!(%from, %to, ?error, "failed to parse a stored subscription request"),
            )
            .ok();
    }
    let type_ = match verb {
        SubscriptionType::Subscribe => Type::Subscribe,
        SubscriptionType::Subscribed => Type::Subscribed,
        SubscriptionType::Unsubscribe => Type::Unsubscribe,
        SubscriptionType::Unsubscribed => Type::Unsubscribed,
    };
    Some(
        Stanza::presence(type_)
            .with_from(from.jid())
            .with_to(to.jid()),
    )
}

fn accounts_of(effect: &Effect) -> [&BareJid; 2] {
    match effect {
        Effect::Push { owner, .. }
        | Effect::PushRemoved { owner, .. }
        | Effect::RequestLimitReached { owner } => [owner, owner],
        Effect::Deliver { from, to, .. }
        | Effect::SendPresence { from, to }
        | Effect::SendUnavailable { from, to } => [from, to],
    }
}
