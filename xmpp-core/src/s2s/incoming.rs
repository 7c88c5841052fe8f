//! Negotiation of an incoming server-to-server stream.
//!
//! ```text
//! Header > StartTls > [TLS] > Header > Auth -+-> (Response) > Header > authenticated by EXTERNAL
//!    direct TLS begins here ^                +-> dialback, which goes on for as long as the stream does
//! ```

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::dialback::Dialback;
use super::{Features, Pair, domain, error, write_header};
use crate::stream::features;
use crate::stream::header::is_supported_version;
use crate::{Element, Frame, Jid, StreamCondition, StreamError, StreamHeader, ns};

/// The policy decisions and stream IDs that the negotiation needs from the server.
pub trait Host {
    /// Rejects a stream to a domain that is not local, or from a domain that is not allowed.
    fn admit(&self, ours: &str, theirs: Option<&str>) -> Result<(), StreamError>;
    /// Returns whether the peer's certificate is valid for this domain.
    fn is_certified(&self, theirs: &str) -> bool;
    /// Generates a stream ID. It must be unpredictable, because the security of dialback depends on
    /// it.
    fn stream_id(&self) -> String;
}

/// The state machine that negotiates an incoming stream.
pub struct Incoming {
    expects: Expect,
    is_encrypted: bool,
    max_bytes: usize,
    /// The pair to which EXTERNAL was offered.
    certified: Option<Pair>,
    /// The stream ID in the latest response header.
    pub id: String,
    /// Whether the remote server also accepts stanzas on this stream (XEP-0288).
    pub is_bidi: bool,
    /// Whether the remote server writes its internationalized domain in A-labels. It may not
    /// recognise any other form.
    pub uses_a_labels: bool,
}

#[derive(Clone)]
enum Expect {
    Header,
    StartTls { ours: Jid },
    Auth,
    Response,
    HeaderOf(Pair),
}

/// The action that the caller takes after sending the output.
#[derive(Debug, PartialEq)]
pub enum Step {
    /// Read the next frame.
    Read,
    /// Perform the TLS handshake and reset the scanner.
    StartTls {
        /// The local domain whose certificate to present.
        ours: Jid,
    },
    /// Reset the scanner.
    Restart,
    /// The negotiation is complete: EXTERNAL has authenticated this pair.
    Authenticated(Pair),
    /// The remote server chose dialback. No domain is authenticated yet.
    Dialback(Dialback),
    /// The remote server closed the stream, possibly with an error.
    Ended(Option<StreamError>),
}

impl Incoming {
    /// Starts a negotiation. `is_encrypted` is true for direct TLS; `max_bytes` is the stanza size
    /// limit to advertise.
    pub fn new(is_encrypted: bool, max_bytes: usize) -> Incoming {
        Incoming {
            expects: Expect::Header,
            is_encrypted,
            max_bytes,
            certified: None,
            id: String::new(),
            is_bidi: false,
            uses_a_labels: false,
        }
    }

    /// Processes a frame and appends the response to `out`. On error, the caller closes the stream
    /// with that error.
    pub fn handle_frame(
        &mut self,
        frame: Frame,
        host: &impl Host,
        out: &mut Vec<u8>,
    ) -> Result<Step, StreamError> {
        match frame {
            Frame::Header(header) => self.handle_header(&header, host, out),
            Frame::Element(element) => self.handle_element(&element, out),
            Frame::Close => Ok(Step::Ended(None)),
            Frame::Stanza(_) | Frame::Malformed(_) => Err(error(
                StreamCondition::NotAuthorized,
                "a stanza before authentication",
            )),
        }
    }

    /// Writes the response header if it is still outstanding, since it must precede a stream error
    /// (RFC 6120 section 4.9.1.2).
    pub fn prepare_error(&self, host: &impl Host, out: &mut Vec<u8>) {
        if matches!(self.expects, Expect::Header | Expect::HeaderOf(_)) {
            write_header(None, None, Some(&host.stream_id()), out);
        }
    }

