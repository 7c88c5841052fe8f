//! Negotiation of an outgoing server-to-server stream.
//!
//! ```text
//! Header > Features > Proceed > [TLS] > Header > Features -+-> Sasl > Header > Features > established
//!              direct TLS begins here ^                    +-> Dialback > established, or the verdict on a key
//! ```

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::dialback::{Dialback, Secret, Verdict, unsolicited};
use super::{Features, Pair, Proof, error, write_header};
use crate::stream::header::is_supported_version;
use crate::stream_error::printable;
use crate::{Element, Frame, StreamCondition, StreamError, ns};

/// The state machine that negotiates an outgoing stream.
pub struct Outgoing {
    pair: Pair,
    /// The spelling of `pair` on this stream.
    written: Pair,
    purpose: Purpose,
    expects: Expect,
    is_encrypted: bool,
    is_authenticated: bool,
    /// The stream ID assigned by the remote server.
    id: String,
    features: Features,
}

/// The reason for opening an outgoing stream.
#[derive(Clone)]
pub enum Purpose {
    /// Send stanzas.
    Send {
        /// The preferred authentication method. Dialback is the fallback if EXTERNAL is not
        /// offered.
        preferred: Proof,
        /// The secret for dialback keys.
        secret: Secret,
    },
    /// Verify a dialback key with the authoritative server.
    Verify {
        /// ID of the incoming stream on which the key was presented.
        id: String,
        /// The key to verify.
        key: String,
    },
}

#[derive(Clone, Copy)]
enum Expect {
    Header,
    Features,
    Proceed,
    Sasl,
    Dialback,
}

/// The action that the caller takes after sending the output.
#[derive(Debug, PartialEq)]
pub enum Step {
    /// Read the next frame.
    Read,
    /// Perform the TLS handshake, verify the certificate, then continue as for `Restart`.
    StartTls,
    /// Reset the scanner and call [`Outgoing::open`].
    Restart,
    /// The negotiation succeeded.
    Done(Established),
}

/// The result of a successful negotiation: the remote server accepted the local domain or confirmed
/// the key.
#[derive(Debug, PartialEq)]
pub struct Established {
    /// The stream ID assigned by the remote server.
    pub id: String,
    /// The authentication method used.
    pub proof: Proof,
    /// The features that the remote server advertised.
    pub features: Features,
}

/// The reason why an outgoing negotiation failed.
#[derive(Debug, Clone, PartialEq)]
pub enum Failure {
    /// The remote server closed the stream, possibly with an error.
    Ended(Option<StreamError>),
    /// The remote server violated the protocol. The caller sends it this error.
    Protocol(StreamError),
    /// The remote server does not support STARTTLS, or refused it.
    NoTls,
    /// The remote server rejected this server's certificate, with this text or condition.
    External(String),
    /// The dialback response was not `Valid`.
    Dialback(Verdict),
}

impl Outgoing {
    /// Creates a negotiation, which [`Outgoing::open`] starts. `is_encrypted` is true for direct
    /// TLS.
    pub fn new(pair: Pair, purpose: Purpose, is_encrypted: bool) -> Outgoing {
        Outgoing {
            written: pair.clone(),
            pair,
            purpose,
            expects: Expect::Header,
            is_encrypted,
            is_authenticated: false,
            id: Default::default(),
            features: Default::default(),
        }
    }

    /// Addresses the other server by the A-labels of its domain.
    pub fn use_a_labels(&mut self) {
        self.written = self.pair.with_a_labels();
    }

    /// Writes the stream header. Call it initially and after each restart.
    pub fn open(&mut self, out: &mut Vec<u8>) {
        self.expects = Expect::Header;
        write_header(
            Some(&self.written.ours),
            Some(&self.written.theirs),
            None,
            out,
        );
    }

    /// Processes a frame and appends the response to `out`.
    pub fn handle_frame(&mut self, frame: Frame, out: &mut Vec<u8>) -> Result<Step, Failure> {
        match (self.expects, frame) {
            (Expect::Header, Frame::Header(header)) => {
                // A server from before version 1.0 has no features, hence no TLS.
                if !is_supported_version(header.version.as_deref())
                    && header.id.is_some()
                    && header.from.is_some()
                {
                    return Err(Failure::NoTls);
                }
                self.id = header.id.unwrap_or_default();
                self.expects = Expect::Features;
                Ok(Step::Read)
            }
            (_, Frame::Element(element)) => self.handle_element(&element, out),
            (_, Frame::Close) => Err(Failure::Ended(None)),
            _ => Err(Failure::Protocol(error(
                StreamCondition::NotAuthorized,
                "a stanza before authentication",
            ))),
        }
    }

