//! One request to an account or to the service. It is validated, committed and answered, and then
//! its events are sent.
//!
//! Section numbers in this directory refer to XEP-0060.

mod affiliations;
mod commit;
mod disco;
mod items;
mod owner;
mod publish;
mod read_position;
mod subscriptions;

use std::sync::Arc;

use cluster::SessionId;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_config::Pubsub as Limits;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::deferred_writes::Deferral;
use meerkat_router::hooks::{Iq, IqResult, Target};
use meerkat_router::session::Session;
use meerkat_router::{Router, in_doubt, retry_later_error, too_large_error};
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{NodeChange, NodeRef, Removal};
use meerkat_storage::refusal::KEY_BYTES;
use xmpp_core::{BareJid, Condition, Element, ErrorType, Jid, StanzaError, ns};

use super::access::{AccessModel, Affiliation, Rights};
use super::config::NodeConfig;
use super::node::Node;
use super::reach::NodeReach;
use super::{Pubsub, error, unsupported};
pub(super) use commit::Effect;
pub use disco::FEATURES;

/// Maximum length of a node name or item ID.
pub(super) const NAME_BYTES: usize = 1_023;
/// Number of attempts for a request whose node keeps changing. The request then fails with a
/// temporary error.
const ATTEMPTS: u32 = 5;
/// Maximum reply size for remote senders. Other servers accept stanzas of 256 KiB.
const REMOTE_ANSWER_BYTES: u64 = 200 << 10;

/// The state of one PubSub request, from validation to the sending of its events.
pub struct Request {
    pub(super) pubsub: Arc<Pubsub>,
    pub(super) router: Arc<Router>,
    pub(super) limits: Limits,
    pub(super) service: BareJid,
    /// The account whose PEP service is addressed. `None` for `pubsub.DOMAIN`.
    pub(super) owner: Option<Arc<AccountInfo>>,
    pub(super) from: Jid,
    pub(super) session: Option<Arc<Session>>,
    /// The sending session, if it is one of `owner`.
    pub(crate) own_session: Option<SessionId>,
    pub(super) time: Millis,
    pub(super) effects: Vec<Effect>,
    /// Set if the write of a read position waits to share a commit.
    pub(crate) deferral: Option<Deferral>,
    /// A write that changes last items is in progress or in doubt.
    is_unsettled: bool,
    attempt: u32,
    /// Whether this attempt used a node that may be stale, in which case an error is not final.
    may_be_stale: bool,
    /// Whether the sender is allowed to know that the node exists.
    knows_node: bool,
    /// Number of commits that may have succeeded and whose events have not been sent.
    unannounced_commits: u32,
}

/// Converts a store error into a stanza error for the sender.
pub(super) fn store_error(error: StoreError) -> StanzaError {
    tracing::debug!(%error, "failed to access the store for a PubSub request");
    if matches!(error, StoreError::InDoubt(_)) {
        in_doubt()
    } else {
        retry_later_error()
    }
}

impl Request {
    /// Creates a request on behalf of the service itself, which has owner rights on all its nodes.
    pub fn new(
        pubsub: &Arc<Pubsub>,
        service: BareJid,
        owner: Option<Arc<AccountInfo>>,
        router: &Arc<Router>,
    ) -> Request {
        Request {
            pubsub: pubsub.clone(),
            router: router.clone(),
            limits: pubsub.limits(),
            from: service.jid(),
            service,
            owner,
            session: None,
            own_session: None,
            time: router.now(),
            effects: Vec::new(),
            deferral: None,
            is_unsettled: false,
            attempt: 1,
            may_be_stale: false,
            knows_node: false,
            unannounced_commits: 0,
        }
    }

    /// Creates a request for an IQ. Fails with `service-unavailable` unless the IQ is addressed to
    /// an account or a service.
    pub fn of_iq(
        pubsub: &Arc<Pubsub>,
        iq: &Iq,
        router: &Arc<Router>,
    ) -> Result<Request, StanzaError> {
        let mut request = match (&iq.target, &iq.stanza.to) {
            (Target::Own(account) | Target::Other { account, .. }, _) => {
                Request::new(pubsub, account.jid.clone(), Some(account.clone()), router)
            }
            (Target::Service(_), Some(to)) => Request::new(pubsub, to.bare(), None, router),
            _ => return Err(StanzaError::service_unavailable()),
        };
        if matches!(iq.target, Target::Own(_)) {
            request.own_session = iq.session.map(|session| session.id);
        } else {
            request.from = iq.from.clone();
        }
        request.session = iq.session.cloned();
        request.deferral = iq.deferral;
        Ok(request)
    }

    /// Handles an IQ. The events are sent after the reply, and before the sender's next stanza is
    /// processed.
    pub async fn answer_iq(pubsub: &Arc<Pubsub>, iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
        let mut request = Request::of_iq(pubsub, iq, router)?;
        let result = request.answer(&iq.query, iq.is_set).await;
        iq.then(request.send_notifications());
        result
    }

