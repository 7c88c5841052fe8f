//! Reading and changing a block list (XEP-0191 sections 3.2 to 3.5).

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::{Iq, IqResult};
use meerkat_router::peers::PushTransition;
use meerkat_router::session::{Delivery, PutResult, Session, Wants};
use meerkat_router::{Router, stanza_error};
use meerkat_storage::refusal::KEY_BYTES;
use meerkat_storage::{AccountNumber, SmallTableWrite, StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Element, Jid, Payload, StanzaError, ns};

/// Returns the block list, and subscribes the session to later changes (section 3.2).
pub async fn get(account: &AccountInfo, iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
    if let Some(session) = iq.session {
        session.begin_list(Wants::Blocklist);
    }
    // `account` is from before `begin_list`, so it may lack a change that is not pushed either.
    let blocked = match router.exact_account(&account.jid) {
        Some(now) if now.number == account.number => Ok(now.blocked.to_vec()),
        _ => router.store().small_tables().blocked(account.number).await,
    };
    if let Some(session) = iq.session {
        let session = session.clone();
        let router = router.clone();
        let owner = account.number;
        let pushed = blocked.clone().unwrap_or_default();
        iq.then(async move { catch_up(&session, &router, owner, pushed).await });
    }
    let blocked = blocked.map_err(|error| stanza_error(&error))?;
    Ok(Some(element("blocklist", &blocked)))
}

/// Pushes the changes that were made since the list was read.
async fn catch_up(session: &Session, router: &Router, owner: AccountNumber, pushed: Vec<Jid>) {
    let mut pushed: BTreeSet<Jid> = pushed.into_iter().collect();
    while !session.end_list(Wants::Blocklist) {
        match push_stored_changes(session, router, owner, pushed).await {
            Some(now) => pushed = now,
            None => return,
        }
    }
}

/// Pushes the difference between two lists, after the push of a change was lost (section 3.3).
pub fn push_changes(session: &Session, pushed: &[Jid], now: &[Jid], router: &Router) {
    for push in difference(
        session,
        &pushed.iter().collect(),
        &now.iter().collect(),
        router,
    ) {
        session.put(push);
    }
}

/// Pushes the difference between the client's list and the stored one. Returns the client's new
/// list, or `None` if the session has ended.
async fn push_stored_changes(
    session: &Session,
    router: &Router,
    owner: AccountNumber,
    pushed: BTreeSet<Jid>,
) -> Option<BTreeSet<Jid>> {
    let Ok(now) = router.store().small_tables().blocked(owner).await else {
        return Some(pushed);
    };
    let now: BTreeSet<Jid> = now.into_iter().collect();
    for push in difference(
        session,
        &pushed.iter().collect(),
        &now.iter().collect(),
        router,
    ) {
        if session.put_waiting(push).await == PutResult::Gone {
            return None;
        }
    }
    Some(now)
}

fn difference(
    session: &Session,
    before: &BTreeSet<&Jid>,
    now: &BTreeSet<&Jid>,
    router: &Router,
) -> Vec<Arc<Delivery>> {
    let mut pushes = Vec::new();
    let mut push = |name, jids: &mut dyn Iterator<Item = &Jid>| {
        pushes.push(router.build_push(session, Payload::from_element(&element(name, jids))));
    };
    if !now.is_subset(before) {
        push("block", &mut now.difference(before).copied());
    }
    if !before.is_subset(now) {
        push("unblock", &mut before.difference(now).copied());
    }
    pushes
}

/// Adds JIDs to the block list (section 3.3).
pub async fn block(
    account: &AccountInfo,
    query: &Element,
    limit: u32,
    router: &Arc<Router>,
) -> IqResult {
    let jids = items(query)?;
    if jids.is_empty() {
        return Err(StanzaError::bad_request());
    }
    if jids.iter().any(|jid| jid.as_str().len() > KEY_BYTES) {
        let reason =
            format!("a blocked JID is limited to {KEY_BYTES} bytes: block it without its resource");
        return Err(StanzaError::not_acceptable().with_text(reason));
    }
    let write = Write::SmallTable(SmallTableWrite::Block {
        owner: account.number,
        jids: jids.clone(),
        limit,
    });
    change(
        account,
        write,
        query,
        &|blocked| blocked.extend(jids.iter().cloned()),
        router,
    )
    .await
}

