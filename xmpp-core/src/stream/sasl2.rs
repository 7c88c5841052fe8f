//! Login and session setup in one request: SASL2 (XEP-0388) with resumption (XEP-0198 section 9),
//! Bind 2 (XEP-0386) and FAST tokens (XEP-0484).

use crate::forms::parse_boolean;
use crate::jid::{BareJid, Jid};
use crate::ns;
use crate::sasl::{Mechanism, Offer, ScramHash, ScramSecret};
use crate::sm::{Enable, Resume};
use crate::stream::before_auth::ExpectAuth;
use crate::stream::bind::{ExpectBind, sanitize_resource};
use crate::stream::core::Core;
use crate::stream::login::{Login, with_data};
use crate::stream::{Action, Sasl2, Settings, State, features, upgrade};
use crate::xml::element::Element;

/// Maximum length of a Bind 2 tag, a device name and a software name. Longer values are truncated.
const NAME_CHARACTERS: usize = 64;

/// The inline requests of `<authenticate/>`, which take effect once the client is authenticated.
#[derive(Debug, Default)]
pub struct Inline {
    /// The client's `<user-agent/>`, if it has an ID.
    pub agent: Option<UserAgent>,
    /// A request to resume a session.
    pub resume: Option<Resume>,
    /// A request to bind a resource.
    pub bind: Option<Bind2>,
    /// A request for a token for this mechanism. Set only if the stream offers the mechanism.
    pub token: Option<Mechanism>,
    /// Whether to invalidate the device's existing tokens.
    pub invalidate: bool,
    /// The SCRAM credentials that upgrade tasks have produced.
    pub secrets: Vec<ScramSecret>,
    pub(super) upgrades: Vec<ScramHash>,
}

/// The client's `<user-agent/>` (XEP-0388).
#[derive(Debug, Clone)]
pub struct UserAgent {
    /// The stable identifier of the client installation. Never empty.
    pub id: String,
    /// The name of the client software; may be empty.
    pub software: String,
    /// The name of the device; may be empty.
    pub device: String,
}

/// A Bind 2 request (XEP-0386).
#[derive(Debug, Default)]
pub struct Bind2 {
    /// The client's tag, sanitized for use in a resource; may be empty.
    pub tag: String,
    /// Whether to enable Message Carbons (XEP-0280).
    pub carbons: bool,
    /// A request to enable Stream Management (XEP-0198).
    pub enable: Option<Enable>,
    /// Whether the session starts as inactive (XEP-0352).
    pub inactive: bool,
}

/// The session that results from a SASL2 login.
#[derive(Debug)]
pub enum InlineSession {
    /// The session with this JID was resumed.
    Resumed(Jid),
    /// A new session was bound.
    Bound {
        /// The session's full JID.
        jid: Jid,
        /// Whether Stream Management was enabled inline.
        is_managed: bool,
    },
    /// No session was requested, or none could be created. The resource binding of RFC 6120 is
    /// offered instead, and reports the reason.
    None,
}

/// The state in which the client is authenticated but `<success/>` has not been sent.
#[derive(Debug)]
pub(super) struct AuthenticatedLogin {
    pub auth: ExpectAuth,
    pub login: Login,
    pub inline: Box<Inline>,
    /// The mechanism's last message, until it is sent.
    pub data: Vec<u8>,
}

impl Inline {
    pub(super) fn parse(authenticate: &Element, offer: &Offer) -> Inline {
        let name_in = |parent: &Element, name| -> String {
            let text = parent
                .find(name, parent.ns())
                .map_or_default(Element::content);
            text.trim()
                .chars()
                .filter(|character| !character.is_control())
                .take(NAME_CHARACTERS)
                .collect()
        };
        let agent = authenticate
            .find("user-agent", ns::SASL2)
            .and_then(|agent| {
                let id = agent
                    .attribute("id")
                    .filter(|id| !id.is_empty())?
                    .to_owned();
                Some(UserAgent {
                    id,
                    software: name_in(agent, "software"),
                    device: name_in(agent, "device"),
                })
            });
        let bind = authenticate.find("bind", ns::BIND2).map(|bind| Bind2 {
            tag: name_in(bind, "tag"),
            carbons: bind.find("enable", ns::CARBONS).is_some(),
            enable: bind.find("enable", ns::SM).map(Enable::parse),
            inactive: bind.find("inactive", ns::CSI).is_some(),
        });
        let fast_attribute =
            |name, attribute| authenticate.find(name, ns::FAST)?.attribute(attribute);
        // A malformed request is answered like one for an unknown session.
        let resume = |resume| {
            Resume::parse(resume).unwrap_or(Resume {
                previd: String::new(),
                h: 0,
            })
        };
        Inline {
            agent,
            bind,
            resume: authenticate.find("resume", ns::SM).map(resume),
            token: fast_attribute("request-token", "mechanism")
                .and_then(|name| offer.find_token(name)),
            invalidate: fast_attribute("fast", "invalidate").and_then(parse_boolean) == Some(true),
            secrets: Vec::new(),
            upgrades: upgrade::requested(authenticate, offer),
        }
    }

