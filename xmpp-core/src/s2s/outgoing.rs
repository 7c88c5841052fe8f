//! The negotiation of a stream that this server opens.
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

pub struct Outgoing {
    pair: Pair,
    /// The spelling of `pair` on this stream.
    written: Pair,
    purpose: Purpose,
    expects: Expect,
    is_encrypted: bool,
    is_authenticated: bool,
    /// The stream's id, which the other server gave.
    id: String,
    features: Features,
}

#[derive(Clone)]
pub enum Purpose {
    /// To send stanzas. With `Proof::External` dialback remains for a server that does not offer it.
    Send { preferred: Proof, secret: Secret },
    /// To ask whether the other server made this key for the incoming stream of this id.
    Verify { id: String, key: String },
}

#[derive(Clone, Copy)]
enum Expect {
    Header,
    Features,
    Proceed,
    Sasl,
    Dialback,
}

/// The caller's next move, once it has sent the bytes.
#[derive(Debug, PartialEq)]
pub enum Step {
    Read,
    /// Shake hands, check the certificate, then as `Restart`.
    StartTls,
    /// Reset the scanner and call [`Outgoing::open`].
    Restart,
    Done(Established),
}

/// The other server has accepted this one's domain, or has confirmed the key.
#[derive(Debug, PartialEq)]
pub struct Established {
    pub id: String,
    pub proof: Proof,
    pub features: Features,
}

#[derive(Debug, Clone, PartialEq)]
pub enum Failure {
    /// The other server ended the stream, with this error or without one.
    Ended(Option<StreamError>),
    /// It broke the protocol, and is to be told so.
    Protocol(StreamError),
    NoTls,
    /// It refused this server's certificate, in these words.
    External(String),
    /// Its answer to dialback is not `Valid`.
    Dialback(Verdict),
}

impl Outgoing {
    pub fn new(pair: Pair, purpose: Purpose, is_encrypted: bool) -> Outgoing {
        let (id, features) = Default::default();
        Outgoing {
            written: pair.clone(),
            pair,
            purpose,
            expects: Expect::Header,
            is_encrypted,
            is_authenticated: false,
            id,
            features,
        }
    }

    /// Addresses the other server by the A-labels of its domain.
    pub fn use_a_labels(&mut self) {
        self.written = self.pair.with_a_labels();
    }

    /// Writes the stream header: at first, and at each restart.
    pub fn open(&mut self, out: &mut Vec<u8>) {
        self.expects = Expect::Header;
        write_header(
            Some(&self.written.ours),
            Some(&self.written.theirs),
            None,
            out,
        );
    }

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
            // RFC 7590 section 3.1: also where it is not offered, since somebody may have stripped the offer.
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
            (Dialback::VerifyAnswer { pair, id, verdict }, Purpose::Verify { id: asked, .. })
                if pair == self.pair && id == *asked =>
            {
                verdict
            }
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
