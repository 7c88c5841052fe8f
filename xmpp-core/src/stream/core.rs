//! The data shared by all negotiation states: the action queue, counters, and opening and closing
//! the stream.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::ns;
use crate::sasl::{AuthError, TlsInfo};
use crate::stanza::Stanza;
use crate::stream::header::ResponseHeader;
use crate::stream::{Action, Chance, ExternalOffer, Settings, State};
use crate::stream_error::{Exceeded, StreamCondition, StreamError};
use crate::xml::element::Element;

/// SASL exchanges allowed per permitted failed login, including exchanges that do not count as
/// failures.
const EXCHANGES_PER_LOGIN: u32 = 4;
/// Maximum rejected binds per stream (RFC 6120 section 7.7.3: 5 to 10).
const BINDS_MAX: u32 = 10;
/// Maximum harmless but unexpected requests per stream, such as premature elements or registration
/// while it is disabled.
const UNEXPECTED_REQUESTS_MAX: u32 = 30;

#[derive(Debug)]
pub(super) struct Core {
    pub settings: Arc<Settings>,
    pub tls: Option<TlsInfo>,
    pub actions: VecDeque<Action>,
    /// The contents of the next response header.
    pub response_header: ResponseHeader,
    /// The next stream ID. It is generated in advance, so that closing a stream needs no random
    /// source.
    next_id: u64,
    /// Whether the response header of this stream has been written.
    is_open: bool,
    /// The client has sent a header on this connection.
    pub header_seen: bool,
    pub expects_invited: bool,
    /// The position of the secret with which the client has logged in.
    pub proved_secret: usize,
    pub external_offer: Option<ExternalOffer>,
    /// The latest exchange uses SASL EXTERNAL.
    pub is_external: bool,
    logins: u32,
    exchanges: u32,
    binds: u32,
    unexpected_requests: u32,
    registrations: u32,
    /// The error that closed the stream.
    pub error: Option<StreamError>,
}

impl Core {
    pub(super) fn new(settings: Arc<Settings>, tls: Option<TlsInfo>, chance: Chance<'_>) -> Core {
        let response_header = ResponseHeader::of(&settings.hosts.default().name);
        Core {
            settings,
            tls,
            actions: VecDeque::new(),
            response_header,
            next_id: random_id(chance),
            is_open: false,
            header_seen: false,
            expects_invited: false,
            proved_secret: 0,
            external_offer: None,
            is_external: false,
            logins: 0,
            exchanges: 0,
            binds: 0,
            unexpected_requests: 0,
            registrations: 0,
            error: None,
        }
    }

    /// Returns whether a certificate is the only way to log in.
    pub(super) fn requires_external(&self) -> bool {
        self.external_offer == Some(ExternalOffer::Only)
    }

    pub(super) fn act(&mut self, action: Action) {
        self.actions.push_back(action);
    }

    pub(super) fn send(&mut self, bytes: Vec<u8>) {
        self.act(Action::Send(bytes));
    }

    pub(super) fn send_element(&mut self, element: &Element) {
        let mut out = Vec::new();
        element.write(ns::CLIENT, &mut out);
        self.send(out);
    }

    pub(super) fn send_stanza(&mut self, stanza: &Stanza) {
        let mut out = Vec::new();
        stanza.write(&mut out);
        self.send(out);
    }

    /// Sends the response header and the features in one write.
    pub(super) fn open(&mut self, features: &Element, chance: Chance<'_>) {
        let mut out = Vec::new();
        self.response_header.write(self.next_id, &mut out);
        self.next_id = random_id(chance);
        self.is_open = true;
        crate::stream::features::write(features, &mut out);
        self.send(out);
    }

    /// Prepares for a stream restart, which needs a new response header (RFC 6120 section 4.3.3).
    pub(super) fn restart(&mut self) {
        self.is_open = false;
        self.response_header = ResponseHeader::of(&self.settings.hosts.default().name);
    }

