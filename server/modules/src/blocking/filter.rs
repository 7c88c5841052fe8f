//! Filters stanzas from or to an account that has a block list or privacy lists. Stanzas that
//! bypass the hooks, or that only some sessions deny, are filtered on delivery (`Session::denies`).

use std::sync::Arc;

use cluster::Presence;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::account_cache::{AccountInfo, named_authors};
use meerkat_router::hooks::{RoutedStanza, Verdict};
use meerkat_router::{Router, is_answer_for_server};
use xmpp_core::{Element, ErrorType, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::leaving::{LeaveRequests, is_cancellation, is_leave_request, is_pubsub_cancellation};

pub fn outbound(
    account: &AccountInfo,
    routed: &RoutedStanza,
    leave_requests: &LeaveRequests,
    router: &Arc<Router>,
) -> Verdict {
    let stanza = &routed.stanza;
    let session = routed.session();
    let Some(to) = stanza.to.as_ref().filter(|to| !is_server(to, router)) else {
        return Verdict::Pass;
    };
    let resource = session.and_then(|session| session.jid.resource());
    if !account.denies(resource, Traffic::outbound(stanza), to) {
        return Verdict::Pass;
    }
    let is_room_presence = stanza.kind == Kind::Presence && router.has_rooms_at(to.domain());
    // Presence for a room carries the user's own nick, which may equal a blocked one.
    if is_room_presence && !account.denies(resource, Traffic::outbound(stanza), &to.to_bare()) {
        return Verdict::Pass;
    }
    let ends_presence = stanza.type_ == Type::Unavailable
        && (is_room_presence || session.is_some_and(|session| session.has_directed(to)));
    if ends_presence || is_cancellation(stanza) {
        return Verdict::Pass;
    }
    if is_leave_request(stanza) {
        return leave_requests.send(routed, to, router);
    }
    let error = StanzaError::not_acceptable().with_type(ErrorType::Cancel);
    if account.is_on_block_list(to) {
        // XEP-0191 section 3.3.
        return if is_answerable(stanza) {
            Verdict::Refuse(error.with_extra(Element::new("blocked", ns::BLOCKING_ERRORS)))
        } else {
            Verdict::Drop
        };
    }
    // XEP-0016 section 2.14: presence gets the error too.
    Verdict::Refuse(error)
}

pub fn inbound(account: &AccountInfo, stanza: &Stanza, router: &Router) -> Verdict {
    let is_from_server = stanza
        .from
        .as_ref()
        .is_none_or(|from| is_server(from, router));
    if is_from_server || !is_denied_everywhere(account, stanza, router) {
        return Verdict::Pass;
    }
    // These change the server's state, and reach no client.
    if is_cancellation(stanza) || is_pubsub_cancellation(stanza) || is_answer_for_server(stanza) {
        return Verdict::Pass;
    }
    // A service that relays a message may answer an error by removing the user.
    if is_answerable(stanza) && named_authors(stanza).next().is_none() {
        // The same error as for an offline account without offline storage.
        Verdict::Refuse(StanzaError::service_unavailable())
    } else {
        Verdict::Drop
    }
}

/// Returns whether the lists of all sessions that would receive the stanza deny it. Without such a
/// session, the default list applies (XEP-0016 section 2.2).
fn is_denied_everywhere(account: &AccountInfo, stanza: &Stanza, router: &Router) -> bool {
    let denies = |resource: Option<&str>| account.denies_stanza(resource, stanza);
    if account
        .privacy
        .as_ref()
        .is_none_or(|privacy| privacy.lists.active.is_empty())
    {
        return denies(None);
    }
    let entries = router.cluster().find(&account.jid);
    if let Some(addressed) = entries
        .iter()
        .find(|entry| stanza.to.as_ref() == Some(&entry.jid))
    {
        return denies(addressed.jid.resource());
    }
    let receivers = entries.iter().filter(|entry| match stanza.kind {
        Kind::Message => entry.presence == Presence::Willing,
        Kind::Presence => entry.presence != Presence::None,
        Kind::Iq => false,
    });
    let verdicts = receivers.map(|entry| denies(entry.jid.resource()));
    verdicts
        .reduce(|all, one| all && one)
        .unwrap_or_else(|| denies(None))
}

/// Returns whether `jid` is the server itself, which is never blocked, even if its domain is
/// listed.
fn is_server(jid: &Jid, router: &Router) -> bool {
    jid.local().is_none() && router.is_served(jid.domain())
}

/// Returns whether a blocked stanza gets an error reply. Errors, groupchat and presence do not.
fn is_answerable(stanza: &Stanza) -> bool {
    match stanza.kind {
        Kind::Message => !matches!(stanza.type_, Type::Error | Type::Groupchat),
        Kind::Iq => matches!(stanza.type_, Type::Get | Type::Set),
        Kind::Presence => false,
    }
}
