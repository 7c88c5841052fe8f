//! The places where a module takes part in a stanza's way: its traits, and what their answers mean.
//!
//! The order in which modules are called is the order of lines in `modules/lib.rs`.

pub mod ad_hoc;
mod client_features;
mod iq;
pub mod registry;

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use cluster::{Entry, LostSession, NodeId, SessionId};
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_config::Component;
use meerkat_storage::{AccountNumber, MessageId, Owner, RemoteJidHash, Role, StoreFut};
use meerkat_telemetry::traces::Span;
use smallvec::SmallVec;
use tokio::sync::mpsc;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid, Payload, Stanza, StanzaError};

use crate::account_cache::AccountInfo;
use crate::federation::{Destination, Receipt, RouteEvent};
use crate::session::{Delivery, Session};
use crate::{Handled, Router};
pub use client_features::ClientFeatures;
pub use iq::{AnswerIq, Iq, IqResult, RegisterAccount, Registrant, RegistrationState, Target};

/// A hook's answer: mostly at once, and only where a store must be asked, later.
pub enum Answer<'a, T> {
    Now(T),
    Later(Fut<'a, T>),
}

impl<'a, T> Answer<'a, T> {
    pub fn later(future: impl Future<Output = T> + Send + 'a) -> Answer<'a, T> {
        Answer::Later(Box::pin(future))
    }

    pub fn get(self) -> Awaited<'a, T> {
        Awaited(Some(self))
    }
}

/// An answer that is waited for. By hand, since every stanza asks every hook: the compiler makes nothing of
/// an answer that is there at once, and a call and a state of an `async fn`.
pub struct Awaited<'a, T>(Option<Answer<'a, T>>);

impl<T: Unpin> Future for Awaited<'_, T> {
    type Output = T;

    #[inline]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        match self.0.take() {
            Some(Answer::Now(value)) => Poll::Ready(value),
            Some(Answer::Later(mut future)) => {
                let polled = future.as_mut().poll(context);
                if polled.is_pending() {
                    self.0 = Some(Answer::Later(future));
                }
                polled
            }
            // It was there before: nobody asks twice.
            None => Poll::Pending,
        }
    }
}

/// What a guard, a stamp or a record says of a stanza.
#[derive(Debug)]
pub enum Verdict {
    Pass,
    /// The module has done all that is to be done with it; it goes no further.
    Done,
    /// It ends here in silence.
    Drop,
    /// It ends here, and its sender is told (never for an error, RFC 6120 section 8.3.1).
    Refuse(StanzaError),
}

/// Who brought a stanza to the router.
pub enum Sender {
    /// A client's session on this node.
    Session(Arc<Session>),
    /// The server itself, in the name of `stanza.from`.
    Server,
    /// The operator, in the name of `stanza.from`. The channel takes a refusal, and closes when the stanza is handled.
    Operator(mpsc::Sender<StanzaError>),
    /// The stream of another server, or of a component.
    Remote(Receipt),
}

/// A stanza on its way through the hooks.
pub struct RoutedStanza {
    pub stanza: Stanza,
    pub sender: Sender,
    /// The sender's account where it is one of ours.
    pub sender_account: Option<Arc<AccountInfo>>,
    /// The recipient's account, from the *received* hooks on, where it is one of ours.
    pub recipient: Option<Arc<AccountInfo>>,
    /// Who will own it once it is saved; nobody: it is not saved.
    pub owners: SmallVec<[Owner; 2]>,
    /// When it came.
    pub time: Millis,
    /// The same, to measure how long its way takes.
    pub came: Instant,
    /// A hook's reservation for it, until it is handled.
    pub reservation: Option<Box<dyn Send + Sync>>,
    /// Its id, once it is saved.
    pub saved: Option<MessageId>,
    /// A hook has granted its sender the rights of its recipient (XEP-0356).
    pub is_privileged: bool,
    /// Its span ends with it, when it is handled.
    pub span: Span,
}

impl RoutedStanza {
    pub fn new(stanza: Stanza, sender: Sender, time: Millis) -> RoutedStanza {
        RoutedStanza {
            stanza,
            sender,
            sender_account: None,
            recipient: None,
            owners: SmallVec::new(),
            time,
            came: Instant::now(),
            reservation: None,
            saved: None,
            is_privileged: false,
            span: Span::default(),
        }
    }

