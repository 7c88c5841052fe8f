//! The hook for events of remote servers and components.

use std::sync::Arc;

use meerkat_config::Component;
use xmpp_core::{BareJid, Jid, Payload, Stanza};

use super::ClientFeatures;
use crate::Router;
use crate::federation::{Destination, RouteEvent};
use crate::session::Session;

/// Events that concern remote servers and components. Synchronous.
pub trait OnRemote: Send + Sync {
    /// Called when a component has connected to this node. `instance` is the address of that
    /// connection's route.
    fn on_component(&self, _component: &Component, _instance: &Jid, _router: &Arc<Router>) {}

    /// Called on every node when a route on any node changes state.
    fn on_route(&self, _destination: &Destination, _event: RouteEvent, _router: &Arc<Router>) {}

    /// Called when a session on this node receives presence from a domain that is not served.
    fn on_presence(&self, _session: &Session, _presence: &Stanza, _router: &Arc<Router>) {}

    /// Called when presence from an account's remote contact has entered on this node and passed
    /// the *received* hooks.
    fn on_contact_presence(
        &self,
        _contact: &Jid,
        _account: &BareJid,
        _presence: &Stanza,
        _router: &Arc<Router>,
    ) {
    }

    /// Called when the capabilities that a remote contact advertised to an account have been
    /// verified.
    fn on_capabilities(
        &self,
        _contact: &Jid,
        _account: &BareJid,
        _info: &Arc<ClientFeatures>,
        _router: &Arc<Router>,
    ) {
    }

    /// Called when a roster has changed, on the node that changed it.
    fn on_roster_push(
        &self,
        _owner: &BareJid,
        _query: &dyn Fn() -> Payload,
        _router: &Arc<Router>,
    ) {
    }
}
