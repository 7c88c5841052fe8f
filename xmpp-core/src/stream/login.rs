//! The SASL exchange on a stream, in the elements of RFC 6120 section 6.4 or of XEP-0388.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;

use crate::jid::BareJid;
use crate::ns;
use crate::sasl::{
    AuthError, Credentials, Exchange, Mechanism, ScramHash, ScramSecret, Step, TokenProof,
    fake_secret, oauthbearer,
};
use crate::stream::before_auth::{ExpectAuth, ExpectHeader};
use crate::stream::core::Core;
use crate::stream::sasl2::{AuthenticatedLogin, Inline};
use crate::stream::{Action, Chance, ExternalLogin, Host, Lookup, State, Transition, Verdict};
use crate::stream_error::{StreamCondition, StreamError};
use crate::xml::Frame;
use crate::xml::element::Element;

/// A login that succeeded.
#[derive(Debug)]
pub(super) struct Login {
    pub account: BareJid,
    pub host: Arc<Host>,
    pub mechanism: Mechanism,
}

/// A login under way.
#[derive(Debug)]
pub(super) struct Attempt {
    /// The state to return to if the login fails.
    auth: ExpectAuth,
    exchange: Exchange,
    /// Set once the client has sent its username.
    account: Option<BareJid>,
    /// A rejection that is decided early but reported only when the exchange ends, so that its
    /// timing is the same as for a wrong password.
    refusal: Option<AuthError>,
    /// The inline requests; `Some` if and only if the login uses SASL2.
    inline: Option<Box<Inline>>,
}

impl ExpectAuth {
    /// Handles a SASL element while no exchange is in progress.
    pub(super) fn sasl(self, element: &Element, core: &mut Core) -> Transition {
        match element.name() {
            _ if element.ns() == ns::SASL2 && core.tls.is_none() => {
                self.refuse(element, AuthError::EncryptionRequired, core)
            }
            "auth" | "authenticate" => self.begin(element, core),
            "abort" => self.refuse(element, AuthError::Aborted, core),
            _ => self.refuse(element, AuthError::Malformed, core),
        }
    }

    fn begin(self, auth: &Element, core: &mut Core) -> Transition {
        let name = auth.attribute("mechanism").unwrap_or_default();
        let is_sasl2 = auth.ns() == ns::SASL2;
        let token = self.offer.find_token(name).filter(|_| is_sasl2);
        let found = token.map_or_else(|| self.offer.for_profile(is_sasl2).find(name), Ok);
        core.is_external = self.offer.is_external(name);
        let mechanism = match found {
            _ if core.is_external => Mechanism::Plain,
            Ok(mechanism) => mechanism,
            Err(error) => return self.refuse(auth, error, core),
        };
        let mut inline = is_sasl2.then(|| Box::new(Inline::parse(auth, &self.offer)));
        // A token or a password would outlive the certificate's revocation.
        if let Some(inline) = inline.as_mut().filter(|_| core.is_external) {
            inline.token = None;
            inline.upgrades.clear();
        }
        let attempt = Attempt {
            auth: self,
            exchange: Exchange::new(mechanism),
            account: None,
            refusal: None,
            inline,
        };
        let initial = if is_sasl2 {
            auth.find("initial-response", ns::SASL2)
        } else {
            Some(auth)
        };
        match initial.map_or(Ok(None), decode) {
            // ANONYMOUS needs no initial response (XEP-0175 section 4).
            Ok(None) if mechanism == Mechanism::Anonymous => attempt.respond(&[], core),
            // All supported mechanisms are client-first, so a missing initial response is requested
            // with an empty challenge (RFC 4422 section 3.3).
            Ok(None) => attempt.step(Step::Challenge(Vec::new()), core),
            Ok(Some(message)) => attempt.respond(&message, core),
            Err(error) => attempt.fail(error, core),
        }
    }

    /// Reports a failure that occurs before an exchange starts.
    fn refuse(self, request: &Element, error: AuthError, core: &mut Core) -> Transition {
        core.act(Action::AuthFailed {
            account: None,
            mechanism: None,
            error,
        });
        core.send_element(&failure(request.ns(), error));
        core.count_login(error)?;
        Ok(State::ExpectAuth(self))
    }
}

