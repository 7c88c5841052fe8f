//! The places where a module takes part in a stanza's way: six traits, and what their answers mean.
//!
//! The order in which modules are called is the order of lines in `modules/mod.rs`.

use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use cluster::{Entry, NodeId, SessionId};
use parking_lot::Mutex;
use smallvec::SmallVec;
use tokio::sync::mpsc;
use tokio::time::Instant;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError};

use crate::accounts::AccountInfo;
use crate::router::Router;
use crate::session::{Delivery, Session};
use crate::storage::{AccountNumber, Fut, MessageId, Millis, Owner, RemoteJidHash, Role};
use crate::telemetry::traces::Span;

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
#[derive(Clone)]
pub enum Sender {
    /// A client's session on this node.
    Session(Arc<Session>),
    /// The server itself, in the name of `stanza.from`.
    Server,
    /// The operator, in the name of `stanza.from`. The channel takes a refusal, and closes when the stanza is handled.
    Operator(mpsc::Sender<StanzaError>),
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
            span: Span::default(),
        }
    }

    /// What the message is to an account, which becomes an owner of it by this.
    pub fn owner(&mut self, account: AccountNumber) -> &mut Owner {
        let at = match self.owners.iter().position(|owner| owner.account == account) {
            Some(at) => at,
            None => {
                self.owners.push(Owner { account, role: Role::default(), peer: RemoteJidHash::default() });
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
        let own = self.owners.iter().find(|owner| owner.account == sender && owner.role.sent)?;
        self.saved.map(|id| (own.account, id))
    }

    /// The session that sent it. What the operator sends in an account's name comes from none of its sessions, and is
    /// news to all of them.
    pub fn sent_by(&self) -> Option<(SessionId, &Jid)> {
        const NONE: SessionId = SessionId { node: NodeId(0), number: u64::MAX };
        match &self.sender {
            Sender::Session(session) => Some((session.id, &session.jid)),
            Sender::Server | Sender::Operator(_) => {
                self.sender_account.as_ref().and(self.stanza.from.as_ref()).map(|jid| (NONE, jid))
            }
        }
    }

    /// The stanza as it is, unsaved, for a mailbox.
    pub fn delivery(&self) -> Arc<Delivery> {
        Arc::new(Delivery::new(self.stanza.clone(), self.time).traced(self.span.context()))
    }

    pub fn session(&self) -> Option<&Arc<Session>> {
        match &self.sender {
            Sender::Session(session) => Some(session),
            Sender::Server | Sender::Operator(_) => None,
        }
    }
}

/// Called once per stanza of a local sender, where it entered.
pub trait OnSent: Send + Sync {
    fn on_sent<'a>(&'a self, routed: &'a mut RoutedStanza, router: &'a Arc<Router>) -> Answer<'a, Verdict>;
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
        Given { session: entry.session, jid: entry.jid.clone() }
    }
}

/// Called once per message that was delivered (or that nobody took), before the next is delivered.
/// Synchronous: it never touches a store.
pub trait OnDelivered: Send + Sync {
    fn on_delivered(&self, delivered: &Delivered<'_>, router: &Arc<Router>);
}

/// Called for a message that no session took, behind its save.
pub trait OnOffline: Send + Sync {
    fn on_offline(&self, stanza: &Stanza, router: &Arc<Router>);
}

/// A session's life.
pub trait OnSession: Send + Sync {
    /// Bound, before the client is told.
    fn on_bound<'a>(&'a self, _session: &'a Arc<Session>, _router: &'a Arc<Router>) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// It has become available: its first presence, or the first one behind an unavailable one, has been
    /// shown to those who see it.
    fn on_available<'a>(&'a self, _session: &'a Arc<Session>, _router: &'a Arc<Router>) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// Its roster or its block list has changed, and the push of it did not come in time, or is lost: its client is to be told now.
    fn on_missed_push<'a>(&'a self, _session: &'a Arc<Session>, _router: &'a Arc<Router>) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// It is transferred to another node: the module's state of it, for `on_transfer_in` there.
    fn on_transfer_out(&self, _session: &Session) -> Option<String> {
        None
    }
    /// It goes on on this node, with what the module gave for it on its former one. Nobody else is told.
    fn on_transfer_in(&self, _session: &Arc<Session>, _known: Option<&str>, _router: &Arc<Router>) {}
    /// It is gone for good, and still in the session table: who takes its address over waits for this,
    /// so that no news of the old one comes behind news of the new one (RFC 6120 section 7.7.2.2).
    fn on_ending<'a>(&'a self, _session: &'a Arc<Session>, _router: &'a Arc<Router>) -> Answer<'a, ()> {
        Answer::Now(())
    }
    /// It is gone for good, and out of the session table; its queues are not yet disposed of. Or it goes on on
    /// another node, and is in the table as that one.
    fn on_ended<'a>(&'a self, _session: &'a Arc<Session>, _router: &'a Arc<Router>) -> Answer<'a, ()> {
        Answer::Now(())
    }
}

