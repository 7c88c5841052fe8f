//! Registration with an invitation token (XEP-0445).

use std::net::IpAddr;
use std::sync::Arc;

use meerkat_base::task::Task;
use meerkat_router::hooks::{IqResult, Registrant};
use meerkat_router::{Router, stanza_error};
use meerkat_services::display_name::DisplayName;
use meerkat_services::groups::Admission;
use meerkat_services::invites::{Invites, is_from_operator};
use meerkat_services::spam::new_accounts::NewAccount;
use meerkat_storage::invites::Invite;
use meerkat_storage::subscription::SubscriptionType;
use xmpp_core::{BareJid, StanzaError};

use super::{Register, network, refusal};
use crate::filter::{MessageFilter, Requester};

impl Register {
    /// Validates an invitation token. Its expiry is checked only here.
    pub(super) async fn preauthorize(&self, registrant: &mut Registrant<'_>) -> IqResult {
        let token = registrant
            .query
            .attribute("token")
            .filter(|_| registrant.is_set)
            .ok_or_else(StanzaError::bad_request)?;
        let invite = self
            .invites
            .find(token)
            .await
            .map_err(|error| stanza_error(&error))?;
        let invite = invite.filter(|invite| {
            invite.permits_registration()
                && invite.domain == registrant.domain
                && self.live.load().modules.invites.enabled
        });
        let invite = invite.ok_or_else(|| {
            StanzaError::item_not_found().with_text("the invitation is invalid, expired or used up")
        })?;
        registrant.state.invitation = Some((token.to_owned(), invite));
        Ok(None)
    }

    /// Creates an invited account. The invitation is consumed first: a crash in between wastes one
    /// use, but never creates two accounts from it.
    pub(super) async fn create_invited(
        &self,
        jid: &BareJid,
        password: &str,
        name: Option<DisplayName>,
        (token, invite): &(String, Invite),
        address: IpAddr,
        router: &Arc<Router>,
    ) -> Result<(), StanzaError> {
        if let Some(name) = invite.username.as_ref().filter(|_| !invite.reserves(jid)) {
            return Err(StanzaError::not_acceptable()
                .with_text(format!("the invitation is for the name {name}")));
        }
        // The stream can outlast the right of the invitation's creator.
        let current = self.invites.find_presented(token).await;
        let current = current.map_err(|error| stanza_error(&error))?;
        if !current.is_some_and(|invite| invite.registers) {
            return Err(StanzaError::not_allowed().with_text("the invitation is no longer valid"));
        }
        self.check_with_filter(jid, address, invite.inviter.as_ref(), router)
            .await?;
        let filter = self.filter.clone();
        let is_by_operator = is_from_operator(invite, &self.live.load());
        let is_assigned = invite.reserves(jid) && is_by_operator;
        let (invites, config) = (self.invites.clone(), self.live.load_full());
        let directory = self.directory.clone();
        let (groups, router) = (self.groups.clone(), router.clone());
        let (token, invite) = (token.clone(), invite.clone());
        let own = jid.clone();
        let password = password.to_owned();
        // Use a separate task, because the stream may close midway.
        let created = Task::isolated("registration").spawn(async move {
            if !invites
                .change_uses(&token, -1)
                .await
                .map_err(|error| stanza_error(&error))?
            {
                return Err(StanzaError::not_allowed().with_text("the invitation is used up"));
            }
            let inviter = invite.inviter.as_ref().filter(|_| !is_by_operator);
            let account = std::slice::from_ref(&own);
            let admission = Admission {
                named: &invite.groups,
                is_by_operator,
            };
            let created = Box::pin(async {
                let secrets = if is_assigned {
                    directory.prepare_assigned(&own, &password).await
                } else {
                    directory.prepare_chosen(&own, &password).await
                };
                let secrets = secrets.map_err(|error| refusal(&error))?;
                let excluded = groups.reserve(account, admission).await;
                if !excluded.map_err(|error| stanza_error(&error))?.is_empty() {
                    groups.release(account).await;
                    let why = "failed to add the account to its group; ask for a new invitation";
                    return Err(StanzaError::not_allowed().with_text(why));
                }
                let inserted = match inviter {
                    Some(inviter) => directory.insert_invited(&own, secrets, inviter).await,
                    None => directory.insert(&own, secrets).await,
                };
                inserted.map_err(|error| refusal(&error))
            });
            if let Err(error) = created.await {
                let _ = invites.change_uses(&token, 1).await;
                return Err(error);
            }
            if inviter.is_some() {
                NewAccount::mark(&router, &config, &own, inviter).await;
            }
            if let Err(error) = Box::pin(groups.admit(account, admission)).await {
                tracing::warn!(jid = %own, %error, "failed to add new accounts to a group");
            }
            // The inviter's client fetches the name when it learns of the contact.
            super::name::store(name.as_ref(), &own, &router).await;
            if let Some(inviter) = invite.inviter.as_ref().filter(|_| invite.subscribes)
                && router.reaches(&inviter.jid(), &own.jid(), None)
            {
                befriend_inviter(&own, inviter, address, filter.as_deref(), &invites, &router)
                    .await;
            }
            Ok(())
        });
        created
            .await
            .map_err(|_| StanzaError::internal_server_error())?
    }
}

/// Subscribes the new account and its inviter to each other, in each direction that the filter
/// allows.
async fn befriend_inviter(
    jid: &BareJid,
    inviter: &BareJid,
    address: IpAddr,
    filter: Option<&MessageFilter>,
    invites: &Invites,
    router: &Arc<Router>,
) {
    let requester = Requester::Network(network(address));
    let mut requests = Vec::new();
    for (from, to) in [(inviter, jid), (jid, inviter)] {
        if let Some(filter) = filter
            && !filter
                .allows_subscription(&requester, from, to, router)
                .await
        {
            continue;
        }
        // The pre-approval spares the user a prompt.
        invites
            .subscribe(SubscriptionType::Subscribed, to, from, router)
            .await;
        requests.push((from, to));
    }
    for (from, to) in requests {
        invites
            .subscribe(SubscriptionType::Subscribe, from, to, router)
            .await;
    }
}