    fn handle_header(
        &mut self,
        header: &StreamHeader,
        host: &impl Host,
        out: &mut Vec<u8>,
    ) -> Result<Step, StreamError> {
        let ours = header.to.as_deref().and_then(domain);
        let ours = ours.ok_or_else(|| {
            error(
                StreamCondition::HostUnknown,
                "the stream's 'to' names no domain",
            )
        })?;
        let no_domain = || {
            error(
                StreamCondition::InvalidFrom,
                "the stream's 'from' is no domain",
            )
        };
        let theirs = header
            .from
            .as_deref()
            .map(|from| domain(from).ok_or_else(no_domain))
            .transpose()?;
        host.admit(ours.as_str(), theirs.as_ref().map(Jid::as_str))?;
        if !is_supported_version(header.version.as_deref()) {
            return Err(error(
                StreamCondition::UnsupportedVersion,
                "TLS is required, and with it version 1.0",
            ));
        }
        self.id = host.stream_id();
        if let Some((from, theirs)) = header.from.as_deref().zip(theirs.as_ref()) {
            self.uses_a_labels = from.is_ascii() && !theirs.as_str().is_ascii();
        }
        let respelled = theirs
            .as_ref()
            .filter(|_| self.uses_a_labels)
            .map(Jid::with_a_labels);
        write_header(
            Some(&ours),
            respelled.as_ref().or(theirs.as_ref()),
            Some(&self.id),
            out,
        );
        if !self.is_encrypted {
            features::write(&features::tls_only(), out);
            self.expects = Expect::StartTls { ours };
            return Ok(Step::Read);
        }
        // Dialback does not restart the stream, so post-authentication features are advertised
        // before it too.
        let max_bytes = Some(self.max_bytes);
        let offer = Features {
            dialback_errors: true,
            stream_management: true,
            max_bytes,
            ..Features::default()
        };
        if let Expect::HeaderOf(pair) = std::mem::replace(&mut self.expects, Expect::Auth) {
            if ours != pair.ours || theirs.is_some_and(|theirs| theirs != pair.theirs) {
                return Err(error(
                    StreamCondition::InvalidFrom,
                    "the stream's domains have changed",
                ));
            }
            offer.write(out);
            return Ok(Step::Authenticated(pair));
        }
        // Many servers do not fall back when EXTERNAL fails, so offer it only if it will succeed.
        let theirs = theirs.filter(|theirs| host.is_certified(theirs.as_str()));
        self.certified = theirs.map(|theirs| Pair { ours, theirs });
        Features {
            external: self.certified.is_some(),
            bidi: true,
            ..offer
        }
        .write(out);
        Ok(Step::Read)
    }

    fn handle_element(
        &mut self,
        element: &Element,
        out: &mut Vec<u8>,
    ) -> Result<Step, StreamError> {
        Ok(match (self.expects.clone(), element.ns(), element.name()) {
            (_, ns::STREAM, "error") => Step::Ended(StreamError::from_element(element)),
            (Expect::StartTls { ours }, ns::TLS, "starttls") => {
                Element::new("proceed", ns::TLS).write(ns::SERVER, out);
                self.expects = Expect::Header;
                self.is_encrypted = true;
                Step::StartTls { ours }
            }
            (Expect::StartTls { .. }, ..) => {
                return Err(error(StreamCondition::PolicyViolation, "TLS is required"));
            }
            (Expect::Auth, ns::BIDI, "bidi") => {
                self.is_bidi = true;
                Step::Read
            }
            (Expect::Auth, ns::DIALBACK, _) => Step::Dialback(Dialback::read(element)?),
            (Expect::Auth, ns::SASL, "auth") => {
                if element.attribute("mechanism") != Some("EXTERNAL") || self.certified.is_none() {
                    self.refuse("invalid-mechanism", out)
                } else if element.content().trim().is_empty() {
                    // RFC 6120 section 6.4.2: no initial response.
                    Element::new("challenge", ns::SASL).write(ns::SERVER, out);
                    self.expects = Expect::Response;
                    Step::Read
                } else {
                    self.authorize(element.content().trim(), out)
                }
            }
            (Expect::Response, ns::SASL, "response") => {
                self.authorize(element.content().trim(), out)
            }
            (_, ns::SASL, "abort") => self.refuse("aborted", out),
            (Expect::Auth, ns::SM, "enable" | "resume") => {
                out.extend(crate::sm::failed(crate::Condition::UnexpectedRequest, None));
                Step::Read
            }
            _ => return Err(StreamCondition::UnsupportedStanzaType.into()),
        })
    }

    /// XEP-0178 section 3: the authorization identity is empty, or the domain of the stream's
    /// header.
    fn authorize(&mut self, response: &str, out: &mut Vec<u8>) -> Step {
        let Ok(identity) = STANDARD.decode(if response == "=" { "" } else { response }) else {
            return self.refuse("incorrect-encoding", out);
        };
        let named = str::from_utf8(&identity).ok().and_then(domain);
        let is_named = |pair: &Pair| identity.is_empty() || named.as_ref() == Some(&pair.theirs);
        let Some(pair) = self.certified.clone().filter(is_named) else {
            return self.refuse("invalid-authzid", out);
        };
        Element::new("success", ns::SASL).write(ns::SERVER, out);
        self.expects = Expect::HeaderOf(pair);
        Step::Restart
    }

    fn refuse(&mut self, condition: &str, out: &mut Vec<u8>) -> Step {
        Element::new("failure", ns::SASL)
            .child(Element::new(condition, ns::SASL))
            .write(ns::SERVER, out);
        self.expects = Expect::Auth;
        Step::Read
    }
}