    /// What the message is to an account, which becomes an owner of it by this.
    pub fn owner(&mut self, account: AccountNumber) -> &mut Owner {
        let at = match self
            .owners
            .iter()
            .position(|owner| owner.account == account)
        {
            Some(at) => at,
            None => {
                self.owners.push(Owner {
                    account,
                    role: Role::default(),
                    peer: RemoteJidHash::default(),
                });
                self.owners.len() - 1
            }
        };
        &mut self.owners[at]
    }

    /// What it is to its recipient, where that keeps it.
    pub fn recipients(&self) -> Option<&Owner> {
        let recipient = self.recipient.as_ref()?.number;
        self.owners
            .iter()
            .find(|owner| owner.account == recipient && (owner.role.waits || owner.role.archived))
    }

    /// The sender's archive and the message's id in it, once it is saved there.
    pub fn in_senders_archive(&self) -> Option<(AccountNumber, MessageId)> {
        let sender = self.sender_account.as_ref()?.number;
        let own = self
            .owners
            .iter()
            .find(|owner| owner.account == sender && owner.role.sent)?;
        self.saved.map(|id| (own.account, id))
    }

    /// The session that sent it. What the operator sends in an account's name comes from none of its sessions, and is
    /// news to all of them.
    pub fn sent_by(&self) -> Option<(SessionId, &Jid)> {
        const NONE: SessionId = SessionId {
            node: NodeId(0),
            number: u64::MAX,
        };
        match &self.sender {
            Sender::Session(session) => Some((session.id, &session.jid)),
            Sender::Server | Sender::Operator(_) | Sender::Remote(_) => self
                .sender_account
                .as_ref()
                .and(self.stanza.from.as_ref())
                .map(|jid| (NONE, jid)),
        }
    }

    /// The stanza as it is, unsaved, for a mailbox.
    pub fn delivery(&self) -> Arc<Delivery> {
        Arc::new(Delivery::new(self.stanza.clone(), self.time).traced(self.span.context()))
    }

    /// Is nothing that its sender sent before it still on its way through a commit?
    pub fn is_in_order(&self) -> bool {
        match &self.sender {
            Sender::Session(session) => session.inbound.is_empty(),
            Sender::Remote(receipt) => receipt.is_in_order(),
            Sender::Server | Sender::Operator(_) => true,
        }
    }

    /// The connection of the component that sent it, as the address of its route.
    pub fn instance(&self) -> Option<&Jid> {
        match &self.sender {
            Sender::Remote(receipt) => receipt.inbound.instance.as_ref(),
            _ => None,
        }
    }

    pub fn session(&self) -> Option<&Arc<Session>> {
        match &self.sender {
            Sender::Session(session) => Some(session),
            Sender::Server | Sender::Operator(_) | Sender::Remote(_) => None,
        }
    }
}

/// Called once per stanza of a local sender, where it entered.
pub trait OnSent: Send + Sync {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> Answer<'a, Verdict>;
}

/// Called once per stanza to a served domain, where it entered, after the *sent* hooks.
pub trait OnReceived: Send + Sync {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> Answer<'a, Verdict>;
}

/// A message that was delivered to the sessions of this node.
pub struct Delivered<'a> {
    /// As its recipients got it, the recipient's stanza-id included.
    pub stanza: &'a Stanza,
    /// As it was sent.
    pub sent: &'a Stanza,
    pub saved: Option<MessageId>,
    pub time: Millis,
    pub recipient: RecipientSide<'a>,
    pub sender: SenderSide<'a>,
    /// The delivery to the recipient's sessions; none where it went to nobody but the sender's own.
    pub original: Option<&'a Arc<Delivery>>,
    /// The sessions that were given the original, on whatever node.
    pub given: &'a [Given],
    /// Each node on which its sender or its recipient has sessions calls the hooks for its own. This is the
    /// one where the message came in.
    pub entered_here: bool,
}

/// The account that a message was addressed to. Empty where it is none of ours, or never gets it.
#[derive(Default)]
pub struct RecipientSide<'a> {
    pub account: Option<&'a BareJid>,
    /// Its sessions, on whatever node.
    pub sessions: &'a [Entry],
    /// Its number, where it owns the message.
    pub owner: Option<AccountNumber>,
    /// It is shown the id that the message has in its archive.
    pub shows_id: bool,
    /// The account, where it has devices that can be woken.
    pub with_push: Option<&'a AccountInfo>,
}

/// The account that sent a message. Empty where it is none of ours.
#[derive(Default)]
pub struct SenderSide<'a> {
    /// The session that sent it, on whatever node.
    pub session: Option<(SessionId, &'a Jid)>,
    /// All sessions of the account.
    pub sessions: &'a [Entry],
    /// The message's place in the account's archive.
    pub in_archive: Option<(AccountNumber, MessageId)>,
}

