//! Push (XEP-0357; docs/design/clients.md): devices that are away are woken.
//!
//! ```text
//! a delivered message, a room, or the store -> news.rs -> due.rs: waits, repeats -> send.rs -> gateway/, or another service
//! ```
//!
//! There is no second queue. Wake-ups that go with a node are found again in the messages that wait (`recover.rs`).

mod due;
pub mod gateway;
mod news;
mod recover;
mod send;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use arc_swap::ArcSwap;
use cluster::Entry;
use tokio::sync::Semaphore;
use xmpp_core::{BareJid, Stanza, ns};

use crate::accounts::AccountInfo;
use crate::config::Config;
use crate::devices::mark_in;
use crate::router::Router;
use crate::router::hooks::Delivered;
use crate::storage::push::{PushDevice, PushRecord};
use crate::storage::{AccountNumber, MessageId, Millis, StoreError};
use due::{AllDue, Unacknowledged};
use gateway::Gateway;
use news::{News, Priority};
pub use recover::Recovery;

/// Messages whose accounts are being looked up.
const LOOK_UPS: usize = 4_096;

pub struct Push {
    config: Arc<ArcSwap<Config>>,
    pub gateway: Gateway,
    pub due: AllDue,
    pub recovery: Recovery,
    look_ups: Arc<Semaphore>,
}

impl Push {
    pub fn new(config: Arc<ArcSwap<Config>>, gateway: Gateway) -> Push {
        Push {
            config,
            gateway,
            due: AllDue::default(),
            recovery: Recovery::default(),
            look_ups: Arc::new(Semaphore::new(LOOK_UPS)),
        }
    }

    /// Called on each node that has sessions of either side, and where the message came in. A device's own node answers for it.
    /// For one without a session that of the account's first does, which sees the message being read.
    pub fn handle_delivered(self: &Arc<Self>, delivered: &Delivered<'_>, router: &Arc<Router>) {
        let stanza = delivered.stanza;
        let sessions = delivered.recipient.sessions;
        if let Some(((_, reader), peer)) = delivered.sender.session.zip(stanza.to.as_ref())
            && stanza.payload.has("displayed", ns::CHAT_MARKERS)
        {
            self.due.mark_read(&reader.bare(), &peer.bare());
        }
        let Some((account, original)) = delivered.recipient.with_push.zip(delivered.original) else { return };
        let config = self.config.load();
        let Some(mut news) = News::of(stanza, delivered.saved, delivered.time, config.modules.push.content)
        else {
            return;
        };
        let local = |entry: &Entry| router.sessions.find(entry.session);
        for device in &account.push {
            let own = session_of(device, sessions);
            if !own
                .or(sessions.first())
                .map_or(delivered.entered_here, |entry| entry.session.node == router.node())
            {
                continue;
            }
            let mut others = sessions
                .iter()
                .filter(|entry| own.is_none_or(|own| own.session != entry.session))
                .filter_map(local);
            let waits = news.priority < Priority::Call
                && others.any(|other| {
                    other.is_connected() && other.is_available() && !other.control.is_inactive()
                });
            news.grace = if waits { Millis::from(config.modules.push.grace_seconds) * 1000 } else { 0 };
            let given = own
                .and_then(local)
                .filter(|session| session.is_connected())
                .map(|session| Unacknowledged { session, delivery: original.clone() });
            if given.as_ref().is_none_or(Unacknowledged::is_open) {
                self.add(account, device, &news, given, router);
            }
        }
    }

    /// This node answers for all devices of these accounts, wherever they are.
    pub fn handle_unattended(
        self: &Arc<Self>,
        message: &Stanza,
        saved: Option<MessageId>,
        accounts: Vec<BareJid>,
        router: &Arc<Router>,
    ) {
        let news = News::of(message, saved, router.now(), self.config.load().modules.push.content)
            .filter(|news| news.priority > Priority::Silent);
        let Some((news, turn)) = news.zip(self.look_ups.clone().try_acquire_owned().ok()) else {
            return;
        };
        let (push, router) = (self.clone(), router.clone());
        tokio::spawn(async move {
            for jid in accounts.iter().filter(|jid| router.is_served(jid.domain())) {
                if let Ok(Some(account)) = router.accounts.find(jid).get().await {
                    account.push.iter().for_each(|device| push.add(&account, device, &news, None, &router));
                }
            }
            drop(turn);
        });
    }

    fn add(
        self: &Arc<Self>,
        account: &AccountInfo,
        device: &PushDevice,
        news: &News,
        given: Option<Unacknowledged>,
        router: &Arc<Router>,
    ) {
        if news.from.bare() != account.jid && !account.blocks(&news.from) && !account.banned {
            due::add(self, &account.jid, device.registration, news.clone(), given, router);
        }
    }
}

/// Changes an account's registrations, and has all nodes know of it.
pub async fn change(
    router: &Router,
    jid: &BareJid,
    owner: AccountNumber,
    change: &(dyn Fn(&mut PushRecord) + Sync),
) -> Result<(), StoreError> {
    let begun = router.accounts.begin(std::slice::from_ref(jid)).await;
    let written =
        PushRecord::update(&*router.store, owner, change).await.map(|()| crate::storage::Written::Done);
    begun.end(&written, &[]).await;
    router.refresh_account(jid).await;
    written.map(drop)
}

fn session_of<'a>(device: &PushDevice, sessions: &'a [Entry]) -> Option<&'a Entry> {
    let mark = mark_in(&device.resource);
    let is_own =
        |resource: &str| resource == device.resource || (mark.is_some() && mark_in(resource) == mark);
    sessions.iter().find(|entry| entry.jid.resource().is_some_and(is_own))
}
