//! The mechanisms that a stream offers: those that are configured, supported by the domain's
//! authentication backend, and allowed on the channel.

use std::borrow::Cow;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;

use crate::sasl::{AuthError, BindingType, Mechanism, ScramHash, TlsInfo};

/// SASL EXTERNAL, which is not a `Mechanism` (`stream/external.rs`).
const EXTERNAL: &str = "EXTERNAL";

/// The kind of credentials that a domain's authentication backend supports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Credentials {
    /// The backend provides SCRAM secrets for these hashes. Fake secrets for PLAIN use the first,
    /// so list first the hash that a real account would be checked with.
    Secrets(Vec<ScramHash>),
    /// The backend only verifies passwords (HTTP, LDAP), so only PLAIN works.
    Verify,
    /// The backend verifies tokens signed by another service, sent as PLAIN passwords or with
    /// OAUTHBEARER.
    Bearer,
    /// The domain has anonymous users, who need no credentials.
    Anonymous,
}

/// The channel that a stream runs on.
#[derive(Debug, Clone, Copy)]
pub struct Channel<'a> {
    /// The TLS connection, or `None` if the stream is unencrypted.
    pub tls: Option<&'a TlsInfo>,
    /// Allows PLAIN without TLS, for use behind a TLS-terminating proxy or in tests.
    pub plain_without_tls: bool,
}

/// The mechanisms and channel bindings announced on one stream. Valid until the stream is replaced.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    mechanisms: Vec<Mechanism>,
    bindings: Vec<(BindingType, Vec<u8>)>,
    /// PLAIN is enabled and would be offered if the channel were encrypted.
    plain_needs_tls: bool,
    /// The SCRAM challenge includes downgrade protection (XEP-0474).
    is_protected: bool,
    tls_version: Option<&'static str>,
    has_tokens: bool,
    has_external: bool,
    /// SASL2 is offered beside the SASL of RFC 6120.
    has_sasl2: bool,
    /// The `-PLUS` mechanisms are offered under SASL2 only.
    plus_needs_sasl2: bool,
}

impl Offer {
    /// Creates the offer for a stream, keeping the order of preference of `configured`.
    pub fn new(configured: &[Mechanism], credentials: &Credentials, channel: Channel<'_>) -> Offer {
        Offer::for_stream(configured, credentials, channel, false)
    }

    /// With `has_sasl2` this is the offer under SASL2; [`Offer::for_profile`] derives the other
    /// one.
    pub(crate) fn for_stream(
        configured: &[Mechanism],
        credentials: &Credentials,
        channel: Channel<'_>,
        has_sasl2: bool,
    ) -> Offer {
        let with_data = |binding| {
            let tls = channel.tls?;
            let data = if has_sasl2 {
                tls.sasl2_binding(binding)
            } else {
                tls.binding(binding)
            };
            Some((binding, data?.to_vec()))
        };
        let bindings: Vec<_> = BindingType::ALL.into_iter().filter_map(with_data).collect();
        let plain_allowed = channel.tls.is_some() || channel.plain_without_tls;
        let mut offer = Offer {
            mechanisms: Vec::new(),
            bindings: Vec::new(),
            plain_needs_tls: false,
            is_protected: true,
            tls_version: channel.tls.and_then(TlsInfo::version),
            has_tokens: false,
            has_external: false,
            has_sasl2,
            plus_needs_sasl2: has_sasl2 && channel.tls.is_some_and(|tls| !tls.version_1_3),
        };
        for mechanism in [Mechanism::Anonymous, Mechanism::OAuthBearer]
            .iter()
            .chain(configured)
            .copied()
            .filter(|mechanism| credentials.supports(*mechanism))
        {
            let allowed = match mechanism {
                Mechanism::Scram { plus: true, .. } => !bindings.is_empty(),
                Mechanism::Scram { plus: false, .. } | Mechanism::Anonymous => true,
                Mechanism::Plain | Mechanism::OAuthBearer => plain_allowed,
                Mechanism::Token(_) => false,
            };
            if allowed && !offer.mechanisms.contains(&mechanism) {
                offer.mechanisms.push(mechanism);
            }
            offer.plain_needs_tls |= mechanism == Mechanism::Plain && !plain_allowed;
        }
        // A client must treat bindings without a mechanism that uses them as an attack (XEP-0440
        // section 3), so advertise both or neither.
        if offer.has_plus() {
            offer.bindings = bindings;
        }
        offer
    }

