//! Resumes a session from another node (delivery: resume-whole). The session is re-created here in
//! hibernation, and the client's connection is then attached as in a local resumption. After a
//! handover, it keeps hibernating (delivery: invisible-restart).

use std::sync::Arc;
use std::time::Duration;

use cluster::ClusterError;
use meerkat_base::task::Task;
use meerkat_router::access::{Credentials, Stage};
use meerkat_router::peers::ReceivedSession;
use meerkat_router::session::transfer::{Hibernation, SessionSnapshot};
use meerkat_router::session::{ClientConnection, Delivery, End, MailboxBounds, Session};
use tokio::time::Instant;
use xmpp_core::BareJid;
use xmpp_core::sasl::Mechanism;
use xmpp_core::sm::{Outgoing, SmId};

use super::C2s;
use super::resume::HAND_OVER_TIMEOUT;
use super::settings::Settings;
use super::task::{SessionTask, Unacknowledged};

/// A client that resumes a session.
#[derive(Clone)]
pub struct ResumingClient {
    /// The client's count of handled stanzas.
    pub h: u32,
    pub connection: ClientConnection,
    pub credentials: Credentials,
}

/// Transfers a session to this node. Returns `None` if no live node has it, or if the transfer did
/// not complete in time.
pub async fn take_over(
    c2s: &Arc<C2s>,
    settings: &Arc<Settings>,
    account: &BareJid,
    id: SmId,
    client: Option<ResumingClient>,
) -> Option<Arc<Session>> {
    let c2s = c2s.clone();
    let settings = settings.clone();
    let account = account.clone();
    // Use a separate task: the connection may close at any time, and the transferred stanzas must
    // not be lost.
    let taken_over = async move {
        let transfer = TransferIn::fetch(c2s, settings, &account, id, client).await?;
        transfer.claim().await
    };
    Task::isolated("session transfer")
        .spawn(taken_over)
        .await
        .ok()
        .flatten()
}

impl C2s {
    /// Takes over a hibernating session at the request of its node. Returns whether it is now here.
    pub async fn adopt_session(self: &Arc<Self>, account: &BareJid, id: SmId) -> bool {
        let Some(_adoption) = self.router.peers().begin_adoption(&id) else {
            return false;
        };
        let settings = self.settings.load_full();
        let session = take_over(self, &settings, account, id, None).await;
        session.is_some()
    }
}

/// A session whose snapshot has arrived, but which the session table has not assigned to this node
/// yet.
struct TransferIn {
    c2s: Arc<C2s>,
    settings: Arc<Settings>,
    session: Arc<Session>,
    snapshot: SessionSnapshot,
    unacknowledged: Vec<Arc<Delivery>>,
    held_back: Vec<Arc<Delivery>>,
}

impl TransferIn {
    async fn fetch(
        c2s: Arc<C2s>,
        settings: Arc<Settings>,
        account: &BareJid,
        id: SmId,
        client: Option<ResumingClient>,
    ) -> Option<TransferIn> {
        let router = &c2s.router;
        let to = router.cluster().next_session();
        let h = client.as_ref().map(|client| client.h);
        let fetched = router
            .peers()
            .fetch_session(account, &id.encode(), h, to, HAND_OVER_TIMEOUT)
            .await?;
        let ReceivedSession {
            snapshot,
            mut deliveries,
        } = fetched;
        let hibernation = snapshot.additions.hibernation.as_ref();
        let (peer, credentials) = match client {
            Some(client) => (client.connection, client.credentials),
            None => hibernation.map(|it| (last_connection(it), it.credentials.clone()))?,
        };
        let limits = &settings.config.limits;
        let bounds = MailboxBounds::new(
            limits.mailbox_stanzas as usize,
            limits.mailbox_bytes as usize,
        );
        let session = Session::new(
            snapshot.jid.clone(),
            to,
            snapshot.account,
            snapshot.opened,
            peer,
            bounds,
        );
        let _ = session.sm_id.set(Box::new(id));
        session.set_credentials(credentials);
        if let Some(hibernation) = hibernation {
            session.record_activity(router.now().saturating_sub(hibernation.silent_for));
        }
        let carried = deliveries.clone();
        let mailbox = deliveries.split_off(snapshot.queued());
        let held_back = deliveries.split_off(snapshot.unacknowledged as usize);
        session.restore(&snapshot, mailbox, &held_back);
        if snapshot.flushing {
            router.peers().expect_missed_messages(&session);
        }
        // Apply these before the offline queue is read: the store may not have them yet
        // (delivery: never-twice).
        snapshot
            .acknowledged_ids
            .iter()
            .for_each(|id| router.store().acknowledged(snapshot.account, *id));
        // Register locally before the session table is updated, and load the account, whose block
        // list filters presence.
        router.local_sessions().insert(session.clone());
        router.refresh_session(&session).await;
        router.peers().record_presence_seen_by(&session, &carried);
        Some(TransferIn {
            c2s,
            settings,
            session,
            snapshot,
            unacknowledged: deliveries,
            held_back,
        })
    }

