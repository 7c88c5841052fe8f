//! Delivery of the backlog: an account's offline messages go to its first session that became
//! available with non-negative priority (delivery: first-willing-session, nobody-left-waiting).

use std::sync::Arc;
use std::time::Duration;

use ahash::HashSet;
use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoredMessage, request_time};
use tokio::time::Instant;
use xmpp_core::{BareJid, Element, Stanza, date, ns};

use crate::peers::{PeerMessage, PeerReply, PeerRequest};
use crate::session::{Delivery, PutResult, Session};
use crate::{Router, SessionLocation};

/// Messages read from the store per page.
const PAGE: usize = 64;
const PAGE_UNDER_PRESSURE: usize = 4;
/// Delay before a failed read of the backlog is retried.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Timeout for another node to report its sessions' unacknowledged messages.
const UNACKNOWLEDGED_TIMEOUT: Duration = Duration::from_secs(1);

/// A pass over an account's offline messages. It omits those that a session has received and not
/// yet acknowledged (delivery: waits-until-acknowledged).
pub struct OfflineCursor {
    account: BareJid,
    owner: AccountNumber,
    held_elsewhere: HashSet<MessageId>,
    after: MessageId,
    /// Counted at the start, so that senders cannot prolong the pass.
    left: usize,
}

impl OfflineCursor {
    /// Starts a pass. Queries the other nodes for the messages that their sessions have not
    /// acknowledged.
    pub async fn open(
        account: BareJid,
        owner: AccountNumber,
        router: &Arc<Router>,
    ) -> Result<OfflineCursor, StoreError> {
        let left = router.store.count_queued(owner).await? as usize;
        let held_elsewhere = router.unacknowledged_elsewhere(&account).await;
        Ok(OfflineCursor {
            account,
            owner,
            held_elsewhere,
            after: MessageId(0),
            left,
        })
    }

    /// Returns the next page, or `None` at the end. An earlier page may be empty.
    pub async fn next_page(
        &mut self,
        router: &Router,
    ) -> Result<Option<Vec<StoredMessage>>, StoreError> {
        if self.left == 0 {
            return Ok(None);
        }
        let mut page = router
            .store
            .waiting(self.owner, self.after, PAGE.min(self.left))
            .await?;
        let Some(last) = page.last() else {
            return Ok(None);
        };
        (self.after, self.left) = (last.id, self.left.saturating_sub(page.len()));
        let sessions = router.local_sessions_of(&self.account);
        page.retain(|StoredMessage { id, .. }| {
            !self.held_elsewhere.contains(id) && !sessions.iter().any(|s| s.has_unacknowledged(*id))
        });
        Ok(Some(page))
    }
}

impl Router {
    /// Delivers the account's offline messages to the session, in a separate task that can wait for
    /// mailbox space. If that task is already running, it makes another pass.
    pub fn deliver_backlog(self: &Arc<Self>, session: &Arc<Session>) {
        if !session.begin_backlog() {
            return;
        }
        self.spawn_backlog_reader(session, None);
    }

    /// Completes the `Session::begin_backlog` that keeps live messages from overtaking offline ones
    /// while a session becomes available with non-negative priority. The account's first such
    /// session is sent the backlog; any other is released.
    pub fn read_or_release_backlog(self: &Arc<Self>, session: &Arc<Session>, is_first: bool) {
        if is_first || !session.end_backlog() {
            // A message that is saved after the change of presence finds the session in the table.
            self.spawn_backlog_reader(session, request_time::current());
        }
    }