    pub(super) fn tls_established(&mut self, tls: TlsInfo) {
        self.tls = Some(tls);
        self.restart();
    }

    /// Closes the stream without an error. Sends nothing if no stream is open.
    pub(super) fn end(&mut self) -> State {
        if self.is_open {
            self.send(b"</stream:stream>".to_vec());
        }
        self.act(Action::Close);
        State::Closed
    }

    /// Closes the stream with an error, in one write. Sends a response header first if none was
    /// sent yet (RFC 6120 section 4.9.1.2).
    pub(super) fn fail(&mut self, error: &StreamError) -> State {
        let mut out = Vec::new();
        let is_not_xmpp = !self.header_seen && error.condition == StreamCondition::NotWellFormed;
        if !self.is_open {
            // Health checks compare these bytes, and expect no `xml:lang`.
            self.response_header.lang = self.response_header.lang.take().filter(|_| !is_not_xmpp);
            self.response_header.write(self.next_id, &mut out);
        }
        if is_not_xmpp {
            out.extend_from_slice(no_stream(self.settings.rfc3920_error_name));
        } else {
            out.extend_from_slice(&error.to_xml());
        }
        out.extend_from_slice(b"</stream:stream>");
        self.send(out);
        self.act(Action::Close);
        self.error = Some(error.clone());
        State::Closed
    }

    /// Counts a failed exchange. Fails if a limit is reached.
    pub(super) fn count_login(&mut self, error: AuthError) -> Result<(), StreamError> {
        self.exchanges += 1;
        // Neither is the client's fault: without XEP-0440 a client tries the binding types it
        // supports (RFC 5802 section 6), and an outage is a server error.
        if !matches!(
            error,
            AuthError::UnsupportedBinding | AuthError::Unavailable
        ) {
            self.logins += 1;
        }
        let logins_max = self.settings.login_attempts;
        if self.logins >= logins_max
            || self.exchanges >= logins_max.saturating_mul(EXCHANGES_PER_LOGIN)
        {
            return Err(StreamError::exceeded(Exceeded::Logins));
        }
        Ok(())
    }

    pub(super) fn count_bind(&mut self) -> Result<(), StreamError> {
        self.binds += 1;
        if self.binds >= BINDS_MAX {
            Err(too_many("too many refused binds"))
        } else {
            Ok(())
        }
    }

    pub(super) fn count_registration(&mut self, max: u32) -> Result<(), StreamError> {
        self.registrations += 1;
        if self.registrations > max {
            Err(too_many("too many registrations on one stream"))
        } else {
            Ok(())
        }
    }

    pub(super) fn count_unexpected_request(&mut self) -> Result<(), StreamError> {
        self.unexpected_requests += 1;
        if self.unexpected_requests >= UNEXPECTED_REQUESTS_MAX {
            Err(too_many("too many unexpected requests"))
        } else {
            Ok(())
        }
    }
}

fn too_many(text: &'static str) -> StreamError {
    StreamError::new(StreamCondition::PolicyViolation).with_text(text)
}

/// Returns the error for input that cannot begin a stream. RFC 3920 and RFC 6120 name the condition
/// differently.
fn no_stream(rfc3920_name: bool) -> &'static [u8] {
    if rfc3920_name {
        b"<stream:error><xml-not-well-formed xmlns='urn:ietf:params:xml:ns:xmpp-streams'/></stream:error>"
    } else {
        b"<stream:error><not-well-formed xmlns='urn:ietf:params:xml:ns:xmpp-streams'/></stream:error>"
    }
}

/// Generates an unpredictable stream ID (RFC 6120 section 4.7.3). It is a number, because health
/// checks expect decimal digits.
fn random_id(chance: Chance<'_>) -> u64 {
    let mut bytes = [0; 8];
    chance(&mut bytes);
    u64::from_be_bytes(bytes)
}
