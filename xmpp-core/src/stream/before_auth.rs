//! The states before a login: a header, then TLS, then an offer of mechanisms.

use std::sync::Arc;

use crate::jid::{BareJid, Jid, prepare_domain};
use crate::ns;
use crate::sasl::{AuthError, Channel, Credentials, Offer};
use crate::stanza::{Kind, Stanza, Type};
use crate::stanza_error::{Condition, StanzaError};
use crate::stream::bind::ExpectBind;
use crate::stream::core::Core;
use crate::stream::header::{ResponseHeader, is_supported_version, language_tag};
use crate::stream::login::{Login, failure};
use crate::stream::{Action, Chance, Host, StartTls, State, Transition, features};
use crate::stream_error::{StreamCondition, StreamError};
use crate::xml::element::Element;
use crate::xml::{Frame, StreamHeader};

/// Maximum registration requests per stream when registration is by invitation only.
const INVITED_REQUESTS: u32 = 20;

/// The state that expects a stream header, initially or after a restart.
#[derive(Debug)]
pub(super) struct ExpectHeader {
    login: Option<Login>,
}

/// The state in which TLS is required but not yet established.
#[derive(Debug)]
pub(super) struct ExpectTls {
    host: Arc<Host>,
}

/// The state in which SASL mechanisms have been offered.
#[derive(Debug)]
pub(super) struct ExpectAuth {
    pub host: Arc<Host>,
    pub offer: Offer,
    /// The account in the `from` of a TLS-protected stream header (RFC 6120 section 6.4.6).
    pub claimed: Option<BareJid>,
    pub lang: Option<String>,
    /// The localpart that the client gets if it logs in anonymously.
    pub anonymous_name: String,
}

impl ExpectHeader {
    pub(super) fn first() -> ExpectHeader {
        ExpectHeader { login: None }
    }

    pub(super) fn after(login: Login) -> ExpectHeader {
        ExpectHeader { login: Some(login) }
    }

    pub(super) fn frame(self, frame: Frame, core: &mut Core, chance: Chance<'_>) -> Transition {
        let Frame::Header(header) = frame else {
            return Err(StreamCondition::BadFormat.into());
        };
        core.header_seen = true;
        let claimed = header.from.as_deref().map(Jid::parse);
        core.response_header = ResponseHeader::of(&core.settings.hosts.default().name);
        core.response_header.to = claimed
            .as_ref()
            .and_then(|from| from.as_ref().ok())
            .map(Jid::bare);
        let lang = language_tag(header.lang.as_deref());
        core.response_header.set_lang(lang);
        let host = self.find_host(&header, core)?;
        core.response_header.from.clone_from(&host.name);
        if !is_supported_version(header.version.as_deref()) {
            return Err(StreamCondition::UnsupportedVersion.into());
        }
        match self.login {
            Some(login) => {
                if login.host.name != host.name {
                    let error = StreamError::new(StreamCondition::NotAuthorized);
                    return Err(error.with_text("authenticated for another domain"));
                }
                // Reject another account's JID (RFC 6120 section 4.9.3.9). Ignore a `from` that
                // names no account: some clients put the server's domain there.
                let named = claimed
                    .and_then(Result::ok)
                    .filter(|from| from.local().is_some());
                if named.is_some_and(|from| from.bare() != login.account) {
                    return Err(StreamCondition::InvalidFrom.into());
                }
                core.open(&features::after_auth(&core.settings.clone(), &host), chance);
                Ok(State::ExpectBind(ExpectBind::new(
                    login,
                    lang.map(str::to_owned),
                )))
            }
            None => Ok(offer(
                host,
                claimed.and_then(Result::ok),
                lang,
                core,
                chance,
            )),
        }
    }

    /// RFC 6120 section 4.9.3.6; a client that names no domain gets the default one
    /// (section 4.7.2).
    fn find_host(&self, header: &StreamHeader, core: &Core) -> Result<Arc<Host>, StreamError> {
        let hosts = &core.settings.hosts;
        let host = match (&header.to, &self.login) {
            (None, Some(login)) => Some(&login.host),
            (None, None) => Some(hosts.default()),
            (Some(to), _) => prepare_domain(to).ok().and_then(|name| hosts.find(&name)),
        };
        host.cloned()
            .ok_or_else(|| StreamCondition::HostUnknown.into())
    }
}

fn offer(
    host: Arc<Host>,
    claimed: Option<Jid>,
    lang: Option<&str>,
    core: &mut Core,
    chance: Chance<'_>,
) -> State {
    let settings = core.settings.clone();
    let start_tls = core.tls.is_none() && settings.start_tls != StartTls::Off;
    if start_tls && settings.start_tls == StartTls::Required {
        core.open(&features::tls_only(), chance);
        return State::ExpectTls(ExpectTls { host });
    }
    let channel = Channel {
        tls: core.tls.as_ref(),
        plain_without_tls: settings.plain_without_tls,
    };
    let has_sasl2 = host.sasl2.is_some() && core.tls.is_some();
    let has_provider = settings.hosts.openid_provider(&host.name).is_some();
    let mut offer = Offer::for_stream(&host.mechanisms, &host.credentials, channel, has_sasl2)
        .with_bearer(has_provider && (core.tls.is_some() || settings.plain_without_tls))
        .protected(host.downgrade_protection)
        .with_tokens(host.sasl2.as_ref().is_some_and(|sasl2| sasl2.fast));
    if core.external_offer.is_some() {
        offer = offer.with_external(core.requires_external());
    }
    core.open(
        &features::before_auth(core, &host, &offer, start_tls),
        chance,
    );
    // Only a JID with a localpart can name an account.
    let claimed = claimed
        .map(|from| from.bare())
        .filter(|from| core.tls.is_some() && !from.is_domain());
    let mut anonymous_name = String::new();
    if host.credentials == Credentials::Anonymous {
        let mut bytes = [0; 16];
        chance(&mut bytes);
        anonymous_name = crate::hex(&bytes);
    }
    State::ExpectAuth(ExpectAuth {
        host,
        offer,
        claimed,
        lang: lang.map(str::to_owned),
        anonymous_name,
    })
}

