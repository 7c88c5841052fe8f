//! The checked actions other than messages. The service can only allow or reject them.

use std::net::IpAddr;

use meerkat_config::FilterCheck;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError};

/// The namespace of the condition by which the invitation page distinguishes a rejected
/// registration from an invalid name.
const FILTER_ERRORS: &str = "urn:meerkat:filter";

/// An action with the details that the service gets.
pub(crate) enum CheckedAction<'a> {
    /// A subscription request (RFC 6121 section 3.1).
    Subscription(&'a Stanza),
    /// XEP-0045 section 10.1, or the creation of a MUC Light room.
    RoomCreate(RoomMembers<'a>),
    /// XEP-0045 section 7.2.
    RoomJoin(RoomJoin<'a>),
    /// XEP-0045 section 7.8, or the addition of MUC Light members.
    RoomInvite(RoomMembers<'a>),
    /// XEP-0077 section 3.1.
    Register {
        account: &'a BareJid,
        address: IpAddr,
        inviter: Option<&'a BareJid>,
    },
}

/// The users whom `from` brings into a room.
#[derive(Clone, Copy)]
pub(crate) struct RoomMembers<'a> {
    pub from: &'a Jid,
    pub room: &'a BareJid,
    pub members: &'a [BareJid],
}

/// A join, or without a nick another request that needs the right to enter the room.
#[derive(Clone, Copy)]
pub(crate) struct RoomJoin<'a> {
    pub from: &'a Jid,
    pub room: &'a BareJid,
    pub nick: Option<&'a str>,
    pub password: Option<&'a str>,
}

impl CheckedAction<'_> {
    pub(super) fn check(&self) -> FilterCheck {
        match self {
            CheckedAction::Subscription(_) => FilterCheck::Subscription,
            CheckedAction::RoomCreate(_) => FilterCheck::RoomCreate,
            CheckedAction::RoomJoin(_) => FilterCheck::RoomJoin,
            CheckedAction::RoomInvite(_) => FilterCheck::RoomInvite,
            CheckedAction::Register { .. } => FilterCheck::Register,
        }
    }
}

/// Returns the error for a rejected message or action, with the service's reason if it gave one.
pub(super) fn rejection(check: FilterCheck, reason: Option<String>) -> StanzaError {
    let (error, subject) = match check {
        FilterCheck::Message | FilterCheck::RemoteMessage => {
            (StanzaError::policy_violation(), "the message")
        }
        FilterCheck::Subscription => (StanzaError::policy_violation(), "the subscription request"),
        FilterCheck::RoomCreate => (StanzaError::not_allowed(), "the creation of the room"),
        FilterCheck::RoomJoin => (StanzaError::forbidden(), "access to the room"),
        FilterCheck::RoomInvite => (StanzaError::forbidden(), "the invitation"),
        FilterCheck::Register => (
            StanzaError::not_acceptable().with_extra(Element::new("rejected", FILTER_ERRORS)),
            "the registration",
        ),
    };
    let default = || format!("{subject} was rejected by the server's message filter");
    error.with_text(reason.unwrap_or_else(default))
}
