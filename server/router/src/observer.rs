//! Observers: sessions without a client, through which an operator watches the messages that an
//! account receives.
//!
//! An observer is in the session table, so other nodes forward the account's messages to its node.
//! It never sends presence, so it gets no backlog, and push notifications work as if it did not
//! exist. Only a consuming observer acknowledges messages (delivery: waits-until-acknowledged).

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use cluster::{Entry, Presence};
use meerkat_base::random::random_id;
use meerkat_base::task::Task;
use tokio::sync::{mpsc, oneshot};
use xmpp_core::{BareJid, Jid, Kind, Stanza};

use crate::Router;
use crate::hooks::Delivered;
use crate::session::{Addressing, ClientConnection, Delivery, End, MailboxBounds, Session};

/// The session table has no other field in which all nodes could recognize an observer.
const RESOURCE_PREFIX: &str = "meerkat-observer-";
/// The longer prefix of a consuming observer.
const CONSUMER_PREFIX: &str = "meerkat-observer-consuming-";
/// Maximum observers of one account, on all nodes.
const MAX_PER_ACCOUNT: usize = 10;

/// The effect of an observer on the account's offline queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ObserverMode {
    /// Messages stay in the queue.
    Watch,
    /// A message leaves the queue with [`Observer::confirm`].
    Consume,
}

/// The receiving end of an observer's session. Dropping it ends the session.
pub struct Observer {
    router: Arc<Router>,
    session: Arc<Session>,
    messages: mpsc::Receiver<Arc<Delivery>>,
    /// The message that a consuming observer has returned last, until it is confirmed.
    unconfirmed: Option<Arc<Delivery>>,
}

/// The reason why an observer could not be opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ObserverError {
    /// The account does not exist.
    #[error("the account does not exist")]
    NoAccount,
    /// The account has reached the limit on observers.
    #[error("an account may have at most {MAX_PER_ACCOUNT} subscriptions to its messages")]
    TooMany,
    /// The store or the session table cannot be reached.
    #[error("failed to open a session: the store is unavailable, or the cluster has no quorum")]
    Unavailable,
}

/// Returns whether a session is an observer. A client that chooses such a resource is an ordinary
/// session once it is available.
pub fn is_observer(entry: &Entry) -> bool {
    entry.presence == Presence::None && is_observer_jid(&entry.jid)
}

/// Returns whether a full JID has the form of an observer's.
pub fn is_observer_jid(jid: &Jid) -> bool {
    jid.resource()
        .is_some_and(|resource| resource.starts_with(RESOURCE_PREFIX))
}

/// Returns whether a session is an observer that takes messages from the offline queue.
pub fn is_consumer(entry: &Entry) -> bool {
    entry.presence == Presence::None && is_consumer_jid(&entry.jid)
}

fn is_consumer_jid(jid: &Jid) -> bool {
    jid.resource()
        .is_some_and(|resource| resource.starts_with(CONSUMER_PREFIX))
}

impl Observer {
    /// Opens an observer of the account. A reader that falls behind by more than `bounds` ends it.
    pub async fn open(
        router: &Arc<Router>,
        account: &BareJid,
        mode: ObserverMode,
        bounds: MailboxBounds,
    ) -> Result<Observer, ObserverError> {
        let (opened, result) = oneshot::channel();
        let (router, account) = (router.clone(), account.clone());
        // The task leaves the session table in order, also if the caller is cancelled.
        Task::isolated("observer").spawn(async move {
            let session = match router.bind_observer(&account, mode, bounds).await {
                Ok(session) => session,
                Err(error) => return drop(opened.send(Err(error))),
            };
            let (sender, messages) = mpsc::channel(1);
            let observer = Observer {
                router: router.clone(),
                session: session.clone(),
                messages,
                unconfirmed: None,
            };
            drop(opened.send(Ok(observer)));
            let end = router.forward_messages(&session, sender).await;
            router.close_observer(&session, end).await;
        });
        result.await.unwrap_or(Err(ObserverError::Unavailable))
    }

    /// Keeps the observer open when the account's password changes, because an operator's right does
    /// not depend on it.
    pub fn mark_as_operators(&self) {
        self.session.mark_as_operators();
    }

    /// Returns the full JID of the observer's session.
    pub fn jid(&self) -> &Jid {
        &self.session.jid
    }

    /// Waits for the next message, or returns why the session has ended. This is cancel safe.
    pub async fn next(&mut self) -> Result<Stanza, End> {
        let Some(delivery) = self.messages.recv().await else {
            return Err(self.session.ended().unwrap_or(End::Failed));
        };
        self.unconfirmed = is_consumer_jid(&self.session.jid).then(|| delivery.clone());
        let stanza = delivery.stanza.clone();
        Ok(match delivery.addressing {
            Addressing::Unchanged => stanza,
            Addressing::FullJid => stanza.with_to(self.session.jid.clone()),
            Addressing::BareJid => stanza.with_to(self.session.jid.to_bare()),
        })
    }