    /// Executes a query and returns the reply, retrying if the node changes concurrently. Call
    /// [`Request::send_notifications`] afterwards to send the events.
    pub fn answer<'a>(&'a mut self, query: &'a Element, is_set: bool) -> Fut<'a, IqResult> {
        Box::pin(async move {
            let result = loop {
                let result = self.decide(query, is_set).await;
                if !self.should_retry(&result) {
                    break result;
                }
            };
            // A stranger must not be able to distinguish a missing account, a missing node and a closed
            // node (delivery: no-account-probing).
            let is_stranger = !self.knows_node
                && self.owner.as_ref().is_some_and(|owner| {
                    !owner.shows_presence_to(&self.from.bare()) || owner.blocks(&self.from)
                });
            result.map_err(|error| {
                if is_stranger && error.type_ != ErrorType::Wait {
                    StanzaError::service_unavailable()
                } else {
                    error
                }
            })
        })
    }

    pub(super) fn should_retry<T>(&mut self, result: &Result<T, StanzaError>) -> bool {
        self.attempt += 1;
        std::mem::take(&mut self.may_be_stale) && result.is_err() && self.attempt <= ATTEMPTS
    }

    async fn decide(&mut self, query: &Element, is_set: bool) -> IqResult {
        if matches!(query.ns(), ns::DISCO_INFO | ns::DISCO_ITEMS) && !is_set {
            return Box::pin(self.discover(query)).await.map(Some);
        }
        let is_addition =
            |child: &&Element| matches!(child.name(), "options" | "configure" | "publish-options");
        let action = query
            .elements()
            .filter(|child| child.ns() == query.ns())
            .min_by_key(is_addition);
        let action = action
            .filter(|_| query.name() == "pubsub")
            .ok_or_else(|| StanzaError::bad_request().with_text("<pubsub/> contains no request"))?;
        if (query.ns(), action.name(), is_set) == (ns::PUBSUB, "items", false)
            && let Some(contents) = self.read_contents(action, query).await?
        {
            return self.items(action, query, Some(contents)).await.map(Some);
        }
        if self.owner.is_some()
            && let Some(answer) = Box::pin(self.answer_for_view(action, is_set)).await?
        {
            return Ok(answer);
        }
        let child = match (query.ns(), action.name(), is_set) {
            (ns::PUBSUB, "items", false) => return self.items(action, query, None).await.map(Some),
            (ns::PUBSUB, "publish", true) => {
                self.publish(action, query.find("publish-options", ns::PUBSUB))
                    .await
            }
            (ns::PUBSUB, "retract", true) => self.retract(action).await,
            (ns::PUBSUB, "create", true) => {
                self.create(action, query.find("configure", ns::PUBSUB))
                    .await
            }
            (ns::PUBSUB, "subscribe", true) => {
                self.subscribe(action, query.find("options", ns::PUBSUB))
                    .await
            }
            (ns::PUBSUB, "unsubscribe", true) => self.unsubscribe(action).await,
            (ns::PUBSUB, "options", _) => self.options(action, is_set).await,
            (ns::PUBSUB, "default", false) if self.owner.is_none() => Ok(Some(
                action.clone().child(subscriptions::options_form(true)),
            )),
            (ns::PUBSUB, "default", false) => Err(unsupported("retrieve-default-sub")),
            (ns::PUBSUB, "subscriptions" | "affiliations", false) => {
                self.own_relations(action).await
            }
            (ns::PUBSUB_OWNER, "configure" | "default", false) => self.configuration(action).await,
            (ns::PUBSUB_OWNER, "configure", true) => self.configure(action).await,
            (ns::PUBSUB_OWNER, "delete", true) => self.delete(action).await,
            (ns::PUBSUB_OWNER, "purge", true) => self.purge(action).await,
            (ns::PUBSUB_OWNER, "subscriptions" | "affiliations", false) => {
                return self.relations(action, query).await.map(Some);
            }
            (ns::PUBSUB_OWNER, "subscriptions", true) => self.set_subscriptions(action).await,
            (ns::PUBSUB_OWNER, "affiliations", true) => self.set_affiliations(action).await,
            (_, name, _) => Err(StanzaError::bad_request().with_text(format!(
                "<{name:.100}/> is not a valid request for this IQ type and namespace"
            ))),
        };
        Ok(child?.map(|child| Element::new("pubsub", query.ns()).child(child)))
    }

    pub(super) async fn find(&self, name: &str) -> Result<Option<Node>, StanzaError> {
        Node::find(self.router.store(), &self.service, name)
            .await
            .map_err(store_error)
    }

    /// Returns the node that an element names, and the sender's rights on it.
    async fn existing(&mut self, action: &Element) -> Result<(Node, Rights), StanzaError> {
        let node = self.find(name_in(action)?).await?;
        self.with_rights(node).await
    }

