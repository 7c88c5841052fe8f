//! Offline access (OpenID Connect Core section 11), which shows whether the provider still admits a
//! user.

use meerkat_storage::openid::Flow;
use serde_json::Value;

use super::error::Outage;
use super::metadata::Metadata;
use super::token_endpoint::Grant;
use super::{GOOGLE, Oidc};

pub const SCOPE: &str = "offline_access";
const TOKEN_BYTES: usize = 16 << 10;

impl Oidc {
    /// Returns the next token, or `None` for `invalid_grant` (RFC 6749 section 6).
    pub(super) async fn redeem_offline(&self, token: &str) -> Result<Option<String>, Outage> {
        let metadata = self.metadata().await?;
        match self
            .exchange(Grant::Refresh(token), &metadata)
            .await?
            .tokens
        {
            Ok(tokens) => Ok(Some(refresh_token(&tokens).unwrap_or(token).to_owned())),
            Err(error) if error.error == "invalid_grant" => Ok(None),
            Err(error) => Err(Outage::TokenEndpoint(error)),
        }
    }
}

impl Metadata {
    /// Returns whether the authorization request has the scope.
    pub fn has_offline_scope(&self, flow: &Flow) -> bool {
        let supported = self.scopes_supported.as_ref();
        flow.wants_offline_access && supported.is_none_or(|all| all.iter().any(|it| it == SCOPE))
    }

    /// Returns the further parameters of that request. Google has one instead of the scope.
    pub fn offline_parameters(&self, flow: &Flow) -> &'static [(&'static str, &'static str)] {
        if self.issuer == GOOGLE {
            &[("access_type", "offline"), ("prompt", "consent")]
        } else if self.has_offline_scope(flow) && !self.is_entra() {
            &[("prompt", "consent")]
        } else {
            &[]
        }
    }

    /// Returns the offline token of a response. An ordinary refresh token is useless here, because
    /// its expiry cannot be told from the end of the user's access.
    pub fn offline_token(&self, flow: &Flow, tokens: &Value) -> Option<String> {
        // RFC 6749 section 5.1: without `scope`, the request was granted as it is.
        let granted = tokens["scope"].as_str().filter(|_| !self.is_entra());
        let is_granted = granted.is_none_or(|all| all.split(' ').any(|it| it == SCOPE));
        let is_offline = self.issuer == GOOGLE || (self.has_offline_scope(flow) && is_granted);
        refresh_token(tokens)
            .filter(|_| is_offline)
            .map(str::to_owned)
    }

    /// Entra ID omits the scope from its response, and `prompt=consent` locks out the users for whom
    /// an administrator consents.
    fn is_entra(&self) -> bool {
        self.issuer.ends_with("/v2.0")
    }
}

fn refresh_token(tokens: &Value) -> Option<&str> {
    (tokens["refresh_token"].as_str()).filter(|it| (1..=TOKEN_BYTES).contains(&it.len()))
}
