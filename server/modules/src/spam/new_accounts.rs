//! Limits the first contacts of self-registered accounts in their first days, and reports an account
//! that exceeds the limit. The count is stored with the account, so it holds across nodes.
//!
//! Any other account is looked up in the store once on each node, and then costs a bit test.
//!
//! A first contact is a message, a subscription request, a call, directed presence with a status, a
//! private message in a room, an invitation, or adding a member to a room or a subscriber to a
//! node. Joining a room, writing to all its occupants and empty OMEMO messages do not count.

use std::sync::Arc;

use ahash::HashMap;
use arc_swap::ArcSwap;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::reports::Report;
use meerkat_router::boundary::Boundary;
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use meerkat_router::session::Session;
use meerkat_router::{Router, is_normal, retry_later_error};
use meerkat_services::accounts::Outsider;
use meerkat_services::groups::Groups;
use meerkat_services::reports::{Reporter, Reports};
use meerkat_services::spam::new_accounts::{Count, NewAccount};
use meerkat_storage::{AccountNumber, StoreError};
use meerkat_telemetry::limit::LimitKind;
use parking_lot::RwLock;
use xmpp_core::{BareJid, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::recent::Recent;
use super::{approach, invitees};

/// A registration marks its account after it has created it, so a younger account may yet be marked.
const MARKED_WITHIN: Millis = 10_000;
/// The set of established accounts is cleared at this number of words, each for 64 accounts.
const MAX_WORDS: usize = 1 << 18;
const HOUR: Millis = 3_600_000;

pub struct NewAccounts {
    live: Arc<ArcSwap<Config>>,
    groups: Arc<Groups>,
    /// A bitmap of the accounts that are not new. None becomes new again.
    established: RwLock<HashMap<u64, u64>>,
    /// The pairs of a new account and a peer that is no stranger to it. They spare reads.
    acquainted: Recent,
    reports: Reports,
}

impl OnSent for NewAccounts {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let routed = &*routed;
        let Some(account) = &routed.sender_account else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let limit = self.limit_for(account);
        let Some(limit) = limit.filter(|_| routed.is_subject_to(Boundary::Spam)) else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let stanza = &routed.stanza;
        let Some(to) = stanza.to.as_ref().or(stanza.from.as_ref()) else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let subscribers = approach::subscribed_by_owner(stanza);
        let mut peers = Vec::from_iter(subscribers.iter().map(Jid::to_bare));
        peers.extend(addressee(routed, to, router));
        peers.retain(|peer| self.may_be_stranger(account, peer, router));
        if peers.is_empty() && !may_invite(stanza, to, router) {
            return MaybeReady::Now(Verdict::Pass);
        }
        MaybeReady::later(async move {
            // An outage must not stop the other accounts, whose messages may need no store.
            if !self.is_new(account, router).await.unwrap_or(false) {
                return Verdict::Pass;
            }
            let counted = self.count(account, peers, stanza, to, limit, router);
            (counted.await).unwrap_or_else(|_| Verdict::Refuse(retry_later_error()))
        })
    }
}

/// Notes who has written to a new account, so that its replies are not counted.
impl OnReceived for NewAccounts {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let routed = &*routed;
        let account = (routed.recipient.as_ref()).filter(|it| self.limit_for(it).is_some());
        let Some((account, author)) =
            account.and_then(|it| Some((it, author(&routed.stanza, &it.jid, router)?)))
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        if !self.may_be_stranger(account, &author, router) {
            return MaybeReady::Now(Verdict::Pass);
        }
        MaybeReady::later(async move {
            // After a failure the message passes, and the reply counts as a first contact.
            if self.is_new(account, router).await.unwrap_or(false)
                && (NewAccount::add_peer(router, account.number, &author).await).is_ok()
            {
                self.acquainted.add((account.number, &author), router.now());
            }
            Verdict::Pass
        })
    }
}

impl NewAccounts {
    pub fn new(live: Arc<ArcSwap<Config>>, groups: Arc<Groups>) -> NewAccounts {
        NewAccounts {
            live,
            groups,
            established: RwLock::default(),
            acquainted: Recent::default(),
            reports: Reports::default(),
        }
    }

    /// Returns the limit, unless it is off or this node knows that the account is not new.
    fn limit_for(&self, account: &AccountInfo) -> Option<u64> {
        let limit = self.live.load().new_account_limit(account.jid.domain())?;
        let (word, bit) = position(account.number);
        let is_established = (self.established.read().get(&word)).is_some_and(|it| it & bit != 0);
        (!is_established && !account.is_guest()).then_some(limit)
    }