    fn handle_element(&mut self, element: &Element, out: &mut Vec<u8>) -> Result<Step, Failure> {
        match (self.expects, element.ns(), element.name()) {
            (Expect::Proceed, ns::TLS, "proceed") => {
                self.is_encrypted = true;
                Ok(Step::StartTls)
            }
            (Expect::Proceed, ..) => Err(Failure::NoTls),
            (_, ns::STREAM, "error") => Err(Failure::Ended(StreamError::from_element(element))),
            (Expect::Features, ns::STREAM, "features") => {
                Ok(self.handle_features(Features::read(element), out))
            }
            (Expect::Sasl, ns::SASL, "success") => {
                self.is_authenticated = true;
                Ok(Step::Restart)
            }
            (Expect::Sasl, ns::SASL, "failure") => {
                let text = element.find("text", ns::SASL).map(Element::content);
                let condition = element.elements().next().map_or("", Element::name);
                Err(Failure::External(printable(
                    text.as_deref().unwrap_or(condition),
                )))
            }
            (Expect::Dialback, ns::DIALBACK, _) => {
                self.handle_dialback(Dialback::read(element).map_err(Failure::Protocol)?)
            }
            (_, _, name) => {
                let text = format!("<{}/> was not expected", printable(name));
                Err(Failure::Protocol(error(
                    StreamCondition::UnsupportedStanzaType,
                    text,
                )))
            }
        }
    }

    fn handle_features(&mut self, features: Features, out: &mut Vec<u8>) -> Step {
        if !self.is_encrypted {
            // Try STARTTLS even if it is not offered: an attacker may have stripped the offer
            // (RFC 7590 section 3.1).
            Element::new("starttls", ns::TLS).write(ns::SERVER, out);
            self.expects = Expect::Proceed;
            return Step::Read;
        }
        if self.is_authenticated {
            self.features = Features {
                bidi: self.features.bidi,
                ..features
            };
            return self.done(Proof::External);
        }
        self.features = features;
        self.expects = Expect::Dialback;
        let pair = self.written.clone();
        match &self.purpose {
            Purpose::Verify { id, key } => Dialback::Verify {
                pair,
                id: id.clone(),
                key: key.clone(),
            }
            .write(out),
            Purpose::Send { preferred, secret } => {
                if features.bidi {
                    Element::new("bidi", ns::BIDI).write(ns::SERVER, out);
                }
                if features.external && *preferred == Proof::External {
                    // XEP-0178 section 3: older servers need the authorization identity.
                    let auth = Element::new("auth", ns::SASL).attr("mechanism", "EXTERNAL");
                    auth.text(&STANDARD.encode(pair.ours.as_str()))
                        .write(ns::SERVER, out);
                    self.expects = Expect::Sasl;
                } else {
                    Dialback::Claim {
                        key: secret.key(&self.pair, &self.id),
                        pair,
                    }
                    .write(out);
                }
            }
        }
        Step::Read
    }

    fn handle_dialback(&mut self, answer: Dialback) -> Result<Step, Failure> {
        let verdict = match (answer, &self.purpose) {
            (Dialback::ClaimAnswer { pair, verdict }, Purpose::Send { .. })
                if pair == self.pair =>
            {
                verdict
            }
            (
                Dialback::VerifyAnswer { pair, id, verdict },
                Purpose::Verify {
                    id: requested_id, ..
                },
            ) if pair == self.pair && id == *requested_id => verdict,
            _ => return Err(Failure::Protocol(unsolicited())),
        };
        match verdict {
            Verdict::Valid => Ok(self.done(Proof::Dialback)),
            verdict => Err(Failure::Dialback(verdict)),
        }
    }

    fn done(&self, proof: Proof) -> Step {
        Step::Done(Established {
            id: self.id.clone(),
            proof,
            features: self.features,
        })
    }
}
