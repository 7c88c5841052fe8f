//! The server side of client stream negotiation, from the first byte to a bound resource (RFC 6120
//! sections 4 to 7). It performs no I/O: it takes frames and returns [`Action`]s.
//!
//! The driver scans bytes into frames, passes them in while [`Negotiation::wants_frame`] is true,
//! performs every action in order, and reports the results of those that need one. Meanwhile, later
//! bytes stay in the scanner, so a client can pipeline a whole login in one segment.
//!
//! ```text
//!                 +-- starttls: WaitTls --+
//!                 v                       |
//!  header: ExpectHeader ------------> ExpectTls            TLS is required first
//!                 |                       ^ optional
//!                 |-----------------> ExpectAuth <-> WaitRegister
//!                 |                    | ^
//!                 |               auth | | failure
//!                 |                    v |
//!                 |     ExpectSaslReply <-> WaitSecret, WaitCheck
//!                 |                    |
//!                 | <------------------' success
//!                 v
//!            ExpectBind <-> WaitBind, WaitResume ----> Established
//!
//!  SASL2:    proved -> [WaitHashes -> ExpectTask] -> WaitInline -> Established, or ExpectBind
//! ```
//!
//! Every state can end in `Closed`.

mod before_auth;
mod bind;
mod core;
mod external;
pub(crate) mod features;
pub(crate) mod header;
mod login;
mod sasl2;
mod settings;
mod upgrade;

use std::sync::Arc;

use crate::jid::{BareJid, Jid};
use crate::sasl::{
    AuthError, Mechanism, Password, PasswordCheck, ScramHash, ScramSecret, TokenProof,
};
use crate::sm::Resume;
use crate::stanza::Stanza;
use crate::stanza_error::{Condition, StanzaError};
use crate::stream_error::{StreamCondition, StreamError};
use crate::xml::{Element, Frame};

pub use crate::sasl::TlsInfo;
pub use external::{ExternalLogin, ExternalOffer};
pub use sasl2::{Bind2, Inline, InlineSession, UserAgent};
pub use settings::{Announced, Fakes, Host, Hosts, Sasl2, Settings, StartTls};

use self::core::Core;

/// An action for the driver. Actions must be performed in order.
#[derive(Debug)]
pub enum Action {
    /// Write these bytes.
    Send(Vec<u8>),
    /// Upgrade the connection to TLS.
    ///
    /// If the scanner holds anything but white space after `<starttls/>`, call `handle_injection`
    /// and perform the resulting actions. Otherwise drop the scanner, write `proceed`, perform the
    /// handshake and call `tls_established`. If the handshake fails, close the connection without
    /// sending anything.
    StartTls {
        /// The `<proceed/>` element, to be written in plaintext.
        proceed: &'static [u8],
    },
    /// The stream restarts (RFC 6120 section 4.3.3). Reset the scanner, which keeps the bytes after
    /// the last frame.
    NewStream,
    /// Look up the account's secret for the mechanism's hash, and call `answer_secret`. PLAIN
    /// accepts any secret, preferably for the first hash of the host's `Credentials::Secrets`.
    Secret {
        /// The account that is logging in.
        account: BareJid,
        /// The mechanism that the client selected.
        mechanism: Mechanism,
    },
    /// Run this check on a thread that may block for milliseconds, and call `answer_checked`.
    CheckPassword(PasswordCheck),
    /// Verify the password with the domain's authentication backend, and call `answer_checked`.
    VerifyPassword {
        /// The account that is logging in.
        account: BareJid,
        /// The password that the client sent.
        password: Password,
    },
    /// Find the device's token that matches the proof, and call `answer_verified`.
    VerifyToken {
        /// The account that is logging in.
        account: BareJid,
        /// The device that the token was issued to.
        agent: UserAgent,
        /// The token mechanism that the client selected.
        mechanism: Mechanism,
        /// The client's proof that it has the token.
        proof: TokenProof,
    },
    /// Find the account that a bearer token identifies, and call `answer_verified`.
    VerifyBearer {
        /// The domain of the stream.
        host: Arc<Host>,
        /// The OAuth bearer token.
        token: Password,
    },
    /// Call `answer_hashes` with the hashes for which the account has SCRAM credentials.
    StoredHashes {
        /// The authenticated account.
        account: BareJid,
    },
    /// Execute the inline requests of a SASL2 login, and call `answer_inline`.
    Inline {
        /// The authenticated account.
        account: BareJid,
        /// The client's requests.
        inline: Box<Inline>,
    },
    /// A login succeeded. This is for metrics and logs, and needs no response.
    Authenticated {
        /// The authenticated account.
        account: BareJid,
        /// The mechanism used.
        mechanism: Mechanism,
    },
    /// A login failed. This is for metrics and logs; `error.is_failed_login()` determines whether
    /// it counts towards limits.
    AuthFailed {
        /// The account, if the client had named one.
        account: Option<BareJid>,
        /// The mechanism, if an exchange had started.
        mechanism: Option<Mechanism>,
        /// The cause, which may be more detailed than the failure sent to the client.
        error: AuthError,
    },
    /// Handle a registration IQ received before authentication (XEP-0077 section 3.1), and pass the
    /// reply to `answer_register`.
    Register {
        /// The domain of the stream.
        host: Arc<Host>,
        /// The client's IQ.
        request: Stanza,
    },
    /// Bind a resource, and call `bound` or `bind_refused`.
    Bind {
        /// The full JID to bind.
        jid: Jid,
        /// Whether the server generated the resource, because the client requested no usable one.
        by_server: bool,
    },
    /// Find the session to resume, and call `resumed` or `resume_failed`.
    Resume {
        /// The authenticated account, to which the session must belong.
        account: BareJid,
        /// The client's request.
        resume: Resume,
    },
    /// The negotiation is complete and can be dropped.
    Established(Established),
    /// Close the connection after all earlier output is written.
    Close,
}

