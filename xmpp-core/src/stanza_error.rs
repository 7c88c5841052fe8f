//! Stanza errors (RFC 6120 section 8.3).

use strum::{IntoStaticStr, VariantArray};

use crate::jid::Jid;
use crate::ns;
use crate::xml::element::Element;

/// The conditions of RFC 6120 section 8.3.3.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum Condition {
    /// The stanza does not follow the schema or cannot be understood.
    BadRequest,
    /// A resource or session of that name exists already.
    Conflict,
    /// The requested feature is not implemented.
    FeatureNotImplemented,
    /// The sender lacks the required permissions.
    Forbidden,
    /// The recipient has moved permanently; `address` may hold the new address.
    Gone,
    /// An internal error of the server.
    InternalServerError,
    /// The addressed item does not exist.
    ItemNotFound,
    /// A JID is not valid under RFC 7622.
    JidMalformed,
    /// The recipient's criteria are not met.
    NotAcceptable,
    /// No entity is allowed to perform the action.
    NotAllowed,
    /// Credentials are needed first.
    NotAuthorized,
    /// The sender violated a policy of the service.
    PolicyViolation,
    /// The recipient is temporarily unavailable.
    RecipientUnavailable,
    /// The request is temporarily redirected to `address`.
    Redirect,
    /// Registration is needed first.
    RegistrationRequired,
    /// The domain of the address does not exist.
    RemoteServerNotFound,
    /// The domain of the address cannot be reached.
    RemoteServerTimeout,
    /// The server or recipient lacks the resources to serve the request.
    ResourceConstraint,
    /// The service is not available to the sender, for undisclosed reasons.
    ServiceUnavailable,
    /// A subscription is needed first.
    SubscriptionRequired,
    /// No other condition applies; an application-specific condition gives details.
    UndefinedCondition,
    /// The request was not expected at this time.
    UnexpectedRequest,
}

/// The error type, which indicates how the sender should react (RFC 6120 section 8.3.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum ErrorType {
    /// Try again with credentials.
    Auth,
    /// Do not try again.
    Cancel,
    /// Proceed: the condition is only a warning.
    Continue,
    /// Try again with other data.
    Modify,
    /// Try again later.
    Wait,
}

/// The `<error/>` child of an error stanza.
#[derive(Debug, Clone, PartialEq)]
pub struct StanzaError {
    /// Whether and how the sender may retry.
    pub type_: ErrorType,
    /// The defined condition.
    pub condition: Condition,
    /// The alternative address inside `<gone/>` or `<redirect/>`.
    pub address: Option<String>,
    /// A human-readable description, in English.
    pub text: Option<String>,
    /// An application-specific condition.
    pub extra: Option<Box<Element>>,
    /// The entity that generated the error, if it differs from the stanza's `from`.
    pub by: Option<Jid>,
    /// The legacy error code (XEP-0086), for clients that depend on it. It is serialized but never
    /// parsed.
    pub legacy_code: Option<u16>,
}

impl Condition {
    /// All conditions, in the RFC's order.
    pub const ALL: [Condition; 22] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the condition's element name.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Parses a condition's element name.
    pub fn from_name(name: &str) -> Option<Condition> {
        Condition::ALL
            .into_iter()
            .find(|condition| condition.as_str() == name)
    }

    /// Returns the type that the RFC recommends for this condition, or the first if it lists
    /// several.
    pub fn default_type(self) -> ErrorType {
        use Condition::*;
        match self {
            Forbidden | NotAuthorized | RegistrationRequired | SubscriptionRequired => {
                ErrorType::Auth
            }
            BadRequest | JidMalformed | NotAcceptable | PolicyViolation | Redirect => {
                ErrorType::Modify
            }
            RecipientUnavailable | RemoteServerTimeout | ResourceConstraint | UnexpectedRequest => {
                ErrorType::Wait
            }
            Conflict
            | FeatureNotImplemented
            | Gone
            | InternalServerError
            | ItemNotFound
            | NotAllowed
            | RemoteServerNotFound
            | ServiceUnavailable
            | UndefinedCondition => ErrorType::Cancel,
        }
    }
}