impl Attempt {
    pub(super) fn frame(self, frame: Frame, core: &mut Core) -> Transition {
        let element = match frame {
            Frame::Element(element) => element,
            Frame::Stanza(_) | Frame::Malformed(_) => {
                return Err(StreamCondition::NotAuthorized.into());
            }
            Frame::Header(_) | Frame::Close => return Err(StreamCondition::BadFormat.into()),
        };
        match element.name() {
            _ if element.ns() != self.profile() => {
                Err(StreamCondition::UnsupportedStanzaType.into())
            }
            "response" => match decode(&element) {
                Ok(message) => self.respond(&message.unwrap_or_default(), core),
                Err(error) => self.fail(error, core),
            },
            "abort" => self.fail(AuthError::Aborted, core),
            // RFC 6120 section 6.4.2: the exchange so far is discarded.
            "auth" if self.inline.is_none() => {
                core.count_login(AuthError::Aborted)?;
                self.auth.begin(&element, core)
            }
            _ => Err(StreamCondition::UnsupportedStanzaType.into()),
        }
    }

    /// Handles the result of `Action::Secret`.
    pub(super) fn handle_lookup(
        mut self,
        lookup: Lookup,
        others: Vec<ScramSecret>,
        core: &mut Core,
        chance: Chance<'_>,
    ) -> Transition {
        let secret = match lookup {
            Lookup::Found(secret) if self.matches_mechanism(&secret) => Some(secret),
            Lookup::Refused { secret, error } if self.matches_mechanism(&secret) => {
                self.refusal = Some(error);
                Some(secret)
            }
            Lookup::Found(_) | Lookup::Refused { .. } | Lookup::Missing => None,
            Lookup::Unavailable => return self.fail(AuthError::Unavailable, core),
        };
        // Always computed, so that timing does not reveal whether the account exists.
        let fake = self.fake(core);
        let secret = secret.unwrap_or_else(|| {
            self.refusal = Some(AuthError::UnknownAccount);
            fake
        });
        let step = self.exchange.answer(
            secret,
            &self.auth.offer.for_profile(self.inline.is_some()),
            chance,
        );
        self.exchange.accept_also(others);
        self.step(step, core)
    }

    /// Handles the result of `Action::CheckPassword` or `Action::VerifyPassword`.
    pub(super) fn checked(mut self, verdict: Verdict, core: &mut Core) -> Transition {
        match verdict {
            Verdict::Right | Verdict::Wrong => {
                let step = self.exchange.checked(verdict == Verdict::Right);
                self.step(step, core)
            }
            Verdict::Refused(error) => self.fail(error, core),
            Verdict::Unavailable => self.fail(AuthError::Unavailable, core),
        }
    }

    /// Handles the result of `Action::VerifyToken` or `Action::VerifyBearer`.
    pub(super) fn verified(
        self,
        result: Result<(BareJid, Vec<u8>), AuthError>,
        core: &mut Core,
    ) -> Transition {
        let error = match result {
            Ok((account, _))
                if self
                    .account
                    .iter()
                    .chain(&self.auth.claimed)
                    .any(|named| *named != account) =>
            {
                AuthError::InvalidAuthzid
            }
            Ok((account, data)) => return Ok(self.succeed(account, &data, core)),
            Err(error) => error,
        };
        let is_invalid = matches!(
            error,
            AuthError::WrongPassword | AuthError::CredentialsExpired
        );
        if self.exchange.mechanism() != Mechanism::OAuthBearer || !is_invalid {
            return self.fail(error, core);
        }
        self.refuse_bearer(error, core)
    }

    fn refuse_bearer(mut self, error: AuthError, core: &mut Core) -> Transition {
        self.refusal = Some(error);
        let provider = core.settings.hosts.openid_provider(&self.auth.host.name);
        let challenge = oauthbearer::invalid_token(provider);
        self.step(Step::Challenge(challenge), core)
    }

    fn respond(mut self, message: &[u8], core: &mut Core) -> Transition {
        if core.is_external {
            return self.read_external(message, core);
        }
        let question = match self.exchange.mechanism() {
            Mechanism::Token(_) => self.read_token(message),
            Mechanism::OAuthBearer => self.refusal.map_or_else(|| self.read_bearer(message), Err),
            Mechanism::Anonymous => match self.account_named(&self.auth.anonymous_name) {
                Ok(anonymous_jid) => return Ok(self.succeed(anonymous_jid, &[], core)),
                Err(error) => Err(error),
            },
            Mechanism::Scram { .. } | Mechanism::Plain => {
                let step = self
                    .exchange
                    .respond(message, &self.auth.offer.for_profile(self.inline.is_some()));
                return self.step(step, core);
            }
        };
        match question {
            Ok(Action::VerifyBearer { token, .. }) if token.as_str().is_empty() => {
                self.refuse_bearer(AuthError::WrongPassword, core)
            }
            Ok(action) => {
                core.act(action);
                Ok(State::WaitCheck(self))
            }
            Err(error) => self.fail(error, core),
        }
    }

