//! The hooks that answer IQs.

use std::net::IpAddr;
use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_config::Config;
use meerkat_storage::invites::Invite;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError};

use super::MaybeReady;
use crate::Router;
use crate::account_cache::AccountInfo;
use crate::deferred_writes::Deferral;
use crate::session::Session;

/// An IQ get or set addressed to the server or to a local account.
pub struct Iq<'a> {
    /// The complete request.
    pub stanza: &'a Stanza,
    /// The requester: a client's full JID, or a remote entity.
    pub from: &'a Jid,
    /// The entity that the request is addressed to.
    pub target: Target,
    /// `true` for type `set`, `false` for `get`.
    pub is_set: bool,
    /// The request's child element, parsed.
    pub query: Element,
    /// The requester's session, if it is on this node.
    pub session: Option<&'a Arc<Session>>,
    /// Set if the request's write waits to share a commit.
    pub deferral: Option<Deferral>,
    /// See [`Iq::then`].
    pub after_reply: Mutex<Option<Fut<'static, ()>>>,
}

/// The entity that an IQ is addressed to.
#[derive(Debug, Clone)]
pub enum Target {
    /// A served domain.
    Server(String),
    /// A service of the served domain given here. Used only for IQs that the service itself
    /// handles.
    Service(String),
    /// The requester's own account: `to` is absent or its bare JID.
    Own(Arc<AccountInfo>),
    /// Another user's existing account.
    Other {
        /// The addressed account.
        account: Arc<AccountInfo>,
        /// Whether the requester may see the account's presence.
        subscribed: bool,
    },
    /// A JID in a served domain that has no account. Reply as for an account that is hidden from
    /// the requester: with `service-unavailable`, or an empty `disco#items`
    /// (delivery: no-account-probing).
    NoAccount(BareJid),
}

impl Iq<'_> {
    /// Returns the domain that the request is addressed to.
    pub fn to(&self) -> &str {
        self.stanza.to.as_ref().unwrap_or(self.from).domain()
    }

    /// Returns the requester's account, if the requester is a local client and not anonymous.
    pub fn account(&self) -> Option<Arc<AccountInfo>> {
        self.session?
            .info
            .load_full()
            .filter(|account| !account.is_guest())
    }

    /// Returns whether the requester is a local session of an admin. Remote servers, components and
    /// logins that are based on a browser session cannot act as an admin.
    pub fn is_from_admin(&self, config: &Config) -> bool {
        config.general.admins.contains(&self.from.bare())
            && (self.session).is_some_and(|session| !session.credentials().is_from_browser())
    }

    /// Fails with `not-allowed` for an IQ set. For read-only namespaces.
    pub fn require_get(&self) -> Result<(), StanzaError> {
        if self.is_set {
            Err(StanzaError::not_allowed())
        } else {
            Ok(())
        }
    }

    /// Returns the addressed account if it is the requester's own. Fails with `error` for every
    /// other target, so that the reply does not reveal whether an account exists.
    pub fn own(&self, error: StanzaError) -> Result<&Arc<AccountInfo>, StanzaError> {
        match &self.target {
            Target::Own(account) => Ok(account),
            _ => Err(error),
        }
    }

    /// Schedules work to run after the reply is in the requester's mailbox, and before the
    /// requester's next request is handled. The work of a `set` is part of its effect, so it runs
    /// before a reply that has to wait for the client.
    pub fn then(&self, what: impl Future<Output = ()> + Send + 'static) {
        *self.after_reply.lock() = Some(Box::pin(what));
    }
}

/// The reply to an IQ: a result with an optional child element, or an error.
pub type IqResult = Result<Option<Element>, StanzaError>;

/// Handles the IQs of a namespace. The router builds the reply from the return value, so every
/// request is answered.
pub trait AnswerIq: Send + Sync {
    /// Handles one request.
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult>;
}

/// A registration request from an unauthenticated client.
pub struct Registrant<'a> {
    /// The domain of the stream.
    pub domain: &'a str,
    /// The client's IP address.
    pub address: IpAddr,
    /// `true` for type `set`, `false` for `get`.
    pub is_set: bool,
    /// The `<query/>` of `jabber:iq:register`, or `<preauth/>`.
    pub query: Element,
    /// State from earlier requests on the same stream.
    pub state: &'a mut RegistrationState,
}

/// State that a stream keeps between registration requests.
#[derive(Default)]
pub struct RegistrationState {
    /// The invitation that the client presented, with its token.
    pub invitation: Option<(String, Invite)>,
    /// The expected answer to the latest captcha.
    pub captcha: Option<String>,
}

/// Handles in-band registration (XEP-0077 section 3.1.1).
pub trait RegisterAccount: Send + Sync {
    /// Handles one registration or `<preauth/>` request.
    fn register<'a>(
        &'a self,
        registrant: Registrant<'a>,
        router: &'a Arc<Router>,
    ) -> Fut<'a, IqResult>;
}