impl ErrorType {
    /// Returns the value of the `type` attribute.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Parses the value of the `type` attribute.
    pub fn from_name(name: &str) -> Option<ErrorType> {
        use ErrorType::*;
        [Auth, Cancel, Continue, Modify, Wait]
            .into_iter()
            .find(|type_| type_.as_str() == name)
    }
}

impl StanzaError {
    /// Creates an error with the condition's default type.
    pub fn new(condition: Condition) -> StanzaError {
        let type_ = condition.default_type();
        StanzaError {
            type_,
            condition,
            address: None,
            text: None,
            extra: None,
            by: None,
            legacy_code: None,
        }
    }

    /// Overrides the error type.
    pub fn with_type(mut self, type_: ErrorType) -> StanzaError {
        self.type_ = type_;
        self
    }

    /// Sets the human-readable description.
    pub fn with_text(mut self, text: impl Into<String>) -> StanzaError {
        self.text = Some(text.into());
        self
    }

    /// Sets the application-specific condition.
    pub fn with_extra(mut self, extra: Element) -> StanzaError {
        self.extra = Some(Box::new(extra));
        self
    }

    /// Sets the entity that generated the error.
    pub fn with_by(mut self, by: Jid) -> StanzaError {
        self.by = Some(by);
        self
    }

    /// Sets the alternative address, for `gone` and `redirect`.
    pub fn with_address(mut self, address: impl Into<String>) -> StanzaError {
        self.address = Some(address.into());
        self
    }

    /// Creates `bad-request`, of type `modify`.
    pub fn bad_request() -> StanzaError {
        StanzaError::new(Condition::BadRequest)
    }

    /// Creates `conflict`, of type `cancel`.
    pub fn conflict() -> StanzaError {
        StanzaError::new(Condition::Conflict)
    }

    /// Creates `feature-not-implemented`, of type `cancel`.
    pub fn feature_not_implemented() -> StanzaError {
        StanzaError::new(Condition::FeatureNotImplemented)
    }

    /// Creates `forbidden`, of type `auth`.
    pub fn forbidden() -> StanzaError {
        StanzaError::new(Condition::Forbidden)
    }

    /// Creates `internal-server-error`, of type `cancel`.
    pub fn internal_server_error() -> StanzaError {
        StanzaError::new(Condition::InternalServerError)
    }

    /// Creates `item-not-found`, of type `cancel`.
    pub fn item_not_found() -> StanzaError {
        StanzaError::new(Condition::ItemNotFound)
    }

    /// Creates `jid-malformed`, of type `modify`.
    pub fn jid_malformed() -> StanzaError {
        StanzaError::new(Condition::JidMalformed)
    }

    /// Creates `not-acceptable`, of type `modify`.
    pub fn not_acceptable() -> StanzaError {
        StanzaError::new(Condition::NotAcceptable)
    }

    /// Creates `not-allowed`, of type `cancel`.
    pub fn not_allowed() -> StanzaError {
        StanzaError::new(Condition::NotAllowed)
    }

    /// Creates `not-authorized`, of type `auth`.
    pub fn not_authorized() -> StanzaError {
        StanzaError::new(Condition::NotAuthorized)
    }

    /// Creates `policy-violation`, of type `modify`.
    pub fn policy_violation() -> StanzaError {
        StanzaError::new(Condition::PolicyViolation)
    }

    /// Creates `recipient-unavailable`, of type `wait`.
    pub fn recipient_unavailable() -> StanzaError {
        StanzaError::new(Condition::RecipientUnavailable)
    }

    /// Creates `registration-required`, of type `auth`.
    pub fn registration_required() -> StanzaError {
        StanzaError::new(Condition::RegistrationRequired)
    }

    /// Creates `remote-server-not-found`, of type `cancel`.
    pub fn remote_server_not_found() -> StanzaError {
        StanzaError::new(Condition::RemoteServerNotFound)
    }

    /// Creates `remote-server-timeout`, of type `wait`.
    pub fn remote_server_timeout() -> StanzaError {
        StanzaError::new(Condition::RemoteServerTimeout)
    }