    /// Reads the only message of EXTERNAL: an authorization identity, which may be empty.
    fn read_external(mut self, message: &[u8], core: &mut Core) -> Transition {
        // The examples of XEP-0178 end with a line feed.
        match str::from_utf8(message).map(|text| (text.trim(), BareJid::parse(text.trim()))) {
            Ok(("", _)) => {}
            Ok((_, Ok(account))) => self.account = Some(account),
            _ => return self.fail(AuthError::InvalidAuthzid, core),
        }
        Ok(State::WaitCheck(self))
    }

    pub(super) fn external_login(&self) -> ExternalLogin {
        ExternalLogin {
            domain: self.auth.host.name.clone(),
            requested: self.account.clone().or(self.auth.claimed.clone()),
        }
    }

    fn read_token(&mut self, message: &[u8]) -> Result<Action, AuthError> {
        let mechanism = self.exchange.mechanism();
        let binding = match mechanism {
            Mechanism::Token(Some(binding)) => self
                .auth
                .offer
                .binding_data(binding.name())
                .ok_or(AuthError::UnsupportedBinding)?,
            _ => &[],
        };
        let (username, proof) = TokenProof::parse(message, binding)?;
        let account = self.account_named(&username)?;
        self.account = Some(account.clone());
        let agent = self
            .inline
            .as_ref()
            .and_then(|inline| inline.agent.clone())
            .ok_or(AuthError::CredentialsExpired)?;
        Ok(Action::VerifyToken {
            account,
            agent,
            mechanism,
            proof,
        })
    }

    fn read_bearer(&mut self, message: &[u8]) -> Result<Action, AuthError> {
        let (authzid, token) = oauthbearer::parse(message)?;
        self.account = authzid
            .map(|authzid| BareJid::parse(&authzid))
            .transpose()
            .map_err(|_| AuthError::InvalidAuthzid)?;
        Ok(Action::VerifyBearer {
            host: self.auth.host.clone(),
            token,
        })
    }

    fn account_named(&self, username: &str) -> Result<BareJid, AuthError> {
        BareJid::new(Some(username), &self.auth.host.name).map_err(|_| AuthError::BadUsername)
    }