    /// The offer under SASL2, or under the SASL of RFC 6120. The binding types are one stream
    /// feature for both.
    pub(crate) fn for_profile(&self, is_sasl2: bool) -> Cow<'_, Offer> {
        let mut offer = Cow::Borrowed(self);
        if self.plus_needs_sasl2 && !is_sasl2 {
            offer
                .to_mut()
                .mechanisms
                .retain(|mechanism| !mechanism.is_plus());
        }
        offer
    }

    /// Creates an offer with arbitrary binding data, for a specification's examples.
    #[cfg(test)]
    pub(crate) fn of(mechanisms: &[Mechanism], bindings: &[(BindingType, &[u8])]) -> Offer {
        let bindings = bindings
            .iter()
            .map(|(binding, data)| (*binding, data.to_vec()))
            .collect();
        Offer {
            mechanisms: mechanisms.to_vec(),
            bindings,
            plain_needs_tls: false,
            is_protected: true,
            tls_version: None,
            has_tokens: false,
            has_external: false,
            has_sasl2: false,
            plus_needs_sasl2: false,
        }
    }

    /// Enables or disables downgrade protection (XEP-0474). Some clients fail on unknown
    /// attributes, although RFC 5802 section 5.1 requires ignoring them.
    pub fn protected(self, is_protected: bool) -> Offer {
        Offer {
            is_protected,
            ..self
        }
    }

    pub(crate) fn is_protected(&self) -> bool {
        self.is_protected
    }

    /// Adds EXTERNAL, and with `is_alone` removes everything else.
    pub(crate) fn with_external(mut self, is_alone: bool) -> Offer {
        self.has_external = true;
        if is_alone {
            self.mechanisms.clear();
            self.bindings.clear();
            self.has_tokens = false;
        }
        self
    }

    /// Returns whether this is the name of EXTERNAL, and that is offered.
    pub(crate) fn is_external(&self, name: &str) -> bool {
        self.has_external && name == EXTERNAL
    }

    /// Returns the names to advertise, in order of preference, excluding token mechanisms.
    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> + '_ {
        let external = self.has_external.then_some(EXTERNAL).into_iter();
        external.chain(self.mechanisms.iter().map(|mechanism| mechanism.name()))
    }

    /// Adds OAUTHBEARER. It comes last, because some clients would send their password as a token.
    pub(crate) fn with_bearer(mut self, is_offered: bool) -> Offer {
        if is_offered && !self.mechanisms.contains(&Mechanism::OAuthBearer) {
            self.mechanisms.push(Mechanism::OAuthBearer);
        }
        self
    }

    /// Enables or disables the token mechanisms of FAST (XEP-0484).
    pub fn with_tokens(self, has_tokens: bool) -> Offer {
        Offer { has_tokens, ..self }
    }

    /// Returns the token mechanisms (XEP-0484), which are advertised separately.
    pub fn tokens(&self) -> impl Iterator<Item = Mechanism> + '_ {
        self.bindings()
            .map(Some)
            .chain([None])
            .filter(|_| self.has_tokens)
            .map(Mechanism::Token)
    }

    /// Finds an offered token mechanism by name.
    pub fn find_token(&self, name: &str) -> Option<Mechanism> {
        self.tokens().find(|mechanism| mechanism.name() == name)
    }

    /// Returns the offered mechanisms in order of preference, excluding token mechanisms.
    pub fn mechanisms(&self) -> &[Mechanism] {
        &self.mechanisms
    }

    /// Returns the advertised channel binding types (XEP-0440).
    pub fn bindings(&self) -> impl Iterator<Item = BindingType> + '_ {
        self.bindings.iter().map(|(binding, _)| *binding)
    }

    /// Returns whether any `-PLUS` mechanism is offered.
    pub fn has_plus(&self) -> bool {
        self.mechanisms.iter().any(|mechanism| mechanism.is_plus())
    }

    /// Finds the mechanism named in `<auth/>`. Fails if this stream does not offer it.
    pub fn find(&self, name: &str) -> Result<Mechanism, AuthError> {
        match self
            .mechanisms
            .iter()
            .find(|mechanism| mechanism.name() == name)
        {
            Some(mechanism) => Ok(*mechanism),
            None if name == Mechanism::Plain.name() && self.plain_needs_tls => {
                Err(AuthError::EncryptionRequired)
            }
            _ => Err(AuthError::InvalidMechanism),
        }
    }

    /// Returns the channel binding data that a client must use for the named type.
    pub(crate) fn binding_data(&self, name: &str) -> Option<&[u8]> {
        let wanted = BindingType::from_name(name)?;
        let (_, data) = self
            .bindings
            .iter()
            .find(|(binding, _)| *binding == wanted)?;
        Some(data)
    }

    /// Returns the value of the `h` attribute (XEP-0474 section 5.1), followed by the `t` attribute
    /// (XEP-0515). `h` is a hash of the offer sorted bytewise, which lets the client detect
    /// tampering.
    pub(crate) fn downgrade_protection(&self, hash: ScramHash) -> String {
        let digest = |text: String| BASE64.encode(hash.digest(text.as_bytes()));
        let mut text = sorted(self.names(), "\x1e");
        if !self.bindings.is_empty() {
            text.push('\x1f');
            text.push_str(&sorted(self.bindings().map(BindingType::name), "\x1e"));
        }
        let mut attributes = digest(text);
        if let Some(version) = self.tls_version {
            attributes.push_str(",t=");
            attributes.push_str(version);
        }
        // Older versions of Monal treat SASL2 without channel binding as an attack and disable the
        // account, unless the `d` attribute of XEP-0474 version 0.3 confirms the offer.
        if self.has_sasl2 && self.bindings.is_empty() {
            attributes.push_str(",d=");
            attributes.push_str(&digest(sorted(self.names(), ",")));
        }
        attributes
    }
}