/// An IQ get or set for the server or for an account of ours.
pub struct Iq<'a> {
    pub stanza: &'a Stanza,
    /// The asker's full address (or another server's entity).
    pub from: &'a Jid,
    pub target: Target,
    /// `set` or `get`.
    pub is_set: bool,
    /// The one child, parsed.
    pub query: Element,
    /// The asker's session, if it is one of this node.
    pub session: Option<&'a Arc<Session>>,
    /// See [`Iq::then`].
    pub after_reply: Mutex<Option<Fut<'static, ()>>>,
    /// See [`Iq::answer_later`].
    pub slow_reply: Mutex<Option<Fut<'static, IqResult>>>,
}

/// For whom an IQ is.
#[derive(Debug, Clone)]
pub enum Target {
    /// A served domain.
    Server(String),
    /// A service of the served domain that is named here; only what the service itself answers comes so.
    Service(String),
    /// An account of the asker's own: `to` is none or the own bare address.
    Own(Arc<AccountInfo>),
    /// Another's account, which exists.
    Other { account: Arc<AccountInfo>, subscribed: bool },
    /// An address of a served domain that no account has. Answer as for an account that does not
    /// want to be seen (delivery: no-account-probing; `service-unavailable`, `disco#items` empty).
    Nobody(BareJid),
}

impl Iq<'_> {
    /// For what can only be asked and not be set.
    pub fn is_get(&self) -> Result<(), StanzaError> {
        if self.is_set { Err(StanzaError::not_allowed()) } else { Ok(()) }
    }

    /// The asker's own account, for what nobody else may see or change: `error` for all others, so
    /// that it does not show whose account exists.
    pub fn own(&self, error: StanzaError) -> Result<&Arc<AccountInfo>, StanzaError> {
        match &self.target {
            Target::Own(account) => Ok(account),
            _ => Err(error),
        }
    }

    /// The answer takes until its asker reads on: the asker's next stanza is not to wait for it, which may
    /// be the acknowledgement that makes room. What the hook itself returns is then of no account.
    pub fn answer_later(&self, answer: impl Future<Output = IqResult> + Send + 'static) {
        *self.slow_reply.lock() = Some(Box::pin(answer));
    }

    /// To be done once the answer is in the asker's mailbox, and before its next stanza is read.
    pub fn then(&self, what: impl Future<Output = ()> + Send + 'static) {
        *self.after_reply.lock() = Some(Box::pin(what));
    }
}

pub type IqResult = Result<Option<Element>, StanzaError>;

/// Answers the IQs of a namespace. The engine makes the reply of what is returned, so that none goes
/// unanswered.
pub trait AnswerIq: Send + Sync {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> Answer<'a, IqResult>;
}

/// A client that has not authenticated and wants an account.
pub struct Registrant<'a> {
    /// The domain of the stream.
    pub domain: &'a str,
    pub address: IpAddr,
    /// `set` or `get`.
    pub is_set: bool,
    /// The `<query/>` of `jabber:iq:register`.
    pub query: Element,
}

/// Makes accounts for clients that have none (XEP-0077 section 3.1.1).
pub trait RegisterAccount: Send + Sync {
    fn register<'a>(&'a self, registrant: &'a Registrant<'a>, router: &'a Arc<Router>) -> Fut<'a, IqResult>;
}