    fn conform_to(&mut self, account: &BareJid) {
        self.bind
            .iter_mut()
            .for_each(|bind| bind.tag = sanitize_resource(account, &bind.tag));
    }
}

impl AuthenticatedLogin {
    pub(super) fn request_session(mut self, core: &mut Core) -> State {
        self.inline.conform_to(&self.login.account);
        core.act(Action::Inline {
            account: self.login.account.clone(),
            inline: std::mem::take(&mut self.inline),
        });
        State::WaitInline(self)
    }

    /// Sends `<success/>` and continues without a stream restart. A resumed stream gets no features
    /// (XEP-0198 section 9).
    pub(super) fn succeed(
        mut self,
        session: InlineSession,
        results: Vec<Element>,
        core: &mut Core,
    ) -> State {
        let jid = match &session {
            InlineSession::Resumed(jid) | InlineSession::Bound { jid, .. } => jid.clone(),
            InlineSession::None => self.login.account.jid(),
        };
        let identifier = Element::new("authorization-identifier", ns::SASL2).text(jid.as_str());
        core.send_element(
            &Element::new("success", ns::SASL2)
                .children(self.take_data())
                .child(identifier)
                .children(results),
        );
        let host = self.login.host.clone();
        let expect = ExpectBind::new(self.login, self.auth.lang);
        let is_on: &[&str] = match session {
            InlineSession::Resumed(_) => return expect.resumed(core),
            // If stream management is offered again, the client enables it twice, which closes the
            // stream.
            InlineSession::Bound {
                is_managed: true, ..
            } => &[ns::BIND, ns::SESSION, ns::SM],
            InlineSession::Bound { .. } => &[ns::BIND, ns::SESSION],
            InlineSession::None => &[],
        };
        let mut out = Vec::new();
        features::write_without(
            &features::after_auth(&core.settings, &host),
            is_on,
            &mut out,
        );
        core.send(out);
        if jid.is_full() {
            expect.establish(jid, false, core)
        } else {
            State::ExpectBind(expect)
        }
    }

    pub(super) fn take_data(&mut self) -> Option<Element> {
        let data = std::mem::take(&mut self.data);
        (!data.is_empty()).then(|| with_data("additional-data", ns::SASL2, &data))
    }
}

/// Returns the SASL2 stream feature. It does not depend on `from`, so it does not reveal whether an
/// account exists.
pub(super) fn feature(settings: &Settings, sasl2: &Sasl2, offer: &Offer) -> Element {
    let named = |ns| move |name: &str| Element::new("mechanism", ns).text(name);
    let tokens = offer.tokens().map(Mechanism::name).map(named(ns::FAST));
    let fast = (offer.tokens().next()).map(|_| Element::new("fast", ns::FAST).children(tokens));
    let at_bind = sasl2
        .bind_features
        .iter()
        .map(|var| Element::new("feature", ns::BIND2).attr("var", var));
    let inline = Element::new("inline", ns::SASL2)
        .children(settings.resumption.then(|| Element::new("sm", ns::SM)))
        .child(
            Element::new("bind", ns::BIND2)
                .child(Element::new("inline", ns::BIND2).children(at_bind)),
        )
        .children(fast);
    Element::new("authentication", ns::SASL2)
        .children(offer.names().map(named(ns::SASL2)))
        .child(inline)
        .children(upgrade::features(offer))
}
