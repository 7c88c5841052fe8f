//! Management of privacy lists (XEP-0016 sections 2.3 to 2.8). The rules are evaluated in
//! `router/src/account_cache/privacy.rs`.

mod update;
pub mod xml;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::{PrivacyLists, Rule};
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, OnRemote, OnSession};
use meerkat_router::session::Session;
use meerkat_storage::Write;
use xmpp_core::{BareJid, Element, Payload, StanzaError, ns};

use update::update;
use xml::Request;

pub struct PrivacyModule {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for PrivacyModule {
    fn name(&self) -> &'static str {
        "privacy"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_session(self.clone());
        registry.on_remote(self.clone());
        registry.feature(ns::PRIVACY, Scope::Both);
        registry.answer_iq(ns::PRIVACY, Scope::Account, self);
    }
}

impl AnswerIq for PrivacyModule {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(async move {
            let account = iq.own(StanzaError::forbidden())?;
            if !iq.query.is("query", ns::PRIVACY) {
                return Err(StanzaError::bad_request());
            }
            let resource = iq.session.and_then(|session| session.jid.resource());
            if iq.is_set {
                self.set(account, resource, Request::read(&iq.query)?, router)
                    .await?;
                if let Some(session) = iq.session.filter(|_| !account.is_invisible(resource)) {
                    log_out_if_invisible(session, router).await;
                }
                Ok(None)
            } else {
                get(account, resource, &iq.query).map(Some)
            }
        })
    }
}

/// Stores a logout for a session that has just become invisible, because its contacts saw one.
async fn log_out_if_invisible(session: &Session, router: &Router) {
    let is_invisible = |account: Arc<AccountInfo>| account.is_invisible(session.jid.resource());
    if !session.is_available() || !session.info.load_full().is_some_and(is_invisible) {
        return;
    }
    let write = Write::SetLastLogout {
        owner: session.account,
        time: router.now(),
        status: String::new(),
    };
    if let Err(error) = router.store().write(write).await {
        tracing::debug!(jid = %session.jid, %error, "failed to store the last logout time");
    }
}

impl OnSession for PrivacyModule {
    /// Section 2.2: a new session does not inherit the active list of the last session with its
    /// resource.
    fn on_bound<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let resource = session.jid.resource().unwrap_or_default();
        let inherits = |account: &Arc<AccountInfo>| {
            account
                .privacy
                .as_ref()
                .is_some_and(|privacy| privacy.lists.active.contains_key(resource))
        };
        let Some(account) = session.info.load_full().filter(inherits) else {
            return MaybeReady::Now(());
        };
        MaybeReady::later(async move {
            if let Err(error) = self
                .set(&account, Some(resource), Request::Activate(None), router)
                .await
            {
                let error = error.condition.as_str();
                tracing::warn!(jid = %session.jid, error, "failed to reset the active privacy list");
            }
        })
    }

    fn on_missed_push<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::later(router.apply_privacy_change(session))
    }
}

impl OnRemote for PrivacyModule {
    /// A contact that moves to another roster group can become hidden or visible.
    fn on_roster_push(&self, owner: &BareJid, _: &dyn Fn() -> Payload, router: &Arc<Router>) {
        if router
            .local_sessions_of(owner)
            .iter()
            .any(|session| session.has_privacy_change())
        {
            router.peers().push_later(owner);
        }
    }
}

impl PrivacyModule {
    async fn set(
        &self,
        account: &AccountInfo,
        resource: Option<&str>,
        request: Request,
        router: &Arc<Router>,
    ) -> Result<(), StanzaError> {
        let config = self.live.load_full();
        let edit = |lists: &mut PrivacyLists| {
            let entries = router.cluster().find(&account.jid);
            let others = entries.iter().filter_map(|entry| entry.jid.resource());
            let others: Vec<&str> = others.filter(|other| Some(*other) != resource).collect();
            lists.active.retain(|owner, _| {
                Some(owner.as_str()) == resource || others.contains(&owner.as_str())
            });
            match &request {
                Request::Activate(name) => activate(lists, resource, name.as_ref()),
                Request::SetDefault(name) => set_default(lists, &others, name.as_ref()),
                Request::Remove(name) => remove(lists, &others, name),
                Request::Replace(name, rules) => replace(lists, name, rules, &config),
            }
        };
        update(account, &edit, config.limits.block_list_items, router).await?;
        if let Request::Remove(name) | Request::Replace(name, _) = &request {
            push(&account.jid, name, router);
        }
        Ok(())
    }
}

