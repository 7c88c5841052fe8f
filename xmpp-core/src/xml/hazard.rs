//! Well-formed XML that a recipient's parser would reject, or that grows too much when it is forwarded.

use super::{Element, Fault, Malformed};
use crate::ns;
use crate::stanza::{Kind, Payload, Stanza};
use crate::stanza_error::Condition;
use crate::stream_error::{StreamCondition, StreamError};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hazard {
    /// A namespace name is not a URI reference. Expat or libxml2 would reject it.
    Namespace,
    /// A name is longer than libxml2 accepts.
    LongName,
    /// An element has `xml:id`, whose value must be unique in the recipient's whole stream.
    XmlId,
    /// The stanza exceeds `Limits::canonical_bytes` once it is escaped.
    Size,
}

impl Hazard {
    const ALL: [Hazard; 4] = [
        Hazard::Namespace,
        Hazard::LongName,
        Hazard::XmlId,
        Hazard::Size,
    ];

    /// Refuses a stanza. Programs match on [`Fault`] and construct [`Malformed`], so neither can grow.
    /// The description therefore replaces the invalid children.
    #[cold]
    pub fn refuse(self, mut stanza: Stanza) -> Malformed {
        let is_join = stanza.kind == Kind::Presence && stanza.payload.has("x", ns::MUC);
        stanza.payload =
            Payload::from_element(&Element::new("text", ns::STANZAS).text(self.description()));
        if is_join {
            stanza.payload.push(&Element::new("x", ns::MUC));
        }
        Malformed {
            stanza,
            condition: match self {
                Hazard::Namespace => Condition::BadRequest,
                Hazard::LongName | Hazard::XmlId | Hazard::Size => Condition::PolicyViolation,
            },
            fault: Fault::Children,
        }
    }

    /// Returns the hazard for which [`Hazard::refuse`] has refused a stanza.
    pub fn of(malformed: &Malformed) -> Option<Hazard> {
        let text = malformed.stanza.payload.text_of("text", ns::STANZAS)?;
        let found = Hazard::ALL.into_iter().find(|it| it.description() == text);
        found.filter(|_| malformed.fault == Fault::Children)
    }

    /// Returns a description for the sender.
    pub fn description(self) -> &'static str {
        match self {
            Hazard::Namespace => "a namespace name is not a valid URI",
            Hazard::LongName => "the name of an element or attribute is too long",
            Hazard::XmlId => "the attribute 'xml:id' is not allowed",
            Hazard::Size => {
                "the stanza is too big once its text is escaped and its prefixes are expanded"
            }
        }
    }

    /// Returns the error for input that cannot be answered with a stanza error.
    pub fn to_stream_error(self) -> StreamError {
        StreamError::new(StreamCondition::BadFormat).with_text(self.description())
    }
}