impl<'a> Delivered<'a> {
    /// A message that came in here, and that no session has been given yet.
    pub fn new(stanza: &'a Stanza, time: Millis) -> Delivered<'a> {
        Delivered {
            stanza,
            sent: stanza,
            saved: None,
            time,
            recipient: RecipientSide::default(),
            sender: SenderSide::default(),
            original: None,
            given: &[],
            entered_here: true,
        }
    }
}

/// A session that was given a message.
#[derive(Debug, Clone)]
pub struct Given {
    pub session: SessionId,
    pub jid: Jid,
}

impl Given {
    pub fn of(entry: &Entry) -> Given {
        Given {
            session: entry.session,
            jid: entry.jid.clone(),
        }
    }
}

/// Called once per message that was delivered (or that nobody took), before the next is delivered.
/// Synchronous: it never touches a store.
pub trait OnDelivered: Send + Sync {
    fn on_delivered(&self, delivered: &Delivered<'_>, router: &Arc<Router>);

    /// A stanza concerns these accounts, and no node calls `on_delivered` for them: it is a private message in a room
    /// or a subscription request, or it was passed to this node for a session that has ended since.
    fn on_unattended(
        &self,
        _: &Stanza,
        _saved: Option<MessageId>,
        _accounts: &[BareJid],
        _: &Arc<Router>,
    ) {
    }

    /// A room has accepted a message that may concern members who are not in it. Called on the room's task.
    fn on_room_message(&self, _: &RoomMessage<'_>, _: &Arc<Router>) {}

    /// A room is about to give messages to its sessions on this node. The hook may add a copy of one message that a
    /// session gets in its place, to see whether that is acknowledged.
    fn on_room_delivery(
        &self,
        _: &RoomBatch<'_>,
        _: &mut dyn Iterator<Item = RoomReader<'_>>,
        _: &mut OwnCopies,
        _: &Arc<Router>,
    ) {
    }

    /// The same for a private message, whose copy is returned.
    fn on_private_delivery(
        &self,
        _: &Arc<Session>,
        _: &Delivery,
        _: &Arc<Router>,
    ) -> Option<Arc<Delivery>> {
        None
    }
}

/// Consecutive messages of a room, which all its sessions share.
pub struct RoomBatch<'a> {
    pub room: &'a BareJid,
    pub deliveries: &'a [Arc<Delivery>],
}

/// For each session, the index of a message in a [`RoomBatch`] and its replacement.
pub type OwnCopies = ahash::HashMap<SessionId, (usize, Arc<Delivery>)>;

/// A message to all occupants of a room.
pub struct RoomMessage<'a> {
    pub room: &'a BareJid,
    pub stanza: &'a Stanza,
    /// The real JID of its sender.
    pub sender: &'a Jid,
    /// The members and occupants that it mentions explicitly.
    pub mentioned: &'a [BareJid],
    /// Changes with the room's affiliations and configuration.
    pub version: u64,
    /// Copies the room's lists. That takes time in a large room, so the result should be reused.
    pub members: &'a dyn Fn() -> RoomMembers,
}

pub struct RoomMembers {
    /// The members who want to be notified of every message, each with its reserved nick.
    pub notified: Vec<(BareJid, Option<String>)>,
    /// The sessions that are in the room.
    pub joined: Vec<Jid>,
}

/// A session in a room.
pub struct RoomReader<'a> {
    pub session: &'a Arc<Session>,
    /// `room@service/nick`.
    pub address: &'a Jid,
    /// XEP-0421.
    pub occupant_id: &'a str,
}

/// Called for a message that no session took, behind its save.
pub trait OnOffline: Send + Sync {
    fn on_offline(&self, message: &Delivery, router: &Arc<Router>);
}

/// Other servers and components. Synchronous.
pub trait OnRemote: Send + Sync {
    /// A component has connected to this node; `instance` is the address of that connection's route.
    fn on_component(&self, _component: &Component, _instance: &Jid, _router: &Arc<Router>) {}

    /// A route has changed, on whatever node. Called on every node.
    fn on_route(&self, _destination: &Destination, _event: RouteEvent, _router: &Arc<Router>) {}

    /// A session of this node is given presence from a domain that is not served.
    fn on_presence(&self, _session: &Session, _presence: &Stanza, _router: &Router) {}

