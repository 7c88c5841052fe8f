//! Whether an account knows a sender. Only the user's own actions count, so a pending subscription
//! request, a received message or an app's automatic receipt does not.

use std::sync::Arc;
use std::time::Duration;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::{MaybeReady, OnSent, RoutedStanza, Verdict};
use meerkat_router::peers::NodeCommand;
use meerkat_router::{Router, retry_later_error};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, RemoteJidHash, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, ErrorType, Jid, Kind, Stanza, Type, ns};

use super::approach::{is_call, is_written_by_user};
use super::requested::{Changes, is_requested};
use super::{SpamFilter, StoreFailed};
use crate::pubsub::Request;

/// Reports whether an account has joined or written to a remote JID through a node.
const HAS_APPROACHED: NodeCommand<Approach, bool> = NodeCommand::new("hasApproached");
pub(super) const PEER_TIMEOUT: Duration = Duration::from_secs(2);
/// The pages of sent messages that are searched for one that the user wrote. It is usually among
/// the newest.
const ARCHIVE_PAGES: [usize; 4] = [8, 250, 250, 250];

/// Notes the stanzas to other servers that ask for messages in return.
impl OnSent for SpamFilter {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let stanza = &routed.stanza;
        let (Some(account), Some(from), Some(to)) =
            (&routed.sender_account, &stanza.from, &stanza.to)
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        if router.is_ours(to.domain()) {
            return MaybeReady::Now(Verdict::Pass);
        }
        let is_screening = self.guards_strangers() || !self.lists.is_empty();
        if is_screening {
            let is_archive_query = stanza.kind == Kind::Iq && stanza.payload.has_ns(ns::MAM);
            if is_written_by_user(stanza) || is_archive_query || is_call(stanza) {
                (self.recent).add((from.bare_str(), to.bare_str()), router.now());
            }
            self.await_answer(stanza, from, to, router);
        }
        // A request outlasts the settings, so it is stored even while nothing is refused.
        let Some(changes) = Changes::of_request(stanza, to).filter(|_| !account.is_guest()) else {
            return MaybeReady::Now(Verdict::Pass);
        };
        MaybeReady::later(async move {
            match changes.store(account.number, router).await {
                Ok(()) => Verdict::Pass,
                Err(_) if is_screening => Verdict::Refuse(retry_later_error()),
                Err(error) => {
                    tracing::warn!(jid = %account.jid, %error, "failed to store a remote feed or registration");
                    Verdict::Pass
                }
            }
        })
    }
}

#[derive(Serialize, Deserialize)]
struct Approach {
    account: BareJid,
    /// The user or room on another server.
    peer: BareJid,
}

impl SpamFilter {
    /// Returns whether the account knows the sender of a stanza, or has asked for the stanza.
    pub(super) async fn wants(
        &self,
        account: &BareJid,
        stanza: &Stanza,
        from: &Jid,
        router: &Arc<Router>,
    ) -> Result<bool, StoreFailed> {
        let Some(info) = router.accounts().find(account).get().await? else {
            return Ok(false);
        };
        let may_be_from_room = stanza.kind == Kind::Message
            && stanza.type_ != Type::Chat
            && from.is_bare()
            && !from.is_domain();
        Ok(is_capability_query(&info, stanza, from)
            || self.knows(account, &from.bare(), router).await?
            || is_requested(info.number, stanza, from, router).await?
            || (may_be_from_room && self.has_bookmark(info, &from.bare(), router).await?))
    }

    async fn has_bookmark(
        &self,
        account: Arc<AccountInfo>,
        room: &BareJid,
        router: &Arc<Router>,
    ) -> Result<bool, StoreFailed> {
        let Some(pep) = &self.pep else {
            return Ok(false);
        };
        let mut request = Request::new(pep, account.jid.clone(), Some(account), router);
        match Box::pin(request.has_bookmark(room)).await {
            Err(error) if error.type_ == ErrorType::Wait => Err(StoreFailed),
            found => Ok(found.unwrap_or(false)),
        }
    }

    /// Returns whether the account has the sender or its gateway in the roster, has joined it as a
    /// room, or has written to it. A missing account knows no one.
    pub(super) async fn knows(
        &self,
        account: &BareJid,
        sender: &BareJid,
        router: &Arc<Router>,
    ) -> Result<bool, StoreError> {
        let Some(info) = router.accounts().find(account).get().await? else {
            return Ok(false);
        };
        let gateway = BareJid::new(None, sender.domain()).ok();
        Ok(info.contact(sender).is_some()
            || gateway.is_some_and(|gateway| info.contact(&gateway).is_some())
            || self.has_approached(account, sender, router).await
            || has_archived_message(info.number, sender, router).await?)
    }

    /// Asks [`SpamFilter::has_approached_here`] of each node with a session of the account.
    pub(super) async fn has_approached(
        &self,
        account: &BareJid,
        peer: &BareJid,
        router: &Arc<Router>,
    ) -> bool {
        if self.has_approached_here(account, peer, router) {
            return true;
        }
        for node in router.peers().nodes_of(account) {
            let query = Approach {
                account: account.clone(),
                peer: peer.clone(),
            };
            let answer = HAS_APPROACHED.run_on(router, node, &query, PEER_TIMEOUT);
            if answer.await == Some(true) {
                // Otherwise each message of a remote room would wait for that node.
                self.recent
                    .add((account.as_str(), peer.as_str()), router.now());
                return true;
            }
        }
        false
    }

    pub(super) fn handle_approach_queries(self: &Arc<Self>, router: &Router) {
        HAS_APPROACHED.handle(router, self, |filter, router, query| {
            std::future::ready(filter.has_approached_here(&query.account, &query.peer, &router))
        });
    }

    /// Returns whether the account, on this node, has directed presence to a remote JID such as a
    /// room, is in it as a local room, or has recently written to it.
    fn has_approached_here(&self, account: &BareJid, peer: &BareJid, router: &Router) -> bool {
        self.recent
            .contains((account.as_str(), peer.as_str()), router.now())
            || router.local_sessions_of(account).iter().any(|session| {
                let directed = session.directed();
                directed.iter().any(|to| to.bare_str() == peer.as_str())
                    || (router.has_rooms_at(peer.domain())
                        && self.rooms.joined_by(session).contains(peer))
            })
    }
}

/// A contact's server asks for a client's capabilities to select its PEP events (XEP-0163
/// section 4.2), and some do so in their own name.
fn is_capability_query(account: &AccountInfo, stanza: &Stanza, from: &Jid) -> bool {
    stanza.type_ == Type::Get
        && from.is_domain()
        && (stanza.payload.first()).is_some_and(|query| query.ns == ns::DISCO_INFO)
        && (account.contacts().iter()).any(|contact| contact.jid.domain() == from.domain())
}

async fn has_archived_message(
    account: AccountNumber,
    to: &BareJid,
    router: &Router,
) -> Result<bool, StoreError> {
    let mut filter = ArchiveFilter {
        with: Some(RemoteJidHash::of(to)),
        sent: true,
        ..ArchiveFilter::default()
    };
    for size in ARCHIVE_PAGES {
        let page = router
            .store()
            .archived(account, &filter, PageEnd::Newest, size);
        let page = page.await?;
        let mut stanzas = page
            .iter()
            .filter_map(|it| Stanza::read_trusted(&it.stanza).ok());
        if stanzas.any(|stanza| is_written_by_user(&stanza)) {
            return Ok(true);
        }
        if page.len() < size {
            break;
        }
        filter.before = page.iter().map(|message| message.id).min();
    }
    Ok(false)
}