/// The result of a successful negotiation.
#[derive(Debug, Clone)]
pub struct Established {
    /// The bound full JID, or the account's bare JID if a session was resumed.
    pub jid: Jid,
    /// The domain of the stream.
    pub host: Arc<Host>,
    /// The mechanism that the client authenticated with.
    pub mechanism: Mechanism,
    /// The stream's `xml:lang`, to be stamped on stanzas without one (RFC 6120 section 8.1.5).
    pub lang: Option<String>,
    /// Whether a session was resumed. The session must send `<resumed/>`, unless `<success/>`
    /// contained it.
    pub resumed: bool,
}

/// The result of `Action::Secret`.
#[derive(Debug)]
pub enum Lookup {
    /// The account exists and has this secret.
    Found(ScramSecret),
    /// The account may not log in. This is revealed only to a client with the correct password.
    Refused {
        /// The secret to verify the client's credentials against.
        secret: ScramSecret,
        /// The error to report if the credentials are correct.
        error: AuthError,
    },
    /// There is no such account, or none with a secret for this mechanism. The client cannot tell
    /// this from a wrong password.
    Missing,
    /// The lookup failed temporarily: the store is unavailable, or a limit is reached.
    Unavailable,
}

/// The result of `Action::CheckPassword` or `Action::VerifyPassword`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The password is correct.
    Right,
    /// The password is incorrect.
    Wrong,
    /// The password is correct, but the account may not log in.
    Refused(AuthError),
    /// The password could not be checked because of a temporary error.
    Unavailable,
}

/// A random source: a function that fills its argument with unpredictable bytes.
pub type Chance<'a> = &'a mut dyn FnMut(&mut [u8]);

/// The state machine that negotiates a client's stream.
#[derive(Debug)]
pub struct Negotiation {
    core: Core,
    state: State,
}

#[derive(Debug)]
enum State {
    ExpectHeader(before_auth::ExpectHeader),
    ExpectTls(before_auth::ExpectTls),
    WaitTls,
    ExpectAuth(before_auth::ExpectAuth),
    WaitRegister(before_auth::ExpectAuth),
    ExpectSaslReply(login::Attempt),
    WaitSecret(login::Attempt),
    WaitCheck(login::Attempt),
    WaitHashes(sasl2::AuthenticatedLogin),
    ExpectTask(upgrade::ExpectTask),
    WaitInline(sasl2::AuthenticatedLogin),
    ExpectBind(bind::ExpectBind),
    WaitBind(bind::WaitBind),
    WaitResume(bind::ExpectBind),
    Established,
    Closed,
}

/// The next state, or the error that ends the stream.
type Transition = Result<State, StreamError>;

