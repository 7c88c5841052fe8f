//! Filters stanzas from or to an account that has a block list or privacy lists. Stanzas that
//! bypass the hooks, or that only some sessions deny, are filtered on delivery (`Session::denies`).

use cluster::Presence;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::hooks::{RoutedStanza, Verdict};
use xmpp_core::{Element, ErrorType, Jid, Kind, Stanza, StanzaError, Type, ns};

pub fn outbound(account: &AccountInfo, routed: &RoutedStanza, router: &Router) -> Verdict {
    let stanza = &routed.stanza;
    let session = routed.session();
    let Some(to) = stanza.to.as_ref().filter(|to| !is_server(to, router)) else {
        return Verdict::Pass;
    };
    let resource = session.and_then(|session| session.jid.resource());
    if !account.denies(resource, Traffic::outbound(stanza), to) {
        return Verdict::Pass;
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
    // A session that has hidden its presence must still be able to leave the rooms that it had
    // joined.
    let is_leaving = stanza.type_ == Type::Unavailable
        && (router.has_rooms_at(to.domain())
            || session.is_some_and(|session| session.has_directed(to)));
    // XEP-0016 section 2.14: presence gets the error too.
    if is_leaving {
        Verdict::Pass
    } else {
        Verdict::Refuse(error)
    }
}

pub fn inbound(account: &AccountInfo, stanza: &Stanza, router: &Router) -> Verdict {
    let Some(from) = stanza.from.as_ref().filter(|from| !is_server(from, router)) else {
        return Verdict::Pass;
    };
    match (
        is_denied_everywhere(account, stanza, from, router),
        is_answerable(stanza),
    ) {
        (false, _) => Verdict::Pass,
        (true, false) => Verdict::Drop,
        // The same error as for an offline account without offline storage.
        (true, true) => Verdict::Refuse(StanzaError::service_unavailable()),
    }
}

/// Returns whether the lists of all sessions that would receive the stanza deny it. Without such a
/// session, the default list applies (XEP-0016 section 2.2).
fn is_denied_everywhere(
    account: &AccountInfo,
    stanza: &Stanza,
    from: &Jid,
    router: &Router,
) -> bool {
    let denies = |resource: Option<&str>| account.denies(resource, Traffic::inbound(stanza), from);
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