    fn spawn_backlog_reader(
        self: &Arc<Self>,
        session: &Arc<Session>,
        mut requested: Option<Instant>,
    ) {
        let router = self.clone();
        let session = session.clone();
        session.clone().spawn_part("offline queue", async move {
            loop {
                let pass = request_time::scope(requested.take(), router.read_backlog(&session));
                let Err(error) = pass.await else {
                    if session.end_backlog() {
                        return;
                    }
                    continue;
                };
                tracing::warn!(jid = %session.jid, %error, "failed to read offline messages");
                // Retry, so that an online session is not left with undelivered messages
                // (delivery: nobody-left-waiting).
                router.peers().expect_missed_messages(&session);
                session.suspend_backlog();
                tokio::time::sleep(RETRY_DELAY).await;
                session.resume_backlog();
                if session.ended().is_some() || !session.is_willing() {
                    while !session.end_backlog() {}
                    return;
                }
            }
        });
    }

    async fn read_backlog(self: &Arc<Self>, session: &Arc<Session>) -> Result<(), StoreError> {
        if let Some(since) = session.take_missed_since() {
            let missed = Box::pin(async {
                // Older pending messages come first (delivery: first-willing-session).
                if self.first_willing(&session.jid.bare()) == Some(session.id) {
                    self.read_offline_queue(session, since).await?;
                }
                self.peers().deliver_missed(session, since).await
            });
            let delivered = missed.await;
            delivered.inspect_err(|_| session.mark_missed_since(since))?;
        }
        self.read_offline_queue(session, Millis::MAX).await
    }

    /// Delivers the pending messages, up to the first that arrived at `until` or later.
    async fn read_offline_queue(
        self: &Arc<Self>,
        session: &Arc<Session>,
        until: Millis,
    ) -> Result<(), StoreError> {
        let account = session.jid.bare();
        let mut after = MessageId(0);
        let held_elsewhere = self.unacknowledged_elsewhere(&account).await;
        loop {
            // The client may acknowledge these while the page is read or delivered. The session
            // then forgets the older ones, which the page still contains (delivery: never-twice).
            let received = session.unacknowledged_after(after);
            let page = self.read_backlog_page(session.account, after).await?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after = last.id;
            let info = self.accounts.find(&account).get().await?;
            for waiting in page {
                if session.transfers_to().is_some() || waiting.time >= until {
                    return Ok(());
                }
                let held = held_elsewhere.contains(&waiting.id)
                    || self
                        .local_sessions_of(&account)
                        .iter()
                        .any(|s| s.id != session.id && s.has_unacknowledged(waiting.id));
                // XEP-0013 section 2.2. Newer messages may be live ones that found no room in the
                // mailbox. A client that reads its archive instead would find no errors there.
                let is_left_to_client = session.retrieves_offline()
                    && waiting.time <= session.opened
                    && !is_stored_error(&waiting);
                let was_delivered = received.binary_search(&waiting.id).is_ok()
                    || session.was_delivered(waiting.id);
                if held || is_left_to_client || was_delivered {
                    continue;
                }
                let stanza = match self.queued_stanza(session, &waiting) {
                    Some(stanza) => stanza,
                    None => continue,
                };
                if let Some(info) = &info
                    && info.denies_stanza(session.jid.resource(), &stanza)
                {
                    // A message that only this session's active list denies is kept for another
                    // session.
                    if info.denies_stanza(None, &stanza) {
                        self.store.acknowledged(session.account, waiting.id);
                    }
                    continue;
                }
                let trace = self.tracer.context(&stanza, waiting.time);
                let delivery =
                    Delivery::saved(stanza, waiting.time, Some(waiting.id)).traced(trace);
                if session.put_waiting(Arc::new(delivery)).await == PutResult::Gone {
                    return Ok(());
                }
            }
        }
    }

    /// Reads the next offline messages. A page stays in memory until the client has taken it, so
    /// pages shrink as the process nears its memory budget.
    async fn read_backlog_page(
        &self,
        account: AccountNumber,
        after: MessageId,
    ) -> Result<Vec<StoredMessage>, StoreError> {
        let pressure = &self.memory_pressure;
        let limit = || {
            if pressure.is_raised() {
                PAGE_UNDER_PRESSURE
            } else {
                PAGE
            }
        };
        let mut page = self.store.waiting(account, after, limit()).await?;
        // Many reads can be queued before the first of them raises the pressure.
        page.truncate(limit());
        if pressure.is_critical() {
            page.truncate(1);
            let bytes = page.first().map_or(0, |message| message.stanza.len());
            Box::pin(pressure.throttle(bytes)).await;
        }
        Ok(page)
    }