impl Negotiation {
    /// Starts the negotiation on a new connection. `tls` is `Some` if the connection is already
    /// encrypted.
    pub fn new(settings: Arc<Settings>, tls: Option<TlsInfo>, chance: Chance<'_>) -> Negotiation {
        let state = State::ExpectHeader(before_auth::ExpectHeader::first());
        Negotiation {
            core: Core::new(settings, tls, chance),
            state,
        }
    }

    /// Advertises registration for a pending invitation. Clients do not present their token
    /// otherwise.
    pub fn expect_invited(&mut self) {
        self.core.expects_invited = true;
    }

    /// Returns whether a frame can be handled. False while an action's result is pending, and after
    /// the negotiation ends.
    pub fn wants_frame(&self) -> bool {
        match self.state {
            State::ExpectHeader(_)
            | State::ExpectTls(_)
            | State::ExpectAuth(_)
            | State::ExpectSaslReply(_)
            | State::ExpectTask(_)
            | State::ExpectBind(_) => true,
            State::WaitTls
            | State::WaitRegister(_)
            | State::WaitSecret(_)
            | State::WaitCheck(_)
            | State::WaitHashes(_)
            | State::WaitInline(_)
            | State::WaitBind(_)
            | State::WaitResume(_)
            | State::Established
            | State::Closed => false,
        }
    }

    /// Returns the error that closed the stream, if any.
    pub fn error(&self) -> Option<&StreamError> {
        self.core.error.as_ref()
    }

    /// Returns the next action, or `None` until there is more input.
    pub fn poll_action(&mut self) -> Option<Action> {
        self.core.actions.pop_front()
    }

    /// Processes the next frame. Call it only while `wants_frame` is true.
    pub fn handle_frame(&mut self, frame: Frame, chance: Chance<'_>) {
        if matches!(frame, Frame::Close) {
            return self.handle_eof();
        }
        self.advance(|state, core| match state {
            State::ExpectHeader(state) => state.frame(frame, core, chance),
            State::ExpectTls(state) => state.frame(frame, core),
            State::ExpectAuth(state) => state.frame(frame, core),
            State::ExpectSaslReply(state) => state.frame(frame, core),
            State::ExpectTask(state) => state.frame(frame, core, chance),
            State::ExpectBind(state) => state.frame(frame, core, chance),
            // The driver did not check `wants_frame`.
            _ => Err(StreamCondition::InternalServerError.into()),
        });
    }

    /// Closes the stream with an error from the scanner or the driver.
    pub fn handle_error(&mut self, error: StreamError) {
        self.advance(|_, _| Err(error));
    }

    /// Closes the stream because data followed `<starttls/>`. The client or an attacker sent that
    /// data in plaintext, so it must not be treated as part of the encrypted stream (RFC 6120
    /// section 5.4.3.3).
    pub fn handle_injection(&mut self) {
        let error =
            StreamError::new(StreamCondition::PolicyViolation).with_text("data after <starttls/>");
        self.handle_error(error);
    }

    /// Handles the end of the connection, or `</stream:stream>` (RFC 6120 section 4.4). A
    /// connection that sent nothing, such as a load balancer's health check, is closed without
    /// output.
    pub fn handle_eof(&mut self) {
        self.advance(|_, core| Ok(core.end()));
    }

    /// Closes the stream with `connection-timeout` (RFC 6120 section 4.9.3.4).
    pub fn handle_timeout(&mut self) {
        self.handle_error(StreamCondition::ConnectionTimeout.into());
    }

    /// Closes the stream with `system-shutdown` (RFC 6120 section 4.9.3.20).
    pub fn handle_shutdown(&mut self) {
        self.handle_error(StreamCondition::SystemShutdown.into());
    }

    /// Reports that the handshake for `Action::StartTls` succeeded. A new stream begins.
    pub fn tls_established(&mut self, tls: TlsInfo) {
        self.advance(|state, core| match state {
            State::WaitTls => {
                core.tls_established(tls);
                Ok(State::ExpectHeader(before_auth::ExpectHeader::first()))
            }
            state => Ok(state),
        });
    }

    /// Answers `Action::Secret`.
    pub fn answer_secret(&mut self, lookup: Lookup, chance: Chance<'_>) {
        self.answer_secrets(lookup, Vec::new(), chance);
    }