    /// Creates `service-unavailable`, of type `cancel`.
    pub fn service_unavailable() -> StanzaError {
        StanzaError::new(Condition::ServiceUnavailable)
    }

    /// Creates `unexpected-request`, of type `wait`.
    pub fn unexpected_request() -> StanzaError {
        StanzaError::new(Condition::UnexpectedRequest)
    }

    /// Creates `resource-constraint`, of type `wait`: the store is unavailable or a limit is
    /// reached, and a retry may succeed.
    pub fn resource_constraint_wait() -> StanzaError {
        StanzaError::new(Condition::ResourceConstraint)
    }

    /// Returns the `<error/>` element, which inherits the namespace of its stanza.
    pub fn to_element(&self) -> Element {
        let mut condition = Element::new(self.condition.as_str(), ns::STANZAS);
        if let Some(address) = &self.address {
            condition.push_text(address);
        }
        let mut error = Element::new("error", ns::CLIENT)
            .attr("type", self.type_.as_str())
            .attr_opt("by", self.by.as_ref())
            .attr_opt("code", self.legacy_code.map(|code| code.to_string()))
            .child(condition);
        if let Some(text) = &self.text {
            error.push(
                Element::new("text", ns::STANZAS)
                    .attr("xml:lang", "en")
                    .text(text),
            );
        }
        if let Some(extra) = &self.extra {
            error.push(extra.as_ref().clone());
        }
        error
    }

    /// Parses `<error/>` leniently (RFC 6120 section 8.3.2). An unknown condition becomes
    /// `undefined-condition`, and a missing or unknown type becomes the condition's default.
    pub fn from_element(element: &Element) -> Option<StanzaError> {
        if element.name() != "error" {
            return None;
        }
        let mut error = StanzaError::new(Condition::UndefinedCondition);
        for child in element.elements() {
            if child.ns() != ns::STANZAS {
                error.extra.get_or_insert_with(|| Box::new(child.clone()));
            } else if child.name() == "text" {
                error.text.get_or_insert_with(|| child.content());
            } else if let Some(condition) = Condition::from_name(child.name()) {
                error.condition = condition;
                error.address = Some(child.content()).filter(|address| !address.is_empty());
            }
        }
        error.type_ = element
            .attribute("type")
            .and_then(ErrorType::from_name)
            .unwrap_or_else(|| error.condition.default_type());
        error.by = element.attribute("by").and_then(|by| Jid::parse(by).ok());
        Some(error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn written_and_read() {
        let mut names = std::collections::HashSet::new();
        for condition in Condition::ALL {
            assert!(names.insert(condition.as_str()));
            let error = StanzaError::new(condition);
            assert_eq!(StanzaError::from_element(&error.to_element()), Some(error));
        }
        let error = StanzaError::new(Condition::Gone)
            .with_type(ErrorType::Modify)
            .with_address("xmpp:a@b")
            .with_text("moved & gone")
            .with_extra(Element::new("x", "urn:x"))
            .with_by("b".parse().unwrap());
        assert_eq!(
            StanzaError::from_element(&error.to_element()),
            Some(error.clone())
        );
        assert_eq!(
            error.to_element().to_xml(),
            "<error xmlns='jabber:client' type='modify' by='b'>\
             <gone xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'>xmpp:a@b</gone>\
             <text xmlns='urn:ietf:params:xml:ns:xmpp-stanzas' xml:lang='en'>moved &amp; gone</text><x xmlns='urn:x'/></error>"
        );
    }

    #[test]
    fn read_tolerantly() {
        let read =
            |xml: &str| StanzaError::from_element(&Element::parse_trusted(xml.as_bytes()).unwrap());
        let nothing = read("<error/>").unwrap();
        assert_eq!(
            (nothing.condition, nothing.type_),
            (Condition::UndefinedCondition, ErrorType::Cancel)
        );
        let unknown = read(
            "<error type='strange' by='@'><new xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error>",
        );
        assert_eq!(unknown, read("<error/>"));
        assert_eq!(read("<problem/>"), None);
    }
}
