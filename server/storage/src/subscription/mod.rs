//! Presence subscriptions, following the complete state tables of RFC 6121 appendix A.
//!
//! Pure functions operate on the roster items of both parties. When both are local, they also
//! compute the whole exchange that one presence stanza triggers.
//!
//! In one transaction, a store loads the local [`Side`]s into a [`Pair`], applies the stanza to the
//! pair, and writes back each side that has [`Side::changed`] set.

pub(crate) mod table;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::{RosterItem, RosterLimits, RosterVersion, StoreError, Subscription, WriteResult};
use table::{State, inbound, outbound};

/// The type of a subscription presence stanza (RFC 6121 section 3).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SubscriptionType {
    /// Requests a subscription to the recipient's presence.
    Subscribe,
    /// Approves or pre-approves the recipient's request.
    Subscribed,
    /// Cancels the sender's subscription to the recipient.
    Unsubscribe,
    /// Denies the recipient's request, or cancels its subscription.
    Unsubscribed,
}

/// An action to perform after the transaction has committed.
///
/// Effects must be performed in the order given, which is that of RFC 6121. A client's own change
/// is pushed to its account first. An inbound stanza MUST be delivered before its roster push
/// (sections 3.1.6, 3.2.3 and 3.3.3). `unavailable` precedes `unsubscribed` (section 3.2.2), and
/// presence follows `subscribed` (section 3.1.5).
#[derive(Debug, Clone, PartialEq)]
pub enum Effect {
    /// A roster push to the owner's interested resources.
    Push {
        /// The account whose roster changed.
        owner: BareJid,
        /// The new state of the item.
        item: RosterItem,
        /// The roster version after the change.
        version: RosterVersion,
    },
    /// A roster push with `subscription='remove'`.
    PushRemoved {
        /// The account whose roster changed.
        owner: BareJid,
        /// The removed contact.
        contact: BareJid,
        /// The roster version after the change.
        version: RosterVersion,
    },
    /// Delivery of a subscription stanza. For a local recipient, `subscribe` goes to the available
    /// resources and the other types to the interested resources. For a remote recipient, the
    /// stanza goes to its server.
    Deliver {
        /// The sender.
        from: BareJid,
        /// The recipient.
        to: BareJid,
        /// The type of the stanza.
        verb: SubscriptionType,
        /// The original stanza, or `None` if the server generates it.
        stanza: Option<Bytes>,
    },
    /// `from` sends the current presence of each of its resources to `to` (RFC 6121 section 3.1.5).
    SendPresence {
        /// The account whose presence is sent.
        from: BareJid,
        /// The subscriber.
        to: BareJid,
    },
    /// `from` sends `unavailable` for each of its available resources to `to` (section 3.2.2).
    SendUnavailable {
        /// The account whose resources appear offline.
        from: BareJid,
        /// The former subscriber.
        to: BareJid,
    },
    /// A request was dropped because its recipient has reached the limit of pending requests.
    RequestLimitReached {
        /// The recipient of the request.
        owner: BareJid,
    },
}

/// The state of a contact in a local roster after a change. It lets a cache update its copy of the
/// roster without reloading it.
#[derive(Debug, Clone, PartialEq)]
pub struct RosterDelta {
    /// The account that owns the roster.
    pub owner: BareJid,
    /// The contact whose state is described.
    pub contact: BareJid,
    /// The subscription state and the pending-out flag, or `None` if the contact is not a roster
    /// item.
    pub item: Option<(Subscription, bool)>,
    /// The roster version before the change.
    pub since: RosterVersion,
    /// The roster version after the change.
    pub version: RosterVersion,
    /// The change in the owner's number of pending inbound requests.
    pub requests: i32,
}

