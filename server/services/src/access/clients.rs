//! The clients of an account as its user sees them: through XEP-0494, and on the account page.

use meerkat_base::future::Fut;
use meerkat_router::observer::is_observer;
use meerkat_storage::push::PushRecord;
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::BareJid;

use super::{Access, web_logins};
use crate::devices::Device;
use crate::devices::push::{self, PushSummary};

/// The ID prefix for a session whose client has not identified a device. The resource follows it.
const SESSION: &str = "session/";

/// Everything through which apps have access to an account.
pub struct AccountClients {
    /// The devices, each with its ID and with whether it is connected.
    pub devices: Vec<(String, Device, bool)>,
    /// The sessions of no known device, each with its ID and its resource.
    pub sessions: Vec<(String, String)>,
    /// The push registrations of no known device.
    pub push: Vec<PushSummary>,
}

/// The outcome of [`Access::revoke_client`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Revocation {
    /// The client has no access left.
    LockedOut,
    /// The client was logged out, but can log in again with its password.
    KnowsPassword,
    /// The account has no such client.
    NotFound,
}

impl Access {
    /// Lists an account's clients.
    pub fn clients<'a>(
        &'a self,
        jid: &'a BareJid,
        owner: AccountNumber,
    ) -> Fut<'a, Result<AccountClients, StoreError>> {
        Box::pin(async move {
            let router = self.router()?;
            let devices = self.devices.list(jid, owner).await?;
            let mut push = push::list(&router, owner).await?;
            let has_device = |resource: &str| devices.iter().any(|(id, it)| it.owns(id, resource));
            push.retain(|registration| !has_device(&registration.resource));
            let sessions = (router.cluster().find(jid).iter())
                .filter(|entry| !is_observer(entry))
                .filter_map(|entry| entry.jid.resource())
                .filter(|resource| !has_device(resource))
                .map(|resource| (format!("{SESSION}{resource}"), resource.to_owned()))
                .collect();
            let with_state = |(id, device): (String, Device)| {
                let is_connected = device.is_connected(&router, jid, &id);
                (id, device, is_connected)
            };
            Ok(AccountClients {
                devices: devices.into_iter().map(with_state).collect(),
                sessions,
                push,
            })
        })
    }

    /// Revokes one of [`Access::clients`].
    pub fn revoke_client<'a>(
        &'a self,
        jid: &'a BareJid,
        owner: AccountNumber,
        id: &'a str,
    ) -> Fut<'a, Result<Revocation, StoreError>> {
        Box::pin(async move {
            let router = self.router()?;
            let (sessions, resource) = (router.cluster().find(jid), id.strip_prefix(SESSION));
            if let Some(entry) = sessions.iter().find(|it| it.jid.resource() == resource) {
                web_logins::revoke(&router, owner, resource.unwrap_or_default()).await?;
                let unregister = |record: &mut PushRecord| {
                    record.remove(|known| Some(known.device.resource.as_str()) == resource)
                };
                push::change(&router, jid, owner, &unregister).await?;
                let reason = "this session was closed by another client of the account";
                router.peers().kick(entry.session, Some(reason)).await;
                return Ok(Revocation::KnowsPassword);
            }
            if push::revoke(&router, jid, owner, id).await? {
                return Ok(Revocation::LockedOut);
            }
            Ok(match self.revoke_device(jid, owner, id).await? {
                Some(device) if device.password.is_some() => Revocation::KnowsPassword,
                Some(_) => Revocation::LockedOut,
                None => Revocation::NotFound,
            })
        })
    }
}