    /// Returns the namespace of the SASL profile in use.
    fn profile(&self) -> &'static str {
        if self.inline.is_some() {
            ns::SASL2
        } else {
            ns::SASL
        }
    }

    fn step(self, step: Step, core: &mut Core) -> Transition {
        match step {
            Step::Ask { username, authzid } => {
                self.request_credentials(&username, authzid.as_deref(), core)
            }
            Step::Challenge(data) => {
                core.send_element(&with_data("challenge", self.profile(), &data));
                Ok(State::ExpectSaslReply(self))
            }
            Step::Check(check) => {
                core.act(Action::CheckPassword(check));
                Ok(State::WaitCheck(self))
            }
            Step::Done(data) => match (self.refusal, self.account.clone()) {
                (None, Some(account)) => Ok(self.succeed(account, &data, core)),
                (refusal, _) => self.fail(refusal.unwrap_or(AuthError::UnknownAccount), core),
            },
            // The distinction is only for the log; the client gets the same failure.
            Step::Failed(AuthError::WrongPassword)
                if self.refusal == Some(AuthError::UnknownAccount) =>
            {
                self.fail(AuthError::UnknownAccount, core)
            }
            Step::Failed(error) => self.fail(error, core),
        }
    }

    fn request_credentials(
        mut self,
        username: &str,
        authzid: Option<&str>,
        core: &mut Core,
    ) -> Transition {
        let Ok(account) = self.account_named(username) else {
            return self.fail(AuthError::BadUsername, core);
        };
        self.account = Some(account.clone());
        // Acting on behalf of another user is not supported (RFC 6120 sections 6.3.8 and 6.4.6).
        let is_own = authzid.is_none_or(|authzid| BareJid::parse(authzid).as_ref() == Ok(&account));
        if !is_own {
            return self.fail(AuthError::InvalidAuthzid, core);
        }
        // The header's `from` is not an authorization identity, so a mismatch is reported as an
        // ordinary failed login.
        if self
            .auth
            .claimed
            .as_ref()
            .is_some_and(|claimed| *claimed != account)
        {
            self.refusal = Some(AuthError::UnknownAccount);
        }
        match self.auth.host.credentials {
            Credentials::Secrets(_) => {
                core.act(Action::Secret {
                    account,
                    mechanism: self.exchange.mechanism(),
                });
                Ok(State::WaitSecret(self))
            }
            _ => match self.exchange.take_password() {
                Some(password) => {
                    core.act(Action::VerifyPassword { account, password });
                    Ok(State::WaitCheck(self))
                }
                // Such a backend offers only PLAIN.
                None => self.fail(AuthError::InvalidMechanism, core),
            },
        }
    }

    fn succeed(self, account: BareJid, data: &[u8], core: &mut Core) -> State {
        let mechanism = self.exchange.mechanism();
        core.proved_secret = self.exchange.proved_secret;
        core.act(Action::Authenticated {
            account: account.clone(),
            mechanism,
        });
        let login = Login {
            account: account.clone(),
            host: self.auth.host.clone(),
            mechanism,
        };
        let Some(inline) = self.inline else {
            core.send_element(&with_data("success", ns::SASL, data));
            core.act(Action::NewStream);
            core.restart();
            return State::ExpectHeader(ExpectHeader::after(login));
        };
        let proved = AuthenticatedLogin {
            auth: self.auth,
            login,
            inline,
            data: data.to_vec(),
        };
        // No upgrade after a token login: an attacker with a stolen token could set a new password.
        if proved.inline.upgrades.is_empty() || mechanism.is_token() {
            return proved.request_session(core);
        }
        core.act(Action::StoredHashes { account });
        State::WaitHashes(proved)
    }

    fn fail(self, error: AuthError, core: &mut Core) -> Transition {
        let mechanism = Some(self.exchange.mechanism());
        let profile = self.profile();
        core.act(Action::AuthFailed {
            account: self.account,
            mechanism,
            error,
        });
        // SASL2 clients treat every `<failure/>` as permanent: they drop their token, and Monal
        // disables the account. After a stream error they reconnect.
        if error == AuthError::Unavailable && self.inline.is_some() {
            return Err(StreamError::new(StreamCondition::ResourceConstraint)
                .with_text("the credentials cannot be checked now; try again later"));
        }
        core.send_element(&failure(profile, error));
        core.count_login(error)?;
        Ok(State::ExpectAuth(self.auth))
    }

    fn matches_mechanism(&self, secret: &ScramSecret) -> bool {
        self.exchange
            .mechanism()
            .hash()
            .is_none_or(|hash| hash == secret.hash)
    }

    fn fake(&self, core: &Core) -> ScramSecret {
        let usual = match &self.auth.host.credentials {
            Credentials::Secrets(hashes) => hashes.first().copied(),
            _ => None,
        };
        let hash = self
            .exchange
            .mechanism()
            .hash()
            .or(usual)
            .unwrap_or(ScramHash::Sha256);
        let account = self.account.as_ref().map_or_default(BareJid::as_str);
        let fakes = &core.settings.fakes;
        fake_secret(&fakes.key, account, hash, fakes.iterations)
    }
}

/// Decodes the element's content: empty, `=` for zero-length data (RFC 6120 section 6.4.2), or
/// strict base64 (section 13.9.1). SASL2 allows surrounding white space, as in the examples of
/// XEP-0388.
pub(super) fn decode(element: &Element) -> Result<Option<Vec<u8>>, AuthError> {
    let text = element.content();
    match if element.ns() == ns::SASL {
        &text
    } else {
        text.trim()
    } {
        "" => Ok(None),
        "=" => Ok(Some(Vec::new())),
        text => BASE64
            .decode(text)
            .map(Some)
            .map_err(|_| AuthError::BadEncoding),
    }
}

pub(super) fn failure(profile: &str, error: AuthError) -> Element {
    Element::new("failure", profile).child(Element::new(error.failure().as_str(), ns::SASL))
}

pub(super) fn with_data(name: &str, namespace: &str, data: &[u8]) -> Element {
    Element::new(name, namespace).text(&BASE64.encode(data))
}