    async fn with_rights(&mut self, node: Option<Node>) -> Result<(Node, Rights), StanzaError> {
        let node = node.ok_or_else(node_not_found)?;
        let rights = self.rights(&node).await?;
        match &node.config.redirect_uri {
            Some(uri) => Err(StanzaError::new(Condition::Gone)
                .with_type(ErrorType::Modify)
                .with_address(uri)),
            None => Ok((node, rights)),
        }
    }

    async fn owned(&mut self, action: &Element) -> Result<Node, StanzaError> {
        match self.existing(action).await? {
            (
                node,
                Rights {
                    affiliation: Affiliation::Owner,
                    ..
                },
            ) => Ok(node),
            _ => Err(StanzaError::forbidden().with_text("only an owner of the node may do this")),
        }
    }

    pub(super) async fn rights(&mut self, node: &Node) -> Result<Rights, StanzaError> {
        let mut rights = node
            .rights_of(&self.from, self.owner.as_deref(), self.router.store())
            .await
            .map_err(store_error)?;
        // A room relays the requests of all its occupants, so a roster entry or an affiliation of
        // the room grants nothing.
        if self.owner.is_some()
            && rights.access != AccessModel::Open
            && self.router.has_rooms_at(self.from.domain())
        {
            rights.affiliation = Affiliation::Outcast;
        }
        if let Some(reach) = NodeReach::of(node, &self.router)
            && reach.excludes(&self.from).await.map_err(store_error)?
        {
            rights.affiliation = Affiliation::Outcast;
        }
        self.knows_node |= rights.check_subscribe().is_ok() || rights.may_publish();
        Ok(rights)
    }

    /// Returns the node, or a new node with the defaults for its name, which the next commit
    /// creates. `refusal` is the error for a sender that may not create nodes.
    pub(super) async fn find_or_new(
        &mut self,
        name: &str,
        refusal: fn() -> StanzaError,
    ) -> Result<Node, StanzaError> {
        let found = self.find(name).await?;
        let creator = self.from.bare();
        if let Some(node) = found.as_ref().filter(|node| node.exists()) {
            return Ok(node.clone());
        }
        let creators = self.limits.creators;
        let is_permitted = creators.includes(&creator, &self.pubsub.config.load().general);
        let account = match &self.owner {
            Some(owner) => Some(owner.clone()).filter(|owner| owner.jid == creator),
            None if self.router.is_served(creator.domain()) && is_permitted => self
                .router
                .accounts()
                .find(&creator)
                .get()
                .await
                .map_err(store_error)?,
            None => None,
        };
        let at = NodeRef::new(
            &self.service,
            name,
            Some(account.ok_or_else(refusal)?.number),
        );
        if name.len() > NAME_BYTES || name.len() + self.service.as_str().len() > KEY_BYTES {
            return Err(too_large_error("a node name", NAME_BYTES as u64));
        }
        if let Some(moved) = found {
            self.commit(
                &moved,
                NodeChange {
                    removal: Removal::Node,
                    ..moved.change(&self.limits)
                },
            )
            .await?;
        }
        let mut config = NodeConfig::default_for(name, self.owner.is_some());
        config.creator = Some(creator.to_string());
        config.created = self.time;
        let affiliations = self
            .owner
            .is_none()
            .then_some((creator, Affiliation::Owner))
            .into_iter()
            .collect();
        Ok(Node {
            at,
            counters: Default::default(),
            config: Arc::new(config),
            affiliations: Arc::new(affiliations),
        })
    }

    /// Returns the maximum reply size: half a mailbox for a local session.
    pub(super) fn answer_bytes(&self) -> u64 {
        if self.session.is_some() {
            u64::from(self.pubsub.config.load().limits.mailbox_bytes) / 2
        } else {
            REMOTE_ANSWER_BYTES
        }
    }
}

fn name_in(action: &Element) -> Result<&str, StanzaError> {
    action
        .attribute("node")
        .filter(|name| !name.is_empty())
        .ok_or_else(|| error(Condition::BadRequest, "nodeid-required"))
}

fn jid_in(element: &Element) -> Result<Jid, StanzaError> {
    let text = element
        .attribute("jid")
        .ok_or_else(|| error(Condition::BadRequest, "jid-required"))?;
    Jid::parse(text)
        .ok()
        .filter(|jid| jid.as_str().len() <= KEY_BYTES)
        .ok_or_else(|| error(Condition::BadRequest, "invalid-jid"))
}

/// Returns `item-not-found` with the legacy code 404. Profanity 0.13 publishes its first OMEMO
/// device list only after receiving that code.
pub(super) fn node_not_found() -> StanzaError {
    StanzaError {
        legacy_code: Some(404),
        ..StanzaError::item_not_found().with_text("there is no such node")
    }
}
