//! Proves control of the names of an order (RFC 8555 sections 7.5 and 8).

use std::collections::BTreeMap;
use std::time::Duration;

use instant_acme::{
    AuthorizationState, AuthorizationStatus, ChallengeStatus, ChallengeType, Order,
};
use tokio::time::{Instant, sleep};
use xmpp_core::backoff::Backoff;

use super::AcmeError;
use super::dns_hook::{DnsHook, TextRecord};
use super::error::describe;
use super::record::Records;

const VALIDATION_TIMEOUT: Duration = Duration::from_mins(2);
const POLL: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(5));

pub enum Solver<'a> {
    /// HTTP-01. The key authorizations are written to the store, so that any node can serve them.
    Http(Records<'a>),
    Dns(DnsHook<'a>),
}

impl Solver<'_> {
    /// Completes the challenges of an order. Fails with [`AcmeError::Rejected`], listing all names
    /// that cannot be validated. `failed` receives those that the CA has tried to validate.
    pub async fn authorize(
        &self,
        order: &mut Order,
        failed: &mut BTreeMap<String, String>,
    ) -> Result<(), AcmeError> {
        let mut presented = Vec::new();
        let result = async {
            self.publish(order, &mut presented).await?;
            if let Solver::Dns(hook) = self {
                hook.await_propagation(&presented).await;
            }
            self.request_validation(order).await?;
            let validated = await_validation(order).await;
            if let Err(AcmeError::Rejected(rejected)) = &validated {
                failed.clone_from(rejected);
            }
            validated
        };
        let result = Box::pin(result).await;
        // The CA may still be validating after a transport error, and the next attempt resumes the
        // order.
        let is_final = matches!(result, Ok(()) | Err(AcmeError::Rejected(_)));
        match self {
            Solver::Http(records) if is_final => records.remove_challenges().await?,
            Solver::Http(_) => {}
            Solver::Dns(hook) => {
                for record in &presented {
                    hook.clean_up(record).await;
                }
            }
        }
        result
    }

    async fn publish(
        &self,
        order: &mut Order,
        presented: &mut Vec<TextRecord>,
    ) -> Result<(), AcmeError> {
        let mut rejected = BTreeMap::new();
        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization?;
            if authorization.status != AuthorizationStatus::Pending {
                continue;
            }
            let name = authorization.identifier().to_string();
            let Some(challenge) = authorization.challenge(self.kind()) else {
                rejected.insert(
                    name,
                    "the CA does not offer this type of challenge".to_owned(),
                );
                continue;
            };
            let answer = challenge.key_authorization();
            match self {
                Solver::Http(records) => {
                    records
                        .set_challenge(&challenge.token, answer.as_str())
                        .await?
                }
                Solver::Dns(hook) => {
                    let record = hook.record(&name, answer.dns_value()).await;
                    match hook.present(&record).await {
                        Ok(()) => presented.push(record),
                        Err(error) => {
                            _ = rejected.insert(name, format!("tls.acme.dns_hook failed: {error}"))
                        }
                    }
                }
            }
        }
        if rejected.is_empty() {
            Ok(())
        } else {
            Err(AcmeError::Rejected(rejected))
        }
    }

    async fn request_validation(&self, order: &mut Order) -> Result<(), AcmeError> {
        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization?;
            let is_pending = authorization.status == AuthorizationStatus::Pending;
            let Some(mut challenge) = authorization.challenge(self.kind()) else {
                continue;
            };
            if !is_pending || challenge.status != ChallengeStatus::Pending {
                continue;
            }
            match challenge.set_ready().await.map_err(AcmeError::from) {
                // A CA that validates at once reports the failure here, and again in the
                // authorization.
                Err(error)
                    if matches!(
                        error.problem_type(),
                        Some("connection" | "dns" | "incorrectResponse")
                    ) => {}
                result => result?,
            }
        }
        Ok(())
    }

    fn kind(&self) -> ChallengeType {
        match self {
            Solver::Http(_) => ChallengeType::Http01,
            Solver::Dns(_) => ChallengeType::Dns01,
        }
    }
}

/// Waits for every authorization, not only for the first failure, so that one retry drops all
/// failing names.
async fn await_validation(order: &mut Order) -> Result<(), AcmeError> {
    let deadline = Instant::now() + VALIDATION_TIMEOUT;
    let mut backoff = POLL;
    let mut rejected = BTreeMap::new();
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        while authorization.status == AuthorizationStatus::Pending
            && authorization.refresh().await?.status == AuthorizationStatus::Pending
        {
            if Instant::now() >= deadline {
                return Err(AcmeError::Timeout("the CA's validation"));
            }
            sleep(backoff.next_delay()).await;
        }
        if authorization.status != AuthorizationStatus::Valid {
            rejected.insert(
                authorization.identifier().to_string(),
                reason(&authorization),
            );
        }
    }
    if rejected.is_empty() {
        Ok(())
    } else {
        Err(AcmeError::Rejected(rejected))
    }
}

fn reason(authorization: &AuthorizationState) -> String {
    match authorization
        .challenges
        .iter()
        .find_map(|challenge| challenge.error.as_ref())
    {
        Some(problem) => describe(problem.r#type.as_deref(), problem.detail.as_deref()),
        None => format!("the authorization is {:?}", authorization.status).to_lowercase(),
    }
}