    /// Reports that the subscriber has the last message. A consuming observer acknowledges it.
    pub fn confirm(&mut self) {
        let Some(delivery) = self.unconfirmed.take() else {
            return;
        };
        delivery.acknowledge();
        if let Some(id) = delivery.saved {
            self.session.acknowledge(id, self.router.store());
        }
    }
}

impl Drop for Observer {
    fn drop(&mut self) {
        self.session.end(End::Closed);
    }
}

impl Router {
    /// Gives the recipient's observers on this node a copy of a message that they did not receive.
    #[inline]
    pub(crate) fn copy_to_observers(&self, delivered: &Delivered<'_>) {
        let recipient = &delivered.recipient;
        // Usually every session of the account has received the message.
        if recipient.sessions.len() == delivered.delivered_to.len() || recipient.account.is_none() {
            return;
        }
        for entry in recipient.sessions.iter().filter(|entry| is_observer(entry)) {
            let mut given = delivered.delivered_to.iter();
            if !given.any(|given| given.session == entry.session)
                && let Some(session) = self.sessions.find(entry.session)
                && !session.denies(delivered.stanza)
            {
                // As with a carbon, acknowledging a consumer's copy acknowledges the original.
                let original = delivered.original.filter(|_| is_consumer(entry));
                let copy = Delivery::copy(delivered.stanza.clone(), delivered.time, original);
                session.put(Arc::new(copy));
            }
        }
    }

    async fn bind_observer(
        self: &Arc<Self>,
        account: &BareJid,
        mode: ObserverMode,
        bounds: MailboxBounds,
    ) -> Result<Arc<Session>, ObserverError> {
        let find_number = async || match self.accounts.find(account).get().await {
            Ok(Some(info)) if self.is_served(account.domain()) => Ok(info.number),
            Ok(_) => Err(ObserverError::NoAccount),
            Err(_) => Err(ObserverError::Unavailable),
        };
        let number = find_number().await?;
        let entries = self.cluster.find(account);
        if entries.iter().filter(|entry| is_observer(entry)).count() >= MAX_PER_ACCOUNT {
            return Err(ObserverError::TooMany);
        }
        let prefix = match mode {
            ObserverMode::Watch => RESOURCE_PREFIX,
            ObserverMode::Consume => CONSUMER_PREFIX,
        };
        let resource = format!("{prefix}{}", random_id());
        let jid = account.with_resource(&resource);
        let jid = jid.map_err(|_| ObserverError::NoAccount)?;
        let connection = ClientConnection {
            address: SocketAddr::new(Ipv4Addr::UNSPECIFIED.into(), 0),
            encrypted: false,
            local_origin: None,
            mechanism: "none",
        };
        let id = self.cluster.next_session();
        let session = Session::new(jid, id, number, self.now(), connection, bounds);
        // Register locally first, so that every session in the session table can be found here.
        self.sessions.insert(session.clone());
        if self.cluster.open(&session.jid, id).await.is_err() {
            self.sessions.remove(id);
            session.control.finished();
            return Err(ObserverError::Unavailable);
        }
        for (_, hook) in &self.modules().session {
            hook.on_bound(&session, self).get().await;
        }
        // A concurrent removal of the account has closed only the sessions that it found.
        let error = match find_number().await {
            Ok(now) if now == number => return Ok(session),
            Ok(_) => ObserverError::NoAccount,
            Err(error) => error,
        };
        self.close_observer(&session, End::Removed).await;
        Err(error)
    }

    /// Passes on the messages of the mailbox until the session ends. It notices the end also while
    /// the reader is stalled, so that a kick or a shutdown does not wait for the reader.
    async fn forward_messages(
        self: &Arc<Self>,
        session: &Session,
        reader: mpsc::Sender<Arc<Delivery>>,
    ) -> End {
        loop {
            if let Some(end) = session.ended() {
                return end;
            }
            let permit = tokio::select! {
                Ok(permit) = reader.reserve() => permit,
                () = session.wake.notified() => continue,
            };
            let Some(delivery) = session.take() else {
                session.wake.notified().await;
                continue;
            };
            session.unqueued(&delivery);
            let account = session.jid.bare();
            if delivery.stanza.kind != Kind::Message {
                self.save_or_bounce(&account, &delivery).await;
                continue;
            }
            // An observer acknowledges nothing, so a saved message stays pending.
            if !is_consumer_jid(&session.jid)
                && delivery.saved.is_some_and(|id| session.release(id))
            {
                self.send_backlog_of(&account);
            }
            permit.send(delivery);
        }
    }

    async fn close_observer(self: &Arc<Self>, session: &Arc<Session>, end: End) {
        session.end(end);
        let left = std::iter::from_fn(|| session.take()).collect();
        self.close_session(session, end, left).await;
        // `left` lacks the messages that were passed on but not confirmed.
        if !session.unacknowledged().is_empty() {
            self.send_backlog_of(&session.jid.bare());
        }
        session.control.finished();
    }
}