    /// Presence of an account's remote contact has come in on this node, and passed the *received* hooks.
    fn on_contact_presence(
        &self,
        _contact: &Jid,
        _account: &BareJid,
        _presence: &Stanza,
        _router: &Arc<Router>,
    ) {
    }

    /// The capabilities are verified that a remote contact has shown an account.
    fn on_capabilities(
        &self,
        _contact: &Jid,
        _account: &BareJid,
        _info: &Arc<ClientFeatures>,
        _router: &Arc<Router>,
    ) {
    }

    /// A roster has changed. Called on the node that changed it.
    fn on_roster_push(&self, _owner: &BareJid, _query: &dyn Fn() -> Payload, _router: &Router) {}
}

/// The services that have rooms.
pub trait OnRooms: Send + Sync {
    /// A stanza for any address of such a service.
    fn on_stanza<'a>(&'a self, routed: RoutedStanza, router: &'a Arc<Router>) -> Fut<'a, Handled>;
    /// Called on the link's task, which never waits.
    fn on_peer_message(&self, from: NodeId, message: &[u8], router: &Arc<Router>);
}

/// The nodes of PubSub.
pub trait OnPubsub: Send + Sync {
    /// Called on the link's task, which never waits.
    fn on_peer_message(&self, message: &[u8], router: &Arc<Router>);
    /// The viewer sees the account's presence from now on.
    fn on_presence_granted(&self, account: &BareJid, viewer: &BareJid, router: &Arc<Router>);
}

/// PEP reports avatar changes to the modules that show a session's presence outside the roster.
pub trait OnAvatar: Send + Sync {
    /// Called for each local session of the account. `None`: the account has no avatar that everybody may read.
    fn on_avatar_change(&self, session: &Session, hash: Option<&str>);
}

/// The next account of a name is to inherit nothing that is kept outside the last one's rows.
pub trait OnAccountRemoval: Send + Sync {
    /// The account stays if this fails.
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        router: &'a Arc<Router>,
    ) -> StoreFut<'a, ()>;

    fn on_account_removed(&self, _account: &BareJid, _router: &Arc<Router>) {}
}

/// A session's life.
pub trait OnSession: Send + Sync {
    /// Bound, before the client is told.
    fn on_bound<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// It has become available: its first presence, or the first one behind an unavailable one, has been
    /// shown to those who see it.
    fn on_available<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// Its roster or its block list has changed, and the push of it did not come in time, or is lost: its client is to be told now.
    fn on_missed_push<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// It has broadcast this unavailable presence, or ends.
    fn on_unavailable(&self, _session: &Session, _presence: &Stanza) {}

    /// Its client's capabilities are verified. It may not be available yet.
    fn on_capabilities(&self, _session: &Arc<Session>, _router: &Arc<Router>) {}

    /// It has lost its connection, and may be resumed.
    fn on_hibernate(&self, _session: &Session) {}

    /// The seconds for which the module wants it to hibernate, if that is longer than `c2s.resume_seconds`.
    fn hibernation_seconds(&self, _session: &Session) -> Option<u32> {
        None
    }

    /// It hibernates, and will end unless it is resumed soon: its time is running out, or its queue is filling up.
    fn on_hibernation_ending(&self, _session: &Session, _router: &Arc<Router>) {}

    /// It hibernates, and an IQ is held for it.
    fn on_iq_held(&self, _session: &Session, _iq: &Stanza, _router: &Arc<Router>) {}

    /// It has a new connection.
    fn on_resume(&self, _session: &Arc<Session>, _router: &Arc<Router>) {}

    /// These sessions went with another node, where no hook was called for them. Called on every node that is left.
    fn on_node_down<'a>(
        &'a self,
        _gone: &'a [LostSession],
        _router: &'a Arc<Router>,
    ) -> Answer<'a, ()> {
        Answer::Now(())
    }

    /// It is transferred to another node: the module's state of it, for `on_transfer_in` there.
    fn on_transfer_out(&self, _session: &Session) -> Option<String> {
        None
    }
    /// It goes on on this node, with what the module gave for it on its former one. Nobody else is told.
    fn on_transfer_in(&self, _session: &Arc<Session>, _known: Option<&str>, _router: &Arc<Router>) {
    }
    /// It is gone for good, and still in the session table: who takes its address over waits for this,
    /// so that no news of the old one comes behind news of the new one (RFC 6120 section 7.7.2.2).
    fn on_ending<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// It is gone for good, and out of the session table; its queues are not yet disposed of. Or it goes on on
    /// another node, and is in the table as that one.
    fn on_ended<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> Answer<'a, ()> {
        Answer::Now(())
    }
}