/// Removes JIDs from the block list, or all of them if the request has no items (sections 3.4 and
/// 3.5).
pub async fn unblock(account: &AccountInfo, query: &Element, router: &Arc<Router>) -> IqResult {
    let jids = items(query)?;
    let write = Write::SmallTable(SmallTableWrite::Unblock {
        owner: account.number,
        jids: jids.clone(),
    });
    let unblock =
        |blocked: &mut BTreeSet<Jid>| blocked.retain(|jid| !jids.is_empty() && !jids.contains(jid));
    change(account, write, query, &unblock, router).await
}

/// The expected effect of a request on the block list.
type Effect<'a> = &'a (dyn Fn(&mut BTreeSet<Jid>) + Sync);

/// Reads an account again. Returns `None` if it has been deleted.
pub(super) async fn current(
    account: &AccountInfo,
    router: &Arc<Router>,
) -> Result<Option<Arc<AccountInfo>>, StanzaError> {
    let found = router.accounts().find(&account.jid).get().await;
    found.map_err(|error| stanza_error(&error))
}

async fn change(
    account: &AccountInfo,
    write: Write,
    query: &Element,
    effect: Effect<'_>,
    router: &Arc<Router>,
) -> IqResult {
    let _permit = router
        .lock_accounts(std::slice::from_ref(&account.jid))
        .await;
    let read = || current(account, router);
    let before = read().await?.ok_or_else(StanzaError::item_not_found)?;
    let change = router
        .accounts()
        .begin(std::slice::from_ref(&account.jid))
        .await;
    let written = router.store().write(write).await;
    change.end(&written, &[]).await;
    written.map_err(|error| match error {
        StoreError::Full(reached) => {
            router.metrics().limit_reached(LimitKind::BlockListItems);
            StanzaError::resource_constraint_wait().with_text(reached.to_string())
        }
        error => stanza_error(&error),
    })?;
    router.refresh_account(&account.jid).await;
    if let Some(after) = read().await? {
        router.send_visibility_change(&before, &after).await;
        let mut expected: BTreeSet<Jid> = before.blocked.iter().cloned().collect();
        effect(&mut expected);
        if expected == after.blocked.iter().cloned().collect() {
            let step = PushTransition::Blocks {
                from: before.blocks_digest(),
                to: after.blocks_digest(),
            };
            router.push_to_all(&account.jid, step, &Payload::from_element(query));
        } else {
            // The list also contains a change by another node that this node had missed.
            router.peers().push_later(&account.jid);
        }
        // Accounts that have never stored a privacy list get no pushes of that protocol.
        let default = after
            .privacy
            .as_ref()
            .and_then(|privacy| privacy.lists.default.as_ref());
        if let Some(name) = default.filter(|_| before.blocked != after.blocked) {
            super::privacy::push(&account.jid, name, router);
        }
    }
    Ok(None)
}

/// Pushes the change that an edit of the default privacy list has made to the block list
/// (section 5).
pub fn push_difference(before: &AccountInfo, after: &AccountInfo, router: &Arc<Router>) {
    let old: BTreeSet<&Jid> = before.blocked.iter().collect();
    let new: BTreeSet<&Jid> = after.blocked.iter().collect();
    let push = match (new.is_subset(&old), old.is_subset(&new)) {
        (true, true) => return,
        (false, true) => element("block", new.difference(&old).copied()),
        (true, false) => element("unblock", old.difference(&new).copied()),
        // A `PushTransition` carries one push, and this change needs two. Send them as missed
        // pushes.
        (false, false) => return router.peers().push_later(&after.jid),
    };
    let step = PushTransition::Blocks {
        from: before.blocks_digest(),
        to: after.blocks_digest(),
    };
    router.push_to_all(&after.jid, step, &Payload::from_element(&push));
}

fn items(query: &Element) -> Result<Vec<Jid>, StanzaError> {
    let items = query
        .elements()
        .filter(|element| element.is("item", ns::BLOCKING));
    let jid = |item: &Element| {
        let text = item.attribute("jid").ok_or_else(StanzaError::bad_request)?;
        Jid::parse(text).map_err(|_| StanzaError::jid_malformed())
    };
    items.map(jid).collect()
}

fn element<'a>(name: &str, jids: impl IntoIterator<Item = &'a Jid>) -> Element {
    let items = jids
        .into_iter()
        .map(|jid| Element::new("item", ns::BLOCKING).attr("jid", jid));
    Element::new(name, ns::BLOCKING).children(items)
}
