//! Handling of requests from other nodes.

use std::time::Duration;

use cluster::SessionId;
use xmpp_core::{BareJid, Jid};

use super::{PeerMessage, PeerReply, PeerRequest, Peers};

/// How long to wait for a session to end. A node that binds a replacement waits less
/// (delivery: session-end).
const END_TIMEOUT: Duration = Duration::from_secs(5);

impl Peers<'_> {
    pub(super) async fn answer_request(self, ask: PeerRequest) -> PeerReply {
        match ask {
            PeerRequest::InvalidateAccounts { accounts } => {
                for account in &accounts {
                    self.apply_peer_change(account).await;
                }
            }
            PeerRequest::ResyncAccounts { accounts } => self.resync_accounts_later(accounts),
            PeerRequest::ConfirmInvalidations { to } => return self.confirm_invalidations(to),
            PeerRequest::Lease { to } => return self.grant_lease(to),
            PeerRequest::ShowPresence {
                from: account,
                to,
                available,
            } => {
                self.catch_up_with_table().await;
                self.router
                    .send_local_account_presence(&account, &to, available)
                    .await
            }
            PeerRequest::ShowContacts {
                viewer,
                jid,
                contacts,
            } => {
                let is_in_transit = self.state().recent_transfers.has_any_of(&contacts);
                if is_in_transit {
                    self.catch_up_with_table().await;
                }
                self.send_contact_presence_to(viewer, &jid, &contacts);
                if is_in_transit {
                    // The viewer's node finds out where.
                    return PeerReply::MayBeAt(Vec::new());
                }
            }
            PeerRequest::ChangeVisibility(sight) => {
                let Ok(Some(after)) = self.router.accounts.find(&sight.account).get().await else {
                    return PeerReply::Failed;
                };
                Box::pin(self.router.apply_visibility(&sight, &after)).await;
            }
            PeerRequest::Presences {
                to,
                from,
                subscribed,
            } => {
                return PeerReply::Stanzas(self.router.local_presences(&to, &from, subscribed));
            }
            PeerRequest::Unacknowledged { account } => {
                let sessions = self.router.local_sessions_of(&account);
                return PeerReply::Unacknowledged(
                    sessions
                        .iter()
                        .flat_map(|session| session.unacknowledged())
                        .collect(),
                );
            }
            PeerRequest::RecheckBacklogs => self.recheck_messages_later(),
            PeerRequest::TransferSession {
                sm_id,
                account,
                h,
                to,
            } => {
                return Box::pin(self.transfer_session(&sm_id, &account, h, to)).await;
            }
            PeerRequest::IsTransferWanted { session }
                if !self.state().transfers.is_wanted(session) =>
            {
                return PeerReply::Failed;
            }
            PeerRequest::IsTransferWanted { .. } => {}
            PeerRequest::WaitUntilMoved { jid, from } => self.wait_until_moved(&jid, from).await,
            PeerRequest::EndOldestHibernating { account } => {
                if !self
                    .router
                    .end_oldest_hibernating(&account, None, END_TIMEOUT)
                    .await
                {
                    return PeerReply::Failed;
                }
            }
            PeerRequest::EndSession {
                session,
                why,
                reason,
            } => {
                if let Some(session) = self.router.session_numbered(session)
                    && !session.outlives(reason.as_deref())
                {
                    session.end_with(why, reason.as_deref());
                    if tokio::time::timeout(END_TIMEOUT, session.control.until_finished())
                        .await
                        .is_err()
                    {
                        return PeerReply::Failed;
                    }
                }
            }
            PeerRequest::Command(command) => return self.answer_command(&command).await,
            PeerRequest::Stopping { node } => return self.answer_stopping(node).await,
            PeerRequest::HandOver { accounts } => return self.answer_handover(&accounts),
            PeerRequest::Stopped { node, boot } => self.record_stop(node, boot),
            PeerRequest::Readiness => return PeerReply::Readiness(self.readiness()),
            PeerRequest::DescribeSessions { sessions } => {
                return PeerReply::Described(self.described(&sessions));
            }
        }
        PeerReply::Done
    }

    /// Sends the presence of the contacts' local sessions to a viewer on another node. That node
    /// applies the viewer's lists, so the answer does not depend on the store.
    fn send_contact_presence_to(self, viewer: SessionId, jid: &Jid, contacts: &[BareJid]) {
        self.state().early_viewers.add(viewer, jid);
        for session in contacts
            .iter()
            .flat_map(|contact| self.router.local_sessions_of(contact))
        {
            let _turn = session.presence_lock.lock();
            let Some(stanza) = self.router.presence_for_viewer(&session, jid) else {
                continue;
            };
            // Hold the lock until the presence is on the link, so that newer presence cannot
            // overtake it.
            let to = vec![viewer.number];
            self.send_or_queue(
                viewer.node,
                &PeerMessage::Presence {
                    stanza,
                    time: self.router.now(),
                    to,
                    is_end: false,
                },
            );
        }
    }
}