impl Credentials {
    fn supports(&self, mechanism: Mechanism) -> bool {
        match (self, mechanism) {
            (Credentials::Secrets(hashes), Mechanism::Scram { hash, .. }) => hashes.contains(&hash),
            (Credentials::Secrets(hashes), Mechanism::Plain) => !hashes.is_empty(),
            (Credentials::Verify, mechanism) => mechanism == Mechanism::Plain,
            (Credentials::Bearer, mechanism) => {
                matches!(mechanism, Mechanism::Plain | Mechanism::OAuthBearer)
            }
            (Credentials::Anonymous, mechanism) => mechanism == Mechanism::Anonymous,
            (Credentials::Secrets(_), _) => false,
        }
    }
}

fn sorted(names: impl Iterator<Item = &'static str>, separator: &str) -> String {
    let mut names: Vec<_> = names.collect();
    names.sort_unstable();
    names.join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tls(version_1_3: bool) -> TlsInfo {
        TlsInfo {
            ends_at_proxy: false,
            version_1_3,
            exporter: Some([1; 32]),
            server_end_point: Some(vec![2; 32]),
        }
    }

    fn names(offer: &Offer) -> Vec<&'static str> {
        offer
            .mechanisms()
            .iter()
            .map(|mechanism| mechanism.name())
            .collect()
    }

    fn offer(credentials: &Credentials, tls: Option<&TlsInfo>) -> Offer {
        Offer::new(
            &Mechanism::ALL,
            credentials,
            Channel {
                tls,
                plain_without_tls: false,
            },
        )
    }

    #[test]
    fn offer_depends_on_the_channel() {
        let all = Credentials::Secrets(ScramHash::ALL.to_vec());
        let offered = offer(&all, Some(&tls(true)));
        assert_eq!(offered.mechanisms(), Mechanism::ALL);
        assert_eq!(offered.bindings().collect::<Vec<_>>(), BindingType::ALL);

        let offered = offer(&all, Some(&tls(false)));
        assert_eq!(
            names(&offered),
            ["SCRAM-SHA-512", "SCRAM-SHA-256", "SCRAM-SHA-1", "PLAIN"]
        );
        assert_eq!(offered.bindings().count(), 0);

        let offered = offer(&all, None);
        assert_eq!(
            names(&offered),
            ["SCRAM-SHA-512", "SCRAM-SHA-256", "SCRAM-SHA-1"]
        );
        assert_eq!(offered.find("PLAIN"), Err(AuthError::EncryptionRequired));
        assert_eq!(
            offered.find("SCRAM-SHA-1-PLUS"),
            Err(AuthError::InvalidMechanism)
        );

        let no_binding = TlsInfo {
            version_1_3: true,
            ..TlsInfo::default()
        };
        assert!(!offer(&all, Some(&no_binding)).has_plus());
    }

    #[test]
    fn offer_depends_on_the_credentials() {
        let one = Credentials::Secrets(vec![ScramHash::Sha256]);
        assert_eq!(
            names(&offer(&one, Some(&tls(true)))),
            ["SCRAM-SHA-256-PLUS", "SCRAM-SHA-256", "PLAIN"]
        );
        let verify = offer(&Credentials::Verify, Some(&tls(true)));
        assert_eq!(names(&verify), ["PLAIN"]);
        assert_eq!(verify.bindings().count(), 0, "no mechanism would use them");
        assert_eq!(
            names(&offer(&Credentials::Verify, None)),
            Vec::<&str>::new()
        );
        assert_eq!(
            names(&offer(&Credentials::Secrets(Vec::new()), Some(&tls(true)))),
            Vec::<&str>::new()
        );
    }

    #[test]
    fn offer_follows_the_configured_mechanisms_and_order() {
        let configured = ["PLAIN", "SCRAM-SHA-1", "PLAIN"]
            .map(|name| Mechanism::from_name(name).expect("known"));
        let credentials = Credentials::Secrets(ScramHash::ALL.to_vec());
        let clear = Channel {
            tls: None,
            plain_without_tls: true,
        };
        assert_eq!(
            names(&Offer::new(&configured, &credentials, clear)),
            ["PLAIN", "SCRAM-SHA-1"]
        );
        let offered = Offer::new(
            &configured[1..2],
            &credentials,
            Channel {
                plain_without_tls: false,
                ..clear
            },
        );
        assert_eq!(offered.find("PLAIN"), Err(AuthError::InvalidMechanism));
    }

    /// The example of XEP-0474 section 5.3, as extended by XEP-0515.
    #[test]
    fn downgrade_protection_of_the_specification() {
        let configured = [true, false].map(|plus| Mechanism::Scram {
            hash: ScramHash::Sha1,
            plus,
        });
        let credentials = Credentials::Secrets(vec![ScramHash::Sha1]);
        let tls = tls(true);
        let offer = Offer::new(
            &configured,
            &credentials,
            Channel {
                tls: Some(&tls),
                plain_without_tls: false,
            },
        );
        assert_eq!(
            offer.downgrade_protection(ScramHash::Sha1),
            "G6k/rBLDqgOhRRaCuuatSDFkJ08=,t=0304"
        );
    }
}
