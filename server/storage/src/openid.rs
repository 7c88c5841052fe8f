//! The interface to an OpenID provider. An error means an outage. The implementation logs the
//! reason of a refusal.

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::StoreFut;
use crate::authenticator::BadSecret;

/// The client's side of the authorization code flow (OpenID Connect Core section 3.1).
pub trait OpenIdProvider: Send + Sync {
    /// Returns the URL of the provider's page at which the user signs in.
    fn authorization_url<'a>(&'a self, flow: &'a Flow) -> StoreFut<'a, String>;

    /// Exchanges an authorization code, and verifies the ID token. Returns `Ok(None)` if the
    /// provider refuses only the offline access.
    fn redeem<'a>(
        &'a self,
        flow: &'a Flow,
        code: &'a str,
    ) -> StoreFut<'a, Result<Option<ProviderUser>, BadSecret>>;

    /// Redeems an offline token. Returns the one to use next, or `None` if the provider has ended it.
    fn refresh<'a>(&'a self, token: &'a str) -> StoreFut<'a, Option<String>>;

    /// Verifies an access token that is a JWT.
    fn verify_access_token<'a>(
        &'a self,
        token: &'a str,
        domain: &'a str,
    ) -> StoreFut<'a, Result<ProviderUser, BadSecret>>;

    /// Reads the provider's metadata and keys, and checks the client's credentials.
    fn probe_client(&self, redirect_uri: String) -> Fut<'_, Vec<Finding>>;
}

/// The path to which the provider sends the browser back.
pub const CALLBACK_PATH: &str = "/account/callback";

/// The parameters of one sign-in.
#[derive(Default)]
pub struct Flow {
    /// The served domain to which the user signs in.
    pub domain: String,
    /// The URL to which the provider sends the browser back.
    pub redirect_uri: String,
    /// The value that ties the provider's response to the browser.
    pub state: String,
    /// The value that ties the ID token to the browser.
    pub nonce: String,
    /// The PKCE code verifier (RFC 7636).
    pub verifier: String,
    /// False after the provider has refused to grant offline access.
    pub wants_offline_access: bool,
}

/// The user that a valid token describes.
pub struct ProviderUser {
    /// The account that the configured claim names.
    pub account: BareJid,
    /// Whether the claim has that account's domain.
    pub has_domain: bool,
    /// The user's identity.
    pub subject: Subject,
    /// The same identity as an access token states it, to which the account may be bound instead.
    pub other_subject: Option<Subject>,
    /// The time at which the token was issued, if it has one.
    pub issued: Option<Millis>,
    /// The time at which it expires.
    pub expires: Option<Millis>,
    /// The refresh token, if it outlasts the user's session at the provider.
    pub offline_token: Option<String>,
}

/// The identity of a person in an authentication backend, which outlasts the person's name (OpenID
/// Connect Core section 5.7).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    /// The provider. It is empty for a JWT without `iss`.
    pub iss: String,
    /// The user's ID at that provider.
    pub sub: String,
    /// The user's stable ID, if `sub` is not the same in all of the user's tokens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
}

impl Subject {
    /// The `iss` of all LDAP entries. Their IDs are UUIDs, which replicas and new URLs keep.
    const LDAP: &str = "ldap";

    /// Returns the subject of the LDAP entry with this ID.
    pub fn of_entry(id: String) -> Subject {
        Subject {
            iss: Subject::LDAP.to_owned(),
            sub: id,
            id: None,
        }
    }

    /// Returns whether both are the same person. Only some of a provider's tokens have an `id`.
    pub fn is_same_person(&self, other: &Subject) -> bool {
        self.iss == other.iss
            && match (&self.id, &other.id) {
                (Some(own), Some(theirs)) => own == theirs,
                _ => self.sub == other.sub || self.stable_id() == other.stable_id(),
            }
    }

    /// Returns the most stable ID that is known.
    pub fn stable_id(&self) -> &str {
        self.id.as_deref().unwrap_or(&self.sub)
    }
}