    /// Answers `Action::Secret` for an account with several passwords. A SCRAM client may also
    /// prove one of `others`, which must have the hash, salt and iteration count of the first.
    /// `Action::CheckPassword` covers only the first.
    pub fn answer_secrets(&mut self, lookup: Lookup, others: Vec<ScramSecret>, chance: Chance<'_>) {
        self.advance(|state, core| match state {
            State::WaitSecret(attempt) => attempt.handle_lookup(lookup, others, core, chance),
            state => Ok(state),
        });
    }

    /// Returns which secret a successful SCRAM login has proved: 0 for the first, and from 1 for
    /// the others of [`Negotiation::answer_secrets`].
    pub fn proved_secret(&self) -> usize {
        self.core.proved_secret
    }

    /// Answers `Action::CheckPassword` and `Action::VerifyPassword`.
    pub fn answer_checked(&mut self, verdict: Verdict) {
        self.advance(|state, core| match state {
            State::WaitCheck(attempt) => attempt.checked(verdict, core),
            state => Ok(state),
        });
    }

    /// Answers `Action::VerifyToken` and `Action::VerifyBearer`: the account, and the server's own
    /// proof if it has one.
    pub fn answer_verified(&mut self, result: Result<(BareJid, Vec<u8>), AuthError>) {
        self.advance(|state, core| match state {
            State::WaitCheck(attempt) => attempt.verified(result, core),
            state => Ok(state),
        });
    }

    /// Answers `Action::StoredHashes`.
    pub fn answer_hashes(&mut self, stored: &[ScramHash]) {
        self.advance(|state, core| match state {
            State::WaitHashes(mut proved) => {
                proved.inline.upgrades.retain(|hash| !stored.contains(hash));
                Ok(proved.next_task(core))
            }
            state => Ok(state),
        });
    }

    /// Answers `Action::Inline`. The results become children of `<success/>`.
    pub fn answer_inline(&mut self, session: InlineSession, results: Vec<Element>) {
        self.advance(|state, core| match state {
            State::WaitInline(proved) => Ok(proved.succeed(session, results, core)),
            state => Ok(state),
        });
    }

    /// Answers `Action::Register`.
    pub fn answer_register(&mut self, reply: &Stanza) {
        self.advance(|state, core| match state {
            State::WaitRegister(auth) => {
                core.send_stanza(reply);
                Ok(State::ExpectAuth(auth))
            }
            state => Ok(state),
        });
    }

    /// Answers `Action::Bind`: the session was created with this JID.
    pub fn bound(&mut self, jid: &Jid) {
        self.advance(|state, core| match state {
            State::WaitBind(wait) => Ok(wait.bound(jid, core)),
            state => Ok(state),
        });
    }

    /// Answers `Action::Bind`: RFC 6120 sections 7.6.2 and 7.7.2. The client may try again.
    pub fn bind_refused(&mut self, error: &StanzaError) {
        self.advance(|state, core| match state {
            State::WaitBind(wait) => wait.refused(error, core),
            state => Ok(state),
        });
    }

    /// Answers `Action::Resume`: the session takes over the connection, and sends `<resumed/>`
    /// itself once its previous reader has stopped (delivery: resume-whole).
    pub fn resumed(&mut self) {
        self.advance(|state, core| match state {
            State::WaitResume(expect) => Ok(expect.resumed(core)),
            state => Ok(state),
        });
    }

    /// Answers `Action::Resume` with a failure, such as `item-not-found`. `h` is set for a
    /// session that timed out on this node. The client may then bind a resource.
    pub fn resume_failed(&mut self, condition: Condition, h: Option<u32>) {
        self.advance(|state, core| match state {
            State::WaitResume(expect) => {
                core.send(crate::sm::failed(condition, h));
                Ok(State::ExpectBind(expect))
            }
            state => Ok(state),
        });
    }

    fn advance(&mut self, step: impl FnOnce(State, &mut Core) -> Transition) {
        let state = std::mem::replace(&mut self.state, State::Closed);
        // Ignore input after the negotiation has ended.
        if matches!(state, State::Established | State::Closed) {
            self.state = state;
            return;
        }
        self.state = step(state, &mut self.core).unwrap_or_else(|error| self.core.fail(&error));
    }
}