/// One local account's view of the other party, which the store loads and later writes back.
#[derive(Debug, Clone)]
pub struct Side {
    /// The entry for the other party, if there is one.
    pub item: Option<RosterItem>,
    /// The current roster version.
    pub version: RosterVersion,
    /// The number of listed items in the roster.
    pub listed: u32,
    /// The number of pending requests from unlisted contacts.
    pub requests: u32,
    /// True if `item` must be written back, or its row deleted if it is `None`.
    pub changed: bool,
    /// True if the change is visible to clients. `version` is then the new version of the item or
    /// of its tombstone.
    pub pushed: bool,
    /// The version and the pending-in flag at load time.
    since: RosterVersion,
    had_request: bool,
}

/// One party of a subscription, before its state is loaded.
#[derive(Debug, Clone)]
pub struct PartyJid {
    /// The party's JID.
    pub jid: BareJid,
    /// True if this server serves the JID's domain.
    pub is_local: bool,
}

impl PartyJid {
    /// Creates a party.
    pub fn new(jid: BareJid, is_local: bool) -> PartyJid {
        PartyJid { jid, is_local }
    }
}

/// One party of a subscription, with its stored state.
#[derive(Debug, Clone)]
pub struct Party {
    /// The party's JID.
    pub jid: BareJid,
    /// The location of the party's roster.
    pub home: RosterLocation,
}

/// The location of a party's roster.
#[derive(Debug, Clone)]
pub enum RosterLocation {
    /// On another server, which handles its own side.
    Remote,
    /// On a local domain, but the account does not exist. Stanzas for it are ignored
    /// (section 8.5.1).
    Missing,
    /// In this store.
    Local(Side),
}

/// The two parties of one subscription.
#[derive(Debug, Clone)]
pub struct Pair {
    /// The party that sends the stanza or removes the item.
    pub from: Party,
    /// The other party.
    pub to: Party,
    /// The limits that apply to both rosters.
    pub limits: RosterLimits,
}

impl Pair {
    /// Applies a subscription stanza sent by `from`. Fails with `Full` if that would exceed the
    /// item limit of its roster. A request that exceeds the request limit of `to` is silently
    /// dropped.
    pub fn send(
        &mut self,
        verb: SubscriptionType,
        stanza: &Bytes,
    ) -> Result<Vec<Effect>, StoreError> {
        let mut effects = Vec::new();
        // An account is implicitly subscribed to itself (section 4.3.2), and an explicit state
        // could only contradict that.
        if self.from.jid == self.to.jid {
            return Ok(effects);
        }
        let from = self.from.jid.clone();
        let to = self.to.jid.clone();
        match &mut self.from.home {
            RosterLocation::Missing => return Ok(effects),
            RosterLocation::Remote => {
                self.deliver_and_reply(verb, stanza, &mut effects);
                return Ok(effects);
            }
            RosterLocation::Local(side) => {
                let before = State::of(side.item.as_ref());
                let after = outbound(before, verb);
                if side.set_own(&to, after.state, self.limits)? {
                    effects.extend(side.push(&from));
                }
                if !after.route {
                    return Ok(effects);
                }
                // Section 3.2.2: send this while `to` is still subscribed. A mere requester must
                // not learn of any resource.
                if verb == SubscriptionType::Unsubscribed && before.from {
                    effects.push(Effect::SendUnavailable {
                        from: from.clone(),
                        to: to.clone(),
                    });
                }
            }
        }
        self.deliver_and_reply(verb, stanza, &mut effects);
        if verb == SubscriptionType::Subscribed {
            effects.push(Effect::SendPresence { from, to });
        }
        Ok(effects)
    }

    /// Removes `to` from the roster of `from` (section 2.5.2). Fails with `Conflict` if there is no
    /// such item.
    pub fn remove(&mut self) -> Result<Vec<Effect>, StoreError> {
        let mut effects = Vec::new();
        let RosterLocation::Local(side) = &mut self.from.home else {
            return Err(StoreError::no_account(&self.from.jid));
        };
        if !side.item.as_ref().is_some_and(|item| item.listed) {
            return Err(StoreError::no_item(&self.to.jid));
        }
        let before = State::of(side.item.as_ref());
        side.item = None;
        side.changed = true;
        side.pushed = true;
        side.version.counter += 1;
        effects.push(Effect::PushRemoved {
            owner: self.from.jid.clone(),
            contact: self.to.jid.clone(),
            version: side.version,
        });
        self.cancel_both(before, &mut effects);
        Ok(effects)
    }