/// Pushes the name of a changed list to all connected resources (section 2.6).
pub(super) fn push(account: &BareJid, name: &str, router: &Arc<Router>) {
    router.push_to_connected(account, &Payload::from_element(&xml::list(name, &[])));
}

/// Returns the names of all lists, or the rules of one list (section 2.3).
fn get(
    account: &AccountInfo,
    resource: Option<&str>,
    query: &Element,
) -> Result<Element, StanzaError> {
    let mut block_list_only = PrivacyLists::default();
    let lists = match &account.privacy {
        Some(privacy) => &privacy.lists,
        None => {
            block_list_only.merge_block_list(&account.blocked);
            &block_list_only
        }
    };
    match xml::requested_list(query)? {
        None => Ok(xml::names(lists, resource)),
        Some(name) => Ok(xml::list(
            name,
            lists.lists.get(name).ok_or_else(no_such_list)?,
        )),
    }
}

/// Sets or declines the active list of a session (section 2.4).
fn activate(
    lists: &mut PrivacyLists,
    resource: Option<&str>,
    name: Option<&String>,
) -> Result<(), StanzaError> {
    let resource = resource.ok_or_else(|| {
        StanzaError::not_allowed().with_text("only a client session can have an active list")
    })?;
    match name {
        Some(name) if !lists.lists.contains_key(name) => return Err(no_such_list()),
        Some(name) => lists.active.insert(resource.to_owned(), name.clone()),
        None => lists.active.remove(resource),
    };
    Ok(())
}

/// Sets or declines the default list (section 2.5). `others` are the other connected resources.
fn set_default(
    lists: &mut PrivacyLists,
    others: &[&str],
    name: Option<&String>,
) -> Result<(), StanzaError> {
    if name.is_some_and(|name| !lists.lists.contains_key(name)) {
        return Err(no_such_list());
    }
    let is_replaced = lists.default.is_some() && lists.default.as_ref() != name;
    if is_replaced
        && others
            .iter()
            .any(|other| !lists.active.contains_key(*other))
    {
        return Err(StanzaError::conflict().with_text("another session uses the default list"));
    }
    lists.default = name.cloned();
    Ok(())
}

/// Edits or creates a list (sections 2.6 and 2.7).
fn replace(
    lists: &mut PrivacyLists,
    name: &str,
    rules: &[Rule],
    config: &Config,
) -> Result<(), StanzaError> {
    let settings = &config.modules.blocking;
    let refuse = |reason: String| Err(StanzaError::not_acceptable().with_text(reason));
    if !lists.lists.contains_key(name) && lists.lists.len() >= settings.privacy_lists as usize {
        return refuse(format!(
            "an account can have at most {} privacy lists",
            settings.privacy_lists
        ));
    }
    // A client must be able to add rules to a default list that contains a full block list.
    let limit = config.limits.block_list_items as usize + settings.privacy_list_items as usize;
    if rules.len() > limit {
        return refuse(format!("a privacy list can have at most {limit} items"));
    }
    lists.lists.insert(name.to_owned(), rules.to_vec());
    Ok(())
}

/// Removes a list (section 2.8).
fn remove(lists: &mut PrivacyLists, others: &[&str], name: &String) -> Result<(), StanzaError> {
    if others
        .iter()
        .any(|other| lists.name_in_use(Some(other)) == Some(name))
    {
        return Err(StanzaError::conflict().with_text("another session uses the list"));
    }
    lists.lists.remove(name).ok_or_else(no_such_list)?;
    lists.default.take_if(|default| default == name);
    lists.active.retain(|_, active| active != name);
    Ok(())
}

fn no_such_list() -> StanzaError {
    StanzaError::item_not_found().with_text("there is no privacy list of this name")
}