    /// Claims the session in the session table.
    async fn claim(self) -> Option<Arc<Session>> {
        let router = self.c2s.router.clone();
        let session = self.session.clone();
        // A handover is no new login, and its failure is the server's doing.
        let (stage, end) = match self.snapshot.additions.hibernation {
            Some(_) => (Stage::Established, End::Shutdown),
            None => (Stage::Login, End::Lost),
        };
        match router
            .cluster()
            .take_over(&session.jid, session.id, self.snapshot.from)
            .await
        {
            Ok(()) => {}
            Err(ClusterError::NoQuorum) => {
                // The claim may still commit. That is too late for the client, so the session then
                // ends here.
                Task::isolated("session transfer").spawn(async move {
                    if router.peers().close_and_check_arrived(&session).await {
                        session.end(end);
                        self.start_session();
                    } else {
                        self.abandon();
                    }
                });
                return None;
            }
            Err(_) => {
                self.abandon();
                return None;
            }
        }
        router.refresh_session(&session).await;
        self.start_session();
        // An event during the transfer may have missed the session on both nodes. A later one
        // finds it in the table, so a failure of the store does not end it.
        let denial = router.verify_access(&session, stage).await;
        denial.unwrap_or(None).is_none().then_some(session)
    }

    /// Discards the snapshot. The session is still on its previous node, or has ended.
    fn abandon(self) {
        tracing::debug!(jid = %self.session.jid, "session transfer abandoned");
        self.c2s.router.local_sessions().remove(self.session.id);
        self.session.end(End::Lost);
        self.session.control.finished();
    }

    /// Starts the transferred session on this node, in hibernation.
    fn start_session(self) {
        let TransferIn {
            c2s,
            settings,
            session,
            snapshot,
            unacknowledged,
            held_back,
        } = self;
        let router = c2s.router.clone();
        router
            .peers()
            .record_directed_from(&session, &snapshot.directed_from);
        let mut task = SessionTask::without_connection(c2s, session.clone(), settings.task.clone());
        let bounds = (
            settings.task.unacknowledged_stanzas,
            settings.task.unacknowledged_bytes,
        );
        let mut queue = Outgoing::continued(bounds.0, bounds.1, snapshot.acknowledged);
        for delivery in unacknowledged {
            let bytes = delivery.bytes as usize;
            queue.push(delivery, bytes);
        }
        let resume = Duration::from_secs(snapshot.resume_seconds.into());
        task.unacknowledged = Some(Box::new(Unacknowledged {
            queue,
            resume: Some(resume),
        }));
        held_back
            .into_iter()
            .for_each(|delivery| task.enqueue(delivery));
        let hibernation = snapshot.additions.hibernation.as_ref();
        let left = hibernation.map_or(resume, |it| Duration::from_millis(it.expires_in));
        task.hibernates_until = Some(Instant::now() + left);
        task.hibernated = Some(snapshot.hibernated_from..u64::MAX);
        task.set_hibernating(true);
        for (name, hook) in &router.modules().session {
            let known = snapshot
                .module_state
                .iter()
                .find(|(module, _)| module == name)
                .map(|(_, known)| known.as_str());
            hook.on_transfer_in(&session, known, &router);
        }
        // The task may end the session at once, which the modules must see after its arrival.
        Task::isolated("session").spawn(Box::new(task).run());
        router.peers().finish_transfer_in_time(&session);
        router.peers().push_later(&session.jid.bare());
        tracing::info!(jid = %session.jid, node = snapshot.from.node.0, "session taken over from another node");
    }
}

fn last_connection(hibernation: &Hibernation) -> ClientConnection {
    let names = Mechanism::ALL.into_iter().map(Mechanism::name);
    let mut names = names.chain(["EXTERNAL"]);
    let mechanism = names.find(|name| *name == hibernation.mechanism);
    ClientConnection {
        address: hibernation.address,
        encrypted: hibernation.encrypted,
        local_origin: None,
        mechanism: mechanism.unwrap_or_default(),
    }
}