    /// Handles the deletion of the account `from`. For `to`, this looks like a roster removal. The
    /// side of `from` is not written back, because its rows are deleted with the account.
    pub fn remove_account(&mut self) -> Vec<Effect> {
        let mut effects = Vec::new();
        if let RosterLocation::Local(side) = &self.from.home {
            let before = State::of(side.item.as_ref());
            self.from.home = RosterLocation::Missing;
            self.cancel_both(before, &mut effects);
        }
        effects
    }

    /// Builds the result of the write, with the new state of each local side.
    pub fn written(&self, effects: Vec<Effect>) -> WriteResult {
        let standing = |own: &Party, other: &Party| match &own.home {
            RosterLocation::Local(side) => Some(side.delta(&own.jid, &other.jid)),
            RosterLocation::Remote | RosterLocation::Missing => None,
        };
        let standings = [
            standing(&self.from, &self.to),
            standing(&self.to, &self.from),
        ];
        WriteResult::Effects(effects, standings.into_iter().flatten().collect())
    }

    /// Cancels the subscriptions in both directions, including pending requests. A leftover request
    /// could later be granted to a user who does not want it.
    fn cancel_both(&mut self, before: State, effects: &mut Vec<Effect>) {
        if self.from.jid == self.to.jid {
            return;
        }
        if before.to || before.pending_out {
            self.deliver_and_reply(SubscriptionType::Unsubscribe, &Bytes::new(), effects);
        }
        if before.from {
            let from = self.from.jid.clone();
            let to = self.to.jid.clone();
            effects.push(Effect::SendUnavailable { from, to });
        }
        if before.from || before.pending_in {
            self.deliver_and_reply(SubscriptionType::Unsubscribed, &Bytes::new(), effects);
        }
    }

    /// Applies the stanza to `to`, and then any automatic reply that the tables require to `from`.
    fn deliver_and_reply(
        &mut self,
        verb: SubscriptionType,
        stanza: &Bytes,
        effects: &mut Vec<Effect>,
    ) {
        let subscribed_before = match &self.to.home {
            RosterLocation::Local(side) => State::of(side.item.as_ref()).from,
            _ => false,
        };
        let reply = receive(
            &mut self.to,
            &self.from.jid,
            verb,
            stanza,
            self.limits,
            effects,
        );
        let Some(reply) = reply else { return };
        let from = self.from.jid.clone();
        let to = self.to.jid.clone();
        // Section 3.3.3: the former subscriber receives unavailable presence from all resources.
        if reply == SubscriptionType::Unsubscribed && subscribed_before {
            effects.push(Effect::SendUnavailable {
                from: to.clone(),
                to: from.clone(),
            });
        }
        receive(
            &mut self.from,
            &to,
            reply,
            &Bytes::new(),
            self.limits,
            effects,
        );
        if reply == SubscriptionType::Subscribed {
            effects.push(Effect::SendPresence { from: to, to: from });
        }
    }
}

