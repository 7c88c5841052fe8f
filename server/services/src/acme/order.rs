//! One order, from its creation to its certificate (RFC 8555 section 7.4).

use std::collections::BTreeMap;
use std::time::Duration;

use instant_acme::{
    Account, CertificateIdentifier, Identifier, NewOrder, Order, OrderStatus, RetryPolicy,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair};

use super::AcmeError;
use super::challenge::Solver;
use super::error::describe;

const POLLING: RetryPolicy = RetryPolicy::new()
    .backoff(1.5)
    .timeout(Duration::from_mins(2));

/// Returns the order if it can still succeed. A certificate that was issued just before a crash is
/// then fetched, and not issued a second time.
pub async fn resume(account: &Account, url: &str) -> Result<Option<Order>, AcmeError> {
    match account.order(url.to_owned()).await.map_err(AcmeError::from) {
        Ok(mut order) => Ok((order.state().status != OrderStatus::Invalid).then_some(order)),
        Err(error @ AcmeError::Refused(_)) if error.problem_type() != Some("badNonce") => Ok(None),
        Err(error) => Err(error),
    }
}

/// Creates an order. `replaces` exempts a renewal from rate limits (RFC 9773 section 5).
pub async fn create(
    account: &Account,
    names: &[String],
    profile: Option<&str>,
    replaces: Option<CertificateIdentifier<'static>>,
) -> Result<Order, AcmeError> {
    let identifiers: Vec<_> = names.iter().cloned().map(Identifier::Dns).collect();
    let request = || match profile {
        Some(profile) => NewOrder::new(&identifiers).profile(profile),
        None => NewOrder::new(&identifiers),
    };
    // The CA may lack ARI, or consider the certificate replaced already.
    if let Some(replaced) = replaces
        && let Ok(order) = account.new_order(&request().replaces(replaced)).await
    {
        return Ok(order);
    }
    account
        .new_order(&request())
        .await
        .map_err(|error| record_failure(error.into(), names))
}

/// Continues from whatever state the order is in, and returns the chain in PEM. `failed` receives
/// the names whose validation failed.
pub async fn complete(
    order: &mut Order,
    solver: &Solver<'_>,
    names: &[String],
    key: &str,
    failed: &mut BTreeMap<String, String>,
) -> Result<String, AcmeError> {
    if order.state().status == OrderStatus::Pending {
        solver.authorize(order, failed).await?;
        order.poll_ready(&POLLING).await?;
    }
    let finish = async {
        if order.state().status == OrderStatus::Ready {
            order.finalize_csr(&signing_request(names, key)?).await?;
        }
        Ok(order.poll_certificate(&POLLING).await?)
    };
    finish.await.map_err(|error| record_failure(error, names))
}

fn signing_request(names: &[String], key: &str) -> Result<Vec<u8>, AcmeError> {
    let mut parameters = CertificateParams::new(names)?;
    parameters.distinguished_name = DistinguishedName::new();
    Ok(parameters
        .serialize_request(&KeyPair::from_pem(key)?)?
        .der()
        .to_vec())
}

/// Attributes a refusal to names, so that a service which the CA's policy or a CAA record forbids
/// can be dropped.
fn record_failure(error: AcmeError, names: &[String]) -> AcmeError {
    let AcmeError::Refused(problem) = &error else {
        return error;
    };
    // RFC 8555 section 6.7.1.
    let subproblems =
        problem
            .subproblems
            .iter()
            .filter_map(|subproblem| match &subproblem.identifier {
                Some(Identifier::Dns(name)) if names.contains(name) => Some((
                    name.clone(),
                    describe(subproblem.r#type.as_deref(), subproblem.detail.as_deref()),
                )),
                _ => None,
            });
    let mut rejected: BTreeMap<_, _> = subproblems.collect();
    // With a single bad name, Boulder and Pebble name it only in the description.
    let detail = problem.detail.as_deref().unwrap_or_default();
    let concerns_a_name = match error.problem_type() {
        Some("rejectedIdentifier" | "caa") => true,
        Some("rateLimited") => detail.contains("failed authorizations"),
        _ => false,
    };
    if rejected.is_empty() && concerns_a_name {
        let words = || {
            detail.split(|char: char| !char.is_ascii_alphanumeric() && !matches!(char, '.' | '-'))
        };
        let named = names
            .iter()
            .filter(|name| words().any(|word| word.trim_end_matches('.') == name.as_str()));
        rejected.extend(named.map(|name| {
            (
                name.clone(),
                describe(problem.r#type.as_deref(), Some(detail)),
            )
        }));
    }
    if rejected.is_empty() {
        error
    } else {
        AcmeError::Rejected(rejected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed_names(kind: &str, detail: &str) -> Option<Vec<String>> {
        let problem = serde_json::json!({ "type": format!("urn:ietf:params:acme:error:{kind}"), "detail": detail });
        let names = ["example.org".to_owned(), "pubsub.example.org".to_owned()];
        match record_failure(
            AcmeError::Refused(serde_json::from_value(problem).unwrap()),
            &names,
        ) {
            AcmeError::Rejected(rejected) => Some(rejected.into_keys().collect()),
            _ => None,
        }
    }

    #[test]
    fn only_name_specific_errors_are_attributed_to_a_name() {
        let service = Some(vec!["pubsub.example.org".to_owned()]);
        assert_eq!(
            failed_names(
                "rejectedIdentifier",
                "Cannot issue for \"pubsub.example.org\": forbidden"
            ),
            service
        );
        assert_eq!(
            failed_names(
                "rateLimited",
                "too many failed authorizations (5) for \"pubsub.example.org\" in the last 1h"
            ),
            service
        );
        assert_eq!(
            failed_names(
                "rateLimited",
                "too many certificates (50) already issued for \"example.org\""
            ),
            None
        );
    }
}