    async fn is_new(&self, account: &AccountInfo, router: &Router) -> Result<bool, StoreError> {
        let (days, now) = (self.live.load().modules.spam.new_account_days, router.now());
        match NewAccount::read(router, account.number).await? {
            Some(record) if record.is_new(days, now) => return Ok(true),
            Some(_) => NewAccount::remove(router, account.number).await?,
            None => {
                let stored = router.store().account(&account.jid).await?;
                let Some(stored) = stored else {
                    return Ok(false);
                };
                // The server can stop between an account's creation and its record.
                if (Outsider::of(router, &stored).await?).is_some_and(|it| it.is_new(days, now)) {
                    let config = self.live.load_full();
                    Box::pin(NewAccount::mark(router, &config, &account.jid, None)).await;
                    return Ok(true);
                }
                if stored.created.abs_diff(now) < MARKED_WITHIN {
                    return Ok(false);
                }
            }
        }
        let (word, bit) = position(account.number);
        let mut established = self.established.write();
        if established.len() >= MAX_WORDS {
            established.clear();
        }
        *established.entry(word).or_default() |= bit;
        Ok(false)
    }

    /// Returns false for the peers that never count and need no lookup. A roster item alone proves
    /// nothing, because the account can add any.
    fn may_be_stranger(&self, account: &AccountInfo, peer: &Jid, router: &Router) -> bool {
        let bare = peer.bare();
        let is_contact = || {
            let contact = account
                .has_roster()
                .then(|| account.contact(&bare))
                .flatten();
            contact.is_some_and(|it| it.subscription.from() || it.subscription.to())
        };
        !(bare == account.jid
            || is_contact()
            || (peer.is_domain() && router.is_ours(peer.domain()))
            || self.live.load().general.admins.contains(&bare)
            || self
                .acquainted
                .contains((account.number, peer), router.now()))
    }

    /// Counts the strangers whom a stanza reaches: all of them, or none if it is refused.
    async fn count(
        &self,
        account: &AccountInfo,
        mut peers: Vec<Jid>,
        stanza: &Stanza,
        to: &Jid,
        limit: u64,
        router: &Arc<Router>,
    ) -> Result<Verdict, StoreError> {
        if may_invite(stanza, to, router) {
            let invitees = invitees(stanza, &to.bare(), router).await?;
            peers.extend(invitees.iter().map(Jid::to_bare));
        }
        peers.retain(|peer| self.may_be_stranger(account, peer, router));
        let mut requests = Vec::new();
        if account.requests > 0 && !peers.is_empty() {
            requests = router.store().subscription_requests(account.number).await?;
        }
        let mut strangers = Vec::new();
        for peer in &peers {
            let has_asked = requests
                .iter()
                .any(|(from, _)| from.as_str() == peer.as_str());
            if !has_asked && !self.shares_group(account, &peer.bare(), router).await? {
                strangers.push(peer.clone());
            }
        }
        if strangers.is_empty() {
            return Ok(Verdict::Pass);
        }
        let (until, is_first) =
            match NewAccount::count(router, account.number, &strangers, limit).await? {
                Count::Within => {
                    for peer in &strangers {
                        self.acquainted.add((account.number, peer), router.now());
                    }
                    return Ok(Verdict::Pass);
                }
                Count::Exceeded { until, is_first } => (until, is_first),
            };
        (router.metrics()).limit_reached(LimitKind::NewAccountContactsPerDay);
        if is_first {
            self.report(account, limit, router).await;
        }
        let hours = until.saturating_sub(router.now()).div_ceil(HOUR);
        let text = format!(
            "your new account has reached its daily limit of first contacts ({limit}); the count restarts within {hours} h"
        );
        Ok(Verdict::Refuse(
            StanzaError::policy_violation().with_text(text),
        ))
    }

    /// A group of everyone does not count, because it would exempt the whole domain.
    async fn shares_group(
        &self,
        account: &AccountInfo,
        peer: &BareJid,
        router: &Router,
    ) -> Result<bool, StoreError> {
        let groups = self.groups.cached(account.jid.domain());
        let Some(groups) = groups.filter(|_| peer.domain() == account.jid.domain()) else {
            return Ok(false);
        };
        let other = router.accounts().find(peer).get().await?;
        Ok(other.is_some_and(|other| {
            (groups.of_member(&account.jid, account.number))
                .any(|(_, group)| !group.everyone && group.has_member(peer, other.number))
        }))
    }

