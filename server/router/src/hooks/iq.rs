//! The hooks that answer IQs.

use std::net::IpAddr;
use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_config::Config;
use meerkat_storage::invites::Invite;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError};

use super::Answer;
use crate::Router;
use crate::account_cache::AccountInfo;
use crate::session::Session;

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
    Other {
        account: Arc<AccountInfo>,
        subscribed: bool,
    },
    /// An address of a served domain that no account has. Answer as for an account that does not
    /// want to be seen (delivery: no-account-probing; `service-unavailable`, `disco#items` empty).
    Nobody(BareJid),
}

impl Iq<'_> {
    /// The domain that is asked.
    pub fn to(&self) -> &str {
        self.stanza.to.as_ref().unwrap_or(self.from).domain()
    }

    /// The asker's account, if it is a client of this server and no guest.
    pub fn account(&self) -> Option<Arc<AccountInfo>> {
        self.session?
            .info
            .load_full()
            .filter(|account| !account.is_guest())
    }

    /// Neither another server nor a component can speak for an admin.
    pub fn is_from_admin(&self, config: &Config) -> bool {
        self.session.is_some() && config.general.admins.contains(&self.from.bare())
    }

    /// For what can only be asked and not be set.
    pub fn is_get(&self) -> Result<(), StanzaError> {
        if self.is_set {
            Err(StanzaError::not_allowed())
        } else {
            Ok(())
        }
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
    /// The `<query/>` of `jabber:iq:register`, or `<preauth/>`.
    pub query: Element,
    pub state: &'a mut RegistrationState,
}

/// A stream remembers this from one such request to the next.
#[derive(Default)]
pub struct RegistrationState {
    /// With its token.
    pub invitation: Option<(String, Invite)>,
    /// The answer to the last captcha.
    pub captcha: Option<String>,
}

/// Makes accounts for clients that have none (XEP-0077 section 3.1.1).
pub trait RegisterAccount: Send + Sync {
    fn register<'a>(
        &'a self,
        registrant: Registrant<'a>,
        router: &'a Arc<Router>,
    ) -> Fut<'a, IqResult>;
}