/// Applies an inbound stanza to one party. Returns the automatic reply of its server, if any.
fn receive(
    party: &mut Party,
    sender: &BareJid,
    verb: SubscriptionType,
    stanza: &Bytes,
    limits: RosterLimits,
    effects: &mut Vec<Effect>,
) -> Option<SubscriptionType> {
    let request = (verb == SubscriptionType::Subscribe).then(|| stanza.clone());
    let deliver = |to: &BareJid| {
        let from = sender.clone();
        let to = to.clone();
        let stanza = (!stanza.is_empty()).then(|| stanza.clone());
        Effect::Deliver {
            from,
            to,
            verb,
            stanza,
        }
    };
    let side = match &mut party.home {
        RosterLocation::Missing => return None,
        RosterLocation::Remote => {
            effects.push(deliver(&party.jid));
            return None;
        }
        RosterLocation::Local(side) => side,
    };
    let after = inbound(State::of(side.item.as_ref()), verb);
    if after.state.pending_in && side.item.is_none() && side.requests >= limits.requests {
        effects.push(Effect::RequestLimitReached {
            owner: party.jid.clone(),
        });
        return None;
    }
    let shown = side.set(
        sender,
        after.state,
        request.as_ref().unwrap_or(&Bytes::new()),
    );
    if after.deliver {
        effects.push(deliver(&party.jid));
    }
    if shown {
        effects.extend(side.push(&party.jid));
    }
    after.reply
}

impl Side {
    /// Creates an unmodified side from the stored state.
    pub fn new(
        version: RosterVersion,
        item: Option<RosterItem>,
        listed: u32,
        requests: u32,
    ) -> Side {
        let was_asked = item.as_ref().is_some_and(|item| item.request.is_some());
        Side {
            item,
            version,
            listed,
            requests,
            changed: false,
            pushed: false,
            since: version,
            had_request: was_asked,
        }
    }

    fn delta(&self, owner: &BareJid, contact: &BareJid) -> RosterDelta {
        let item = self.item.as_ref();
        let is_asked = item.is_some_and(|item| item.request.is_some());
        RosterDelta {
            owner: owner.clone(),
            contact: contact.clone(),
            item: item
                .filter(|item| item.listed)
                .map(|item| (item.subscription, item.ask)),
            since: self.since,
            version: self.version,
            requests: i32::from(is_asked) - i32::from(self.had_request),
        }
    }

    /// Applies the owner's own action, which may add the contact to the roster.
    fn set_own(
        &mut self,
        contact: &BareJid,
        state: State,
        limits: RosterLimits,
    ) -> Result<bool, StoreError> {
        let listed = self.item.as_ref().is_some_and(|item| item.listed);
        if state.is_listed() && !listed && self.listed >= limits.items {
            return Err(StoreError::roster_full(limits.items));
        }
        Ok(self.set(contact, state, &Bytes::new()))
    }

    /// Moves the item to `state` by creating it, updating it, or dropping an entry that held only a
    /// request. Returns true, and increments the version, if the change is visible to clients.
    fn set(&mut self, contact: &BareJid, state: State, stanza: &Bytes) -> bool {
        let before = self.item.clone();
        let mut item = self
            .item
            .take()
            .unwrap_or_else(|| RosterItem::unlisted(contact.clone()));
        state.write_to(&mut item, stanza);
        item.listed |= state.is_listed();
        if item.listed || item.request.is_some() {
            self.item = Some(item);
        }
        self.changed |= self.item != before;
        let shown = !RosterItem::same_for_client(before.as_ref(), self.item.as_ref());
        if shown {
            self.version.counter += 1;
            self.pushed = true;
        }
        shown
    }

    fn push(&self, owner: &BareJid) -> Option<Effect> {
        let item = self.item.clone()?;
        Some(Effect::Push {
            owner: owner.clone(),
            item,
            version: self.version,
        })
    }
}

impl RosterDelta {
    /// Returns the state after an item was set directly, which increments the version by one and
    /// leaves any pending request unchanged.
    pub fn of_item(owner: BareJid, item: &RosterItem, version: RosterVersion) -> RosterDelta {
        let since = RosterVersion {
            counter: version.counter.saturating_sub(1),
            ..version
        };
        let contact = item.contact.clone();
        let now = Some((item.subscription, item.ask));
        RosterDelta {
            owner,
            contact,
            item: now,
            since,
            version,
            requests: 0,
        }
    }
}

#[cfg(test)]
mod tests;