    async fn report(&self, account: &AccountInfo, limit: u64, router: &Arc<Router>) {
        tracing::info!(jid = %account.jid, limit, "a new account has exceeded its limit of first contacts");
        let report = Report {
            time: router.now(),
            jid: account.jid.jid(),
            reason: "spam".to_owned(),
            text: format!(
                "This new account has exceeded its daily limit of first contacts ({limit})."
            ),
            stanza_ids: Vec::new(),
            rooms: Default::default(),
        };
        let (reports, config) = ([report], self.live.load_full());
        let reporter = Reporter::Server { about: account };
        self.reports
            .submit(reporter, &reports, &config, router)
            .await;
    }
}

/// Returns the person whom a stanza addresses: a bare JID, or the JID of a room's occupant.
fn addressee(routed: &RoutedStanza, to: &Jid, router: &Router) -> Option<Jid> {
    let stanza = &routed.stanza;
    if router.has_rooms_at(to.domain()) {
        let is_private = stanza.kind == Kind::Message || stanza.type_ == Type::Set;
        return (to.is_full() && is_private && !stanza.is_error()).then(|| to.clone());
    }
    let is_remote = !router.is_served(to.domain());
    // Only the session's directed presence tells a remote room from a user.
    let is_occupant = || is_remote && routed.session().is_some_and(|it| has_joined(it, to));
    let is_contact = match (stanza.kind, stanza.type_) {
        (_, Type::Error) => false,
        // No server delivers this to a user (RFC 6121 section 8.5.2.1.1).
        (_, Type::Groupchat) => to.is_full(),
        (Kind::Message, _) => !approach::is_key_transport(stanza),
        (_, Type::Subscribe) => true,
        // A call, for example.
        (_, Type::Set) => to.is_full(),
        // Clients send directed presence without text by themselves.
        (Kind::Presence, Type::None | Type::Unavailable) => {
            let is_join = is_remote && to.is_full() && stanza.payload.has("x", ns::MUC);
            return (stanza.payload.has("status", ns::CLIENT) && !is_join && !is_occupant())
                .then(|| to.to_bare());
        }
        _ => false,
    };
    is_contact.then(|| {
        if is_occupant() {
            to.clone()
        } else {
            to.to_bare()
        }
    })
}

/// Returns whether a stanza may make a room, here or on another server, notify other users.
fn may_invite(stanza: &Stanza, to: &Jid, router: &Router) -> bool {
    let is_for_room = || to.is_bare() && !router.is_served(to.domain());
    match (stanza.kind, stanza.type_) {
        (Kind::Message, _) => stanza.payload.has("x", ns::MUC_USER) && is_for_room(),
        (_, Type::Set) => is_for_room(),
        _ => false,
    }
}

/// Returns the person who has written a message, as [`addressee`] names the recipient of a reply.
fn author(stanza: &Stanza, account: &BareJid, router: &Router) -> Option<Jid> {
    let is_personal = stanza.type_ == Type::Chat || is_normal(stanza.type_);
    let from = (stanza.from.as_ref()).filter(|_| stanza.kind == Kind::Message && is_personal)?;
    let is_local_room = router.has_rooms_at(from.domain());
    if is_local_room && from.is_bare() {
        // A remote room could name anyone as the inviter.
        return approach::inviter(stanza).as_ref().map(Jid::to_bare);
    }
    if !approach::is_written_by_user(stanza) {
        return None;
    }
    let sessions = router.local_sessions_of(account);
    let is_occupant = is_local_room || sessions.iter().any(|it| has_joined(it, from));
    Some(if is_occupant {
        from.clone()
    } else {
        from.to_bare()
    })
}

/// Returns whether a full JID is in a remote room that the session has joined.
fn has_joined(session: &Session, occupant: &Jid) -> bool {
    let is_own_nick = |it: &Jid| it.is_full() && it.bare_str() == occupant.bare_str();
    occupant.is_full() && session.directed().iter().any(is_own_nick)
}

/// Returns an account's word and bit in the bitmap.
fn position(account: AccountNumber) -> (u64, u64) {
    (account.0 / 64, 1 << (account.0 % 64))
}
