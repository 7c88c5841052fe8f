//! The check of the provider and of the client's credentials, without a user.

use meerkat_base::finding::Finding;
use meerkat_storage::authenticator::CHECK;
use meerkat_storage::openid::Flow;

use super::Oidc;
use super::error::Outage;
use super::metadata::Metadata;
use super::token_endpoint::Grant;
use crate::auth::jwt::clock::check_clock;
use crate::auth::jwt::keys;

/// The code, and the wrong credential. It tells the reader of the provider's log who sent it.
const INVENTED: &str = "meerkat-doctor";
const SERVES: &str = "the OpenID provider serves its metadata and its keys";

impl Oidc {
    pub(super) async fn findings(&self, redirect_uri: String) -> Vec<Finding> {
        let failed = |seen| Finding::failed(CHECK, seen, "check the provider and [auth.oidc]");
        let metadata = match self.discover().await {
            Ok(metadata) => metadata,
            Err(error) => return vec![failed(error.to_string())],
        };
        let mut offset = match keys::probe(&self.client, &metadata.jwks_uri).await {
            Ok(offset) => offset,
            Err(error) => return vec![failed(format!("{}: {error}", self.keys.setting))],
        };
        let client = self
            .check_client(redirect_uri, &metadata, &mut offset)
            .await;
        let client = client.unwrap_or_else(|error| failed(error.to_string()));
        let clock = check_clock("the OpenID provider", offset);
        [client].into_iter().chain(clock).collect()
    }

    /// Redeems an invented code. Its rejection proves nothing if the provider checks the code before
    /// the client, as Nextcloud does. Wrong credentials must therefore get another response.
    async fn check_client(
        &self,
        redirect_uri: String,
        at: &Metadata,
        offset: &mut Option<i64>,
    ) -> Result<Finding, Outage> {
        let flow = Flow {
            redirect_uri,
            verifier: "0".repeat(43),
            ..Flow::default()
        };
        let grant = Grant::Code(&flow, INVENTED);
        let response = self.exchange(grant, at).await?;
        // The keys may come from a cache or another host.
        *offset = response.clock_offset.or(*offset);
        let mut wrong = self.credentials(at);
        let (setting, credential) = match &mut wrong.secret {
            Some(secret) => ("auth.oidc.client_secret", secret),
            None => ("auth.oidc.client_id", &mut wrong.id),
        };
        *credential = INVENTED;
        let control = self.request_tokens(wrong, grant, at).await?;
        Ok(match control.tokens {
            Err(error) if error.is_about_client() => {
                Finding::ok(CHECK, format!("{SERVES}, and accepts the client"))
            }
            other => {
                let answer = other.map_or_else(|error| error.to_string(), |_| "a success".into());
                Finding::warning(
                    CHECK,
                    format!(
                        "{SERVES}, but {setting} cannot be verified: a wrong one gets {answer}"
                    ),
                    "sign in at /account/ to test it; some providers check the client only for a valid code",
                )
            }
        })
    }
}