impl ExpectTls {
    pub(super) fn frame(self, frame: Frame, core: &mut Core) -> Transition {
        match classify(frame, &self.host)? {
            PreAuthRequest::StartTls => Ok(start_tls(core)),
            PreAuthRequest::Sasl(element) => {
                core.count_unexpected_request()?;
                core.send_element(&failure(element.ns(), AuthError::EncryptionRequired));
                Ok(State::ExpectTls(self))
            }
            // The password would be sent in plaintext.
            PreAuthRequest::Registration(request) => {
                let error = StanzaError::policy_violation().with_text("TLS is required.");
                answer_registration(&request, &error, &self.host, core)?;
                Ok(State::ExpectTls(self))
            }
            PreAuthRequest::StreamManagement => {
                refuse_stream_management(core)?;
                Ok(State::ExpectTls(self))
            }
        }
    }
}

impl ExpectAuth {
    pub(super) fn frame(self, frame: Frame, core: &mut Core) -> Transition {
        match classify(frame, &self.host)? {
            PreAuthRequest::StartTls
                if core.tls.is_none() && core.settings.start_tls != StartTls::Off =>
            {
                Ok(start_tls(core))
            }
            PreAuthRequest::StartTls => Ok(refuse_tls(core)),
            PreAuthRequest::Sasl(element) => self.sasl(&element, core),
            PreAuthRequest::Registration(request) => {
                match self
                    .host
                    .registration
                    .or(self.host.invitations.then_some(INVITED_REQUESTS))
                    .filter(|_| !core.requires_external())
                {
                    Some(max) => {
                        core.count_registration(max)?;
                        core.act(Action::Register {
                            host: self.host.clone(),
                            request,
                        });
                        Ok(State::WaitRegister(self))
                    }
                    None => {
                        answer_registration(
                            &request,
                            &StanzaError::service_unavailable(),
                            &self.host,
                            core,
                        )?;
                        Ok(State::ExpectAuth(self))
                    }
                }
            }
            PreAuthRequest::StreamManagement => {
                refuse_stream_management(core)?;
                Ok(State::ExpectAuth(self))
            }
        }
    }
}

/// The elements that are allowed before authentication.
enum PreAuthRequest {
    StartTls,
    Sasl(Element),
    Registration(Stanza),
    StreamManagement,
}

fn classify(frame: Frame, host: &Host) -> Result<PreAuthRequest, StreamError> {
    match frame {
        Frame::Element(element) => match (element.ns(), element.name()) {
            (ns::TLS, "starttls") => Ok(PreAuthRequest::StartTls),
            (ns::SASL, "auth" | "response" | "abort") => Ok(PreAuthRequest::Sasl(element)),
            (ns::SASL2, "authenticate" | "response" | "abort") if host.sasl2.is_some() => {
                Ok(PreAuthRequest::Sasl(element))
            }
            (ns::SM, "enable" | "resume" | "r" | "a") => Ok(PreAuthRequest::StreamManagement),
            _ => Err(StreamCondition::UnsupportedStanzaType.into()),
        },
        Frame::Stanza(stanza) if is_registration(&stanza, host) => {
            Ok(PreAuthRequest::Registration(stanza))
        }
        // RFC 6120 section 4.9.3.12.
        Frame::Stanza(_) | Frame::Malformed(_) => Err(StreamCondition::NotAuthorized.into()),
        Frame::Header(_) | Frame::Close => Err(StreamCondition::BadFormat.into()),
    }
}

/// Returns whether the stanza is a registration request, which is allowed before login (XEP-0077
/// section 3.1, XEP-0445).
fn is_registration(stanza: &Stanza, host: &Host) -> bool {
    let to_host = stanza.to.as_ref().is_none_or(|to| to.as_str() == host.name);
    stanza.kind == Kind::Iq
        && matches!(stanza.type_, Type::Get | Type::Set)
        && to_host
        && (stanza.payload.has("query", ns::REGISTER) || stanza.payload.has("preauth", ns::PREAUTH))
}

fn answer_registration(
    request: &Stanza,
    error: &StanzaError,
    host: &Host,
    core: &mut Core,
) -> Result<(), StreamError> {
    core.count_unexpected_request()?;
    if let Some(mut reply) = request.error_reply(error) {
        reply.from = Jid::new(None, &host.name, None).ok();
        core.send_stanza(&reply);
    }
    Ok(())
}

/// Rejects stream management before authentication (XEP-0198 section 3).
fn refuse_stream_management(core: &mut Core) -> Result<(), StreamError> {
    core.count_unexpected_request()?;
    core.send(crate::sm::failed(Condition::UnexpectedRequest, None));
    Ok(())
}

fn start_tls(core: &mut Core) -> State {
    core.act(Action::StartTls {
        proceed: b"<proceed xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>",
    });
    State::WaitTls
}

/// Sends a STARTTLS failure and closes the stream (RFC 6120 section 5.4.2.2).
fn refuse_tls(core: &mut Core) -> State {
    core.send_element(&Element::new("failure", ns::TLS));
    core.end()
}