    /// Returns the messages that the account's sessions on other nodes have not acknowledged
    /// (delivery: first-willing-session). A node that does not reply in time may be down, so its
    /// messages are delivered again rather than lost.
    async fn unacknowledged_elsewhere(self: &Arc<Self>, account: &BareJid) -> HashSet<MessageId> {
        let nodes = self.peers().nodes_of(account);
        if nodes.is_empty() {
            return HashSet::default();
        }
        let told = self
            .peers()
            .request_from_all(
                &nodes,
                &PeerRequest::Unacknowledged {
                    account: account.clone(),
                },
                UNACKNOWLEDGED_TIMEOUT,
            )
            .await;
        let held = told.into_iter().filter_map(|told| match told {
            PeerReply::Unacknowledged(ids) => Some(ids),
            _ => None,
        });
        held.flatten().collect()
    }

    /// Prepares a saved message for late delivery: adds its stanza ID and a `<delay/>` with its
    /// arrival time (XEP-0203), whose `from` is the domain (XEP-0160 section 3). Returns `None` if
    /// the message cannot be parsed.
    pub fn queued_stanza(&self, session: &Session, waiting: &StoredMessage) -> Option<Stanza> {
        let stanza = match Stanza::read_trusted(&waiting.stanza) {
            Ok(stanza) => stanza,
            Err(error) => {
                tracing::error!(jid = %session.jid, id = waiting.id.0, ?error, "failed to parse a saved message");
                return None;
            }
        };
        let mut stanza = if self.shows_id(waiting.archived) {
            self.with_stanza_id(&stanza, &session.jid.bare(), session.account, waiting.id)
        } else {
            stanza
        };
        add_delay(&mut stanza, session.jid.domain(), waiting.time);
        Some(stanza)
    }

    /// Has the account's backlog delivered to its first session that is available with non-negative
    /// priority, on any node, and returns that session. A stale session table may name one that has
    /// ended, so the account is also watched for the next such session.
    pub(crate) fn send_backlog_of(self: &Arc<Self>, account: &BareJid) -> Option<SessionId> {
        self.cluster.watch(account);
        let first = self.first_willing(account)?;
        self.send_backlog_to(first);
        Some(first)
    }

    /// Has the backlog delivered to this session, on any node.
    pub fn send_backlog_to(self: &Arc<Self>, session: SessionId) {
        match self.locate(session) {
            SessionLocation::Local(session) => self.deliver_backlog(&session),
            SessionLocation::Remote(session) => {
                _ = self.peers().send_or_queue(
                    session.node,
                    &PeerMessage::SendBacklog {
                        session: session.number,
                    },
                )
            }
            SessionLocation::Gone => {}
        }
    }
}

/// Returns whether an offline message is the error for one of the account's own messages.
pub fn is_stored_error(message: &StoredMessage) -> bool {
    Stanza::read_trusted(&message.stanza).is_ok_and(|stanza| stanza.is_error())
}

/// Adds a `<delay/>` from the domain, unless the stanza already has one from it
/// (delivery: numbered-when-written).
pub fn add_delay(stanza: &mut Stanza, domain: &str, time: u64) {
    let ours = |c: &xmpp_core::stanza::ChildRef<'_>| {
        c.name == "delay" && c.ns == ns::DELAY && c.element().attribute("from") == Some(domain)
    };
    if stanza.payload.children().any(|child| ours(&child)) {
        return;
    }
    let delay = Element::new("delay", ns::DELAY)
        .attr("from", domain)
        .attr("stamp", date::format_utc(time));
    stanza.payload.push(&delay);
}
