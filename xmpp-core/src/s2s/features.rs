//! Parsing and serialization of the features of an encrypted server-to-server stream.

use crate::stream::{Announced, features};
use crate::{Element, ns};

/// The smallest stanza size limit that a server may have (RFC 6120 section 13.12).
const LEAST_MAX_BYTES: usize = 10_000;

/// The stream features that a receiving server advertises after TLS.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Features {
    /// SASL EXTERNAL (XEP-0178).
    pub external: bool,
    /// Dialback errors: a rejected pair does not close the stream, so several pairs may share it
    /// (XEP-0220 section 2.4.2).
    pub dialback_errors: bool,
    /// Bidirectional connections (XEP-0288).
    pub bidi: bool,
    /// Stream Management (XEP-0198).
    pub stream_management: bool,
    /// Maximum stanza size, if advertised (XEP-0478).
    pub max_bytes: Option<usize>,
}

impl Features {
    pub(super) fn read(offer: &Element) -> Features {
        let mut mechanisms = offer
            .find("mechanisms", ns::SASL)
            .into_iter()
            .flat_map(Element::elements);
        let inside = |outer, inner, ns| offer.find(outer, ns)?.find(inner, ns);
        let max_bytes = inside("limits", "max-bytes", ns::STREAM_LIMITS);
        let max_bytes = max_bytes.and_then(|bytes| bytes.content().trim().parse().ok());
        Features {
            external: mechanisms.any(|mechanism| mechanism.content().trim() == "EXTERNAL"),
            dialback_errors: inside("dialback", "errors", ns::DIALBACK_FEATURE).is_some(),
            bidi: offer.find("bidi", ns::BIDI_FEATURE).is_some(),
            stream_management: offer.find("sm", ns::SM).is_some(),
            max_bytes: max_bytes.map(|bytes| LEAST_MAX_BYTES.max(bytes)),
        }
    }

    pub(super) fn write(&self, out: &mut Vec<u8>) {
        let external = Element::new("mechanism", ns::SASL).text("EXTERNAL");
        let errors = Element::new("errors", ns::DIALBACK_FEATURE);
        let limits = Announced {
            max_bytes: self.max_bytes.map(|bytes| bytes as u64),
            idle_seconds: None,
        };
        let offer = Element::new("features", ns::STREAM)
            .children(
                self.external
                    .then(|| Element::new("mechanisms", ns::SASL).child(external)),
            )
            .children(
                self.dialback_errors
                    .then(|| Element::new("dialback", ns::DIALBACK_FEATURE).child(errors)),
            )
            .children(self.bidi.then(|| Element::new("bidi", ns::BIDI_FEATURE)))
            .children(self.stream_management.then(|| Element::new("sm", ns::SM)))
            .children(features::limits(limits));
        features::write(&offer, out);
    }
}
